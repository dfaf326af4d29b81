// Test nodes that run the example of docs/nfs.md with Keepalived.
import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { waitForHolder } from '../harness/keepalived-nodes.ts';
import { harnessFile, imageFolder } from '../harness/keeper-process.ts';
import { type LiveCluster, until } from '../harness/live-cluster.ts';
import { outputOf } from '../harness/run-command.ts';
import { startLineProcess } from './line-process.ts';

export const vip = '192.0.2.200';
export const exported = '/data/share';

export const programFile = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

export function readExample(path: string): string {
  return readFileSync(
    new URL(`../../../fixtures/companion/nfs-three-nodes/${path}`, import.meta.url),
    'utf8',
  );
}

/** The image of the nodes has no NFS server. Returns the directory with its package, which is downloaded once. */
export async function fetchServerPackage(): Promise<string> {
  const image = await imageFolder();
  const directory = `${image}.nfs-server`;
  if (existsSync(directory)) return directory;
  const incomplete = `${directory}.${process.pid}`;
  mkdirSync(incomplete);
  const download = 'cd "$1" && apt-get -q -o "Dir=$2" download nfs-kernel-server';
  await outputOf(['bash', '-c', download, 'bash', incomplete, image]);
  renameSync(incomplete, directory);
  return directory;
}

/**
 * Installs the NFS server, the shared disk and the fence agent on the servers.
 *
 * @param disk the device number of the shared disk, as MAJOR:MINOR
 */
export async function installServers(
  cluster: LiveCluster,
  servers: readonly string[],
  disk: string,
): Promise<void> {
  const packages = join(await fetchServerPackage(), '*.deb');
  await cluster.network(`dpkg-deb --fsys-tarfile ${packages} >/run/cluster/exchange/nfs-server.tar`);
  for (const node of servers) {
    await cluster.write(
      node,
      '/usr/sbin/fence_switch',
      readFileSync(harnessFile('fence_switch'), 'utf8'),
      '755',
    );
    await cluster.write(
      node,
      '/etc/keepalived/keepalived.conf',
      readExample(`${node}/etc/keepalived/keepalived.conf`),
    );
    await cluster.write(node, '/etc/exports', readExample('node1/etc/exports'));
    await cluster.write(node, '/etc/fstab', readExample('node1/etc/fstab'));
    await cluster.run(
      node,
      `tar -x --keep-directory-symlink -C / -f /exchange/nfs-server.tar
      mkdir /data
      echo 'b /dev/sdb1 600 root root - ${disk}' >/etc/tmpfiles.d/disk.conf
      systemd-tmpfiles --create disk.conf
      systemctl --quiet enable rpcbind.socket rpcbind.service nfs-server.service keepalived.service`,
    );
  }
}

/** The first server becomes MASTER and mounts the disk. */
export async function startServers(cluster: LiveCluster, servers: readonly string[]): Promise<void> {
  const [first = ''] = servers;
  for (const node of servers) {
    await cluster.run(node, 'systemctl start nfs-server.service && systemctl start keepalived.service');
    await waitForHolder(cluster, vip, first);
  }
  await until(
    `${first} has mounted the disk`,
    30,
    async () => (await cluster.attempt(first, `test -d ${exported}`)).status === 0,
  );
}

/** Its `stop` returns the nodes that have had the disk mounted, one entry for each change. */
export function watchMounts(cluster: LiveCluster, servers: readonly string[], disk: string) {
  return startLineProcess(cluster.inside('python3', programFile('watch_mounts.py'), disk, ...servers));
}
