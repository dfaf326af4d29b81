import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { NodeConfiguration, NotifyScript, VrrpScript } from '../../keepalived/node-configuration.ts';
import { findInCommandLine } from '../../keepalived/services/local-commands.ts';
import { isUnitOfNode } from '../../keepalived/services/node-units.ts';
import { findSystemdUnitCheckedByCommand } from '../../keepalived/services/script-services.ts';
import {
  listServiceAliases,
  parseSingleServiceAction,
  type ServiceCall,
} from '../../keepalived/services/service-idioms.ts';
import { hideArguments } from '../../keepalived/shown-arguments.ts';
import type { TrackedProcess } from '../../keepalived/tracking/tracked-objects.ts';
import type { BoundDirective } from '../../keepalived/words/bound-directive.ts';
import type { MovingGroup } from '../../mapping/model/moving-group.ts';
import { listNotifyScriptsOfGroup } from '../../mapping/model/replicated-data.ts';
import { getEffectiveTrackEntries, type TrackEffect } from '../../mapping/model/tracking.ts';
import { joinAsShellWords } from '../../mapping/script-arguments.ts';
import {
  adaptWeightsToScript,
  buildTrackedObjectKey,
  findServicesOfScript,
  isRefuted,
  lookUpUnitInFacts,
  type ServiceOfScript,
} from '../../mapping/script-services/choice/check-targets.ts';
import {
  hasSameWeightOnAllNodes,
  isManageableBesideCheck,
} from '../../mapping/script-services/choice/clones-from-checks.ts';
import { listNotifyScripts } from '../../mapping/script-services/choice/members-from-notify-scripts.ts';

/** A configuration line that starts or checks a systemd unit. */
export interface ServiceUse {
  readonly unit: string;
  readonly group: MovingGroup;
  /** How a line of keepalived.conf uses a service such as haproxy: in a notify script or in a health check. */
  readonly role:
    | 'started' // A notify script starts the systemd unit and does nothing else.
    | 'started besides' // A notify script starts the systemd unit and also runs other commands.
    | 'started on disk' // A notify script mounts a disk, and then starts the systemd unit.
    | 'counted' // A check tests only the systemd unit, so a colocation constraint can replace the check.
    | 'tested with more' // A check tests more than the unit, so it stays beside the colocation constraint.
    | 'guessed' // The name of a check suggests the unit, but kp2pcm cannot read the script.
    | 'asked besides' // A check must be kept without a colocation constraint, for example if its weight differs by node.
    | 'mentioned'; // A check tests the unit, but does not show that the unit should run on every node.
  readonly effects: readonly TrackEffect[];
  readonly text: string;
  readonly from: BoundDirective;
  /** True if the script of the check cannot go on placing the VIPs beside a clone. */
  readonly needsColocation?: boolean;
}

/**
 * Finds the systemd units that keepalived.conf checks, or starts from a notify script. Returns a map from each unit
 * name to the configuration lines that use the unit.
 */
export function findServicesUsedByScripts(
  cluster: FailoverCluster,
  groups: readonly MovingGroup[],
): Map<string, ServiceUse[]> {
  const all = groups.flatMap((group) => [
    ...findServicesTestedByChecks(group, cluster),
    ...findServicesStartedByNotifyScripts(group),
    ...findServicesOnDisks(group, cluster),
  ]);
  const uses = [...groupByKey(all, ({ unit }) => unit)].flatMap(([unit, found]) => {
    if (isUnitOfNode(unit)) return [];
    const isStarted = found.some(({ role }) => role.startsWith('started'));
    const { starts, isStopped } = findUseInNotifyFiles(unit, groups, cluster);
    const checks: readonly ServiceUse[] = found.filter(({ role }) => !role.startsWith('started'));
    // A service that every node tests, and that no script stops, runs everywhere even if notify_master restarts it.
    const runsEverywhere =
      !isStopped &&
      checks.some(({ role }) => role === 'counted' || role === 'tested with more') &&
      found.every(({ role }) => role !== 'started on disk');
    if (runsEverywhere) return [[unit, checks] as const];
    if (isStarted) return [[unit, found] as const];
    if (isStopped && starts.length > 0) return [[unit, [...found, ...starts]] as const];
    // A clone would run against a script that stops it.
    return isStopped || found.every(({ role }) => role === 'mentioned') ? [] : [[unit, found] as const];
  });
  return new Map(uses.map(([unit, found]) => [unit, [...found]]));
}

function buildUseInNotifyScript(
  unit: string,
  group: MovingGroup,
  role: ServiceUse['role'],
  { argv, from }: Pick<NotifyScript, 'argv' | 'from'>,
): ServiceUse {
  return { unit, group, role, effects: [], text: hideArguments(joinAsShellWords(argv)), from };
}

