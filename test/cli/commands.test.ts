import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { catalogue } from '../../src/diagnostics/catalogue.ts';
import { generatedFileNames, libraryName } from '../../src/emit/output-files.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();

const pair = { 'lb1.conf': buildSampleKeepalivedConf(150), 'lb2.conf': buildSampleKeepalivedConf(100) };

describe('kp2pcm -o', () => {
  test('writes the same files that --emit prints, with an executable migrate.sh', async () => {
    write(pair);
    const { exitCode, stdout } = await kp2pcm(['-o', 'migration', 'lb1.conf', 'lb2.conf']);
    expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: '' });
    expect(readdirSync(path('migration')).sort()).toEqual(
      [...generatedFileNames, 'kp2pcm.sha256', '.gitattributes'].sort(),
    );
    for (const name of generatedFileNames.filter((one) => one !== libraryName)) {
      const { stdout: printed } = await kp2pcm(['--emit', name, 'lb1.conf', 'lb2.conf']);
      const expected = name === 'migrate.sh' ? printed.split(/^# === /m)[0] : printed;
      expect(readFileSync(path('migration', name), 'utf8')).toBe(expected);
    }
    expect(statSync(path('migration', 'migrate.sh')).mode & 0o111).toBe(0o111);
  });

  test('leaves the output directory unchanged if the configuration has errors', async () => {
    write(pair);
    await kp2pcm(['-o', 'migration', 'lb1.conf', 'lb2.conf']);
    const before = readFileSync(path('migration', 'plan.json'), 'utf8');
    write({ 'lb1.conf': `${pair['lb1.conf']}}\n` });
    const { exitCode } = await kp2pcm(['-o', 'migration', 'lb1.conf', 'lb2.conf']);
    expect(exitCode).toBe(3);
    expect(readFileSync(path('migration', 'plan.json'), 'utf8')).toBe(before);
  });

  test('exits with 2 and KP407 if a directory has the name of a generated file', async () => {
    write({ ...pair, 'migration/check.sh/x': '' });
    const { exitCode, stderr } = await kp2pcm(['-o', 'migration', 'lb1.conf', 'lb2.conf']);
    expect(stderr).toContain("error[KP407]: 'check.sh' in 'migration' was not written by kp2pcm");
    expect(exitCode).toBe(2);
    expect(readdirSync(path('migration'))).toEqual(['check.sh']);
  });

  test('exits with 2 and KP406 if the output directory cannot be created', async () => {
    write({ ...pair, file: '' });
    const { exitCode, stderr } = await kp2pcm(['-o', 'file/migration', 'lb1.conf', 'lb2.conf']);
    expect(stderr).toMatch(/error\[KP406\]: 'file\/migration' cannot be written: not a directory\n/);
    expect(exitCode).toBe(2);
  });
});

