import { groupByKey } from '../../collections/group-by-key.ts';
import type {
  NodeConfiguration,
  ServiceStop,
  StoppedCheck,
  SyncGroup,
  VrrpInstance,
  VrrpScript,
} from '../node-configuration.ts';
import { syntaxOfBashOnly } from '../scripts/listed-syntax.ts';
import {
  isMessageCommand,
  isRedirection,
  type ReadCommandLine,
  type ScriptRun,
} from '../scripts/script-run.ts';
import { findObstacleInCheck } from './listed-commands.ts';
import { listLocalCommands } from './local-commands.ts';
import { createTestForStandbySuccess } from './role-aware-checks.ts';
import { buildNotifyCommandLine } from './script-calls.ts';
import { findWhatScriptsRead, type ScriptReads } from './script-logs.ts';
import {
  guessSystemdUnitOfProcess,
  isCheckForAnyOfServices,
  knownServers,
  listServiceAliases,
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
  read: ReadCommandLine,
): StoppedCheck[] {
  const instancesAndGroups = [...configuration.instances, ...configuration.syncGroups];
  const stops = instancesAndGroups.flatMap((owner) =>
    findServicesStoppedByNotify(owner, read).map((stop) => ({ owner, stop })),
  );
  if (stops.length === 0) return [];
  const allChecks = listScriptAndProcessChecks(configuration, read);
  // Group the stop commands by systemd unit, and search only once for the checks that test each unit. This saves time,
  // because thousands of instances may stop the same unit.
  return [...groupByKey(stops, ({ stop }) => stop.unit)].flatMap(([unit, stopsOfUnit]) => {
    const checksOfUnit = allChecks.flatMap(({ asksFor, ...check }) => {
      const answer = asksFor(unit);
      return answer ? [{ ...check, ...answer }] : [];
    });
    return stopsOfUnit.flatMap(({ owner, stop }) =>
      checksOfUnit.flatMap(({ succeedsOnStandby, ...check }) =>
        succeedsOnStandby(owner) ? [] : { ...check, owner: owner.directive, stop },
      ),
    );
  });
}

/** Returns the services that the notify scripts of an instance or sync group stop, without duplicates. */
function findServicesStoppedByNotify(owner: VrrpInstance | SyncGroup, read: ReadCommandLine): ServiceStop[] {
  const listActionsInState = (state: (typeof statesWithoutVips)[number]) =>
    owner.notifyScripts
      .filter(({ event }) => event === state || event === 'any')
      .flatMap((script) =>
        findLastStartOrStopPerService(read(buildNotifyCommandLine(script, owner, state))).map((call) => ({
          ...call,
          state,
          from: script.from,
        })),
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

/** Returns the last start or stop action that a script performs on each service. */
function findLastStartOrStopPerService(run: ScriptRun) {
  const calls = listLocalCommands(run).flatMap(({ words, at, isCertain }) =>
    parseServiceStartsAndStops(words).map((call) => ({ ...call, isCertain, ...(at && { at }) })),
  );
  const lastCalls = new Map<string, (typeof calls)[number]>();
  for (const call of calls) {
    // A certain stop stays certain if the script may then stop the service in a second way.
    const earlier = lastCalls.get(call.unit);
    if (call.isCertain || !earlier?.isCertain || earlier.verb !== call.verb) lastCalls.set(call.unit, call);
  }
  return [...lastCalls.values()];
}

type CheckAnswer = Pick<StoppedCheck, 'asks' | 'isAlwaysAsked' | 'obstacle' | 'dependsOnShell'>;

/** Matches a request to a server on the local host. */
const localRequest = /\b(?:curl|wget|nc|ncat|dev\/tcp)\b.*(?:\blocalhost\b|\b127\.0\.|[[ ]::1\b)/;

/**
 * Lists every vrrp_script and vrrp_track_process of a node. Each item includes a function that takes a systemd unit and
 * answers whether this check tests that unit.
 */
function listScriptAndProcessChecks(configuration: NodeConfiguration, read: ReadCommandLine) {
  const { scripts, trackProcesses } = configuration;
  const reads = findWhatScriptsRead(configuration, read);
  return [
    ...scripts.map((script) => ({
      kind: 'script' as const,
      name: script.name,
      asksFor: scanScriptForServiceChecks(script, read, reads),
      succeedsOnStandby: createTestForStandbySuccess(script, configuration, read),
      failsAfterMs: script.intervalMs * script.fall,
    })),
    ...trackProcesses.map((tracked) => ({
      kind: 'process' as const,
      name: tracked.name,
      asksFor: (unit: string): CheckAnswer | undefined =>
        isCheckForAnyOfServices(tracked, listServiceAliases(unit))
          ? { asks: 'only', isAlwaysAsked: true }
          : undefined,
      succeedsOnStandby: () => false,
      failsAfterMs: tracked.terminateDelayMs,
    })),
  ];
}

function scanScriptForServiceChecks(
  { name, argv }: VrrpScript,
  read: ReadCommandLine,
  reads: ScriptReads,
): (unit: string) => CheckAnswer | undefined {
  const run = read(argv);
  const local = listLocalCommands(run);
  const commands = local.flatMap(({ words }) =>
    isMessageCommand(words) || (isRedirection(words) && !words[1]?.startsWith('/dev/tcp/'))
      ? []
      : words.join(' '),
  );
  const calls = local.flatMap(({ words }) => parseServiceStartsAndStops(words));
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
    const checksUnit = (words: readonly string[]) => isCheckForAnyOfServices({ argv: words }, names);
    const tests = local.filter(({ words }) => checksUnit(words));
    if (tests.length > 0) {
      // A check may test the service only under a condition, for example while the node is MASTER.
      // Where sh is dash, `pidof nginx &>/dev/null` is a background job, and the check succeeds whatever it finds.
      const dependsOnShell = run.unlistedSyntax.some(({ reason }) => reason === syntaxOfBashOnly);
      const isAlwaysAsked = !dependsOnShell && tests.some(({ isNeededForSuccess }) => isNeededForSuccess);
      const obstacle = findObstacleInCheck(argv, checksUnit, read, reads);
      return { asks: obstacle ? 'also' : 'only', isAlwaysAsked, obstacle, dependsOnShell };
    }
    // Return 'perhaps' if the check script might test the systemd unit indirectly. That is so if the script mentions
    // the unit's name, or sends a request to localhost, which the unit might answer. Simple checks such as `pidof
    // other` or a ping are excluded, because they clearly test something else.
    if (recogniseServiceOrPingCheck({ argv }) || !(queriesUnknownLocalServer || names.some(isNamed)))
      return undefined;
    // For such a guess, only a line of a script file is worth a message.
    const obstacle = run.files.length > 0 ? findObstacleInCheck(argv, checksUnit, read, reads) : undefined;
    return { asks: 'perhaps', isAlwaysAsked: true, ...(obstacle?.at && { obstacle }) };
  };
}
