import {
  type ConfigurationAst,
  closedTooEarly,
  type Directive,
  directivesOf,
  missingCloses,
  type Statement,
} from '../../../grammar/ast/nodes.ts';
import { parserFindings, readerFindings } from '../../../grammar/reader/findings.ts';
import type { ReaderLine } from '../../../grammar/reader/logical-text.ts';
import { codesOf, type Diagnostic, placeKey, report, type Span } from '../../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from '../findings.ts';
import { mistakeFindings } from '../mistakes/findings.ts';

/** A mistake after which Keepalived reads lines in another block than the one that they were written for. */
interface Displacement {
  readonly at: Span;
  /** The first and the last of these lines. */
  readonly lines: readonly [first: number, last: number];
  /** The block that lacks them. */
  readonly owner?: Directive | undefined;
  /** Its own message is an error, which says enough of all. */
  readonly isError?: true;
}

/**
 * Leaves out what follows from a brace or from an unknown keyword with a block: that lines are unknown where Keepalived reads
 * them, and that the block which they were written for lacks them. An error of that block moves to the cause.
 */
export function withoutConsequences(
  diagnostics: readonly Diagnostic[],
  { statements }: ConfigurationAst,
): readonly Diagnostic[] {
  const spilled = new Set(
    diagnostics.flatMap(({ code, at }) =>
      code === keepalivedFindings.blockClosesParent.code && at ? [placeKey(at)] : [],
    ),
  );
  const found = [...missing(statements), ...early(statements), ...afterUnknown(statements, spilled)].filter(
    // All lines of a definition have one place.
    ({ at, owner }) => !owner || placeKey(owner.span) !== placeKey(at),
  );
  if (found.length === 0) return diagnostics;
  return diagnostics.flatMap((diagnostic) => {
    const { at, severity, notes } = diagnostic;
    if (!at) return diagnostic;
    // That a line is overridden follows from the one that overrides it.
    const isOverridden = diagnostic.code === keepalivedFindings.overridden.code;
    const places = [at, ...(isOverridden ? notes.flatMap((note) => note.at ?? []) : [])];
    const isIn = ({ lines: [first, last], at: { file } }: Displacement) =>
      places.some((place) => place.file === file && place.line >= first && place.line <= last);
    const isOwners = ({ owner }: Displacement) =>
      owner !== undefined && placeKey(owner.span) === placeKey(at);
    const cause = found.find((displacement) => isIn(displacement) || isOwners(displacement));
    if (!cause) return diagnostic;
    if (severity !== 'error' || cause.isError) return [];
    return isOwners(cause) ? { ...diagnostic, at: cause.at } : diagnostic;
  });
}

function missing(statements: readonly Statement[]): Displacement[] {
  const found = missingCloses(statements);
  if (found.length === 0) return [];
  const blocks = directivesOf(statements).flatMap(({ block }) => block ?? []);
  return found.map(({ before, owner }) => {
    // The } of the block around it closes the one that it is in.
    const around = blocks.find((block) => block.statements.includes(before));
    const last = around?.close?.line ?? before.block?.close?.line ?? before.span.endLine;
    return { at: before.span, lines: [before.span.line, last], owner };
  });
}

function early(statements: readonly Statement[]): Displacement[] {
  return statements.flatMap((statement, place) => {
    if (statement.kind !== 'stray-close') return [];
    const owner = closedTooEarly(statements, place);
    const close = owner?.block?.close;
    return close ? { at: close, lines: [close.line, statement.span.line], owner, isError: true } : [];
  });
}

/** The lines after a block that Keepalived does not open, up to the end of the block around it. */
function afterUnknown(statements: readonly Statement[], spilled: ReadonlySet<string>): Displacement[] {
  if (spilled.size === 0) return [];
  return directivesOf(statements).flatMap((owner) => {
    if (!owner.block?.close) return [];
    const { close } = owner.block;
    return owner.block.statements.flatMap((statement) => {
      if (statement.kind !== 'directive' || !statement.block || !spilled.has(placeKey(statement.span)))
        return [];
      return { at: statement.words[0].span, lines: [statement.span.line + 1, close.line], owner };
    });
  });
}

