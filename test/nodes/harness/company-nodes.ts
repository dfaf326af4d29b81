import { readFileSync } from 'node:fs';
import { getCachePath } from '../../../src/cli/nodes/installed-programs.ts';
import { buildImageOnce, ensureNodeImage } from '../../../src/cli/nodes/node-image.ts';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import type { LiveCluster } from './live-cluster.ts';
import { getTestProgramPath } from './test-programs.ts';

/** The only account that may log in to a company node. Its sudo asks for this password. */
export const administrator = { name: 'admin', password: 'sudo $ecret 7\\"' } as const;

/** Returns what `uname -n` prints on a company node. */
const getFullHostName = (node: string): string => `${node}.example.com`;

/** Lets in only ssh, the web servers, VRRP and ICMP. */
const firewall = `flush ruleset
table inet filter {
  chain input {
    type filter hook input priority filter; policy drop;
    ct state established,related accept
    iif lo accept
    meta l4proto { icmp, ipv6-icmp, vrrp } accept
    tcp dport { 22, 80, 8080 } accept
  }
}
`;

/**
 * Sets up booted nodes as companies run them. There is no root login and no ssh trust between the nodes, and sudo asks
 * for a password. The host names have a domain and resolve to 127.0.1.1 on their own node, and nftables has the policy
 * drop. Unless `keepsPacemaker` is set, the cluster packages are removed, and apt-get can install them again.
 */
export async function setUpCompanyNodes(
  cluster: LiveCluster,
  { keepsPacemaker = false } = {},
): Promise<void> {
  const [image, downloader] = [await ensureNodeImage(), getTestProgramPath('company-packages.sh')];
  const packages = getCachePath('company-packages', `${image}\n${readFileSync(downloader, 'utf8')}`);
  await buildImageOnce(downloader, packages, image);
  await runCommandOrThrow(
    cluster.buildNamespaceCommand('cp', '-rT', packages, '/run/cluster/exchange/packages'),
  );
  await Promise.all(
    cluster.nodes.map(async (node) => {
      await restrictAccess(cluster, node);
      if (!keepsPacemaker) await cluster.run(node, removeClusterPackages);
    }),
  );
}

async function restrictAccess(cluster: LiveCluster, node: string): Promise<void> {
  const hosts = cluster.nodes.map(
    (name, index) =>
      `${name === node ? '127.0.1.1' : `192.0.2.${index + 1}`} ${getFullHostName(name)} ${name}\n`,
  );
  await cluster.writeFile(node, '/etc/hosts', `127.0.0.1 localhost\n${hosts.join('')}`);
  await cluster.writeFile(node, '/etc/nftables.conf', firewall);
  await cluster.run(
    node,
    `echo ${getFullHostName(node)} >/etc/hostname; hostname -F /etc/hostname
    dpkg -i /exchange/packages/sudo_*.deb
    useradd --create-home --shell /bin/bash --groups sudo ${administrator.name}; chpasswd
    rm -r /root/.ssh /etc/ssh/ssh_known_hosts
    echo 'PermitRootLogin no' >/etc/ssh/sshd_config.d/company.conf
    systemctl reload ssh; systemctl enable --now nftables`,
    `${administrator.name}:${administrator.password}\n`,
  );
}

/**
 * The libraries stay, so that an installation takes seconds. A new account hacluster has no password.
 * The daemons are killed, because a clean stop waits 20 s for an election. The stop jobs come first, so that systemd
 * does not restart them. If dpkg stopped Pacemaker just after such a restart, the controller could miss the signal, and
 * the stop would hang for 30 minutes.
 */
const removeClusterPackages = `systemctl stop --no-block pacemaker corosync pcsd
  systemctl kill --signal=SIGKILL pacemaker corosync pcsd || true
  DEBIAN_FRONTEND=noninteractive dpkg --purge --force-depends pacemaker pacemaker-cli-utils corosync pcs resource-agents
  rm -rf /etc/corosync /var/lib/pcsd /var/lib/pacemaker/cib/*
  usermod --password '!' hacluster; systemctl reset-failed
  cp /exchange/packages/*.deb /var/cache/apt/archives/
  echo 'APT::Install-Recommends "false";' >/etc/apt/apt.conf.d/no-recommends`;
