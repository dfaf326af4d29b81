import type { Span } from '../../grammar/source/diagnostic.ts';
import {
  after,
  areSetsEqual,
  buildKeyForTrackedObject,
  type ClusterEvent,
  type Conditions,
  computePriorityAdjustment,
  doesNotifyScriptStopTrackedService,
  type ElectionGroup,
  findHealthChecksWhoseServiceIsStopped,
  getTrackedObjectState,
  listStillFailingChecks,
  listTrackedObjects,
  type ObjectName,
  type TrackedObject,
  usualConditions,
} from '../keepalived/election.ts';
import { listServiceNamesOfResourceAgent } from '../keepalived/services/service-idioms.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone, servicesOf } from './contents.ts';
import { estimateTimeToDetectFailureOrRecovery, parseDurationMs } from './detection-time.ts';
import { attributePrefixes, toNodeAttributeName } from './element-ids.ts';
import type {
  Attributes,
  PacemakerState,
  Placement,
  Scheduler,
  SchedulerOptions,
  VerificationSubject,
} from './pacemaker-state.ts';
import type { Constraint, Group, Place, Plan, PlanBody, PlanInstance, Primitive } from './plan.ts';

/** A node attribute that stores the state of a check, such as a track script or a tracked interface. */
export interface WatchedAttribute {
  readonly attribute: string;
  /**
   * The script, interface, file, process or BFD session whose state the node attribute stores. Absent if the
   * attribute's value never changes.
   */
  readonly object?: ObjectName;
  /** The nodes on which this node attribute is set. */
  readonly nodes: readonly string[];
  /**
   * Converts the state of the check (1 for success, 0 for failure, or the number in a tracked file) to the value of the
   * node attribute.
   */
  readonly writes: (state: number) => string;
  /** True for the node attributes fail-count and last-failure, which Pacemaker itself sets when a resource fails. */
  readonly isCounted?: true;
  /**
   * Returns the maximum time, in milliseconds, that the resource agent needs to notice that its check has failed or
   * recovered.
   */
  readonly noticedWithinMs: (isFailure: boolean) => number;
}

/**
 * A function that converts the state of a check to the value that a resource agent stores in its node attribute. The
 * state is 1 for success, 0 for failure, or the number in a tracked file.
 */
type AttributeEncoder = (state: number, parameters: Primitive['attributes']) => string;

const toCheckFailedFlag = (checkResult: number): string => (checkResult === 0 ? '1' : '0');
const toCheckSucceededFlag: AttributeEncoder = (checkResult) => (checkResult === 0 ? '0' : '1');

const encodersByAgent: Readonly<Record<string, AttributeEncoder>> = {
  'ocf:kp2pcm:track': toCheckFailedFlag,
  'ocf:kp2pcm:track-script': toCheckFailedFlag,
  'ocf:kp2pcm:track-process': toCheckFailedFlag,
  'ocf:heartbeat:ethmonitor': toCheckSucceededFlag,
  'ocf:pacemaker:ping': toCheckSucceededFlag,
  // `verify` compares only stable states, in which every preempt_delay has expired.
  'ocf:kp2pcm:preempt-delay': () => '0',
  'ocf:kp2pcm:track-file': (value, { weight = '1', reverse = 'false' }) => {
    const file = { kind: 'file', weight: Number(weight), reverse: reverse === 'true' } as const;
    const adjustment = computePriorityAdjustment(file, value);
    return adjustment === 'fault' ? '-INFINITY' : `${adjustment}`;
  },
};

/**
 * Lists the node attributes that the resources of a migration plan set. Each attribute is paired with the Keepalived
 * check whose state it stores, such as a track script or a tracked interface.
 */
