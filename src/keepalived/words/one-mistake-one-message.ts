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
  formatFileLineAndColumn,
  report,
  type Span,
} from '../../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from '../findings.ts';
import { mistakeFindings } from '../mistakes/findings.ts';

/** A mistake that makes Keepalived read some lines in a different block than the author intended. */
interface BraceMistake {
  readonly at: Span;
  /** The first and last line that Keepalived assigns to the wrong block because of the missing or misplaced brace. */
  readonly lines: readonly [first: number, last: number];
  /** The block whose content is wrong because of the brace mistake, such as a vrrp_instance that ends too early. */
  readonly owner?: Directive | undefined;
  /**
   * True if kp2pcm reports the misplaced or missing brace as an error. Only then may other errors that the brace causes
   * be hidden, because the user must see at least one error.
   */
  readonly isError?: true;
}

/**
 * Removes the messages that are only consequences of a misplaced or missing brace, so that the user sees one message
 * for one mistake. Such a brace makes Keepalived read lines in the wrong block, and each of those lines would get a
 * message such as "unknown keyword".
 */
export function removeFollowUpMessages(
  diagnostics: readonly Diagnostic[],
  { statements }: ConfigurationAst,
): readonly Diagnostic[] {
  const unknownBlockPositions = new Set(
    diagnostics.flatMap(({ code, at }) =>
      code === keepalivedFindings.blockClosesParent.code && at ? [formatFileLineAndColumn(at)] : [],
    ),
  );
  const braceMistakes = [
    ...findLinesAfterMissingBrace(statements),
    ...findLinesAfterPrematureClosingBrace(statements),
    ...findLinesAfterUnknownBlock(statements, unknownBlockPositions),
  ].filter(
    // Skip a brace mistake inside a multi-line `$NAME` variable. All text from the variable has the same line number,
    // so kp2pcm cannot tell which lines the mistake affects.
    ({ at, owner }) => !owner || formatFileLineAndColumn(owner.span) !== formatFileLineAndColumn(at),
  );
  if (braceMistakes.length === 0) return diagnostics;
  return diagnostics.flatMap((diagnostic) => {
    const { at, severity, notes } = diagnostic;
    if (!at) return diagnostic;
    // A keyword that appears twice in one block gets the warning "this line is overridden". A wrong brace can cause
    // that warning, by putting either of the two lines into the wrong block. So collect the positions of both lines.
    // The warning is hidden if a wrong brace affects either position.
    const isOverridden = diagnostic.code === keepalivedFindings.overridden.code;
    const places = [at, ...(isOverridden ? notes.flatMap((note) => note.at ?? []) : [])];
    const isInMisplacedLines = ({ lines: [first, last], at: { file } }: BraceMistake) =>
      places.some((place) => place.file === file && place.line >= first && place.line <= last);
    const isAboutAffectedBlock = ({ owner }: BraceMistake) =>
      owner !== undefined && formatFileLineAndColumn(owner.span) === formatFileLineAndColumn(at);
    const cause = braceMistakes.find(
      (braceMistake) => isInMisplacedLines(braceMistake) || isAboutAffectedBlock(braceMistake),
    );
    if (!cause) return diagnostic;
    if (severity !== 'error' || cause.isError) return [];
    // A brace mistake can cause an error about a whole block, for example by cutting an instance off from its VIPs.
    // Point such an error at the brace mistake, because that is what the user must fix.
    return isAboutAffectedBlock(cause) ? { ...diagnostic, at: cause.at } : diagnostic;
  });
}

function findLinesAfterMissingBrace(statements: readonly Statement[]): BraceMistake[] {
  const found = findMissingClosingBraces(statements);
  if (found.length === 0) return [];
  const blocks = listAllDirectives(statements).flatMap(({ block }) => block ?? []);
  return found.map(({ before, owner }) => {
    // When a nested block lacks its closing brace, Keepalived reads the following lines as part of that block. This
    // continues until the closing brace of the surrounding block. So use that brace as the end of the misread lines.
    const enclosingBlock = blocks.find((block) => block.statements.includes(before));
    const last = enclosingBlock?.close?.line ?? before.block?.close?.line ?? before.span.endLine;
    return { at: before.span, lines: [before.span.line, last], owner };
  });
}

