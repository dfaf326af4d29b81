import { appendFileSync, cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { profileOf } from '../../src/plan/contents.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { buildExampleKeepalivedConf } from '../example-clusters.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();
const readTestFile = (name: string): string => readFileSync(path(name), 'utf8');
const replaceInFile = (name: string, from: string | RegExp, to: string): void =>
  write({ [name]: readTestFile(name).replace(from, to) });

/**
 * Writes the configurations of two nodes (a.conf and b.conf) into `directory`. Then runs kp2pcm in that directory to
 * generate the output directory `out`.
 */
async function generateClusterDirectory(
  directory: string,
  cluster: number,
  ...options: string[]
): Promise<void> {
  write({
    [`${directory}/a.conf`]: buildExampleKeepalivedConf({ cluster, priority: 150 }),
    [`${directory}/b.conf`]: buildExampleKeepalivedConf({ cluster, priority: 100 }),
  });
  const words = ['--fencing', 'none', ...options, '-o', 'out', 'a.conf', 'b.conf'];
  expect((await kp2pcm(words, { cwd: path(directory) })).exitCode).toBe(0);
}

describe('kp2pcm regenerate', () => {
  test('rewrites only the outdated directories, with their recorded options, and --check lists them', async () => {
    await generateClusterDirectory('db', 1, '--cluster-name', 'shop');
    await generateClusterDirectory('web', 2);
    replaceInFile('db/b.conf', 'priority 100', 'priority 200');
    const checked = await kp2pcm(['regenerate', '--check']);
    expect(checked.exitCode).toBe(1);
    expect(checked.stdout).toMatch(
      /^db\/out: out of date\n[\s\S]*now active on b[\s\S]*\n2 output directories: 1 up to date, 1 out of date\n$/,
    );
    expect(checked.stderr).toContain('error[KP459]: db/out: the configuration or an option has changed');
    expect(await kp2pcm(['regenerate'])).toMatchObject({
      exitCode: 0,
      stdout: 'db/out: regenerated\n2 output directories: 1 up to date, 1 regenerated\n',
    });
    expect(readTestFile('db/out/plan.json')).toContain('"name": "shop"');
    expect((await kp2pcm(['--check', '-o', 'out'], { cwd: path('db') })).exitCode).toBe(0);
  });

  test('keeps the profile and the cluster name if only plan.json records them', async () => {
    await generateClusterDirectory('new/db', 1, '--agents', 'fast', '--cluster-name', 'keepalived');
    replaceInFile('new/db/out/kp2pcm.sha256', /"--agents=fast","--cluster-name=keepalived",/, '');
    expect((await kp2pcm(['regenerate', 'new'])).exitCode).toBe(0);
    const plan: Plan = JSON.parse(readTestFile('new/db/out/plan.json'));
    expect([profileOf(plan), plan.cluster.name]).toEqual(['fast', 'keepalived']);
    expect(readTestFile('new/db/out/kp2pcm.sha256')).not.toContain('fast');
    cpSync(path('new'), path('old'), { recursive: true });
    expect((await kp2pcm(['diff', '-r', 'old', 'new'])).stdout).toBe('No difference in 1 cluster.\n');
    expect((await kp2pcm(['regenerate', 'new'])).stdout).toBe('1 output directory: 1 up to date\n');
  });

  test('continues after a directory that fails, and shows the path of the faulty file', async () => {
    await generateClusterDirectory('db', 1);
    await generateClusterDirectory('edited', 2);
    await generateClusterDirectory('web', 3);
    replaceInFile('db/a.conf', /^/, 'include /no/such[\nvrrp_instance {\n');
    write({ 'db/b.conf': '\0\0binary' });
    appendFileSync(path('edited/out/check.sh'), 'true\n');
    replaceInFile('web/b.conf', 'priority 100', 'priority 90');
    const { exitCode, stdout, stderr } = await kp2pcm(['regenerate']);
    expect(stdout).toBe(
      'db/out: failed\nedited/out: failed\nweb/out: regenerated\n3 output directories: 1 regenerated, 2 failed\n',
    );
    expect(stderr).toContain('db/a.conf:1');
    expect([exitCode, readTestFile('edited/out/check.sh').endsWith('true\n')]).toEqual([3, true]);
    expect((await kp2pcm(['regenerate', '--overwrite', 'edited'])).stdout).toContain('1 regenerated');
  });

  test('identifies input files of the same name by their VIPs, and fails if that is ambiguous', async () => {
    await generateClusterDirectory('.', 1);
    await generateClusterDirectory('staging', 2);
    expect((await kp2pcm(['regenerate', '--check'])).stdout).toBe('2 output directories: 2 up to date\n');
    for (const name of ['a.conf', 'b.conf']) replaceInFile(name, '10.0.1.100', '10.0.2.100');
    const { exitCode, stderr } = await kp2pcm(['regenerate', 'staging']);
    expect(stderr).toContain("these files exist in 'staging' and in '.'");
    expect(exitCode).toBe(2);
  });

  test.each([
    ['a missing directory', ['nowhere'], "'nowhere' is not a directory"],
    ['a tree without output directories', [], 'there is no output directory of kp2pcm'],
    ['an option of the translation', ['--quorum', 'stop'], "unknown option '--quorum'"],
  ])('refuses %s', async (_what, words, message) => {
    const { exitCode, stderr } = await kp2pcm(['regenerate', ...words]);
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(message)]);
  });

  test.each(['regenerate', 'survey'])(
    'does not prevent translating a configuration file that is named %s',
    async (name) => {
      write({
        [name]: buildExampleKeepalivedConf({ priority: 150 }),
        'b.conf': buildExampleKeepalivedConf({ priority: 100 }),
      });
      expect((await kp2pcm(['-o', 'out', name, 'b.conf'])).exitCode).toBe(0);
      expect((await kp2pcm(['--check', '-o', 'out'])).exitCode).toBe(0);
    },
  );
});

