import { renderVrrpInstance } from '../../vrrp-instance.ts';
import { type LiveCluster, waitUntil } from './live-cluster.ts';

/** Describes a vrrp_instance on all nodes of a live test cluster. */
export interface Instance {
  readonly name: string;
  readonly routerId: number;
  /** The VIPs with their prefix lengths, such as `192.0.2.10/24`. */
  readonly addresses: readonly string[];
  /** The interface for VRRP and the VIPs. The default is eth0. */
  readonly interface?: string;
  /** The VRRP priority of each node, by node name. A node that is not listed does not get this instance. */
  readonly priorities: Readonly<Record<string, number>>;
  /** Additional lines for the vrrp_instance block. */
  readonly lines?: readonly string[];
}

export interface Setup {
  readonly instances: readonly Instance[];
  /** Additional top-level lines for keepalived.conf, such as vrrp_script or vrrp_sync_group blocks. */
  readonly lines?: readonly string[];
}

/** Either one Keepalived setup for all nodes, or a function that returns the setup of a given node. */
export type Setups = Setup | ((node: string) => Setup);
const getSetupForNode = (setup: Setups, node: string) => (typeof setup === 'function' ? setup(node) : setup);

export const buildConfigBlock = (head: string, ...lines: readonly string[]): string[] => [
  `${head} {`,
  ...lines,
  '}',
];

const stripPrefixLength = (text: string) => text.replace(/\/.*/, '');
export const listSetupVips = ({ instances }: Setup) =>
  instances.flatMap(({ addresses }) => addresses.map(stripPrefixLength));

/** Returns the node with the highest priority for an instance. That node is normally MASTER when all nodes are up. */
export function getHighestPriorityNode({ priorities }: Instance): string {
  const [best] = Object.entries(priorities).sort(([, one], [, other]) => other - one);
  return best?.[0] ?? '';
}

/** Generates the text of keepalived.conf for one node of the test cluster. */
export function renderKeepalivedConf(setup: Setups, node: string): string {
  const { instances, lines = [] } = getSetupForNode(setup, node);
  const blocks = instances.map(({ routerId: id, interface: device = 'eth0', priorities, ...instance }) => {
    const priority = priorities[node];
    if (priority === undefined) return '';
    const instanceLines = ['state BACKUP', ...(instance.lines ?? [])];
    const addresses = instance.addresses.map((address) => `${address} dev ${device}`);
    return renderVrrpInstance({
      id,
      name: instance.name,
      interface: device,
      priority,
      lines: instanceLines,
      addresses,
    });
  });
  return ['global_defs {', `    router_id ${node}`, '}', ...lines, ...blocks].join('\n');
}

/**
 * Writes keepalived.conf on these nodes, then enables and starts Keepalived. Waits until each VIP is on the node with
 * the highest priority.
 */
export async function startKeepalived(
  cluster: LiveCluster,
  setup: Setups,
  nodes: readonly string[] = cluster.nodes,
): Promise<void> {
  for (const node of nodes)
    await cluster.writeFile(node, '/etc/keepalived/keepalived.conf', renderKeepalivedConf(setup, node));
  await Promise.all(
    nodes.map((node) => cluster.run(node, 'systemctl enable --now keepalived.service 2>/dev/null')),
  );
  await waitForVipsOnPreferredNodes(cluster, getSetupForNode(setup, nodes[0] ?? ''));
}

/** Waits until each VIP is active on the node with the highest priority, and on no other node. */
export async function waitForVipsOnPreferredNodes(cluster: LiveCluster, { instances }: Setup): Promise<void> {
  const expectedNodes = instances.flatMap((instance) =>
    instance.addresses.map(
      (address) => [stripPrefixLength(address), getHighestPriorityNode(instance)] as const,
    ),
  );
  await waitForVipsOnNodes(cluster, new Map(expectedNodes));
}

export function waitForVipOnNode(cluster: LiveCluster, address: string, node: string): Promise<void> {
  return waitForVipsOnNodes(cluster, new Map([[address, node]]));
}

/** Waits until each VIP is active on its expected node only. The map has the VIPs as keys and node names as values. */
export async function waitForVipsOnNodes(
  cluster: LiveCluster,
  expectedNodes: ReadonlyMap<string, string>,
  limitS = 60,
): Promise<void> {
  const text = [...expectedNodes].map(([address, node]) => `${address} on ${node}`).join(', ');
  await waitUntil(`each address is on one node: ${text}`, limitS, async () => {
    const found = await cluster.mapAddressesToNodes();
    return [...expectedNodes].every(([address, node]) => found.get(address)?.join() === node);
  });
}
