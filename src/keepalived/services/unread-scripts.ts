import type { ReadCommandLine, ScriptCommand } from '../scripts/script-run.ts';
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
    commands
      .flatMap(findScriptFile)
      .filter((path) =>
        path.startsWith('/')
          ? !isGiven(path)
          : !files.some(({ name }) => name.endsWith(`/${path.replace(/^\.\//, '')}`)),
      ),
  );
  return [...new Set(paths)];
}

/** The reader lists a script as a command only if it could not follow it. */
function findScriptFile({ words, isRemote }: ScriptCommand): string | [] {
  const [program = '', ...args] = words;
  // The command behind a known wrapper, such as ssh, is listed by itself.
  if (isRemote || findWrappedCommand(words)) return [];
  if (program === '.') return args[0] || [];
  if (classifyInterpreter(program)) {
    // The operand may also be code, as in `python3 -c CODE`, which can contain a password.
    const operand = args.find((word) => !word.startsWith('-')) ?? '';
    return /^[.…]*\/|^[\w./-]+\.(?:sh|py|pl|rb|php|js)$/.test(operand) ? operand : [];
  }
  if (isCallOfScript(words)) return program;
  const [wrapped] = guessWrappedCommand(words, (path) => path.endsWith('.sh')) ?? [];
  return wrapped?.endsWith('.sh') ? wrapped : [];
}
