import type { Span } from '../../grammar/source/diagnostic.ts';
import { isAtLeast, type Release } from '../../grammar/source/release.ts';
import { ownerPriority } from './instances/vrrp-instance.ts';
import type { VrrpInstance } from './node-configuration.ts';

/** What names a tracked object on its node. */
export type ObjectName = Pick<TrackedObject, 'kind' | 'name'>;

/** An object on its node. */
export function objectKey(node: string, { kind, name }: ObjectName): string {
  return `${node} ${kind} ${name}`;
}

/** The state of everything that an election depends on, except which node is master. */
export interface Conditions {
  /** Nodes that are down, or whose Keepalived is. */
  readonly away: ReadonlySet<string>;
  /**
   * What differs from normal operation: the value of a file, normally 0; 0 for any other object that fails.
   */
  readonly unusual: ReadonlyMap<string, number>;
  /** Checks of services that notify scripts have stopped, by node, kind and name: they fail. */
  readonly stopped?: ReadonlySet<string>;
}

/** All nodes up, every check successful, every file 0. */
export const usualConditions: Conditions = { away: new Set(), unusual: new Map() };

/** Something that happens to a cluster. `leaves` is a clean stop, `dies` an unexpected failure. */
export type ClusterEvent =
  | { readonly kind: 'dies' | 'leaves' | 'returns'; readonly node: string }
  | { readonly kind: 'fails' | 'recovers'; readonly node: string; readonly object: ObjectName }
  | { readonly kind: 'writes'; readonly node: string; readonly object: ObjectName; readonly value: number };

/** The state of an object: a file's value; for others 1 is success, 0 failure. */
export function stateOf({ unusual, stopped }: Conditions, node: string, object: ObjectName): number {
  const key = objectKey(node, object);
  return stopped?.has(key) ? 0 : (unusual.get(key) ?? (object.kind === 'file' ? 0 : 1));
}

export function after(conditions: Conditions, event: ClusterEvent): Conditions {
  const away = new Set(conditions.away);
  const unusual = new Map(conditions.unusual);
  if ('object' in event) {
    const key = objectKey(event.node, event.object);
    const value = event.kind === 'writes' ? event.value : 0;
    if (event.kind === 'recovers' || (event.kind === 'writes' && value === 0)) unusual.delete(key);
    else unusual.set(key, value);
  } else if (event.kind === 'returns') away.delete(event.node);
  else away.add(event.node);
  return { away, unusual };
}

/** Whether an event changes anything: a failed node does not fail again. */
export function happens({ away, unusual }: Conditions, event: ClusterEvent): boolean {
  if (!('object' in event)) return (event.kind === 'returns') === away.has(event.node);
  const key = objectKey(event.node, event.object);
  if (event.kind === 'writes') return (unusual.get(key) ?? 0) !== event.value;
  return (event.kind === 'fails') !== unusual.has(key);
}

export type TrackedKind = 'script' | 'interface' | 'process' | 'file' | 'bfd';

/** An entry of a track_* block, or an interface that Keepalived monitors by default. */
export interface TrackedObject {
  readonly kind: TrackedKind;
  readonly name: string;
  /** 0 is a hard condition: a failure means FAULT. */
  readonly weight: number;
  readonly reverse: boolean;
  /** The entry gives its own weight, which decides what a sync group makes of a file. */
  readonly ownWeight?: boolean;
  /** Always down: a BFD session that Keepalived does not open. */
  readonly isNeverUp?: boolean;
  /**
   * The check stops Keepalived, which gives the addresses up as with weight 0. Pacemaker sees only its result: a failure
   * with this weight, or always a success.
   */
  readonly inPacemaker?: number | 'success';
  /** The service for which it asks, and for nothing else. */
  readonly asks?: string;
  /** Notify scripts stop the service for which it asks on a node without the addresses. */
  readonly stopped?: StoppedService;
  /** The entry and the definition. */
  readonly from: readonly Span[];
}

