import { afterEach, expect, it, vi } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const directory = useTemporaryDirectory();
afterEach(() => void vi.restoreAllMocks());

it('rehearse tells a user who is not root to use sudo, and starts nothing', async () => {
  vi.spyOn(process as { getuid: () => number }, 'getuid').mockReturnValue(1000);
  directory.write({ 'lb1.conf': buildSampleKeepalivedConf(150), 'lb2.conf': buildSampleKeepalivedConf(100) });
  const { exitCode, stdout, stderr } = await directory.kp2pcm(['rehearse', 'lb1.conf', 'lb2.conf']);
  expect([exitCode, stdout]).toEqual([4, '']);
  expect(stderr).toMatch(process.platform === 'linux' ? /KP590.*root[\s\S]*sudo/ : /KP590/);
});

it.each([
  ['an unknown event', ['--events', 'leave,flood', 'lb1.conf'], 'check, leave, link, death, contact'],
  ['--quick together with --events', ['--quick', '--events', 'leave', 'lb1.conf'], 'only one of'],
  ['files together with --stop', ['--stop', 'lb1.conf'], 'takes no files'],
])('rehearse refuses %s', async (_, words, text) => {
  const { exitCode, stderr } = await directory.kp2pcm(['rehearse', ...words]);
  expect(exitCode).toBe(2);
  expect(stderr).toContain(text);
});
