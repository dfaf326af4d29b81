// This file models what Corosync, the quorum device and fencing decide when the network fails. Pacemaker's scheduler
// only starts from their result: which nodes it still sees, and whether they have quorum.

import { getResourceLookupTables } from '../plan/contents.ts';
import type { PacemakerState, SchedulerOptions } from '../plan/pacemaker-state.ts';
import type { Plan } from '../plan/plan.ts';
import { getMsPerTimeUnit } from '../text/time-units.ts';

export type DeviceKind = 'quorum' | 'fencing';

/** Some nodes lose contact with the others, while clients still reach all of them. */
export interface Split {
  readonly kind: 'splits';
  readonly nodes: readonly string[];
  /** True if these nodes also lose contact with the quorum device. */
  readonly losesQuorumDevice?: boolean;
}

/** A failure or repair of the network between the nodes, or between all nodes and a device. */
export type NetworkEvent =
  | Split
  | { readonly kind: 'joins' }
  | { readonly kind: 'loses-device' | 'regains-device'; readonly device: DeviceKind };

/** What is wrong with the network. */
export interface Network {
  readonly split?: Split;
  readonly unreachable: readonly DeviceKind[];
}

export const workingNetwork: Network = { unreachable: [] };

export function isNetworkEvent(event: { readonly kind: string }): event is NetworkEvent {
  return ['splits', 'joins', 'loses-device', 'regains-device'].includes(event.kind);
}

/** Returns the state of the network after an event. A split lasts until the next event. */
export function applyNetworkEvent({ unreachable }: Network, event: NetworkEvent): Network {
  if (event.kind === 'splits') return { unreachable, split: event };
  if (event.kind === 'joins') return { unreachable };
  const others = unreachable.filter((device) => device !== event.device);
  return { unreachable: event.kind === 'loses-device' ? [...others, event.device] : others };
}

/** Lists the kinds of device that a cluster has. A watchdog is part of its node, so it cannot become unreachable. */
export function listDeviceKinds({ cluster }: Plan): DeviceKind[] {
  return [
    ...(cluster.quorumDevice ? ['quorum' as const] : []),
    ...(cluster.fencing === 'devices' ? ['fencing' as const] : []),
  ];
}

/** Describes an event, for example `the nodes lose contact`. */
export function describeNetworkEvent(event: NetworkEvent, { nodes }: Plan): string {
  if (event.kind === 'joins') return 'contact is restored';
  if (event.kind !== 'splits')
    return `the ${event.device} device is ${event.kind === 'loses-device' ? 'unreachable' : 'reachable again'}`;
  if (nodes.length === 2 && !event.losesQuorumDevice) return 'the nodes lose contact';
  const others = `the other node${nodes.length === 2 ? '' : 's'}`;
  const verb = event.nodes.length === 1 ? 'loses' : 'lose';
  return `${event.nodes.join(' and ')} ${verb} contact with ${others}${event.losesQuorumDevice ? ' and the quorum device' : ''}`;
}

/** Nodes that are up and in contact with each other. */
export interface Partition extends Required<SchedulerOptions> {
  readonly nodes: readonly string[];
  /** Says what switches these nodes off. Absent if they stay up. */
  readonly resetBy?: 'fencing' | 'watchdog';
}

export interface Partitions {
  readonly partitions: readonly Partition[];
  /** Sentences that say why one partition continues, and not another. */
  readonly reasons: readonly string[];
}

/**
 * Decides for each partition whether it has quorum, can fence, and stays up.
 * @param state The nodes that are down, and where the groups ran when the network failed.
 */
export function decidePartitions(plan: Plan, network: Network, state: PacemakerState): Partitions {
  const { fencing, quorumPolicy } = plan.cluster;
  const online = plan.nodes.map(({ name }) => name).filter((name) => !state.conditions.away.has(name));
  const isCutOff = (node: string) => network.split?.nodes.includes(node) ?? false;
  const sides = [online.filter(isCutOff), online.filter((node) => !isCutOff(node))].filter(
    (nodes) => nodes.length > 0,
  );
  const canReachDevice = (nodes: readonly string[]) =>
    !network.unreachable.includes('quorum') && !(network.split?.losesQuorumDevice && nodes.some(isCutOff));
  const vote = castVoteOfQuorumDevice(plan, sides.filter(canReachDevice), state);
  const canFence = !network.unreachable.includes('fencing');
  const continuing = sides.filter(
    (nodes) => quorumPolicy === 'ignore' || hasQuorum(plan, nodes, nodes === vote?.nodes),
  );
  const fences = fencing === 'devices' && canFence && sides.length > 1;
  const race = fences && continuing.length > 1 ? decideFencingRace(plan, continuing) : undefined;
  const survivor = fences ? (race?.nodes ?? continuing[0]) : undefined;
  const partitions = sides.map((nodes): Partition => {
    const quorate = continuing.includes(nodes);
    // sbd without a disk resets a node that has lost quorum, whatever the quorum policy says (sbd-pacemaker.c).
    if (plan.cluster.watchdog && !quorate) return { nodes, quorate, canFence, resetBy: 'watchdog' };
    return { nodes, quorate, canFence, ...(survivor && nodes !== survivor && { resetBy: 'fencing' }) };
  });
  const isBlocked =
    !canFence && continuing.length > 0 && (sides.length > 1 || online.length < plan.nodes.length);
  const blocked = isBlocked ? 'Pacemaker takes over nothing from a node that it cannot fence.' : undefined;
  const reasons = [sides.length > 1 ? vote?.reason : undefined, race?.reason, blocked];
  return { partitions, reasons: reasons.filter((reason) => reason !== undefined) };
}

