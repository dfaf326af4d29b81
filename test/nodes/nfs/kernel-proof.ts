// Migrates the kernel's NFS server while clients write files. It runs in the user-mode kernel of in-kernel.sh.
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { printLine } from '../prove/watch.ts';
import { installServers, startServers, vip, watchMounts } from './example-cluster.ts';
import { listFaults } from './kernel-faults.ts';
import { clientNode, type NfsClient, startClient, tableHead } from './nfs-client.ts';

export interface ProofSettings {
  readonly servers: readonly string[];
  /** For each version of NFS, the number of files that its client writes at least. */
  readonly files: Readonly<Record<string, number>>;
  /** The directory with migrate.sh and the other scripts. */
  readonly scripts: string;
  /** True to save the minutes that `check.sh --drill` takes. */
  readonly skipsDrill: boolean;
  /** True to save the minutes that the faults of kernel-faults.ts take. */
  readonly skipsFaults: boolean;
}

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

async function runEvents(cluster: LiveCluster, settings: ProofSettings): Promise<string[]> {
  const { servers, files } = settings;
  // The client needs no cluster, and each daemon slows the kernel down.
  await cluster.run(clientNode, 'systemctl stop pacemaker corosync pcsd pcsd-ruby cron');
  const disk = await createDisk(cluster, Object.keys(files));
  await installServers(cluster, servers, disk);
  const mounts = watchMounts(cluster, servers, disk);
  await startServers(cluster, servers);
  const clients: NfsClient[] = [];
  for (const [version, count] of Object.entries(files))
    clients.push(await startClient(cluster, version, count));
  const events = listEvents(cluster, settings, clients);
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
    const [active = '', ...further] = await cluster.findNodesWithAddress(vip);
    if (further.length > 0) failures.push(`${event}: two nodes have the VIP.`);
    printLine(tableHead);
    for (const client of clients)
      failures.push(...(await client.finishEvent(event, (index + 1) / events.length, active)));
  }
  for (const client of clients) failures.push(...(await client.readBack()));
  failures.push(...(await releaseDisk(cluster)));
  const history = await mounts.stop();
  printLine(`The disk was mounted on: ${history.join(', ')}`);
  // lockd must end while the network namespaces exist. Otherwise it uses a freed one, and the kernel panics.
  for (const node of servers) await cluster.run(node, 'systemctl stop keepalived nfs-server');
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
  { servers, scripts, skipsDrill, skipsFaults }: ProofSettings,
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
  return [
    ['migrate.sh', migrate],
    ['the restart that MIGRATION.md asks for', restart],
    ['a planned move', move],
    ...(skipsFaults ? [] : listFaults(cluster, servers)),
    ...(skipsDrill ? [] : [['check.sh --drill', () => runScript('check.sh --drill')] as const]),
    ['rollback.sh', () => runScript('rollback.sh')],
  ] as const;
}
