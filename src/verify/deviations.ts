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
import { primitivesIn, servicesOf } from '../plan/contents.ts';
import {
  type Fate,
  isLoss,
  lineOf,
  type Place,
  type Plan,
  type PlanInstance,
  placeOf,
} from '../plan/plan.ts';

/**
 * A difference that the plan announces: the election as it would be if Keepalived did what the announcement says of
 * Pacemaker. What Pacemaker does must then be explained by announcements alone.
 */
export interface Deviation {
  /** Code of the finding. */
  readonly code: string;
  readonly applied: (group: ElectionGroup) => ElectionGroup;
  /** Where Keepalived stops the addresses, Pacemaker may run them without the service that can run nowhere. */
  readonly withoutService: boolean;
  /** The lines that the announcement points at. */
  readonly lines: readonly Place[];
  /** The fates of these lines that are not exact. */
  readonly fates: readonly Fate[];
}

type Change = (group: ElectionGroup, instance: PlanInstance, plan: Plan) => ElectionGroup;

/** How the election changes by what a message announces. */
const changes: Readonly<Record<string, Change>> = {
  // Stickiness holds for all nodes alike.
  KP304: (group, { preempts }) => withMembers(group, () => ({ preempts })),
  // Nodes that start leave the addresses where they are.
  KP314: (group) => withMembers(group, () => ({ takesAtStart: false })),
  KP205: (group) => withMembers(group, () => ({ takesAtStart: false })),
  KP313: (group) => ({ ...group, clamps: false }),
  KP420: completeEverywhere,
  KP354: countedByServices,
  // Services that run only with another group: Pacemaker knows where that is.
  KP356: (group) =>
    withTracked(group, (tracked) =>
      tracked.map((object) =>
        object.asks === undefined || object.stopped ? object : { ...object, stopped: elsewhere(object.asks) },
      ),
    ),
  // A sync group follows the preference of its first instance.
  KP306: (group) => withMembers(group, ({ members: [first] }) => preferenceOf(first)),
  KP421: (group) => withMembers(group, (contender) => ({ tracked: trackedByAny(contender) })),
  KP211: tiedEverywhere,
  KP203: (group) => withMembers(group, () => ({ virtualRouterId: 0 })),
  KP204: (group) => withMembers(group, () => ({ advertised: [] })),
  KP214: (group) => withMembers(group, () => ({ version: 3 })),
  KP382: (group) =>
    withTracked(group, (tracked) =>
      tracked.flatMap(({ inPacemaker, ...object }) =>
        inPacemaker === 'success' ? [] : { ...object, weight: inPacemaker ?? object.weight },
      ),
    ),
  KP208: (group) => withMembers(group, () => ({ advertIntervalMs: 1000 })),
};

const elsewhere = (unit: string) =>
  ({ unit, state: 'backup', isOwn: false, isGuess: false, isNoticedFirst: false, by: [] }) as const;

interface Announcements {
  readonly plan: Plan;
  readonly diagnostics: readonly Diagnostic[];
}

/** What the translation announces of a group, by its messages and fates. */
export function announcedDeviations(
  group: ElectionGroup,
  instance: PlanInstance,
  { plan, diagnostics }: Announcements,
): Deviation[] {
  const own = new Set(linesOf(group).map(lineOf));
  return Object.entries(changes).flatMap(([code, change]): Deviation[] => {
    const lines = diagnostics
      .filter((diagnostic) => diagnostic.code === code)
      .map(({ at, notes }) => [at, ...notes.map((note) => note.at)].flatMap((span) => span ?? []))
      .filter((spans) => spans.some((span) => own.has(lineOf(span))))
      .flat();
    if (lines.length === 0) return [];
    const applied = (election: ElectionGroup) => change(election, instance, plan);
    const withoutService = change === countedByServices;
    return [{ code, applied, withoutService, lines: placesOf(lines), fates: inexactFates(plan, lines) }];
  });
}

/** The election as Pacemaker does it, according to all that the translation announces. */
export function asAnnounced(group: ElectionGroup, translation: Announcements): ElectionGroup {
  const instance = instanceOf(group, translation.plan);
  const deviations = instance ? announcedDeviations(group, instance, translation) : [];
  return deviations.reduce((election, { applied }) => applied(election), group);
}

/** What the plan has for a failover group. */
export function instanceOf({ contenders }: ElectionGroup, { instances }: Plan): PlanInstance | undefined {
  const names = new Set(contenders.flatMap(({ members }) => members.map((member) => member.instance)));
  return instances.find((instance) => instance.instances.some((name) => names.has(name)));
}

function inexactFates({ fates }: Plan, lines: readonly Place[]): Fate[] {
  const keys = new Set(lines.map(lineOf));
  return fates.filter((fate) => isLoss(fate.fate) && keys.has(lineOf(fate)));
}

/** The lines that decide a group's elections. */
export function linesOf({ contenders }: ElectionGroup): Place[] {
  return contenders.flatMap(({ members, syncGroup }) => [
    ...members.flatMap(({ from, tracked }) => [...from, ...tracked.flatMap((object) => object.from)]),
    ...(syncGroup ? [...syncGroup.from, ...syncGroup.tracked.flatMap((object) => object.from)] : []),
  ]);
}

/** Each line once. */
export function placesOf(spans: readonly Place[]): Place[] {
  return [...new Map(spans.map((span) => [lineOf(span), placeOf(span)])).values()];
}

/** The election with the same settings for all members of a contender. */
function withMembers(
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
 * Where a service of kp2pcm.yaml replaces checks, needed-by is what a node without it loses. A service that is a member of
 * the group must run.
 */
function countedByServices(group: ElectionGroup, { group: id }: PlanInstance, plan: Plan): ElectionGroup {
  const members = primitivesIn(plan, id);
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
      // Several checks of a service are one by then.
      if (counted.has(service.id)) return [];
      counted.add(service.id);
      const loss = typeof service.score === 'number' ? service.score : 0;
      const { stopped, ...check } = object;
      // The cluster starts a member before it asks whether it runs.
      const kept = service.isMember || !stopped ? check : object;
      return [{ ...kept, weight: object.weight > 0 ? loss : -loss, reverse: false }];
    });
  });
}

function preferenceOf(member?: ElectionMember): Partial<ElectionMember> {
  return member ? { priority: member.priority, preempts: member.preempts } : {};
}

/** A node with one instance of the group is taken to have all of them. */
function completeEverywhere(group: ElectionGroup): ElectionGroup {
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

/** What one member tracks applies to all: once, and as a hard condition if it is one for any of them. */
function trackedByAny(contender: Contender): TrackedObject[] {
  const objects = contender.members.flatMap((member) => countedObjects(contender, member));
  const same = groupedBy(objects, ({ kind, name }) => `${kind} ${name}`);
  return [...same.values()].map((some) => some.find(({ weight }) => weight === 0) ?? some[0]);
}

/** The instances of a sync group that only some nodes have are together on every node. */
function tiedEverywhere(group: ElectionGroup): ElectionGroup {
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
