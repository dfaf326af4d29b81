// Shell code for all plans marks its optional lines with `#if FEATURE`, `#else` and `#end`. Blocks are not nested.

import type { Feature } from './features.ts';

export function markAsOptional(feature: Feature | undefined, code: string): string {
  return feature === undefined ? code : `#if ${feature}\n${code}#end\n`;
}

/** Returns the lines for a plan with these features. The head of the library does the same in awk. */
export function selectCode(code: string, features: readonly string[]): string {
  return code.replace(
    /^#if (.+)\n([\s\S]*?)^#end\n/gm,
    (_, feature: string, lines: string) => lines.split(/^#else\n/m)[features.includes(feature) ? 0 : 1] ?? '',
  );
}
