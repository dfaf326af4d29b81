import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { artefactNames } from '../../src/translation.ts';
import { configuration, useWorkplace } from './cli-run.ts';

const { write, path, kp2pcm } = useWorkplace();

const pair = { 'lb1.conf': configuration(150), 'lb2.conf': configuration(100) };

describe('the generated file goes to stdout, and all else to stderr', () => {
  test('two files give the script of a cluster', async () => {
    write(pair);
    const { exitCode, stdout, stderr } = await kp2pcm(['lb1.conf', 'lb2.conf']);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^#!\/bin\/bash\n/);
    expect(stdout).toContain('lb2');
    expect(stderr).not.toContain('error');
  });

  test.each([
    ['migrate', /^#!/],
    ['backup', /^#!/],
    ['rollback', /^#!/],
    ['check', /^#!/],
    ['report', /^# /],
    ['plan', /^\{\n {2}"format": "kp2pcm.plan\/1"/],
    ['MIGRATION.md', /^# /],
    ['plan.json', /^\{/],
    ['migrate.sh', /^#!/],
    ['cib', /^<\?xml /],
    ['cib.xml', /^<\?xml /],
    ['crmsh', /^# Made by kp2pcm from lb1\.conf, lb2\.conf/],
    ['ansible', /^# Made by kp2pcm from lb1\.conf, lb2\.conf/],
  ])('--emit %s', async (name, start) => {
    write(pair);
    const { exitCode, stdout } = await kp2pcm(['--emit', name, 'lb1.conf', 'lb2.conf']);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(start);
    expect(stdout.endsWith('\n')).toBe(true);
  });

  test('a warning is on stderr with its place', async () => {
    write({ ...pair, 'lb1.conf': configuration(150, '    prioritty 9\n') });
    const { exitCode, stdout, stderr } = await kp2pcm(['lb1.conf', 'lb2.conf']);
    expect(exitCode).toBe(0);
    expect(stderr).toContain('lb1.conf:14:5');
    expect(stderr).toContain('prioritty');
    expect(stdout).toMatch(/^#!/);
  });

  test('the output is the same from another directory and under another locale', async () => {
    write({ 'ha/lb1.conf': pair['lb1.conf'], 'ha/lb2.conf': pair['lb2.conf'] });
    mkdirSync(path('other'));
    for (const name of artefactNames) {
      const here = await kp2pcm(['--emit', name, 'ha/lb1.conf', 'ha/lb2.conf']);
      const there = await kp2pcm(['--emit', name, '../ha/lb1.conf', '../ha/lb2.conf'], {
        cwd: path('other'),
        env: { LC_ALL: 'tr_TR.UTF-8', LANG: 'tr_TR.UTF-8' },
      });
      const absolute = await kp2pcm(['--emit', name, path('ha/lb1.conf'), path('ha/lb2.conf')]);
      expect(there.stdout).toBe(here.stdout);
      expect(absolute.stdout).toBe(here.stdout);
    }
  });

  test('no output holds a password or the directory of the files', async () => {
    write(pair);
    const runs = artefactNames.map((name) => kp2pcm(['--emit', name, path('lb1.conf'), path('lb2.conf')]));
    for (const { stdout, stderr } of await Promise.all(runs)) {
      expect(stdout + stderr).not.toContain('s3cr3t77');
      expect(stdout + stderr).not.toContain(path());
    }
  });
});

describe('inputs', () => {
  test('standard input is a file', async () => {
    const { exitCode, stdout } = await kp2pcm(['--emit', 'plan', '-'], { stdin: configuration(150) });
    expect(exitCode).toBe(0);
    expect(JSON.parse(stdout).sources).toEqual(['<stdin>']);
    expect(JSON.parse(stdout).nodes[0]).toMatchObject({ name: 'node1', file: '<stdin>' });
  });

  test('standard input can be one of several files', async () => {
    write(pair);
    const { stdout } = await kp2pcm(['--emit', 'plan', 'lb1=-', 'lb2=lb2.conf'], { stdin: pair['lb1.conf'] });
    expect(JSON.parse(stdout).nodes.map(({ name }: { name: string }) => name)).toEqual(['lb1', 'lb2']);
  });

  test('one file with @id lines serves several nodes', async () => {
    const text = configuration(0).replace(
      '    priority 0\n',
      '    @lb1 priority 150\n    @lb2 priority 100\n',
    );
    write({ 'keepalived.conf': text });
    const { exitCode, stdout } = await kp2pcm(['--emit', 'plan', '--nodes', 'lb1,lb2', 'keepalived.conf']);
    expect(exitCode).toBe(0);
    const [instance] = JSON.parse(stdout).instances;
    expect(instance.nodes.map(({ priority }: { priority: number }) => priority)).toEqual([150, 100]);
  });

  test('included files are found next to the file that includes them', async () => {
    write({ ...pair, 'lb1.conf': 'include conf.d/*.conf\n', 'conf.d/vip.conf': pair['lb1.conf'] });
    const { exitCode, stdout } = await kp2pcm(['--emit', 'plan', 'lb1.conf', 'lb2.conf']);
    expect(exitCode).toBe(0);
    expect(stdout).toContain('"file": "conf.d/vip.conf"');
  });

  test('the wishes reach the plan', async () => {
    write(pair);
    const argv = ['--emit', 'plan', '--quorum', 'stop', '--cluster-name', 'web', '--fencing', 'none'];
    const { stdout } = await kp2pcm([...argv, 'lb1.conf', 'lb2.conf']);
    expect(JSON.parse(stdout).cluster).toMatchObject({ name: 'web', quorumPolicy: 'stop', fencing: 'none' });
  });
});

describe('what the asked form cannot hold', () => {
  test('is refused with exit code 3, and nothing is on stdout', async () => {
    const service = '{ follows: VI_1, agent: "ocf:heartbeat:Dummy", parameters: { fake: "a\\\\" } }';
    write({ ...pair, 'kp2pcm.yaml': `services:\n  web: ${service}\n` });
    const run = await kp2pcm(['--emit', 'crmsh', 'lb1.conf', 'lb2.conf']);
    expect(run.stderr).toContain('error[KP320]: configure.crm cannot hold fake of web');
    expect(run.stdout).toBe('');
    expect(run.exitCode).toBe(3);
  });
});

describe('the spelling of one version of pcs', () => {
  test('is asked for by --pcs, in the script and in the plan', async () => {
    write(pair);
    const plan = await kp2pcm(['--pcs', '0.12', '--emit', 'plan', 'lb1.conf', 'lb2.conf']);
    expect(plan.stdout).toContain('"ethmonitor_eth0 eq 0"');
    const script = await kp2pcm(['--pcs', '0.12', 'lb1.conf', 'lb2.conf']);
    expect(script.stdout).toContain("'ethmonitor_eth0 eq 0'");
  });

  test('is looked for by --check and diff only if it is asked for again', async () => {
    write(pair);
    await kp2pcm(['--pcs', '0.12', '-o', 'bundle', 'lb1.conf', 'lb2.conf']);
    const again = ['--check', '-o', 'bundle', 'lb1.conf', 'lb2.conf'];
    expect((await kp2pcm(['--pcs', '0.12', ...again])).exitCode).toBe(0);
    expect((await kp2pcm(again)).exitCode).toBe(1);
    const sides = ['bundle', 'lb1=lb1.conf,lb2=lb2.conf'];
    expect((await kp2pcm(['diff', '--pcs', '0.12', ...sides])).exitCode).toBe(0);
    expect((await kp2pcm(['diff', ...sides])).exitCode).toBe(1);
  });
});

describe('a configuration that cannot be translated is exit code 3, with nothing on stdout', () => {
  test.each([
    ['a missing file', () => {}],
    ['a directory', () => mkdirSync(path('bad.conf'))],
    ['a binary file', () => writeFileSync(path('bad.conf'), Buffer.from([0x7f, 0x45, 0x4c, 0x46, 0, 1]))],
    [
      '100 MB of zeros',
      () => {
        writeFileSync(path('bad.conf'), '');
        truncateSync(path('bad.conf'), 100_000_000);
      },
    ],
    ['10,000 nested braces', () => writeFileSync(path('bad.conf'), 'vrrp_instance x {\n'.repeat(10_000))],
    ['a file that includes itself', () => writeFileSync(path('bad.conf'), 'include bad.conf\n')],
    [
      'a definition that refers to itself',
      () => writeFileSync(path('bad.conf'), '$A=${A}x\nrouter_id ${A}\n'),
    ],
    ['a brace too many', () => writeFileSync(path('bad.conf'), `${configuration(100)}}\n`)],
    ['no instance at all', () => writeFileSync(path('bad.conf'), 'global_defs {\n}\n')],
    ['an empty file', () => writeFileSync(path('bad.conf'), '')],
  ])('%s', async (_what, prepare) => {
    prepare();
    const { exitCode, stdout, stderr } = await kp2pcm(['bad.conf']);
    expect(stdout).toBe('');
    expect(stderr.match(/^error\[KP\d\d\d\]: /gm)).toHaveLength(1);
    expect(exitCode).toBe(3);
  });

  test('several errors in one file are all reported', async () => {
    write({ 'bad.conf': `${configuration(100)}}\n}\n` });
    const { stderr } = await kp2pcm(['bad.conf']);
    expect(stderr).toContain('bad.conf:15:1');
    expect(stderr).toContain('bad.conf:16:1');
  });
});

describe("a file that is no node's configuration", () => {
  test.each([
    ['an empty one', '', 'The file is empty'],
    [
      'an error text',
      'cat: keepalived.conf: Permission denied\n',
      'It begins with: cat: keepalived.conf: Perm',
    ],
  ])('%s is refused next to a good one, with its cause', async (_what, text, cause) => {
    write({ ...pair, 'lb2.conf': text });
    const { exitCode, stdout, stderr } = await kp2pcm(['lb1.conf', 'lb2.conf']);
    expect(stderr).toContain(cause);
    expect(stdout).toBe('');
    expect(exitCode).toBe(3);
    expect((await kp2pcm(['lb2.conf'])).stderr).toContain(cause);
  });

  test('a node without instances is taken if it is asked for', async () => {
    write({ 'lb1.conf': pair['lb1.conf'], 'lb3.conf': 'global_defs {\n}\n' });
    const files = ['lb1.conf', 'lb3.conf'];
    expect((await kp2pcm(files)).exitCode).toBe(3);
    expect((await kp2pcm(['--bystander', 'lb3', ...files])).exitCode).toBe(0);
  });
});

describe('--strict', () => {
  const lossy = { ...pair, 'lb1.conf': configuration(150, '    use_vmac\n') };

  test('anything approximate ends with exit code 1, and the generated file is printed anyway', async () => {
    write(lossy);
    const { exitCode, stdout, stderr } = await kp2pcm(['--strict', 'lb1.conf', 'lb2.conf']);
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/^#!/);
    expect(stderr).toMatch(/warning\[KP411\]: not exact: \d+ approximate/);
  });

  test('without it the same is exit code 0', async () => {
    write(lossy);
    expect((await kp2pcm(['lb1.conf', 'lb2.conf'])).exitCode).toBe(0);
  });

  test('an exact translation passes', async () => {
    write(pair);
    const { exitCode, stderr } = await kp2pcm(['--strict', 'lb1.conf', 'lb2.conf']);
    expect(stderr).not.toContain('KP411');
    expect(exitCode).toBe(0);
  });

  const check = 'vrrp_script chk_web {\n    script /bin/true\n}\n';

  test.each([
    ['a tracked name', '    track_script {\n        chk_wbe\n    }\n'],
    ['an address', '    virtual_ipaddress_excluded {\n        192.0.2.310/24\n    }\n'],
    ['a netmask', '    virtual_ipaddress_excluded {\n        192.0.2.51/255.255.255.0\n    }\n'],
    ['a number', '    garp_master_delay 1O\n'],
    ['an option', '    track_script {\n        chk_web weigth 20\n    }\n'],
  ])('a mistake in %s ends with exit code 1', async (_what, lines) => {
    write({ ...pair, 'lb1.conf': check + configuration(150, lines) });
    const { exitCode, stderr } = await kp2pcm(['check', '--strict', 'lb1.conf', 'lb2.conf']);
    expect(stderr).toContain('not exact: 1 not used as written');
    expect(exitCode).toBe(1);
  });

  test('what Keepalived takes as written passes, unusual as it may be', async () => {
    const unusual = `    priority 150\n    virtual_ipaddress_excluded {\n        192.0.2.51\n        2001:db8::1\n    }\n`;
    const files = { 'lb1.conf': configuration(140, unusual), 'lb2.conf': configuration(100, unusual) };
    write(files);
    const { exitCode, stderr } = await kp2pcm(['check', '--strict', 'lb1.conf', 'lb2.conf']);
    expect(stderr).toMatch(/KP108.*KP167/s);
    expect(exitCode).toBe(0);
  });
});

describe('a bug is exit code 70', () => {
  const broken = new Error('the \x1b[31mimpossible happened');

  test('it is called one, without a stack trace', async () => {
    const { exitCode, stdout, stderr } = await kp2pcm(['-'], { stdin: broken });
    expect(exitCode).toBe(70);
    expect(stdout).toBe('');
    expect(stderr).toMatch(/^this is a bug in kp2pcm .*: the <U\+001B>\[31mimpossible happened\n$/);
  });

  test('KP2PCM_DEBUG shows the stack trace', async () => {
    const { stderr } = await kp2pcm(['-'], { stdin: broken, env: { KP2PCM_DEBUG: '1' } });
    expect(stderr).toContain('run.test.ts');
  });
});

describe('colour', () => {
  const argv = ['missing.conf'];
  test.each([
    ['a terminal gets colour', { terminal: true }, [], true],
    ['a file gets none', { terminal: false }, [], false],
    ['NO_COLOR is honoured', { terminal: true, env: { NO_COLOR: '1' } }, [], false],
    ['an empty NO_COLOR is none', { terminal: true, env: { NO_COLOR: '' } }, [], true],
    ['a dumb terminal gets none', { terminal: true, env: { TERM: 'dumb' } }, [], false],
    ['always means always', { terminal: false, env: { NO_COLOR: '1' } }, ['--color', 'always'], true],
    ['never means never', { terminal: true }, ['--color=never'], false],
  ])('%s', async (_what, world, options, coloured) => {
    const { stderr } = await kp2pcm([...options, ...argv], world);
    expect(stderr.includes('\x1b[')).toBe(coloured);
  });
});
