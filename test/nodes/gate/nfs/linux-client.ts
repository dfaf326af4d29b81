// The NFS client of a real Linux, which writes files and holds a lock.
import { fileURLToPath } from 'node:url';
import type { LiveCluster } from '../../harness/live-cluster.ts';
import { startLineProcess } from '../../nfs/line-process.ts';
import type { Written } from '../../nfs/nfs-client.ts';
import { printLine } from '../../prove/watch.ts';

/** Mounts the export, and takes the lock. Returns a function that lists the client's faults since its last call. */
export async function startLinuxClient(
  cluster: LiveCluster,
  source: string,
): Promise<() => Promise<string[]>> {
  const program = fileURLToPath(new URL('linux-client.sh', import.meta.url));
  const writer = startLineProcess(cluster.buildNamespaceCommand(program, source));
  const ask = async (commands: string): Promise<Written> => {
    writer.writeLine(commands);
    return JSON.parse(await writer.readLine());
  };
  await writer.readLine();
  await ask('lock\n0');
  return async () => {
    const { errors, firstError, longestPauseS } = await ask('0');
    printLine(`        Linux: pause ${longestPauseS.toFixed(1)} s, ${errors} errors`);
    if (errors === 0) return [];
    await ask('unlock\nlock\n0');
    return [`a write of Linux has failed: ${firstError}`];
  };
}
