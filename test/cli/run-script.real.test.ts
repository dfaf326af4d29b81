import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { quoteText } from '../../src/shell/quote-text.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { buildSampleKeepalivedConf } from './cli-run.ts';
import { asAdmin, asRoot, env, renderScript, useMockHosts } from './mock-hosts.ts';

const plain = '0.6.0 with --plain, from lb1.conf.';
const { workplace, setUp, run, listRelayDirectories, waitUntilBegun, breakWhenBegun } = useMockHosts();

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

    it.each(['--password-file', '--device-password-file'])(
      'gives the script the password of %s without a file or an argument',
      async (option) => {
        setUp(`needs_secret() { :; }\n  needs_secret @secret:a@ environment IPMI
      [[ -p $2 ]] && cat "$2"; echo "$IPMI"; grep -rs -D skip "hunte[r]" /run /proc/[0-9]*/cmdline || true`);
        workplace.write({ password: 'hunter2\nmore\n' });
        const words = [...asRoot, 'out/migrate.sh', option, 'password'];
        expect((await run(words, { env: { IPMI: 'hunter3' } })).stdout).toBe('hunter2\nhunter3\n');
      },
    );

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
        plain,
      );
      const [lost] = await Promise.all([run([...asRoot, 'out/migrate.sh']), breakWhenBegun()]);
      expect(lost.exitCode).toBe(4);
      expect(await run([...asRoot, 'out/migrate.sh'])).toMatchObject({
        exitCode: 0,
        stdout: 'first\nsecond\nthird\nonce\n',
      });
      await expect.poll(listRelayDirectories).toEqual([]);
    });

    it('resumes a plain script with the logins in another order, but not with one missing', async () => {
      setUp(`uname -n; ssh -n lb2 'touch /run/begun; sleep 1; uname -n'`, plain);
      await Promise.all([run([...asRoot, 'out/migrate.sh']), breakWhenBegun()]);
      expect(await run(['--login', 'web-1', 'out/migrate.sh'])).toMatchObject({
        exitCode: 2,
        stderr: expect.stringContaining('needs all of its 2 logins'),
      });
      expect(await run(['--login', 'web-2', '--login', 'web-1', 'out/migrate.sh'])).toMatchObject({
        exitCode: 0,
        stdout: 'lb1.example.com\nlb2.example.com\n',
      });
    });

    it('does not take over a plain script that is not interrupted', async () => {
      setUp(`ssh -n lb2 'touch /run/begun; until [[ -e /run/go ]]; do sleep 0.1; done; echo ended'`, plain);
      const first = run([...asRoot, 'out/migrate.sh']);
      await waitUntilBegun();
      const second = await run([...asRoot, 'out/migrate.sh']).finally(() =>
        workplace.write({ 'hosts/web-2/go': '' }),
      );
      expect(second).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('is still running') });
      expect(await first).toMatchObject({ exitCode: 0, stdout: 'ended\n' });
    });

    it('lets check.sh run beside a paused migration, which still resumes afterwards', async () => {
      setUp(`echo first; ssh -n lb2 'echo once >>/run/begun; sleep 1; cat /run/begun'`, plain);
      workplace.write({
        'out/check.sh': renderScript('echo checked').replace('Migrates', 'Checks the cluster'),
      });
      await Promise.all([run([...asRoot, 'out/migrate.sh']), breakWhenBegun()]);
      expect((await run([...asRoot, 'out/check.sh'])).stdout).toBe('checked\n');
      expect(await run([...asRoot, 'out/migrate.sh'])).toMatchObject({
        stdout: 'first\nonce\n',
        stderr: expect.stringContaining('Resuming'),
      });
    });

    it('delivers a message only once if a resumed relay repeats it', async () => {
      // The command does not answer before the break, so the script's relay has no confirmation of the line.
      setUp(
        `{ echo line; until [[ -e /run/go ]]; do sleep 0.1; done; sleep 1; } |
        ssh lb2 'read -r line; touch /run/begun; echo "$line$(cat)"'`,
        plain,
      );
      await Promise.all([run([...asRoot, 'out/migrate.sh']), breakWhenBegun()]);
      workplace.write({ 'hosts/web-1/go': '' });
      expect((await run([...asRoot, 'out/migrate.sh'])).stdout).toBe('line\n');
    });

    it('has saved rollback.sh when the connection breaks in the first change', async () => {
      setUp(`echo new >rollback.sh; $KP_SSH -n lb2 'touch /run/begun; sleep 1'`, plain);
      await Promise.all([run([...asRoot, 'out/migrate.sh']), breakWhenBegun()]);
      const saved = readdirSync(workplace.path('out'));
      await run([...asRoot, 'out/migrate.sh']);
      expect(saved).toContain('rollback.sh');
    });

    it('reads no more of an endless input than the script takes', async () => {
      setUp('head -c 1000000 | wc -c; sleep 1');
      let chunks = 0;
      async function* stdin() {
        for (; chunks < 1000; chunks++) yield Buffer.alloc(50_000, 'y\n');
      }
      expect((await run([...asRoot, 'out/migrate.sh'], { stdin: stdin() })).stdout).toBe('1000000\n');
      expect(chunks).toBeLessThan(30);
    });

    it('prints no traceback if Ctrl-C interrupts a command on another node', async () => {
      setUp(`set -m; env --default-signal=INT $KP_SSH -n lb2 'echo begun; sleep 1' >/run/out &
      until [[ -s /run/out ]]; do sleep 0.1; done; trap : INT; set +m; kill -INT $!; wait $!; echo $?`);
      const { stdout, stderr } = await run([...asRoot, 'out/migrate.sh']);
      expect([stdout, stderr.includes('Traceback')]).toEqual(['130\n', false]);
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
