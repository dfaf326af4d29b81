import { type ReportDetails, sameAfterMigration } from '../../../grammar/source/diagnostic.ts';
import { isReleaseAtLeast, type Release } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import { hasHiddenArgument, hideArguments } from '../shown-arguments.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  getArgumentPosition,
  getKeywordArgument,
  getKeywordArguments,
  getPositionAndTextOfWords,
} from '../words/bound-directive.ts';
import {
  getAllowedRange,
  getValueUsedByKeepalived,
  parseSecondsAsMs,
  type ReadingLog,
  readIntegerArgumentIgnoringSuffix,
  readLeadingInteger,
  type ValueParseResult,
} from '../words/reading-log.ts';

const operators = /^(?:\|\|?|&&?|;|(?:\d|&)?>>?(?:&\d|.*)|<[^<>]*|2>&1)$/;
const builtins = /^(?:\[\[|if|while|for|cd|source|exit|export|set|ulimit|case)$/;
const shells = /^(?:\/\S*\/)?(?:ba|da|k|z)?sh$/;
/** Matches a redirection that is attached to a word, as in `web>/dev/null`. It does not match awk's `NR>1`. */
const gluedRedirection = /^[\w./:-]*[\w./]>>?(?:&\d|\/[\w./-]*)?$/;

/** Returns the first part of a command that needs a shell, or undefined if there is none. */
export function findShellSyntax(argv: readonly string[]): string | undefined {
  const [command = '', ...others] = argv;
  if (builtins.test(command)) return command;
  // Shell syntax is no mistake in the argument of `sh -c`, because a shell runs that text.
  const isForShell = (index: number) => shells.test(command) && /^-\w*c$/.test(others[index - 1] ?? '');
  const rest = others.filter((_, index) => !isForShell(index));
  const separator = rest.find((word) => operators.test(word) || gluedRedirection.test(word));
  if (separator !== undefined) return separator;
  if (argv.length > 1 && argv.some((word) => /.;$/.test(word))) return ';';
  // Ignore a `$` inside an argument that contains spaces. Such an argument, as in `awk '{ print $1 }'`, is code for the
  // called program and needs no shell.
  const isProgramText = (word: string) => /\s/.test(word) && command !== word;
  return argv.find((word) => /\$\(|`.+`|\$\{?\w/.test(word) && !isProgramText(word));
}

const blank = /[ \t\n\v\f\r]/;

/**
 * Splits a script command into words as Keepalived does. Returns undefined if a quote is not closed or the text ends in
 * a backslash.
 * Whitespace separates words, single and double quotes group them, and a backslash escapes a character. Pipes, `$VAR`
 * and globs are plain text, because no shell is involved.
 * Up to 2.3.1, Keepalived resolves escapes twice: when it reads the line, and again when it splits the command.
 */
export function splitCommandIntoWords(text: string): string[] | undefined {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (let index = 0; index < text.length; index++) {
    const character = text[index] ?? '';
    if (character === '\\') {
      if (index + 1 === text.length) return undefined;
      const escaped = decodeBackslashEscapeAt(text, index);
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
  // Cut each word off at its first NUL character, as Keepalived's C code does. An escape such as \0 produces a NUL.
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

function decodeBackslashEscapeAt(text: string, index: number): { text: string; length: number } {
  const next = text[index + 1] ?? '';
  const simple = simpleEscapes[next];
  if (simple !== undefined) return { text: simple, length: 2 };
  const octal = /^[0-7]{1,3}/.exec(text.slice(index + 1, index + 4));
  if (octal) return { text: decodeCharacterCode(octal[0], 8), length: 1 + octal[0].length };
  // Keepalived consumes all hexadecimal digits after \x, but uses only the last two.
  const hexadecimal = next === 'x' ? /^[0-9a-fA-F]+/.exec(text.slice(index + 2)) : null;
  if (hexadecimal)
    return { text: decodeCharacterCode(hexadecimal[0].slice(-2), 16), length: 2 + hexadecimal[0].length };
  if (next === 'c' && index + 2 < text.length) {
    return { text: String.fromCharCode(text.charCodeAt(index + 2) & 0x1f), length: 3 };
  }
  return { text: next, length: 2 };
}

function decodeCharacterCode(digits: string, base: number): string {
  return String.fromCharCode(Number.parseInt(digits, base) & 0xff);
}

interface ScriptCall {
  /** The program and its arguments, as passed to execve. The list is empty if Keepalived cannot parse the command. */
  readonly argv: readonly string[];
  /**
   * The words after the command on a script line. For a notify script, they are the user and group. In a vrrp_script,
   * Keepalived ignores them.
   */
  readonly rest: readonly string[];
}

/** Parses the command of a script directive. `line` is the whole line, including the keyword. */
export function parseScriptLine(line: string, release: Release): ScriptCall {
  if (!isReleaseAtLeast(release, '2.0.6')) return parseScriptLineOfOldRelease(line, release);
  const resolvesEscapesOnce = isReleaseAtLeast(release, '2.3.2');
  const [, command = '', ...rest] =
    (resolvesEscapesOnce ? splitLineKeepingEscapes(line) : splitCommandIntoWords(line)) ?? [];
  return { argv: splitCommandIntoWords(command) ?? [], rest };
}

/**
 * Splits a `script` or notify line of keepalived.conf into words, and keeps its backslashes. This imitates Keepalived
 * 2.3.2 and later, which resolve backslash escapes only when they split the command into arguments.
 */
function splitLineKeepingEscapes(line: string): string[] | undefined {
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

/** Matches a command without shell syntax, which can simply be split at whitespace. */
const plainCommand = /^[\w./:@%+,=\- \t]*$/;

/**
 * Parses a script line for Keepalived 2.0.5 and older.
 * - 2.0.0 to 2.0.5 split the command at whitespace, and treat no other character as special.
 * - 1.x passes the command to a shell, so redirections, variables and quotes work (tested with 1.2.19, 1.2.24 and
 * 1.3.9).
 */
function parseScriptLineOfOldRelease(line: string, release: Release): ScriptCall {
  const words = line.match(/"[^"]*"|[^\s"]+/g) ?? [];
  const [, command = '', ...rest] = words.map((word) => word.replace(/^"(.*)"$/s, '$1'));
  const isRunByShell = !isReleaseAtLeast(release, '2.0.0') && !plainCommand.test(command);
  return { argv: isRunByShell ? ['/bin/sh', '-c', command] : command.split(/\s+/).filter(Boolean), rest };
}

/**
 * The shell keywords and builtins for which no Linux distribution has a program of the same name. `cd` is left out
 * because /usr/bin/cd can exist.
 */
const shellWords = new Set(['[[', 'if', 'while', 'for', 'case', 'source', 'exit', 'export', 'set']);

/** Matches a word that contains shell syntax instead of a plain program name: `~/check`, `A=1`, `$CMD` or `check;`. */
const shellSyntaxInFirstWord = /^~|^[A-Za-z_]\w*=|\$[\w{(]|`|.[;&|]$/;

/**
 * True if a command starts with shell syntax, such as `if` or `$CMD`, and this Keepalived release uses no shell.
 * Since 2.0, Keepalived looks for a program with that name. It logs `cannot be accessed` or `Cannot find script`, and
 * disables the script (tested with 2.2.7).
 */
export function startsWithUnsupportedShellSyntax(command: string, release: Release): boolean {
  return (
    isReleaseAtLeast(release, '2.0.0') && (shellWords.has(command) || shellSyntaxInFirstWord.test(command))
  );
}

/**
 * Matches characters that come from copying a web page: a leading typographic quote, or an unusual or invisible space.
 */
const pastedCharacters = /^[“”„‟«‘’‚‛]|[\u00a0\u00ad\u2000-\u200f\u202f\u2060\u3000\ufeff]/;

/**
 * Returns true if Keepalived disables a check because the command does not start with a program name. The cause is
 * either shell syntax or a stray character such as a typographic quote. For a stray character, the function also logs
 * a warning with `summary` as its headline.
 */
export function detectUnrunnableCheckCommand(
  line: BoundDirective,
  command: string,
  summary: string,
  log: ReadingLog,
): boolean {
  // Add no warning for shell syntax, because `findScriptMistakes` already reports it.
  if (startsWithUnsupportedShellSyntax(command, log.release)) return true;
  if (!isReleaseAtLeast(log.release, '2.0.0') || !pastedCharacters.test(command)) return false;
  log.reportProblemOnLine(line, keepalivedFindings.checkDisabled, {
    summary,
    detail: `Keepalived finds no program called ${command.split(/\s/, 1)[0]}${/\s/.test(command) ? '…' : ''} and disables the check.`,
    help: 'type the command again with straight quotes and plain spaces, and try the check with Keepalived first',
  });
  return true;
}

/**
 * Returns `/path` for a check command of the form `</path`, and undefined for any other command. Such a check runs no
 * program. It only tests that the file can be opened.
 */
export function parseInputRedirection(command: string): string | undefined {
  return /^<[ \t]*(\/.*)$/s.exec(command)?.[1];
}

export interface ScriptUser {
  readonly user: string;
  readonly group?: string;
}

/** A vrrp_script, which is a check command that Keepalived runs periodically. */
export type VrrpScript = NonNullable<ReturnType<typeof readVrrpScript>>;

/**
 * Reads a vrrp_script block. Returns undefined if the block has no usable command, because Keepalived then discards it.
 */
export function readVrrpScript(block: BoundDirective, defaultUser: ScriptUser | undefined, log: ReadingLog) {
  const name = getKeywordArgument(block);
  const argv = readLastScriptCommand(block, name, log);
  const scriptLine = findLinesByKeyword(block, 'script').at(-1) ?? block;
  if (!argv) {
    log.reportProblemOnLine(block, keepalivedFindings.scriptRemoved, {
      ignoredBecause: 'Keepalived removes a vrrp_script without a command.',
      summary: `vrrp_script ${name} has no command that Keepalived can use`,
      detail: 'Keepalived removes it and every track_script entry that names it.',
      at: scriptLine.directive.span,
      help: 'give it a script line: script "/path/to/command arguments"',
    });
    return undefined;
  }
  const readInterval = (line: BoundDirective) =>
    isReleaseAtLeast(log.release, '2.3.2')
      ? readIntervalWithDecimals(line, log.release)
      : readIntervalInWholeSeconds(line);
  const intervalMs = log.readLastSetting(block, 'interval', 1000, readInterval).value;
  const timeoutMs = log.readLastSetting(block, 'timeout', 0, readInterval).value;
  const [command = ''] = argv;
  const isDisabled = detectUnrunnableCheckCommand(scriptLine, command, `vrrp_script ${name} never runs`, log);
  if (isDisabled)
    log.markDirectiveIgnored(
      block,
      'Keepalived finds no program of this name, and disables the script: it has no effect.',
    );
  const initFail = log.findLineThatEnablesOption(block, 'init_fail');
  // With init_fail, Keepalived 1.x treats a vrrp_script as failed until it has succeeded `rise` times. After the
  // migration, one success is enough, so warn the user about the difference. Keepalived 2.x needs no warning, because
  // init_fail has no effect there (measured with 2.0.20 to 2.4.3).
  if (initFail && !isReleaseAtLeast(log.release, '2.0.0')) {
    log.reportProblemOnLine(initFail, keepalivedFindings.initFail, {
      summary: `vrrp_script ${name} counts as failed until it has succeeded`,
      detail: 'Releases up to 1.4 apply init_fail. The translated check needs only one success.',
      help: 'after the migration, make sure that the check succeeds before a node takes over the VIPs',
    });
  }
  if (linkedDirectory.test(command) && isReleaseAtLeast(log.release, '2.3.0')) {
    log.reportProblemOnLine(scriptLine, keepalivedFindings.symlinkedScript, {
      summary: `vrrp_script ${name} may have been disabled: the path of ${command} has a symbolic link`,
      detail:
        'From 2.3.0 on Keepalived disables a script that runs as root if a directory of its path is a link, as /bin usually is.',
      after: 'After the migration the check runs.',
      help: `write /usr${command}, if the file is there`,
    });
  }
  warnOfPostgresWrapper(name, scriptLine, command, log);
  return {
    name,
    directive: block,
    /** The program that the vrrp_script runs, followed by its arguments, such as `['/opt/check', '80']`. */
    argv,
    /**
     * True if Keepalived disables this vrrp_script because its command does not start with a program, as in `$CMD
     * start`. Keepalived then ignores the track_script lines that name the script.
     */
    isDisabled,
    intervalMs,
    timeoutMs: timeoutMs || intervalMs,
    rise: log.readLastSetting(block, 'rise', 1, readRiseOrFallCount).value,
    fall: log.readLastSetting(block, 'fall', 1, readRiseOrFallCount).value,
    weight: log.readLastSetting(block, 'weight', 0, (line) => readScriptWeight(line, log)).value,
    // Once a weight line has `reverse`, later weight lines do not turn it off.
    reverse:
      isReleaseAtLeast(log.release, '2.0.18') &&
      findLinesByKeyword(block, 'weight').some((line) => getKeywordArgument(line, 1) === 'reverse'),
    /**
     * The user that runs the vrrp_script, from its `user` line or from script_user. Without either, Keepalived uses
     * keepalived_script if that account exists, and root otherwise.
     */
    user: log.readLastSetting(block, 'user', defaultUser, readScriptUserAndGroup).value,
  };
}

/** Debian's clients of PostgreSQL are links to pg_wrapper, which chooses the program by the name that it is called by. */
function warnOfPostgresWrapper(name: string, line: BoundDirective, command: string, log: ReadingLog): void {
  const [, program] = /^\/usr\/bin\/(pg_isready|psql)$/.exec(command) ?? [];
  if (!program || !isReleaseAtLeast(log.release, '2.2.0') || isReleaseAtLeast(log.release, '2.3.0')) return;
  log.reportProblemOnLine(line, keepalivedFindings.symlinkedScript, {
    summary: `vrrp_script ${name} may not run ${program}: on Debian and Ubuntu, ${command} is a symbolic link`,
    detail:
      'Keepalived 2.2.7 resolves the link and runs pg_wrapper, which does not ask the server. ' +
      'Depending on the arguments, the check always fails, or never fails, as with -q.',
    after: `After the migration the check runs ${program}.`,
    help: `on these systems, write /usr/lib/postgresql/VERSION/bin/${program}`,
  });
}

const readRiseOrFallCount = (line: BoundDirective) => readIntegerArgumentIgnoringSuffix(line, 1);

/** Matches the directories that are symbolic links into /usr on nearly all current distributions. */
const linkedDirectory = /^\/(?:bin|sbin|lib|lib64)\//;

/** Reads `USER [GROUP]`. Releases after 2.4.3 also accept `USER :GROUP`. */
export function readScriptUserAndGroup(line: BoundDirective): ValueParseResult<ScriptUser> {
  const [user, word] = getKeywordArguments(line);
  if (user === undefined) return { problem: 'it names no user' };
  const group = word?.replace(/^:/, '');
  return { value: group === undefined ? { user } : { user, group } };
}

/** Returns the command of a vrrp_script. Keepalived uses the last script line that it can parse. */
function readLastScriptCommand(
  block: BoundDirective,
  name: string,
  log: ReadingLog,
): readonly string[] | undefined {
  let used: { readonly argv: readonly string[]; readonly line: BoundDirective } | undefined;
  for (const line of findLinesByKeyword(block, 'script')) {
    const argv = readVrrpScriptCommand(line, name, log);
    if (used) log.markDirectiveIgnored(argv ? used.line : line, 'Another script line is used.');
    if (argv) used = { argv, line };
  }
  return used?.argv;
}

/** Warns that a command is not quoted, so that only its first word is the command, and suggests the quoted form. */
export function reportUnquotedCommand(
  line: BoundDirective,
  { argv, rest }: ScriptCall,
  message: Pick<ReportDetails, 'summary' | 'detail' | 'after'>,
  log: ReadingLog,
): void {
  const { words } = line.directive;
  const [, , surplus] = words;
  const found = getPositionAndTextOfWords(line.directive, 1, words.length - 1);
  const command = [...argv, ...rest];
  // Suggest `sh -c` only for Keepalived 2.0 and later. Earlier releases already run every command through a shell.
  const needsShell = isReleaseAtLeast(log.release, '2.0.0') && findShellSyntax(command) !== undefined;
  const arePlain = command.every((word) => !/["'\\]/.test(word) && !(needsShell && /\s/.test(word)));
  const whole = command.map((word) => (/^\S+$/.test(word) ? word : `'${word}'`)).join(' ');
  log.reportProblemOnLine(line, keepalivedFindings.scriptArguments, {
    ...message,
    ...(surplus && { at: surplus.span }),
    help: needsShell
      ? 'put the command into a script file, or let a shell run all of it'
      : 'put the whole command in quotes',
    suggestion:
      found && arePlain && !hasHiddenArgument(whole)
        ? { at: found.at, text: needsShell ? `"/bin/sh -c '${whole}'"` : `"${whole}"` }
        : undefined,
  });
}

/** Reads the command of a check. It warns if Keepalived drops the arguments because the command is not quoted. */
export function readCheckCommand(
  line: BoundDirective,
  checkLabel: string,
  log: ReadingLog,
): readonly string[] {
  const call = parseScriptLine(line.directive.text, log.release);
  const { argv, rest } = call;
  // The warning about unquoted arguments appears in the migration report, so it must not repeat arguments that may be
  // a secret.
  const dropped = hasHiddenArgument([...argv, ...rest].join(' ')) ? 'the arguments' : `'${rest.join(' ')}'`;
  const detail = `Keepalived drops ${dropped}: only the first word after ${line.directive.words[0].value} is the command line.`;
  // If the command starts with a character such as a curly quote (“), do not tell the user that it will keep running
  // after the migration. Keepalived 2.0 and later cannot run that command at all.
  const after =
    pastedCharacters.test(argv[0] ?? '') && isReleaseAtLeast(log.release, '2.0.0')
      ? undefined
      : sameAfterMigration;
  if (rest.length > 0)
    reportUnquotedCommand(
      line,
      call,
      { summary: `${checkLabel} runs only ${hideArguments(argv.join(' '))}`, detail, after },
      log,
    );
  return argv;
}

function readVrrpScriptCommand(
  line: BoundDirective,
  name: string,
  log: ReadingLog,
): readonly string[] | undefined {
  const argv = readCheckCommand(line, `vrrp_script ${name}`, log);
  const [command = ''] = argv;
  const openedPath = parseInputRedirection(command);
  // A check such as `</dev/tcp/HOST/PORT` tests a network port with a feature of bash. Keepalived runs the check with
  // /bin/sh, so it always fails on systems where /bin/sh is not bash. The check must give the same result after the
  // migration. So deliberately run it with /bin/sh too.
  if (/^\/dev\/(?:tcp|udp)\/[\w.:-]+\/\w+$/.test(openedPath ?? ''))
    return ['/bin/sh', '-c', `<${openedPath}`];
  if (openedPath !== undefined) return ['test', '-r', openedPath];
  // Return undefined if Keepalived cannot run the command. That is the case if the command is empty, or if it is a
  // shell redirection from a relative path, such as `<file`.
  return command === '' || command.startsWith('<') ? undefined : argv;
}

const zeroIntervalResult: ValueParseResult<number> = {
  problem: 'not greater than 0',
  instead: 1000,
  shown: '1 s',
};

/** Reads an interval in whole seconds, as releases up to 2.3.1 do. They ignore decimals, and replace 0 with 1. */
function readIntervalInWholeSeconds(line: BoundDirective): ValueParseResult<number> {
  const parseResult = readIntegerArgumentIgnoringSuffix(line);
  const toMilliseconds = (seconds: number) => Math.max(1, seconds) * 1000;
  if ('value' in parseResult)
    return parseResult.value === 0 ? zeroIntervalResult : { value: toMilliseconds(parseResult.value) };
  if (parseResult.instead === undefined) return parseResult;
  const instead = toMilliseconds(parseResult.instead);
  return { problem: 'not a whole number of seconds', instead, shown: `${instead / 1000} s` };
}

/** Reads an interval in seconds with up to three decimals, as releases since 2.3.2 do. */
function readIntervalWithDecimals(line: BoundDirective, release: Release): ValueParseResult<number> {
  const parseResult = parseSecondsAsMs(getKeywordArgument(line), 0, 4_294_000, release, 3);
  // Keepalived replaces a script interval or timeout of 0 with 1 second.
  if ('value' in parseResult) return parseResult.value === 0 ? zeroIntervalResult : parseResult;
  return parseResult.instead === 0 ? { ...parseResult, instead: 1000, shown: '1 s' } : parseResult;
}

/** Reads the weight of a vrrp_script. Keepalived logs a weight that is out of range, but still uses it. */
function readScriptWeight(line: BoundDirective, log: ReadingLog): ValueParseResult<number> {
  const text = getKeywordArgument(line);
  const parseResult = readLeadingInteger(text, -2_147_483_648, 2_147_483_647);
  const weight = getValueUsedByKeepalived(parseResult);
  const [low, high] = getAllowedRange(line);
  if (weight !== undefined && (weight < low || weight > high)) {
    log.reportConfigProblem(keepalivedFindings.valueNotUsed, {
      summary: `weight ${text} is outside ${low} to ${high}`,
      detail: 'Keepalived logs a message but uses the weight anyway.',
      at: getArgumentPosition(line),
      help: `give a weight from ${low} to ${high}`,
    });
  }
  return parseResult;
}
