import type { Span } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { Companion } from '../../companion/companion.ts';
import type { NeededBy } from '../../companion/services.ts';
import type { Answer, NotifyScript, StoppedCheck, VrrpScript } from '../../keepalived/node-configuration.ts';
import {
  asksForOther,
  type Idiom,
  idiomOf,
  type ServiceCall,
  serviceCallOf,
  wordsOf,
} from '../../keepalived/services/service-idioms.ts';
import { scriptFileOf } from '../../keepalived/tracking/keepalived-calls.ts';
import type { TrackedProcess } from '../../keepalived/tracking/tracked-objects.ts';
import { ElementIds } from '../../plan/element-ids.ts';
import type { CheckOffer } from '../../plan/plan.ts';
import { createOrigin, formatInterval } from '../contribution.ts';
import { isEventSupported, type MovingGroup } from './moving-group.ts';
import { findOwnersToNotify, notifyOwners } from './notify-owners.ts';
import { foundUnit, type PlacedService, placeOf, placeService } from './placed-service.ts';
import { findStorageScripts } from './storage-scripts.ts';
import {
  type Checks,
  configuredNodes,
  type ObjectCheck,
  rulesPerNode,
  type TrackEffect,
  trackingOf,
} from './tracking.ts';

/** A vrrp_script or vrrp_track_process, and what it checks. */
type Asking = ReturnType<typeof askingChecks>[number];

function askingChecks({ scripts, processes }: Checks, { groups, companion }: Surroundings) {
  const declared = new Map(companion?.checks?.map(({ name, service }) => [name.value, service]));
  // There may be thousands of both.
  const effects = groups.flatMap((group) =>
    trackingOf(group.source).effects.map((effect) => ({ group, effect })),
  );
  const tracked = groupedBy(effects, ({ effect }) => keyOf(effect));
  const askingOf = (kind: 'script' | 'process', check: ObjectCheck<VrrpScript | TrackedProcess>) => {
    const { name, variants } = check;
    const unit = kind === 'script' ? declared.get(name) : undefined;
    const [idiom, ...others] = variants.map(({ definition }): Idiom | undefined =>
      unit === undefined ? idiomOf(definition) : { kind: 'service', unit, isGuess: false },
    );
    const isAlike = others.every((other) => JSON.stringify(other) === JSON.stringify(idiom));
    const byGroup = groupedBy(tracked.get(keyOf({ kind, name })) ?? [], ({ group }) => group);
    return {
      kind,
      name,
      check,
      /** True if kp2pcm.yaml names its service. */
      isDeclared: unit !== undefined,
      /** What the definitions of all nodes ask for, if it is the same one thing. */
      idiom: isAlike ? idiom : undefined,
      /** The shortest of all nodes. Keepalived notices the end of a process at once. */
      intervalMs: Math.min(
        ...variants.map(({ definition }) => ('intervalMs' in definition ? definition.intervalMs : 1000)),
      ),
      definitions: variants.flatMap(({ directives }) => directives),
      nodes: variants.flatMap(({ nodes }) => nodes),
      /** Its effects on the groups that track it. */
      tracked: [...byGroup].map(([group, own]) => ({ group, effects: own.map(({ effect }) => effect) })),
    };
  };
  return [
    ...scripts.map((check) => askingOf('script', check)),
    ...processes.map((check) => askingOf('process', check)),
  ];
}

export function keyOf({ kind, name }: Pick<TrackEffect, 'kind' | 'name'>): string {
  return `${kind} ${name}`;
}

/** A service of the cluster that a check of a group asks for. */
export type AskedService = ReturnType<typeof findAsked>[number];

/** A service for which a check asks, by this unit. */
interface FoundService {
  readonly service: PlacedService;
  readonly unit: string;
  /** The check does more, or something else. */
  readonly isGuess: boolean;
}

/**
 * @param servicesOf the services for which a check asks
 * @param told ids of groups whose notify scripts or FIFOs are notified of checks
 */
