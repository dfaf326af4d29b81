import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { getFixturePlan } from '../docs/fixture-plans.ts';
import { requireTool } from '../require-tool.ts';

const { files } = getFixturePlan('companion/ganesha');
let root: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kp2pcm-ganesha-'));
});
afterEach(() => rmSync(root, { recursive: true }));

/** Returns a file of the plan, changed so that its directories are `own` and `shared` in the test's directory. */
const readFile = (name: string): string =>
  (files.find(({ path }) => path.endsWith(name))?.content ?? 'exit 99')
    .replaceAll('/var/lib/nfs/ganesha', join(root, 'own'))
    .replaceAll('/data/ganesha', join(root, 'shared'));

function createDirectories(...directories: readonly string[]): void {
  for (const directory of directories) mkdirSync(join(root, directory), { recursive: true });
}

it.each([
  ['node0/', ['node0']],
  ['', []],
])('a start merges the clients in %j, and keeps the directories of the server', (node, kept) => {
  createDirectories(`own/v4old/${node}old/rest`, `own/v4recov/${node}new`);
  const [, command = 'exit 99'] = /^ExecStartPre=-\/bin\/sh -c "(.*)"$/m.exec(readFile('/kp2pcm.conf')) ?? [];
  expect(spawnSync('sh', ['-c', command]).status).toBe(0);
  expect(readdirSync(join(root, 'own/v4recov', node))).toEqual(['new', 'old']);
  expect(readdirSync(join(root, 'own/v4old'), { recursive: true })).toEqual(kept);
});

it.each([
  ['copies its clients to a new disk', ['own/v4recov/own'], ['own']],
  ['copies its clients into an empty directory', ['own/v4recov/own', 'shared'], ['own']],
  ['keeps its old clients out of the shared list', ['own/v4recov/own', 'shared/v4recov/other'], ['other']],
  ['that has never run the server finds the shared list', ['shared/v4recov/other'], ['other']],
])('a node %s', (_, directories, clients) => {
  createDirectories(...directories);
  const run = () => spawnSync('sh', ['-c', readFile('ganesha-clients.sh')]).status;
  expect([run(), run()]).toEqual([0, 0]);
  expect(readlinkSync(join(root, 'own'))).toBe(join(root, 'shared'));
  expect(readdirSync(join(root, 'shared/v4recov'))).toEqual(clients);
});

describe.skipIf(!requireTool('unshare') || process.getuid?.() !== 0)('the command of ExecStart', () => {
  /** Runs a command as the unit does, on a machine with this host name. Then it prints the machine's name. */
  function start(machine: string, ...prefix: readonly string[]): string {
    const script = join(root, 'script');
    writeFileSync(script, readFile('ganesha-host-name.sh'));
    const commands = `hostname ${machine}; BASH_ENV=${script} "$@" /bin/bash -c ' uname -n'; uname -n`;
    return spawnSync('unshare', ['--uts', 'sh', '-c', commands, 'sh', ...prefix], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).stdout;
  }

  it('sees the host name of the first server on every node, and renames no node', () => {
    const before = hostname();
    createDirectories('own');
    expect([start('nfs1'), start('nfs2')]).toEqual(['nfs1\nnfs1\n', 'nfs1\nnfs2\n']);
    expect(readFileSync(join(root, 'own/host-name'), 'utf8')).toBe('nfs1\n');
    expect(hostname()).toBe(before);
  });

  it('runs although the name cannot be recorded', () => expect(start('nfs2')).toBe('nfs2\nnfs2\n'));

  it('runs although the unit may not have a private host name', () => {
    createDirectories('own');
    start('nfs1');
    expect(start('nfs2', 'setpriv', '--bounding-set', '-sys_admin')).toBe('nfs2\nnfs2\n');
  });
});
