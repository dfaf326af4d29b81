import { readFileSync } from 'node:fs';

/** Each text must stand in the file exactly once. The second edit changes nothing, and pins the formula. */
const edits = [
  ['initCharCodeToOptimizedIndexMap();', ''],
  ['[i] = i > 255 ? 255 + ~~(i / 255) : i;', '$&'],
  [': charCodeToOptimizedIdxMap[charCode];', ': 255 + ~~(charCode / 255);'],
];

/**
 * Chevrotain's lexer fills a table of 65,536 entries from a formula, and reads it only for characters above 255. That
 * takes 2 % of a short run. This plugin makes the bundled lexer use the formula instead. The build fails if a release
 * of Chevrotain changes that code.
 * @returns {import('esbuild').Plugin}
 */
export function createLexerTablePlugin() {
  return {
    name: 'lexer-table',
    setup({ onLoad }) {
      onLoad({ filter: /chevrotain.lib.src.scan.lexer\.js$/ }, ({ path }) => ({
        contents: edits.reduce(
          (code, [text, replacement]) => {
            if (code.split(text).length !== 2) throw new Error(`${path} no longer has "${text}" once`);
            return code.replace(text, replacement);
          },
          readFileSync(path, 'utf8'),
        ),
      }));
    },
  };
}
