// Measures each stage of parsing a large keepalived.conf, and compares the total with `keepalived -t`.
// Usage: node test/tools/bench/reading.mjs [MEGABYTES…]
// The comparison needs root, because it creates the configured interfaces in a separate network namespace.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { generateLargeConfiguration } from './large-configuration.mjs';
import { median } from './measured-run.mjs';

const stages = ['lines', 'lexing', 'parsing', 'binding', 'understanding'];
const runs = 3;
const words = process.argv.slice(2);
const sizes = words.length > 0 ? words.map(Number) : [1.25, 2.5, 5, 10];
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-reading-'));
const program = join(folder, 'read-stages.mjs');

/** Parses the file in a new Node process, and returns the CPU time of each parsing stage in milliseconds. */
function measureParsingStages(file) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, file], { encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr);
  return JSON.parse(stdout);
}

/**
 * Returns the CPU time in seconds that `keepalived -t` needs for the file. Prints a notice and returns undefined if a
 * required program is missing or the user is not root.
 */
function measureKeepalivedConfigTest(file, text) {
  const hasRequiredPrograms = ['keepalived', 'unshare', 'ip'].every(
    (name) => spawnSync('sh', ['-c', 'command -v "$1"', 'sh', name]).status === 0,
  );
  if (!hasRequiredPrograms || process.getuid?.() !== 0) {
    console.log('\n*** keepalived -t is SKIPPED: it needs keepalived, unshare, ip, and root ***');
    return undefined;
  }
  const links = [...new Set(text.match(/\beth\d+\b/g))].flatMap((name, index) => [
    `link add ${name} type veth peer name cable${index}`,
    `link set ${name} up`,
  ]);
  writeFileSync(join(folder, 'links'), `${links.join('\n')}\n`);
  // Measure Keepalived with the shell builtin `times`, whose last line is the CPU time of the shell's child processes.
  // The interfaces are created before that shell starts.
  const script = 'keepalived -t -f "$1" >"$2" 2>&1; echo $?; times';
  const setUp = 'ip -batch "$1" && shift && exec sh -c "$@"';
  const command = ['sh', '-c', setUp, 'sh', join(folder, 'links'), script, 'sh', file, join(folder, 'log')];
  const namespaceOptions = ['--net', '--pid', '--fork', '--kill-child'];
  const { stdout } = spawnSync('unshare', [...namespaceOptions, ...command], { encoding: 'utf8' });
  // Accept the exit codes 5 and 6 too. They report configuration problems that do not keep Keepalived from running.
  const [status = '', , children = ''] = stdout.split('\n');
  if (!['0', '5', '6'].includes(status)) throw new Error(`keepalived -t ended with ${status}`);
  const seconds = [...children.matchAll(/(\d+)m([\d.]+)s/g)].map(
    ([, minutes, rest]) => minutes * 60 + Number(rest),
  );
  return seconds.reduce((sum, some) => sum + some, 0);
}

try {
  await build({
    entryPoints: [fileURLToPath(new URL('read-stages.ts', import.meta.url))],
    outfile: program,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    logLevel: 'error',
  });
  console.log(`Node ${process.versions.node}, median of ${runs} runs, seconds of the processor\n`);
  console.log(`      size${stages.map((stage) => stage.padStart(15)).join('')}          total       per MB`);
  for (const megabytes of sizes) {
    const text = generateLargeConfiguration(megabytes * 1e6);
    const file = join(folder, 'large.conf');
    writeFileSync(file, text);
    const times = Array.from({ length: runs }, () => measureParsingStages(file));
    const middle = stages.map((stage) => median(times.map((time) => time[stage])) / 1000);
    const total = middle.reduce((sum, seconds) => sum + seconds, 0);
    const cells = middle.map((seconds) => seconds.toFixed(2).padStart(15)).join('');
    console.log(
      `${`${megabytes} MB`.padStart(10)}${cells}${total.toFixed(2).padStart(15)}${(total / megabytes).toFixed(3).padStart(13)}`,
    );
    if (megabytes !== Math.max(...sizes)) continue;
    const daemon = measureKeepalivedConfigTest(file, text);
    if (daemon !== undefined)
      console.log(
        `\nkeepalived -t of ${megabytes} MB: ${daemon.toFixed(2)} s; ratio ${(total / daemon).toFixed(2)}`,
      );
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
