import { describe, expect, it } from 'vitest';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import type { EventRow } from '../prove/event-row.ts';
import { measureTopology, topologies } from '../prove/shapes.ts';
import { runSoakTest } from '../prove/soak.ts';
import { measureRollingUpgrade } from '../prove/upgrade.ts';

/** Boots a new test cluster with `count` nodes, passes it to `run`, and shuts it down afterwards. */
async function withNewCluster<T>(count: number, run: (cluster: LiveCluster) => Promise<T>): Promise<T> {
  const nodes = Array.from({ length: count }, (_, index) => `lb${index + 1}`);
  const cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
  try {
    return await run(cluster);
  } finally {
    await cluster.destroy();
  }
}

const getLossCountsOfEvents = (rows: readonly EventRow[], event: RegExp) =>
  rows.filter((row) => event.test(row.event)).map(({ lost }) => lost);

/**
 * Returns the rows of events during which two nodes answered for the same VIP. Events that match `moving` move a VIP,
 * so up to one second is allowed for them.
 */
const findSplitBrainRows = (rows: readonly EventRow[], moving: RegExp) =>
  rows.filter(({ event, twoOwnersMs }) => twoOwnersMs > (moving.test(event) ? 1000 : 0));

describe.skipIf(!canRunClusterTests())('after the migration,', () => {
  it.each(Object.entries(topologies))(
    'the topology %s loses no ping in a failback or while the scripts run, and has no split brain',
    async (name, { nodes }) => {
      const rows = await withNewCluster(nodes.length, (cluster) => measureTopology(cluster, name));
      expect(getLossCountsOfEvents(rows, /\.sh$|the node returns/)).toEqual([0, 0, 0]);
      expect(findSplitBrainRows(rows, /the node returns/)).toEqual([]);
    },
  );

  it('the VIPs are where Keepalived would have them after random events', async () => {
    expect(await withNewCluster(3, (cluster) => runSoakTest(cluster, (events) => events >= 8))).toEqual([]);
  });

  it('a rolling upgrade from Debian 12 to 13 causes no split brain', async () => {
    const rows = await withNewCluster(3, (cluster) => measureRollingUpgrade(cluster));
    expect(findSplitBrainRows(rows, /^lb1 gets/)).toEqual([]);
  });
});
