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

/** The name of a tracked object and the block that defines it. A tracked interface has no such block. */
export interface Definition {
  readonly name: string;
  readonly directive?: BoundDirective;
}

/** A tracked object, such as a script or an interface, and the agents that monitor it. */
export interface ObjectCheck<One> {
  readonly name: string;
  /** The key that `checkKeyOf` returns for every effect of this object. */
  readonly key: string;
  /** There is one variant, and therefore one agent, for each set of nodes that define the object in the same way. */
  readonly variants: readonly Variant<One>[];
  /** The IDs of the resource groups in which a cluster service replaces this check. */
  readonly notCountedBy?: ReadonlySet<string>;
  /**
   * The IDs of the resource groups that use this check, but whose tracking entries get their outcomes from another
   * rule.
   */
  readonly spokenForIn?: ReadonlySet<string>;
}

export interface Variant<One> {
  /** The resource ID of the agent. */
  readonly id: string;
  /** The name of the node attribute that the agent sets. */
  readonly attribute: string;
  readonly definition: One;
  /** The blocks that define the object, one for each node whose configuration file was given. */
  readonly directives: readonly BoundDirective[];
  readonly nodes: readonly string[];
}

/** The checks that the resource groups need, sorted by the kind of tracked object. */
export type Checks = {
  readonly scripts: readonly ObjectCheck<VrrpScript>[];
  readonly links: readonly ObjectCheck<Definition>[];
  readonly files: readonly ObjectCheck<TrackedFile>[];
  readonly processes: readonly ObjectCheck<TrackedProcess>[];
  readonly sessions: readonly ObjectCheck<BfdInstance>[];
};

/** The effect of a tracked object on one resource group on one node. */
export type TrackEffect = Omit<ObjectEntry, 'from'> & {
  readonly node: string;
  /**
   * True for the instance's own interface. Its failure always means FAULT, so its weight is constant while the node can
   * run the group.
   */
  readonly isOwn?: boolean;
  readonly from: readonly BoundDirective[];
};

/**
 * Returns what each node tracks for a group, after applying Keepalived's rules for weights and sync groups. Tracked
 * files and BFD sessions were already resolved when the configuration was read.
 */
export function trackingOf(group: FailoverGroup) {
  const known = trackings.get(group) ?? readTracking(group);
  trackings.set(group, known);
  return known;
}

/** The results are cached, because several rules need the tracking of the same group. */
const trackings = new WeakMap<FailoverGroup, ReturnType<typeof readTracking>>();

function readTracking(group: FailoverGroup) {
  const members = membersOf(group);
  const syncGroups = new Map(group.syncGroups.map(({ node, configured }) => [node, configured]));
  const entries = members.flatMap(({ node, configured }) =>
    listTrackEntries(configured).map((entry) => ({
      effect: {
        ...entry,
        node,
        isOwn: entry.kind === 'interface' && entry.name === findOwnTrackedInterface(configured),
      },
      why: findReasonToIgnoreEntry(entry, configured, syncGroups.get(node)),
    })),
  );
  const own = entries.flatMap(({ effect, why }) => (why ? [] : [effect]));
  // The entries of the sync group itself apply to every member. If a member has priority 255, their weights become 0,
  // so that a failure means FAULT.
  const owners = new Set(
    members.flatMap((member) => (member.configured.priority.value === ownerPriority ? [member.node] : [])),
  );
  const shared = group.syncGroups.flatMap(({ node, configured }) =>
    listTrackEntries(configured).map((entry) => ({ ...entry, node, ...(owners.has(node) && { weight: 0 }) })),
  );
  const links = listImplicitlyTrackedLinks(group);
  const isLink = new Set(links.map(objectOnNodeKey));
  const effects = mergeDuplicateEffects([...own, ...shared]);
  const counted = new Set(effects.map(objectOnNodeKey));
  return {
    /** The effects of all tracking entries that Keepalived uses. */
    effects,
    /** The interfaces whose failure puts an instance of the group into FAULT even without a track_interface entry. */
    links,
    /** Everything that an agent must monitor: the interfaces in `links` and the objects of the other effects. */
    watched: [
      ...links,
      ...effects.filter((effect) => !effect.isNeverUp && !isLink.has(objectOnNodeKey(effect))),
    ],
    /**
     * The entries that Keepalived ignores, each with the reason. `isCounted` is true if the object still counts through
     * another entry, such as one of the sync group.
     */
    dropped: entries.flatMap(({ effect, why }) =>
      why
        ? effect.from.map((from) => ({ from, ...why, isCounted: counted.has(objectOnNodeKey(effect)) }))
        : [],
    ),
    /**
     * The weighted entries that only some members of a sync group have. In Keepalived, such an entry alone does not
     * move the group.
     */
    partial: findEntriesOfSomeMembers(group, own, [...links, ...shared]),
  };
}

