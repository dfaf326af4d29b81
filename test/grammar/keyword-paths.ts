import { readFileSync } from 'node:fs';
import { type KeywordWithPath, listKeywordsWithPaths as placed } from '../../grammar/directives/index.ts';

export type { KeywordWithPath as PlacedKeyword };

/**
 * The paths of all keywords in Keepalived's source code from 1.2.1 to after 2.4.3, such as `vrrp_instance/priority`.
 */
export const knownPaths: readonly string[] = readFileSync(
  new URL('./keyword-paths.txt', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n');

const allKeywords = placed();

/** The keywords in the tables that have not been removed from Keepalived, in table order. */
export const placedKeywords: readonly KeywordWithPath[] = allKeywords.filter(
  ({ spec }) => spec.until === undefined,
);

/** The keywords that only old releases of Keepalived support. */
export const removedKeywords: readonly KeywordWithPath[] = allKeywords.filter(
  ({ spec }) => spec.until !== undefined,
);
