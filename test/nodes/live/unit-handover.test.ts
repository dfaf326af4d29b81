import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, generateOutputFiles } from '../harness/bundle.ts';
import { startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { countHttpRequestsDuring } from '../harness/web-servers.ts';
import { printLine } from '../prove/watch.ts';
import { setup } from './setups/setup-with-cloned-service.ts';

const nodes = ['lb1', 'lb2'];
const vip = '192.0.2.50';
let cluster: LiveCluster;

const readOnBoth = (property: string): Promise<string[]> =>
  Promise.all(
    nodes.map(async (node) =>
      (await cluster.run(node, `systemctl show --value -p ${property} nginx`)).trim(),
    ),
  );

/** Runs commands on lb1, and expects that no request fails and that nginx is not restarted. */
async function runUnnoticed(commands: string): Promise<void> {
  const processes = await readOnBoth('MainPID');
  const [requests] = await countHttpRequestsDuring(cluster, vip, [80], () => cluster.run('lb1', commands));
  printLine(`${commands.split('\n')[0]}: ${requests?.failed} of ${requests?.sent} requests failed`);
  expect([requests?.failed, await readOnBoth('MainPID')]).toEqual([0, processes]);
}

const migrate = (): Promise<void> =>
  runUnnoticed('bash /root/new/migrate.sh --yes --password-file /root/new/password');
const rollBack = (options = ''): Promise<void> =>
  runUnnoticed(`bash /var/lib/kp2pcm/cluster/scripts/rollback.sh --yes ${options}`);

describe.skipIf(!canRunClusterTests())(
  'nginx, which takes 7 s to stop and starts at boot only on lb1,',
  () => {
    beforeAll(async () => {
      cluster = await LiveCluster.boot(`unit-handover-${process.pid}`, nodes);
      const slowStop = '[Service]\nExecStop=/bin/sleep 7\nTimeoutStopSec=20\n';
      for (const node of nodes)
        await cluster.writeFile(node, '/etc/systemd/system/nginx.service.d/slow.conf', slowStop);
      await cluster.runOnAll('systemctl daemon-reload; systemctl start nginx');
      await cluster.run('lb1', 'systemctl enable nginx');
      await startKeepalived(cluster, setup);
      const files = generateOutputFiles(setup, nodes, { manageServices: true });
      await copyOutputToNode(cluster, 'lb1', files, '/root/new');
    });
    afterAll(() => cluster?.destroy());

    it('keeps running while migrate.sh disables it', async () => {
      await migrate();
      expect(await readOnBoth('UnitFileState')).toEqual(['disabled', 'disabled']);
      expect(await readOnBoth('Before')).toEqual(Array(2).fill(expect.stringContaining('pacemaker.service')));
    });

    it('then stops after the VIP has left, and without a failed action', async () => {
      const [requests] = await countHttpRequestsDuring(cluster, vip, [80], async () => {
        await cluster.run('lb1', 'pcs node standby lb1 --wait=60; pcs node unstandby lb1 --wait=60');
        await waitForVipOnNode(cluster, vip, 'lb1');
      });
      printLine(`standby and failback: requests failed for ${requests?.longestGapMs} ms`);
      expect(requests?.longestGapMs).toBeLessThan(1000);
      expect(await cluster.run('lb1', 'crm_mon --output-as=xml')).not.toContain('<failure ');
    });

    it('is enabled by the rollback only where it was enabled before', async () => {
      await rollBack();
      expect(await readOnBoth('UnitFileState')).toEqual(['enabled', 'disabled']);
      expect((await readOnBoth('DropInPaths')).join()).not.toMatch(/pacemaker|kp2pcm/);
    });

    it('gets the state that it had before the second migration back, not that of the first', async () => {
      await cluster.run('lb1', 'systemctl disable nginx');
      await cluster.run('lb2', 'systemctl enable nginx');
      await migrate();
      await rollBack('--destroy-cluster');
      expect(await readOnBoth('UnitFileState')).toEqual(['disabled', 'enabled']);
    });
  },
);