export function listNodeAttributesSetByChecks(
  plan: PlanBody,
  groups: readonly ElectionGroup[],
): WatchedAttribute[] {
  const objects = groups.flatMap(({ contenders }) => contenders.flatMap(listTrackedObjects));
  const { primitives, services } = getResourceLookupTables(plan);
  return primitives.flatMap((resource): WatchedAttribute | WatchedAttribute[] => {
    const { agent, attributes } = resource;
    if (services.includes(resource)) return listFailCountAttributes(resource, plan, objects);
    const attribute = attributes['name'];
    if (attribute === undefined) return [];
    const nodes = listNodesAllowedToRunClone(resource, plan);
    const noticedWithinMs = estimateTimeToDetectFailureOrRecovery(resource);
    const encode = encodersByAgent[agent];
    if (!encode) return [];
    const object = findKeepalivedCheckForResource(resource, objects);
    // The test of a unit can fail even if the script that it replaces would always succeed.
    const cannotFail =
      object && resource.origin.rule !== 'track-unit' && doesCheckAlwaysSucceed(object, objects);
    // Simulate these resources as always successful: the preemption delay, the test of LVS's health checker, and a
    // track script that cannot fail.
    if (agent === 'ocf:kp2pcm:preempt-delay' || resource.origin.rule === 'checker-check' || cannotFail)
      return { attribute, nodes, noticedWithinMs, writes: () => encode(1, attributes) };
    if (!object) return [];
    const result: WatchedAttribute = {
      attribute,
      object,
      nodes,
      noticedWithinMs,
      writes: (state) => encode(state, attributes),
    };
    return object.kind === 'script' && plan.keepalivedStops?.checks.includes(object.name)
      ? [result, { ...result, attribute: 'standby', writes: toCheckFailedFlag }]
      : result;
  });
}

/**
 * Caches, for each migration plan, the values of the node attributes when all checks succeed. Without the cache, the
 * migration report would recompute these values several times per resource group.
 */
const healthyAttributesCache = new WeakMap<Plan, ReadonlyMap<string, Attributes>>();

/** Returns the attributes of each node while every check succeeds and every tracked file contains 0. */
function computeAttributesOfHealthyNodes(plan: Plan): ReadonlyMap<string, Attributes> {
  const cached = healthyAttributesCache.get(plan);
  if (cached) return cached;
  const byNode = new Map(plan.nodes.map(({ name }) => [name, {} as Record<string, string>]));
  for (const resource of getResourceLookupTables(plan).primitives) {
    const { agent, attributes } = resource;
    const value = encodersByAgent[agent]?.(agent === 'ocf:kp2pcm:track-file' ? 0 : 1, attributes);
    if (value === undefined) continue;
    const nodes = listNodesAllowedToRunClone(resource, plan);
    for (const [node, nodeAttributes] of byNode)
      if (nodes.includes(node)) nodeAttributes[attributes['name'] ?? ''] = value;
  }
  healthyAttributesCache.set(plan, byNode);
  return byNode;
}

/** Returns the node attributes that change when a check fails, or when a tracked file contains 1. */
export function computeAttributesOfFailedCheck(plan: Plan, { agent, attributes }: Primitive): Attributes {
  const { name = '' } = attributes;
  const value = encodersByAgent[agent]?.(agent === 'ocf:kp2pcm:track-file' ? 1 : 0, attributes);
  const setsStandby = plan.keepalivedStops?.checks.some(
    (check) => toNodeAttributeName(attributePrefixes.script, check) === name,
  );
  return { ...(value !== undefined && { [name]: value }), ...(setsStandby && { standby: '1' }) };
}

/** Returns the score of a group on a node that is healthy, apart from the `changed` attributes. */
export function computeTotalScore(
  plan: Plan,
  id: string,
  name: string,
  isActive: boolean,
  changed: Attributes = {},
): number {
  const group = getResourceLookupTables(plan).byId.get(id);
  const healthy = computeAttributesOfHealthyNodes(plan).get(name) ?? {};
  // A copy would take too long for a plan with very many checks.
  const attributes: Attributes = Object.assign(Object.create(healthy), changed);
  return group?.kind === 'group'
    ? sumScores(computeGroupScores(plan, group, { name, attributes }, isActive))
    : 0;
}

/** A failure timestamp in the year 2100, so that no failure-timeout expires during a simulation. */
const neverExpires = '4102444800';

/**
 * Returns the two node attributes in which Pacemaker records a failed monitor of a service: fail-count and
 * last-failure.
 */