/** Messages that say of signs what they were probably meant to be, and leave it to another what Keepalived does. */
const lacksConsequence = codesOf(
  readerFindings.definitionNotSubstituted,
  mistakeFindings.typographicQuotes,
  mistakeFindings.hiddenCharacter,
  mistakeFindings.foreignPunctuation,
  mistakeFindings.singleQuotes,
);
/** All that say of a word what it was probably meant to be. */
const tellsMeaning = new Set([
  ...lacksConsequence,
  ...codesOf(
    readerFindings.byteOrderMark,
    mistakeFindings.mergeConflict,
    mistakeFindings.secondNode,
    mistakeFindings.trackedTooEarly,
    mistakeFindings.trackedNameMisspelt,
    mistakeFindings.prefixNotMeant,
  ),
]);
/** Messages that only say that something is no keyword, no value, no entry. */
const onlyRefuses = codesOf(
  keepalivedFindings.unknownKeyword,
  keepalivedFindings.skippedBlock,
  keepalivedFindings.valueNotUsed,
  keepalivedFindings.entryDropped,
  keepalivedFindings.notTracked,
  keepalivedFindings.scriptArguments,
  keepalivedFindings.surplusWords,
);
/** Errors that name a consequence: the reason goes into them. KP301 is of a later stage: no instance has an address. */
const fatal = new Set([
  ...codesOf(keepalivedFindings.fatalValue, keepalivedFindings.vrrpNotStarted),
  'KP301',
]);
/** Reasons that say more than the consequence: the error begins with them. */
export const causes = codesOf(
  parserFindings.unclosedBlock,
  keepalivedFindings.blockClosesParent,
  keepalivedFindings.keywordOfOtherRelease,
);
const { code: unknownKeyword } = keepalivedFindings.unknownKeyword;
const { code: ofOtherRelease } = keepalivedFindings.keywordOfOtherRelease;
/** Said once for all nodes. */
const { code: onceForAll } = mistakeFindings.scriptSecurity;
const { code: template } = mistakeFindings.template;
const { code: conflict } = mistakeFindings.mergeConflict;
/** Inside a merge conflict, that one line overrides another is no news. */
const { code: overridden } = keepalivedFindings.overridden;

/**
 * One mistake, one message. Where a message tells what a word was meant to be, one that only refuses the word is left out,
 * after it has lent what Keepalived does with it. Where the mistake makes Keepalived exit, the error stays and takes the
 * reason and the suggestion over. Nothing else is changed, and no error is left out for a warning.
 */
export function withoutSuperseded(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const lines = new Map<string, Diagnostic[]>();
  const sharp = diagnostics.filter(
    ({ code, suggestion }) => tellsMeaning.has(code) || fatal.has(code) || causes.has(code) || suggestion,
  );
  for (const diagnostic of sharp) {
    for (const line of linesUnder(diagnostic.at)) lines.set(line, [...(lines.get(line) ?? []), diagnostic]);
  }
  const [, ...templates] = diagnostics.filter(({ code }) => code === template);
  const notes = templates.map(({ summary, at }) => ({ text: summary, ...(at && { at }) }));
  const dropped = new Set([...diagnostics.filter(({ code }) => code === onceForAll).slice(1), ...templates]);
  const gained = new Map<Diagnostic, Diagnostic[]>();
  for (const diagnostic of diagnostics) {
    const over = coverOf(diagnostic, lines);
    if (!over) continue;
    dropped.add(diagnostic);
    gained.set(over, [...(gained.get(over) ?? []), diagnostic, ...(gained.get(diagnostic) ?? [])]);
  }
  return diagnostics
    .filter((diagnostic) => !dropped.has(diagnostic))
    .map((diagnostic) => (gained.get(diagnostic) ?? []).reduce(withOther, diagnostic))
    .map((diagnostic) => (diagnostic.code === template ? { ...diagnostic, notes } : diagnostic));
}

function linesUnder(at: Span | undefined): string[] {
  if (!at) return [];
  // A conflict goes over many lines; nothing else does.
  return Array.from({ length: at.endLine - at.line + 1 }, (_, index) => `${at.file}:${at.line + index}`);
}

/** The message that makes this one needless. */
function coverOf(
  diagnostic: Diagnostic,
  lines: ReadonlyMap<string, readonly Diagnostic[]>,
): Diagnostic | undefined {
  const { at, code, suggestion } = diagnostic;
  if (!at) return undefined;
  const here = (lines.get(`${at.file}:${at.line}`) ?? []).filter(
    (other) => other.at && overlap(at, other.at),
  );
  const errors = here.filter((other) => fatal.has(other.code));
  // Of two errors at one word the one that names the word stays, not the one that names the instance.
  const error = errors.find(({ summary }) => !summary.startsWith('vrrp_instance ')) ?? errors[0];
  if (fatal.has(code)) return error === diagnostic ? undefined : error;
  // A release that lacks the keyword explains its block; a block is said once to end the one around it.
  const reasons = here.filter((other) => causes.has(other.code) && isOfWord(other, diagnostic));
  const cause = reasons.find((other) => other.code === ofOtherRelease) ?? reasons[0];
  if (cause && cause !== diagnostic && (causes.has(code) || code === unknownKeyword)) return cause;
  if (error && (onlyRefuses.has(code) || lacksConsequence.has(code))) return error;
  // An error that was moved to its cause has the very same span; others are only near.
  if (causes.has(code)) return errors.find((other) => other.at === at);
  const meaning = here.find((other) => other !== diagnostic && tellsMeaning.has(other.code));
  if (meaning?.code === conflict) return isMark(diagnostic) || code === overridden ? meaning : undefined;
  if (!onlyRefuses.has(code)) return undefined;
  return (
    meaning ?? here.find((other) => other.code === code && !suggestion && other.suggestion !== undefined)
  );
}