describe('kp2pcm --check -o', () => {
  test('exits with 2 and KP408 if the output directory is a file', async () => {
    write({ ...pair, file: '' });
    const { exitCode, stderr } = await kp2pcm(['--check', '-o', 'file', 'lb1.conf', 'lb2.conf']);
    expect(stderr).toContain("error[KP408]: the directory 'file' cannot be read");
    expect(exitCode).toBe(2);
  });

  const check = () => kp2pcm(['--check', '-o', 'migration', 'lb1.conf', 'lb2.conf']);

  test('exits with 0 and prints nothing if the output directory is up to date', async () => {
    write(pair);
    await kp2pcm(['-o', 'migration', 'lb1.conf', 'lb2.conf']);
    expect(await check()).toMatchObject({ exitCode: 0, stdout: '' });
  });

  test('describes a changed priority, shows script diffs only with --texts, exits with 1 and writes nothing', async () => {
    write(pair);
    await kp2pcm(['-o', 'migration', 'lb1.conf', 'lb2.conf']);
    const before = readFileSync(path('migration', 'migrate.sh'), 'utf8');
    write({ 'lb1.conf': buildSampleKeepalivedConf(160) });
    const { exitCode, stdout } = await check();
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/^The priority of VI_1 is now 160 on lb1 \(was 150\)/m);
    expect(stdout).toContain('\n+ pcs constraint location VI_1 prefers lb1=160 lb2=100\n');
    expect(stdout).not.toContain('--- a/migrate.sh\n');
    const { stdout: longer } = await kp2pcm([
      '--check',
      '--texts',
      '-o',
      'migration',
      'lb1.conf',
      'lb2.conf',
    ]);
    expect(longer).toContain('--- a/migrate.sh\n+++ b/migrate.sh\n');
    expect(readFileSync(path('migration', 'migrate.sh'), 'utf8')).toBe(before);
  });

  test.each([
    ['an edited script', () => writeFileSync(path('migration', 'migrate.sh'), '#!/bin/bash\n')],
    ['a missing script', () => rmSync(path('migration', 'rollback.sh'))],
    ['a script that is not executable', () => chmodSync(path('migration', 'check.sh'), 0o644)],
    ['a broken plan.json', () => writeFileSync(path('migration', 'plan.json'), '{')],
    ['a missing output directory', () => rmSync(path('migration'), { recursive: true })],
  ])('exits with 1 and prints the difference for %s', async (_what, spoil) => {
    write(pair);
    await kp2pcm(['-o', 'migration', 'lb1.conf', 'lb2.conf']);
    spoil();
    const { exitCode, stdout } = await check();
    expect(exitCode).toBe(1);
    expect(stdout).not.toBe('');
  });

  test('exits with 2 if a directory has replaced a generated file', async () => {
    write(pair);
    await kp2pcm(['-o', 'migration', 'lb1.conf', 'lb2.conf']);
    rmSync(path('migration', 'check.sh'));
    mkdirSync(path('migration', 'check.sh'));
    expect(await check()).toMatchObject({ exitCode: 2, stdout: '' });
  });
});

test('kp2pcm -o names the edited lines of a script, and replaces the script only with --overwrite', async () => {
  write(pair);
  await kp2pcm(['-o', 'migration', 'lb1.conf', 'lb2.conf']);
  const script = path('migration', 'migrate.sh');
  const text = readFileSync(script, 'utf8').replace(/^TOKEN=.*/m, 'TOKEN=3000');
  writeFileSync(script, text);
  const line = text.split('\n').indexOf('TOKEN=3000') + 1;
  write({ 'lb1.conf': buildSampleKeepalivedConf(160) });
  const { exitCode, stderr } = await kp2pcm(['-o', 'migration', 'lb1.conf', 'lb2.conf']);
  expect(stderr).toContain(`error[KP456]: 'migrate.sh' in 'migration' was edited: line ${line} (TOKEN)\n`);
  expect(exitCode).toBe(2);
  expect(readFileSync(script, 'utf8')).toBe(text);
  expect((await kp2pcm(['-o', 'migration', '--overwrite', 'lb1.conf', 'lb2.conf'])).exitCode).toBe(0);
  expect(readFileSync(`${script}.old`, 'utf8')).toBe(text);
});