function findAsked(
  asking: readonly Asking[],
  servicesOf: (check: Asking) => readonly FoundService[],
  told: ReadonlySet<string>,
) {
  const found = asking.flatMap((check) =>
    servicesOf(check).flatMap((asked) =>
      check.tracked.flatMap(({ group, effects }) => {
        const place = placeOf(asked.service, group);
        // With reverse the service should not run: that is another condition.
        if (!place || effects.some(({ reverse }) => reverse)) return [];
        return [{ ...check, ...asked, ...place, group, effects, isTold: told.has(group.id) }];
      }),
    ),
  );
  // If several services match, the check is for the one that the group contains or, failing that, needs.
  const nearness = ({ runs, score }: (typeof found)[number]) =>
    runs === 'in the group' ? 2 : score === undefined ? 0 : 1;
  const placeKey = (object: (typeof found)[number]) => `${keyOf(object)} ${object.group.id}`;
  const there = groupedBy(found, placeKey);
  type Reported = 'member' | 'distant' | 'counted' | 'needed-by';
  const becomesOf = ({ runs, isGuess, score }: (typeof found)[number]): Reported => {
    // The cluster monitors the members of a group: the check is not needed.
    if (runs === 'in the group' && !isGuess) return 'member';
    // The check applies, but succeeds on one node only: a warning.
    if (runs !== 'on every node') return 'distant';
    // With a score, the colocation replaces the check.
    return score === undefined ? 'counted' : 'needed-by';
  };
  return found
    .filter((object) => there.get(placeKey(object))?.every((other) => nearness(other) <= nearness(object)))
    .map((object) => {
      const same = found.filter(({ group, service }) => group === object.group && service === object.service);
      /** The sum of the weights of all checks of the service. */
      const weight = object.service.found ? object.score : togetherOf(same.flatMap(({ effects }) => effects));
      return { ...object, weight, becomes: becomesOf(object) };
    });
}

/** What several checks of a service take from a node's score together, as a score for needed-by. */
export function togetherOf(effects: readonly Pick<TrackEffect, 'weight' | 'name'>[]): NeededBy['score'] {
  const weights = [...new Map(effects.map(({ name, weight }) => [name, Math.abs(weight)])).values()];
  if (weights.includes(0)) return 'INFINITY';
  const sum = weights.reduce((one, other) => one + other, 0);
  return Math.min(253, sum);
}

/**
 * The services that a check asks for. A script that does more, or something else, may contain the name of one:
 * `check_nginx.sh`; that matters if the service does not run on every node.
 */
function servicesAskedBy(
  { kind, name, idiom, check: { variants } }: Asking,
  services: readonly PlacedService[],
): FoundService[] {
  if (idiom?.kind === 'service')
    return services
      .filter(({ units }) => units.includes(idiom.unit))
      .map((service) => ({ service, unit: idiom.unit, isGuess: false }));
  if (kind === 'process' || variants.every(({ definition }) => idiomOf(definition))) return [];
  const text = [name, ...variants.flatMap(({ definition }) => definition.argv)].join(' ');
  const words = wordsOf(text);
  return services.flatMap((service) => {
    const unit = service.units.find((candidate) => words.includes(wordsOf(candidate)));
    return unit === undefined || service.place.kind === 'clone' ? [] : [{ service, unit, isGuess: true }];
  });
}

/**
 * What --manage-services makes of checks that only ask for a service: a clone, or the reason why not. If two check one
 * service, the first becomes the service.
 *
 * @param isTaken whether it asks for a service that the cluster runs already
 * @param isStopped whether a notify script may stop its service
 */
function takeOver(
  asking: readonly Asking[],
  isTaken: (check: Asking) => boolean,
  isStopped: (check: Asking, unit: string) => boolean,
  ids: ElementIds | undefined,
) {
  const own = new Set<string>();
  const whyStays = (unit: string, check: Asking) => {
    // kp2pcm.yaml has it, or it replaces notify scripts: a service is one resource.
    if (isTaken(check)) return 'taken';
    if (isStopped(check, unit)) return 'stopped';
    // A colocation applies to all nodes while the service runs; it cannot require that the service does not run.
    return own.has(unit) || !check.tracked.every(hasOneWeight) ? 'weights' : undefined;
  };
  const clones = new Map<Asking, FoundService>();
  const staying = asking.flatMap((check) => {
    const at = check.definitions[0]?.directive.span;
    if (!ids || check.idiom?.kind !== 'service' || !at) return [];
    const { unit } = check.idiom;
    const why = whyStays(unit, check);
    if (why) return [{ ...check, unit, why } as const];
    own.add(unit);
    clones.set(check, { service: cloneFor(check, unit, ids.take(unit), at), unit, isGuess: false });
    return [];
  });
  return { clones, staying };
}

