import { fenceKinds } from '../../src/companion/choices.ts';
import { companionSchema } from '../../src/companion/companion.ts';
import { type Blocks, markdownTable } from './marked-blocks.ts';
import { type DocumentSchema, schemaFieldBlocks } from './schema-fields.ts';

/**
 * Returns the generated sections of docs/companion.md: the tables of kp2pcm.yaml keys, and the table of fencing device
 * kinds.
 */
export function companionBlocks(): Blocks {
  const rows = Object.entries(fenceKinds).map(([kind, { agent, what, presets, needs }]) => [
    `\`${kind}\``,
    `\`${agent}\``,
    what,
    formatCodeList(needs),
    formatCodeList(Object.entries(presets).map(([name, value]) => `${name}=${value}`)),
  ]);
  const heads = ['Kind', 'Agent', 'For', 'Needs', 'Presets'];
  return {
    ...schemaFieldBlocks(companionSchema() as unknown as DocumentSchema),
    kinds: markdownTable(heads, rows),
  };
}

function formatCodeList(words: readonly string[]): string {
  return words.map((word) => `\`${word}\``).join(' ') || '–';
}
