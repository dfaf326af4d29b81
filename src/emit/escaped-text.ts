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
