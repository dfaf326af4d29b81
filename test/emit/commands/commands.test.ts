import { describe, expect, it } from 'vitest';
import { buildOrderedPcsCommands } from '../../../src/emit/commands/commands.ts';
import { finalizeMigrationPlan } from '../../../src/emit/commands/finalize-plan.ts';
import { replaceVariablesWithDefaults } from '../../../src/emit/commands/words.ts';
import type { Plan, PlanBody } from '../../../src/plan/plan.ts';
import { samplePlans } from '../sample-plans.ts';

function getSamplePlan(name: string): Plan {
  const plan = samplePlans[name];
  if (!plan) throw new Error(`no sample plan ${name}`);
  return plan;
}

function stripGeneratedPlanFields({ format: _, planId: __, commands: ___, ...body }: Plan): PlanBody {
  return body;
}

const listCommandLines = (plan: Plan) => plan.commands.map(({ argv }) => argv.join(' '));
const listClusterSetupCommands = (plan: Plan) =>
  plan.commands.filter(({ step }) => step === 'cluster').map(({ argv }) => argv);

describe('the pcs commands of a plan', () => {
  it('create the cluster, then set properties, then create each group or clone with its constraints', () => {
    const order = listCommandLines(getSamplePlan('pair')).map((line) =>
      line.split(' ').slice(1, 3).join(' '),
    );
    expect(order).toEqual([
      ...['host auth', 'cluster setup', 'property set'],
      ...['resource create', 'resource create', 'resource group', 'resource meta', 'constraint location'],
      ...['resource create', 'resource clone', 'constraint location'],
      ...['resource create', 'constraint location'],
    ]);
  });

  it('pass no password to "pcs host auth"', () => {
    expect(listCommandLines(getSamplePlan('pair'))[0]).toBe(
      'pcs host auth lb1 addr=192.0.2.11 lb2 addr=192.0.2.12 -u hacluster',
    );
  });

  it.each([
    [400, 1, [1200]],
    [1300, 1, [3900]],
    [400, 2, [400, 400]],
    [1300, 2, [650, 650]],
  ])(
    'set the knet ping_timeout above the token for one link, and not above it for two (token %i ms, links: %i)',
    (tokenMs, count, timeouts) => {
      const { cluster: settings, ...body } = stripGeneratedPlanFields(getSamplePlan('pair'));
      const nodes = body.nodes.map((node) => ({
        ...node,
        addresses: [
          ...node.addresses,
          ...node.addresses.map((address) => address.replace(/^192/, '198')),
        ].slice(0, count),
      }));
      const links = timeouts.map((timeout) => `link ping_interval=200 ping_timeout=${timeout} pong_count=1`);
      expect(
        listCommandLines(finalizeMigrationPlan({ ...body, nodes, cluster: { ...settings, tokenMs } }))[1],
      ).toMatch(
        new RegExp(` transport knet ${links.join(' ')} totem token=${tokenMs} token_coefficient=0 --enable$`),
      );
    },
  );

  it('set the location scores of a group for all nodes in one command', () => {
    expect(listCommandLines(getSamplePlan('three nodes'))).toContain(
      'pcs constraint location VI_db prefers web-1.example.net=50 web-2.example.net=60 db1=200',
    );
  });

  it('pass a location rule as separate arguments, because pcs 0.11 refuses a single string', () => {
    expect(getSamplePlan('single file').commands.at(-1)?.argv.slice(3)).toEqual([
      ...['VI_1', 'rule', 'id=VI_1-only-node2-rule', 'constraint-id=VI_1-only-node2', 'score=-20'],
      ...['kp_x', 'eq', '1', 'and', '#uname', 'eq', 'node2'],
    ]);
  });

  it('take assumed node names, the cluster name and the token from shell variables', () => {
    const words = buildOrderedPcsCommands(getSamplePlan('single file')).flatMap((command) => command.words);
    const variables = words
      .filter((word) => typeof word !== 'string')
      .map(({ variable, suffix }) => variable + suffix);
    expect([...new Set(variables)]).toEqual([
      ...['NODE1', 'NODE2', 'CLUSTER_NAME', 'TOKEN', 'NODE1=150', 'NODE2=100'],
    ]);
  });

  it('are the same in plan.json and in the scripts if every shell variable has its default', () => {
    for (const plan of Object.values(samplePlans)) {
      expect(buildOrderedPcsCommands(plan).map(({ words }) => replaceVariablesWithDefaults(words))).toEqual(
        plan.commands.map(({ argv }) => argv),
      );
    }
  });

  it('give Corosync as many links as the node with the fewest addresses has', () => {
    const body = stripGeneratedPlanFields(getSamplePlan('pair'));
    const planWithNodeAddresses = (...addresses: string[][]) =>
      finalizeMigrationPlan({
        ...body,
        nodes: body.nodes.map((node, i) => ({ ...node, addresses: addresses[i] ?? [] })),
      });
    const listAddrArguments = (plan: Plan, index: number) =>
      listClusterSetupCommands(plan)[index]?.filter((word) => word.startsWith('addr='));
    const two = planWithNodeAddresses(
      ['192.0.2.1', '198.51.100.1'],
      ['192.0.2.2', '198.51.100.2', '203.0.113.2'],
    );
    expect(listAddrArguments(two, 1)).toHaveLength(4);
    // Expect only one address per node in `pcs host auth`, because pcs connects to each node through one address.
    expect(listAddrArguments(two, 0)).toEqual(['addr=192.0.2.1', 'addr=192.0.2.2']);
    // Expect no addresses at all if one node has none. Corosync would use that node's name instead. The name might
    // resolve to IPv6 while the other node uses IPv4, and Corosync rejects such a mix.
    expect(listAddrArguments(planWithNodeAddresses(['192.0.2.1', '198.51.100.1'], []), 1)).toEqual([]);
  });
});

describe('the id of a plan', () => {
  it('is twelve hexadecimal digits and does not depend on the order of keys', () => {
    const plan = getSamplePlan('pair');
    expect(plan.planId).toMatch(/^[0-9a-f]{12}$/);
    const reversed = Object.fromEntries(
      Object.entries(stripGeneratedPlanFields(plan)).reverse(),
    ) as unknown as PlanBody;
    expect(finalizeMigrationPlan(reversed).planId).toBe(plan.planId);
  });

  it('changes with the resources and node names, which a rollback depends on, but not with the token or constraints', () => {
    const plan = getSamplePlan('pair');
    const body = stripGeneratedPlanFields(plan);
    const getPlanIdAfterChange = (change: Partial<PlanBody>) =>
      finalizeMigrationPlan({ ...body, ...change }).planId;
    expect(getPlanIdAfterChange({ cluster: { ...body.cluster, tokenMs: 1319 } })).toBe(plan.planId);
    expect(getPlanIdAfterChange({ constraints: [] })).toBe(plan.planId);
    expect(getPlanIdAfterChange({ resources: body.resources.slice(1) })).not.toBe(plan.planId);
    expect(
      getPlanIdAfterChange({ nodes: body.nodes.map((node) => ({ ...node, name: `${node.name}x` })) }),
    ).not.toBe(plan.planId);
    const ids = Object.values(samplePlans).map(({ planId }) => planId);
    expect(new Set(ids).size).toBe(ids.length);
  });
});
