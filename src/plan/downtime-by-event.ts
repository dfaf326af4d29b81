import { getMsPerTimeUnit } from '../text/time-units.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone, profileOf } from './contents.ts';
import { estimateTimeToDetectFailureOrRecovery, parseDurationMs } from './detection-time.ts';
import {
  type FailoverEventName,
  failoverEventNames,
  failoverEvents,
  type GroupFigures,
  type GroupTraits,
  type TimePair,
} from './failover-events.ts';
import {
  getKnetLinkTimeoutMs,
  getUnitPollDelayMs,
  keepalivedStartMs,
  linkPollIntervalMs,
  macChangeMs,
  memberTimes,
  plannedTakeoverMs,
  vipTakeoverMs,
} from './failover-time.ts';
import type { AgentProfile, AttributeRule, DowntimeBySetup, Plan, PlanInstance, Primitive } from './plan.ts';
import { findPromotionTime } from './promotion-time.ts';
import { listProtectionsFromSplitBrain } from './protection.ts';
import { primaryMoveRule } from './replication.ts';

/** The longest times that one event costs, before and after the migration. */
export interface EventDowntime {
  /** False if the event moves no VIP in this cluster, such as a failback with nopreempt. */
  readonly movesVips: boolean;
  /** The time in which a VIP does not answer, or in which the database that it follows takes no writes. */
  readonly keepalivedMs: number;
  readonly pacemakerMs: number;
  /** The time in which requests to the service fail. It includes the downtime of the VIP. */
  readonly keepalivedRequestsMs: number;
  readonly pacemakerRequestsMs: number;
}

/**
 * Estimates the downtime of the VIPs and of their services in each event. The figures include the wait for a watchdog
 * and the delay of a fencing device. They do not include the time that the device itself needs, nor the time that a
 * service itself needs to start. Returns undefined for a stored plan without estimates.
 * @param instances The groups to consider. By default, each figure is for the slowest of all groups.
 */
export function estimateDowntimeByEvent(
  plan: Plan,
  profile: AgentProfile = profileOf(plan),
  instances: readonly PlanInstance[] = plan.instances,
): Readonly<Record<FailoverEventName, EventDowntime>> | undefined {
  const { downtime } = plan.cluster;
  if (!downtime) return undefined;
  const figuresByGroup = new Map(downtime.groups?.map((figures) => [figures.group, figures]));
  const fencingDelayMs = findLongestFencingDelayMs(plan);
  const clonedServices = mapGroupsToClonedServices(plan);
  const servicesThatDelayMoves = new Set(listServicesThatDelayMoves(plan));
  const groups = instances.map((instance) => {
    const parts = listPartsOfGroup(plan, instance, clonedServices.get(instance.group) ?? []);
    const stored = figuresByGroup.get(instance.group) ?? downtime;
    return {
      traits: describeTraitsOfGroup(plan, instance, parts),
      figures: {
        ...estimateVipTimes(plan, stored, profile, fencingDelayMs, instance.group),
        ...estimateServiceTimes(plan, parts, profile, servicesThatDelayMoves),
      },
    };
  });
  const estimate = (name: FailoverEventName): EventDowntime => {
    const { movesGroup, estimateDowntime, estimateDelay, isOrderly, isRepair } = failoverEvents[name];
    const moved = groups.filter(({ traits }) => movesGroup(traits));
    const times = (moved.length > 0 ? moved : groups).map(({ figures }) => {
      const [down, delay] = [estimateDowntime(figures), estimateDelay?.(figures) ?? [0, 0]];
      // Nothing stops on a node that is lost.
      const servicesMs = figures.services.startMs + (isOrderly || isRepair ? figures.services.stopMs : 0);
      return { down, requests: [down[0] + delay[0], down[1] + delay[1] + servicesMs] as const };
    });
    const findLongest = (kind: 'down' | 'requests', system: 0 | 1): number =>
      times.reduce((longest, time) => Math.max(longest, time[kind][system]), 0);
    return {
      movesVips: moved.length > 0,
      keepalivedMs: findLongest('down', 0),
      pacemakerMs: findLongest('down', 1),
      keepalivedRequestsMs: findLongest('requests', 0),
      pacemakerRequestsMs: findLongest('requests', 1),
    };
  };
  const entries = failoverEventNames.map((name) => [name, estimate(name)]);
  return Object.fromEntries(entries) as Record<FailoverEventName, EventDowntime>;
}

