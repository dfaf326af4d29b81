import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { quoteText } from '../../src/shell/quote-text.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const workplace = useTemporaryDirectory();

/**
 * Stands in for ssh. The host web-N is named lbN.example.com, has hosts/web-N as its /run, and has no network. bash
 * takes EUID from the environment, which makes the account admin look unprivileged.
 */
const mockSsh = `#!/bin/bash
host=\${1#*@}; [[ $1 != admin@* ]] || account=EUID=1000; shift
[[ -d hosts/$host ]] || { echo "ssh: connect to host $host port 22: No route to host" >&2; exit 255; }
exec 3<&0
unshare --mount --uts --net bash --norc -c 'mount --bind "hosts/$0" /run && hostname "lb\${0: -1}.example.com" &&
  exec env -i PATH="$PWD/bin:$PATH" "$@"' "$host" $account "$@" < <(exec cat <&3) | cat &
echo $$ >"hosts/$host.pid"; trap 'pkill -P $$ -x cat; exit 255' TERM; wait $!
`;

/** Accepts the password in /run/password, which is "open sesame" by default. */
const mockSudo = `#!/bin/bash
[[ ! -e /run/requiretty ]] || { echo 'sudo: sorry, you must have a tty to run sudo' >&2; exit 1; }
[[ $1 != -n ]] || { echo 'sudo: a password is required' >&2; exit 1; }
for _ in 1 2 3; do
  printf %s "$4" >&2; IFS= read -r answer || exit 1
  [[ $answer != "$(cat /run/password 2>/dev/null || echo open sesame)" ]] || exec env -u EUID "\${@:5}"
done
echo 'sudo: 3 incorrect password attempts' >&2; exit 1
`;

const env = { KP_SSH: 'bash ssh', PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };
const asRoot = ['--login', 'web-1', '--login', 'web-2'];
const asAdmin = ['--login', 'admin@web-1', '--login', 'admin@web-2'];

function setUp(code: string, origin = 'from lb1.conf.'): void {
  const script = `#!/bin/bash\n# Migrates.\n# Written by kp2pcm ${origin}\nnodes=(lb1 lb2) # KP_SSH\n${code}\n`;
  workplace.write({ ssh: mockSsh, 'bin/sudo': mockSudo, 'out/migrate.sh': script });
  workplace.write({ 'hosts/web-1/.keep': '', 'hosts/web-2/.keep': '' });
  chmodSync(workplace.path('bin/sudo'), 0o755);
}

const run = (words: readonly string[], more: Parameters<typeof workplace.kp2pcm>[1] = {}) =>
  workplace.kp2pcm(['run', ...words], { ...more, env: { ...env, ...more.env } });

const listRelayDirectories = () =>
  ['web-1', 'web-2'].flatMap((host) =>
    readdirSync(workplace.path('hosts', host)).filter((name) => name.startsWith('kp2pcm')),
  );

/** Breaks the connection to web-2 as soon as a command has created /run/begun there. */
async function breakWhenBegun(): Promise<void> {
  await expect.poll(() => existsSync(workplace.path('hosts/web-2/begun'))).toBe(true);
  process.kill(Number(readFileSync(workplace.path('hosts/web-2.pid'), 'utf8')));
}

