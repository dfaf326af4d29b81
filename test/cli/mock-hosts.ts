import { chmodSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { useTemporaryDirectory } from './cli-run.ts';

/**
 * Stands in for ssh. The host web-N has hosts/web-N as its /run, and has no network. It is named lbN.example.com, unless
 * it has the file /run/name. bash takes EUID from the environment, which makes each named account look unprivileged.
 * With the file /run/socket, the session gets the socket of Node as its output, in place of a pipe.
 */
const mockSsh = `#!/bin/bash
[[ $1 != -t ]] || shift
host=\${1#*@}; [[ $1 != *@* ]] || account=EUID=1000; shift
[[ -d hosts/$host ]] || { echo "ssh: connect to host $host port 22: No route to host" >&2; exit 255; }
set -o pipefail; exec 3<&0 4>&1
unshare --mount --uts --net bash --norc -c 'mount --bind "hosts/$0" /run &&
  hostname "$(cat /run/name 2>/dev/null || echo "lb\${0: -1}.example.com")" && { [[ ! -e /run/socket ]] || exec >&4; } &&
  exec env -i PATH="$PWD/bin:$PATH" "$@" 3<&- 4>&-' "$host" $account "$@" < <(exec cat <&3 4>&-) | cat &
exec 4>&-; echo $$ >"hosts/$host.pid"; trap 'pkill -P $$ -x cat; exit 255' TERM; wait $!
`;

/**
 * Accepts the password in /run/password, which is "open sesame" by default, and lists the attempts in /run/attempts.
 * Other files in /run stand for settings in sudoers. log_input records both streams, as log_output would.
 */
const mockSudo = `#!/bin/bash
start() {
  [[ ! -e /run/noexec ]] || exec env -u EUID PATH=/run/noexec /bin/bash "\${@:2}"
  [[ -e /run/log_input ]] || exec env -u EUID "$@"
  env -u EUID "$@" < <(exec tee -a /run/log_input 2>&-) | tee -a /run/log_input; exit
}
[[ ! -e /run/requiretty ]] || { echo 'sudo: sorry, you must have a tty to run sudo' >&2; exit 1; }
[[ ! -e /run/NOPASSWD ]] || start "\${@:2}"
[[ $1 != -n ]] || { echo 'sudo: a password is required' >&2; exit 1; }
for _ in 1 2 3; do
  printf %s "$4" >&2; IFS= read -r answer || exit 1; echo "$answer" >>/run/attempts
  [[ $answer != "$(cat /run/password 2>/dev/null || echo open sesame)" ]] || start "\${@:5}"
done
echo 'sudo: 3 incorrect password attempts' >&2; exit 1
`;

export const env = { KP_SSH: 'bash ssh', PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };
export const asRoot = ['--login', 'web-1', '--login', 'web-2'];
export const asAdmin = ['--login', 'admin@web-1', '--login', 'admin@web-2'];

/** Returns a script that `kp2pcm run` takes for a generated one. */
export const renderScript = (code: string, origin = 'from lb1.conf.', nodes = 'lb1 lb2'): string =>
  `#!/bin/bash\n# Migrates.\n# Written by kp2pcm ${origin}\nnodes=(${nodes}) # KP_SSH\n${code}\n`;

/** Gives each test a workstation and the hosts web-1 to web-3. */
export function useMockHosts() {
  const workplace = useTemporaryDirectory();
  const waitUntilBegun = () =>
    expect.poll(() => existsSync(workplace.path('hosts/web-2/begun')), { timeout: 20_000 }).toBe(true);
  return {
    workplace,
    waitUntilBegun,
    setUp(...script: Parameters<typeof renderScript>): void {
      workplace.write({ ssh: mockSsh, 'bin/sudo': mockSudo, 'out/migrate.sh': renderScript(...script) });
      for (const number of [1, 2, 3]) workplace.write({ [`hosts/web-${number}/.keep`]: '' });
      chmodSync(workplace.path('bin/sudo'), 0o755);
    },
    run: (words: readonly string[], more: Parameters<typeof workplace.kp2pcm>[1] = {}) =>
      workplace.kp2pcm(['run', ...words], { ...more, env: { ...env, ...more.env } }),
    listRelayDirectories: () =>
      ['web-1', 'web-2'].flatMap((host) =>
        readdirSync(workplace.path('hosts', host)).filter((name) => name.startsWith('kp2pcm')),
      ),
    /** Breaks the connection to web-2 as soon as a command has created /run/begun there. */
    async breakWhenBegun(): Promise<void> {
      await waitUntilBegun();
      process.kill(Number(readFileSync(workplace.path('hosts/web-2.pid'), 'utf8')));
    },
  };
}