function listFailCountAttributes(
  service: Primitive,
  plan: PlanBody,
  trackedObjects: readonly TrackedObject[],
): WatchedAttribute[] {
  const object = findKeepalivedCheckForResource(service, trackedObjects);
  const interval = service.operations.find(({ name }) => name === 'monitor')?.options['interval'];
  if (!object || interval === undefined) return [];
  const operation = `${service.id}#monitor_${parseDurationMs(interval)}`;
  const nodes = listNodesAllowedToRunClone(service, plan);
  const commonFields = {
    object,
    nodes,
    isCounted: true,
    noticedWithinMs: estimateTimeToDetectFailureOrRecovery(service),
  } as const;
  // Simulate a failed service with a fail count of INFINITY. This skips the restarts that Pacemaker tries before the
  // migration-threshold is reached, because `verify` compares only the final state.
  const writes = (state: number) => (state === 0 ? 'INFINITY' : '0');
  return [
    { ...commonFields, attribute: `fail-count-${operation}`, writes },
    { ...commonFields, attribute: `last-failure-${operation}`, writes: () => neverExpires },
  ];
}

function findKeepalivedCheckForResource(
  { attributes, origin }: Primitive,
  objects: readonly TrackedObject[],
): ObjectName | undefined {
  const link = attributes['interface'];
  if (link !== undefined) return { kind: 'interface', name: link };
  // Find the Keepalived checks from which this resource was generated, by comparing positions in keepalived.conf.
  // Several checks can have the same position, because `~SEQ` repeats a line.
  const defined = objects.filter(
    ({ kind, from }) =>
      kind !== 'interface' &&
      from.some((span) => origin.from.some((place) => isSameSourcePosition(span, place))),
  );
  // Each of them has its own attribute, which begins with its name: `kp_check_web1` for the script `web1`. The mapping may
  // have appended a word or a number, so the longest name that fits is meant.
  const fitting = defined.filter(({ kind, name }) =>
    `${attributes['name']}_`.startsWith(`${toNodeAttributeName(attributePrefixes[kind], name)}_`),
  );
  return fitting.sort((one, other) => other.name.length - one.name.length)[0] ?? defined[0];
}

function doesCheckAlwaysSucceed({ kind, name }: ObjectName, objects: readonly TrackedObject[]): boolean {
  return objects.some(
    (object) => object.kind === kind && object.name === name && object.inPacemaker === 'success',
  );
}

function isSameSourcePosition(span: Span, place: Place): boolean {
  return span.file === place.file && span.line === place.line && span.column === place.column;
}

export function listNodesAllowedToRunClone({ id }: Primitive, plan: PlanBody): string[] {
  const locations = getResourceLookupTables(plan).locations.get(`${id}-clone`) ?? [];
  const banned = locations.filter(({ kind }) => kind === 'avoids').map(({ node }) => node);
  return plan.nodes.map(({ name }) => name).filter((name) => !banned.includes(name));
}

/** Returns the values of a node's attributes, given which checks currently fail. */
export function computeNodeAttributes(
  watched: readonly WatchedAttribute[],
  node: string,
  conditions: Conditions,
): Attributes {
  const { away, unusual } = conditions;
  return Object.fromEntries(
    watched
      .filter(({ nodes }) => nodes.includes(node))
      .map(({ attribute, object, writes, isCounted }) => [
        attribute,
        // A service such as haproxy may be stopped on purpose on a backup node. A track script for haproxy then fails,
        // but Pacemaker records no failure of the haproxy resource. So ignore deliberate stops when computing the node
        // attributes fail-count and last-failure.
        writes(object ? getTrackedObjectState(isCounted ? { away, unusual } : conditions, node, object) : 1),
      ])
      // Several checks can set the standby, and none of them ends that of another.
      .filter(([attribute, value]) => attribute !== 'standby' || value === '1'),
  );
}

/** Finds the resource group in the migration plan that replaces a VRRP instance or sync group. */
export function findResourceGroupForElection(
  { contenders }: ElectionGroup,
  { instances }: PlanBody,
): PlanInstance | undefined {
  const names = new Set(contenders.flatMap(({ members }) => members.map((member) => member.instance)));
  return instances.find((instance) => instance.instances.some((name) => names.has(name)));
}

type Placements = PacemakerState['placements'];

/**
 * The maximum number of times that the simulation recomputes where the resource groups run after one event. Without a
 * limit, groups that depend on each other's services could swap nodes forever.
 */
export const maxSettleRounds = 5;

/**
 * Simulates which Keepalived checks fail because a service is stopped. For example, if haproxy runs only on the node
 * with the VIPs, the haproxy check fails on all other nodes.
 */
