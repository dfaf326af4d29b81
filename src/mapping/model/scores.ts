import { groupedBy } from '../../../grammar/source/grouped.ts';
import {
  type FailoverCluster,
  type FailoverGroup,
  type MemberOf,
  membersOf,
} from '../../cluster/failover-cluster.ts';
import { ownerPriority } from '../../keepalived/instances/vrrp-instance.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import { childrenNamed } from '../../keepalived/words/bound-directive.ts';
import { lineOf } from '../../plan/plan.ts';
import type { MovingGroup } from './moving-group.ts';
import { computeWeightRange, trackingOf } from './tracking.ts';

/**
 * Decides whether the group stays on its current node when the preferred node returns (`sticky`). `exact` is
 * false if the nodes differ in nopreempt, which a single stickiness value cannot express.
 */
export function decideStickiness({ source }: MovingGroup): {
  readonly sticky: boolean;
  readonly exact: boolean;
} {
  const members = membersOf(source);
  const highest = Math.max(...members.map(({ configured }) => configured.priority.value));
  const able = findPreemptingMembers(source);
  const candidates = able.length > 0 ? able : members;
  const holding = candidates.filter(({ configured }) => !configured.preempts.value);
  return {
    sticky: holding.some(({ configured }) => configured.priority.value === highest),
    exact: able.length === 0 || holding.length === 0 || holding.length === candidates.length,
  };
}

/**
 * Finds the instances that take the VIPs back only when Keepalived starts. In Pacemaker, the group stays
 * where it is instead.
 */
export function findMembersPreemptingAtStart(group: MovingGroup): MemberOf<VrrpInstance>[] {
  // A node with an equal priority can also win, because Keepalived breaks a tie by the source address.
  const able = decideStickiness(group).sticky ? findPreemptingMembers(group.source, 1) : [];
  // Up to Keepalived 1.4, a node with both state MASTER and nopreempt still preempts when it starts.
  return able.filter(({ configured: { state, preempts } }) => state.value === 'MASTER' && !preempts.value);
}

/**
 * Finds the members whose priority can exceed that of another node, with weights included. No other member
 * ever preempts.
 *
 * @param bonus a number that is added to each member's priority before the comparison
 */
function findPreemptingMembers(source: FailoverGroup, bonus = 0): MemberOf<VrrpInstance>[] {
  const { effects } = trackingOf(source);
  const members = membersOf(source);
  const nodes = [...groupedBy(members, ({ node }) => node)].map(([node, own]) => {
    const { lowest, highest } = computeWeightRange(effects, node);
    const least = lowest + Math.min(...own.map(({ configured }) => configured.priority.value));
    return { node, highest, least };
  });
  const raises = new Map(nodes.map(({ node, highest }) => [node, highest]));
  return members.filter(({ node, configured }) => {
    const reached = configured.priority.value + (raises.get(node) ?? 0) + bonus;
    return nodes.some((other) => other.node !== node && reached > other.least);
  });
}

/**
 * Finds the nopreempt lines that have no effect, because their node never has a higher priority than another
 * node. Returns no lines if the file of a peer is missing, because its priority is unknown.
 */
export function findIneffectiveNopreemptLines({ groups, nodes }: FailoverCluster): ReadonlySet<string> {
  if (nodes.some(({ file }) => file === undefined)) return new Set();
  const findNopreemptLines = (members: readonly MemberOf<VrrpInstance>[]) =>
    members.flatMap(({ configured }) =>
      childrenNamed(configured.directive, 'nopreempt').map(({ directive }) => lineOf(directive.span)),
    );
  const needed = new Set(findNopreemptLines(groups.flatMap((group) => findPreemptingMembers(group))));
  return new Set(findNopreemptLines(groups.flatMap(membersOf)).filter((line) => !needed.has(line)));
}

/**
 * Returns the number of seconds that each node waits before a failback. The list is empty if no node waits or
 * the group never fails back. In a sync group, the longest delay of all members applies.
 */
