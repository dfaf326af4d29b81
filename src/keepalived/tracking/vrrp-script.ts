import { isAtLeast, type Release } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import {
  argumentOf,
  argumentSpan,
  argumentsOf,
  type BoundDirective,
  childrenNamed,
} from '../words/bound-directive.ts';
import { type Reading, type ReadingLog, usedValue } from '../words/reading-log.ts';
import { allowed, readLeadingWhole, readLenientWhole, readSecondsWordMs } from '../words/values.ts';
import { stretch } from '../words/word-text.ts';
import { shellPart } from './needs-shell.ts';
import { isNoProgram, openedPath, readScriptCall, type ScriptCall } from './script-string.ts';

export interface ScriptUser {
  readonly user: string;
  readonly group?: string;
}

/** A check that Keepalived runs again and again. */
export type VrrpScript = NonNullable<ReturnType<typeof readVrrpScript>>;

/** Reads a vrrp_script block. Undefined when Keepalived removes it: it has no usable command. */
export function readVrrpScript(block: BoundDirective, inherited: ScriptUser | undefined, log: ReadingLog) {
  const name = argumentOf(block);
  const argv = readCommands(block, name, log);
  const scriptLine = childrenNamed(block, 'script').at(-1) ?? block;
  if (!argv) {
    log.say(block, keepalivedFindings.scriptRemoved, {
      fate: 'Keepalived removes a vrrp_script without a command.',
      summary: `vrrp_script ${name} has no command that Keepalived can use`,
      detail: 'Keepalived removes it and every track_script entry that names it.',
      at: scriptLine.directive.span,
      help: 'give it a script line: script "/path/to/command arguments"',
    });
    return undefined;
  }
  const readInterval = isAtLeast(log.release, '2.3.2') ? readDecimalInterval(log) : readWholeInterval;
  const intervalMs = log.last(block, 'interval', 1000, readInterval).value;
  const timeoutMs = log.last(block, 'timeout', 0, readInterval).value;
  const [command = ''] = argv;
  const isDisabled = isNoProgram(command, log.release);
  if (isDisabled)
    log.ignore(block, 'Keepalived finds no program of this name, and disables the script: it has no effect.');
  const initFail = log.flag(block, 'init_fail');
  // From 2.0 on the entry that tracks the script resets it (measured with 2.0.20 to 2.4.3).
  if (initFail && !isAtLeast(log.release, '2.0.0')) {
    log.say(initFail, keepalivedFindings.initFail, {
      summary: `vrrp_script ${name} is failed until its first results`,
      detail: 'Up to 1.4 Keepalived uses init_fail; for the translated check one success is enough.',
      help: 'after the migration, make sure that the check succeeds before a node takes addresses',
    });
  }
  if (linkedDirectory.test(command) && isAtLeast(log.release, '2.3.0')) {
    log.say(scriptLine, keepalivedFindings.symlinkedScript, {
      summary: `vrrp_script ${name} may have been disabled: the path of ${command} has a symbolic link`,
      detail:
        'From 2.3.0 on Keepalived disables a script that runs as root if a directory of its path is a link, as /bin usually is.',
      help: `write /usr${command}, if the file is there`,
    });
  }
  return {
    name,
    directive: block,
    /** What execve gets; for `</path` the test that the file can be opened. */
    argv,
    /** It cannot be run: Keepalived keeps the block and ignores what tracks it. */
    isDisabled,
    intervalMs,
    timeoutMs: timeoutMs || intervalMs,
    rise: log.last(block, 'rise', 1, readCount).value,
    fall: log.last(block, 'fall', 1, readCount).value,
    weight: log.last(block, 'weight', 0, readDefinedWeight(log)).value,
    // Once set, it stays, whatever a later weight line says.
    reverse:
      isAtLeast(log.release, '2.0.18') &&
      childrenNamed(block, 'weight').some((line) => argumentOf(line, 1) === 'reverse'),
    /** Its own user, else script_user; undefined: keepalived_script if that account exists, else root. */
    user: log.last(block, 'user', inherited, readUser).value,
  };
}

const readCount = (bound: BoundDirective) => readLenientWhole(bound, 1);

/** Directories that are links to those of the same name in /usr, on nearly every host of today. */
const linkedDirectory = /^\/(?:bin|sbin|lib|lib64)\//;

/** `USER [GROUP]`; releases after 2.4.3 also take `USER :GROUP`. */
export function readUser(bound: BoundDirective): Reading<ScriptUser> {
  const [user, word] = argumentsOf(bound);
  if (user === undefined) return { problem: 'it names no user' };
  const group = word?.replace(/^:/, '');
  return { value: group === undefined ? { user } : { user, group } };
}

