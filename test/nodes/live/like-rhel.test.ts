import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { startKeepalived } from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { countHttpRequestsDuring } from '../harness/web-servers.ts';
import { imitateSystem, setup, testAdvisedPairOn, vip } from '../other-systems/imitated-system.ts';

describe.skipIf(!canRunClusterTests())(
  'kp2pcm keepalived.conf > migrate.sh on nodes that imitate RHEL',
  () => {
    const workplace = useTemporaryDirectory();
    let cluster: LiveCluster;

    beforeAll(async () => {
      vi.stubEnv('KP2PCM_SUITE', 'bullseye');
      cluster = await LiveCluster.boot(`test-${process.pid}`, ['lb1', 'lb2']);
      await imitateSystem(cluster, () => ['imitate-rhel.sh', 'firewalld']);
      await cluster.runOnAll('firewall-cmd --permanent --zone=internal --add-service=high-availability');
      await cluster.runOnAll('firewall-cmd --reload && systemctl enable --now nginx');
      const instances = setup.instances.map((one) => ({
        ...one,
        lines: ['state MASTER', ...(one.lines ?? [])],
      }));
      await startKeepalived(cluster, (node) => (node === 'lb1' ? { ...setup, instances } : setup));
    });
    afterAll(() => cluster?.destroy());

    async function runWithoutFailedRequest(node: string, command: string): Promise<void> {
      const [requests] = await countHttpRequestsDuring(cluster, vip, [80], async () => {
        const { status, stdout } = await cluster.tryRun(node, `${command} 2>&1`);
        process.stdout.write(stdout);
        expect(status, stdout).toBe(0);
      });
      expect(requests?.sent).toBeGreaterThan(100);
      expect(requests?.failed).toBe(0);
    }

    it('migrates the pair with the sh and the find of RHEL 8', async () => {
      expect(await cluster.run('lb2', '/bin/sh --version; find --version')).toMatch(/ 4\.4\..* 4\.6\.0/s);
      workplace.write({ 'keepalived.conf': await cluster.run('lb1', 'cat /etc/keepalived/keepalived.conf') });
      await cluster.writeFile(
        'lb1',
        '/root/migrate.sh',
        (await workplace.kp2pcm(['keepalived.conf'])).stdout,
      );
      await cluster.writeFile('lb1', '/root/password', 'password\n', '600');
      await runWithoutFailedRequest(
        'lb1',
        'bash /root/migrate.sh --yes --peer lb2 --password-file /root/password',
      );
      expect(await cluster.run('lb2', 'bash /var/lib/kp2pcm/cluster/scripts/check.sh --brief')).toMatch(
        /^OK - /,
      );
    });

    it('is rolled back from the second node', async () => {
      await runWithoutFailedRequest('lb2', 'bash /var/lib/kp2pcm/cluster/scripts/rollback.sh --yes');
      await cluster.runOnAll('systemctl is-active keepalived && ! systemctl is-active pacemaker');
    });
  },
);

describe.skipIf(!canRunClusterTests())('the advised pair on nodes that imitate RHEL', () => {
  testAdvisedPairOn('NetworkManager', (machine) => [
    'imitate-rhel.sh',
    machine === 'lb3' ? 'nftables' : 'firewalld',
  ]);
});
