import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** The path of the kp2pcm executable that `npm run build` creates. */
export const program = fileURLToPath(new URL('../../../dist/kp2pcm.cjs', import.meta.url));
const usedResources = fileURLToPath(new URL('./used-resources.cjs', import.meta.url));

// NODE_OPTIONS can load arbitrary code, which would distort the measurements.
const { NODE_OPTIONS: _options, ...env } = process.env;

/**
 * Runs Node once and measures how long it takes.
 *
 * @param {readonly string[]} words the command-line arguments for `node`
 * @param {number} [timeout] the milliseconds after which the run is ended, and counts as failed
 * @returns {number} the elapsed time in milliseconds
 */
export function measureElapsedTime(words, timeout) {
  const start = process.hrtime.bigint();
  const { status, stderr } = spawnSync(process.execPath, words, {
    env,
    timeout,
    stdio: ['ignore', 'ignore', 'pipe'],
    encoding: 'utf8',
  });
  const milliseconds = Number(process.hrtime.bigint() - start) / 1e6;
  if (status !== 0) throw new Error(`node ${words.join(' ')} ended with ${status}\n${stderr}`);
  return milliseconds;
}

/**
 * Runs Node once and returns its CPU time and its peak memory use.
 *
 * @param {readonly string[]} words the command-line arguments for `node`
 * @param {number} [timeout] as for measureElapsedTime
 * @returns {{ milliseconds: number, mebibytes: number }}
 */
export function measureCpuAndMemory(words, timeout) {
  const { status, stderr, output } = spawnSync(process.execPath, ['--require', usedResources, ...words], {
    env,
    timeout,
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`node ${words.join(' ')} ended with ${status}\n${stderr}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(output[3]);
  return { milliseconds: (userCPUTime + systemCPUTime) / 1000, mebibytes: maxRSS / 1024 };
}

/** Returns the median of the measurements. Unlike the mean, the median is not distorted by a single slow run. */
export function median(figures) {
  const sorted = [...figures].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
}
