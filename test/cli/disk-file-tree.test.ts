import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createDiskFileTree, maxFileBytes, readStandardInput } from '../../src/cli/input/disk-file-tree.ts';

let root = '';

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'kp2pcm-tree-'));
  mkdirSync(join(root, 'conf.d'));
  writeFileSync(join(root, 'a.conf'), 'router_id ü\r\n');
  writeFileSync(join(root, 'bom.conf'), '\ufeffglobal_defs {\n');
  writeFileSync(join(root, 'latin1.conf'), Buffer.from([0x72, 0xfc, 0x0a]));
  writeFileSync(join(root, 'binary.conf'), Buffer.from([0x72, 0, 0x0a]));
  writeFileSync(join(root, 'run.conf'), '');
  chmodSync(join(root, 'run.conf'), 0o755);
  writeFileSync(join(root, 'huge.conf'), '');
  truncateSync(join(root, 'huge.conf'), maxFileBytes + 1);
  writeFileSync(join(root, 'conf.d', 'x.conf'), '');
  symlinkSync('loop.conf', join(root, 'loop.conf'));
  execFileSync('bash', ['-c', 'mkfifo "$1"', 'bash', join(root, 'pipe.conf')]);
});

afterAll(() => rmSync(root, { recursive: true }));

const createTestFileTree = (given: readonly string[] = []) =>
  createDiskFileTree({ root, given: new Map(given.map((name) => [name, { path: join(root, name) }])) });

test.each([
  ['a.conf', { kind: 'text', text: 'router_id ü\r\n' }],
  ['bom.conf', { kind: 'text', text: '\ufeffglobal_defs {\n' }],
  ['latin1.conf', { kind: 'text', text: 'r\ufffd\n' }],
  ['binary.conf', { kind: 'binary' }],
  ['huge.conf', { kind: 'too-large' }],
  ['conf.d', { kind: 'directory' }],
  ['missing.conf', { kind: 'missing' }],
  ['a.conf/b.conf', { kind: 'missing' }],
  ['loop.conf', { kind: 'link-loop' }],
])('reading %s from the disk returns %j', (path, content) => {
  expect(createTestFileTree().read(path)).toEqual(content);
});

test('an executable copy of a configuration is read like any other file', () => {
  expect(createTestFileTree().read('run.conf')).toMatchObject({ kind: 'text' });
  expect(createTestFileTree(['run.conf']).read('run.conf')).toMatchObject({ kind: 'text' });
});

test('an included named pipe without a writer is refused instead of blocking', () => {
  expect(createTestFileTree().read('pipe.conf')).toEqual({ kind: 'special' });
});

test('/dev/zero as an input file is refused as too large', () => {
  const given = new Map([['zero', { path: '/dev/zero' }]]);
  expect(createDiskFileTree({ root, given }).read('zero')).toEqual({ kind: 'too-large' });
});

test('a file is read only once, so that all nodes get the same text even if it changes', () => {
  const once = createTestFileTree();
  writeFileSync(join(root, 'changing.conf'), 'before');
  const first = once.read('changing.conf');
  writeFileSync(join(root, 'changing.conf'), 'after');
  expect(once.read('changing.conf')).toEqual(first);
});

test('a relative glob pattern matches relative paths, and an absolute pattern matches absolute paths', () => {
  expect(createTestFileTree().match('conf.d/*.conf')).toEqual(['conf.d/x.conf']);
  expect(createTestFileTree().match(`${root}/conf.d/*.conf`)).toEqual([`${root}/conf.d/x.conf`]);
  expect(createTestFileTree().match('none/*.conf')).toEqual([]);
});

test('endless standard input is read only up to the size limit', async () => {
  let chunks = 0;
  async function* generateEndlessInput() {
    for (;;) {
      chunks++;
      yield new Uint8Array(1024 * 1024);
    }
  }
  expect(await readStandardInput(generateEndlessInput())).toEqual({ kind: 'too-large' });
  expect(chunks).toBe(33);
});

test('a UTF-8 character that is split between two chunks of standard input is decoded correctly', async () => {
  async function* generateSplitCharacter() {
    yield new Uint8Array([0xc3]);
    yield new Uint8Array([0xbc]);
  }
  expect(await readStandardInput(generateSplitCharacter())).toEqual({
    kind: 'text',
    text: 'ü',
  });
});

async function decodeAsStandardInput(bytes: Buffer) {
  async function* generateSingleChunk() {
    yield bytes;
  }
  return await readStandardInput(generateSingleChunk());
}

test('one Latin-1 byte does not change how the UTF-8 text in the same file is decoded', async () => {
  const bytes = Buffer.concat([Buffer.from('# M'), Buffer.from([0xfc]), Buffer.from('\nprüfe.sh\n')]);
  expect(await decodeAsStandardInput(bytes)).toMatchObject({ text: '# M\ufffd\nprüfe.sh\n' });
});

function encodeUtf32(text: string): Buffer {
  return Buffer.from(Uint32Array.from(text, (letter) => letter.codePointAt(0) ?? 0).buffer);
}

const encodeUtf16WithBom = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');

test.each([
  ['little-endian', encodeUtf16WithBom('# Привет, 世界 😀\nglobal_defs {\n}\n')],
  ['big-endian', encodeUtf16WithBom('# Привет, 世界 😀\nglobal_defs {\n}\n').swap16()],
])('UTF-16 with a byte order mark is decoded as text: %s', async (_, bytes) => {
  const text = '# Привет, 世界 😀\nglobal_defs {\n}\n';
  expect(await decodeAsStandardInput(bytes)).toEqual({ kind: 'text', text });
});

test.each([
  ['UTF-16LE', Buffer.from('global_defs {\n}\n', 'utf16le')],
  ['UTF-16BE', Buffer.from('global_defs {\n}\n', 'utf16le').swap16()],
  ['UTF-16LE', Buffer.from('# Привет\nglobal_defs {\n}\n', 'utf16le')],
  ['UTF-32', encodeUtf32('\ufeffglobal_defs {\n}\n')],
  ['UTF-32', encodeUtf32('\ufeffglobal_defs {\n}\n').swap32()],
  ['UTF-32LE', encodeUtf32('global_defs {\n}\n')],
  ['UTF-32BE', encodeUtf32('global_defs {\n}\n').swap32()],
  ['UTF-16LE', Buffer.from('\nglobal_defs {\n}\n', 'utf16le')],
  ['gzip', gzipSync('global_defs {\n}\n')],
])('%s counts as binary (case %#)', async (_, bytes) => {
  expect(await decodeAsStandardInput(bytes)).toEqual({ kind: 'binary' });
});
