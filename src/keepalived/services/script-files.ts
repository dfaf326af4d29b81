import type { VirtualServer } from '../lvs/virtual-server.ts';
import { parseFirstCommand } from '../scripts/parse-shell.ts';
import { classifyInterpreter } from '../scripts/wrapper-programs.ts';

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
const wrapper =
  /^(?:\/(?:usr\/)?bin\/)?(?:timeout|nice|ionice|setsid|nohup|env|stdbuf|chrt|taskset|chronic|systemd-cat|run-(?:this-)?one)$/;

/**
 * Returns the inner command of a wrapper such as `timeout` or `sh -c`. For `timeout 5 /opt/check`, that is
 * `/opt/check`. Returns undefined if there is no wrapper, or if the inner command has no absolute path.
 */
function findCommandStartedByWrapper([program = '', ...rest]: readonly string[]):
  | readonly string[]
  | undefined {
  const [option, text = ''] = rest;
  const isShell = classifyInterpreter(program) === 'shell' && option === '-c';
  const words = isShell ? parseFirstCommand(text) : wrapper.test(program) ? rest : [];
  const first = isShell ? 0 : words.findIndex((word) => word.startsWith('/'));
  return /^\/[\w./@:+-]+$/.test(words[first] ?? '') ? words.slice(first) : undefined;
}

/** Returns the path of the custom script that a command runs, or undefined if it runs a standard system program. */
export function getPathOfUserScriptRunByCommand([program = '', script = '']: readonly string[]):
  | string
  | undefined {
  if (classifyInterpreter(program)) return script.startsWith('/') ? script : undefined;
  return program.startsWith('/') && !/^\/(?:usr\/)?s?bin\/[^/]+$/.test(program) ? program : undefined;
}

/** True for a command that runs a script of the user. An init script does not count, because its meaning is known. */
export function isCallOfScript(words: readonly string[]): boolean {
  const [program = ''] = words;
  return (
    classifyInterpreter(program) !== undefined ||
    /^\.\.?\/|\.sh$/.test(program) ||
    (getPathOfUserScriptRunByCommand(words) !== undefined && !program.includes('/init.d/'))
  );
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
