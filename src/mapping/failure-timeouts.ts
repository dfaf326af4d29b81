// Pacemaker acts on a failure only after the actions that are under way have ended. If the failure has expired by then,
// the resource counts as started, and its monitor reports only changes. So nothing would ever recover it.

import type { Companion } from '../companion/companion.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../plan/contents.ts';
import { parseDurationMs } from '../plan/detection-time.ts';
import type { PlanBody, Primitive, Resource } from '../plan/plan.ts';

/** Pacemaker's timeout for an operation without one of its own. */
const defaultTimeoutMs = 20_000;

/** The members of a group stop and start one after the other. This is three times what a VIP usually needs. */
const moveOfMemberMs = 1000;

/**
 * Raises each failure-timeout to the whole minutes that cover the longest start, the longest stop, and a move of the
 * largest group. A value from kp2pcm.yaml stays. Replicated data is left out, because its actions may run for as long
 * as they make progress, and a copy must return sooner than that. The wrappers report a lasting failure again instead.
 */
export function makeFailuresOutlastTransitions(plan: PlanBody, companion: Companion | undefined): PlanBody {
  const { primitives, groups } = getResourceLookupTables(plan);
  const copies = new Set<Resource>(
    plan.followed?.flatMap(({ resource }) => listPrimitivesInGroupOrClone(plan, resource)),
  );
  const others = primitives.filter((primitive) => !copies.has(primitive));
  const moveMs = groups.reduce((most, { members }) => Math.max(most, members.length), 0) * moveOfMemberMs;
  const transitionMs = findLongestTimeoutMs(others, 'start') + findLongestTimeoutMs(others, 'stop') + moveMs;
  const leastS = Math.ceil(transitionMs / 60_000) * 60;
  const keptIds = new Set([
    ...(plan.followed ?? []).map(({ resource }) => resource),
    ...(companion?.services ?? []).flatMap(({ name, meta }) =>
      meta.some((attribute) => attribute.name === 'failure-timeout') ? name.value : [],
    ),
  ]);
  const resources = plan.resources.map((resource): Resource => {
    const timeout = resource.meta['failure-timeout'];
    if (timeout === undefined || copies.has(resource) || keptIds.has(resource.id)) return resource;
    if (parseDurationMs(timeout) >= leastS * 1000) return resource;
    return { ...resource, meta: { ...resource.meta, 'failure-timeout': `${leastS}s` } };
  });
  return { ...plan, resources };
}

function findLongestTimeoutMs(primitives: readonly Primitive[], action: 'start' | 'stop'): number {
  return primitives
    .flatMap(({ operations }) => operations.filter(({ name }) => name === action))
    .reduce(
      (longest, { options }) => Math.max(longest, parseDurationMs(options['timeout'] ?? '0')),
      defaultTimeoutMs,
    );
}
