// XML 1.0, production 2: what no document can hold, not even as a reference.
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const notXml = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]|\p{Cs}/u;

/** Whether an XML document can hold the text. */
export function isXmlText(text: string): boolean {
  return !notXml.test(text);
}

/**
 * A text as the value of an attribute, quotes included: every value that reaches XML goes through here. Blanks other
 * than U+0020 are references, since a reader makes spaces of them otherwise, and so are format characters, which show people
 * another text than there is.
 *
 * @throws on a character that XML cannot hold
 */
export function quoteXml(text: string): string {
  if (!isXmlText(text)) throw new RangeError('a value for XML holds a control character');
  return `"${text.replace(/[&<>"\t\n\r]|[\p{Cf}\p{Zl}\p{Zp}]/gu, reference)}"`;
}

/** Elements whose values have nothing but ASCII and no blank at all, for readers that join and split what they read at blanks. */
export function valuesAsWords(xml: string): string {
  return xml.replace(/"[^"]*"/g, (value) => value.replace(/[^!-~]/gu, reference));
}

function reference(character: string): string {
  return `&#${character.codePointAt(0)};`;
}

/** A text as a comment. Two hyphens would end it, and so would one at its end. */
export function commentXml(text: string): string {
  return `<!-- ${withoutHyphenPairs(text)} -->`;
}

/** The text with a blank between neighbouring hyphens and none at its end, as comments of XML must be. */
export function withoutHyphenPairs(text: string): string {
  return text.replace(/-(?=-)/g, '- ').replace(/-$/, '- .');
}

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
