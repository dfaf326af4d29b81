import { getOwnProperty } from '../source/own-property.ts';
import { isReleaseAtLeast, type Release } from '../source/release.ts';
import type { EntryOption } from './entries.ts';
import { rootTable } from './root.ts';
import type { DirectiveSpec, DirectiveTable } from './spec.ts';

export { rootTable };

const indexes = new WeakMap<DirectiveTable, ReadonlyMap<string, DirectiveSpec>>();

/**
 * Returns the table row of a keyword, or undefined if the given release does not support the keyword in this block. If
 * no release is given, keywords of all releases are found.
 */
export function lookUpKeyword(
  table: DirectiveTable,
  keyword: string,
  release?: Release,
): DirectiveSpec | undefined {
  let index = indexes.get(table);
  if (!index) {
    index = new Map(table.map((spec) => [spec.keyword, spec]));
    indexes.set(table, index);
  }
  const spec = index.get(keyword);
  return spec && isSupportedByRelease(release, spec) ? spec : undefined;
}

/** True if the release supports a keyword or option, given the first and last releases that have it. */
export function isSupportedByRelease(
  release: Release | undefined,
  { since, until }: { readonly since?: string; readonly until?: Release },
): boolean {
  if (release === undefined) return true;
  if (until !== undefined && release !== until && isReleaseAtLeast(release, until)) return false;
  const first = parseFirstSupportedRelease(since);
  return first === undefined
    ? since === undefined || since.startsWith('<=')
    : isReleaseAtLeast(release, first);
}

/**
 * Returns the Keepalived release that introduced a keyword, given the `since` field of its table row.
 * Returns undefined if the exact release is unknown, which the table writes as `<=1.2.1` or `>2.4.3`.
 */
export function parseFirstSupportedRelease(since: string | undefined): Release | undefined {
  return since === undefined || /^[<>]/.test(since) ? undefined : (since as Release);
}

/**
 * Returns the lowest and highest number that Keepalived accepts as the value of a keyword, such as 1 and 255 for
 * `priority`. If the keyword has no limits of its own, the range of a 32-bit integer is returned.
 */
export function getNumericLimits({ type, limits }: DirectiveSpec): readonly [low: number, high: number] {
  const [least, greatest] = type === 'int' ? [-2_147_483_648, 2_147_483_647] : [0, 4_294_967_295];
  const [low = least, high = greatest] = limits ?? [];
  return [low, high];
}

/** A keyword and its path. The path lists the surrounding blocks, outermost first, and ends with the keyword. */
export interface KeywordWithPath {
  readonly path: readonly string[];
  readonly spec: DirectiveSpec;
}

/** Returns every keyword of keepalived.conf with the blocks around it, such as `['vrrp_instance', 'priority']`. */
export function listKeywordsWithPaths(table = rootTable, block: readonly string[] = []): KeywordWithPath[] {
  return table.flatMap((spec) => {
    const path = [...block, spec.keyword];
    return [{ path, spec }, ...listKeywordsWithPaths(spec.children ?? [], path)];
  });
}

/** Maps the keywords that Keepalived's manual misspells to the keywords that Keepalived really accepts. */
const misprintedKeywords: Readonly<Record<string, string>> = {
  state_file_location: 'state_dump_file',
  stats_file_location: 'stats_dump_file',
  json_file_location: 'json_dump_file',
};

/**
 * Pairs of keywords that users confuse, because one feature has different names in different blocks. For example, a
 * script is defined with vrrp_script at the top level, but is used with track_script inside a vrrp_instance.
 * Keywords that differ only in the prefix vrrp_, such as vrrp_version and version, need no entry in this list.
 */
const equivalentKeywordPairs: readonly (readonly [string, string])[] = [
  ['vrrp_script', 'track_script'],
  ['vrrp_track_process', 'track_process'],
  ['vrrp_track_file', 'track_file'],
  ['bfd_instance', 'track_bfd'],
  ['vrrp_strict', 'strict_mode'],
  ['smtp_alert_vrrp', 'smtp_alert'],
  ['script_user', 'user'],
];

/**
 * Suggests a replacement for a keyword that is not valid in this block or in this Keepalived release. For example,
 * `vrrp_script` inside a vrrp_instance gives `track_script`. Returns undefined if no keyword has the same purpose.
 * @param words The keyword and its arguments, as in `vrrp_script NAME`.
 */
