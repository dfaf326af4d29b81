import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { version } from '../../src/version.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();

const pair = { 'lb1.conf': buildSampleKeepalivedConf(150), 'lb2.conf': buildSampleKeepalivedConf(100) };
const names = ['lb1.conf', 'lb2.conf'];
const runCheckOnOutputDirectory = () => kp2pcm(['--check', '-o', 'migration']);
const readChecksumFileHeader = () => readFileSync(path('migration', 'kp2pcm.sha256'), 'utf8').split('\n')[0];

function replaceChecksumFileHeader(line: string) {
  const file = path('migration', 'kp2pcm.sha256');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/^.*\n/, line));
}

describe('the command line that kp2pcm.sha256 records', () => {
  test.each([
    ['the input files', names, names],
    ['the node names', ['a=lb1.conf', 'b=lb2.conf'], ['a=lb1.conf', 'b=lb2.conf']],
    [
      'only the options that affect the translation',
      [
        '--cluster-name',
        'web',
        '--keepalived=2.3',
        '--no-companion',
        '--manage-services',
        '--color',
        'never',
        ...names,
      ],
      ['--cluster-name=web', '--keepalived=2.3.4', '--no-companion', '--manage-services', ...names],
    ],
    ['--nodes', ['--nodes', 'a,b', 'lb1.conf'], ['--nodes=a,b', 'lb1.conf']],
    ['a file whose name looks like an option', ['--', '-x.conf'], ['--', '-x.conf']],
  ])('lets --check run without arguments, and includes %s', async (_what, words, remembered) => {
    write({ ...pair, '-x.conf': pair['lb1.conf'] });
    await kp2pcm(['-o', 'migration', ...words]);
    expect(readChecksumFileHeader()).toBe(`# kp2pcm ${version} ${JSON.stringify(remembered)}`);
    expect(await runCheckOnOutputDirectory()).toMatchObject({ exitCode: 0, stdout: '' });
  });

  test('has no absolute paths, so that it works in another checkout', async () => {
    write(pair);
    await kp2pcm(['-o', 'migration', path('lb1.conf'), `lb2=${path('lb2.conf')}`]);
    expect(readChecksumFileHeader()).toBe(`# kp2pcm ${version} ["lb1.conf","lb2=lb2.conf"]`);
  });

  test('is overridden by the options that are given with --check', async () => {
    write(pair);
    await kp2pcm(['-o', 'migration', '--cluster-name', 'web', ...names]);
    const { stdout } = await kp2pcm(['--check', '-o', 'migration', '--cluster-name', 'shop']);
    expect(stdout).toContain('The cluster is now called shop instead of web.');
  });

  test.each([
    ['the line is missing', '', 'does not record the input files'],
    ['it is not valid JSON', `# kp2pcm ${version} ["lb1.conf"\n`, 'it has no list of arguments'],
    ['it has an unknown option', `# kp2pcm ${version} ["--foo","lb1.conf"]\n`, "unknown option '--foo'"],
    [
      'it is a diff command',
      `# kp2pcm ${version} ["diff","lb1.conf","lb2.conf"]\n`,
      'not those of a translation',
    ],
    [
      'it has the option -o',
      `# kp2pcm ${version} ["-o","x","lb1.conf"]\n`,
      "'--output' is not allowed in that line",
    ],
  ])('cannot be used, so that --check asks for the input files, if %s', async (_what, line, problem) => {
    write(pair);
    await kp2pcm(['-o', 'migration', ...names]);
    replaceChecksumFileHeader(line);
    const { exitCode, stdout, stderr } = await runCheckOnOutputDirectory();
    expect(stderr).toContain('error[KP458]');
    expect(stderr).toContain(problem);
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
    expect((await kp2pcm(['--check', '-o', 'migration', ...names])).exitCode).toBe(0);
  });

  test('has no file for standard input, so --check without input files fails', async () => {
    write(pair);
    await kp2pcm(['-o', 'migration', '-'], { stdin: buildSampleKeepalivedConf(100) });
    expect(readChecksumFileHeader()).toBe(`# kp2pcm ${version} ["--","-"]`);
    expect((await runCheckOnOutputDirectory()).stderr).toContain('error[KP458]');
  });
});

