import { describe, expect, it, test } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { kp2pcm, path, write } = useTemporaryDirectory();

const pair = { 'lb1.conf': buildSampleKeepalivedConf(150), 'lb2.conf': buildSampleKeepalivedConf(100) };
const files = ['lb1.conf', 'lb2.conf'];
const yamlWithClusterName = 'cluster:\n  name: from-the-file\n';
const parseSourcesFromPlan = (stdout: string) => JSON.parse(stdout).sources;

describe('the accepted warnings in kp2pcm.yaml', () => {
  const buildAcceptedWarningsYaml = (...entries: string[]) =>
    `accepted:\n${entries.map((entry) => `  - ${entry}\n`).join('')}`;

  it('become notes that show the reason, so that --fail-on warning succeeds', async () => {
    write({
      ...pair,
      'kp2pcm.yaml': buildAcceptedWarningsYaml('{ message: KP303, reason: "devices come in spring" }'),
    });
    const { exitCode, stderr } = await kp2pcm(['check', '--fail-on', 'warning', ...files]);
    expect(stderr).toMatch(/note\[KP303\][\s\S]*accepted: devices come in spring\n +kp2pcm.yaml:2:/);
    expect(exitCode).toBe(0);
  });

  it('leave a warning in place if they do not match it, and are reported if they match no warning', async () => {
    write({
      ...pair,
      'kp2pcm.yaml': buildAcceptedWarningsYaml(
        '{ message: KP303, about: another, reason: x }',
        '{ message: KP106, reason: x }',
      ),
    });
    const { exitCode, stderr } = await kp2pcm(['check', '--fail-on', 'warning', ...files]);
    expect(exitCode).toBe(1);
    expect(stderr).toContain('warning[KP303]');
    expect(stderr).toContain("there is no warning KP303 about 'another' to accept");
    expect(stderr).toContain('there is no warning KP106 to accept');
  });
});

describe('a kp2pcm.yaml next to the configurations', () => {
  it('is read, reported in a note, and listed among the sources of the generated files', async () => {
    write({ ...pair, 'kp2pcm.yaml': yamlWithClusterName });
    const plan = await kp2pcm(['--emit', 'plan', ...files]);
    expect(plan.exitCode).toBe(0);
    expect((await kp2pcm(['check', ...files])).stderr).toContain(
      'note[KP438]: kp2pcm.yaml was found and is used',
    );
    expect(parseSourcesFromPlan(plan.stdout)).toEqual(['lb1.conf', 'lb2.conf', 'kp2pcm.yaml']);
    for (const artefact of ['migrate', 'report', 'cib']) {
      const { stdout } = await kp2pcm(['--emit', artefact, ...files]);
      expect(stdout).toContain('lb1.conf, lb2.conf, kp2pcm.yaml');
    }
  });

  it('is found in the parent directory if each node has its own directory', async () => {
    write({
      'lb1/keepalived.conf': pair['lb1.conf'],
      'lb2/keepalived.conf': pair['lb2.conf'],
      'kp2pcm.yaml': yamlWithClusterName,
    });
    const { stdout } = await kp2pcm(['--emit', 'plan', 'lb1/keepalived.conf', 'lb2/keepalived.conf']);
    expect(parseSourcesFromPlan(stdout)).toContain('kp2pcm.yaml');
  });

  it('is found from any working directory, but a kp2pcm.yaml in the working directory is not used', async () => {
    write({
      'ha/lb1.conf': pair['lb1.conf'],
      'ha/lb2.conf': pair['lb2.conf'],
      'kp2pcm.yaml': yamlWithClusterName,
    });
    const without = await kp2pcm(['--emit', 'plan', 'ha/lb1.conf', 'ha/lb2.conf']);
    expect(parseSourcesFromPlan(without.stdout)).not.toContain('kp2pcm.yaml');
    write({ 'ha/kp2pcm.yaml': yamlWithClusterName });
    const inside = await kp2pcm(['--emit', 'plan', ...files], { cwd: path('ha') });
    expect(parseSourcesFromPlan(inside.stdout)).toContain('kp2pcm.yaml');
    expect((await kp2pcm(['--emit', 'plan', 'ha/lb1.conf', 'ha/lb2.conf'])).stdout).toBe(inside.stdout);
  });

  it('is read from the working directory if the configuration comes from standard input', async () => {
    write({ 'kp2pcm.yaml': yamlWithClusterName });
    const { stdout } = await kp2pcm(['--emit', 'plan', '-'], { stdin: buildSampleKeepalivedConf(150) });
    expect(parseSourcesFromPlan(stdout)).toContain('kp2pcm.yaml');
  });

  it('is not read with --no-companion', async () => {
    write({ ...pair, 'kp2pcm.yaml': 'no: [yaml' });
    const { exitCode, stdout, stderr } = await kp2pcm(['--no-companion', '--emit', 'plan', ...files]);
    expect(exitCode).toBe(0);
    expect(parseSourcesFromPlan(stdout)).toEqual(files);
    expect(stderr).not.toContain('KP438');
  });
});

