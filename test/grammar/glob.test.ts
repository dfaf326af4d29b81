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
])('%s matches as glob(3) does', (pattern, expected) => {
  const names = ['b.conf', 'c.txt', '.hidden.conf', 'a.conf'];
  const files = {
    list: () => names,
    exists: (path: string) => names.includes(path),
    isDirectory: () => false,
  };
  expect(findPathsMatchingGlob(pattern, files)).toEqual(expected);
});

test('a pattern of many stars takes no time', () => {
  const pattern = `${'*a'.repeat(40)}b`;
  const names = ['a'.repeat(200)];
  expect(
    findPathsMatchingGlob(pattern, { list: () => names, exists: () => false, isDirectory: () => false }),
  ).toEqual([]);
});

test('braces that would grow without bounds are cut off', () => {
  expect(expandBraces('{a,b}'.repeat(200)).length).toBeLessThanOrEqual(1024);
});
