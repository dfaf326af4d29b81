import { createScriptReader } from '../scripts/script-reader.ts';
import {
  getProgramName,
  isMessageCommand,
  type ScriptCommand,
  type ScriptRun,
} from '../scripts/script-run.ts';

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

const isLogFile = (path: string): boolean =>
  /^\/var\/log\/|^\/dev\/(?:null|stdout|stderr)$/.test(path) && !path.includes('..');

/** True for a command that only produces a message, or writes it to a log. It may be dropped with its script. */
export function isLogging(words: readonly string[]): boolean {
  const args = words.slice(1);
  switch (getProgramName(words)) {
    case '>':
      return args.every(isLogFile);
    case 'tee':
      return args.every((word) => word === '-a' || isLogFile(word));
    // With other arguments, these programs set the clock or the host name.
    case 'date':
      return args.every((word) => /^(?:\+|-[uR]$|-I|--iso-8601|--rfc-)/.test(word));
    case 'hostname':
      return args.every((word) => /^-[fs]$/.test(word));
    default:
      return isMessageCommand(words);
  }
}
