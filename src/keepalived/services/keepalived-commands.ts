import type { KeepalivedCall, ScriptTouchingKeepalived } from '../node-configuration.ts';
import {
  getProgramName,
  isMessageCommand,
  isWrite,
  type ReadCommandLine,
  type ScriptCommand,
  type ScriptFile,
  type ScriptRun,
  unknownText,
} from '../scripts/script-run.ts';
import {
  daemonName,
  dumpOrInterface,
  fileOfRunningUnit,
  logFile,
  logMessage,
  mayBeKeepalivedService,
  mayLineReferToKeepalived,
  mayMatchKeepalivedProcess,
  nameAsWord,
  pidFile,
} from './keepalived-names.ts';
import { listWrittenFiles } from './local-commands.ts';
import type { CalledScript } from './script-calls.ts';

type Verb = KeepalivedCall['verb'];
type Words = readonly string[];

/** Finds the scripts that start or stop Keepalived, or depend on it in another way. A script may be listed twice. */
export function findScriptsThatDependOnKeepalived(
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
): ScriptTouchingKeepalived[] {
  return scripts.flatMap(({ commandLines, ...script }): ScriptTouchingKeepalived[] => {
    const runs = [...new Set(commandLines.map((argv) => read(cutAtShellOperator(argv))))];
    const calls = runs.flatMap(findKeepalivedCalls);
    const findFirst = (...verbs: Verb[]) => {
      const [same = []] = verbs
        .map((verb) => calls.filter(({ call }) => call.verb === verb))
        .filter((found) => found.length > 0);
      const first = same.find(({ call }) => call.isCertain) ?? same[0];
      const fails = same.every(({ call }) => call.fails);
      return first ? [{ ...script, at: first.at, call: { ...first.call, fails } }] : [];
    };
    // A script that stops Keepalived and starts it again has the effect of a start.
    const isRestart = calls.some(
      ({ call, command }) => call.verb === 'stop' || command?.words.includes('restart'),
    );
    const found = [
      ...findFirst('start', 'stop').map((one) =>
        one.call.verb === 'start' && isRestart ? { ...one, isRestart } : one,
      ),
      ...findFirst('ask', 'read'),
    ];
    if (calls.length > 0) return found.length > 0 ? found : findFirst('name');
    // If kp2pcm cannot read a real server's notify_down script, assume that the script might stop Keepalived.
    return script.server && runs.every(({ files }) => files.length === 0) ? [script] : [];
  });
}

/**
 * Returns the words of a command up to the first `&&`, `;` or vertical bar. The rest never runs as a command, because
 * Keepalived uses no shell and passes those words as arguments.
 */
export function cutAtShellOperator(argv: Words): Words {
  const end = argv.findIndex((word) => /^[;&|]/.test(word));
  return end < 0 ? argv : argv.slice(0, end);
}

/** Returns what one run of a script does with Keepalived. */
export function findKeepalivedCalls({ commands, doubts, files }: ScriptRun) {
  const written = new Set(commands.flatMap(({ words }) => listWrittenFiles(words)));
  const classified = commands.flatMap((command) => {
    const verb = classifyCommand(command) ?? (readsKeepalivedLog(command, written) ? 'read' : undefined);
    return verb ? [{ command, verb }] : [];
  });
  // A search for Keepalived's process is no test if it only finds the target of a signal.
  const targets = new Set(
    classified.flatMap(({ command, verb }) => (verb === 'stop' || verb === 'read' ? command.inputs : [])),
  );
  const calls = classified
    .filter(({ command, verb }) => verb !== 'ask' || !targets.has(command.words))
    .map(({ command, command: { words, at, isCertain, leadsToFailure }, verb }) => ({
      at,
      command,
      // A test of Keepalived makes the script fail for certain only if the script does nothing else.
      call: {
        verb,
        fails: leadsToFailure,
        isCertain:
          isCertain && !isMatchedByPattern(words) && (verb !== 'ask' || files.length + commands.length === 1),
      },
    }));
  const explained = new Set(classified.map(({ command }) => command.words));
  const hasUnknownTarget = commands.some(
    ({ words }) =>
      !explained.has(words) &&
      /^(?:systemctl|service|p?kill|killall)$/.test(getProgramName(words)) &&
      words.includes(unknownText),
  );
  const call: KeepalivedCall = { verb: 'name', fails: false, isCertain: false };
  const named =
    doubts.length > 0 || hasUnknownTarget
      ? files.flatMap((file) => findLineThatNamesKeepalived(file, commands))
      : [];
  return [...calls, ...named.map((at) => ({ at, command: undefined, call }))];
}

