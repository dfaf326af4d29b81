// A newer kp2pcm may reword a manual step, or a problem that it has found in keepalived.conf. This file keeps `kp2pcm
// diff` from reporting the new wording as a change to the cluster. Such texts have no IDs in plan.json, so an old and a
// new text count as the same if they refer to the same directives.
import { groupByKey } from '../collections/group-by-key.ts';
import { formatFileAndLine, type Place, type Plan } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { joinWithAnd } from '../text/phrases.ts';
import { removeComments } from './script-changes.ts';

/**
 * Returns a copy of the old plan in which manual steps, problem descriptions and comments in installed files are worded
 * as in the new plan. This keeps `kp2pcm diff` from reporting a change when a newer kp2pcm only uses different words.
 */
export function rewordOldPlanMessagesToMatchNewPlan(oldPlan: Plan, newPlan: Plan): Plan {
  const identifyOld = mapLineNumbersToDirectives(oldPlan);
  const identifyNew = mapLineNumbersToDirectives(newPlan);
  const toOutcomeKey = ({ file, path, fate }: Plan['fates'][number]): string =>
    JSON.stringify([file, path, fate]);
  const earlierOutcomes = new Set(oldPlan.fates.map(toOutcomeKey));
  return {
    ...oldPlan,
    fates: [
      ...oldPlan.fates,
      ...newPlan.fates.filter((outcome) => earlierOutcomes.has(toOutcomeKey(outcome))),
    ],
    manualSteps: applyNewWordingToOldPlanMessages(
      oldPlan.manualSteps.map((item) => ({ item, key: `${item.when} ${identifyOld(item.from)}` })),
      newPlan.manualSteps.map((item) => ({ item, key: `${item.when} ${identifyNew(item.from)}` })),
    ),
    faults: applyNewWordingToOldPlanMessages(
      (oldPlan.faults ?? []).map((item) => ({ item, key: identifyOld(item.from) })),
      (newPlan.faults ?? []).map((item) => ({ item, key: identifyNew(item.from) })),
    ),
    files: oldPlan.files.map((file) => {
      const newFile = newPlan.files.find(({ path, node }) => path === file.path && node === file.node);
      const hasSameCode = newFile && removeComments(newFile.content) === removeComments(file.content);
      return hasSameCode ? { ...file, content: newFile.content } : file;
    }),
  };
}

/**
 * Returns a sentence that lists the manual steps whose text differs between the old and the new kp2pcm version. The
 * user should read these steps again, because the new text may contain new instructions.
 */
export function reportChangedManualSteps(oldPlan: Plan, rewordedPlan: Plan): string[] {
  const titles = rewordedPlan.manualSteps.flatMap(({ title, instruction }, index) => {
    const original = oldPlan.manualSteps[index];
    return original?.title === title && original.instruction === instruction ? [] : `“${title}”`;
  });
  if (titles.length === 0) return [];
  const steps = titles.length === 1 ? 'manual step' : 'manual steps';
  return [
    escapeToSingleLine(`The text of the ${steps} ${joinWithAnd(titles)} has changed. See MIGRATION.md.`),
  ];
}

/**
 * Returns a function that converts line numbers of keepalived.conf into a string of file names and directive paths,
 * such as `vrrp_instance VI_1/priority`. Unlike a line number, that string stays the same when the user inserts lines.
 */
function mapLineNumbersToDirectives({ fates }: Plan): (places: readonly Place[]) => string {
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
 * Replaces each manual step or problem description of the old plan with its counterpart in the new plan, so that
 * different wording does not show up in the diff. Two texts are counterparts if they have the same `key`, which names
 * the keepalived.conf directives that they are about.
 */
function applyNewWordingToOldPlanMessages<T>(
  oldItems: readonly KeyedItem<T>[],
  newItems: readonly KeyedItem<T>[],
): T[] {
  const earlierByKey = groupByKey(oldItems, ({ key }) => key);
  const laterByKey = groupByKey(newItems, ({ key }) => key);
  return oldItems.map((entry) => {
    const siblings: readonly KeyedItem<T>[] = earlierByKey.get(entry.key) ?? [];
    const candidates: readonly KeyedItem<T>[] = laterByKey.get(entry.key) ?? [];
    // A newer kp2pcm may word a message differently, and `kp2pcm diff` should not show that as a change. So each
    // message of the old plan is replaced with the new plan's message about the same keepalived.conf directive. If a
    // directive has several messages, they are paired in order. If the plans have different numbers of messages for a
    // directive, pairing is not possible, so the old messages are kept.
    const match = siblings.length === candidates.length ? candidates[siblings.indexOf(entry)] : undefined;
    return (match ?? entry).item;
  });
}
