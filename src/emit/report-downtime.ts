import { getResourceLookupTables, listPrimitivesInGroupOrClone, profileOf } from '../plan/contents.ts';
import { formatSeconds, toleratedTokenTimeouts } from '../plan/failover-time.ts';
import type { Plan } from '../plan/plan.ts';
import { joinWithAnd } from './report-instances.ts';

/**
 * Returns the data for the "Downtime" section of MIGRATION.md. The table that compares Pacemaker with Keepalived is
 * empty for a plan that was written before kp2pcm 0.3.0.
 */
export function buildDowntimeSection(plan: Plan) {
  const { tokenMs, failoverMs, fencing, downtime } = plan.cluster;
  const { primitives, migrating } = getResourceLookupTables(plan);
  const names = {
    keepalived: 'Keepalived',
    standard: '`--agents standard`',
    fast: '`--agents fast`',
  } as const;
  const rows = (['keepalived', 'standard', 'fast'] as const).flatMap((name) => {
    if (!downtime) return [];
    const { plannedMoveMs, nodeFailureMs } = downtime[name];
    return {
      name: names[name],
      isThisPlan: name === profileOf(plan),
      plannedMove: plannedMoveMs === 0 ? 'none' : formatSeconds(Math.max(100, plannedMoveMs)),
      nodeFailure: formatSeconds(nodeFailureMs),
    };
  });
  return {
    rows,
    nodeFailure: formatSeconds(failoverMs),
    pause: formatSeconds(Math.floor((tokenMs * toleratedTokenTimeouts) / 100) * 100),
    isFenced: fencing !== 'none',
    awaited: joinWithAnd(listResourcesStartedBeforeVips(plan)),
    migrates: migrating.size > 0,
    hasVirtualMac: primitives.some(({ agent }) => agent === 'ocf:kp2pcm:vmac'),
  };
}

/**
 * Lists the resources that a VIP must wait for: services that start before it in its group, and databases that must be
 * promoted first.
 */
function listResourcesStartedBeforeVips(plan: Plan): string[] {
  const { services } = getResourceLookupTables(plan);
  const before = plan.instances.flatMap(({ group, addresses }) => {
    const members = listPrimitivesInGroupOrClone(plan, group);
    const first = members.findIndex(({ id }) => id === addresses[0]?.resource);
    return members.slice(0, Math.max(0, first)).filter((member) => services.includes(member));
  });
  return [
    ...new Set([...(plan.followed ?? []).map(({ resource }) => resource), ...before.map(({ id }) => id)]),
  ];
}
