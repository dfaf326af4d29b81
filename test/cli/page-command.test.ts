import { execFileSync, spawn } from 'node:child_process';
import { expect, test } from 'vitest';
import { configuration, useWorkplace } from './cli-run.ts';

const { write, path, kp2pcm } = useWorkplace();

test('a line that the page would cut is refused, also if it comes through a pipe', async () => {
  write({ 'long.conf': configuration(150, `# ${'x'.repeat(2000)}\n`) });
  execFileSync('mkfifo', [path('pipe')]);
  // As with <(…), whoever opens it again finds it empty.
  const writer = spawn('sh', ['-c', 'cat long.conf > pipe; while :; do : > pipe; done'], { cwd: path() });
  const { exitCode, stderr } = await kp2pcm(['page', 'lb1=pipe']).finally(() => writer.kill());
  expect(stderr).toContain('error[KP460]: pipe has a line of more than 2000 characters');
  expect(exitCode).toBe(2);
});
