import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, generateOutputFiles, runScript, runScriptOrThrow } from '../harness/bundle.ts';
import { makeEmptyCluster } from '../harness/empty-cluster.ts';
import { type Setup, startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

const nodes = ['lb1', 'lb2', 'lb3'];
const address = '192.0.2.50';
const setup: Setup = {
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${address}/24`],
      priorities: { lb1: 150, lb2: 100, lb3: 50 },
    },
  ],
};
const otherAddress = '192.0.2.60';

describe.skipIf(!canRunClusterTests())(
  'in an existing three-node cluster that already runs another VIP,',
  () => {
    let cluster: LiveCluster;

    beforeAll(async () => {
      cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
      await makeEmptyCluster(cluster, 'totem token=1000 token_coefficient=0');
      await cluster.run(
        'lb1',
        `pcs resource create other ocf:heartbeat:IPaddr2 ip=${otherAddress} cidr_netmask=24 nic=eth0 meta resource-stickiness=100
       pcs constraint location other prefers lb2=200
       crm_resource --wait`,
      );
      await waitForVipOnNode(cluster, otherAddress, 'lb2');
      await startKeepalived(cluster, setup);
      await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, nodes));
    });
    afterAll(() => cluster?.destroy());

    const bothVips = [address, otherAddress];
    const expectedSummaries = [buildNoLossSummary(address, 'lb1'), buildNoLossSummary(otherAddress, 'lb2')];

    it('migrate.sh adds its resources, and neither VIP loses a ping', async () => {
      const pingResults = await pingDuring(cluster, 'migrate.sh', bothVips, () =>
        runScriptOrThrow(cluster, 'lb1', 'migrate.sh'),
      );
      expect(pingResults.map(summarizePings)).toEqual(expectedSummaries);
    });

    it('rollback.sh keeps the cluster and the other VIP', async () => {
      const pingResults = await pingDuring(cluster, 'rollback.sh', bothVips, () =>
        runScriptOrThrow(cluster, 'lb1', 'rollback.sh'),
      );
      expect(pingResults.map(summarizePings)).toEqual(expectedSummaries);
      expect(await cluster.run('lb1', 'crm_resource --list-raw')).toBe('other\n');
      expect((await runScript(cluster, 'lb1', 'rollback.sh', '--destroy-cluster')).status).not.toBe(0);
    });

    it('the cutover is refused if a node is unreachable, and rollback.sh --without succeeds', async () => {
      const pingResults = await pingDuring(cluster, 'a lost node', bothVips, async () => {
        await runScriptOrThrow(
          cluster,
          'lb1',
          'migrate.sh',
          '--step preflight,backup,prepare,cluster,configure',
        );
        await cluster.powerOff('lb3');
        const { status, stdout } = await runScript(cluster, 'lb1', 'migrate.sh', '--step cutover');
        expect(status, stdout).not.toBe(0);
        expect(stdout).toContain('lb3');
        const rollbackResult = await runScript(cluster, 'lb1', 'rollback.sh');
        expect(rollbackResult.stdout).toContain('roll back with --without lb3');
        expect(rollbackResult.status).toBe(1);
        await runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--without lb3');
        await cluster.powerOn('lb3');
        // Wait until lb3 has rejoined the cluster. It was off during the rollback, so it gets the new configuration from
        // the other nodes.
        await waitUntil('lb3 has joined', 60, async () => {
          const { stdout: members } = await cluster.tryRun('lb3', 'crm_node --partition');
          return nodes.every((node) => members.includes(node));
        });
      });
      expect(pingResults.map(summarizePings)).toEqual(expectedSummaries);
      expect(await cluster.findNodesWithAddress(address)).toEqual(['lb1']);
      expect(await cluster.run('lb3', 'systemctl is-active keepalived')).toBe('active\n');
    });

    it('a rollback while the cluster is stopped keeps Pacemaker from taking the VIP when it starts again', async () => {
      await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
      await cluster.run('lb1', 'pcs cluster stop --all');
      const { status, stdout } = await runScript(cluster, 'lb1', 'rollback.sh');
      expect(stdout).toContain('The cluster is not running and still has the plan, in maintenance mode');
      expect(status).toBe(1);
      expect(await cluster.findNodesWithAddress(address)).toEqual(['lb1']);
      const pingResults = await pingDuring(cluster, 'a start with the plan', [address], async () => {
        await cluster.run('lb1', 'pcs cluster start --all --wait=60');
        await waitUntil('Pacemaker has seen the address', 60, async () =>
          // Accept both words, because Pacemaker 3 prints "maintenance" where earlier versions print "unmanaged".
          /Started lb1 \((?:unmanaged|maintenance)\)/.test(await cluster.run('lb1', 'crm_mon -1 -r')),
        );
        await runScriptOrThrow(cluster, 'lb1', 'rollback.sh');
      });
      expect(pingResults.map(summarizePings)).toEqual([buildNoLossSummary(address, 'lb1')]);
      expect(await cluster.run('lb1', 'crm_resource --list-raw')).toBe('other\n');
      await waitForVipOnNode(cluster, otherAddress, 'lb2');
    });
  },
);
