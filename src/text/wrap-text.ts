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
