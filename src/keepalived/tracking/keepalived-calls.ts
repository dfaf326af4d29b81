import type { VirtualServer } from '../lvs/virtual-server.ts';
import type {
  KeepalivedCall,
  NodeConfiguration,
  NotifyScript,
  ScriptTouchingKeepalived,
} from '../node-configuration.ts';
import type { BoundDirective } from '../words/bound-directive.ts';

// The regular expressions below have a copy in the shell function node_scan_for_keepalived_calls
// (templates/scripts/try-scripts.sh), which scans scripts on the nodes. A test checks that both copies agree.

/**
 * The regex replacements that remove comments and printed text from a line of shell code, so that only its commands
 * remain. \x27 is a single quote.
 */
const shellLineReplacements = [
  [/\s+/g, ' '],
  [/(^| )#.*/g, ''],
  // Remove the quotes around single words and around commands, as in `sh -c "pkill keepalived"`. Otherwise these would
  // be mistaken for printed messages.
  [/"(\$\([^"]*\)|[^" ]*)"/g, '$1'],
  [/(-c|ssh [^"\x27;&|]*) ?(["\x27])([^"\x27]*)\2/g, ';$3;'],
  // Remove the remaining quoted text and the arguments of echo, printf and logger. They are only messages, so `echo
  // systemctl stop keepalived` must not count as a command.
  [/"[^"]*"|\x27[^\x27]*\x27/g, ''],
  [/\b(echo|printf|logger) [^;&|]*/g, ''],
  [/(service |init\.d\/)keepalived (\w+)/g, 'systemctl $2 keepalived'],
  // Signals such as 0, HUP and USR1 do not stop Keepalived.
  [/\bp?kill(all)? ([^;&|]* )?-(-signal |s ?)?(0|1|10|12|(SIG)?(HUP|USR1|USR2))( [^;&|]*|$)/g, ''],
] as const;

const startStopPatterns = {
  start:
    /systemctl ([^;&|]* )?((reload-or-)?(re)?start|enable --now) ([^;&|]*[ /])?keepalived(\.service)?($|[ ;&|)`])/,
  stop: /(systemctl ([^;&|]* )?(stop|kill|disable --now)|p?kill(all)?) ([^;&|]*[ /])?keepalived(\.service)?($|[ ;&|)`])|\bkill [^;&|]*(\$\(|`)[^)`]*keepalived|keepalived.*xargs ([^;&]* )?kill/,
} as const;

/**
 * Tests whether a script exits with an error after it has started or stopped Keepalived. The pattern is applied to the
 * text after that command. It matches if a line such as `exit 1` comes before the next `fi`, `else`, `done` or similar.
 */
const failingExitPattern = /^(?:(?!\b(?:fi|else|elif|esac|done|exit 0)\b|;;).)*?\bexit [1-9]/s;

/**
 * Finds the commands in a shell script that start or stop Keepalived. The search uses text patterns and does not
 * evaluate the script.
 */
export function findKeepalivedStartStopCommands(script: string): KeepalivedCall[] {
  // Most scripts do not mention Keepalived, so this quick test avoids the regular expressions.
  if (!script.includes('keepalived')) return [];
  const lines = script
    .split('\n')
    .map((line) => shellLineReplacements.reduce((text, [from, to]) => text.replace(from, to), line));
  return lines.flatMap((line, index) => {
    const verb = (['start', 'stop'] as const).find((candidate) => startStopPatterns[candidate].test(line));
    if (!verb) return [];
    const after = [line.replace(startStopPatterns[verb], ''), ...lines.slice(index + 1)].join('\n');
    return [{ verb, line: index + 1, fails: failingExitPattern.test(after) }];
  });
}

/**
 * A file that a command needs, and the permission that it needs. In `python3 /opt/check.py`, python3 must be
 * executable, but check.py only has to be readable.
 */
interface RequiredFile {
  readonly path: string;
  readonly access: 'run' | 'read';
}

/**
 * Returns the programs and script files that a command runs. For example, `timeout 5 /opt/check` runs both /opt/check
 * and timeout. Program names are not looked up in PATH.
 */
export function listExecutedFiles(argv: readonly string[]): RequiredFile[] {
  const [program = ''] = argv;
  const inner = findCommandStartedByWrapper(argv);
  const script = getPathOfUserScriptRunByCommand(argv);
  return [
    ...(inner ? listExecutedFiles(inner) : []),
    ...(program === '' ? [] : [{ path: program, access: 'run' } as const]),
    ...(script === undefined || script === program ? [] : [{ path: script, access: 'read' } as const]),
  ];
}

/** Matches wrapper programs that only start another program as the same user. */
const wrapper = /^(?:\/(?:usr\/)?bin\/)?(?:timeout|nice|ionice|setsid|nohup|env|stdbuf|chrt)$/;

/**
 * Returns the inner command of a wrapper such as `timeout` or `sh -c`. For `timeout 5 /opt/check`, that is
 * `/opt/check`. Returns undefined if there is no wrapper, or if the inner command has no absolute path.
 */
function findCommandStartedByWrapper([program = '', ...rest]: readonly string[]):
  | readonly string[]
  | undefined {
  const [option, text = ''] = rest;
  const isShell = /^(?:\/(?:usr\/)?bin\/)?(?:ba|da)?sh$/.test(program) && option === '-c';
  const words = isShell ? text.trim().split(/[\s;&|<>()]+/) : wrapper.test(program) ? rest : [];
  const first = isShell ? 0 : words.findIndex((word) => word.startsWith('/'));
  return /^\/[\w./@:+-]+$/.test(words[first] ?? '') ? words.slice(first) : undefined;
}

/** Matches the name or path of a script interpreter, such as bash or /usr/bin/python3. */
const interpreter =
  /^(?:\/(?:usr\/)?(?:local\/)?bin\/)?(?:(?:ba|da|k|z)?sh|(?:python|perl|ruby|php|node)[\d.]*)$/;

/** Returns the path of the custom script that a command runs, or undefined if it runs a standard system program. */
export function getPathOfUserScriptRunByCommand([program = '', script = '']: readonly string[]):
  | string
  | undefined {
  if (interpreter.test(program)) return script.startsWith('/') ? script : undefined;
  return program.startsWith('/') && !/^\/(?:usr\/)?s?bin\/[^/]+$/.test(program) ? program : undefined;
}

/**
 * Reads a script file from the copy of a node's files that the user gave to kp2pcm. Returns undefined if the file was
 * not copied.
 */
export type ReadScript = (path: string) => { readonly name: string; readonly text: string } | undefined;

/**
 * Matches a check command that tests whether Keepalived is running. Such a check always succeeds, because Keepalived
 * itself runs the command.
 */
const keepalivedStatusCheck =
  /^(?:\S*\/)?(?:killall|pkill|pidof|pgrep|systemctl)\s(?:[^;&|]*[\s/])?keepalived(?:\.service)?$/;

type Command = Omit<ScriptTouchingKeepalived, 'call' | 'at'> & Pick<NotifyScript, 'argv'>;

/** Finds the scripts of a node that start or stop Keepalived, or test whether it is running. */
export function findScriptsThatStartStopOrTestKeepalived(
  configuration: NodeConfiguration,
  readScript: ReadScript,
): ScriptTouchingKeepalived[] {
  return listCheckAndNotifyCommands(configuration).flatMap(
    ({ argv, ...command }): ScriptTouchingKeepalived[] => {
      const files = listExecutedFiles(argv).flatMap(({ path }) =>
        path.startsWith('/') ? (readScript(path) ?? []) : [],
      );
      const texts = [{ name: undefined, text: extractFirstShellCommand(argv) }, ...files];
      const found = texts.flatMap(({ name, text }) =>
        findKeepalivedStartStopCommands(text).map((call) => ({ name, call })),
      );
      const first = found.find(({ call }) => call.verb === 'start') ?? found[0];
      if (!first && command.check !== undefined && keepalivedStatusCheck.test(argv.join(' ')))
        return [{ ...command, call: { verb: 'ask', fails: false } }];
      // If kp2pcm cannot read a real server's notify_down script, assume that the script might stop Keepalived.
      if (!first) return command.server && files.length === 0 ? [command] : [];
      const { name, call } = first;
      const at = { file: name ?? '', line: call.line, column: 1, endLine: call.line, endColumn: 1 };
      return [{ ...command, call, ...(name !== undefined && { at }) }];
    },
  );
}

/**
 * Joins the words of a command into one string, up to the first `&&`, `;` or vertical bar. The rest never runs as a
 * command, because Keepalived uses no shell and passes those words as arguments.
 */
function extractFirstShellCommand(argv: readonly string[]): string {
  const end = argv.findIndex((word) => /^[;&|]/.test(word));
  return argv.slice(0, end < 0 ? argv.length : end).join(' ');
}

function listCheckAndNotifyCommands(configuration: NodeConfiguration): Command[] {
  const { scripts, trackProcesses, instances, syncGroups, virtualServers } = configuration;
  const instancesAndGroups = [...instances, ...syncGroups];
  const trackedProcessNames = new Set(
    instancesAndGroups.flatMap((owner) => owner.trackProcesses.map(({ name }) => name)),
  );
  const trackedScriptNames = new Set(
    instancesAndGroups.flatMap(({ trackScripts }) => trackScripts.map(({ name }) => name)),
  );
  return [
    ...scripts
      .filter(({ name }) => trackedScriptNames.has(name))
      .map(({ name, argv, directive: from }) => ({ what: `vrrp_script ${name}`, check: name, argv, from })),
    ...trackProcesses
      .filter(({ name, quorum }) => trackedProcessNames.has(name) && quorum > 0)
      .map(({ name, argv: [program = ''], directive: from }) => {
        // Represent a vrrp_track_process as the equivalent command `pidof PROCESS`. One regular expression can then
        // recognise both a script and a vrrp_track_process that test whether Keepalived itself is running.
        return { what: `vrrp_track_process ${name}`, check: name, argv: ['pidof', program], from };
      }),
    ...instancesAndGroups.flatMap(({ name, notifyScripts }) =>
      notifyScripts.map(({ argv, from }) => ({
        what: `${getDirectiveKeyword(from)} of ${name}`,
        argv,
        from,
      })),
    ),
    ...virtualServers.flatMap(listVirtualServerScripts).map(({ argv, from, owner, server }) => ({
      what: `${getDirectiveKeyword(from)} of ${owner.directive.words.map(({ value }) => value).join(' ')}`,
      ...(getDirectiveKeyword(from) === 'notify_down' && { server }),
      argv,
      from,
    })),
  ];
}

/**
 * Returns the notify and quorum scripts of a virtual server. Keepalived still runs them after the migration, unless
 * ldirectord replaces it.
 */
export function listVirtualServerScripts({
  quorumUp,
  quorumDown,
  directive: owner,
  realServers,
}: VirtualServer) {
  return [
    ...[quorumUp, quorumDown].flatMap((script) => (script ? [{ ...script, owner, server: undefined }] : [])),
    ...realServers.flatMap((server) =>
      [server.notifyUp, server.notifyDown].flatMap((script) =>
        script ? [{ ...script, owner: server.directive, server }] : [],
      ),
    ),
  ];
}

function getDirectiveKeyword({ directive }: BoundDirective): string {
  return directive.words[0].value;
}
