// Pacemaker acts on a failure only after the actions that are under way have ended. If the failure has expired by then,
// the resource counts as started, and its monitor reports only changes. So nothing would ever recover it.

import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import type { Companion } from '../companion/companion.ts';
import { companionFindings } from '../companion/findings.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../plan/contents.ts';
import { parseDurationMs } from '../plan/detection-time.ts';
import type { PlanBody, Primitive, Resource } from '../plan/plan.ts';

/** Pacemaker's timeout for an operation without one of its own. */
const defaultTimeoutMs = 20_000;

/** The members of a group stop and start one after the other. This is three times what a VIP usually needs. */
const moveOfMemberMs = 1000;

/**
 * Returns the whole minutes that cover the longest start, the longest stop, and a move of the largest group. Replicated
 * data with a failure-timeout is left out, because its actions may run for as long as they make progress, and a copy
 * must return sooner than that. The wrappers report a lasting failure again instead.
 */
function computeLeastFailureTimeoutS(plan: PlanBody): number {
  const { primitives, groups, clones } = getResourceLookupTables(plan);
  const followedIds = new Set(plan.followed?.map(({ resource }) => resource));
  const copyIds = new Set(
    clones.filter(({ id, meta }) => followedIds.has(id) && meta['failure-timeout']).map(({ of }) => of),
  );
  const others = primitives.filter(({ id }) => !copyIds.has(id));
  const moveMs = groups.reduce((most, { members }) => Math.max(most, members.length), 0) * moveOfMemberMs;
  const transitionMs = findLongestTimeoutMs(others, 'start') + findLongestTimeoutMs(others, 'stop') + moveMs;
  return Math.ceil(transitionMs / 60_000) * 60;
}

export function warnOfShortFailureTimeouts(plan: PlanBody, { services }: Companion): Diagnostic[] {
  const leastS = computeLeastFailureTimeoutS(plan);
  return services.flatMap(({ name: service, meta }) =>
    meta.flatMap(({ name, value, at }) => {
      const timeoutMs = name === 'failure-timeout' && typeof value === 'string' ? parseDurationMs(value) : 0;
      // With 0, a failure never expires.
      if (!timeoutMs || timeoutMs >= leastS * 1000) return [];
      return report(companionFindings.shortFailureTimeout, {
        summary: `a failure of ${service.value} can expire before the cluster has recovered it`,
        at,
        help: `remove failure-timeout, or set it to ${leastS}s or more`,
      });
    }),
  );
}

/** Raises each failure-timeout that is too short. Those of kp2pcm.yaml and of replicated data stay. */
export function makeFailuresOutlastTransitions(plan: PlanBody, companion: Companion | undefined): PlanBody {
  const leastS = computeLeastFailureTimeoutS(plan);
  const copies = new Set<Resource>(
    plan.followed?.flatMap(({ resource }) => listPrimitivesInGroupOrClone(plan, resource)),
  );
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