/**
 * Returns why Keepalived ignores a tracking entry, or undefined if it uses the entry. An instance with priority 255
 * ignores all weighted entries. A member of a sync group without sync_group_tracking_weight ignores weighted scripts.
 * Its weights for interfaces and processes still apply, although Keepalived 2.2.7 logs that it ignores those of
 * interfaces (measured).
 */
function findReasonToIgnoreEntry(
  { kind, weight }: ObjectEntry,
  { priority }: VrrpInstance,
  sync: SyncGroup | undefined,
) {
  if (weight === 0) return undefined;
  if (priority.value === ownerPriority)
    return { reason: 'With priority 255 (address owner), weights have no effect.', isSyncWeight: false };
  if (kind !== 'script' || !sync || sync.countsMemberWeights.value) return undefined;
  const reason = `In sync group ${sync.name}, the weights of the members have no effect, so Keepalived ignores this entry.`;
  return { reason, isSyncWeight: true };
}

/** Returns the track_script and track_interface entries of an instance, without those that Keepalived ignores. */
export function listEffectiveTrackEntries(
  instance: VrrpInstance,
  sync: SyncGroup | undefined,
): Pick<TrackLists, 'trackScripts' | 'trackInterfaces'> {
  const left = (kind: TrackedKind) =>
    listTrackEntries(instance)
      .filter((entry) => entry.kind === kind && !findReasonToIgnoreEntry(entry, instance, sync))
      .map((entry): TrackEntry => ({ ...entry, from: entry.from[0] }));
  return { trackScripts: left('script'), trackInterfaces: left('interface') };
}

/** Returns the interface that Keepalived monitors as the instance's own, or undefined with dont_track_primary. */
function findOwnTrackedInterface({ tracksOwnInterface, interface: own }: VrrpInstance): string | undefined {
  return tracksOwnInterface.value ? own.value : undefined;
}

/**
 * Returns the interfaces that Keepalived monitors implicitly: each instance's own, and those of its VIPs without
 * no_track.
 */
function listImplicitlyTrackedLinks(group: FailoverGroup): TrackEffect[] {
  const links = membersOf(group).flatMap(({ node, configured }) => {
    const own = {
      name: findOwnTrackedInterface(configured),
      from: configured.interface.from ?? configured.directive,
    };
    const byName = groupedBy([own, ...dependedLinks(configured)], ({ name }) => name);
    return [...byName.values()].flatMap(([{ name, from }]) =>
      // The loopback interface never loses its link.
      name === undefined || name === 'lo'
        ? []
        : [{ kind: 'interface' as const, name, node, weight: 0, reverse: false, from: [from] }],
    );
  });
  return mergeDuplicateEffects(links);
}

export const partialExample =
  'For example, if the check fails on the active node only, Keepalived keeps the VIPs there because the priorities of the other members have not changed, but Pacemaker moves them.';

/**
 * Finds the weighted entries that only some members of a sync group have.
 * @param others the effects that apply to all members
 */
function findEntriesOfSomeMembers(
  group: FailoverGroup,
  own: readonly TrackEffect[],
  others: readonly TrackEffect[],
): ReadonlySet<BoundDirective> {
  const members = groupedBy(membersOf(group), ({ node }) => node);
  const effectKey = (effect: TrackEffect) => `${objectOnNodeKey(effect)} ${effect.weight} ${effect.reverse}`;
  const counts = groupedBy([...own, ...others], effectKey);
  // An object that is also tracked with weight 0 moves all members when it fails, so its weighted entries do not
  // matter.
  const hard = new Set([...own, ...others].filter(({ weight }) => weight === 0).map(objectOnNodeKey));
  const partial = own.filter((effect) => {
    const alike = counts.get(effectKey(effect))?.length ?? 0;
    return !hard.has(objectOnNodeKey(effect)) && alike < (members.get(effect.node)?.length ?? 0);
  });
  return new Set(partial.flatMap(({ from }) => from));
}

/**
 * The tracking entry of an instance or sync group for one object. Up to Keepalived 1.4, an entry can consist of several
 * lines.
 */
