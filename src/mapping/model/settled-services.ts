import type { Span } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../../grammar/source/grouped.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { Companion } from '../../companion/companion.ts';
import type { NeededBy } from '../../companion/services.ts';
import type { Answer, NotifyScript, StoppedCheck, VrrpScript } from '../../keepalived/node-configuration.ts';
import {
  type Idiom,
  isCheckUnrelatedToService,
  normaliseForWholeWordSearch,
  parseSingleServiceAction,
  recogniseServiceOrPingCheck,
  type ServiceCall,
} from '../../keepalived/services/service-idioms.ts';
import { findCustomScriptPath } from '../../keepalived/tracking/keepalived-calls.ts';
import type { TrackedProcess } from '../../keepalived/tracking/tracked-objects.ts';
import { ElementIds } from '../../plan/element-ids.ts';
import type { CheckOffer } from '../../plan/plan.ts';
import { describeOriginOfPlanElement, formatInterval } from '../contribution.ts';
import { isNotifyEventSupported, type MovingGroup } from './moving-group.ts';
import { findInstancesAndSyncGroupsToNotify, listInstancesAndSyncGroup } from './notify-owners.ts';
import {
  createServiceDefinitionForUnit,
  findWhereServiceRuns,
  linkServiceToResourceGroups,
  type PlacedService,
} from './placed-service.ts';
import { findNotifyScriptsReplacedByStorage } from './storage-scripts.ts';
import {
  type Checks,
  getEffectiveTracking,
  listConfiguredNodes,
  type ObjectCheck,
  splitLocationRulesByNode,
  type TrackEffect,
} from './tracking.ts';

/** A vrrp_script or vrrp_track_process, together with the service or host that it tests. */
type AnalysedCheck = ReturnType<typeof identifyServicesTestedByChecks>[number];

function identifyServicesTestedByChecks({ scripts, processes }: Checks, { groups, companion }: Surroundings) {
  const declared = new Map(companion?.checks?.map(({ name, service }) => [name.value, service]));
  // The track_script and track_process entries are indexed by the check that they name, because a configuration may
  // have thousands of checks and groups.
  const effects = groups.flatMap((group) =>
    getEffectiveTracking(group.source).effects.map((effect) => ({ group, effect })),
  );
  const tracked = groupByKey(effects, ({ effect }) => buildTrackedObjectKey(effect));
  const analyseCheck = (kind: 'script' | 'process', check: ObjectCheck<VrrpScript | TrackedProcess>) => {
    const { name, variants } = check;
    const unit = kind === 'script' ? declared.get(name) : undefined;
    const [idiom, ...others] = variants.map(({ definition }): Idiom | undefined =>
      unit === undefined
        ? recogniseServiceOrPingCheck(definition)
        : { kind: 'service', unit, isGuess: false },
    );
    const isAlike = others.every((other) => JSON.stringify(other) === JSON.stringify(idiom));
    const byGroup = groupByKey(
      tracked.get(buildTrackedObjectKey({ kind, name })) ?? [],
      ({ group }) => group,
    );
    return {
      kind,
      name,
      check,
      /** True if kp2pcm.yaml names the service that this check tests. */
      isDeclared: unit !== undefined,
      /**
       * The service or host that the check tests. Undefined if kp2pcm does not recognise the check's command, or if the
       * nodes test different things.
       */
      idiom: isAlike ? idiom : undefined,
      /**
       * The shortest interval of the check on any node. A process check counts as one second, because Keepalived
       * notices the exit of a process at once.
       */
      intervalMs: Math.min(
        ...variants.map(({ definition }) => ('intervalMs' in definition ? definition.intervalMs : 1000)),
      ),
      definitions: variants.flatMap(({ directives }) => directives),
      nodes: variants.flatMap(({ nodes }) => nodes),
      /** The resource groups that track this check, each with the check's weight on every node. */
      tracked: [...byGroup].map(([group, own]) => ({ group, effects: own.map(({ effect }) => effect) })),
    };
  };
  return [
    ...scripts.map((check) => analyseCheck('script', check)),
    ...processes.map((check) => analyseCheck('process', check)),
  ];
}

