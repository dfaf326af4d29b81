/**
 * A place in a source file, for people: lines and columns count from 1, columns in UTF-16 code units.
 * `endColumn` is the column after the last character. `file` is the name of the source as generated files print it.
 */
export interface Span {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  readonly endColumn: number;
}

export function placeKey({ file, line, column }: Pick<Span, 'file' | 'line' | 'column'>): string {
  return `${file}:${line}:${column}`;
}

/** Sorts spans as a reader meets them: by file, then line, then column. */
function compareSpans(a: Span, b: Span): number {
  return compareText(a.file, b.file) || a.line - b.line || a.column - b.column;
}

/** The smallest span from the start of `first` to the end of `last`; both in one file. */
export function spanBetween(first: Span, last: Span): Span {
  const { file, line, column } = first;
  return { file, line, column, endLine: last.endLine, endColumn: last.endColumn };
}

/** `error`: nothing is translated. `warning`: read on, the result differs from what one would think. `note`: good to know. */
export type Severity = 'error' | 'warning' | 'note';

/** A kind of finding. Its code never changes its meaning and is never used again. */
export interface Finding {
  /** `KP` and three digits: 0xx reading and parsing, 1xx one node, 2xx across nodes, 3xx mapping, 4xx use. */
  readonly code: string;
  readonly severity: Severity;
  /** What it is, in one line, without a particular user's text. */
  readonly title: string;
  /** What Keepalived does, why it matters, what to do: the page behind `kp2pcm explain KP…`. */
  readonly explanation: string;
  /** It is about the failover of today: MIGRATION.md begins with it, for whoever signs. */
  readonly isOfToday?: true;
}

/**
 * Findings by their names, each written as `KP107 warning: its title`, with the explanation on the next line.
 * `KP117 warning today: its title` marks what is wrong with Keepalived's failover as it is.
 *
 * @throws where one is written otherwise
 */
export function findings<Name extends string>(texts: Readonly<Record<Name, string>>): Record<Name, Finding> {
  const entries = Object.entries<string>(texts).map(([name, text]) => {
    const [, code, severity, today, title, explanation] =
      /^(KP\d{3}) (error|warning|note)( today)?: (.+)\n +(.+)$/.exec(text) ?? [];
    if (explanation === undefined) throw new SyntaxError(`not a finding: ${text}`);
    return [name, { code, severity, title, explanation, ...(today && { isOfToday: true }) }];
  });
  return Object.fromEntries(entries);
}

export function codesOf(...some: readonly Finding[]): ReadonlySet<string> {
  return new Set(some.map(({ code }) => code));
}

export interface Note {
  readonly text: string;
  readonly at?: Span;
}

/** The one record for everything that any stage reports. `src/diagnostics` makes the text for users. */
export interface Diagnostic {
  readonly code: string;
  readonly severity: Severity;
  /** Lower case, no full stop, the user's own text in it. Stands alone. */
  readonly summary: string;
  /** What Keepalived does with it, or why it matters. */
  readonly detail?: string;
  readonly at?: Span;
  readonly notes: readonly Note[];
  /** What to do. */
  readonly help?: string;
  /** The text that should be at `at`, only where that is certain. */
  readonly suggestion?: { readonly at: Span; readonly text: string };
  /** As of its finding, or of this message alone. */
  readonly isOfToday?: true;
  /** Nobody has to act on it: the terminal of a translation does not show it. */
  readonly isMinor?: true;
}

/** What every stage returns: a value, always, and what there is to say about it. */
export interface Reported<T> {
  readonly value: T;
  readonly diagnostics: readonly Diagnostic[];
}

export interface ReportDetails {
  readonly summary: string;
  readonly detail?: string | undefined;
  /** What the cluster does instead of today's failover; without it, the same. It makes any message one of today. */
  readonly after?: string | undefined;
  readonly isMinor?: boolean;
  readonly at?: Span | undefined;
  readonly notes?: readonly Note[] | undefined;
  readonly help?: string | undefined;
  /** Without a text there is none. */
  readonly suggestion?: { readonly at: Span; readonly text: string | undefined } | undefined;
}

/** The `after` of a fault that the translation keeps. */
export const sameAfterMigration = 'After the migration it is the same.';

export function report(finding: Finding, details: ReportDetails): Diagnostic {
  const { summary, after = sameAfterMigration, at, notes, help, suggestion } = details;
  const isOfToday = finding.isOfToday || details.after !== undefined;
  const detail = isOfToday ? [details.detail, after].filter(Boolean).join(' ') : details.detail;
  return {
    code: finding.code,
    severity: finding.severity,
    summary,
    notes: notes ?? [],
    ...(detail !== undefined && { detail }),
    ...(at !== undefined && { at }),
    ...(help !== undefined && { help }),
    ...(suggestion?.text !== undefined && { suggestion: { at: suggestion.at, text: suggestion.text } }),
    ...(isOfToday && { isOfToday: true }),
    ...(details.isMinor && { isMinor: true }),
  };
}

const severityOrder: Record<Severity, number> = { error: 0, warning: 1, note: 2 };

/** The order of output: by place, those without a place last; then severity, code, text. Same input, same order. */
export function sortDiagnostics(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  return [...diagnostics].sort(
    (a, b) =>
      Number(!a.at) - Number(!b.at) ||
      (a.at && b.at ? compareSpans(a.at, b.at) : 0) ||
      severityOrder[a.severity] - severityOrder[b.severity] ||
      compareText(a.code, b.code) ||
      compareText(a.summary, b.summary),
  );
}

/**
 * No stage reports more of one text: what is wrong in more than so many places is no configuration, and listing millions
 * of findings would take minutes and gigabytes. Every directive still has its fate.
 */
export const findingsPerStage = 1000;

/** Orders by code units, so that the locale of the machine has no effect. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

export function hasErrors(diagnostics: readonly Diagnostic[]): boolean {
  return diagnostics.some((diagnostic) => diagnostic.severity === 'error');
}
