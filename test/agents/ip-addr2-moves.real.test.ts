import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import {
  closeNamespace,
  createNetworkNamespace,
  runIpInNamespaceSync,
} from '../daemon/election/namespace.ts';
import {
  canUseNetworkNamespaces,
  createTestHost,
  destroyTestHosts,
  listHostAddresses,
  listTestVips,
  runVipAgent,
  sampleVipParameters,
} from './address-hosts.ts';
import type { RoutingHost } from './routing-host.ts';
import { countSleeps, isAlive } from './watching-process.ts';

const success = 0;
const failed = 1;
const notRunning = 7;

const clients: Awaited<ReturnType<typeof createNetworkNamespace>>[] = [];
afterEach(async () => {
  for (const client of clients.splice(0)) closeNamespace(client);
  await destroyTestHosts();
});

const wrongMac = '02:00:5e:10:00:77';

/**
 * Creates a client on the host's network. The client's neighbour cache has a wrong MAC address for the given IP
 * address, as it would after a failover.
 */
async function createClientWithStaleMac(host: RoutingHost, address: string) {
  const client = await createNetworkNamespace();
  clients.push(client);
  host.runIpCommands([`link set far0 netns ${client.pid}`]);
  const setStaleMac = () =>
    runIpInNamespaceSync(client, [`neighbour replace ${address} lladdr ${wrongMac} dev far0 nud stale`]);
  runIpInNamespaceSync(client, [
    'link set far0 up',
    'address add 192.0.2.99/24 dev far0',
    'address add 2001:db8::99/64 dev far0 nodad',
    'address add fe80::99/64 dev far0 nodad',
  ]);
  setStaleMac();
  const readNeighbourEntry = () =>
    host.run(['nsenter', '-t', `${client.pid}`, '-n', 'ip', 'neighbour', 'show', address]).output;
  expect(readNeighbourEntry()).toContain(wrongMac);
  return { known: readNeighbourEntry, mislead: setStaleMac };
}

const getEth0MacAddress = (host: RoutingHost) =>
  /link\/ether (\S+)/.exec(host.run(['ip', 'link', 'show', 'eth0']).output)?.[1] ?? 'none';

/**
 * Finds the background process that sends gratuitous ARP or neighbour advertisements for the VIPs. Returns undefined if
 * there is no PID file for that process.
 */
function findGratuitousArpProcess(host: RoutingHost) {
  const pidFile = join(host.folder, 'state/vip-ip-VI_1.pid');
  if (!existsSync(pidFile)) return undefined;
  const pid = readFileSync(pidFile, 'utf8').trim();
  return { pid, runs: () => isAlive(pid) };
}

describe.skipIf(!canUseNetworkNamespaces)('the VIP announcement of ocf:kp2pcm:vip', () => {
  it.each([
    { ip: '192.0.2.10', cidr_netmask: '32', nic: 'eth0', scope: 'link', arp_count: '2' },
    { ip: '192.0.2.10/24%eth0:web', arp_count: '2' },
    { ip: '2001:db8::10', cidr_netmask: '64', nic: 'eth0', home: 'true', nodad: 'true', arp_count: '2' },
    { ip: 'fe80::10', cidr_netmask: '64', nic: 'eth0', nodad: 'true', arp_count: '2' },
  ])('corrects the stale MAC address in the neighbour cache of a client: %j', async (parameters) => {
    const host = await createTestHost();
    const { known: readNeighbourEntry } = await createClientWithStaleMac(
      host,
      parameters.ip.replace(/\/.*/, ''),
    );
    expect(runVipAgent(host, 'start', parameters).status).toBe(success);
    await expect.poll(readNeighbourEntry).toContain(getEth0MacAddress(host));
  });

  it.each([sampleVipParameters, { ip: '2001:db8::10', cidr_netmask: '64', nic: 'eth0', nodad: 'true' }])(
    'ends when the VIP stops, and is repeated at a recurring monitor with arp_count_refresh: %j',
    async (address) => {
      const host = await createTestHost();
      const parameters = { ...address, arp_count: '1000', arp_count_refresh: '1000' };
      runVipAgent(host, 'start', parameters);
      const first = findGratuitousArpProcess(host);
      expect(first?.runs()).toBe(true);
      runVipAgent(host, 'stop', parameters);
      await expect.poll(() => first?.runs()).toBe(false);
      expect(findGratuitousArpProcess(host)).toBeUndefined();

      runVipAgent(host, 'start', { ...parameters, arp_count: '0' });
      runVipAgent(host, 'monitor', parameters);
      expect(findGratuitousArpProcess(host)).toBeUndefined();
      runVipAgent(host, 'monitor', { ...parameters, CRM_meta_interval: '10000' });
      expect(findGratuitousArpProcess(host)?.runs()).toBe(true);
      runVipAgent(host, 'stop', parameters);
    },
  );
});

