// Matches a word that needs no quotes in the shell.
// `~` is not allowed, because the shell may expand it to a home directory.
// `=` is allowed, because `a=b` is an assignment only at the start of a command. kp2pcm never puts user input there.
const plainWord = /^[A-Za-z0-9_@%+=:,./-]+$/;

// Matches text that can be put in double quotes without escaping. This is printable ASCII except `"`, `$`, backtick,
// backslash and `!`.
// `!` is excluded because an interactive bash expands it, and users may paste lines of a script into their terminal.
const plainInDoubleQuotes = /^[ #%-[\]^_a-~]*$/;

/**
 * Matches Unicode format characters, such as a right-to-left override. They can make a word look different from what
 * the shell runs.
 */
const misleadingCharacters = /([\p{Cf}\p{Zl}\p{Zp}]+)/u;

/**
 * These shell keywords are quoted, because ShellCheck mistakes them for syntax in arguments such as `order start A then
 * start B`.
 */
const shellKeywords = new Set(['then', 'do', 'done', 'fi', 'elif', 'esac']);

/**
 * Quotes a text as one word for sh and bash. Every value that is written into a shell script must go through this
 * function.
 * @returns one shell word that expands to exactly the text
 * @throws if the text contains a NUL character, which a program argument cannot hold
 */
export function quoteText(text: string): string {
  if (text.includes('\0')) throw new RangeError('a word for the shell holds a NUL character');
  if (plainWord.test(text) && !shellKeywords.has(text)) return text;
  if (misleadingCharacters.test(text)) {
    const parts = text
      .split(misleadingCharacters)
      .map((part, index) => (index % 2 === 1 ? quoteAsOctalBytes(part) : part && quoteText(part)));
    return parts.join('');
  }
  // A text with apostrophes is easier to read in double quotes, provided that none of its characters is special there.
  if (text.includes("'") && plainInDoubleQuotes.test(text)) return `"${text}"`;
  return `'${text.replaceAll("'", "'\\''")}'`;
}

function quoteAsOctalBytes(text: string): string {
  const bytes = [...new TextEncoder().encode(text)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`);
  return `"$(printf '${bytes.join('')}')"`;
}

/**
 * Quotes one argument of a command in a systemd unit file. systemd expands `%`, `$` and C escapes inside double quotes
 * (see "Command lines" in systemd.service(5)). Bytes that are not printable ASCII are written as hexadecimal escapes.
 */
export function quoteForSystemd(word: string): string {
  const escapedBytes = [...new TextEncoder().encode(word)].map((byte) => {
    if (byte < 0x20 || byte > 0x7e) return `\\x${byte.toString(16).padStart(2, '0')}`;
    const character = String.fromCharCode(byte);
    return character === '"' ? '\\"' : character.replace(/[%$\\]/, '$&$&');
  });
  return `"${escapedBytes.join('')}"`;
}

/**
 * Matches the characters that a terminal would interpret, hide or reorder: control characters except tab and line feed,
 * format characters, line and paragraph separators, and lone surrogates. It also matches the no-break space, which
 * looks like a space although Keepalived does not treat it as one.
 */
const invisibleCharacters = /(?![\t\n])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\u00a0]/gu;

/**
 * Replaces invisible and control characters with their code points, such as `<U+001B>`. Tabs and line feeds are kept.
 */
export function escapeInvisibleCharacters(text: string): string {
  return text.replace(invisibleCharacters, formatCodePoint);
}

/**
 * Replaces invisible and control characters with their code points, including tabs and line feeds, so that the text
 * stays on one line.
 */
export function escapeToSingleLine(text: string): string {
  return escapeInvisibleCharacters(text).replace(/[\t\n]/g, formatCodePoint);
}

/**
 * Formats a value as indented JSON with a final newline. Invisible and control characters are written as JSON escapes,
 * so that the output is safe to print in a terminal.
 */
export function formatTerminalSafeJson(value: unknown): string {
  return `${JSON.stringify(value, null, 2).replace(invisibleCharacters, escapeForJson)}\n`;
}

/** Returns the JSON escape of a character. A character above U+FFFF needs two escapes, one for each surrogate. */
function escapeForJson(character: string): string {
  return character.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

function formatCodePoint(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  return `<U+${code.toString(16).toUpperCase().padStart(4, '0')}>`;
}