export function buildTrackedObjectKey({ kind, name }: Pick<TrackEffect, 'kind' | 'name'>): string {
  return `${kind} ${name}`;
}

/** A check of one resource group, paired with the cluster service that the check tests. */
export type AskedService = ReturnType<typeof matchChecksToServices>[number];

/**
 * A cluster service that a vrrp_script or vrrp_track_process tests, and the systemd unit name by which that check
 * refers to the service.
 */
interface FoundService {
  readonly service: PlacedService;
  readonly unit: string;
  /** True if kp2pcm is not sure that the check tests this service and nothing else. */
  readonly isGuess: boolean;
}

/**
 * Pairs each vrrp_script and vrrp_track_process of each resource group with the cluster service that it tests, and
 * decides whether the check is still needed.
 * @param servicesOf This function returns the cluster services that a check tests.
 * @param told These are the IDs of the resource groups whose notify scripts or FIFOs are notified of check results.
 */
function matchChecksToServices(
  asking: readonly AnalysedCheck[],
  servicesOf: (check: AnalysedCheck) => readonly FoundService[],
  told: ReadonlySet<string>,
) {
  const found = asking.flatMap((check) =>
    servicesOf(check).flatMap((asked) =>
      check.tracked.flatMap(({ group, effects }) => {
        const place = findWhereServiceRuns(asked.service, group);
        // A check that is tracked with `reverse` requires the service to be down. A cluster resource for the service
        // cannot replace such a check.
        if (!place || effects.some(({ reverse }) => reverse)) return [];
        return [{ ...check, ...asked, ...place, group, effects, isTold: told.has(group.id) }];
      }),
    ),
  );
  // If a check matches several services, a member of the resource group is preferred. The second choice is a clone that
  // the group is colocated with.
  const rankMatch = ({ runs, score }: (typeof found)[number]) =>
    runs === 'in the group' ? 2 : score === undefined ? 0 : 1;
  const placeKey = (object: (typeof found)[number]) => `${buildTrackedObjectKey(object)} ${object.group.id}`;
  const there = groupByKey(found, placeKey);
  type Reported = 'member' | 'distant' | 'counted' | 'needed-by';
  const decideCheckRole = ({ runs, isGuess, score }: (typeof found)[number]): Reported => {
    // The tested service is a member of the resource group, so Pacemaker monitors it and the check is not needed.
    if (runs === 'in the group' && !isGuess) return 'member';
    // The tested service runs on only one node, so the check fails on all others. The check is kept, and kp2pcm warns
    // about it.
    if (runs !== 'on every node') return 'distant';
    // The tested service is a clone. If the resource group is colocated with the clone (`needed-by`), that constraint
    // replaces the check.
    return score === undefined ? 'counted' : 'needed-by';
  };
  return found
    .filter((object) => there.get(placeKey(object))?.every((other) => rankMatch(other) <= rankMatch(object)))
    .map((object) => {
      const same = found.filter(({ group, service }) => group === object.group && service === object.service);
      /** The combined weight of all checks that this resource group uses to test the same service. */
      const weight = object.service.found
        ? object.score
        : sumWeightsToColocationScore(same.flatMap(({ effects }) => effects));
      return { ...object, weight, becomes: decideCheckRole(object) };
    });
}

/**
 * Adds up the Keepalived weights of several checks of one service. Returns the equivalent colocation score for
 * `needed-by` in kp2pcm.yaml.
 */
export function sumWeightsToColocationScore(
  effects: readonly Pick<TrackEffect, 'weight' | 'name'>[],
): NeededBy['score'] {
  const weights = [...new Map(effects.map(({ name, weight }) => [name, Math.abs(weight)])).values()];
  if (weights.includes(0)) return 'INFINITY';
  const sum = weights.reduce((one, other) => one + other, 0);
  return Math.min(253, sum);
}

