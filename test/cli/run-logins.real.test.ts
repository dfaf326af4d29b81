import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { extractStoredSite } from '../earlier-releases/stored/archive.ts';
import { ensureRhelPrograms } from '../nodes/other-systems/rhel-programs.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { asAdmin, asRoot, env, renderScript, useMockHosts } from './mock-hosts.ts';

const { workplace, setUp, run } = useMockHosts();
const canRun = requireRoot('namespaces') && ['unshare', 'python3'].every(requireTool);
const read = (path: string): string => readFileSync(workplace.path(path), 'utf8');
const askPassword = async () => 'open sesame';
const withDevice = (host: string) => `quorum_device() {\n  pcs host auth ${host} -u hacluster\n}\n`;

describe.skipIf(!canRun)('the login of kp2pcm run', () => {
  it.each([
    ['once for both hosts', {}, ['open sesame'], 0],
    ['again after a mistake', {}, ['wrong', 'open sesame'], 0],
    ['again for a host with another one', { 'hosts/web-2/password': 'other' }, ['open sesame', 'other'], 0],
    ['three times at most', {}, ['a', 'b', 'c'], 4],
  ])('asks for the password of sudo %s', async (_, files, answers, exitCode) => {
    setUp('$KP_SSH lb2 true');
    workplace.write(files);
    const left = [...answers];
    let prompts = 0;
    const askPassword = async () => left[prompts++];
    const result = await run([...asAdmin, 'out/migrate.sh'], { askPassword });
    expect([result.exitCode, prompts]).toEqual([exitCode, answers.length]);
    expect(result.stdout + result.stderr).not.toContain('sesame');
  });

  it.each([
    ['has no terminal to ask on', {}, 'run kp2pcm in a terminal'],
    ['needs a terminal on the host', { 'hosts/web-1/requiretty': '' }, '!requiretty'],
    ['lets bash start no program', { 'hosts/web-1/NOPASSWD': '', 'hosts/web-1/noexec/bash': '' }, '!noexec'],
  ])('names the remedy if sudo %s, as collect does', async (_, files, remedy) => {
    setUp('echo started');
    workplace.write(files);
    const expected = { exitCode: 4, stdout: '', stderr: expect.stringContaining(remedy) };
    expect(await run([...asAdmin, 'out/migrate.sh'])).toMatchObject(expected);
    expect(await workplace.kp2pcm(['collect', 'admin@web-1'], { env })).toMatchObject(expected);
  });

  it('refuses a collected login that leads to another host', async () => {
    setUp('echo started');
    workplace.write({
      'web-1/kp2pcm-facts.json': '{"name":"lb2"}',
      'web-2/kp2pcm-facts.json': '{"name":"lb1"}',
    });
    const result = await run(['out/migrate.sh']);
    expect(result).toMatchObject({ exitCode: 4, stdout: '' });
    expect(result.stderr).toContain('web-2 is the host lb2.example.com, but was collected as lb1');
  });

  it.each([
    ['another account', ['--login', 'admin@web-1', '--login', 'other@web-3']],
    ['the device of --device-login', [...asAdmin, '--device-login', 'admin@web-3']],
    ['a device that is the last --login', [...asAdmin, '--login', 'admin@web-3']],
    ['a device that follows the only node', ['--login', 'admin@web-1', '--login', 'admin@web-3']],
  ])('does not try the password of the nodes on %s', async (_, logins) => {
    setUp(withDevice('192.0.2.9'), undefined, logins.includes('other@web-3') ? 'lb1 lb3' : 'lb1 lb2');
    workplace.write({ 'hosts/web-3/password': 'theirs' });
    const ask = async (prompt: string) => (prompt.includes('web-3') ? 'theirs' : 'open sesame');
    expect((await run([...logins, 'out/migrate.sh'], { askPassword: ask })).exitCode).toBe(0);
    expect(read('hosts/web-3/attempts')).toBe('theirs\n');
  });

  it.each(['password', 'NOPASSWD'])('keeps passwords out of the logs of sudo, with %s', async (setting) => {
    setUp('read -r typed; { echo "$typed"; cat "$2"; } | $KP_SSH lb2 cat');
    workplace.write({ password: 'hunter3\n' });
    for (const host of ['web-1', 'web-2'])
      workplace.write({ [`hosts/${host}/log_input`]: '', [`hosts/${host}/${setting}`]: 'open sesame' });
    const words = [...asAdmin, 'out/migrate.sh', '--password-file', 'password'];
    const { stdout, stderr } = await run(words, { askPassword, stdin: 'hunter2\n' });
    expect([stdout, stderr.includes('Warning')]).toEqual(['hunter2\nhunter3\n', false]);
    const logs = read('hosts/web-1/log_input') + read('hosts/web-2/log_input');
    expect(logs).toContain('kp2pcm-direct');
    expect(logs).not.toMatch(/hunter|sesame/);
  });

  it.skipIf(!requireTool('micromamba'))('passes through sudo with the bash of RHEL 8', async () => {
    setUp('$KP_SSH -n lb2 bash --version');
    symlinkSync(`${await ensureRhelPrograms()}/programs/bash`, workplace.path('bin/bash'));
    workplace.write({ 'hosts/web-2/NOPASSWD': '' });
    const { stdout, stderr } = await run([...asAdmin, 'out/migrate.sh'], { askPassword });
    expect(stdout, stderr).toContain('version 4.4.');
    expect(read('hosts/web-1/attempts')).toBe('open sesame\n');
  });

  it('warns before the script asks for a password, if the connection has to pass through sudo', async () => {
    setUp('echo Password: >&2; $KP_SSH -n lb2 uname -n');
    workplace.write({ 'hosts/web-2/socket': '' });
    expect(await run([...asAdmin, 'out/migrate.sh'], { askPassword })).toMatchObject({
      stdout: 'lb2.example.com\n',
      stderr: expect.stringMatching(/^Warning: the connection to admin@web-2 .*log_input.*Password:/s),
    });
  });

  it('does not send the commands for a dead node to a node whose name begins alike', async () => {
    setUp(
      '$KP_SSH -n lb.dc2.example.com uname -n; echo $?',
      undefined,
      'lb.dc1.example.com lb.dc2.example.com',
    );
    workplace.write({ 'hosts/web-1/name': 'lb.dc1.example.com' });
    expect((await run(['--login', 'web-1', '--login', 'down-2', 'out/migrate.sh'])).stdout).toBe('255\n');
  });

  it('reaches the quorum device by its name in the script, and never runs the script there', async () => {
    setUp(`${withDevice('192.0.2.9')}$KP_SSH -n 192.0.2.9 uname -n; grep ^192 <<<"$KP_LOGINS"`);
    const device = ['--device-login', 'web-3', 'out/migrate.sh'];
    expect((await run([...asRoot, ...device])).stdout).toBe('lb3.example.com\n192.0.2.9 bash ssh -t web-3\n');
    expect(await run(['--login', 'down-1', ...device])).toMatchObject({ exitCode: 4, stdout: '' });
  });
});

