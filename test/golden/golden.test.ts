import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { cases } from '../fixtures.ts';
import { generateGoldenFiles } from './expected.ts';
import { keepOnlyOrdinaryWords, splitIntoSentences } from './wording.ts';

const root = join(import.meta.dirname, '../../fixtures');
const expected = await generateGoldenFiles();

it('there is an expected file for each part, and no other', () => {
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

it.each([...expected])('%s is as expected', (path, text) =>
  expect(text).toMatchFileSnapshot(join(root, path)),
);

it('a sentence stands in five expected files at most, so that its change is read', () => {
  const files = new Map<string, string[]>();
  for (const [path, text] of expected)
    for (const wording of new Set(
      splitIntoSentences(text).map((sentence) => keepOnlyOrdinaryWords(sentence, { least: 4 })),
    ))
      if (wording) files.set(wording, [...(files.get(wording) ?? []), path]);
  expect([...files].filter(([, paths]) => paths.length > 5)).toEqual([]);
});

it.each(cases.map(({ name, folder }) => [name, folder]))(
  '%s says in two lines why it exists',
  (_name, folder) => expect(readFileSync(join(folder, 'case.md'), 'utf8')).toMatch(/^[^\n]+\.\n[^\n]+\.\n$/),
);
