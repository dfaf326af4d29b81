import type { FileContent, FileTree } from '../../grammar/source/file-tree.ts';
import type { TranslateInput, Translation } from '../../src/pipeline/input-and-result.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import { corpusCases } from '../corpus.ts';
import { buildTranslateInputForFixture, translatedCases } from '../fixtures.ts';

/** A named translation input, from a fixture or the corpus, on which the tests check invariants. */
export interface Subject {
  readonly name: string;
  readonly input: TranslateInput;
}

/** A unique marker that the tests put at the start of each VRRP password, to detect passwords in the output. */
export const secret = 'Tq8wZr';

/** One test input for each fixture that is translated. The VRRP passwords in these inputs start with `secret`. */
export const fixtureSubjects: readonly Subject[] = translatedCases.map((fixture) => ({
  name: fixture.name,
  input: markPasswords(buildTranslateInputForFixture(fixture)),
}));

/** The test inputs of all fixtures, plus those of the configuration corpus if a corpus is available. */
export const subjects: readonly Subject[] = [...fixtureSubjects, ...corpusCases];

/**
 * Replaces up to six characters at the start of each `auth_pass` value with the marker `secret`, so that tests can
 * search the output for leaked passwords. This includes passwords that are defined with `$NAME=value`.
 */
export function markPasswords(input: TranslateInput): TranslateInput {
  return transformFileTexts(input, (text) => {
    const used = new Set([...text.matchAll(/\bauth_pass[ \t]+"?\$\{?(\w+)/g)].map(([, name]) => name));
    return text
      .replace(/(\bauth_pass[ \t]+"?)[^\s"{}#!$]{1,6}/g, (_all, before: string) => before + secret)
      .replace(/^(\$(\w+)=)\S{1,6}/gm, (all, before: string, name: string) =>
        used.has(name) ? before + secret : all,
      );
  });
}

/** Returns a copy of the input in which `change` is applied to the text of every file. */
export function transformFileTexts(input: TranslateInput, change: (text: string) => string): TranslateInput {
  const transformContent = (content: FileContent): FileContent =>
    content.kind === 'text' ? { ...content, text: change(content.text) } : content;
  const files: FileTree = {
    match: (pattern) => input.files.match(pattern),
    read: (path) => transformContent(input.files.read(path)),
  };
  return { ...input, files };
}

/** Converts a list to `[name, item]` pairs, so that `it.each` can show each name in the test title. */
export function toNamedTestCases<T extends { readonly name: string }>(list: readonly T[]): [string, T][] {
  return list.map((subject) => [subject.name, subject]);
}

const translations = new Map<Subject, Translation>();

/** Translates a test input. The result is cached, so each input is translated only once. */
export function getCachedTranslation(subject: Subject): Translation {
  const cachedTranslation = translations.get(subject);
  if (cachedTranslation) return cachedTranslation;
  const translation = translate(subject.input);
  translations.set(subject, translation);
  return translation;
}