/** True if some nodes have quorum (votequorum(5)). In a pair without a quorum device, one node is enough (two_node). */
function hasQuorum({ nodes: all, cluster }: Plan, nodes: readonly string[], hasDeviceVote: boolean): boolean {
  if (cluster.quorumDevice) return (nodes.length + Number(hasDeviceVote)) * 2 > all.length + 1;
  // For sbd, pcs turns on auto_tie_breaker. It gives quorum to the half that has the lowest node ID.
  const winsTie = cluster.watchdog !== undefined && nodes.some((node) => node === all[0]?.name);
  return all.length < 3 || nodes.length * 2 + Number(winsTie) > all.length;
}

interface Winner {
  readonly nodes: readonly string[];
  readonly reason: string;
}

/**
 * Chooses the side that gets the vote of the quorum device, as the algorithm ffsplit does (corosync-qdevice(8)). A side
 * needs at least half of the nodes. Between two halves the heuristics decide, and then the tie breaker.
 */
function castVoteOfQuorumDevice(
  { nodes: allNodes, cluster: { quorumDevice } }: Plan,
  sides: readonly (readonly string[])[],
  { placements }: PacemakerState,
): Winner | undefined {
  const [first, second] = sides.filter((nodes) => nodes.length * 2 >= allNodes.length);
  if (!quorumDevice || !first) return undefined;
  const voteFor = (nodes: readonly string[], why: string) => ({
    nodes,
    reason: `The quorum device votes for ${nodes.join(' and ')}${why}.`,
  });
  if (!second) return voteFor(first, '');
  const hasHeuristics = Object.keys(quorumDevice.heuristics).length > 0;
  const active = new Set(hasHeuristics ? [...placements.values()].flatMap(({ nodes }) => nodes) : []);
  const countActive = (nodes: readonly string[]) => nodes.filter((node) => active.has(node)).length;
  const lead = countActive(first) - countActive(second);
  if (lead !== 0) return voteFor(lead > 0 ? first : second, ', where the VIPs are');
  const { tieBreaker } = quorumDevice;
  const why = `, because ${active.size > 0 ? 'both sides hold VIPs and ' : ''}${tieBreaker} is the tie breaker`;
  return voteFor(first.includes(tieBreaker) ? first : second, why);
}

/** Chooses the side that survives if both sides fence each other. It is the side that is fenced with the longer delay. */
function decideFencingRace(plan: Plan, [first = [], second = []]: readonly (readonly string[])[]): Winner {
  const getDelayMs = (nodes: readonly string[]) =>
    Math.max(...nodes.map((node) => getFencingDelayMs(plan, node)));
  const lead = getDelayMs(first) - getDelayMs(second);
  const nodes = lead >= 0 ? first : second;
  const names = nodes.join(' and ');
  if (plan.properties.some(({ name }) => name === 'priority-fencing-delay'))
    return {
      nodes,
      reason: `Both sides try to fence each other, and the side with the primary wins. This result assumes that it is ${names}.`,
    };
  return {
    nodes,
    reason:
      lead === 0
        ? `Both sides try to fence each other, and either can win. This result assumes that ${names} wins.`
        : `Both sides try to fence each other. The fencing of ${names} is delayed, so that side wins.`,
  };
}

/** Returns the fixed time for which the devices of a node wait before they fence it. */
function getFencingDelayMs(plan: Plan, node: string): number {
  const delays = getResourceLookupTables(plan).fenceDevices.map(({ attributes }) => {
    const targets = (attributes['pcmk_host_list'] ?? attributes['pcmk_host_map'] ?? '').split(/[ ;]/);
    if (!targets.some((target) => target.split(':')[0] === node)) return 0;
    const [, count = '0', unit = ''] = /^(\d+)([a-z]*)$/.exec(attributes['pcmk_delay_base'] ?? '') ?? [];
    return Number(count) * getMsPerTimeUnit(unit);
  });
  return Math.max(0, ...delays);
}

/** Says why the nodes of a partition cannot take over VIPs, such as `has no quorum`. Undefined if they can. */
export function describeWhyPartitionIsOut({ resetBy, quorate }: Partition): string | undefined {
  if (resetBy === 'fencing') return 'is fenced';
  if (resetBy === 'watchdog') return 'has no quorum and is reset by its watchdog';
  return quorate ? undefined : 'has no quorum';
}

/** Returns the failures that a partition sees. To Corosync, a node that is out of contact looks like a dead one. */
export function listFailuresSeenByPartition({ nodes }: Partition, all: readonly Partition[]) {
  return all
    .flatMap((partition) => partition.nodes)
    .filter((node) => !nodes.includes(node))
    .map((node) => ({ kind: 'dies', node }) as const);
}

/** Returns the nodes of a partition that hold the VIPs of a group, given the state that its scheduler has reached. */
export function listHoldersInPartition(
  { nodes, resetBy }: Partition,
  { placements }: PacemakerState,
  group: string,
): string[] {
  return resetBy ? [] : (placements.get(group)?.nodes ?? []).filter((node) => nodes.includes(node));
}