describe.skipIf(!canRun)('the commands that a script advises under kp2pcm run', () => {
  const paste = (printed: string, more = {}) => run(printed.trim().split(' ').slice(2), more);

  it('reach root on each host as its login does', async () => {
    setUp('grep "^lb. " <<<"$KP_LOGINS"');
    const { stdout } = await run(['--login', 'web-1', '--login', 'admin@web-2', 'out/migrate.sh'], {
      askPassword,
    });
    expect(stdout).toBe('lb1 bash ssh -t web-1\nlb2 bash ssh -t admin@web-2 sudo\n');
  });

  it('repeat the logins', async () => {
    setUp('echo "${KP_RUN}rollback.sh"');
    workplace.write({
      'out/check.sh': renderScript(''),
      'out/rollback.sh': renderScript('$KP_SSH -n lb2 uname -n'),
    });
    const { stdout } = await run([...asRoot, 'out/migrate.sh']);
    expect(stdout).toBe('kp2pcm run --login web-1 --login web-2 out/rollback.sh\n');
    expect((await paste(stdout)).stdout).toBe('lb2.example.com\n');
  });

  it('name the copy on the nodes if the workstation has no check.sh of this plan', async () => {
    setUp('PLAN_ID=abc\necho "${KP_RUN}check.sh --drill"');
    workplace.write({ 'out/check.sh': 'pidof nginx\n' });
    workplace.write({ 'hosts/web-1/state/scripts/check.sh': renderScript('$KP_SSH -n lb2 echo "$1"') });
    const { stdout } = await run([...asRoot, 'out/migrate.sh'], { env: { KP_WORK_DIR: '/run/state' } });
    expect((await paste(stdout)).stdout).toBe('--drill\n');
  });

  it('can name the previous migrate.sh, which runs with its own rollback.sh and saves nothing here', async () => {
    setUp('echo "$KP_RUN_ON_NODE /run/before/migrate.sh"');
    workplace.write({
      'hosts/web-1/before/migrate.sh': renderScript('cat rollback.sh; echo new >rollback.sh'),
      'hosts/web-1/before/rollback.sh': 'previous ü\n',
    });
    const { stdout } = await run([...asAdmin, 'out/migrate.sh'], { askPassword });
    let prompts = 0;
    const undone = await paste(stdout, { askPassword: async () => ++prompts && askPassword() });
    expect([undone.stdout, prompts, undone.stderr.includes('rollback.sh')]).toEqual([
      'previous ü\n',
      1,
      false,
    ]);
    expect(existsSync('/run/before')).toBe(false);
    expect((await paste(stdout.replace('before', 'gone'), { askPassword })).stderr).toContain('has no file');
  });
});

it.skipIf(!canRun).each(['0.1.0', '0.2.0', '0.4.0', '1.0.0'] as const)(
  'kp2pcm run starts the migrate.sh of %s',
  async (release) => {
    setUp('');
    extractStoredSite(release, workplace.path());
    expect(await run(['--login', 'web-1', 'out/migrate.sh', '--help'])).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('--dry-run'),
    });
  },
);