/** Returns how long a VIP may be down during migrate.sh and rollback.sh. For most VIPs, both times are 0. */
export function estimateDowntimeOfScripts(
  { failoverMs }: PlanInstance,
  { leaves, byInterface }: PlanInstance['addresses'][number],
): { readonly migrate: number; readonly rollback: number } {
  const migrate = leaves === undefined ? 0 : macChangeMs;
  return { migrate, rollback: byInterface ? failoverMs + keepalivedStartMs : migrate };
}

/** True if Corosync has a further link, so that a node stays in the cluster when one of its interfaces fails. */
export function hasRedundantCorosyncLinks({ nodes }: Pick<Plan, 'nodes'>): boolean {
  return nodes.every(({ addresses }) => addresses.length > 1);
}

/** True if some node can lose the link of one VIP, and still be reached at another VIP. */
export function hasVipsOnSeveralInterfaces(plan: Plan): boolean {
  const { addresses } = getResourceLookupTables(plan);
  return plan.nodes.some(
    ({ name }) => new Set(addresses.flatMap(({ interfaces }) => interfaces[name] ?? [])).size > 1,
  );
}

/** Maps each resource group to the cloned services that it is colocated with, or that its checks test. */
export function mapGroupsToClonedServices(plan: Plan): ReadonlyMap<string, readonly Primitive[]> {
  const services = new Set(getResourceLookupTables(plan).services);
  const found = new Map<string, Primitive[]>();
  const ties = [
    ...plan.colocations.filter(({ score }) => score === 'INFINITY' || Number(score) > 0),
    ...(Array.isArray(plan.serviceChecks) ? plan.serviceChecks : []).flatMap(({ group, service }) =>
      service === undefined ? [] : { resource: group, with: `${service}-clone` },
    ),
  ];
  for (const { resource, with: other } of ties) {
    const needed = listPrimitivesInGroupOrClone(plan, other).filter((member) => services.has(member));
    found.set(resource, [...new Set([...(found.get(resource) ?? []), ...needed])]);
  }
  return found;
}

/**
 * Returns the services whose stop a planned move may have to wait for: those that move with the VIPs, and the clones
 * that are ordered among themselves, after a group, or before a group moves.
 */
export function listServicesThatDelayMoves(plan: Plan): Primitive[] {
  const { services, clones, byId } = getResourceLookupTables(plan);
  const awaited = new Set([
    ...plan.orders.flatMap(({ first, second, origin, secondAction }) =>
      origin.rule === 'service' && secondAction === undefined && byId.get(second)?.kind === 'clone'
        ? [first, second]
        : [],
    ),
    ...plan.colocations.map((one) => one.with),
  ]);
  return services.filter(({ id }) => clones.every((clone) => clone.of !== id || awaited.has(clone.id)));
}

type CheckRule = Exclude<AttributeRule, { kind: 'unreported' }>;

interface GroupParts {
  /** The rules about the interfaces of the VIPs, and about all other checks. */
  readonly linkRules: readonly CheckRule[];
  readonly checkRules: readonly CheckRule[];
  /** The services that move with the VIPs, and those that run on every node. */
  readonly ownServices: readonly Primitive[];
  readonly clonedServices: readonly Primitive[];
}

function listPartsOfGroup(
  plan: Plan,
  { group, addresses }: PlanInstance,
  clonedServices: readonly Primitive[],
): GroupParts {
  const { locations, setting, services } = getResourceLookupTables(plan);
  const interfaces = new Set(addresses.flatMap((address) => Object.values(address.interfaces)));
  const isAboutLinkOfVips = ({ attribute }: CheckRule): boolean =>
    (setting.get(attribute) ?? []).some(({ attributes }) => interfaces.has(attributes['interface'] ?? ''));
  const rules = (locations.get(group) ?? []).flatMap((rule) =>
    (rule.kind === 'rule' || rule.kind === 'score-attribute') && /^(?:track|ping)-/.test(rule.origin.rule)
      ? rule
      : [],
  );
  return {
    linkRules: rules.filter(isAboutLinkOfVips),
    checkRules: rules.filter((rule) => !isAboutLinkOfVips(rule)),
    ownServices: listPrimitivesInGroupOrClone(plan, group).filter((member) => services.includes(member)),
    clonedServices,
  };
}

