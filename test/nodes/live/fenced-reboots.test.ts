import { expect, it } from 'vitest';
import { forms } from '../gate/forms.ts';
import { playRound } from '../gate/round.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

// Pacemaker has only adopted the units of the first two reboots. It has started those of the third itself.
it.skipIf(!canRunClusterTests())('a fenced pair with a following service reboots in turn', async () => {
  const options = [...forms.managed.options, '--quorum-device', 'lb3', '--fencing', 'watchdog'];
  expect(
    await playRound({ ...forms.managed, options }, ['reboot:active', 'reboot:other', 'reboot:active']),
  ).toEqual([]);
});
