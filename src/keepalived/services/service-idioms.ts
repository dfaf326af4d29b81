import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import type { VrrpScript } from '../node-configuration.ts';
import { parseSingleCommand } from '../scripts/parse-shell.ts';
import { classifyInterpreter } from '../scripts/wrapper-programs.ts';
import type { TrackedProcess } from '../tracking/tracked-objects.ts';
import { mayBeKeepalivedService, mayMatchKeepalivedProcess } from './keepalived-names.ts';

/** Maps the names of server processes and client programs to their systemd unit, where the names differ. */
const unitsOfProcesses: ReadonlyMap<string, string> = new Map([
  ['postmaster', 'postgresql'],
  ['postgres', 'postgresql'],
  ['mysqld', 'mysql'],
  ['mariadbd', 'mariadb'],
  ['redis-server', 'redis'],
  ['master', 'postfix'],
  ['rpc.nfsd', 'nfs-server'],
  // nfsd is a kernel thread, which this unit starts.
  ['nfsd', 'nfs-server'],
  ['rpc.mountd', 'nfs-mountd'],
  ['rpc.statd', 'rpc-statd'],
  ['ganesha.nfsd', 'nfs-ganesha'],
  ['dockerd', 'docker'],
  ['pg_isready', 'postgresql'],
  ['mysqladmin', 'mysql'],
  ['redis-cli', 'redis'],
]);

/** Guesses the systemd unit of a process. An unknown process is assumed to have a unit of the same name. */
export function guessSystemdUnitOfProcess(name: string): string {
  return unitsOfProcesses.get(name) ?? name;
}

/** Each row lists the names under which one server is known, as a resource agent, a systemd unit or a process. */
const serverAliases: readonly (readonly string[])[] = [
  ['apache', 'httpd', 'apache2'],
  ['mysql', 'mysqld', 'mariadb', 'mariadbd'],
  ['nfsserver', 'nfs-server', 'nfs-kernel-server', 'nfs', 'nfsd'],
  ['pgsql', 'postgresql', 'postgres'],
  ['nfs-ganesha', 'ganesha.nfsd', 'ganesha'],
  ['named', 'bind9'],
  ['dhcpd', 'isc-dhcp-server'],
];

/**
 * The names of well-known servers such as nginx, and of their systemd units and processes. If a check names one of
 * these servers, kp2pcm is sure which server it tests.
 */
export const knownServers = [...serverAliases.flat(), 'haproxy', 'nginx', 'postfix', 'redis', 'squid'];

/**
 * Returns the names by which scripts may refer to the server that a resource agent manages. For example,
 * ocf:heartbeat:apache gives apache, httpd and apache2.
 */
export function listServiceNamesOfResourceAgent(agent: string): string[] {
  const unit = agent.replace(/^.*:/, '').replace(/\.service$/, '');
  return [
    ...new Set([
      unit,
      guessSystemdUnitOfProcess(unit),
      ...(serverAliases.find((names) => names.includes(unit)) ?? []),
    ]),
  ];
}

/**
 * Returns the name of a systemd unit and its aliases, such as httpd for apache2. For an instance of a template unit,
 * such as `app@1`, the result includes `app`.
 */
export function listServiceAliases(unit: string): string[] {
  return [...new Set([unit, ...listServiceNamesOfResourceAgent(unit.replace(/@.*/, ''))])];
}

/**
 * Returns the words of a text in lower case, with a space before and after each word. A substring search between two
 * such results matches only whole words.
 */
export function normaliseForWholeWordSearch(text: string): string {
  const words = text.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  return ` ${words.join(' ')} `;
}

/** The meaning of a simple check command that kp2pcm recognises, such as `pidof nginx` or `ping -c1 HOST`. */
export type SimpleCheck =
  /**
   * The command tests that a systemd unit is running. `isGuess` is true if the command names only a process, as `pidof
   * nginx` does, so that kp2pcm had to guess the unit.
   */
  | { readonly kind: 'service'; readonly unit: string; readonly isGuess: boolean }
  /** The command tests that a host answers a ping. */
  | { readonly kind: 'ping'; readonly host: string; readonly source?: string };

interface CheckCommandSyntax {
  /** An option that the command must have to count as a check, such as -0 for killall. */
  readonly needs?: RegExp;
  /**
   * Matches the options that do not change the meaning of the check, such as -q. A command with any other option is not
   * recognised. An option and its value are matched as one string, such as `-s 0`.
   */
  readonly allows: RegExp;
  readonly valued?: RegExp;
  identifyTargetOfHealthCheck(
    operands: readonly string[],
    options: readonly string[],
  ): SimpleCheck | undefined;
}

const signalZero: CheckCommandSyntax = {
  needs: /^(?:-0|-s 0|--signal 0)$/,
  allows: /^(?:-0|-s 0|--signal 0|-q|--quiet|-e|-x|--exact)$/,
  valued: /^(?:-s|--signal)$/,
  identifyTargetOfHealthCheck: recogniseProcessCheck,
};

