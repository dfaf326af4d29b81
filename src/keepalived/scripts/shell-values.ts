import { unknownText } from './script-run.ts';

/**
 * Stands for unknown text that may also split into several words, or vanish. Inside the shell reader, `unknownText`
 * stays within one word, so that the arguments after it keep their numbers.
 */
export const unknownWords = '⋯';

const failureMark = '\uE002';

/** The value of `$?` after a failure. It is unknown, except that it is one word and not 0. */
export const failureStatus = unknownText + failureMark;

/** Returns the value of a number that is at least this large, and has no upper limit. It is one word. */
export const formatOpenCount = (least: number): string => `${unknownText}\uE003${least}\uE003`;

/** True if `count` is such a number, and `text` is empty or a number that it cannot be. */
export const isBelowOpenCount = (text: string, count: string): boolean =>
  /^\d*$/.test(text) && Number(text) < Number(/^…\uE003(\d+)\uE003$/.exec(count)?.[1]);

/** Replaces each kind of unknown text with `unknownText`, which is the only kind outside the shell reader. */
export const simplifyUnknownText = (text: string): string =>
  text.replaceAll(unknownWords, unknownText).replace(/\uE002|\uE003\d+\uE003/g, '');

/** The value of a condition. It is undefined if the value is known only when the script runs. */
export type Truth = boolean | undefined;

/** What a variable or a word may contain. */
export interface Value {
  /** The possible texts. */
  readonly texts: readonly string[];
  /** The words of the commands whose output is part of the value. */
  readonly inputs: readonly (readonly string[])[];
}

/** Beyond these limits, a value counts as unknown. */
export const maxAlternatives = 16;
const maxValueLength = 4096;
const maxInputs = 16;

export const createValue = (...texts: string[]): Value => ({ texts, inputs: [] });

export const unknownValue: Value = { texts: [unknownText], inputs: [] };

export const isKnown = (text: string): boolean => !text.includes(unknownText) && !text.includes(unknownWords);

/** Joins words into one text. Unknown words may vanish, so the separator beside them becomes part of what is unknown. */
export function joinWords(words: readonly string[], separator: string): string {
  let hasCertainWord = false;
  return words
    .map((word) => {
      if (word !== '' && word.replaceAll(unknownWords, '') === '') return word;
      const text = hasCertainWord ? separator + word : word;
      hasCertainWord = true;
      return text;
    })
    .join('');
}

/** Removes duplicates, and replaces too many or too long texts with an unknown one. */
export function limitTexts(texts: readonly string[]): readonly string[] {
  const distinct = [...new Set(texts.map((text) => (text.length > maxValueLength ? unknownWords : text)))];
  return distinct.length > maxAlternatives ? [unknownWords] : distinct;
}

export function mergeInputs(one: Value['inputs'], other: Value['inputs']): Value['inputs'] {
  return other.length === 0 ? one : [...new Set([...one, ...other])].slice(-maxInputs);
}

/** Returns a value that covers both values. It is `one` itself if that already covers the texts of `other`. */
export function joinValues(one: Value, other: Value): Value {
  const inputs = mergeInputs(one.inputs, other.inputs);
  if (other.texts.every((text) => one.texts.includes(text)) && inputs.length === one.inputs.length)
    return one;
  return { texts: limitTexts([...one.texts, ...other.texts]), inputs };
}

/** Returns the value on which all alternatives agree, or undefined. */
export function combineAlternatives(truths: readonly Truth[]): Truth {
  return truths.every((truth) => truth === truths[0]) ? truths[0] : undefined;
}

/** Lists the numbers of a retry loop. The match has the first number, which is 1 by default, and the last. */
export function listShortRange(match: RegExpExecArray | null): number[] | undefined {
  const [first, last] = [Number(match?.[1] ?? 1), Number(match?.[2])];
  return first <= last && last <= 10
    ? Array.from({ length: last - first + 1 }, (_, index) => first + index)
    : undefined;
}

export const negate = (truth: Truth): Truth => (truth === undefined ? undefined : !truth);

/** Escapes a text, so that it matches only itself as a shell pattern. */
export const escapePattern = (text: string): string => text.replace(/[\\*?[\]()]/g, '\\$&');

/** The longest comparison of a text with a pattern, as the product of their lengths. */
const maxComparisons = 4096;

/** True if a text matches a shell pattern such as `BACK*` or `[Mm]aster`. */
export function matchesPattern(text: string, pattern: string): Truth {
  if (pattern === '*') return true;
  if ((text === failureStatus && pattern === '0') || isBelowOpenCount(pattern, text)) return false;
  if (!isKnown(text + pattern) || (text.length + 1) * pattern.length > maxComparisons) return undefined;
  const tokens: readonly string[] = pattern.match(/\\.|\[\w+\]|./gs) ?? [];
  // Ranges and classes depend on the locale, and parentheses belong to extended patterns.
  if (tokens.some((token) => /^[[(\\]$/.test(token)) || (tokens.includes('?') && /[^ -~]/.test(text)))
    return undefined;
  // `matched[n]` is true if the tokens so far match the first n characters. Nothing is tried twice.
  let matched = Array.from({ length: text.length + 1 }, (_, length) => length === 0);
  for (const token of tokens) {
    const before = matched;
    const shortest = before.indexOf(true);
    const letters = token.startsWith('[') ? token.slice(1, -1) : token.slice(-1);
    matched = before.map((_, length) =>
      token === '*'
        ? shortest >= 0 && length >= shortest
        : before[length - 1] === true && (token === '?' || letters.includes(text.charAt(length - 1))),
    );
  }
  return matched[text.length];
}
