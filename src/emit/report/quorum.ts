import { estimateDowntimeByEvent } from '../../plan/downtime-by-event.ts';
import { formatSeconds, schedulerPauseMs } from '../../plan/failover-time.ts';
import type { ClusterSettings, Plan } from '../../plan/plan.ts';
import { listChosenProtections, listProtectionChoices, reliesOnQuorumAlone } from '../../plan/protection.ts';
import { findCheckOfPrimary, hasCheckOfGalera } from './gain-and-cost/situation.ts';

type QuorumSettings = Pick<ClusterSettings, 'quorumPolicy' | 'fencing' | 'quorumDevice'>;

/** The checks that keep the VIPs off some nodes in a partition. They do so with Keepalived and with Pacemaker. */
interface PartitionChecks {
  readonly checkOfPrimary?: string | undefined;
  readonly hasGaleraCheck?: boolean;
}

/** The texts about a partition that depend on more than the quorum settings. */
interface PartitionTexts {
  /** The sentence about the nodes that held the VIPs with Keepalived. */
  readonly withKeepalived: string;
  /** Returns the sentence about partitions that may all run resources. */
  readonly describeSplit: (splitBrain: string) => string;
}

/** @param plannedMoveMs The downtime of a planned move, if the text should not use that of the plan. */
export function explainQuorumOfPlan(
  plan: Plan,
  plannedMoveMs: number | undefined = estimateDowntimeByEvent(plan)?.stop.pacemakerMs,
) {
  const checks = { checkOfPrimary: findCheckOfPrimary(plan), hasGaleraCheck: hasCheckOfGalera(plan) };
  return explainQuorum(plan.cluster, plan.nodes.length, checks, plannedMoveMs);
}

function choosePartitionTexts(
  nodeCount: number,
  isLinked: boolean,
  { checkOfPrimary, hasGaleraCheck }: PartitionChecks,
): PartitionTexts {
  if (checkOfPrimary)
    return {
      withKeepalived: `As with Keepalived, the VIPs run only on the node that passes ${checkOfPrimary}.`,
      describeSplit: () =>
        `Quorum does not prevent a split brain here. As with Keepalived, ${checkOfPrimary} keeps the VIPs on one node.`,
    };
  const holders =
    nodeCount === 2 ? 'both nodes held the VIPs' : 'every partition held the VIPs, even a single node';
  const unlessGalera = hasGaleraCheck ? ', but only if the Galera servers still reached each other' : '';
  const ifGalera = hasGaleraCheck ? ' That happens only if the Galera servers still reach each other.' : '';
  return {
    withKeepalived: `With Keepalived, ${holders}${unlessGalera}.`,
    describeSplit: (splitBrain) => `${splitBrain}${isLinked ? ', as with Keepalived' : ''}.${ifGalera}`,
  };
}

/**
 * Explains what the quorum policy does in a network partition and when a single node starts. The sources are
 * votequorum(5) and Pacemaker's documentation of no-quorum-policy.
 */
export function explainQuorum(
  cluster: QuorumSettings & Pick<ClusterSettings, 'unlinkedInterfaces'>,
  nodeCount: number,
  checks: PartitionChecks = {},
  plannedMoveMs?: number,
) {
  const isLinked = cluster.unlinkedInterfaces === undefined;
  const texts = choosePartitionTexts(nodeCount, isLinked, checks);
  const { partition, singleNodeStart } = cluster.quorumDevice
    ? explainVoteOfQuorumDevice(cluster, nodeCount, texts)
    : cluster.fencing === 'watchdog'
      ? explainWatchdogWithoutDevice(nodeCount, texts)
      : explainNoQuorumPolicy(cluster, nodeCount, texts);
  const difference =
    ' Unlike with Keepalived, a failure of Corosync’s network affects all VIPs, even if the other networks that VRRP used still work.';
  const overlapTime =
    plannedMoveMs === undefined
      ? `${formatSeconds(schedulerPauseMs)} plus the time to stop them`
      : `up to ${formatSeconds(schedulerPauseMs + plannedMoveMs)}`;
  const overlap =
    ' Without fencing, a takeover does not wait for the side without quorum, so the VIPs ' +
    `can be active on two nodes for ${overlapTime}.`;
  return {
    partition:
      partition + (reliesOnQuorumAlone(cluster, nodeCount) ? overlap : '') + (isLinked ? '' : difference),
    singleNodeStart,
    withKeepalived: texts.withKeepalived,
  };
}

