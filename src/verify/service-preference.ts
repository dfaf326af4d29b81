import {
  type Conditions,
  type ElectionGroup,
  getTrackedObjectState,
  listTrackedObjects,
  type TrackedObject,
} from '../keepalived/election.ts';
import { servicesOf } from '../plan/contents.ts';
import { formatFileAndLine, type Plan, type PlanInstance } from '../plan/plan.ts';

/**
 * Makes a simulated VRRP election treat cloned services as Pacemaker does: only the nodes that lack the fewest of the
 * group's services may be master, whatever the priorities, the weights and nopreempt.
 */
export function preferNodesWithMostServices(
  election: ElectionGroup,
  { group }: PlanInstance,
  plan: Plan,
): ElectionGroup {
  const checks = listChecksOfClonedServices(election, group, plan);
  // A service that a notify script has stopped under Keepalived is not a failure for Pacemaker.
  const countFailures = (node: string, { away, unusual }: Conditions) =>
    checks.filter((check) => getTrackedObjectState({ away, unusual }, node, check) === 0).length;
  return {
    ...election,
    selectEligible(able, conditions) {
      const fewest = Math.min(...able.map(({ node }) => countFailures(node, conditions)));
      return able.filter(({ node }) => countFailures(node, conditions) === fewest);
    },
  };
}

/** Returns the checks that the cloned services of a group have replaced. */
export function listChecksOfClonedServices(
  election: ElectionGroup,
  group: string,
  plan: Plan,
): TrackedObject[] {
  const objects = election.contenders.flatMap(listTrackedObjects);
  const needed = new Set(plan.colocations.flatMap((one) => (one.resource === group ? one.with : [])));
  // One check stands for each service, because Pacemaker counts a failed service only once.
  return servicesOf(plan).flatMap(({ id, origin }) => {
    if (!needed.has(`${id}-clone`)) return [];
    const places = new Set(origin.from.map(formatFileAndLine));
    const isReplaced = ({ kind, from }: (typeof objects)[number]) =>
      kind !== 'interface' && from.some((span) => places.has(formatFileAndLine(span)));
    return objects.find(isReplaced) ?? [];
  });
}
