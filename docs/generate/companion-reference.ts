import { fenceKinds } from '../../src/companion/choices.ts';
import { companionSchema } from '../../src/companion/companion.ts';
import { type Blocks, renderMarkdownTable } from './marked-blocks.ts';
import { type DocumentSchema, generateSchemaFieldTables } from './schema-fields.ts';

/**
 * Returns the generated sections of docs/reference/companion.md: the tables of kp2pcm.yaml keys, and the table of fencing device
 * kinds.
 */
export function generateYamlReferenceSections(): Blocks {
  const rows = Object.entries(fenceKinds).map(([kind, { agent, what, presets, needs }]) => [
    `\`${kind}\``,
    `\`${agent}\``,
    what,
    formatCodeList(needs),
    formatCodeList(Object.entries(presets).map(([name, value]) => `${name}=${value}`)),
  ]);
  const headings = ['Kind', 'Agent', 'For', 'Needs', 'Presets'];
  return {
    ...generateSchemaFieldTables(companionSchema() as unknown as DocumentSchema),
    kinds: renderMarkdownTable(headings, rows),
  };
}

function formatCodeList(words: readonly string[]): string {
  return words.map((word) => `\`${word}\``).join(' ') || '–';
}