/** Keepalived uses the last line that it can split. */
function readCommands(block: BoundDirective, name: string, log: ReadingLog): readonly string[] | undefined {
  let used: { readonly argv: readonly string[]; readonly line: BoundDirective } | undefined;
  for (const line of childrenNamed(block, 'script')) {
    const argv = readCommand(line, name, log);
    if (used) log.ignore(argv ? used.line : line, 'Another script line is used.');
    if (argv) used = { argv, line };
  }
  return used?.argv;
}

/** Says of a command line without quotes that the words after its first one are none of it. */
export function reportUnquoted(
  line: BoundDirective,
  { argv, rest }: ScriptCall,
  [summary, detail]: readonly [string, string],
  log: ReadingLog,
): void {
  const { words } = line.directive;
  const [, , surplus] = words;
  const found = stretch(line.directive, 1, words.length - 1);
  const command = [...argv, ...rest];
  // Up to 1.4 a shell runs every command.
  const needsShell = isAtLeast(log.release, '2.0.0') && shellPart(command) !== undefined;
  const arePlain = command.every((word) => !/["'\\]/.test(word) && !(needsShell && /\s/.test(word)));
  const whole = command.map((word) => (/^\S+$/.test(word) ? word : `'${word}'`)).join(' ');
  log.say(line, keepalivedFindings.scriptArguments, {
    summary,
    detail,
    ...(surplus && { at: surplus.span }),
    help: needsShell
      ? 'put the command into a script file, or let a shell run all of it'
      : 'put the whole command in quotes',
    suggestion:
      found && arePlain
        ? { at: found.at, text: needsShell ? `"/bin/sh -c '${whole}'"` : `"${whole}"` }
        : undefined,
  });
}

/** The command of a check, of which Keepalived drops all but the first word where it is not quoted. */
export function readCheckCommand(
  line: BoundDirective,
  owner: string,
  log: ReadingLog,
  release?: Release,
): readonly string[] {
  const call = readScriptCall(line.directive.text, release);
  const { argv, rest } = call;
  const detail = `Keepalived drops '${rest.join(' ')}': only the first word after ${line.directive.words[0].value} is the command line.`;
  if (rest.length > 0) reportUnquoted(line, call, [`${owner} runs only ${argv.join(' ')}`, detail], log);
  return argv;
}

function readCommand(line: BoundDirective, name: string, log: ReadingLog): readonly string[] | undefined {
  const argv = readCheckCommand(line, `vrrp_script ${name}`, log, log.release);
  const [command = ''] = argv;
  const opened = openedPath(command);
  // A port is a file to bash alone: whether the check can succeed depends on what /bin/sh is, here as there.
  if (/^\/dev\/(?:tcp|udp)\/[\w.:-]+\/\w+$/.test(opened ?? '')) return ['/bin/sh', '-c', `<${opened}`];
  if (opened !== undefined) return ['test', '-r', opened];
  // Any other redirection is the name of a program that does not exist.
  return command === '' || command.startsWith('<') ? undefined : argv;
}

const noInterval: Reading<number> = { problem: 'not greater than 0', instead: 1000, shown: '1 s' };

/** Whole seconds up to 2.3.1: Keepalived uses the digits before the point, and 1 for 0. */
function readWholeInterval(bound: BoundDirective): Reading<number> {
  const reading = readLenientWhole(bound);
  const milliseconds = (seconds: number) => Math.max(1, seconds) * 1000;
  if ('value' in reading) return reading.value === 0 ? noInterval : { value: milliseconds(reading.value) };
  if (reading.instead === undefined) return reading;
  const instead = milliseconds(reading.instead);
  return { problem: 'not a whole number of seconds', instead, shown: `${instead / 1000} s` };
}

/** From 2.3.2 on a decimal number of seconds, in steps of a millisecond. */
function readDecimalInterval(log: ReadingLog) {
  return (bound: BoundDirective): Reading<number> => {
    const reading = readSecondsWordMs(argumentOf(bound), 0, 4_294_000, log.release, 3);
    // 0 becomes 1, as it always did.
    if ('value' in reading) return reading.value === 0 ? noInterval : reading;
    return reading.instead === 0 ? { ...reading, instead: 1000, shown: '1 s' } : reading;
  };
}

/** An out-of-range weight is reported and used anyway. */
function readDefinedWeight(log: ReadingLog) {
  return (bound: BoundDirective): Reading<number> => {
    const text = argumentOf(bound);
    const reading = readLeadingWhole(text, -2_147_483_648, 2_147_483_647);
    const weight = usedValue(reading);
    const [low, high] = allowed(bound);
    if (weight !== undefined && (weight < low || weight > high)) {
      log.warn(keepalivedFindings.valueNotUsed, {
        summary: `weight ${text} is outside ${low} to ${high}`,
        detail: 'Keepalived reports it and uses it anyway.',
        at: argumentSpan(bound),
        help: `give a weight from ${low} to ${high}`,
      });
    }
    return reading;
  };
}
