import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { getHarnessFilePath } from '../../../src/cli/nodes/installed-programs.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

// This test only reads capabilities and mounts. It does not start sbd.
it.skipIf(!canRunClusterTests())(
  'neither a command nor a unit on a test node can reboot the host',
  async () => {
    const cluster = await LiveCluster.boot(`no-reboot-${process.pid}`, ['lb1']);
    onTestFinished(() => cluster.destroy());
    const guard = '/run/harness/sbd-guard.sh /proc echo closed';
    for (const start of ['', 'systemd-run --quiet --pipe --wait', 'ssh lb1']) {
      const masks = (await cluster.run('lb1', `${start} grep ^Cap /proc/self/status`)).match(
        /\b[0-9a-f]{16}\b/g,
      );
      const sysBoot = 1n << 22n;
      expect(masks?.map((mask) => BigInt(`0x${mask}`) & sysBoot)).toEqual([0n, 0n, 0n, 0n, 0n]);
      expect(await cluster.run('lb1', `${start} ${guard}`)).toBe('closed\n');
    }
    expect(await cluster.run('lb1', 'cat /usr/sbin/sbd')).toBe(
      readFileSync(getHarnessFilePath('sbd.sh'), 'utf8'),
    );
    expect(await cluster.run('lb1', 'stat --format=%t:%T /dev/watchdog*')).toBe('1:3\n');
  },
);