describe.skipIf(!canUseNetworkNamespaces)('a live migration of ocf:kp2pcm:vip', () => {
  const list = { ip: '192.0.2.10/24 2001:db8:9::1/64%eth1', nic: 'eth0', nodad: 'true' };

  it('announces the VIPs on the new node at once, and again at the first recurring monitor', async () => {
    const host = await createTestHost();
    const before = listHostAddresses(host);
    const { known: readNeighbourEntry, mislead: setStaleMac } = await createClientWithStaleMac(
      host,
      '192.0.2.10',
    );
    const parameters = { ...list, arp_count: '2' };
    const migrationMarkerFile = join(host.folder, 'state/vip-ip-VI_1.state-migrated');
    expect(runVipAgent(host, 'migrate_from', parameters)).toMatchObject({ status: success, log: '' });
    // Check without waiting. The client must know the new MAC address when migrate_from returns, because Pacemaker
    // stops the VIP on the old node next.
    expect(readNeighbourEntry()).toContain(getEth0MacAddress(host));
    expect(listHostAddresses(host)).toHaveLength(before.length + 2);
    await expect.poll(() => findGratuitousArpProcess(host)?.runs()).toBe(false);

    // Give the client the wrong MAC address again. This simulates the old node, which answers ARP requests until it
    // removes the VIP.
    setStaleMac();
    expect(runVipAgent(host, 'monitor', parameters).status).toBe(success);
    expect(existsSync(migrationMarkerFile)).toBe(true);
    const monitor = () => runVipAgent(host, 'monitor', { ...parameters, CRM_meta_interval: '10000' }).status;
    expect(monitor()).toBe(success);
    await expect.poll(readNeighbourEntry).toContain(getEth0MacAddress(host));
    expect(existsSync(migrationMarkerFile)).toBe(false);

    const last = findGratuitousArpProcess(host)?.pid;
    expect(monitor()).toBe(success);
    expect(findGratuitousArpProcess(host)?.pid).toBe(last);
    expect(runVipAgent(host, 'stop', parameters).status).toBe(success);
    expect(listHostAddresses(host)).toEqual(before);
  });

  it('does not announce the VIPs on the new node until the last route has been added', async () => {
    const host = await createTestHost();
    const { known: readNeighbourEntry } = await createClientWithStaleMac(host, '192.0.2.10');
    runVipAgent(host, 'migrate_from', { ...list, arp_count: '1', arp_after: 'last' });
    // Wait until the announcing process has polled for the route many times. If it did not wait for the route, it would
    // send its one announcement and exit.
    const countPolls = () => countSleeps(findGratuitousArpProcess(host)?.pid ?? '');
    await expect.poll(countPolls).toBeGreaterThan(50);
    expect(readNeighbourEntry()).toContain(wrongMac);
    host.runAgent('ip-route', 'migrate_from', 'last', { destination: '203.0.113.0/24', options: 'dev eth0' });
    await expect.poll(readNeighbourEntry).toContain(getEth0MacAddress(host));
  });

  it('adds a VIP at a later monitor if the kernel refused it at first', async () => {
    const host = await createTestHost();
    const setDisableIpv6 = (value: number) =>
      host.run(['sh', '-c', `echo ${value} >/proc/sys/net/ipv6/conf/eth1/disable_ipv6`]);
    const monitor = () => runVipAgent(host, 'monitor', { ...list, CRM_meta_interval: '10000' });
    setDisableIpv6(1);
    expect(runVipAgent(host, 'migrate_from', list).log).toContain('could not add');
    expect(monitor()).toMatchObject({ status: success, log: '' });
    setDisableIpv6(0);
    expect(monitor().status).toBe(success);
    expect(listTestVips(host)).toContain('2001:db8:9::1/64');
  });

  it('stops the announcements of the old node, which keeps the VIPs until its stop', async () => {
    const host = await createTestHost();
    const before = listHostAddresses(host);
    const parameters = { ...list, arp_count: '1000' };
    runVipAgent(host, 'start', parameters);
    const held = listHostAddresses(host);
    const announcer = findGratuitousArpProcess(host);
    expect(announcer?.runs()).toBe(true);
    expect(runVipAgent(host, 'migrate_to', parameters)).toMatchObject({ status: success, log: '' });
    await expect.poll(() => announcer?.runs()).toBe(false);
    expect(findGratuitousArpProcess(host)).toBeUndefined();
    expect(listHostAddresses(host)).toEqual(held);
    expect(runVipAgent(host, 'monitor', parameters).status).toBe(success);
    expect(runVipAgent(host, 'stop', parameters).status).toBe(success);
    expect(listHostAddresses(host)).toEqual(before);
    expect(runVipAgent(host, 'monitor', parameters).status).toBe(notRunning);
  });
});