function cloneFor(check: Asking, unit: string, id: string, at: Span): PlacedService {
  const { kind, name, nodes, tracked, intervalMs } = check;
  const why = `runs ${unit} on every node where ${kind === 'script' ? 'vrrp_script' : 'vrrp_track_process'} ${name} checked it`;
  // 60 less where it does not run is equivalent to 60 more where it does.
  const needing = tracked.map(({ group, effects: [first] }) => ({
    group,
    instance: { value: group.source.name, at: first?.from[0]?.directive.span ?? at },
    score: first?.weight ? Math.abs(first.weight) : ('INFINITY' as const),
  }));
  return {
    ...foundUnit(id, at, { unit, nodes, origin: createOrigin('managed-service', 'approximate', why, []) }),
    place: { kind: 'clone', after: [], neededBy: needing },
    needing,
    operations: [{ name: 'monitor', interval: formatInterval(intervalMs) }],
  };
}

/** Whether all nodes of a group track something with the same weight, without reverse. */
export function hasOneWeight({ group, effects }: Asking['tracked'][number]): boolean {
  const [rule, ...others] = rulesPerNode(configuredNodes(group), effects);
  return rule?.node === undefined && others.length === 0 && !rule?.effect.reverse;
}

/** The notify scripts of a group that are run, those of its instances first, and what they do if it is only one thing. */
export function scriptsOf(group: MovingGroup) {
  return notifyOwners(group).flatMap(({ members }) =>
    members.flatMap(({ node, configured }) =>
      configured.scripts
        .filter(isEventSupported)
        .map((script) => ({ node, script, call: serviceCallOf(script.argv) })),
    ),
  );
}

/** The files that they run, each once; `/etc/init.d/X start` is no such file. */
export function scriptFilesOf(group: MovingGroup): string[] {
  const files = scriptsOf(group).flatMap(({ script, call }) =>
    call ? [] : (scriptFileOf(script.argv) ?? []),
  );
  return [...new Set(files)];
}

/** A notify script that does nothing but start or stop what a service of the cluster runs. */
export type CalledService = ReturnType<typeof findCalled>[number];

function findCalled(groups: readonly MovingGroup[], services: readonly PlacedService[]) {
  return groups.flatMap((group) => {
    const scripts = scriptsOf(group);
    return scripts.flatMap(({ node, script, call }) => {
      const service = call && services.find(({ units }) => units.includes(call.unit));
      if (!service) return [];
      const runs = placeOf(service, group)?.runs;
      const isLeft = runs === 'in the group' && isAlike({ ...call, ...script });
      const stopsInBackup = scripts.some(
        ({ node: on, script: { event }, call: other }) =>
          on === node && event === 'backup' && other?.verb === 'stop' && other.unit === call.unit,
      );
      // The cluster treats anything else that it does as a failure, or reverts it.
      const isAgainst = !isLeft && !(runs === 'on every node' && call.verb === 'start');
      return [{ script, call, service, group, stopsInBackup, isLeft, isAgainst }];
    });
  });
}

/** What the cluster does by itself with a member of a group. */
function isAlike({ verb, event }: Pick<ServiceCall, 'verb'> & { readonly event: string }): boolean {
  return verb === 'start' ? event === 'master' : !['master', 'any'].includes(event);
}

/**
 * The services that can replace notify scripts.
 *
 * @param owners instances and sync groups with notify scripts, in the configuration or in a plan: the Pacemaker group with
 * which each changes its state, and the commands of each node that configures the group
 * @param taken units that something else runs
 */
export function followingServices<Command extends Pick<NotifyScript, 'argv'> & { readonly event: string }>(
  owners: readonly { readonly group: string; readonly nodes: readonly (readonly Command[])[] }[],
  taken: ReadonlySet<string>,
) {
  const called = owners.flatMap(({ group, nodes }) => {
    const calls = nodes.map((scripts) =>
      scripts.flatMap((script) => {
        const call = serviceCallOf(script.argv);
        return call ? [{ ...call, event: script.event, script }] : [];
      }),
    );
    const units = new Set(calls.flat().map(({ unit }) => unit));
    return [...units].map((unit) => ({
      unit,
      group,
      nodes: calls.map((own) => own.filter((call) => call.unit === unit)),
    }));
  });
  return [...groupedBy(called, ({ unit }) => unit)].flatMap(([unit, callers]) => {
    const [{ group }] = callers;
    const nodes = callers.flatMap((caller) => caller.nodes);
    // One that a script of another group starts or stops too is left to the scripts: the cluster would see that as a failure.
    const areTwins =
      callers.every((caller) => caller.group === group) &&
      nodes.every(
        (calls) =>
          calls.every(isAlike) &&
          calls.some(({ verb }) => verb === 'start') &&
          calls.some(({ verb, event }) => verb === 'stop' && event !== 'deleted'),
      );
    if (!areTwins || taken.has(unit)) return [];
    return [{ unit, group, scripts: nodes.flat().map(({ script }) => script) }];
  });
}