export function computePreemptDelays(group: MovingGroup) {
  if (decideStickiness(group).sticky) return [];
  const members = membersOf(group.source);
  const waits = group.nodes.map((node) => {
    const own = members.filter((member) => member.node === node);
    // A peer without a file is assumed to wait as the others do.
    const delays = (own.length > 0 ? own : members).map(({ configured }) => configured.preemptDelayMs.value);
    return { node, delayS: Math.ceil(Math.max(0, ...delays) / 1000) };
  });
  return waits.some(({ delayS }) => delayS > 0) ? waits : [];
}

export type NodeScore = ReturnType<typeof computeNodeScores>[number];

/**
 * Converts the priorities of a group to location scores, with the same numbers if possible.
 *
 * Pacemaker bans a node whose total score is below zero, even the last node, whereas Keepalived limits a
 * priority to at least 1. If weights or penalties could make a total negative, all scores of the group are
 * raised by the same multiple of 1000. A total of exactly 0 still runs (measured).
 */
export function computeNodeScores(group: MovingGroup) {
  const { bases, lowest, waiting, unreported } = computeBaseScores(group);
  const least = lowest + waiting + unreported;
  const offset = least < 0 ? Math.ceil(-least / 1000) * 1000 : 0;
  const highest = Math.max(...bases.map(({ base }) => base));
  return bases.map(({ node, instance, base }) => ({
    node,
    // A group that follows a promoted resource gets equal scores. Otherwise Pacemaker would move the database
    // to the VIP's preferred node.
    score: (group.following ? highest : base) + offset,
    /** Keepalived's priority on this node, or undefined if the node's file was not given. */
    priority: instance?.priority.value,
    /** This node's configuration of the group's first instance, whose priority determines the score. */
    instance,
  }));
}

/**
 * Computes the score of each node before any offset is added, the lowest score that weights can cause, and
 * the temporary penalties.
 */
export function computeBaseScores(group: MovingGroup) {
  const { effects, watched } = trackingOf(group.source);
  const members = membersOf(group.source);
  const known = group.nodes.map((node) => members.find((member) => member.node === node)?.configured);
  const [described] = known.flatMap((instance) => instance ?? []);
  const read = group.nodes.map((node, place) => {
    const instance = known[place];
    const given = instance ? instance.priority.value : described ? guessPeerPriority(described) : 100;
    // A peer without a file is assumed to track what the known node tracks.
    const { constant, lowest } = computeWeightRange(effects, instance ? node : (effects[0]?.node ?? node));
    const most = given === ownerPriority ? 0 : given + computeWeightRange(effects, node).highest;
    return { node, instance, given, base: given + constant, lowest: given + lowest, most };
  });
  const most = Math.max(...read.map((range) => range.most));
  // The address owner (priority 255) gets the highest score, even if weights could raise another node above
  // 255.
  const bases = read.map(({ node, instance, given, base }) => ({
    node,
    instance,
    base: given === ownerPriority ? Math.max(base, most + 1) : base,
  }));
  const lowest = Math.min(...read.map((range) => range.lowest));
  // The penalty is larger than any difference between two nodes, so a penalised node never takes the group
  // from another node.
  const loss = Math.max(most, ...bases.map(({ base }) => base)) - lowest + 1;
  const inThousands = Math.ceil(loss / 1000) * 1000;
  return {
    bases,
    lowest,
    /**
     * The penalty for a node that is waiting for preempt_delay, or 0 if no node waits. It is finite, so that
     * the node can still take over if no other node can. It is a multiple of 1000, so that the priority stays
     * recognisable in the score.
     */
    waiting: computePreemptDelays(group).length > 0 ? -inThousands : 0,
    /**
     * The penalty for a node whose checks have not reported yet, or 0 if the group has no checks. It is
     * rounded up to a multiple of 1000 if the scores are raised by that much anyway, so that it stays the
     * same when a priority changes.
     */
    unreported: watched.length > 0 ? -(lowest >= 0 && lowest < loss ? inThousands : loss) : 0,
  };
}

/**
 * Guesses the priority of a peer whose file was not given: one less than a known MASTER, or equal to a known
 * BACKUP. With this guess, a failed check still moves the group.
 */
function guessPeerPriority({ state, priority }: VrrpInstance): number {
  return state.value === 'MASTER' ? Math.max(0, priority.value - 1) : priority.value;
}
