import { readFileSync } from 'node:fs';

/** Returns a code block of the manual: the one with this index among those of its language below a heading. */
export function readManualBlock(page: string, heading: string, language: string, index = 0): string {
  const text = readFileSync(new URL(`../../../docs/guide/${page}`, import.meta.url), 'utf8');
  const [, section = ''] =
    new RegExp(`^#+ ${heading}\\n([\\s\\S]*?)(?=^##|$(?![\\s\\S]))`, 'm').exec(text) ?? [];
  const block = [...section.matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)].filter(([, name]) => name === language)[
    index
  ];
  if (!block?.[2]) throw new Error(`docs/guide/${page} has no ${language} block ${index} below "${heading}"`);
  return block[2];
}
