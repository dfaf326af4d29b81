import { readdirSync, readFileSync, statSync } from 'node:fs';
import { useTemporaryDirectory } from './cli-run.ts';

/**
 * Stands in for ssh. The host is a set of namespaces, with the read-only files below hosts/HOST and no other network.
 * The jobs and units of this machine are hidden, because `collect` would search them for several seconds in each run.
 */
const mockSsh = `#!/bin/bash
host=\${1#*@}; shift
[[ -d hosts/$host ]] || { echo "ssh: connect to host $host port 22: No route to host" >&2; exit 255; }
exec unshare --mount --uts --net --pid --fork --kill-child --mount-proc bash --norc -c '
  for directory in /etc/keepalived /usr/local; do mkdir -p "hosts/$0$directory"; mount -r --bind "hosts/$0$directory" $directory || exit; done
  for directory in /run /etc/cron.*/ /{etc,lib}/systemd/system; do [[ ! -d $directory ]] || mount -t tmpfs none $directory || exit; done
  hostname "$0"; ip link add eth0 type veth; ip address add "192.0.2.\${0: -1}/24" dev eth0
  echo "Welcome to $0"
  [[ ! -e hosts/$0/login ]] || . "hosts/$0/login"
  "$@"; exit' "$host" "$@"
`;

/** Gives each test a workstation, on which it can describe hosts and collect from them. */
export function useHostsToCollect() {
  const workplace = useTemporaryDirectory();

  function writeHost(host: string, files: Readonly<Record<string, string>>): void {
    workplace.write(
      Object.fromEntries(Object.entries(files).map(([path, text]) => [`hosts/${host}/${path}`, text])),
    );
  }

  function collect(...words: readonly string[]): ReturnType<typeof workplace.kp2pcm> {
    workplace.write({ 'hosts/ssh': mockSsh });
    return workplace.kp2pcm(['collect', ...words], {
      env: { KP_SSH: 'bash hosts/ssh', PATH: '/usr/sbin:/usr/bin:/sbin:/bin' },
    });
  }

  function readDirectory(directory: string): Record<string, string> {
    const names = readdirSync(workplace.path(directory), { recursive: true, encoding: 'utf8' }).sort();
    const files = names.filter((name) => statSync(workplace.path(directory, name)).isFile());
    return Object.fromEntries(
      files.map((name) => [name, readFileSync(workplace.path(directory, name), 'utf8')]),
    );
  }

  return { workplace, writeHost, collect, readDirectory };
}
