import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../grammar/source/grouped.ts';
import type { Release } from '../../grammar/source/release.ts';
import {
  after,
  type Conditions,
  type Contender,
  comparesAddresses,
  countedObjects,
  type ElectionGroup,
  type ElectionMember,
  masterDownMs,
  ownersGiveWay,
  settle,
  startsAsMaster,
  type TrackedKind,
  type TrackedObject,
  usualConditions,
  withAllServices,
  withTracked,
} from '../keepalived/election.ts';
import { ownerPriority } from '../keepalived/instances/vrrp-instance.ts';
import type {
  StoppedCheck,
  SyncGroup,
  TrackEntry,
  TrackLists,
  VrrpInstance,
} from '../keepalived/node-configuration.ts';
import { type Idiom, idiomOf } from '../keepalived/services/service-idioms.ts';
import type { BoundDirective } from '../keepalived/words/bound-directive.ts';
import { addressKey } from '../keepalived/words/ip-address.ts';
import type { FailoverCluster, FailoverGroup } from './failover-cluster.ts';
import { clusterFindings } from './findings.ts';
import { modelLinks } from './link-model.ts';

/** A block that entries may name. */
interface Definition {
  readonly name: string;
  readonly directive: BoundDirective;
  /** It can never be up: Keepalived uses only the name of the block. */
  readonly isNeverUp?: boolean;
  /** How it stops Keepalived. */
  readonly stop?: { readonly fails: boolean } | undefined;
  readonly idiom?: Idiom | undefined;
}

/** The blocks that define what one node's entries name, by their names. */
type Definitions = Readonly<Record<TrackedKind, ReadonlyMap<string, readonly Definition[]>>>;

const byName = (definitions: readonly Definition[]) => groupedBy(definitions, ({ name }) => name);

/** The elections that a cluster holds: one for each failover group, in their order. */
export function electionGroups({ groups, configurations }: FailoverCluster): ElectionGroup[] {
  // A check has one name on all nodes, and one agent will run it: the lines that define it belong together.
  const script = byName(
    configurations.flatMap(({ scripts, actingScripts = [] }) =>
      scripts.map((defined) => {
        const call = actingScripts.find(({ check }) => check === defined.name)?.call;
        return { ...defined, stop: call?.verb === 'stop' ? call : undefined, idiom: idiomOf(defined) };
      }),
    ),
  );
  const nodes = configurations.map((configuration) => ({
    node: configuration.node,
    release: configuration.release,
    stoppedChecks: configuration.stoppedChecks ?? [],
    // An instance belongs to the first sync group that names it.
    syncGroups: new Map(
      [...configuration.syncGroups]
        .reverse()
        .flatMap((group) => group.members.map((member) => [member, group] as const)),
    ),
    definitions: {
      script,
      file: byName(configuration.trackFiles),
      process: byName(
        configuration.trackProcesses.map((defined) => ({ ...defined, idiom: idiomOf(defined) })),
      ),
      bfd: byName(
        configuration.bfdInstances.map((bfdInstance) => ({
          ...bfdInstance,
          isNeverUp: !bfdInstance.session,
        })),
      ),
      interface: new Map(),
    },
  }));
  return groups.map((group) => ({
    name: group.name,
    contenders: nodes.flatMap((node) => contendersOf(group, node)),
  }));
}

/** What one node's configuration has for the elections. */
interface ElectingNode {
  readonly node: string;
  readonly release: Release;
  readonly syncGroups: ReadonlyMap<string, SyncGroup>;
  readonly definitions: Definitions;
  readonly stoppedChecks: readonly StoppedCheck[];
}