export class RunningServices {
  private readonly elections: readonly { readonly election: ElectionGroup; readonly group: string }[];
  /**
   * The Keepalived checks of services that move together with the VIPs, listed per node. For example, if haproxy is in
   * the resource group, its track script fails on the backup nodes because haproxy is stopped there.
   */
  private readonly members: readonly {
    readonly node: string;
    readonly key: string;
    readonly group: string;
  }[];

  constructor({ plan, elections }: Pick<VerificationSubject, 'plan' | 'elections'>) {
    const services = new Set(servicesOf(plan));
    const units = getResourceLookupTables(plan).groups.flatMap(({ id: group }) =>
      listPrimitivesInGroupOrClone(plan, group)
        .filter((member) => services.has(member))
        .flatMap(({ agent }) => listServiceNamesOfResourceAgent(agent).map((unit) => ({ unit, group }))),
    );
    const groupOf = ({ asks, stopped, reverse }: TrackedObject) => {
      // Ignore checks with `reverse`, because the simulation would never become stable. For example, a reversed check
      // of haproxy penalises the node that runs haproxy. The resource group then moves away together with haproxy, and
      // the same happens on the next node.
      if (reverse) return undefined;
      const unit = stopped && !stopped.isGuess ? stopped.unit : asks;
      return units.find((groupService) => groupService.unit === unit)?.group;
    };
    this.members = elections.flatMap(({ contenders }) =>
      contenders.flatMap((contender) =>
        listTrackedObjects(contender).flatMap((object) => {
          const { node } = contender;
          const group = groupOf(object);
          return group === undefined ? [] : [{ node, key: buildKeyForTrackedObject(node, object), group }];
        }),
      ),
    );
    this.elections = elections.filter(doesNotifyScriptStopTrackedService).flatMap((election) => {
      const instance = findResourceGroupForElection(election, plan);
      return instance ? [{ election, group: instance.group }] : [];
    });
  }

  /**
   * Returns a new simulation state in which the checks of stopped services fail. For example, chk_haproxy fails on a
   * node where haproxy is stopped.
   * @param timing Pass 'at once' to simulate the moment right after an event, before slow checks have failed.
   */
  addCheckFailuresOfStoppedServices(
    conditions: Conditions,
    placements: Placements,
    timing?: 'at once',
  ): Conditions {
    if (this.elections.length + this.members.length === 0) return conditions;
    const runsOnNode = (group: string, node: string) => placements.get(group)?.nodes.includes(node) ?? false;
    let stopped = new Set(conditions.stopped);
    for (const { election, group } of this.elections) {
      const masters = election.contenders.flatMap(({ node }, index) =>
        runsOnNode(group, node) ? [index] : [],
      );
      stopped = new Set(
        findHealthChecksWhoseServiceIsStopped(election, { ...conditions, stopped }, masters, timing),
      );
    }
    for (const { node, key, group } of this.members) {
      if (runsOnNode(group, node)) stopped.delete(key);
      else stopped.add(key);
    }
    return { ...conditions, stopped };
  }

  /** Returns which nodes are down and which checks fail after an event. */
  applyEvent({ conditions: before, placements }: PacemakerState, event: ClusterEvent): Conditions {
    const now = after(before, event);
    return this.addCheckFailuresOfStoppedServices(
      { ...now, stopped: listStillFailingChecks(before.stopped, before, now) },
      placements,
      'at once',
    );
  }

  /**
   * Recomputes which checks fail after resource groups have moved, because the checked services move with their groups.
   * Returns undefined if no check result has changed.
   */
  updateChecksAfterServicesMove({ conditions, placements }: PacemakerState): Conditions | undefined {
    const now = this.addCheckFailuresOfStoppedServices(conditions, placements);
    return areSetsEqual(now.stopped, conditions.stopped) ? undefined : now;
  }
}

/**
 * The scores that Pacemaker adds up for a group on a node. If the sum is negative, the group cannot run on that node.
 */
export type Scores = readonly number[];

/** A simulated cluster state, together with the scores that decided where each resource group runs. */
export interface ModelledState extends PacemakerState {
  /**
   * The scores of each resource group on each node, indexed by group ID and then by node name. Nodes that are down are
   * left out.
   */
  readonly scores: ReadonlyMap<string, ReadonlyMap<string, Scores>>;
}

