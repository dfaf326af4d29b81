/**
 * A range in a source file. Lines and columns count from 1, and columns count UTF-16 code units. `endColumn` is the
 * column after the last character. `file` is the file name as it appears in the generated files.
 */
export interface Span {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  readonly endColumn: number;
}

export function formatFileLineAndColumn({
  file,
  line,
  column,
}: Pick<Span, 'file' | 'line' | 'column'>): string {
  return `${file}:${line}:${column}`;
}

/** Compares two spans by file, then by line, then by column. */
function compareSpans(a: Span, b: Span): number {
  return compareText(a.file, b.file) || a.line - b.line || a.column - b.column;
}

/** Returns the span from the start of `first` to the end of `last`. Both must be in the same file. */
export function joinSpans(first: Span, last: Span): Span {
  const { file, line, column } = first;
  return { file, line, column, endLine: last.endLine, endColumn: last.endColumn };
}

/**
 * An `error` prevents the translation. A `warning` means that the result may not be what the user expects. A `note` is
 * only information.
 */
export type Severity = 'error' | 'warning' | 'note';

/** A kind of message, identified by a code such as KP107. A code never changes its meaning and is never reused. */
export interface Finding {
  /**
   * `KP` and three digits. The first digit is the stage: 0 for reading and parsing, 1 for checking a single node, 2 for
   * comparing nodes, 3 for the mapping to Pacemaker, and 4 for the command line and kp2pcm.yaml. Codes that start with
   * 5 are about NFS and the --plain scripts.
   */
  readonly code: string;
  readonly severity: Severity;
  /** A general one-line description of the problem, without any text from the user's configuration. */
  readonly title: string;
  /** The text that `kp2pcm explain` prints: what Keepalived does, why it matters, and what to do. */
  readonly explanation: string;
  /**
   * True if the problem already affects failover under Keepalived, before any migration. MIGRATION.md lists such
   * problems first.
   */
  readonly isOfToday?: true;
}

/**
 * Parses the definitions of kp2pcm's errors, warnings and notes. The first line of a definition has a code, a severity
 * and a title, as in `KP107 warning: title`. The indented lines after it are the explanation. They are joined with
 * spaces.
 *
 * Some problems already affect failover under Keepalived, before any migration. To mark such a problem, add the word
 * "today" after the severity, as in `KP112 warning today: title`.
 * @throws SyntaxError if a definition has another form
 */
export function defineMessageTypes<Name extends string>(
  definitionsByName: Readonly<Record<Name, string>>,
): Record<Name, Finding> {
  const entries = Object.entries<string>(definitionsByName).map(([name, text]) => {
    const [, code, severity, today, title, lines] =
      /^(KP\d{3}) (error|warning|note)( today)?: (.+)((?:\n +.+)+)$/.exec(text) ?? [];
    if (lines === undefined) throw new SyntaxError(`not a finding: ${text}`);
    const explanation = lines.trimStart().replace(/\n +/g, ' ');
    return [name, { code, severity, title, explanation, ...(today && { isOfToday: true }) }];
  });
  return Object.fromEntries(entries);
}

export function collectMessageCodes(...findings: readonly Finding[]): ReadonlySet<string> {
  return new Set(findings.map(({ code }) => code));
}

export interface Note {
  readonly text: string;
  readonly at?: Span;
  /** True if the note only names another place to which the message applies. */
  readonly isOnlyPlace?: true;
}

/**
 * What the migration does in the case of one warning, if its code covers several cases. The verdict depends on it.
 * - A script stops Keepalived (KP382): `failover-is-lost`, `only-weight-counts` or `vips-fail-back`.
 * - Only some nodes have nopreempt (KP304): `failover-is-lost` if a weight moves the VIPs today.
 * - A check fails on the standby nodes (KP358): `problem-remains` if that is certain, or else `problem-may-end`.
 */
export type WarningEffect =
  'failover-is-lost' | 'only-weight-counts' | 'vips-fail-back' | 'problem-remains' | 'problem-may-end';

