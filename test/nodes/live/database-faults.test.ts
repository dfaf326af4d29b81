import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, beforeAll, describe, expect, it, onTestFailed } from 'vitest';
import { waitForRest } from '../data/cluster-rest.ts';
import {
  type NodeName,
  nodeNames,
  peerOf,
  run,
  runOnBoth,
  saveLogs,
  unblockReplication,
} from '../data/data-nodes.ts';
import { DataPair } from '../data/data-pair.ts';
import { postgresql, redis } from '../data/databases.ts';
import { checkCommand, migrate, waitUntilProtected } from '../data/pacemaker-events.ts';
import { playSequence } from '../data/play-sequence.ts';
import type { Product } from '../data/product.ts';
import { causes } from '../data/sequence-events.ts';
import { describeCounts } from '../data/write-counts.ts';
import { pause } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

// These faults take too long for the random sequences of `prove:data`, or need the loss of both nodes.

let pair: DataPair;

function useMigratedPair(product: Product): void {
  beforeAll(async () => {
    pair = new DataPair(product, await product.bootNodes(`faults-${process.pid}`));
    pair.onOutcome = (outcome) => process.stdout.write(`${outcome.event}: ${describeCounts(outcome)}\n`);
    await pair.setUp();
    await migrate(pair);
  });
  afterAll(() => pair.destroy());
}

async function findProtectedPrimary(): Promise<NodeName> {
  onTestFailed(() => saveLogs(pair.nodes, mkdtempSync(`${tmpdir()}/kp2pcm-logs-of-${pair.product.unit}-`)));
  const [primary = 'db1'] = await pair.findHolders();
  await waitUntilProtected(pair, primary);
  return primary;
}

const check = async (node: NodeName) => (await pair.nodes.tryRun(node, `${checkCommand} --brief`)).stdout;

describe.runIf(canRunClusterTests())('a Redis pair', () => {
  useMigratedPair(redis);

  it('lets a full resync of more than two minutes finish', async () => {
    const primary = await findProtectedPrimary();
    const replica = peerOf(primary);
    const outcome = await pair.measure('long resync', async () => {
      await run(
        pair.nodes,
        primary,
        `{ seq -f 'set key%g 1' 130; echo 'config set rdb-key-save-delay 1000000 repl-diskless-sync no'; } | redis-cli`,
      );
      await causes.crash(pair, replica);
      await pair.waitOn(replica, redis.identifyServer);
      const [server, began] = [await run(pair.nodes, replica, redis.identifyServer), Date.now()];
      await pair.waitOn(replica, redis.isFollowing, 300);
      expect(Date.now() - began).toBeGreaterThan(120_000);
      expect(await run(pair.nodes, replica, redis.identifyServer)).toBe(server);
      await run(pair.nodes, primary, 'redis-cli config set rdb-key-save-delay 0');
    });
    expect(outcome).toMatchObject({ failed: 0, lost: 0 });
  });

  it('warns of an overload, and replaces a primary that dies in it or that hangs', async () => {
    const primary = await findProtectedPrimary();
    let overload: Promise<unknown> | undefined;
    await playSequence(pair, ['crash', 'repair', 'hang', 'repair'], async () => {
      overload = causes.overload(pair, primary);
      await expect
        .poll(() => check(primary))
        .toMatch(/^WARNING - the server of redis on db. refuses new connections/);
    });
    await overload;
  });

  it('never promotes a server without persistence that has restarted empty, nor lets it empty the replica', async () => {
    await runOnBoth(
      pair.nodes,
      `printf '%s\\n' 'appendonly no' 'save ""' >>/etc/redis/redis.conf
      redis-cli config set appendonly no save ''; rm -rf /var/lib/redis/*`,
    );
    await playSequence(pair, ['crash', 'repair']);
    const primary = await findProtectedPrimary();
    await causes.stall(pair, primary);
    await causes.crash(pair, primary);
    await unblockReplication(pair.nodes);
    await pair.waitOn(primary, redis.identifyServer);
    await pause(15_000);
    expect(await pair.findNodes(redis.isPrimary)).toEqual([]);
    const counts = await Promise.all(
      [primary, peerOf(primary)].map((node) => run(pair.nodes, node, 'redis-cli llen records')),
    );
    expect(counts.map((count) => Number(count) > 0)).toEqual([false, true]);
    const { stdout } = await pair.nodes.tryRun(primary, checkCommand);
    await run(pair.nodes, primary, /run: (.* accepted)$/m.exec(stdout)?.[1] ?? 'false');
    await pair.waitForWrites();
    await waitUntilProtected(pair, peerOf(primary));
  });
});

describe.runIf(canRunClusterTests())('a PostgreSQL pair', () => {
  useMigratedPair(postgresql);

  it('returns by itself after a power loss of both nodes, and writes its log', async () => {
    await findProtectedPrimary();
    const outcome = await pair.measure('power loss', async () => {
      await runOnBoth(pair.nodes, ': | dd of=/var/log/postgresql/postgresql-15-main.log conv=nocreat');
      await Promise.all(nodeNames.map((node) => pair.nodes.powerOff(node)));
      await Promise.all(nodeNames.map((node) => pair.nodes.powerOn(node)));
      await pair.waitForWrites();
      await waitForRest(pair);
    });
    expect(outcome.lost).toBe(0);
    for (const log of await runOnBoth(pair.nodes, 'cat /var/log/postgresql/postgresql-15-main.log'))
      expect(log).toContain('entering standby mode');
  });

  it('waits for a slow crash recovery if no standby is current', async () => {
    const primary = await findProtectedPrimary();
    const outcome = await pair.measure('slow recovery', async () => {
      await causes.stall(pair, primary);
      await run(
        pair.nodes,
        primary,
        `cd /; runuser -u postgres -- psql -c 'create table bulk as select generate_series(1, 3000000)'`,
      );
      await causes.crash(pair, primary);
      // The recovery runs for only a moment every 5 s, and must still be the same process after 70 s.
      await run(
        pair.nodes,
        primary,
        `until pid=$(pgrep -f '^postgres: .*startup'); do :; done; kill -STOP "$pid"
        for _ in {1..14}; do sleep 5; kill -CONT "$pid"; sleep 0.02; kill -STOP "$pid"; done; kill -CONT "$pid"`,
      );
      await unblockReplication(pair.nodes);
      await pair.waitForWrites();
      await waitForRest(pair);
    });
    expect(outcome.lost).toBe(0);
    await playSequence(pair, ['repair']);
  });

  it('replaces a primary that hangs', async () => {
    await findProtectedPrimary();
    await playSequence(pair, ['hang', 'repair']);
    expect(pair.outcomes.at(-1)?.lost).toBe(0);
  });
});