/** On one node: each sync group with its members, then the instances in none. */
function contendersOf(group: FailoverGroup, electing: ElectingNode): Contender[] {
  const { node, syncGroups, definitions } = electing;
  const own = group.instances.flatMap(({ name, members }) =>
    members
      .filter((member) => member.node === node)
      .map(({ configured }) => ({ instance: name, configured, syncGroup: syncGroups.get(configured.name) })),
  );
  const members = (some: typeof own) =>
    some.map(({ instance, configured }) => memberOf(instance, configured, electing));
  const tied = groupedBy(own, ({ syncGroup }) => syncGroup);
  const contenders: Contender[] = [
    ...[...tied].flatMap(([syncGroup, some]) => {
      if (!syncGroup) return [];
      const { countsMemberWeights, directive } = syncGroup;
      const tracked = entriesOf(syncGroup, definitions);
      const from = [directive.directive.span];
      const entries = { tracked, countsMemberWeights: countsMemberWeights.value, from };
      return { node, members: members(some), syncGroup: entries };
    }),
    ...(tied.get(undefined) ?? []).map((instance) => ({ node, members: members([instance]) })),
  ];
  return contenders.map((contender) => withStopped(contender, electing.stoppedChecks));
}

/** Marks the checks whose service notify scripts stop, those of the contender first. */
function withStopped(contender: Contender, stoppedChecks: readonly StoppedCheck[]): Contender {
  if (stoppedChecks.length === 0) return contender;
  const { members, syncGroup } = contender;
  const blocks = new Set([...members, ...(syncGroup ? [syncGroup] : [])].map(({ from: [block] }) => block));
  const longestMs = Math.min(...members.map((member) => masterDownMs(member, member.priority)));
  const takesAtStart = members.some((member) => member.takesAtStart);
  const mark = (object: TrackedObject): TrackedObject => {
    const found = stoppedChecks.filter(({ kind, name }) => kind === object.kind && name === object.name);
    const isOwn = ({ owner }: StoppedCheck) => blocks.has(owner.directive.span);
    const check = found.find(isOwn) ?? found[0];
    // With reverse the service should not run.
    if (!check || object.reverse || (object.weight === 0 && check.stop.startsInFault)) return object;
    const { unit, state, from, at } = check.stop;
    const isNoticedFirst = !takesAtStart && check.failsAfterMs < longestMs;
    const by = [from.directive.span, ...(at ? [at] : [])];
    return {
      ...object,
      stopped: { unit, state, isOwn: isOwn(check), isGuess: check.asks === 'perhaps', isNoticedFirst, by },
    };
  };
  return {
    ...contender,
    members: members.map((member) => ({ ...member, tracked: member.tracked.map(mark) })),
    ...(syncGroup && { syncGroup: { ...syncGroup, tracked: syncGroup.tracked.map(mark) } }),
  };
}

function memberOf(
  instance: string,
  vrrp: VrrpInstance,
  { release, definitions }: ElectingNode,
): ElectionMember {
  const { priority, preempts, sourceAddress, virtualRouterId, advertIntervalMs } = vrrp;
  const settings = [priority, preempts, virtualRouterId, advertIntervalMs, vrrp.version];
  const lines = [vrrp.directive, ...[...settings, ...vrrp.addresses].map(({ from }) => from)];
  const { tracked: watched, untracked } = modelLinks(vrrp, release);
  // An interface that is monitored anyway stays a hard condition, whatever weight an entry gives it; an entry that names the
  // instance's own is there up to 1.4 only, where both are used.
  const isWatched = ({ kind, name }: TrackedObject) =>
    kind === 'interface' && name !== vrrp.interface.value && watched.some((other) => other.name === name);
  const entries = entriesOf(vrrp, definitions).filter((entry) => !isWatched(entry));
  return {
    instance,
    priority: priority.value,
    preempts: preempts.value,
    ...(startsAsMaster(vrrp, release) && { takesAtStart: true }),
    ...(priority.value === ownerPriority && ownersGiveWay(release) && { givesWayToOwner: true }),
    preemptDelayMs: vrrp.preemptDelayMs.value,
    version: vrrp.version.value,
    advertIntervalMs: advertIntervalMs.value,
    downTimerAdverts: vrrp.downTimerAdverts.value,
    virtualRouterId: virtualRouterId.value,
    advertised: (comparesAddresses(release) ? vrrp.addresses : [])
      .filter(({ excluded }) => !excluded)
      .map(({ address }) => addressKey(address))
      .sort(),
    ...(sourceAddress.value && { sourceAddress: sourceAddress.value.value }),
    tracked: [...watched, ...entries],
    ...(untracked.length > 0 && { untrackedLinks: untracked }),
    from: lines.flatMap((line) => line?.directive.span ?? []),
  };
}

