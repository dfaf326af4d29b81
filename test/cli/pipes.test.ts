import { execFileSync, spawn } from 'node:child_process';
import { expect, test } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();

/**
 * Runs kp2pcm with a named pipe called `pipe` in its working directory. The first read of the pipe returns `text`.
 * Later reads return nothing, as with the shell's process substitution `<(…)`.
 */
function runWithNamedPipe(text: string, argv: readonly string[]) {
  write({ text });
  execFileSync('mkfifo', [path('pipe')]);
  const writer = spawn('sh', ['-c', 'cat text > pipe; while :; do : > pipe; done'], { cwd: path() });
  return kp2pcm(argv).finally(() => writer.kill());
}

test('kp2pcm page refuses a line of more than 2000 characters, also from a named pipe', async () => {
  const long = buildSampleKeepalivedConf(150, `# ${'x'.repeat(2000)}\n`);
  const { exitCode, stderr } = await runWithNamedPipe(long, ['page', 'lb1=pipe']);
  expect(stderr).toContain('error[KP460]: pipe has a line of more than 2000 characters');
  expect(exitCode).toBe(2);
});

test('kp2pcm diff applies a kp2pcm.yaml from a named pipe to both sides', async () => {
  write({ 'lb1.conf': buildSampleKeepalivedConf(150) });
  const argv = ['diff', '--companion', 'pipe', 'lb1.conf', 'lb1.conf'];
  expect(await runWithNamedPipe('cluster: { name: web }', argv)).toMatchObject({ exitCode: 0 });
});

test('kp2pcm diff explains an error in an old configuration that it read from a named pipe', async () => {
  write({ 'lb1.conf': buildSampleKeepalivedConf(150) });
  const { stderr } = await runWithNamedPipe('# vrrp_instance VI_1 {\n', ['diff', 'lb1=pipe', 'lb1=lb1.conf']);
  expect(stderr).toContain('Its vrrp_instance on line 1 is commented out.');
});
