import { entryIn } from '../source/grouped.ts';
import { isAtLeast, type Release } from '../source/release.ts';
import type { EntryToken } from './entries.ts';
import { rootTable } from './root.ts';
import type { DirectiveSpec, DirectiveTable } from './spec.ts';

export { rootTable };

const indexes = new WeakMap<DirectiveTable, ReadonlyMap<string, DirectiveSpec>>();

/**
 * What a table says of a keyword, or undefined when Keepalived of this release does not know the keyword in that block.
 * Without a release: of any keyword that some release knows.
 */
export function lookUp(table: DirectiveTable, keyword: string, release?: Release): DirectiveSpec | undefined {
  let index = indexes.get(table);
  if (!index) {
    index = new Map(table.map((spec) => [spec.keyword, spec]));
    indexes.set(table, index);
  }
  const spec = index.get(keyword);
  return spec && (release === undefined || isKnownTo(release, spec)) ? spec : undefined;
}

/** Whether a release knows something that was added in one release and maybe removed after another. */
export function isKnownTo(
  release: Release,
  { since, until }: { readonly since?: string; readonly until?: Release },
): boolean {
  if (until !== undefined && release !== until && isAtLeast(release, until)) return false;
  const first = firstRelease(since);
  return first === undefined ? since === undefined || since.startsWith('<=') : isAtLeast(release, first);
}

/** The release that `since` names; undefined where that is older than all, or not released yet. */
export function firstRelease(since: string | undefined): Release | undefined {
  return since === undefined || /^[<>]/.test(since) ? undefined : (since as Release);
}

/** The numbers that Keepalived takes for a keyword, in its own unit; what its 32-bit readers hold where the row says nothing. */
export function limitsOf({ type, limits }: DirectiveSpec): readonly [low: number, high: number] {
  const [least, greatest] = type === 'int' ? [-2_147_483_648, 2_147_483_647] : [0, 4_294_967_295];
  const [low = least, high = greatest] = limits ?? [];
  return [low, high];
}

/** A keyword with the keywords of the blocks around it, outermost first, itself last. */
export interface PlacedKeyword {
  readonly path: readonly string[];
  readonly spec: DirectiveSpec;
}

/** Every keyword of the language, in the order of its tables. */
export function placedKeywords(table = rootTable, block: readonly string[] = []): PlacedKeyword[] {
  return table.flatMap((spec) => {
    const path = [...block, spec.keyword];
    return [{ path, spec }, ...placedKeywords(spec.children ?? [], path)];
  });
}

/** Names that Keepalived's manual prints and its parser never knew, with the names that it does know. */
const misprintedKeywords: Readonly<Record<string, string>> = {
  state_file_location: 'state_dump_file',
  stats_file_location: 'stats_dump_file',
  json_file_location: 'json_dump_file',
};

/** Things with one name in one block and another in the next. Settings with vrrp_ before one of the names are not listed. */
const namesByBlock: readonly (readonly [string, string])[] = [
  ['vrrp_script', 'track_script'],
  ['vrrp_track_process', 'track_process'],
  ['vrrp_track_file', 'track_file'],
  ['bfd_instance', 'track_bfd'],
  ['vrrp_strict', 'strict_mode'],
  ['smtp_alert_vrrp', 'smtp_alert'],
  ['script_user', 'user'],
];

/**
 * What a keyword of another release or block is called in this one; undefined where it has no other name here. Whether words
 * follow it tells the definition of a check from the list that tracks it.
 */
export function nameHere(
  word: string,
  hasWords: boolean,
  table: DirectiveTable,
  release: Release,
): string | undefined {
  const thing = lookUp(table, word)?.aliasOf ?? word;
  const known = table.filter((spec) => spec.keyword !== word && isKnownTo(release, spec));
  const renamed = known.find(({ keyword, aliasOf = keyword }) => aliasOf === thing);
  if (renamed) return renamed.keyword;
  const listed = namesByBlock.flatMap((names) => (names.includes(word) ? names : []));
  // vrrp_priority is that of a process.
  const prefixed = /^(?:vrrp_)?priority$/.test(word) ? [] : [`vrrp_${word}`, word.replace(/^vrrp_/, '')];
  return known.find(({ keyword, body, args }) =>
    body === 'nothing'
      ? [...listed, ...prefixed].includes(keyword)
      : listed.includes(keyword) && hasWords === (args !== undefined),
  )?.keyword;
}

/**
 * The keyword of a block that was probably meant by a word the block does not know; undefined if none is near. With a
 * release, one that it knows.
 * Near is: equal but for case and dashes, or up to two edits away (one in a word of up to three letters).
 */
export function suggestKeyword(word: string, table: DirectiveTable, release?: Release): string | undefined {
  const meant = entryIn(misprintedKeywords, word);
  if (meant !== undefined && lookUp(table, meant, release)) return meant;
  const known = table.filter((spec) => release === undefined || isKnownTo(release, spec));
  return nearest(word, known)?.keyword;
}

