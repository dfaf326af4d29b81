// This file keeps `kp2pcm diff` from reporting a text that a newer kp2pcm merely words differently. That affects manual
// steps and the problems found in keepalived.conf. They have no IDs in plan.json, so the old and the new text are
// paired by the directives that they refer to.
import { groupByKey } from '../../grammar/source/grouped.ts';
import { joinWithAnd } from '../emit/report-instances.ts';
import { formatFileAndLine, type Place, type Plan } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { removeComments } from './script-changes.ts';

/**
 * Returns the old plan with its texts replaced by the new plan's wording of the same items. A comparison of the two
 * plans then finds only changes in meaning.
 */
export function copyNewWordingIntoOldPlan(before: Plan, after: Plan): Plan {
  const [identifyOld, identifyNew] = [createDirectivePathLookup(before), createDirectivePathLookup(after)];
  const toOutcomeKey = ({ file, path, fate }: Plan['fates'][number]): string =>
    JSON.stringify([file, path, fate]);
  const earlierOutcomes = new Set(before.fates.map(toOutcomeKey));
  return {
    ...before,
    fates: [...before.fates, ...after.fates.filter((outcome) => earlierOutcomes.has(toOutcomeKey(outcome)))],
    manualSteps: replaceOldTextsWithRewordedOnes(
      before.manualSteps.map((item) => ({ item, key: `${item.when} ${identifyOld(item.from)}` })),
      after.manualSteps.map((item) => ({ item, key: `${item.when} ${identifyNew(item.from)}` })),
    ),
    faults: replaceOldTextsWithRewordedOnes(
      (before.faults ?? []).map((item) => ({ item, key: identifyOld(item.from) })),
      (after.faults ?? []).map((item) => ({ item, key: identifyNew(item.from) })),
    ),
    files: before.files.map((file) => {
      const later = after.files.find(({ path, node }) => path === file.path && node === file.node);
      const hasSameCode = later && removeComments(later.content) === removeComments(file.content);
      return hasSameCode ? { ...file, content: later.content } : file;
    }),
  };
}

/**
 * Returns a sentence that names the manual steps that the newer kp2pcm words differently. The user should read them
 * again, because a new text may also ask for something new.
 */
export function describeRewordedManualSteps(before: Plan, reworded: Plan): string[] {
  const titles = reworded.manualSteps.flatMap(({ title, instruction }, index) => {
    const original = before.manualSteps[index];
    return original?.title === title && original.instruction === instruction ? [] : `“${title}”`;
  });
  if (titles.length === 0) return [];
  const steps = titles.length === 1 ? 'manual step' : 'manual steps';
  return [
    escapeToSingleLine(`The text of the ${steps} ${joinWithAnd(titles)} has changed. See MIGRATION.md.`),
  ];
}

/**
 * Returns a function that converts source positions to a key made of file names and directive paths. The key has no
 * line numbers, so it stays the same when lines move.
 */
function createDirectivePathLookup({ fates }: Plan): (places: readonly Place[]) => string {
  const paths = new Map(
    fates.map((outcome) => [formatFileAndLine(outcome), `${outcome.file} ${outcome.path}`]),
  );
  return (places) =>
    [...new Set(places.map((place) => paths.get(formatFileAndLine(place)) ?? place.file))].sort().join();
}

interface KeyedItem<T> {
  readonly item: T;
  readonly key: string;
}

/**
 * Replaces each manual step or configuration problem of the old plan with its counterpart in the new plan. The
 * counterpart is the item with the same key. Several items with one key are paired in order, but only if both plans
 * have equally many of them.
 */
function replaceOldTextsWithRewordedOnes<T>(
  earlier: readonly KeyedItem<T>[],
  later: readonly KeyedItem<T>[],
): T[] {
  const earlierByKey = groupByKey(earlier, ({ key }) => key);
  const laterByKey = groupByKey(later, ({ key }) => key);
  return earlier.map((entry) => {
    const siblings: readonly KeyedItem<T>[] = earlierByKey.get(entry.key) ?? [];
    const candidates: readonly KeyedItem<T>[] = laterByKey.get(entry.key) ?? [];
    const match = siblings.length === candidates.length ? candidates[siblings.indexOf(entry)] : undefined;
    return (match ?? entry).item;
  });
}
