import { getFileName } from '../../../grammar/reader/paths.ts';
import type { NodeConfiguration } from '../node-configuration.ts';
import {
  getProgramName,
  isMessageCommand,
  type ReadCommandLine,
  unknownText,
} from '../scripts/script-run.ts';
import { listWrittenFiles } from './local-commands.ts';
import { listCalledScripts } from './script-calls.ts';
import { isCallOfScript } from './script-files.ts';

/** What the check and notify scripts of a node may read. */
export interface ScriptReads {
  /** The paths in their commands, and the last component of each path. A script may use that name after a `cd`. */
  readonly names: ReadonlySet<string>;
  /** True if a script may read a file that it does not name, or if kp2pcm cannot see all of its commands. */
  readonly mayReadAnyFile: boolean;
}

/**
 * Finds out what the scripts of a node may read. Messages and writes do not count.
 * @param readsNoFile Recognises further commands that do not count.
 */
export function findWhatScriptsRead(
  configuration: NodeConfiguration,
  read: ReadCommandLine,
  readsNoFile: (words: readonly string[]) => boolean = () => false,
): ScriptReads {
  const runs = [
    ...new Set(
      listCalledScripts(configuration).flatMap(({ commandLines }) => commandLines.map((argv) => read(argv))),
    ),
  ];
  const commands = runs
    .flatMap((run) => run.commands.map(({ words }) => words))
    .filter(
      (words) => !isMessageCommand(words) && !readsNoFile(words) && listWrittenFiles(words).length === 0,
    );
  const paths = commands.flat().flatMap(splitIntoPaths);
  return {
    names: new Set(paths.flatMap((path) => [path.replace(/\/$/, ''), getFileName(path)])),
    mayReadAnyFile: runs.some(({ doubts }) => doubts.length > 0) || commands.some(mayReadUnnamedFile),
  };
}

/** Splits a word into the paths that it may contain. The word may be code for another program, such as awk. */
const splitIntoPaths = (word: string): string[] => word.match(/[\w.@+/-]+/g) ?? [];

/** A script is listed as a command only if kp2pcm could not follow it, so it may read any file. */
function mayReadUnnamedFile(words: readonly string[]): boolean {
  const [program = '', ...args] = words;
  const takesNoFile =
    /^(?:sleep|kill|<<)$/.test(getProgramName(words)) ||
    (program === 'test' &&
      args.length <= 3 &&
      args.some((word) => /^(?:!?=|==|-[nz]|-eq|-ne|-[lg][te])$/.test(word)));
  return (
    isCallOfScript(words) || (!takesNoFile && args.some((word) => word === '.' || word.includes(unknownText)))
  );
}

/** True if a script may read a file below /var/log, by its name or through one of its directories. */
function mayReadLog(path: string, { names, mayReadAnyFile }: ScriptReads): boolean {
  if (mayReadAnyFile || names.has(getFileName(splitIntoPaths(path).at(-1) ?? ''))) return true;
  for (let end = '/var/log'.length; end >= 0; end = path.indexOf('/', end + 1))
    if (names.has(path.slice(0, end))) return true;
  return false;
}

/**
 * True for a command that only produces a message, or writes it to a log. It may be dropped with its script. A file is
 * a log only if it has the place and the name of one, the command appends to it, and no script may read it. Any other
 * file may tell another program the state of the node.
 */
export function isLogging(words: readonly string[], reads: ScriptReads): boolean {
  const args = words.slice(1);
  const appends = words[0] === '>>' || args.includes('-a');
  const isLog = (path: string) =>
    /^\/dev\/(?:null|stdout|stderr)$/.test(path) ||
    (appends &&
      /^\/var\/log\/(?:.*\.log|messages|syslog)$/.test(path) &&
      !path.includes('..') &&
      !mayReadLog(path, reads));
  switch (getProgramName(words)) {
    case '>':
    case '>>':
    case 'tee':
      return args.every((word) => word === '-a' || isLog(word));
    // With other arguments, date sets the clock.
    case 'date':
      return args.every((word) => /^(?:\+|-[uR]$|-I|--iso-8601|--rfc-)/.test(word));
    // `hostname -f` and `printf %d` can fail, so a script can use them as conditions.
    case 'hostname':
      return args.every((word) => word === '-s');
    case 'printf':
      return !(args[0] ?? '').replace(/%(?:%|-?\d{0,3}s)/g, '').includes('%');
    case 'logger':
      return (
        // Other options read a file, or send the message to another host.
        args.every(
          (word) =>
            !word.startsWith('-') || /^(?:-[is]*(?:[pt].*)?|--(?:tag|priority)(?:=.*)?|--)$/s.test(word),
        ) && !['journalctl', '/var/log/syslog', '/var/log/messages'].some((name) => reads.names.has(name))
      );
    default:
      return isMessageCommand(words);
  }
}
