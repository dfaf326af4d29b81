// This file turns the units that notify scripts start and stop into members of the VIPs' resource group.

import type { FailoverCluster } from '../../../cluster/failover-cluster.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import type { NotifyScript, StoppedCheck } from '../../../keepalived/node-configuration.ts';
import { getPathOfUserScriptRunByCommand } from '../../../keepalived/services/script-files.ts';
import {
  isCheckUnrelatedToService,
  listServiceAliases,
  parseSingleServiceAction,
  type ServiceCall,
} from '../../../keepalived/services/service-idioms.ts';
import type { ElementIds } from '../../../plan/element-ids.ts';
import { describeOriginOfClusterElement } from '../../contribution.ts';
import { isNotifyEventSupported, type MovingGroup } from '../../model/moving-group.ts';
import { listInstancesAndSyncGroup } from '../../model/notify-owners.ts';
import {
  createServiceDefinitionForUnit,
  findWhichGroupOrCloneRunsService,
  type PlacedService,
} from '../../model/placed-service.ts';
import { stopThatNeverBlocks } from '../../model/service-recovery.ts';
import { listNodesWithVrrpInstance } from '../../model/tracking.ts';
import { type AnalysedCheck, lookUpUnitInFacts, type ServiceDecisionInput } from './check-targets.ts';
import { mustStayWithSystemd } from './clones-from-checks.ts';

/**
 * Lists the notify scripts of all instances in a resource group, followed by those of its sync group. Scripts for
 * events that kp2pcm does not support are left out. For a simple command such as `systemctl start nginx`, the field
 * `call` has the verb and the systemd unit.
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
    call ? [] : (getPathOfUserScriptRunByCommand(script.argv) ?? []),
  );
  return [...new Set(files)];
}

/** A start or stop of a unit, which is all that a notify script does in one state. */
type CallInState = ServiceCall & { readonly event: string };

function parseCallOfNotifyLine({
  argv,
  event,
}: Pick<NotifyScript, 'argv'> & { readonly event: string }): CallInState[] {
  const call = parseSingleServiceAction(argv);
  return call ? [{ ...call, event }] : [];
}

/** Returns the calls of a script that does nothing but start one unit in MASTER, or stop it in the other states. */
function listCallsOfPlainScript(script: NotifyScript, { configurations }: FailoverCluster): CallInState[] {
  if (parseSingleServiceAction(script.argv)) return parseCallOfNotifyLine(script);
  const node = configurations.find(({ storage }) => storage?.commands.has(script));
  const calls = (node?.notifiedUnits ?? []).filter((call) => call.script === script);
  const isPlain = node?.storage?.commands
    .get(script)
    ?.every((command) => command.kind === 'unit' && command.unit === calls[0]?.unit);
  return isPlain ? calls : [];
}

/**
 * A notify script such as `systemctl start nginx`, whose only action is to start or stop a Pacemaker-managed service.
 */
export type NotifyServiceCommand = ReturnType<typeof findServiceCommandsInNotifyScripts>[number];

export function findServiceCommandsInNotifyScripts(
  { groups, cluster }: ServiceDecisionInput,
  services: readonly PlacedService[],
) {
  const replaced = new Set(services.flatMap(({ found }) => found?.scripts ?? []));
  return groups.flatMap((group) => {
    const scripts = listNotifyScripts(group).flatMap(({ node, script }) =>
      (replaced.has(script) ? listCallsOfPlainScript(script, cluster) : parseCallOfNotifyLine(script)).map(
        (call) => ({ node, script, call }),
      ),
    );
    return scripts.flatMap(({ node, script, call }) => {
      const service = services.find(({ units }) => units.includes(call.unit));
      if (!service) return [];
      const runs = findWhichGroupOrCloneRunsService(service, group)?.runs;
      const isRedundant = runs === 'in the group' && isStartOrStopCoveredByPacemaker(call);
      const stopsInBackup = scripts.some(
        ({ node: on, call: other }) =>
          on === node && other.event === 'backup' && other.verb === 'stop' && other.unit === call.unit,
      );
      // Detect notify scripts that work against Pacemaker, for example by stopping a service that must run on every
      // node. Pacemaker would treat the script's effect as a failure, or undo it.
      const conflictsWithPacemaker = !isRedundant && !(runs === 'on every node' && call.verb === 'start');
      return [{ script, call, service, group, stopsInBackup, isRedundant, conflictsWithPacemaker }];
    });
  });
}