/** Finds the notify scripts that start a unit in MASTER, and tells whether a script stops it in another state. */
function findUseInNotifyFiles(
  unit: string,
  groups: readonly MovingGroup[],
  { configurations }: FailoverCluster,
) {
  const names = listServiceAliases(unit);
  const calls = configurations
    .flatMap(({ notifiedUnits = [] }) => notifiedUnits)
    .filter((call) => names.includes(call.unit));
  const starts = groups.flatMap((group) => {
    const scripts = new Set(calls.length > 0 ? listNotifyScriptsOfGroup(group) : []);
    return calls.flatMap(({ verb, event, script }): ServiceUse[] =>
      verb === 'start' && event === 'master' && scripts.has(script)
        ? [buildUseInNotifyScript(unit, group, 'started besides', script)]
        : [],
    );
  });
  return { starts, isStopped: calls.some(({ verb, event }) => verb === 'stop' && event !== 'master') };
}

function findServicesTestedByChecks(group: MovingGroup, cluster: FailoverCluster): ServiceUse[] {
  const { effects: all } = getEffectiveTrackEntries(group.source);
  const tracked = groupByKey(
    (['script', 'process'] as const).flatMap((kind) => all.filter((effect) => effect.kind === kind)),
    buildTrackedObjectKey,
  );
  return [...tracked.values()].flatMap((given): ServiceUse[] => {
    const [{ kind, name }] = given;
    const nodes = cluster.configurations.filter(({ node }) => given.some((effect) => effect.node === node));
    const [check] = nodes.flatMap(({ scripts, trackProcesses }): (VrrpScript | TrackedProcess)[] =>
      [...(kind === 'script' ? scripts : trackProcesses)].filter((object) => object.name === name),
    );
    // Do not suggest that Pacemaker manages the service if its check has the `reverse` option. Such a check prefers the
    // nodes on which the service is down.
    if (!check || given.some(({ reverse }) => reverse)) return [];
    const names = nodes.map(({ node }) => node);
    const inScript =
      kind === 'script'
        ? findServicesOfScript(name, names, { cluster, groups: [], companion: undefined })
        : [];
    const effects = adaptWeightsToScript(given, inScript);
    const hasOneWeight = hasSameWeightOnAllNodes({ group, effects });
    return listUnitsOfCheck(check, inScript, nodes, cluster).map(({ unit, role }) => ({
      ...{ unit, group, effects, text: hideArguments(joinAsShellWords(check.argv)), from: check.directive },
      role: hasOneWeight || role === 'mentioned' ? role : 'asked besides',
      needsColocation: inScript.some(
        (one) => one.stopsKeepalived || (one.role === 'replaced' && one.controlsService),
      ),
    }));
  });
}

/** Returns the units that --manage-services would find in a check. For a script that is not read, it returns a guess. */
function listUnitsOfCheck(
  check: VrrpScript | TrackedProcess,
  inScript: readonly ServiceOfScript[],
  configurations: readonly NodeConfiguration[],
  cluster: FailoverCluster,
): Pick<ServiceUse, 'unit' | 'role'>[] {
  const input = { cluster, groups: [], companion: undefined };
  const nodes = configurations.map(({ node }) => node);
  const isScript = !('quorum' in check);
  const analysed = configurations.flatMap(({ analysedScripts = [] }) => analysedScripts);
  if (isScript && analysed.some(({ name }) => name === check.name))
    return inScript.map((tested) => {
      const { unit, role, evidence } = tested;
      if (isRefuted(evidence)) return { unit, role: 'mentioned' };
      if (role === 'replaced') return { unit, role: 'counted' };
      return { unit, role: isManageableBesideCheck(tested) ? 'tested with more' : 'mentioned' };
    });
  const tested = findSystemdUnitCheckedByCommand(check);
  if (tested !== undefined) {
    const { unit, evidence } = lookUpUnitInFacts(tested, nodes, input);
    return [{ unit, role: isRefuted(evidence) ? 'mentioned' : 'counted' }];
  }
  const guess = configurations
    .flatMap(({ scriptServices = [] }) => scriptServices)
    .find(({ script }) => isScript && script === check.name);
  return guess ? [{ unit: guess.unit, role: 'guessed' }] : [];
}

function parseServiceStartCommand(argv: readonly string[]): ServiceCall | undefined {
  const call = parseSingleServiceAction(argv);
  return call?.verb === 'start' ? call : undefined;
}

function findServicesStartedByNotifyScripts(group: MovingGroup): ServiceUse[] {
  return listNotifyScripts(group).flatMap(({ script, call }): ServiceUse[] => {
    const startCall =
      call?.verb === 'start' ? call : findInCommandLine(script.argv, parseServiceStartCommand);
    if (script.event !== 'master' || !startCall) return [];
    return [buildUseInNotifyScript(startCall.unit, group, call ? 'started' : 'started besides', script)];
  });
}

/** Finds the services that a notify script starts after it has mounted a disk. They must stop before the disk does. */
function findServicesOnDisks(group: MovingGroup, { configurations }: FailoverCluster): ServiceUse[] {
  const scripts = new Set(listNotifyScriptsOfGroup(group));
  return configurations
    .flatMap(({ dataScripts = [] }) => dataScripts)
    .flatMap(({ notify, unitsOnDisk = [], from }) =>
      notify && scripts.has(notify)
        ? unitsOnDisk.map((unit) =>
            buildUseInNotifyScript(unit, group, 'started on disk', { ...notify, from }),
          )
        : [],
    );
}
