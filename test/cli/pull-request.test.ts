import { cpSync, existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { diffLines } from 'diff';
import { describe, expect, it } from 'vitest';
import { type InstanceOptions, renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm, path } = useTemporaryDirectory();

const read = (name: string): string => readFileSync(path(name), 'utf8');
const translate = (...options: string[]) =>
  kp2pcm([...options, '-o', 'out', 'lb1', 'lb2'], { cwd: path('new') });
const check = (...options: string[]) => kp2pcm(['regenerate', '--check', ...options, 'new']);
const merge = (): void => cpSync(path('new'), path('old'), { recursive: true });
const readComment = async (...options: string[]): Promise<string> =>
  (await kp2pcm(['diff', '-r', ...options, '--format', 'markdown', 'old', 'new'])).stdout;
const trackScript = (command: string): InstanceOptions => ({
  before: `vrrp_script chk {\nscript "${command}"\n}\n`,
  lines: 'track_script {\nchk\n}',
});
const stoppingScript = { 'opt/chk.sh': 'pidof nginx || systemctl disable --now keepalived\n' };

function writePair(instance: InstanceOptions = {}, files: Readonly<Record<string, string>> = {}): void {
  write({ 'old/.keep': '' });
  for (const [node, text] of Object.entries(renderVrrpPair(instance)))
    for (const [name, content] of Object.entries({ 'etc/keepalived/keepalived.conf': text, ...files }))
      write({ [`new/${node}/${name}`]: content });
}

describe('a provisional verdict', () => {
  it('names the unread script in every output, and passes --fail-on warning', async () => {
    writePair(trackScript('/opt/chk.sh'));
    const { exitCode, stderr } = await translate('--fencing', 'none', '--fail-on', 'warning');
    expect(exitCode).toBe(0);
    const opening = read('new/out/MIGRATION.md').split('\n## ')[1];
    for (const text of [stderr, opening, await readComment(), (await kp2pcm(['survey', 'new'])).stdout])
      expect(text).toMatch(/is provisional.* not read \/opt\/chk\.sh\. .*kp2pcm collect HOST…/);
  });

  it.each([
    ['/opt/chk.sh', { 'opt/chk.sh': '. /opt/lib\n/opt/other\n' }, ['/opt/lib', '/opt/other']],
    ['/bin/bash -e /opt/chk', {}, ['/opt/chk']],
    ['/usr/bin/timeout 2 /usr/bin/chk.sh --password x', {}, ['/usr/bin/chk.sh']],
    [
      '/opt/chk.sh',
      { 'opt/chk.sh': '. "$LIB"\n' },
      ['lb1', 'lb2'].map((node) => `a file that ${node}/opt/chk.sh:1 names at run time`),
    ],
    ['/usr/lib/postgresql/15/bin/pg_isready', {}, []],
    ['/usr/bin/check_haproxy', {}, ['/usr/bin/check_haproxy']],
    ['chk.sh', {}, ['chk.sh']],
    ['chk.sh', { 'usr/local/bin/chk.sh': 'true\n' }, []],
    ['/usr/bin/killall -0 haproxy', {}, []],
    ["/usr/bin/python3 -c 'login(1)'", {}, []],
    ['/usr/bin/ssh other /opt/chk.sh', {}, []],
    ['/opt/chk', { 'opt/chk': '\x7fELF\0\0\0\0' }, []],
  ])('of the check %s with the files %j lacks %j', async (command, files, unread) => {
    writePair(trackScript(command), files);
    const { stdout, stderr } = await kp2pcm(['--emit', 'plan', 'new/lb1', 'new/lb2']);
    expect(JSON.parse(stdout).unreadScripts).toEqual(unread);
    expect(stderr.includes('provisional')).toBe(unread.length > 0);
  });
});

describe('--fail-on-risk', () => {
  const accept = (code: string): string => `accepted: [{message: ${code}, reason: Only a test.}]\n`;

  it('fails on "do not migrate yet" until the warning is accepted, which the comment shows', async () => {
    writePair(trackScript('/opt/chk.sh'), stoppingScript);
    expect((await translate()).exitCode).toBe(0);
    expect(await check('--fail-on-risk')).toMatchObject({
      exitCode: 1,
      stdout: '1 output directory: 1 up to date\n',
      stderr: expect.stringContaining('new/out: do not migrate yet: a failover is lost (KP382)'),
    });
    merge();
    write({ 'new/kp2pcm.yaml': accept('KP382') });
    expect((await translate('--fail-on-risk')).exitCode).toBe(0);
    expect(await readComment()).toMatch(
      /changes from “do not migrate yet.*\n.*accepts KP382.*Reason: Only a test\./,
    );
  });

  it('fails on an unread script until that script is accepted', async () => {
    writePair(trackScript('/opt/chk.sh'));
    for (const [script, exitCode] of [
      ['other.sh', 1],
      ['chk.sh', 0],
    ] as const) {
      write({ 'new/kp2pcm.yaml': accept(`KP663, about: ${script}`) });
      expect((await translate('--fail-on-risk')).exitCode).toBe(exitCode);
    }
  });

  it('fails on a shared disk with --fencing none until exactly that risk is accepted', async () => {
    writePair();
    const disk =
      'services:\n  data:\n    follows: VI_1\n    filesystem: {device: /dev/sdb, directory: /srv, type: ext4}\n';
    for (const [accepted, exitCode] of [
      ['', 1],
      [accept('KP657'), 1],
      [accept('KP656'), 0],
    ] as const) {
      write({ 'new/kp2pcm.yaml': disk + accepted });
      expect(await translate('--fencing', 'none', '--fail-on', 'warning')).toMatchObject({ exitCode: 0 });
      expect((await check('--fail-on', 'warning', '--fail-on-risk')).exitCode).toBe(exitCode);
    }
    expect(read('new/out/MIGRATION.md')).toContain('Reason: Only a test. (KP656)');
  });
});

describe('the diff of an output directory', () => {
  /** Translates a changed cluster, and counts the lines of migrate.sh that a pull request shows as changed. */
  async function countChangedLines(change: () => void): Promise<number> {
    writePair();
    await translate();
    const [page, library] = [read('new/out/migrate.sh'), read('new/out/kp2pcm-library.sh')];
    change();
    const nodes = ['lb1', 'lb2', 'lb3'].filter((node) => existsSync(path('new', node)));
    await kp2pcm(['-o', 'out', ...nodes], { cwd: path('new') });
    expect(read('new/out/kp2pcm-library.sh') === library).toBe(true);
    const parts = diffLines(page, read('new/out/migrate.sh'));
    const count = (kind: 'added' | 'removed') =>
      parts.reduce((sum, part) => sum + (part[kind] ? part.count : 0), 0);
    expect(count('added')).toBeGreaterThan(0);
    return Math.max(count('added'), count('removed'));
  }

  it.each([
    [
      'a changed priority',
      4,
      () => write({ 'new/lb2/etc/keepalived/keepalived.conf': renderVrrpInstance({ priority: 90 }) }),
    ],
    ['a first check', 60, () => writePair(trackScript('/opt/chk.sh'))],
    [
      'a third node',
      60,
      () => write({ 'new/lb3/etc/keepalived/keepalived.conf': renderVrrpInstance({ priority: 50 }) }),
    ],
  ])('shows for %s at most %i lines of migrate.sh, and none of the library', async (_, limit, change) =>
    expect(await countChangedLines(change)).toBeLessThanOrEqual(limit),
  );

  it('names an edited step, although the plan has changed too', async () => {
    writePair();
    await translate();
    merge();
    writePair({ lines: 'advert_int 2' });
    await translate();
    write({ 'new/out/migrate.sh': read('new/out/migrate.sh').replace('enable --now pcsd', 'start pcsd') });
    expect((await kp2pcm(['diff', 'old/out', 'new/out'])).stdout).toContain(
      'Script code has changed in migrate.sh.',
    );
  });

  it('is collapsed, except for MIGRATION.md and migrate.sh', async () => {
    writePair();
    await translate();
    expect(read('new/out/.gitattributes').match(/^\/\S+(?= (?!.*generated))/gm)).toEqual([
      '/MIGRATION.md',
      '/migrate.sh',
    ]);
  });
});

it('CI gets no notice that needs no action, and an accepted warning does not advise accepting it', async () => {
  writePair();
  write({ 'new/kp2pcm.yaml': 'accepted: [{message: KP303, reason: No data.}]\n' });
  const { stderr } = await translate();
  expect(stderr).toContain('note[KP303]');
  expect(stderr).not.toMatch(/KP438|accept this warning/);
  expect((await check('--fail-on', 'warning', '--diagnostics', 'github')).stderr).toBe('');
  expect((await check('--diagnostics', 'json')).stderr).toMatch(/KP438/);
});

describe('the comment', () => {
  it('on a new cluster begins with the verdict, and with --texts shows the commands as migrate.sh has them', async () => {
    writePair(trackScript('/opt/chk.sh'), stoppingScript);
    await translate();
    const comment = await readComment();
    expect(comment).toMatch(/^<!-- kp2pcm -->\n\*\*Verdict: do not migrate yet: a failover is lost\.\*\*/);
    const [command] =
      /pcs resource create vip.*/.exec(read('new/out/migrate.sh').replace(/\\\n +/g, '')) ?? [];
    expect(comment).not.toContain('pcs resource');
    expect((await readComment('--texts')).split('<details>')[1]).toContain(`+ ${command}\n`);
  });

  it('on a new cluster names each open task, and with --texts has its instruction', async () => {
    writePair({ lines: 'notify_master "/opt/role up"\nnotify_backup "/opt/role down"' });
    await translate();
    expect(await readComment()).toMatch(/lacks notify\\?_fault and notify\\?_stop\.\n/);
    expect(await readComment('--texts')).toMatch(
      /Open tasks.*VI\\?_1 lacks notify\\?_fault and notify\\?_stop\. A service .*<details><summary>\d+ commands/s,
    );
  });

  it('names an edited script, and the nodes that need it', async () => {
    const buildCheck = (port: number) => ({
      'opt/chk.sh': `#!/bin/sh\ncurl -u web:KP2PCM_MASKED localhost:${port}\n`,
    });
    writePair(trackScript('/opt/chk.sh'), buildCheck(80));
    await translate();
    merge();
    writePair(trackScript('/opt/chk.sh'), buildCheck(81));
    await translate();
    const comment = await readComment();
    expect(comment).toMatch(/The script \/opt\/chk\.sh .* copy it to lb1 and lb2, with its real secrets/);
    expect(comment).toMatch(/After the merge.*need not run.*archived rollback\.sh still works/s);
    expect(comment).not.toMatch(/Script code|Only comments/);
  });

  it('on a new VIP says what to do after the merge, and which rollback.sh to archive', async () => {
    const readPlanId = (tree: string): string => JSON.parse(read(`${tree}/out/plan.json`)).planId;
    writePair();
    await translate();
    merge();
    writePair({ addresses: ['192.0.2.1/24', '192.0.2.77/24'] });
    await translate();
    expect((await readComment()).match(/^\d\. .*/gm)).toEqual([
      expect.stringContaining('run the new migrate.sh'),
      expect.stringContaining('keepalived.conf on the nodes'),
      expect.stringMatching(`Archive .* ${readPlanId('new')}.* ${readPlanId('old')} no longer works`),
    ]);
  });

  it('says in its summary that a service restarts, but not if nothing does', async () => {
    const readSummary = async (state: string, interval: number): Promise<string | undefined> => {
      merge();
      writePair({ lines: `advert_int ${interval}` });
      write({
        'new/kp2pcm.yaml': `services:\n  app: {follows: VI_1, agent: 'ocf:heartbeat:Dummy', parameters: {state: ${state}}}\n`,
      });
      expect(await translate()).toMatchObject({ exitCode: 0 });
      return (await readComment()).split('####')[0];
    };
    writePair();
    await readSummary('/run/a', 1);
    expect(await readSummary('/run/b', 1)).toContain('**Applying this causes downtime: app restarts.**');
    expect(await readSummary('/run/b', 2)).not.toContain('downtime');
  });

  it('says in its summary that a database restarts, whose report asks for a trial on virtual machines', async () => {
    cpSync(fileURLToPath(new URL('../../fixtures/replicated/postgresql', import.meta.url)), path('new'), {
      recursive: true,
    });
    await kp2pcm(['-o', 'out', 'db1', 'db2'], { cwd: path('new') });
    expect(read('new/out/MIGRATION.md')).toMatch(/\*\*Trial:.* on virtual machines/);
    merge();
    write({ 'new/kp2pcm.yaml': read('new/kp2pcm.yaml').replace('start_opts:', '$& -c work_mem=8MB') });
    expect((await readComment()).split('####')[0]).toContain('causes downtime: pg-clone restarts;');
  });

  it.each([
    ['/24', '/25', 'app restarts'],
    ['priority 150', 'priority 50', 'app moves'],
  ])('names a service behind a VIP when %s becomes %s', async (old, text, effect) => {
    writePair();
    write({ 'new/kp2pcm.yaml': "services: {app: {follows: VI_1, agent: 'ocf:heartbeat:Dummy'}}\n" });
    await translate();
    merge();
    for (const file of ['lb1', 'lb2'].map((node) => `new/${node}/etc/keepalived/keepalived.conf`))
      write({ [file]: read(file).replace(old, text) });
    expect(await readComment()).toContain(`causes downtime: ${effect};`);
  });

  it('names a replaced real server', async () => {
    const balanceTo = (server: string): void =>
      writePair({
        before: `virtual_server 192.0.2.10 80 {\nlb_kind DR\nprotocol TCP\nreal_server ${server} 80 {\n}\n}\n`,
      });
    balanceTo('192.0.2.21');
    await translate();
    merge();
    balanceTo('192.0.2.22');
    expect(await readComment()).toMatch(
      /80 loses real_server 192.0.2.21 80 .* and gets real_server 192.0.2.22 80/,
    );
  });

  it.each([
    ['nopreempt\n', 'stay where they are, without downtime: 192.0.2.50'],
    ['', '192.0.2.50 moves to lb2'],
  ])('on raising one of two equal priorities with %j says: %s', async (line, effect) => {
    const [low, high] = [buildSampleKeepalivedConf(100, line), buildSampleKeepalivedConf(110, line)];
    write({ 'old/lb1.conf': low, 'old/lb2.conf': low, 'new/lb1.conf': low, 'new/lb2.conf': high });
    expect((await kp2pcm(['diff', 'old', 'new'])).stdout).toContain(effect);
  });
});

it('the report opens with the verdict, and the steps of the runbook with the rehearsal', async () => {
  writePair();
  await translate();
  const report = read('new/out/MIGRATION.md');
  expect(report).toMatch(/^# .*\n\n## Verdict\n\n\*\*As configured/);
  expect(read('new/out/RUNBOOK.md')).toMatch(
    /## Prepare the migration\n\n.*\n- \[ \] \*\*Rehearsal:.*kp2pcm rehearse.*kp2pcm verify/,
  );
});
