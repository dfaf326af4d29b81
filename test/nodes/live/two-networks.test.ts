import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { requireExitStatus } from '../harness/bundle.ts';
import {
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
  waitForVipsOnNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

const vip = '192.0.2.50';
const setup = (node: string): Setup => ({
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${vip}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: node === 'lb1' ? ['state MASTER'] : [],
    },
  ],
});
const banner = 'Authorised users only';
const migrate = 'migrate.sh --yes --peer lb2 --password-file password';
const findYaml = (output: string) => /^nodes:\n(?: {2}.*\n)+/m.exec(output)?.[0] ?? '';

describe.skipIf(!canRunClusterTests())('a pair whose node names belong to a management network', () => {
  const workplace = useTemporaryDirectory();
  let cluster: LiveCluster;
  let printedYaml = '';

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, ['lb1', 'lb2']);
    await cluster.runNetworkScript(`ip link add management up type bridge
      for number in 1 2; do
        plug management lb$number eth1
        ip -n lb$number address add 198.51.100.$number/24 dev eth1 valid_lft 86400 preferred_lft 86400
      done`);
    await cluster.runOnAll(`sed -i 's/^192.0.2./198.51.100./' /etc/hosts
      echo ${banner} >/etc/banner; echo 'Banner /etc/banner' >/etc/ssh/sshd_config.d/banner.conf; systemctl reload ssh`);
    await cluster.writeFile('lb1', '/root/password', 'password\n', '600');
    await startKeepalived(cluster, setup);
  });
  afterAll(() => cluster?.destroy());

  async function translate(yaml: string): Promise<void> {
    workplace.write({ 'keepalived.conf': renderKeepalivedConf(setup, 'lb1'), 'kp2pcm.yaml': yaml });
    const { stdout, stderr } = await workplace.kp2pcm(['keepalived.conf']);
    expect(stdout, stderr).not.toBe('');
    await cluster.writeFile('lb1', '/root/migrate.sh', stdout);
  }

  async function runScript(status: number, words: string): Promise<string> {
    const result = await cluster.tryRun('lb1', `cd /root; bash ${words} 2>&1`);
    process.stdout.write(result.stdout);
    expect(result.stdout).not.toContain(banner);
    return requireExitStatus(status, result);
  }

  const listLinkTimeouts = async () =>
    (await cluster.run('lb2', 'cat /etc/corosync/corosync.conf')).match(/(?<=knet_ping_timeout: )\d+/g);

  async function expectHarmlessFailureOfManagement(): Promise<void> {
    const pings = await pingDuring(cluster, 'no management network', [vip], async () => {
      await cluster.runNetworkScript('ip link set management down');
      await pause(15_000);
    });
    const holders = await cluster.findNodesWithAddress(vip);
    await cluster.runNetworkScript('ip link set management up');
    await waitUntil('ssh works', 30, async () => (await cluster.tryRun('lb1', 'ssh lb2 true')).status === 0);
    expect([holders, pings.map(summarizePings)]).toEqual([['lb1'], [buildNoLossSummary(vip, 'lb1')]]);
  }

  it('stops migrate.sh, which hides the banner but no error of ssh', async () => {
    await translate('{}');
    const output = await runScript(1, migrate);
    printedYaml = findYaml(output);
    expect(printedYaml).toMatch(/node1.*"192.0.2.1".*\n.*node2.*"192.0.2.2"/);
    expect(output.match(/DHCP lease/g)).toHaveLength(1);

    await cluster.run('lb1', 'rm -f /run/kp2pcm-ssh-*');
    await cluster.run('lb2', 'mv /root/.ssh /root/away');
    const refused = await runScript(1, migrate);
    await cluster.run('lb2', 'mv /root/away /root/.ssh');
    expect(refused).toContain('Permission denied');
  });

  it('does not need that network after a migration with the printed addresses', async () => {
    await translate(printedYaml);
    expect(await runScript(0, migrate)).not.toMatch(/than VRRP|DHCP/);
    await expectHarmlessFailureOfManagement();
    await runScript(0, 'rollback.sh --yes --destroy-cluster');
  });

  it('is migrated with its risks accepted, and an update prints a command that makes it independent', async () => {
    await translate('{}');
    await runScript(0, `${migrate} --accept-risk KP771 --accept-risk KP778`);
    const [command = 'false'] = /sed -i .* pcs cluster link add .*/.exec(await runScript(0, migrate)) ?? [];
    await cluster.run('lb1', command);
    expect(await listLinkTimeouts()).toEqual(['650', '650']);
    // A new token rewrites the timers, which must fit two links although the plan has one.
    await translate('cluster: { token: 2s }');
    expect(await runScript(0, migrate)).not.toContain('than VRRP');
    expect(await listLinkTimeouts()).toEqual(['1000', '1000']);
    await runScript(0, '/var/lib/kp2pcm/cluster/scripts/check.sh --brief');
    await expectHarmlessFailureOfManagement();
  });

  // Corosync still reaches the node on the management network.
  it('moves the VIP off a node that is cut off but keeps its carrier, once the plan has both links', async () => {
    const links = [1, 2].map((at) => `node${at}: { addresses: [198.51.100.${at}, 192.0.2.${at}] }`);
    await translate(`cluster: { token: 2s }\nnodes: { ${links.join(', ')} }`);
    expect(await runScript(0, migrate)).not.toContain('lacks a Corosync link');
    const [pings] = await pingDuring(cluster, 'a cut of the active node', [vip], async () => {
      await pause(2000);
      await cluster.runNetworkScript('ip link set port-lb1 nomaster');
      await waitForVipsOnNodes(cluster, new Map([[vip, 'lb2']]));
      await pause(3000);
    });
    expect(pings?.changes.map(([, node]) => node)).toEqual(['lb1', 'lb2']);
    expect(pings?.longestGapMs).toBeLessThan(10_000);
    const { stdout } = await cluster.tryRun('lb2', 'bash /var/lib/kp2pcm/cluster/scripts/check.sh');
    expect(stdout).toContain('lb1 is cut off from the network on eth0');
    await cluster.runNetworkScript('ip link set port-lb1 master segment');
    await waitForVipsOnNodes(cluster, new Map([[vip, 'lb1']]));
  });
});
