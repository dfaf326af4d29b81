import { type FailoverGroup, listInstanceConfigsWithNodeNames } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { TrackedKind } from '../../keepalived/election.ts';
import { listImplicitlyTrackedInterfaces } from '../../keepalived/instances/interfaces.ts';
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

/**
 * Something that Keepalived tracks: a script, file, process, BFD session or interface. `directive` is the block that
 * defines it, such as vrrp_script. An interface has no such block.
 */
export interface Definition {
  readonly name: string;
  readonly directive?: BoundDirective;
}

/** A tracked object, such as a script or an interface, and the agents that monitor it. */
export interface ObjectCheck<One> {
  readonly name: string;
  /**
   * Identifies the tracked object, usually by its name. A line in track_script or a similar block refers to this key.
   */
  readonly key: string;
  /**
   * The different versions of the tracked object, each with the resource that monitors it. For example, a vrrp_script
   * has two variants if lb1 and lb2 define it with different commands.
   */
  readonly variants: readonly Variant<One>[];
  /**
   * The IDs of the resource groups that no longer need this track script or process check. For example, a group does
   * not need a script that tests nginx if Pacemaker monitors nginx as a member of that group.
   */
  readonly groupsWithoutCheck?: ReadonlySet<string>;
  /**
   * The IDs of the resource groups for which this track script or process check fails on standby nodes. For example, a
   * script tests nginx, but Pacemaker runs nginx on one node only. The migration report warns about each listed group.
   */
  readonly groupsWithSingleNodeService?: ReadonlySet<string>;
  /** True if a failure bans the node, whatever the weight. */
  readonly givesUpVips?: boolean;
}

export interface Variant<One> {
  /** The ID of the resource that runs this check. */
  readonly id: string;
  /** The name of the node attribute in which the check's resource stores its result. */
  readonly attribute: string;
  readonly definition: One;
  /** The keepalived.conf blocks that define this check, such as its vrrp_script block in each node's file. */
  readonly directives: readonly BoundDirective[];
  readonly nodes: readonly string[];
}

/** The checks that the resource groups need, by kind: scripts, interfaces, files, processes and BFD sessions. */
export type Checks = {
  readonly scripts: readonly ObjectCheck<VrrpScript>[];
  readonly links: readonly ObjectCheck<Definition>[];
  readonly files: readonly ObjectCheck<TrackedFile>[];
  readonly processes: readonly ObjectCheck<TrackedProcess>[];
  readonly sessions: readonly ObjectCheck<BfdInstance>[];
};

/** How a tracked script, interface, file, process or BFD session affects one resource group on one node. */
export type TrackEffect = Omit<ObjectEntry, 'from'> & {
  readonly node: string;
  /** True if the tracked interface is the VRRP instance's own interface, as set by the `interface` keyword. */
  readonly isOwn?: boolean;
  readonly from: readonly BoundDirective[];
};

/**
 * Returns the scripts, interfaces and other objects that each node tracks for an instance or sync group, with the
 * weights that Keepalived really uses. The result is cached.
 * For tracked files and BFD sessions, the effective weights were already computed when keepalived.conf was read.
 */
export function getEffectiveTrackEntries(group: FailoverGroup) {
  return trackings.getOrInsertComputed(group, computeEffectiveTrackEntries);
}

/** Returns the names of the objects of these kinds that any of the groups tracks. A name can appear several times. */
export function listTrackedNames(groups: readonly MovingGroup[], ...kinds: readonly TrackedKind[]): string[] {
  const effects = groups.flatMap(({ source }) => getEffectiveTrackEntries(source).effects);
  return effects.flatMap(({ kind, name }) => (kinds.includes(kind) ? name : []));
}

/** Caches what each instance or sync group tracks, because several translation rules need that. */
const trackings = new WeakMap<FailoverGroup, ReturnType<typeof computeEffectiveTrackEntries>>();

