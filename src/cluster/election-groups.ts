import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import type { Release } from '../../grammar/source/release.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import {
  after,
  type Conditions,
  type Contender,
  computeMasterDownTimeMs,
  copyGroupWithAllServicesRunning,
  copyGroupWithModifiedChecks,
  doesVersionRequireMatchingVipsInAdverts,
  type ElectionGroup,
  type ElectionMember,
  isPriorityReducedWhenTwoNodesHave255,
  listChecksWithEffectiveWeights,
  startsAsMaster,
  type TrackedKind,
  type TrackedObject,
  usualConditions,
} from '../keepalived/election.ts';
import { indexSyncGroupsByInstanceName } from '../keepalived/instances/sync-group.ts';
import { ownerPriority } from '../keepalived/instances/vrrp-instance.ts';
import type {
  StoppedCheck,
  SyncGroup,
  TrackEntry,
  TrackLists,
  VrrpInstance,
} from '../keepalived/node-configuration.ts';
import { settle } from '../keepalived/run-election.ts';
import { recogniseServiceOrPingCheck, type SimpleCheck } from '../keepalived/services/service-idioms.ts';
import type { BoundDirective } from '../keepalived/words/bound-directive.ts';
import { toIpAddressKey } from '../keepalived/words/ip-address.ts';
import type { FailoverCluster, FailoverGroup } from './failover-cluster.ts';
import { clusterFindings } from './findings.ts';
import { splitInterfacesIntoTrackedAndUntracked } from './link-model.ts';

/** A block, such as vrrp_script, that defines a check for a track_* list. */
interface CheckDefinition {
  readonly name: string;
  readonly directive: BoundDirective;
  /** True for a BFD instance that has no session and therefore can never be up. */
  readonly isNeverUp?: boolean;
  /**
   * Present if the vrrp_script runs a command that stops Keepalived. `fails` is true if the script exits with an error
   * after that command.
   */
  readonly stop?: { readonly fails: boolean } | undefined;
  readonly idiom?: SimpleCheck | undefined;
}

/**
 * The blocks that define a node's checks, such as vrrp_script blocks. They are looked up first by the kind of check
 * (such as `script`) and then by the name that a track_* entry uses.
 */
type CheckDefinitions = Readonly<Record<TrackedKind, ReadonlyMap<string, readonly CheckDefinition[]>>>;

const groupByName = (definitions: readonly CheckDefinition[]) => groupByKey(definitions, ({ name }) => name);

