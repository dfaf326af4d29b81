import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { harnessFile } from './keeper-process.ts';
import type { LiveCluster } from './live-cluster.ts';

/**
 * Runs a Python program of the harness on the client for as long as `run` takes, and returns the program's result. The
 * program prints one line when it is ready, and one line of JSON when its standard input has been closed.
 */
export async function runWithClient<Result>(
  cluster: LiveCluster,
  [file, ...parameters]: readonly [string, ...string[]],
  run: () => Promise<unknown>,
): Promise<Result> {
  const [program = '', ...words] = cluster.enter('client', 'python3', harnessFile(file), ...parameters);
  const child = spawn(program, words, { stdio: ['pipe', 'pipe', 'inherit'] });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
  });
  const ended = once(child, 'close');
  await Promise.race([once(child.stdout, 'data'), ended]);
  try {
    await run();
  } finally {
    child.stdin.end();
  }
  await ended;
  return JSON.parse(output.split('\n')[1] ?? '') as Result;
}