function findLinesAfterPrematureClosingBrace(statements: readonly Statement[]): BraceMistake[] {
  return statements.flatMap((statement, place) => {
    if (statement.kind !== 'stray-close') return [];
    const owner = findBlockClosedTooEarly(statements, place);
    const close = owner?.block?.close;
    return close ? { at: close, lines: [close.line, statement.span.line], owner, isError: true } : [];
  });
}

/**
 * Finds the lines that Keepalived reads in the wrong block after a misspelt block name. For example, a vrrp_instance
 * contains `track_scrip { ... }`. Keepalived ignores the unknown keyword and its {, so the next } closes the
 * vrrp_instance too early. The result covers all lines from the one after `track_scrip` to the real end of the
 * vrrp_instance.
 */
function findLinesAfterUnknownBlock(
  statements: readonly Statement[],
  unknownBlockPositions: ReadonlySet<string>,
): BraceMistake[] {
  if (unknownBlockPositions.size === 0) return [];
  return listAllDirectives(statements).flatMap((owner) => {
    if (!owner.block?.close) return [];
    const { close } = owner.block;
    return owner.block.statements.flatMap((statement) => {
      if (
        statement.kind !== 'directive' ||
        !statement.block ||
        !unknownBlockPositions.has(formatFileLineAndColumn(statement.span))
      )
        return [];
      return { at: statement.words[0].span, lines: [statement.span.line + 1, close.line], owner };
    });
  });
}

/** The codes of the messages that point out a wrong character in keepalived.conf, such as a typographic quote. */
const characterMistakeCodes = collectMessageCodes(
  readerFindings.definitionNotSubstituted,
  mistakeFindings.typographicQuotes,
  mistakeFindings.hiddenCharacter,
  mistakeFindings.foreignPunctuation,
  mistakeFindings.singleQuotes,
);
/**
 * The codes of the messages that name the user's actual mistake, such as a misspelt vrrp_script name. kp2pcm shows
 * these messages in place of generic ones, such as "unknown keyword".
 */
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
/**
 * The codes of the generic messages, such as "unknown keyword". They say that Keepalived rejects some text, but not
 * which mistake led to that.
 */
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
 * The codes of the errors that make a configuration unusable, such as KP301, "no instance has a VIP". When several
 * messages describe the same mistake, the message with one of these codes is kept and the others are merged into it.
 */
const fatalCodes = new Set([
  ...collectMessageCodes(keepalivedFindings.fatalValue, keepalivedFindings.vrrpNotStarted),
  'KP301',
]);
/**
 * The codes of the messages about mistakes that cause other errors. For example, an unclosed block can cause the error
 * "no instance has a VIP". kp2pcm then prints a single error, with the unclosed block as its headline.
 */
export const rootCauseCodes = collectMessageCodes(
  parserFindings.unclosedBlock,
  keepalivedFindings.blockClosesParent,
  keepalivedFindings.keywordOfOtherRelease,
);
const { code: unknownKeywordCode } = keepalivedFindings.unknownKeyword;
const { code: otherReleaseCode } = keepalivedFindings.keywordOfOtherRelease;
/** Identifies the diagnostic about a missing enable_script_security, which kp2pcm shows only once for all nodes. */
const { code: scriptSecurityCode } = mistakeFindings.scriptSecurity;
const { code: templateCode } = mistakeFindings.template;
const { code: mergeConflictCode } = mistakeFindings.mergeConflict;
/**
 * The message "this line is overridden" is not shown inside a Git merge conflict, where duplicate lines are expected.
 */
const { code: overriddenLineCode } = keepalivedFindings.overridden;

/**
 * Merges several messages about the same mistake into one. The most useful message is kept:
 * - A specific message, such as "typographic quotes", wins over a generic one, such as "unknown keyword".
 * - A fatal error wins over a warning, and takes over the warning's explanation and suggested fix.
 */
