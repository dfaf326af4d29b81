import type { ReadInput } from '../node-input.ts';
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
  { mask }: Masker,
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