function computeEffectiveTrackEntries(group: FailoverGroup) {
  const members = listInstanceConfigsWithNodeNames(group);
  const syncGroups = new Map(group.syncGroups.map(({ node, configured }) => [node, configured]));
  const entries = members.flatMap(({ node, configured }) =>
    listTrackEntries(configured).map((entry) => ({
      effect: {
        ...entry,
        node,
        isOwn: entry.kind === 'interface' && entry.name === getTrackedVrrpInterface(configured),
      },
      why: findReasonTrackEntryIsIgnored(entry, configured, syncGroups.get(node)),
    })),
  );
  const instanceEntries = entries.flatMap(({ effect, why }) => (why ? [] : [effect]));
  // Add the track entries of the vrrp_sync_group, which apply to all its instances. On a node with priority 255
  // (address owner), give these entries weight 0, as Keepalived does. Weight 0 means that a failure causes FAULT.
  const addressOwnerNodes = new Set(
    members.flatMap((member) => (member.configured.priority.value === ownerPriority ? [member.node] : [])),
  );
  const syncGroupEntries = group.syncGroups.flatMap(({ node, configured }) =>
    listTrackEntries(configured).map((entry) => ({
      ...entry,
      node,
      ...(addressOwnerNodes.has(node) && { weight: 0 }),
    })),
  );
  const links = listInterfacesTrackedByDefault(group);
  const isLink = new Set(links.map(buildKeyForTrackEntry));
  const effects = mergeDuplicateTrackEntries([...instanceEntries, ...syncGroupEntries]);
  const counted = new Set(effects.map(buildKeyForTrackEntry));
  return {
    /** The entries of track_script and similar blocks that Keepalived uses, each with its node and its weight. */
    effects,
    /** The interfaces whose failure puts an instance of the group into FAULT even without a track_interface entry. */
    links,
    /**
     * All scripts, interfaces and other objects that Pacemaker must monitor for this instance or sync group. This
     * includes the interfaces that Keepalived tracks without a track_interface entry.
     */
    watched: [
      ...links,
      ...effects.filter((effect) => !effect.isNeverUp && !isLink.has(buildKeyForTrackEntry(effect))),
    ],
    /** The entries of track_script and similar blocks that Keepalived ignores, each with the reason. */
    dropped: entries.flatMap(({ effect, why }) =>
      why
        ? effect.from.map((from) => ({
            from,
            ...why,
            /**
             * True if Keepalived ignores this line, but another line tracks the same script or interface. For example,
             * both a vrrp_instance and its vrrp_sync_group may list the script chk_nginx.
             */
            isCounted: counted.has(buildKeyForTrackEntry(effect)),
          }))
        : [],
    ),
    /**
     * The track lines whose weight differs between the instances of a sync group. For example, one instance tracks eth1
     * with weight -20, and another instance does not track eth1.
     */
    partial: findUnequalWeightsInSyncGroup(group, instanceEntries, [...links, ...syncGroupEntries]),
  };
}

/** Returns why Keepalived ignores an entry of track_script or a similar block, or undefined if Keepalived uses it. */
function findReasonTrackEntryIsIgnored(
  { kind, weight }: ObjectEntry,
  { priority }: VrrpInstance,
  sync: SyncGroup | undefined,
) {
  if (weight === 0) return undefined;
  if (priority.value === ownerPriority)
    return { reason: 'With priority 255 (address owner), weights have no effect.', isSyncWeight: false };
  // In a sync group without sync_group_tracking_weight, Keepalived ignores only weighted scripts (measured).
  // Do not trust the log of Keepalived 2.2.7, which wrongly says that weighted interfaces are ignored too.
  if (kind !== 'script' || !sync || sync.countsMemberWeights.value) return undefined;
  const reason = `In sync group ${sync.name}, the weights of the members have no effect, so Keepalived ignores this entry.`;
  return { reason, isSyncWeight: true };
}