/**
 * A model of Pacemaker's scheduler that needs no Pacemaker. Each group runs on the node with the highest sum of scores,
 * and never on a node with a negative sum. Tests compare this model with crm_simulate.
 */
export class PlacementModel implements Scheduler {
  private readonly plan: Plan;
  private readonly groups: readonly Group[];
  private readonly watched: readonly WatchedAttribute[];
  private readonly running: RunningServices;
  /** The IDs of the VIP resources. */
  private readonly addresses: ReadonlySet<string>;

  /**
   * Creates a model of Pacemaker's scheduler for a migration plan.
   * @param tested The plan to simulate. Tests can pass a modified copy of the translated plan here.
   */
  constructor({ plan, elections }: VerificationSubject, tested: Plan = plan) {
    this.plan = tested;
    this.groups = getResourceLookupTables(tested).groups;
    this.watched = listNodeAttributesSetByChecks(plan, elections);
    this.running = new RunningServices({ plan, elections });
    this.addresses = new Set(getResourceLookupTables(tested).addresses.map(({ resource }) => resource));
  }

  start(): ModelledState {
    const early = this.chooseNodesForAllResourceGroups(usualConditions, new Map(), () => true);
    const conditions = this.running.addCheckFailuresOfStoppedServices(usualConditions, new Map(), 'at once');
    return {
      ...this.placeGroupsUntilStable(this.chooseNodesForAllResourceGroups(conditions, new Map())),
      early: early.placements,
    };
  }

  next(before: PacemakerState, event: ClusterEvent, options: SchedulerOptions): ModelledState {
    const conditions = this.running.applyEvent(before, event);
    const early =
      event.kind === 'returns' &&
      this.chooseNodesForAllResourceGroups(conditions, before.placements, (name) => name === event.node);
    const settled = this.placeGroupsUntilStable(
      this.chooseNodesForAllResourceGroups(conditions, (early || before).placements),
    );
    const state = { ...settled, ...(early && { early: early.placements }) };
    return this.restrictPlacements(state, before, options, event.kind === 'leaves' ? event.node : undefined);
  }

  /** Places the groups again although no node or check has changed, for example when quorum has returned. */
  placeAgain(before: PacemakerState, options: SchedulerOptions): ModelledState {
    const chosen = this.chooseNodesForAllResourceGroups(before.conditions, before.placements);
    return this.restrictPlacements(this.placeGroupsUntilStable(chosen), before, options);
  }

  /**
   * Chooses nodes for the resource groups repeatedly, until no group moves. One round is not always enough. For
   * example, haproxy moves to lb2 with its group, so the haproxy check now fails on lb1. That failure can move a second
   * group.
   */
  private placeGroupsUntilStable(state: ModelledState, roundsLeft = maxSettleRounds): ModelledState {
    const changed = roundsLeft > 0 && this.running.updateChecksAfterServicesMove(state);
    return changed
      ? this.placeGroupsUntilStable(
          this.chooseNodesForAllResourceGroups(changed, state.placements),
          roundsLeft - 1,
        )
      : state;
  }

  /**
   * Takes back the moves that Pacemaker cannot make without quorum, or without a fencing device that responds. Without
   * quorum, Pacemaker starts nothing, so no group moves to another node.
   * @param stoppedNode A node that has just been stopped cleanly, and so needs no fencing.
   */
  private restrictPlacements(
    state: ModelledState,
    before: PacemakerState,
    { quorate, canFence = true }: SchedulerOptions,
    stoppedNode?: string,
  ): ModelledState {
    if (quorate && canFence) return state;
    const { quorumPolicy, fencing } = this.plan.cluster;
    const placements = [...state.placements].map(([id, wanted]) => {
      const placement = before.placements.get(id) ?? nowhere;
      const isLost = placement.nodes.some((node) => state.conditions.away.has(node) && node !== stoppedNode);
      // A cluster without quorum cannot fence a node that has died either. So, if fencing is enabled, Pacemaker still
      // lists the dead node's resource groups as running there.
      if (isLost) return [id, fencing === 'none' ? nowhere : placement] as const;
      // Without quorum, resource groups on the surviving nodes keep running only with no-quorum-policy=freeze.
      return [id, quorate ? wanted : quorumPolicy === 'freeze' ? placement : nowhere] as const;
    });
    return { ...state, placements: new Map(placements) };
  }

