import { spawnSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { requireRoot } from '../require-tool.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();
const locateInProject = (name: string) => fileURLToPath(new URL(`../../${name}`, import.meta.url));
const { lb1, lb2 } = renderVrrpPair();
const translation = ['-o', 'out', 'lb1.conf', 'lb2.conf'];

/** Runs a translation in a process of its own, which gets a signal after it has renamed two files. */
function translateUntilSignal(signal: NodeJS.Signals) {
  write({
    'signal.cjs': `const fs = require('node:fs');
const { renameSync } = fs;
let count = 0;
fs.renameSync = (...paths) => {
  renameSync(...paths);
  if (paths[0].includes('.kp2pcm-') && ++count === 2) process.kill(process.pid, '${signal}');
};
require('node:module').syncBuiltinESMExports();
`,
  });
  const words = ['--import', locateInProject('build/register.mjs'), '--require', path('signal.cjs')];
  const main = locateInProject('src/cli/main.ts');
  return spawnSync(process.execPath, [...words, main, ...translation], { cwd: path() }).signal;
}

const listTemporaryDirectories = () => readdirSync(path('out')).filter((name) => name.startsWith('.kp2pcm-'));

test('SIGTERM takes effect only when the output directory is complete', async () => {
  write({ 'lb1.conf': lb1, 'lb2.conf': lb2 });
  expect(translateUntilSignal('SIGTERM')).toBe('SIGTERM');
  expect(listTemporaryDirectories()).toEqual([]);
  expect((await kp2pcm(['--check', ...translation])).exitCode).toBe(0);
});

test('the next run completes the directory of a killed run, but keeps a file that was edited since', async () => {
  write({ 'lb1.conf': lb1, 'lb2.conf': lb2 });
  expect(translateUntilSignal('SIGKILL')).toBe('SIGKILL');
  expect(listTemporaryDirectories()).toHaveLength(1);
  const written = readFileSync(path('out/migrate.sh'), 'utf8');
  write({ 'out/migrate.sh': `${written}# mine\n`, 'lb2.conf': lb2.replace('100', '90') });
  expect((await kp2pcm(translation)).stderr).toContain('KP407');
  write({ 'out/migrate.sh': written });
  expect((await kp2pcm(translation)).exitCode).toBe(0);
  expect(listTemporaryDirectories()).toEqual([]);
  expect((await kp2pcm(['--check', ...translation])).exitCode).toBe(0);
});

describe.skipIf(!requireRoot('the test changes its user'))('a directory that the user may not read', () => {
  async function runAsAnotherUser(words: readonly string[]) {
    chmodSync(path(), 0o755);
    process.seteuid?.(65_534);
    try {
      return await kp2pcm(words);
    } finally {
      process.seteuid?.(0);
    }
  }

  test.each([
    ['web3', '700'],
    ['web3', '744'],
    ['web3/etc', '700'],
  ])('makes survey skip the host, if %s has the mode %s', async (directory, mode) => {
    for (const [host, text] of Object.entries({ web1: lb1, web2: lb2, web3: lb2 }))
      write({ [`all/${host}/etc/keepalived/keepalived.conf`]: text });
    chmodSync(path('all', directory), mode);
    const { stdout } = await runAsAnotherUser(['survey', 'all']);
    expect(stdout).toContain(`web3 (all/${directory}): the directory cannot be read`);
  });

  test('makes regenerate --check fail, and diff --recursive warn', async () => {
    write({ 'lb1.conf': lb1, 'lb2.conf': lb2, 'old/README': '' });
    for (const name of ['out', 'private']) await kp2pcm(['-o', name, 'lb1.conf', 'lb2.conf']);
    chmodSync(path('private'), 0o700);
    const warning = "warning[KP582]: 'private' cannot be searched";
    const { exitCode, stderr } = await runAsAnotherUser(['regenerate', '--check']);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining(warning)]);
    expect((await runAsAnotherUser(['diff', '-r', 'old', '.'])).stderr).toContain(warning);
  });
});
