import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { getFixturePlan } from '../docs/fixture-plans.ts';

const dropIn = getFixturePlan('companion/ganesha').files.find(({ path }) => path.includes('nfs-ganesha'));
let root: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kp2pcm-ganesha-'));
});
afterEach(() => rmSync(root, { recursive: true }));

/** Creates some directories, runs a line of the drop-in below the test's directory, and returns its exit code. */
function runLine(key: string, directories: readonly string[], disk = root) {
  for (const directory of directories) mkdirSync(join(root, directory), { recursive: true });
  const [, command = 'exit 99'] = new RegExp(`^${key}/bin/sh -c "(.*)"$`, 'm').exec(dropIn.content) ?? [];
  const local = command.replace(/\/var\/lib\/(?:nfs\/ganesha|kp2pcm\/cluster)/g, root).replace('/data', disk);
  return spawnSync('sh', ['-c', local]).status;
}

it.each([
  ['node0/', ['node0']],
  ['', []],
])('a start merges the clients in %j, and keeps the directories of the server', (node, kept) => {
  expect(runLine('ExecStartPre=-', [`v4old/${node}old/rest`, `v4recov/${node}new`])).toBe(0);
  expect(readdirSync(join(root, 'v4recov', node))).toEqual(['new', 'old']);
  expect(readdirSync(join(root, 'v4old'), { recursive: true })).toEqual(kept);
});

it.each([
  ['starts on the node with the disk', ['cutover-begun'], '/proc', 0],
  ['does not start on a standby', ['cutover-begun'], undefined, 1],
  ['starts without the disk while Keepalived has the VIPs', [], undefined, 0],
  ['starts without the disk during a rollback', ['cutover-begun', 'holding-still'], undefined, 0],
])('the server %s', (_, stateFiles, disk, status) => {
  expect(runLine('ExecCondition=', stateFiles, disk)).toBe(status);
});
