import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Plan } from '../../src/plan/plan.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();

const names = ['lb1.conf', 'lb2.conf'];
const device = ['--quorum-device', 'vote.example.com'];
const yaml = 'cluster:\n  quorum: stop\n';
const readFile = (name: string) => readFileSync(path('out', name), 'utf8');
const readPlan = (): Plan => JSON.parse(readFile('plan.json'));
const readQuorumPolicy = () => readPlan().properties.find(({ name }) => name === 'no-quorum-policy')?.value;
const translate = (...words: string[]) => kp2pcm(['-o', 'out', ...words, ...names]);

function writeNodes(folder = ''): void {
  for (const [index, priority] of [150, 100, 50].entries())
    write({ [`${folder}lb${index + 1}.conf`]: buildSampleKeepalivedConf(priority) });
}

function replaceHeader(line: string): void {
  writeFileSync(path('out', 'kp2pcm.sha256'), readFile('kp2pcm.sha256').replace(/^.*/, line));
}

/** Returns the option that the messages advise for removing a setting. */
const findAdvisedOption = (stderr: string) => /--unset [a-z-]+/.exec(stderr)?.[0].split(' ') ?? ['--none'];

describe('an output directory', () => {
  test.each([
    ['quorum-device', device],
    ['quorum-device,fencing', [...device, '--fencing', 'watchdog']],
    ['quorum', ['--quorum', 'stop']],
    ['companion', ['--companion', 'other.yaml']],
    ['keepalived', ['--keepalived', '2.3']],
    ['cluster-name', ['--cluster-name', 'web']],
    ['agents', ['--agents', 'fast']],
    ['pcs', ['--pcs', '0.12']],
  ])('keeps its options until --unset %s', async (unset, options) => {
    writeNodes();
    write({ 'other.yaml': yaml });
    await translate(...options);
    const files = ['plan.json', 'migrate.sh'].map(readFile);
    const { exitCode, stderr } = await translate();
    expect(stderr).toContain(`the options that 'out' records: ${options[0]}`);
    expect([exitCode, ...['plan.json', 'migrate.sh'].map(readFile)]).toEqual([0, ...files]);
    for (const command of [
      ['--check', '-o', 'out'],
      ['--check', '-o', 'out', ...names],
      ['diff', 'out', ...names],
      ['regenerate', '--check'],
    ]) {
      expect((await kp2pcm(command)).exitCode, `${command}`).toBe(0);
      expect((await kp2pcm([...command, '--unset', unset])).exitCode, `${command}`).toBe(1);
    }
    await translate('--unset', unset);
    expect((await translate()).stderr).not.toContain('records:');
    expect((await kp2pcm(['diff', 'lb1.conf,lb2.conf', 'out'])).exitCode).toBe(0);
  });

  test('replaces only the option that gets another value', async () => {
    writeNodes();
    await translate('--quorum', 'stop', '--cluster-name', 'web');
    await translate('--quorum', 'freeze');
    expect(readFile('kp2pcm.sha256')).toContain('["--cluster-name=web","--quorum=freeze","lb1.conf"');
  });

  test('loses an option with regenerate --unset', async () => {
    writeNodes();
    await translate(...device);
    expect((await kp2pcm(['regenerate', '--unset', 'quorum-device'])).stdout).toContain('1 regenerated');
    expect(readPlan().cluster.quorumDevice).toBeUndefined();
  });

  test('keeps the names of its nodes, also when a node is added', async () => {
    writeNodes();
    const listNodes = () => readPlan().nodes.map(({ name }) => name);
    await kp2pcm(['-o', 'out', 'a=lb1.conf', 'b=lb2.conf']);
    expect((await kp2pcm(['diff', 'out', ...names])).exitCode).toBe(0);
    await kp2pcm(['-o', 'out', ...names, 'c=lb3.conf']);
    expect(listNodes()).toEqual(['a', 'b', 'c']);
    await kp2pcm(['regenerate', '--unset', 'nodes']);
    expect(listNodes()).toEqual(['lb1', 'lb2', 'lb3']);
  });

  test('keeps --nodes for one file, also from a pipe, but not for a file for each node', async () => {
    writeNodes();
    const stdin = buildSampleKeepalivedConf(100);
    await kp2pcm(['-o', 'out', '--nodes', 'a,b', '--quorum', 'stop', '-'], { stdin });
    await kp2pcm(['-o', 'out', '-'], { stdin });
    expect(readPlan().nodes.map(({ name }) => name)).toEqual(['a', 'b']);
    expect([(await translate()).exitCode, readQuorumPolicy()]).toEqual([0, 'stop']);
  });

  test('finds its --companion file and its node names from another working directory', async () => {
    writeNodes('conf/');
    write({ 'conf/other.yaml': yaml, 'other.yaml': '' });
    const words = ['-o', '../out', '--companion', 'other.yaml', 'a=lb1.conf', 'b=lb2.conf'];
    await kp2pcm(words, { cwd: path('conf') });
    const plan = readFile('plan.json');
    await kp2pcm(['-o', 'out', 'conf/lb1.conf', 'conf/lb2.conf']);
    expect(readFile('kp2pcm.sha256')).toContain('["--companion=conf/other.yaml","a=conf/lb1.conf"');
    await kp2pcm(['-o', '../out', ...names], { cwd: path('conf') });
    expect(readFile('plan.json')).toBe(plan);
  });

  test('of an earlier release keeps what only its plan remembers', async () => {
    writeNodes();
    await translate('--cluster-name', 'web', '--quorum', 'stop');
    replaceHeader('# kp2pcm 1.0.0 ["--quorum=stop","lb1.conf","lb2.conf"]');
    await translate();
    expect([readPlan().cluster.name, readQuorumPolicy()]).toEqual(['web', 'stop']);
  });
});