/**
 * Returns the cluster services that a vrrp_script or vrrp_track_process tests.
 * For an unrecognised script, the service is guessed from names such as `check_nginx.sh`. The guess matters only for a
 * service that runs on one node, where the check would fail on all others. Cloned services are therefore not guessed.
 */
function findServicesTestedByCheck(
  { kind, name, idiom, check: { variants } }: AnalysedCheck,
  services: readonly PlacedService[],
): FoundService[] {
  if (idiom?.kind === 'service')
    return services
      .filter(({ units }) => units.includes(idiom.unit))
      .map((service) => ({ service, unit: idiom.unit, isGuess: false }));
  if (kind === 'process' || variants.every(({ definition }) => recogniseServiceOrPingCheck(definition)))
    return [];
  const text = [name, ...variants.flatMap(({ definition }) => definition.argv)].join(' ');
  const words = normaliseForWholeWordSearch(text);
  return services.flatMap((service) => {
    const unit = service.units.find((candidate) => words.includes(normaliseForWholeWordSearch(candidate)));
    return unit === undefined || service.place.kind === 'clone' ? [] : [{ service, unit, isGuess: true }];
  });
}

/**
 * Decides which checks --manage-services replaces with a clone of the tested service, and records why each other check
 * is kept. If two checks test the same service, only the first is replaced.
 * @param isTaken This function returns true if a check tests a service that the cluster already runs.
 * @param isStopped This function returns true if a notify script may stop the service that a check tests.
 */
function convertChecksToClones(
  asking: readonly AnalysedCheck[],
  isTaken: (check: AnalysedCheck) => boolean,
  isStopped: (check: AnalysedCheck, unit: string) => boolean,
  ids: ElementIds | undefined,
) {
  const own = new Set<string>();
  const findReasonToKeepCheck = (unit: string, check: AnalysedCheck) => {
    // The tested service already has a resource, from kp2pcm.yaml or from a notify script, and must not get a second
    // one.
    if (isTaken(check)) return 'taken';
    if (isStopped(check, unit)) return 'stopped';
    // The check is kept if its weights differ between nodes or it uses `reverse`. A colocation constraint can express
    // neither.
    return own.has(unit) || !check.tracked.every(hasSameWeightOnAllNodes) ? 'weights' : undefined;
  };
  const clones = new Map<AnalysedCheck, FoundService>();
  const staying = asking.flatMap((check) => {
    const at = check.definitions[0]?.directive.span;
    if (!ids || check.idiom?.kind !== 'service' || !at) return [];
    const { unit } = check.idiom;
    const why = findReasonToKeepCheck(unit, check);
    if (why) return [{ ...check, unit, why } as const];
    own.add(unit);
    clones.set(check, {
      service: defineClonedServiceForCheck(check, unit, ids.reserveId(unit), at),
      unit,
      isGuess: false,
    });
    return [];
  });
  return { clones, staying };
}

function defineClonedServiceForCheck(
  check: AnalysedCheck,
  unit: string,
  id: string,
  at: Span,
): PlacedService {
  const { kind, name, nodes, tracked, intervalMs } = check;
  const why = `runs ${unit} as a clone, and replaces ${kind === 'script' ? 'vrrp_script' : 'vrrp_track_process'} ${name}`;
  // A negative Keepalived weight becomes a positive colocation score. Penalising nodes without the service has the same
  // effect as preferring nodes with it.
  const needing = tracked.map(({ group, effects: [first] }) => ({
    group,
    instance: { value: group.source.name, at: first?.from[0]?.directive.span ?? at },
    score: first?.weight ? Math.abs(first.weight) : ('INFINITY' as const),
  }));
  return {
    ...createServiceDefinitionForUnit(id, at, {
      unit,
      nodes,
      origin: describeOriginOfPlanElement('managed-service', 'approximate', why, []),
    }),
    place: { kind: 'clone', after: [], neededBy: needing },
    needing,
    operations: [{ name: 'monitor', interval: formatInterval(intervalMs) }],
  };
}