describe.skipIf(!requireRoot('namespaces') || !['unshare', 'python3'].every(requireTool))(
  'kp2pcm run',
  () => {
    it('passes on arguments, input, output and the exit code, and leaves nothing behind', async () => {
      setUp(`printf '[%s]' "$@" "$KP_WORK_DIR" "\${OTHER:-}"; read -r answer; echo "$answer ü" >&2
      head -c 300000 /dev/urandom >data; $KP_SSH lb2 cat <data | cmp - data
      $KP_SSH -n lb2.example.com 'uname -n; exit 7'; echo $?; $KP_SSH lb3 true; echo $?; exit 9`);
      const result = await run([...asRoot, 'out/migrate.sh', '--help', 'a $b'], {
        stdin: 'yes\n',
        env: { KP_WORK_DIR: '/state', OTHER: 'private' },
      });
      expect(result).toMatchObject({
        exitCode: 9,
        stdout: '[--help][a $b][/state][]lb2.example.com\n7\n255\n',
      });
      expect(result.stderr).toContain('yes ü\nkp2pcm run has no connection to lb3.\n');
      expect(listRelayDirectories()).toEqual([]);
    });

    it('gives the script its passwords without a file or an argument', async () => {
      setUp(`needs_secret() { :; }\n  needs_secret @secret:a@ environment IPMI
      [[ -p $2 ]] && cat "$2"; echo "$IPMI"; grep -rs -D skip "hunte[r]" /run /proc/[0-9]*/cmdline || true`);
      workplace.write({ password: 'hunter2\nmore\n' });
      const words = [...asRoot, 'out/migrate.sh', '--password-file', 'password'];
      expect((await run(words, { env: { IPMI: 'hunter3' } })).stdout).toBe('hunter2\nhunter3\n');
    });

    it('saves the rollback.sh that the script writes, and keeps a different one', async () => {
      setUp('cat rollback.sh; echo new >rollback.sh');
      workplace.write({ 'out/rollback.sh': 'old\n' });
      expect((await run([...asRoot, 'out/migrate.sh'])).stdout).toBe('old\n');
      await run([...asRoot, 'out/migrate.sh']);
      expect(readdirSync(workplace.path('out'))).toEqual(['migrate.sh', 'rollback.sh', 'rollback.sh.1']);
      expect(readFileSync(workplace.path('out/rollback.sh'), 'utf8')).toBe('new\n');
    });

    it('runs a generated script on the next node if the first is down', async () => {
      setUp('');
      workplace.write({
        'lb1.conf': buildSampleKeepalivedConf(100),
        'lb2.conf': buildSampleKeepalivedConf(90),
      });
      await workplace.kp2pcm(['-o', 'real', 'lb1.conf', 'lb2.conf']);
      const result = await run(['--login', 'down-1', '--login', 'web-2', 'real/rollback.sh', '--dry-run']);
      expect(result).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('This was a dry run') });
      expect(result.stderr).toMatch(/^Warning: down-1 .*No route to host\nThe script runs on web-2\.\n/);
    });

    it('lets a begun command end after a lost connection, before the same command starts the script again', async () => {
      setUp(`$KP_SSH lb2 'test -e /run/begun && exec cat /run/ended
      touch /run/begun; sleep 1; seq 100000; echo ended >/run/ended'`);
      const [lost] = await Promise.all([run([...asRoot, 'out/migrate.sh']), breakWhenBegun()]);
      expect(lost).toMatchObject({ exitCode: 4, stderr: expect.stringContaining('KP649') });
      expect(await run([...asRoot, 'out/migrate.sh'])).toMatchObject({ exitCode: 0, stdout: 'ended\n' });
      expect(listRelayDirectories()).toEqual([]);
    });

    it('resumes a plain script, and runs none of its commands twice', async () => {
      setUp(
        `echo first; ssh -n -o A=b -- lb2 'echo once >>/run/begun; sleep 1; echo second'
      mkdir d; echo third >d/f; scp -qr -o A=b "$PWD/d" lb2:/run/; ssh lb2 cat /run/d/f /run/begun </dev/null`,
        '0.6.0 with --plain, from lb1.conf.',
      );
      const [lost] = await Promise.all([run([...asRoot, 'out/migrate.sh']), breakWhenBegun()]);
      expect(lost.exitCode).toBe(4);
      expect(await run([...asRoot, 'out/migrate.sh'])).toMatchObject({
        exitCode: 0,
        stdout: 'first\nsecond\nthird\nonce\n',
      });
      await expect.poll(listRelayDirectories).toEqual([]);
    });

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

    it.skipIf(!requireTool('script'))(
      'hides passwords on a terminal, and passes on questions and Ctrl-C',
      async () => {
        setUp(`trap 'echo interrupted; exit 130' INT; read -rsp 'Secret: ' secret; read -rp 'Sure? ' answer
      echo "\${#secret} $answer, waiting"; for _ in {1..300}; do sleep 0.2; done`);
        const project = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
        const program = [
          process.execPath,
          '--import',
          project('build/register.mjs'),
          project('src/cli/main.ts'),
        ];
        const command = [...program, 'run', ...asAdmin, 'out/migrate.sh'].map(quoteText).join(' ');
        const terminal = spawn('script', ['-qec', command, '/dev/null'], { cwd: workplace.path(), env });
        const keys = {
          'web-1: ': 'open sesamo\x7fe\r',
          'Secret: ': 'hunter2\r',
          'Sure? ': 'yes\r',
          'waiting\r\n': '\x03',
        };
        let screen = '';
        terminal.stdout.on('data', (text) => {
          screen += text;
          for (const [prompt, typed] of Object.entries(keys))
            if (screen.endsWith(prompt)) terminal.stdin.write(typed);
        });
        expect((await once(terminal, 'close'))[0], screen).toBe(130);
        expect(screen).toMatch(/Sure\? yes\r\n7 yes, waiting\r\n\^Cinterrupted/);
        expect(screen).not.toMatch(/sesam|hunter/);
      },
    );
  },
);
