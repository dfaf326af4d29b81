import type { Group } from '../../plan/plan.ts';

/** The highest total stickiness of a group. It leaves room for the location scores below INFINITY (1000000). */
const maxTotalStickiness = 990_000;

/**
 * Lowers the stickiness of a group with very many members. Pacemaker adds up the stickiness of all members, including
 * routes and services, and an infinite total would block `pcs resource move` (measured).
 */
export const keepTotalStickinessFinite = (group: Group): Group =>
  limitTotalStickiness(group, maxTotalStickiness);

/** Lowers the stickiness of a group, so that its sum over all members is at most `total`. It stays at least 1. */
export function limitTotalStickiness(group: Group, total: number): Group {
  const highest = Math.max(1, Math.floor(total / Math.max(1, group.members.length)));
  if (Number(group.meta['resource-stickiness'] ?? 0) <= highest) return group;
  return { ...group, meta: { ...group.meta, 'resource-stickiness': `${highest}` } };
}
