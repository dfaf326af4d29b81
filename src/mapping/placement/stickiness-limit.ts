import type { Group } from '../../plan/plan.ts';

/** The highest total stickiness of a group. It leaves room for the location scores below INFINITY (1000000). */
const maxTotalStickiness = 990_000;

/**
 * Lowers the stickiness of a group with very many members. Pacemaker adds up the stickiness of all members, including
 * routes and services, and an infinite total would block `pcs resource move` (measured).
 */
export function keepTotalStickinessFinite(group: Group): Group {
  const highest = Math.max(1, Math.floor(maxTotalStickiness / Math.max(1, group.members.length)));
  if (Number(group.meta['resource-stickiness'] ?? 0) <= highest) return group;
  return { ...group, meta: { ...group.meta, 'resource-stickiness': `${highest}` } };
}
