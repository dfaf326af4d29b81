import {
  type ConfigurationAst,
  type Directive,
  findBlockClosedTooEarly,
  findMissingClosingBraces,
  listAllDirectives,
  type Statement,
} from '../../../grammar/ast/nodes.ts';
import { parserFindings, readerFindings } from '../../../grammar/reader/findings.ts';
import type { ReaderLine } from '../../../grammar/reader/logical-text.ts';
import {
  collectMessageCodes,
  type Diagnostic,
  formatPositionKey,
  report,
  type Span,
} from '../../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from '../findings.ts';
import { mistakeFindings } from '../mistakes/findings.ts';

/** A mistake that makes Keepalived read some lines in a different block than the author intended. */
interface Displacement {
  readonly at: Span;
  /** The numbers of the first and the last misplaced line. */
  readonly lines: readonly [first: number, last: number];
  /** The block for which the misplaced lines were written. */
  readonly owner?: Directive | undefined;
  /**
   * True if the mistake that misplaces the lines is reported as an error. The errors that result from the mistake are
   * then removed. Otherwise only the resulting warnings and notes are removed.
   */
  readonly isError?: true;
}

/**
 * Removes the messages that are only consequences of a misplaced brace or of an unknown block. Such a mistake puts
 * lines into the wrong block, which causes messages about those lines and about the block that lacks them. An error
 * about the incomplete block is kept, but then points to the mistake.
 */
export function removeFollowUpMessages(
  diagnostics: readonly Diagnostic[],
  { statements }: ConfigurationAst,
): readonly Diagnostic[] {
  const spilled = new Set(
    diagnostics.flatMap(({ code, at }) =>
      code === keepalivedFindings.blockClosesParent.code && at ? [formatPositionKey(at)] : [],
    ),
  );
  const found = [
    ...findLinesAfterMissingBrace(statements),
    ...findLinesAfterPrematureClosingBrace(statements),
    ...findLinesAfterUnknownBlock(statements, spilled),
  ].filter(
    // All lines that a multi-line `$NAME` variable expands to share one source position. Misplaced lines are recognised
    // by their position, so a brace mistake inside such a variable is skipped here.
    ({ at, owner }) => !owner || formatPositionKey(owner.span) !== formatPositionKey(at),
  );
  if (found.length === 0) return diagnostics;
  return diagnostics.flatMap((diagnostic) => {
    const { at, severity, notes } = diagnostic;
    if (!at) return diagnostic;
    // The message "this line is overridden" is also a mere consequence if the overriding line is in the wrong block.
    const isOverridden = diagnostic.code === keepalivedFindings.overridden.code;
    const places = [at, ...(isOverridden ? notes.flatMap((note) => note.at ?? []) : [])];
    const isInMisplacedLines = ({ lines: [first, last], at: { file } }: Displacement) =>
      places.some((place) => place.file === file && place.line >= first && place.line <= last);
    const isAboutOwnerBlock = ({ owner }: Displacement) =>
      owner !== undefined && formatPositionKey(owner.span) === formatPositionKey(at);
    const cause = found.find(
      (displacement) => isInMisplacedLines(displacement) || isAboutOwnerBlock(displacement),
    );
    if (!cause) return diagnostic;
    if (severity !== 'error' || cause.isError) return [];
    return isAboutOwnerBlock(cause) ? { ...diagnostic, at: cause.at } : diagnostic;
  });
}

function findLinesAfterMissingBrace(statements: readonly Statement[]): Displacement[] {
  const found = findMissingClosingBraces(statements);
  if (found.length === 0) return [];
  const blocks = listAllDirectives(statements).flatMap(({ block }) => block ?? []);
  return found.map(({ before, owner }) => {
    // A } is missing, so the } that was meant for the outer block closes the inner block. The misplaced lines end
    // there.
    const around = blocks.find((block) => block.statements.includes(before));
    const last = around?.close?.line ?? before.block?.close?.line ?? before.span.endLine;
    return { at: before.span, lines: [before.span.line, last], owner };
  });
}

function findLinesAfterPrematureClosingBrace(statements: readonly Statement[]): Displacement[] {
  return statements.flatMap((statement, place) => {
    if (statement.kind !== 'stray-close') return [];
    const owner = findBlockClosedTooEarly(statements, place);
    const close = owner?.block?.close;
    return close ? { at: close, lines: [close.line, statement.span.line], owner, isError: true } : [];
  });
}

/**
 * Finds the lines that Keepalived misreads because an unknown keyword has a block. They extend from that keyword to the
 * end of the surrounding block.
 */
