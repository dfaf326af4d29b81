import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runsEverything } from '../../all-inputs.ts';
import { runBeforeBoot } from '../harness/boot-network.ts';
import { CompanyWorkstation } from '../harness/company-workstation.ts';
import {
  waitForVipOnNode,
  waitForVipsOnNodes,
  waitForVipsOnPreferredNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { pingDuring } from '../harness/watched.ts';
import { clusterPassword } from '../harness/workstation.ts';
import {
  addresses,
  expectKeepalivedToRunAgain,
  expectNoInterruptionDuring,
  nodes,
  proxyPort,
  setup,
  startWebPair,
  waitForRoutesAndNotifyCalls,
  webVip,
} from './web-pair.ts';

describe.skipIf(!canRunClusterTests())('an active/active pair on company nodes, from a workstation,', () => {
  let cluster: LiveCluster;
  let workstation: CompanyWorkstation;

  const translate = () => workstation.kp2pcm('--manage-services', '-o', 'migration', ...workstation.aliases);
  const expectNoFailedRequestDuring = (label: string, run: () => Promise<unknown>) =>
    expectNoInterruptionDuring(cluster, label, run, undefined, [80, proxyPort]);

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    workstation = await CompanyWorkstation.setUpWithNodes(cluster);
    await startWebPair(cluster);
    await workstation.kp2pcm('collect', ...workstation.logins);
    await translate();
  });
  afterAll(() => {
    workstation?.remove();
    return cluster?.destroy();
  });

  /** Waits until the web VIP is on this node only, and the web server there answers the client. */
  async function waitForWebServerOn(node: string): Promise<void> {
    await waitForVipOnNode(cluster, webVip, node);
    const request = `python3 -c 'import urllib.request as r; r.build_opener(r.ProxyHandler({})).open("http://${webVip}/", timeout=1)'`;
    await waitUntil(
      `the web server answers on ${node}`,
      60,
      async () => (await cluster.tryRun('client', request)).status === 0,
    );
  }

  it('is collected with its script and its facts, and a second run changes nothing', async () => {
    expect(workstation.read('web-2/usr/local/bin/tell.sh')).toBe(
      await cluster.run('lb2', 'cat /usr/local/bin/tell.sh'),
    );
    const plan = JSON.parse(workstation.read('migration/plan.json'));
    expect(plan.nodes).toMatchObject([{ addresses: ['192.0.2.1'] }, { addresses: ['192.0.2.2'] }]);
    expect(await cluster.run('lb1', 'keepalived --version 2>&1')).toContain(`v${plan.release} `);
    const { stderr, sudoPrompts } = await workstation.kp2pcm('collect', ...workstation.logins);
    expect(stderr).toMatch(/^web-1\/: 4 files unchanged.*\nweb-2\/: 4 files unchanged/m);
    expect(sudoPrompts).toBe(1);
  });

  it('stops at the closed firewall before anything is installed, and prints the rules that open it', async () => {
    const stopped = await workstation.tryKp2pcm(['run', 'migration/migrate.sh', '--install']);
    expect(stopped.exitCode).toBe(1);
    expect((await cluster.tryRun('lb1', 'command -v pcs')).stdout).toBe('');
    expect(await workstation.runPrintedFirewallCommands(stopped), stopped.stderr).toBe(2);
  });

  it('is migrated without a lost ping, a failed request or a call of the notify script', async () => {
    const readNotifyCalls = () => Promise.all(nodes.map((node) => cluster.run(node, 'cat /root/told')));
    const callsBefore = await readNotifyCalls();
    await expectNoFailedRequestDuring('migrate.sh', async () => {
      const { stdout, stderr, sudoPrompts } = await workstation.kp2pcm(
        'run',
        'migration/migrate.sh',
        '--install',
      );
      expect(sudoPrompts).toBe(1);
      expect(stdout + stderr).not.toContain(clusterPassword);
    });
    expect(await cluster.run('lb2', 'crm_resource --locate --resource haproxy')).toContain('lb2');
    expect(await readNotifyCalls()).toEqual(callsBefore);
  });

  it.runIf(runsEverything)('passes the drill, with no VIP ever on two nodes', async () => {
    const results = await pingDuring(cluster, 'the drill', addresses, async () => {
      const { stdout } = await workstation.kp2pcm('run', 'migration/check.sh', '--drill');
      expect(stdout).toContain('All checks passed.');
    });
    expect(results.filter(({ twoOwnersMs }) => twoOwnersMs > 0)).toEqual([]);
    await waitForRoutesAndNotifyCalls(cluster, 'lb1', 'lb2');
  });

  it.each(nodes)(
    'is OK for the monitoring on %s, which cannot reach the other node with ssh',
    async (node) => {
      expect(await cluster.run(node, 'bash /var/lib/kp2pcm/cluster/scripts/check.sh --brief')).toMatch(
        /^OK - /,
      );
    },
  );

  it('gets a new VIP from an updated plan, without interrupting the other VIPs', async () => {
    for (const path of workstation.aliases.map((alias) => `${alias}/etc/keepalived/keepalived.conf`))
      workstation.write(
        path,
        workstation.read(path).replace('192.0.2.60/24 dev eth0', '$&\n192.0.2.61/24 dev eth0'),
      );
    await translate();
    await expectNoFailedRequestDuring('the next migrate.sh', async () => {
      const { stdout } = await workstation.kp2pcm('run', 'migration/migrate.sh');
      expect(stdout).toContain('192.0.2.61 is added on lb2');
    });
    expect(await cluster.findNodesWithAddress('192.0.2.61')).toEqual(['lb2']);
  });

  it('is not rolled back while keepalived.conf on the nodes lacks that VIP', async () => {
    const { exitCode, stderr } = await workstation.tryKp2pcm(['run', 'migration/rollback.sh']);
    expect([exitCode, stderr]).toEqual([
      1,
      expect.stringContaining('keepalived.conf on lb2.example.com lacks 192.0.2.61,'),
    ]);
    await cluster.runOnAll(
      "sed -i '/192.0.2.60.24 dev eth0/a 192.0.2.61/24 dev eth0' /etc/keepalived/keepalived.conf",
    );
  });

  it('fails over when a check fails and fails back, with no VIP ever on two nodes', async () => {
    const results = await pingDuring(cluster, 'a check fails', addresses, async () => {
      await cluster.run('lb1', 'touch /root/bad');
      await waitForWebServerOn('lb2');
      await cluster.run('lb1', 'rm /root/bad');
      await waitForWebServerOn('lb1');
      await waitForVipsOnPreferredNodes(cluster, setup);
      await waitForRoutesAndNotifyCalls(cluster, 'lb1', 'lb2');
    });
    expect(results.filter(({ twoOwnersMs }) => twoOwnersMs > 0)).toEqual([]);
  });

  it('fails over while haproxy cannot start, and leaves the unit its own Restart=', async () => {
    // With one start, systemd gives up at once, however slow the machine is.
    await cluster.writeFile(
      'lb1',
      '/run/systemd/system/haproxy.service.d/limit.conf',
      '[Unit]\nStartLimitBurst=1\n',
    );
    await cluster.run(
      'lb1',
      'systemctl daemon-reload; echo nonsense >>/etc/haproxy/haproxy.cfg; systemctl kill --signal=KILL haproxy',
    );
    await waitForWebServerOn('lb2');
    await waitUntil(
      'systemd has given haproxy up',
      30,
      async () => (await cluster.tryRun('lb1', 'systemctl is-failed haproxy')).status === 0,
    );
    // This is the remedy of check.sh. Without it, Pacemaker would try again only after minutes.
    await cluster.run(
      'lb1',
      `sed -i '$d' /etc/haproxy/haproxy.cfg; crm_resource --wait
      rm /run/systemd/system/haproxy.service.d/limit.conf; systemctl daemon-reload
      systemctl reset-failed haproxy; crm_resource --wait --timeout=120; pcs resource refresh haproxy`,
    );
    await waitForWebServerOn('lb1');
    await waitForRoutesAndNotifyCalls(cluster, 'lb1', 'lb2');
    expect(await cluster.run('lb1', 'systemctl show --value -p Restart haproxy')).toBe('always\n');
  });

  it('continues with one node when the other dies, and fails back when it returns with a late address', async () => {
    const results = await pingDuring(cluster, 'power cut', addresses, async () => {
      await cluster.powerOff('lb2');
      await waitForVipsOnNodes(cluster, new Map(addresses.map((address) => [address, 'lb1'])));
    });
    for (const { twoOwnersMs } of results) expect(twoOwnersMs).toBe(0);
    await runBeforeBoot(cluster, 'lb2', 'ip -n lb2 -4 address flush eth0');
    await cluster.powerOn('lb2');
    // The boot is complete. A Pacemaker that ran now would be alone, and take the VIPs.
    expect
      .soft((await cluster.tryRun('lb2', 'systemctl is-active ssh pacemaker')).stdout)
      .toBe('active\ninactive\n');
    await cluster.run('lb2', 'ip address add 192.0.2.2/24 brd + dev eth0');
    await waitForVipsOnPreferredNodes(cluster, setup);
    await waitForRoutesAndNotifyCalls(cluster, 'lb1', 'lb2');
  });

  it('is rolled back without a lost ping or a failed request, and rollback.sh can run a second time', async () => {
    // As on a busy node, Keepalived starts later on lb1 than on lb2.
    await cluster.writeFile(
      'lb1',
      '/run/systemd/system/keepalived.service.d/late.conf',
      '[Service]\nExecStartPre=sleep 1\n',
    );
    await expectNoFailedRequestDuring('rollback.sh', async () => {
      await workstation.kp2pcm('run', 'migration/rollback.sh');
      await workstation.kp2pcm('run', 'migration/rollback.sh', '--destroy-cluster');
    });
    await waitForRoutesAndNotifyCalls(cluster, 'lb1', 'lb2');
    await expectKeepalivedToRunAgain(cluster);
    const unit = 'systemctl is-enabled haproxy; systemctl show --property=Restart haproxy';
    expect(await cluster.run('lb2', unit)).toBe('enabled\nRestart=always\n');
    expect((await workstation.tryKp2pcm(['run', 'migration/check.sh'])).exitCode).toBe(1);
  });

  it('keeps no process, socket, key or password of the workstation', () =>
    workstation.expectNothingLeftBehind());
});
