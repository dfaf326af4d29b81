// Two versions of kp2pcm can describe the same cluster in different words. plan.json has no IDs for manual steps and
// existing problems, so across versions they are matched by the directives that they refer to.
import { groupedBy } from '../../grammar/source/grouped.ts';
import { joinWithAnd } from '../emit/report-instances.ts';
import { lineOf, type Place, type Plan } from '../plan/plan.ts';
import { visibleLine } from '../shell/quote-text.ts';
import { removeComments } from './script-changes.ts';

/** Returns the earlier plan in the wording of the later one, so that a comparison finds only changes in meaning. */
export function adoptLaterWording(before: Plan, after: Plan): Plan {
  const [identifyOld, identifyNew] = [createDirectiveIdentifier(before), createDirectiveIdentifier(after)];
  const toOutcomeKey = ({ file, path, fate }: Plan['fates'][number]): string =>
    JSON.stringify([file, path, fate]);
  const earlierOutcomes = new Set(before.fates.map(toOutcomeKey));
  return {
    ...before,
    fates: [...before.fates, ...after.fates.filter((outcome) => earlierOutcomes.has(toOutcomeKey(outcome)))],
    manualSteps: replaceMatchingItems(
      before.manualSteps.map((item) => ({ item, key: `${item.when} ${identifyOld(item.from)}` })),
      after.manualSteps.map((item) => ({ item, key: `${item.when} ${identifyNew(item.from)}` })),
    ),
    faults: replaceMatchingItems(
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

/** Names the manual steps whose text was replaced. A new text may also ask for something new, so it is worth reading. */
export function describeRewordedSteps(before: Plan, reworded: Plan): string[] {
  const titles = reworded.manualSteps.flatMap(({ title, instruction }, index) => {
    const original = before.manualSteps[index];
    return original?.title === title && original.instruction === instruction ? [] : `“${title}”`;
  });
  if (titles.length === 0) return [];
  const steps = titles.length === 1 ? 'manual step' : 'manual steps';
  return [visibleLine(`The text of the ${steps} ${joinWithAnd(titles)} has changed. See MIGRATION.md.`)];
}

/** Returns a function that identifies source positions by their directives, so that moved lines still match. */
function createDirectiveIdentifier({ fates }: Plan): (places: readonly Place[]) => string {
  const paths = new Map(fates.map((outcome) => [lineOf(outcome), `${outcome.file} ${outcome.path}`]));
  return (places) =>
    [...new Set(places.map((place) => paths.get(lineOf(place)) ?? place.file))].sort().join();
}

interface KeyedItem<T> {
  readonly item: T;
  readonly key: string;
}

/**
 * Replaces each earlier item with the later item of the same key. Items that share a key are paired in order. If their
 * number has changed, they stay as they are, because the pairs are then not known.
 */
function replaceMatchingItems<T>(earlier: readonly KeyedItem<T>[], later: readonly KeyedItem<T>[]): T[] {
  const earlierByKey = groupedBy(earlier, ({ key }) => key);
  const laterByKey = groupedBy(later, ({ key }) => key);
  return earlier.map((entry) => {
    const siblings: readonly KeyedItem<T>[] = earlierByKey.get(entry.key) ?? [];
    const candidates: readonly KeyedItem<T>[] = laterByKey.get(entry.key) ?? [];
    const match = siblings.length === candidates.length ? candidates[siblings.indexOf(entry)] : undefined;
    return (match ?? entry).item;
  });
}