function findLinesAfterUnknownBlock(
  statements: readonly Statement[],
  spilled: ReadonlySet<string>,
): Displacement[] {
  if (spilled.size === 0) return [];
  return listAllDirectives(statements).flatMap((owner) => {
    if (!owner.block?.close) return [];
    const { close } = owner.block;
    return owner.block.statements.flatMap((statement) => {
      if (
        statement.kind !== 'directive' ||
        !statement.block ||
        !spilled.has(formatPositionKey(statement.span))
      )
        return [];
      return { at: statement.words[0].span, lines: [statement.span.line + 1, close.line], owner };
    });
  });
}

/** The codes of the messages that point out a wrong character, but do not describe how Keepalived treats the line. */
const characterMistakeCodes = collectMessageCodes(
  readerFindings.definitionNotSubstituted,
  mistakeFindings.typographicQuotes,
  mistakeFindings.hiddenCharacter,
  mistakeFindings.foreignPunctuation,
  mistakeFindings.singleQuotes,
);
/** The codes of all messages that explain what the author probably meant. */
const explanatoryCodes = new Set([
  ...characterMistakeCodes,
  ...collectMessageCodes(
    readerFindings.byteOrderMark,
    mistakeFindings.mergeConflict,
    mistakeFindings.secondNode,
    mistakeFindings.trackedTooEarly,
    mistakeFindings.trackedNameMisspelt,
    mistakeFindings.prefixNotMeant,
  ),
]);
/** The codes of the messages that only state that a keyword, value or entry is invalid. */
const rejectionCodes = collectMessageCodes(
  keepalivedFindings.unknownKeyword,
  keepalivedFindings.skippedBlock,
  keepalivedFindings.valueNotUsed,
  keepalivedFindings.entryDropped,
  keepalivedFindings.notTracked,
  keepalivedFindings.scriptArguments,
  keepalivedFindings.surplusWords,
);
/**
 * The codes of errors that state only the effect of a mistake. A message that states the cause is merged into such an
 * error. KP301 is the translation's error that no instance has a VIP.
 */
const fatalCodes = new Set([
  ...collectMessageCodes(keepalivedFindings.fatalValue, keepalivedFindings.vrrpNotStarted),
  'KP301',
]);
/**
 * The codes of messages that state the cause of an error, such as an unclosed block. When such a message is merged with
 * the error that it causes, the user sees the summary of the cause.
 */
export const causes = collectMessageCodes(
  parserFindings.unclosedBlock,
  keepalivedFindings.blockClosesParent,
  keepalivedFindings.keywordOfOtherRelease,
);
const { code: unknownKeyword } = keepalivedFindings.unknownKeyword;
const { code: ofOtherRelease } = keepalivedFindings.keywordOfOtherRelease;
/** The note about script security is shown only once for all nodes. */
const { code: onceForAll } = mistakeFindings.scriptSecurity;
const { code: template } = mistakeFindings.template;
const { code: conflict } = mistakeFindings.mergeConflict;
/**
 * The message "this line is overridden" is not shown inside a Git merge conflict, where duplicate lines are expected.
 */
const { code: overridden } = keepalivedFindings.overridden;

/**
 * Merges the messages about the same mistake into one.
 * - If one message explains what a word was meant to be and another only rejects the word, the explanation is kept. It
 * gets the detail text of the rejection.
 * - If the mistake makes Keepalived exit, that error is kept. It gets the reason and the suggested fix.
 * - An error is never dropped in favour of a warning.
 */
export function mergeRedundantMessages(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const lines = new Map<string, Diagnostic[]>();
  const sharp = diagnostics.filter(
    ({ code, suggestion }) =>
      explanatoryCodes.has(code) || fatalCodes.has(code) || causes.has(code) || suggestion,
  );
  for (const diagnostic of sharp) {
    for (const line of listFileLineKeysOfSpan(diagnostic.at))
      lines.set(line, [...(lines.get(line) ?? []), diagnostic]);
  }
  const [, ...templates] = diagnostics.filter(({ code }) => code === template);
  const notes = templates.map(({ summary, at }) => ({ text: summary, ...(at && { at }) }));
  const dropped = new Set([...diagnostics.filter(({ code }) => code === onceForAll).slice(1), ...templates]);
  const gained = new Map<Diagnostic, Diagnostic[]>();
  for (const diagnostic of diagnostics) {
    const over = findSupersedingMessage(diagnostic, lines);
    if (!over) continue;
    dropped.add(diagnostic);
    gained.set(over, [...(gained.get(over) ?? []), diagnostic, ...(gained.get(diagnostic) ?? [])]);
  }
  return diagnostics
    .filter((diagnostic) => !dropped.has(diagnostic))
    .map((diagnostic) => (gained.get(diagnostic) ?? []).reduce(mergeTwoDiagnostics, diagnostic))
    .map((diagnostic) => (diagnostic.code === template ? { ...diagnostic, notes } : diagnostic));
}

function listFileLineKeysOfSpan(at: Span | undefined): string[] {
  if (!at) return [];
  // Only the message about a merge conflict spans several lines.
  return Array.from({ length: at.endLine - at.line + 1 }, (_, index) => `${at.file}:${at.line + index}`);
}

