import { entryIn } from '../../../grammar/source/grouped.ts';
import type { VrrpScript } from '../node-configuration.ts';
import type { TrackedProcess } from '../tracking/tracked-objects.ts';

/** Processes whose unit has another name, and clients that ask for one. */
const unitsOfProcesses: ReadonlyMap<string, string> = new Map([
  ['postmaster', 'postgresql'],
  ['postgres', 'postgresql'],
  ['mysqld', 'mysql'],
  ['mariadbd', 'mariadb'],
  ['redis-server', 'redis'],
  ['master', 'postfix'],
  ['rpc.nfsd', 'nfs-server'],
  ['pg_isready', 'postgresql'],
  ['mysqladmin', 'mysql'],
  ['redis-cli', 'redis'],
]);

/** The guessed unit of a process; the name itself for any other. */
export function unitOfProcess(name: string): string {
  return unitsOfProcesses.get(name) ?? name;
}

/** Names of one server: of its agent, of its units in distributions, of its process. */
const alike: readonly (readonly string[])[] = [
  ['apache', 'httpd', 'apache2'],
  ['mysql', 'mysqld', 'mariadb', 'mariadbd'],
  ['nfsserver', 'nfs-server', 'nfs-kernel-server', 'nfs', 'nfsd'],
  ['pgsql', 'postgresql', 'postgres'],
  ['nfs-ganesha', 'ganesha.nfsd', 'ganesha'],
  ['named', 'bind9'],
  ['dhcpd', 'isc-dhcp-server'],
];

/** Their processes have no other names than these. */
export const knownServers = [...alike.flat(), 'haproxy', 'nginx', 'postfix', 'redis', 'squid'];

/** Its own name and those that a check or a notify script may use. */
export function unitsOfAgent(agent: string): string[] {
  const unit = agent.replace(/^.*:/, '').replace(/\.service$/, '');
  return [...new Set([unit, unitOfProcess(unit), ...(alike.find((names) => names.includes(unit)) ?? [])])];
}

/** Of a unit; the processes of a template's instance have the name of the template. */
export function namesOf(unit: string): string[] {
  return [...new Set([unit, ...unitsOfAgent(unit.replace(/@.*/, ''))])];
}

/** To find a name in a command, in any case: with a space around each word, so that php-fpm is found as a whole. */
export function wordsOf(text: string): string {
  const words = text.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  return ` ${words.join(' ')} `;
}

/** What a check's command tests, if it does nothing else. */
export type Idiom =
  /** Whether a service runs: by its unit, or by the name of a process, from which the unit is guessed. */
  | { readonly kind: 'service'; readonly unit: string; readonly isGuess: boolean }
  /** Whether a host answers. */
  | { readonly kind: 'ping'; readonly host: string; readonly source?: string };

interface CheckForm {
  /** An option without which it is another command. */
  readonly needs?: RegExp;
  /** Options that do not change its meaning; those with a value have it after a space. */
  readonly allows: RegExp;
  readonly valued?: RegExp;
  of(operands: readonly string[], options: readonly string[]): Idiom | undefined;
}

const signalZero: CheckForm = {
  needs: /^(?:-0|-s 0|--signal 0)$/,
  allows: /^(?:-0|-s 0|--signal 0|-q|--quiet|-e|-x|--exact)$/,
  valued: /^(?:-s|--signal)$/,
  of: processNamed,
};

const ping: CheckForm = {
  needs: /^-c ?\d+$/,
  allows: /^-[cWwiIst] ?\S+$|^-n$|^-[46q][46qn]*$/,
  valued: /^-[cWwiIst]$/,
  of([host = '', ...more], options) {
    if (more.length > 0 || !/^[\w.:%-]+$/.test(host)) return undefined;
    const [source] = options.flatMap((option) => /^-I ?(.+)/.exec(option)?.[1] ?? []);
    return { kind: 'ping', host, ...(source !== undefined && { source }) };
  },
};

