import {
  type ClusterEvent,
  type Conditions,
  computeEffectivePriority,
  type ElectionGroup,
  isInFaultState,
  listBasePriorityAndActiveTrackWeights,
  listTrackedObjects,
  markChecksFailedIfServiceIsStopped,
} from '../keepalived/election.ts';
import { listMasterNodes, type Masters, type Settled, settle } from '../keepalived/run-election.ts';
import { getResourceLookupTables } from '../plan/contents.ts';
import { estimateDowntimeByEvent } from '../plan/downtime-by-event.ts';
import { formatSeconds, plannedTakeoverMs } from '../plan/failover-time.ts';
import type { VerificationSubject } from '../plan/pacemaker-state.ts';
import {
  findResourceGroupForElection,
  listNodeAttributesSetByChecks,
  listNodesAllowedToRunClone,
  PlacementModel,
  type Scores,
  type WatchedAttribute,
} from '../plan/placement-model.ts';
import { type FailoverFault, formatFileAndLine, type Plan } from '../plan/plan.ts';
import { GroupHistory, listOnlineNodesThatHoldVips } from './compare.ts';
import { listReportedBehaviourDifferences } from './deviations.ts';
import { modelEventWithNetwork, type NetworkedState } from './network-model.ts';
import {
  describeNetworkEvent,
  describeWhyPartitionIsOut,
  isNetworkEvent,
  type Network,
  type NetworkEvent,
  type Partition,
  workingNetwork,
} from './partitions.ts';
import { describeEvent, describeVipMove, describeVipsAfterNetworkFailure } from './report.ts';
import { findFailoverEvent } from './simulated-events.ts';
import { electMastersOnBothSides } from './split-election.ts';

/**
 * Returns the mistakes in keepalived.conf that concern the check or interface that has just failed in the simulation.
 * Such a mistake can explain why the failure causes no failover. Returns an empty list for other kinds of events.
 */
function findRelatedConfigMistakes(
  event: ClusterEvent | undefined,
  { plan, elections }: VerificationSubject,
): readonly FailoverFault[] {
  if (event?.kind !== 'fails') return [];
  const { node, object } = event;
  const contenders = elections.flatMap((election) => election.contenders.filter((one) => one.node === node));
  const lines = contenders
    .flatMap(listTrackedObjects)
    .filter(({ kind, name }) => kind === object.kind && name === object.name)
    .flatMap(({ from }) => from.map(formatFileAndLine));
  return (plan.faults ?? []).filter(({ from }) =>
    from.some((place) => lines.includes(formatFileAndLine(place))),
  );
}

/**
 * Describes on which nodes Keepalived or Pacemaker runs a group of VIPs, and the priorities or scores that led to this.
 */
/** Stands in place of the score of a node. */
const nodeIsDown = 'is down';

interface VipPlacement {
  readonly nodes: readonly string[];
  /** For each node, either its score (`150 − 60 = 90`) or the reason why it cannot hold the VIPs (`is down`). */
  readonly scores: ReadonlyMap<string, string>;
  /** The result in words, for example `moves the VIPs to lb2 within 4.6 s: lb2 has 100, lb1 has 150 − 60 = 90`. */
  readonly sentence: string;
  /** True if one node has held the VIPs before, and still does. */
  readonly isKept: boolean;
}

export interface SimulatedGroup {
  /** The ID of the resource group. */
  readonly group: string;
  readonly keepalived: VipPlacement;
  readonly pacemaker: VipPlacement;
  /**
   * The reasons why Keepalived and Pacemaker choose different active nodes, such as `message KP304` or `the quorum
   * policy`. Only reasons that kp2pcm has told the user about are listed. Absent if both choose the same node.
   */
  readonly announcedBy?: readonly string[];
}

/** The state of the cluster after an event. */
export interface SimulatedStep {
  /** The event in words, such as `chk_web fails on lb1`. Absent for the initial state. */
  readonly event?: string;
  readonly conditions: Conditions;
  readonly network: Network;
  /** Sentences that say what the quorum device or fencing has decided in this step. */
  readonly reasons: readonly string[];
  readonly groups: readonly SimulatedGroup[];
  /**
   * The mistakes in keepalived.conf that concern the check that failed in this step. They can explain why no failover
   * followed. The list is empty if no check failed.
   */
  readonly faults: readonly FailoverFault[];
}

