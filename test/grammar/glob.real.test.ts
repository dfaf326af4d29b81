import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findPathsMatchingGlob } from '../../grammar/reader/glob.ts';
import { requireTool } from '../require-tool.ts';

let root = '';
const files = [
  'a.conf',
  'b.conf',
  'B.conf',
  'c.txt',
  '.hidden.conf',
  'conf.d/10-vip.conf',
  'conf.d/2-lvs.conf',
  'conf.d/[x].conf',
  'conf.d/a-b.conf',
  'conf.d/sub/z.conf',
  'other.d/10-vip.conf',
  'ünï.conf',
  'with space.conf',
  'star*.conf',
];

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'kp2pcm-glob-'));
  for (const file of files) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), '');
  }
});

afterAll(() => rmSync(root, { recursive: true }));

const findMatchingTestFiles = (pattern: string) =>
  findPathsMatchingGlob(pattern, {
    list: (directory) => {
      try {
        return readdirSync(join(root, directory));
      } catch {
        return [];
      }
    },
    exists: (path) => existsSync(join(root, path)),
    isDirectory: (path) => statSync(join(root, path)).isDirectory(),
  });

/** A Python program that prints the expected matches. It calls glob(3) with GLOB_BRACE, as Keepalived does. */
const libcGlobProgram = `
import ctypes, os, sys
libc = ctypes.CDLL(None)
os.chdir(sys.argv[1])
for pattern in sys.argv[2:]:
    room = ctypes.create_string_buffer(1024)
    libc.glob(pattern.encode(), 1 << 10, None, room)
    count = ctypes.cast(room, ctypes.POINTER(ctypes.c_size_t))[0]
    paths = ctypes.cast(ctypes.addressof(room) + 8, ctypes.POINTER(ctypes.POINTER(ctypes.c_char_p)))[0]
    sys.stdout.buffer.write(b'\\0'.join(paths[i] for i in range(count)) + b'\\n')
`;

const patterns = [
  '*.conf',
  '*',
  '?.conf',
  '.*.conf',
  '[ab].conf',
  '[!a].conf',
  '[^a].conf',
  '[a-z].conf',
  '[[:upper:]].conf',
  '[]x].conf',
  '[.conf',
  'conf.d/*.conf',
  'conf.d/[0-9]*.conf',
  'conf.d/\\[x\\].conf',
  'conf.d/[[]x].conf',
  'conf.d/a[-]b.conf',
  '*/10-*.conf',
  '*.d/*/z.conf',
  '{b,a}.conf',
  '{other,conf}.d/*.conf',
  '{a,missing}.conf',
  'conf.d/{10-vip,{2-lvs,a-b}}.conf',
  '{conf.d/*,?}.conf',
  'a{}.conf',
  'star\\*.conf',
  '*space*',
  '*ï.conf',
  '**.conf',
  'missing/*.conf',
  'a.conf/*',
  'a.conf',
  './a.conf',
  'conf.d/../a.conf',
  'conf.d/*/../*.conf',
];

describe.skipIf(!requireTool('python3'))(
  'an include pattern matches the same files as glob(3) with GLOB_BRACE',
  () => {
    let expected: string[][] = [];
    beforeAll(() => {
      const env = { ...process.env, LC_ALL: 'C.UTF-8' };
      const output = execFileSync('python3', ['-c', libcGlobProgram, root, ...patterns], {
        encoding: 'utf8',
        env,
      });
      expected = output.split('\n').map((line) => line.split('\0').filter((path) => path !== ''));
    });

    test.each(patterns.map((pattern, index) => [pattern, index] as const))('%s', (pattern, index) => {
      expect(findMatchingTestFiles(pattern)).toEqual(expected[index]);
    });
  },
);
