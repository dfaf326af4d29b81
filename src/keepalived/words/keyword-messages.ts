// The messages about blocks and keywords that Keepalived skips, misreads or does not know.

import type { Block, Directive, Word } from '../../../grammar/ast/nodes.ts';
import {
  findBlocksThatAcceptKeyword,
  findEquivalentKeyword,
  lookUpKeyword,
  parseFirstSupportedRelease,
  suggestKeyword,
} from '../../../grammar/directives/index.ts';
import type { DirectiveSpec, DirectiveTable } from '../../../grammar/directives/spec.ts';
import {
  type Diagnostic,
  joinSpans,
  type ReportDetails,
  report,
} from '../../../grammar/source/diagnostic.ts';
import {
  isReleaseAtLeast,
  type Release,
  suggestKeepalivedVersionFlagValue,
} from '../../../grammar/source/release.ts';
import { askIfMeant } from '../../text/phrases.ts';
import { keepalivedFindings } from '../findings.ts';
import { adviseOnUnknownBlock, describeBlockPath } from './misplaced-blocks.ts';
import type { OpenBlock } from './open-block.ts';

export function reportInvalidBlockName(directive: Directive, keyword: string, summary: string): Diagnostic {
  const names = directive.words.slice(1).filter(({ value }) => value !== '{');
  const [first, last] = [names[0], names.at(-1)];
  const isOneLine = first && last && first !== last && first.span.line === last.span.line;
  const suggestion = isOneLine && {
    at: joinSpans(first.span, last.span),
    text: names.map(({ value }) => value).join('_'),
  };
  const help = suggestion ? 'give it a name without spaces' : `write: ${keyword} NAME {`;
  return report(keepalivedFindings.skippedBlock, {
    summary,
    detail: 'Keepalived logs a message and skips the whole block.',
    at: directive.span,
    help,
    ...(suggestion && { suggestion }),
  });
}

/** Builds the warning that Keepalived skips a server's block because its address is invalid. */
export function reportSkippedVirtualOrRealServer(
  directive: Directive,
  keyword: string,
  problem: string,
): Diagnostic {
  return report(keepalivedFindings.serverSkipped, {
    summary: `${keyword} ${problem.replace(/: .*$/, '')}`,
    detail: 'Keepalived logs a message and skips the whole block.',
    at: directive.words[1]?.span ?? directive.span,
    help: `write: ${keyword} ADDRESS PORT {`,
  });
}

/**
 * Builds the error message for a mistake that crashes Keepalived: the first virtual_server, or the first real_server
 * of a virtual_server, has neither a valid address nor an opening brace.
 */
export function reportCrashOnMalformedServer(directive: Directive, keyword: string): Diagnostic {
  return report(keepalivedFindings.serverCrash, {
    summary: `this line belongs to no ${keyword}`,
    detail: 'Keepalived crashes: the server has neither an address that it can read nor a {.',
    at: directive.span,
    help: `write: ${keyword} ADDRESS PORT {`,
  });
}

export function reportDuplicateBlockName(directive: Directive, earlier: Directive, key: string): Diagnostic {
  return report(keepalivedFindings.skippedBlock, {
    summary: `a second ${key} is skipped`,
    detail: 'Keepalived uses the first block with this name and ignores the second.',
    at: directive.span,
    notes: [{ text: 'the first one is here', at: earlier.span }],
    help: 'give it a name of its own; if this file holds the configurations of two nodes, split it',
  });
}

export function reportSecondMemberListOfSyncGroup(
  directive: Directive,
  earlier: Directive,
  path: string,
): Diagnostic {
  return report(keepalivedFindings.skippedBlock, {
    summary: `a second group in ${path} is skipped`,
    detail: `Keepalived uses the first list. It treats the end of the second list as the end of ${path}, so the rest of that block is lost.`,
    at: directive.span,
    notes: [{ text: 'the first one is here', at: earlier.span }],
    help: 'put all members into one group block',
  });
}

