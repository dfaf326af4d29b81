import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from '../../cli/cli-run.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

const directory = useTemporaryDirectory();

/** A line for migrate.sh that makes IPaddr2 wait for two seconds before it adds a VIP. */
const slowDownAgent = `for node in lb1 lb2; do
  ssh -n "$node" "sed -i '2i if [ \\"\\$1\\" = start ]; then sleep 2; fi' /usr/lib/ocf/resource.d/heartbeat/IPaddr2"
done`;

it.skipIf(!canRunClusterTests())(
  'a rehearsal of an output directory exits with 1 and names the events if an agent starts slowly',
  async () => {
    directory.write({
      'lb1.conf': buildSampleKeepalivedConf(150),
      'lb2.conf': buildSampleKeepalivedConf(100),
    });
    expect((await directory.kp2pcm(['-o', 'out', 'lb1.conf', 'lb2.conf'])).exitCode).toBe(0);
    const script = readFileSync(directory.path('out/migrate.sh'), 'utf8');
    directory.write({ 'out/migrate.sh': script.replace('\n', () => `\n${slowDownAgent}\n`) });
    const { exitCode, stdout, stderr } = await directory.kp2pcm(['rehearse', '--quick', 'out']);
    expect(stdout, stderr).toMatch(/The rehearsal failed: The active node leaves; It returns\.\n$/);
    expect(exitCode).toBe(1);
  },
);
