import { memoryFileTree } from '../grammar/reader/memory-file-tree.ts';
import type { FileContent, FileTree } from '../grammar/source/file-tree.ts';
import type { Plan } from '../src/plan/plan.ts';
import { translate } from '../src/translate.ts';
import type { TranslateOptions, Translation } from '../src/translation.ts';

/** A file tree that lives in the test. A text may be missing, a directory and so on by giving its kind. */
export function memoryTree(
  files: Readonly<Record<string, string | Exclude<FileContent['kind'], 'text'>>>,
): FileTree {
  const kinds = new Set(['missing', 'directory', 'forbidden', 'executable', 'binary', 'too-large']);
  const contents = Object.entries(files).map(([path, text]): [string, FileContent] => [
    path,
    kinds.has(text)
      ? { kind: text as Exclude<FileContent['kind'], 'text'> }
      : { kind: 'text', text, encoding: 'utf-8' },
  ]);
  return memoryFileTree(new Map(contents));
}

/**
 * Most tests describe the fast profile, which has more agents and more forms of VIPs. The fixtures have the default profile,
 * and so does a test that passes `agents: 'standard'`.
 */
const usualOptions: TranslateOptions = { agents: 'fast' };

/** Translates the configurations of named nodes. */
export function translateNodes(
  texts: Readonly<Record<string, string>>,
  options: TranslateOptions = {},
): Translation {
  const files = memoryTree(
    Object.fromEntries(Object.entries(texts).map(([name, text]) => [`${name}.conf`, text])),
  );
  const nodes = Object.keys(texts).map((name) => ({ name, path: `${name}.conf`, named: true }));
  return translate({ nodes, files, options: { ...usualOptions, ...options } });
}

/** The same, where there has to be a plan. */
export function planNodes(
  ...given: Parameters<typeof translateNodes>
): Translation & { readonly plan: Plan } {
  const { plan, ...others } = translateNodes(...given);
  if (!plan) throw new Error(`no plan: ${JSON.stringify(others.diagnostics)}`);
  return { plan, ...others };
}

/** Translates one file without a node name. */
export function translateAlone(text: string, options: TranslateOptions = {}): Translation {
  const files = memoryTree({ 'keepalived.conf': text });
  const nodes = [{ name: 'node1', path: 'keepalived.conf', named: false }];
  return translate({ nodes, files, options: { ...usualOptions, ...options } });
}

export function codesOf(translation: Pick<Translation, 'diagnostics'>): string[] {
  return translation.diagnostics.map(({ code }) => code);
}
