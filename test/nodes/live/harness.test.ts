import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ensureNodeImage } from '../../../src/cli/nodes/node-image.ts';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { listClusterTracesOnHost, noTraces } from '../harness/host-traces.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

const clusterName = `harness-${process.pid}`;
/** The options of cgroup2 apply to the whole machine. They are read before anything here mounts it. */
const cgroupMounts = listCgroupMounts();

function listCgroupMounts(): string[] {
  return readFileSync('/proc/self/mounts', 'utf8')
    .split('\n')
    .filter((line) => line.includes(' cgroup2 '));
}

it.skipIf(!canRunClusterTests())(
  'each test node runs its own systemd, and a destroyed test cluster leaves nothing on the host',
  async () => {
    expect(listClusterTracesOnHost(clusterName)).toEqual(noTraces);
    const cluster = await LiveCluster.boot(clusterName, ['lb1', 'lb2']);
    const { files, processes, groups } = listClusterTracesOnHost(clusterName);
    for (const found of [files, processes, groups]) expect(found).not.toEqual([]);
    expect(await cluster.run('lb1', 'cat /proc/1/comm; uname -n; ping -c 1 -W 2 lb2 >/dev/null')).toBe(
      'systemd\nlb1\n',
    );
    await cluster.destroy();
    expect(listClusterTracesOnHost(clusterName)).toEqual(noTraces);
    expect(listCgroupMounts()).toEqual(cgroupMounts);
  },
);

it.skipIf(!canRunClusterTests())(
  'a process that waits for the node image uses the image that another process has built',
  async () => {
    const cache = mkdtempSync('/tmp/kp2pcm-cache-');
    onTestFinished(() => rmSync(cache, { recursive: true }));
    vi.stubEnv('XDG_CACHE_HOME', cache);
    onTestFinished(() => void vi.unstubAllEnvs());
    // Request an image of the nonexistent release "none". The build fails, but its lock file reveals the image's path.
    await expect(ensureNodeImage('none')).rejects.toThrow();
    const lock = readdirSync(join(cache, 'kp2pcm')).find((file) => file.endsWith('.lock')) ?? '';
    const image = join(cache, 'kp2pcm', lock.replace('.lock', ''));
    const otherBuild = runCommandOrThrow([
      'flock',
      `${image}.lock`,
      'bash',
      '-c',
      'sleep 2; mkdir "$0"',
      image,
    ]);
    await new Promise((resolve) => setTimeout(resolve, 500));
    expect(await ensureNodeImage('none')).toBe(image);
    await otherBuild;
  },
);