/**
 * True if a notify script's start or stop command is redundant once the service is in the VIPs' resource group.
 * Pacemaker then starts the service on the MASTER and stops it in all other states.
 */
function isStartOrStopCoveredByPacemaker({ verb, event }: CallInState): boolean {
  return verb === 'start' ? event === 'master' : !['master', 'any'].includes(event);
}

/**
 * Finds the systemd units that notify scripts start in MASTER and stop in other states. Pacemaker can replace those
 * scripts by running the unit in the same resource group as the VIPs.
 * @param owners One entry per instance or sync group, with its resource group and the notify commands of each node.
 * @param taken These systemd units are skipped, because the cluster already runs them.
 */
export function findServicesControlledByNotifyScripts<
  Command extends Pick<NotifyScript, 'argv'> & { readonly event: string },
>(
  owners: readonly { readonly group: string; readonly nodes: readonly (readonly Command[])[] }[],
  taken: ReadonlySet<string>,
  earlierAgents?: readonly string[],
  listCallsOfScript: (script: Command) => readonly CallInState[] = parseCallOfNotifyLine,
) {
  const callsByUnit = owners.flatMap(({ group, nodes }) => {
    const calls = nodes.map((scripts) =>
      scripts.flatMap((script) => listCallsOfScript(script).map((call) => ({ ...call, script }))),
    );
    const units = new Set(calls.flat().map(({ unit }) => unit));
    return [...units].map((unit) => ({
      unit,
      group,
      nodes: calls.map((nodeCalls) => nodeCalls.filter((call) => call.unit === unit)),
    }));
  });
  return [...groupByKey(callsByUnit, ({ unit }) => unit)].flatMap(([unit, callers]) => {
    const [{ group }] = callers;
    const nodes = callers.flatMap((caller) => caller.nodes);
    // Turn the systemd unit into a resource only if all scripts that start or stop it belong to one resource group.
    // Otherwise another group's notify script could stop the unit, and Pacemaker would treat that as a failure.
    const canReplaceScripts =
      callers.every((caller) => caller.group === group) &&
      nodes.every(
        (calls) =>
          calls.every(isStartOrStopCoveredByPacemaker) &&
          calls.some(({ verb }) => verb === 'start') &&
          calls.some(({ verb, event }) => verb === 'stop' && event !== 'deleted'),
      );
    if (!canReplaceScripts || taken.has(unit) || mustStayWithSystemd(unit, earlierAgents)) return [];
    return [{ unit, group, scripts: [...new Set(nodes.flat().map(({ script }) => script))] }];
  });
}

/**
 * Implements --manage-services for notify scripts. Each systemd unit that the scripts start and stop becomes a
 * Pacemaker resource in the same resource group as the VIPs.
 * @param taken These systemd units are skipped, because the cluster already runs them.
 */
