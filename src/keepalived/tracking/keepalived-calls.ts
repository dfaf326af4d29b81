import type { VirtualServer } from '../lvs/virtual-server.ts';
import type { ActingScript, KeepalivedCall, NodeConfiguration, NotifyScript } from '../node-configuration.ts';
import type { BoundDirective } from '../words/bound-directive.ts';

// node_scan_for_keepalived_calls in templates/scripts/try-scripts.sh has the same expressions, for the files on the nodes. One test asks both.

/** They leave the commands of a line; \x27 is a single quote. */
const rewritings = [
  [/\s+/g, ' '],
  [/(^| )#.*/g, ''],
  // Quotes round one word, and round what another shell runs.
  [/"(\$\([^"]*\)|[^" ]*)"/g, '$1'],
  [/(-c|ssh [^"\x27;&|]*) ?(["\x27])([^"\x27]*)\2/g, ';$3;'],
  // What is only said.
  [/"[^"]*"|\x27[^\x27]*\x27/g, ''],
  [/\b(echo|printf|logger) [^;&|]*/g, ''],
  [/(service |init\.d\/)keepalived (\w+)/g, 'systemctl $2 keepalived'],
  // Signals that end nothing.
  [/\bp?kill(all)? ([^;&|]* )?-(-signal |s ?)?(0|1|10|12|(SIG)?(HUP|USR1|USR2))( [^;&|]*|$)/g, ''],
] as const;

const calls = {
  start:
    /systemctl ([^;&|]* )?((reload-or-)?(re)?start|enable --now) ([^;&|]*[ /])?keepalived(\.service)?($|[ ;&|)`])/,
  stop: /(systemctl ([^;&|]* )?(stop|kill|disable --now)|p?kill(all)?) ([^;&|]*[ /])?keepalived(\.service)?($|[ ;&|)`])|\bkill [^;&|]*(\$\(|`)[^)`]*keepalived|keepalived.*xargs ([^;&]* )?kill/,
} as const;

/** Before the branch of the script ends. */
const thenFails = /^(?:(?!\b(?:fi|else|elif|esac|done|exit 0)\b|;;).)*?\bexit [1-9]/s;

/** The commands of a shell script that start or stop Keepalived, as far as they can be told without running it. */
export function keepalivedCallsIn(script: string): KeepalivedCall[] {
  // Most scripts have nothing of the kind.
  if (!script.includes('keepalived')) return [];
  const lines = script
    .split('\n')
    .map((line) => rewritings.reduce((text, [from, to]) => text.replace(from, to), line));
  return lines.flatMap((line, index) => {
    const verb = (['start', 'stop'] as const).find((called) => calls[called].test(line));
    if (!verb) return [];
    const after = [line.replace(calls[verb], ''), ...lines.slice(index + 1)].join('\n');
    return [{ verb, line: index + 1, fails: thenFails.test(after) }];
  });
}

/** A file that a command needs: a program is run, the script of an interpreter is only read. */
interface StartedFile {
  readonly path: string;
  readonly access: 'run' | 'read';
}

/** The files that a command starts, the innermost first; without a directory one is searched in the PATH. */
export function startedFiles(argv: readonly string[]): StartedFile[] {
  const [program = ''] = argv;
  const inner = startedBy(argv);
  const script = scriptFileOf(argv);
  return [
    ...(inner ? startedFiles(inner) : []),
    ...(program === '' ? [] : [{ path: program, access: 'run' } as const]),
    ...(script === undefined || script === program ? [] : [{ path: script, access: 'read' } as const]),
  ];
}

/** Programs that do nothing but start another one, as the same user. */
const wrapper = /^(?:\/(?:usr\/)?bin\/)?(?:timeout|nice|ionice|setsid|nohup|env|stdbuf|chrt)$/;

/** What a wrapper starts, or a shell first, if the path is absolute. */
function startedBy([program = '', ...rest]: readonly string[]): readonly string[] | undefined {
  const [option, text = ''] = rest;
  const isShell = /^(?:\/(?:usr\/)?bin\/)?(?:ba|da)?sh$/.test(program) && option === '-c';
  const words = isShell ? text.trim().split(/[\s;&|<>()]+/) : wrapper.test(program) ? rest : [];
  const first = isShell ? 0 : words.findIndex((word) => word.startsWith('/'));
  return /^\/[\w./@:+-]+$/.test(words[first] ?? '') ? words.slice(first) : undefined;
}

/** Programs that run a script: its file defines what they do. */
const interpreter =
  /^(?:\/(?:usr\/)?(?:local\/)?bin\/)?(?:(?:ba|da|k|z)?sh|(?:python|perl|ruby|php|node)[\d.]*)$/;

/** The file of a script that a command runs, with unknown effects; undefined for the system's programs. */
export function scriptFileOf([program = '', script = '']: readonly string[]): string | undefined {
  if (interpreter.test(program)) return script.startsWith('/') ? script : undefined;
  return program.startsWith('/') && !/^\/(?:usr\/)?s?bin\/[^/]+$/.test(program) ? program : undefined;
}

/** The text of a script on its node; undefined where the copy of the node's files does not have it. */
export type ReadScript = (path: string) => { readonly name: string; readonly text: string } | undefined;

/** A check of Keepalived itself, which succeeds as long as there is anybody to run it. */
const asks = /^(?:\S*\/)?(?:killall|pkill|pidof|pgrep|systemctl)\s(?:[^;&|]*[\s/])?keepalived(?:\.service)?$/;

type Command = Omit<ActingScript, 'call' | 'at'> & Pick<NotifyScript, 'argv'>;

/** What the scripts of a node do to Keepalived; of a notify_down also that nobody knows. */
export function actingScripts(configuration: NodeConfiguration, read: ReadScript): ActingScript[] {
  return commandsOf(configuration).flatMap(({ argv, ...command }): ActingScript[] => {
    const files = startedFiles(argv).flatMap(({ path }) => (path.startsWith('/') ? (read(path) ?? []) : []));
    const texts = [{ name: undefined, text: inlineText(argv) }, ...files];
    const found = texts.flatMap(({ name, text }) => keepalivedCallsIn(text).map((call) => ({ name, call })));
    const first = found.find(({ call }) => call.verb === 'start') ?? found[0];
    if (!first && command.check !== undefined && asks.test(argv.join(' ')))
      return [{ ...command, call: { verb: 'ask', fails: false } }];
    if (!first) return command.server && files.length === 0 ? [command] : [];
    const { name, call } = first;
    const at = { file: name ?? '', line: call.line, column: 1, endLine: call.line, endColumn: 1 };
    return [{ ...command, call, ...(name !== undefined && { at }) }];
  });
}

/** What a shell is given; without one, `&&` and what follows are arguments. */
function inlineText(argv: readonly string[]): string {
  const end = argv.findIndex((word) => /^[;&|]/.test(word));
  return argv.slice(0, end < 0 ? argv.length : end).join(' ');
}

function commandsOf(configuration: NodeConfiguration): Command[] {
  const { scripts, trackProcesses, instances, syncGroups, virtualServers } = configuration;
  const owners = [...instances, ...syncGroups];
  const watched = new Set(owners.flatMap((owner) => owner.trackProcesses.map(({ name }) => name)));
  const tracked = new Set(owners.flatMap(({ trackScripts }) => trackScripts.map(({ name }) => name)));
  return [
    ...scripts
      .filter(({ name }) => tracked.has(name))
      .map(({ name, argv, directive: from }) => ({ what: `vrrp_script ${name}`, check: name, argv, from })),
    ...trackProcesses
      .filter(({ name, quorum }) => watched.has(name) && quorum > 0)
      .map(({ name, argv: [program = ''], directive: from }) => {
        // The same as a script that looks for the process.
        return { what: `vrrp_track_process ${name}`, check: name, argv: ['pidof', program], from };
      }),
    ...owners.flatMap(({ name, notifyScripts }) =>
      notifyScripts.map(({ argv, from }) => ({ what: `${keywordOf(from)} of ${name}`, argv, from })),
    ),
    ...virtualServers.flatMap(serverScripts).map(({ argv, from, owner, server }) => ({
      what: `${keywordOf(from)} of ${owner.directive.words.map(({ value }) => value).join(' ')}`,
      ...(keywordOf(from) === 'notify_down' && { server }),
      argv,
      from,
    })),
  ];
}

/** What the checkers run when servers come and go, and after the migration too. */
export function serverScripts({ quorumUp, quorumDown, directive: owner, realServers }: VirtualServer) {
  return [
    ...[quorumUp, quorumDown].flatMap((script) => (script ? [{ ...script, owner, server: undefined }] : [])),
    ...realServers.flatMap((server) =>
      [server.notifyUp, server.notifyDown].flatMap((script) =>
        script ? [{ ...script, owner: server.directive, server }] : [],
      ),
    ),
  ];
}

function keywordOf({ directive }: BoundDirective): string {
  return directive.words[0].value;
}
