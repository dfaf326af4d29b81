import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import {
  type Conditions,
  type Contender,
  copyGroupWithModifiedChecks,
  type ElectionGroup,
  type ElectionMember,
  listChecksWithEffectiveWeights,
  type TrackedObject,
} from '../keepalived/election.ts';
import { listPrimitivesInGroupOrClone, servicesOf } from '../plan/contents.ts';
import { findResourceGroupForElection } from '../plan/placement-model.ts';
import {
  type Fate,
  formatFileAndLine,
  needsWorkaround,
  type Place,
  type Plan,
  type PlanInstance,
  toSourcePosition,
} from '../plan/plan.ts';

/**
 * An expected difference between the behaviour of Pacemaker and Keepalived, which kp2pcm reports during the
 * translation.
 * `kp2pcm verify` changes its simulation of Keepalived to include this difference. Pacemaker must then match the
 * changed simulation exactly.
 */
export interface Deviation {
  /** The code of the message that tells the user about this difference from Keepalived, such as `KP304`. */
  readonly code: string;
  readonly applyToElection: (group: ElectionGroup) => ElectionGroup;
  /**
   * True if Pacemaker may keep the VIPs up when a service, such as haproxy, has failed on every node. Keepalived
   * removes the VIPs in that case. `verify` treats this as an expected difference, because kp2pcm has told the user
   * about it.
   */
  readonly allowsVipsWithoutService: boolean;
  /** True if Pacemaker must differ in this way. Doing the same as Keepalived, such as a failback, is then a failure. */
  readonly isPromise?: true;
  /** True if the message promises no particular result under these conditions. */
  readonly isUndecided?: (conditions: Conditions) => boolean;
  /** The lines of keepalived.conf that cause this difference between Keepalived and Pacemaker. */
  readonly lines: readonly Place[];
  /**
   * The texts in MIGRATION.md that tell the user how Pacemaker will differ from Keepalived. Each text is about one line
   * of keepalived.conf that kp2pcm could not translate exactly.
   */
  readonly reportEntries: readonly Fate[];
}

type ElectionAdjustment = (group: ElectionGroup, instance: PlanInstance, plan: Plan) => ElectionGroup;

/**
 * Functions that change the simulation of Keepalived so that it behaves as Pacemaker will. Each key is the code of a
 * kp2pcm message that reports a difference between the two, such as KP304.
 */
const adjustmentsByMessageCode: Readonly<Record<string, ElectionAdjustment>> = {
  // Make the simulated Keepalived imitate Pacemaker: give all nodes the same preemption setting. Pacemaker replaces
  // nopreempt with resource stickiness, which cannot differ between nodes.
  KP304: (group, { preempts }) => overrideSettingsOfAllVrrpInstances(group, () => ({ preempts })),
  // Make the simulated Keepalived imitate Pacemaker: a node does not take the VIPs from the master just because the
  // node has started.
  KP314: (group) => overrideSettingsOfAllVrrpInstances(group, () => ({ takesAtStart: false })),
  KP205: (group) => overrideSettingsOfAllVrrpInstances(group, () => ({ takesAtStart: false })),
  KP313: (group) => ({ ...group, clamps: false }),
  KP420: copyVrrpInstancesToNodesThatLackThem,
  KP354: replaceWeightsWithColocationScores,
  // Make the simulated Keepalived imitate Pacemaker: a checked service, such as haproxy, runs only on the node that
  // holds the VIPs, and is stopped on the backup nodes.
  KP356: (group) =>
    copyGroupWithModifiedChecks(group, (tracked) =>
      tracked.map((object) =>
        object.asks === undefined || object.stopped
          ? object
          : { ...object, stopped: markServiceAsStoppedOnBackups(object.asks) },
      ),
    ),
  // Make the simulated Keepalived imitate Pacemaker: all instances of a sync group get the priority and preemption
  // setting of the first instance. A resource group has only one set of these settings.
  KP306: (group) =>
    overrideSettingsOfAllVrrpInstances(group, ({ members: [first] }) => getPriorityAndPreemption(first)),
  KP421: (group) =>
    overrideSettingsOfAllVrrpInstances(group, (contender) => ({
      tracked: listSyncGroupChecksWithoutDuplicates(contender),
    })),
  KP211: simulateSyncGroupOnAllNodes,
  KP203: (group) => overrideSettingsOfAllVrrpInstances(group, () => ({ virtualRouterId: 0 })),
  KP204: (group) => overrideSettingsOfAllVrrpInstances(group, () => ({ advertised: [] })),
  KP214: (group) => overrideSettingsOfAllVrrpInstances(group, () => ({ version: 3 })),
  KP382: (group) =>
    copyGroupWithModifiedChecks(group, (tracked) =>
      tracked.flatMap(({ inPacemaker, ...object }) =>
        inPacemaker === 'success' ? [] : { ...object, weight: inPacemaker ?? object.weight },
      ),
    ),
  KP208: (group) => overrideSettingsOfAllVrrpInstances(group, () => ({ advertIntervalMs: 1000 })),
};

