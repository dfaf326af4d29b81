import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { TranslateOptions } from '../../plan/translate-options.ts';

/** The rule that tests the health checker. */
export const checkerCheckRuleName = 'checker-check';

/**
 * Returns the nodes whose files were not given, if all given nodes balance load. The plan assumes that such a peer has
 * the virtual servers of the first given node, and preflight compares them (`compare_virtual_servers_of_peers`).
 */
export function listBalancingPeers({ nodes, configurations }: FailoverCluster): string[] {
  const allBalance = configurations.every(({ virtualServers }) => virtualServers.length > 0);
  return nodes.flatMap(({ name: node, file }) => (allBalance && file === undefined ? node : []));
}

/** Lists the nodes on which Keepalived stays as the health checker. */
export const listNodesWithChecker = (cluster: FailoverCluster, options: TranslateOptions): string[] =>
  options.lvs === 'ldirectord'
    ? []
    : [
        ...cluster.configurations.flatMap(({ node, virtualServers }) =>
          virtualServers.length > 0 ? node : [],
        ),
        ...listBalancingPeers(cluster),
      ];
