import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../grammar/source/grouped.ts';
import {
  type Contender,
  type ElectionGroup,
  type ElectionMember,
  listEffectiveTrackedObjects,
  type TrackedObject,
  transformTrackLists,
} from '../keepalived/election.ts';
import { listMemberPrimitives, servicesOf } from '../plan/contents.ts';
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
 * A known difference between Pacemaker and Keepalived, which a message of the translation tells the user about.
 * `verify` applies such differences to its model of Keepalived's election. Pacemaker must then behave exactly like the
 * changed model.
 */
export interface Deviation {
  /** The code of the message that tells the user about this difference from Keepalived, such as `KP304`. */
  readonly code: string;
  readonly applied: (group: ElectionGroup) => ElectionGroup;
  /**
   * True if Pacemaker may run the VIPs without their service when no node can run that service. Keepalived would stop
   * the VIPs.
   */
  readonly withoutService: boolean;
  /** The configuration lines that the message about this difference from Keepalived points at. */
  readonly lines: readonly Place[];
  /** The report's entries for the configuration lines in `lines` whose translation is approximate or manual. */
  readonly fates: readonly Fate[];
}

type Change = (group: ElectionGroup, instance: PlanInstance, plan: Plan) => ElectionGroup;

/**
 * For each message that describes a difference from Keepalived, a function that makes the modelled VRRP election behave
 * as Pacemaker will.
 */
const changes: Readonly<Record<string, Change>> = {
  // Stickiness applies to all nodes alike, so preemption cannot differ between nodes.
  KP304: (group, { preempts }) => overrideInstanceSettings(group, () => ({ preempts })),
  // In Pacemaker, a node does not take over the VIPs just because it has started.
  KP314: (group) => overrideInstanceSettings(group, () => ({ takesAtStart: false })),
  KP205: (group) => overrideInstanceSettings(group, () => ({ takesAtStart: false })),
  KP313: (group) => ({ ...group, clamps: false }),
  KP420: addMissingInstances,
  KP354: replaceChecksWithServices,
  // If a service runs in the resource group of another VRRP instance, a check of that service succeeds only on the node
  // that runs that group.
  KP356: (group) =>
    transformTrackLists(group, (tracked) =>
      tracked.map((object) =>
        object.asks === undefined || object.stopped
          ? object
          : { ...object, stopped: createStoppedServiceRecord(object.asks) },
      ),
    ),
  // All instances of a sync group get the priority and preemption of its first instance.
  KP306: (group) =>
    overrideInstanceSettings(group, ({ members: [first] }) => getPriorityAndPreemption(first)),
  KP421: (group) =>
    overrideInstanceSettings(group, (contender) => ({ tracked: mergeTrackedObjects(contender) })),
  KP211: joinSyncGroupOnAllNodes,
  KP203: (group) => overrideInstanceSettings(group, () => ({ virtualRouterId: 0 })),
  KP204: (group) => overrideInstanceSettings(group, () => ({ advertised: [] })),
  KP214: (group) => overrideInstanceSettings(group, () => ({ version: 3 })),
  KP382: (group) =>
    transformTrackLists(group, (tracked) =>
      tracked.flatMap(({ inPacemaker, ...object }) =>
        inPacemaker === 'success' ? [] : { ...object, weight: inPacemaker ?? object.weight },
      ),
    ),
  KP208: (group) => overrideInstanceSettings(group, () => ({ advertIntervalMs: 1000 })),
};

const createStoppedServiceRecord = (unit: string) =>
  ({ unit, state: 'backup', isOwn: false, isGuess: false, isNoticedFirst: false, by: [] }) as const;

interface Announcements {
  readonly plan: Plan;
  readonly diagnostics: readonly Diagnostic[];
}

/** Returns the differences from Keepalived that the translation's messages describe for one instance or sync group. */
export function listReportedBehaviourDifferences(
  group: ElectionGroup,
  instance: PlanInstance,
  { plan, diagnostics }: Announcements,
): Deviation[] {
  const own = new Set(listConfigLinesAffectingElection(group).map(formatFileAndLine));
  return Object.entries(changes).flatMap(([code, change]): Deviation[] => {
    const lines = diagnostics
      .filter((diagnostic) => diagnostic.code === code)
      .map(({ at, notes }) => [at, ...notes.map((note) => note.at)].flatMap((span) => span ?? []))
      .filter((spans) => spans.some((span) => own.has(formatFileAndLine(span))))
      .flat();
    if (lines.length === 0) return [];
    const applied = (election: ElectionGroup) => change(election, instance, plan);
    const withoutService = change === replaceChecksWithServices;
    return [
      {
        code,
        applied,
        withoutService,
        lines: keepOnePositionPerLine(lines),
        fates: findInexactlyTranslatedLines(plan, lines),
      },
    ];
  });
}

/**
 * Changes the model of a VRRP election so that it behaves as Pacemaker will, by applying every difference that the
 * translation's messages describe.
 */
export function adaptElectionToPacemakerBehaviour(
  group: ElectionGroup,
  translation: Announcements,
): ElectionGroup {
  const instance = findResourceGroupForElection(group, translation.plan);
  const deviations = instance ? listReportedBehaviourDifferences(group, instance, translation) : [];
  return deviations.reduce((election, { applied }) => applied(election), group);
}

