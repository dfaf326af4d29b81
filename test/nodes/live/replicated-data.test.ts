import { afterEach, describe, expect, it } from 'vitest';
import { DataPair } from '../data/data-pair.ts';
import { redis } from '../data/databases.ts';
import {
  migrate,
  movePrimary,
  refuseOldReplica,
  refuseRollbackToReplica,
  refuseUnpreparedPair,
  rollBack,
} from '../data/pacemaker-events.ts';
import type { Product } from '../data/product.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

// The functions of these events assert the roles, and compare the data on both nodes. `npm run tool -- prove:data` plays
// further events, also with PostgreSQL and DRBD.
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
  },
);
