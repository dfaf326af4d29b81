import type { StorageCommand } from '../node-configuration.ts';
import { getProgramName, type ScriptCommand, unknownText } from '../scripts/script-run.ts';
import { unknownWords } from '../scripts/shell-values.ts';

type Words = readonly string[];

const mountTable = /^\/(?:proc\/(?:self\/)?mount(?:s|info)|etc\/mtab)$/;

/** A condition that asks whether one path exists or is mounted. `mount` is true of the device of a mount too. */
export interface TestOfPath {
  readonly target: string;
  readonly asks: 'existence' | 'block device' | 'directory' | 'mount' | 'mount point';
  readonly isNegated: boolean;
}

/** Each pattern captures a `!` and the path. */
const testsOfPath: readonly (readonly [TestOfPath['asks'], RegExp])[] = [
  ['existence', /^test (! )?-e (\/[\w./@:+-]*)$/],
  ['block device', /^test (! )?-b (\/[\w./@:+-]*)$/],
  ['directory', /^test (! )?-d (\/[\w./@:+-]*)$/],
  ['mount point', /^mountpoint(?: -[nqr]+)? ()(\/[\w./@:+-]*)$/],
  ['mount', /^findmnt(?: -[nqr]+)? ()(\/[\w./@:+-]*)$/],
];

/** Matches a test of whether a command has printed something, or has counted something. */
const testOfOutput = new RegExp(`^test (?:(?:-[nz] )?${unknownText}|${unknownText} -(?:eq|ne|gt) 0)$`);

/**
 * Classifies a condition that a replaced notify script may have, and returns undefined for any other command. The
 * script may ask whether a path exists or is mounted, and the caller requires that a resource manages this path. A test
 * of the script's arguments or of `$?` does not arrive here, because the reader of the script follows each result.
 */
export function classifyStorageCondition({
  words,
  inputs,
}: Pick<ScriptCommand, 'words' | 'inputs'>): StorageCommand[] | undefined {
  if (printsMountTable(words)) return [];
  const question = parseTestOfPath(words, inputs);
  if (question)
    return [{ kind: 'test', target: question.target, asksForMount: question.asks.startsWith('mount') }];
  // The commands that have printed the output are classified on their own.
  const questions = inputs.filter((input) => !printsMountTable(input));
  const tables = inputs.filter(printsMountTable);
  const testsAnswer =
    testOfOutput.test(formatCondition(words)) &&
    questions.length > 0 &&
    questions.every((input) => parseTestOfPath(input, tables) !== undefined);
  return testsAnswer ? [] : undefined;
}

/**
 * Returns the result of a test such as `[ "$(grep -c PATH /proc/mounts)" -gt 0 ]`, given the result of the question in
 * it. Returns undefined if the output does not show that result, as with `grep -q` or a lack of quotes.
 */
export function evaluateTestOfOutput(
  words: Words,
  inputs: readonly Words[],
  getAnswer: (question: Words) => boolean | undefined,
): boolean | undefined {
  const [question, ...others] = inputs.filter((input) => !printsMountTable(input));
  if (!question || others.length > 0) return undefined;
  const hasOption = (option: RegExp): boolean => question.some((word) => option.test(word));
  const condition = formatCondition(words);
  const isCount = condition.endsWith(' 0');
  const showsAnswer =
    (isCount || !condition.includes(unknownWords)) &&
    getProgramName(question) !== 'mountpoint' &&
    !hasOption(/^-\w*q|^--quiet$/) &&
    hasOption(/^-\w*c/) === isCount;
  const answer = showsAnswer ? getAnswer(question) : undefined;
  return answer === undefined ? undefined : answer !== / -z | -eq 0$/.test(condition);
}

function formatCondition(words: Words): string {
  return [getProgramName(words), ...words.slice(1)].join(' ').replace(/^(?:test|\[) (.*) \]$/, 'test $1');
}

/** Without arguments, mount only lists the mounts. */
function printsMountTable(words: Words): boolean {
  return words[0] === '<' ? mountTable.test(words[1] ?? '') : /^mount(?: -l)?$/.test(formatCondition(words));
}

export function parseTestOfPath(words: Words, inputs: readonly Words[]): TestOfPath | undefined {
  if (!/^[ef]?grep$/.test(getProgramName(words)))
    return testsOfPath.flatMap(([asks, pattern]) => {
      const [, negation, target] = pattern.exec(formatCondition(words)) ?? [];
      return target === undefined ? [] : { target, asks, isNegated: Boolean(negation) };
    })[0];
  const [pattern = '', ...files] = words.slice(1).filter((word) => !/^(?:-[EFcqsw]+|--quiet)$/.test(word));
  const searchesMountTable =
    files.length > 0
      ? files.every((file) => mountTable.test(file))
      : inputs.length > 0 && inputs.every(printsMountTable);
  const [, target] = /^(?:\^| |on )?(\/[\w./@:+-]*) ?$/.exec(pattern) ?? [];
  return searchesMountTable && target !== undefined ? { target, asks: 'mount', isNegated: false } : undefined;
}