/** Whether a message names the word that another one quotes: all lines of a definition have one place. */
function isOfWord({ summary }: Diagnostic, other: Diagnostic): boolean {
  const quoted = /'[^']+'/.exec(other.summary)?.[0];
  return quoted !== undefined && summary.includes(quoted);
}

function isMark({ summary, code }: Diagnostic): boolean {
  return onlyRefuses.has(code) && /[<>=|]{7}/.test(summary);
}

function overlap(one: Span, other: Span): boolean {
  if (other.endLine > other.line) return true;
  return one.column < other.endColumn && other.column < one.endColumn;
}

function withOther(one: Diagnostic, other: Diagnostic): Diagnostic {
  if (causes.has(one.code)) return withSuggestion(one, other);
  if (fatal.has(one.code)) return withReason(one, other);
  // A fault of today's failover must reach the report, whichever message says it.
  return { ...withConsequence(one, other), ...(other.isOfToday && { isOfToday: true }) };
}

function withSuggestion(diagnostic: Diagnostic, { help, suggestion }: Diagnostic): Diagnostic {
  if (diagnostic.suggestion || !suggestion) return diagnostic;
  return { ...diagnostic, suggestion, ...(help !== undefined && { help }) };
}

function withConsequence(diagnostic: Diagnostic, { detail }: Diagnostic): Diagnostic {
  const known = diagnostic.detail ?? '';
  if (detail === undefined || !lacksConsequence.has(diagnostic.code) || known.includes(detail))
    return diagnostic;
  return { ...diagnostic, detail: [known, detail].filter((text) => text !== '').join(' ') };
}

function withReason(diagnostic: Diagnostic, reason: Diagnostic): Diagnostic {
  const { summary, help, code } = reason;
  if (fatal.has(code) || isOfWord(diagnostic, reason)) return withSuggestion(diagnostic, reason);
  if (causes.has(code)) {
    const detail = [`${diagnostic.summary}.`, diagnostic.detail ?? ''].join(' ').trimEnd();
    return withSuggestion(
      { ...diagnostic, summary, detail, notes: reason.notes, ...(help && { help }) },
      reason,
    );
  }
  return withSuggestion({ ...diagnostic, notes: [...diagnostic.notes, { text: summary }] }, reason);
}

/** One warning for all ids of which no node is, at their first lines: `@lb3 …` where only lb1 and lb2 are given. */
export function conditionsWithoutNode(
  nodes: readonly string[],
  readerLines: readonly ReaderLine[],
): Diagnostic[] {
  const first = new Map<string, ReaderLine>();
  for (const line of readerLines) {
    const id = /^@([^^].*)$/s.exec(line.label)?.[1];
    if (line.kind !== 'condition' || id === undefined || nodes.includes(id) || first.has(id)) continue;
    first.set(id, line);
  }
  const [one, ...others] = [...first];
  if (!one) return [];
  const ids = [...first.keys()];
  const [id, { span }] = one;
  return [
    report(keepalivedFindings.conditionWithoutNode, {
      summary:
        others.length === 0
          ? `no node is called ${id}: lines with @${id} are used on no node`
          : `no node is called ${ids.slice(0, -1).join(', ')} or ${ids.at(-1)}: lines with these names after @ are used on no node`,
      detail: `The nodes are ${nodes.join(', ')}.`,
      at: span,
      notes: others.map(([other, line]) => ({ text: `@${other} is first used here`, at: line.span })),
      help:
        nodes.length === 1 && others.length > 0 && ids.every((name) => /^[\w.-]+$/.test(name))
          ? `if all these nodes use this file, add --nodes ${ids.join(',')}`
          : 'if the name refers to one of the nodes, give the nodes their host names: --nodes a,b or NAME=FILE',
    }),
  ];
}