export function findEquivalentKeyword(
  words: readonly { readonly value: string }[],
  table: DirectiveTable,
  release: Release,
): string | undefined {
  const word = words[0]?.value ?? '';
  const hasArguments = words.length > 1;
  const mainKeyword = lookUpKeyword(table, word)?.aliasOf ?? word;
  const supportedKeywords = table.filter(
    (spec) => spec.keyword !== word && isSupportedByRelease(release, spec),
  );
  const otherSpelling = supportedKeywords.find(({ keyword, aliasOf = keyword }) => aliasOf === mainKeyword);
  if (otherSpelling) return otherSpelling.keyword;
  const pairedKeywords = equivalentKeywordPairs.flatMap((names) => (names.includes(word) ? names : []));
  // Also try the keyword with and without the prefix vrrp_. Skip `priority`, because vrrp_priority is the nice value of
  // a process and has nothing to do with the priority of a VRRP instance.
  const prefixVariants = /^(?:vrrp_)?priority$/.test(word)
    ? []
    : [`vrrp_${word}`, word.replace(/^vrrp_/, '')];
  return supportedKeywords.find(({ keyword, body, args }) =>
    body === 'nothing'
      ? [...pairedKeywords, ...prefixVariants].includes(keyword)
      : pairedKeywords.includes(keyword) && hasArguments === (args !== undefined),
  )?.keyword;
}

/**
 * Suggests the keyword that the user probably meant by an unknown word, or returns undefined if no keyword of the block
 * is similar. If a release is given, only its keywords are suggested.
 * A keyword is similar if it differs by at most two edits, ignoring case and dashes. A word of up to three letters may
 * differ by only one edit.
 */
export function suggestKeyword(word: string, table: DirectiveTable, release?: Release): string | undefined {
  const correctKeyword = getOwnProperty(misprintedKeywords, word);
  if (correctKeyword !== undefined && lookUpKeyword(table, correctKeyword, release)) return correctKeyword;
  const supportedKeywords = table.filter((spec) => isSupportedByRelease(release, spec));
  return findMostSimilarKeyword(word, supportedKeywords)?.keyword;
}

let allKeywordsCache: readonly KeywordWithPath[] | undefined;

/**
 * Returns the blocks in which a keyword is valid, so that a message can say where a misplaced keyword belongs. A block
 * is written as a path such as `virtual_server/real_server`, and the top level as an empty string.
 * If the word is misspelt, the most similar keyword is used. The list is empty if no keyword is similar.
 */
export function findBlocksThatAcceptKeyword(word: string, release?: Release) {
  allKeywordsCache ??= listKeywordsWithPaths();
  const supportedKeywords = allKeywordsCache.filter(({ spec }) => isSupportedByRelease(release, spec));
  const blocksWithKeyword = (keyword: string) =>
    supportedKeywords.flatMap(({ path, spec }) =>
      spec.keyword === keyword ? [{ keyword, block: path.slice(0, -1).join('/') }] : [],
    );
  const validBlocks = blocksWithKeyword(word);
  if (validBlocks.length > 0) return validBlocks;
  const similarKeyword = findMostSimilarKeyword(
    word,
    supportedKeywords.map(({ spec }) => spec),
  );
  return similarKeyword ? blocksWithKeyword(similarKeyword.keyword) : [];
}

/** Returns the name that a misspelt word most likely stands for, or undefined if there is no clear match. */
export function findSimilarName(word: string, names: readonly string[]): string | undefined {
  const limit = Math.min(2, Math.floor(word.length / 3));
  const removeDigits = (text: string) => normaliseCaseAndDashes(text).replace(/\d+/g, '');
  // Names that differ only in their digits, such as chk1 and chk2, do not count as misspellings of each other.
  const candidates = names.filter(
    (name) => !/\d/.test(word + name) || removeDigits(name) !== removeDigits(word),
  );
  const distances = candidates.map((name) => ({
    name,
    distance: computeEditDistance(normaliseCaseAndDashes(word), normaliseCaseAndDashes(name), limit),
  }));
  const [best, second] = distances
    .filter(({ distance }) => distance <= limit)
    .sort((a, b) => a.distance - b.distance);
  return best && best.distance < (second?.distance ?? limit + 1) ? best.name : undefined;
}