/** A service that runs only with addresses. */
export interface StoppedService {
  readonly unit: string;
  /** The first state in which a notify script stops it. */
  readonly state: 'backup' | 'fault' | 'stop';
  /** Whether the scripts are those of the same contender; else it runs with the addresses of another one. */
  readonly isOwn: boolean;
  /** The check has its name, but may ask for something else. */
  readonly isGuess: boolean;
  /** The check fails before a node that has just started can become master. */
  readonly isNoticedFirst: boolean;
  /** The notify script, and the line in its file that stops the service. */
  readonly by: readonly Span[];
}

/** An instance as one node runs it, as far as the election goes. */
export interface ElectionMember {
  /** Its name in the cluster, which the nodes share. */
  readonly instance: string;
  /** 255: the address owner. */
  readonly priority: number;
  /** False if nopreempt is in effect. */
  readonly preempts: boolean;
  /** It is master when Keepalived starts, even if another node is; then their adverts decide. */
  readonly takesAtStart?: boolean;
  /** As address owner and master it gives way to the first advert of another owner. */
  readonly givesWayToOwner?: boolean;
  readonly preemptDelayMs: number;
  readonly version: 2 | 3;
  readonly advertIntervalMs: number;
  readonly downTimerAdverts: number;
  readonly virtualRouterId: number;
  /** Addresses in its adverts, in one notation, sorted; empty if the release accepts adverts with others. */
  readonly advertised: readonly string[];
  /** Primary address that it sends from, where the configuration tells it. */
  readonly sourceAddress?: bigint;
  readonly tracked: readonly TrackedObject[];
  /** Interfaces that the instance uses, but tracks only if `tracked` or its sync group has an entry for them. */
  readonly untrackedLinks?: readonly string[];
  /** Its block's first line, then the lines that decide. */
  readonly from: readonly Span[];
}

/** What changes state as one on a node: an instance by itself, or the members of a sync group. */
export interface Contender {
  readonly node: string;
  readonly members: readonly ElectionMember[];
  /** Absent for an instance in no sync group. */
  readonly syncGroup?: {
    readonly tracked: readonly TrackedObject[];
    /** sync_group_tracking_weight */
    readonly countsMemberWeights: boolean;
    readonly from: readonly Span[];
  };
}

/** All contenders that meet in an election, directly or through a sync group. */
export interface ElectionGroup {
  readonly name: string;
  readonly contenders: readonly Contender[];
  /** False leaves priorities as the weights make them. Keepalived keeps them between 1 and 254. */
  readonly clamps?: false;
}

/** The election with other tracked objects, of members and of sync groups. */
export function withTracked(
  group: ElectionGroup,
  change: (tracked: readonly TrackedObject[]) => readonly TrackedObject[],
): ElectionGroup {
  const contenders = group.contenders.map(({ syncGroup, members, ...contender }) => ({
    ...contender,
    members: members.map((member) => ({ ...member, tracked: change(member.tracked) })),
    ...(syncGroup && { syncGroup: { ...syncGroup, tracked: change(syncGroup.tracked) } }),
  }));
  return { ...group, contenders };
}

const isOwner = ({ priority }: ElectionMember): boolean => priority === ownerPriority;

/**
 * The objects that affect a member, with their effective weights. An owner drops weighted entries. A member of a sync
 * group does too unless the group counts its members' weights; only a file with its type's default weight becomes a hard
 * condition, an interface keeps its weight (Keepalived says that it ignores it, and does not), and so does a process
 * (measured with 2.2.7).
 * Entries of the group hold for every member, hard if one of them is an owner.
 */
