import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { cases } from '../fixtures.ts';
import { generateGoldenFiles } from './expected.ts';
import { keepOnlyOrdinaryWords, splitIntoSentences } from './wording.ts';

const root = join(import.meta.dirname, '../../fixtures');
const expected = await generateGoldenFiles();

it('no golden file is missing or obsolete', () => {
  const { snapshotState } = expect.getState() as unknown as {
    snapshotState: { snapshotUpdateState: string };
  };
  const existingPaths = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /^(?:[^/]+\.txt|[^/]+\/[^/]+\/expected(?:\.txt|\/.+))$/.test(path),
  );
  // In a normal test run, fail if a golden file is missing or obsolete. Under `npm run golden`, delete the obsolete
  // files instead.
  if (snapshotState.snapshotUpdateState !== 'all')
    expect(existingPaths.sort()).toEqual([...expected.keys()].sort());
  else for (const path of existingPaths) if (!expected.has(path)) rmSync(join(root, path));
});

it.each([...expected])('the output matches the golden file %s', (path, text) =>
  expect(text).toMatchFileSnapshot(join(root, path)),
);

it('no sentence occurs in more than five golden files, so that rewording it gives a small diff', () => {
  const files = new Map<string, string[]>();
  for (const [path, text] of expected)
    for (const wording of new Set(
      splitIntoSentences(text).map((sentence) => keepOnlyOrdinaryWords(sentence, { least: 4 })),
    ))
      if (wording) files.set(wording, [...(files.get(wording) ?? []), path]);
  expect([...files].filter(([, paths]) => paths.length > 5)).toEqual([]);
});

it.each(cases.map(({ name, folder }) => [name, folder]))(
  'the fixture %s has a case.md of two lines',
  (_name, folder) => expect(readFileSync(join(folder, 'case.md'), 'utf8')).toMatch(/^[^\n]+\.\n[^\n]+\.\n$/),
);