describe('--companion', () => {
  it('reads the given file instead of the kp2pcm.yaml next to the configurations', async () => {
    write({ ...pair, 'kp2pcm.yaml': 'no: [yaml', 'sub/other.yaml': yamlWithClusterName });
    const { exitCode, stdout, stderr } = await kp2pcm([
      '--companion',
      'sub/other.yaml',
      '--emit',
      'plan',
      ...files,
    ]);
    expect(exitCode).toBe(0);
    expect(parseSourcesFromPlan(stdout)).toContain('sub/other.yaml');
    expect(stderr).not.toContain('KP438');
  });

  it('lists a file outside the directory of the configurations without its path', async () => {
    write({
      'ha/lb1.conf': pair['lb1.conf'],
      'ha/lb2.conf': pair['lb2.conf'],
      'private/other.yaml': yamlWithClusterName,
    });
    const words = ['--companion', path('private/other.yaml'), '--emit', 'plan', 'ha/lb1.conf', 'ha/lb2.conf'];
    const { stdout } = await kp2pcm(words);
    expect(parseSourcesFromPlan(stdout)).toEqual(['lb1.conf', 'lb2.conf', 'other.yaml']);
  });

  it.each([
    ['does not exist', 'none.yaml', 'none.yaml cannot be read: it does not exist'],
    ['is a directory', 'folder', 'folder cannot be read: it is a directory'],
    ['is in Latin-1', 'latin.yaml', 'latin.yaml is not UTF-8 outside a comment'],
    ['is binary', 'binary.yaml', 'binary.yaml cannot be read: it is not a text file'],
  ])('exits with 3 and KP430 if the file %s', async (_what, name, message) => {
    write({ ...pair, 'folder/x': '' });
    const { writeFileSync } = await import('node:fs');
    writeFileSync(path('latin.yaml'), Buffer.from('cluster: {name: \xe4}\n', 'latin1'));
    writeFileSync(path('binary.yaml'), Buffer.alloc(100));
    const { exitCode, stdout, stderr } = await kp2pcm(['--companion', name, ...files]);
    expect([exitCode, stdout]).toEqual([3, '']);
    expect(stderr).toContain(`error[KP430]: ${message}`);
  });

  it('exits with 3 for an invalid file, and also reports the errors in keepalived.conf', async () => {
    write({
      'lb1.conf': 'vrrp_instance X {\n',
      'lb2.conf': pair['lb2.conf'],
      'x.yaml': 'cluster: {nmae: web}\n',
    });
    const { exitCode, stdout, stderr } = await kp2pcm(['--companion', 'x.yaml', ...files]);
    expect([exitCode, stdout]).toEqual([3, '']);
    expect(stderr).toContain('error[KP432]');
    expect(stderr).toContain('x.yaml:1:11');
    expect(stderr).toMatch(/lb1\.conf/);
  });

  it('prints the path relative to the working directory with --diagnostics github', async () => {
    write({ 'ha/lb1.conf': pair['lb1.conf'], 'ha/x.yaml': 'cluster: {nmae: web}\n' });
    const { stderr } = await kp2pcm(['--diagnostics', 'github', '--companion', 'ha/x.yaml', 'ha/lb1.conf']);
    expect(stderr).toContain('file=ha/x.yaml,line=1');
  });
});

