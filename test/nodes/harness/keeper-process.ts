import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runCommandOrThrow } from './run-command.ts';

/**
 * Describes the keeper.sh process of a test cluster. The whole cluster runs in the namespaces of this process, so
 * killing the process destroys the cluster.
 */
export interface ClusterProcess {
  readonly name: string;
  readonly nodes: readonly string[];
  /** The PID of keeper.sh as seen from the host. `started` stores its start time, to detect a reused PID. */
  readonly pid: number;
  readonly started: string;
  /**
   * The PID of the test process that started the cluster, or 0 if the cluster was started manually. Once that process
   * has exited, the cluster is an orphan and may be removed.
   */
  readonly owner: number;
  readonly ownerStarted: string;
}

const folder = '/run';
const getClusterStateFile = (name: string) => join(folder, `kp2pcm-cluster-${name}.json`);
export const getHarnessFilePath = (name: string) => fileURLToPath(new URL(name, import.meta.url));

/** Returns the start time of a process in clock ticks since boot, or an empty string if the process does not exist. */
function readProcessStartTime(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // Count the fields from the last `)`, because the process name in parentheses may contain spaces. The start time is
    // the 20th field after the name.
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? '';
  } catch {
    return '';
  }
}

const isClusterProcessAlive = ({ pid, started }: ClusterProcess) =>
  started !== '' && readProcessStartTime(pid) === started;

/** Returns the keeper.sh process of the test cluster with this name, or undefined if that cluster is not running. */
export function findClusterProcess(name: string): ClusterProcess | undefined {
  if (!existsSync(getClusterStateFile(name))) return undefined;
  const keeper = JSON.parse(readFileSync(getClusterStateFile(name), 'utf8')) as ClusterProcess;
  return isClusterProcessAlive(keeper) ? keeper : undefined;
}

/**
 * Returns the directory of the Debian image that the test nodes share, and builds the image if it is missing. The
 * image is cached under $XDG_CACHE_HOME or /var/cache, so that all checkouts can use it. Any change to image.sh leads
 * to a new image.
 *
 * @param suite The Debian release, such as `trixie`. The default is $KP2PCM_SUITE, or else the host's release.
 */
export async function ensureNodeImage(
  suite = process.env['KP2PCM_SUITE'] ?? readHostDebianRelease(),
): Promise<string> {
  const scriptHash = createHash('sha256')
    .update(readFileSync(getHarnessFilePath('image.sh')))
    .digest('hex');
  const cache = join(process.env['XDG_CACHE_HOME'] ?? '/var/cache', 'kp2pcm');
  const image = join(cache, `node-image-${suite}-${scriptHash.slice(0, 12)}`);
  mkdirSync(cache, { recursive: true });
  // Check again whether the image exists after getting the lock, because another process may have built it meanwhile.
  const buildIfMissingCommand = [
    'bash',
    '-c',
    '[[ -e $1 ]] || exec "$0" "$@"',
    getHarnessFilePath('image.sh'),
    image,
    suite,
  ];
  if (!existsSync(image)) await runCommandOrThrow(['flock', `${image}.lock`, ...buildIfMissingCommand]);
  return image;
}

const readHostDebianRelease = () =>
  /^VERSION_CODENAME=(.*)$/m.exec(readFileSync('/etc/os-release', 'utf8'))?.[1] ?? '';

/** Starts keeper.sh, which creates the namespaces of a new test cluster. It keeps running after this process exits. */
export async function startClusterProcess(
  name: string,
  nodes: readonly string[],
  owned: boolean,
): Promise<ClusterProcess> {
  await stopLeftoverClusters(name);
  const image = await ensureNodeImage();
  const namespaceOptions = ['--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
  // Start keeper.sh with a raised CPU priority, so that other work on the host does not distort the tests' timings.
  const words = [
    '-n',
    '-10',
    'unshare',
    ...namespaceOptions,
    getHarnessFilePath('keeper.sh'),
    image,
    name,
    ...nodes,
  ];
  const starter = spawn('nice', words, {
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  await new Promise<void>((resolve, reject) => {
    let errorOutput = '';
    starter.stderr.setEncoding('utf8').on('data', (text: string) => {
      errorOutput += text;
    });
    starter.stdout.on('data', () => resolve());
    starter.on('error', reject);
    starter.on('exit', () => reject(new Error(`The keeper of the test cluster has ended: ${errorOutput}`)));
  });
  starter.stdout.destroy();
  starter.stderr.destroy();
  starter.unref();
  const children = readFileSync(`/proc/${starter.pid}/task/${starter.pid}/children`, 'utf8');
  const pid = Number(children.trim().split(' ')[0]);
  const keeper: ClusterProcess = {
    name,
    nodes,
    pid,
    started: readProcessStartTime(pid),
    owner: owned ? process.pid : 0,
    ownerStarted: owned ? readProcessStartTime(process.pid) : '',
  };
  writeFileSync(getClusterStateFile(name), JSON.stringify(keeper));
  return keeper;
}

/**
 * Kills keeper.sh, which destroys all processes, mounts and interfaces of its test cluster. Then removes the cluster's
 * empty cgroups.
 */
export async function stopClusterProcess({ name, nodes, pid, started }: ClusterProcess): Promise<void> {
  if (readProcessStartTime(pid) === started && started !== '') {
    process.kill(pid, 'SIGKILL');
    while (readProcessStartTime(pid) === started) await new Promise((resolve) => setTimeout(resolve, 50));
  }
  await runCommandOrThrow([
    'unshare',
    '--mount',
    'bash',
    '-c',
    removeCgroupsScript,
    'bash',
    ...nodes.map((node) => `${name}-${node}`),
  ]);
  rmSync(getClusterStateFile(name), { force: true });
}

const removeCgroupsScript = `
mount -t cgroup2 cgroup2 /mnt
for _ in {1..50}; do
  left=no
  for node in "$@"; do
    if [[ ! -d /mnt/kp2pcm-$node ]]; then continue; fi
    find "/mnt/kp2pcm-$node" -depth -type d -exec rmdir {} + 2>/dev/null || left=yes
  done
  if [[ $left == no ]]; then exit 0; fi
  sleep 0.1
done
echo "cgroups of the test cluster are left" >&2
exit 1
`;

/** Stops the test cluster with this name, and every test cluster whose test process exited without stopping it. */
async function stopLeftoverClusters(name: string): Promise<void> {
  for (const file of readdirSync(dirname(getClusterStateFile(name)))) {
    if (!/^kp2pcm-cluster-.*\.json$/.test(file)) continue;
    const keeper = JSON.parse(readFileSync(join(folder, file), 'utf8')) as ClusterProcess;
    const orphaned = keeper.owner !== 0 && readProcessStartTime(keeper.owner) !== keeper.ownerStarted;
    if (keeper.name === name || orphaned) await stopClusterProcess(keeper);
  }
}
