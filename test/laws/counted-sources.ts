import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import * as ts from 'typescript/ast';
import { createEsbuildTemplatePlugin } from '../../build/esbuild-plugin.mjs';
import { mapSyntaxTrees } from '../syntax-tree.ts';

interface CountedSources {
  /** The number of function calls and loop iterations that the instrumented code has executed so far. */
  readonly countedSteps: number;
  readonly translateSingleFile: typeof import('../memory-tree.ts').translateSingleFile;
  readonly emitArtefacts: typeof import('../../src/emit/artefacts.ts').emitArtefacts;
}

/**
 * Bundles kp2pcm with a counter in every function and loop, and imports the bundle. The count measures the work done,
 * and is the same in every run. A clock would vary, and so would V8's own counters, which depend on JIT compilation.
 */
export async function importKp2pcmWithStepCounter(): Promise<CountedSources> {
  const { outputFiles } = await build({
    stdin: {
      contents: `export { translateSingleFile } from './test/memory-tree.ts';
        export { emitArtefacts } from './src/emit/artefacts.ts';`,
      resolveDir: fileURLToPath(new URL('../..', import.meta.url)),
    },
    bundle: true,
    write: false,
    format: 'cjs',
    target: 'node26',
    plugins: [createEsbuildTemplatePlugin()],
  });
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-counted-'));
  try {
    const file = join(folder, 'sources.cjs');
    writeFileSync(file, insertStepCounters(outputFiles[0]?.text ?? ''));
    // Node loads the bundle at once. With `import`, Vite would first transform it, which takes many seconds.
    return createRequire(import.meta.url)(file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function listInsertions(tree: ts.Node) {
  const insertions: { readonly at: number; readonly text: string }[] = [];
  const visit = (node: ts.Node): void => {
    const body =
      ts.isFunctionLike(node) || ts.isIterationStatement(node, false)
        ? getFunctionOrLoopBody(node)
        : undefined;
    if (body && ts.isBlock(body)) insertions.push({ at: body.getStart() + 1, text: 'countedSteps++;' });
    else if (body) {
      const [open, close] = ts.isStatement(body) ? ['{countedSteps++;', '}'] : ['(countedSteps++,', ')'];
      insertions.push({ at: body.getStart(), text: open }, { at: body.end, text: close });
    }
    node.forEachChild(visit);
  };
  visit(tree);
  return insertions;
}

function insertStepCounters(code: string): string {
  const insertions = mapSyntaxTrees([{ path: 'sources.js', text: code }], listInsertions);
  let [instrumentedCode, from] = ['let countedSteps = 0;', 0];
  for (const { at, text } of insertions.sort((a, b) => a.at - b.at)) {
    instrumentedCode += code.slice(from, at) + text;
    from = at;
  }
  const exportCounter = "Object.defineProperty(module.exports, 'countedSteps', { get: () => countedSteps });";
  return instrumentedCode + code.slice(from) + exportCounter;
}

function getFunctionOrLoopBody(node: ts.Node): ts.ConciseBody | ts.Statement | undefined {
  if (ts.isIterationStatement(node, false)) return node.statement;
  return 'body' in node ? (node.body as ts.ConciseBody | undefined) : undefined;
}
