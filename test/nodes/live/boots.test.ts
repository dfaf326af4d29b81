// KP2PCM_FORM=fast selects the fast profile. KP2PCM_RELEASE=CHECKOUT migrates with another built release.
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import {
  rebootNodes,
  selectNetworkManager,
  startDhcpAndDns,
  stopDhcpAndDns,
} from '../harness/boot-network.ts';
import {
  copyOutputToNode,
  generateOutputFiles,
  nodeOutputDirectory,
  requireExitStatus,
  runScriptInDirectory,
} from '../harness/bundle.ts';
import { startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';
import {
  bootBeforeCarrier,
  otherRelease,
  pair,
  recoverPair,
  setup,
  uploadScripts,
  vip,
  waitUntilPairIsWhole,
} from './booting-pair.ts';

const form = process.env['KP2PCM_FORM'] ?? 'standard';
const options = { agents: form === 'fast' ? 'fast' : 'standard' } as const;
/** A node that is alone would start the VIP well within this time. */
const watchMs = 20_000;

let cluster: LiveCluster;

const migrate = () => runScriptInDirectory(cluster, 'lb1', nodeOutputDirectory, 'migrate.sh');
const check = () => cluster.tryRun('lb1', `bash ${nodeOutputDirectory}/check.sh 2>&1`);

async function expectVipToStayDuring(label: string, run: () => Promise<unknown>): Promise<void> {
  const pings = await pingDuring(cluster, label, [vip], run);
  expect(pings.map(summarizePings)).toEqual([buildNoLossSummary(vip, 'lb1')]);
}

async function answerDhcpLate(): Promise<void> {
  await pause(watchMs);
  expect(await cluster.run('lb2', 'ip -o -4 address show eth0')).toBe('');
  await startDhcpAndDns(cluster);
  await waitUntilPairIsWhole(cluster);
}

function testEvents(): void {
  it('keeps the VIP off a standby that boots with ifupdown before DHCP answers', async () => {
    await stopDhcpAndDns(cluster);
    await selectNetworkManager(cluster, 'lb2', 'ifupdown', { usesDhcp: true });
    await expectVipToStayDuring('late address', async () => {
      await rebootNodes(cluster, ['lb2']);
      await answerDhcpLate();
    });
  });

  it('keeps the VIP off a standby with networkd whose cable returns before DHCP answers', async () => {
    await startDhcpAndDns(cluster);
    await selectNetworkManager(cluster, 'lb2', 'networkd', { usesDhcp: true });
    await rebootNodes(cluster, ['lb2']);
    await waitUntilPairIsWhole(cluster);
    await stopDhcpAndDns(cluster);
    await cluster.setLinkState('lb2', 'down');
    await pause(10_000);
    await expectVipToStayDuring('returning cable', async () => {
      await cluster.setLinkState('lb2', 'up');
      await answerDhcpLate();
    });
  });

  it('keeps the VIP off a standby that boots with another lease', async () => {
    await stopDhcpAndDns(cluster);
    await selectNetworkManager(cluster, 'lb2', 'networkd', { usesDhcp: true });
    await startDhcpAndDns(cluster, 201);
    await expectVipToStayDuring('other lease', async () => {
      await rebootNodes(cluster, ['lb2']);
      const hasStarted = 'ip address | grep -F 192.0.2.202/ && systemctl is-active keepalived pacemaker';
      await waitUntil(
        'lb2 has started',
        90,
        async () => (await cluster.tryRun('lb2', hasStarted)).status === 0,
      );
      await pause(watchMs);
    });
    await stopDhcpAndDns(cluster);
    await selectNetworkManager(cluster, 'lb2', 'NetworkManager');
    await rebootNodes(cluster, ['lb2']);
    await waitUntilPairIsWhole(cluster);
  });

  it('serves the VIP after both nodes have booted before the carrier', () => bootBeforeCarrier(cluster));

  it('moves the VIP away from a node whose connection is down, and back', async () => {
    await cluster.run('lb1', 'nmcli connection down eth0');
    await pause(watchMs);
    expect(await cluster.findNodesWithAddress(vip)).toEqual(['lb2']);
    await cluster.run('lb1', 'nmcli connection up eth0');
    await waitUntilPairIsWhole(cluster);
  });
}

describe.skipIf(!canRunClusterTests())(`a pair with network managers and the ${form} scripts`, () => {
  beforeAll(async () => {
    cluster = await LiveCluster.boot(`boots-${process.pid}`, pair);
    await cluster.runOnAll('systemctl disable pacemaker corosync pcsd');
    await startKeepalived(cluster, setup);
    for (const node of pair) await selectNetworkManager(cluster, node, 'NetworkManager');
    await rebootNodes(cluster, pair);
    await waitUntilPairIsWhole(cluster);
    await uploadScripts(cluster, options, ['--agents', options.agents]);
  });
  afterEach(({ task }) => (task.result?.state === 'fail' ? recoverPair(cluster) : undefined));
  afterAll(() => cluster?.destroy());

  describe.runIf(form === 'standard')('under Keepalived', testEvents);

  it('serves the VIP after a refused cutover and a reboot', async () => {
    const slow = '#!/bin/sh\n[ "$2" != --signal=SIGSTOP ] || sleep 15\nexec /bin/systemctl "$@"\n';
    await cluster.writeFile('lb2', '/usr/local/sbin/systemctl', slow, '755');
    const refused = await migrate();
    await cluster.run('lb2', 'rm /usr/local/sbin/systemctl');
    expect(requireExitStatus(1, refused)).toContain('Keepalived still holds the VIPs');
    await rebootNodes(cluster, pair);
    await waitForVipOnNode(cluster, vip, 'lb1').finally(() =>
      cluster.runOnAll('systemctl enable keepalived'),
    );
  });

  describe('under Pacemaker', () => {
    beforeAll(async () => void requireExitStatus(0, await migrate()));

    testEvents();

    it('keeps an address that was added after the VIP, and announces the VIP although /run is full', async () => {
      const own = '192.0.2.1/24 dev eth0';
      // NetworkManager would restore a deleted address itself, but not its route.
      await cluster.run('lb1', 'systemctl stop NetworkManager');
      await cluster.run(
        'lb1',
        `ip address del ${own}; ip address add ${own}; ip address replace ${vip}/24 dev eth0`,
      );
      await cluster.run(
        'lb2',
        'mount -o remount,size=64M /run; cat /dev/zero >/run/filler || test -s /run/filler',
      );
      // The client sends nothing afterwards, so only an announcement can change its entry.
      await cluster.run('client', `ip neighbour replace ${vip} dev eth0 lladdr 02:00:00:00:00:01 nud stale`);
      await cluster.run('lb1', 'crm_attribute --node lb1 --lifetime reboot --name standby --update on');
      await waitUntil('the client knows that lb2 has the VIP', 30, async () =>
        (await cluster.run('client', `ip neighbour show ${vip}`)).includes('02:00:00:00:00:02'),
      );
      await cluster.run('lb1', 'crm_resource --wait');
      expect(await cluster.findNodesWithAddress(vip)).toEqual(['lb2']);
      expect(await cluster.findNodesWithAddress('192.0.2.1')).toEqual(['lb1']);
      await cluster.run(
        'lb2',
        'rm /run/filler; crm_attribute --node lb1 --lifetime reboot --name standby --delete',
      );
      await waitUntilPairIsWhole(cluster);
    });

    it('lets a node shut down while it waits for its address', async () => {
      await selectNetworkManager(cluster, 'lb2', 'NetworkManager', { hasCarrier: false });
      await rebootNodes(cluster, ['lb2']);
      await selectNetworkManager(cluster, 'lb2', 'NetworkManager');
      // No command of the test may run in the node meanwhile, because systemd would wait 90 s for a foreign process.
      await cluster.run('lb2', 'systemd-run sh -c "sleep 1; systemctl poweroff"');
      const isOff = 'test ! -e "/proc/$(</run/cluster/nodes/lb2/pid)"';
      await waitUntil('lb2 is off', 30, async () => (await cluster.tryRun('client', isOff)).status === 0);
      await rebootNodes(cluster, ['lb2']);
      await waitUntilPairIsWhole(cluster);
    });

    it('gets an empty or outdated drop-in repaired, without downtime', async () => {
      await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, pair, options));
      if (!otherRelease) await cluster.run('lb2', ': >/etc/systemd/system/corosync.service.d/kp2pcm.conf');
      expect(requireExitStatus(1, await check())).toContain('lb2 would not wait for its address');
      await expectVipToStayDuring('update', async () => requireExitStatus(0, await migrate()));
      if (form === 'standard')
        expect(await cluster.run('lb1', 'cibadmin --query')).toContain('iputils_arping');
    });

    it('passes check.sh after the command that it advises for a stopped service', async () => {
      await cluster.run('lb2', 'systemctl stop kp2pcm-own-address');
      const [command = 'false'] =
        /systemctl start kp2pcm[\w.-]+service/.exec(requireExitStatus(1, await check())) ?? [];
      await cluster.run('lb2', command);
      requireExitStatus(0, await check());
    });

    it('is rolled back without downtime, and keeps neither the service nor its files', async () => {
      const rollBack = () => runScriptInDirectory(cluster, 'lb1', nodeOutputDirectory, 'rollback.sh');
      await expectVipToStayDuring('rollback', async () => requireExitStatus(0, await rollBack()));
      const traces = `find /etc /usr/local -name '*kp2pcm*' ! -path '/etc/ssh/*'; systemctl list-units --no-legend 'kp2pcm-own*'`;
      for (const node of pair) expect(await cluster.run(node, traces)).toBe('');
    });
  });
});
