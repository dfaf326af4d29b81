import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LiveCluster, waitUntil } from '../../../src/cli/nodes/live-cluster.ts';
import { readCompanion } from '../../../src/companion/companion.ts';
import { copyOutputToNode, generateOutputFiles, runScript, runScriptOrThrow } from '../harness/bundle.ts';
import { makeEmptyCluster } from '../harness/empty-cluster.ts';
import { type Setup, startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

const nodes = ['lb1', 'lb2'];
const address = '192.0.2.50';
const setup: Setup = {
  instances: [
    {
      name: 'VI_REDIS',
      routerId: 51,
      addresses: [`${address}/24`],
      priorities: { lb1: 150, lb2: 100 },
    },
  ],
};
const companion = readCompanion('instances: { VI_REDIS: { follows: redis-clone } }', 'kp2pcm.yaml').value;

describe.skipIf(!canRunClusterTests())('a VIP that follows the Redis primary', () => {
  let cluster: LiveCluster;

  const isRedisPromotedOn = async (node: string) => {
    const { stdout } = await cluster.tryRun('lb1', 'crm_resource --locate --resource redis-clone');
    return new RegExp(` on: ${node} (?:Promoted|Master)`).test(stdout);
  };
  // Makes Redis the primary on the given node. Does nothing if it is the primary there already, because pcs refuses to
  // move a resource to its current node.
  const promoteRedisOn = async (node: string) => {
    if (await isRedisPromotedOn(node)) return;
    await cluster.run('lb1', `pcs resource move redis-clone ${node} --promoted; crm_resource --wait`);
  };
  /**
   * Writes a Redis key through the VIP. This succeeds only if the VIP is on the primary, because replicas reject
   * writes.
   */
  const writeRedisKeyViaVip = (from: string) =>
    cluster.run(from, `redis-cli -h ${address} set key "$RANDOM"`);
  const expectVipAndPrimaryOn = async (node: string) => {
    expect(await cluster.findNodesWithAddress(address)).toEqual([node]);
    expect(await isRedisPromotedOn(node)).toBe(true);
    expect(await writeRedisKeyViaVip('lb1')).toBe('OK\n');
  };

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    await makeEmptyCluster(cluster, 'totem token=1000 token_coefficient=0');
    await cluster.runOnAll(
      "sed -i 's/^bind .*/bind 0.0.0.0/; s/^protected-mode .*/protected-mode no/' /etc/redis/redis.conf",
    );
    await cluster.run(
      'lb1',
      'pcs resource create redis ocf:heartbeat:redis config=/etc/redis/redis.conf op monitor interval=5s role=Promoted op monitor interval=6s promotable; crm_resource --wait',
    );
    await waitUntil(
      'redis is promoted',
      60,
      async () => (await isRedisPromotedOn('lb1')) || (await isRedisPromotedOn('lb2')),
    );
    await startKeepalived(cluster, setup);
    await waitForVipOnNode(cluster, address, 'lb1');
    await copyOutputToNode(
      cluster,
      'lb1',
      generateOutputFiles(setup, nodes, { ...(companion && { companion }) }),
    );
  });
  afterAll(() => cluster?.destroy());

  it('is not migrated while another node is the primary', async () => {
    await promoteRedisOn('lb2');
    const { status, stdout } = await runScript(cluster, 'lb1', 'migrate.sh');
    expect(stdout).toMatch(/VI_REDIS is on lb1, but redis-clone is promoted on lb2/);
    expect(status).toBe(1);
    await promoteRedisOn('lb1');
  });

  it('stays on the primary through a migration, a switchover, a power cut and a rollback', async () => {
    const migrationPings = await pingDuring(cluster, 'migrate.sh', [address], () =>
      runScriptOrThrow(cluster, 'lb1', 'migrate.sh'),
    );
    expect(migrationPings.map(summarizePings)).toEqual([buildNoLossSummary(address, 'lb1')]);
    await expectVipAndPrimaryOn('lb1');
    await promoteRedisOn('lb2');
    await expectVipAndPrimaryOn('lb2');
    await cluster.powerOff('lb2');
    await waitUntil('lb1 is the primary', 30, () => isRedisPromotedOn('lb1'));
    await waitUntil('the address is there', 30, async () =>
      (await cluster.findNodesWithAddress(address)).includes('lb1'),
    );
    await expectVipAndPrimaryOn('lb1');
    await cluster.powerOn('lb2');
    await waitUntil('lb2 has returned', 60, async () => {
      const { stdout } = await cluster.tryRun('lb1', 'crm_node --partition');
      return stdout.includes('lb2');
    });
    await cluster.run('lb1', 'crm_resource --wait');
    await expectVipAndPrimaryOn('lb1');
    const rollbackPings = await pingDuring(cluster, 'rollback.sh', [address], () =>
      runScriptOrThrow(cluster, 'lb1', 'rollback.sh'),
    );
    expect(rollbackPings.map(summarizePings)).toEqual([buildNoLossSummary(address, 'lb1')]);
    expect(await writeRedisKeyViaVip('lb2')).toBe('OK\n');
  });
});