/** Returns another message about the same source position that makes the given message redundant, if there is one. */
function findSupersedingMessage(
  diagnostic: Diagnostic,
  lines: ReadonlyMap<string, readonly Diagnostic[]>,
): Diagnostic | undefined {
  const { at, code, suggestion } = diagnostic;
  if (!at) return undefined;
  const here = (lines.get(`${at.file}:${at.line}`) ?? []).filter(
    (other) => other.at && spansOverlap(at, other.at),
  );
  const errors = here.filter((other) => fatalCodes.has(other.code));
  // If two errors point to the same word, the more specific one is kept, not the one about the whole vrrp_instance.
  const error = errors.find(({ summary }) => !summary.startsWith('vrrp_instance ')) ?? errors[0];
  if (fatalCodes.has(code)) return error === diagnostic ? undefined : error;
  // If several messages could explain a rejected word, the preferred one says that the keyword belongs to another
  // Keepalived release.
  const reasons = here.filter((other) => causes.has(other.code) && mentionsSameWord(other, diagnostic));
  const cause = reasons.find((other) => other.code === ofOtherRelease) ?? reasons[0];
  if (cause && cause !== diagnostic && (causes.has(code) || code === unknownKeyword)) return cause;
  if (error && (rejectionCodes.has(code) || characterMistakeCodes.has(code))) return error;
  // removeFollowUpMessages makes an error point to its cause by reusing the cause's span object. The spans are compared
  // by identity, so that an unrelated error at an overlapping position does not match.
  if (causes.has(code)) return errors.find((other) => other.at === at);
  const meaning = here.find((other) => other !== diagnostic && explanatoryCodes.has(other.code));
  if (meaning?.code === conflict)
    return isAboutGitConflictMarker(diagnostic) || code === overridden ? meaning : undefined;
  if (!rejectionCodes.has(code)) return undefined;
  return (
    meaning ?? here.find((other) => other.code === code && !suggestion && other.suggestion !== undefined)
  );
}

/**
 * True if the first message mentions the word that the second message quotes. Comparing source positions is not enough,
 * because all lines that a `$NAME` variable expands to share one position.
 */
function mentionsSameWord({ summary }: Diagnostic, other: Diagnostic): boolean {
  const quoted = /'[^']+'/.exec(other.summary)?.[0];
  return quoted !== undefined && summary.includes(quoted);
}

function isAboutGitConflictMarker({ summary, code }: Diagnostic): boolean {
  return rejectionCodes.has(code) && /[<>=|]{7}/.test(summary);
}

function spansOverlap(one: Span, other: Span): boolean {
  if (other.endLine > other.line) return true;
  return one.column < other.endColumn && other.column < one.endColumn;
}

function mergeTwoDiagnostics(one: Diagnostic, other: Diagnostic): Diagnostic {
  if (causes.has(one.code)) return copySuggestionIfMissing(one, other);
  if (fatalCodes.has(one.code)) return mergeCauseIntoError(one, other);
  // `isOfToday` marks a problem of the existing Keepalived setup, which the report must list. The merged message
  // therefore keeps that flag.
  return { ...appendDetailToDiagnostic(one, other), ...(other.isOfToday && { isOfToday: true }) };
}

function copySuggestionIfMissing(diagnostic: Diagnostic, { help, suggestion }: Diagnostic): Diagnostic {
  if (diagnostic.suggestion || !suggestion) return diagnostic;
  return { ...diagnostic, suggestion, ...(help !== undefined && { help }) };
}

function appendDetailToDiagnostic(diagnostic: Diagnostic, { detail }: Diagnostic): Diagnostic {
  const known = diagnostic.detail ?? '';
  if (detail === undefined || !characterMistakeCodes.has(diagnostic.code) || known.includes(detail))
    return diagnostic;
  return { ...diagnostic, detail: [known, detail].filter((text) => text !== '').join(' ') };
}

function mergeCauseIntoError(diagnostic: Diagnostic, reason: Diagnostic): Diagnostic {
  const { summary, help, code } = reason;
  if (fatalCodes.has(code) || mentionsSameWord(diagnostic, reason))
    return copySuggestionIfMissing(diagnostic, reason);
  if (causes.has(code)) {
    const detail = [`${diagnostic.summary}.`, diagnostic.detail ?? ''].join(' ').trimEnd();
    return copySuggestionIfMissing(
      { ...diagnostic, summary, detail, notes: reason.notes, ...(help && { help }) },
      reason,
    );
  }
  return copySuggestionIfMissing({ ...diagnostic, notes: [...diagnostic.notes, { text: summary }] }, reason);
}

/** Builds one warning for all `@id` conditions that match no node, such as `@lb3` if the nodes are lb1 and lb2. */
export function reportConditionsMatchingNoNode(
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