function estimateVipTimes(
  plan: Plan,
  figures: DowntimeBySetup,
  profile: AgentProfile,
  fencingDelayMs: number,
  group: string,
): Omit<GroupFigures, 'services' | 'detection'> {
  const { keepalived, [profile]: pacemaker } = figures;
  const {
    orderlyMs = 0,
    afterFencingMs = 0,
    unreachableReplicaMs = 0,
  } = findPromotionTime(plan, group) ?? {};
  const moveMs = pacemaker.plannedMoveMs + orderlyMs;
  const deathMs = pacemaker.nodeFailureMs + fencingDelayMs + afterFencingMs;
  // While the agent detects the lost link, Corosync switches to its other link.
  const linkDetectionMs = Math.max(
    getKnetLinkTimeoutMs(plan.cluster.tokenMs, 2) + vipTakeoverMs,
    profile === 'standard' ? linkPollIntervalMs : 0,
  );
  const lostLinkMs = hasRedundantCorosyncLinks(plan)
    ? linkDetectionMs + moveMs + unreachableReplicaMs
    : deathMs;
  return { keepalived, moveMs, deathMs, lostLinkMs };
}

function estimateServiceTimes(
  plan: Plan,
  { checkRules, ownServices, clonedServices }: GroupParts,
  profile: AgentProfile,
  servicesThatDelayMoves: ReadonlySet<Primitive>,
): Pick<GroupFigures, 'services' | 'detection'> {
  const { setting } = getResourceLookupTables(plan);
  const findLongest = (pairs: readonly TimePair[]): TimePair => [
    Math.max(0, ...pairs.map(([keepalivedMs]) => keepalivedMs)),
    Math.max(0, ...pairs.map(([, pacemakerMs]) => pacemakerMs)),
  ];
  const estimateChecks = (hasWeight: boolean): TimePair =>
    findLongest(
      checkRules
        .filter((rule) => getWeightOfRule(rule).length > 0 === hasWeight)
        .flatMap(({ attribute }) => setting.get(attribute) ?? [])
        .map((check) => estimateDetectionOfCheck(check, profile)),
    );
  const sumOwnServices = (action: 'start' | 'stop'): number =>
    ownServices.reduce((sum, service) => sum + estimateActionMs(service, action), 0);
  const recoveries = [...ownServices, ...clonedServices].map((service): TimePair => {
    const [stopMs, startMs] = [estimateActionMs(service, 'stop'), estimateActionMs(service, 'start')];
    // A check moves the VIPs, but it may have to wait for one action of Pacemaker's restart.
    if (!servicesThatDelayMoves.has(service))
      return [0, findLongest([estimateChecks(false), estimateChecks(true)])[1] + Math.max(stopMs, startMs)];
    // Pacemaker stops a failed service and tries to start it. It then stops it again, and moves the VIPs.
    return [
      0,
      estimateTimeToDetectFailureOrRecovery(service)(true) + 2 * stopMs + startMs + plannedTakeoverMs,
    ];
  });
  return {
    services: { stopMs: sumOwnServices('stop'), startMs: sumOwnServices('start') },
    detection: {
      check: estimateChecks(false),
      weightedCheck: estimateChecks(true),
      service: findLongest(recoveries),
    },
  };
}

/** Keepalived polls only scripts. The kernel tells it about links, files and processes at once. */
function estimateDetectionOfCheck(check: Primitive, profile: AgentProfile): TimePair {
  if ('interface' in check.attributes)
    return [0, (profile === 'standard' ? linkPollIntervalMs : 0) + plannedTakeoverMs];
  const pollMs = estimateTimeToDetectFailureOrRecovery(check)(true);
  const isScript = 'command' in check.attributes || check.agent === 'ocf:pacemaker:ping';
  return [isScript ? pollMs : 0, pollMs + plannedTakeoverMs];
}