export function mergeRedundantMessages(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const lines = new Map<string, Diagnostic[]>();
  const preferredMessages = diagnostics.filter(
    ({ code, suggestion }) =>
      explanatoryCodes.has(code) || fatalCodes.has(code) || rootCauseCodes.has(code) || suggestion,
  );
  for (const diagnostic of preferredMessages) {
    for (const line of listSourceLinesCoveredBy(diagnostic.at)) lines.getOrInsert(line, []).push(diagnostic);
  }
  const [, ...templates] = diagnostics.filter(({ code }) => code === templateCode);
  const notes = templates.map(({ summary, at }) => ({ text: summary, ...(at && { at }) }));
  const dropped = new Set([
    ...diagnostics.filter(({ code }) => code === scriptSecurityCode).slice(1),
    ...templates,
  ]);
  const absorbedMessages = new Map<Diagnostic, Diagnostic[]>();
  for (const diagnostic of diagnostics) {
    const supersedingMessage = findBetterMessageForSameMistake(diagnostic, lines);
    if (!supersedingMessage) continue;
    dropped.add(diagnostic);
    absorbedMessages.set(supersedingMessage, [
      ...(absorbedMessages.get(supersedingMessage) ?? []),
      diagnostic,
      ...(absorbedMessages.get(diagnostic) ?? []),
    ]);
  }
  return diagnostics
    .filter((diagnostic) => !dropped.has(diagnostic))
    .map((diagnostic) => (absorbedMessages.get(diagnostic) ?? []).reduce(mergeTwoDiagnostics, diagnostic))
    .map((diagnostic) => (diagnostic.code === templateCode ? { ...diagnostic, notes } : diagnostic));
}

function listSourceLinesCoveredBy(at: Span | undefined): string[] {
  if (!at) return [];
  // Return each line of the source range as `FILE:LINE`, so that messages about the same line can be looked up in a
  // map. Only a message about a Git merge conflict covers more than one line.
  return Array.from({ length: at.endLine - at.line + 1 }, (_, index) => `${at.file}:${at.line + index}`);
}

/** Returns another message about the same source position that makes the given message redundant, if there is one. */
function findBetterMessageForSameMistake(
  diagnostic: Diagnostic,
  lines: ReadonlyMap<string, readonly Diagnostic[]>,
): Diagnostic | undefined {
  const { at, code, suggestion } = diagnostic;
  if (!at) return undefined;
  const overlappingMessages = (lines.get(`${at.file}:${at.line}`) ?? []).filter(
    (other) => other.at && spansOverlap(at, other.at),
  );
  const errors = overlappingMessages.filter((other) => fatalCodes.has(other.code));
  // If several errors point to the same word, prefer a specific one to a general one about the whole vrrp_instance.
  const error = errors.find(({ isAboutWholeInstance }) => !isAboutWholeInstance) ?? errors[0];
  if (fatalCodes.has(code)) return error === diagnostic ? undefined : error;
  // If several messages reject the same keyword, keep only one. Prefer the message that says "this Keepalived release
  // does not know the keyword".
  const reasons = overlappingMessages.filter(
    (other) => rootCauseCodes.has(other.code) && areMessagesAboutSameConfigWord(other, diagnostic),
  );
  const cause = reasons.find((other) => other.code === otherReleaseCode) ?? reasons[0];
  if (cause && cause !== diagnostic && (rootCauseCodes.has(code) || code === unknownKeywordCode))
    return cause;
  if (error && (rejectionCodes.has(code) || characterMistakeCodes.has(code))) return error;
  // Merge a message about a cause into the error that it leads to, so that the user sees only one message. For example,
  // "unclosed block" is merged into "no instance has a VIP".
  if (rootCauseCodes.has(code))
    // An error and the message about its cause share one position object, so `===` finds the pair. See
    // removeFollowUpMessages and refineErrorAboutMissingVips.
    return errors.find((other) => other.at === at);
  const explanation = overlappingMessages.find(
    (other) => other !== diagnostic && explanatoryCodes.has(other.code),
  );
  if (explanation?.code === mergeConflictCode)
    return isAboutGitConflictMarker(diagnostic, explanation) || code === overriddenLineCode
      ? explanation
      : undefined;
  if (!rejectionCodes.has(code)) return undefined;
  return (
    explanation ??
    overlappingMessages.find((other) => other.code === code && !suggestion && other.suggestion !== undefined)
  );
}

