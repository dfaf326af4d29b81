import { afterEach, describe, expect, it } from 'vitest';
import { addParametersForNewerAgents } from '../../src/emit/commands/release-parameters.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import {
  canUseNetworkNamespaces,
  createTestHost,
  destroyTestHosts,
  listHostAddresses,
} from '../agents/address-hosts.ts';
import type { RoutingHost } from '../agents/routing-host.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

afterEach(destroyTestHosts);

const ocfRoot = process.env['OCF_ROOT'] ?? '/usr/lib/ocf';
const [success, notRunning] = [0, 7];

/** The VIP entries to test: some ordinary ones, and the kinds that use IPaddr2 only in the standard profile. */
const entries = [
  '192.0.2.10/24 label eth0:web',
  '192.0.2.11/24 dev eth1',
  '198.51.100.10 scope global',
  '203.0.113.60/32 dev lo',
  'fe80::10/64',
  'fe80::11/64 dev eth1',
  '2001:db8::10/64',
  '2001:DB8:99::11',
  '2001:db8::60 dev lo',
];
const buildNodeConfig = (priority: number) =>
  renderVrrpInstance({
    priority,
    addresses: entries.slice(0, 1),
    lines: ['state MASTER', 'virtual_ipaddress_excluded {', ...entries.slice(1), '}'],
  });
const { plan } = planNodes({ lb1: buildNodeConfig(255), lb2: buildNodeConfig(100) }, { agents: 'standard' });
const vips = getResourceLookupTables(addParametersForNewerAgents(plan)).primitives.filter(({ agent }) =>
  agent.endsWith('IPaddr2'),
);

/** Runs an IPaddr2 action for every VIP. Returns one message for each VIP whose exit status is not `status`. */
function runAgentAndListFailures(host: RoutingHost, action: string, status: number): string[] {
  host.run(['mkdir', '-p', `${host.folder}/state`]);
  return vips.flatMap(({ id, attributes }) => {
    const parameters = Object.entries({ ...attributes, arp_count: '1', CRM_meta_interval: '0' });
    const result = host.run([`${ocfRoot}/resource.d/heartbeat/IPaddr2`, action], {
      OCF_ROOT: ocfRoot,
      OCF_RESOURCE_INSTANCE: id,
      ...Object.fromEntries(parameters.map(([name, value]) => [`OCF_RESKEY_${name}`, value])),
    });
    return result.status === status ? [] : [`${action} ${id}: ${result.status} ${result.log}`];
  });
}

/**
 * Returns the sorted addresses of a host without their `brd` and `metric` options. These options would break the
 * comparison with Keepalived, because only IPaddr2 sets them (`metric` in resource-agents 4.16).
 */
const listComparableAddresses = (host: RoutingHost) =>
  listHostAddresses(host)
    .map((line) => line.replace(/ (?:brd|metric) \S+/g, ''))
    .sort();

describe.skipIf(!canUseNetworkNamespaces || !['keepalived', 'ocf-tester'].every(requireTool))(
  'ocf:heartbeat:IPaddr2 with the parameters of a standard plan',
  () => {
    it('adds the VIPs that Keepalived adds, takes over those of Keepalived, and removes them', async () => {
      expect(vips).toHaveLength(entries.length);
      const [keepalived, pacemaker] = [await createTestHost(), await createTestHost()];
      const before = listComparableAddresses(pacemaker);
      await keepalived.startKeepalived(buildNodeConfig(255));
      const expected = listComparableAddresses(keepalived);
      expect(runAgentAndListFailures(pacemaker, 'monitor', notRunning)).toEqual([]);
      expect(runAgentAndListFailures(pacemaker, 'start', success)).toEqual([]);
      expect(listComparableAddresses(pacemaker)).toEqual(expected);
      expect(runAgentAndListFailures(pacemaker, 'stop', success)).toEqual([]);
      expect(listComparableAddresses(pacemaker)).toEqual(before);
      expect(runAgentAndListFailures(keepalived, 'monitor', success)).toEqual([]);
      expect(runAgentAndListFailures(keepalived, 'start', success)).toEqual([]);
      expect(listComparableAddresses(keepalived)).toEqual(expected);
    });
  },
);
