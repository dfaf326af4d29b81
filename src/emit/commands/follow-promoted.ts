import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Followed, PlanBody } from '../../plan/plan.ts';
import { unwrapAgent } from '../../plan/wrapped-agents.ts';

/**
 * Returns the pcs arguments for the constraints that make a resource group follow a promotable resource, such as a
 * replicated database. The group then runs on the node where that resource is promoted.
 * The constraints use the role name Promoted, which needs pcs 0.10.10 or later.
 */
export function buildConstraintsToFollowPromotedNode(
  { id, group, resource }: Followed,
  plan: PlanBody,
): string[][] {
  const buildOrderConstraint = (name: string, first: readonly string[], second: readonly string[]) => {
    return ['constraint', 'order', ...first, 'then', ...second, 'symmetrical=false', `id=${id}-${name}`];
  };
  const demote = ['demote', resource];
  const stop = ['stop', group];
  return [
    ['constraint', 'colocation', 'add', group, 'with', 'Promoted', resource, 'score=INFINITY', `id=${id}`],
    buildOrderConstraint('order', ['promote', resource], ['start', group]),
    hasFilesystemResource(group, plan)
      ? // Stop the resource group before demoting DRBD, because DRBD cannot be demoted while it is mounted.
        buildOrderConstraint('order-back', stop, demote)
      : // Demote the database before stopping the VIP, because a standby needs the VIP to receive the last writes.
        // The PostgreSQL agent pgsqlms refuses to promote a standby that lacks data.
        buildOrderConstraint('order-back', demote, stop),
  ];
}

function hasFilesystemResource(group: string, plan: PlanBody): boolean {
  const { primitive } = getResourceLookupTables(plan);
  const members = plan.resources.flatMap((resource) =>
    resource.kind === 'group' && resource.id === group ? resource.members : [],
  );
  return members.some((member) => unwrapAgent(primitive(member)?.agent ?? '') === 'ocf:heartbeat:Filesystem');
}