export function countedObjects(contender: Contender, member: ElectionMember): readonly TrackedObject[] {
  const { syncGroup, members } = contender;
  const weightsCount = !syncGroup || syncGroup.countsMemberWeights;
  const own = member.tracked.flatMap((object): TrackedObject[] => {
    if (object.weight === 0) return [object];
    if (isOwner(member)) return [];
    if (weightsCount || object.kind === 'interface' || object.kind === 'process') return [object];
    return object.kind === 'file' && !object.ownWeight ? [{ ...object, weight: 0 }] : [];
  });
  const hard = members.some(isOwner);
  const shared = (syncGroup?.tracked ?? []).map((object) => (hard ? { ...object, weight: 0 } : object));
  // An object that member and group both track is used once.
  const isKnown = ({ kind, name }: TrackedObject) =>
    own.some((object) => object.kind === kind && object.name === name);
  return [...own, ...shared.filter((object) => !isKnown(object))];
}

/** What one object does to a member: a change of its priority, or FAULT. */
export function adjustmentOf(
  { kind, weight, reverse }: Pick<TrackedObject, 'kind' | 'weight' | 'reverse'>,
  state: number,
): number | 'fault' {
  const sign = reverse ? -1 : 1;
  if (kind === 'file') {
    if (weight === 0) return (state !== 0) === reverse ? 0 : 'fault';
    const adjustment = Math.max(-254, Math.min(253, state * weight * sign));
    return adjustment <= -254 ? 'fault' : adjustment + 0;
  }
  const up = state !== 0;
  if (weight === 0) return up === reverse ? 'fault' : 0;
  return weight > 0 === up ? weight * sign : 0;
}

function adjustments(contender: Contender, member: ElectionMember, conditions: Conditions) {
  return countedObjects(contender, member).map((object) =>
    adjustmentOf(object, object.isNeverUp ? 0 : stateOf(conditions, contender.node, object)),
  );
}

/** Whether the contender is in FAULT: one member in FAULT puts its whole sync group there. */
export function isInFault(contender: Contender, conditions: Conditions): boolean {
  return contender.members.some((member) => adjustments(contender, member, conditions).includes('fault'));
}

/** The member's priority, and what its objects add to it and take from it now. */
export function priorityTerms(
  contender: Contender,
  member: ElectionMember,
  conditions: Conditions,
): readonly number[] {
  const terms = isOwner(member) ? [] : adjustments(contender, member, conditions);
  return [member.priority, ...terms.flatMap((term) => (term === 'fault' || term === 0 ? [] : term))];
}

/** What the member's adverts carry: its priority with all adjustments, never below 1 or, by weights, above 254. */
export function effectivePriority(
  { clamps }: Pick<ElectionGroup, 'clamps'>,
  contender: Contender,
  member: ElectionMember,
  conditions: Conditions,
): number {
  if (isOwner(member)) return ownerPriority;
  const total = priorityTerms(contender, member, conditions).reduce((sum, term) => sum + term, 0);
  return clamps === false ? total : Math.max(1, Math.min(254, total));
}

/** Whether a node drops adverts with other addresses than its own: from 2.3.3 on it only reports them (vrrp_check_packet). */
export function comparesAddresses(release: Release): boolean {
  return !isAtLeast(release, '2.3.3');
}

/** Whether an instance is master as soon as Keepalived runs, even if another node is: from 2.0.0 on only an address owner. */
export function startsAsMaster(
  { state, priority }: Pick<VrrpInstance, 'state' | 'priority'>,
  release: Release,
): boolean {
  return state.value === 'MASTER' && (priority.value === ownerPriority || !isAtLeast(release, '2.0.0'));
}

/**
 * Whether an address owner that is master gives way to the first advert of another one: it lowers its own priority (run with
 * 2.2.7). In the releases before and after these the higher source address decides, as for any equal priorities
 * (vrrp_state_master_rx).
 */
export function ownersGiveWay(release: Release): boolean {
  return isAtLeast(release, '2.0.0') && !isAtLeast(release, '2.3.3');
}

/** A check whose service the contender's own notify scripts stop. */
type OwnCheck = TrackedObject & Required<Pick<TrackedObject, 'stopped'>>;

