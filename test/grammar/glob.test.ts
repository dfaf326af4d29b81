import { expect, test } from 'vitest';
import { expandBraces } from '../../grammar/reader/definitions.ts';
import { findPathsMatchingGlob } from '../../grammar/reader/glob.ts';

test.each([
  ['*.conf', ['a.conf', 'b.conf']],
  ['[!a].conf', ['b.conf']],
  ['.*.conf', ['.hidden.conf']],
  ['{b,a}.conf', ['b.conf', 'a.conf']],
  ['{b,c}.conf', ['b.conf']],
  ['[[:alpha:]].???', ['c.txt']],
  ['[[:constructor:]].conf', []],
  ['\\*.conf', []],
])('the include pattern %s matches the files %j, as in glob(3)', (pattern, expected) => {
  const names = ['b.conf', 'c.txt', '.hidden.conf', 'a.conf'];
  const files = {
    list: () => names,
    exists: (path: string) => names.includes(path),
    isDirectory: () => false,
  };
  expect(findPathsMatchingGlob(pattern, files)).toEqual(expected);
});

test('matching an include pattern with 40 stars finishes without a timeout', () => {
  const pattern = `${'*a'.repeat(40)}b`;
  const names = ['a'.repeat(200)];
  expect(
    findPathsMatchingGlob(pattern, { list: () => names, exists: () => false, isDirectory: () => false }),
  ).toEqual([]);
});

test('brace expansion of an include pattern stops at 1024 results', () => {
  expect(expandBraces('{a,b}'.repeat(200)).length).toBeLessThanOrEqual(1024);
});
