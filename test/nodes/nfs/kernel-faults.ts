// The faults of the kernel's NFS server. Each hits the active node, and ends when the cluster is whole again.
import { readdirSync, readFileSync } from 'node:fs';
import { getHarnessFilePath } from '../../../src/cli/nodes/installed-programs.ts';
import { waitForExit } from '../data/data-nodes.ts';
import { type LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { printLine } from '../prove/watch.ts';
import { vip } from './example-cluster.ts';

interface Scene {
  readonly cluster: LiveCluster;
  readonly servers: readonly string[];
  readonly active: string;
  readonly others: readonly string[];
}

/** The commands that take a node off the network, and that end when it is off. */
type Loss = Readonly<Record<'isolate' | 'switchOff', string>>;

const inside = `'${getHarnessFilePath('inside.sh')}'`;

/** Commands are slow in this kernel, so the test asks only every two seconds. */
const waitPatiently = (description: string, condition: () => Promise<boolean>): Promise<void> =>
  waitUntil(description, 180, () => pause(2000).then(condition));

const waitForVipOnOneOf = (cluster: LiveCluster, nodes: readonly string[]): Promise<void> =>
  waitPatiently(`one of ${nodes.join(', ')} has the VIP`, async () => {
    const holders = await cluster.findNodesWithAddress(vip);
    return holders.length === 1 && nodes.includes(holders[0] ?? '');
  });

/** Also prints the failed actions and the fencing of the cluster so far. */
async function waitUntilWhole({ cluster, servers, others: [witness = ''] }: Scene): Promise<void> {
  await waitPatiently('all nodes are in the cluster', async () =>
    (await cluster.tryRun(witness, 'crm_mon -1')).stdout.includes(`Online: [ ${servers.join(' ')} ]`),
  );
  await cluster.run(witness, 'crm_resource --wait --timeout=300');
  await waitForVipOnOneOf(cluster, servers);
  printLine((await cluster.run(witness, 'crm_mon -1 --exclude=all --include=failures,fencing')).trim());
}

/** The node returns only after the failover. */
async function bootAfterFailover(scene: Scene): Promise<void> {
  const { cluster, active, others } = scene;
  await waitForVipOnOneOf(cluster, others);
  await cluster.run(others[0] ?? '', 'crm_resource --wait --timeout=300');
  await cluster.powerOn(active);
  await waitUntilWhole(scene);
}

/**
 * Isolates the active node, waits until it is off, and then runs the recovery. All nodes share one kernel, in which the
 * node's NFS threads and their locks would survive. The function removes them too.
 */
async function loseActiveNode(
  { cluster, active }: Scene,
  { isolate, switchOff }: Loss,
  recover: () => Promise<void>,
): Promise<void> {
  await cluster.runNetworkScript(`${isolate}
    ${inside} enter ${active} sh -c 'echo /data >/proc/fs/nfsd/unlock_filesystem'
    ${switchOff}
    nsenter --net=/run/netns/${active} unshare --mount sh -ec 'mount -t nfsd nfsd /proc/fs/nfsd; echo 0 >/proc/fs/nfsd/threads'`);
  // 07 is the major number of loop devices.
  const hasLocks = / 07:\w+:/.test(readFileSync('/proc/locks', 'utf8'));
  printLine(`File systems that the kernel still has: ${readdirSync('/proc/fs/ext4').join(', ') || 'none'}`);
  await recover();
  if (hasLocks) throw new Error('Locks have survived in the shared kernel, so "held" proves nothing.');
}

const cutPower = (...nodes: readonly string[]): Loss => ({
  isolate: nodes.map((each) => `${inside} cable ${each} down`).join('\n'),
  switchOff: nodes.map((each) => `${inside} power-off ${each}`).join('\n'),
});

async function readFencingHistory({ cluster, active, others: [witness = ''] }: Scene): Promise<string> {
  return (await cluster.tryRun(witness, `stonith_admin --history ${active} | grep successful`)).stdout;
}

async function requireFencing(scene: Scene): Promise<void> {
  if ((await readFencingHistory(scene)) === '') throw new Error(`${scene.active} was not fenced.`);
}

const faults: Readonly<Record<string, (scene: Scene) => Promise<unknown>>> = {
  'the active node dies, is fenced and returns': async (scene) => {
    await loseActiveNode(scene, cutPower(scene.active), () => bootAfterFailover(scene));
    await requireFencing(scene);
  },
  'the active node reboots': async (scene) => {
    const { cluster, active } = scene;
    const before = await readFencingHistory(scene);
    await cluster.tryRun(active, 'systemctl poweroff --no-block');
    await waitForExit(cluster, `/run/cluster/nodes/${active}/pid`);
    await cluster.powerOff(active);
    await bootAfterFailover(scene);
    if ((await readFencingHistory(scene)) === before) return;
    const stops = await cluster.tryRun(
      active,
      "grep -aiE 'error|_stop_0' /var/log/pacemaker/pacemaker.log | tail -n 60",
    );
    throw new Error(`The node was fenced.\n${stops.stdout}`);
  },
  // The threads end, while systemd still calls the unit active.
  'the server crashes': async (scene) => {
    const { cluster, active } = scene;
    await cluster.run(active, 'echo 0 >/proc/fs/nfsd/threads');
    await waitPatiently(
      'the server runs again',
      async () => Number((await cluster.tryRun(active, 'cat /proc/fs/nfsd/threads')).stdout) > 0,
    );
    await waitUntilWhole(scene);
  },
  // The power switch of the test nodes needs no network, but a real fencing device would be out of reach.
  'the active node is cut off, is fenced and returns': (scene) => {
    const { active } = scene;
    const isolate = `${inside} enter ${active} mount --bind /bin/false /usr/sbin/fence_switch
      ip link set port-${active} nomaster`;
    const switchOff = `until grep -qx off /run/cluster/power/${active}; do ((SECONDS < 120)); sleep 0.2; done`;
    return loseActiveNode(scene, { isolate, switchOff }, () => bootAfterFailover(scene));
  },
  'all nodes lose their power': (scene) =>
    loseActiveNode(scene, cutPower(scene.active, ...scene.others), async () => {
      await Promise.all(scene.servers.map((node) => scene.cluster.powerOn(node)));
      await waitUntilWhole(scene);
    }),
};

/** A node gets a new network namespace at each boot. The shared lockd would later use the freed one, and panic. */
const keepNamespacesOf = (servers: readonly string[]): string =>
  `for node in ${servers.join(' ')}; do mount --bind /run/netns/$node "$(mktemp -p /run/cluster)"; done`;

export function listFaults(
  cluster: LiveCluster,
  servers: readonly string[],
): (readonly [string, () => Promise<unknown>])[] {
  const findScene = async (): Promise<Scene> => {
    await cluster.runNetworkScript(keepNamespacesOf(servers));
    const [active = ''] = await cluster.findNodesWithAddress(vip);
    return { cluster, servers, active, others: servers.filter((node) => node !== active) };
  };
  return Object.entries(faults).map(([title, play]) => [title, () => findScene().then(play)]);
}
