import { groupByKey } from '../collections/group-by-key.ts';
import type { Plan } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { joinWithAnd } from '../text/phrases.ts';
import type { Comparison } from './render.ts';

/**
 * Returns a sentence for each check or notify script whose copy is new or was edited.
 * @param isOtherBuild True if another build of kp2pcm wrote the earlier plan, which may then have no checksums.
 */
export function describeChangedScripts(before: Plan, after: Plan, isOtherBuild: boolean): string[] {
  const changed = (after.scriptCopies ?? []).filter(({ node, path, checksum }) => {
    const earlier = before.scriptCopies?.find((copy) => copy.node === node && copy.path === path);
    if (earlier) return earlier.checksum !== checksum;
    return !before.unreadScripts?.includes(path) && (before.scriptCopies !== undefined || !isOtherBuild);
  });
  return [...groupByKey(changed, ({ path }) => path)].map(([path, copies]) => {
    const secrets = copies.some(({ gaps }) => gaps.length > 0) ? ', with its real secrets' : '';
    const nodes = joinWithAnd(copies.map(({ node }) => node));
    return escapeToSingleLine(
      `The script ${path} is new or has changed. migrate.sh does not install it, so first copy it to ${nodes}${secrets}.`,
    );
  });
}

/** Lists what the administrator of a migrated cluster must do once the change is merged. */
export function listStepsAfterMerge(
  before: Plan,
  after: Plan,
  { changes = [], changedScripts = [], code = [] }: Pick<Comparison, 'changes' | 'changedScripts' | 'code'>,
  isOtherBuild: boolean,
): string[] {
  const changesCluster = changes.some(({ area }) => area !== 'manual step');
  const changesSettings = JSON.stringify(before.assumedSettings) !== JSON.stringify(after.assumedSettings);
  const isUpgrade = isOtherBuild && code.length > 0;
  if (!changesCluster && !changesSettings && !isUpgrade && changedScripts.length === 0) return [];
  const run = after.plain
    ? 'write the directory again with --no-plain, and run the new migrate.sh'
    : 'run the new migrate.sh, for example with kp2pcm run migrate.sh';
  const newDropIns = after.files.filter(
    ({ path }) => path.includes('.service.d/') && before.files.every((file) => file.path !== path),
  );
  const leftover = newDropIns.length > 0 ? ', but it leaves the new systemd drop-ins on the nodes' : '';
  return [
    ...(isUpgrade ? ['Read the section on your release in docs/guide/upgrading.md of kp2pcm.'] : []),
    ...(changedScripts.length > 0 ? ['Copy the scripts named above to the nodes.'] : []),
    changesCluster
      ? `To apply the change, ${run}.`
      : `The plan stays the same, so migrate.sh need not run. To ${isUpgrade ? 'give the nodes the new check.sh and rollback.sh' : 'check the nodes'}, ${run}.`,
    ...(changesSettings || (changesCluster && !isUpgrade)
      ? ['Make any change of keepalived.conf on the nodes too, because a rollback uses their files.']
      : []),
    before.planId === after.planId
      ? `The plan ID stays ${after.planId}, so the archived rollback.sh still works${leftover}.${isUpgrade ? ' Replace it with the new one, which has the fixes of this release.' : ''}`
      : `Archive the new rollback.sh, which has the plan ID ${after.planId}. The one with ${before.planId} no longer works then.`,
  ].map(escapeToSingleLine);
}