/** Builds a model of the VRRP election for each sync group, and for each instance that is in no sync group. */
export function buildVrrpElectionModels({ groups, configurations }: FailoverCluster): ElectionGroup[] {
  // Group the vrrp_script blocks of all nodes by name, because Pacemaker runs same-named scripts as one cloned
  // resource.
  const script = groupByName(
    configurations.flatMap(({ scripts, actingScripts = [] }) =>
      scripts.map((defined) => {
        const call = actingScripts.find(
          ({ check, call }) => check === defined.name && call?.verb === 'stop',
        )?.call;
        return {
          ...defined,
          stop: call,
          idiom: recogniseServiceOrPingCheck(defined),
        };
      }),
    ),
  );
  const nodes = configurations.map((configuration) => ({
    node: configuration.node,
    release: configuration.release,
    stoppedChecks: configuration.stoppedChecks ?? [],
    // An instance belongs to the first sync group that names it.
    syncGroups: indexSyncGroupsByInstanceName(configuration.syncGroups),
    definitions: {
      script,
      file: groupByName(configuration.trackFiles),
      process: groupByName(
        configuration.trackProcesses.map((defined) => ({
          ...defined,
          idiom: recogniseServiceOrPingCheck(defined),
        })),
      ),
      bfd: groupByName(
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
    contenders: nodes.flatMap((node) => listSyncGroupsAndUngroupedInstances(group, node)),
  }));
}

/** The parts of one node's configuration that are needed to model its VRRP elections. */
interface NodeElectionSettings {
  readonly node: string;
  readonly release: Release;
  readonly syncGroups: ReadonlyMap<string, SyncGroup>;
  readonly definitions: CheckDefinitions;
  readonly stoppedChecks: readonly StoppedCheck[];
}

/**
 * Returns one node's candidates in a VRRP election. A sync group is a single candidate, because its instances become
 * master together. Each instance outside a sync group is a separate candidate.
 */
function listSyncGroupsAndUngroupedInstances(
  group: FailoverGroup,
  nodeSettings: NodeElectionSettings,
): Contender[] {
  const { node, syncGroups, definitions } = nodeSettings;
  const instancesOnNode = group.instances.flatMap(({ name, members }) =>
    members
      .filter((member) => member.node === node)
      .map(({ configured }) => ({ instance: name, configured, syncGroup: syncGroups.get(configured.name) })),
  );
  const buildMembers = (some: typeof instancesOnNode) =>
    some.map(({ instance, configured }) =>
      convertVrrpInstanceToElectionModel(instance, configured, nodeSettings),
    );
  const instancesBySyncGroup = groupByKey(instancesOnNode, ({ syncGroup }) => syncGroup);
  const contenders: Contender[] = [
    ...[...instancesBySyncGroup].flatMap(([syncGroup, some]) => {
      if (!syncGroup) return [];
      const { countsMemberWeights, directive } = syncGroup;
      const tracked = listTrackedChecks(syncGroup, definitions);
      const from = [directive.directive.span];
      const entries = { tracked, countsMemberWeights: countsMemberWeights.value, from };
      return { node, members: buildMembers(some), syncGroup: entries };
    }),
    ...(instancesBySyncGroup.get(undefined) ?? []).map((instance) => ({
      node,
      members: buildMembers([instance]),
    })),
  ];
  return contenders.map((contender) => markChecksOfStoppedServices(contender, nodeSettings.stoppedChecks));
}

/**
 * Marks the checks that will fail because a notify script stops the service that they test. For example, chk_haproxy
 * fails on a backup node if notify_backup stops haproxy.
 */
function markChecksOfStoppedServices(
  electionCandidate: Contender,
  stoppedChecks: readonly StoppedCheck[],
): Contender {
  if (stoppedChecks.length === 0) return electionCandidate;
  const { members, syncGroup } = electionCandidate;
  const blocks = new Set([...members, ...(syncGroup ? [syncGroup] : [])].map(({ from: [block] }) => block));
  const masterDownTimeMs = Math.min(
    ...members.map((member) => computeMasterDownTimeMs(member, member.priority)),
  );
  const takesAtStart = members.some((member) => member.takesAtStart);
  const markIfStopped = (object: TrackedObject): TrackedObject => {
    const found = stoppedChecks.filter(({ kind, name }) => kind === object.kind && name === object.name);
    const isOwn = ({ owner }: StoppedCheck) => blocks.has(owner.directive.span);
    // Several notify scripts may stop the same service. Prefer the script of the VRRP instance or sync group that is
    // being simulated.
    const check = found.find(isOwn) ?? found[0];
    // A check with `reverse` expects its service to be down, so stopping the service does no harm.
    const expectsStoppedService = object.reverse;
    // Stopping a service does no harm if notify_fault starts it again. This needs a check with weight 0, because only
    // such a check leads to the state FAULT.
    const recoversInFault = object.weight === 0 && check?.stop.startsInFault;
    if (!check || expectsStoppedService || recoversInFault) return object;
    const { unit, state, from, at } = check.stop;
    const isNoticedFirst = !takesAtStart && check.failsAfterMs < masterDownTimeMs;
    const by = [from.directive.span, ...(at ? [at] : [])];
    const isConditional = check.asks !== 'perhaps' && !(check.isAlwaysAsked && check.stop.isCertain);
    const isGuess = check.asks === 'perhaps' || isConditional;
    return {
      ...object,
      stopped: {
        unit,
        state,
        isOwn: isOwn(check),
        isGuess,
        ...(isConditional && { isConditional: check.dependsOnShell ? 'on whether sh is bash' : true }),
        isNoticedFirst,
        by,
      },
    };
  };
  return {
    ...electionCandidate,
    members: members.map((member) => ({ ...member, tracked: member.tracked.map(markIfStopped) })),
    ...(syncGroup && { syncGroup: { ...syncGroup, tracked: syncGroup.tracked.map(markIfStopped) } }),
  };
}

function convertVrrpInstanceToElectionModel(
  instanceName: string,
  vrrp: VrrpInstance,
  { release, definitions }: NodeElectionSettings,
): ElectionMember {
  const { priority, preempts, sourceAddress, virtualRouterId, advertIntervalMs } = vrrp;
  const settings = [priority, preempts, virtualRouterId, advertIntervalMs, vrrp.version];
  const lines = [vrrp.directive, ...[...settings, ...vrrp.addresses].map(({ from }) => from)];
  const { tracked: watched, untracked } = splitInterfacesIntoTrackedAndUntracked(vrrp, release);
  // True for a redundant track_interface entry, such as `eth1 weight 10` when a VIP has `dev eth1`. Keepalived already
  // goes to FAULT when eth1 fails, so the weight has no effect.
  const isRedundantTrackInterface = ({ kind, name }: TrackedObject) =>
    // Keepalived up to 1.4 applies the weight of `track_interface { eth0 weight 10 }` even if the VRRP instance itself
    // runs on eth0. So always keep a track_interface entry for the interface on which the instance runs.
    kind === 'interface' && name !== vrrp.interface.value && watched.some((other) => other.name === name);
  const entries = listTrackedChecks(vrrp, definitions).filter((entry) => !isRedundantTrackInterface(entry));
  return {
    instance: instanceName,
    priority: priority.value,
    preempts: preempts.value,
    ...(startsAsMaster(vrrp, release) && { takesAtStart: true }),
    ...(priority.value === ownerPriority &&
      isPriorityReducedWhenTwoNodesHave255(release) && { givesWayToOwner: true }),
    preemptDelayMs: vrrp.preemptDelayMs.value,
    version: vrrp.version.value,
    advertIntervalMs: advertIntervalMs.value,
    downTimerAdverts: vrrp.downTimerAdverts.value,
    virtualRouterId: virtualRouterId.value,
    advertised: (doesVersionRequireMatchingVipsInAdverts(release) ? vrrp.addresses : [])
      .filter(({ excluded }) => !excluded)
      .map(({ address }) => toIpAddressKey(address))
      .sort(),
    ...(sourceAddress.value && { sourceAddress: sourceAddress.value.value }),
    tracked: [...watched, ...entries],
    ...(untracked.length > 0 && { untrackedLinks: untracked }),
    from: lines.flatMap((line) => line?.directive.span ?? []),
  };
}

/** Returns the track_* entries of an instance or sync group, each combined with the block that defines the check. */
function listTrackedChecks(source: TrackLists, definitions: CheckDefinitions): TrackedObject[] {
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
        // Record whether the track_* line has options, as in `chk_haproxy weight 10`. Such a line sets its own weight.
        ...(from.directive.words.length > 1 && { ownWeight: true }),
        ...(defined.some(({ isNeverUp }) => isNeverUp) && { isNeverUp: true }),
        ...(idiom?.kind === 'service' && { asks: idiom.unit }),
        from: [from, ...defined.map(({ directive }) => directive)].map(({ directive }) => directive.span),
      };
    }),
  );
}

