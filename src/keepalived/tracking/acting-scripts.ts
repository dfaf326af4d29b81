import type { VirtualServer } from '../lvs/settle-virtual-server.ts';
import type { ActingScript, NodeConfiguration, NotifyScript } from '../node-configuration.ts';
import type { BoundDirective } from '../words/bound-directive.ts';
import { keepalivedCallsIn } from './keepalived-calls.ts';
import { startedFiles } from './started-files.ts';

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
