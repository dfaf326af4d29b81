import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../grammar/source/grouped.ts';
import {
  type Contender,
  countedObjects,
  type ElectionGroup,
  type ElectionMember,
  type TrackedObject,
  withTracked,
} from '../keepalived/election.ts';
import { listMemberPrimitives, servicesOf } from '../plan/contents.ts';
import {
  type Fate,
  lineOf,
  needsWorkaround,
  type Place,
  type Plan,
  type PlanInstance,
  placeOf,
} from '../plan/plan.ts';

/**
 * A difference from Keepalived that a message of the translation announces. It is modelled as a change to Keepalived's
 * election. `verify` accepts Pacemaker's behaviour only if such changes explain it completely.
 */
export interface Deviation {
  /** The code of the message that announces the difference. */
  readonly code: string;
  readonly applied: (group: ElectionGroup) => ElectionGroup;
  /**
   * True if Pacemaker may run the VIPs without their service when no node can run that service. Keepalived would stop
   * the VIPs.
   */
  readonly withoutService: boolean;
  /** The source lines to which the message refers. */
  readonly lines: readonly Place[];
  /** The outcomes of those source lines that are not translated exactly. */
  readonly fates: readonly Fate[];
}

type Change = (group: ElectionGroup, instance: PlanInstance, plan: Plan) => ElectionGroup;

/** For each message code, the change to Keepalived's election that models the announced difference. */
const changes: Readonly<Record<string, Change>> = {
  // Stickiness applies to all nodes alike, so preemption cannot differ between nodes.
  KP304: (group, { preempts }) => overrideMemberSettings(group, () => ({ preempts })),
  // A node that starts does not take over the VIPs.
  KP314: (group) => overrideMemberSettings(group, () => ({ takesAtStart: false })),
  KP205: (group) => overrideMemberSettings(group, () => ({ takesAtStart: false })),
  KP313: (group) => ({ ...group, clamps: false }),
  KP420: addMissingInstances,
  KP354: replaceChecksWithServices,
  // A check for a service that runs with another group succeeds only on the node of that group.
  KP356: (group) =>
    withTracked(group, (tracked) =>
      tracked.map((object) =>
        object.asks === undefined || object.stopped
          ? object
          : { ...object, stopped: createStoppedService(object.asks) },
      ),
    ),
  // All instances of a sync group get the priority and preemption of its first instance.
  KP306: (group) => overrideMemberSettings(group, ({ members: [first] }) => preferenceOf(first)),
  KP421: (group) =>
    overrideMemberSettings(group, (contender) => ({ tracked: mergeTrackedObjects(contender) })),
  KP211: joinSyncGroupOnAllNodes,
  KP203: (group) => overrideMemberSettings(group, () => ({ virtualRouterId: 0 })),
  KP204: (group) => overrideMemberSettings(group, () => ({ advertised: [] })),
  KP214: (group) => overrideMemberSettings(group, () => ({ version: 3 })),
  KP382: (group) =>
    withTracked(group, (tracked) =>
      tracked.flatMap(({ inPacemaker, ...object }) =>
        inPacemaker === 'success' ? [] : { ...object, weight: inPacemaker ?? object.weight },
      ),
    ),
  KP208: (group) => overrideMemberSettings(group, () => ({ advertIntervalMs: 1000 })),
};

const createStoppedService = (unit: string) =>
  ({ unit, state: 'backup', isOwn: false, isGuess: false, isNoticedFirst: false, by: [] }) as const;

interface Announcements {
  readonly plan: Plan;
  readonly diagnostics: readonly Diagnostic[];
}

/** Returns the deviations that the messages of the translation announce for a group. */
export function findAnnouncedDeviations(
  group: ElectionGroup,
  instance: PlanInstance,
  { plan, diagnostics }: Announcements,
): Deviation[] {
  const own = new Set(listElectionLines(group).map(lineOf));
  return Object.entries(changes).flatMap(([code, change]): Deviation[] => {
    const lines = diagnostics
      .filter((diagnostic) => diagnostic.code === code)
      .map(({ at, notes }) => [at, ...notes.map((note) => note.at)].flatMap((span) => span ?? []))
      .filter((spans) => spans.some((span) => own.has(lineOf(span))))
      .flat();
    if (lines.length === 0) return [];
    const applied = (election: ElectionGroup) => change(election, instance, plan);
    const withoutService = change === replaceChecksWithServices;
    return [
      {
        code,
        applied,
        withoutService,
        lines: toUniquePlaces(lines),
        fates: findInexactOutcomes(plan, lines),
      },
    ];
  });
}