/** Returns the time until Pacemaker knows that a service has started or stopped, if the service itself needs none. */
function estimateActionMs({ agent, operations }: Primitive, action: 'start' | 'stop'): number {
  if (!agent.startsWith('systemd:')) return memberTimes.kp2pcmAgent[`${action}Ms`];
  const timeout = operations.find(({ name }) => name === action)?.options['timeout'] ?? '20s';
  return getUnitPollDelayMs(parseDurationMs(timeout)) + memberTimes.unit[`${action}Ms`];
}

function describeTraitsOfGroup(plan: Plan, instance: PlanInstance, parts: GroupParts): GroupTraits {
  const { group, nodes, preempts } = instance;
  const weights = parts.checkRules.flatMap(getWeightOfRule);
  const [best = 0, second = 0] = nodes.map(({ score }) => score).sort((a, b) => b - a);
  const isFollower = plan.followed?.some((followed) => followed.group === group) ?? false;
  const canMove = nodes.length > 1;
  const canPreempt = canMove && preempts && !isFollower;
  const { locations, setting } = getResourceLookupTables(plan);
  const doesWeightMovePrimary = (locations.get(group) ?? []).some(
    (rule) => rule.kind === 'rule' && rule.origin.rule === primaryMoveRule && setting.has(rule.attribute),
  );
  const hasCheck = weights.length < parts.checkRules.length;
  const outweighs = (scores: readonly number[]): boolean =>
    canPreempt && scores.reduce((sum, score) => sum + score, 0) > best - second;
  const hasEffectiveWeights = doesWeightMovePrimary || outweighs(weights);
  const scores = plan.colocations.flatMap(({ resource, score }) => (resource === group ? score : []));
  const followsClone =
    scores.some((score) => isFollower || score === 'INFINITY') || outweighs(scores.map(Number));
  return {
    canMove,
    failsBack: canPreempt && best > second,
    hasCheck,
    hasEffectiveWeights,
    needsService:
      parts.ownServices.length > 0 ||
      (parts.clonedServices.length > 0 && (hasCheck || hasEffectiveWeights || followsClone)),
    noticesLostLink: !hasRedundantCorosyncLinks(plan) || parts.linkRules.length > 0,
    isProtectedFromSplitBrain: listProtectionsFromSplitBrain(plan).length > 0,
  };
}

/** Returns by how much a rule can change a score, or nothing if the rule bans the node. A file can hold any weight. */
function getWeightOfRule(rule: CheckRule): number[] {
  if (rule.kind === 'score-attribute') return [Infinity];
  return rule.score === '-INFINITY' ? [] : [Math.abs(rule.score)];
}

/** Returns the downtime after a node failure as the table in MIGRATION.md has it, with fencing delay and promotion. */
export function estimateFailoverWithFencingDelayMs(plan: Plan): number {
  const promotionsMs = (plan.followed ?? []).map(
    ({ group }) => findPromotionTime(plan, group)?.afterFencingMs ?? 0,
  );
  return plan.cluster.failoverMs + findLongestFencingDelayMs(plan) + Math.max(0, ...promotionsMs);
}

/** Returns the longest time for which Pacemaker waits before it uses a fencing device. */
export function findLongestFencingDelayMs(plan: Plan): number {
  // pcmk_delay_base can also be a list with one delay for each node, such as "lb1:5s;lb2:0".
  const delays = getResourceLookupTables(plan).fenceDevices.flatMap(({ attributes }) =>
    [attributes['pcmk_delay_base'], attributes['pcmk_delay_max']].flatMap((text = '') => text.split(/[; ]/)),
  );
  const toMs = (delay = '') => {
    const [, count = '0', unit = ''] = /(?:^|:)(\d{1,9})(us|ms|m|h)?[a-z]*$/.exec(delay) ?? [];
    return Number(count) * getMsPerTimeUnit(unit);
  };
  // Pacemaker adds this delay if the lost node ran the primary.
  const forPrimary = plan.properties.find(({ name }) => name === 'priority-fencing-delay')?.value;
  return Math.max(0, ...delays.map(toMs)) + toMs(forPrimary);
}
