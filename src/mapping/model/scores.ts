import {
  type FailoverCluster,
  type FailoverGroup,
  listInstanceConfigsWithNodeNames,
  type MemberOf,
} from '../../cluster/failover-cluster.ts';
import { findImpliedLead, type PeerLead } from '../../cluster/implied-peer.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { ownerPriority } from '../../keepalived/instances/vrrp-instance.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import { findLinesByKeyword } from '../../keepalived/words/bound-directive.ts';
import { formatFileAndLine } from '../../plan/plan.ts';
import type { MovingGroup } from './moving-group.ts';
import { computeWeightRange, getEffectiveTrackEntries } from './tracking.ts';

/**
 * Decides whether a resource group must stay on its current node instead of failing back, as with Keepalived's
 * nopreempt.
 */
export function translateNopreemptToStickiness({ source, following }: MovingGroup): {
  readonly sticky: boolean;
  readonly exact: boolean;
} {
  // The stickiness of the group also holds the primary, whose promotion score may be lower than that of a replica.
  if (following) return { sticky: true, exact: true };
  const members = listInstanceConfigsWithNodeNames(source);
  const highest = Math.max(...members.map(({ configured }) => configured.priority.value));
  const preemptors = findInstancesAbleToPreempt(source);
  const candidates = preemptors.length > 0 ? preemptors : members;
  const nopreemptMembers = candidates.filter(({ configured }) => !configured.preempts.value);
  return {
    /** True if the resource group must not fail back to its preferred node. */
    sticky: nopreemptMembers.some(({ configured }) => configured.priority.value === highest),
    /**
     * False if only some of the instances that could preempt have nopreempt. Pacemaker cannot copy that, because a
     * resource group has the same resource-stickiness on all nodes.
     */
    exact:
      preemptors.length === 0 ||
      nopreemptMembers.length === 0 ||
      nopreemptMembers.length === candidates.length,
  };
}

/**
 * Finds the instances that have both `state MASTER` and nopreempt. Old Keepalived releases let them preempt once at
 * startup. Pacemaker does not, so the VIPs no longer fail back to those nodes.
 */
export function findInstancesPreemptingAtStartup(group: MovingGroup): MemberOf<VrrpInstance>[] {
  // A node may preempt even with the same priority as the MASTER, because the higher IP address wins a tie.
  const preemptors = translateNopreemptToStickiness(group).sticky
    ? findInstancesAbleToPreempt(group.source, 1)
    : [];
  // Up to Keepalived 1.4, a node with both state MASTER and nopreempt still preempts when it starts.
  return preemptors.filter(
    ({ configured: { state, preempts } }) => state.value === 'MASTER' && !preempts.value,
  );
}

/**
 * Finds the VRRP instances whose priority can be higher than the priority on another node, so that they could preempt.
 * Tracking weights are taken into account.
 * @param priorityBonus Pass 1 if an equal priority is enough to preempt, or 0 if the priority must be higher.
 */
function findInstancesAbleToPreempt(
  failoverGroup: FailoverGroup,
  priorityBonus = 0,
): MemberOf<VrrpInstance>[] {
  const { effects } = getEffectiveTrackEntries(failoverGroup);
  const members = listInstanceConfigsWithNodeNames(failoverGroup);
  const nodes = [...groupByKey(members, ({ node }) => node)].map(([node, nodeMembers]) => {
    const { lowest, highest } = computeWeightRange(effects, node);
    const least = lowest + Math.min(...nodeMembers.map(({ configured }) => configured.priority.value));
    return { node, highest, least };
  });
  const maxWeights = new Map(nodes.map(({ node, highest }) => [node, highest]));
  return members.filter(({ node, configured }) => {
    const maxPriority = configured.priority.value + (maxWeights.get(node) ?? 0) + priorityBonus;
    return nodes.some((other) => other.node !== node && maxPriority > other.least);
  });
}

/**
 * Finds the nopreempt lines that have no effect, because their node always has the lowest priority and could never
 * preempt. Returns an empty set if the keepalived.conf of any node is missing.
 */
export function findIneffectiveNopreemptLines({ groups, nodes }: FailoverCluster): ReadonlySet<string> {
  if (nodes.some(({ file }) => file === undefined)) return new Set();
  const findNopreemptLines = (members: readonly MemberOf<VrrpInstance>[]) =>
    members.flatMap(({ configured }) =>
      findLinesByKeyword(configured.directive, 'nopreempt').map(({ directive }) =>
        formatFileAndLine(directive.span),
      ),
    );
  const needed = new Set(findNopreemptLines(groups.flatMap((group) => findInstancesAbleToPreempt(group))));
  return new Set(
    findNopreemptLines(groups.flatMap(listInstanceConfigsWithNodeNames)).filter((line) => !needed.has(line)),
  );
}

/**
 * Returns the number of seconds that each node waits before a failback. The list is empty if no node waits or
 * the group never fails back. In a sync group, the longest delay of all members applies.
 */
export function computePreemptDelays(group: MovingGroup) {
  if (translateNopreemptToStickiness(group).sticky) return [];
  const members = listInstanceConfigsWithNodeNames(group.source);
  const waits = group.nodes.map((node) => {
    const nodeMembers = members.filter((member) => member.node === node);
    // A peer without a file is assumed to have the same preempt_delay, unless it is the MASTER, which has none.
    const delays = (nodeMembers.length > 0 || guessLeadOfPeers(group) > 0 ? nodeMembers : members).map(
      ({ configured }) => configured.preemptDelayMs.value,
    );
    return { node, delayS: Math.ceil(Math.max(0, ...delays) / 1000) };
  });
  return waits.some(({ delayS }) => delayS > 0) ? waits : [];
}