let everywhere: readonly PlacedKeyword[] | undefined;

/**
 * The blocks that know a word that is in the wrong one, in the order of the tables: `vrrp_instance`,
 * `virtual_server/real_server`; empty for the top level.
 * If no block knows the word, those of the keyword that is nearest to it; none if no keyword is near.
 */
export function suggestElsewhere(word: string, release?: Release) {
  everywhere ??= placedKeywords();
  const known = everywhere.filter(({ spec }) => release === undefined || isKnownTo(release, spec));
  const homesOf = (keyword: string) =>
    known.flatMap(({ path, spec }) =>
      spec.keyword === keyword ? [{ keyword, block: path.slice(0, -1).join('/') }] : [],
    );
  const homes = homesOf(word);
  if (homes.length > 0) return homes;
  const near = nearest(
    word,
    known.map(({ spec }) => spec),
  );
  return near ? homesOf(near.keyword) : [];
}

/** The one of some names that a misspelt one was probably meant to be; undefined if none is near. */
export function similarWord(word: string, names: readonly string[]): string | undefined {
  const limit = Math.min(2, Math.floor(word.length / 3));
  const letters = (text: string) => fold(text).replace(/\d+/g, '');
  // chk1 and chk2 are two names, not one and its misspelling.
  const candidates = names.filter((name) => !/\d/.test(word + name) || letters(name) !== letters(word));
  const distances = candidates.map((name) => ({
    name,
    distance: editDistance(fold(word), fold(name), limit),
  }));
  const [best, second] = distances
    .filter(({ distance }) => distance <= limit)
    .sort((a, b) => a.distance - b.distance);
  return best && best.distance < (second?.distance ?? limit + 1) ? best.name : undefined;
}

function nearest(word: string, candidates: readonly DirectiveSpec[]): DirectiveSpec | undefined {
  const folded = fold(word);
  let best: DirectiveSpec | undefined;
  let bestDistance = folded.length <= 3 ? 2 : 3;
  for (const spec of candidates) {
    const distance = editDistance(folded, fold(spec.keyword), bestDistance);
    const closer = distance < bestDistance;
    // An old spelling yields to a current one at the same distance.
    if (closer || (distance === bestDistance && best?.deprecated && !spec.deprecated)) {
      best = spec;
      bestDistance = distance;
    }
  }
  return best;
}

function fold(word: string): string {
  return word.toLowerCase().replaceAll('-', '_');
}

/** Insertions, deletions, replacements and swaps of neighbours between two words; `limit + 1` if more than `limit`. */
function editDistance(a: string, b: string, limit: number): number {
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

/** The keyword with its arguments and braces, as a manual would write it: `vrrp_instance <NAME> { … }`. */
export function shapeInWords({ keyword, args, body }: DirectiveSpec): string {
  return [keyword, args, body === 'nothing' ? undefined : '{ … }']
    .filter((part) => part !== undefined)
    .join(' ');
}

/** The limits of a value: `1..255`, `at least 1; 0 becomes 1`. Undefined if there are none. */
export function rangeInWords({ limits, range }: DirectiveSpec): string | undefined {
  const numbers =
    limits && (limits[1] === undefined ? `at least ${limits[0]}` : `${limits[0]}..${limits[1]}`);
  return [numbers, range].filter((part) => part !== undefined).join('; ') || undefined;
}

/** What Keepalived does if the keyword appears twice. */
export function repeatInWords({ repeat, body }: DirectiveSpec): string {
  if (repeat === 'adds-up') return body === 'block' ? 'each block is used' : 'all of them are used';
  return repeat === 'last-wins'
    ? 'the last one is used'
    : 'the first one is used; Keepalived logs the others';
}

/** What Keepalived does if no word follows. Undefined if none is needed. */
export function missingWordInWords({ args, minArgs }: DirectiveSpec): string | undefined {
  if (minArgs > 0) return 'Keepalived exits';
  return args?.startsWith('<') ? 'Keepalived logs the line and ignores it' : undefined;
}

/** The releases that know it. */
export function releasesInWords({ since, until }: Pick<DirectiveSpec, 'since' | 'until'>): string {
  const from = since.startsWith('<=')
    ? `${since.slice(2)} or before`
    : since.startsWith('>')
      ? `after ${since.slice(1)}`
      : since;
  return until === undefined ? `since ${from}` : `from ${from} to ${until}`;
}

/** What a word of an entry means, with its default and its release. */
export function tokenInWords({ meaning, default: standard, since }: EntryToken): string {
  const facts = [standard && `default: ${standard}`, since && `since ${since}`].filter(Boolean);
  return facts.length === 0 ? meaning : `${meaning} (${facts.join('; ')})`;
}