/** The usual ways to check a service or a neighbour. */
const checkForms: Readonly<Record<string, CheckForm>> = {
  killall: signalZero,
  pkill: signalZero,
  pidof: { allows: /^-[sxq]+$/, of: processNamed },
  // Without -x a part of a name is enough, which is never intended.
  pgrep: { allows: /^-[xcl]+$|^--exact$/, of: processNamed },
  systemctl: {
    allows: /^(?:-q|--quiet|--no-pager)$/,
    of([verb = '', name = '', ...more]) {
      const unit = more.length === 0 && /^(?:is-active|status)$/.test(verb) ? unitNamed(name) : undefined;
      return unit === undefined ? undefined : { kind: 'service', unit, isGuess: false };
    },
  },
  ping,
  ping6: ping,
};

/** What a check asks for, with or without directories and `sh -c`; undefined for anything that may do more. */
export function idiomOf(check: Pick<VrrpScript, 'argv'> | TrackedProcess): Idiom | undefined {
  // At least one process, with any arguments.
  if ('quorum' in check)
    return check.quorum === 1 && check.quorumMax === undefined
      ? processNamed(check.argv.slice(0, 1))
      : undefined;
  const [program = '', ...rest] = plainCommand(check.argv);
  const form = entryIn(checkForms, program);
  if (!form) return undefined;
  const { needs, allows, valued, of } = form;
  const { options, operands } = split(rest, valued);
  const isKnown = options.every((option) => allows.test(option));
  return isKnown && (!needs || options.some((option) => needs.test(option)))
    ? of(operands, options)
    : undefined;
}

/** Whether a check is sure not to ask for a unit. Any process may be that of a unit whose name is not known. */
export function asksForOther(idiom: Idiom | undefined, unit: string): boolean {
  if (idiom?.kind !== 'service') return idiom !== undefined;
  const isSure = !idiom.isGuess || [idiom.unit, unit].every((name) => knownServers.includes(name));
  return isSure && !namesOf(idiom.unit).some((name) => namesOf(unit).includes(name));
}

/** What a script does to one service, if it does nothing else. */
export interface ServiceCall {
  readonly verb: 'start' | 'stop';
  readonly unit: string;
}

/**
 * Recognises `systemctl start X`, `service X stop` and `/etc/init.d/X start`, with or without directories and `sh -c`. A restart
 * is a start: the service runs afterwards, started after the addresses. Undefined for anything that may do more.
 */
export function serviceCallOf(argv: readonly string[]): ServiceCall | undefined {
  const [program, ...rest] = plainCommand(argv);
  const { options, operands } = split(rest);
  const [verb = '', name = '', ...more] = operands;
  const isPlain = options.every((option) =>
    /^(?:-q|--quiet|--no-block|--no-pager|--no-ask-password)$/.test(option),
  );
  const unit = unitNamed(name);
  if (program !== 'systemctl' || !isPlain || more.length > 0 || unit === undefined) return undefined;
  return /^(?:re)?start$/.test(verb) ? { verb: 'start', unit } : verb === 'stop' ? { verb, unit } : undefined;
}

/**
 * All services that a command starts and stops, also several at once, or by a signal to their processes. With the options of
 * `systemctl` that do more than one thing.
 */
