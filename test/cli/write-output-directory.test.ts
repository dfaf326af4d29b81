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
import { writeOutputDirectory } from '../../src/cli/output-directory/write-output-directory.ts';
import { type Artefact, generatedFileNames } from '../../src/emit/output-files.ts';
import { checksumsName } from '../../src/emit/scripts/scripts.ts';
import { planFormat } from '../../src/plan/plan.ts';

let temporaryDirectory = '';
let folder = '';

beforeEach(() => {
  temporaryDirectory = mkdtempSync(join(tmpdir(), 'kp2pcm-bundle-'));
  folder = join(temporaryDirectory, 'migration');
});
afterEach(() => rmSync(temporaryDirectory, { recursive: true }));

const buildGeneratedFiles = (mark: string): Artefact[] =>
  generatedFileNames.map((name) => ({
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

test('the output directory gets only the generated files, and the scripts are executable', () => {
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({ kind: 'written', copies: [] });
  expect(readDirectoryContents()).toEqual(buildExpectedContents('new'));
  for (const { name, executable } of buildGeneratedFiles('new')) {
    expect(statSync(join(folder, name)).mode & 0o777, name).toBe(executable ? 0o755 : 0o644);
  }
});

test('missing parent directories of the output directory are created', () => {
  const deep = join(folder, 'a', 'b');
  expect(writeOutputDirectory(deep, buildGeneratedFiles('new'))).toEqual({ kind: 'written', copies: [] });
  expect(readDirectoryContents(deep)).toEqual(buildExpectedContents('new'));
});

test('earlier generated files are replaced, and other files in the directory are kept', () => {
  writeOutputDirectory(folder, buildGeneratedFiles('old'));
  writeFileSync(join(folder, 'notes.txt'), 'mine');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({ kind: 'written', copies: [] });
  expect(readDirectoryContents()).toEqual({ ...buildExpectedContents('new'), 'notes.txt': 'mine' });
});

test.each([1, 2, 3, 4, 5, 6, 7])(
  'if rename number %i fails, all earlier generated files are restored',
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

test('if writing a new output directory fails, the directories that were created are removed', () => {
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

test.each(generatedFileNames)('if %s is a directory, no file in the output directory is changed', (name) => {
  writeOutputDirectory(folder, buildGeneratedFiles('old'));
  rmSync(join(folder, name));
  mkdirSync(join(folder, name));
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toMatchObject({ kind: 'foreign' });
  const others = generatedFileNames.filter((entry) => entry !== name);
  for (const other of others)
    expect(readFileSync(join(folder, other), 'utf8')).toBe(buildExpectedContents('old')[other]);
});

test('a backup.sh that kp2pcm did not write is not overwritten', () => {
  mkdirSync(folder);
  writeFileSync(join(folder, 'backup.sh'), 'mine');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({
    kind: 'foreign',
    name: 'backup.sh',
  });
  expect(readDirectoryContents()).toEqual({ 'backup.sh': 'mine' });
});

test('a plan.json of another program is not overwritten', () => {
  mkdirSync(folder);
  writeFileSync(join(folder, 'plan.json'), '{"format":"terraform"}');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({
    kind: 'foreign',
    name: 'plan.json',
  });
});

test('--overwrite replaces a symbolic link in the output directory, and leaves its target unchanged', () => {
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

test('writing fails with a reason if the output directory is a regular file', () => {
  writeFileSync(folder, '');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({
    kind: 'failed',
    reason: 'file already exists',
  });
});

test('sha256sum -c accepts kp2pcm.sha256, and detects an edited script', () => {
  writeOutputDirectory(folder, buildGeneratedFiles('new'));
  const verifyChecksums = () =>
    spawnSync('sha256sum', ['--quiet', '-c', checksumsName], { cwd: folder, encoding: 'utf8' });
  expect(verifyChecksums()).toMatchObject({ status: 0, stdout: '' });
  writeFileSync(join(folder, 'migrate.sh'), 'mine');
  expect(verifyChecksums().stdout).toMatch(/^migrate\.sh: /);
});

test('an edited file is replaced only with --overwrite, and each edited version is kept as a copy', () => {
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

test('an output directory without kp2pcm.sha256 is rewritten, and files that differ are kept as copies', () => {
  writeOutputDirectory(folder, buildGeneratedFiles('new'));
  rmSync(join(folder, checksumsName));
  writeFileSync(join(folder, 'migrate.sh'), 'mine');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({
    kind: 'written',
    copies: ['migrate.sh.old'],
  });
  expect(readDirectoryContents()).toEqual({ ...buildExpectedContents('new'), 'migrate.sh.old': 'mine' });
});

test('a file whose line endings were changed to CRLF does not count as edited', () => {
  writeOutputDirectory(folder, buildGeneratedFiles('old'));
  writeFileSync(join(folder, 'migrate.sh'), 'old migrate.sh\r\n');
  expect(writeOutputDirectory(folder, buildGeneratedFiles('new'))).toEqual({ kind: 'written', copies: [] });
});
