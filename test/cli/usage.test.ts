import { describe, expect, test } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };
import { version } from '../../src/version.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm } = useTemporaryDirectory();

const pair = { 'lb1.conf': buildSampleKeepalivedConf(150), 'lb2.conf': buildSampleKeepalivedConf(100) };

describe('a usage error exits with 2 and prints one message and nothing on stdout:', () => {
  test.each([
    ['no file', ['--strict']],
    ['an unknown option', ['--frobnicate', 'lb1.conf']],
    ['an unknown value of --emit', ['--emit', 'everything', 'lb1.conf']],
    ['an unknown version of pcs', ['--pcs', '0.9', 'lb1.conf']],
    ['--pcs with --emit cib', ['--pcs', '0.12', '--emit', 'cib', 'lb1.conf']],
    ['an unknown quorum policy', ['--quorum', 'maybe', 'lb1.conf']],
    ['an unknown value of --fencing', ['--fencing', 'ipmi', 'lb1.conf']],
    ['a cluster name that pcs refuses', ['--cluster-name', 'a b', 'lb1.conf']],
    ['--check without a directory', ['--check', 'lb1.conf']],
    ['-o with --emit', ['-o', 'dir', '--emit', 'plan', 'lb1.conf']],
    ['--nodes with two files', ['--nodes', 'a,b', 'lb1.conf', 'lb2.conf']],
    ['--nodes with a named file', ['--nodes', 'a,b', 'lb1=lb1.conf']],
    ['--nodes with an empty name', ['--nodes', 'a,,b', 'lb1.conf']],
    ['two files for one node', ['x=lb1.conf', 'x=lb2.conf']],
    ['standard input twice', ['a=-', 'b=-']],
    ['check with -o', ['-o', 'dir', 'check', 'lb1.conf']],
    ['check without files', ['check']],
    ['diff with one side', ['diff', 'lb1.conf']],
    ['explain with an unknown message code', ['explain', 'KP999']],
  ])('%s', async (_what, argv) => {
    write(pair);
    const { exitCode, stdout, stderr } = await kp2pcm(argv);
    expect(stderr.match(/^error\[KP4\d\d\]: /gm)).toHaveLength(1);
    expect(stdout).toBe('');
    expect(exitCode).toBe(2);
  });

  test('no arguments, which prints a short usage with examples', async () => {
    const { exitCode, stdout, stderr } = await kp2pcm([]);
    expect(stderr).toMatch(/^Usage: kp2pcm [\s\S]*> migrate\.sh[\s\S]*--help\n$/);
    expect(stdout).toBe('');
    expect(exitCode).toBe(2);
  });

  test.each([
    ['a misspelt option', ['--ouput', 'x', 'lb1.conf'], 'did you mean --output?'],
    ['a misspelt file', ['lb1.cnof', 'lb2.conf'], 'did you mean lb1.conf?'],
    ['a misspelt command', ['chek', 'lb1.conf'], 'did you mean check?'],
    ['a directory instead of files', ['.'], 'name the files in it: lb1.conf lb2.conf'],
    [
      'a file in a directory that does not exist',
      ['lb1=nowhere/far.conf', 'lb2.conf'],
      'there is no directory nowhere',
    ],
    ['an unknown command', ['help', 'everything'], 'kp2pcm --help shows the usage'],
    ['diff with only one argument', ['diff', 'lb1.conf'], 'kp2pcm diff --help shows the usage'],
  ])('%s, with one help line', async (_what, argv, help) => {
    write(pair);
    const { stderr } = await kp2pcm(argv);
    expect(stderr.match(/^ {3}help: .*$/gm)).toEqual([expect.stringContaining(help)]);
  });

  test('an unknown option, reported as JSON with --diagnostics json', async () => {
    const { exitCode, stderr } = await kp2pcm(['--diagnostics', 'json', '--frobnicate']);
    expect(exitCode).toBe(2);
    expect(JSON.parse(stderr).diagnostics[0]).toMatchObject({
      code: 'KP401',
      summary: "unknown option '--frobnicate'",
    });
  });
});

describe('--help and --version', () => {
  test('--version prints the version of the package', async () => {
    expect(await kp2pcm(['--version'])).toEqual({
      exitCode: 0,
      stdout: `${packageJson.version}\n`,
      stderr: '',
    });
    expect(version).toBe(packageJson.version);
  });

  test.each([['--help'], ['-h'], ['help'], ['help', 'diff'], ['check', '--help'], ['diff', '-h']])(
    'the help is printed on stdout for kp2pcm %s (case %#)',
    async (...argv) => {
      const { exitCode, stdout, stderr } = await kp2pcm(argv);
      expect(stdout).toContain('Usage: kp2pcm');
      expect(stderr).toBe('');
      expect(exitCode).toBe(0);
    },
  );

  test('the help has lines under 100 characters, and lists options, commands and exit codes', async () => {
    const { stdout } = await kp2pcm(['--help']);
    const lines = stdout.split('\n').slice(0, -1);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThan(100);
    const words = ['--emit', '--output', '--check', '--nodes', '--quorum', '--fencing', '--pcs', '--strict'];
    for (const word of [...words, '--fail-on', 'check <files...>', 'diff', 'explain', 'Exit codes'])
      expect(stdout).toContain(word);
  });
});

test.each([
  ['error', 0],
  ['warning', 1],
  ['note', 1],
])('--fail-on %s exits with %d if there is a warning', async (severity, expected) => {
  write(pair);
  const run = await kp2pcm(['check', '--fail-on', severity, 'lb1.conf', 'lb2.conf']);
  expect(run.stderr).toMatch(/^1 warning\./m);
  expect(run.exitCode).toBe(expected);
});

test('-o lists the written files and the next step on stderr, but not with --diagnostics json', async () => {
  write(pair);
  const argv = ['-o', 'migration', 'lb1.conf', 'lb2.conf'];
  const { stdout, stderr } = await kp2pcm(argv);
  expect(stdout).toBe('');
  expect(stderr).toMatch(
    /\nWritten to migration: migrate\.sh, .*\n\d+ directives: .*\nVerdict: .*\nWith --quorum-device .*\n(?: {2}.*\n)+Next: read migration\/MIGRATION\.md\n$/,
  );
  expect(JSON.parse((await kp2pcm([...argv, '--diagnostics', 'json'])).stderr).format).toBe(
    'kp2pcm.diagnostics/1',
  );
});
