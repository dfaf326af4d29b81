import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';
import {
  configuredIn,
  type FailoverCluster,
  type FailoverGroup,
  type MemberOf,
  membersOf,
} from '../../cluster/failover-cluster.ts';
import { ownerPriority } from '../../keepalived/instances/vrrp-instance.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import { childrenNamed } from '../../keepalived/words/bound-directive.ts';
import { locationId } from '../../plan/element-ids.ts';
import { type Constraint, lineOf } from '../../plan/plan.ts';
import type { MovingGroup } from '../addresses/moving-group.ts';
import { fatesOf, onlyOn, originOf, type RuleFate } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule } from '../rule.ts';
import { adjustmentOn, type TrackEffect, trackingOf } from '../tracking/tracking.ts';

/** Whether the group stays where it is when the preferred node returns, as far as one number for all nodes can express it. */
export function stays({ source }: MovingGroup): { readonly sticky: boolean; readonly exact: boolean } {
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
export function takingAtStart(group: MovingGroup): MemberOf<VrrpInstance>[] {
  // Of two equal nodes the addresses that they send from decide.
  const able = stays(group).sticky ? membersThatPreempt(group.source, 1) : [];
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
    const { lowest, highest } = adjustmentOn(effects, node);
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
export function idleNopreempt({ groups, nodes }: FailoverCluster): ReadonlySet<string> {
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
export function waitsOf(group: MovingGroup) {
  if (stays(group).sticky) return [];
  const members = membersOf(group.source);
  const waits = group.nodes.map((node) => {
    const own = members.filter((member) => member.node === node);
    // A peer without a file is assumed to wait as the others do.
    const delays = (own.length > 0 ? own : members).map(({ configured }) => configured.preemptDelayMs.value);
    return { node, delayS: Math.ceil(Math.max(0, ...delays) / 1000) };
  });
  return waits.some(({ delayS }) => delayS > 0) ? waits : [];
}

type NodeScore = ReturnType<typeof scoresOf>[number];

/**
 * Priorities as scores: the same numbers, so that the script reads like the source. Pacemaker forbids a node whose total is
 * below zero, even the last one, where Keepalived stops at 1: if negative weights, or the loss of a node that waits, could
 * lead there, all scores of the group are raised by the same number of thousands (measured: a total of exactly 0 still runs).
 */
export function scoresOf(group: MovingGroup) {
  const { bases, lowest, waiting, unreported } = basesOf(group);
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
export function basesOf(group: MovingGroup) {
  const { effects, watched } = trackingOf(group.source);
  const members = membersOf(group.source);
  const known = group.nodes.map((node) => members.find((member) => member.node === node)?.configured);
  const [described] = known.flatMap((instance) => instance ?? []);
  const read = group.nodes.map((node, place) => {
    const instance = known[place];
    const given = instance ? instance.priority.value : described ? assumedPriority(described) : 100;
    // A peer without a file is assumed to track what the known node tracks.
    const { constant, lowest } = adjustmentOn(effects, instance ? node : (effects[0]?.node ?? node));
    const most = given === ownerPriority ? 0 : given + adjustmentOn(effects, node).highest;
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
    waiting: waitsOf(group).length > 0 ? -inThousands : 0,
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

const name = 'priority';

export const priority: Rule = {
  name,
  sentence: 'a priority becomes a location score of the group on that node; other nodes are excluded',
  apply({ cluster, groups }) {
    return groups.map((group) => {
      const scores = scoresOf(group);
      const lines = configuredIn(group.source).map(({ directive }) => directive);
      const preferences = scores.map((entry): Constraint => {
        const { node, score, instance } = entry;
        const from = [instance?.priority.from ?? lines[0]];
        const fidelity = group.following ? 'equivalent' : instance ? 'exact' : 'approximate';
        return {
          kind: 'prefers',
          id: locationId(group.id, node, score),
          resource: group.id,
          node,
          score,
          origin: originOf(name, fidelity, whyOf(group, entry), from),
        };
      });
      const why = 'does not configure it: without this rule it would take over when the others fail';
      const bans = onlyOn(group.id, group.nodes, cluster, (node) =>
        originOf(name, 'exact', `${node} ${why}`, lines),
      );
      const differing = differingPriorities(group);
      const clamps = clampLost(group);
      return {
        constraints: [...preferences, ...bans],
        fates: priorityFates(group, scores, differing.length > 0, clamps.length > 0),
        diagnostics: [...differing, ...clamps],
      };
    });
  },
};

function whyOf({ id, following }: MovingGroup, { priority: given, score, instance }: NodeScore): string {
  if (following) return `the same on all nodes, since ${id} follows a resource`;
  if (!instance) return 'a peer without a file: the score follows from the state of the known node';
  if (given === score) return instance.priority.from ? `priority ${given}` : `priority ${given}, the default`;
  if (given === ownerPriority)
    return 'priority 255 owns the address: above all other scores, weights included';
  return score < Number(given)
    ? `priority ${given}, minus the weights of BFD sessions that are never up`
    : `priority ${given}, raised so that no score can fall below zero`;
}

function priorityFates(
  { id, source, following }: MovingGroup,
  scores: readonly NodeScore[],
  differ: boolean,
  clamps: boolean,
): RuleFate[] {
  return membersOf(source).flatMap(({ node, configured }) => {
    const entry = scores.find((candidate) => candidate.node === node);
    const { from, value } = configured.priority;
    if (following) {
      const reason = `The addresses of ${id} are where ${following.follows.value} is promoted, whatever the priority.`;
      return fatesOf([from], 'equivalent', reason);
    }
    if (differ && entry?.instance !== configured) {
      const reason = `The group moves as one and follows the priority of ${entry?.instance?.name}, its first instance.`;
      return fatesOf([from], 'approximate', reason, samePriority);
    }
    const owner =
      value === ownerPriority
        ? ' Priority 255 means that the node owns the address; in Pacemaker it only has the highest score.'
        : '';
    const reason = `Location score ${entry?.score} of ${id} on ${node}.${owner}`;
    if (!clamps) return fatesOf([from], entry?.score === entry?.priority ? 'exact' : 'equivalent', reason);
    const wayOut = `Nothing needs doing if the higher score may decide. For equal nodes, as in Keepalived: ${withinEnds(trackingOf(source).effects)}, and translate again.`;
    return fatesOf([from], 'approximate', `${reason} ${clampReason}`, wayOut);
  });
}

const samePriority =
  'Nothing needs doing if the group may follow that one. Otherwise give all instances of the sync group the same priority on a node, and translate again.';

const clampExample =
  'Example: the active node reaches this limit, then the other node does, too. Keepalived keeps the addresses where they are; Pacemaker moves them to the node with the higher score.';

const clampReason = `With weights it can leave the range 1 to 254. Keepalived stops there, so that nodes become equal; scores do not stop. ${clampExample}`;

/** Members of a sync group whose priority on some node differs from the first member's. */
function differingPriorities(group: MovingGroup): Diagnostic[] {
  const [anchor, ...others] = group.source.instances;
  return others.flatMap(({ name: instance, members }) => {
    const differing = members.find(({ node, configured }) => {
      const first = anchor?.members.find((member) => member.node === node);
      return first && first.configured.priority.value !== configured.priority.value;
    });
    if (!differing) return [];
    const { priority: given, directive } = differing.configured;
    return report(pacemakerFindings.prioritiesDifferInSyncGroup, {
      summary: `on ${differing.node}, ${instance} has another priority than ${anchor?.name} in the same sync group`,
      detail: `The group ${group.id} moves as one, and follows the priority of ${anchor?.name}.`,
      at: (given.from ?? directive).directive.span,
      help: 'give all members of a sync group the same priority on a node',
    });
  });
}

/** Keepalived stops at 1 and 254; two nodes that both could get beyond the same end would be equal there. */
function clampLost({ nodes, source }: MovingGroup): Diagnostic[] {
  const { effects } = trackingOf(source);
  const adjustments = new Map(nodes.map((node) => [node, adjustmentOn(effects, node)]));
  const ranges = membersOf(source).flatMap(({ node, configured: { priority: base, directive } }) => {
    const { lowest = 0, highest = 0 } = adjustments.get(node) ?? {};
    const at = (base.from ?? directive).directive.span;
    return base.value < ownerPriority
      ? [{ at, below: 1 - base.value - lowest, above: base.value + highest - 254 }]
      : [];
  });
  // One node beyond an end, and another that can reach it.
  const meeting = (['below', 'above'] as const)
    .map((end) => ranges.flatMap(({ at, [end]: beyond }) => (beyond >= 0 ? [{ at, beyond }] : [])))
    .find((there) => there.length > 1 && there.some(({ beyond }) => beyond > 0));
  if (!meeting) return [];
  return [
    report(pacemakerFindings.clampLost, {
      summary: `weights can take ${source.name} below 1 or above 254 on more than one node`,
      detail: `Keepalived stops there, so that the nodes become equal and none takes over from the other. Scores do not stop, so that the node with the higher one takes over. ${clampExample}`,
      at: meeting[0]?.at,
      help: withinEnds(effects),
    }),
  ];
}

function withinEnds(effects: readonly TrackEffect[]): string {
  return effects.some(({ kind, weight }) => kind === 'file' && weight !== 0)
    ? 'write only values into tracked files with which the sums stay between 1 and 254'
    : 'choose priorities and weights whose sums stay between 1 and 254';
}
