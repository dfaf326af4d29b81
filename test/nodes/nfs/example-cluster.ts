// Test nodes that run the example of docs/guide/nfs.md with Keepalived.
import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getHarnessFilePath } from '../../../src/cli/nodes/installed-programs.ts';
import { ensureNodeImage } from '../../../src/cli/nodes/node-image.ts';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { startLineProcess } from './line-process.ts';

export const vip = '192.0.2.200';
export const exported = '/data/share';

export const locateProgram = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/**
 * Returns a file of the example, with fsid 0 for the export. That makes the export the root of NFS 4. The kernel cannot use
 * the root directory of a test node for that, because it is an overlay.
 */
export function readExample(path: string): string {
  const file = new URL(`../../../fixtures/companion/nfs-three-nodes/${path}`, import.meta.url);
  return readFileSync(file, 'utf8').replace(/(?<=fsid(?:=|: ))1\b/, '0');
}

/** The image of the nodes has no NFS server. Returns the directory with its package, which is downloaded once. */
export async function fetchServerPackage(): Promise<string> {
  const image = await ensureNodeImage();
  const directory = `${image}.nfs-server`;
  if (existsSync(directory)) return directory;
  const incomplete = `${directory}.${process.pid}`;
  mkdirSync(incomplete);
  const download = 'cd "$1" && apt-get -q -o "Dir=$2" download nfs-kernel-server';
  await runCommandOrThrow(['bash', '-c', download, 'bash', incomplete, image]);
  renameSync(incomplete, directory);
  return directory;
}

/**
 * On a machine of its own, lockd ends with the server and releases the locks of NFS 3. Here the client keeps the shared
 * lockd alive, so the locks would keep the disk busy.
 */
const releaseLocksAtStop = `[Service]
ExecStopPost=-/bin/sh -c 'mountpoint -q /data && echo /data >/proc/fs/nfsd/unlock_filesystem'
`;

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
  await cluster.runNetworkScript(`dpkg-deb --fsys-tarfile ${packages} >/run/cluster/exchange/nfs-server.tar`);
  for (const node of servers) {
    await cluster.writeFile(
      node,
      '/usr/sbin/fence_switch',
      readFileSync(getHarnessFilePath('fence_switch'), 'utf8'),
      '755',
    );
    await cluster.writeFile(
      node,
      '/etc/keepalived/keepalived.conf',
      readExample(`${node}/etc/keepalived/keepalived.conf`),
    );
    await cluster.writeFile(node, '/etc/systemd/system/nfs-server.service.d/lockd.conf', releaseLocksAtStop);
    await cluster.writeFile(node, '/etc/exports', readExample('node1/etc/exports'));
    await cluster.writeFile(node, '/etc/fstab', readExample('node1/etc/fstab'));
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

/** Starts the NFS servers and Keepalived. The first server becomes MASTER and mounts the disk. */
export async function startServers(cluster: LiveCluster, servers: readonly string[]): Promise<void> {
  const [first = ''] = servers;
  for (const node of servers) {
    await cluster.run(node, 'systemctl start nfs-server.service && systemctl start keepalived.service');
    await waitForVipOnNode(cluster, vip, first);
  }
  await waitUntil(
    `${first} exports the disk`,
    30,
    async () => (await cluster.tryRun(first, `test -d ${exported} && exportfs -s | grep .`)).status === 0,
  );
}

/** Starts watch_mounts.py. `stop` of the result returns the nodes that had the disk mounted, one entry for each change. */
export function watchMounts(cluster: LiveCluster, servers: readonly string[], disk: string) {
  return startLineProcess(
    cluster.buildNamespaceCommand('python3', locateProgram('watch_mounts.py'), disk, ...servers),
  );
}
