import type { Word } from '../../../grammar/ast/nodes.ts';
import { type TrackKeyword, trackWeights } from '../../../grammar/directives/entries.ts';
import type { Span } from '../../../grammar/source/diagnostic.ts';
import { isReleaseAtLeast } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import {
  type BlockContent,
  type BoundDirective,
  buildIndentationForNewConfigLine,
  findListBlockEntries,
  getPositionAndTextOfWords,
} from '../words/bound-directive.ts';
import { getValueUsedByKeepalived, type ReadingLog, readLeadingInteger } from '../words/reading-log.ts';
import type { Definitions } from './tracked-objects.ts';

/** An entry of a track_* block. */
export interface TrackEntry {
  readonly name: string;
  /**
   * The amount by which the tracked check changes the instance's priority. With weight 0, a failed check puts the
   * instance into FAULT instead.
   */
  readonly weight: number;
  readonly reverse: boolean;
  /** True for a BFD session that Keepalived never opens, and that is therefore always down. */
  readonly isNeverUp?: true;
  /** True if Keepalived has replaced the configured weight with 0. */
  readonly hadWeight?: true;
  readonly from: BoundDirective;
}
/** The scripts, interfaces, files, processes and BFD sessions that an instance or sync group tracks. */
export type TrackLists = ReturnType<typeof readTrackLists>;

/**
 * Takes a name from a track_* block, and returns the weight that applies if the line has no `weight` option. Returns
 * undefined if Keepalived ignores the line, for example because the name is not defined.
 */
export type DefaultWeight = (name: string, entry: BoundDirective) => Weight | undefined;

type Weight = Pick<TrackEntry, 'weight' | 'reverse'>;

/**
 * The track_* blocks in which Keepalived drops a line that has an unknown word after the weight. In the other track_*
 * blocks, Keepalived keeps such a line.
 */
const strictKeywords: readonly TrackKeyword[] = ['track_file', 'track_bfd'];

/**
 * Reads all track_* blocks of an instance or sync group. Each name in them must refer to a definition, such as a
 * vrrp_script, earlier in the file.
 */
export function readTrackLists(
  block: BlockContent,
  definitions: Definitions,
  interfaces: DefaultWeight,
  log: ReadingLog,
) {
  const { scripts, trackFiles, trackProcesses, vrrpBfds, misnamed } = definitions;
  const readListOfDefinedObjects = (
    keyword: TrackKeyword,
    definitionsByName: Parameters<typeof createTrackedObjectLookup>[0],
    definition: string,
  ) =>
    readTrackEntries(
      block,
      keyword,
      createTrackedObjectLookup(definitionsByName, keyword, definition, misnamed, log),
      log,
    );
  const fileDefinition = isReleaseAtLeast(log.release, '2.1.0') ? 'track_file' : 'vrrp_track_file';
  return {
    trackScripts: readListOfDefinedObjects('track_script', scripts, 'vrrp_script'),
    trackInterfaces: readTrackEntries(block, 'track_interface', interfaces, log),
    trackFiles: readListOfDefinedObjects('track_file', trackFiles, fileDefinition),
    trackProcesses: readListOfDefinedObjects('track_process', trackProcesses, 'vrrp_track_process'),
    trackBfds: readListOfDefinedObjects('track_bfd', vrrpBfds, 'bfd_instance').map(
      (entry): TrackEntry => (vrrpBfds.get(entry.name)?.session ? entry : { ...entry, isNeverUp: true }),
    ),
  };
}

/**
 * Reads the lines of a track_* block. Each line has the form NAME [weight N [reverse|noreverse]]. If a name is
 * repeated, Keepalived uses only the first line with that name. Releases up to 1.4 use every line (tested with 1.4.5).
 */
function readTrackEntries(
  block: BlockContent,
  keyword: TrackKeyword,
  defaults: DefaultWeight,
  log: ReadingLog,
): TrackEntry[] {
  const entries: TrackEntry[] = [];
  const firstEntryByName = new Map<string, BoundDirective>();
  for (const entry of findListBlockEntries(block, keyword)) {
    const name = entry.directive.words[0].value;
    const defaultWeight = defaults(name, entry);
    if (!defaultWeight) continue;
    const earlier = firstEntryByName.get(name);
    if (earlier && isReleaseAtLeast(log.release, '2.0.0')) {
      log.reportRepeatedLine(entry, earlier, `entry ${name}`);
      continue;
    }
    const entryWeight = readTrackEntryWeight(entry, defaultWeight, keyword, log);
    if (!entryWeight) continue;
    firstEntryByName.set(name, entry);
    entries.push({ name, ...entryWeight, from: entry });
  }
  return entries;
}

/**
 * Suggests a fix for a malformed track entry. `NAME 5` and `NAME weight=5` become `NAME weight 5`, and several names
 * are put on separate lines.
 */
function suggestTrackEntryFix({ directive }: BoundDirective): { at: Span; text: string } | undefined {
  const found = getPositionAndTextOfWords(directive, 0, directive.words.length - 1);
  if (!found) return undefined;
  const { at, text } = found;
  const weighted = /^(\S+)[ \t]+(?:weight[=:][ \t]*)?([+-]?\d+)$/.exec(text);
  if (weighted) return { at, text: `${weighted[1]} weight ${weighted[2]}` };
  const names = text.split(/[ \t]+/);
  const areNames = names.every(
    (name) => /^[A-Za-z_][\w.-]*$/.test(name) && !/^(?:weight|(?:no)?reverse)$/.test(name),
  );
  return areNames ? { at, text: names.join(`\n${buildIndentationForNewConfigLine(at)}`) } : undefined;
}

