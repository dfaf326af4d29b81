import { expect, it } from 'vitest';
import { canRunClusterTests } from '../nodes/harness/require-cluster.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const directory = useTemporaryDirectory();

it.skipIf(!canRunClusterTests())(
  'rehearse finds the files of an output directory although its parent has files with the same names',
  async () => {
    // A rehearsal refuses net_namespace after it has read the files, so no node boots.
    const write = (priority: number) => `net_namespace blue\n${buildSampleKeepalivedConf(priority)}`;
    directory.write({ 'lb1.conf': write(150), 'lb2.conf': write(100) });
    await directory.kp2pcm(['-o', 'site/out', 'lb1.conf', 'lb2.conf']);
    directory.write({
      'site/lb1.conf': buildSampleKeepalivedConf(120),
      'site/lb2.conf': buildSampleKeepalivedConf(100),
    });
    const { exitCode, stderr } = await directory.kp2pcm(['rehearse', 'site/out']);
    expect([exitCode, stderr]).toEqual([3, expect.stringMatching(/KP591.*net_namespace/)]);
  },
);
