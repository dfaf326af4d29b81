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

/** Whether the group stays where it is when the preferred node returns, as far as one number for all nodes can express it. */
export function decideStickiness({ source }: MovingGroup): {
  readonly sticky: boolean;
  readonly exact: boolean;
} {
  const members = membersOf(source);
  const highest = Math.max(...members.map(({ configured }) => configured.priority.value));
  const able = membersThatPreempt(source);
  const candidates = able.length > 0 ? able : members;
  const holding = candidates.filter(({ configured }) => !configured.preempts.value);
  return {
    sticky: holding.some(({ configured }) => configured.priority.value === highest),
    exact: able.length === 0 || holding.length === 0 || holding.length === candidates.length,
  };
}

/** The members whose nodes take the group back at a start, and only then, where in Pacemaker it stays. */
export function findMembersPreemptingAtStart(group: MovingGroup): MemberOf<VrrpInstance>[] {
  // Of two equal nodes the addresses that they send from decide.
  const able = decideStickiness(group).sticky ? membersThatPreempt(group.source, 1) : [];
  // Up to 1.4 a nopreempt next to state MASTER applies only after the start.
  return able.filter(({ configured: { state, preempts } }) => state.value === 'MASTER' && !preempts.value);
}

/**
 * Only a node that can get a higher priority than another one ever preempts: without weights, neither the lowest nor equal ones do.
 *
 * @param more added to its priority
 */
function membersThatPreempt(source: FailoverGroup, more = 0): MemberOf<VrrpInstance>[] {
  const { effects } = trackingOf(source);
  const members = membersOf(source);
  const nodes = [...groupedBy(members, ({ node }) => node)].map(([node, own]) => {
    const { lowest, highest } = computeWeightRange(effects, node);
    const least = lowest + Math.min(...own.map(({ configured }) => configured.priority.value));
    return { node, highest, least };
  });
  const raises = new Map(nodes.map(({ node, highest }) => [node, highest]));
  return members.filter(({ node, configured }) => {
    const reached = configured.priority.value + (raises.get(node) ?? 0) + more;
    return nodes.some((other) => other.node !== node && reached > other.least);
  });
}

/**
 * Lines of nopreempt, by file and line, that change nothing: their nodes never get a higher priority than another one. Not
 * known where a peer has no file.
 */
export function findIneffectiveNopreemptLines({ groups, nodes }: FailoverCluster): ReadonlySet<string> {
  if (nodes.some(({ file }) => file === undefined)) return new Set();
  const linesOf = (members: readonly MemberOf<VrrpInstance>[]) =>
    members.flatMap(({ configured }) =>
      childrenNamed(configured.directive, 'nopreempt').map(({ directive }) => lineOf(directive.span)),
    );
  const needed = new Set(linesOf(groups.flatMap((group) => membersThatPreempt(group))));
  return new Set(linesOf(groups.flatMap(membersOf)).filter((line) => !needed.has(line)));
}

/**
 * How long each node of the group waits before it takes the group back, 0 for one that does not. Empty where no node waits, or
 * where the group never goes back by itself. The members of a sync group move together, so the longest of their delays applies.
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
 * Priorities as scores: the same numbers, so that the script reads like the source. Pacemaker forbids a node whose total is
 * below zero, even the last one, where Keepalived stops at 1: if negative weights, or the loss of a node that waits, could
 * lead there, all scores of the group are raised by the same number of thousands (measured: a total of exactly 0 still runs).
 */
export function computeNodeScores(group: MovingGroup) {
  const { bases, lowest, waiting, unreported } = computeBaseScores(group);
  const least = lowest + waiting + unreported;
  const offset = least < 0 ? Math.ceil(-least / 1000) * 1000 : 0;
  const highest = Math.max(...bases.map(({ base }) => base));
  return bases.map(({ node, instance, base }) => ({
    node,
    // Pacemaker counts them where it promotes what the group follows, which would move a database for an address.
    score: (group.following ? highest : base) + offset,
    /** Keepalived's priority there; undefined when no file tells it. */
    priority: instance?.priority.value,
    /** The configuration there of the group's first instance, whose priority decides. */
    instance,
  }));
}

/** The scores before they are raised, the least that weights can make of them, and what a node loses for a time. */
export function computeBaseScores(group: MovingGroup) {
  const { effects, watched } = trackingOf(group.source);
  const members = membersOf(group.source);
  const known = group.nodes.map((node) => members.find((member) => member.node === node)?.configured);
  const [described] = known.flatMap((instance) => instance ?? []);
  const read = group.nodes.map((node, place) => {
    const instance = known[place];
    const given = instance ? instance.priority.value : described ? assumedPriority(described) : 100;
    // A peer without a file is assumed to track what the known node tracks.
    const { constant, lowest } = computeWeightRange(effects, instance ? node : (effects[0]?.node ?? node));
    const most = given === ownerPriority ? 0 : given + computeWeightRange(effects, node).highest;
    return { node, instance, given, base: given + constant, lowest: given + lowest, most };
  });
  const most = Math.max(...read.map((range) => range.most));
  // The owner of the address has the highest score, even where weights could raise another's beyond 255.
  const bases = read.map(({ node, instance, given, base }) => ({
    node,
    instance,
    base: given === ownerPriority ? Math.max(base, most + 1) : base,
  }));
  const lowest = Math.min(...read.map((range) => range.lowest));
  // More than any difference between nodes, so that it takes the group from none.
  const loss = Math.max(most, ...bases.map(({ base }) => base)) - lowest + 1;
  const inThousands = Math.ceil(loss / 1000) * 1000;
  return {
    bases,
    lowest,
    /**
     * While a node waits before it takes the group back; 0 where none does. Not -INFINITY, so that it serves where no other
     * can, and whole thousands, so that the priorities can still be read.
     */
    waiting: computePreemptDelays(group).length > 0 ? -inThousands : 0,
    /**
     * Until its checks have reported; 0 where nothing is checked. Whole thousands where the scores are raised by as much anyway:
     * another priority does not change them.
     */
    unreported: watched.length > 0 ? -(lowest >= 0 && lowest < loss ? inThousands : loss) : 0,
  };
}

/** Peers without a file: one below a MASTER, the same as a BACKUP. So a failed check still moves the group. */
function assumedPriority({ state, priority }: VrrpInstance): number {
  return state.value === 'MASTER' ? Math.max(0, priority.value - 1) : priority.value;
}