/** Applies all announced deviations to an election, so that it describes Pacemaker's behaviour. */
export function applyAnnouncedDeviations(group: ElectionGroup, translation: Announcements): ElectionGroup {
  const instance = findPlanInstance(group, translation.plan);
  const deviations = instance ? findAnnouncedDeviations(group, instance, translation) : [];
  return deviations.reduce((election, { applied }) => applied(election), group);
}

/** Returns the entry of the plan that corresponds to a Keepalived failover group. */
export function findPlanInstance(
  { contenders }: ElectionGroup,
  { instances }: Plan,
): PlanInstance | undefined {
  const names = new Set(contenders.flatMap(({ members }) => members.map((member) => member.instance)));
  return instances.find((instance) => instance.instances.some((name) => names.has(name)));
}

function findInexactOutcomes({ fates }: Plan, lines: readonly Place[]): Fate[] {
  const keys = new Set(lines.map(lineOf));
  return fates.filter((fate) => needsWorkaround(fate.fate) && keys.has(lineOf(fate)));
}

/** Returns the source lines that influence the elections of a group. */
export function listElectionLines({ contenders }: ElectionGroup): Place[] {
  return contenders.flatMap(({ members, syncGroup }) => [
    ...members.flatMap(({ from, tracked }) => [...from, ...tracked.flatMap((object) => object.from)]),
    ...(syncGroup ? [...syncGroup.from, ...syncGroup.tracked.flatMap((object) => object.from)] : []),
  ]);
}

/** Converts spans to source positions, and keeps one position per line. */
export function toUniquePlaces(spans: readonly Place[]): Place[] {
  return [...new Map(spans.map((span) => [lineOf(span), placeOf(span)])).values()];
}

/** Returns a copy of the election in which all members of each contender get the same settings. */
function overrideMemberSettings(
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
 * Models checks that a service from kp2pcm.yaml replaces. A node on which the service fails loses the `needed-by`
 * score. If the service is a member of the group, the node cannot hold the VIPs at all.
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
    const places = new Set(service.origin.from.map(lineOf));
    const isMember = members.includes(service);
    const score = isMember ? 'INFINITY' : needed?.score;
    return score === undefined ? [] : [{ id: service.id, score, places, isMember }];
  });
  return withTracked(group, (tracked) => {
    const counted = new Set<string>();
    return tracked.flatMap((object): TrackedObject[] => {
      const service = services.find(({ places }) => object.from.some((span) => places.has(lineOf(span))));
      if (!service) return [object];
      // Several checks of the same service count only once.
      if (counted.has(service.id)) return [];
      counted.add(service.id);
      const loss = typeof service.score === 'number' ? service.score : 0;
      const { stopped, ...check } = object;
      // Pacemaker starts a group member before it monitors it, so the check does not fail on a backup node.
      const kept = service.isMember || !stopped ? check : object;
      return [{ ...kept, weight: object.weight > 0 ? loss : -loss, reverse: false }];
    });
  });
}

function preferenceOf(member?: ElectionMember): Partial<ElectionMember> {
  return member ? { priority: member.priority, preempts: member.preempts } : {};
}

/** Gives every instance of the group to each node that has at least one of them. */
function addMissingInstances(group: ElectionGroup): ElectionGroup {
  const known = new Map(
    group.contenders.flatMap(({ members }) => members.map((member) => [member.instance, member] as const)),
  );
  const contenders = group.contenders.map((contender) => {
    const own = new Map(contender.members.map((member) => [member.instance, member]));
    const [first] = contender.members;
    const like = { ...preferenceOf(first), ...(first && { tracked: first.tracked }) };
    const members = [...known].map(([name, member]) => own.get(name) ?? { ...member, ...like });
    return { ...contender, members };
  });
  return { ...group, contenders };
}

/**
 * Returns each object that any member of a sync group tracks, once. If one member tracks an object with weight 0, that
 * weight is used.
 */
function mergeTrackedObjects(contender: Contender): TrackedObject[] {
  const objects = contender.members.flatMap((member) => countedObjects(contender, member));
  const same = groupedBy(objects, ({ kind, name }) => `${kind} ${name}`);
  return [...same.values()].map((some) => some.find(({ weight }) => weight === 0) ?? some[0]);
}

/** Joins the instances of a sync group on every node, even if only some nodes configure the sync group. */
function joinSyncGroupOnAllNodes(group: ElectionGroup): ElectionGroup {
  const contenders = [...groupedBy(group.contenders, ({ node }) => node)].map(([node, some]): Contender => {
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
