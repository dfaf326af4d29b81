import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { tryReadOrUndefined } from '../if-readable.ts';
import { spawnSync } from './run-command.ts';

/** Something that this machine lacks for running nodes, and how to provide it. */
export interface MissingRequirement {
  readonly summary: string;
  readonly help: string;
}

/** The programs that the host needs, each with its package on Debian and on Fedora. */
const requiredPrograms: Readonly<Record<string, readonly [debian: string, fedora: string]>> = {
  bash: ['bash', 'bash'],
  debootstrap: ['debootstrap debian-archive-keyring', 'debootstrap debian-keyring'],
  findmnt: ['util-linux', 'util-linux'],
  flock: ['util-linux', 'util-linux'],
  ip: ['iproute2', 'iproute'],
  nft: ['nftables', 'nftables'],
  nsenter: ['util-linux', 'util-linux'],
  openssl: ['openssl', 'openssl'],
  ps: ['procps', 'procps-ng'],
  python3: ['python3', 'python3'],
  setpriv: ['util-linux', 'util-linux'],
  unshare: ['util-linux', 'util-linux'],
};

/** Each feature of the kernel, with a command that needs it and a remedy. The commands run in throwaway namespaces. */
const kernelFeatures: readonly (readonly [feature: string, command: string, help: string])[] = [
  [
    'cgroups version 2',
    // Without a new cgroup namespace, this mount would reset the cgroup options of the whole machine.
    'unshare --cgroup mount -t cgroup2 cgroup2 /mnt',
    'use Linux 5.3 or later; start a container with --privileged',
  ],
  [
    'overlayfs',
    'mount -t tmpfs tmpfs /mnt && cd /mnt && mkdir l u w && mount -t overlay overlay -o lowerdir=l,upperdir=u,workdir=w l',
    'run modprobe overlay',
  ],
  ['veth devices', 'ip link add veth0 type veth peer name veth1', 'run modprobe veth'],
  ['bridges', 'ip link add bridge0 type bridge', 'run modprobe bridge'],
  ['IPv6', 'test -e /proc/net/if_inet6', 'boot without ipv6.disable=1'],
  ['nftables', 'nft add table inet test', 'run modprobe nf_tables'],
];

/** Returns what keeps this machine from running nodes, or undefined if nothing does. It changes nothing on the host. */
export function findMissingRequirement(
  unusedKernelFeatures: readonly string[] = [],
): MissingRequirement | undefined {
  if (process.platform !== 'linux')
    return {
      summary: `the nodes are made of Linux namespaces, and this is ${process.platform}`,
      help: 'run the command in a Linux virtual machine',
    };
  if (process.getuid?.() !== 0)
    return {
      summary: 'only root can create the namespaces of the nodes',
      help: 'run the same command with sudo',
    };
  const missing = Object.entries(requiredPrograms).filter(([name]) => !isOnPath(name));
  if (missing.length > 0) {
    const [debian, fedora] = [0, 1].map((at) =>
      [...new Set(missing.map(([, packages]) => packages[at]))].join(' '),
    );
    return {
      summary: `not installed: ${missing.map(([name]) => name).join(', ')}`,
      help: `run apt-get install ${debian} (Debian, Ubuntu) or dnf install ${fedora} (Fedora, RHEL)`,
    };
  }
  if (spawnSync('python3', ['-c', 'import sys; sys.exit(sys.version_info < (3, 9))']).status !== 0)
    return { summary: 'python3 is older than 3.9', help: 'install a later Python, and put it first in PATH' };
  return findMissingKernelFeature(kernelFeatures.filter(([name]) => !unusedKernelFeatures.includes(name)));
}

function findMissingKernelFeature(features: typeof kernelFeatures): MissingRequirement | undefined {
  const script = features.map(([, command], at) => `{ ${command}; } || exit ${10 + at}`).join('\n');
  const { status } = spawnSync('unshare', [
    '--mount',
    '--net',
    '--pid',
    '--fork',
    '--mount-proc',
    'bash',
    '-c',
    script,
  ]);
  if (status === 0) return undefined;
  const [feature, , help] = features[(status ?? 0) - 10] ?? [
    'namespaces',
    '',
    'start the container with --privileged',
  ];
  return { summary: `the kernel does not provide ${feature} here`, help };
}

function isOnPath(name: string): boolean {
  const isExecutable = (path: string) =>
    tryReadOrUndefined(() => accessSync(path, constants.X_OK) ?? true) ?? false;
  return (process.env['PATH'] ?? '')
    .split(delimiter)
    .some((directory) => isExecutable(join(directory, name)));
}
