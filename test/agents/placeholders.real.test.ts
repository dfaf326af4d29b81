import { type ChildProcess, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { renderMigrationScripts } from '../../src/emit/scripts/scripts.ts';
import type { Plan } from '../../src/plan/plan.ts';
import {
  closeNamespace,
  createNetworkNamespace,
  runIpInNamespaceSync,
} from '../daemon/election/namespace.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { replaceMain } from '../script-loader.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { canUseNetworkNamespaces, createTestHost, destroyTestHosts } from './address-hosts.ts';
import type { RoutingHost } from './routing-host.ts';

const hostMac = '02:00:5e:10:00:01';
const clientMac = '02:00:5e:10:00:99';
const clients: ChildProcess[] = [];

afterEach(async () => {
  for (const client of clients.splice(0)) closeNamespace(client);
  await destroyTestHosts();
});

/**
 * The VIPs of these tests. The host has no other address in their subnets, which is common where public addresses are
 * scarce.
 */
const vips = ['198.51.100.10', '2001:db8:9::10'];

function buildSamplePlan(): Plan {
  const lines = 'virtual_ipaddress_excluded {\n2001:db8:9::10/64\n}';
  const first = renderVrrpInstance({ lines, addresses: ['198.51.100.10/24'] });
  return planNodes({ lb1: first + renderVrrpInstance({ id: 2 }) }).plan;
}

function runWithRollbackFunctions(host: RoutingHost, command: string) {
  const script = renderMigrationScripts(buildSamplePlan(), ['rollback.sh'])[0]?.text ?? '';
  const file = `${host.folder}/rollback.sh`;
  // Redirect /run to a temporary directory, because the test host shares /run with the real machine.
  writeFileSync(file, replaceMain(script, command).replaceAll('/run/', `${host.folder}/`));
  const words = ['bash', '--norc', '-euo', 'pipefail', file];
  expect(host.run(words)).toMatchObject({ status: 0, log: '' });
}

describe.skipIf(!canUseNetworkNamespaces || !requireTool('ping'))('a temporary copy of a VIP on lo', () => {
  it.each([
    ['if the host has no other address in their subnet', []],
    ['if the interface has no other address', ['address flush dev eth0']],
  ])('answers clients %s, and its removal restores the earlier network state', async (_, before) => {
    const host = await createTestHost();
    host.runIpCommands(before);
    const client = await createNetworkNamespace();
    clients.push(client);
    host.runIpCommands([`link set far0 netns ${client.pid}`, `link set eth0 address ${hostMac}`]);
    runIpInNamespaceSync(client, [
      `link set far0 address ${clientMac}`,
      'link set far0 up',
      'address add 198.51.100.99/24 dev far0',
      'address add 2001:db8:9::99/64 dev far0 nodad',
      // Add the neighbour entry by hand, as if the client had already talked to the VIP. This is needed because Linux
      // does not answer neighbour discovery for an IPv6 address on lo.
      `neighbour add 2001:db8:9::10 lladdr ${hostMac} dev far0 nud permanent`,
    ]);
    const snapshotNetworkState = () => [
      ...host.listRoutesAndRules(),
      host.run(['ip', '-o', 'address']).output,
    ];
    const initialState = snapshotNetworkState();
    host.runIpCommands([
      'address add 198.51.100.10/24 dev eth0',
      'address add 2001:db8:9::10/64 dev eth0 nodad',
      `neighbour add 2001:db8:9::99 lladdr ${clientMac} dev eth0 nud permanent`,
    ]);
    const pingVipsFromClient = () =>
      vips.map((address) => {
        const ping = ['ping', '-q', '-c', '2', '-i', '0.2', '-W', '1', address];
        return spawnSync('nsenter', ['-t', `${client.pid}`, '-n', ...ping]).status === 0;
      });
    expect(pingVipsFromClient()).toEqual([true, true]);
    runWithRollbackFunctions(host, `node_move_vips_to_lo ${vips[0]} eth0/24 ${vips[1]} eth0/64`);
    expect(host.run(['ip', '-o', 'address', 'show', 'dev', 'eth0']).output).not.toMatch(/198\.51|db8:9/);
    expect(pingVipsFromClient()).toEqual([true, true]);
    runWithRollbackFunctions(host, `node_remove_temporary_vips_from_lo ${vips.join(' ')}`);
    expect(snapshotNetworkState()).toEqual(initialState);
  });

  it.each([
    ['198.51.100.10', '198.51.100.1/24', '24'],
    ['2001:db8:9::10', 'fe80::1/64 nodad', '64 nodad'],
  ])('is removed by its guard when another node takes %s, and not before', async (vip, own, length) => {
    const host = await createTestHost();
    const other = await createNetworkNamespace();
    clients.push(other);
    host.runIpCommands([`link set far0 netns ${other.pid}`, `address add ${own} dev eth0`]);
    runIpInNamespaceSync(other, ['link set far0 up', 'address add fe80::2/64 dev far0 nodad']);
    host.runIpCommands([`address add ${vip}/${length} dev eth0`]);
    runWithRollbackFunctions(
      host,
      `systemd-run() { timeout 30 "\${@:3}" & }
      for step in node_move_vips_to_lo node_start_placeholder_guard; do $step ${vip} eth0/${Number.parseInt(length, 10)}; done
      sleep 3
      [[ -n $(ip -o address show dev lo to ${vip}) ]]
      nsenter -t ${other.pid} -n ip address add ${vip}/${length} dev far0
      wait $!
      [[ -z $(ip -o address show to ${vip}) ]]`,
    );
  });

  it('answers a new client although arp_ignore is set, and the other VIPs of its subnet stay up', async () => {
    const host = await createTestHost();
    const client = await createNetworkNamespace();
    clients.push(client);
    host.runIpCommands([
      `link set far0 netns ${client.pid}`,
      'address flush dev eth0',
      'address add 198.51.100.10/24 dev eth0',
      'address add 198.51.100.11/24 dev eth0',
    ]);
    runIpInNamespaceSync(client, ['link set far0 up', 'address add 198.51.100.99/24 dev far0']);
    const settings = '/proc/sys/net/ipv4/conf/{all/arp_ignore,eth0/promote_secondaries}';
    const read = () => host.run(['bash', '-c', `cat ${settings}`]).output;
    host.run([
      'bash',
      '-c',
      'cd /proc/sys/net/ipv4/conf; echo 1 >all/arp_ignore; echo 0 >eth0/promote_secondaries',
    ]);
    runWithRollbackFunctions(host, 'node_move_vips_to_lo 198.51.100.10 eth0/24');
    // Simulate the start of a second run of the script, which calls node_undo_temporary_network_changes. The VIPs must still answer
    // afterwards.
    runWithRollbackFunctions(host, 'node_undo_temporary_network_changes');
    const ping = ['ping', '-q', '-c', '1', '-W', '1'];
    for (const address of ['198.51.100.10', '198.51.100.11'])
      expect(spawnSync('nsenter', ['-t', `${client.pid}`, '-n', ...ping, address]).status, address).toBe(0);
    runWithRollbackFunctions(host, 'node_remove_temporary_vips_from_lo 198.51.100.10');
    expect(read()).toBe('1\n0\n');
  });

  it('is not needed for a link-local VIP, which is removed only from its own interface', async () => {
    const host = await createTestHost();
    host.runIpCommands(['address add fe80::5/64 dev eth0 nodad', 'address add fe80::5/64 dev eth1 nodad']);
    runWithRollbackFunctions(host, 'node_remove_address fe80::5 eth0/64');
    expect(host.run(['ip', '-o', 'address', 'show', 'to', 'fe80::5']).output).toMatch(/^\d+: eth1 [^\n]*\n$/);
  });
});
