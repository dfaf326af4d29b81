import type { StorageCommand } from '../node-configuration.ts';
import { getProgramName, type ScriptCommand, unknownText } from '../scripts/script-run.ts';

type Words = readonly string[];

const mountTable = /^\/(?:proc\/(?:self\/)?mount(?:s|info)|etc\/mtab)$/;

/** The conditions that ask whether one path exists or is mounted. Each pattern captures that path. */
const questionsAboutPath: readonly RegExp[] = [
  /^test (?:! )?-[bde] (\/[\w./@:+-]*)$/,
  /^(?:mountpoint|findmnt)(?: -[nqr]+)? (\/[\w./@:+-]*)$/,
];

/** Matches a test of whether a command has printed something, or has counted something. */
const testOfOutput = new RegExp(`^test (?:(?:-[nz] )?${unknownText}|${unknownText} -(?:eq|ne|gt) 0)$`);

/**
 * Classifies a condition that a replaced notify script may have, and returns undefined for any other command. The
 * script may ask whether a path exists or is mounted, and the caller requires that a resource manages this path. A test
 * of the script's arguments or of `$?` does not arrive here, because the reader of the script follows each result.
 */
export function classifyStorageCondition({ words, inputs }: ScriptCommand): StorageCommand[] | undefined {
  if (printsMountTable(words)) return [];
  const target = findPathInQuestion(words, inputs);
  if (target !== undefined) return [{ kind: 'test', target }];
  // The commands that have printed the output are classified on their own.
  const questions = inputs.filter((input) => !printsMountTable(input));
  const tables = inputs.filter(printsMountTable);
  const testsAnswer =
    testOfOutput.test(formatCondition(words)) &&
    questions.length > 0 &&
    questions.every((input) => findPathInQuestion(input, tables) !== undefined);
  return testsAnswer ? [] : undefined;
}

function formatCondition(words: Words): string {
  return [getProgramName(words), ...words.slice(1)].join(' ').replace(/^(?:test|\[) (.*) \]$/, 'test $1');
}

/** Without arguments, mount only lists the mounts. */
function printsMountTable(words: Words): boolean {
  return words[0] === '<' ? mountTable.test(words[1] ?? '') : /^mount(?: -l)?$/.test(formatCondition(words));
}

function findPathInQuestion(words: Words, inputs: readonly Words[]): string | undefined {
  if (!/^[ef]?grep$/.test(getProgramName(words)))
    return questionsAboutPath.flatMap((question) => question.exec(formatCondition(words))?.[1] ?? [])[0];
  const [pattern = '', ...files] = words.slice(1).filter((word) => !/^(?:-[EFcqsw]+|--quiet)$/.test(word));
  const searchesMountTable =
    files.length > 0
      ? files.every((file) => mountTable.test(file))
      : inputs.length > 0 && inputs.every(printsMountTable);
  return searchesMountTable ? /^(?:\^| |on )?(\/[\w./@:+-]*) ?$/.exec(pattern)?.[1] : undefined;
}
