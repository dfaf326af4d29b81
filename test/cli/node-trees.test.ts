import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { kp2pcm, path, write } = useTemporaryDirectory();

const buildNodeFiles = (node: string, priority: number) => ({
  [`${node}/etc/keepalived/keepalived.conf`]: 'include /etc/keepalived/conf.d/*.conf\n',
  [`${node}/etc/keepalived/conf.d/web.conf`]: buildSampleKeepalivedConf(priority),
});

async function readPlannedPriorities(...words: string[]): Promise<number[]> {
  const { stdout } = await kp2pcm(['--strict', '--emit', 'plan', ...words]);
  return JSON.parse(stdout).instances[0].nodes.map(({ priority }: { priority: number }) => priority);
}

describe('an absolute path in an include', () => {
  test('is resolved in the copied directory tree of each node', async () => {
    write({ ...buildNodeFiles('lb1', 150), ...buildNodeFiles('lb2', 100) });
    expect(await readPlannedPriorities('lb1', 'lb2')).toEqual([150, 100]);
    const files = ['lb1', 'lb2'].map((node) => `${node}/etc/keepalived/keepalived.conf`);
    expect(await readPlannedPriorities(...files)).toEqual([150, 100]);
    const { exitCode } = await kp2pcm(['check', '--strict', 'lb1', 'lb2']);
    expect(exitCode).toBe(0);
  });

  test('is resolved in the copied tree of a single node, which gets the name of the directory', async () => {
    write(buildNodeFiles('lb1', 150));
    const { exitCode, stdout } = await kp2pcm(['--emit', 'plan', 'lb1']);
    expect(exitCode).toBe(0);
    expect(JSON.parse(stdout).instances[0].nodes[0]).toMatchObject({ node: 'lb1', priority: 150 });
  });

  test('is resolved in NODE/keepalived, as a copy of /etc/keepalived', async () => {
    for (const [node, priority] of [
      ['lb1', 150],
      ['lb2', 100],
    ] as const) {
      write({
        [`${node}/keepalived/keepalived.conf`]: 'include /etc/keepalived/conf.d/*.conf\n',
        [`${node}/keepalived/conf.d/web.conf`]: buildSampleKeepalivedConf(priority),
      });
    }
    expect(await readPlannedPriorities('lb1', 'lb2')).toEqual([150, 100]);
    const { exitCode, stdout } = await kp2pcm(['diff', 'lb1', 'lb2']);
    expect([exitCode, stdout]).toEqual([1, expect.not.stringContaining('lb2')]);
  });

  test('is read on the local machine if there is no copied tree, with a warning that fails --strict', async () => {
    write({ 'here.conf': buildSampleKeepalivedConf(150), 'lb1.conf': `include ${path('here.conf')}\n` });
    const { exitCode, stderr } = await kp2pcm(['check', '--strict', 'lb1.conf']);
    expect(stderr).toContain('warning[KP060]');
    expect(exitCode).toBe(1);
  });
});

test('the help for a missing included file suggests a directory layout in which the file is found', async () => {
  const include = 'include /etc/keepalived/kp2pcm-test/web.conf\n';
  write({ 'lb1.conf': include, 'lb1/etc/keepalived/keepalived.conf': include });
  write({ 'lb1/etc/keepalived/kp2pcm-test/web.conf': buildSampleKeepalivedConf(150) });
  const { stderr } = await kp2pcm(['check', 'lb1.conf']);
  expect(stderr).toMatch(/KP010.*help: run kp2pcm collect .* NODE\/etc\/keepalived.* kp2pcm lb1\/ lb2\/\n/s);
  expect((await kp2pcm(['check', 'lb1/'])).stderr).not.toContain('KP010');
});

