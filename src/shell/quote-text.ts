// What sh takes literally at any place of a word. `~` and `=` are special only at certain places, which is why
// `~` is missing here and an assignment's place (the first word) is never given to this function unquoted.
const plainWord = /^[A-Za-z0-9_@%+=:,./-]+$/;

// What double quotes leave as it is: printable ASCII but for five characters. `!` is among the five only for an
// interactive bash, into which people paste lines of a script.
const plainInDoubleQuotes = /^[ #%-[\]^_a-~]*$/;

/** Format characters, a right-to-left override above all, show a reader another word than the shell runs. */
const misleading = /([\p{Cf}\p{Zl}\p{Zp}]+)/u;

/** ShellCheck takes them for the shell's own when they stand among the words of a command: `order start A then start B`. */
const reserved = new Set(['then', 'do', 'done', 'fi', 'elif', 'esac']);

/**
 * Quotes a text as one word for sh and bash: every value that reaches a shell goes through here.
 *
 * @returns one shell word that expands to exactly the text
 * @throws on a NUL character, which no argument of a program can hold
 */
export function quoteText(text: string): string {
  if (text.includes('\0')) throw new RangeError('a word for the shell holds a NUL character');
  if (plainWord.test(text) && !reserved.has(text)) return text;
  if (misleading.test(text)) {
    const parts = text
      .split(misleading)
      .map((part, index) => (index % 2 === 1 ? asBytes(part) : part && quoteText(part)));
    return parts.join('');
  }
  // A text with apostrophes, and nothing that double quotes leave special, is easier to read in double quotes.
  if (text.includes("'") && plainInDoubleQuotes.test(text)) return `"${text}"`;
  return `'${text.replaceAll("'", "'\\''")}'`;
}

function asBytes(text: string): string {
  const bytes = [...new TextEncoder().encode(text)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`);
  return `"$(printf '${bytes.join('')}')"`;
}

/**
 * A word of a command in a unit file. systemd knows double quotes and C's escapes, and expands `%` and `$` in them
 * (systemd.service(5), "Command lines"). What is not printable ASCII is written as bytes.
 */
export function quoteForSystemd(word: string): string {
  const written = [...new TextEncoder().encode(word)].map((byte) => {
    if (byte < 0x20 || byte > 0x7e) return `\\x${byte.toString(16).padStart(2, '0')}`;
    const character = String.fromCharCode(byte);
    return character === '"' ? '\\"' : character.replace(/[%$\\]/, '$&$&');
  });
  return `"${written.join('')}"`;
}

/**
 * What a terminal would obey, hide or reorder instead of showing: control characters but the tab and the line feed,
 * format characters (bidirectional overrides, zero-width ones, the soft hyphen, the byte order mark), line and paragraph
 * separators, lone surrogates. The no-break space is among them since keepalived does not take it for a blank, and nobody
 * can see why a line with one is not understood.
 */
const hidden = /(?![\t\n])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\u00a0]/gu;

/** `text` with everything that a terminal would not simply print written as `<U+001B>`. Tabs and line feeds stay. */
export function visibleText(text: string): string {
  return text.replace(hidden, codePointName);
}

/** The same for text that must stay on one line: line feeds and tabs are written out too. */
export function visibleLine(text: string): string {
  return visibleText(text).replace(/[\t\n]/g, codePointName);
}

/**
 * A value as JSON for people and programs, with a final newline: what a terminal would obey, hide or reorder is an escape,
 * which means the same to a program.
 */
export function visibleJson(value: unknown): string {
  return `${JSON.stringify(value, null, 2).replace(hidden, jsonEscape)}\n`;
}

/** A character beyond U+FFFF is two units in JSON. */
function jsonEscape(character: string): string {
  return character.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

function codePointName(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  return `<U+${code.toString(16).toUpperCase().padStart(4, '0')}>`;
}
