// A second switch, which connects eth1 of the nodes.
import type { LiveCluster } from '../harness/live-cluster.ts';

export const getSecondAddress = (node: string): string => node.replace('lb', '203.0.113.');

/** The harness runs a node's file in /run/cluster/wiring at each boot. */
export async function addSecondNetwork(cluster: LiveCluster, nodes: readonly string[]): Promise<void> {
  await cluster.runNetworkScript('ip link add segment1 up type bridge; mkdir -p /run/cluster/wiring');
  for (const node of nodes)
    await cluster.runNetworkScript(`echo 'ip link delete port1-${node} 2>/dev/null || :
      ip link add port1-${node} up master segment1 type veth peer name eth1 netns ${node}
      ip -n ${node} address add ${getSecondAddress(node)}/24 dev eth1; ip -n ${node} link set eth1 up' |
      tee /run/cluster/wiring/${node} | bash -e`);
}
