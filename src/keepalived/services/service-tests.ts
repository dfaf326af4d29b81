// Scripts seldom use only the exit status of a test. They count the lines of ps, or search the output of systemctl. This
// file works out what such a pipeline prints while the service runs, and while it is stopped.
import { getFileName } from '../../../grammar/reader/paths.ts';
import { type AssumedResult, getProgramName } from '../scripts/script-run.ts';
import { combineAlternatives, formatOpenCount } from '../scripts/shell-values.ts';
import { recogniseServiceOrPingCheck } from './service-idioms.ts';

type Words = readonly string[];

/** A command or a pipeline whose result depends only on whether one service runs. */
export interface ServiceTest {
  readonly unit: string;
  /** The name of the process, if the test names no unit. */
  readonly process: string | undefined;
  readonly whileRunning: AssumedResult;
  readonly whileStopped: AssumedResult;
}

interface Output {
  readonly lines: readonly string[];
  readonly succeeds: boolean;
}

/** The first command of a pipeline, with what it prints if the service has this many processes. */
interface Source {
  readonly argv: Words;
  listOutputs(processCount: number): readonly Output[];
}

/** A script that needs a certain number of processes gives different results for these numbers. The last has no limit. */
const processCounts = [1, 2, 3];

/** Recognises a test such as `pidof nginx`, or `ps -C nginx --no-header | wc -l`. */
export function recogniseServiceTest([first = [], ...filters]: readonly Words[]): ServiceTest | undefined {
  const source = recogniseProcessList(first, filters) ?? recogniseQuery(first);
  const idiom = source && recogniseServiceOrPingCheck(source);
  if (!source || idiom?.kind !== 'service') return undefined;
  const predict = (counts: readonly number[]): AssumedResult | undefined => {
    const outputs = counts
      .flatMap((count) => source.listOutputs(count))
      .map((start) =>
        filters.reduce<Output | undefined>((fed, words) => fed && applyFilter(words, fed), start),
      );
    if (!outputs.every((output) => output !== undefined)) return undefined;
    const texts = [...new Set(outputs.map(({ lines }) => lines.map((line) => `${line}\n`).join('')))];
    const isCount = texts.length === processCounts.length && texts.every((text) => /^\d+\n$/.test(text));
    return {
      succeeds: combineAlternatives(outputs.map(({ succeeds }) => succeeds)),
      texts: isCount ? texts.with(-1, `${formatOpenCount(Number(texts.at(-1)))}\n`) : texts,
    };
  };
  const [whileRunning, whileStopped] = [predict(processCounts), predict([0])];
  // A search that finds nothing in either case, such as `grep defunct`, is about more than whether the service runs.
  const isQuiet = parseSearch(filters.at(-1) ?? [])?.isQuiet ?? filters.length === 0;
  const findsNothing = (result: AssumedResult | undefined): boolean | undefined =>
    isQuiet ? result?.succeeds === false : result?.texts.every((text) => text === '' || text === '0\n');
  if (findsNothing(whileRunning) && findsNothing(whileStopped)) return undefined;
  const process = idiom.isGuess ? getFileName(source.argv.at(-1) ?? '') : undefined;
  return whileRunning && whileStopped && { unit: idiom.unit, process, whileRunning, whileStopped };
}

const repeat = (count: number, line: string): string[] => Array.from({ length: count }, () => line);

/** Recognises pidof, pgrep, systemctl and the other commands that ask about one service. */
function recogniseQuery(words: Words): Source | undefined {
  const program = getProgramName(words);
  // These options of pgrep select other processes of the same program, or print more about them.
  const argv = program === 'pgrep' ? words.filter((word) => !/^-[aflnox]+$/.test(word)) : words;
  const idiom = recogniseServiceOrPingCheck({ argv });
  if (idiom?.kind !== 'service') return undefined;
  const hasOption = (pattern: RegExp): boolean => words.some((word) => pattern.test(word));
  const listTexts = (count: number): (readonly string[])[] => {
    if (hasOption(/^-[a-z]*q|^--quiet$/) || /kill/.test(program)) return [[]];
    if (program === 'pgrep') return [hasOption(/^-[a-z]*c/) ? [`${count}`] : repeat(count, '1234')];
    if (program === 'pidof') return [count > 0 ? [repeat(count, '1234').join(' ')] : []];
    if (words.includes('is-active')) return count > 0 ? [['active']] : [['inactive'], ['failed']];
    const states = count > 0 ? ['active (running)'] : ['inactive (dead)', 'failed (Result: exit-code)'];
    return states.map((state) => [`${idiom.unit}.service`, 'Loaded: loaded', `Active: ${state}`]);
  };
  return { argv, listOutputs: (count) => listTexts(count).map((lines) => ({ lines, succeeds: count > 0 })) };
}