/**
 * Builds the message about a block that has no opening brace.
 * @param previousBlockPath - Set if Keepalived adds the lines of this block to an earlier block with the same keyword.
 */
export function reportMissingOpeningBrace(
  directive: Directive,
  { keywords, path }: OpenBlock,
  previousBlockPath: string | undefined,
): Diagnostic {
  return report(keepalivedFindings.missingBrace, {
    summary: `${keywords.at(-1)} has no {`,
    detail:
      previousBlockPath === undefined
        ? 'Keepalived logs a message and reads what follows as the content of the block.'
        : `Keepalived cannot skip a block without a {. It reads the following lines as the content of ${previousBlockPath}, the previous block of this kind.`,
    at: directive.span,
    help: `put a { after ${path}`,
  });
}

/** Returns the sentence that describes what Keepalived does if a keyword has no value. */
export function describeMissingValueEffect(keepalivedRelease: Release): string {
  return isReleaseAtLeast(keepalivedRelease, '1.3.0')
    ? 'The keyword has no value: Keepalived exits at this line.'
    : 'The keyword has no value: Keepalived uses a default, or crashes.';
}

export function reportMissingValue(
  directive: Directive,
  keyword: string,
  release: Release,
  argument = 'VALUE',
): Diagnostic {
  const exits = isReleaseAtLeast(release, '1.3.0');
  return report(exits ? keepalivedFindings.missingWord : keepalivedFindings.missingWordIgnored, {
    summary: `${keyword} lacks its value`,
    detail: exits ? 'Keepalived exits at this line.' : 'Before 1.3.0 Keepalived uses a default, or crashes.',
    at: directive.span,
    help: `write: ${keyword} ${argument}`,
  });
}

/** Builds the error for a { inside track_interface. Keepalived reads it as the name of an interface, and exits. */
export function reportStrayBraceInInterfaceList(block: Block, path: string): Diagnostic {
  return report(keepalivedFindings.fatalValue, {
    summary: `Keepalived reads { as an interface in ${path}`,
    detail: 'Keepalived exits: there is no interface of this name.',
    at: block.open,
    help: 'write one entry per line, without a block of its own: eth0 weight 10',
  });
}

/**
 * Builds the warning that a block ends too early. This happens if it contains `{ … }` after an unknown keyword or after
 * a list entry. Keepalived ignores that {, and takes the } as the end of the surrounding block.
 */
export function reportBlockThatEndsTooEarly(
  { path, body, keywords }: OpenBlock,
  lineBeforeBrace: Directive,
  block: Block | undefined,
): Diagnostic {
  const [{ value: word, span }] = lineBeforeBrace.words;
  const isList = body !== 'block';
  return report(keepalivedFindings.blockClosesParent, {
    summary: `the block ${isList ? 'after' : 'of the unknown keyword'} '${word}' ends ${path} early`,
    subject: word,
    detail: isList
      ? `In ${path} Keepalived reads each line as an entry, also '${word}' and the content of its block. ` +
        `It treats the } of this block as the end of ${path}. ` +
        `The rest of ${path} is lost, also in the translation.`
      : `Keepalived does not know '${word}', reads the content of its block as part of ${path}, ` +
        `and treats its } as the end of ${path}. The rest of ${path} is lost, also in the translation.`,
    at: span,
    ...(block?.close && { notes: [{ text: `${path} ends here for Keepalived`, at: block.close }] }),
    help: isList
      ? `close ${path} before '${word}', or write the entry on one line without a block`
      : adviseOnUnknownBlock(word, keywords),
  });
}

/**
 * Warns about a second keyword on one line, such as `interface` in `state BACKUP interface eth0`. Keepalived silently
 * ignores the second keyword. Script lines are exempt, because a script argument may look like a keyword.
 */
