import {
  computePriorityAdjustment,
  listChecksWithEffectiveWeights,
  type TrackedObject,
} from '../src/keepalived/election.ts';
import type { Translation } from '../src/pipeline/input-and-result.ts';

/**
 * Describes where the plan of a pair puts each group: on which node, or on the one that has it ("stays"). It does so
 * while all checks succeed, and for each combination of failed checks with a weight. A peer without a file has the
 * checks of the given node.
 * @param nodes The names that the two nodes have in this plan.
 * @param checks The names of the checks to fail, so that two descriptions have the same cases.
 */
export function describePlacement(
  { plan, elections = [] }: Translation,
  nodes: readonly string[],
  checks: readonly string[],
): string {
  const groups = (plan?.instances ?? []).map(({ instances, virtualRouterIds, preempts, nodes: ranks }) => {
    const { contenders = [] } =
      elections.find((one) =>
        one.contenders[0]?.members.some(({ instance }) => instances.includes(instance)),
      ) ?? {};
    const computeScore = (place: number, failures: number): number => {
      const contender = contenders.find(({ node }) => node === nodes[place]) ?? contenders[0];
      const tracked = contender?.members[0]
        ? listChecksWithEffectiveWeights(contender, contender.members[0])
        : [];
      const adjust = (check: TrackedObject): number => {
        const fails =
          checks.includes(check.name) && (failures >> (2 * checks.indexOf(check.name) + place)) & 1;
        const state = Number(check.kind === 'file' ? fails : !fails);
        return Number(computePriorityAdjustment(check, state)) || 0;
      };
      const base = ranks.find(({ node }) => node === nodes[place])?.score ?? -Infinity;
      return tracked.reduce((sum, check) => sum + adjust(check), base);
    };
    const winners = Array.from({ length: 4 ** checks.length }, (_, failures) => {
      const lead = preempts ? computeScore(0, failures) - computeScore(1, failures) : 0;
      return lead === 0 ? 'stays' : lead > 0 ? 'first' : 'second';
    });
    return `${virtualRouterIds.toSorted()}: ${winners.join(' ')}`;
  });
  return groups.sort().join('\n');
}

export function listNamesOfWeightedChecks({ elections = [] }: Translation): string[] {
  const checks = elections
    .flatMap(({ contenders }) => contenders)
    .flatMap((one) => one.members.flatMap((member) => listChecksWithEffectiveWeights(one, member)));
  return [...new Set(checks.flatMap(({ name, weight }) => (weight === 0 ? [] : name)))];
}
