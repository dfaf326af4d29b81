import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { writeOutputDirectory } from '../../src/cli/write-output-directory.ts';
import { checksumsName } from '../../src/emit/scripts/scripts.ts';
import { planFormat } from '../../src/plan/plan.ts';
import { type Artefact, artefactNames } from '../../src/translation.ts';

let temporaryDirectory = '';
let folder = '';

beforeEach(() => {
  temporaryDirectory = mkdtempSync(join(tmpdir(), 'kp2pcm-bundle-'));
  folder = join(temporaryDirectory, 'migration');
});
afterEach(() => rmSync(temporaryDirectory, { recursive: true }));

const buildGeneratedFiles = (mark: string): Artefact[] =>
  artefactNames.map((name) => ({
    name,
    text: name === 'plan.json' ? `{"format":"${planFormat}","mark":"${mark}"}\n` : `${mark} ${name}\n`,
    executable: name.endsWith('.sh'),
  }));

const readDirectoryContents = (path = folder) =>
  Object.fromEntries(
    readdirSync(path)
      .filter((name) => name !== checksumsName)
      .sort()
      .map((name) => [name, readFileSync(join(path, name), 'utf8')]),
  );
const buildExpectedContents = (mark: string) =>
  Object.fromEntries(buildGeneratedFiles(mark).map(({ name, text }) => [name, text]));

test('the directory holds the generated files and nothing else, scripts with their run bit', () => {
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({ kind: 'written', copies: [] });
  expect(readDirectoryContents()).toEqual(buildExpectedContents('new'));
  for (const { name, executable } of buildGeneratedFiles('new')) {
    expect(statSync(join(folder, name)).mode & 0o777, name).toBe(executable ? 0o755 : 0o644);
  }
});

test('directories are made as needed', () => {
  const deep = join(folder, 'a', 'b');
  expect(writeOutputDirectory(deep, buildGeneratedFiles('new'))).toEqual({ kind: 'written', copies: [] });
  expect(readDirectoryContents(deep)).toEqual(buildExpectedContents('new'));
});

test('a former bundle is replaced and other files stay', () => {
  writeOutputDirectory(folder, buildGeneratedFiles('old'));
  writeFileSync(join(folder, 'notes.txt'), 'mine');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({ kind: 'written', copies: [] });
  expect(readDirectoryContents()).toEqual({ ...buildExpectedContents('new'), 'notes.txt': 'mine' });
});

test.each([1, 2, 3, 4, 5, 6, 7])(
  'when the rename number %i fails, the former bundle is complete again',
  (failing) => {
    writeOutputDirectory(folder, buildGeneratedFiles('old'));
    let count = 0;
    const rename: typeof renameSync = (from, to) => {
      if (++count === failing) throw new Error('ENOSPC: no space left on device, rename');
      renameSync(from, to);
    };
    expect(writeOutputDirectory(folder, buildGeneratedFiles('new'), { rename })).toEqual({
      kind: 'failed',
      reason: 'no space left on device',
    });
    expect(readDirectoryContents()).toEqual(buildExpectedContents('old'));
  },
);

test('when it fails in a new directory, nothing is left of it', () => {
  let count = 0;
  const rename: typeof renameSync = (from, to) => {
    if (++count === 3) throw new Error('no');
    renameSync(from, to);
  };
  expect(writeOutputDirectory(join(folder, 'deep'), buildGeneratedFiles('new'), { rename })).toMatchObject({
    kind: 'failed',
  });
  expect(readdirSync(temporaryDirectory)).toEqual([]);
});

test.each(artefactNames)('a directory in place of %s stops it before anything is written', (name) => {
  writeOutputDirectory(folder, buildGeneratedFiles('old'));
  rmSync(join(folder, name));
  mkdirSync(join(folder, name));
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toMatchObject({ kind: 'foreign' });
  const others = artefactNames.filter((entry) => entry !== name);
  for (const other of others)
    expect(readFileSync(join(folder, other), 'utf8')).toBe(buildExpectedContents('old')[other]);
});

test("somebody's own backup.sh is not overwritten", () => {
  mkdirSync(folder);
  writeFileSync(join(folder, 'backup.sh'), 'mine');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({
    kind: 'foreign',
    name: 'backup.sh',
  });
  expect(readDirectoryContents()).toEqual({ 'backup.sh': 'mine' });
});

test('a plan.json of another program is not taken for a bundle', () => {
  mkdirSync(folder);
  writeFileSync(join(folder, 'plan.json'), '{"format":"terraform"}');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({
    kind: 'foreign',
    name: 'plan.json',
  });
});

test('a link in place of a generated file is replaced, and what it points to is not touched', () => {
  writeOutputDirectory(folder, buildGeneratedFiles('old'));
  writeFileSync(join(temporaryDirectory, 'elsewhere'), 'mine');
  rmSync(join(folder, 'check.sh'));
  symlinkSync(join(temporaryDirectory, 'elsewhere'), join(folder, 'check.sh'));
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'), { overwrite: true })).toMatchObject({
    kind: 'written',
  });
  expect(readDirectoryContents()).toEqual({ ...buildExpectedContents('new'), 'check.sh.old': 'mine' });
  expect(readFileSync(join(temporaryDirectory, 'elsewhere'), 'utf8')).toBe('mine');
});

test('a file in place of the directory is a failure with a reason', () => {
  writeFileSync(folder, '');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({
    kind: 'failed',
    reason: 'file already exists',
  });
});

test('the checksums are what sha256sum -c takes', () => {
  writeOutputDirectory(folder, buildGeneratedFiles('new'));
  const verifyChecksums = () =>
    spawnSync('sha256sum', ['--quiet', '-c', checksumsName], { cwd: folder, encoding: 'utf8' });
  expect(verifyChecksums()).toMatchObject({ status: 0, stdout: '' });
  writeFileSync(join(folder, 'migrate.sh'), 'mine');
  expect(verifyChecksums().stdout).toMatch(/^migrate\.sh: /);
});

test('an edited file is replaced only on demand, and a copy stays each time', () => {
  writeOutputDirectory(folder, buildGeneratedFiles('old'));
  writeFileSync(join(folder, 'migrate.sh'), 'mine');
  const before = readDirectoryContents();
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toMatchObject({
    kind: 'edited',
    files: [{ name: 'migrate.sh' }],
  });
  expect(readDirectoryContents()).toEqual(before);
  writeOutputDirectory(folder, buildGeneratedFiles('new'), { overwrite: true });
  writeFileSync(join(folder, 'migrate.sh'), 'mine again');
  writeOutputDirectory(folder, buildGeneratedFiles('new'), { overwrite: true });
  const copies = { 'migrate.sh.old': 'mine', 'migrate.sh.old2': 'mine again' };
  expect(readDirectoryContents()).toEqual({ ...buildExpectedContents('new'), ...copies });
});

test('a bundle without checksums is replaced, and copies stay of what differs', () => {
  writeOutputDirectory(folder, buildGeneratedFiles('new'));
  rmSync(join(folder, checksumsName));
  writeFileSync(join(folder, 'migrate.sh'), 'mine');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({
    kind: 'written',
    copies: ['migrate.sh.old'],
  });
  expect(readDirectoryContents()).toEqual({ ...buildExpectedContents('new'), 'migrate.sh.old': 'mine' });
});

test('the line ends of Windows are no edit', () => {
  writeOutputDirectory(folder, buildGeneratedFiles('old'));
  writeFileSync(join(folder, 'migrate.sh'), 'old migrate.sh\r\n');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({ kind: 'written', copies: [] });
});