export type NodeScore = ReturnType<typeof computeNodeScores>[number];

/** Converts the VRRP priorities of a resource group to location scores. Usually, priority 100 becomes score 100. */
export function computeNodeScores(group: MovingGroup) {
  const { bases, lowest, lowestIfIncomplete, waiting, unreported } = computeBaseScores(group);
  const lowestTotal = Math.min(lowest + unreported, lowestIfIncomplete) + waiting;
  // Raise all location scores by a multiple of 1000 if a node's total score could fall below 0. Pacemaker never runs
  // the VIPs on a node with a negative total, even if it is the last node. In Keepalived, such a node could still be
  // MASTER.
  const offset = lowestTotal < 0 ? Math.ceil(-lowestTotal / 1000) * 1000 : 0;
  const highest = Math.max(...bases.map(({ base }) => base));
  return bases.map(({ node, instance, base }) => ({
    node,
    // If the VIPs must run where a database or another resource is promoted, give all nodes the same score. Otherwise
    // Pacemaker would move the database primary to the node that the VIPs prefer.
    score: (group.following ? highest : base) + offset,
    /** Keepalived's priority on this node, or undefined if the node's file was not given. */
    priority: instance?.priority.value,
    /**
     * This node's configuration of the first vrrp_instance in the resource group. The node's location score is derived
     * from the priority of that instance.
     */
    instance,
  }));
}

/**
 * Converts the VRRP priorities of a resource group into location scores. In the result, `bases` has the score of each
 * node before track scripts and other checks add or subtract their weights. `lowest` is the lowest score to which those
 * weights can bring any node.
 */
export function computeBaseScores(group: MovingGroup) {
  const { effects, watched } = getEffectiveTrackEntries(group.source);
  const members = listInstanceConfigsWithNodeNames(group.source);
  const instances = group.nodes.map((node) => members.find((member) => member.node === node)?.configured);
  const [firstInstance] = instances.flatMap((instance) => instance ?? []);
  const ranges = group.nodes.map((node, place) => {
    const instance = instances[place];
    const given =
      instance?.priority.value ?? (firstInstance?.priority.value ?? 100) + guessLeadOfPeers(group);
    // Compute how far tracking weights can change this node's priority. If kp2pcm does not have the node's
    // keepalived.conf, copy the weights from another node.
    const { constant, lowest, highest } = computeWeightRange(
      effects,
      instance ? node : (effects[0]?.node ?? node),
    );
    const most = given === ownerPriority ? 0 : given + highest;
    return { node, instance, given, base: given + constant, lowest: given + lowest, most };
  });
  const most = Math.max(...ranges.map((range) => range.most));
  // The address owner (priority 255) gets the highest score, even if weights could raise another node above
  // 255.
  const bases = ranges.map(({ node, instance, given, base }) => ({
    node,
    instance,
    base: given === ownerPriority ? Math.max(base, most + 1) : base,
  }));
  const lowest = Math.min(...ranges.map((range) => range.lowest));
  // Compute a score penalty for nodes that must not preempt yet, for example during preempt_delay. The penalty is
  // larger than any possible score difference between two nodes.
  const penalty = Math.max(most, ...bases.map(({ base }) => base)) - lowest + 1;
  // Round the location score penalty up to a multiple of 1000. The penalty is computed from the VRRP priorities, and
  // rounding keeps it the same when the user changes a priority slightly.
  const roundedPenalty = Math.ceil(penalty / 1000) * 1000;
  // Rounding a penalty up can make a location score negative, and kp2pcm must then raise the scores of all nodes.
  // Rounding is harmless if even the unrounded penalty would make a score negative.
  const isRoundingSafe = lowest >= 0 && lowest < penalty;
  return {
    bases,
    lowest,
    /** The lowest score of a node on which a VIP or route cannot start, which ranks one point below all preferences. */
    lowestIfIncomplete:
      Math.min(...ranges.map(({ base }) => base)) -
      1 +
      Math.min(...ranges.map((range) => range.lowest - range.base)),
    /**
     * The score penalty for a node that is waiting for preempt_delay, or 0 if no node has a delay.
     * The penalty is not -INFINITY, so the node can still take over if all other nodes fail.
     */
    waiting: computePreemptDelays(group).length > 0 ? -roundedPenalty : 0,
    /** The score penalty for a node whose track scripts or other checks have no result yet. It is 0 without checks. */
    unreported: watched.length > 0 ? -(isRoundingSafe ? roundedPenalty : penalty) : 0,
  };
}

/** Returns the lead of the peers whose files were not given. Like the scores, it follows the group's first instance. */
export function guessLeadOfPeers(group: MovingGroup): PeerLead {
  const [first] = listInstanceConfigsWithNodeNames(group.source);
  if (!first) return 0;
  const failsBack = !translateNopreemptToStickiness(group).sticky;
  const lead = findImpliedLead(first.configured, group.nodes.length - 1, failsBack);
  // An update does not compare the files on the nodes, so a guess must not move the VIPs of a running cluster.
  return lead > 0 && group.hadEqualPeer ? 0 : lead;
}

/** Returns the names of the nodes that can run a group, with the highest score first. */
export function listNodesByPreference(group: MovingGroup): string[] {
  return computeNodeScores(group)
    .sort((a, b) => b.score - a.score)
    .map(({ node }) => node);
}