/**
 * Simulates how Keepalived and the planned Pacemaker cluster react to a sequence of events, such as node failures. At
 * the start, all nodes are up and all checks succeed. Nodes that have lost contact regain it with the next event.
 */
export function simulate(
  subject: VerificationSubject,
  events: readonly (ClusterEvent | NetworkEvent)[],
): SimulatedStep[] {
  const { plan, elections } = subject;
  const model = new PlacementModel(subject);
  const watched = listNodeAttributesSetByChecks(plan, elections);
  const groups = createInitialElectionStates(subject);
  const steps: SimulatedStep[] = [];
  let before: NetworkedState | undefined;
  for (const anyEvent of [undefined, ...events]) {
    const now =
      anyEvent && before
        ? modelEventWithNetwork(plan, model, before, anyEvent)
        : { ...model.start(), network: workingNetwork, partitions: [], reasons: [] };
    const event = anyEvent && !isNetworkEvent(anyEvent) ? anyEvent : undefined;
    const transition = { plan, watched, event, before, now };
    steps.push({
      ...(anyEvent && {
        event: isNetworkEvent(anyEvent) ? describeNetworkEvent(anyEvent, plan) : describeEvent(anyEvent),
      }),
      conditions: now.conditions,
      network: now.network,
      reasons: now.reasons,
      groups: groups.map((group) => simulateGroup(group, transition)),
      faults: findRelatedConfigMistakes(event, subject),
    });
    before = now;
  }
  return steps;
}

/** One step of the simulation. `event` is absent at the start, and if only the network has changed. */
interface Transition {
  readonly plan: Plan;
  readonly watched: readonly WatchedAttribute[];
  readonly event: ClusterEvent | undefined;
  readonly before: NetworkedState | undefined;
  readonly now: NetworkedState;
}

/** Runs Keepalived's election for one group, updates its state, and compares the result with Pacemaker's. */
function simulateGroup(
  group: ReturnType<typeof createInitialElectionStates>[number],
  { plan, watched, event, before, now }: Transition,
): SimulatedGroup {
  const { election, history } = group;
  const { id } = history.group;
  const { conditions, network, partitions } = now;
  const placement = now.placements.get(id);
  if (!placement) throw new Error(`the model has no group ${id}`);
  const applyStoppedServices = (previous?: Conditions) =>
    markChecksFailedIfServiceIsStopped(election, group.settled.stopped, conditions, previous);
  const atEvent = applyStoppedServices(before?.conditions);
  const possible = network.split
    ? [electMastersOnBothSides(election, atEvent, group.settled.masters, network.split)]
    : settle(election, atEvent, group.settled.masters, getElectionOptions(event));
  const nodesOf = (masters: Masters) => listMasterNodes(election, masters);
  const formerNodes = nodesOf(group.settled.masters);
  // A VRRP election can have several possible winners. Prefer the node that Pacemaker chose, so that no false
  // difference is shown.
  group.settled = possible.find(({ masters }) => nodesOf(masters).join() === placement.nodes.join()) ??
    possible[0] ?? { masters: [], withinMs: 0 };
  const masterNodes = nodesOf(group.settled.masters);
  const holders = listOnlineNodesThatHoldVips(placement, conditions);
  const agrees = masterNodes.join() === holders.join();
  const restriction = nameRestriction(now);
  if (history.isComparable && restriction === undefined) {
    const divergence = history.comparePlacementAfterEvent(conditions, placement, now.early?.get(id));
    if (divergence) group.differs = (divergence.announcedBy ?? []).map(({ code }) => `message ${code}`);
  }
  const isSplit = network.split !== undefined;
  const formerHolders = listFormerHolders(id, before);
  // A node does not wait if no other node runs the group.
  const waitMs = formerHolders.length > 0 ? findPreemptDelayMs(id, { plan, event, before }) : 0;
  return {
    group: id,
    keepalived: describeWhereVipsRun(
      formerNodes,
      masterNodes,
      describePriorities(election, applyStoppedServices()),
      {
        isSplit,
        reactionTime: event && describeKeepalivedReactionTime(event, group.settled.withinMs, watched),
      },
    ),
    pacemaker: describeWhereVipsRun(
      formerHolders,
      holders,
      new Map([...describeLocationScores(plan, now.scores.get(id)), ...describeNodesThatAreOut(partitions)]),
      { isSplit, reactionTime: event && describePacemakerReactionTime(event, plan, id, watched, waitMs) },
    ),
    ...(!agrees && { announcedBy: restriction === undefined ? (group.differs ?? []) : [restriction] }),
  };
}