const ping: CheckCommandSyntax = {
  needs: /^-c ?\d+$/,
  allows: /^-[cWwiIst] ?\S+$|^-n$|^-[46q][46qn]*$/,
  valued: /^-[cWwiIst]$/,
  identifyTargetOfHealthCheck([host = '', ...more], options) {
    if (more.length > 0 || !/^[\w.:%-]+$/.test(host)) return undefined;
    const [source] = options.flatMap((option) => /^-I ?(.+)/.exec(option)?.[1] ?? []);
    return { kind: 'ping', host, ...(source !== undefined && { source }) };
  },
};

/** The programs that are commonly used to check a service or a host, each with its accepted options. */
const checkSyntaxByProgram: Readonly<Record<string, CheckCommandSyntax>> = {
  killall: signalZero,
  pkill: signalZero,
  pidof: { allows: /^-[sxq]+$/, identifyTargetOfHealthCheck: recogniseProcessCheck },
  // Without -x, pgrep also matches part of a process name. kp2pcm still assumes that the argument is the whole name.
  pgrep: { allows: /^-[xcl]+$|^--exact$/, identifyTargetOfHealthCheck: recogniseProcessCheck },
  systemctl: {
    allows: /^(?:-q|--quiet|--no-pager)$/,
    identifyTargetOfHealthCheck([verb = '', name = '', ...more]) {
      const unit =
        more.length === 0 && /^(?:is-active|status)$/.test(verb) ? parseServiceUnitName(name) : undefined;
      return unit === undefined ? undefined : { kind: 'service', unit, isGuess: false };
    },
  },
  ping,
  ping6: ping,
};

/**
 * Recognises a simple check that tests one service, such as `pidof nginx`, or pings one host. The command may use a
 * full path or `sh -c`. Returns undefined if the command might do anything else.
 */
export function recogniseServiceOrPingCheck(
  check: Pick<VrrpScript, 'argv'> | TrackedProcess,
): SimpleCheck | undefined {
  // A vrrp_track_process is a simple service check only if it means "at least one such process is running". That is the
  // case with quorum 1, no quorum_max, and no arguments that select one of several instances.
  if ('quorum' in check)
    return check.quorum === 1 && check.quorumMax === undefined
      ? recogniseProcessCheck(check.argv)
      : undefined;
  const [program = '', ...rest] = normaliseCommand(check.argv);
  const form = getOwnProperty(checkSyntaxByProgram, program);
  if (!form) return undefined;
  const { needs, allows, valued, identifyTargetOfHealthCheck } = form;
  const { options, operands } = splitOptionsAndOperands(rest, valued);
  const isKnown = options.every((option) => allows.test(option));
  return isKnown && (!needs || options.some((option) => needs.test(option)))
    ? identifyTargetOfHealthCheck(operands, options)
    : undefined;
}

/**
 * True if kp2pcm is sure that a check does not test the given systemd unit. kp2pcm is not sure about a check such as
 * `pidof myapp`, because an unfamiliar process could belong to any unit.
 */
export function isCheckUnrelatedToService(simpleCheck: SimpleCheck | undefined, unit: string): boolean {
  if (simpleCheck?.kind !== 'service') return simpleCheck !== undefined;
  const isSure =
    !simpleCheck.isGuess || [simpleCheck.unit, unit].every((name) => knownServers.includes(name));
  return (
    isSure && !listServiceAliases(simpleCheck.unit).some((name) => listServiceAliases(unit).includes(name))
  );
}

/** True if a check only tests whether a service with one of these names is running. */
export function isCheckForAnyOfServices(
  check: Parameters<typeof recogniseServiceOrPingCheck>[0],
  names: readonly string[],
): boolean {
  const simpleCheck = recogniseServiceOrPingCheck(check);
  return (
    simpleCheck?.kind === 'service' &&
    listServiceNamesOfResourceAgent(simpleCheck.unit).some((name) => names.includes(name))
  );
}

/** A command that starts or stops one service. */
export interface ServiceCall {
  readonly verb: 'start' | 'stop';
  readonly unit: string;
}

/**
 * Parses a command that starts or stops exactly one service: `systemctl start X`, `service X stop` or `/etc/init.d/X
 * start`. The command may use a full path or `sh -c`. A restart counts as a start. Returns undefined if the command
 * might do anything else.
 */
export function parseSingleServiceAction(argv: readonly string[]): ServiceCall | undefined {
  const [verb, name = '', ...more] = splitOptionsAndOperands(normaliseCommand(argv).slice(1)).operands;
  const unit = parseServiceUnitName(name);
  if (!isPlainStartOrStop(argv) || more.length > 0 || unit === undefined) return undefined;
  return { verb: verb === 'stop' ? 'stop' : 'start', unit };
}

/**
 * True if a command only starts, restarts or stops systemd units of this host. Options such as `--host` or `--user`
 * select other units with the same names.
 */