type ObjectEntry = Omit<TrackEntry, 'from'> & {
  readonly kind: TrackedKind;
  readonly from: readonly [BoundDirective, ...BoundDirective[]];
};

function listTrackEntries(source: TrackLists): ObjectEntry[] {
  const mergeEntriesByName = (kind: TrackedKind, entries: readonly TrackEntry[]) =>
    [...groupedBy(entries, ({ name }) => name).values()].map((same): ObjectEntry => {
      // The weights of several lines for one object add up. Their signs are ignored, because only the difference
      // between up and down matters.
      const [first, ...others] = same;
      const isHard = same.some(({ weight }) => weight === 0);
      const more = others.reduce((sum, { weight }) => sum + Math.abs(weight), 0);
      const weight = isHard ? 0 : first.weight + Math.sign(first.weight) * more;
      const from = [first.from, ...others.map((tracked) => tracked.from)] as const;
      return { ...(others.at(-1) ?? first), kind, weight, from };
    });
  return [
    ...mergeEntriesByName('script', source.trackScripts),
    ...mergeEntriesByName('interface', source.trackInterfaces),
    ...mergeEntriesByName('file', source.trackFiles),
    ...mergeEntriesByName('process', source.trackProcesses),
    ...mergeEntriesByName('bfd', source.trackBfds),
  ];
}

/**
 * Merges the effects of an object that several members of a group track on the same node. If any member tracks it with
 * weight 0, the merged effect has weight 0.
 */
function mergeDuplicateEffects(effects: readonly TrackEffect[]): TrackEffect[] {
  return [...groupedBy(effects, objectOnNodeKey).values()].map((same) => ({
    ...(same.find(({ weight }) => weight === 0) ?? same[0]),
    from: same.flatMap(({ from }) => from),
  }));
}

/** Returns a key that identifies the tracked object on its node. */
function objectOnNodeKey({ kind, node, name }: TrackEffect): string {
  return `${kind} ${node} ${name}`;
}

/**
 * Returns the key of the check that monitors the object of an effect. A file needs a separate check for each weight,
 * because its agent multiplies the value by the weight.
 */
export function checkKeyOf({ kind, name, weight, reverse }: TrackEffect): string {
  return kind === 'file' ? JSON.stringify([name, weight, reverse]) : name;
}

export function listConfiguredNodes({ source }: MovingGroup): ReadonlySet<string> {
  return new Set(membersOf(source).map(({ node }) => node));
}

/**
 * Decides which location rules the effects of one object need: a single rule if the effect is the same on all nodes, or
 * else one rule per node.
 */
export function splitRulesByNode(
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
 * Converts a Keepalived weight to a score, and returns the state of the tracked object in which the score applies.
 * While the state is unknown, the weight has no effect.
 */
export function convertWeightToScore({ weight, reverse }: Pick<TrackEffect, 'weight' | 'reverse'>): {
  readonly score: LocationRule['score'];
  readonly when: 'up' | 'down';
} {
  if (weight === 0) return { score: '-INFINITY', when: reverse ? 'up' : 'down' };
  const sign = reverse ? -1 : 1;
  return weight > 0 ? { score: weight * sign, when: 'up' } : { score: weight * sign, when: 'down' };
}

/** Computes the range by which the weights of tracked objects can change the priority of a node. */
export function computeWeightRange(effects: readonly TrackEffect[], node: string) {
  const sum = {
    /**
     * The part of the change that is constant. It comes from BFD sessions that are always down, and from the instance's
     * own interface, which must be up.
     */
    constant: 0,
    lowest: 0,
    highest: 0,
    /** The sum of the absolute values of all changes that can vary. */
    reach: 0,
  };
  for (const effect of effects) {
    const { score, when } = convertWeightToScore(effect);
    if (effect.node !== node || score === '-INFINITY') continue;
    const state = effect.isNeverUp ? 'down' : effect.isOwn ? 'up' : undefined;
    const constant = when === state ? score : 0;
    // A tracked file changes the priority by at most 253 in either direction. A lower value means FAULT, and a higher
    // one is capped.
    const most = state ? 0 : effect.kind === 'file' ? 253 : Math.abs(score);
    sum.constant += constant;
    sum.lowest += constant - (effect.kind === 'file' || score < 0 ? most : 0);
    sum.highest += constant + (effect.kind === 'file' || score > 0 ? most : 0);
    sum.reach += most;
  }
  return sum;
}