/** What the instances of a node and their sync group track. */
export function trackedBy({ members, syncGroup }: Contender): readonly TrackedObject[] {
  return [...members.flatMap(({ tracked }) => tracked), ...(syncGroup?.tracked ?? [])];
}

/** Without those that may ask for something else. */
function ownChecks(contender: Contender): OwnCheck[] {
  return trackedBy(contender).filter(
    (object): object is OwnCheck => object.stopped?.isOwn === true && !object.stopped.isGuess,
  );
}

/** The election as if every service ran on every node. */
export function withAllServices(group: ElectionGroup): ElectionGroup {
  return withTracked(group, (tracked) => tracked.map(({ stopped: _, ...object }) => object));
}

/** Whether notify scripts of the group stop a service for which its checks ask. */
export function stopsServices({ contenders }: ElectionGroup): boolean {
  return contenders.some((contender) => ownChecks(contender).length > 0);
}

/**
 * The checks that fail since notify scripts have stopped their service. A master has started it. In BACKUP and FAULT nothing
 * starts what has been stopped there: a node in FAULT does not leave it.
 *
 * @param when at once: only those that fail before a backup becomes master
 */
export function stoppedServices(
  group: ElectionGroup,
  conditions: Conditions,
  masters: readonly number[],
  when?: 'at once',
): ReadonlySet<string> {
  const stopped = new Set(conditions.stopped);
  for (const [index, contender] of group.contenders.entries()) {
    const isFaulty = isInFault(contender, conditions);
    for (const object of ownChecks(contender)) {
      const { state, isNoticedFirst } = object.stopped;
      const key = objectKey(contender.node, object);
      if (masters.includes(index)) stopped.delete(key);
      else if ((state === 'backup' && (isNoticedFirst || !when)) || (state === 'fault' && isFaulty))
        stopped.add(key);
    }
  }
  return stopped;
}

export function isSame(
  one: ReadonlySet<string> = new Set(),
  other: ReadonlySet<string> = new Set(),
): boolean {
  return one.size === other.size && [...one].every((key) => other.has(key));
}

/** Those that still do not run: somebody starts a service whose check succeeds again, and a node that returns starts its own. */
export function stillStopped(
  stopped: ReadonlySet<string> = new Set(),
  before: Conditions,
  now: Conditions,
): ReadonlySet<string> {
  return new Set(
    [...stopped].filter((key) => {
      const [node = ''] = key.split(' ', 1);
      const isStarted = before.unusual.has(key) && !now.unusual.has(key);
      return !isStarted && !(before.away.has(node) && !now.away.has(node));
    }),
  );
}

/**
 * The conditions of a group after an event: what its own notify scripts have stopped, and what those of other groups have.
 *
 * @param own what they had stopped before
 */
export function conditionsFor(
  { contenders }: ElectionGroup,
  own: ReadonlySet<string> | undefined,
  now: Conditions,
  before: Conditions = now,
): Conditions {
  if (!now.stopped && !own) return now;
  const others = contenders.flatMap((contender) =>
    trackedBy(contender).flatMap((object) =>
      object.stopped?.isOwn === false ? objectKey(contender.node, object) : [],
    ),
  );
  const ofOthers = others.filter((key) => now.stopped?.has(key));
  return { ...now, stopped: new Set([...stillStopped(own, before, now), ...ofOthers]) };
}

/** What a node's timers depend on. */
type Timers = Pick<ElectionMember, 'version' | 'advertIntervalMs' | 'downTimerAdverts'>;

/** How much longer a lower priority waits: (256 − priority)/256 seconds (VRRP 2) or advert intervals (VRRP 3). */
export function skewMs(
  { version, advertIntervalMs }: Pick<Timers, 'version' | 'advertIntervalMs'>,
  priority: number,
): number {
  const unitMs = version === 2 ? 1000 : advertIntervalMs;
  return ((256 - priority) / 256) * unitMs;
}

