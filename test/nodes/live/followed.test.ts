import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readCompanion } from '../../../src/companion/companion.ts';
import { bundleOf, deliverBundle, mustRun, runScript } from '../harness/bundle.ts';
import { makeEmptyCluster } from '../harness/empty-cluster.ts';
import { type Setup, startKeepalived, waitForHolder } from '../harness/keepalived-nodes.ts';
import { LiveCluster, until } from '../harness/live-cluster.ts';
import { requireCluster } from '../harness/require-cluster.ts';
import { summaryOf, untouched, watched } from '../harness/watched.ts';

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

describe.skipIf(!requireCluster())('an address that follows Redis', () => {
  let cluster: LiveCluster;

  const promotedOn = async (node: string) => {
    const { stdout } = await cluster.attempt('lb1', 'crm_resource --locate --resource redis-clone');
    return new RegExp(` on: ${node} (?:Promoted|Master)`).test(stdout);
  };
  // Makes Redis the primary on the given node. Does nothing if it is the primary there already, because pcs refuses to
  // move a resource to its current node.
  const promote = async (node: string) => {
    if (await promotedOn(node)) return;
    await cluster.run('lb1', `pcs resource move redis-clone ${node} --promoted; crm_resource --wait`);
  };
  /**
   * Writes a Redis key through the VIP. This succeeds only if the VIP is on the primary, because replicas reject
   * writes.
   */
  const write = (from: string) => cluster.run(from, `redis-cli -h ${address} set key "$RANDOM"`);
  const isAt = async (node: string) => {
    expect(await cluster.holders(address)).toEqual([node]);
    expect(await promotedOn(node)).toBe(true);
    expect(await write('lb1')).toBe('OK\n');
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
    await until('redis is promoted', 60, async () => (await promotedOn('lb1')) || (await promotedOn('lb2')));
    await startKeepalived(cluster, setup);
    await waitForHolder(cluster, address, 'lb1');
    await deliverBundle(cluster, 'lb1', bundleOf(setup, nodes, { ...(companion && { companion }) }));
  });
  afterAll(() => cluster?.down());

  it('is not migrated while another node is the primary', async () => {
    await promote('lb2');
    const { status, stdout } = await runScript(cluster, 'lb1', 'migrate.sh');
    expect(stdout).toMatch(/VI_REDIS is on lb1, but redis-clone is promoted on lb2/);
    expect(status).toBe(1);
    await promote('lb1');
  });

  it('is with the primary, there and back', async () => {
    const there = await watched(cluster, 'migrate.sh', [address], () =>
      mustRun(cluster, 'lb1', 'migrate.sh'),
    );
    expect(there.map(summaryOf)).toEqual([untouched(address, 'lb1')]);
    await isAt('lb1');
    await promote('lb2');
    await isAt('lb2');
    await cluster.powerOff('lb2');
    await until('lb1 is the primary', 30, () => promotedOn('lb1'));
    await until('the address is there', 30, async () => (await cluster.holders(address)).includes('lb1'));
    await isAt('lb1');
    await cluster.powerOn('lb2');
    await until('lb2 has returned', 60, async () => {
      const { stdout } = await cluster.attempt('lb1', 'crm_node --partition');
      return stdout.includes('lb2');
    });
    await cluster.run('lb1', 'crm_resource --wait');
    await isAt('lb1');
    const back = await watched(cluster, 'rollback.sh', [address], () =>
      mustRun(cluster, 'lb1', 'rollback.sh'),
    );
    expect(back.map(summaryOf)).toEqual([untouched(address, 'lb1')]);
    expect(await write('lb2')).toBe('OK\n');
  });
});