/** Returns how long the node of an event waits before it takes a group back. It waits only after a start or a ban. */
function findPreemptDelayMs(
  group: string,
  { plan, event, before }: Pick<Transition, 'plan' | 'event' | 'before'>,
): number {
  if (!event) return 0;
  const wasBanned = before?.scores.get(group)?.get(event.node)?.includes(Number.NEGATIVE_INFINITY);
  if (event.kind !== 'returns' && !wasBanned) return 0;
  const agent = getResourceLookupTables(plan).primitives.find(
    (resource) =>
      resource.agent === 'ocf:kp2pcm:preempt-delay' &&
      listNodesAllowedToRunClone(resource, plan).includes(event.node) &&
      plan.constraints.some(
        (rule) =>
          rule.kind === 'rule' && rule.resource === group && rule.attribute === resource.attributes['name'],
      ),
  );
  return Number(agent?.attributes['delay'] ?? 0) * 1000;
}

function listFormerHolders(group: string, before: NetworkedState | undefined): readonly string[] {
  const placement = before?.placements.get(group);
  return before && placement ? listOnlineNodesThatHoldVips(placement, before.conditions) : [];
}

/** Names what keeps Pacemaker from following its scores alone. Returns undefined if nothing does. */
function nameRestriction({ network, partitions }: NetworkedState): string | undefined {
  if (network.split || network.unreachable.includes('fencing')) return '“Quorum and fencing” in the report';
  return partitions.every(({ quorate }) => quorate) ? undefined : 'the quorum policy';
}

function getElectionOptions(event: ClusterEvent | undefined) {
  return {
    saidGoodbye: event !== undefined && canMasterSendPriorityZeroAdvert(event),
    started: event?.kind === 'returns' ? [event.node] : [],
  };
}

/**
 * Returns the initial state of each VRRP instance or sync group. The simulation updates that state after each event.
 */
function createInitialElectionStates(subject: VerificationSubject) {
  return subject.elections.flatMap((election) => {
    const instance = findResourceGroupForElection(election, subject.plan);
    if (!instance) return [];
    const deviations = listReportedBehaviourDifferences(election, instance, subject);
    const history = new GroupHistory({ election, id: instance.group, deviations });
    const settled: Settled = { masters: [], withinMs: 0 };
    return { election, history, settled, differs: undefined as readonly string[] | undefined };
  });
}

/** True if the master can still send an advert with priority 0 when it resigns. Its peers then take over sooner. */
function canMasterSendPriorityZeroAdvert(event: ClusterEvent): boolean {
  return 'object' in event ? event.object.kind !== 'interface' : event.kind === 'leaves';
}

function describeWhereVipsRun(
  previousNodes: readonly string[],
  currentNodes: readonly string[],
  scoreTextsByNode: ReadonlyMap<string, string>,
  { isSplit, reactionTime = '' }: { readonly isSplit: boolean; readonly reactionTime: string | undefined },
): VipPlacement {
  const isSame = previousNodes.join() === currentNodes.join();
  // If the active node has died and no other node can take over, the VIPs are down immediately.
  const delayText = isSame
    ? ''
    : currentNodes.length === 0 && previousNodes.every((node) => scoreTextsByNode.get(node) === nodeIsDown)
      ? ' at once'
      : reactionTime;
  const sortedScores = [...scoreTextsByNode].sort(
    ([a], [b]) => Number(currentNodes.includes(b)) - Number(currentNodes.includes(a)),
  );
  const reasons = sortedScores.map(([node, score]) =>
    isScore(score) ? `${node} has ${score}` : `${node} ${score}`,
  );
  const describe = isSplit ? describeVipsAfterNetworkFailure : describeVipMove;
  return {
    nodes: currentNodes,
    scores: scoreTextsByNode,
    isKept: isSame && currentNodes.length === 1,
    sentence: `${describe(previousNodes, currentNodes)}${delayText}: ${reasons.join(', ')}`,
  };
}

/**
 * True if the text is a score, such as `150 − 60 = 90`. False if the text says why a node has no score, such as `is
 * down`.
 */
export function isScore(score: string): boolean {
  return /^-?\d/.test(score);
}

