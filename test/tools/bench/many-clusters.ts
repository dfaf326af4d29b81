// Measures the CPU time of the commands `verify`, `regenerate --check` and `survey`. Run it after `npm run build`:
// node --import ./build/register.mjs test/tools/bench/many-clusters.ts [PROGRAM]
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildExampleKeepalivedConf } from '../../example-clusters.ts';

const program = resolve(
  process.argv[2] ?? fileURLToPath(new URL('../../../dist/kp2pcm.cjs', import.meta.url)),
);
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-many-'));

/**
 * Writes configurations for two-node clusters in the directory layout that `ansible -m fetch` creates. Returns the two
 * host directories of each cluster.
 */
function writeTwoNodeClusters(directory: string, clusters: number, instances = 1): string[][] {
  return Array.from({ length: clusters }, (_, cluster) =>
    [150, 100].map((priority, index) => {
      const host = join(directory, `c${cluster}n${index}`);
      const file = join(folder, host, 'etc/keepalived/keepalived.conf');
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, buildExampleKeepalivedConf({ cluster, priority, instances }));
      return host;
    }),
  );
}

/** Runs kp2pcm, and prints and returns its CPU time in seconds. The time of its child processes is included. */
function measureCpuTime(label: string, words: readonly string[]): number {
  const script = 'TIMEFORMAT="%U %S"; time "$@" >/dev/null 2>&1';
  const options = { cwd: folder, encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' } } as const;
  const { status, stderr } = spawnSync('bash', ['-c', script, 'bash', program, ...words], options);
  if (status !== 0) throw new Error(`kp2pcm ${words.join(' ')} ended with ${status}`);
  const seconds = stderr.split(' ').reduce((sum, part) => sum + Number(part), 0);
  console.log(`${label.padEnd(48)}${seconds.toFixed(2).padStart(7)} s`);
  return seconds;
}

function printRatio(larger: number, smaller: number): void {
  console.log(`${'  ratio (goal: at most 10)'.padEnd(48)}${(larger / smaller).toFixed(1).padStart(7)}`);
}

try {
  console.log(`Node ${process.versions.node}, processor time, load average ${loadavg()[0]?.toFixed(1)}\n`);
  const [one = 0, ten = 0] = [1, 10].map((instances) =>
    measureCpuTime(`verify, instances with a check each: ${instances}`, [
      'verify',
      ...writeTwoNodeClusters(`verify-${instances}`, 1, instances).flat(),
    ]),
  );
  printRatio(ten, one);
  const [few = 0, many = 0] = [60, 600].map((hosts) => {
    writeTwoNodeClusters(`survey-${hosts}`, hosts / 2);
    return measureCpuTime(`survey of ${hosts} hosts`, ['survey', `survey-${hosts}`]);
  });
  printRatio(many, few);
  for (const [index, hosts] of writeTwoNodeClusters('check', 30).entries())
    execFileSync(program, ['-o', `check/out-${index}`, ...hosts], { cwd: folder, stdio: 'ignore' });
  measureCpuTime('regenerate --check, 30 directories (goal: 3 s)', ['regenerate', '--check', 'check']);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