describe('kp2pcm check', () => {
  test('prints the counts of outcomes in one line and no script', async () => {
    write(pair);
    const { exitCode, stdout } = await kp2pcm(['check', 'lb1.conf', 'lb2.conf']);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^\d+ directives: \d+ exact.*\n$/);
    expect(stdout.split('\n')).toHaveLength(2);
  });

  test('applies --strict whether it comes before or after the word check', async () => {
    write({ ...pair, 'lb1.conf': buildSampleKeepalivedConf(150, '    use_vmac\n') });
    for (const argv of [
      ['check', '--strict'],
      ['--strict', 'check'],
    ]) {
      expect((await kp2pcm([...argv, 'lb1.conf', 'lb2.conf'])).exitCode).toBe(1);
    }
  });

  test('exits with 3 and an empty stdout if a file is missing', async () => {
    expect(await kp2pcm(['check', 'missing.conf'])).toMatchObject({ exitCode: 3, stdout: '' });
  });

  test.each(['json', 'sarif'])(
    'prints one valid document on stderr with --diagnostics %s, also with --strict',
    async (format) => {
      write({ ...pair, 'lb1.conf': buildSampleKeepalivedConf(150, '    use_vmac\n    prioritty 9\n') });
      const { stderr } = await kp2pcm(['check', '--strict', '--diagnostics', format, 'lb1.conf', 'lb2.conf']);
      expect(JSON.parse(stderr)).toBeTypeOf('object');
      expect(stderr).toContain('KP411');
    },
  );

  test.each(['sarif', 'github'])(
    'prints paths relative to the working directory with --diagnostics %s',
    async (format) => {
      write({
        'ha/lb1.conf': buildSampleKeepalivedConf(150, '    prioritty 9\n'),
        'ha/lb2.conf': pair['lb2.conf'],
      });
      const { stderr } = await kp2pcm(['check', '--diagnostics', format, 'ha/lb1.conf', 'ha/lb2.conf']);
      expect(stderr).toMatch(/["=]ha\/lb1\.conf[",]/);
    },
  );
});

describe('kp2pcm explain', () => {
  test.each(['KP001', 'kp001', '001'])('explains KP001 when it is given as %s', async (code) => {
    const { exitCode, stdout } = await kp2pcm(['explain', code]);
    expect(stdout).toMatch(/^error\[KP001\]: the configuration file cannot be read\n\n/);
    expect(exitCode).toBe(0);
  });

  test('explains every message code in lines of at most 92 characters', async () => {
    for (const { code } of catalogue) {
      const { stdout } = await kp2pcm(['explain', code]);
      for (const line of stdout.split('\n').slice(1)) expect(line.length).toBeLessThan(93);
    }
  });

  test('mentions sync groups for KP304, which is also reported for a sync group', async () => {
    const buildNodeConfiguration = (priority: number) => {
      const second = buildSampleKeepalivedConf(priority)
        .replace('VI_1', 'VI_2')
        .replace('51', '52')
        .replace('.50/', '.51/');
      return `vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n${buildSampleKeepalivedConf(priority, 'nopreempt\n')}${second}`;
    };
    write({ 'lb1.conf': buildNodeConfiguration(150), 'lb2.conf': buildNodeConfiguration(100) });
    expect((await kp2pcm(['check', 'lb1.conf', 'lb2.conf'])).stderr).toContain('warning[KP304]: in G');
    expect((await kp2pcm(['explain', 'KP304'])).stdout).toContain('sync group');
  });

  test('lists all message codes if no code is given', async () => {
    const { stdout } = await kp2pcm(['explain']);
    expect(stdout.trimEnd().split('\n')).toHaveLength(catalogue.length);
  });

  test('suggests a similar code for a mistyped one', async () => {
    const { stderr } = await kp2pcm(['explain', 'KP40X']);
    expect(stderr).toContain('did you mean KP401');
  });
});

