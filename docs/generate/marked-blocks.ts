/** The generated sections of a Markdown document. Each key is the NAME in a `<!-- generated: NAME -->` marker. */
export type Blocks = Readonly<Record<string, string>>;

const generatedSectionPattern = /^<!-- generated: ([a-z-]+) -->\n[\s\S]*?^<!-- end of generated -->$/gm;

/**
 * Puts generated text between the markers `<!-- generated: NAME -->` and `<!-- end of generated -->` of a document.
 *
 * @throws if a marker has no text or a text has no marker. Otherwise a section could become outdated without anyone noticing.
 */
export function fillMarkedBlocks(document: string, blocks: Blocks): string {
  const unused = new Set(Object.keys(blocks));
  const filled = document.replace(generatedSectionPattern, (_all, name: string) => {
    const text = blocks[name];
    if (text === undefined) throw new RangeError(`nothing is generated under the name ${name}`);
    unused.delete(name);
    return `<!-- generated: ${name} -->\n\n${text.trim()}\n\n<!-- end of generated -->`;
  });
  if (unused.size > 0) throw new RangeError(`no place for ${[...unused].join(', ')}`);
  return filled;
}

/** Returns a Markdown table with these headings and rows. */
export function renderMarkdownTable(
  headings: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  const formatRow = (cells: readonly string[]) => `| ${cells.map(escapeCell).join(' | ')} |`;
  return [formatRow(headings), `|${'---|'.repeat(headings.length)}`, ...rows.map(formatRow)].join('\n');
}

function escapeCell(text: string): string {
  return text.replaceAll('|', '\\|').replaceAll('\n', ' ');
}

/** Returns a Markdown code block with the value as JSON. Short objects and lists stay on one line. */
export function renderJsonCodeBlock(value: unknown): string {
  return `\`\`\`json\n${formatJson(value, '')}\n\`\`\``;
}

function formatJson(value: unknown, indent: string): string {
  const line = JSON.stringify(value, null, 1).replace(/\n */g, ' ');
  if (typeof value !== 'object' || value === null || indent.length + line.length <= 110) return line;
  const inner = `${indent}  `;
  if (Array.isArray(value))
    return `[\n${value.map((item) => inner + formatJson(item, inner)).join(',\n')}\n${indent}]`;
  const fields = Object.entries(value).map(([key, field]) => `${inner}"${key}": ${formatJson(field, inner)}`);
  return `{\n${fields.join(',\n')}\n${indent}}`;
}
