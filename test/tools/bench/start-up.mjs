// Compares the run time of short kp2pcm commands with that of an empty Node program, and with other builds of kp2pcm.
// Run it after `npm run build`: node test/tools/bench/start-up.mjs [RUNS [CHECKOUT...]]
// A CHECKOUT is a directory with another release, in which `npm ci` has run.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { measureCpuAndMemory, measureElapsedTime, median } from './measured-run.mjs';

/** The target for the run time of kp2pcm, as a multiple of the time that an empty Node program (`node -e 0`) takes. */
const goal = 2.5;

const root = fileURLToPath(new URL('../../../', import.meta.url));
const pair = ['lb1', 'lb2'].map((node) => join(root, `fixtures/start/haproxy-pair/${node}.conf`));
const [runs = '31', ...checkouts] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-bench-'));
const output = join(folder, 'migration');

// The package that users install lacks V8's code cache.
const packed = execFileSync('npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', folder], {
  cwd: root,
  encoding: 'utf8',
});
execFileSync('tar', ['-xf', packed.trim().split('\n').at(-1)], { cwd: folder });

const commands = {
  '--version': ['--version'],
  'a file of 3 kB': ['--color=never', join(root, 'test/tools/bench/three-kilobytes.conf')],
  'a pair': ['--color=never', ...pair],
  'a pair with -o': ['--color=never', '-o', output, ...pair],
};
const builds = [
  ...checkouts.map((checkout) => ({
    name: JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).version,
    checkout,
  })),
  { name: 'this build', checkout: root },
  { name: 'its package', checkout: join(folder, 'package') },
];
const rows = [
  { what: 'node -e 0', words: ['-e', '0'] },
  ...Object.entries(commands).flatMap(([command, words]) =>
    builds.map(({ name, checkout }) => ({
      what: `${command}, ${name}`,
      words: [resolve(checkout, 'dist/kp2pcm.cjs'), ...words],
    })),
  ),
].map((row) => ({ ...row, times: [], cpuTimes: [] }));

/**
 * Each run writes a new output directory, because a build does not accept the directory of a later release. A run that
 * fails is reported and repeated once, because 0.3.0 and 0.4.0 can hang at exit (see src/cli/bundle/tune-v8.ts).
 */
function measureFromScratch(measure, words, mayRepeat = true) {
  rmSync(output, { recursive: true, force: true });
  try {
    return measure(words, 10_000);
  } catch (error) {
    if (!mayRepeat) throw error;
    console.warn(`Repeating a run: ${error.message.split('\n')[0]}`);
    return measureFromScratch(measure, words, false);
  }
}

const warmUp = 3;
try {
  // Alternate between the commands, so that other load on the machine affects all of them equally.
  for (let run = -warmUp; run < Number(runs); run++) {
    for (const { words, times, cpuTimes } of rows) {
      const elapsedMs = measureFromScratch(measureElapsedTime, words);
      const { milliseconds: cpuMs } = measureFromScratch(measureCpuAndMemory, words);
      if (run < 0) continue;
      times.push(elapsedMs);
      cpuTimes.push(cpuMs);
    }
  }
} finally {
  rmSync(folder, { recursive: true });
}

const baselineMs = median(rows[0].times);
const formatMs = (milliseconds) => `${milliseconds.toFixed(1).padStart(6)} ms`;
console.log(`Node ${process.versions.node}, median of ${runs} interleaved runs, goal ${goal} × node -e 0\n`);
for (const { what, times, cpuTimes } of rows) {
  const ratio = `${(median(times) / baselineMs).toFixed(2)} ×`.padStart(7);
  const others = `fastest ${formatMs(Math.min(...times))}   processor ${formatMs(median(cpuTimes))}`;
  console.log(`${what.padEnd(28)}${formatMs(median(times))}  ${ratio}   ${others}`);
}
