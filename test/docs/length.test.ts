import { expect, it } from 'vitest';
import { readProjectFiles } from '../project-files.ts';

const generatedBlock = /<!-- generated: [\s\S]*?<!-- end of generated -->/g;

/** Counts the words of a page as `wc -w` does, but without its generated blocks. */
const countHandWrittenWords = (text: string): number =>
  text.replace(generatedBlock, '').match(/\S+/g)?.length ?? 0;

it('the guide and the reference together have fewer than 46,000 hand-written words', () => {
  const pages = ['docs/guide', 'docs/reference'].flatMap((folder) => readProjectFiles(folder, '.md'));
  const wordCount = pages.reduce((sum, { text }) => sum + countHandWrittenWords(text), 0);
  expect(pages.length).toBeGreaterThan(30);
  expect(wordCount).toBeLessThan(46_000);
});
