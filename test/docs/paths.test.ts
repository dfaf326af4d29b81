import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readProjectFiles, root } from '../project-files.ts';

/** The pages that the messages, scripts, reports and schemas of releases 0.1.0 to 0.4.0 name, and their folders. */
const foldersOfReleasedPages = {
  'companion.md': 'reference',
  'database.md': 'guide',
  'facts.md': 'design',
  'fencing.md': 'guide',
  'keywords.md': 'reference',
  'nfs.md': 'guide',
  'rules.md': 'reference',
  'services.md': 'guide',
  'usage.md': 'reference',
};

it.each(Object.entries(foldersOfReleasedPages))('docs/%s points to the page in docs/%s', (name, folder) => {
  expect(readFileSync(new URL(`docs/${name}`, root), 'utf8')).toContain(`](${folder}/${name})`);
});

it('docs/ has no other page outside its folders than the index and those pointers', () => {
  const pages = readdirSync(new URL('docs', root)).filter((name) => name.endsWith('.md'));
  expect(pages.sort()).toEqual(['README.md', ...Object.keys(foldersOfReleasedPages)]);
});

it('the source and the templates name only pages that exist, and no pointer', () => {
  const files = [
    ...readProjectFiles('src', '.ts'),
    ...readProjectFiles('templates', '.sh'),
    ...readProjectFiles('templates', '.hbs'),
  ];
  const paths = new Set(files.flatMap(({ text }) => text.match(/docs\/[a-z/-]+\.md/g) ?? []));
  expect(paths).toContain('docs/guide/fencing.md');
  const isPage = (path: string) => path.split('/').length === 3 && existsSync(new URL(path, root));
  expect([...paths].filter((path) => !isPage(path))).toEqual([]);
});
