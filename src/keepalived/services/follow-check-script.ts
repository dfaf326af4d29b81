// This file finds out what a check script does about a service. The script is followed twice: once while the service
// runs, and once while it is stopped and stays so.

import { groupByKey } from '../../collections/group-by-key.ts';
import type {
  AnalysedScript,
  CheckedService,
  NamedCommand,
  NodeConfiguration,
  VrrpScript,
} from '../node-configuration.ts';
import { loopOrCalculation, loopOverUnknownList } from '../scripts/listed-syntax.ts';
import {
  getProgramName,
  isMessageCommand,
  type Obstacle,
  type ReadCommandLine,
  type ScriptCommand,
  type ScriptRun,
} from '../scripts/script-run.ts';
import { nameCommand } from './command-names.ts';
import { findKeepalivedCalls, listCommandsThatControlKeepalived } from './keepalived-commands.ts';
import { mayBeKeepalivedService, mayMatchKeepalivedProcess } from './keepalived-names.ts';
import {
  describeUnlistedCommand,
  findShortPauses,
  findsOwnScript,
  isDispensableCommand,
  selectFirstObstacle,
  sumPauseSeconds,
} from './listed-commands.ts';
import { listLocalCommands } from './local-commands.ts';
import { getPathOfUserScriptRunByCommand } from './script-files.ts';
import { findWhatScriptsRead, type ScriptReads } from './script-logs.ts';
import {
  isPlainStartOrStop,
  listServiceAliases,
  normaliseForWholeWordSearch,
  parseServiceStartsAndStops,
  recogniseServiceOrPingCheck,
} from './service-idioms.ts';
import { recogniseServiceTest } from './service-tests.ts';

type Words = readonly string[];
type Candidate = Pick<CheckedService, 'unit' | 'process' | 'isDoubtful'>;

/** Analyses each vrrp_script that is more than a single test, as far as kp2pcm can read it. */
export function analyseCheckScripts(
  configuration: NodeConfiguration,
  read: ReadCommandLine,
): AnalysedScript[] {
  const scripts = configuration.scripts.filter((script) => {
    const { files, doubts } = read(script.argv);
    const isGiven = files.length > 0 || getPathOfUserScriptRunByCommand(script.argv) === undefined;
    return (
      isGiven && !recogniseServiceOrPingCheck(script) && doubts.every(({ kind }) => kind === 'unsupported')
    );
  });
  if (scripts.length === 0) return [];
  const reads = findWhatScriptsRead(configuration, read, isComparison);
  return scripts.map((script) => {
    const candidates = findCandidates(script, read);
    const commands = read(script.argv).commands.filter((command) => !isPauseOrMessage(command, reads));
    return {
      name: script.name,
      services: candidates.flatMap(
        (one) => judgeScript(script, one, candidates.length > 1, read, reads) ?? [],
      ),
      commands: commands.map(nameCommand),
    };
  });
}

/** True for a test such as `[ $count -eq 0 ]`. Its unknown word is no file. */
const isComparison = ([program, ...args]: Words): boolean =>
  program === 'test' && args.length <= 4 && /^(?:!?=|==|-eq|-ne|-[lg][te])$/.test(args[1] ?? '');

/** With `--date`, date prints that time and cannot set the clock. */
const printsOtherDate = (words: Words): boolean =>
  getProgramName(words) === 'date' && /^(?:-d|--date)/.test(words[1] ?? '');

const isPauseOrMessage = (command: ScriptCommand, reads: ScriptReads): boolean =>
  getProgramName(command.words) === 'sleep' ||
  printsOtherDate(command.words) ||
  isDispensableCommand(command, reads);

/** Each further service costs two more passes through the script. */
const maxServicesOfScript = 8;

