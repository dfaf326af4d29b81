// Usage: npm run tool -- fuzz --minutes N [--seed S] [--daemon] [--clusters] [--out DIRECTORY]
// Searches for inputs that make kp2pcm crash, hang or misbehave. Failing inputs are minimised and saved in DIRECTORY.
// With --daemon, it searches for inputs that the real Keepalived parses differently from kp2pcm.
// With --clusters, it verifies random clusters with crm_simulate. It stops at the first difference between Keepalived
// and Pacemaker that kp2pcm did not warn about.
import { spawn } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { findInstalledKeepalived } from '../../daemon/judge.ts';
import { moderateClusters, smallClusters } from '../../laws/random-cluster.ts';
import { expectNoUnannouncedDifferences } from '../../verify/random-clusters.ts';

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '1' },
    seed: { type: 'string', default: '1' },
    out: { type: 'string', default: 'fuzz-finds' },
    daemon: { type: 'boolean', default: false },
    clusters: { type: 'boolean', default: false },
  },
});
const runner = fileURLToPath(new URL('run.ts', import.meta.url));
const register = fileURLToPath(new URL('../../../build/register.mjs', import.meta.url));
/**
 * The worker process counts as hung if it spends this long on one input. Minimising a failing input does not trigger
 * this timeout, because every attempt counts as a new input.
 */
const hangTimeoutMs = 60_000;
/** The heap limit of the worker process. No fuzz input should need this much memory. */
const heapMegabytes = 1500;

if (values.clusters) await verifyRandomClusters();
else if (!values.daemon || findInstalledKeepalived())
  process.exitCode = (await fuzzUntilDeadline()) > 0 ? 1 : 0;

async function verifyRandomClusters(): Promise<void> {
  const end = performance.now() + Number(values.minutes) * 60_000;
  for (let seed = Number(values.seed); performance.now() < end; seed++) {
    for (const clusters of [moderateClusters, smallClusters])
      await expectNoUnannouncedDifferences(clusters, { numRuns: 5, seed });
  }
}

/**
 * Runs fuzzing workers one after another until the time is up. Returns 0 if nothing was found, else a positive number.
 */
async function fuzzUntilDeadline(): Promise<number> {
  const end = performance.now() + Number(values.minutes) * 60_000;
  let [seed, total, crashCount] = [Number(values.seed), 0, 0];
  while (performance.now() < end) {
    const state = mkdtempSync(join(tmpdir(), 'kp2pcm-fuzz-'));
    const fault = await runFuzzWorker(seed, Math.ceil((end - performance.now()) / 1000), state);
    if (fault !== undefined) {
      crashCount++;
      const folder = join(values.out, `${seed}-${fault.replaceAll(' ', '-')}`);
      mkdirSync(folder, { recursive: true });
      if (existsSync(join(state, 'current.json')))
        copyFileSync(join(state, 'current.json'), join(folder, 'input.json'));
      process.stdout.write(`${fault}: ${folder}\n`);
    }
    if (existsSync(join(state, 'inputs'))) total += Number(readFileSync(join(state, 'inputs'), 'utf8'));
    rmSync(state, { recursive: true });
    seed++;
  }
  const hasFindings = existsSync(values.out);
  process.stdout.write(
    `${total} inputs in ${values.minutes} minutes; ${hasFindings ? `finds are in ${values.out}` : 'no finds'}\n`,
  );
  return hasFindings ? 1 : crashCount;
}

/**
 * Runs one fuzzing worker for the given time. Returns the reason if the worker hangs or crashes, and undefined
 * otherwise.
 */
function runFuzzWorker(seed: number, seconds: number, state: string): Promise<string | undefined> {
  const current = join(state, 'current.json');
  writeFileSync(current, '{}');
  const words = [`--max-old-space-size=${heapMegabytes}`, '--import', register, runner];
  const child = spawn(
    process.execPath,
    [...words, String(seed), String(seconds), values.out, state, values.daemon ? 'daemon' : ''],
    { stdio: ['ignore', 'inherit', 'inherit'] },
  );
  return new Promise((resolve, reject) => {
    let hangs = false;
    const watch = setInterval(() => {
      hangs = Date.now() - statSync(current).mtimeMs > hangTimeoutMs;
      if (hangs) child.kill('SIGKILL');
    }, 1000);
    child.on('error', reject);
    child.on('close', (code, signal) => {
      clearInterval(watch);
      resolve(hangs ? 'hang' : code === 0 ? undefined : `ended with ${code ?? signal}`);
    });
  });
}
