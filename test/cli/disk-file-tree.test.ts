import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createDiskFileTree, maxFileBytes, readStandardInput } from '../../src/cli/disk-file-tree.ts';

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
  ['a.conf', { kind: 'text', text: 'router_id ü\r\n', encoding: 'utf-8' }],
  ['bom.conf', { kind: 'text', text: '\ufeffglobal_defs {\n', encoding: 'utf-8' }],
  ['latin1.conf', { kind: 'text', text: 'rü\n', encoding: 'latin1', foreignAt: [1] }],
  ['binary.conf', { kind: 'binary' }],
  ['huge.conf', { kind: 'too-large' }],
  ['conf.d', { kind: 'directory' }],
  ['missing.conf', { kind: 'missing' }],
  ['a.conf/b.conf', { kind: 'missing' }],
  ['loop.conf', { kind: 'forbidden' }],
])('%s reads as %j', (path, content) => {
  expect(createTestFileTree().read(path)).toEqual(content);
});

test('that a copy is executable does not matter: it says nothing of the file on the node', () => {
  expect(createTestFileTree().read('run.conf')).toMatchObject({ kind: 'text' });
  expect(createTestFileTree(['run.conf']).read('run.conf')).toMatchObject({ kind: 'text' });
});

test('an included pipe without a writer is refused and does not hold the program up', () => {
  expect(createTestFileTree().read('pipe.conf')).toEqual({ kind: 'special' });
});

test('a named device that never ends is read up to the limit', () => {
  const given = new Map([['zero', { path: '/dev/zero' }]]);
  expect(createDiskFileTree({ root, given }).read('zero')).toEqual({ kind: 'too-large' });
});

test('a file is read once, so that all nodes see one text', () => {
  const once = createTestFileTree();
  writeFileSync(join(root, 'changing.conf'), 'before');
  const first = once.read('changing.conf');
  writeFileSync(join(root, 'changing.conf'), 'after');
  expect(once.read('changing.conf')).toEqual(first);
});

test('patterns give paths in the terms of the pattern, relative or absolute', () => {
  expect(createTestFileTree().match('conf.d/*.conf')).toEqual(['conf.d/x.conf']);
  expect(createTestFileTree().match(`${root}/conf.d/*.conf`)).toEqual([`${root}/conf.d/x.conf`]);
  expect(createTestFileTree().match('none/*.conf')).toEqual([]);
});

test('standard input is not read beyond the limit', async () => {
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

test('a character that two chunks of standard input share survives', async () => {
  async function* generateSplitCharacter() {
    yield new Uint8Array([0xc3]);
    yield new Uint8Array([0xbc]);
  }
  expect(await readStandardInput(generateSplitCharacter())).toEqual({
    kind: 'text',
    text: 'ü',
    encoding: 'utf-8',
  });
});

async function decodeAsStandardInput(bytes: Buffer) {
  async function* generateSingleChunk() {
    yield bytes;
  }
  return await readStandardInput(generateSingleChunk());
}

test('one foreign byte leaves the words that are UTF-8 as they are', async () => {
  const bytes = Buffer.concat([Buffer.from('# M'), Buffer.from([0xfc]), Buffer.from('\nprüfe.sh\n')]);
  expect(await decodeAsStandardInput(bytes)).toMatchObject({ text: '# Mü\nprüfe.sh\n', foreignAt: [3] });
});

function encodeUtf32(text: string): Buffer {
  return Buffer.from(Uint32Array.from(text, (letter) => letter.codePointAt(0) ?? 0).buffer);
}

const encodeUtf16WithBom = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');

test.each([
  ['as PowerShell writes it', encodeUtf16WithBom('# Привет, 世界 😀\r\nglobal_defs {\r\n}\r\n')],
  ['with the other order of bytes', encodeUtf16WithBom('# Привет, 世界 😀\nglobal_defs {\n}\n').swap16()],
])('UTF-16 with its mark is read like any other text: %s', async (_, bytes) => {
  const text = '# Привет, 世界 😀\nglobal_defs {\n}\n';
  expect(await decodeAsStandardInput(bytes)).toEqual({ kind: 'text', text, encoding: 'utf-8' });
});

test.each([
  ['UTF-16', encodeUtf16WithBom('global_defs {\n}\n').subarray(0, -1)],
  [
    'UTF-16',
    Buffer.concat([
      encodeUtf16WithBom('global_defs {\n}\n'),
      Buffer.from('vrrp_instance VI_1 {\n  priority 100\n'),
    ]),
  ],
  ['UTF-16', encodeUtf16WithBom('# \ud83d\n')],
  ['UTF-16LE', Buffer.from('global_defs {\n}\n', 'utf16le')],
  ['UTF-16BE', Buffer.from('global_defs {\n}\n', 'utf16le').swap16()],
  ['UTF-16LE', Buffer.from('# Привет\nglobal_defs {\n}\n', 'utf16le')],
  ['UTF-32', encodeUtf32('\ufeffglobal_defs {\n}\n')],
  ['UTF-32', encodeUtf32('\ufeffglobal_defs {\n}\n').swap32()],
  ['UTF-32LE', encodeUtf32('global_defs {\n}\n')],
  ['UTF-32BE', encodeUtf32('global_defs {\n}\n').swap32()],
  ['old-mac', Buffer.from('global_defs {\r}\r')],
  ['gzip', gzipSync('global_defs {\n}\n')],
])('%s is known by its bytes', async (form, bytes) => {
  expect(await decodeAsStandardInput(bytes)).toEqual({ kind: 'binary', form });
});
