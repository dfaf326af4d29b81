import { readdirSync, readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm, path } = useTemporaryDirectory();
const run = (line: string) => kp2pcm(line.split(' '));

beforeEach(() =>
  write({
    'keepalived.conf': buildSampleKeepalivedConf(150),
    'site/a/keepalived.conf': buildSampleKeepalivedConf(150),
    'site/b/keepalived.conf': buildSampleKeepalivedConf(100),
  }),
);

describe('after migrate.sh, the terminal', () => {
  it('has at most 200 words for an ordinary file: the success, the warnings, the verdict and one step', async () => {
    const sample = readFileSync(
      new URL('../../fixtures/start/haproxy-pair/lb1.conf', import.meta.url),
      'utf8',
    );
    for (const text of [sample, sample.replace('/usr/bin/killall -0 haproxy', '/etc/keepalived/check.sh')]) {
      write({ 'keepalived.conf': text });
      const { stderr } = await run('keepalived.conf');
      expect(stderr.trim().split(/\s+/).length).toBeLessThanOrEqual(200);
      expect(stderr).toMatch(
        /^The configuration is translated\.\n.*KP202.*KP303.*\nVerdict: .*\nNext: [^\n]* --install\n$/s,
      );
    }
  });

  it('keeps to 200 words with a further warning, which it shows in full', async () => {
    const text = buildSampleKeepalivedConf(150);
    write({ 'keepalived.conf': `global_defs {\n vrrp_strict\n}\n${text}` });
    const { stderr } = await run('keepalived.conf');
    expect(stderr.trim().split(/\s+/).length).toBeLessThanOrEqual(200);
    expect(stderr).toMatch(/KP540.*vrrp_strict\n.*help: .*KP202.*KP303[^\n]*\n\n/s);
    expect((await run('--diagnostics json keepalived.conf')).stderr).toContain('choose a quorum device');
  });

  it('names the lines to read, but offers no other form', async () => {
    const { stdout, stderr } = await run('keepalived.conf');
    expect(stdout.split('\n')[Number(/first (\d+) lines/.exec(stderr)?.[1])]).toMatch(/^# Below this line/);
    expect(stderr).not.toMatch(/--agents/);
  });

  it('names the option that prints the rollback script', async () => {
    const [option] = /--emit rollback/.exec((await run('keepalived.conf')).stderr) ?? [];
    expect((await run(`${option} keepalived.conf`)).stdout).toMatch(/^#!.*\n# Gives .* back to Keepalived/);
  });

  it('asks for the other file if one cannot tell, with a command that leads to the run', async () => {
    const [lb1 = '', lb2 = ''] = [150, 100].map((priority) =>
      buildSampleKeepalivedConf(priority, 'nopreempt\n'),
    );
    write({ 'lb1.conf': lb1, 'lb2.conf': lb2 });
    const request = /\nNext: give the files of all nodes, because .*: kp2pcm (.*) > migrate\.sh\n$/;
    const [, files = ''] = request.exec((await run('lb1.conf')).stderr) ?? [];
    expect(files).toBe('lb1=lb1.conf lb2=lb2.conf');
    expect((await run(files)).stderr).toMatch(/\nNext: read the script.* --install\n$/);
  });

  it('offers the run to a lone BACKUP only if its peer is higher, and otherwise a command that leads to it', async () => {
    const backup = buildSampleKeepalivedConf(100);
    const master = renderVrrpInstance({ id: 2, priority: 150, lines: 'state MASTER' });
    write({ 'lb1.conf': backup, 'lb2.conf': backup, 'active.conf': backup + master });
    const choice =
      /\nNext: if the peer has no higher priority, give both files \(kp2pcm (.*) > migrate\.sh\)\. Otherwise read .* --install\n$/;
    const [, files = ''] = choice.exec((await run('lb1.conf')).stderr) ?? [];
    for (const given of [files, 'active.conf'])
      expect((await run(given)).stderr).toMatch(/\nNext: read the script.* --install\n$/);
  });

  it('puts an open risk before the run', async () => {
    write({
      'keepalived.conf': buildSampleKeepalivedConf(
        150,
        'notify_fault "/bin/systemctl disable --now keepalived"\n',
      ),
    });
    expect((await run('keepalived.conf')).stderr).toMatch(/\nNext: .*\. Do not run the script yet\.\n$/);
  });
});

describe('a wrong call', () => {
  it.each([
    ['translate site/a site/b', 3, 'leave this word out', 'site/a site/b'],
    ['site', 3, 'the nodes: site/a site/b;', 'site/a site/b'],
    ['site/a site/b kp2pcm.yaml', 3, '--companion kp2pcm.yaml', 'site/a site/b --companion kp2pcm.yaml'],
    ['-o site/a site/b', 2, '-o migration site/a site/b', '-o migration site/a site/b'],
  ])('such as kp2pcm %s gets help that works', async (line, exitCode, help, corrected) => {
    write({ 'kp2pcm.yaml': 'cluster: {name: web}\n' });
    expect(await run(line)).toMatchObject({ exitCode, stderr: expect.stringContaining(help) });
    expect(readdirSync(path('site/a'))).toEqual(['keepalived.conf']);
    expect((await run(corrected)).exitCode).toBe(0);
  });

  it.each(['admin@a', 'admin@a admin@b'])(
    'with the logins %s in place of files suggests kp2pcm collect',
    async (logins) => {
      expect((await run(logins)).stderr).toContain(`kp2pcm collect ${logins}\n`);
    },
  );
});

it.each(['-o . keepalived.conf', '-o . site/a site/b', '-o site/a site/a site/b'])(
  'kp2pcm %s may write beside a keepalived.conf',
  async (line) => {
    expect((await run(line)).exitCode).toBe(0);
  },
);
