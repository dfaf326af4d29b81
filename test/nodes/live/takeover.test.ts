import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import {
  copyOutputToNode,
  generateOutputFiles,
  requireExitStatus,
  runScript,
  runScriptOrThrow,
} from '../harness/bundle.ts';
import {
  buildConfigBlock,
  renderKeepalivedConf,
  type Setup,
  type Setups,
  waitForVipsOnPreferredNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

const [vip, ipv6Vip] = ['192.0.2.50', '2001:db8:77::50'];
const priorities = { lb1: 150, lb2: 100 };

/** No mail server listens, so the alert logs each mail that it tries to send. */
const buildSetup = (globals: readonly string[] = [], lines: readonly string[] = []): Setup => ({
  lines: buildConfigBlock(
    'global_defs',
    ...buildConfigBlock('notification_email', 'admin@example.com'),
    'smtp_server 127.0.0.1',
    ...globals,
  ),
  instances: [
    { name: 'WEB', routerId: 51, addresses: [`${vip}/24`], priorities, lines: ['smtp_alert', ...lines] },
    { name: 'WEB6', routerId: 52, addresses: [`${ipv6Vip}/64`], priorities },
  ],
});
const [open, strict] = [buildSetup(), buildSetup(['vrrp_strict'])];

describe.skipIf(!canRunClusterTests())('on nodes that differ from what the plan assumes,', () => {
  const standard: TranslateOptions = { agents: 'standard' };
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`takeover-${process.pid}`, ['lb1', 'lb2']);
  });
  afterAll(() => cluster?.destroy());

  async function writeConfigurations(setup: Setups): Promise<void> {
    for (const node of cluster.nodes)
      await cluster.writeFile(node, '/etc/keepalived/keepalived.conf', renderKeepalivedConf(setup, node));
  }

  async function restartKeepalived(setup: Setups): Promise<void> {
    await writeConfigurations(setup);
    await cluster.runOnAll('systemctl --quiet enable keepalived; systemctl restart keepalived');
  }

  const uploadScripts = (setup: Setups) =>
    copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes, standard));

  const runPreflight = () => runScript(cluster, 'lb1', 'migrate.sh', '--step preflight');
  const doesVipAnswer = async () => (await cluster.tryRun('client', `ping -c 1 -W 2 ${vip}`)).status === 0;
  const listMails = () => cluster.run('lb1', 'journalctl --quiet -t kp2pcm-mail');

  /**
   * Runs an action while a client pings the IPv6 VIP, and forgets its MAC address before each ping. Returns the number
   * of lost pings. A ping waits long enough for one repeated neighbour solicitation.
   */
  async function countPingsLostByNewClients(action: () => Promise<unknown>): Promise<number> {
    await cluster.run('client', 'touch /run/new-clients');
    const pings = cluster.run(
      'client',
      `while [[ -e /run/new-clients ]]; do
        ip -6 neigh flush to ${ipv6Vip}
        if ping -c 1 -W 1.5 ${ipv6Vip} >/dev/null; then echo answered; else echo lost; fi
        sleep 0.2
      done`,
    );
    await action().finally(() => cluster.run('client', 'rm /run/new-clients'));
    expect(await pings).toContain('answered');
    return (await pings).split('lost').length - 1;
  }

  const readIpv6Settings = () =>
    cluster.run(
      'lb1',
      'cd /proc/sys/net/ipv6; grep . conf/*/{forwarding,accept_ra,proxy_ndp} neigh/eth0/proxy_delay; ip -6 neigh show proxy',
    );

  it('migrate.sh stops with advice if Keepalived has a split brain, and rollback.sh still succeeds', async () => {
    const split = (node: string) =>
      buildSetup([], buildConfigBlock('authentication', 'auth_type PASS', `auth_pass ${node}`));
    await restartKeepalived(split);
    await waitUntil('both nodes are MASTER', 60, async () => {
      const found = await cluster.mapAddressesToNodes();
      return found.get(vip)?.length === 2 && found.get(ipv6Vip)?.length === 1;
    });
    await uploadScripts(split);
    expect(requireExitStatus(1, await runPreflight())).toMatch(
      /split brain.* stop keepalived.service on lb2/,
    );
    expect(await runScriptOrThrow(cluster, 'lb1', 'rollback.sh')).toMatch(
      /\nKeepalived holds the VIPs, but has 192.0.2.50 on several nodes\.\n$/,
    );
  });

  it('migrate.sh stops if a VIP answers in spite of vrrp_strict', async () => {
    await restartKeepalived(strict);
    await waitForVipsOnPreferredNodes(cluster, strict);
    await uploadScripts(strict);
    expect(await doesVipAnswer()).toBe(false);
    requireExitStatus(0, await runPreflight());

    await cluster.run('lb1', 'nft list ruleset >/root/rules; nft flush ruleset');
    expect(await doesVipAnswer()).toBe(true);
    expect(requireExitStatus(1, await runPreflight())).toContain(
      `does so now: ${vip} on lb1, ${ipv6Vip} on lb1.`,
    );
    await cluster.run('lb1', 'nft -f /root/rules');
  });

  it('migrate.sh stops if keepalived.conf has changed since the translation', async () => {
    await uploadScripts(open);
    expect(requireExitStatus(1, await runPreflight())).toMatch(/:\d+ has: global_defs > vrrp_strict$/m);
  });

  it('migrate.sh removes the drop rules that Keepalived leaves behind, and sends no mail at the cutover', async () => {
    await writeConfigurations(open);
    expect(await runScriptOrThrow(cluster, 'lb1', 'migrate.sh')).toContain(
      `lb1 drops all packets to ${vip} now`,
    );
    expect(await doesVipAnswer()).toBe(true);
    expect(await listMails()).toBe('');
    await cluster.run('lb1', 'crm_resource --restart --resource WEB');
    await waitUntil('a real start sends mail', 30, async () => (await listMails()).includes('MASTER state'));
  });

  it('migrate.sh refuses an update that adds vrrp_strict', async () => {
    await uploadScripts(strict);
    expect(requireExitStatus(1, await runScript(cluster, 'lb1', 'migrate.sh'))).toContain('--accept-drops');
    expect(await doesVipAnswer()).toBe(true);
  });

  it('rollback.sh stops if keepalived.conf now has vrrp_strict', async () => {
    await uploadScripts(open);
    await writeConfigurations(strict);
    const unconfirmed = 'KP_WORK_DIR=/var/lib/kp2pcm/live bash /root/migration/rollback.sh 2>&1';
    expect(requireExitStatus(1, await cluster.tryRun('lb1', unconfirmed))).toMatch(
      /on lb1 has vrrp_strict.* drops all packets[\s\S]*Nothing has been changed/,
    );
    await writeConfigurations(open);
  });

  it('new IPv6 clients get answers during a rollback, and the IPv6 settings are restored', async () => {
    const settings = await readIpv6Settings();
    const rollBack = () => runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--destroy-cluster');
    expect(await countPingsLostByNewClients(rollBack)).toBe(0);
    expect(await readIpv6Settings()).toBe(settings);
  });
});