/** Describes a partition for the first lines of migrate.sh. The report has the details of the common cases. */
export function summarizePartition(plan: Plan): string {
  const { cluster, nodes } = plan;
  if (cluster.quorumPolicy === 'ignore' && cluster.fencing === 'none' && !findCheckOfPrimary(plan))
    return cluster.unlinkedInterfaces
      ? 'If Corosync loses contact, each side activates all VIPs (split brain), even if other networks work.'
      : 'Without contact, each side activates all VIPs (split brain), as with Keepalived.';
  const hasOneWinner = cluster.quorumDevice !== undefined || nodes.length % 2 === 1;
  if (!hasOneWinner || !['stop', 'demote'].includes(cluster.quorumPolicy) || cluster.unlinkedInterfaces)
    return explainQuorumOfPlan(plan).partition;
  return cluster.fencing === 'none'
    ? 'If the nodes lose contact, only the side with quorum keeps the VIPs. Both sides can hold them briefly.'
    : 'If the nodes lose contact, the side without quorum is fenced.';
}

/** Returns the rows of the table that lists the choices against split brain, and marks those of this plan. */
export function listProtectionTableRows(
  cluster: QuorumSettings,
  nodeCount: number,
  isReplicated: boolean,
  isBeyondFencing: boolean,
) {
  const chosen = listChosenProtections(cluster);
  return listProtectionChoices(nodeCount, isReplicated, isBeyondFencing).map((choice) => ({
    ...choice,
    how: choice.how.startsWith('--') ? `\`${choice.how}\`` : choice.how,
    isChosen: chosen.includes(choice.name),
  }));
}

function explainVoteOfQuorumDevice(
  { fencing }: QuorumSettings,
  nodeCount: number,
  { withKeepalived }: PartitionTexts,
) {
  const loser = { none: 'releases its VIPs', watchdog: 'is reset by its watchdog', devices: 'is fenced' }[
    fencing
  ];
  if (nodeCount === 2)
    return {
      partition:
        'If the nodes lose contact, the node that gets the vote of the quorum device holds the VIPs. ' +
        `The other node ${loser}. ${withKeepalived}`,
      singleNodeStart:
        'A node that starts alone activates the VIPs if it reaches the quorum device. With Keepalived, it needed no other machine.',
    };
  const majority = countNodesNeededForQuorum(nodeCount);
  return {
    partition:
      `If the nodes lose contact, the partition with at least ${majority} of the ${nodeCount} nodes holds ` +
      `the VIPs. The quorum device decides between two equal halves. Each other node ${loser}. ` +
      withKeepalived,
    singleNodeStart:
      `No resource starts until ${majority} of the ${nodeCount} nodes are up, ` +
      `or ${majority - 1} nodes and the quorum device. With Keepalived, one node was enough.`,
  };
}

/** With sbd and an even number of nodes, pcs turns on auto_tie_breaker, which favours the lowest node ID. */
function explainWatchdogWithoutDevice(nodeCount: number, { withKeepalived }: PartitionTexts) {
  const majority = countNodesNeededForQuorum(nodeCount);
  const isEven = nodeCount % 2 === 0;
  const halves = isEven
    ? ' Of two equal halves, the one with the first node continues (auto_tie_breaker).'
    : '';
  return {
    partition:
      `If the nodes lose contact, the partition with at least ${majority} of the ${nodeCount} nodes ` +
      `holds the VIPs.${halves} Each other node is reset by its watchdog. ` +
      withKeepalived,
    singleNodeStart:
      'A node that starts alone has no quorum, and waits for the others. With Keepalived, one node was enough.',
  };
}

/**
 * Returns two explanations of the quorum policy for MIGRATION.md: what happens when the nodes lose contact, and what
 * happens when a node starts alone.
 */
