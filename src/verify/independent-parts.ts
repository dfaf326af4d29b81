import { groupByKey } from '../collections/group-by-key.ts';
import { getResourceLookupTables } from '../plan/contents.ts';
import type { Group, Plan } from '../plan/plan.ts';

/**
 * Splits a plan into parts whose resources Pacemaker places independently. Simulating each part alone is faster than
 * simulating every combination of their states.
 * @returns One plan per part, or the whole plan if it cannot be split.
 */
export function splitIntoIndependentParts(plan: Plan): Plan[] {
  // A followed clone ties its groups together.
  if (plan.followed) return [plan];
  const { groups } = getResourceLookupTables(plan);
  // Ignore equal scores in a two-node cluster. A resource group either stays on its node or fails over to the only
  // other node, so Pacemaker has no tie to break.
  const hasChoiceOfFailoverNodes = plan.nodes.length > 2;
  // Simulate all resource groups together if nodes can have equal scores. Pacemaker breaks a tie by choosing the node
  // with fewer resources, so one group can influence where another group runs.
  if (hasChoiceOfFailoverNodes && groups.some((group) => canNodesHaveEqualScores(plan, group))) return [plan];
  const neighbours = findInterdependentResources(plan);
  const assigned = new Set<string>();
  const parts: Plan[] = [];
  for (const group of groups) {
    if (assigned.has(group.id)) continue;
    const ids = new Set([group.id]);
    for (const id of ids) for (const neighbour of neighbours.get(id) ?? []) ids.add(neighbour);
    for (const id of ids) assigned.add(id);
    // Keep the fencing devices in every separately simulated part of the plan, because the fencing levels refer to
    // them.
    const resources = plan.resources.filter(
      (resource) => ids.has(resource.id) || ('agent' in resource && resource.agent.startsWith('stonith:')),
    );
    parts.push({ ...plan, resources });
  }
  return parts.length > 1 ? parts : [plan];
}

/** Returns for each resource the resources that must be simulated together with it. */
function findInterdependentResources(plan: Plan): ReadonlyMap<string, readonly string[]> {
  const dependencies = [
    ...plan.colocations.map(({ resource, with: needed }) => ({ dependent: resource, needed })),
    ...plan.orders.map(({ first, second }) => ({ dependent: second, needed: first })),
  ];
  const dependents = new Set(dependencies.map(({ dependent }) => dependent));
  // Find the clones that depend on no other resource. Two resource groups that share such a clone can still be
  // simulated separately, because neither group can affect the clone.
  const shared = new Set(
    getResourceLookupTables(plan).clones.flatMap(({ id }) => (dependents.has(id) ? [] : id)),
  );
  const members = plan.resources.flatMap((resource) => {
    const ids = resource.kind === 'group' ? resource.members : resource.kind === 'clone' ? [resource.of] : [];
    return ids.map((needed) => ({ dependent: resource.id, needed }));
  });
  const edges = [
    ...members.flatMap(({ dependent, needed }) => [
      [dependent, needed],
      [needed, dependent],
    ]),
    ...dependencies.flatMap(({ dependent, needed }) => [
      [dependent, needed],
      ...(shared.has(needed) ? [] : [[needed, dependent]]),
    ]),
  ] as [string, string][];
  const bySource = groupByKey(edges, ([source]) => source);
  return new Map([...bySource].map(([source, found]) => [source, found.map(([, target]) => target)]));
}

/** True if some combination of failed checks gives two nodes the same score for the group. */
function canNodesHaveEqualScores(plan: Plan, group: Group): boolean {
  const locations = getResourceLookupTables(plan).locations.get(group.id) ?? [];
  if (locations.some(({ kind }) => kind === 'score-attribute')) return true;
  const colocated = plan.colocations.filter(({ resource, with: other }) =>
    [resource, other].includes(group.id),
  );
  const otherNodesSums = new Set<number>();
  for (const { name } of plan.nodes) {
    const nodeConstraints = locations.filter(({ node }) => node === undefined || node === name);
    if (nodeConstraints.some(({ kind }) => kind === 'avoids')) continue;
    let sums = new Set([0]);
    for (const constraint of [...nodeConstraints, ...colocated]) {
      if (!('score' in constraint) || typeof constraint.score !== 'number') continue;
      const { score } = constraint;
      const isAlwaysAdded = 'kind' in constraint && constraint.kind === 'prefers';
      sums = new Set([...sums].flatMap((sum) => (isAlwaysAdded ? [sum + score] : [sum, sum + score])));
    }
    if ([...sums].some((sum) => otherNodesSums.has(sum))) return true;
    for (const sum of sums) otherNodesSums.add(sum);
  }
  return false;
}
