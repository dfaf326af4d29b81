// Migrates the kernel's NFS server while clients write files. It runs in the user-mode kernel of in-kernel.sh.
import { readdirSync, readFileSync } from 'node:fs';
import { getHarnessFilePath } from '../../../src/cli/nodes/installed-programs.ts';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { printLine } from '../prove/watch.ts';
import { installServers, startServers, vip, watchMounts } from './example-cluster.ts';
import { clientNode, type NfsClient, startClient, tableHead } from './nfs-client.ts';

export interface ProofSettings {
  readonly servers: readonly string[];
  /** For each version of NFS, the number of files that its client writes at least. */
  readonly files: Readonly<Record<string, number>>;
  /** The directory with migrate.sh and the other scripts. */
  readonly scripts: string;
  /** True to save the minutes that `check.sh --drill` takes. */
  readonly skipsDrill: boolean;
  /** True to save the minutes that the death and return of a node take. */
  readonly skipsDeath: boolean;
}

const deathEvent = 'the active node dies, is fenced and returns';

/** Runs the whole proof and returns its failures. The list is empty if the proof succeeds. */
export async function proveKernelNfs(settings: ProofSettings): Promise<string[]> {
  await runCommandOrThrow(['modprobe', '--all', 'loop', 'nfsd', 'nfsv3', 'nfsv4']);
  const cluster = await LiveCluster.boot(`nfs-${process.pid}`, [...settings.servers, clientNode]);
  try {
    return await runEvents(cluster, settings);
  } finally {
    await cluster.destroy();
  }
}

async function runEvents(
  cluster: LiveCluster,
  { servers, files, scripts, skipsDrill, skipsDeath }: ProofSettings,
): Promise<string[]> {
  // The client needs no cluster, and each daemon slows the kernel down.
  await cluster.run(clientNode, 'systemctl stop pacemaker corosync pcsd pcsd-ruby cron');
  const disk = await createDisk(cluster, Object.keys(files));
  await installServers(cluster, servers, disk);
  const mounts = watchMounts(cluster, servers, disk);
  await startServers(cluster, servers);
  const clients: NfsClient[] = [];
  for (const [version, count] of Object.entries(files))
    clients.push(await startClient(cluster, version, count));
  const events = listEvents(cluster, servers, scripts, clients).filter(
    ([event]) => !(skipsDrill && event === 'check.sh --drill') && !(skipsDeath && event === deathEvent),
  );
  const failures: string[] = [];
  for (const [index, [event, run]] of events.entries()) {
    printLine(`== ${event}`);
    try {
      await run();
    } catch (error) {
      // Without a cluster the other events make no sense. After any other failure they can still be measured.
      if (index === 0) throw error;
      failures.push(`${event}: ${error}`);
      printLine(`${error}`);
    }
    const [active = ''] = await cluster.findNodesWithAddress(vip);
    printLine(tableHead);
    for (const client of clients)
      failures.push(...(await client.finishEvent(event, (index + 1) / events.length, active)));
  }
  for (const client of clients) failures.push(...(await client.readBack()));
  failures.push(...(await releaseDisk(cluster)));
  const history = await mounts.stop();
  printLine(`The disk was mounted on: ${history.join(', ')}`);
  return history.some((nodes) => nodes.includes(' '))
    ? [...failures, 'Two nodes had the disk mounted.']
    : failures;
}

/** Runs the commands of notify_backup on the active node. Returns a failure if the disk is still in use afterwards. */
async function releaseDisk(cluster: LiveCluster): Promise<string[]> {
  const [active = ''] = await cluster.findNodesWithAddress(vip);
  // Outdated entries of the kernel's export cache hold the disk until they are cleaned up, at most after two and a half
  // minutes. A mount that the rollback has left would hold it for good.
  // Opening a device with O_EXCL fails if the device is mounted anywhere.
  const script = `exportfs -ua
    until umount /data 2>/dev/null || ((SECONDS > 180)); do
      if [[ -z \${shown:-} ]] && ((SECONDS > 10)); then
        shown=yes
        grep -s /data /proc/net/rpc/nfsd.{export,fh}/content /proc/mounts; fuser -vm /data 2>&1
      fi
      sleep 3
    done
    echo "umount was tried for $SECONDS s."
    python3 -c 'import os; os.open("/dev/sdb1", os.O_RDONLY | os.O_EXCL)'`;
  const { status, stdout, stderr } = await cluster.tryRun(active, script);
  printLine(stdout.trim());
  return status === 0 ? [] : [`The disk stays in use after the rollback: ${stderr}`];
}