describe.skipIf(!canUseNetworkNamespaces)('a VIP that `ip address del` fails to delete', () => {
  /**
   * Runs the stop action of the vip agent with a wrapper around `ip` that rejects some `ip address` subcommands.
   * `rejectedCommands` is a regular expression, such as `del|change`.
   */
  function stopVipWithFailingIpCommand(
    host: RoutingHost,
    refused: string,
    parameters: Readonly<Record<string, string>>,
  ) {
    const bin = join(host.folder, 'bin');
    mkdirSync(bin);
    const real = host.run(['sh', '-c', 'command -v ip']).output.trim();
    const text = `#!/bin/sh
case "$*" in *-batch*) ;; *) exec ${real} "$@" ;; esac
sed -E '/^address (${refused}) /{ s/.*/RTNETLINK answers: Operation not permitted/; w /dev/stderr
d; }' | ${real} "$@"
`;
    writeFileSync(join(bin, 'ip'), text, { mode: 0o755 });
    return host.runAgent('vip', 'stop', 'ip-VI_1', parameters, { PATH: `${bin}:${process.env['PATH']}` });
  }

  it.each([
    { ip: '198.51.100.1/24 198.51.100.2/24%eth0:web 2001:db8:9::1/64', nic: 'eth0', nodad: 'true' },
    { ip: '198.51.100.1', peer: '198.51.100.9', cidr_netmask: '32', nic: 'eth0' },
  ])('is still removed by the stop of ocf:kp2pcm:vip: %j', async (parameters) => {
    const host = await createTestHost();
    const before = listHostAddresses(host);
    expect(runVipAgent(host, 'start', parameters).status).toBe(success);
    expect(listHostAddresses(host)).not.toEqual(before);
    expect(stopVipWithFailingIpCommand(host, 'del', parameters)).toMatchObject({ status: success, log: '' });
    expect(listHostAddresses(host)).toEqual(before);
  });

  it('makes the stop fail if it cannot be removed in another way', async () => {
    const host = await createTestHost();
    const parameters = { ip: '198.51.100.1/24', nic: 'eth0' };
    runVipAgent(host, 'start', parameters);
    expect(stopVipWithFailingIpCommand(host, 'del|change', parameters)).toMatchObject({
      status: failed,
      log: expect.stringMatching(/could not remove the VIPs: .*198\.51\.100\.1\/24.*not permitted/),
    });
    expect(listTestVips(host)).toEqual(['198.51.100.1/24']);
  });
});