export function isPlainStartOrStop(argv: readonly string[]): boolean {
  const [program, ...rest] = normaliseCommand(argv);
  const { options, operands } = splitOptionsAndOperands(rest);
  return (
    program === 'systemctl' &&
    /^(?:(?:re)?start|stop)$/.test(operands[0] ?? '') &&
    options.every((option) => /^(?:-q|--quiet|--no-block|--no-pager|--no-ask-password)$/.test(option))
  );
}

/**
 * Returns all services that a command starts or stops. Unlike `parseSingleServiceAction`, this function accepts several
 * services at once, kill commands, containers, and combined actions such as `systemctl enable --now`.
 */
export function parseServiceStartsAndStops(argv: readonly string[]): ServiceCall[] {
  const [program = '', ...rest] = normaliseCommand(argv);
  const { options, operands } = splitOptionsAndOperands(rest, /^(?:-s|--signal)$/);
  // Signals such as 0, HUP and USR1 do not stop a service.
  if (options.some((option) => /^-(?:-signal[ =]|s ?)?(?:0|1|10|12|(?:SIG)?(?:HUP|USR\d))$/.test(option)))
    return [];
  if (/^p?kill(?:all)?$/.test(program)) {
    return operands.flatMap((name) => {
      const found = recogniseProcessCheck([name]);
      return found?.kind === 'service' ? [{ verb: 'stop' as const, unit: found.unit }] : [];
    });
  }
  const [word = '', ...names] = operands;
  const isNow = options.includes('--now');
  const isStop = /^(?:stop|kill)$/.test(word) || (isNow && /^(?:disable|mask)$/.test(word));
  const isStart = /^(?:(?:reload-or-)?re)?start$/.test(word) || (isNow && word === 'enable');
  if (!/^(?:systemctl|docker|podman)$/.test(program) || !(isStop || isStart)) return [];
  return names.flatMap((name) => {
    const unit = parseServiceUnitName(name);
    return unit === undefined ? [] : [{ verb: isStop ? 'stop' : 'start', unit }];
  });
}

/**
 * Normalises a command. It removes system directories and a simple `sh -c` wrapper, and rewrites `service X start` and
 * `/etc/init.d/X start` as `systemctl start X`. Returns an empty list for a command that cannot be normalised.
 */
function normaliseCommand(argv: readonly string[]): readonly string[] {
  const [program = '', ...rest] = stripShellWrapperFromCommand(argv);
  const name = /^(?:\/(?:usr\/)?s?bin\/)?([a-z]+[0-9]?)$/.exec(program)?.[1];
  const script = /^\/etc\/(?:rc\.d\/)?init\.d\/([\w.@-]+)$/.exec(program)?.[1];
  if (script === undefined && name !== 'service') return name === undefined ? [] : [name, ...rest];
  const [unit = '', verb = '', ...more] = script === undefined ? rest : [script, ...rest];
  return more.length === 0 && /^(?:start|restart|stop|status)$/.test(verb) ? ['systemctl', verb, unit] : [];
}

function stripShellWrapperFromCommand(argv: readonly string[]): readonly string[] {
  const [shell = '', option, text, ...more] = argv;
  if (classifyInterpreter(shell) !== 'shell') return argv;
  return option !== '-c' || text === undefined || more.length > 0 ? [] : (parseSingleCommand(text) ?? []);
}

function splitOptionsAndOperands(words: readonly string[], optionsWithValue?: RegExp) {
  const options: string[] = [];
  const operands: string[] = [];
  const remainingWords = [...words].reverse();
  for (let word = remainingWords.pop(); word !== undefined; word = remainingWords.pop()) {
    if (!word.startsWith('-')) operands.push(word);
    else options.push(optionsWithValue?.test(word) ? `${word} ${remainingWords.pop() ?? ''}` : word);
  }
  return { options, operands };
}

/**
 * Turns `nginx.service` or `nginx` into `nginx`. Returns undefined for text that cannot become a cluster resource:
 * another unit type such as `x.socket`, a command-line option, or keepalived itself.
 */
function parseServiceUnitName(text: string): string | undefined {
  const unit = text.replace(/\.service$/, '');
  return /^[\w:@][\w:@-]*$/.test(unit) && !mayBeKeepalivedService(unit) ? unit : undefined;
}

/**
 * Takes the process names that are passed to pidof, pgrep, pkill or killall, and guesses which systemd unit the command
 * checks. Returns undefined if there are several names, because they would belong to several units. A program
 * outside the directories of the system need not be the one that the unit starts.
 */
function recogniseProcessCheck([path = '', ...more]: readonly string[]): SimpleCheck | undefined {
  const name = path.replace(/^(?:\/usr(?:\/local)?)?\/s?bin\//, '');
  if (more.length > 0 || !/^[A-Za-z][\w.+@-]*$/.test(name) || mayMatchKeepalivedProcess(name))
    return undefined;
  return { kind: 'service', unit: guessSystemdUnitOfProcess(name), isGuess: true };
}