/**
 * True if both messages are about the same word of keepalived.conf, such as 'track_file'. Comparing positions is not
 * enough, because all words from one `$NAME` variable have the same position.
 */
function areMessagesAboutSameConfigWord({ subject }: Diagnostic, other: Diagnostic): boolean {
  return subject !== undefined && subject === other.subject;
}

/** The message about a merge conflict begins at its first marker, and has a note at each further one. */
function isAboutGitConflictMarker({ code, at }: Diagnostic, conflict: Diagnostic): boolean {
  return (
    rejectionCodes.has(code) &&
    [conflict, ...conflict.notes].some(
      (marker) => marker.at?.file === at?.file && marker.at?.line === at?.line,
    )
  );
}

function spansOverlap(one: Span, other: Span): boolean {
  if (other.endLine > other.line) return true;
  return one.column < other.endColumn && other.column < one.endColumn;
}

function mergeTwoDiagnostics(one: Diagnostic, other: Diagnostic): Diagnostic {
  if (rootCauseCodes.has(one.code)) return copySuggestionIfMissing(one, other);
  if (fatalCodes.has(one.code)) return addExplanationToErrorMessage(one, other);
  // Keep the flag `isOfToday` when merging the two messages. The flag means that the problem exists even before the
  // migration, and MIGRATION.md lists such problems first.
  return { ...appendDetailToDiagnostic(one, other), ...(other.isOfToday && { isOfToday: true }) };
}

function copySuggestionIfMissing(diagnostic: Diagnostic, { help, suggestion }: Diagnostic): Diagnostic {
  if (diagnostic.suggestion || !suggestion) return diagnostic;
  return { ...diagnostic, suggestion, ...(help !== undefined && { help }) };
}

/**
 * Extends a message about a wrong character, such as a typographic quote, with its consequence, such as "Keepalived
 * ignores the line". The added text comes from a second message about the same line.
 */
function appendDetailToDiagnostic(diagnostic: Diagnostic, { detail }: Diagnostic): Diagnostic {
  const existingDetail = diagnostic.detail ?? '';
  if (detail === undefined || !characterMistakeCodes.has(diagnostic.code) || existingDetail.includes(detail))
    return diagnostic;
  return { ...diagnostic, detail: [existingDetail, detail].filter((text) => text !== '').join(' ') };
}

function addExplanationToErrorMessage(error: Diagnostic, explanation: Diagnostic): Diagnostic {
  const { summary, subject, help, code } = explanation;
  if (fatalCodes.has(code) || areMessagesAboutSameConfigWord(error, explanation))
    return copySuggestionIfMissing(error, explanation);
  if (rootCauseCodes.has(code)) {
    const detail = [`${error.summary}.`, error.detail ?? ''].join(' ').trimEnd();
    return copySuggestionIfMissing(
      {
        ...error,
        summary,
        detail,
        notes: explanation.notes,
        ...(subject && { subject }),
        ...(help && { help }),
      },
      explanation,
    );
  }
  return copySuggestionIfMissing({ ...error, notes: [...error.notes, { text: summary }] }, explanation);
}

/** Builds one warning for all `@id` conditions that match no node, such as `@lb3` if the nodes are lb1 and lb2. */
export function warnOfConditionsThatMatchNoNode(
  nodes: readonly string[],
  preprocessorLines: readonly ReaderLine[],
): Diagnostic[] {
  const first = new Map<string, ReaderLine>();
  for (const line of preprocessorLines) {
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
