import type { Diagnostic, Severity } from '../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../grammar/source/grouped.ts';
import type { Span } from '../../grammar/source/span.ts';
import { visibleLine, visibleText } from '../shell/visible-text.ts';
import type { ShownSource } from '../translation.ts';
import { codeFrame } from './code-frame.ts';
import { type Colours, noColours } from './colours.ts';
import { countSeverities } from './render-json.ts';
import { oncePerMistake } from './same-mistake.ts';

export interface HumanOptions {
  /** The texts that frames are cut from. */
  readonly sources?: readonly ShownSource[];
  readonly colours?: Colours;
}

/**
 * How many findings of one code are shown in full; the others follow in one line each, since a file often repeats the same
 * mistake in every block. The other formats contain everything.
 */
const shownInFull: Record<Severity, number> = { error: 10, warning: 3, note: 2 };
/** How many more of one code get a line each. All errors do: each must be corrected. */
const listed: Record<Severity, number> = { error: Number.POSITIVE_INFINITY, warning: 10, note: 5 };

const margin = '   ';

interface Drawing {
  readonly sources: ReadonlyMap<string, readonly string[]>;
  readonly colours: Colours;
}

/** The diagnostics, in the order given, as a person reads them in a terminal or a log; empty when there are none. */
export function renderHuman(all: readonly Diagnostic[], options: HumanOptions = {}): string {
  if (all.length === 0) return '';
  const diagnostics = oncePerMistake(all);
  const sources = new Map((options.sources ?? []).map((source) => [source.name, source.lines]));
  const drawing: Drawing = { sources, colours: options.colours ?? noColours };
  const kinds = [...groupedBy(diagnostics, ({ severity, code }) => `${severity} ${code}`).values()];
  const rests = kinds.map((kind) => kind.slice(kind[0] && shownInFull[kind[0].severity]));
  const later = new Set(rests.flat());
  const blocks = [
    ...diagnostics
      .filter((diagnostic) => !later.has(diagnostic))
      .map((diagnostic) => renderBlock(diagnostic, drawing)),
    ...rests.flatMap((rest) => renderRest(rest, drawing)),
    renderTally(diagnostics),
  ];
  return `${blocks.join('\n\n')}\n`;
}

function renderBlock(diagnostic: Diagnostic, drawing: Drawing): string {
  const { at, detail, notes, help, suggestion } = diagnostic;
  const lines = [headLine(diagnostic, diagnostic.summary, drawing.colours)];
  if (at) lines.push(...renderPlace(at, drawing));
  if (detail !== undefined) lines.push(...paragraph(detail));
  for (const note of notes) {
    lines.push(...paragraph(note.text, 'note: '));
    if (note.at) lines.push(...renderPlace(note.at, drawing, 0));
  }
  if (help !== undefined) lines.push(...paragraph(help, 'help: '));
  if (suggestion) lines.push(...renderSuggestion(suggestion, drawing));
  return lines.join('\n');
}

function headLine({ severity, code }: Diagnostic, summary: string, colours: Colours): string {
  return `${colours.severity(severity, `${severity}[${code}]`)}: ${colours.bold(visibleLine(summary))}`;
}

function placeName({ file, line, column }: Span): string {
  return `${visibleLine(file)}:${line}:${column}`;
}

function renderPlace(at: Span, { sources, colours }: Drawing, context?: number): string[] {
  const frame = codeFrame(sources.get(at.file) ?? [], at, context);
  const width = Math.max(4, ...frame.map(({ gutter }) => gutter.length));
  const drawn = frame.map(({ gutter, text }) => {
    const left = colours.faint(`${margin}${gutter.padStart(width)} ${gutter ? '│' : '╵'}`);
    return `${left} ${gutter ? text : colours.bold(text)}`.trimEnd();
  });
  return [`${margin}${placeName(at)}`, ...drawn];
}

/** The line as it should read, when it is one line; otherwise only the text. */
function renderSuggestion(suggestion: { at: Span; text: string }, { sources, colours }: Drawing): string[] {
  const { at, text } = suggestion;
  const line = sources.get(at.file)?.[at.line - 1];
  if (line === undefined || at.endLine !== at.line || text.includes('\n')) {
    return paragraph(text.trimEnd(), 'write: ');
  }
  const better = line.slice(0, at.column - 1) + text + line.slice(at.endColumn - 1);
  // Without the sign that is to go, nothing may be left to show.
  if (better.trim() === '') return [];
  const end = { line: 1, endLine: 1, column: at.column, endColumn: at.column + text.length };
  const drawn = codeFrame([better], { file: at.file, ...end })[0]?.text ?? better;
  const gutter = colours.faint(`${margin}${`${at.line}`.padStart(4)} │`);
  return [`${margin}write:`, `${gutter} ${colours.added(drawn)}`];
}

/** Text under the margin; lines of its own stay lines of their own. */
function paragraph(text: string, label = ''): string[] {
  const [first = '', ...others] = visibleText(text).replaceAll('\t', '  ').split('\n');
  const indent = margin + ' '.repeat(label.length);
  return [`${margin}${label}${first}`, ...others.map((line) => (indent + line).trimEnd())];
}

function renderRest(rest: readonly Diagnostic[], { colours }: Drawing): string | [] {
  const [first] = rest;
  if (!first) return [];
  const shown = rest.slice(0, listed[first.severity]);
  const lines = shown.map(
    ({ at, summary, help, suggestion }) =>
      `${margin}${at ? `${placeName(at)}: ` : ''}${visibleLine(suggestion && help ? `${summary}; ${help}` : summary)}`,
  );
  if (shown.length < rest.length) lines.push(`${margin}and ${rest.length - shown.length} more`);
  return [headLine(first, `${rest.length} more of this kind`, colours), ...lines].join('\n');
}

/** The last line: the number of messages, and how to get an explanation. */
function renderTally(diagnostics: readonly Diagnostic[]): string {
  const [code, ...others] = new Set(diagnostics.map((diagnostic) => diagnostic.code));
  const counts = Object.entries(countSeverities(diagnostics)).filter(([, count]) => count > 0);
  const said = counts.map(([severity, count]) => `${count} ${severity}${count === 1 ? '' : 's'}`).join(', ');
  return `${said}. What a code means: kp2pcm explain ${others.length === 0 ? code : 'CODE'}`;
}
