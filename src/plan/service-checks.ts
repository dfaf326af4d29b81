// This file estimates what the user's own checks achieved with Keepalived, for the services that the cluster now runs.
import type { Plan } from './plan.ts';

/**
 * Returns the longest times in which Keepalived had the VIPs down, and in which requests failed, after a service had
 * failed for good. Both are infinite if no check moved the VIPs. Returns undefined if that is not known.
 */
export function estimateFailoverByChecks({
  serviceChecks,
  instances,
  constraints,
  cluster: { downtime },
}: Plan) {
  if (!Array.isArray(serviceChecks) || !downtime) return undefined;
  const times = instances.flatMap(({ group, preempts, nodes }) => {
    const { plannedMoveMs, nodeFailureMs } = (downtime.groups?.find((one) => one.group === group) ?? downtime)
      .keepalived;
    const [best = 0, second = 0] = nodes.map(({ score }) => score).sort((one, other) => other - one);
    return serviceChecks
      .filter(
        (check) =>
          check.group === group && (check.weight === 0 || (preempts && check.weight > best - second)),
      )
      .map(({ detectionMs, weight }) =>
        // The BACKUP ignores adverts with a lower priority, so it waits as long as for a dead node.
        weight === 0 ? [plannedMoveMs, detectionMs + plannedMoveMs] : [0, detectionMs + nodeFailureMs],
      );
  });
  // A check that kp2pcm has not understood may test the service too.
  const hasOtherChecks = constraints.some(({ origin }) =>
    /^track-(?:script|process|file)$/.test(origin.rule),
  );
  if (times.length === 0 && hasOtherChecks) return undefined;
  const findLongest = (index: number) =>
    times.length > 0 ? Math.max(...times.map((pair) => pair[index] ?? 0)) : Infinity;
  return { downMs: findLongest(0), requestsMs: findLongest(1) };
}