export function reportSecondKeywordOnLine(
  directive: Directive,
  spec: DirectiveSpec,
  table: DirectiveTable,
  release: Release,
): Diagnostic | undefined {
  if (spec.type === 'script') return undefined;
  const surplusWords = directive.words.slice(1 + spec.minArgs);
  const found = surplusWords.find(
    ({ value, quoted }) => !quoted && lookUpKeyword(table, value, release) !== undefined,
  );
  if (!found) return undefined;
  return report(keepalivedFindings.surplusWords, {
    summary: `'${found.value}' on the line of ${spec.keyword} is ignored`,
    detail: 'Keepalived reads one keyword per line and ignores what follows its value, without logging it.',
    at: found.span,
    help: 'put each keyword on a line of its own',
  });
}

/**
 * Builds the warning for a word between the keyword of a block and its {. For example, Keepalived ignores `chk` in
 * `track_script chk {`.
 */
export function reportWordBeforeBrace(spec: DirectiveSpec, word: Word): Diagnostic {
  return report(keepalivedFindings.surplusWords, {
    summary: `'${word.value}' before the { of ${spec.keyword} is ignored`,
    detail: `${spec.keyword} takes no name, and its content is between the braces.`,
    at: word.span,
    help: `write ${spec.keyword} {, and put the entry on the next line`,
  });
}

interface UnknownWord {
  readonly directive: Directive;
  /** The keywords that Keepalived accepts at this place in keepalived.conf. */
  readonly table: DirectiveTable;
  /** The keywords of the blocks that enclose the unknown keyword, outermost first. */
  readonly keywords: readonly string[];
  /** The release of Keepalived whose keywords apply. */
  readonly release: Release;
  /** True if the warning about the unknown keyword should suggest a correction. */
  readonly suggests: boolean;
}

/**
 * Builds the warning about an unknown keyword. It suggests a spelling, or names the block where the keyword is valid.
 */
export function reportUnknownKeyword(unknown: UnknownWord): Diagnostic {
  const { directive, table, keywords, release, suggests } = unknown;
  const [word] = directive.words;
  const specInOtherRelease = lookUpKeyword(table, word.value);
  if (specInOtherRelease) return reportKeywordOfOtherRelease(unknown, specInOtherRelease);
  const where = describeBlockPath(keywords.join('/'));
  const correction = suggests ? suggestKeywordCorrection(unknown) : {};
  const after = explainThatMigrationOmitsHealthCheck(correction.suggestion?.text ?? word.value);
  return report(keepalivedFindings.unknownKeyword, {
    summary: `${after ? 'a check has no effect: ' : ''}unknown keyword '${word.value}' ${where}`,
    subject: word.value,
    detail: describeUnknownKeywordEffect(release),
    after,
    at: word.span,
    ...correction,
  });
}

/**
 * Returns an extra sentence for the warning about a keyword that Keepalived ignores: "After the migration the check is
 * missing too." Only keywords that define or track a check, such as vrrp_script and track_script, get this sentence.
 */
function explainThatMigrationOmitsHealthCheck(keyword: string): string | undefined {
  const isCheck = /^(?:(?:vrrp_)?track_(?:script|file|process|interface|bfd)|vrrp_script)$/.test(keyword);
  return isCheck ? 'After the migration the check is missing too.' : undefined;
}

function suggestKeywordCorrection({
  directive,
  table,
  keywords,
  release,
}: UnknownWord): Partial<ReportDetails> {
  const [{ value, span }] = directive.words;
  const split = detectKeywordSplitBySpace(directive, table, release);
  if (split) return { at: split.at, help: `write ${split.text} as one word`, suggestion: split };
  const name = findEquivalentKeyword(directive.words, table, release);
  if (name !== undefined) {
    const detail = explainThatKeepalivedIgnoresKeyword(keywords, release);
    return { detail, help: `write '${name}' here`, suggestion: { at: span, text: name } };
  }
  const places = findBlocksThatAcceptKeyword(value, release).slice(0, 3);
  // A known keyword with a block is misplaced. It is no misspelling of a keyword that takes no block.
  const similar = suggestKeyword(value, table, release);
  const isMisplaced = directive.block !== undefined && places[0]?.keyword === value;
  if (similar !== undefined && !(isMisplaced && lookUpKeyword(table, similar)?.body === 'nothing'))
    return { help: askIfMeant(similar), suggestion: { at: span, text: similar } };
  const blocks = places.map(({ keyword, block }) => `'${keyword}' ${describeBlockPath(block)}`);
  return blocks.length > 0 ? { help: `Keepalived knows ${blocks.join(', ')}` } : {};
}

