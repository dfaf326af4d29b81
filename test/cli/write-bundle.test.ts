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
import { writeOutputDirectory } from '../../src/cli/write-bundle.ts';
import { checksumsName } from '../../src/emit/scripts.ts';
import { planFormat } from '../../src/plan/plan.ts';
import { type Artefact, artefactNames } from '../../src/translation.ts';

let top = '';
let folder = '';

beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'kp2pcm-bundle-'));
  folder = join(top, 'migration');
});
afterEach(() => rmSync(top, { recursive: true }));

const bundle = (mark: string): Artefact[] =>
  artefactNames.map((name) => ({
    name,
    text: name === 'plan.json' ? `{"format":"${planFormat}","mark":"${mark}"}\n` : `${mark} ${name}\n`,
    executable: name.endsWith('.sh'),
  }));

const contents = (path = folder) =>
  Object.fromEntries(
    readdirSync(path)
      .filter((name) => name !== checksumsName)
      .sort()
      .map((name) => [name, readFileSync(join(path, name), 'utf8')]),
  );
const expected = (mark: string) => Object.fromEntries(bundle(mark).map(({ name, text }) => [name, text]));

test('the directory holds the generated files and nothing else, scripts with their run bit', () => {
  expect(writeOutputDirectory(folder, bundle('new'))).toEqual({ kind: 'written', copies: [] });
  expect(contents()).toEqual(expected('new'));
  for (const { name, executable } of bundle('new')) {
    expect(statSync(join(folder, name)).mode & 0o777, name).toBe(executable ? 0o755 : 0o644);
  }
});

test('directories are made as needed', () => {
  const deep = join(folder, 'a', 'b');
  expect(writeOutputDirectory(deep, bundle('new'))).toEqual({ kind: 'written', copies: [] });
  expect(contents(deep)).toEqual(expected('new'));
});

test('a former bundle is replaced and other files stay', () => {
  writeOutputDirectory(folder, bundle('old'));
  writeFileSync(join(folder, 'notes.txt'), 'mine');
  expect(writeOutputDirectory(folder, bundle('new'))).toEqual({ kind: 'written', copies: [] });
  expect(contents()).toEqual({ ...expected('new'), 'notes.txt': 'mine' });
});

test.each([1, 2, 3, 4, 5, 6, 7])(
  'when the rename number %i fails, the former bundle is complete again',
  (failing) => {
    writeOutputDirectory(folder, bundle('old'));
    let count = 0;
    const rename: typeof renameSync = (from, to) => {
      if (++count === failing) throw new Error('ENOSPC: no space left on device, rename');
      renameSync(from, to);
    };
    expect(writeOutputDirectory(folder, bundle('new'), { rename })).toEqual({
      kind: 'failed',
      reason: 'no space left on device',
    });
    expect(contents()).toEqual(expected('old'));
  },
);

test('when it fails in a new directory, nothing is left of it', () => {
  let count = 0;
  const rename: typeof renameSync = (from, to) => {
    if (++count === 3) throw new Error('no');
    renameSync(from, to);
  };
  expect(writeOutputDirectory(join(folder, 'deep'), bundle('new'), { rename })).toMatchObject({
    kind: 'failed',
  });
  expect(readdirSync(top)).toEqual([]);
});

test.each(artefactNames)('a directory in place of %s stops it before anything is written', (name) => {
  writeOutputDirectory(folder, bundle('old'));
  rmSync(join(folder, name));
  mkdirSync(join(folder, name));
  expect(writeOutputDirectory(folder, bundle('new'))).toMatchObject({ kind: 'foreign' });
  const others = artefactNames.filter((entry) => entry !== name);
  for (const other of others) expect(readFileSync(join(folder, other), 'utf8')).toBe(expected('old')[other]);
});

test("somebody's own backup.sh is not overwritten", () => {
  mkdirSync(folder);
  writeFileSync(join(folder, 'backup.sh'), 'mine');
  expect(writeOutputDirectory(folder, bundle('new'))).toEqual({ kind: 'foreign', name: 'backup.sh' });
  expect(contents()).toEqual({ 'backup.sh': 'mine' });
});

test('a plan.json of another program is not taken for a bundle', () => {
  mkdirSync(folder);
  writeFileSync(join(folder, 'plan.json'), '{"format":"terraform"}');
  expect(writeOutputDirectory(folder, bundle('new'))).toEqual({ kind: 'foreign', name: 'plan.json' });
});

test('a link in place of a generated file is replaced, and what it points to is not touched', () => {
  writeOutputDirectory(folder, bundle('old'));
  writeFileSync(join(top, 'elsewhere'), 'mine');
  rmSync(join(folder, 'check.sh'));
  symlinkSync(join(top, 'elsewhere'), join(folder, 'check.sh'));
  expect(writeOutputDirectory(folder, bundle('new'), { overwrite: true })).toMatchObject({ kind: 'written' });
  expect(contents()).toEqual({ ...expected('new'), 'check.sh.old': 'mine' });
  expect(readFileSync(join(top, 'elsewhere'), 'utf8')).toBe('mine');
});

test('a file in place of the directory is a failure with a reason', () => {
  writeFileSync(folder, '');
  expect(writeOutputDirectory(folder, bundle('new'))).toEqual({
    kind: 'failed',
    reason: 'file already exists',
  });
});

test('the checksums are what sha256sum -c takes', () => {
  writeOutputDirectory(folder, bundle('new'));
  const check = () =>
    spawnSync('sha256sum', ['--quiet', '-c', checksumsName], { cwd: folder, encoding: 'utf8' });
  expect(check()).toMatchObject({ status: 0, stdout: '' });
  writeFileSync(join(folder, 'migrate.sh'), 'mine');
  expect(check().stdout).toMatch(/^migrate\.sh: /);
});

test('an edited file is replaced only on demand, and a copy stays each time', () => {
  writeOutputDirectory(folder, bundle('old'));
  writeFileSync(join(folder, 'migrate.sh'), 'mine');
  const before = contents();
  expect(writeOutputDirectory(folder, bundle('new'))).toMatchObject({
    kind: 'edited',
    files: [{ name: 'migrate.sh' }],
  });
  expect(contents()).toEqual(before);
  writeOutputDirectory(folder, bundle('new'), { overwrite: true });
  writeFileSync(join(folder, 'migrate.sh'), 'mine again');
  writeOutputDirectory(folder, bundle('new'), { overwrite: true });
  const copies = { 'migrate.sh.old': 'mine', 'migrate.sh.old2': 'mine again' };
  expect(contents()).toEqual({ ...expected('new'), ...copies });
});

test('a bundle without checksums is replaced, and copies stay of what differs', () => {
  writeOutputDirectory(folder, bundle('new'));
  rmSync(join(folder, checksumsName));
  writeFileSync(join(folder, 'migrate.sh'), 'mine');
  expect(writeOutputDirectory(folder, bundle('new'))).toEqual({
    kind: 'written',
    copies: ['migrate.sh.old'],
  });
  expect(contents()).toEqual({ ...expected('new'), 'migrate.sh.old': 'mine' });
});

test('the line ends of Windows are no edit', () => {
  writeOutputDirectory(folder, bundle('old'));
  writeFileSync(join(folder, 'migrate.sh'), 'old migrate.sh\r\n');
  expect(writeOutputDirectory(folder, bundle('new'))).toEqual({ kind: 'written', copies: [] });
});