/** Returns the commands that start, stop or look for Keepalived, and those that find its process for a signal. */
export function listCommandsThatControlKeepalived({ commands }: ScriptRun): Set<ScriptCommand> {
  const controlling = commands.filter(
    (command) => !command.isRemote && /^(?:start|stop|ask)$/.test(classifyCommand(command) ?? ''),
  );
  const feeding = new Set(controlling.flatMap(({ inputs }) => inputs));
  return new Set([...controlling, ...commands.filter(({ words }) => feeding.has(words))]);
}

/** Searches a file that is not understood for the first line that may refer to Keepalived. */
function findLineThatNamesKeepalived({ name: file, text }: ScriptFile, commands: readonly ScriptCommand[]) {
  const messages = commands.flatMap(({ words }) => (isMessageCommand(words) ? words : [])).join('\n');
  // A sentence that a function of the script only prints does nothing to Keepalived.
  const isMessage = (code: string): boolean => {
    const sentence = /^\s*\w+(?: \w+)? (["'])([^"'$`]{1,256})\1\s*$/.exec(code)?.[2] ?? '';
    return (
      sentence.includes(' ') &&
      !/systemctl|kill|service keep|init\.d/.test(sentence) &&
      messages.includes(sentence)
    );
  };
  const line = text.split('\n').findIndex((code) => mayLineReferToKeepalived(code) && !isMessage(code)) + 1;
  return line === 0 ? [] : [{ file, line, column: 1, endLine: line, endColumn: 1 }];
}

const namesDaemon = (words: Words): boolean => words.slice(1).some((word) => daemonName.test(word));

/** True for a command that selects processes by a pattern or a list, which may include Keepalived. */
const isMatchedByPattern = (words: Words): boolean =>
  /^(?:pgrep|pkill|killall|pidwait|ps)$/.test(getProgramName(words)) &&
  !namesDaemon(words) &&
  words.slice(1).some(mayMatchKeepalivedProcess);

/** Returns the arguments with which a command searches in text. An inverted search only removes lines. */
function listSearchArguments(words: Words): Words {
  const program = getProgramName(words);
  if (/^[efz]?grep$/.test(program))
    return words.some((word) => /^-[A-Za-z]*v|^--invert-match$/.test(word)) ? [] : words.slice(1);
  return /^(?:[gm]?awk|sed|perl|test)$/.test(program) ? words.slice(1) : [];
}

/** True for a command that looks for Keepalived's process, or prints its process ID. */
function isProcessQuery(words: Words, inputs: readonly Words[]): boolean {
  const program = getProgramName(words);
  if (isMessageCommand(words) || isWrite(words) || program === 'rm') return false;
  if (words.slice(1).some((word) => pidFile.test(word) || fileOfRunningUnit.test(word))) return true;
  if (/^(?:pidof|pgrep|pidwait|ps)$/.test(program)) return namesDaemon(words) || isMatchedByPattern(words);
  if (program === 'systemctl') return words.includes('show') && namesDaemon(words);
  const patterns = listSearchArguments(words);
  return (
    patterns.some((word) => daemonName.test(word) || mayMatchKeepalivedProcess(word)) &&
    inputs.some((input) =>
      /^(?:ps|pgrep|pstree|top|systemctl|docker|podman|ss|netstat|lsof)$/.test(getProgramName(input)),
    )
  );
}

/** True for a command that reads the log file of Keepalived. A file that the script itself writes is its own log. */
function readsKeepalivedLog({ words }: ScriptCommand, written: ReadonlySet<string>): boolean {
  const maintainsFiles = /^(?:rm|mv|touch|mkdir|chmod|chown|install|truncate|dirname|basename|test|<<)$/;
  return (
    !isMessageCommand(words) &&
    !maintainsFiles.test(getProgramName(words)) &&
    words.slice(1).some((word) => logFile.test(word) && !written.has(word))
  );
}

function classifyCommand({ words, inputs }: ScriptCommand): Verb | undefined {
  const program = getProgramName(words);
  if (isMessageCommand(words) || isWrite(words) || /^(?:<<|ssh|su|runuser|flock|xargs|mailx?)$/.test(program))
    return undefined;
  if (/^p?kill(?:all)?$/.test(program)) {
    const isTarget =
      namesDaemon(words) ||
      isMatchedByPattern(words) ||
      words.some((word) => pidFile.test(word)) ||
      inputs.some((input) => isProcessQuery(input, inputs));
    return isTarget ? classifySignal(words, inputs) : undefined;
  }
  if (isProcessQuery(words, inputs)) return 'ask';
  if (words.slice(1).some((word) => dumpOrInterface.test(word))) return program === 'rm' ? undefined : 'read';
  if (program === 'journalctl')
    return words.some((word) => /(?:^|=|^-[ut])keepalived/i.test(word)) ? 'read' : undefined;
  if (/^(?:[efz]?grep|[gm]?awk|sed|perl|test)$/.test(program)) return classifySearch(words, inputs);
  if (/^(?:\/[\w/]*bin\/)?keepalived$/.test(program))
    return words.some((word) => /^-[vht]$|^--(?:version|help|signum|config-test|genhash)/.test(word))
      ? undefined
      : 'start';
  if (namesDaemon(words) || /\/init\.d\/keepalived$/.test(program))
    return classifyServiceAction(words, inputs);
  const controlsServices = /^(?:systemctl|service|supervisorctl|monit|snap|docker|podman|docker-compose)$/;
  const names = program.includes('/init.d/')
    ? [program.replace(/.*\//, '')]
    : controlsServices.test(program)
      ? words
      : [];
  return names.some(mayBeKeepalivedService) ? 'name' : undefined;
}

/** Classifies a search in something other than the list of processes. */
function classifySearch(words: Words, inputs: readonly Words[]): Verb | undefined {
  const patterns = listSearchArguments(words).filter(
    (word) => !/^\/(?:etc|var|run|tmp|opt|usr)\//.test(word),
  );
  const searchesLog = [words, ...inputs].some((some) =>
    some.some((word) => /(?:^|\/)journalctl$|^\/var\/log\/./.test(word)),
  );
  if (searchesLog && patterns.some((word) => logMessage.test(word) || mayMatchKeepalivedProcess(word)))
    return 'read';
  return patterns.some((word) => nameAsWord.test(word) || /Keepalived_vrrp/.test(word)) ? 'name' : undefined;
}

/** Classifies a command of systemctl, service, docker or a similar program that names Keepalived. */
function classifyServiceAction(words: Words, inputs: readonly Words[]): Verb {
  const has = (pattern: RegExp) => words.some((word) => pattern.test(word));
  const isNow = words.includes('--now');
  if (has(/^(?:(?:reload-or-)?re)?start$/) || (isNow && words.includes('enable'))) return 'start';
  if (words.includes('kill')) return classifySignal(words, inputs);
  if (words.includes('stop') || (isNow && has(/^(?:disable|mask)$/))) return 'stop';
  if (has(/^(?:is-active|is-failed|status)$/)) return 'ask';
  return has(/^(?:reload|try-restart|condrestart|try-reload-or-restart)$/) ? 'read' : 'name';
}

/** Signal 0 only tests for the process. HUP, USR1, USR2 and the signals of `keepalived --signum` do not stop it. */
function classifySignal(words: Words, inputs: readonly Words[]): Verb {
  const signal =
    /(?:^| )-(?:-signal[ =]|[sn] ?)?(0|1|10|12|3[4-9]|(?:SIG)?(?:HUP|USR[12]|RTMIN\S*))(?: |$)/.exec(
      words.join(' '),
    )?.[1];
  if (signal === '0') return 'ask';
  const asksForSignal = inputs.some((input) => input.some((word) => word.startsWith('--signum')));
  return signal !== undefined || asksForSignal ? 'read' : 'stop';
}
