import type { ClusterSettings } from '../plan/plan.ts';

/**
 * What a quorum policy means when the nodes lose contact, and when a node starts alone. Facts: Corosync's votequorum(5),
 * Pacemaker's options.
 */
export function explainQuorum(
  cluster: Pick<ClusterSettings, 'quorumPolicy' | 'fencing' | 'unlinkedInterfaces'>,
  nodeCount: number,
) {
  const isLinked = cluster.unlinkedInterfaces === undefined;
  const { partition, singleNodeStart } = explainPolicy(
    cluster,
    nodeCount,
    isLinked ? ', as with Keepalived' : '',
  );
  const difference =
    ' Unlike with Keepalived, this affects all VIPs as soon as Corosync’s network fails, even if the other networks of VRRP still work.';
  return { partition: partition + (isLinked ? '' : difference), singleNodeStart };
}

/** @param comparison ends a sentence about a partition that Keepalived would have had too */
function explainPolicy(
  { quorumPolicy, fencing }: Pick<ClusterSettings, 'quorumPolicy' | 'fencing'>,
  nodeCount: number,
  comparison: string,
) {
  if (quorumPolicy === 'ignore')
    return {
      partition: `If the nodes lose contact, every partition runs all addresses${comparison}. When contact is restored, only one node keeps them.`,
      singleNodeStart: 'A node that starts alone takes the addresses, as with Keepalived.',
    };
  const majority = majorityOf(nodeCount);
  const stop = explainStop(nodeCount, fencing, comparison);
  const partitions = {
    stop,
    freeze:
      'If the nodes lose contact, all resources keep running, but a partition without quorum starts nothing new: it does not take over addresses from other nodes.',
    suicide:
      fencing === 'devices'
        ? 'The nodes of a partition without quorum are fenced.'
        : 'The nodes of a partition without quorum should be fenced. Fencing is off here, so this is not enforced: choose another policy, or add fencing.',
    demote: `${stop} (Promoted resources are demoted; the plan has none of its own.)`,
  };
  return {
    partition: partitions[quorumPolicy],
    singleNodeStart:
      nodeCount === 2
        ? 'After an outage of both nodes, nothing runs until both have been in contact (wait_for_all). With Keepalived, one node was enough.'
        : `Nothing runs until ${majority} of the ${nodeCount} nodes are up. With Keepalived, one node was enough.`,
  };
}

/** What somebody has to accept: an outage that Keepalived did not have. Empty where a single node still runs the addresses. */
export function minorityInWords(
  { quorumPolicy }: Pick<ClusterSettings, 'quorumPolicy'>,
  nodeCount: number,
): string {
  if (nodeCount < 3 || !['stop', 'demote'].includes(quorumPolicy)) return '';
  const majority = majorityOf(nodeCount);
  return `With fewer than ${majority} of the ${nodeCount} nodes left, no address is up. With Keepalived one node was enough; translate with \`--quorum ignore\` if it has to be.`;
}

const majorityOf = (nodeCount: number) => Math.floor(nodeCount / 2) + 1;

function explainStop(nodeCount: number, fencing: ClusterSettings['fencing'], comparison: string): string {
  const majority = majorityOf(nodeCount);
  if (nodeCount === 2)
    return fencing === 'devices'
      ? 'If the nodes lose contact, Corosync gives both quorum (two_node), and each fences the other: the faster one, or the one without a delay, keeps running and has the addresses. With Keepalived, both had them.'
      : `If the nodes lose contact, Corosync gives both quorum (two_node): without fencing, both run all addresses${comparison}.`;
  const halves =
    nodeCount % 2 === 0 ? ' If the cluster splits into two equal halves, all addresses stop.' : '';
  return `If the nodes lose contact, the partition with at least ${majority} of the ${nodeCount} nodes runs the addresses, a smaller one stops them. With Keepalived, every partition had them, even a single node.${halves}`;
}
