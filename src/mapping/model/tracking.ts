import { groupedBy } from '../../../grammar/source/grouped.ts';
import { type FailoverGroup, membersOf } from '../../cluster/failover-cluster.ts';
import type { TrackedKind } from '../../keepalived/election.ts';
import { dependedLinks } from '../../keepalived/instances/interfaces.ts';
import { ownerPriority } from '../../keepalived/instances/vrrp-instance.ts';
import type {
  SyncGroup,
  TrackEntry,
  TrackLists,
  VrrpInstance,
  VrrpScript,
} from '../../keepalived/node-configuration.ts';
import type { BfdInstance, TrackedFile, TrackedProcess } from '../../keepalived/tracking/tracked-objects.ts';
import type { BoundDirective } from '../../keepalived/words/bound-directive.ts';
import type { LocationRule } from '../../plan/plan.ts';
import type { MovingGroup } from './moving-group.ts';

/** A tracked object by its name, with the block that defines it; an interface has none. */
export interface Definition {
  readonly name: string;
  readonly directive?: BoundDirective;
}

/** A tracked object by its name, and the agents that monitor it. */
export interface ObjectCheck<One> {
  readonly name: string;
  /** The common key of its effects. */
  readonly key: string;
  /** One agent for all nodes whose definition is the same. */
  readonly variants: readonly Variant<One>[];
  /** Groups for which a service of the companion file replaces its weight. */
  readonly notCountedBy?: ReadonlySet<string>;
  /** Groups that use it, but whose entries another rule handles. */
  readonly spokenForIn?: ReadonlySet<string>;
}

export interface Variant<One> {
  /** Id of the agent. */
  readonly id: string;
  /** Of the node, kept by the agent. */
  readonly attribute: string;
  readonly definition: One;
  /** The definitions of the nodes that have a file. */
  readonly directives: readonly BoundDirective[];
  readonly nodes: readonly string[];
}

/** The checks that the groups need, by their kind. */
export type Checks = {
  readonly scripts: readonly ObjectCheck<VrrpScript>[];
  readonly links: readonly ObjectCheck<Definition>[];
  readonly files: readonly ObjectCheck<TrackedFile>[];
  readonly processes: readonly ObjectCheck<TrackedProcess>[];
  readonly sessions: readonly ObjectCheck<BfdInstance>[];
};

/** The effect of a tracked object on one group on one node. */
export type TrackEffect = Omit<ObjectEntry, 'from'> & {
  readonly node: string;
  /** The instance's own interface, whose failure is FAULT anyway: while the node may run the group, its weight never changes. */
  readonly isOwn?: boolean;
  readonly from: readonly BoundDirective[];
};

/** What is tracked for a group, node by node, after Keepalived's rules. Files and BFD sessions were already resolved when the files were read. */
export function trackingOf(group: FailoverGroup) {
  const known = trackings.get(group) ?? readTracking(group);
  trackings.set(group, known);
  return known;
}

/** Kept, since several rules need it for the same group. */
const trackings = new WeakMap<FailoverGroup, ReturnType<typeof readTracking>>();

function readTracking(group: FailoverGroup) {
  const members = membersOf(group);
  const syncGroups = new Map(group.syncGroups.map(({ node, configured }) => [node, configured]));
  const entries = members.flatMap(({ node, configured }) =>
    entriesOf(configured).map((entry) => ({
      effect: { ...entry, node, isOwn: entry.kind === 'interface' && entry.name === ownLink(configured) },
      why: whyDropped(entry, configured, syncGroups.get(node)),
    })),
  );
  const own = entries.flatMap(({ effect, why }) => (why ? [] : [effect]));
  // Entries of the sync group itself apply to every member, as hard conditions if one of them has priority 255.
  const owners = new Set(
    members.flatMap((member) => (member.configured.priority.value === ownerPriority ? [member.node] : [])),
  );
  const shared = group.syncGroups.flatMap(({ node, configured }) =>
    entriesOf(configured).map((entry) => ({ ...entry, node, ...(owners.has(node) && { weight: 0 }) })),
  );
  const links = watchedLinks(group);
  const isLink = new Set(links.map(objectOf));
  const effects = eachOnce([...own, ...shared]);
  const counted = new Set(effects.map(objectOf));
  return {
    /** Of entries. */
    effects,
    /** Interfaces whose failure puts the group's instance into FAULT without any track_interface. */
    links,
    /** All that is monitored: these links, and the other effects. */
    watched: [...links, ...effects.filter((effect) => !effect.isNeverUp && !isLink.has(objectOf(effect)))],
    /** Entries that Keepalived drops, and why; the object may still count by another entry, such as one of the sync group. */
    dropped: entries.flatMap(({ effect, why }) =>
      why ? effect.from.map((from) => ({ from, ...why, isCounted: counted.has(objectOf(effect)) })) : [],
    ),
    /** Weighted entries that only some members of a sync group have: alone they do not move the group in Keepalived. */
    partial: partialEntries(group, own, [...links, ...shared]),
  };
}