/**
 * Formats a priority and its weights as a sum, such as `150 − 60 = 90`. If Keepalived limits the result to its valid
 * range, the text shows the limit instead, such as `100 − 110, at least 1`.
 */
function formatSum(terms: readonly number[], total?: number): string {
  const [first = 0, ...others] = terms;
  const sum = terms.reduce((all, term) => all + term, 0);
  if (others.length === 0) return `${total ?? sum}`;
  const added = others.map((term) => (term < 0 ? ` − ${-term}` : ` + ${term}`));
  const limit =
    total === undefined || total === sum ? ` = ${sum}` : `, at ${total > sum ? 'least' : 'most'} ${total}`;
  return `${first}${added.join('')}${limit}`;
}

function describePriorities(election: ElectionGroup, conditions: Conditions): Map<string, string> {
  return new Map(
    election.contenders.map((contender) => {
      const { node, members } = contender;
      const [member] = members;
      if (conditions.away.has(node) || !member) return [node, nodeIsDown];
      if (isInFaultState(contender, conditions)) return [node, 'is in FAULT'];
      const total = computeEffectivePriority(election, contender, member, conditions);
      const sum = formatSum(listBasePriorityAndActiveTrackWeights(contender, member, conditions), total);
      return [node, member.preempts ? sum : `${sum} (nopreempt)`];
    }),
  );
}

function describeLocationScores({ nodes }: Plan, scores?: ReadonlyMap<string, Scores>): Map<string, string> {
  return new Map(
    nodes.map(({ name }) => {
      const terms = scores?.get(name);
      if (!terms) return [name, nodeIsDown];
      return [name, terms.includes(Number.NEGATIVE_INFINITY) ? 'cannot run the VIPs' : formatSum(terms)];
    }),
  );
}

function describeNodesThatAreOut(partitions: readonly Partition[]): (readonly [string, string])[] {
  return partitions.flatMap((partition) => {
    const why = describeWhyPartitionIsOut(partition);
    return why === undefined ? [] : partition.nodes.map((node) => [node, why] as const);
  });
}

function findAttributeChangedByEvent(event: ClusterEvent, watched: readonly WatchedAttribute[]) {
  if (!('object' in event)) return undefined;
  const { kind, name } = event.object;
  return watched.find(({ object }) => object?.kind === kind && object.name === name);
}

function getDetectionTimeMs(event: ClusterEvent, watched: readonly WatchedAttribute[]): number {
  return findAttributeChangedByEvent(event, watched)?.noticedWithinMs(event.kind !== 'recovers') ?? 0;
}

/**
 * Describes how long Keepalived needs to react to an event. Only track scripts add a polling delay, because Keepalived
 * is notified of other changes immediately.
 */
function describeKeepalivedReactionTime(
  event: ClusterEvent,
  settledMs: number,
  watched: readonly WatchedAttribute[],
): string {
  const isScript = 'object' in event && event.object.kind === 'script';
  const longestMs = settledMs + (isScript ? getDetectionTimeMs(event, watched) : 0);
  return longestMs === 0 ? ' at once' : ` within ${formatSeconds(longestMs)}`;
}

function describePacemakerReactionTime(
  event: ClusterEvent,
  plan: Plan,
  group: string,
  watched: readonly WatchedAttribute[],
  waitMs: number,
): string {
  if (event.kind === 'returns')
    return waitMs > 0
      ? ` after the preempt_delay of ${formatSeconds(waitMs)}`
      : ' when its checks have reported';
  if (findAttributeChangedByEvent(event, watched)?.isCounted)
    return event.kind === 'fails'
      ? ' if restarting the service does not help'
      : ' when it has started the service again';
  // Show Pacemaker's failover time as "in about N s", because it is only a typical value. Keepalived's time is an upper
  // limit, and is therefore shown as "within N s".
  const instances = plan.instances.filter((instance) => instance.group === group);
  const estimate = estimateDowntimeByEvent(plan, undefined, instances)?.[findFailoverEvent(event)];
  const usualMs =
    event.kind === 'dies'
      ? (estimate?.pacemakerMs ?? plan.cluster.failoverMs)
      : getDetectionTimeMs(event, watched) + Math.max(plannedTakeoverMs, estimate?.pacemakerMs ?? 0);
  return ` in about ${formatSeconds(usualMs + waitMs)}`;
}
