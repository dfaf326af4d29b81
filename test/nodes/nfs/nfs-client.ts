// A client of the kernel's NFS server that writes files and holds a lock.
import { readFileSync } from 'node:fs';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { printLine } from '../prove/watch.ts';
import { exported, locateProgram, vip } from './example-cluster.ts';
import { startLineProcess } from './line-process.ts';

export const clientNode = 'nfs-client';

export const tableHead = '| NFS | Event | Files | Errors | Longest pause | Lock |';

/** The line of JSON that write_files.py prints after an event. */
export interface Written {
  readonly files: number;
  readonly longestPauseS: number;
  readonly errors: number;
  readonly firstError: string;
}

export type NfsClient = Awaited<ReturnType<typeof startClient>>;

/** Mounts the export with this version of NFS, locks a file, and starts to write at least this number of files. */
export async function startClient(cluster: LiveCluster, version: string, files: number) {
  const [program, mountPoint] = ['/root/write_files.py', `/mnt/${version}`];
  // The export is the root of NFS 4. The client mounts the export itself, and not its own directory in it. After an NFS 3
  // mount of a subdirectory, the kernel's export cache keeps the disk busy for over two minutes.
  const source = `${vip}:${version === '3' ? exported : '/'}`;
  const directory = `${mountPoint}/${version}`;
  const mount = `mount -t nfs -o vers=${version},hard ${source} ${mountPoint}`;
  await cluster.writeFile(clientNode, program, readFileSync(locateProgram('write_files.py'), 'utf8'));
  await cluster.run(clientNode, `systemctl start rpc-statd.service; mkdir ${mountPoint}; ${mount}`);
  const writer = startLineProcess(
    cluster.buildMachineCommand(clientNode, 'python3', program, 'write', directory, `${files}`),
  );
  await writer.readLine();
  let total = 0;
  const writeUpTo = async (count: number): Promise<Written> => {
    writer.writeLine(`${count}`);
    return JSON.parse(await writer.readLine());
  };
  writer.writeLine('lock');
  // The answer shows that the client has the lock.
  await writeUpTo(0);
  return {
    lock: () => writer.writeLine('lock'),
    unlock: () => writer.writeLine('unlock'),
    /**
     * Prints a row of the table, and returns the failures during the event.
     *
     * @param share the part of all files that must be written by the end of the event
     */
    async finishEvent(event: string, share: number, activeNode: string): Promise<string[]> {
      const written = await writeUpTo(Math.ceil(files * share));
      const hasLock = await isLockedOnServer(cluster, activeNode, `${exported}/${version}/journal`);
      const pause = `${written.longestPauseS.toFixed(1)} s`;
      const cells = [version, event, written.files - total, written.errors, pause, hasLock ? 'held' : 'lost'];
      printLine(`| ${cells.join(' | ')} |`);
      total = written.files;
      return [
        ...(written.errors > 0 ? [`NFS ${version}, ${event}: ${written.firstError}`] : []),
        ...(hasLock ? [] : [`NFS ${version}, ${event}: the lock is lost.`]),
      ];
    },
    /** Stops the writer and reads all files through a new mount, which has an empty cache. Returns the failures. */
    async readBack(): Promise<string[]> {
      await writer.stop();
      const script = `umount ${mountPoint}; ${mount}; python3 ${program} read ${directory} ${total}; umount ${mountPoint}`;
      const damaged = Number(await cluster.run(clientNode, script));
      printLine(`NFS ${version}: ${total} files written, ${total - damaged} read back intact.`);
      return damaged === 0 ? [] : [`NFS ${version}: ${damaged} files are missing or wrong.`];
    },
  };
}

/**
 * True if the server's kernel has a write lock on the file. F_GETLK takes no lock itself. The function waits up to 30 s,
 * because a client of NFS 3 reclaims its lock in the background.
 */
async function isLockedOnServer(cluster: LiveCluster, node: string, path: string): Promise<boolean> {
  const program = `import fcntl, struct, sys, time
request = struct.pack("hhqqi", fcntl.F_WRLCK, 0, 0, 0, 0)
with open(sys.argv[1], "a") as file:
    for _ in range(30):
        if struct.unpack("hhqqi", fcntl.fcntl(file, fcntl.F_GETLK, request))[0] == fcntl.F_WRLCK:
            sys.exit(0)
        time.sleep(1)
sys.exit(1)`;
  return (await cluster.tryRun(node, `python3 - ${path}`, program)).status === 0;
}