/** Lists the services that a script tests. If it tests none directly, its requests may be about a service. */
function findCandidates(script: VrrpScript, read: ReadCommandLine): Candidate[] {
  const tested: Candidate[] = [];
  const assumeResult = (pipeline: readonly Words[]): undefined => {
    const test = recogniseServiceTest(pipeline);
    if (test) tested.push({ unit: test.unit, process: test.process, isDoubtful: false });
  };
  const run = read(script.argv, { assumeStatus: isUndecided, assumeTest: isUndecided, assumeResult });
  const commands = listLocalCommands(run).filter(({ words }) => !isMessageCommand(words));
  // A process in a container has the name of its program too, but no unit of that name runs it.
  if (commands.some(({ words }) => isContainerTool(words) && parseServiceStartsAndStops(words).length > 0))
    return [];
  const started = commands.flatMap(({ words }) =>
    isPlainStartOrStop(words) ? parseServiceStartsAndStops(words).filter(({ verb }) => verb === 'start') : [],
  );
  const candidates = tested.map((candidate): Candidate => {
    // A command that starts the service has the real name of its unit.
    const named = started.find(
      ({ unit }) =>
        listServiceAliases(candidate.unit).includes(unit) ||
        (candidate.process !== undefined && unit.startsWith(`${candidate.unit}@`)),
    );
    return named ? { unit: named.unit, isDoubtful: false } : candidate;
  });
  if (candidates.length > 0)
    return [...groupByKey(candidates, ({ unit }) => listServiceAliases(unit).sort().join()).values()]
      .map((same) => same.find(({ process }) => process === undefined) ?? same[0])
      .slice(0, maxServicesOfScript);
  const [restarted, ...others] = new Set(started.map(({ unit }) => unit));
  if (restarted !== undefined) return others.length === 0 ? [{ unit: restarted, isDoubtful: false }] : [];
  return guessServerBehindProbe(script, commands);
}

const isContainerTool = (words: Words): boolean => /^(?:docker|podman)$/.test(getProgramName(words));

const isUndecided = (): undefined => undefined;

const webServers = [
  'nginx',
  'openresty',
  'haproxy',
  'httpd',
  'apache2',
  'squid',
  'caddy',
  'traefik',
  'envoy',
];

