import { expect, it, onTestFinished } from 'vitest';
import { DataPair } from '../data/data-pair.ts';
import { redis } from '../data/databases.ts';
import { followOwnClone } from '../data/pacemaker-events.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

it.skipIf(!canRunClusterTests())(
  'a clone that the user has created is handed over and released without a lost write',
  async () => {
    const pair = new DataPair(redis, await redis.bootNodes(`data-${process.pid}`));
    onTestFinished(() => pair.destroy());
    await pair.setUp();
    await followOwnClone(pair);
    expect(pair.outcomes).toMatchObject([{ failed: 0, lost: 0 }, { lost: 0 }, { failed: 0, lost: 0 }]);
  },
);