/**
 * What --manage-services makes of notify scripts: members of their groups.
 *
 * @param taken units that something else runs
 */
function findNotified(
  groups: readonly MovingGroup[],
  taken: ReadonlySet<string>,
  waitingFor: (unit: string, group: string) => Asking | undefined,
  ids: ElementIds,
): PlacedService[] {
  const owners = groups.flatMap((group) =>
    notifyOwners(group).map(({ members }) => {
      const nodes = members.map(({ configured }) => configured.scripts.filter(isEventSupported));
      const isOnAll = [...configuredNodes(group)].every((node) =>
        members.some((member) => member.node === node),
      );
      // A node that lacks the instance runs no script.
      return { group: group.id, nodes: isOnAll ? nodes : [...nodes, []] };
    }),
  );
  return followingServices(owners, taken).flatMap(({ unit, group, scripts }) => {
    const home = groups.find((candidate) => candidate.id === group);
    const at = scripts[0]?.from.directive.span;
    if (!home || !at || waitingFor(unit, group)) return [];
    const why = `runs ${unit} on the node that holds the VIPs of ${group}, as its notify scripts did`;
    const lines = scripts.map(({ from }) => from);
    const origin = createOrigin('notified-service', 'equivalent', why, lines);
    return {
      ...foundUnit(ids.take(unit), at, { unit, nodes: home.nodes, origin }),
      place: { kind: 'follows', instance: { value: home.source.name, at }, start: 'after' },
      home,
      needing: [],
      // A stop that fails would otherwise block the addresses, or fence the node, where Keepalived released them. systemd
      // gives a unit 90 s (DefaultTimeoutStartSec and DefaultTimeoutStopSec, systemd-system.conf(5)); an operation may not
      // end before.
      operations: [
        { name: 'start', timeout: '100s' },
        { name: 'stop', timeout: '100s', onFail: 'ignore' },
      ],
    };
  });
}

/** The decisions about services that checks ask for and that notify scripts start and stop. */
export type SettledServices = ReturnType<typeof settleServices>['services'];

/** What the checks are settled with. */
interface Surroundings {
  readonly cluster: FailoverCluster;
  readonly groups: readonly MovingGroup[];
  readonly companion: Companion | undefined;
}

/**
 * Decides about all services, and returns the checks that are still used.
 *
 * @param ids for the services that the cluster runs instead of checks and notify scripts; without it there are none
 */
export function settleServices(found: Checks, surroundings: Surroundings, ids: ElementIds | undefined) {
  const { cluster, groups, companion } = surroundings;
  const own = (companion?.services ?? []).map((service) => placeService(service, groups));
  const units = own.flatMap((service) => service.units);
  const asking = askingChecks(found, surroundings);
  const stopped = cluster.configurations.flatMap(({ stoppedChecks = [] }) => stoppedChecks);
  const waitingFor = (unit: string, group: string) =>
    asking.find((check) => mayWait(check, unit, group, stopped));
  const notified = ids ? findNotified(groups, new Set(units), waitingFor, ids) : [];
  const called = findCalled(groups, [...own, ...notified]);
  const storageScripts = findStorageScripts(cluster, groups, own).filter(
    ({ script }) => !serviceCallOf(script.argv),
  );
  const replaced = new Set(
    [...called.filter(({ isLeft }) => isLeft), ...storageScripts].map(({ script }) => script),
  );
  const told = new Set(findOwnersToNotify(cluster, groups, replaced).map(({ group }) => group.id));

  const servicesOf = (check: Asking) => [
    ...servicesAskedBy(check, own),
    ...findStoppedServices(check, notified, stopped),
  ];
  const isTaken = (check: Asking) => [...servicesOf(check), ...servicesAskedBy(check, notified)].length > 0;
  const stoppedUnits = new Set(stopped.map(({ stop }) => stop.unit));
  const isStopped = (check: Asking, unit: string) => stoppedUnits.has(unit) || mayBeStopped(check, replaced);
  const { clones, staying } = takeOver(asking, isTaken, isStopped, ids);
  const asked = findAsked(asking, (check) => [clones.get(check) ?? servicesOf(check)].flat(), told);
  const askedBy = groupedBy(asked, keyOf);
  const groupsWhere = (check: string, ...becoming: readonly AskedService['becomes'][]) =>
    new Set(
      askedBy.get(check)?.flatMap((object) => (becoming.includes(object.becomes) ? [object.group.id] : [])),
    );
  const covered = asking.filter((check) => {
    const notCountedBy = groupsWhere(keyOf(check), 'member', 'needed-by');
    return notCountedBy.size > 0 && check.tracked.every(({ group }) => notCountedBy.has(group.id));
  });
  const pings = ids ? asking.filter((check) => check.idiom?.kind === 'ping' && !covered.includes(check)) : [];
  const gone = new Set([...covered, ...pings].map(keyOf));
  const counting = <Check extends ObjectCheck<unknown>>(kind: Asking['kind'], checks: readonly Check[]) =>
    checks.flatMap((check) => {
      const key = keyOf({ kind, name: check.name });
      if (gone.has(key)) return [];
      const notCountedBy = groupsWhere(key, 'member', 'needed-by');
      return [{ ...check, notCountedBy, spokenForIn: groupsWhere(key, 'distant') }];
    });
  return {
    checks: {
      ...found,
      scripts: counting('script', found.scripts),
      processes: counting('process', found.processes),
    },
    services: {
      /** Those of the companion file, and those that --manage-services has found. */
      all: [...own, ...notified, ...[...clones.values()].map(({ service }) => service)],
      asked,
      called,
      storageScripts,
      /** Checks of a service that --manage-services leaves. */
      staying: staying.filter((check) => !gone.has(keyOf(check))),
      waitingFor,
      pings: pings.map(onAllNodes),
      /** Checks that no longer exist as checks, as `script NAME` and `process NAME`. */
      gone,
      /** Notify scripts that are no longer run. */
      replaced,
    },
  };
}