function findMostSimilarKeyword(
  word: string,
  candidates: readonly DirectiveSpec[],
): DirectiveSpec | undefined {
  const folded = normaliseCaseAndDashes(word);
  let best: DirectiveSpec | undefined;
  let bestDistance = folded.length <= 3 ? 2 : 3;
  for (const spec of candidates) {
    const distance = computeEditDistance(folded, normaliseCaseAndDashes(spec.keyword), bestDistance);
    const closer = distance < bestDistance;
    // If two keywords are equally similar, a current keyword is preferred to a deprecated one.
    if (closer || (distance === bestDistance && best?.deprecated && !spec.deprecated)) {
      best = spec;
      bestDistance = distance;
    }
  }
  return best;
}

function normaliseCaseAndDashes(word: string): string {
  return word.toLowerCase().replaceAll('-', '_');
}

/**
 * Counts the edits that turn one word into another. An edit inserts, deletes or replaces a character, or swaps two
 * adjacent characters. Returns `limit + 1` if more than `limit` edits are needed.
 */
function computeEditDistance(a: string, b: string, limit: number): number {
  if (Math.abs(a.length - b.length) > limit) return limit + 1;
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let row = 1; row <= a.length; row++) {
    const current = [row];
    for (let column = 1; column <= b.length; column++) {
      const same = a[row - 1] === b[column - 1];
      const swapped = row > 1 && column > 1 && a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1];
      current[column] = Math.min(
        (last[column] ?? 0) + 1,
        (current[column - 1] ?? 0) + 1,
        (last[column - 1] ?? 0) + (same ? 0 : 1),
        swapped ? (beforeLast[column - 2] ?? 0) + 1 : Number.POSITIVE_INFINITY,
      );
    }
    if (Math.min(...current) > limit) return limit + 1;
    beforeLast = last;
    last = current;
  }
  return Math.min(last[b.length] ?? 0, limit + 1);
}

/** Describes the syntax of a keyword in the style of a manual page: `vrrp_instance <NAME> { … }`. */
export function describeKeywordSyntax({ keyword, args, body }: DirectiveSpec): string {
  return [keyword, args, body === 'nothing' ? undefined : '{ … }']
    .filter((part) => part !== undefined)
    .join(' ');
}

/** Describes the valid values of a keyword, such as `1..255`. Returns undefined if there are no limits. */
export function describeValidRange({ limits, range }: DirectiveSpec): string | undefined {
  const numbers =
    limits && (limits[1] === undefined ? `at least ${limits[0]}` : `${limits[0]}..${limits[1]}`);
  return [numbers, range].filter((part) => part !== undefined).join('; ') || undefined;
}

/** Describes what Keepalived does if the keyword appears twice. */
export function describeEffectOfRepeatedKeyword({ repeat, body }: DirectiveSpec): string {
  if (repeat === 'adds-up') return body === 'block' ? 'each block is used' : 'all of them are used';
  return repeat === 'last-wins'
    ? 'the last one is used'
    : 'the first one is used; Keepalived logs the others';
}

/** Describes what Keepalived does if the keyword has no value. Returns undefined if no value is needed. */
export function describeEffectOfMissingValue({ args, minArgs }: DirectiveSpec): string | undefined {
  if (minArgs > 0) return 'Keepalived exits';
  return args?.startsWith('<') ? 'Keepalived logs the line and ignores it' : undefined;
}

/** Describes which releases of Keepalived support a keyword. */
export function describeReleasesWithKeyword({
  since,
  until,
}: Pick<DirectiveSpec, 'since' | 'until'>): string {
  const from = since.startsWith('<=')
    ? `${since.slice(2)} or before`
    : since.startsWith('>')
      ? `after ${since.slice(1)}`
      : since;
  return until === undefined ? `since ${from}` : `from ${from} to ${until}`;
}

/** Describes an option of a list entry: its meaning, its default and the release that introduced it. */
export function describeListEntryOption({ meaning, default: defaultValue, since }: EntryOption): string {
  const facts = [defaultValue && `default: ${defaultValue}`, since && `since ${since}`].filter(Boolean);
  return facts.length === 0 ? meaning : `${meaning} (${facts.join('; ')})`;
}
