import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { LiveCluster } from './live-cluster.ts';
import { getTestProgramPath } from './test-programs.ts';

/**
 * Runs a Python program of the test harness on the client machine while the callback `run` executes, and returns the
 * program's result. The program must print one line when it is ready. When its standard input is closed, it must print
 * its result as one line of JSON.
 */
export async function runWithClientProgram<Result>(
  cluster: LiveCluster,
  [file, ...parameters]: readonly [string, ...string[]],
  run: () => Promise<unknown>,
): Promise<Result> {
  const [program = '', ...words] = cluster.buildMachineCommand(
    'client',
    'python3',
    getTestProgramPath(file),
    ...parameters,
  );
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
