import type { ChildProcess } from 'node:child_process';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  closeNamespace,
  createNetworkNamespace,
  runIpInNamespaceSync,
} from '../daemon/election/namespace.ts';
import { planNodes } from '../memory-tree.ts';
import { isUserModeLinux } from '../nodes/harness/test-programs.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';
import { findResource, runDistributionAgent, runPreflight } from './distribution-agents.ts';
import { RoutingHost } from './routing-host.ts';

const [oldMac, newMac] = ['02:00:00:00:00:01', '02:00:00:00:00:02'];

describe.runIf(isUserModeLinux)('on an interface in a VRF (npm run test:all -- kernel/vrf),', () => {
  let host: RoutingHost;
  let client: ChildProcess;

  const runOnClient = (command: string) =>
    host.run(['nsenter', '-t', `${client.pid}`, '-n', ...command.split(' ')]);
  const startKeepalived = (address: string, ...lines: string[]) =>
    host.startKeepalived(
      renderVrrpInstance({ id: 51, priority: 255, addresses: [address], lines: ['state MASTER', ...lines] }),
    );

  /** Tells whether the start of an IPv6 VIP corrects the client's neighbour entry. */
  async function isAnnounced(vip: string, start: () => unknown) {
    runIpInNamespaceSync(client, [`neighbour replace ${vip} lladdr ${oldMac} dev far0 nud stale`]);
    await start();
    host.run(['sleep', '3']);
    return runOnClient(`ip neighbour show ${vip}`).output.includes(newMac);
  }

  beforeEach(async () => {
    [host, client] = [await RoutingHost.open(), await createNetworkNamespace()];
    host.runIpCommands([`link set far0 netns ${client.pid}`]);
    runIpInNamespaceSync(client, [
      'link set far0 up',
      'address add 192.0.2.99/24 dev far0',
      'address add 198.51.100.9/32 dev far0',
    ]);
    host.runIpCommands([
      'link add blue up type vrf table 20',
      `link set eth0 address ${newMac} master blue`,
      'address replace 2001:db8::1/64 dev eth0 nodad',
      'address add fe80::1/64 dev eth0 nodad',
      'route add vrf blue 198.51.100.0/24 via 192.0.2.99',
    ]);
  });
  afterEach(async () => {
    closeNamespace(client);
    await host.close();
  });

  it('a VIP with a virtual MAC answers through the routes of the VRF, as with Keepalived', async () => {
    const ping = () => runOnClient('ping -c 1 -w 5 -I 198.51.100.9 192.0.2.10').status;
    await startKeepalived('192.0.2.10/24', 'use_vmac');
    expect(ping()).toBe(0);
    await host.stopKeepalived();
    expect(host.run(['ip', 'link', 'show', 'vrrp.51']).status).toBe(1);
    const parameters = { interface: 'vrrp.51', base: 'eth0', mac: '00:00:5e:00:01:33' };
    const runAgent = (action: string) => host.runAgent('vmac', action, 'vmac-1', parameters).status;
    expect(runAgent('start')).toBe(0);
    host.runIpCommands(['address add 192.0.2.10/24 dev vrrp.51']);
    expect(ping()).toBe(0);
    expect(['monitor', 'stop', 'monitor'].map(runAgent)).toEqual([0, 0, 7]);
  });

  it('Keepalived and the fast profile announce a global IPv6 VIP', async () => {
    const vip = '2001:db8::10';
    expect(await isAnnounced(vip, () => startKeepalived(`${vip}/64`))).toBe(true);
    await host.stopKeepalived();
    const runAgent = (action: string) =>
      host.runAgent('vip', action, 'vip-1', { ip: `${vip}/64`, nic: 'eth0', nodad: 'true' });
    expect(await isAnnounced(vip, () => runAgent('start'))).toBe(true);
    expect(runAgent('stop').status).toBe(0);
  });

  it.each([
    ['2001:db8::10', 0, true],
    ['2001:db8::10', 1, false],
    ['fe80::10', 0, false],
  ])(
    'migrate.sh stops exactly if IPaddr2 cannot announce %s with ip_nonlocal_bind=%i',
    async (vip, value, stops) => {
      host.run(['sh', '-c', `echo ${value} >/proc/sys/net/ipv6/ip_nonlocal_bind`]);
      const { plan } = planNodes(renderVrrpPair({ addresses: [`${vip}/64`] }), { agents: 'standard' });
      expect(runPreflight(host, plan)).toEqual({
        stops,
        output: expect.stringMatching(stops ? /eth0 is in a VRF/ : /^problems: 0/),
      });
      const start = () =>
        expect(runDistributionAgent(host, findResource(plan, 'IPaddr2'), 'start').status).toBe(0);
      expect(await isAnnounced(vip, start)).toBe(!stops);
    },
  );
});
