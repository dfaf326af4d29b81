import { groupByKey } from '../../../grammar/source/grouped.ts';
import type {
  NodeConfiguration,
  NotifyScript,
  ServiceCheckCoverage,
  ServiceStop,
  StoppedCheck,
  SyncGroup,
  VrrpInstance,
  VrrpScript,
} from '../node-configuration.ts';
import type { ReadScript } from '../tracking/keepalived-calls.ts';
import { listExecutedCommands } from './commands-run.ts';
import {
  findCommandInShellCode,
  guessSystemdUnitOfProcess,
  knownServers,
  listServiceAliases,
  listServiceNamesOfResourceAgent,
  normaliseForWholeWordSearch,
  parseServiceStartsAndStops,
  recogniseServiceOrPingCheck,
} from './service-idioms.ts';

/** The VRRP states in which a node does not hold the VIPs. */
const statesWithoutVips = ['backup', 'fault', 'stop'] as const;

/**
 * Finds the checks (vrrp_script or vrrp_track_process) that fail because a notify script stops the checked service. For
 * example, notify_backup stops nginx while a vrrp_script runs `pidof nginx`.
 */
export function findChecksThatNotifyScriptsBreak(
  configuration: NodeConfiguration,
  readScript: ReadScript,
): StoppedCheck[] {
  const instancesAndGroups = [...configuration.instances, ...configuration.syncGroups];
  const stops = instancesAndGroups.flatMap((owner) =>
    findServicesStoppedByNotify(owner, readScript).map((stop) => ({ owner: owner.directive, stop })),
  );
  if (stops.length === 0) return [];
  const allChecks = listScriptAndProcessChecks(configuration, readScript);
  // Group the stop commands by systemd unit, and search only once for the checks that test each unit. This saves time,
  // because thousands of instances may stop the same unit.
  return [...groupByKey(stops, ({ stop }) => stop.unit)].flatMap(([unit, stopsOfUnit]) => {
    const checksOfUnit = allChecks.flatMap(({ asksFor, ...check }) => {
      const asks = asksFor(unit);
      return asks ? [{ ...check, asks }] : [];
    });
    return stopsOfUnit.flatMap((unitStop) => checksOfUnit.map((check) => ({ ...check, ...unitStop })));
  });
}

/** Returns the services that the notify scripts of an instance or sync group stop, without duplicates. */
function findServicesStoppedByNotify(
  { notifyScripts, name }: VrrpInstance | SyncGroup,
  readScript: ReadScript,
): ServiceStop[] {
  const listActionsInState = (state: (typeof statesWithoutVips)[number]) =>
    notifyScripts
      .filter(({ event }) => event === state || event === 'any')
      .flatMap((script) =>
        findLastStartOrStopPerService(buildNotifyCommandLine(state, name, script), readScript).map(
          (call) => ({
            ...call,
            state,
            from: script.from,
          }),
        ),
      );
  const started = new Set(
    listActionsInState('fault').flatMap(({ verb, unit }) => (verb === 'start' ? [unit] : [])),
  );
  const found = statesWithoutVips
    .flatMap(listActionsInState)
    .flatMap(({ verb, ...stop }) =>
      verb === 'stop' ? [{ ...stop, startsInFault: started.has(stop.unit) }] : [],
    );
  return [...new Map([...found].reverse().map((stop) => [stop.unit, stop])).values()];
}

/**
 * Returns the command line with which Keepalived calls a notify script. A generic `notify` script gets extra arguments,
 * such as `INSTANCE VI_1 BACKUP 100`. Scripts such as notify_backup get no extra arguments.
 */
function buildNotifyCommandLine(
  state: string,
  name: string,
  { event, argv }: NotifyScript,
): readonly string[] {
  return event === 'any' ? [...argv, 'INSTANCE', name, state.toUpperCase(), '100'] : argv;
}

/** Returns the last start or stop action that a command performs on each service. */
function findLastStartOrStopPerService(words: readonly string[], readScript: ReadScript) {
  const calls = listExecutedCommands(words, readScript).flatMap(({ words: command, ...place }) =>
    (findCommandInShellCode(command.join(' '), findServiceStartsAndStops) ?? []).map((call) => ({
      ...call,
      ...place,
    })),
  );
  return [...new Map(calls.map((call) => [call.unit, call])).values()];
}

