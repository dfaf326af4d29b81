import { groupByKey } from '../collections/group-by-key.ts';
import type { Plan } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { joinWithAnd } from '../text/phrases.ts';
import { listVipChanges } from './address-changes.ts';
import type { Comparison } from './render.ts';
import { findOwnAddressProgram, isSameKp2pcmBuild, type WrittenFiles } from './script-changes.ts';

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

type PlannedFiles = WrittenFiles & { readonly plan: Plan };

/** Lists what the administrator of a migrated cluster must do once the change is merged. */
export function listStepsAfterMerge(
  before: PlannedFiles,
  after: PlannedFiles,
  { changes = [], changedScripts = [], code = [] }: Pick<Comparison, 'changes' | 'changedScripts' | 'code'>,
): string[] {
  const changesCluster = changes.some(({ area }) => area !== 'manual step');
  const changesSettings =
    JSON.stringify(before.plan.assumedSettings) !== JSON.stringify(after.plan.assumedSettings);
  const isUpgrade = !isSameKp2pcmBuild(before.build, after.build) && code.length > 0;
  if (!changesCluster && !changesSettings && !isUpgrade && changedScripts.length === 0) return [];
  const run = 'run the new migrate.sh, for example with kp2pcm run migrate.sh';
  return [
    ...(isUpgrade ? ['Read docs/guide/upgrading.md of kp2pcm.'] : []),
    ...(changedScripts.length > 0 ? ['Copy the scripts named above to the nodes.'] : []),
    // migrate.sh also installs programs and settings that are not in the plan.
    changesCluster || isUpgrade
      ? `To apply the change, ${run}.${isUpgrade ? warnOfUndo(before, after) : ''}`
      : `The plan stays the same, so migrate.sh need not run. To check the nodes, ${run}.`,
    ...(changesSettings || (changesCluster && !isUpgrade)
      ? ['Make any change of keepalived.conf on the nodes too, because a rollback uses their files.']
      : []),
    describeArchivedRollback(before, after, isUpgrade),
  ].map(escapeToSingleLine);
}

/** A plain migrate.sh cannot change a cluster, and so cannot undo anything. */
function warnOfUndo(before: PlannedFiles, after: PlannedFiles): string {
  const changes = before.plan.plain ? [] : listVipChanges(after.plan, before.plan);
  return changes.some(({ ofGroup }) => ofGroup?.verb === 'restarts')
    ? ' Undoing it with the earlier migrate.sh restarts VIPs, with a short downtime.'
    : '';
}

/** The sentences of an upgrade have no plan ID, so that many clusters can share them. */
function describeArchivedRollback(before: PlannedFiles, after: PlannedFiles, isUpgrade: boolean): string {
  const [oldId, id] = [before.plan.planId, after.plan.planId];
  if (before.plan.plain)
    return 'Once the new migrate.sh has run, the plain rollback.sh refuses to work. Archive the new rollback.sh then.';
  if (oldId !== id)
    return isUpgrade
      ? 'Archive the new rollback.sh. The plan ID changes, so the earlier one no longer works then.'
      : `Archive the new rollback.sh, which has the plan ID ${id}. The one with ${oldId} no longer works then.`;
  const hasNewDropIns = after.plan.files.some(
    ({ path }) => path.includes('.service.d/') && before.plan.files.every((file) => file.path !== path),
  );
  const hasNewService = isUpgrade && !findOwnAddressProgram(before) && findOwnAddressProgram(after);
  const left = [
    ...(hasNewService ? ['kp2pcm-own-address.service with its files'] : []),
    ...(hasNewDropIns ? ['the new systemd drop-ins'] : []),
  ];
  const otherwise = isUpgrade ? ', but it may leave files of the new release on the nodes' : '';
  const works = `still works${left.length > 0 ? `, but it leaves ${joinWithAnd(left)} on the nodes` : otherwise}`;
  return isUpgrade
    ? `Archive the new rollback.sh. The plan ID stays the same, so the earlier one ${works}.`
    : `The plan ID stays ${id}, so the archived rollback.sh ${works}.`;
}
