import { groupedBy } from '../../../grammar/source/grouped.ts';
import type {
  Answer,
  NodeConfiguration,
  NotifyScript,
  ServiceStop,
  StoppedCheck,
  SyncGroup,
  VrrpInstance,
  VrrpScript,
} from '../node-configuration.ts';
import type { ReadScript } from '../tracking/keepalived-calls.ts';
import { commandsRun } from './commands-run.ts';
import {
  foundIn,
  idiomOf,
  knownServers,
  namesOf,
  serviceCallsOf,
  unitOfProcess,
  unitsOfAgent,
  wordsOf,
} from './service-idioms.ts';

/** The VRRP states in which a node does not hold the VIPs. */
const standing = ['backup', 'fault', 'stop'] as const;

/** Finds the checks of a node that test a service which a notify script on the same node stops. */
export function stoppedChecks(configuration: NodeConfiguration, read: ReadScript): StoppedCheck[] {
  const owners = [...configuration.instances, ...configuration.syncGroups];
  const stops = owners.flatMap((owner) =>
    stopsOf(owner, read).map((stop) => ({ owner: owner.directive, stop })),
  );
  if (stops.length === 0) return [];
  const all = askingFor(configuration, read);
  // Thousands of instances may stop the same service, so the checks are examined only once per service.
  return [...groupedBy(stops, ({ stop }) => stop.unit)].flatMap(([unit, stopping]) => {
    const asking = all.flatMap(({ asksFor, ...check }) => {
      const asks = asksFor(unit);
      return asks ? [{ ...check, asks }] : [];
    });
    return stopping.flatMap((own) => asking.map((check) => ({ ...check, ...own })));
  });
}

/** Returns the services that the notify scripts of an instance or sync group stop, without duplicates. */
function stopsOf({ notifyScripts, name }: VrrpInstance | SyncGroup, read: ReadScript): ServiceStop[] {
  const callsIn = (state: (typeof standing)[number]) =>
    notifyScripts
      .filter(({ event }) => event === state || event === 'any')
      .flatMap((script) =>
        lastCalls(wordsIn(state, name, script), read).map((call) => ({ ...call, state, from: script.from })),
      );
  const started = new Set(callsIn('fault').flatMap(({ verb, unit }) => (verb === 'start' ? [unit] : [])));
  const found = standing
    .flatMap(callsIn)
    .flatMap(({ verb, ...stop }) =>
      verb === 'stop' ? [{ ...stop, startsInFault: started.has(stop.unit) }] : [],
    );
  return [...new Map([...found].reverse().map((stop) => [stop.unit, stop])).values()];
}

/** Returns the command line of a notify script in a state. A generic `notify` script gets the state as an argument. */
function wordsIn(state: string, name: string, { event, argv }: NotifyScript): readonly string[] {
  return event === 'any' ? [...argv, 'INSTANCE', name, state.toUpperCase(), '100'] : argv;
}

/** Returns the last start or stop action that a command performs on each service. */
function lastCalls(words: readonly string[], read: ReadScript) {
  const calls = commandsRun(words, read).flatMap(({ words: command, ...place }) =>
    (foundIn(command.join(' '), someCalls) ?? []).map((call) => ({ ...call, ...place })),
  );
  return [...new Map(calls.map((call) => [call.unit, call])).values()];
}

function someCalls(argv: readonly string[]) {
  const calls = serviceCallsOf(argv);
  return calls.length > 0 ? calls : undefined;
}

/** Matches shell commands that only control the flow of a check script and test no service. */
const plumbing = /^(?:exit|return|sleep|set|true|false|test|done|\[\[?)(?: |$)/;

/** Matches a request to a server on the local host. */
const localRequest = /\b(?:curl|wget|nc|ncat|dev\/tcp)\b.*(?:\blocalhost\b|\b127\.0\.|[[ ]::1\b)/;

/** Returns the checks of a node, each with a function that tells whether the check tests a given service. */
function askingFor({ scripts, trackProcesses }: NodeConfiguration, read: ReadScript) {
  return [
    ...scripts.map((script) => ({
      kind: 'script' as const,
      name: script.name,
      asksFor: questionOf(script, read),
      failsAfterMs: script.intervalMs * script.fall,
    })),
    ...trackProcesses.map((tracked) => ({
      kind: 'process' as const,
      name: tracked.name,
      asksFor: (unit: string) => (asksForOne(tracked, namesOf(unit)) ? 'only' : undefined),
      failsAfterMs: tracked.terminateDelayMs,
    })),
  ];
}

function questionOf({ name, argv }: VrrpScript, read: ReadScript): (unit: string) => Answer | undefined {
  const commands = commandsRun(argv, read).map(({ words }) => words.join(' '));
  const calls = commands.flatMap((command) => foundIn(command, someCalls) ?? []);
  const served = commands.map((command) => unitOfProcess(command.replace(/^\S*\/| .*/g, '')));
  const said = wordsOf([name, ...argv, ...commands, ...served].join(' '));
  const isNamed = (known: string) => said.includes(wordsOf(known));
  const asksAny = commands.some((command) => localRequest.test(command)) && !knownServers.some(isNamed);
  return (unit) => {
    const names = namesOf(unit);
    // A check that starts the service itself keeps it running on every node.
    if (calls.some((call) => call.verb === 'start' && names.includes(call.unit))) return undefined;
    const asks = (command: string) =>
      foundIn(command, (words) => asksForOne({ argv: words }, names) || undefined) ?? false;
    if (commands.some(asks))
      return commands.every((command) => asks(command) || plumbing.test(command)) ? 'only' : 'also';
    // An unrecognised command that mentions the service or connects to the local host may test the service.
    return !idiomOf({ argv }) && (asksAny || names.some(isNamed)) ? 'perhaps' : undefined;
  };
}

function asksForOne(check: Parameters<typeof idiomOf>[0], names: readonly string[]): boolean {
  const idiom = idiomOf(check);
  return idiom?.kind === 'service' && unitsOfAgent(idiom.unit).some((name) => names.includes(name));
}
