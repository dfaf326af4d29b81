import { readFileSync } from 'node:fs';

/** The checkout of another release, whose built command and manual are used instead of these sources. */
export const otherRelease = process.env['KP2PCM_RELEASE'];

/** Returns a code block of the manual: the one with this index among those of its language below a heading. */
export function readManualBlock(page: string, heading: string, language: string, index = 0): string {
  const path = `docs/guide/${page}`;
  const text = readFileSync(
    otherRelease ? `${otherRelease}/${path}` : new URL(`../../../${path}`, import.meta.url),
    'utf8',
  );
  const [, section = ''] =
    new RegExp(`^#+ ${heading}\\n([\\s\\S]*?)(?=^##|$(?![\\s\\S]))`, 'm').exec(text) ?? [];
  const block = [...section.matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)].filter(([, name]) => name === language)[
    index
  ];
  if (!block?.[2]) throw new Error(`docs/guide/${page} has no ${language} block ${index} below "${heading}"`);
  return block[2];
}
