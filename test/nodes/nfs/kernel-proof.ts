// The kernel's NFS server and client across a migration. It needs the kernel of in-kernel.sh.
import { readFileSync } from 'node:fs';
import { waitForHolder } from '../harness/keepalived-nodes.ts';
import { harnessFile } from '../harness/keeper-process.ts';
import { LiveCluster, pause, until } from '../harness/live-cluster.ts';
import { outputOf } from '../harness/run-command.ts';
import { say } from '../prove/watch.ts';
import { exported, installServers, programFile, startServers, vip, watchMounts } from './example-cluster.ts';
import { startLineProcess } from './line-process.ts';

export interface ProofSettings {
  readonly servers: readonly string[];
  /** Each version has its own client, which writes at least this number of files. */
  readonly files: Readonly<Record<string, number>>;
  /** The directory with migrate.sh and the other scripts. */
  readonly scripts: string;
}

/** What write_files.py prints after an event. */
interface Written {
  readonly files: number;
  readonly longestPauseS: number;
  readonly errors: number;
  readonly firstError: string;
}

const clientNode = 'nfs-client';

/** Locks do not survive this event, so the clients take theirs after it. */
const restartEvent = 'the restart that MIGRATION.md asks for';

/** Returns what has failed; nothing if the proof succeeds. */
export async function proveKernelNfs(settings: ProofSettings): Promise<string[]> {
  await outputOf(['modprobe', '--all', 'loop', 'nfsd', 'nfsv3', 'nfsv4']);
  const cluster = await LiveCluster.boot(`nfs-${process.pid}`, [...settings.servers, clientNode]);
  try {
    return await runEvents(cluster, settings);
  } finally {
    await cluster.down();
  }
}

async function runEvents(
  cluster: LiveCluster,
  { servers, files, scripts }: ProofSettings,
): Promise<string[]> {
  const disk = await createDisk(cluster, Object.keys(files));
  await installServers(cluster, servers, disk);
  const mounts = watchMounts(cluster, servers, disk);
  await startServers(cluster, servers);
  const clients = [];
  for (const [version, count] of Object.entries(files))
    clients.push(await startClient(cluster, version, count));
  const events = listEvents(cluster, servers, scripts);
  const failures: string[] = [];
  for (const [index, [event, run]] of events.entries()) {
    say(`== ${event}`);
    await run();
    const [active = ''] = await cluster.holders(vip);
    for (const client of clients)
      failures.push(...(await client.finishEvent(event, (index + 1) / events.length, active)));
  }
  for (const client of clients) failures.push(...(await client.readBack()));
  const history = await mounts.stop();
  say(`The disk was mounted on: ${history.join(', ')}`);
  return history.some((nodes) => nodes.includes(' '))
    ? [...failures, 'Two nodes had the disk mounted.']
    : failures;
}

/** Returns the device number. Only the nodes mount the disk. */
async function createDisk(cluster: LiveCluster, versions: readonly string[]): Promise<string> {
  const script = `cd /run/cluster
    mkdir -p ${versions.map((version) => `content/share/${version}`).join(' ')}
    truncate -s 4G disk.ext4
    mkfs.ext4 -q -N 500000 -d content disk.ext4
    stat -c %Hr:%Lr "$(losetup --find --show disk.ext4)"`;
  return (await outputOf(cluster.inside('bash', '-ec', script))).trim();
}

function listEvents(cluster: LiveCluster, servers: readonly string[], scripts: string) {
  const [first = '', second = ''] = servers;
  const runScript = async (command: string): Promise<void> => {
    const words = cluster.enter(first, 'bash', '-c', `cd /exchange/migration && bash ${command} --yes 2>&1`);
    // The run takes many minutes, so its output is shown at once.
    await outputOf(['bash', '-c', '"$@" >>"/proc/$PPID/fd/1"', 'bash', ...words]);
  };
  const migrate = async (): Promise<void> => {
    await cluster.network(`cp -r '${scripts}' /run/cluster/exchange/migration`);
    await cluster.write(first, '/root/password', 'password\n', '600');
    await runScript('migrate.sh --password-file /root/password');
  };
  const move = async (): Promise<void> => {
    await cluster.run(first, `crm_standby --node ${first} --update on`);
    await waitForHolder(cluster, vip, second);
    await cluster.run(first, `crm_standby --node ${first} --delete && crm_resource --wait`);
  };
  const kill = async (): Promise<void> => {
    await cutPower(cluster, second);
    await waitForHolder(cluster, vip, first);
    await cluster.run(first, 'crm_resource --wait');
    say((await cluster.run(first, `stonith_admin --history ${second}`)).trim());
    await cluster.powerOn(second);
    await until(`${second} is in the cluster again`, 120, async () => {
      await pause(2000);
      return (await cluster.run(first, 'crm_mon -1')).includes(`Online: [ ${servers.join(' ')} ]`);
    });
    await cluster.run(first, 'crm_resource --wait');
  };
  return [
    ['migrate.sh', migrate],
    [restartEvent, () => cluster.run(first, 'pcs resource restart nfs-server')],
    ['a planned move', move],
    ['the active node dies, is fenced and returns', kill],
    ['rollback.sh', () => runScript('rollback.sh')],
  ] as const;
}

