import type { StorageCommand } from '../node-configuration.ts';
import { getProgramName, type ScriptCommand, unknownText } from '../scripts/script-run.ts';

type Words = readonly string[];

const mountTable = /^\/(?:proc\/(?:self\/)?mount(?:s|info)|etc\/mtab)$/;

/**
 * Classifies a command that only reads or tests something, and returns undefined for any other command. Pacemaker has
 * no equivalent for a condition such as `[ -f /etc/no-nfs ]`, so only these conditions may be dropped with a script:
 * tests of the mount table, of an exit status, and of the paths that a resource manages. A test of the script's
 * arguments does not arrive here, because the reader of the script has decided it.
 */
export function classifyStorageCondition({ words, inputs }: ScriptCommand): StorageCommand[] | undefined {
  const program = getProgramName(words);
  if (!/^(?:test|\[|[ef]?grep|mountpoint|findmnt|<)$/.test(program)) return undefined;
  const args = words.slice(1).filter((word) => word !== ']');
  const isAllowed = /^(?:test|\[)$/.test(program)
    ? isTestOfStorage(args, inputs)
    : readsOnlyMountTable(words, inputs);
  if (!isAllowed) return [{ kind: 'other' }];
  const paths = args.flatMap((word) => (mountTable.test(word) ? [] : (word.match(/\/[^\s$\\|]*/g) ?? [])));
  return paths.map((target) => ({ kind: 'test', target }));
}

/** Matches `[ $? -ne 0 ]`. The exit status is known only at run time. */
const testOfExitStatus = new RegExp(`^${unknownText} (?:-eq|-ne|-gt|==?|!=) 0$`);

function isTestOfStorage(args: Words, inputs: readonly Words[]): boolean {
  if (inputs.length > 0)
    return (
      !args.some((word) => /^-[ao]$/.test(word)) &&
      inputs.every((input) => readsOnlyMountTable(input, inputs))
    );
  const text = args.join(' ');
  // The reader records `[[ -d PATH ]]` without its operator.
  return testOfExitStatus.test(text) || /^(?:! )?(?:-[bde] )?\/\S*$/.test(text);
}

/** True if a command takes all of its input from the mount table, itself or through the commands in `inputs`. */
function readsOnlyMountTable(words: Words, inputs: readonly Words[]): boolean {
  if (words.some((word) => word.includes(unknownText))) return false;
  const program = getProgramName(words);
  const args = words.slice(1);
  if (program === 'mount') return args.every((word) => word === '-l');
  if (program === '<') return args.every((word) => mountTable.test(word));
  if (!/^[ef]?grep$/.test(program)) return /^(?:mountpoint|findmnt)$/.test(program);
  // An option that is not listed here stays among the operands, so that one of them is no mount table.
  const [pattern = '-', ...files] = args.filter((word) => !/^(?:-[EFcioqsvwx]+|--quiet)$/.test(word));
  if (pattern.startsWith('-')) return false;
  if (files.length > 0) return files.every((file) => mountTable.test(file));
  const sources = inputs.filter((input) => !/^[ef]?grep$/.test(getProgramName(input)));
  return sources.length > 0 && sources.every((source) => readsOnlyMountTable(source, []));
}
