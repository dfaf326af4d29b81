/**
 * A text as a double-quoted YAML scalar: every value that reaches a YAML file goes through here. What YAML 1.1 or 1.2
 * take for a line's end, or do not let stand in a file, is escaped, and a character beyond the first 65,536 by its own
 * number: readers do not put surrogates together.
 */
export function quoteYaml(text: string): string {
  return `"${text.replace(/["\\]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, escaped)}"`;
}

function escaped(character: string): string {
  if (character === '"' || character === '\\') return `\\${character}`;
  const code = (character.codePointAt(0) ?? 0).toString(16);
  return code.length > 4 ? `\\U${code.padStart(8, '0')}` : `\\u${code.padStart(4, '0')}`;
}

/** The same for a file that Ansible reads: it would evaluate an expression of Jinja in the text. */
export function quoteForAnsible(text: string): string {
  const quoted = quoteYaml(text);
  return /\{[{%#]/.test(text) ? `!unsafe ${quoted}` : quoted;
}

/**
 * Breaks a text at spaces into lines of at most `width` characters; a longer word has a line of its own.
 *
 * @param indent put before every line but the first
 * @returns at least one line
 */
export function wrapText(text: string, width: number, indent = ''): string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    if (line === '' || line === indent) line += word;
    else if (line.length + 1 + word.length <= width) line += ` ${word}`;
    else {
      lines.push(line);
      line = indent + word;
    }
  }
  return [...lines, line].map((finished) => finished.trimEnd());
}
