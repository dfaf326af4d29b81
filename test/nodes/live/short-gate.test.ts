import { expect, it } from 'vitest';
import { forms } from '../gate/forms.ts';
import { playRound } from '../gate/round.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

it.skipIf(!canRunClusterTests())('the default pair passes a short round of the gate', async () => {
  const steps = ['address:both', 'broken:active', 'reboot:active', 'rollback-after-failover', 'migrate'];
  expect(await playRound(forms.default, steps)).toEqual([]);
});
