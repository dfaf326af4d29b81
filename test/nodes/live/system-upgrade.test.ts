// Follows "Upgrade the operating system" in docs/guide/operation.md from Debian 12 to 13, with a reboot out of turn.
import { expect, it, onTestFinished } from 'vitest';
import { chooseDefaultSuite } from '../../../src/cli/nodes/node-image.ts';
import { brokenService } from '../gate/event.ts';
import { forms } from '../gate/forms.ts';
import { judgeServer } from '../gate/judge.ts';
import { bootMigratedPair, listLastingFaults } from '../gate/migrated-pair.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

const patience = { timeout: 90_000, interval: 2000 };

it.skipIf(!canRunClusterTests() || chooseDefaultSuite() !== 'bookworm')(
  'check.sh names a node that an upgrade has locked out, and its advice restores the failover',
  async () => {
    const pair = await bootMigratedPair(forms.default);
    const { cluster } = pair;
    onTestFinished(() => cluster.destroy());
    const reboot = async (node, suite?) => {
      await pair.shutDown(node);
      if (suite) await cluster.installDebianRelease(node, suite);
      await cluster.powerOn(node);
    };
    const readFirstFinding = async (node) =>
      /^NOT OK.*\n.*/m.exec((await pair.runStoredScript(node, 'check.sh')).stdout)?.[0];

    await cluster.run('lb1', 'pcs node standby lb2');
    await reboot('lb2', 'trixie');
    await cluster.run('lb1', 'pcs node unstandby lb2');
    expect(await listLastingFaults(pair)).toEqual([]);

    await reboot('lb1');
    for (const node of pair.nodes)
      await expect
        .poll(() => readFirstFinding(node), patience)
        .toMatch(/lb1 cannot rejoin.*\n +Upgrade lb1 now/);
    expect(judgeServer(await pair.readState(), 'lb2')).toEqual([]);

    await reboot('lb1', 'trixie');
    expect(await listLastingFaults(pair)).toEqual([]);
    await brokenService.cause(pair, 'lb1');
    await expect.poll(async () => judgeServer(await pair.readState(), 'lb2'), patience).toEqual([]);
  },
);