/**
 * An instance with priority 255 drops weighted entries. So does a member of a sync group without sync_group_tracking_weight,
 * except for interfaces and processes, whose weights apply anyway (measured with 2.2.7, which logs that it ignores those of
 * interfaces).
 */
function whyDropped({ kind, weight }: ObjectEntry, { priority }: VrrpInstance, sync: SyncGroup | undefined) {
  if (weight === 0) return undefined;
  if (priority.value === ownerPriority)
    return { reason: 'With priority 255 (address owner), weights have no effect.', isSyncWeight: false };
  if (kind !== 'script' || !sync || sync.countsMemberWeights.value) return undefined;
  const reason = `In sync group ${sync.name}, the weights of the members have no effect, so Keepalived ignores this entry.`;
  return { reason, isSyncWeight: true };
}

/** The remaining entries of an instance. */
export function trackedByInstance(
  instance: VrrpInstance,
  sync: SyncGroup | undefined,
): Pick<TrackLists, 'trackScripts' | 'trackInterfaces'> {
  const left = (kind: TrackedKind) =>
    entriesOf(instance)
      .filter((entry) => entry.kind === kind && !whyDropped(entry, instance, sync))
      .map((entry): TrackEntry => ({ ...entry, from: entry.from[0] }));
  return { trackScripts: left('script'), trackInterfaces: left('interface') };
}

/** The interface that Keepalived monitors as the instance's own: none with dont_track_primary. */
function ownLink({ tracksOwnInterface, interface: own }: VrrpInstance): string | undefined {
  return tracksOwnInterface.value ? own.value : undefined;
}

/** Including the interfaces of the addresses, except with no_track. */
function watchedLinks(group: FailoverGroup): TrackEffect[] {
  const links = membersOf(group).flatMap(({ node, configured }) => {
    const own = { name: ownLink(configured), from: configured.interface.from ?? configured.directive };
    const byName = groupedBy([own, ...dependedLinks(configured)], ({ name }) => name);
    return [...byName.values()].flatMap(([{ name, from }]) =>
      // The loopback interface never loses its link.
      name === undefined || name === 'lo'
        ? []
        : [{ kind: 'interface' as const, name, node, weight: 0, reverse: false, from: [from] }],
    );
  });
  return eachOnce(links);
}

export const partialExample =
  'For example, if the check fails on the active node only, Keepalived keeps the VIPs there because the priorities of the other members have not changed, but Pacemaker moves them.';

/** @param others what applies to all members */
function partialEntries(
  group: FailoverGroup,
  own: readonly TrackEffect[],
  others: readonly TrackEffect[],
): ReadonlySet<BoundDirective> {
  const members = groupedBy(membersOf(group), ({ node }) => node);
  const sameness = (effect: TrackEffect) => `${objectOf(effect)} ${effect.weight} ${effect.reverse}`;
  const counts = groupedBy([...own, ...others], sameness);
  // An object that is also a hard condition moves all members, whatever its weight for one of them.
  const hard = new Set([...own, ...others].filter(({ weight }) => weight === 0).map(objectOf));
  const partial = own.filter((effect) => {
    const alike = counts.get(sameness(effect))?.length ?? 0;
    return !hard.has(objectOf(effect)) && alike < (members.get(effect.node)?.length ?? 0);
  });
  return new Set(partial.flatMap(({ from }) => from));
}

/** The entry of an instance or a sync group for an object, in one line or, up to 1.4, in several. */
type ObjectEntry = Omit<TrackEntry, 'from'> & {
  readonly kind: TrackedKind;
  readonly from: readonly [BoundDirective, ...BoundDirective[]];
};

