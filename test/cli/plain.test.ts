import { readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();
const files = ['lb1.conf', 'lb2.conf'];
const wasGeneratedWithPlainOption = () =>
  readFileSync(path('out', 'migrate.sh'), 'utf8').includes('with --plain');

beforeEach(() =>
  write({ 'lb1.conf': buildSampleKeepalivedConf(150), 'lb2.conf': buildSampleKeepalivedConf(100) }),
);

describe('an output directory that was written with --plain', () => {
  beforeEach(async () => {
    expect((await kp2pcm(['--plain', '-o', 'out', ...files])).exitCode).toBe(0);
  });

  it('passes --check, and has no difference to its configuration', async () => {
    expect((await kp2pcm(['--check', '-o', 'out'])).exitCode).toBe(0);
    expect((await kp2pcm(['--check', '-o', 'out', ...files])).exitCode).toBe(0);
    expect((await kp2pcm(['diff', 'out', 'lb1=lb1.conf,lb2=lb2.conf'])).exitCode).toBe(0);
  });

  it('fails --check after a change of the configuration', async () => {
    write({ 'lb1.conf': buildSampleKeepalivedConf(160) });
    expect((await kp2pcm(['--check', '-o', 'out'])).exitCode).toBe(1);
  });

  it('stays plain when it is written again, until --no-plain is given', async () => {
    write({ 'lb1.conf': buildSampleKeepalivedConf(160) });
    await kp2pcm(['-o', 'out', ...files]);
    expect(wasGeneratedWithPlainOption()).toBe(true);
    expect((await kp2pcm(['--check', '-o', 'out'])).exitCode).toBe(0);
    await kp2pcm(['--no-plain', '-o', 'out', ...files]);
    expect(wasGeneratedWithPlainOption()).toBe(false);
    expect((await kp2pcm(['--check', '-o', 'out'])).exitCode).toBe(0);
  });

  it('is not changed by --agents fast, and the error suggests --no-plain', async () => {
    const { exitCode, stderr } = await kp2pcm(['--agents', 'fast', '-o', 'out', ...files]);
    expect([exitCode, stderr, wasGeneratedWithPlainOption()]).toEqual([
      3,
      expect.stringContaining('--no-plain'),
      true,
    ]);
  });
});

describe('--plain', () => {
  it('prints a migrate.sh that writes its rollback.sh', async () => {
    expect((await kp2pcm(['--plain', ...files])).stdout).toContain("<<'END_OF_ROLLBACK'");
  });

  it('makes kp2pcm check report a configuration that plain scripts do not support', async () => {
    write({
      'lb1.conf': buildSampleKeepalivedConf(150, 'use_vmac\n'),
      'lb2.conf': buildSampleKeepalivedConf(100, 'use_vmac\n'),
    });
    const { exitCode, stderr } = await kp2pcm(['check', '--plain', ...files]);
    expect([exitCode, stderr]).toEqual([3, expect.stringContaining('KP520')]);
  });

  it('cannot be used with --agents fast', async () => {
    expect((await kp2pcm(['--plain', '--agents', 'fast', ...files])).exitCode).toBe(2);
  });

  it('changes an output directory from the fast profile only together with --agents standard', async () => {
    await kp2pcm(['--agents', 'fast', '-o', 'out', ...files]);
    expect((await kp2pcm(['--plain', '-o', 'out', ...files])).exitCode).toBe(3);
    await kp2pcm(['--plain', '--agents', 'standard', '-o', 'out', ...files]);
    expect(JSON.parse(readFileSync(path('out', 'plan.json'), 'utf8'))).toMatchObject({
      agents: 'standard',
      plain: true,
    });
  });
});
