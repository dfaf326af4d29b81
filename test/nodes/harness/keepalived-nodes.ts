import { vrrpInstance } from '../../vrrp-instance.ts';
import { type LiveCluster, until } from './live-cluster.ts';

/** A vrrp_instance as the live tests need it. */
export interface Instance {
  readonly name: string;
  readonly routerId: number;
  /** With their prefix lengths. */
  readonly addresses: readonly string[];
  /** eth0 without it. */
  readonly interface?: string;
  /** By node; a node that is not named does not have the instance. */
  readonly priorities: Readonly<Record<string, number>>;
  /** Further lines of the block. */
  readonly lines?: readonly string[];
}

export interface Setup {
  readonly instances: readonly Instance[];
  /** Lines outside of the instances: scripts, sync groups. */
  readonly lines?: readonly string[];
}

/** The same for all nodes, or one for each. */
export type Setups = Setup | ((node: string) => Setup);
const setupOn = (setup: Setups, node: string) => (typeof setup === 'function' ? setup(node) : setup);

export const block = (head: string, ...lines: readonly string[]): string[] => [`${head} {`, ...lines, '}'];

const addressOf = (text: string) => text.replace(/\/.*/, '');
export const addressesOf = ({ instances }: Setup) =>
  instances.flatMap(({ addresses }) => addresses.map(addressOf));

/** The node with the highest priority, which Keepalived has the instance on when all are up. */
export function bestNode({ priorities }: Instance): string {
  const [best] = Object.entries(priorities).sort(([, one], [, other]) => other - one);
  return best?.[0] ?? '';
}

/** The keepalived.conf of a node. */
export function keepalivedConf(setup: Setups, node: string): string {
  const { instances, lines = [] } = setupOn(setup, node);
  const blocks = instances.map(({ routerId: id, interface: device = 'eth0', priorities, ...instance }) => {
    const priority = priorities[node];
    if (priority === undefined) return '';
    const own = ['state BACKUP', ...(instance.lines ?? [])];
    const addresses = instance.addresses.map((address) => `${address} dev ${device}`);
    return vrrpInstance({ id, name: instance.name, interface: device, priority, lines: own, addresses });
  });
  return ['global_defs {', `    router_id ${node}`, '}', ...lines, ...blocks].join('\n');
}

/** Writes the files, enables and starts Keepalived on these nodes, and waits until each instance is where it belongs. */
export async function startKeepalived(
  cluster: LiveCluster,
  setup: Setups,
  nodes: readonly string[] = cluster.nodes,
): Promise<void> {
  for (const node of nodes)
    await cluster.write(node, '/etc/keepalived/keepalived.conf', keepalivedConf(setup, node));
  await Promise.all(
    nodes.map((node) => cluster.run(node, 'systemctl enable --now keepalived.service 2>/dev/null')),
  );
  await waitForBestNodes(cluster, setupOn(setup, nodes[0] ?? ''));
}

/** Waits until each address is on the node with the best priority, and nowhere else. */
export async function waitForBestNodes(cluster: LiveCluster, { instances }: Setup): Promise<void> {
  const wanted = instances.flatMap((instance) =>
    instance.addresses.map((address) => [addressOf(address), bestNode(instance)] as const),
  );
  await waitForHolders(cluster, new Map(wanted));
}

export function waitForHolder(cluster: LiveCluster, address: string, node: string): Promise<void> {
  return waitForHolders(cluster, new Map([[address, node]]));
}

/** By address the node that is to have it, alone. */
export async function waitForHolders(
  cluster: LiveCluster,
  wanted: ReadonlyMap<string, string>,
): Promise<void> {
  const text = [...wanted].map(([address, node]) => `${address} on ${node}`).join(', ');
  await until(`each address is on one node: ${text}`, 60, async () => {
    const found = await cluster.allHolders();
    return [...wanted].every(([address, node]) => found.get(address)?.join() === node);
  });
}