function entriesOf(source: TrackLists): ObjectEntry[] {
  const ofKind = (kind: TrackedKind, entries: readonly TrackEntry[]) =>
    [...groupedBy(entries, ({ name }) => name).values()].map((same): ObjectEntry => {
      // Weights of one name add up. Only the difference between up and down matters, not the sign.
      const [first, ...others] = same;
      const isHard = same.some(({ weight }) => weight === 0);
      const more = others.reduce((sum, { weight }) => sum + Math.abs(weight), 0);
      const weight = isHard ? 0 : first.weight + Math.sign(first.weight) * more;
      const from = [first.from, ...others.map((tracked) => tracked.from)] as const;
      return { ...(others.at(-1) ?? first), kind, weight, from };
    });
  return [
    ...ofKind('script', source.trackScripts),
    ...ofKind('interface', source.trackInterfaces),
    ...ofKind('file', source.trackFiles),
    ...ofKind('process', source.trackProcesses),
    ...ofKind('bfd', source.trackBfds),
  ];
}

/** If several members of a group track one object on one node, it applies once, and as a hard condition if it is one for any. */
function eachOnce(effects: readonly TrackEffect[]): TrackEffect[] {
  return [...groupedBy(effects, objectOf).values()].map((same) => ({
    ...(same.find(({ weight }) => weight === 0) ?? same[0]),
    from: same.flatMap(({ from }) => from),
  }));
}

/** The object on its node. */
function objectOf({ kind, node, name }: TrackEffect): string {
  return `${kind} ${node} ${name}`;
}

/** A file has a check for each weight that it is tracked with, since the value times the weight is the score. */
export function checkKeyOf({ kind, name, weight, reverse }: TrackEffect): string {
  return kind === 'file' ? JSON.stringify([name, weight, reverse]) : name;
}

export function configuredNodes({ source }: MovingGroup): ReadonlySet<string> {
  return new Set(membersOf(source).map(({ node }) => node));
}

/** The effects of one object on a group: one rule for all nodes where they are equal on all, or one for each. */
export function rulesPerNode(
  nodes: ReadonlySet<string>,
  effects: readonly TrackEffect[],
): { readonly effect: TrackEffect; readonly node?: string }[] {
  const [first] = effects;
  if (!first) return [];
  const same = effects.every((effect) => effect.weight === first.weight && effect.reverse === first.reverse);
  const tracking = new Set(effects.map(({ node }) => node));
  const everywhere = [...nodes].every((node) => tracking.has(node));
  if (same && everywhere) return [{ effect: { ...first, from: effects.flatMap(({ from }) => from) } }];
  return effects.map((effect) => ({ effect, node: effect.node }));
}

/**
 * Keepalived's table of weights: by how much an object changes a node's score, with its sign, and in which state of the
 * object. While the state is unknown, the weight has no effect.
 */
export function conditionOf({ weight, reverse }: Pick<TrackEffect, 'weight' | 'reverse'>): {
  readonly score: LocationRule['score'];
  readonly when: 'up' | 'down';
} {
  if (weight === 0) return { score: '-INFINITY', when: reverse ? 'up' : 'down' };
  const sign = reverse ? -1 : 1;
  return weight > 0 ? { score: weight * sign, when: 'up' } : { score: weight * sign, when: 'down' };
}

/** How much weights change a node's priority. */
export function computeWeightRange(effects: readonly TrackEffect[], node: string) {
  const sum = {
    /** What never changes: the weights of BFD sessions that are always down, and of own interfaces, which must be up. */
    constant: 0,
    lowest: 0,
    highest: 0,
    /** The sum of all possible changes, without their signs. */
    reach: 0,
  };
  for (const effect of effects) {
    const { score, when } = conditionOf(effect);
    if (effect.node !== node || score === '-INFINITY') continue;
    const state = effect.isNeverUp ? 'down' : effect.isOwn ? 'up' : undefined;
    const constant = when === state ? score : 0;
    // The number in a file times its weight changes a priority by at most 253, up or down: beyond that it is FAULT, or limited.
    const most = state ? 0 : effect.kind === 'file' ? 253 : Math.abs(score);
    sum.constant += constant;
    sum.lowest += constant - (effect.kind === 'file' || score < 0 ? most : 0);
    sum.highest += constant + (effect.kind === 'file' || score > 0 ? most : 0);
    sum.reach += most;
  }
  return sum;
}