/** How long a node waits for an advert before it takes over, by its own advert interval. */
export function masterDownMs(timers: Timers, priority: number): number {
  return timers.downTimerAdverts * timers.advertIntervalMs + skewMs(timers, priority);
}

/** Contenders that are master: their places in the group's list, in rising order. */
export type Masters = readonly number[];

/** A state in which nothing changes until something happens. */
export interface Settled {
  readonly masters: Masters;
  /** Time from the event until then, by the timers alone, at most. */
  readonly withinMs: number;
  /** Checks whose service the group's notify scripts have stopped. */
  readonly stopped?: ReadonlySet<string>;
}

interface SettleOptions {
  /** The master announced its stop with an advert of priority 0: its peers wait only for the skew time. */
  readonly saidGoodbye?: boolean;
  /** Nodes on which Keepalived has just started. */
  readonly started?: readonly string[];
}

/**
 * The result of an election under new conditions: every state in which it may settle. There is one, except where
 * Keepalived's result depends on more than the configuration (which of two equal nodes times out first). None: it never
 * settles.
 */
export function settle(
  group: ElectionGroup,
  conditions: Conditions,
  before: Masters,
  options: SettleOptions = {},
): readonly Settled[] {
  if (!stopsServices(group)) return elect(group, conditions, before, options);
  const ready = { ...conditions, stopped: stoppedServices(group, conditions, before, 'at once') };
  return elect(group, ready, before, options).flatMap((end) => {
    const stopped = stoppedServices(group, ready, end.masters);
    if (end.masters.join() === before.join() && isSame(stopped, ready.stopped)) return { ...end, stopped };
    // What has been started and stopped changes priorities, and perhaps the result.
    return settle(group, { ...ready, stopped }, end.masters).map((later) => ({
      ...later,
      withinMs: end.withinMs + later.withinMs,
    }));
  });
}

function elect(
  group: ElectionGroup,
  conditions: Conditions,
  before: Masters,
  { saidGoodbye = false, started = [] }: SettleOptions,
): readonly Settled[] {
  const election = new Round(group, conditions, { saidGoodbye, started });
  const ends = new Map<string, Settled>();
  const seen = new Set<string>();
  const masters = group.contenders.flatMap(({ node, members }, index) => {
    const takes =
      started.includes(node) &&
      members.some(({ takesAtStart }) => takesAtStart) &&
      members.every(({ preempts, takesAtStart }) => preempts || takesAtStart);
    return (takes || before.includes(index)) && election.isAble(index) ? [index] : [];
  });
  const waiting: Settled[] = [{ masters, withinMs: 0 }];
  for (let state = waiting.pop(); state; state = waiting.pop()) {
    const key = state.masters.join();
    const known = ends.get(key);
    if (known && known.withinMs < state.withinMs) ends.set(key, state);
    if (seen.has(key)) continue;
    seen.add(key);
    const next = election.next(state);
    if (next.length === 0) ends.set(key, state);
    else waiting.push(...next);
  }
  return [...ends.values()];
}

/** The nodes that are master of something in a group. */
export function activeNodesIn({ contenders }: ElectionGroup, masters: Masters): readonly string[] {
  return [...new Set(masters.flatMap((index) => contenders[index]?.node ?? []))].sort();
}

interface Entry {
  readonly contender: Contender;
  readonly able: boolean;
  /** By instance. */
  readonly members: ReadonlyMap<string, { readonly member: ElectionMember; readonly priority: number }>;
}

class Round {
  private readonly entries: readonly Entry[];
  private readonly options: Required<SettleOptions>;

  constructor(group: ElectionGroup, conditions: Conditions, options: Required<SettleOptions>) {
    this.options = options;
    this.entries = group.contenders.map((contender) => ({
      contender,
      able: !conditions.away.has(contender.node) && !isInFault(contender, conditions),
      members: new Map(
        contender.members.map((member) => [
          member.instance,
          { member, priority: effectivePriority(group, contender, member, conditions) },
        ]),
      ),
    }));
  }