function explainNoQuorumPolicy(
  { quorumPolicy, fencing }: Pick<ClusterSettings, 'quorumPolicy' | 'fencing'>,
  nodeCount: number,
  texts: PartitionTexts,
) {
  if (quorumPolicy === 'ignore')
    return {
      partition:
        fencing === 'devices'
          ? 'If the nodes lose contact, every partition tries to fence the others, even a single node. ' +
            'The fastest partition holds the VIPs. If they are equally fast, all nodes may be fenced.'
          : `${texts.describeSplit('If the nodes lose contact, every partition activates all VIPs (split brain)')} ` +
            'When contact is restored, each VIP stays on only one node.',
      singleNodeStart: 'A node that starts alone activates the VIPs, as with Keepalived.',
    };
  const majority = countNodesNeededForQuorum(nodeCount);
  const stop = describeStopOnQuorumLoss(nodeCount, fencing, texts);
  const partitions = {
    stop,
    freeze:
      'If the nodes lose contact, all resources keep running. A partition without quorum starts nothing new, so it does not take over VIPs from other nodes.',
    suicide:
      fencing === 'devices'
        ? 'The nodes of a partition without quorum are fenced.'
        : 'The nodes of a partition without quorum should be fenced. ' +
          'Fencing is off here, so the policy cannot be enforced. Choose another policy, or add fencing.',
    demote: `${stop} Promoted resources are demoted instead of stopped.`,
  };
  return {
    partition: partitions[quorumPolicy],
    singleNodeStart:
      nodeCount === 2
        ? 'After an outage of both nodes, no resource starts until both nodes are up and in contact (wait_for_all). With Keepalived, one node was enough.'
        : `No resource starts until ${majority} of the ${nodeCount} nodes are up. With Keepalived, one node was enough.`,
  };
}

/**
 * Returns a warning that the VIPs need a majority of the nodes to be up, whereas Keepalived needed only one node.
 * Returns '' if a single node can still hold the VIPs.
 */
export function describeMajorityRequirement(
  { quorumPolicy, fencing, quorumDevice }: QuorumSettings,
  nodeCount: number,
): string {
  if (nodeCount < 3 || !['stop', 'demote'].includes(quorumPolicy)) return '';
  const majority = countNodesNeededForQuorum(nodeCount);
  if (quorumDevice)
    return (
      `If fewer than ${majority - 1} of the ${nodeCount} nodes are up, all VIPs are down. ` +
      `Without the quorum device, ${majority} nodes must be up. With Keepalived, one node was enough.`
    );
  if (fencing === 'watchdog')
    return (
      `If fewer than ${majority} of the ${nodeCount} nodes are up, the remaining nodes can lose quorum ` +
      'and reset themselves. All VIPs are then down. With Keepalived, one node was enough.'
    );
  const advice =
    fencing === 'devices'
      ? 'Keep this rule: without it, nodes that lose contact could all fence each other.'
      : 'To keep that behaviour, run kp2pcm with `--quorum ignore`, but never if the nodes share a disk.';
  return `If fewer than ${majority} of the ${nodeCount} nodes are up, all VIPs are down. With Keepalived, one node was enough. ${advice}`;
}

export const countNodesNeededForQuorum = (nodeCount: number) => Math.floor(nodeCount / 2) + 1;

function describeStopOnQuorumLoss(
  nodeCount: number,
  fencing: ClusterSettings['fencing'],
  { withKeepalived, describeSplit }: PartitionTexts,
): string {
  const majority = countNodesNeededForQuorum(nodeCount);
  if (nodeCount === 2)
    return fencing === 'devices'
      ? 'If the nodes lose contact, both keep quorum (two_node), and each tries to fence the other. ' +
          'The node that fences first keeps running and holds the VIPs. ' +
          `A delay on a fencing device decides this race. ${withKeepalived}`
      : `If the nodes lose contact, both keep quorum (two_node). ${describeSplit('Without fencing, both activate all VIPs (split brain)')}`;
  const halves =
    nodeCount % 2 === 0 ? ' If the cluster splits into two equal halves, all VIPs are down.' : '';
  return (
    `If the nodes lose contact, the partition with at least ${majority} of the ${nodeCount} ` +
    'nodes holds the VIPs. A smaller partition releases them. ' +
    `${withKeepalived}${halves}`
  );
}