export function replaceNotifyScriptsWithResources(
  input: ServiceDecisionInput,
  taken: ReadonlySet<string>,
  findBlockingCheck: (unit: string, group: string) => AnalysedCheck | undefined,
  ids: ElementIds,
): PlacedService[] {
  const { cluster, groups, earlierAgents, keepsEarlierServices } = input;
  const owners = groups.flatMap((group) =>
    listInstancesAndSyncGroup(group).map(({ members }) => {
      const nodes = members.map(({ configured }) => configured.scripts.filter(isNotifyEventSupported));
      const isOnAll = [...listNodesWithVrrpInstance(group)].every((node) =>
        members.some((member) => member.node === node),
      );
      // A node that does not configure this instance runs none of its notify scripts, so that node gets an empty script
      // list.
      return { group: group.id, nodes: isOnAll ? nodes : [...nodes, []] };
    }),
  );
  // A stored plan may have kept a script file that runs a service, and an upgrade alone changes no resource.
  const mayReplace = ({ unit }: CallInState) =>
    !keepsEarlierServices || earlierAgents?.includes(`systemd:${unit}`);
  const controlled = findServicesControlledByNotifyScripts(owners, taken, earlierAgents, (script) =>
    listCallsOfPlainScript(script, cluster).filter(
      (call) => mayReplace(call) || parseSingleServiceAction(script.argv),
    ),
  );
  return controlled.flatMap(({ unit, group, scripts }) => {
    const home = groups.find((candidate) => candidate.id === group);
    const at = scripts[0]?.from.directive.span;
    if (!home || !at || findBlockingCheck(unit, group)) return [];
    // Preflight would refuse a unit that is missing, or that is an alias.
    const { unit: real, evidence } = lookUpUnitInFacts(unit, home.nodes, input);
    if (real !== unit || evidence === 'no-unit') return [];
    const why = `runs ${unit} on the node that holds the VIPs of ${group}, as its notify scripts did`;
    const lines = scripts.map(({ from }) => from);
    const origin = describeOriginOfClusterElement('notified-service', 'equivalent', why, lines);
    return {
      ...createServiceDefinitionForUnit(ids.reserveId(unit), at, {
        unit,
        nodes: home.nodes,
        origin,
        scripts,
      }),
      place: { kind: 'follows', instance: { value: home.source.name, at }, start: 'after' },
      home,
      dependentGroups: [],
      // Give the systemd unit 100 s to start, which is longer than systemd's own default timeout of 90 s. A slow or
      // failed stop must not block the VIPs or fence the node. Keepalived also went on with a failover when a notify
      // script had not stopped the service.
      operations: [{ name: 'start', timeout: '100s' }, stopThatNeverBlocks],
    };
  });
}

/** Creates a function that tells whether a notify script that still runs may stop the service of a check. */
export function createTestForStoppedService(
  { configurations }: FailoverCluster,
  stoppedChecks: readonly StoppedCheck[],
  replacedScripts: ReadonlySet<NotifyScript>,
): (check: AnalysedCheck, unit: string) => boolean {
  const stoppedUnits = new Set(stoppedChecks.map(({ stop }) => stop.unit));
  const stoppedAnywhere = new Set(
    configurations
      .flatMap(({ notifiedUnits = [] }) => notifiedUnits)
      .flatMap(({ verb, unit }) => (verb === 'stop' ? listServiceAliases(unit) : [])),
  );
  return (check, unit) =>
    stoppedUnits.has(unit) ||
    // A script that starts its service again does not fail after such a stop, so it is not among the stopped checks.
    (check.inScript.length > 0 && stoppedAnywhere.has(unit)) ||
    (check.idiom !== undefined && mightNotifyScriptStopTrackedService(check, replacedScripts));
}

/**
 * True if a notify script might stop the service that a Keepalived check tests. When in doubt, the answer is true,
 * because names do not always match: a check for the process `smbd` may depend on `systemctl stop samba`.
 */
function mightNotifyScriptStopTrackedService(
  { tracked, idiom }: AnalysedCheck,
  replacedScripts: ReadonlySet<NotifyScript>,
): boolean {
  return tracked
    .flatMap(({ group }) => listNotifyScripts(group))
    .some(
      ({ script, call }) =>
        call?.verb === 'stop' && !replacedScripts.has(script) && !isCheckUnrelatedToService(idiom, call.unit),
    );
}