/** The process that a check names may belong to a unit with another name, which a notify script of its group stops. */
function mayBeStopped({ tracked, idiom }: Asking, replaced: ReadonlySet<NotifyScript>): boolean {
  return tracked
    .flatMap(({ group }) => scriptsOf(group))
    .some(
      ({ script, call }) => call?.verb === 'stop' && !replaced.has(script) && !asksForOther(idiom, call.unit),
    );
}

/** The services that replace notify scripts and that a check asks for. */
function findStoppedServices(
  check: Asking,
  notified: readonly PlacedService[],
  stopped: readonly StoppedCheck[],
): FoundService[] {
  return notified.flatMap((service) =>
    service.units.flatMap((unit) => {
      const answers = answersOf(check, unit, stopped);
      return answers.size > 0 ? [{ service, unit, isGuess: answers.has('also') }] : [];
    }),
  );
}

/** How a check asks for a unit that notify scripts stop, on any node; a guess does not count. */
function answersOf(check: Asking, unit: string, stopped: readonly StoppedCheck[]) {
  if (check.isDeclared && !asksForOther(check.idiom, unit)) return new Set<Answer>(['only']);
  const own = stopped.filter(
    ({ kind, name, stop }) => kind === check.kind && name === check.name && stop.unit === unit,
  );
  return new Set(own.map(({ asks }) => asks).filter((asks) => asks !== 'perhaps'));
}

/** Whether a check would stay, and might keep a group off every node until a member runs that starts after the addresses. */
function mayWait(check: Asking, unit: string, id: string, stopped: readonly StoppedCheck[]): boolean {
  const effects = check.tracked.find(({ group }) => group.id === id)?.effects ?? [];
  if (!effects.some(({ weight }) => weight === 0) || asksForOther(check.idiom, unit)) return false;
  const answers = answersOf(check, unit, stopped);
  return !answers.has('only') || answers.has('also') || effects.some(({ reverse }) => reverse);
}

/** One agent for all nodes, whatever their intervals: pcs refuses two agents that keep one attribute. */
function onAllNodes({ check, nodes, definitions: directives }: Asking): Asking['check'] {
  return {
    ...check,
    variants: check.variants.slice(0, 1).map((variant) => ({ ...variant, nodes, directives })),
  };
}

/** What --manage-services would make of checks: found in the same way, with ids that are not used. */
export function findCheckOffers(found: Checks, surroundings: Surroundings): CheckOffer[] {
  const { asked, gone } = settleServices(found, surroundings, new ElementIds()).services;
  const replaced = new Set(asked.filter(({ service }) => service.found).map(keyOf));
  const becoming = askingChecks(found, surroundings).filter(
    (check) => gone.has(keyOf(check)) && (replaced.has(keyOf(check)) || check.idiom?.kind === 'ping'),
  );
  return becoming.flatMap(({ check, idiom }) =>
    check.variants.flatMap(({ id }) => {
      if (!idiom) return [];
      if (idiom.kind === 'ping') return [{ check: id, agent: 'ocf:pacemaker:ping', host: idiom.host }];
      return [{ check: id, agent: `systemd:${idiom.unit}` }];
    }),
  );
}