  /**
   * Chooses a node for every resource group.
   * @param hasNoResultsYet Returns true for a node whose checks have no result yet.
   */
  private chooseNodesForAllResourceGroups(
    conditions: Conditions,
    before: Placements,
    hasNoResultsYet?: (node: string) => boolean,
  ): ModelledState {
    const nodes = this.plan.nodes
      .filter(({ name }) => !conditions.away.has(name))
      .map(({ name }) => {
        // Until a node's checks have a result, give the node only the attributes fail-count and last-failure. Pacemaker
        // itself maintains these two attributes, so they do not depend on a check.
        const availableAttributes = hasNoResultsYet?.(name)
          ? this.watched.filter(({ isCounted }) => isCounted)
          : this.watched;
        return { name, attributes: computeNodeAttributes(availableAttributes, name, conditions) };
      });
    const scores = new Map<string, ReadonlyMap<string, Scores>>();
    // Pacemaker places the groups in turn. Of nodes with equal scores, it takes the one with the fewest resources so far.
    const resourceCounts = new Map<string, number>();
    const countResources = (node: string): number => resourceCounts.get(node) ?? 0;
    const placements = this.groups.map((group) => {
      const [activeNode] = before.get(group.id)?.nodes ?? [];
      const scoresByNode = new Map(
        nodes.map((node) => [
          node.name,
          computeGroupScores(this.plan, group, node, node.name === activeNode),
        ]),
      );
      scores.set(group.id, scoresByNode);
      const places = nodes
        .map((node) => ({
          name: node.name,
          sum: sumScores(scoresByNode.get(node.name) ?? []),
          broken: group.members.findIndex((id) => hasResourceFailedOnNode(this.plan, id, node.attributes)),
        }))
        .filter(({ sum }) => sum >= 0)
        .sort((a, b) => countResources(a.name) - countResources(b.name));
      const placement = this.chooseNodeForResourceGroup(group, places, activeNode);
      for (const node of placement.nodes)
        resourceCounts.set(node, countResources(node) + group.members.length);
      return [group.id, placement] as const;
    });
    return { conditions, scores, placements: new Map(placements) };
  }

  /**
   * Chooses the node for a resource group. Nodes on which a member of the group has failed are used only if no other
   * node is left. The group then runs in part: only the members before the failed member start.
   */
  private chooseNodeForResourceGroup(
    { members }: Group,
    places: readonly Candidate[],
    activeNode: string | undefined,
  ): Placement {
    const healthyNodes = places.filter(({ broken }) => broken < 0);
    const [candidates, lacksService] =
      healthyNodes.length > 0 ? [healthyNodes, false] : [places, places.length > 0];
    const [chosen] = selectBestNodes(candidates, activeNode);
    const first = members.findIndex((id) => this.addresses.has(id));
    if (!chosen || (lacksService && chosen.broken < first)) return nowhere;
    return { nodes: [chosen.name], whole: true, lacksService };
  }
}

/**
 * Sorts the nodes by their score for a resource group while all checks succeed, best first. `activeNode` is the node
 * that currently runs the group.
 */
export function rankHealthyNodes(plan: Plan, { group: id, nodes }: PlanInstance, activeNode?: string) {
  const healthyAttributes = computeAttributesOfHealthyNodes(plan);
  const group = getResourceLookupTables(plan).byId.get(id);
  return nodes
    .map((member) => {
      const node = { name: member.node, attributes: healthyAttributes.get(member.node) ?? {} };
      const scores =
        group?.kind === 'group' ? computeGroupScores(plan, group, node, node.name === activeNode) : [];
      // Even a healthy node can have the score -INFINITY. For example, a track script with `weight 0 reverse` bans a
      // node while the script succeeds. Two banned nodes would have the same total score and could not be sorted by
      // priority. So leave infinite scores out of the total.
      return { ...member, name: node.name, sum: sumScores(scores.filter(Number.isFinite)) };
    })
    .sort((a, b) => b.sum - a.sum);
}