/**
 * Returns a function that finds the definition, such as a vrrp_script, for a name in a track_* block. As in Keepalived,
 * only definitions earlier in the file are found.
 */
function createTrackedObjectLookup(
  objectsByName: ReadonlyMap<string, Weight & { readonly isDisabled?: boolean }>,
  keyword: TrackKeyword,
  definitionKeyword: string,
  skippedNames: ReadonlySet<string>,
  log: ReadingLog,
): DefaultWeight {
  return (name, entry) => {
    const found = objectsByName.get(name);
    if (found && !found.isDisabled) return found;
    if (found)
      log.markDirectiveIgnored(
        entry,
        `Keepalived has disabled ${definitionKeyword} ${name}: it finds no such program.`,
      );
    else if (skippedNames.has(name))
      log.markDirectiveIgnored(
        entry,
        `This release of Keepalived does not read the definition, because it expects the keyword ${definitionKeyword}.`,
      );
    else
      log.reportProblemOnLine(entry, keepalivedFindings.notTracked, {
        ignoredBecause: `No ${definitionKeyword} ${name} is defined before this line: Keepalived ignores the entry.`,
        summary: `${keyword} ${name}: no such ${definitionKeyword} at this point`,
        detail:
          'Keepalived finds only definitions above the entry. It ignores the entry, so the instance runs without this check.',
        help: `define ${definitionKeyword} ${name} above the instance, or correct the name`,
      });
    return undefined;
  };
}

function readTrackEntryWeight(
  entry: BoundDirective,
  defaultWeight: Weight,
  keyword: TrackKeyword,
  log: ReadingLog,
): Weight | undefined {
  const [, second, third, fourth] = entry.directive.words;
  if (!second) return defaultWeight;
  const hasWeight = second.value === 'weight' && third !== undefined;
  const hasUnknownFourthWord =
    fourth !== undefined && fourth.value !== 'reverse' && fourth.value !== 'noreverse';
  const unexpectedWord = hasWeight
    ? hasUnknownFourthWord && strictKeywords.includes(keyword)
      ? fourth
      : undefined
    : second;
  if (unexpectedWord || !third)
    return reportUnexpectedWordInTrackEntry(entry, unexpectedWord ?? second, keyword, log)
      ? defaultWeight
      : undefined;
  const reverseOption = isReleaseAtLeast(log.release, '2.0.18') ? fourth?.value : undefined;
  const reverse =
    reverseOption === 'reverse' ? true : reverseOption === 'noreverse' ? false : defaultWeight.reverse;
  return { weight: parseAndClampTrackWeight(third, defaultWeight.weight, keyword, log), reverse };
}

function parseAndClampTrackWeight(
  { value: text, span }: Word,
  fallback: number,
  keyword: TrackKeyword,
  log: ReadingLog,
): number {
  const { min, max, taken: parseLimit } = trackWeights[keyword];
  const parseResult = readLeadingInteger(text, -parseLimit, parseLimit);
  const parsedWeight = getValueUsedByKeepalived(parseResult);
  const reportInvalidWeight = (problem: string, detail: string) =>
    log.reportConfigProblem(keepalivedFindings.valueNotUsed, {
      summary: `weight ${text} is ${problem} ${min} to ${max}`,
      detail,
      at: span,
      help: `give a weight from ${min} to ${max}`,
    });
  if (parsedWeight === undefined) {
    reportInvalidWeight(
      'not a number from',
      `Keepalived keeps the entry with the weight of its definition, ${fallback}.`,
    );
    return fallback;
  }
  if ('problem' in parseResult)
    reportInvalidWeight('not a number from', `Keepalived logs a message and uses ${parsedWeight}.`);
  // Only Keepalived 2.0 and later clamp the weight to the documented range.
  const [least, most] = isReleaseAtLeast(log.release, '2.0.0') ? [min, max] : [-parseLimit, parseLimit];
  const clampedWeight = Math.max(least, Math.min(most, parsedWeight));
  if (clampedWeight !== parsedWeight)
    reportInvalidWeight('outside', `Keepalived logs a message and uses ${clampedWeight}.`);
  return clampedWeight;
}

/**
 * Reports an unexpected word on a line of a track_* block, such as the 5 in `track_script { chk 5 }`. Returns true if
 * Keepalived ignores only that word, and false if it ignores the whole line.
 */
function reportUnexpectedWordInTrackEntry(
  entry: BoundDirective,
  word: Word,
  keyword: TrackKeyword,
  log: ReadingLog,
): boolean {
  // A line in a track_script or track_interface block may have an extra word, such as the 5 in `chk_haproxy 5`.
  // Keepalived up to 2.0.17 ignores only the extra word (tested with 1.3.9). Later releases ignore the whole line.
  const isLenient = keyword === 'track_script' || keyword === 'track_interface';
  const keepsEntry = isLenient && !isReleaseAtLeast(log.release, '2.0.18');
  const reason = `'${word.value}' after ${entry.directive.words[0].value} ${keepsEntry ? 'is ignored' : 'drops the entry'}`;
  log.reportProblemOnLine(entry, keepalivedFindings.surplusWords, {
    ...(!keepsEntry && { ignoredBecause: `Keepalived drops the entry: ${reason}.` }),
    summary: reason,
    detail: `Keepalived reads one name per line in ${keyword}; only a weight may follow.`,
    at: word.span,
    help: 'put each name on a line of its own, or write NAME weight NUMBER',
    suggestion: suggestTrackEntryFix(entry),
  });
  return keepsEntry;
}