/** Recognises `ps -C NAME`, and a list of all processes or sockets in which grep looks for a name. */
function recogniseProcessList(words: Words, filters: readonly Words[]): Source | undefined {
  const [program, options] = [getProgramName(words), words.slice(1).join(' ')];
  const selected = program === 'ps' ? /(?:^| )-f?C ?(\S+)/.exec(options)?.[1] : undefined;
  const isListOfAll =
    program === 'ps'
      ? /^(?:-?[aefuwxAl]+(?: |$))+$/.test(options) && /[exA]/.test(options)
      : /^(?:ss|netstat)$/.test(program) && /^(?:-[alnptu]+(?: |$))+$/.test(options) && options.includes('p');
  const searched = filters.map(parseSearch).find((search) => search && !search.isInverted)?.text;
  const name = selected ?? (isListOfAll ? /^[\w./+@-]+/.exec(searched ?? '')?.[0] : undefined);
  if (name === undefined) return undefined;
  const hasHeading = !/--no-head|(?:^| )h(?: |$)|o ?\w+=(?: |$)/.test(options);
  // With its arguments in the list, `grep nginx` finds itself.
  const showsArguments = selected === undefined && program === 'ps' && /[fux]/.test(options);
  const others = [
    ...(hasHeading ? ['UID PID CMD'] : []),
    ...(showsArguments ? filters.map((filter) => `root 4321 ${filter.join(' ')}`) : []),
  ];
  const line = `root 1234 LISTEN ${name}: master process /usr/sbin/${getFileName(name)}`;
  return {
    argv: ['pidof', name],
    listOutputs: (count) => [
      { lines: [...others, ...repeat(count, line)], succeeds: count > 0 || selected === undefined },
    ],
  };
}

/** Parses a call of grep whose pattern is plain text, apart from anchors and the brackets of `[n]ginx`. */
function parseSearch(words: Words) {
  const options = words.slice(1).filter((word) => word.startsWith('-'));
  const [pattern, ...files] = words.slice(1).filter((word) => !word.startsWith('-'));
  if (!/^[ef]?grep$/.test(getProgramName(words)) || pattern === undefined || files.length > 0)
    return undefined;
  if (!options.every((option) => /^(?:-[EFciqsvwx]+|--quiet|--color=\w+)$/.test(option))) return undefined;
  const has = (letter: string): boolean => options.some((word) => /^-\w/.test(word) && word.includes(letter));
  const isInverted = has('v');
  const plain = pattern.replace(/\[(\w)\]/g, '$1').replace(/^\^|\$$|\\[b<>]/g, '');
  if (!/^[\w./:@ ()-]{1,200}$/.test(plain) || (/[()]/.test(plain) && (has('E') || words[0] === 'egrep')))
    return undefined;
  const isWord = has('w') || /\\[b<]/.test(pattern);
  const start = has('x') || pattern.startsWith('^') ? '^' : isWord ? '\\b' : '';
  const end = has('x') || pattern.endsWith('$') ? '$' : has('w') ? '\\b' : '';
  return {
    text: plain,
    expression: new RegExp(start + plain.replace(/[().]/g, '\\$&') + end, has('i') ? 'i' : ''),
    isInverted,
    counts: has('c'),
    isQuiet: has('q') || options.includes('--quiet'),
  };
}

/** Returns what a later command of a pipeline prints, or undefined if that is not known. */
function applyFilter(words: Words, { lines }: Output): Output | undefined {
  const search = parseSearch(words);
  if (search) {
    const found = lines.filter((line) => search.expression.test(line) !== search.isInverted);
    const printed = search.counts ? [`${found.length}`] : found;
    return { lines: search.isQuiet ? [] : printed, succeeds: found.length > 0 };
  }
  const command = [getProgramName(words), ...words.slice(1)].join(' ');
  const field = /^[gm]?awk \{ ?print \$([1-9]);? ?\}$/.exec(command)?.[1];
  if (field !== undefined)
    return { lines: lines.map((line) => line.split(' ')[Number(field) - 1] ?? ''), succeeds: true };
  if (command === 'wc -l') return { lines: [`${lines.length}`], succeeds: true };
  if (command === 'wc -w')
    return { lines: [`${lines.join(' ').match(/\S+/g)?.length ?? 0}`], succeeds: true };
  return /^head -(?:n ?)?1$/.test(command) ? { lines: lines.slice(0, 1), succeeds: true } : undefined;
}