/** Returns the track_script and track_interface entries of an instance, without those that Keepalived ignores. */
export function listTrackEntriesUsedByKeepalived(
  instance: VrrpInstance,
  sync: SyncGroup | undefined,
): Pick<TrackLists, 'trackScripts' | 'trackInterfaces'> {
  const listEntriesOfKind = (kind: TrackedKind) =>
    listTrackEntries(instance)
      .filter((entry) => entry.kind === kind && !findReasonTrackEntryIsIgnored(entry, instance, sync))
      .map((entry): TrackEntry => ({ ...entry, from: entry.from[0] }));
  return { trackScripts: listEntriesOfKind('script'), trackInterfaces: listEntriesOfKind('interface') };
}

/**
 * Returns the interface on which the instance runs, which Keepalived tracks by default. Returns undefined with
 * dont_track_primary.
 */
function getTrackedVrrpInterface({
  tracksOwnInterface,
  interface: primaryInterface,
}: VrrpInstance): string | undefined {
  return tracksOwnInterface.value ? primaryInterface.value : undefined;
}

/**
 * Returns the interfaces that Keepalived tracks without a track_interface entry: the interface of each instance, and
 * the interfaces of VIPs without no_track.
 */
function listInterfacesTrackedByDefault(group: FailoverGroup): TrackEffect[] {
  const links = listInstanceConfigsWithNodeNames(group).flatMap(({ node, configured }) => {
    const primaryInterface = {
      name: getTrackedVrrpInterface(configured),
      from: configured.interface.from ?? configured.directive,
    };
    const byName = groupByKey(
      [primaryInterface, ...listImplicitlyTrackedInterfaces(configured)],
      ({ name }) => name,
    );
    return [...byName.values()].flatMap(([{ name, from }]) =>
      // The loopback interface never loses its link.
      name === undefined || name === 'lo'
        ? []
        : [{ kind: 'interface' as const, name, node, weight: 0, reverse: false, from: [from] }],
    );
  });
  return mergeDuplicateTrackEntries(links);
}

export const partialExample =
  'For example, if the check fails on the active node only, Keepalived keeps the VIPs there because the ' +
  'priorities of the other members have not changed, but Pacemaker moves them.';

/**
 * Finds the weighted track entries that differ between the instances of a sync group. For example, one instance tracks
 * eth1 with weight -20, and another instance does not track eth1.
 * @param sharedEntries The entries of the vrrp_sync_group block, and the interfaces that Keepalived tracks by default.
 */
function findUnequalWeightsInSyncGroup(
  group: FailoverGroup,
  instanceEntries: readonly TrackEffect[],
  sharedEntries: readonly TrackEffect[],
): ReadonlySet<BoundDirective> {
  const members = groupByKey(listInstanceConfigsWithNodeNames(group), ({ node }) => node);
  const effectKey = (effect: TrackEffect) =>
    `${buildKeyForTrackEntry(effect)} ${effect.weight} ${effect.reverse}`;
  const counts = groupByKey([...instanceEntries, ...sharedEntries], effectKey);
  // Do not compare the weights of a script or interface that also has a track line with weight 0. Its failure puts the
  // whole sync group into FAULT, so its other weights do not matter.
  const keysWithWeightZero = new Set(
    [...instanceEntries, ...sharedEntries].filter(({ weight }) => weight === 0).map(buildKeyForTrackEntry),
  );
  // Find the weights that only some instances of the sync group have. Keepalived does not fail over for such a weight
  // alone, because another node needs the higher priority in every instance.
  const partial = instanceEntries.filter((effect) => {
    const alike = counts.get(effectKey(effect))?.length ?? 0;
    return (
      !keysWithWeightZero.has(buildKeyForTrackEntry(effect)) &&
      alike < (members.get(effect.node)?.length ?? 0)
    );
  });
  return new Set(partial.flatMap(({ from }) => from));
}

/**
 * An entry of track_script or a similar block, with its weight. Up to Keepalived 1.4, several lines can track the same
 * script or interface. Such lines are combined into one entry.
 */
