import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { deriveLayout } from '../../src/rehearsal/layout.ts';
import { translate } from '../lazy-advice.ts';
import { createMemoryTree } from '../memory-tree.ts';

/** Returns a keepalived.conf with one instance. `lines` go into the instance, and `before` in front of it. */
export const writeConfiguration = (priority: number, lines = '', before = '') =>
  `${before}\nvrrp_instance VI_1 {\n interface eth0\n virtual_router_id 51\n priority ${priority}\n virtual_ipaddress {\n 10.1.0.2/24\n }\n${lines}\n}\n`;

export function createInput(texts: Record<string, string>, options: TranslateOptions = {}) {
  return {
    nodes: Object.keys(texts).map((name) => ({ name, path: `${name}.conf`, named: true })),
    files: createMemoryTree(
      Object.fromEntries(Object.entries(texts).map(([name, text]) => [`${name}.conf`, text])),
    ),
    options,
  };
}

export function deriveLayoutOfNodes(texts: Record<string, string>, options: TranslateOptions = {}) {
  const input = createInput(texts, options);
  const { plan, elections = [], diagnostics } = translate(input);
  if (!plan) throw new Error(`no plan: ${JSON.stringify(diagnostics)}`);
  return deriveLayout(input, { plan, elections, diagnostics });
}

/** Returns the layout of the pair `a` and `b`, which differ only in their priorities. */
export function derivePairLayout(lines = '', before = '', options: TranslateOptions = {}) {
  const { layout } = deriveLayoutOfNodes(
    { a: writeConfiguration(150, lines, before), b: writeConfiguration(100, lines, before) },
    options,
  );
  if (!layout) throw new Error('no layout');
  return layout;
}
