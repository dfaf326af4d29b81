import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import {
  canUseNetworkNamespaces,
  createTestHost,
  destroyTestHosts,
  listHostAddresses,
} from './address-hosts.ts';
import { callScriptOnHost, findResource, runDistributionAgent, runPreflight } from './distribution-agents.ts';
import type { RoutingHost } from './routing-host.ts';

afterEach(destroyTestHosts);

const canRun = canUseNetworkNamespaces && requireTool('ocf-tester');
const planPair = (address: string, ...lines: string[]) =>
  planNodes(renderVrrpPair({ addresses: [address], lines }), { agents: 'standard' }).plan;
const planRoute = (route: string) => planPair('192.0.2.10/24', 'virtual_routes {', route, '}');

/** Creates an OCF_ROOT whose agents have a defect of another release, because CI has only one release. */
function createDefectiveAgents(host: RoutingHost, bodies: Readonly<Record<string, string>>): string {
  const folder = join(host.folder, 'ocf/resource.d/heartbeat');
  mkdirSync(folder, { recursive: true });
  for (const [name, body] of Object.entries({ IPaddr2: 'exit 7', ...bodies }))
    writeFileSync(join(folder, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  return join(host.folder, 'ocf');
}

describe.skipIf(!canRun)('IPaddr2 with the parameters of a plan', () => {
  it.each([
    ['2001:db8::10', 'address add 2001:db8::10/128 dev eth0 nodad'],
    ['192.0.2.10/24', 'address add 192.0.2.10/24 dev eth0\nroute add 192.0.0.0/16 dev eth0'],
  ])(
    'takes over and removes %s although two routes cover it, or else preflight stops',
    async (address, left) => {
      const [host, plan] = [await createTestHost(), planPair(address)];
      const vip = findResource(plan, 'IPaddr2');
      host.runIpCommands(left.split('\n'));
      const { stops } = runPreflight(host, plan);
      const statuses = ['start', 'monitor', 'stop'].map(
        (action) => runDistributionAgent(host, vip, action).status,
      );
      const isLeft = listHostAddresses(host).some((line) => line.includes(` ${vip.attributes['ip']}/`));
      expect({ statuses, isLeft }).toEqual(
        stops ? { statuses: [1, 1, 0], isLeft: true } : { statuses: [0, 0, 0], isLeft: false },
      );
      // Only a release without the parameter `proto` may need preflight.
      expect(stops && runDistributionAgent(host, vip, 'meta-data').output.includes('name="proto"')).toBe(
        false,
      );
    },
  );

  it('keeps a VIP whose link is down', async () => {
    const host = await createTestHost();
    const vip = findResource(planPair('192.0.2.10/24', 'dont_track_primary'), 'IPaddr2');
    expect(runDistributionAgent(host, vip, 'start').status).toBe(0);
    host.runIpCommands(['link set eth0 down']);
    expect(runDistributionAgent(host, vip, 'monitor').status).toBe(0);
  });

  it('leaves an IPv6 VIP as the source address, and logs no error for garp_master_refresh', async () => {
    const host = await createTestHost();
    const vip = findResource(planPair('2001:db8::10/64', 'garp_master_refresh 2'), 'IPaddr2');
    if (!runDistributionAgent(host, vip, 'meta-data').output.includes('name="nodad"'))
      host.run(['sysctl', '-w', 'net.ipv6.conf.eth0.accept_dad=0']);
    expect(runDistributionAgent(host, vip, 'start').status).toBe(0);
    expect(host.run(['ip', 'route', 'get', '2001:db8::8000']).output).toContain(' src 2001:db8::10 ');
    const { status, log } = runDistributionAgent(host, vip, 'monitor');
    expect({ status, hasError: log.includes('ERROR') }).toEqual({ status: 0, hasError: false });
  });
});

describe.skipIf(!canRun)('preflight', () => {
  it('stops with the reason of an IPaddr2 whose monitor fails', async () => {
    const host = await createTestHost();
    const body =
      '[ "$OCF_RESKEY_CRM_meta_interval" -gt 0 ] || exit 7; echo "ocf-exit-reason:two routes" >&2; exit 1';
    const { stops, output } = runPreflight(
      host,
      planPair('192.0.2.10/24'),
      createDefectiveAgents(host, { IPaddr2: body }),
    );
    expect(stops).toBe(true);
    expect(output).toMatch(/cannot monitor 192.0.2.10 \(two routes\).*Upgrade resource-agents/);
  });

  it('only warns of a defect during an update, if the cluster already has the resource', async () => {
    const host = await createTestHost();
    const root = createDefectiveAgents(host, { IPaddr2: 'exit 1' });
    const update = (status: number) =>
      callScriptOnHost(
        host,
        planPair('192.0.2.10/24'),
        `changing=yes; cibadmin() { return ${status}; }; check_agents_of_running_cluster`,
        root,
      );
    expect(update(0)).toMatch(/cannot monitor[\s\S]*problems: 0/);
    expect(update(105)).toMatch(/cannot monitor[\s\S]*problems: 1/);
  });

  // Not every kernel has VRFs, so this replaces ip. vrf.real.test.ts uses a real VRF.
  it.each([
    ['2001:db8::10/64', /eth0 is in a VRF[\s\S]*problems: 1/],
    ['fe80::1/64', /^problems: 0/],
  ])('in a VRF, stops only for a global IPv6 VIP: %s', async (address, expected) => {
    const commands = `ip() { echo ' vrf_slave table 20'; }; export -f ip; check_ipv6_vips_in_vrfs`;
    expect(callScriptOnHost(await createTestHost(), planPair(address), commands)).toMatch(expected);
  });

  it.each([
    ['fe80::1/64', '1', true, /lose their default route.*--agents fast/],
    ['2001:db8::10/64', '1', false, /If clients use this VIP as their gateway/],
    ['fe80::1/64', '0', false, /^problems: 0/],
  ])(
    'for the VIP %s with forwarding=%s, stops the migration: %s',
    async (address, forwarding, stops, message) => {
      const host = await createTestHost();
      host.run(['sh', '-c', `echo ${forwarding} >/proc/sys/net/ipv6/conf/eth0/forwarding`]);
      expect(runPreflight(host, planPair(address))).toEqual({
        stops,
        output: expect.stringMatching(message),
      });
    },
  );

  it.each([
    ['10.0.0.0/8 via 192.0.2.254', '10.0.0.0/8 via 192.0.2.253', true],
    ['10.0.0.0/8 via 192.0.2.254', '10.0.0.0/8 via 192.0.2.253 metric 100', false],
    ['10.0.0.0/8 via 192.0.2.254', '10.0.0.0/8 via 192.0.2.253 table 7', false],
    ['10.0.0.0/8 via 192.0.2.254', '10.0.0.0/8 via 192.0.2.254 proto 18', false],
    ['2001:db8:5::/64 via 2001:db8::fe', '2001:db8:5::/64 via 2001:db8::fd', true],
    ['2001:db8:5::/64 via 2001:db8::fe', '2001:db8:5::/64 via 2001:db8::fd metric 2000', false],
    ['2001:db8:5::/64 via 2001:db8::fe', '2001:db8:5::/64 via 2001:db8::fe proto 18', false],
  ])('stops exactly if Route cannot add %s beside %s', async (route, existing, fails) => {
    const [host, plan] = [await createTestHost(), planRoute(`${route} dev eth0`)];
    host.runIpCommands([`route add ${existing}`]);
    expect(runPreflight(host, plan).stops).toBe(fails);
    expect(runDistributionAgent(host, findResource(plan, 'Route'), 'start').status).toBe(fails ? 1 : 0);
  });

  it('stops exactly if the probe of Route fails on a node without the routing table', async () => {
    const [host, plan] = [await createTestHost(), planRoute('10.0.0.0/8 via 192.0.2.254 dev eth0 table 100')];
    const fails = runDistributionAgent(host, findResource(plan, 'Route'), 'probe').status !== 7;
    // The table of a node that has once been MASTER must not hide the defect.
    host.runIpCommands(['route add 10.0.0.0/8 via 192.0.2.254 table 100 proto 18']);
    expect(runPreflight(host, plan).stops).toBe(fails);
    const Route = 'ip route show table "$OCF_RESKEY_table" || exit 1';
    const { stops, output } = runPreflight(host, plan, createDefectiveAgents(host, { Route }));
    expect(stops).toBe(true);
    expect(output).toContain('does not have the routing table 100 yet');
  });
});