const localRequest = /\b(?:curl|wget|nc|ncat|nmap|socat|dev\/tcp)\b.*(?:\blocalhost\b|\b127\.0\.|[[ ]::1\b)/;

/** True for a request to the local host, and for the programs that list its sockets. */
const isLocalProbe = (line: string): boolean =>
  localRequest.test(line) || /^\S*\b(?:ss|netstat|lsof) /.test(line);

/** Guesses from the names in a script, and from its own name, which web server or proxy answers its requests. */
function guessServerBehindProbe({ name, argv }: VrrpScript, commands: readonly ScriptCommand[]): Candidate[] {
  const lines = commands.map(({ words }) => words.join(' '));
  // The unit of a container is not named after the server.
  if (lines.some((line) => /\b(?:docker|podman|kubectl|crictl)\b/.test(line))) return [];
  const listServers = (texts: Words): string[] => {
    const words = normaliseForWholeWordSearch(texts.join(' ')).replaceAll(' apache ', ' apache2 ');
    return webServers.filter((server) => words.includes(` ${server} `));
  };
  const ownNames = [name, getPathOfUserScriptRunByCommand(argv)?.replace(/.*\//, '') ?? ''];
  const probes = lines.filter((line) => isLocalProbe(line) || /\.(?:pid|sock)\b/.test(line));
  const isProbe = probes.some((line) => isLocalProbe(line) || listServers([line]).length > 0);
  const [unit, ...others] = isProbe ? listServers([...ownNames, ...probes]) : [];
  return unit === undefined || others.length > 0 ? [] : [{ unit, process: unit, isDoubtful: true }];
}

/** Says how a command acts on a service. It is `direct` if it starts the program without systemd. */
function classifyAction(
  { words, isRemote }: { words: Words; isRemote?: boolean },
  { unit, process }: Candidate,
) {
  if (isRemote) return undefined;
  const names = listServiceAliases(unit);
  const calls = parseServiceStartsAndStops(words);
  if (calls.length > 0 && calls.every((call) => names.includes(call.unit)))
    return isContainerTool(words) ? undefined : calls[0]?.verb;
  const [program = '', ...args] = words;
  const name = program.slice(program.lastIndexOf('/') + 1).replace(/^(apache2?)ctl$/, '$1');
  const onlyAsks = args.some((word) => /^(?:-[tTvV]|status|configtest)$/.test(word));
  // `haproxy -c` checks the configuration, but `nginx -c FILE` starts the server.
  const isCheckOfHaproxy = name === 'haproxy' && args.includes('-c');
  return [...names, process].includes(name) && !onlyAsks && !isCheckOfHaproxy ? 'direct' : undefined;
}

/**
 * Names the parts of a start or a stop that the unit of the service does not cover: the arguments of a start without
 * systemd, and a further service. The arguments themselves may be secret.
 */
function nameUncoveredParts(command: ScriptCommand, candidate: Candidate): NamedCommand[] {
  const { words, at } = command;
  const [program, args] = [getProgramName(words), words.slice(1)];
  const hasOwnSettings =
    classifyAction(command, candidate) === 'direct'
      ? args.some((word) => !/^(?:-[ks]|(?:re)?start|stop|quit|reload|graceful)$/.test(word))
      : program === 'systemctl' && args.some((word) => /^(?:--(?:user|host|machine)|-[HM])/.test(word));
  if (hasOwnSettings)
    return [{ name: `the arguments of ${nameCommand(command).name}`, at, isPartOfStart: true }];
  if (program !== 'systemctl' && program !== 'killall') return [];
  const operands = args.filter(
    (word, index) => !word.startsWith('-') && !/^(?:-s|--signal)$/.test(args[index - 1] ?? ''),
  );
  const verb = program === 'systemctl' ? operands.slice(0, 1) : [];
  const ownNames = [...listServiceAliases(candidate.unit), candidate.process];
  return operands
    .slice(verb.length)
    .map((word) => word.replace(/^.*\/|\.service$/g, ''))
    .filter(
      (name) => !ownNames.includes(name) && !mayBeKeepalivedService(name) && !mayMatchKeepalivedProcess(name),
    )
    .map((name) => nameCommand({ ...command, words: [program, ...verb, name] }));
}

/** Follows a script while a service runs or is stopped. Also returns the commands that the service's resource covers. */
function followScript(argv: Words, candidate: Candidate, isRunning: boolean, read: ReadCommandLine) {
  const names = listServiceAliases(candidate.unit);
  const tests = new Set<string>();
  const run = read(argv, {
    assumeStatus: (words) => {
      // A service that is only guessed is the one that answers the requests.
      if (!isRunning && candidate.isDoubtful && localRequest.test(words.join(' '))) return false;
      // The service stays stopped, so its start fails.
      if (!isRunning && /^(?:start|direct)$/.test(classifyAction({ words }, candidate) ?? '')) return false;
      return isMessageCommand(words) || getProgramName(words) === 'sleep' || undefined;
    },
    assumeTest: isUndecided,
    assumeFailure: (_, commands) => !commands.every((words) => tests.has(words.join('\0'))),
    assumeResult: (pipeline) => {
      const test = recogniseServiceTest(pipeline);
      if (!test || !names.includes(test.unit)) return undefined;
      for (const words of pipeline) tests.add(words.join('\0'));
      return isRunning ? test.whileRunning : test.whileStopped;
    },
  });
  const actions = run.commands.flatMap((command) => {
    const action = classifyAction(command, candidate);
    return action ? [{ ...command, action }] : [];
  });
  const aboutKeepalived = listCommandsThatControlKeepalived(run);
  const others = run.commands.filter(
    (command) =>
      command.isRemote ||
      !(
        tests.has(command.words.join('\0')) ||
        classifyAction(command, candidate) ||
        aboutKeepalived.has(command)
      ),
  );
  const stops = findKeepalivedCalls(run).filter(({ call }) => call.verb === 'stop');
  const uncoveredParts = [...actions, ...aboutKeepalived].flatMap((command) =>
    nameUncoveredParts(command, candidate),
  );
  return { ...run, actions, others, stops, uncoveredParts };
}

/** Returns what keeps a script whatever its results are. A loop may only repeat the test, which the results show. */
function listHiddenConditions({ doubts, unlistedSyntax }: ScriptRun): Obstacle[] {
  return [...doubts, ...unlistedSyntax].flatMap(({ reason, at }) =>
    reason === loopOrCalculation || reason === loopOverUnknownList ? [] : { reason, at },
  );
}

/** Finds a pause that delays the result on purpose, and a test that finds the script instead of the service. */
function listOdditiesWhileRunning({ commands }: ScriptRun): Obstacle[] {
  const shortPauses = findShortPauses(commands);
  const isLongPause = (command: ScriptCommand): boolean =>
    getProgramName(command.words) === 'sleep' && !shortPauses.includes(command);
  return commands
    .filter((command) => isLongPause(command) || findsOwnScript(command))
    .map(describeUnlistedCommand);
}

function judgeScript(
  { argv }: VrrpScript,
  candidate: Candidate,
  hasOtherServices: boolean,
  read: ReadCommandLine,
  reads: ScriptReads,
): CheckedService | undefined {
  const [up, down] = [followScript(argv, candidate, true, read), followScript(argv, candidate, false, read)];
  const uncovered = [...up.others, ...down.others].filter((command) => !isPauseOrMessage(command, reads));
  const actions = [...up.actions, ...down.actions];
  const starts = down.actions.filter(({ action }) => action !== 'stop');
  // A restart alone moves no VIP, so it must not make the VIPs depend on the service.
  const isSureToReact =
    down.succeeds === false ||
    down.stops.some(({ call }) => call.isCertain) ||
    (down.stops.length > 0 && !hasOtherServices && starts.some((one) => one.isCertain));
  const onlyRestarts = starts.length > 0 && up.others.every((command) => isPauseOrMessage(command, reads));
  // If other commands decide the result in both cases, only a request to this node can depend on the service.
  const isDecidedByOthers =
    up.succeeds === undefined &&
    uncovered.length > 0 &&
    !uncovered.some(({ words }) => localRequest.test(words.join(' ')));
  const mayFail = down.succeeds !== true && !onlyRestarts && !isDecidedByOthers;
  const mayReact = isSureToReact || down.stops.length > 0 || mayFail;
  const isQuietWhileRunning = up.succeeds === true && up.stops.length + up.actions.length === 0;
  const hidden = [...[up, down].flatMap(listHiddenConditions), ...listOdditiesWhileRunning(up)];
  const found = {
    ...candidate,
    isDoubtful: candidate.isDoubtful || actions.some(({ action }) => action === 'direct'),
    uncovered: [...uncovered.map(nameCommand), ...up.uncoveredParts, ...down.uncoveredParts],
    unitStarts: actions.filter(({ action }) => action === 'start').map(nameCommand),
    controlsService: actions.length > 0,
    pauseMs: Math.round(sumPauseSeconds(down.commands) * 1000) || 0,
    stopsKeepalived: down.stops.length > 0,
    needsKeepalivedWhileRunning: up.stops.length > 0,
  };
  // Further commands can stay with their script, unless that script would then work against the cluster.
  const mustGo = actions.length + down.stops.length > 0;
  if (isQuietWhileRunning && isSureToReact && hidden.length === 0 && (uncovered.length === 0 || mustGo))
    return { ...found, role: 'replaced' };
  const keep = (reason: string, at: Obstacle['at']): CheckedService => ({
    ...found,
    role: 'kept',
    obstacle: { reason, at },
  });
  const at = read(argv).commands.find(({ words }) => recogniseServiceTest([words]))?.at;
  const search = up.commands.find(({ words }) => /^(?:ip|ifconfig)$/.test(getProgramName(words)));
  const conflict = actions.find(({ action }) => action !== 'start');
  if (search && !isSureToReact)
    return keep('it looks at the addresses of the node, so the service may run on one node only', search.at);
  if (up.succeeds === false || !(hasOtherServices ? isSureToReact : mayReact))
    return keep('its exit status may differ from the result of its test', at);
  if (conflict)
    return keep(
      'it tests more than the service, and stops the service or starts it without systemd',
      conflict.at,
    );
  const obstacle = selectFirstObstacle([...hidden, ...uncovered.map(describeUnlistedCommand)]);
  return {
    ...found,
    role: 'beside',
    obstacle: obstacle ?? { reason: 'it tests more than that the service runs', at },
  };
}
