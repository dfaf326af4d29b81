import { afterEach, describe, expect, it } from 'vitest';
import { getPlanResourceIndex } from '../../src/plan/contents.ts';
import { addresses, closeHosts, isPossible, openHost } from '../agents/address-hosts.ts';
import type { RoutingHost } from '../agents/routing-host.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { vrrpInstance } from '../vrrp-instance.ts';

afterEach(closeHosts);

const ocfRoot = process.env['OCF_ROOT'] ?? '/usr/lib/ocf';
const [success, notRunning] = [0, 7];

/** The VIP entries to test: some ordinary ones, and the kinds that use IPaddr2 only in the standard profile. */
const entries = [
  '192.0.2.10/24 label eth0:web',
  '192.0.2.10/24 dev eth1',
  '198.51.100.10 scope global',
  '203.0.113.60/32 dev lo',
  'fe80::10/64',
  'fe80::10/64 dev eth1',
  '2001:db8::10/64',
  '2001:DB8:99::11',
  '2001:db8::60 dev lo',
];
const configuration = (priority: number) =>
  vrrpInstance({
    priority,
    addresses: entries.slice(0, 1),
    lines: ['state MASTER', 'virtual_ipaddress_excluded {', ...entries.slice(1), '}'],
  });
const { plan } = planNodes({ lb1: configuration(255), lb2: configuration(100) }, { agents: 'standard' });
const vips = getPlanResourceIndex(plan).primitives.filter(({ agent }) => agent === 'ocf:heartbeat:IPaddr2');

/** Runs an IPaddr2 action for every VIP. Returns one message for each VIP whose exit status is not `status`. */
function unexpected(host: RoutingHost, action: string, status: number): string[] {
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
const comparable = (host: RoutingHost) =>
  addresses(host)
    .map((line) => line.replace(/ (?:brd|metric) \S+/g, ''))
    .sort();

describe.skipIf(!isPossible || !['keepalived', 'ocf-tester'].every(requireTool))(
  'ocf:heartbeat:IPaddr2 with the parameters of a standard plan',
  () => {
    it('adds the VIPs that Keepalived adds, takes over those of Keepalived, and removes them', async () => {
      expect(vips).toHaveLength(entries.length);
      const [keepalived, pacemaker] = [await openHost(), await openHost()];
      const before = comparable(pacemaker);
      await keepalived.startDaemon(configuration(255));
      const expected = comparable(keepalived);
      expect(unexpected(pacemaker, 'monitor', notRunning)).toEqual([]);
      expect(unexpected(pacemaker, 'start', success)).toEqual([]);
      expect(comparable(pacemaker)).toEqual(expected);
      expect(unexpected(pacemaker, 'stop', success)).toEqual([]);
      expect(comparable(pacemaker)).toEqual(before);
      expect(unexpected(keepalived, 'monitor', success)).toEqual([]);
      expect(unexpected(keepalived, 'start', success)).toEqual([]);
      expect(comparable(keepalived)).toEqual(expected);
    });
  },
);