/** True if all nodes of a resource group track the check with the same weight and without `reverse`. */
export function hasSameWeightOnAllNodes({ group, effects }: AnalysedCheck['tracked'][number]): boolean {
  const [rule, ...others] = splitLocationRulesByNode(listConfiguredNodes(group), effects);
  return rule?.node === undefined && others.length === 0 && !rule?.effect.reverse;
}

/**
 * Lists the notify scripts of a resource group that the cluster can run: first those of the instances, then those of
 * the sync group. If a script only starts or stops one service, `call` describes that command.
 */
export function listNotifyScripts(group: MovingGroup) {
  return listInstancesAndSyncGroup(group).flatMap(({ members }) =>
    members.flatMap(({ node, configured }) =>
      configured.scripts
        .filter(isNotifyEventSupported)
        .map((script) => ({ node, script, call: parseSingleServiceAction(script.argv) })),
    ),
  );
}

/**
 * Lists the paths of the script files that a resource group's notify lines execute, without duplicates. Service
 * commands such as `/etc/init.d/X start` are left out.
 */
export function listNotifyScriptFiles(group: MovingGroup): string[] {
  const files = listNotifyScripts(group).flatMap(({ script, call }) =>
    call ? [] : (findCustomScriptPath(script.argv) ?? []),
  );
  return [...new Set(files)];
}

/** A notify script that only starts or stops a service that the cluster runs. */
export type CalledService = ReturnType<typeof findServiceCommands>[number];

function findServiceCommands(groups: readonly MovingGroup[], services: readonly PlacedService[]) {
  return groups.flatMap((group) => {
    const scripts = listNotifyScripts(group);
    return scripts.flatMap(({ node, script, call }) => {
      const service = call && services.find(({ units }) => units.includes(call.unit));
      if (!service) return [];
      const runs = findWhereServiceRuns(service, group)?.runs;
      const isLeft = runs === 'in the group' && isServiceCommandDoneByPacemaker({ ...call, ...script });
      const stopsInBackup = scripts.some(
        ({ node: on, script: { event }, call: other }) =>
          on === node && event === 'backup' && other?.verb === 'stop' && other.unit === call.unit,
      );
      // A notify script conflicts with Pacemaker if it starts or stops a service differently than Pacemaker would.
      // Pacemaker treats that as a failure or reverts it.
      const isAgainst = !isLeft && !(runs === 'on every node' && call.verb === 'start');
      return [{ script, call, service, group, stopsInBackup, isLeft, isAgainst }];
    });
  });
}

/**
 * True if Pacemaker makes this notify command redundant for a service in the resource group. Pacemaker starts such a
 * service on the MASTER and stops it in all other states.
 */
function isServiceCommandDoneByPacemaker({
  verb,
  event,
}: Pick<ServiceCall, 'verb'> & { readonly event: string }): boolean {
  return verb === 'start' ? event === 'master' : !['master', 'any'].includes(event);
}

/**
 * Finds the services that notify scripts only start in MASTER and stop in other states. Adding such a service to the
 * resource group replaces those scripts.
 * @param owners These are the instances and sync groups that have notify scripts. Each comes with its resource group
 * and the notify commands of each node.
 * @param taken These systemd units are skipped, because the cluster already runs them.
 */
export function findServicesControlledByNotifyScripts<
  Command extends Pick<NotifyScript, 'argv'> & { readonly event: string },