export function serviceCallsOf(argv: readonly string[]): ServiceCall[] {
  const [program = '', ...rest] = plainCommand(argv);
  const { options, operands } = split(rest, /^(?:-s|--signal)$/);
  // Signals that end nothing.
  if (options.some((option) => /^-(?:-signal[ =]|s ?)?(?:0|1|10|12|(?:SIG)?(?:HUP|USR\d))$/.test(option)))
    return [];
  if (/^p?kill(?:all)?$/.test(program)) {
    return operands.flatMap((name) => {
      const found = processNamed([name]);
      return found?.kind === 'service' ? [{ verb: 'stop' as const, unit: found.unit }] : [];
    });
  }
  const [word = '', ...names] = operands;
  const isNow = options.includes('--now');
  const isStop = /^(?:stop|kill)$/.test(word) || (isNow && /^(?:disable|mask)$/.test(word));
  const isStart = /^(?:(?:reload-or-)?re)?start$/.test(word) || (isNow && word === 'enable');
  if (!/^(?:systemctl|docker|podman)$/.test(program) || !(isStop || isStart)) return [];
  return names.flatMap((name) => {
    const unit = unitNamed(name);
    return unit === undefined ? [] : [{ verb: isStop ? 'stop' : 'start', unit }];
  });
}

/** What a command among others in a text names, by the same table as one that stands alone. */
export function foundIn<T>(text: string, find: (argv: readonly string[]) => T | undefined): T | undefined {
  for (const piece of text.split(/[;|(){}`'"\n]|&&|\s&\s/)) {
    const words = piece.trim().split(/\s+/);
    for (const index of words.keys()) {
      const mentioned = find(['sh', '-c', words.slice(index).join(' ')]);
      if (mentioned !== undefined) return mentioned;
    }
  }
  return undefined;
}

/**
 * The words of a command without the system's directories and without a shell that does nothing but discard their output;
 * `service X start` and `/etc/init.d/X start` as `systemctl start X`. Empty for anything else.
 */
function plainCommand(argv: readonly string[]): readonly string[] {
  const [program = '', ...rest] = withoutShell(argv);
  const name = /^(?:\/(?:usr\/)?s?bin\/)?([a-z]+[0-9]?)$/.exec(program)?.[1];
  const script = /^\/etc\/(?:rc\.d\/)?init\.d\/([\w.@-]+)$/.exec(program)?.[1];
  if (script === undefined && name !== 'service') return name === undefined ? [] : [name, ...rest];
  const [unit = '', verb = '', ...more] = script === undefined ? rest : [script, ...rest];
  return more.length === 0 && /^(?:start|restart|stop|status)$/.test(verb) ? ['systemctl', verb, unit] : [];
}

function withoutShell(argv: readonly string[]): readonly string[] {
  const [shell = '', option, text, ...more] = argv;
  if (!/^(?:\/(?:usr\/)?bin\/)?(?:ba|da)?sh$/.test(shell)) return argv;
  if (option !== '-c' || text === undefined || more.length > 0) return [];
  const bare = text
    .trim()
    .replace(/(?:\s*(?:&>|[12]?>>?)\s*(?:\/dev\/null|&[12]))+$/, '')
    .replace(/^exec\s+/, '');
  return /^[\w\s./@:+,=-]+$/.test(bare) ? bare.split(/\s+/) : [];
}

function split(words: readonly string[], valued?: RegExp) {
  const options: string[] = [];
  const operands: string[] = [];
  const waiting = [...words];
  for (let word = waiting.shift(); word !== undefined; word = waiting.shift()) {
    if (!word.startsWith('-')) operands.push(word);
    else options.push(valued?.test(word) ? `${word} ${waiting.shift() ?? ''}` : word);
  }
  return { options, operands };
}

/** A service, not a mount or a socket; a word that begins with a dash is an option. The cluster must never run Keepalived. */
function unitNamed(text: string): string | undefined {
  const unit = text.replace(/\.service$/, '');
  return /^(?!keepalived$)[\w:@][\w:@-]*$/.test(unit) ? unit : undefined;
}

/** @param operands recognised only if it is one name: several processes are several services */
function processNamed([path = '', ...more]: readonly string[]): Idiom | undefined {
  const name = path.replace(/^\/(?:\S*\/)?/, '');
  if (more.length > 0 || !/^(?!keepalived$)[A-Za-z][\w.+@-]*$/.test(name)) return undefined;
  return { kind: 'service', unit: unitOfProcess(name), isGuess: true };
}