/** The track_* entries of an instance or a sync group, each with what defines it. */
function entriesOf(source: TrackLists, definitions: Definitions): TrackedObject[] {
  const lists: Readonly<Record<TrackedKind, readonly TrackEntry[]>> = {
    script: source.trackScripts,
    interface: source.trackInterfaces,
    file: source.trackFiles,
    process: source.trackProcesses,
    bfd: source.trackBfds,
  };
  return (Object.keys(lists) as TrackedKind[]).flatMap((kind) =>
    lists[kind].map(({ name, weight, reverse, from }): TrackedObject => {
      const defined = definitions[kind].get(name) ?? [];
      const [{ idiom = undefined } = {}] = defined;
      const stop = defined.find((definition) => definition.stop)?.stop;
      return {
        kind,
        name,
        ...(stop
          ? { weight: 0, reverse: false, inPacemaker: stop.fails ? weight : 'success' }
          : { weight, reverse }),
        // More than the name in the entry is a weight of its own.
        ...(from.directive.words.length > 1 && { ownWeight: true }),
        ...(defined.some(({ isNeverUp }) => isNeverUp) && { isNeverUp: true }),
        ...(idiom?.kind === 'service' && { asks: idiom.unit }),
        from: [from, ...defined.map(({ directive }) => directive)].map(({ directive }) => directive.span),
      };
    }),
  );
}

/** With more weights on a node all their combinations are too many to try, and one of them surely moves something. */
const triedWeights = 7;

/** Weights go from -253 to 253. */
const highestWeight = 253;

/**
 * Weighted checks whose failure never moves the addresses away from a node, whatever else fails there.
 *
 * @param inPacemaker an election with the differences that the translation reports: what moves something there is
 * reported with them
 */
export function checksThatMoveNothing(
  { nodes }: FailoverCluster,
  elections: readonly ElectionGroup[],
  inPacemaker: (group: ElectionGroup) => ElectionGroup,
): Diagnostic[] {
  // The priority of a peer without a file is unknown.
  if (nodes.length < 2 || nodes.some(({ file }) => file === undefined)) return [];
  // Another message is about checks that move nothing since they fail on all other nodes.
  return elections.flatMap((group) =>
    idleIn(withAllServices(group), () => withAllServices(inPacemaker(group))),
  );
}

function idleIn(group: ElectionGroup, inPacemaker: () => ElectionGroup): Diagnostic[] {
  const counted = group.contenders.map(weightsOf);
  // The number in a file may be anything, and a reverse weight may raise the others.
  if (counted.flat().some(({ kind, reverse }) => kind === 'file' || reverse)) return [];
  if (counted.every((objects) => objects.length === 0)) return [];
  const holders = settle(group, usualConditions, []).map(({ masters }) => masters);
  const [first] = holders.flat();
  if (first === undefined || holders.some((masters) => masters.length !== 1)) return [];
  const isIdleIn = (election: ElectionGroup) => (object: TrackedObject) =>
    holders.flat().every((index) => !moves(election, index, object));
  const idleObjects = counted[first]?.filter(isIdleIn(group)) ?? [];
  if (idleObjects.length === 0) return [];
  return idleObjects.filter(isIdleIn(inPacemaker())).map((object) => idle(group, first, object));
}

const isSame = (one: TrackedObject, other: TrackedObject) =>
  one.kind === other.kind && one.name === other.name;

