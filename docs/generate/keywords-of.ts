import { lookUpKeyword, rootTable } from '../../grammar/directives/index.ts';
import type { DirectiveSpec, DirectiveTable } from '../../grammar/directives/spec.ts';

/**
 * Extracts the keywords from the path of a directive. For example, `vrrp_instance VI_1/priority` gives `vrrp_instance`
 * and `priority`. Returns undefined if the path cannot be parsed, which happens when a name contains a slash.
 */
export function extractKeywordsFromPath(path: string): string[] | undefined {
  const keywords: string[] = [];
  let table: DirectiveTable | undefined = rootTable;
  for (const part of path.split('/')) {
    if (!table) return undefined;
    const spec: DirectiveSpec | undefined = lookUpKeyword(table, part.split(' ')[0] ?? '');
    if (!spec) return undefined;
    keywords.push(spec.keyword);
    // Stop at a keyword that has no nested keywords, such as virtual_ipaddress. The rest of the path is a list entry,
    // such as an IP address.
    if (spec.body !== 'block') return keywords;
    table = spec.children;
  }
  return keywords;
}