describe('a symbolic link in a copied tree', () => {
  const createSymlink = (name: string, target: string) => {
    mkdirSync(dirname(path(name)), { recursive: true });
    symlinkSync(target, path(name));
  };
  const nodes = ['lb1', 'lb2'] as const;

  test('is resolved inside the tree if it is absolute, for a file, a directory and keepalived.conf itself', async () => {
    nodes.forEach((node, index) => {
      const etc = `${node}/etc/keepalived`;
      write({
        [`${etc}/main/used.conf`]: 'include /etc/keepalived/enabled/*.conf\n',
        [`${node}/opt/web.conf`]: buildSampleKeepalivedConf(150 - index),
      });
      createSymlink(`${etc}/keepalived.conf`, '/etc/keepalived/main/used.conf');
      createSymlink(`${etc}/enabled`, '/etc/keepalived/on');
      createSymlink(`${etc}/on/web.conf`, '/opt/web.conf');
    });
    expect(await readPlannedPriorities('lb1', 'lb2')).toEqual([150, 149]);
  });

  test('is an error if its target was not copied, even if the target exists on the local machine', async () => {
    write({ 'here/web.conf': buildSampleKeepalivedConf(150) });
    for (const node of nodes) {
      write({ [`trees/${node}/keepalived.conf`]: 'include conf.d/*.conf\n' });
      createSymlink(`trees/${node}/conf.d/web.conf`, path('here/web.conf'));
    }
    const { exitCode, stderr } = await kp2pcm(['trees/lb1', 'trees/lb2']);
    expect(exitCode).toBe(3);
    expect(stderr).toContain(
      `lb1/conf.d/web.conf is a link to ${path('here/web.conf')}, which was not copied`,
    );
  });

  test('is followed on the local machine, with a warning, if only a single file is given', async () => {
    write({ 'here/web.conf': buildSampleKeepalivedConf(150), 'copies/lb1.conf': 'include web.conf\n' });
    createSymlink('copies/web.conf', path('here/web.conf'));
    const { exitCode, stderr } = await kp2pcm(['check', 'copies/lb1.conf']);
    expect(exitCode).toBe(0);
    expect(stderr).toContain(`warning[KP060]: ${path('here/web.conf')} is read on the machine`);
  });
});

test.each([
  ['UTF-16', Buffer.from('global_defs {\n}\n', 'utf16le')],
  ['compressed with gzip', gzipSync('global_defs {\n}\n')],
])('an included file that is %s is an error', async (_, bytes) => {
  write({ 'lb1.conf': `include web.conf\n${buildSampleKeepalivedConf(150)}` });
  writeFileSync(path('web.conf'), bytes);
  const { exitCode, stderr } = await kp2pcm(['lb1.conf']);
  expect(exitCode).toBe(3);
  expect(stderr).toContain('error[KP062]: the included file web.conf is not text');
  expect(stderr).toContain('help: unpack it if');
});

test('an include that matches no file gives a warning and fails --strict', async () => {
  write({
    'lb1.conf': `include none/*.conf\n${buildSampleKeepalivedConf(150)}`,
    'lb2.conf': buildSampleKeepalivedConf(100),
  });
  const { exitCode, stderr } = await kp2pcm(['check', '--strict', 'lb1.conf', 'lb2.conf']);
  expect(stderr).toContain('warning[KP011]: no file matches none/*.conf');
  expect(exitCode).toBe(1);
  expect((await kp2pcm(['check', 'lb1.conf', 'lb2.conf'])).exitCode).toBe(0);
});

test('the error for a node without a vrrp_instance points to an include that matches no file', async () => {
  write({
    'lb1.conf': buildSampleKeepalivedConf(150),
    'lb2.conf': 'global_defs {\n}\ninclude none/*.conf\n',
  });
  const { exitCode, stderr } = await kp2pcm(['lb1.conf', 'lb2.conf']);
  expect(exitCode).toBe(3);
  expect(stderr).toMatch(
    /KP453.*note: no file matches none\/\*\.conf\n +lb2\.conf:3:1.*help: run kp2pcm collect/s,
  );
});

test('an included file that several nodes share gives a warning and fails --strict', async () => {
  const main = 'include conf.d/*.conf\n';
  write({ 'lb1.conf': main, 'lb2.conf': main, 'conf.d/web.conf': buildSampleKeepalivedConf(150) });
  const { exitCode, stderr } = await kp2pcm(['check', '--strict', 'lb1.conf', 'lb2.conf']);
  expect(stderr).toContain('warning[KP061]: one copy of conf.d/web.conf is used for lb1, lb2');
  expect(exitCode).toBe(1);
});

test('an unknown keyword fails --strict', async () => {
  write({
    'lb1.conf': buildSampleKeepalivedConf(150, '    prioritty 9\n'),
    'lb2.conf': buildSampleKeepalivedConf(100),
  });
  const { exitCode, stderr } = await kp2pcm(['check', '--strict', 'lb1.conf', 'lb2.conf']);
  expect(stderr).toContain('not exact: 1 unknown');
  expect(exitCode).toBe(1);
});