/**
 * The places on the nodes that control Keepalived, which preflight accepts together with their warning. Each is
 * FILE:LINE. A dependency is FILE:LINE=UNIT, because its line can name several units.
 */
export type ControlPlaces = readonly string[];

/** A message from any stage of the program. `src/diagnostics` formats it for users. */
export interface Diagnostic {
  readonly code: string;
  readonly severity: Severity;
  /** The first line of the message. It quotes the user's text, starts in lower case and has no full stop. */
  readonly summary: string;
  /** Explains how Keepalived handles the problem, or why the problem matters. */
  readonly detail?: string;
  readonly at?: Span;
  readonly notes: readonly Note[];
  /** Tells the user how to fix the problem. */
  readonly help?: string;
  /** The corrected text and its position. It is given only if the correction is certain. */
  readonly suggestion?: { readonly at: Span; readonly text: string };
  /** True if the message describes a problem that already affects failover under Keepalived, before any migration. */
  readonly isOfToday?: true;
  /** True if the user does not have to act on the message. `kp2pcm FILES…` hides such messages on the terminal. */
  readonly isMinor?: true;
  readonly effect?: WarningEffect;
  readonly controls?: ControlPlaces;
  /** The word or script that the message is about. It is set only where other code must know it. */
  readonly subject?: string;
  /** True if an error is about a whole vrrp_instance, so that an error about one of its words says more. */
  readonly isAboutWholeInstance?: true;
  /** The remedy for MIGRATION.md, which has only one line for it. It is set only if `help` is longer. */
  readonly briefHelp?: string;
  /** True if `help` advises accepting the warning. It is left out once the user has done that. */
  readonly advisesAcceptance?: true;
  /** True if kp2pcm.yaml accepts this warning, which has therefore become a note. */
  readonly isAccepted?: true;
}

/** A result together with the messages that arose while computing it. The value is present even after errors. */
export interface Reported<T> {
  readonly value: T;
  readonly diagnostics: readonly Diagnostic[];
}

export interface ReportDetails {
  readonly summary: string;
  readonly detail?: string | undefined;
  /**
   * Some messages describe a failover problem that the user already has with Keepalived. They end with a sentence that
   * says whether the migration to Pacemaker fixes the problem. This field holds that sentence.
   * Leave it undefined for all other messages. Any message with this field is marked as an existing problem.
   */
  readonly after?: string | undefined;
  readonly isMinor?: boolean;
  readonly effect?: WarningEffect | undefined;
  readonly controls?: ControlPlaces;
  readonly subject?: string | undefined;
  readonly isAboutWholeInstance?: boolean;
  readonly briefHelp?: string;
  readonly advisesAcceptance?: boolean;
  readonly at?: Span | undefined;
  readonly notes?: readonly Note[] | undefined;
  readonly help?: string | undefined;
  /** A suggested correction and its position. If `text` is undefined, the message gets no suggestion. */
  readonly suggestion?: { readonly at: Span; readonly text: string | undefined } | undefined;
}

/**
 * The sentence that ends a message about an existing Keepalived problem, if the migration does not fix that problem.
 */
export const sameAfterMigration = 'The migration does not change this.';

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
    ...(details.effect && { effect: details.effect }),
    ...(details.controls && { controls: details.controls }),
    ...(details.subject !== undefined && { subject: details.subject }),
    ...(details.isAboutWholeInstance && { isAboutWholeInstance: true }),
    ...(details.briefHelp !== undefined && { briefHelp: details.briefHelp }),
    ...(details.advisesAcceptance && { advisesAcceptance: true }),
  };
}

const severityOrder: Record<Severity, number> = { error: 0, warning: 1, note: 2 };

/** Sorts diagnostics by position, severity, code and text. Diagnostics without a position come last. */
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
 * The maximum number of messages that one stage, such as the parser, reports for one configuration. Without a limit, a
 * file that is not a keepalived.conf could produce millions of messages.
 */
export const findingsPerStage = 1000;

/** Compares strings by code units, so that the order does not depend on the locale. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

export function hasErrors(diagnostics: readonly Diagnostic[]): boolean {
  return diagnostics.some((diagnostic) => diagnostic.severity === 'error');
}
