import { expect, it } from 'vitest';
import { forms } from '../gate/forms.ts';
import { playNfsRound } from '../gate/nfs/round.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

it.skipIf(!canRunClusterTests())(
  'a real Linux keeps its lock on nfs-ganesha through a migration, a move, a fenced node and a rollback',
  async () => {
    const steps = ['standby:active', 'cut:active', 'rollback-after-failover'];
    expect(await playNfsRound(forms.nfs, steps, undefined, true)).toEqual([]);
  },
);