function findServiceStartsAndStops(argv: readonly string[]) {
  const calls = parseServiceStartsAndStops(argv);
  return calls.length > 0 ? calls : undefined;
}

/** Matches shell commands that only control the flow of a check script and test no service. */
const controlFlowCommand = /^(?:exit|return|sleep|set|true|false|test|done|\[\[?)(?: |$)/;

/** Matches a request to a server on the local host. */
const localRequest = /\b(?:curl|wget|nc|ncat|dev\/tcp)\b.*(?:\blocalhost\b|\b127\.0\.|[[ ]::1\b)/;

/**
 * Lists every vrrp_script and vrrp_track_process of a node. Each item includes a function that takes a systemd unit and
 * answers whether this check tests that unit.
 */
function listScriptAndProcessChecks({ scripts, trackProcesses }: NodeConfiguration, readScript: ReadScript) {
  return [
    ...scripts.map((script) => ({
      kind: 'script' as const,
      name: script.name,
      asksFor: scanScriptForServiceChecks(script, readScript),
      failsAfterMs: script.intervalMs * script.fall,
    })),
    ...trackProcesses.map((tracked) => ({
      kind: 'process' as const,
      name: tracked.name,
      asksFor: (unit: string) =>
        isCheckForAnyOfServices(tracked, listServiceAliases(unit)) ? 'only' : undefined,
      failsAfterMs: tracked.terminateDelayMs,
    })),
  ];
}

function scanScriptForServiceChecks(
  { name, argv }: VrrpScript,
  readScript: ReadScript,
): (unit: string) => ServiceCheckCoverage | undefined {
  const commands = listExecutedCommands(argv, readScript).map(({ words }) => words.join(' '));
  const calls = commands.flatMap(
    (command) => findCommandInShellCode(command, findServiceStartsAndStops) ?? [],
  );
  const guessedUnits = commands.map((command) =>
    guessSystemdUnitOfProcess(command.replace(/^\S*\/| .*/g, '')),
  );
  const scriptWords = normaliseForWholeWordSearch([name, ...argv, ...commands, ...guessedUnits].join(' '));
  const isNamed = (serverName: string) => scriptWords.includes(normaliseForWholeWordSearch(serverName));
  const queriesUnknownLocalServer =
    commands.some((command) => localRequest.test(command)) && !knownServers.some(isNamed);
  return (unit) => {
    const names = listServiceAliases(unit);
    // Ignore a check script that also starts the service, as in `pidof nginx || systemctl start nginx`. Even if a
    // notify script stops nginx, this check starts it again, so nginx runs on every node.
    if (calls.some((call) => call.verb === 'start' && names.includes(call.unit))) return undefined;
    const checksUnit = (command: string) =>
      findCommandInShellCode(
        command,
        (words) => isCheckForAnyOfServices({ argv: words }, names) || undefined,
      ) ?? false;
    if (commands.some(checksUnit))
      return commands.every((command) => checksUnit(command) || controlFlowCommand.test(command))
        ? 'only'
        : 'also';
    // Return 'perhaps' if the check script might test the systemd unit indirectly. That is so if the script mentions
    // the unit's name, or sends a request to localhost, which the unit might answer. Simple checks such as `pidof
    // other` or a ping are excluded, because they clearly test something else.
    return !recogniseServiceOrPingCheck({ argv }) && (queriesUnknownLocalServer || names.some(isNamed))
      ? 'perhaps'
      : undefined;
  };
}

function isCheckForAnyOfServices(
  check: Parameters<typeof recogniseServiceOrPingCheck>[0],
  names: readonly string[],
): boolean {
  const simpleCheck = recogniseServiceOrPingCheck(check);
  return (
    simpleCheck?.kind === 'service' &&
    listServiceNamesOfResourceAgent(simpleCheck.unit).some((name) => names.includes(name))
  );
}
