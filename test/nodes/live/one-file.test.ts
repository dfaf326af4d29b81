import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { useWorkplace } from '../../cli/cli-run.ts';
import { addressesOf, keepalivedConf, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { requireCluster } from '../harness/require-cluster.ts';
import { summaryOf, untouched, watched } from '../harness/watched.ts';

const setup: Setup = {
  instances: [
    { name: 'VI_WEB', routerId: 51, addresses: ['192.0.2.50/24'], priorities: { lb1: 150, lb2: 100 } },
  ],
};
const storedScripts = '/var/lib/kp2pcm/cluster/scripts';

describe.skipIf(!requireCluster())('kp2pcm keepalived.conf > migrate.sh', () => {
  const workplace = useWorkplace();
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, ['lb1', 'lb2']);
    await startKeepalived(cluster, setup);
  });
  afterAll(() => cluster?.down());

  async function runScript(node: string, command: string): Promise<string> {
    const { status, stdout } = await cluster.attempt(node, `${command} 2>&1`);
    expect(status, stdout).toBe(0);
    return stdout;
  }

  async function runWithoutLoss(node: string, command: string): Promise<string> {
    let output = '';
    const seen = await watched(cluster, command, addressesOf(setup), async () => {
      output = await runScript(node, command);
    });
    expect(seen.map(summaryOf)).toEqual([untouched('192.0.2.50', 'lb1')]);
    return output;
  }

  it('migrates from the file of the BACKUP without an edit, and its rollback.sh works alone', async () => {
    workplace.write({ 'keepalived.conf': keepalivedConf(setup, 'lb2') });
    const { stdout: script } = await workplace.kp2pcm(['keepalived.conf']);
    await cluster.write('lb2', '/root/one/migrate.sh', script);
    await cluster.write('lb2', '/root/password', 'password\n', '600');

    const migrate = 'bash /root/one/migrate.sh --yes';
    const output = await runWithoutLoss('lb2', `${migrate} --peer lb1 --password-file /root/password`);
    expect(output).toMatch(/^Done\.\n$/m);
    expect(output).not.toMatch(/^\+ .*pcs.* --force/m);
    expect(await cluster.run('lb2', 'ls /root/one')).toBe('migrate.sh\nrollback.sh\n');
    expect(await cluster.run('lb1', 'grep cluster_name /etc/corosync/corosync.conf')).toMatch(/ lb1-lb2$/m);
    await cluster.runOnAll('test ! -e /usr/lib/ocf/resource.d/kp2pcm');

    expect(await runScript('lb1', `bash ${storedScripts}/check.sh --brief`)).toMatch(/^OK - /);
    // Run migrate.sh a second time. It no longer needs --peer, and it must leave the VIP where it is.
    expect(await runWithoutLoss('lb2', migrate)).toContain(
      'stay where they are, without downtime: 192.0.2.50',
    );

    // Copy rollback.sh alone into an empty directory on the other node, to check that it needs no file next to it.
    await cluster.write(
      'lb1',
      '/root/alone/rollback.sh',
      await cluster.run('lb2', 'cat /root/one/rollback.sh'),
    );
    await cluster.run('lb2', 'rm -r /root/one');
    const rolledBack = await runWithoutLoss('lb1', 'bash /root/alone/rollback.sh --yes');
    expect(rolledBack).toMatch(/\nKeepalived holds the VIPs\.\n$/);
    for (const node of cluster.nodes) {
      const { stdout } = await cluster.attempt(node, 'systemctl is-active keepalived pacemaker');
      expect(stdout).toBe('active\ninactive\n');
    }
  });
});