describe('--check explains why an output directory is out of date:', () => {
  test.each<[string, () => void, string]>([
    [
      'the configuration has changed',
      () => write({ 'lb1.conf': buildSampleKeepalivedConf(160) }),
      "the configuration or an option has changed since 'migration' was written",
    ],
    [
      'another kp2pcm release wrote it',
      () => {
        replaceChecksumFileHeader('# kp2pcm 0.1.9 ["lb1.conf","lb2.conf"]\n');
        // Add only a blank line to the configuration. This changes the line numbers in plan.json, but not the cluster.
        write({ 'lb1.conf': `\n${buildSampleKeepalivedConf(150)}` });
      },
      `kp2pcm 0.1.9 wrote 'migration', and this is ${version}: this alone may explain the difference`,
    ],
    [
      'a script was edited',
      () => writeFileSync(path('migration', 'check.sh'), '#!/bin/bash\n'),
      "edited or missing in 'migration': check.sh",
    ],
  ])('%s', async (_what, change, reason) => {
    write(pair);
    await kp2pcm(['-o', 'migration', ...names]);
    change();
    const { exitCode, stderr } = await runCheckOnOutputDirectory();
    expect(stderr).toContain(`error[KP459]: ${reason}`);
    expect(stderr.match(/KP459\]/g)).toHaveLength(1);
    expect(exitCode).toBe(1);
  });

  test('its files have Windows line endings', async () => {
    write(pair);
    await kp2pcm(['-o', 'migration', ...names]);
    for (const name of readdirSync(path('migration')))
      write({
        [`migration/${name}`]: readFileSync(path('migration', name), 'utf8').replaceAll('\n', '\r\n'),
      });
    const { exitCode, stdout, stderr } = await runCheckOnOutputDirectory();
    expect(stderr).toMatch(/error\[KP459\]: .* Windows line endings[\s\S]*migration\/\.gitattributes/);
    expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: '' });
  });

  test('both the kp2pcm release and the configuration have changed', async () => {
    write(pair);
    await kp2pcm(['-o', 'migration', ...names]);
    replaceChecksumFileHeader('# kp2pcm 0.1.9 ["lb1.conf","lb2.conf"]\n');
    write({ 'lb1.conf': buildSampleKeepalivedConf(160) });
    const { stderr } = await runCheckOnOutputDirectory();
    expect(stderr).toContain(
      "error[KP459]: the configuration or an option has changed since 'migration' was written",
    );
    expect(stderr).toContain(`error[KP459]: kp2pcm 0.1.9 wrote 'migration', and this is ${version}\n`);
  });
});

describe('an output directory that is written again', () => {
  const buildConfigurationWithVips = (count: number) => {
    const addresses = Array.from({ length: count }, (_, index) => `192.0.2.${index + 50}/24`);
    return buildSampleKeepalivedConf(150).replace('192.0.2.50/24', addresses.join('\n'));
  };
  const translateAndListVipResources = async (directory: string, text: string, ...options: string[]) => {
    write({ 'lb1.conf': text });
    await kp2pcm(['-o', directory, ...options, 'lb1.conf']);
    expect((await kp2pcm(['--check', '-o', directory])).exitCode).toBe(0);
    const script = readFileSync(path(directory, 'migrate.sh'), 'utf8');
    return script.match(/(?<=pcs resource create )(?:ip|vips?)-\S+/g);
  };

  test('keeps its profile when the number of VIPs changes', async () => {
    expect(
      await translateAndListVipResources('new', buildConfigurationWithVips(1), '--agents', 'fast'),
    ).toEqual(['ip-VI_1']);
    expect(await translateAndListVipResources('new', buildConfigurationWithVips(9))).toEqual(['ip-VI_1']);
    expect(await translateAndListVipResources('few', buildConfigurationWithVips(2))).toHaveLength(2);
    expect(await translateAndListVipResources('few', buildConfigurationWithVips(9))).toHaveLength(9);
  });
});