describe('kp2pcm diff', () => {
  test('exits with 0 if a file is compared with itself', async () => {
    write(pair);
    const { exitCode, stdout } = await kp2pcm(['diff', 'lb1.conf', 'lb1.conf']);
    expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: 'No difference.\n' });
  });

  test('finds no difference between files with the same content and different names', async () => {
    write({ 'old.conf': buildSampleKeepalivedConf(150), 'new.conf': buildSampleKeepalivedConf(150) });
    expect(await kp2pcm(['diff', 'old.conf', 'new.conf'])).toMatchObject({ exitCode: 0 });
  });

  test('does not take a node name from the file name new.conf', async () => {
    write({ ...pair, 'new.conf': buildSampleKeepalivedConf(160) });
    const { stdout } = await kp2pcm(['diff', 'lb1.conf', 'new.conf']);
    expect(stdout).toContain('160 on lb1 (was 150)');
  });

  test('refuses two files with different node names, and applies a single node name to both sides', async () => {
    write({ ...pair, 'new.conf': buildSampleKeepalivedConf(160) });
    const { exitCode, stdout, stderr } = await kp2pcm(['diff', 'lb1=lb1.conf', 'lb2=lb2.conf']);
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
    expect(stderr).toMatch(
      /error\[KP408\]: lb1=lb1\.conf and lb2=lb2\.conf .*help: .*kp2pcm diff OLD\/ NEW\//s,
    );
    // One name is for both sides.
    for (const sides of [
      ['web=lb1.conf', 'new.conf'],
      ['lb1.conf', 'web=new.conf'],
    ])
      expect((await kp2pcm(['diff', ...sides])).stdout).toContain('160 on web (was 150)');
  });

  test.each([
    ['two files', ['old.conf', 'lb1.conf'], { 'old.conf': buildSampleKeepalivedConf(140) }],
    [
      'two directories with a file per node',
      ['old', 'new'],
      {
        'old/lb1.conf': buildSampleKeepalivedConf(140),
        'old/lb2.conf': buildSampleKeepalivedConf(100),
        'new/lb1.conf': buildSampleKeepalivedConf(150),
        'new/lb2.conf': buildSampleKeepalivedConf(100),
      },
    ],
    [
      'two directories with a directory per node',
      ['old', 'new'],
      {
        'old/lb1/keepalived.conf': buildSampleKeepalivedConf(140),
        'old/lb2/keepalived.conf': buildSampleKeepalivedConf(100),
        'new/lb1/keepalived.conf': buildSampleKeepalivedConf(150),
        'new/lb2/keepalived.conf': buildSampleKeepalivedConf(100),
      },
    ],
    [
      'two lists of NODE=FILE',
      ['lb1=old1.conf,lb2=lb2.conf', 'lb1=lb1.conf,lb2=lb2.conf'],
      { 'old1.conf': buildSampleKeepalivedConf(140) },
    ],
  ])('describes a changed priority when it compares %s', async (_what, [before = '', after = ''], files) => {
    write({ ...pair, ...files });
    const { exitCode, stdout, stderr } = await kp2pcm(['diff', before, after]);
    expect(stderr).toBe('');
    expect(stdout).toMatch(/ is now 150 on \w+ \(was 140\)/);
    expect(exitCode).toBe(1);
  });

  test('compares an output directory with configuration files', async () => {
    write(pair);
    await kp2pcm(['-o', 'migration', 'lb1.conf', 'lb2.conf']);
    expect(await kp2pcm(['diff', 'migration', 'lb1=lb1.conf,lb2=lb2.conf'])).toMatchObject({ exitCode: 0 });
    write({ 'lb1.conf': buildSampleKeepalivedConf(160) });
    const { exitCode, stdout } = await kp2pcm(['diff', 'migration', 'lb1=lb1.conf,lb2=lb2.conf']);
    expect(stdout).toContain('160 on lb1 (was 150)');
    expect(exitCode).toBe(1);
  });

  test('compares an old configuration from standard input with a file', async () => {
    write(pair);
    const { stdout } = await kp2pcm(['diff', '-', 'lb1.conf'], { stdin: buildSampleKeepalivedConf(140) });
    expect(stdout).toContain('150 on lb1 (was 140)');
    expect(stdout).not.toContain('<stdin>');
  });

  test('reports that the cluster stays the same if only a comment was added', async () => {
    write({
      'old.conf': buildSampleKeepalivedConf(150),
      'new.conf': `# a remark\n${buildSampleKeepalivedConf(150)}`,
    });
    const { exitCode, stdout } = await kp2pcm(['diff', 'old.conf', 'new.conf']);
    expect(stdout).toMatch(/^The cluster stays the same/);
    expect(exitCode).toBe(1);
  });

  test('prints a heading and a collapsed list of changed commands with --format markdown', async () => {
    write({ ...pair, 'old.conf': buildSampleKeepalivedConf(140) });
    const { stdout } = await kp2pcm(['diff', '--format', 'markdown', 'old.conf', 'lb1.conf']);
    expect(stdout).toMatch(/^### /);
    expect(stdout).toMatch(/<details><summary>\d+ changed commands/);
  });

  test('exits with 3 and points to the error if one side cannot be translated', async () => {
    write({ ...pair, 'old.conf': `${buildSampleKeepalivedConf(150)}}\n` });
    const { exitCode, stdout, stderr } = await kp2pcm(['diff', 'old.conf', 'lb1.conf']);
    expect(stderr).toContain('old.conf:15:1');
    expect(stderr).toContain("error[KP408]: 'old.conf' cannot be translated");
    expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: '' });
  });

  test.each([
    ['an empty directory', () => mkdirSync(path('old')), 'KP408'],
    ['a directory with a broken plan.json', () => write({ 'old/plan.json': '{' }), 'KP409'],
    [
      'a plan with merge conflict markers',
      () => write({ 'old/plan.json': '<<<<<<< HEAD\n{' }),
      'KP409',
      'merge conflict',
    ],
    ['a plan in UTF-16', () => write({ 'old/plan.json': '{\0}\0' }), 'KP409', 'saved as UTF-16'],
    ['a plan of another format', () => write({ 'old/plan.json': '{"format":"kp2pcm.plan/99"}' }), 'KP409'],
    ['an incomplete plan', () => write({ 'old/plan.json': '{"format":"kp2pcm.plan/1"}' }), 'KP409'],
  ])('exits with 2 if the old side is %s', async (_what, prepare, code, cause = '') => {
    write(pair);
    prepare();
    const { exitCode, stderr } = await kp2pcm(['diff', 'old', 'lb1.conf']);
    expect(stderr).toContain(`error[${code}]`);
    expect(stderr).toContain(cause);
    expect(exitCode).toBe(2);
  });

  test.each(['utf8', 'utf16le'] as const)(
    'finds no difference after plan.json was saved as %s with a BOM and CRLF line endings',
    async (encoding) => {
      write(pair);
      await kp2pcm(['-o', 'old', 'lb1.conf', 'lb2.conf']);
      const plan = readFileSync(path('old', 'plan.json'), 'utf8');
      writeFileSync(path('old', 'plan.json'), `\ufeff${plan.replaceAll('\n', '\r\n')}`, encoding);
      expect((await kp2pcm(['diff', 'old', 'lb1.conf,lb2.conf'])).exitCode).toBe(0);
    },
  );
});

