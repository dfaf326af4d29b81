import { readFileSync, rmSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm, path } = useTemporaryDirectory();
const pair = ['lb1.conf', 'lb2.conf'];
const read = (name: string): string => readFileSync(path('out', name), 'utf8');
const translate = (...words: string[]) => kp2pcm(['-o', 'out', ...words, ...pair]);
const own = '# Our runbook\n';

beforeEach(() =>
  write({ 'lb1.conf': buildSampleKeepalivedConf(150), 'lb2.conf': buildSampleKeepalivedConf(100) }),
);

/** Writes an output directory with the files that 0.6.0 wrote. */
async function writeDirectoryWithoutRunbook(): Promise<void> {
  await translate();
  rmSync(path('out', 'RUNBOOK.md'));
  for (const name of ['.gitattributes', 'kp2pcm.sha256'])
    write({ [`out/${name}`]: read(name).replace(/.*RUNBOOK.*\n/, '') });
}

it('regenerate adds a collapsed runbook to an older directory', async () => {
  await writeDirectoryWithoutRunbook();
  expect((await kp2pcm(['regenerate'])).exitCode).toBe(0);
  expect(read('RUNBOOK.md')).toBe((await kp2pcm(['--emit', 'runbook', ...pair])).stdout);
  expect(read('.gitattributes')).toMatch(/^\/RUNBOOK.md .*linguist-generated/m);
});

it('a RUNBOOK.md of the user is neither replaced, collapsed nor compared', async () => {
  await writeDirectoryWithoutRunbook();
  write({ 'out/RUNBOOK.md': own });
  expect((await translate('--overwrite')).stderr).toContain('Your own RUNBOOK.md was kept');
  for (const words of [
    ['regenerate'],
    ['--check', '-o', 'out'],
    ['diff', 'out', ...pair],
    ['diff', '--recursive', '.', '.'],
  ])
    expect((await kp2pcm(words)).exitCode, words.join(' ')).toBe(0);
  expect(read('RUNBOOK.md')).toBe(own);
  expect(read('.gitattributes') + read('kp2pcm.sha256')).not.toContain('RUNBOOK');
});

it('regenerate says that the runbook to which the report links is not the RUNBOOK.md of the user', async () => {
  await writeDirectoryWithoutRunbook();
  write({ 'out/RUNBOOK.md': own });
  rmSync(path('out/check.sh'));
  expect((await kp2pcm(['regenerate'])).stdout).toContain('--emit runbook prints the runbook');
});

it('a RUNBOOK.md of the user does not keep its directory from becoming an output directory', async () => {
  write({ 'out/RUNBOOK.md': own });
  expect((await translate()).exitCode).toBe(0);
  expect(read('RUNBOOK.md')).toBe(own);
});

it('an edit of the generated runbook is protected like that of any other file', async () => {
  await translate();
  write({ 'out/RUNBOOK.md': read('RUNBOOK.md') + own });
  expect((await translate()).stderr).toContain("'RUNBOOK.md' in 'out' was edited");
  expect(read('RUNBOOK.md')).toContain(own);
});
