import { type ReportDetails, sameAfterMigration } from '../../../grammar/source/diagnostic.ts';
import { isAtLeast, type Release } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import { hasCommandPassword } from '../secrets.ts';
import {
  argumentOf,
  argumentSpan,
  argumentsOf,
  type BoundDirective,
  childrenNamed,
  stretch,
} from '../words/bound-directive.ts';
import {
  allowed,
  type Reading,
  type ReadingLog,
  readLeadingWhole,
  readLenientWhole,
  readSecondsWordMs,
  usedValue,
} from '../words/reading-log.ts';

const operators = /^(?:\|\|?|&&?|;|(?:\d|&)?>>?(?:&\d|.*)|<[^<>]*|2>&1)$/;
const builtins = /^(?:\[\[|if|while|for|cd|source|exit|export|set|ulimit|case)$/;
const shells = /^(?:\/\S*\/)?(?:ba|da|k|z)?sh$/;
/** `take>` and `web>/dev/null`, not `NR>1`. */
const gluedRedirection = /^[\w./:-]*[\w./]>>?(?:&\d|\/[\w./-]*)?$/;

/** What only a shell understands in a command; undefined if there is nothing of the kind. */
export function shellPart(argv: readonly string[]): string | undefined {
  const [command = '', ...others] = argv;
  if (builtins.test(command)) return command;
  // `bash -c '</dev/tcp/…'`: the shell is there.
  const isForShell = (index: number) => shells.test(command) && /^-\w*c$/.test(others[index - 1] ?? '');
  const rest = others.filter((_, index) => !isForShell(index));
  const separator = rest.find((word) => operators.test(word) || gluedRedirection.test(word));
  if (separator !== undefined) return separator;
  if (argv.length > 1 && argv.some((word) => /.;$/.test(word))) return ';';
  // `sh -c '…'`, `awk '…'`: the text is meant for the program.
  const isProgramText = (word: string) => /\s/.test(word) && command !== word;
  return argv.find((word) => /\$\(|`.+`|\$\{?\w/.test(word) && !isProgramText(word));
}

const blank = /[ \t\n\v\f\r]/;

/**
 * Splits a script string into words as Keepalived does: whitespace separates, double and single quotes group, a backslash
 * escapes. No shell is involved: pipes, `$VAR` and globs are plain text. Keepalived up to 2.3.1 applies the escapes twice,
 * once for the line and once for the command. Undefined where Keepalived cannot use the string: a quote is not closed, or
 * a backslash ends it.
 */
export function splitScriptWords(text: string): string[] | undefined {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (let index = 0; index < text.length; index++) {
    const character = text[index] ?? '';
    if (character === '\\') {
      if (index + 1 === text.length) return undefined;
      const escaped = unescapeAt(text, index);
      word = (word ?? '') + escaped.text;
      index += escaped.length - 1;
    } else if (quote !== '') {
      if (character === quote) quote = '';
      else word = (word ?? '') + character;
    } else if (character === '"' || character === "'") {
      quote = character;
      word ??= '';
    } else if (blank.test(character)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else word = (word ?? '') + character;
  }
  if (quote !== '') return undefined;
  if (word !== undefined) words.push(word);
  // A word ends at a NUL, which only an escape can put there.
  return words.map((whole) => whole.split('\0', 1)[0] ?? '');
}

const simpleEscapes: Record<string, string> = {
  a: '\x07',
  b: '\b',
  E: '\x1b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

function unescapeAt(text: string, index: number): { text: string; length: number } {
  const next = text[index + 1] ?? '';
  const simple = simpleEscapes[next];
  if (simple !== undefined) return { text: simple, length: 2 };
  const octal = /^[0-7]{1,3}/.exec(text.slice(index + 1, index + 4));
  if (octal) return { text: codeText(octal[0], 8), length: 1 + octal[0].length };
  // As many digits as follow; the last two are used.
  const hexadecimal = next === 'x' ? /^[0-9a-fA-F]+/.exec(text.slice(index + 2)) : null;
  if (hexadecimal) return { text: codeText(hexadecimal[0].slice(-2), 16), length: 2 + hexadecimal[0].length };
  if (next === 'c' && index + 2 < text.length) {
    return { text: String.fromCharCode(text.charCodeAt(index + 2) & 0x1f), length: 3 };
  }
  return { text: next, length: 2 };
}

function codeText(digits: string, base: number): string {
  return String.fromCharCode(Number.parseInt(digits, base) & 0xff);
}

interface ScriptCall {
  /** The command and its arguments, as execve gets them. Empty when Keepalived cannot use the string. */
  readonly argv: readonly string[];
  /** Words of the line after the command line: user and group for the notify family, dropped for `script`. */
  readonly rest: readonly string[];
}

/** Reads the script of a directive's whole line, keyword included. */
export function readScriptCall(line: string, release: Release): ScriptCall {
  if (!isAtLeast(release, '2.0.6')) return callBeforeEscapes(line, release);
  const isCured = isAtLeast(release, '2.3.2');
  const [, command = '', ...rest] = (isCured ? splitLine(line) : splitScriptWords(line)) ?? [];
  return { argv: splitScriptWords(command) ?? [], rest };
}

/** From 2.3.2 on the line is cut at the same places, and its escapes are left to the second split. */
function splitLine(line: string): string[] | undefined {
  const words: string[] = [];
  let rest = line.trim();
  while (rest !== '') {
    const word = /^(?:\\.|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[^\\"'\s])+/s.exec(rest)?.[0];
    if (word === undefined) return undefined;
    const quoted = /^(["'])(.*)\1$/s.exec(word);
    words.push(quoted ? (quoted[2] ?? '') : word);
    rest = rest.slice(word.length).trimStart();
  }
  return words;
}

/** What means the same to a shell as to anything that splits at whitespace. */
const plainCommand = /^[\w./:@%+,=\- \t]*$/;

/**
 * Up to 2.0.5 the words of the line are those of any other, the first is the command line, and only whitespace splits it. Up to
 * 1.4 a shell reads it (run with 1.2.19, 1.2.24 and 1.3.9: redirections, variables and quotes work; 1.4 was not run).
 */
function callBeforeEscapes(line: string, release: Release): ScriptCall {
  const words = line.match(/"[^"]*"|[^\s"]+/g) ?? [];
  const [, command = '', ...rest] = words.map((word) => word.replace(/^"(.*)"$/s, '$1'));
  const isRunByShell = !isAtLeast(release, '2.0.0') && !plainCommand.test(command);
  return { argv: isRunByShell ? ['/bin/sh', '-c', command] : command.split(/\s+/).filter(Boolean), rest };
}

/** Words of a shell that are no file on any distribution; some have a /usr/bin/cd. */
const shellWords = new Set(['[[', 'if', 'while', 'for', 'case', 'source', 'exit', 'export', 'set']);

/** What a shell would replace or end, a home directory, and a variable that is set for the command. */
const shellSigns = /^~|^[A-Za-z_]\w*=|\$[\w{(]|`|.[;&|]$/;

/**
 * Whether the first word of a command can be no program, since only a shell would make something of it. From 2.0 on the
 * daemon looks the file up at its start, logs `cannot be accessed` or `Cannot find script`, and disables the script (2.2.7).
 * Before, a shell runs such a command.
 */
export function isNoProgram(command: string, release: Release): boolean {
  return isAtLeast(release, '2.0.0') && (shellWords.has(command) || shellSigns.test(command));
}

/** A typographic quote at the start, or a no-break or invisible character, as text copied from a web page has them. */
const copiedSigns = /^[“”„‟«‘’‚‛]|[\u00a0\u00ad\u2000-\u200f\u202f\u2060\u3000\ufeff]/;

/**
 * Whether Keepalived disables a check because its program cannot exist. A cause that no other message of today's failover
 * names is reported here.
 *
 * @param summary says which check is lost
 */
export function reportDisabledCheck(
  line: BoundDirective,
  command: string,
  summary: string,
  log: ReadingLog,
): boolean {
  if (isNoProgram(command, log.release)) return true;
  if (!isAtLeast(log.release, '2.0.0') || !copiedSigns.test(command)) return false;
  log.say(line, keepalivedFindings.checkDisabled, {
    summary,
    detail: `Keepalived finds no program called ${command.split(/\s/, 1)[0]}${/\s/.test(command) ? '…' : ''} and disables the check.`,
    help: 'type the command again with straight quotes and plain spaces, and try the check with Keepalived first',
  });
  return true;
}

/** `</path` runs nothing: /bin/sh opens the file. The path must follow in the same word. */
export function openedPath(command: string): string | undefined {
  return /^<[ \t]*(\/.*)$/s.exec(command)?.[1];
}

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
  const readInterval = (line: BoundDirective) =>
    isAtLeast(log.release, '2.3.2') ? readDecimalInterval(line, log.release) : readWholeInterval(line);
  const intervalMs = log.last(block, 'interval', 1000, readInterval).value;
  const timeoutMs = log.last(block, 'timeout', 0, readInterval).value;
  const [command = ''] = argv;
  const isDisabled = reportDisabledCheck(scriptLine, command, `vrrp_script ${name} never runs`, log);
  if (isDisabled)
    log.ignore(block, 'Keepalived finds no program of this name, and disables the script: it has no effect.');
  const initFail = log.flag(block, 'init_fail');
  // From 2.0 on the entry that tracks the script resets it (measured with 2.0.20 to 2.4.3).
  if (initFail && !isAtLeast(log.release, '2.0.0')) {
    log.say(initFail, keepalivedFindings.initFail, {
      summary: `vrrp_script ${name} counts as failed until it has succeeded`,
      detail: 'Releases up to 1.4 apply init_fail. The translated check needs only one success.',
      help: 'after the migration, make sure that the check succeeds before a node takes over the VIPs',
    });
  }
  if (linkedDirectory.test(command) && isAtLeast(log.release, '2.3.0')) {
    log.say(scriptLine, keepalivedFindings.symlinkedScript, {
      summary: `vrrp_script ${name} may have been disabled: the path of ${command} has a symbolic link`,
      detail:
        'From 2.3.0 on Keepalived disables a script that runs as root if a directory of its path is a link, as /bin usually is.',
      after: 'After the migration the check runs.',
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
    weight: log.last(block, 'weight', 0, (line) => readDefinedWeight(line, log)).value,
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
  message: Pick<ReportDetails, 'summary' | 'detail' | 'after'>,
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
    ...message,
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
export function readCheckCommand(line: BoundDirective, owner: string, log: ReadingLog): readonly string[] {
  const call = readScriptCall(line.directive.text, log.release);
  const { argv, rest } = call;
  // The message reaches the report, which must not show a password that the plan does not need.
  const dropped = hasCommandPassword(line.directive.text) ? 'the arguments' : `'${rest.join(' ')}'`;
  const detail = `Keepalived drops ${dropped}: only the first word after ${line.directive.words[0].value} is the command line.`;
  // A check that is disabled does not run at all, which another message says.
  const after =
    copiedSigns.test(argv[0] ?? '') && isAtLeast(log.release, '2.0.0') ? undefined : sameAfterMigration;
  if (rest.length > 0)
    reportUnquoted(line, call, { summary: `${owner} runs only ${argv.join(' ')}`, detail, after }, log);
  return argv;
}

function readCommand(line: BoundDirective, name: string, log: ReadingLog): readonly string[] | undefined {
  const argv = readCheckCommand(line, `vrrp_script ${name}`, log);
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
function readDecimalInterval(bound: BoundDirective, release: Release): Reading<number> {
  const reading = readSecondsWordMs(argumentOf(bound), 0, 4_294_000, release, 3);
  // 0 becomes 1, as it always did.
  if ('value' in reading) return reading.value === 0 ? noInterval : reading;
  return reading.instead === 0 ? { ...reading, instead: 1000, shown: '1 s' } : reading;
}

/** An out-of-range weight is reported and used anyway. */
function readDefinedWeight(bound: BoundDirective, log: ReadingLog): Reading<number> {
  const text = argumentOf(bound);
  const reading = readLeadingWhole(text, -2_147_483_648, 2_147_483_647);
  const weight = usedValue(reading);
  const [low, high] = allowed(bound);
  if (weight !== undefined && (weight < low || weight > high)) {
    log.warn(keepalivedFindings.valueNotUsed, {
      summary: `weight ${text} is outside ${low} to ${high}`,
      detail: 'Keepalived logs it and uses it anyway.',
      at: argumentSpan(bound),
      help: `give a weight from ${low} to ${high}`,
    });
  }
  return reading;
}
