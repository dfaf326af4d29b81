// The option --plain existed up to 1.0.0.
import { cpSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { extractStoredSite, type StoredSite } from '../earlier-releases/stored/archive.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const { path, kp2pcm } = useTemporaryDirectory();
const files = ['lb1.conf', 'lb2.conf'];
const read = (...names: string[]): string => readFileSync(path(...names), 'utf8');

it.each([
  ['--plain', ...files],
  ['check', '--plain', ...files],
])('`%s %s` is refused with the upgrade step', async (...words) => {
  expect(await kp2pcm(words)).toMatchObject({
    exitCode: 2,
    stdout: '',
    stderr: expect.stringMatching(/'--plain' has been removed.*leave it out/s),
  });
});

it.each<[StoredSite, string]>([
  ['0.3.0 with --plain', 'regenerate out'],
  ['1.0.0 with --plain', 'regenerate out'],
  ['1.0.0 with --plain', '-o out lb1.conf lb2.conf'],
  ['1.0.0 with --plain', '--no-plain -o out lb1.conf lb2.conf'],
])('a directory of %s becomes an ordinary one with `%s`', async (site, command) => {
  extractStoredSite(site, path());
  const { exitCode, stderr } = await kp2pcm(command.split(' '));
  expect([exitCode, stderr]).toEqual([0, expect.not.stringContaining('--plain')]);
  await kp2pcm(['-o', 'new', ...files]);
  for (const name of ['kp2pcm.sha256', '.gitattributes']) expect(read('out', name)).toBe(read('new', name));
});

it('diff says that the update of a plain cluster ends its rollback.sh', async () => {
  extractStoredSite('1.0.0 with --plain', path());
  cpSync(path('out'), path('stored'), { recursive: true });
  await kp2pcm(['regenerate', 'out']);
  const { stdout } = await kp2pcm(['diff', '--format', 'markdown', 'stored', 'out']);
  expect(stdout).toMatch(/run the new migrate\.sh.*the plain rollback\.sh refuses to work/s);
});
