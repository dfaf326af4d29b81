import { createScriptReader } from '../scripts/script-reader.ts';
import { getProgramName, isWrite, type ScriptCommand, type ScriptRun } from '../scripts/script-run.ts';

/** Returns the commands of a script, without those that ssh runs on another host. */
export function listLocalCommands({ commands }: ScriptRun): ScriptCommand[] {
  return commands.filter(({ isRemote }) => !isRemote);
}

/**
 * Returns the first result of `find` for the commands of a command line, such as `sh -c 'A && B'`. Script files are not
 * read.
 */
export function findInCommandLine<T>(
  argv: readonly string[],
  find: (words: readonly string[]) => T | undefined,
): T | undefined {
  const commands = listLocalCommands(createScriptReader(() => undefined)(argv));
  return commands.map(({ words }) => find(words)).find((result) => result !== undefined);
}

/** Returns the files to which a redirection or tee writes. */
export function listWrittenFiles(words: readonly string[]): readonly string[] {
  const writes = isWrite(words) || getProgramName(words) === 'tee';
  return writes ? words.slice(1).filter((word) => !word.startsWith('-')) : [];
}