/** All nodes share one kernel. The threads of a dead node's NFS server would survive in it, and keep their locks. */
async function cutPower(cluster: LiveCluster, node: string): Promise<void> {
  await cluster.network(`'${harnessFile('inside.sh')}' power-off ${node}
    nsenter --net=/run/netns/${node} unshare --mount sh -ec 'mount -t nfsd nfsd /proc/fs/nfsd; echo 0 >/proc/fs/nfsd/threads'`);
}

async function startClient(cluster: LiveCluster, version: string, files: number) {
  const [program, mountPoint] = ['/root/write_files.py', `/mnt/${version}`];
  const mount = `mount -t nfs -o vers=${version},hard ${vip}:${exported}/${version} ${mountPoint}`;
  await cluster.write(clientNode, program, readFileSync(programFile('write_files.py'), 'utf8'));
  await cluster.run(clientNode, `systemctl start rpc-statd.service; mkdir ${mountPoint}; ${mount}`);
  const writer = startLineProcess(cluster.enter(clientNode, 'python3', program, 'write', mountPoint));
  await writer.readLine();
  let total = 0;
  let hasLock = false;
  return {
    /** @param share of all files, which is written by the end of the event */
    async finishEvent(event: string, share: number, active: string): Promise<string[]> {
      if (event === restartEvent) {
        writer.writeLine('lock');
        hasLock = true;
      }
      writer.writeLine(`${Math.ceil(files * share)}`);
      const written: Written = JSON.parse(await writer.readLine());
      const isLost = hasLock && !(await isLockedOnServer(cluster, active, `${exported}/${version}/journal`));
      const cells = [
        version,
        event,
        written.files - total,
        written.errors,
        `${written.longestPauseS.toFixed(1)} s`,
      ];
      say(`| ${cells.join(' | ')} | ${isLost ? 'lost' : hasLock ? 'held' : '–'} |`);
      total = written.files;
      return [
        ...(written.errors > 0 ? [`NFS ${version}, ${event}: ${written.firstError}`] : []),
        ...(isLost ? [`NFS ${version}, ${event}: the lock is lost.`] : []),
      ];
    },
    /** A new mount has nothing in its cache. */
    async readBack(): Promise<string[]> {
      await writer.stop();
      const script = `umount ${mountPoint}; ${mount}; python3 ${program} read ${mountPoint} ${total}`;
      const damaged = Number(await cluster.run(clientNode, script));
      say(`NFS ${version}: ${total} files written, ${total - damaged} read back intact.`);
      return damaged === 0 ? [] : [`NFS ${version}: ${damaged} files are missing or wrong.`];
    },
  };
}

/** Asks the server's kernel with F_GETLK, which takes no lock itself. A client of NFS 3 may need some seconds to reclaim. */
async function isLockedOnServer(cluster: LiveCluster, node: string, path: string): Promise<boolean> {
  const program = `import fcntl, struct, sys, time
request = struct.pack("hhqqi", fcntl.F_WRLCK, 0, 0, 0, 0)
with open(sys.argv[1], "a") as file:
    for _ in range(30):
        if struct.unpack("hhqqi", fcntl.fcntl(file, fcntl.F_GETLK, request))[0] == fcntl.F_WRLCK:
            sys.exit(0)
        time.sleep(1)
sys.exit(1)`;
  return (await cluster.attempt(node, `python3 - ${path}`, program)).status === 0;
}