describe('--keepalived', () => {
  const lines = 'vrrp_script c {\nscript "/usr/bin/c"\ninterval 0.5\n}\n';
  const buildNodeConfiguration = (priority: number) =>
    lines + buildSampleKeepalivedConf(priority).replace('priority', 'track_script {\nc\n}\npriority');
  const files = { 'lb1.conf': buildNodeConfiguration(150), 'lb2.conf': buildNodeConfiguration(100) };

  test('selects the release by whose rules translate, check and diff read the configuration', async () => {
    write(files);
    const names = ['lb1.conf', 'lb2.conf'];
    expect((await kp2pcm(['check', ...names])).stderr).toContain('interval 0.5: not a whole number');
    for (const words of [['--keepalived', '2.3'], ['--keepalived=2.3.2']]) {
      expect((await kp2pcm(['check', ...words, ...names])).stderr).not.toContain('interval 0.5');
      expect((await kp2pcm([...words, ...names])).stderr).not.toContain('interval 0.5');
      expect((await kp2pcm(['diff', ...words, 'lb1.conf', 'lb1.conf'])).exitCode).toBe(0);
    }
  });

  test('refuses an unknown release and lists the known ones', async () => {
    write(files);
    const { exitCode, stderr } = await kp2pcm(['--keepalived', '2.9', 'lb1.conf', 'lb2.conf']);
    expect(exitCode).toBe(2);
    expect(stderr).toContain('Allowed choices are 1.2, 1.3, 1.4, 2.0, 2.1, 2.2, 2.3, 2.4');
  });
});
