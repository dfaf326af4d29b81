import type { NodeConfiguration } from '../node-configuration.ts';
import { createScriptReader } from '../scripts/script-reader.ts';
import {
  getProgramName,
  isMessageCommand,
  isWrite,
  type ReadCommandLine,
  type ScriptCommand,
  type ScriptRun,
} from '../scripts/script-run.ts';
import { listCalledScripts } from './script-calls.ts';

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

/** Returns the paths below /var/log that a script of the node passes to a command, other than to write to them. */
export function listLogsThatScriptsRead(
  configuration: NodeConfiguration,
  read: ReadCommandLine,
): Set<string> {
  const runs = new Set(
    listCalledScripts(configuration).flatMap(({ commandLines }) => commandLines.map((argv) => read(argv))),
  );
  return new Set(
    [...runs].flatMap(({ commands }) =>
      commands.flatMap(({ words }) =>
        isMessageCommand(words) || listWrittenFiles(words).length > 0
          ? []
          : words.filter((word) => word.startsWith('/var/log/')),
      ),
    ),
  );
}

/**
 * True for a command that only produces a message, or writes it to a log. It may be dropped with its script. A file is
 * a log only if it has the place and the name of one, the command appends to it, and no script reads it. Any other
 * file may tell another program the state of the node.
 * @param readLogs The result of `listLogsThatScriptsRead`.
 */
export function isLogging(words: readonly string[], readLogs: ReadonlySet<string>): boolean {
  const args = words.slice(1);
  const appends = words[0] === '>>' || args.includes('-a');
  const isLog = (path: string) =>
    /^\/dev\/(?:null|stdout|stderr)$/.test(path) ||
    (appends &&
      /^\/var\/log\/(?:.*\.log|messages|syslog)$/.test(path) &&
      !path.includes('..') &&
      !readLogs.has(path));
  switch (getProgramName(words)) {
    case '>':
    case '>>':
    case 'tee':
      return args.every((word) => word === '-a' || isLog(word));
    // With other arguments, these programs set the clock or the host name.
    case 'date':
      return args.every((word) => /^(?:\+|-[uR]$|-I|--iso-8601|--rfc-)/.test(word));
    case 'hostname':
      return args.every((word) => /^-[fs]$/.test(word));
    default:
      return isMessageCommand(words);
  }
}
