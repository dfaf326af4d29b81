import { afterEach, describe, expect, it } from 'vitest';
import type { AddressForm } from '../../src/plan/contents.ts';
import type { Plan, Primitive } from '../../src/plan/plan.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { closeHosts, isPossible, openHost } from './address-hosts.ts';
import type { RoutingHost } from './routing-host.ts';
import { functionsOf } from './script-function.ts';

afterEach(closeHosts);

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

function planOf(addresses: AddressForm = 'single'): Plan {
  const texts = { lb1: configuration, lb2: configuration.replace('150', '100') };
  return planNodes(texts, { addresses }).plan;
}

const routesOf = ({ resources }: Plan, own = 'ocf:heartbeat:Route') =>
  resources.flatMap((resource): Primitive[] =>
    resource.kind === 'primitive' && resource.agent === own ? [resource] : [],
  );

/** Starts each route resource with the standard agent ocf:heartbeat:Route. */
function startAll(host: RoutingHost, routes: readonly Primitive[]): void {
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
function markAll(host: RoutingHost, plan: Plan): void {
  const here = 'run() { "$@"; }; on_nodes() { "${@:2}"; }; reachable_nodes=(lb1)';
  const script = `${functionsOf(plan, 'rollback.sh')}${here}\nhand_fifos_vmacs_routes_to_keepalived\n`;
  const marked = host.run(['bash', '--norc', '-euo', 'pipefail', '-c', script]);
  expect(marked).toMatchObject({ status: 0, log: '' });
}

describe.skipIf(!isPossible || !requireTool('keepalived'))(
  "routes of Pacemaker's agent in a rollback",
  () => {
    it('are taken over by Keepalived, which leaves none behind', async () => {
      const plan = planOf();
      const host = await openHost();
      const before = host.routing();
      startAll(host, routesOf(plan));
      const held = host.routing();
      expect(held).toHaveLength(before.length + 3);
      markAll(host, plan);
      await host.startDaemon(configuration);
      expect(host.routing()).toHaveLength(held.length);
      await host.stopDaemon();
      expect(host.routing()).toEqual(before);
    }, 120_000);

    it('would be left behind without their mark', async () => {
      const host = await openHost();
      const before = host.routing();
      startAll(host, routesOf(planOf()));
      const held = host.routing();
      await host.startDaemon(configuration);
      await host.stopDaemon();
      expect(host.routing()).toEqual(held);
      expect(held).not.toEqual(before);
    }, 120_000);

    it("are marked only where they are, and not in place of the host's own", async () => {
      const plan = planOf();
      const host = await openHost();
      host.ip(['route add 198.51.100.0/24 via 192.0.2.253 dev eth0']);
      const before = host.routing();
      markAll(host, plan);
      expect(host.routing()).toEqual(before);
    });
  },
);

it.skipIf(!isPossible || !requireTool('keepalived'))(
  'routes that migrate are taken over by Keepalived in a rollback as they are',
  async () => {
    const host = await openHost();
    const before = host.routing();
    const routes = routesOf(planOf('migrating'), 'ocf:kp2pcm:ip-route');
    expect(routes).toHaveLength(3);
    for (const { id, attributes } of routes)
      expect(host.call('ip-route', 'start', id, attributes)).toMatchObject({ status: 0, log: '' });
    const held = host.routing();
    expect(held).toHaveLength(before.length + 3);
    await host.startDaemon(configuration);
    expect(host.routing()).toEqual(held);
    await host.stopDaemon();
    expect(host.routing()).toEqual(before);
  },
  120_000,
);