/** Returns the nodes that have the best score for a group while all nodes are healthy. */
export function findPreferredNodes(plan: Plan, instance: PlanInstance, activeNode?: string): string[] {
  return selectBestNodes(rankHealthyNodes(plan, instance, activeNode), activeNode).map(({ name }) => name);
}

/**
 * Returns the node with the best score for a resource group while all nodes are healthy. Returns undefined for a tie.
 */
export function findPreferredNode(
  plan: Plan,
  instance: PlanInstance,
  activeNode?: string,
): string | undefined {
  const [node, ...others] = findPreferredNodes(plan, instance, activeNode);
  return others.length === 0 ? node : undefined;
}

/**
 * Returns the nodes with the highest score for a resource group. If the node that runs the group is among them, only
 * that node is returned.
 */
function selectBestNodes<T extends Pick<Candidate, 'name' | 'sum'>>(
  candidates: readonly T[],
  activeNode: string | undefined,
): T[] {
  const highest = Math.max(...candidates.map(({ sum }) => sum));
  const best = candidates.filter(({ sum }) => sum === highest);
  const staying = best.find(({ name }) => name === activeNode);
  return staying ? [staying] : best;
}

function sumScores(scores: Scores): number {
  return scores.reduce((sum, score) => sum + score, 0);
}

function computeGroupScores(
  plan: Plan,
  { id, members, meta }: Group,
  { name, attributes }: Node,
  isActiveNode: boolean,
): Scores {
  if (attributes['standby'] === '1') return [Number.NEGATIVE_INFINITY];
  const ofConstraints = (getResourceLookupTables(plan).locations.get(id) ?? []).map((constraint) =>
    computeConstraintScore(name, attributes, constraint),
  );
  const ofClones = plan.colocations
    .filter(({ resource }) => resource === id)
    .map((colocation) => {
      const services = listPrimitivesInGroupOrClone(plan, colocation.with);
      const runs = !services.some((service) => hasResourceFailedOnNode(plan, service.id, attributes));
      if (colocation.score === 'INFINITY') return runs ? 0 : Number.NEGATIVE_INFINITY;
      return runs ? Number(colocation.score) : 0;
    });
  // Pacemaker adds the stickiness once for each member of the group.
  const stickiness = isActiveNode ? Number(meta['resource-stickiness'] ?? 0) * members.length : 0;
  // Sort the scores from high to low. The user then sees the base score first and the penalties last, as in `150 − 60`.
  return [...ofConstraints, ...ofClones, stickiness].filter((score) => score !== 0).sort((a, b) => b - a);
}

function hasResourceFailedOnNode(plan: Plan, id: string, attributes: Attributes): boolean {
  const service = getResourceLookupTables(plan).byId.get(id);
  return (
    service?.meta['migration-threshold'] !== '0' &&
    Object.entries(attributes).some(
      ([name, value]) => name.startsWith(`fail-count-${id}#`) && value === 'INFINITY',
    )
  );
}

interface Node {
  readonly name: string;
  readonly attributes: Attributes;
}

interface Candidate {
  readonly name: string;
  readonly sum: number;
  /** The index of the first group member that has failed on this node, or -1. */
  readonly broken: number;
}

const nowhere: Placement = { nodes: [], whole: true, lacksService: false };

function computeConstraintScore(node: string, attributes: Attributes, constraint: Constraint): number {
  if (constraint.kind === 'avoids') return constraint.node === node ? Number.NEGATIVE_INFINITY : 0;
  if (constraint.kind === 'prefers') return constraint.node === node ? constraint.score : 0;
  if (constraint.node !== undefined && constraint.node !== node) return 0;
  if (constraint.kind === 'unreported')
    return constraint.attributes.some((name) => attributes[name] === undefined) ? constraint.score : 0;
  const value = attributes[constraint.attribute];
  if (value === undefined) return 0;
  if (constraint.kind === 'score-attribute') return parseScore(value);
  const difference = Number(value.replace('INFINITY', 'Infinity')) - Number(constraint.value);
  const holds = { lt: difference < 0, eq: difference === 0, ne: difference !== 0, gte: difference >= 0 }[
    constraint.operation
  ];
  return holds ? parseScore(constraint.score) : 0;
}

function parseScore(score: string | number): number {
  return score === '-INFINITY' ? Number.NEGATIVE_INFINITY : Number(score);
}
