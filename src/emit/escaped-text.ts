/**
 * Quotes a text as a double-quoted YAML scalar. Every value that is written to a YAML file must go through this
 * function. It escapes line breaks and characters that YAML 1.1 or 1.2 forbids. A character above U+FFFF gets a single
 * escape, because YAML parsers do not combine surrogate pairs.
 */
export function quoteYaml(text: string): string {
  return `"${text.replace(/["\\]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, escapeYamlCharacter)}"`;
}

function escapeYamlCharacter(character: string): string {
  if (character === '"' || character === '\\') return `\\${character}`;
  const code = (character.codePointAt(0) ?? 0).toString(16);
  return code.length > 4 ? `\\U${code.padStart(8, '0')}` : `\\u${code.padStart(4, '0')}`;
}

/**
 * Quotes a text for a YAML file that Ansible reads. A text that looks like a Jinja expression is marked `!unsafe`, so
 * that Ansible does not evaluate it.
 */
export function quoteForAnsible(text: string): string {
  const quoted = quoteYaml(text);
  return /\{[{%#]/.test(text) ? `!unsafe ${quoted}` : quoted;
}

/**
 * Wraps a text at spaces into lines of at most `width` characters. A longer word gets its own line.
 * @param indent Every line except the first starts with this prefix.
 * @returns The result has at least one line.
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
