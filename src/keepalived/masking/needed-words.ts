import type { ReadInput } from '../node-input.ts';
import { createArgumentHider } from '../shown-arguments.ts';
import type { Masker, Secret } from './mask-files.ts';

/** Translates the input, and returns a text that is equal for two inputs only if they give the same plan. */
export type DescribeResult = (input: ReadInput) => string;

/** Each needed word takes several translations to find. After this many, the search no longer tells words apart. */
const maxSearchedWords = 20;

export function replaceTexts(input: ReadInput, texts: ReadonlyMap<string, string>): ReadInput {
  const read: ReadInput['files']['read'] = (path) => {
    const content = input.files.read(path);
    return content.kind === 'text' ? { ...content, text: texts.get(path) ?? content.text } : content;
  };
  return { ...input, files: { ...input.files, read } };
}

/** Returns the candidates that the plan needs. With all the others masked at once, the plan is still the same. */
export function findNeededWords(
  input: ReadInput,
  { mask }: Pick<Masker, 'mask'>,
  candidates: readonly Secret[],
  describeResult: DescribeResult,
): Secret[] {
  if (candidates.length === 0) return [];
  const describe = (masked: readonly Secret[]): string => describeResult(replaceTexts(input, mask(masked)));
  const expected = describe([]);
  let [masked, needed]: [Secret[], Secret[]] = [[], []];
  const tryToMask = (some: readonly Secret[]): void => {
    const half = Math.floor(some.length / 2);
    if (describe([...masked, ...some]) === expected) masked = [...masked, ...some];
    else if (half === 0 || needed.length >= maxSearchedWords) needed = [...needed, ...some];
    else for (const part of [some.slice(0, half), some.slice(half)]) tryToMask(part);
  };
  tryToMask(candidates);
  return needed;
}

/** Masks all secrets, except for the guesses that the plan needs. It returns those as `kept`. */
export function maskAllButNeededGuesses(
  input: ReadInput,
  masker: Masker,
  describeResult: DescribeResult,
): { readonly masked: Map<string, string>; readonly kept: readonly Secret[] } {
  const guesses = masker.secrets.filter(({ kind }) => kind === 'guess');
  const kept = findNeededWords(input, masker, guesses, describeResult);
  return { masked: masker.mask(masker.secrets.filter((secret) => !kept.includes(secret))), kept };
}

/** Hides the arguments that may be a secret in the commands of keepalived.conf, except in lines that the result needs. */
export function hideArgumentsInFiles(
  input: ReadInput,
  texts: ReadonlyMap<string, string>,
  { configurationPaths }: Masker,
  describeResult: DescribeResult,
): Map<string, string> {
  const files = [...texts].flatMap(([path, text]) =>
    configurationPaths.has(path) ? { path, lines: text.split('\n') } : [],
  );
  const allLines = files.flatMap(({ lines }) => lines);
  const hide = createArgumentHider(allLines);
  // Equal lines are hidden together, so that the nodes still have the same command.
  const candidates = [...new Set(allLines)]
    .filter((line) => hide(line) !== line)
    .map((word): Secret => ({ path: '', word, kind: 'guess' }));
  const mask: Masker['mask'] = (chosen) => {
    const hidden = new Set(chosen.map(({ word }) => word));
    const join = (lines: readonly string[]) =>
      lines.map((line) => (hidden.has(line) ? hide(line) : line)).join('\n');
    return new Map([...texts, ...files.map(({ path, lines }) => [path, join(lines)] as const)]);
  };
  const needed = findNeededWords(input, { mask }, candidates, describeResult);
  return mask(candidates.filter((line) => !needed.includes(line)));
}
