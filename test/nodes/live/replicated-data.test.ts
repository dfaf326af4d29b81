import { afterEach, describe, expect, it } from 'vitest';
import { DataPair } from '../data/data-pair.ts';
import { postgresql, redis } from '../data/databases.ts';
import {
  followOwnClone,
  migrate,
  movePrimary,
  playEventsUnderPacemaker,
  refuseOldReplica,
  refuseRollbackToReplica,
  refuseUnpreparedPair,
  rollBack,
} from '../data/pacemaker-events.ts';
import type { Product } from '../data/product.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

// The functions of these events assert the roles, and compare the data on both nodes. `npm run prove:data` also runs
// DRBD, and the same events under Keepalived.
describe.skipIf(!canRunClusterTests())(
  'a pair from docs/guide/database.md, to which two clients write',
  () => {
    let pair: DataPair | undefined;
    afterEach(() => pair?.destroy());

    async function setUp(product: Product): Promise<DataPair> {
      pair = new DataPair(product, await product.bootNodes(`data-${process.pid}`));
      await pair.setUp();
      return pair;
    }

    it('loses no write of Redis in the migration, beside an old replica, in a move and in the rollback', async () => {
      const started = await setUp(redis);
      await refuseUnpreparedPair(started);
      await migrate(started);
      await refuseOldReplica(started, 'db1');
      await movePrimary(started, 'db2');
      await refuseRollbackToReplica(started);
      await rollBack(started);
      expect(started.outcomes).toMatchObject([
        { failed: 0, lost: 0 },
        { lost: 0 },
        { lost: 0 },
        { failed: 0, lost: 0 },
      ]);
    });

    describe.runIf(process.env['KP2PCM_ALL'])('with KP2PCM_ALL', () => {
      it.each([redis, postgresql])(
        'keeps the newest data of $fixture through all events',
        async (product) => {
          const started = await setUp(product);
          await refuseUnpreparedPair(started);
          await playEventsUnderPacemaker(started);
          expect(
            started.outcomes.filter(({ event, lost }) => lost > 0 && !/death|crash/.test(event)),
          ).toEqual([]);
        },
        1_800_000,
      );

      it('hands over a clone that the user has created, and releases it again', async () => {
        const started = await setUp(redis);
        await followOwnClone(started);
        expect(started.outcomes).toMatchObject([{ failed: 0, lost: 0 }, { lost: 0 }, { failed: 0, lost: 0 }]);
      });
    });
  },
);
