import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import {
  listSetupVips,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { withLog } from '../harness/script-log.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

const setup: Setup = {
  instances: [
    { name: 'VI_WEB', routerId: 51, addresses: ['192.0.2.50/24'], priorities: { lb1: 150, lb2: 100 } },
  ],
};
/** The usual pair: lb1 has state MASTER, and lb2 has state BACKUP. */
const setupOfNode = (node: string): Setup => ({
  instances: setup.instances.map((instance) => ({
    ...instance,
    lines: node === 'lb1' ? ['state MASTER'] : [],
  })),
});
const storedScripts = '/var/lib/kp2pcm/cluster/scripts';

describe.skipIf(!canRunClusterTests())('kp2pcm keepalived.conf > migrate.sh', () => {
  const workplace = useTemporaryDirectory();
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, ['lb1', 'lb2']);
    await startKeepalived(cluster, setupOfNode);
  });
  afterAll(() => cluster?.destroy());

  async function runExpectingSuccess(node: string, command: string): Promise<string> {
    const { status, stdout } = await cluster.tryRun(node, `${command} 2>&1`);
    expect(status, stdout).toBe(0);
    return stdout;
  }

  async function runExpectingNoPingLoss(node: string, command: string): Promise<string> {
    let output = '';
    const pingResults = await pingDuring(cluster, command, listSetupVips(setup), async () => {
      output = await runExpectingSuccess(node, command);
    });
    expect(pingResults.map(summarizePings)).toEqual([buildNoLossSummary('192.0.2.50', 'lb1')]);
    return output;
  }

  async function translateFileOf(node: string): Promise<void> {
    workplace.write({ 'keepalived.conf': renderKeepalivedConf(setupOfNode, node) });
    const { stdout: script } = await workplace.kp2pcm(['keepalived.conf']);
    await cluster.writeFile('lb2', '/root/one/migrate.sh', script);
  }

  it('refuses a plan whose peer has another priority than the file implies', async () => {
    workplace.write({
      'keepalived.conf': renderKeepalivedConf(setupOfNode, 'lb2').replace('BACKUP', 'MASTER'),
    });
    await cluster.writeFile(
      'lb2',
      '/root/one/migrate.sh',
      (await workplace.kp2pcm(['keepalived.conf'])).stdout,
    );
    const { status, stdout } = await cluster.tryRun('lb2', 'bash /root/one/migrate.sh --yes --peer lb1 2>&1');
    expect(status, stdout).toBe(1);
    expect(stdout).toMatch(
      /lb1: keepalived.conf differs.*\n.* priority 150 \(preempt\), but the plan assumes priority 1 to 99 /,
    );
    expect(stdout).toContain('Nothing has been changed.');
  });

  it('migrates with the file of the MASTER without an edit, and its rollback.sh needs no other file', async () => {
    await translateFileOf('lb1');
    await cluster.writeFile('lb2', '/root/password', 'password\n', '600');

    const migrate = 'bash /root/one/migrate.sh --yes';
    const output = await runExpectingNoPingLoss(
      'lb2',
      withLog(`${migrate} --peer lb1 --password-file /root/password`),
    );
    // This is the last line before the log.
    expect(output).toMatch(/^Done\.\n.* Running migrate\.sh /m);
    expect(output).not.toMatch(/ \+ .*pcs.* --force(?! transition-delay=100ms$)/m);
    expect(await cluster.run('lb2', 'ls /root/one')).toBe('migrate.sh\nrollback.sh\n');
    expect(await cluster.run('lb1', 'grep cluster_name /etc/corosync/corosync.conf')).toMatch(/ lb1-lb2$/m);
    await cluster.runOnAll('test ! -e /usr/lib/ocf/resource.d/kp2pcm');

    expect(await runExpectingSuccess('lb1', `bash ${storedScripts}/check.sh --brief`)).toMatch(/^OK - /);
    // Run migrate.sh a second time. It no longer needs --peer, and it must leave the VIP where it is.
    expect(await runExpectingNoPingLoss('lb2', migrate)).toContain(
      'stay where they are, without downtime: 192.0.2.50',
    );

    // Copy rollback.sh alone into an empty directory on the other node, to check that it needs no file next to it.
    await cluster.writeFile(
      'lb1',
      '/root/alone/rollback.sh',
      await cluster.run('lb2', 'cat /root/one/rollback.sh'),
    );
    await cluster.run('lb2', 'rm -r /root/one');
    const rollbackOutput = await runExpectingNoPingLoss('lb1', 'bash /root/alone/rollback.sh --yes');
    expect(rollbackOutput).toMatch(/\nKeepalived holds the VIPs\.\n$/);
    for (const node of cluster.nodes) {
      const { stdout } = await cluster.tryRun(node, 'systemctl is-active keepalived pacemaker');
      expect(stdout).toBe('active\ninactive\n');
    }
  });
});