it('a fencing password in an invalid kp2pcm.yaml appears in no diagnostics format', async () => {
  const secret = 'hunter2-Pa55';
  write({
    ...pair,
    'kp2pcm.yaml': `fencing:\n  devices:\n    d:\n      kind: ipmi\n      nodes: lb1\n      parameters:\n        password: ${secret}\n        x: [y]\n`,
  });
  for (const format of ['human', 'json', 'sarif', 'github']) {
    const { exitCode, stdout, stderr } = await kp2pcm(['--diagnostics', format, ...files]);
    expect([exitCode, stdout]).toEqual([3, '']);
    expect(stderr).toContain('KP437');
    expect(stderr).not.toContain(secret);
  }
});

it('kp2pcm diff reads the kp2pcm.yaml of each side', async () => {
  write({
    'old/lb1.conf': pair['lb1.conf'],
    'new/lb1.conf': pair['lb1.conf'],
    'new/kp2pcm.yaml': yamlWithClusterName,
  });
  const { exitCode, stdout } = await kp2pcm(['diff', 'old', 'new']);
  expect(exitCode).toBe(1);
  expect(stdout).toContain('The cluster is now called from-the-file');
});

test.each([
  'kp2pcm.yml',
  'kp2pcm.yaml.txt',
  'kp2pcm (1).yaml',
  'kp2pcm.yaml.yaml',
  'kp2pcm.json',
  'kp2pmc.yaml',
])('a warning says that the misnamed file %s is not read, unless --companion names it', async (name) => {
  write({ ...pair, [name]: yamlWithClusterName });
  const { stderr } = await kp2pcm(['check', ...files]);
  expect(stderr).toContain(`warning[KP454]: ${name} is not read`);
  expect((await kp2pcm(['check', '--companion', name, ...files])).stderr).not.toContain('KP454');
});

test('a warning names each kp2pcm.yaml in the wrong directory, with a path that --companion accepts', async () => {
  write({
    'ha/lb1/keepalived/keepalived.conf': pair['lb1.conf'],
    'ha/lb2/keepalived/keepalived.conf': pair['lb2.conf'],
    'ha/lb1/kp2pcm.yaml': yamlWithClusterName,
    'kp2pcm.yaml': yamlWithClusterName,
  });
  const { stderr } = await kp2pcm(['check', 'ha/lb1', 'ha/lb2']);
  expect(stderr).toMatch(/KP454\]: kp2pcm\.yaml is not read.*KP454\]: ha\/lb1\/kp2pcm\.yaml is not read/s);
  const { stdout } = await kp2pcm([
    '--companion',
    'ha/lb1/kp2pcm.yaml',
    '--emit',
    'plan',
    'ha/lb1',
    'ha/lb2',
  ]);
  expect(parseSourcesFromPlan(stdout)).toContain('lb1/kp2pcm.yaml');
});

test('a note says that kp2pcm.yaml is empty', async () => {
  write({ ...pair, 'kp2pcm.yaml': '' });
  expect((await kp2pcm(['check', ...files])).stderr).toMatch(/KP438.*and is empty/s);
});

test('a backup copy next to kp2pcm.yaml and files with unrelated names cause no KP454 warning', async () => {
  write({ ...pair, 'kp2pcm.yaml': yamlWithClusterName, 'kp2pcm.yaml.bak': yamlWithClusterName });
  expect((await kp2pcm(['check', ...files])).stderr).not.toContain('KP454');
  write({
    'else/lb1.conf': pair['lb1.conf'],
    'else/pcs.yaml': yamlWithClusterName,
    'else/kp2pcm.sha256': '',
  });
  expect((await kp2pcm(['check', 'lb1.conf'], { cwd: path('else') })).stderr).not.toContain('KP454');
});
