import { describe, expect, it } from 'vitest';
import type { ClusterEvent } from '../../src/keepalived/election.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { listScenariosWithOldReplicas } from '../../src/verify/followed-primary.ts';
import { runsEverything } from '../all-inputs.ts';
import { requireTool } from '../require-tool.ts';
import { type FollowingCluster, translateFollowingCluster } from './following-clusters.ts';
import {
  describeUnannouncedDifferences,
  sampleScenarios,
  useCrmSimulate,
  verifyWithCrmSimulate,
} from './play.ts';

const fail = (name: string, node: string): ClusterEvent => ({
  kind: 'fails',
  node,
  object: { kind: 'script', name },
});
const recover = (name: string, node: string): ClusterEvent => ({
  kind: 'recovers',
  node,
  object: { kind: 'script', name },
});
const replication = 'the replication of db-clone';
const drbd = '"ocf:linbit:drbd", parameters: { drbd_resource: r0 }';
const weightedService = 'clone: true, needed-by: { VI_1: 20 }';

const clusters = {
  'a check with a negative weight': { weights: { pool: -30 } },
  'a check with a positive weight, and three VIPs': {
    weights: { pool: 30 },
    addresses: ['192.0.2.7/24', '192.0.2.8/24', '192.0.2.9/24'],
  },
  'a service with a weight, and DRBD': {
    weights: { pool: -20, uplink: -30 },
    service: weightedService,
    agent: drbd,
  },
  'a needed service': { weights: { pool: 0 }, service: 'clone: true, needed-by: { VI_1: INFINITY }' },
  'a service in the group': { weights: { pool: 0 }, service: 'follows: VI_1' },
  'a check of one of two instances': { weights: { pool: -30 }, hasSecondInstance: true },
  'a service beside a clone of the user': {
    weights: { pool: -20, uplink: -30 },
    service: weightedService,
    agent: 'none',
  },
} satisfies Record<string, FollowingCluster>;

/** Returns the node of VI_1 after each event. Its colocation lets it run only beside the primary. */
function listHolders(cluster: FollowingCluster, events: readonly ClusterEvent[]): Promise<string[]> {
  const subject = translateFollowingCluster(cluster);
  return useCrmSimulate(subject, subject.plan, async (scheduler) => {
    const holders: string[] = [];
    let state = await scheduler.start();
    for (const event of events) {
      state = await scheduler.next(state, event, { quorate: true });
      holders.push(state.placements.get('VI_1')?.nodes.join() ?? '');
    }
    return holders;
  });
}

describe.skipIf(!requireTool('crm_simulate'))('the primary and its VIPs', () => {
  const weighted = clusters['a check with a negative weight'];

  it.each(Object.entries(clusters))('move and do not fail back with %s', async (_name, cluster) => {
    const events = [fail('pool', 'n1'), recover('pool', 'n1'), fail('pool', 'n2')];
    expect(await listHolders(cluster, events)).toEqual(['n2', 'n2', 'n1']);
  });

  it('stay until the replica is current and healthy', async () => {
    const events = [
      fail(replication, 'n2'),
      fail('pool', 'n1'),
      fail('pool', 'n2'),
      recover(replication, 'n2'),
      recover('pool', 'n2'),
    ];
    for (const cluster of [weighted, clusters['a service with a weight, and DRBD']])
      expect(await listHolders(cluster, events)).toEqual(['n1', 'n1', 'n1', 'n1', 'n2']);
  });

  const removeRule =
    (suffix: string) =>
    (plan: Plan): Plan => ({
      ...plan,
      constraints: plan.constraints.filter(({ id }) => !id.endsWith(suffix)),
    });
  const removeStickiness = (plan: Plan): Plan => ({
    ...plan,
    resources: plan.resources.map((one) => (one.kind === 'group' ? { ...one, meta: {} } : one)),
  });

  it.each([
    ['loses a failover', removeRule('-moves-primary'), [fail('pool', 'n1')]],
    ['promotes an old copy', removeRule('-only-current'), [fail(replication, 'n2'), fail('pool', 'n1')]],
    ['fails back', removeStickiness, [fail('pool', 'n1'), recover('pool', 'n1')]],
  ])('make verify fail with a plan that %s', async (_name, spoil, scenario) => {
    const subject = translateFollowingCluster(weighted);
    expect(await verifyWithCrmSimulate(subject, [scenario])).toMatchObject({ agrees: true, leftOut: [] });
    expect((await verifyWithCrmSimulate(subject, [scenario], spoil(subject.plan))).agrees).toBe(false);
  });

  it
    .runIf(runsEverything)
    .each<[string, FollowingCluster]>([
      ...Object.entries(clusters),
      ['three nodes', { weights: { pool: -30 }, priorities: [100, 90, 80] }],
      ['weights that suffice only together', { weights: { pool: -6, uplink: -6 } }],
    ])('pass verify with %s', { timeout: 600_000 }, async (_name, cluster) => {
    const subject = translateFollowingCluster(cluster);
    const scenarios = [...sampleScenarios(subject, 40), ...listScenariosWithOldReplicas(subject)];
    expect(describeUnannouncedDifferences(await verifyWithCrmSimulate(subject, scenarios))).toBe('');
  });
});
