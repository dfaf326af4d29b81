import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import * as ts from 'typescript/ast';
import { createEsbuildTemplatePlugin } from '../../build/esbuild-plugin.mjs';
import { mapSyntaxTrees } from '../syntax-tree.ts';

const root = join(import.meta.dirname, '../..');

/** Returns the names of the functions in grammar/ and src/keepalived/ that attach a suggested fix to a diagnostic. */
export function listFunctionsWithSuggestions(): string[] {
  const files = ['grammar', 'src/keepalived'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      // Skip one-mistake-one-message.ts and source/diagnostic.ts, because they only copy existing suggestions.
      .filter(
        (path) => path.endsWith('.ts') && !/(?:one-mistake-one-message|source.diagnostic)\.ts$/.test(path),
      )
      .map((path) => join(root, folder, path)),
  );
  const sources = files
    .map((path) => ({ path, text: readFileSync(path, 'utf8') }))
    .filter(({ text }) => text.includes('suggestion'));
  return mapSyntaxTrees(sources, (tree, { path }) => {
    const found = new Set<string>();
    const visit = (node: ts.Node, enclosingFunction: string): void => {
      const name =
        ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node) ? node.name?.getText() : undefined;
      const isProperty = ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node);
      if (isProperty && node.name.getText() === 'suggestion') found.add(enclosingFunction);
      node.forEachChild((child) => visit(child, name ?? enclosingFunction));
    };
    visit(tree, path);
    return [...found];
  });
}

/**
 * Translates the test cases of typical-mistakes.ts, and records the call stack each time a diagnostic with a suggested
 * fix is reported. Returns the names of all functions on those stacks.
 */
export async function traceSuggestingFunctions(): Promise<ReadonlySet<string>> {
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, 'typical-mistakes.ts')],
    bundle: true,
    write: false,
    format: 'cjs',
    target: 'node26',
    plugins: [createEsbuildTemplatePlugin()],
  });
  const head = 'function report(finding, details) {';
  const instrumentedHead = `${head} if (details.suggestion?.text !== undefined) stacks.push(new Error().stack);`;
  const bundle = (outputFiles[0]?.text ?? '').replace(head, instrumentedHead);
  const code = `const stacks = [];\n${bundle}\nmodule.exports.stacks = stacks;`;
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-corrections-'));
  try {
    const file = join(folder, 'sources.cjs');
    writeFileSync(file, code);
    // Node loads the bundle at once. With `import`, Vite would first transform it, which takes many seconds.
    const { stacks, withSuggestion, collectMessages } = createRequire(import.meta.url)(file);
    for (const [, text] of withSuggestion) collectMessages(text);
    const names = [...stacks.join('\n').matchAll(/at (?:\w+\.)*(\w+) \(/g)];
    // Remove trailing digits from the function names, because esbuild appends numbers to make duplicate names unique.
    return new Set(names.map(([, name = '']) => name.replace(/\d+$/, '')));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