/** Detects a keyword that a space has split into two words, as in `lb _kind NAT` or `vrrp instance VI_1`. */
function detectKeywordSplitBySpace({ words }: Directive, table: DirectiveTable, release: Release) {
  const [first, second] = words;
  if (!second || second.quoted || first.span.line !== second.span.line) return undefined;
  const texts = [first.value + second.value, `${first.value}_${second.value}`];
  const text = texts.find((joined) => lookUpKeyword(table, joined, release));
  return text === undefined ? undefined : { at: joinSpans(first.span, second.span), text };
}

/** Describes how Keepalived treats an unknown keyword. Releases up to 1.2.19 do not log it. */
function describeUnknownKeywordEffect(release: Release): string {
  return isReleaseAtLeast(release, '1.2.20')
    ? 'Keepalived logs the line and ignores it.'
    : 'Keepalived ignores the line without logging it.';
}

/**
 * Returns the message that Keepalived ignores a line because its keyword needs a different name. For example, the line
 * says track_file, but the installed release knows only vrrp_track_file.
 */
function explainThatKeepalivedIgnoresKeyword(keywords: readonly string[], release: Release): string {
  const effect = describeUnknownKeywordEffect(release);
  // A top-level block such as `track_file maint` defines a health check that VRRP instances can track. If Keepalived
  // ignores that block, the health check does not exist. So for a top-level keyword, add a sentence that says so.
  return keywords.length > 0 ? effect : `${effect} Instances that track it run without this check.`;
}

/** Builds the warning about a keyword that is too new or too old for the node's Keepalived release. */
function reportKeywordOfOtherRelease(
  { directive, keywords, table, release }: UnknownWord,
  spec: DirectiveSpec,
): Diagnostic {
  const [word] = directive.words;
  const where = keywords.length === 0 ? '' : ` in ${keywords.join('/')}`;
  const { until } = spec;
  const wasRemoved = until !== undefined && isReleaseAtLeast(release, until);
  const first = parseFirstSupportedRelease(spec.since);
  const when = wasRemoved
    ? `was known up to ${until}`
    : `is known since ${first ?? `after ${spec.since.slice(1)}`}`;
  const option = wasRemoved
    ? suggestKeepalivedVersionFlagValue(until)
    : first && suggestKeepalivedVersionFlagValue(first);
  const releaseHint = option && `use --keepalived ${option} if the host runs such a release`;
  const name = findEquivalentKeyword(directive.words, table, release);
  const isOnlyNew = releaseHint !== undefined && !wasRemoved;
  const remedy = name !== undefined ? [`write '${name}'`] : isOnlyNew ? [] : ['delete the line'];
  return report(keepalivedFindings.keywordOfOtherRelease, {
    summary: `keepalived ${release} does not know '${word.value}'${where}: it ${name === undefined ? when : `is called '${name}' there`}`,
    subject: word.value,
    detail:
      name === undefined
        ? describeUnknownKeywordEffect(release)
        : explainThatKeepalivedIgnoresKeyword(keywords, release),
    after: explainThatMigrationOmitsHealthCheck(word.value),
    isMinor: wasRemoved && name === undefined && !directive.block,
    at: word.span,
    help: [...remedy, ...(releaseHint ? [releaseHint] : [])].join(', or '),
    suggestion: { at: word.span, text: name },
  });
}
