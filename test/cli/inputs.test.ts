import { expect, test } from 'vitest';
import { type InputRequest, parseFileArgumentsIntoNodes } from '../../src/cli/inputs.ts';

const resolveArguments = (words: readonly string[], more: Partial<InputRequest> = {}) =>
  parseFileArgumentsIntoNodes({ words, cwd: '/home/admin/ha', ...more });

const describeResolvedNodes = (words: readonly string[], more?: Partial<InputRequest>) =>
  resolveArguments(words, more).value.nodes.map(
    ({ name, path, named }) => `${name}=${path}${named ? '' : ' assumed'}`,
  );

const listDiagnosticCodes = (words: readonly string[], more?: Partial<InputRequest>) =>
  resolveArguments(words, more).diagnostics.map(({ code }) => code);

test.each([
  ['a name before the equals sign is the node', ['lb1=x.conf', 'lb2=y.conf'], ['lb1=x.conf', 'lb2=y.conf']],
  ['several bare files name their nodes', ['lb1.conf', 'lb2.conf'], ['lb1=lb1.conf', 'lb2=lb2.conf']],
  [
    'files that are called the same everywhere leave the naming to their directories',
    ['lb1/keepalived.conf', 'lb2/etc/keepalived/keepalived.conf'],
    ['lb1=lb1/keepalived.conf', 'lb2=lb2/etc/keepalived/keepalived.conf'],
  ],
  [
    'the word keepalived around a name is not part of it',
    ['keepalived-lb1.conf', 'keepalived.conf.lb2', 'lb3_keepalived.conf'],
    ['lb1=keepalived-lb1.conf', 'lb2=keepalived.conf.lb2', 'lb3=lb3_keepalived.conf'],
  ],
  ['one bare file names its node, as an assumption', ['lb1.conf'], ['lb1=lb1.conf assumed']],
  ['one keepalived.conf is the first node', ['keepalived.conf'], ['node1=keepalived.conf assumed']],
  ['its directory does not name an only file', ['lb7/keepalived.conf'], ['node1=keepalived.conf assumed']],
  ['standard input is the first node', ['-'], ['node1=<stdin> assumed']],
  ['standard input can be named', ['lb1=-', 'lb2=lb2.conf'], ['lb1=<stdin>', 'lb2=lb2.conf']],
  [
    'a pipe of the shell is called after its node, not after its number',
    ['lb1=/dev/fd/63', 'lb2=lb2.conf'],
    ['lb1=<lb1>', 'lb2=lb2.conf'],
  ],
  ['an only pipe is the first node', ['/dev/fd/63'], ['node1=<pipe> assumed']],
  ['an odd name of an only file is no node name', ['my file!.conf'], ['node1=my file!.conf assumed']],
  ['a path with an equals sign is given with its directory', ['./a=b.conf'], ['node1=a=b.conf assumed']],
])('%s', (_what, words, nodes) => {
  expect(listDiagnosticCodes(words)).toEqual([]);
  expect(describeResolvedNodes(words)).toEqual(nodes);
});

test('one file is read once for each of the given nodes', () => {
  expect(describeResolvedNodes(['keepalived.conf'], { nodes: ['lb1', 'lb2'] })).toEqual([
    'lb1=keepalived.conf',
    'lb2=keepalived.conf',
  ]);
});

test.each([
  ['two files for one name', ['a=x.conf', 'a=y.conf'], ['KP402']],
  ['two files with one name in different directories', ['x/lb1.conf', 'y/lb1.conf'], ['KP402']],
  ['a file name that no node can have', ['lb 1.conf', 'lb2.conf'], ['KP404']],
  ['a name that no node can have', ['-x=a.conf'], ['KP404']],
  ['standard input twice', ['a=-', 'b=-'], ['KP405']],
  ['several pipes without names', ['/dev/fd/63', '/dev/fd/62'], ['KP403', 'KP403']],
  ['no file after the equals sign', ['lb1='], ['KP401']],
])('%s is one clear error', (_what, words, codes) => {
  expect(listDiagnosticCodes(words)).toEqual(codes);
});

test('a name that is given twice for one file is an error', () => {
  expect(listDiagnosticCodes(['k.conf'], { nodes: ['a', 'a'] })).toEqual(['KP402']);
});

test('files without any telling name are refused', () => {
  expect(listDiagnosticCodes(['/keepalived.conf', '/etc/keepalived/keepalived.conf'])).toEqual([
    'KP403',
    'KP403',
  ]);
});

test('paths are shown from the directory that all files share, wherever kp2pcm is called', () => {
  const words = ['/srv/ha/lb1/keepalived.conf', '/srv/ha/lb2/keepalived.conf'];
  const listDisplayedPaths = (cwd: string) =>
    resolveArguments(words, { cwd }).value.nodes.map(({ path }) => path);
  expect(listDisplayedPaths('/')).toEqual(['lb1/keepalived.conf', 'lb2/keepalived.conf']);
  expect(listDisplayedPaths('/srv/ha/lb1')).toEqual(listDisplayedPaths('/'));
  expect(resolveArguments(words).value.root).toBe('/srv/ha');
});

test('files from different corners of the disk are shown by the endings that tell their directories apart', () => {
  const listDisplayedPaths = (words: string[]) => resolveArguments(words).value.nodes.map(({ path }) => path);
  expect(listDisplayedPaths(['/tmp/lb1.conf', '/srv/ha/lb2.conf'])).toEqual(['tmp/lb1.conf', 'ha/lb2.conf']);
  expect(listDisplayedPaths(['/tmp/ha/lb1.conf', '/srv/ha/lb2.conf'])).toEqual([
    'tmp/ha/lb1.conf',
    'srv/ha/lb2.conf',
  ]);
});

test('directories that only begin alike are not shared', () => {
  expect(resolveArguments(['/srv/lb/a.conf', '/srv/lb2/b.conf']).value.root).toBe('/srv');
});

test.each([
  ['lb1.conf.txt', 'lb1'],
  ['lb1 (1).conf', 'lb1'],
  ['lb1.conf.orig.txt', 'lb1'],
  ['lb1.example.com.conf', 'lb1.example.com'],
  ['lb1.conf.1', 'lb1'],
  ['lb1.conf.2024-05-01', 'lb1'],
  ['lb1.conf.rpmnew', 'lb1'],
  ['lb1.conf.before-upgrade', 'lb1'],
  ['keepalived.conf.lb1.dpkg-old', 'lb1'],
  ['keepalived-lb1.conf.~1~', 'lb1'],
  ['lb1/keepalived.conf.save', 'lb1'],
  ['lb1/keepalived.conf.20240501', 'lb1'],
  ['keepalived.conf.192.0.2.1', '192.0.2.1'],
])('%s is the file of %s, whatever a copy has behind its name', (file, node) => {
  expect(describeResolvedNodes([file, 'x=y.conf'])[0]).toBe(`${node}=${file}`);
});

test('a help line with a file name can be pasted into a shell', () => {
  const [problem] = resolveArguments(['lb 1.conf', 'lb2.conf']).diagnostics;
  expect(problem?.help).toMatch(/ 'NAME=lb 1\.conf'$/);
});
