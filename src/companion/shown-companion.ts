import { secretName } from './parameters.ts';

const maskedSecret = '********';

/** Matches a YAML key and its colon at the start of a line, in a list item, or inside braces. */
const keyWithValue = /(?<=^|[\s{,-])(["']?)([A-Za-z_][\w.-]*)\1(\s*:(?:\s+|$))/g;

/**
 * True if a YAML key might hold a secret, even if the key is misspelt. The test is deliberately broad, because masking
 * too much is harmless.
 */
const mayBeSecret = (key: string) =>
  secretName.test(key) || /^(?!.*(?:script|file|path)$).*(?:passw|pwd|secret)/i.test(key);

const reference = /^\{?\s*(?:file|environment)\s*:/;

/** Matches a duration such as 3000ms. The key `token` with such a value is Corosync's token timeout, and not a secret. */
const duration = /^\d{1,6}(?:\.\d+)? ?(?:ms|s|seconds|m|min)?\s*(?:$|[,}#])/;

/**
 * Returns the lines of kp2pcm.yaml with secrets masked, so that messages can quote them. After a key such as
 * `password`, the rest of the line and all more deeply indented lines are masked. The text is not parsed, so this also
 * works on invalid YAML.
 */
export function shownCompanion(text: string): string[] {
  let secretIndent = Number.POSITIVE_INFINITY;
  return text.split(/\r\n?|\n/).map((line) => {
    const indent = line.search(/\S/);
    if (indent > secretIndent) return reference.test(line.trim()) ? line : line.replace(/\S.*/, maskedSecret);
    if (indent >= 0) secretIndent = Number.POSITIVE_INFINITY;
    for (const match of line.matchAll(keyWithValue)) {
      const [whole, , key = ''] = match;
      if (!mayBeSecret(key)) continue;
      const from = match.index + whole.length;
      const value = line.slice(from);
      if (reference.test(value) || (key === 'token' && duration.test(value))) continue;
      secretIndent = Math.max(indent, 0);
      return value.trim() === '' ? line : line.slice(0, from) + maskedSecret;
    }
    return line;
  });
}