/**
 * To find out whether a weighted check can cause a failover, kp2pcm tries every combination of failed checks on a node.
 * This is the maximum number of checks for that search. With more checks, kp2pcm assumes that each of them can cause a
 * failover.
 */
const maxChecksToCombine = 7;

/** Keepalived accepts track_script weights from -253 to 253. */
const highestWeight = 253;

/**
 * Reports weighted checks whose failure never causes a failover, for example because the weight is too small. A check
 * is reported only if this is true both with Keepalived and after the migration to Pacemaker.
 * @param toPacemakerModel Returns how the given VRRP election will behave after the migration.
 * @param describeMigration Returns what the migration means for a check, if there is more to say than usual.
 */
export function reportChecksThatNeverCauseFailover(
  { nodes }: FailoverCluster,
  elections: readonly ElectionGroup[],
  toPacemakerModel: (group: ElectionGroup) => ElectionGroup,
  describeMigration: (group: ElectionGroup, check: TrackedObject) => string | undefined,
): Diagnostic[] {
  // Do not look for ineffective weights if a node's keepalived.conf is missing, because its priorities are unknown.
  if (nodes.length < 2 || nodes.some(({ file }) => file === undefined)) return [];
  // A check can fail permanently because a notify script stops the service that it tests, such as haproxy. kp2pcm
  // reports that problem elsewhere. This function looks only for weights that never cause a failover, so it simulates
  // the VRRP elections with all services running.
  return elections.flatMap((group) =>
    reportChecksWithIneffectiveWeight(
      copyGroupWithAllServicesRunning(group),
      () => copyGroupWithAllServicesRunning(toPacemakerModel(group)),
      (check) => describeMigration(group, check),
    ),
  );
}

