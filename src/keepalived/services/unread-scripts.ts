import { type ReadCommandLine, type ScriptCommand, unknownText } from '../scripts/script-run.ts';
import { classifyInterpreter, findWrappedCommand, guessWrappedCommand } from '../scripts/wrapper-programs.ts';
import type { CalledScript } from './script-calls.ts';
import { isCallOfScript } from './script-files.ts';

/**
 * Lists the files that the scripts of a node run or source, and of which kp2pcm has no copy.
 * @param isGiven Says whether the file with this path on the node was given, or is known to be no script.
 */
export function findUnreadScripts(
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
  isGiven: (path: string) => boolean,
): string[] {
  const runs = new Set(scripts.flatMap(({ commandLines }) => commandLines.map((argv) => read(argv))));
  const paths = [...runs].flatMap(({ commands, files }) =>
    commands.flatMap((command) => {
      const path = findScriptFile(command);
      if (path === undefined) return [];
      const { at } = command;
      if (path.includes(unknownText))
        return `a file that ${at ? `${at.file}:${at.line}` : 'keepalived.conf'} names at run time`;
      const isRead = path.startsWith('/')
        ? isGiven(path)
        : files.some(({ name }) => name.endsWith(`/${path.replace(/^\.\//, '')}`));
      return isRead ? [] : path;
    }),
  );
  return [...new Set(paths)];
}

/** Matches compiled programs that are often installed outside the directories of the system. */
const compiledProgram =
  /\/s?bin\/(?:pg_isready|pg_ctl|pg_controldata|pg_rewind|pg_basebackup|psql|repmgr|(?:redis|valkey)-(?:cli|server)|mysql|mysqladmin|nginx|haproxy|curl|kubectl)$/;

/** In the directories of the system, only the name tells a script of the user from a program of a package. */
const typicalScriptName = /^\/(?:usr\/)?s?bin\/(?:(?:check|chk|notify)[_-].*|.*(?:check|\.py|\.pl))$/;

/** The reader lists a script as a command only if it could not follow it. */
function findScriptFile({ words, isRemote }: ScriptCommand): string | undefined {
  const [program = '', ...args] = words;
  // The command behind a known wrapper, such as ssh, is listed by itself.
  if (isRemote || findWrappedCommand(words) || compiledProgram.test(program)) return undefined;
  if (program === '.') return args[0] || undefined;
  if (classifyInterpreter(program)) {
    // The operand may also be code, as in `python3 -c CODE`, which can contain a password.
    const operand = args.find((word) => !word.startsWith('-')) ?? '';
    return /^[.…]*\/|^[\w./-]+\.(?:sh|py|pl|rb|php|js)$/.test(operand) ? operand : undefined;
  }
  if (isCallOfScript(words) || typicalScriptName.test(program)) return program;
  const [wrapped] = guessWrappedCommand(words, (path) => path.endsWith('.sh')) ?? [];
  return wrapped?.endsWith('.sh') ? wrapped : undefined;
}