>(
  owners: readonly { readonly group: string; readonly nodes: readonly (readonly Command[])[] }[],
  taken: ReadonlySet<string>,
) {
  const called = owners.flatMap(({ group, nodes }) => {
    const calls = nodes.map((scripts) =>
      scripts.flatMap((script) => {
        const call = parseSingleServiceAction(script.argv);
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
  return [...groupByKey(called, ({ unit }) => unit)].flatMap(([unit, callers]) => {
    const [{ group }] = callers;
    const nodes = callers.flatMap((caller) => caller.nodes);
    // If the notify scripts of two resource groups start or stop the same service, the service does not become a
    // resource. It could belong to only one group, and Pacemaker would see a failure whenever the other group's scripts
    // start or stop it.
    const areTwins =
      callers.every((caller) => caller.group === group) &&
      nodes.every(
        (calls) =>
          calls.every(isServiceCommandDoneByPacemaker) &&
          calls.some(({ verb }) => verb === 'start') &&
          calls.some(({ verb, event }) => verb === 'stop' && event !== 'deleted'),
      );
    if (!areTwins || taken.has(unit)) return [];
    return [{ unit, group, scripts: nodes.flat().map(({ script }) => script) }];
  });
}

/**
 * For --manage-services, turns the services that notify scripts start and stop into members of the resource group.
 * @param taken These systemd units are skipped, because the cluster already runs them.
 */
function convertNotifyScriptsToServices(
  groups: readonly MovingGroup[],
  taken: ReadonlySet<string>,
  waitingFor: (unit: string, group: string) => AnalysedCheck | undefined,
  ids: ElementIds,
): PlacedService[] {
  const owners = groups.flatMap((group) =>
    listInstancesAndSyncGroup(group).map(({ members }) => {
      const nodes = members.map(({ configured }) => configured.scripts.filter(isNotifyEventSupported));
      const isOnAll = [...listConfiguredNodes(group)].every((node) =>
        members.some((member) => member.node === node),
      );
      // A node that does not configure this instance runs none of its notify scripts, so that node gets an empty script
      // list.
      return { group: group.id, nodes: isOnAll ? nodes : [...nodes, []] };
    }),
  );
  return findServicesControlledByNotifyScripts(owners, taken).flatMap(({ unit, group, scripts }) => {
    const home = groups.find((candidate) => candidate.id === group);
    const at = scripts[0]?.from.directive.span;
    if (!home || !at || waitingFor(unit, group)) return [];
    const why = `runs ${unit} on the node that holds the VIPs of ${group}, as its notify scripts did`;
    const lines = scripts.map(({ from }) => from);
    const origin = describeOriginOfPlanElement('notified-service', 'equivalent', why, lines);
    return {
      ...createServiceDefinitionForUnit(ids.reserveId(unit), at, { unit, nodes: home.nodes, origin }),
      place: { kind: 'follows', instance: { value: home.source.name, at }, start: 'after' },
      home,
      needing: [],
      // If the service fails to stop, Pacemaker ignores that, just as Keepalived released the VIPs anyway. Otherwise
      // Pacemaker would block the VIPs or fence the node.
      // The timeouts must exceed systemd's default of 90 s for starting or stopping a unit (see
      // systemd-system.conf(5)).
      operations: [
        { name: 'start', timeout: '100s' },
        { name: 'stop', timeout: '100s', onFail: 'ignore' },
      ],
    };
  });
}

/** The decisions about which cluster services replace checks and notify scripts. */
export type SettledServices = ReturnType<typeof replaceScriptsWithClusterServices>['services'];

/**
 * The cluster, its resource groups and kp2pcm.yaml, which are needed to decide which services replace checks and notify
 * scripts.
 */
interface Surroundings {
  readonly cluster: FailoverCluster;
  readonly groups: readonly MovingGroup[];
  readonly companion: Companion | undefined;
}

/**
 * Decides which services the cluster runs, and which checks and notify scripts they replace. Also returns the checks
 * that remain.
 * @param ids This provides IDs for the services that --manage-services creates. If it is undefined, no services are
 * created.
 */
export function replaceScriptsWithClusterServices(
  found: Checks,
  surroundings: Surroundings,
  ids: ElementIds | undefined,
) {
  const { cluster, groups, companion } = surroundings;
  const own = (companion?.services ?? []).map((service) => linkServiceToResourceGroups(service, groups));
  const units = own.flatMap((service) => service.units);
  const asking = identifyServicesTestedByChecks(found, surroundings);
  const stopped = cluster.configurations.flatMap(({ stoppedChecks = [] }) => stoppedChecks);
  const waitingFor = (unit: string, group: string) =>
    asking.find((check) => canTrackScriptPreventServiceStart(check, unit, group, stopped));
  const notified = ids ? convertNotifyScriptsToServices(groups, new Set(units), waitingFor, ids) : [];
  const called = findServiceCommands(groups, [...own, ...notified]);
  const storageScripts = findNotifyScriptsReplacedByStorage(cluster, groups, own).filter(
    ({ script }) => !parseSingleServiceAction(script.argv),
  );
  const replaced = new Set(
    [...called.filter(({ isLeft }) => isLeft), ...storageScripts].map(({ script }) => script),
  );
  const told = new Set(
    findInstancesAndSyncGroupsToNotify(cluster, groups, replaced).map(({ group }) => group.id),
  );

  const servicesOf = (check: AnalysedCheck) => [
    ...findServicesTestedByCheck(check, own),
    ...findCheckedServicesStoppedByNotify(check, notified, stopped),
  ];
  const isTaken = (check: AnalysedCheck) =>
    [...servicesOf(check), ...findServicesTestedByCheck(check, notified)].length > 0;
  const stoppedUnits = new Set(stopped.map(({ stop }) => stop.unit));
  const isStopped = (check: AnalysedCheck, unit: string) =>
    stoppedUnits.has(unit) || mayBeStoppedByNotifyScript(check, replaced);
  const { clones, staying } = convertChecksToClones(asking, isTaken, isStopped, ids);
  const findFinalServices = (check: AnalysedCheck) => [clones.get(check) ?? servicesOf(check)].flat();
  const asked = matchChecksToServices(asking, findFinalServices, told);
  const findGroupsByRole = indexResourceGroupsByCheck(asked);
  const covered = asking.filter((check) => {
    const notCountedBy = findGroupsByRole(buildTrackedObjectKey(check), 'member', 'needed-by');
    return notCountedBy.size > 0 && check.tracked.every(({ group }) => notCountedBy.has(group.id));
  });
  const pings = ids ? asking.filter((check) => check.idiom?.kind === 'ping' && !covered.includes(check)) : [];
  const gone = new Set([...covered, ...pings].map(buildTrackedObjectKey));
  const keepRemaining = <Check extends ObjectCheck<unknown>>(
    kind: AnalysedCheck['kind'],
    checks: readonly Check[],
  ) =>
    checks.flatMap((check) => {
      const key = buildTrackedObjectKey({ kind, name: check.name });
      if (gone.has(key)) return [];
      const notCountedBy = findGroupsByRole(key, 'member', 'needed-by');
      return [{ ...check, notCountedBy, spokenForIn: findGroupsByRole(key, 'distant') }];
    });
  return {
    checks: {
      ...found,
      scripts: keepRemaining('script', found.scripts),
      processes: keepRemaining('process', found.processes),
    },
    services: {
      /** The services in kp2pcm.yaml, and the services that --manage-services has found. */
      all: [...own, ...notified, ...[...clones.values()].map(({ service }) => service)],
      asked,
      called,
      storageScripts,
      /** The checks that test a service but that --manage-services keeps as checks, each with the reason. */
      staying: staying.filter((check) => !gone.has(buildTrackedObjectKey(check))),
      waitingFor,
      pings: pings.map(mergePingCheckAcrossNodes),
      /**
       * The keys (`script NAME` or `process NAME`) of the checks that a service or a ping agent replaces completely.
       */
      gone,
      /** The notify scripts that no longer run, because a cluster resource replaces them. */
      replaced,
    },
  };
}

/**
 * Returns a function that finds the IDs of the resource groups in which a check is translated in a given way. For
 * example, `member` means that the tested service is in the group, and `needed-by` that the group is colocated with it.
 */
function indexResourceGroupsByCheck(asked: readonly AskedService[]) {
  const askedBy = groupByKey(asked, buildTrackedObjectKey);
  return (check: string, ...becoming: readonly AskedService['becomes'][]) =>
    new Set(
      askedBy.get(check)?.flatMap((object) => (becoming.includes(object.becomes) ? [object.group.id] : [])),
    );
}

/**
 * True if a notify script may stop the service that a check tests. A checked process may belong to a systemd unit with
 * a different name, so any stop command counts unless it is clearly for another service.
 */
function mayBeStoppedByNotifyScript(
  { tracked, idiom }: AnalysedCheck,
  replaced: ReadonlySet<NotifyScript>,
): boolean {
  return tracked
    .flatMap(({ group }) => listNotifyScripts(group))
    .some(
      ({ script, call }) =>
        call?.verb === 'stop' && !replaced.has(script) && !isCheckUnrelatedToService(idiom, call.unit),
    );
}

/**
 * Returns the services that a track script or process check tests, among those that --manage-services created to
 * replace notify scripts.
 */
function findCheckedServicesStoppedByNotify(
  check: AnalysedCheck,
  notified: readonly PlacedService[],
  stopped: readonly StoppedCheck[],
): FoundService[] {
  return notified.flatMap((service) =>
    service.units.flatMap((unit) => {
      const answers = matchCheckAgainstSystemdUnit(check, unit, stopped);
      return answers.size > 0 ? [{ service, unit, isGuess: answers.has('also') }] : [];
    }),
  );
}

/**
 * Determines whether a check tests a systemd unit that notify scripts stop, and returns the set of answers from all
 * nodes. `only` means that the check tests just that unit, and `also` that it tests other things too. The set is empty
 * if neither is certain.
 */
function matchCheckAgainstSystemdUnit(check: AnalysedCheck, unit: string, stopped: readonly StoppedCheck[]) {
  if (check.isDeclared && !isCheckUnrelatedToService(check.idiom, unit)) return new Set<Answer>(['only']);
  const own = stopped.filter(
    ({ kind, name, stop }) => kind === check.kind && name === check.name && stop.unit === unit,
  );
  return new Set(own.map(({ asks }) => asks).filter((asks) => asks !== 'perhaps'));
}

/**
 * True if adding a systemd unit to the resource group could cause a deadlock with a check. The check would ban the
 * group from every node until the unit runs, but the unit would start only after the group's VIPs.
 */
function canTrackScriptPreventServiceStart(
  check: AnalysedCheck,
  unit: string,
  id: string,
  stopped: readonly StoppedCheck[],
): boolean {
  const effects = check.tracked.find(({ group }) => group.id === id)?.effects ?? [];
  if (!effects.some(({ weight }) => weight === 0) || isCheckUnrelatedToService(check.idiom, unit))
    return false;
  const answers = matchCheckAgainstSystemdUnit(check, unit, stopped);
  return !answers.has('only') || answers.has('also') || effects.some(({ reverse }) => reverse);
}

/**
 * Merges the per-node definitions of a ping check into one resource for all nodes, even if their intervals differ. pcs
 * refuses two ping resources that set the same node attribute.
 */
function mergePingCheckAcrossNodes({
  check,
  nodes,
  definitions: directives,
}: AnalysedCheck): AnalysedCheck['check'] {
  return {
    ...check,
    variants: check.variants.slice(0, 1).map((variant) => ({ ...variant, nodes, directives })),
  };
}

/**
 * Lists the checks that --manage-services would replace, each with the resource agent that would replace it. This is a
 * dry run that reserves no resource IDs.
 */
export function findChecksReplaceableByAgents(found: Checks, surroundings: Surroundings): CheckOffer[] {
  const { asked, gone } = replaceScriptsWithClusterServices(found, surroundings, new ElementIds()).services;
  const replaced = new Set(asked.filter(({ service }) => service.found).map(buildTrackedObjectKey));
  const becoming = identifyServicesTestedByChecks(found, surroundings).filter(
    (check) =>
      gone.has(buildTrackedObjectKey(check)) &&
      (replaced.has(buildTrackedObjectKey(check)) || check.idiom?.kind === 'ping'),
  );
  return becoming.flatMap(({ check, idiom }) =>
    check.variants.flatMap(({ id }) => {
      if (!idiom) return [];
      if (idiom.kind === 'ping') return [{ check: id, agent: 'ocf:pacemaker:ping', host: idiom.host }];
      return [{ check: id, agent: `systemd:${idiom.unit}` }];
    }),
  );
}
