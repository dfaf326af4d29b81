import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { outputOf } from './run-command.ts';

/**
 * Describes the keeper.sh process of a test cluster. The whole cluster runs in the namespaces of this process, so
 * killing the process destroys the cluster.
 */
export interface Keeper {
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
const fileOf = (name: string) => join(folder, `kp2pcm-cluster-${name}.json`);
export const harnessFile = (name: string) => fileURLToPath(new URL(name, import.meta.url));

/** Returns the start time of a process in clock ticks since boot, or an empty string if the process does not exist. */
function startOf(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // Count the fields from the last `)`, because the process name in parentheses may contain spaces. The start time is
    // the 20th field after the name.
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? '';
  } catch {
    return '';
  }
}

const isAlive = ({ pid, started }: Keeper) => started !== '' && startOf(pid) === started;

/** Returns the keeper.sh process of the test cluster with this name, or undefined if that cluster is not running. */
export function findKeeper(name: string): Keeper | undefined {
  if (!existsSync(fileOf(name))) return undefined;
  const keeper = JSON.parse(readFileSync(fileOf(name), 'utf8')) as Keeper;
  return isAlive(keeper) ? keeper : undefined;
}

/**
 * Returns the directory of the Debian image that the test nodes share, and builds the image if it is missing. The
 * image is cached under $XDG_CACHE_HOME or /var/cache, so that all checkouts can use it. Any change to image.sh leads
 * to a new image.
 *
 * @param suite The Debian release, such as `trixie`. The default is $KP2PCM_SUITE, or else the host's release.
 */
export async function imageFolder(suite = process.env['KP2PCM_SUITE'] ?? ownSuite()): Promise<string> {
  const recipe = createHash('sha256')
    .update(readFileSync(harnessFile('image.sh')))
    .digest('hex');
  const cache = join(process.env['XDG_CACHE_HOME'] ?? '/var/cache', 'kp2pcm');
  const image = join(cache, `node-image-${suite}-${recipe.slice(0, 12)}`);
  mkdirSync(cache, { recursive: true });
  // Check again whether the image exists after getting the lock, because another process may have built it meanwhile.
  const unlessThere = ['bash', '-c', '[[ -e $1 ]] || exec "$0" "$@"', harnessFile('image.sh'), image, suite];
  if (!existsSync(image)) await outputOf(['flock', `${image}.lock`, ...unlessThere]);
  return image;
}

const ownSuite = () => /^VERSION_CODENAME=(.*)$/m.exec(readFileSync('/etc/os-release', 'utf8'))?.[1] ?? '';

/** Starts keeper.sh, which creates the namespaces of a new test cluster. It keeps running after this process exits. */
export async function startKeeper(name: string, nodes: readonly string[], owned: boolean): Promise<Keeper> {
  await stopLeftovers(name);
  const image = await imageFolder();
  const own = ['--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
  // Start keeper.sh with a raised CPU priority, so that other work on the host does not distort the tests' timings.
  const words = ['-n', '-10', 'unshare', ...own, harnessFile('keeper.sh'), image, name, ...nodes];
  const starter = spawn('nice', words, {
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  await new Promise<void>((resolve, reject) => {
    let said = '';
    starter.stderr.setEncoding('utf8').on('data', (text: string) => {
      said += text;
    });
    starter.stdout.on('data', () => resolve());
    starter.on('error', reject);
    starter.on('exit', () => reject(new Error(`The keeper of the test cluster has ended: ${said}`)));
  });
  starter.stdout.destroy();
  starter.stderr.destroy();
  starter.unref();
  const children = readFileSync(`/proc/${starter.pid}/task/${starter.pid}/children`, 'utf8');
  const pid = Number(children.trim().split(' ')[0]);
  const keeper: Keeper = {
    name,
    nodes,
    pid,
    started: startOf(pid),
    owner: owned ? process.pid : 0,
    ownerStarted: owned ? startOf(process.pid) : '',
  };
  writeFileSync(fileOf(name), JSON.stringify(keeper));
  return keeper;
}

/**
 * Kills keeper.sh, which destroys all processes, mounts and interfaces of its test cluster. Then removes the cluster's
 * empty cgroups.
 */
export async function stopKeeper({ name, nodes, pid, started }: Keeper): Promise<void> {
  if (startOf(pid) === started && started !== '') {
    process.kill(pid, 'SIGKILL');
    while (startOf(pid) === started) await new Promise((resolve) => setTimeout(resolve, 50));
  }
  await outputOf([
    'unshare',
    '--mount',
    'bash',
    '-c',
    removeGroups,
    'bash',
    ...nodes.map((node) => `${name}-${node}`),
  ]);
  rmSync(fileOf(name), { force: true });
}

const removeGroups = `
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
async function stopLeftovers(name: string): Promise<void> {
  for (const file of readdirSync(dirname(fileOf(name)))) {
    if (!/^kp2pcm-cluster-.*\.json$/.test(file)) continue;
    const keeper = JSON.parse(readFileSync(join(folder, file), 'utf8')) as Keeper;
    const orphaned = keeper.owner !== 0 && startOf(keeper.owner) !== keeper.ownerStarted;
    if (keeper.name === name || orphaned) await stopKeeper(keeper);
  }
}