describe('nothing is written, and the advised option works, if', () => {
  test.each<[string, string[], () => void, string[], string]>([
    ['a third node does not fit the quorum device', device, () => {}, ['lb3.conf'], 'note[KP476]'],
    ['a new option contradicts a kept one', ['--quorum', 'ignore'], () => {}, device, 'note[KP476]'],
    [
      'kp2pcm.yaml contradicts a kept option',
      device,
      () => write({ 'kp2pcm.yaml': 'cluster:\n  quorum: ignore\n' }),
      [],
      'note[KP476]',
    ],
    ['the kept file has gone', ['--companion', 'a.yaml'], () => rmSync(path('a.yaml')), [], 'error[KP475]'],
    [
      'the record of --quorum is damaged',
      ['--quorum', 'stop'],
      () => replaceHeader('# kp2pcm 1.0.0'),
      [],
      'error[KP475]',
    ],
    ['the record is damaged', device, () => replaceHeader('# kp2pcm 1.0.0'), [], 'error[KP475]'],
  ])('%s', async (_, options, change, added, message) => {
    writeNodes();
    write({ 'a.yaml': yaml });
    await translate(...options);
    change();
    const plan = readFile('plan.json');
    for (const command of [
      ['diff', 'out'],
      ['-o', 'out'],
    ]) {
      const { exitCode, stderr } = await kp2pcm([...command, ...names, ...added]);
      expect(stderr).toContain(message);
      expect([exitCode > 1, readFile('plan.json')]).toEqual([true, plan]);
      const advised = await kp2pcm([...command, ...names, ...added, ...findAdvisedOption(stderr)]);
      expect(advised.exitCode, advised.stderr).toBe(command[0] === 'diff' ? 1 : 0);
    }
  });

  test('kp2pcm.yaml is no longer found', async () => {
    writeNodes();
    write({ 'kp2pcm.yaml': yaml });
    await translate();
    renameSync(path('kp2pcm.yaml'), path('elsewhere.yaml'));
    expect((await translate()).stderr).toContain('was written with kp2pcm.yaml, but that file is not found');
    const { stderr } = await kp2pcm(['regenerate']);
    expect(readQuorumPolicy()).toBe('stop');
    await kp2pcm(['regenerate', ...findAdvisedOption(stderr)]);
    expect([readQuorumPolicy(), (await translate()).exitCode]).toEqual(['ignore', 0]);
  });
});

test.each([
  [['-o', 'out', '--unset', 'colour', ...names], 'Allowed choices are keepalived, nodes,'],
  [['-o', 'out', '--unset', 'quorum', '--quorum', 'stop', ...names], 'cannot be used with that option'],
  [['--unset', 'quorum', ...names], "needs '-o DIR'"],
  [['diff', '--unset', 'quorum', ...names], 'needs an output directory'],
])('%j is a wrong use of --unset', async (words, message) => {
  writeNodes();
  expect(await kp2pcm(words)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
});
