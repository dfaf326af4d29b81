import { memoryFileTree } from '../grammar/reader/memory-file-tree.ts';
import type { FileContent, FileTree } from '../grammar/source/file-tree.ts';
import type { Translation } from '../src/pipeline/input-and-result.ts';
import type { Plan } from '../src/plan/plan.ts';
import type { TranslateOptions } from '../src/plan/translate-options.ts';
import { translate } from './lazy-advice.ts';

/**
 * Creates an in-memory file tree from paths and file texts. To simulate a file that cannot be read, pass its kind
 * instead of a text, for example 'missing' or 'directory'.
 */
export function createMemoryTree(
  files: Readonly<Record<string, string | Exclude<FileContent['kind'], 'text'>>>,
): FileTree {
  const kinds = new Set(['missing', 'directory', 'forbidden', 'executable', 'binary', 'too-large']);
  const contents = Object.entries(files).map(([path, text]): [string, FileContent] => [
    path,
    kinds.has(text) ? { kind: text as Exclude<FileContent['kind'], 'text'> } : { kind: 'text', text },
  ]);
  return memoryFileTree(new Map(contents));
}

/** Translates a cluster in memory. `texts` maps each node name to the text of its keepalived.conf. */
export function translateNodes(
  texts: Readonly<Record<string, string>>,
  options: TranslateOptions = {},
): Translation {
  const files = createMemoryTree(
    Object.fromEntries(Object.entries(texts).map(([name, text]) => [`${name}.conf`, text])),
  );
  const nodes = Object.keys(texts).map((name) => ({ name, path: `${name}.conf`, named: true }));
  return translate({ nodes, files, options });
}

/** Translates a cluster like `translateNodes`, but throws an error if the translation produces no plan. */
export function planNodes(
  ...translateArguments: Parameters<typeof translateNodes>
): Translation & { readonly plan: Plan } {
  const { plan, ...others } = translateNodes(...translateArguments);
  if (!plan) throw new Error(`no plan: ${JSON.stringify(others.diagnostics)}`);
  return { plan, ...others };
}

/** Translates a single keepalived.conf, as if the user had given no node name and no file for the peer. */
export function translateSingleFile(text: string, options: TranslateOptions = {}): Translation {
  const files = createMemoryTree({ 'keepalived.conf': text });
  const nodes = [{ name: 'node1', path: 'keepalived.conf', named: false }];
  return translate({ nodes, files, options });
}

export function listDiagnosticCodes(translation: Pick<Translation, 'diagnostics'>): string[] {
  return translation.diagnostics.map(({ code }) => code);
}
