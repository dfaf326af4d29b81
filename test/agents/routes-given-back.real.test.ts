import { afterEach, describe, expect, it } from 'vitest';
import type { AgentProfile, Plan, Primitive } from '../../src/plan/plan.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { withScriptFile } from '../script-loader.ts';
import { canUseNetworkNamespaces, createTestHost, destroyTestHosts } from './address-hosts.ts';
import type { RoutingHost } from './routing-host.ts';
import { getScriptWithoutMainCall } from './script-function.ts';

afterEach(destroyTestHosts);

const configuration = `vrrp_instance VI_1 {
  state MASTER
  interface eth0
  virtual_router_id 51
  priority 150
  virtual_ipaddress {
    192.0.2.10/24
  }
  virtual_routes {
    198.51.100.0/24 via 192.0.2.254 dev eth0
    198.51.101.0/24 via 192.0.2.254 src 192.0.2.1 table 100
    2001:db8:1::/48 via 2001:db8::fe dev eth0
  }
}
`;

function planTwoNodeCluster(agents: AgentProfile = 'standard'): Plan {
  const texts = { lb1: configuration, lb2: configuration.replace('150', '100') };
  return planNodes(texts, { agents }).plan;
}

const listRouteResources = ({ resources }: Plan, agentName = 'ocf:kp2pcm:retry-Route') =>
  resources.flatMap((resource): Primitive[] =>
    resource.kind === 'primitive' && resource.agent === agentName ? [resource] : [],
  );

/** Starts each route resource with the standard agent ocf:heartbeat:Route. */
function startRouteResources(host: RoutingHost, routes: readonly Primitive[]): void {
  for (const { id, attributes } of routes) {
    const parameters = Object.entries(attributes).map(([name, value]) => [`OCF_RESKEY_${name}`, value]);
    const { status, log } = host.run(['/usr/lib/ocf/resource.d/heartbeat/Route', 'start'], {
      OCF_ROOT: '/usr/lib/ocf',
      OCF_RESOURCE_INSTANCE: id,
      ...Object.fromEntries(parameters),
    });
    expect({ status, log: status === 0 ? '' : log }).toEqual({ status: 0, log: '' });
  }
}

/**
 * Runs the step of rollback.sh that marks the cluster's routes as Keepalived's own. A real rollback runs this step on
 * each node before it starts Keepalived.
 */
function handRoutesToKeepalived(host: RoutingHost, plan: Plan): void {
  const localExecutionStubs = 'run() { "$@"; }; on_nodes() { "${@:2}"; }; reachable_nodes=(lb1)';
  const script = `${getScriptWithoutMainCall(plan, 'rollback.sh')}${localExecutionStubs}\nreturn_network_setup_to_keepalived\n`;
  const marked = withScriptFile(script, (path) => host.run(['bash', '--norc', '-euo', 'pipefail', path]));
  expect(marked).toMatchObject({ status: 0, log: '' });
}

describe.skipIf(!canUseNetworkNamespaces || !requireTool('keepalived'))(
  'in a rollback, the routes of ocf:heartbeat:Route',
  () => {
    it('are taken over by Keepalived, which removes them when it stops', async () => {
      const plan = planTwoNodeCluster();
      const host = await createTestHost();
      const before = host.listRoutesAndRules();
      startRouteResources(host, listRouteResources(plan));
      const held = host.listRoutesAndRules();
      expect(held).toHaveLength(before.length + 3);
      handRoutesToKeepalived(host, plan);
      await host.startKeepalived(configuration);
      expect(host.listRoutesAndRules()).toHaveLength(held.length);
      await host.stopKeepalived();
      expect(host.listRoutesAndRules()).toEqual(before);
    });

    it('would stay after Keepalived stops if rollback.sh did not mark them', async () => {
      const host = await createTestHost();
      const before = host.listRoutesAndRules();
      startRouteResources(host, listRouteResources(planTwoNodeCluster()));
      const held = host.listRoutesAndRules();
      await host.startKeepalived(configuration);
      await host.stopKeepalived();
      expect(host.listRoutesAndRules()).toEqual(held);
      expect(held).not.toEqual(before);
    });

    it('are marked only if they exist, and another route to the same destination stays unchanged', async () => {
      const plan = planTwoNodeCluster();
      const host = await createTestHost();
      host.runIpCommands(['route add 198.51.100.0/24 via 192.0.2.253 dev eth0']);
      const before = host.listRoutesAndRules();
      handRoutesToKeepalived(host, plan);
      expect(host.listRoutesAndRules()).toEqual(before);
    });
  },
);

it.skipIf(!canUseNetworkNamespaces || !requireTool('keepalived'))(
  'in a rollback, Keepalived takes over the routes of ocf:kp2pcm:ip-route unchanged',
  async () => {
    const host = await createTestHost();
    const before = host.listRoutesAndRules();
    const routes = listRouteResources(planTwoNodeCluster('fast'), 'ocf:kp2pcm:ip-route');
    expect(routes).toHaveLength(3);
    for (const { id, attributes } of routes)
      expect(host.runAgent('ip-route', 'start', id, attributes)).toMatchObject({ status: 0, log: '' });
    const held = host.listRoutesAndRules();
    expect(held).toHaveLength(before.length + 3);
    await host.startKeepalived(configuration);
    expect(host.listRoutesAndRules()).toEqual(held);
    await host.stopKeepalived();
    expect(host.listRoutesAndRules()).toEqual(before);
  },
);
