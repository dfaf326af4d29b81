import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readProjectFiles, root } from '../project-files.ts';

it('docs/ has no other page outside its folders than the index', () => {
  const pages = readdirSync(new URL('docs', root)).filter((name) => name.endsWith('.md'));
  expect(pages).toEqual(['README.md']);
});

it('the source and the templates name only pages that exist', () => {
  const files = [
    ...readProjectFiles('src', '.ts'),
    ...readProjectFiles('templates', '.sh'),
    ...readProjectFiles('templates', '.hbs'),
  ];
  const paths = new Set(files.flatMap(({ text }) => text.match(/docs\/[a-z/-]+\.md/g) ?? []));
  expect(paths).toContain('docs/guide/fencing.md');
  expect([...paths].filter((path) => !existsSync(new URL(path, root)))).toEqual([]);
});

it.each(['CONTRIBUTING.md', 'docs/design/architecture.md', 'docs/design/proofs.md'])(
  '%s names only source files that exist',
  (page) => {
    const text = readFileSync(new URL(page, root), 'utf8');
    const paths = text.match(/(?<=`)(?:build|grammar|src|templates|test)\/[a-z\d./-]+(?=`)/g) ?? [];
    expect(paths).not.toEqual([]);
    // The name of a test may stand without its ending, as on the command line of vitest.
    const exists = (path: string): boolean =>
      ['', '.test.ts', '.real.test.ts'].some((ending) => existsSync(new URL(path + ending, root)));
    expect(paths.filter((path) => !exists(path))).toEqual([]);
  },
);
