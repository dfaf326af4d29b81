import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Plan } from '../../src/plan/plan.ts';
import { planNodes } from '../memory-tree.ts';
import { expectSoundPlan } from './plan-invariants.ts';
import { renderClusterConfigs, type SmallCluster, smallClusters } from './random-cluster.ts';

function planRandomCluster(small: SmallCluster): Plan {
  return planNodes(renderClusterConfigs(small)).plan;
}

const getPreferenceScore = ({ constraints }: Plan, group: string, node: string) => {
  const found = constraints.find(
    ({ kind, resource, node: where }) =>
      (kind === 'prefers' || kind === 'avoids') && resource === group && where === node,
  );
  return found?.kind === 'prefers' ? found.score : undefined;
};

/**
 * Checks that each node's location score equals its VRRP priority plus an offset. The offset must be a multiple of
 * 1000, possibly 0, and the same for all nodes of a resource group.
 */
function expectScoresMatchPriorities({ nodes, instances }: SmallCluster, plan: Plan): void {
  for (const { name, members } of instances) {
    const offsets = nodes.flatMap((node, index) => {
      const score = getPreferenceScore(plan, name, node);
      const nodeSettings = members[index];
      expect(score === undefined).toBe(nodeSettings === undefined);
      return nodeSettings && score !== undefined ? [score - nodeSettings.priority] : [];
    });
    expect(new Set(offsets).size).toBe(1);
    expect((offsets[0] ?? 0) % 1000).toBe(0);
  }
}

/**
 * Checks that a resource group does not fail back if all nodes with the highest priority have `nopreempt`, and that it
 * does fail back if no node has `nopreempt`.
 */
function expectFailbackMatchesNopreempt(small: SmallCluster, plan: Plan): void {
  for (const { group, preempts } of plan.instances) {
    const members = small.instances.find(({ name }) => name === group)?.members.filter((m) => m) ?? [];
    const highest = Math.max(...members.map((m) => m?.priority ?? 0));
    const best = members.filter((m) => m?.priority === highest);
    if (best.every((m) => m?.nopreempt)) expect(preempts).toBe(false);
    if (members.every((m) => !m?.nopreempt)) expect(preempts).toBe(true);
  }
}

/** Checks that the instances of a sync group become a single resource group that contains all their VIPs. */
function expectSingleResourceGroup(small: SmallCluster, { instances }: Plan): void {
  expect(instances.map(({ group }) => group)).toEqual(['G']);
  const addresses = small.instances.reduce((sum, instance) => sum + instance.addresses, 0);
  expect(instances[0]?.addresses).toHaveLength(addresses);
}

it('the plan of a random cluster is consistent, and preserves its priorities, nopreempt and sync group', async () => {
  await fc.assert(
    fc.property(smallClusters, (small) => {
      const plan = planRandomCluster(small);
      expectSoundPlan(plan);
      if (small.syncGroup.length > 0) expectSingleResourceGroup(small, plan);
      else {
        expectScoresMatchPriorities(small, plan);
        expectFailbackMatchesNopreempt(small, plan);
      }
    }),
  );
});