/** Creates the shared disk with a directory for each version of NFS, and returns its device number. */
async function createDisk(cluster: LiveCluster, versions: readonly string[]): Promise<string> {
  const script = `cd /run/cluster
    mkdir -p ${versions.map((version) => `content/share/${version}`).join(' ')}
    truncate -s 4G disk.ext4
    mkfs.ext4 -q -N 500000 -d content disk.ext4
    stat -c %Hr:%Lr "$(losetup --find --show disk.ext4)"`;
  return (await runCommandOrThrow(cluster.buildNamespaceCommand('bash', '-ec', script))).trim();
}

function listEvents(
  cluster: LiveCluster,
  servers: readonly string[],
  scripts: string,
  clients: readonly NfsClient[],
) {
  const [first = '', second = ''] = servers;
  const runScript = async (command: string): Promise<void> => {
    const words = cluster.buildMachineCommand(
      first,
      'bash',
      '-c',
      `cd /exchange/migration && bash ${command} --yes 2>&1`,
    );
    // A script takes many minutes, so its output is shown while it runs.
    await runCommandOrThrow(['bash', '-c', '"$@" >>"/proc/$PPID/fd/1"', 'bash', ...words]);
  };
  const migrate = async (): Promise<void> => {
    await cluster.runNetworkScript(`cp -r '${scripts}' /run/cluster/exchange/migration`);
    await cluster.writeFile(first, '/root/password', 'password\n', '600');
    await runScript('migrate.sh --password-file /root/password');
  };
  // Locks do not survive this restart, as MIGRATION.md states.
  const restart = async (): Promise<void> => {
    for (const client of clients) client.unlock();
    await cluster.run(first, 'pcs resource restart nfs-server');
    for (const client of clients) client.lock();
  };
  const move = async (): Promise<void> => {
    await cluster.run(first, `crm_standby --node ${first} --update on`);
    await waitForVipOnNode(cluster, vip, second);
    await cluster.run(first, `crm_standby --node ${first} --delete && crm_resource --wait`);
  };
  const kill = async (): Promise<void> => {
    const areLocksGone = await cutPower(cluster, second);
    await waitForVipOnNode(cluster, vip, first);
    await cluster.run(first, 'crm_resource --wait');
    printLine((await cluster.run(first, `stonith_admin --history ${second} | grep successful`)).trim());
    await cluster.powerOn(second);
    await waitUntil(`${second} is in the cluster again`, 120, async () => {
      await pause(2000);
      return (await cluster.run(first, 'crm_mon -1')).includes(`Online: [ ${servers.join(' ')} ]`);
    });
    await cluster.run(first, 'crm_resource --wait');
    if (!areLocksGone) throw new Error('Locks have survived in the shared kernel, so "held" proves nothing.');
  };
  return [
    ['migrate.sh', migrate],
    ['the restart that MIGRATION.md asks for', restart],
    ['a planned move', move],
    [deathEvent, kill],
    ['check.sh --drill', () => runScript('check.sh --drill')],
    ['rollback.sh', () => runScript('rollback.sh')],
  ] as const;
}

/**
 * Switches a node off. All nodes share one kernel, in which the node's NFS threads and their locks would survive. The
 * function removes them too. Returns true if no lock on the shared disk is left.
 */
async function cutPower(cluster: LiveCluster, node: string): Promise<boolean> {
  const inside = `'${getHarnessFilePath('inside.sh')}'`;
  await cluster.runNetworkScript(`${inside} cable ${node} down
    ${inside} enter ${node} sh -c 'echo /data >/proc/fs/nfsd/unlock_filesystem'
    ${inside} power-off ${node}
    nsenter --net=/run/netns/${node} unshare --mount sh -ec 'mount -t nfsd nfsd /proc/fs/nfsd; echo 0 >/proc/fs/nfsd/threads'`);
  printLine(`File systems that the kernel still has: ${readdirSync('/proc/fs/ext4').join(', ') || 'none'}`);
  // 07 is the major number of loop devices.
  return !/ 07:\w+:/.test(readFileSync('/proc/locks', 'utf8'));
}
