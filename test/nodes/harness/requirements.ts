import { execFileSync } from 'node:child_process';

/** The programs that must be installed on the host to run a test cluster. */
const requiredPrograms = ['debootstrap', 'flock', 'ip', 'nsenter', 'openssl', 'python3', 'unshare'];

/** True if this process runs inside the User-Mode Linux kernel that in-kernel.sh boots. */
export const isUserModeLinux = process.env['KP2PCM_KERNEL'] === 'user-mode';

/** Returns the reason why this machine cannot run a test cluster, or undefined if it can. */
export function findMissingClusterRequirement(): string | undefined {
  if (process.platform !== 'linux') return `it is made of Linux namespaces, and this is ${process.platform}`;
  if (process.getuid?.() !== 0) return 'only root can make its namespaces';
  const missing = requiredPrograms.filter(
    (name) => !commandSucceeds('/bin/sh', ['-c', 'command -v "$1"', 'sh', name]),
  );
  if (missing.length > 0) return `not installed: ${missing.join(', ')}`;
  const namespaceOptions = ['--mount', '--net', '--pid', '--fork', '--mount-proc'];
  if (!commandSucceeds('unshare', [...namespaceOptions, 'mount', '-t', 'cgroup2', 'cgroup2', '/mnt']))
    return 'namespaces or cgroups of version 2 are not allowed here (a container needs --privileged)';
  return undefined;
}

function commandSucceeds(program: string, args: readonly string[]): boolean {
  try {
    execFileSync(program, args, { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}