function reportChecksWithIneffectiveWeight(
  group: ElectionGroup,
  buildPacemakerModel: () => ElectionGroup,
  describeMigration: (check: TrackedObject) => string | undefined,
): Diagnostic[] {
  const weightedChecks = group.contenders.map(listWeightedChecks);
  // Do not look for ineffective weights if a check is a track_file or has `reverse`, because the resulting priority is
  // hard to predict. A tracked file can change it by any amount. With `reverse`, a failure can raise it.
  if (weightedChecks.flat().some(({ kind, reverse }) => kind === 'file' || reverse)) return [];
  if (weightedChecks.every((objects) => objects.length === 0)) return [];
  const mastersPerInstance = settle(group, usualConditions, []).map(({ masters }) => masters);
  const [first] = mastersPerInstance.flat();
  if (first === undefined || mastersPerInstance.some((masters) => masters.length !== 1)) return [];
  const isIneffectiveIn = (election: ElectionGroup) => (object: TrackedObject) =>
    mastersPerInstance.flat().every((index) => !canCauseFailover(election, index, object));
  const ineffectiveChecks = weightedChecks[first]?.filter(isIneffectiveIn(group)) ?? [];
  if (ineffectiveChecks.length === 0) return [];
  return ineffectiveChecks
    .filter(isIneffectiveIn(buildPacemakerModel()))
    .map((object) => reportCheckThatCausesNoFailover(group, first, object, describeMigration(object)));
}

const isSameTrackedObject = (one: TrackedObject, other: TrackedObject) =>
  one.kind === other.kind && one.name === other.name;

/**
 * Returns the weighted checks of one node. Each check is listed once, even if several instances of a sync group track
 * it.
 */
function listWeightedChecks(contender: Contender): TrackedObject[] {
  const members = contender.members.map((member) => ({
    ...member,
    // Keepalived ignores the weights of checks on a node with priority 255, and kp2pcm must warn about such useless
    // weights. But `listChecksWithEffectiveWeights` leaves out the checks whose weights are ignored. So pass priority
    // 254 instead of 255 to that function, to get those checks too.
    priority: Math.min(member.priority, ownerPriority - 1),
  }));
  const all = members.flatMap((member) => listChecksWithEffectiveWeights({ ...contender, members }, member));
  return all.filter(
    (object, index) =>
      object.weight !== 0 &&
      !object.isNeverUp &&
      all.findIndex((other) => isSameTrackedObject(object, other)) === index,
  );
}