/** Returns the plan's record of the resource group that replaces a VRRP instance or sync group. */
export function findResourceGroupForElection(
  { contenders }: ElectionGroup,
  { instances }: Plan,
): PlanInstance | undefined {
  const names = new Set(contenders.flatMap(({ members }) => members.map((member) => member.instance)));
  return instances.find((instance) => instance.instances.some((name) => names.has(name)));
}

function findInexactlyTranslatedLines({ fates }: Plan, lines: readonly Place[]): Fate[] {
  const keys = new Set(lines.map(formatFileAndLine));
  return fates.filter((fate) => needsWorkaround(fate.fate) && keys.has(formatFileAndLine(fate)));
}

/** Returns the source lines that influence the elections of a group. */
export function listConfigLinesAffectingElection({ contenders }: ElectionGroup): Place[] {
  return contenders.flatMap(({ members, syncGroup }) => [
    ...members.flatMap(({ from, tracked }) => [...from, ...tracked.flatMap((object) => object.from)]),
    ...(syncGroup ? [...syncGroup.from, ...syncGroup.tracked.flatMap((object) => object.from)] : []),
  ]);
}

/** Converts ranges in configuration files to their start positions, and keeps one position per line. */
export function keepOnePositionPerLine(spans: readonly Place[]): Place[] {
  return [...new Map(spans.map((span) => [formatFileAndLine(span), toSourcePosition(span)])).values()];
}

/** Returns a copy of a VRRP election in which the given settings are applied to all instances on each node. */
function overrideInstanceSettings(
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
 * Changes the model of a VRRP election for checks that are replaced by a service in kp2pcm.yaml.
 * - A node on which a cloned service fails loses the score that `needed-by` sets.
 * - A node on which a service in the VIPs' resource group fails cannot hold the VIPs.
 */
function replaceChecksWithServices(
  group: ElectionGroup,
  { group: id }: PlanInstance,
  plan: Plan,
): ElectionGroup {
  const members = listMemberPrimitives(plan, id);
  const services = servicesOf(plan).flatMap((service) => {
    if (service.origin.rule === 'managed-service') return [];
    const needed = plan.colocations.find(
      (colocation) => colocation.resource === id && colocation.with === `${service.id}-clone`,
    );
    const places = new Set(service.origin.from.map(formatFileAndLine));
    const isMember = members.includes(service);
    const score = isMember ? 'INFINITY' : needed?.score;
    return score === undefined ? [] : [{ id: service.id, score, places, isMember }];
  });
  return transformTrackLists(group, (tracked) => {
    const counted = new Set<string>();
    return tracked.flatMap((object): TrackedObject[] => {
      const service = services.find(({ places }) =>
        object.from.some((span) => places.has(formatFileAndLine(span))),
      );
      if (!service) return [object];
      // Several checks of the same service count only once.
      if (counted.has(service.id)) return [];
      counted.add(service.id);
      const loss = typeof service.score === 'number' ? service.score : 0;
      const { stopped, ...check } = object;
      // Under Keepalived, a check fails on backup nodes if a notify script stops its service there. Drop that failure
      // for a service in the VIPs' resource group, because Pacemaker monitors such a service only on the active node.
      const kept = service.isMember || !stopped ? check : object;
      return [{ ...kept, weight: object.weight > 0 ? loss : -loss, reverse: false }];
    });
  });
}

function getPriorityAndPreemption(member?: ElectionMember): Partial<ElectionMember> {
  return member ? { priority: member.priority, preempts: member.preempts } : {};
}

/** Completes a sync group on nodes that configure only some of its VRRP instances, by adding the missing instances. */
function addMissingInstances(group: ElectionGroup): ElectionGroup {
  const known = new Map(
    group.contenders.flatMap(({ members }) => members.map((member) => [member.instance, member] as const)),
  );
  const contenders = group.contenders.map((contender) => {
    const own = new Map(contender.members.map((member) => [member.instance, member]));
    const [first] = contender.members;
    const like = { ...getPriorityAndPreemption(first), ...(first && { tracked: first.tracked }) };
    const members = [...known].map(([name, member]) => own.get(name) ?? { ...member, ...like });
    return { ...contender, members };
  });
  return { ...group, contenders };
}

/**
 * Returns the scripts, interfaces and other objects that the instances of a sync group track, without duplicates. If
 * any instance tracks an object with weight 0, that weight is used.
 */
function mergeTrackedObjects(contender: Contender): TrackedObject[] {
  const objects = contender.members.flatMap((member) => listEffectiveTrackedObjects(contender, member));
  const same = groupByKey(objects, ({ kind, name }) => `${kind} ${name}`);
  return [...same.values()].map((some) => some.find(({ weight }) => weight === 0) ?? some[0]);
}

/** Joins the instances of a sync group on every node, even if only some nodes configure the sync group. */
function joinSyncGroupOnAllNodes(group: ElectionGroup): ElectionGroup {
  const contenders = [...groupByKey(group.contenders, ({ node }) => node)].map(([node, some]): Contender => {
    if (some.length === 1) return some[0];
    const tied = some.flatMap(({ syncGroup }) => syncGroup ?? []);
    const syncGroup = {
      tracked: tied.flatMap(({ tracked }) => tracked),
      countsMemberWeights: tied.some(({ countsMemberWeights }) => countsMemberWeights),
      from: tied.flatMap(({ from }) => from),
    };
    return { node, members: some.flatMap(({ members }) => members), syncGroup };
  });
  return { ...group, contenders };
}