  isAble(index: number): boolean {
    return this.entries[index]?.able ?? false;
  }

  /** What a state may turn into; nothing if it lasts. */
  next({ masters, withinMs }: Settled): Settled[] {
    const yielding = masters.filter((index) => masters.some((other) => this.yields(index, other)));
    if (yielding.length > 0) {
      const without = (gone: readonly number[]) => ({
        masters: masters.filter((index) => !gone.includes(index)),
        withinMs,
      });
      // Where each would give way to another, the first advert decides.
      return yielding.length < masters.length
        ? [without(yielding)]
        : yielding.map((master) => without([master]));
    }
    const wanting = this.entries.flatMap((entry, index) =>
      entry.able && !masters.includes(index) && this.wants(index, masters) ? [index] : [],
    );
    if (wanting.length === 0) return [];
    const waits = wanting.map((index) => this.waitMs(index, masters));
    const shortest = Math.min(...waits);
    const first = wanting.filter((_, place) => waits[place] === shortest);
    // Among those that wait equally long any may be first, and the others accept its advert: addresses have no effect here.
    return first.map((index) => ({
      masters: [...masters, index].sort((a, b) => a - b),
      withinMs: withinMs + shortest,
    }));
  }

  /** A master gives way to a better advert, on any of its instances: the whole sync group goes back. */
  private yields(index: number, other: number): boolean {
    return this.pairs(index, other).some(([own, heard]) => {
      if (own.priority !== heard.priority) return own.priority < heard.priority;
      if (own.member.givesWayToOwner) return !this.hasStarted(index) || this.hasStarted(other);
      const [mine, theirs] = [own.member.sourceAddress, heard.member.sourceAddress];
      return mine === undefined || theirs === undefined || mine < theirs;
    });
  }

  /** Then it sends the first advert. */
  private hasStarted(index: number): boolean {
    return this.options.started.includes(this.entries[index]?.contender.node ?? '');
  }

  /** A backup takes over when all its instances want to: none of them receives adverts from a master that it accepts. */
  private wants(index: number, masters: Masters): boolean {
    return masters.every((master) =>
      this.pairs(index, master).every(([own, heard]) => own.member.preempts && own.priority > heard.priority),
    );
  }

  private waitMs(index: number, masters: Masters): number {
    const preempts = masters.some((master) => this.pairs(index, master).length > 0);
    const members = [...(this.entries[index]?.members.values() ?? [])];
    return Math.max(
      ...members.map(({ member, priority }) => {
        if (preempts) return member.preemptDelayMs + masterDownMs(member, priority);
        return this.options.saidGoodbye ? skewMs(member, priority) : masterDownMs(member, priority);
      }),
    );
  }

  /** The members of two contenders that meet: those of one instance, on different nodes, of which the first hears the other. */
  private pairs(index: number, other: number) {
    const [own, heard] = [this.entries[index], this.entries[other]];
    if (!own || !heard || own.contender.node === heard.contender.node) return [];
    return [...own.members].flatMap(([instance, mine]) => {
      const theirs = heard.members.get(instance);
      return theirs && hears(mine.member, theirs.member) ? [[mine, theirs] as const] : [];
    });
  }
}

/**
 * Whether a node accepts another's adverts: not with another identifier or version, with other addresses than its
 * own, or, in version 2, with another interval.
 */
function hears(receiver: ElectionMember, sender: ElectionMember): boolean {
  if (receiver.virtualRouterId !== sender.virtualRouterId || receiver.version !== sender.version)
    return false;
  if (receiver.version === 2 && receiver.advertIntervalMs !== sender.advertIntervalMs) return false;
  return receiver.advertised.join() === sender.advertised.join();
}
