import { expect, test } from 'vitest';
import { type InputRequest, parseFileArgumentsIntoNodes } from '../../src/cli/input/inputs.ts';

const resolveArguments = (words: readonly string[], more: Partial<InputRequest> = {}) =>
  parseFileArgumentsIntoNodes({ words, cwd: '/home/admin/ha', ...more });

const describeResolvedNodes = (words: readonly string[], more?: Partial<InputRequest>) =>
  resolveArguments(words, more).value.nodes.map(
    ({ name, path, named }) => `${name}=${path}${named ? '' : ' assumed'}`,
  );

const listDiagnosticCodes = (words: readonly string[], more?: Partial<InputRequest>) =>
  resolveArguments(words, more).diagnostics.map(({ code }) => code);

test.each([
  ['NAME=FILE sets the node name', ['lb1=x.conf', 'lb2=y.conf'], ['lb1=x.conf', 'lb2=y.conf']],
  [
    'with several files, the file names become the node names',
    ['lb1.conf', 'lb2.conf'],
    ['lb1=lb1.conf', 'lb2=lb2.conf'],
  ],
  [
    'if all files are named keepalived.conf, their directories give the node names',
    ['lb1/keepalived.conf', 'lb2/etc/keepalived/keepalived.conf'],
    ['lb1=lb1/keepalived.conf', 'lb2=lb2/etc/keepalived/keepalived.conf'],
  ],
  [
    'the word keepalived in a file name is not part of the node name',
    ['keepalived-lb1.conf', 'keepalived.conf.lb2', 'lb3_keepalived.conf'],
    ['lb1=keepalived-lb1.conf', 'lb2=keepalived.conf.lb2', 'lb3=lb3_keepalived.conf'],
  ],
  ['the name of a single file is assumed to be the node name', ['lb1.conf'], ['lb1=lb1.conf assumed']],
  [
    'the node of a single keepalived.conf is named node1',
    ['keepalived.conf'],
    ['node1=keepalived.conf assumed'],
  ],
  [
    'the directory of a single keepalived.conf does not give the node name',
    ['lb7/keepalived.conf'],
    ['node1=keepalived.conf assumed'],
  ],
  ['the node of standard input is named node1', ['-'], ['node1=<stdin> assumed']],
  [
    'NAME=- sets the node name for standard input',
    ['lb1=-', 'lb2=lb2.conf'],
    ['lb1=<stdin>', 'lb2=lb2.conf'],
  ],
  [
    'a process substitution is shown by its node name instead of /dev/fd/63',
    ['lb1=/dev/fd/63', 'lb2=lb2.conf'],
    ['lb1=<lb1>', 'lb2=lb2.conf'],
  ],
  ['the node of a single process substitution is named node1', ['/dev/fd/63'], ['node1=<pipe> assumed']],
  [
    'the node is named node1 if the name of a single file is not a valid node name',
    ['my file!.conf'],
    ['node1=my file!.conf assumed'],
  ],
  ['./a=b.conf is read as a path and not as NAME=FILE', ['./a=b.conf'], ['node1=a=b.conf assumed']],
])('file arguments: %s', (_what, words, nodes) => {
  expect(listDiagnosticCodes(words)).toEqual([]);
  expect(describeResolvedNodes(words)).toEqual(nodes);
});

test('one file is read once for each name of --nodes', () => {
  expect(describeResolvedNodes(['keepalived.conf'], { nodes: ['lb1', 'lb2'] })).toEqual([
    'lb1=keepalived.conf',
    'lb2=keepalived.conf',
  ]);
});

test.each([
  ['two files for the same node', ['a=x.conf', 'a=y.conf'], ['KP402']],
  ['two files with one name in different directories', ['x/lb1.conf', 'y/lb1.conf'], ['KP402']],
  ['a file name that is not a valid node name', ['lb 1.conf', 'lb2.conf'], ['KP404']],
  ['an invalid node name before the equals sign', ['-x=a.conf'], ['KP404']],
  ['standard input twice', ['a=-', 'b=-'], ['KP405']],
  ['several pipes without names', ['/dev/fd/63', '/dev/fd/62'], ['KP403', 'KP403']],
  ['no file after the equals sign', ['lb1='], ['KP401']],
])('file arguments are refused: %s', (_what, words, codes) => {
  expect(listDiagnosticCodes(words)).toEqual(codes);
});

test('the same node name twice in --nodes is an error', () => {
  expect(listDiagnosticCodes(['k.conf'], { nodes: ['a', 'a'] })).toEqual(['KP402']);
});

test('files are refused if their paths contain no node name', () => {
  expect(listDiagnosticCodes(['/keepalived.conf', '/etc/keepalived/keepalived.conf'])).toEqual([
    'KP403',
    'KP403',
  ]);
});

test('paths are shown relative to the common directory of the files, whatever the working directory is', () => {
  const words = ['/srv/ha/lb1/keepalived.conf', '/srv/ha/lb2/keepalived.conf'];
  const listDisplayedPaths = (cwd: string) =>
    resolveArguments(words, { cwd }).value.nodes.map(({ path }) => path);
  expect(listDisplayedPaths('/')).toEqual(['lb1/keepalived.conf', 'lb2/keepalived.conf']);
  expect(listDisplayedPaths('/srv/ha/lb1')).toEqual(listDisplayedPaths('/'));
  expect(resolveArguments(words).value.root).toBe('/srv/ha');
});

test('files without a common directory are shown with enough of their paths to tell them apart', () => {
  const listDisplayedPaths = (words: string[]) => resolveArguments(words).value.nodes.map(({ path }) => path);
  expect(listDisplayedPaths(['/tmp/lb1.conf', '/srv/ha/lb2.conf'])).toEqual(['tmp/lb1.conf', 'ha/lb2.conf']);
  expect(listDisplayedPaths(['/tmp/ha/lb1.conf', '/srv/ha/lb2.conf'])).toEqual([
    'tmp/ha/lb1.conf',
    'srv/ha/lb2.conf',
  ]);
});

test('the common directory of /srv/lb and /srv/lb2 is /srv', () => {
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
])('the file %s gives the node name %s', (file, node) => {
  expect(describeResolvedNodes([file, 'x=y.conf'])[0]).toBe(`${node}=${file}`);
});

test('a file name with a space is quoted for the shell in a help line', () => {
  const [problem] = resolveArguments(['lb 1.conf', 'lb2.conf']).diagnostics;
  expect(problem?.help).toMatch(/ 'NAME=lb 1\.conf'$/);
});