/** Each object once, however many members of a sync group track it; those of an address owner too, which have no effect. */
function weightsOf(contender: Contender): TrackedObject[] {
  const members = contender.members.map((member) => ({
    ...member,
    priority: Math.min(member.priority, ownerPriority - 1),
  }));
  const all = members.flatMap((member) => countedObjects({ ...contender, members }, member));
  return all.filter(
    (object, index) =>
      object.weight !== 0 && !object.isNeverUp && all.findIndex((other) => isSame(object, other)) === index,
  );
}

/** Whether the object makes the difference in any combination of failures on the node that has the addresses. */
function moves(group: ElectionGroup, index: number, object: TrackedObject): boolean {
  const contender = group.contenders[index];
  if (!contender) return false;
  const others = weightsOf(contender).filter((other) => !isSame(object, other));
  if (others.length >= triedWeights) return true;
  const fail = (conditions: Conditions, failed: TrackedObject) =>
    after(conditions, { kind: 'fails', node: contender.node, object: failed });
  const leaves = (conditions: Conditions) => leavesHolder(group, index, conditions);
  let combinations: readonly Conditions[] = [usualConditions];
  for (const other of others)
    combinations = combinations.flatMap((conditions) => [conditions, fail(conditions, other)]);
  return combinations.some((conditions) => !leaves(conditions) && leaves(fail(conditions, object)));
}

const keywords = {
  script: 'vrrp_script',
  interface: 'the interface',
  process: 'vrrp_track_process',
  file: 'track_file',
  bfd: 'bfd_instance',
} as const;

function leavesHolder(group: ElectionGroup, index: number, conditions: Conditions): boolean {
  return settle(group, conditions, [index]).some(({ masters }) => !masters.includes(index));
}

function idle(group: ElectionGroup, index: number, object: TrackedObject): Diagnostic {
  const { name, kind, from } = object;
  const node = group.contenders[index]?.node;
  const enough = enoughWeight(group, index, object);
  return report(clusterFindings.checkMovesNothing, {
    summary: `${keywords[kind]} ${name} never moves ${group.name} away from ${node}`,
    detail: `The VIPs stay on that node when the check fails: ${reasonOf(group, index, object)}.`,
    at: from[0],
    help: `to cause a failover, give the check ${enough}weight 0; with weight 0, a node releases the VIPs while the check fails`,
  });
}

function reasonOf({ contenders }: ElectionGroup, index: number, object: TrackedObject): string {
  const isOwners = contenders[index]?.members.some(
    ({ priority, tracked }) =>
      priority === ownerPriority && tracked.some((candidate) => isSame(candidate, object)),
  );
  if (isOwners) return 'Keepalived ignores weights on a node with priority 255';
  const others = contenders.filter((_, place) => place !== index);
  return others.every(({ members }) => members.some(({ preempts }) => !preempts))
    ? 'because of nopreempt, no other node takes over, even with a higher priority'
    : `with weight ${object.weight}, no other node gets a higher priority`;
}

/** The weights with which the failure would move the addresses, of the same sign if there are any; empty where none would. */
function enoughWeight(group: ElectionGroup, index: number, object: TrackedObject): string {
  const node = group.contenders[index]?.node ?? '';
  const failed = after(usualConditions, { kind: 'fails', node, object });
  const isEnough = (weight: number) => {
    // The definition gives the weight to all nodes that track the object.
    const changed = withTracked(group, (tracked) =>
      tracked.map((candidate) => (isSame(candidate, object) ? { ...candidate, weight } : candidate)),
    );
    return !leavesHolder(changed, index, usualConditions) && leavesHolder(changed, index, failed);
  };
  const sign = [Math.sign(object.weight), -1].find((direction) => isEnough(direction * highestWeight));
  if (sign === undefined) return '';
  let [tooLittle, enough] = [0, highestWeight];
  while (enough - tooLittle > 1) {
    const middle = Math.floor((tooLittle + enough) / 2);
    if (isEnough(sign * middle)) enough = middle;
    else tooLittle = middle;
  }
  return `a weight ${sign < 0 ? 'below' : 'above'} ${sign * tooLittle || 0}, or `;
}