describe('kp2pcm diff --recursive', () => {
  const runMarkdownDiff = async (): Promise<string> =>
    (await kp2pcm(['diff', '-r', '--format', 'markdown', 'old', 'new'])).stdout;

  test('has a summary on top, a section for each change, and nothing about unchanged clusters', async () => {
    for (const [index, name] of ['broken', 'forgotten', 'gone', 'same'].entries())
      await generateClusterDirectory(`new/${name}`, index);
    cpSync(path('new'), path('old'), { recursive: true });
    rmSync(path('new/gone'), { recursive: true });
    rmSync(path('new/broken/a.conf'));
    replaceInFile('new/forgotten/b.conf', 'priority 100', 'priority 200');
    await generateClusterDirectory('new/added', 9);
    const text = await runMarkdownDiff();
    expect(text).toContain(`4 of 5 clusters have changes. 2 output directories are not up to date.

**Applying this causes downtime: in forgotten/out, 10.0.1.100 moves.**

| Cluster | Directory | What changes | Verdict |
|---|---|---|---|
| a-b | added/out | new | gains almost nothing (provisional) |
| a-b | broken/out | cannot be regenerated |  |
| a-b | forgotten/out | the plan (with a restart or downtime), not regenerated |  |
| a-b | gone/out | removed |  |
`);
    expect(text).toContain('The cluster has the VIP 10.0.9.100.');
    expect(text).toContain('not all of these files were found (KP458)');
    expect(text).toMatch(
      /in added\/out\n\n\*\*Verdict.*\n\n- This verdict.*\n(?:- Cost.*\n){2}\nWith --quorum-device.*\n\n```sh\ncd added && kp2pcm /,
    );
    expect(text).toMatch(
      /in forgotten\/out\n\n- The output directory is out of date: the configuration[\s\S]*now active on b/,
    );
    expect(text).not.toMatch(/same\/out|No difference|Script code|Another version/);
    const json = JSON.parse((await kp2pcm(['diff', '-r', '--format', 'json', 'old', 'new'])).stdout);
    expect(json.unchanged).toEqual(['same/out']);
  });

  test('names a script that was edited by hand', async () => {
    await generateClusterDirectory('new/db', 1);
    cpSync(path('new'), path('old'), { recursive: true });
    appendFileSync(path('new/db/out/rollback.sh'), 'reboot\n');
    expect(await runMarkdownDiff()).toContain('missing or were edited: db/out/rollback.sh');
  });
});

describe('the .gitattributes of an output directory', () => {
  test('marks plan.json as generated, and is left alone once the user has changed it', async () => {
    await generateClusterDirectory('db', 1);
    expect(readTestFile('db/out/.gitattributes')).toMatch(/^\/plan\.json .*linguist-generated/m);
    replaceInFile('db/out/.gitattributes', /^\/rollback.*\n/m, '');
    const changed = readTestFile('db/out/.gitattributes');
    expect((await kp2pcm(['regenerate'])).exitCode).toBe(0);
    expect(readTestFile('db/out/.gitattributes')).toBe(changed);
  });

  test('is not replaced if the user created it, and may be missing for --check', async () => {
    write({ 'db/out/.gitattributes': '* -diff\n' });
    await generateClusterDirectory('db', 1);
    expect([readTestFile('db/out/.gitattributes'), existsSync(path('db/out/.gitattributes.old'))]).toEqual([
      '* -diff\n',
      false,
    ]);
    rmSync(path('db/out/.gitattributes'));
    expect((await kp2pcm(['regenerate', '--check'])).exitCode).toBe(0);
  });
});

test('after an upgrade that changes the plan, --check does not blame the configuration', async () => {
  await generateClusterDirectory('.', 1);
  // Imitate an output directory of kp2pcm 0.2.0. Its plan differs from the plan that the current version generates, and
  // its kp2pcm.sha256 has no checksum of the script code.
  replaceInFile('out/plan.json', /"timeout": "\d+s"/, '"timeout": "77s"');
  write({ 'out/kp2pcm.sha256': '# kp2pcm 0.2.0 ["--fencing=none","a.conf","b.conf"]\n' });
  const { exitCode, stderr } = await kp2pcm(['--check', '-o', 'out']);
  expect(stderr.match(/(?<=error\[KP459\]: ).*/g)).toEqual([
    expect.stringMatching(/^kp2pcm 0\.2\.0 wrote 'out', and this is /),
  ]);
  expect(exitCode).toBe(1);
});