const markServiceAsStoppedOnBackups = (unit: string) =>
  ({ unit, state: 'backup', isOwn: false, isGuess: false, isNoticedFirst: false, by: [] }) as const;

interface PlanWithMessages {
  readonly plan: Plan;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Lists how Pacemaker will differ from Keepalived for one VRRP instance or sync group. The list is derived from the
 * warnings and notes that kp2pcm printed when translating.
 */
export function listReportedBehaviourDifferences(
  group: ElectionGroup,
  instance: PlanInstance,
  { plan, diagnostics }: PlanWithMessages,
): Deviation[] {
  const electionLines = new Set(listConfigLinesAffectingElection(group).map(formatFileAndLine));
  return Object.entries(adjustmentsByMessageCode).flatMap(([code, change]): Deviation[] => {
    const lines = diagnostics
      .filter((diagnostic) => diagnostic.code === code)
      .map(({ at, notes }) => [at, ...notes.map((note) => note.at)].flatMap((span) => span ?? []))
      .filter((spans) => spans.some((span) => electionLines.has(formatFileAndLine(span))))
      .flat();
    if (lines.length === 0) return [];
    const applyToElection = (election: ElectionGroup) => change(election, instance, plan);
    const allowsVipsWithoutService = change === replaceWeightsWithColocationScores;
    return [
      {
        code,
        applyToElection,
        allowsVipsWithoutService,
        lines: listDistinctSourceLines(lines),
        reportEntries: findInexactlyTranslatedLines(plan, lines),
      },
    ];
  });
}

/**
 * Returns a copy of a simulated VRRP election that behaves as Pacemaker will. To achieve this, it applies each
 * difference between Keepalived and Pacemaker that kp2pcm reported during the translation.
 */
export function adjustVrrpSimulationToMatchPacemaker(
  simulatedElection: ElectionGroup,
  translation: PlanWithMessages,
): ElectionGroup {
  const instance = findResourceGroupForElection(simulatedElection, translation.plan);
  const deviations = instance
    ? listReportedBehaviourDifferences(simulatedElection, instance, translation)
    : [];
  return deviations.reduce((election, { applyToElection }) => applyToElection(election), simulatedElection);
}

function findInexactlyTranslatedLines({ fates }: Plan, lines: readonly Place[]): Fate[] {
  const keys = new Set(lines.map(formatFileAndLine));
  return fates.filter((outcome) => needsWorkaround(outcome.fate) && keys.has(formatFileAndLine(outcome)));
}

/** Returns the source lines that influence the elections of a group. */
export function listConfigLinesAffectingElection({ contenders }: ElectionGroup): Place[] {
  return contenders.flatMap(({ members, syncGroup }) => [
    ...members.flatMap(({ from, tracked }) => [...from, ...tracked.flatMap((object) => object.from)]),
    ...(syncGroup ? [...syncGroup.from, ...syncGroup.tracked.flatMap((object) => object.from)] : []),
  ]);
}

/** Converts ranges in configuration files to their start positions, and keeps one position per line. */
export function listDistinctSourceLines(spans: readonly Place[]): Place[] {
  return [...new Map(spans.map((span) => [formatFileAndLine(span), toSourcePosition(span)])).values()];
}

/**
 * Returns a copy of a simulated VRRP election in which some settings, such as the priority, are overridden in every
 * instance.
 */
function overrideSettingsOfAllVrrpInstances(
  group: ElectionGroup,
  settingsOf: (contender: Contender) => Partial<ElectionMember>,
): ElectionGroup {
  const contenders = group.contenders.map((contender) => {
    const settings = settingsOf(contender);
    return { ...contender, members: contender.members.map((member) => ({ ...member, ...settings })) };
  });
  return { ...group, contenders };
}

/**
 * Makes a simulated VRRP election react as Pacemaker does when a service of kp2pcm.yaml, such as haproxy, fails. For
 * example, if haproxy has the weight 50 under needed-by, a failed haproxy check lowers the node's priority by 50.
 */
function replaceWeightsWithColocationScores(
  group: ElectionGroup,
  { group: id }: PlanInstance,
  plan: Plan,
): ElectionGroup {
  const members = listPrimitivesInGroupOrClone(plan, id);
  const services = servicesOf(plan).flatMap((service) => {
    const cloneColocation = plan.colocations.find(
      (colocation) => colocation.resource === id && colocation.with === `${service.id}-clone`,
    );
    const places = new Set(service.origin.from.map(formatFileAndLine));
    const isMember = members.includes(service);
    const score = isMember ? 'INFINITY' : cloneColocation?.score;
    return score === undefined ? [] : [{ id: service.id, score, places, isMember }];
  });
  return copyGroupWithModifiedChecks(group, (tracked) => {
    const counted = new Set<string>();
    return tracked.flatMap((object): TrackedObject[] => {
      const service = services.find(({ places }) =>
        object.from.some((span) => places.has(formatFileAndLine(span))),
      );
      if (!service) return [object];
      // If several checks test the same service, simulate only the first one. Pacemaker lowers a node's score only once
      // for a failed service.
      if (counted.has(service.id)) return [];
      counted.add(service.id);
      // Convert the colocation score INFINITY to the track script weight 0. Both mean that a node must give up the VIPs
      // when the service fails.
      const loss = typeof service.score === 'number' ? service.score : 0;
      const { stopped, ...check } = object;
      // This code adjusts a simulated Keepalived check so that it behaves like Pacemaker. A service such as haproxy may
      // be in the resource group of the VIPs. It is then stopped on purpose on the backup nodes, and Pacemaker does not
      // count that as a failure. So the simulated haproxy check must not fail either when a notify script stops
      // haproxy.
      const adjustedCheck = service.isMember || !stopped ? check : object;
      return [{ ...adjustedCheck, weight: object.weight > 0 ? loss : -loss, reverse: false }];
    });
  });
}

function getPriorityAndPreemption(member?: ElectionMember): Partial<ElectionMember> {
  return member ? { priority: member.priority, preempts: member.preempts } : {};
}

/** Completes a sync group on nodes that configure only some of its VRRP instances, by adding the missing instances. */
function copyVrrpInstancesToNodesThatLackThem(simulatedSyncGroup: ElectionGroup): ElectionGroup {
  const allMembers = new Map(
    simulatedSyncGroup.contenders.flatMap(({ members }) =>
      members.map((member) => [member.instance, member] as const),
    ),
  );
  const contenders = simulatedSyncGroup.contenders.map((contender) => {
    const nodeMembers = new Map(contender.members.map((member) => [member.instance, member]));
    const [first] = contender.members;
    const inheritedSettings = {
      ...getPriorityAndPreemption(first),
      ...(first && { tracked: first.tracked }),
    };
    const members = [...allMembers].map(
      ([name, member]) => nodeMembers.get(name) ?? { ...member, ...inheritedSettings },
    );
    return { ...contender, members };
  });
  return { ...simulatedSyncGroup, contenders };
}

/**
 * Returns all scripts, interfaces and other checks that the instances of a sync group track, each only once. If the
 * instances give a check different weights, weight 0 takes precedence.
 */
function listSyncGroupChecksWithoutDuplicates(syncGroupOnNode: Contender): TrackedObject[] {
  const objects = syncGroupOnNode.members.flatMap((member) =>
    listChecksWithEffectiveWeights(syncGroupOnNode, member),
  );
  const same = groupByKey(objects, ({ kind, name }) => `${kind} ${name}`);
  return [...same.values()].map((some) => some.find(({ weight }) => weight === 0) ?? some[0]);
}

/**
 * Makes the simulated Keepalived move VRRP instances together on all nodes, as a Pacemaker resource group does. For
 * example, if only lb1 has a vrrp_sync_group, the simulation adds a sync group on lb2 too.
 */
function simulateSyncGroupOnAllNodes(group: ElectionGroup): ElectionGroup {
  const contenders = [...groupByKey(group.contenders, ({ node }) => node)].map(
    ([node, nodeContenders]): Contender => {
      if (nodeContenders.length === 1) return nodeContenders[0];
      const syncGroups = nodeContenders.flatMap(({ syncGroup }) => syncGroup ?? []);
      const syncGroup = {
        tracked: syncGroups.flatMap(({ tracked }) => tracked),
        countsMemberWeights: syncGroups.some(({ countsMemberWeights }) => countsMemberWeights),
        from: syncGroups.flatMap(({ from }) => from),
      };
      return { node, members: nodeContenders.flatMap(({ members }) => members), syncGroup };
    },
  );
  return { ...group, contenders };
}
