import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tryReadOrUndefined } from '../if-readable.ts';
import { getHarnessFilePath } from './installed-programs.ts';
import { runCommandOrThrow, spawn } from './run-command.ts';

/**
 * Describes the keeper.sh process of a cluster. The whole cluster runs in the namespaces of this process, so killing the
 * process destroys the cluster.
 */
export interface ClusterProcess {
  readonly name: string;
  readonly nodes: readonly string[];
  /** The PID of keeper.sh as seen from the host. `started` stores its start time, to detect a reused PID. */
  readonly pid: number;
  readonly started: string;
  /**
   * Ends the tie between the cluster and this process. If `keepsRunning` is true, the cluster outlives the process.
   * Only the process that started the cluster has this function.
   */
  readonly release?: (keepsRunning: boolean) => Promise<void>;
}

const folder = '/run';
const getClusterStateFile = (name: string) => join(folder, `kp2pcm-cluster-${name}.json`);

/** Returns the start time of a process in clock ticks since boot, or an empty string if the process does not exist. */
function readProcessStartTime(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // Count the fields from the last `)`, because the process name in parentheses may contain spaces. The start time is
    // the 20th field after the name.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    // A zombie has ended. Its parent has only not collected it yet.
    return fields[0] === 'Z' ? '' : (fields[19] ?? '');
  } catch {
    return '';
  }
}

const isClusterProcessAlive = ({ pid, started }: ClusterProcess) =>
  started !== '' && readProcessStartTime(pid) === started;

/** Returns the keeper.sh process of the cluster with this name, or undefined if that cluster is not running. */
export function findClusterProcess(name: string): ClusterProcess | undefined {
  const keeper = readStateFile(getClusterStateFile(name));
  return keeper && isClusterProcessAlive(keeper) ? keeper : undefined;
}

const readStateFile = (path: string): ClusterProcess | undefined =>
  tryReadOrUndefined((): ClusterProcess => JSON.parse(readFileSync(path, 'utf8')));

const readFirstChild = (pid: number | undefined): number =>
  Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);

/** Starts keeper.sh, which creates the namespaces of a new cluster. The cluster is removed when this process exits. */
export async function startClusterProcess(
  name: string,
  nodes: readonly string[],
  image: string,
): Promise<ClusterProcess> {
  await stopLeftoverClusters(name);
  const words = [getHarnessFilePath('supervisor.sh'), getClusterStateFile(name), image, name, ...nodes];
  // Raise the CPU priority, so that other work on the host does not distort the timings. The supervisor gets its own
  // session, because it must survive the Ctrl-C that ends this process.
  const supervisor = spawn('nice', ['-n', '-10', ...words], { detached: true });
  const ended = new Promise((resolve) => supervisor.on('exit', resolve));
  supervisor.stdin.on('error', () => undefined);
  await new Promise<void>((resolve, reject) => {
    let errorOutput = '';
    supervisor.stderr.setEncoding('utf8').on('data', (text: string) => {
      errorOutput += text;
    });
    supervisor.stdout.on('data', () => resolve());
    supervisor.on('error', reject);
    supervisor.stderr.on('end', () => {
      supervisor.stdin.end();
      reject(new Error(`The namespaces of the nodes could not be created: ${errorOutput}`));
    });
  });
  supervisor.stdout.destroy();
  supervisor.stderr.destroy();
  supervisor.unref();
  // The child of the supervisor is unshare, and the child of unshare is keeper.sh.
  const pid = readFirstChild(readFirstChild(supervisor.pid));
  const keeper = { name, nodes, pid, started: readProcessStartTime(pid) };
  writeFileSync(getClusterStateFile(name), JSON.stringify(keeper));
  const release = async (keepsRunning: boolean): Promise<void> => {
    supervisor.ref();
    supervisor.stdin.end(keepsRunning ? 'keep\n' : '');
    await ended;
  };
  return { ...keeper, release };
}

/**
 * Kills keeper.sh, which destroys all processes, mounts and interfaces of its cluster. Then removes the cluster's empty
 * cgroups.
 */
export async function stopClusterProcess(keeper: ClusterProcess): Promise<void> {
  const { name, nodes, pid, release } = keeper;
  if (isClusterProcessAlive(keeper)) process.kill(pid, 'SIGKILL');
  while (isClusterProcessAlive(keeper)) await new Promise((resolve) => setTimeout(resolve, 50));
  await release?.(false);
  if (existsSync(getClusterStateFile(name)))
    await runCommandOrThrow([
      getHarnessFilePath('remove-cluster.sh'),
      getClusterStateFile(name),
      name,
      ...nodes,
    ]);
}

/** Stops the cluster with this name, and removes the remains of clusters that were killed with their supervisor. */
async function stopLeftoverClusters(name: string): Promise<void> {
  for (const file of readdirSync(folder).filter((entry) => /^kp2pcm-cluster-.*\.json$/.test(entry))) {
    const keeper = readStateFile(join(folder, file));
    if (keeper && (keeper.name === name || !isClusterProcessAlive(keeper))) await stopClusterProcess(keeper);
  }
}