type ObjectEntry = Omit<TrackEntry, 'from'> & {
  readonly kind: TrackedKind;
  readonly from: readonly [BoundDirective, ...BoundDirective[]];
};

function listTrackEntries(source: TrackLists): ObjectEntry[] {
  const mergeEntriesByName = (kind: TrackedKind, entries: readonly TrackEntry[]) =>
    [...groupByKey(entries, ({ name }) => name).values()].map((same): ObjectEntry => {
      // Old Keepalived versions let an instance track one script or interface twice, for example with the weights -20
      // and -10. A failure then lowers the priority by 30. So merge both lines into one entry with the weight -30.
      const [first, ...others] = same;
      const isHard = same.some(({ weight }) => weight === 0);
      // The track weights 10 and -10 both put a failing node 10 points behind a healthy node. So ignore the signs when
      // adding up several weights for one script or interface.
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
 * Merges duplicate track entries, which arise when several instances of a sync group track the same script or interface
 * on one node. If one of the duplicates has weight 0, the merged entry has weight 0.
 */
function mergeDuplicateTrackEntries(effects: readonly TrackEffect[]): TrackEffect[] {
  return [...groupByKey(effects, buildKeyForTrackEntry).values()].map((same) => ({
    ...(same.find(({ weight }) => weight === 0) ?? same[0]),
    from: same.flatMap(({ from }) => from),
  }));
}

/** Returns a key that identifies a tracked script, interface, file, process or BFD session on one node. */
function buildKeyForTrackEntry({ kind, node, name }: TrackEffect): string {
  return `${kind} ${node} ${name}`;
}

/**
 * Returns the key under which the monitoring resource for a tracked script, interface, process or file is found. The
 * key is usually the name from keepalived.conf. For a tracked file, the key also includes the weight. The resource
 * multiplies the file's value by the weight, so each weight needs its own resource.
 */
export function getLookupKeyOfTrackEntry({ kind, name, weight, reverse }: TrackEffect): string {
  return kind === 'file' ? JSON.stringify([name, weight, reverse]) : name;
}

export function listNodesWithVrrpInstance({ source }: MovingGroup): ReadonlySet<string> {
  return new Set(listInstanceConfigsWithNodeNames(source).map(({ node }) => node));
}

/**
 * Decides how many location rules a tracked script, interface or similar needs. One rule is enough if all nodes track
 * it with the same weight and `reverse` setting. Otherwise each node gets its own rule.
 */
export function chooseSharedOrPerNodeRules(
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
 * Converts a Keepalived tracking weight to the score of a location rule, and says when that score applies. For example,
 * weight -20 gives the score -20 while the check is down. A check without a result is neither up nor down.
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
    /** The fixed part of the priority change. It comes from checks whose result is assumed never to change. */
    constant: 0,
    lowest: 0,
    highest: 0,
    /** How far the priority can vary: the sum of the absolute weights of the checks whose result can change. */
    reach: 0,
  };
  for (const effect of effects) {
    const { score, when } = convertWeightToScore(effect);
    if (effect.node !== node || score === '-INFINITY') continue;
    // Treat a BFD session that can never come up as always down. Treat the instance's own interface as always up: while
    // that interface is down, the node is in FAULT and its priority does not matter.
    const state = effect.isNeverUp ? 'down' : effect.isOwn ? 'up' : undefined;
    const constant = when === state ? score : 0;
    // A vrrp_track_file changes the priority by at most 253 in either direction. If the file's value times its weight
    // is below -253, the instance enters FAULT. A product above 253 is capped.
    const most = state ? 0 : effect.kind === 'file' ? 253 : Math.abs(score);
    sum.constant += constant;
    sum.lowest += constant - (effect.kind === 'file' || score < 0 ? most : 0);
    sum.highest += constant + (effect.kind === 'file' || score > 0 ? most : 0);
    sum.reach += most;
  }
  return sum;
}