/**
 * True if the failure of a tracked check causes a failover, alone or together with other failures on the active node.
 */
function canCauseFailover(group: ElectionGroup, index: number, object: TrackedObject): boolean {
  const contender = group.contenders[index];
  if (!contender) return false;
  const others = listWeightedChecks(contender).filter((other) => !isSameTrackedObject(object, other));
  if (others.length >= maxChecksToCombine) return true;
  const fail = (conditions: Conditions, failed: TrackedObject) =>
    after(conditions, { kind: 'fails', node: contender.node, object: failed });
  const causesFailover = (conditions: Conditions) => wouldNodeStopBeingMaster(group, index, conditions);
  let combinations: readonly Conditions[] = [usualConditions];
  for (const other of others)
    combinations = combinations.flatMap((conditions) => [conditions, fail(conditions, other)]);
  return combinations.some(
    (conditions) => !causesFailover(conditions) && causesFailover(fail(conditions, object)),
  );
}

const keywords = {
  script: 'vrrp_script',
  interface: 'the interface',
  process: 'vrrp_track_process',
  file: 'track_file',
  bfd: 'bfd_instance',
} as const;

function wouldNodeStopBeingMaster(
  election: ElectionGroup,
  contenderIndex: number,
  conditions: Conditions,
): boolean {
  return settle(election, conditions, [contenderIndex]).some(
    ({ masters }) => !masters.includes(contenderIndex),
  );
}

function reportCheckThatCausesNoFailover(
  group: ElectionGroup,
  index: number,
  object: TrackedObject,
  afterMigration: string | undefined,
): Diagnostic {
  const { name, kind, from } = object;
  const node = group.contenders[index]?.node;
  const neededWeightText = describeWeightNeededForFailover(group, index, object);
  return report(clusterFindings.checkMovesNothing, {
    summary: `${keywords[kind]} ${name} never moves ${group.name} away from ${node}`,
    detail: `The VIPs stay on that node when the check fails: ${describeWhyCheckCausesNoFailover(group, index, object)}.`,
    after: afterMigration,
    at: from[0],
    help: `to cause a failover, give the check ${neededWeightText}weight 0; with weight 0, a node releases the VIPs while the check fails`,
  });
}

function describeWhyCheckCausesNoFailover(
  { contenders }: ElectionGroup,
  index: number,
  object: TrackedObject,
): string {
  const hasPriority255 = contenders[index]?.members.some(
    ({ priority, tracked }) =>
      priority === ownerPriority && tracked.some((candidate) => isSameTrackedObject(candidate, object)),
  );
  if (hasPriority255) return 'Keepalived ignores weights on a node with priority 255';
  const others = contenders.filter((_, place) => place !== index);
  return others.every(({ members }) => members.some(({ preempts }) => !preempts))
    ? 'because of nopreempt, no other node takes over, even with a higher priority'
    : `with weight ${object.weight}, no other node gets a higher priority`;
}

/**
 * Describes the weight that a check needs so that its failure causes a failover, such as "a weight below -50". A weight
 * with the same sign as the configured weight is tried first. Returns an empty string if no weight is enough.
 */
function describeWeightNeededForFailover(group: ElectionGroup, index: number, object: TrackedObject): string {
  const node = group.contenders[index]?.node ?? '';
  const failed = after(usualConditions, { kind: 'fails', node, object });
  const isEnough = (weight: number) => {
    // Test whether a failure of the check would cause a failover if the user changed its weight to `weight`. Apply the
    // new weight on all nodes, in a copy of the election model.
    const changed = copyGroupWithModifiedChecks(group, (tracked) =>
      tracked.map((candidate) =>
        isSameTrackedObject(candidate, object) ? { ...candidate, weight } : candidate,
      ),
    );
    return (
      !wouldNodeStopBeingMaster(changed, index, usualConditions) &&
      wouldNodeStopBeingMaster(changed, index, failed)
    );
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
