import { lookUpKeyword, rootTable } from '../../grammar/directives/index.ts';
import type { DirectiveSpec, DirectiveTable } from '../../grammar/directives/spec.ts';

/** Returns the keywords in the path of an outcome, or undefined if a name with a slash makes the path ambiguous. */
export function keywordsOf(path: string): string[] | undefined {
  const keywords: string[] = [];
  let table: DirectiveTable | undefined = rootTable;
  for (const part of path.split('/')) {
    if (!table) return undefined;
    const spec: DirectiveSpec | undefined = lookUpKeyword(table, part.split(' ')[0] ?? '');
    if (!spec) return undefined;
    keywords.push(spec.keyword);
    // The rest of the path is an entry of a list, which counts under the keyword of that list.
    if (spec.body !== 'block') return keywords;
    table = spec.children;
  }
  return keywords;
}
