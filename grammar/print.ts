import type { ConfigurationAst, Directive, Statement, Word } from './ast/nodes.ts';
import { readByParentOnly } from './reader/read-node.ts';

/**
 * Prints a syntax tree as keepalived.conf. Parsing the result gives the same tree, apart from the positions.
 * @throws RangeError if Keepalived would read a printed line differently, for example as a comment or an include.
 */
export function printConfiguration({ statements }: ConfigurationAst, { indent = '    ' } = {}): string {
  const lines = statements.flatMap((statement) => {
    const keyword = statement.kind === 'directive' ? /^\S*/.exec(statement.text)?.[0] : undefined;
    return printStatement(statement, indent, readByParentOnly.has(keyword ?? ''));
  });
  return lines.map((line) => `${line}\n`).join('');
}

/**
 * Joins words into a line, and quotes those that were quoted or need quotes. The words must not contain a double quote,
 * a line feed or a NUL.
 */
export function joinWordsIntoLine(words: readonly Word[]): string {
  return words
    .map(({ value, quoted }, index) => {
      const needsQuotes =
        value === '' || /[\s#!{}]|^\\$/.test(value) || (index === 0 && lineReaderWordPattern.test(value));
      return quoted || needsQuotes ? `"${value}"` : value;
    })
    .join(' ');
}

/**
 * Matches a word that has a special meaning for Keepalived at the start of a line: an `@id` condition, a `~SEQ` or
 * `~LST` loop, a `$NAME=` definition or `include`. Such a word must be printed in quotes.
 */
const lineReaderWordPattern = /^(?:@|~(?:SEQ|LST)|\$\w+=|include[rmwba]?$)/;

/**
 * Matches a line that Keepalived would read as an `@id` condition, a loop, a `$NAME=` definition or an include.
 * A directive with such a text cannot be printed, because Keepalived would not read it back as a directive.
 */
const lineReaderLinePattern = /^(?:@|~(?:SEQ|LST)|\$\w+=|include[rmwba]?(?:\s|$))/;

/**
 * Prints one statement and its block as lines of keepalived.conf.
 * @param allowsEscapes True if Keepalived reads `\#` and `\!` as literal characters here, as it does in global_defs.
 */
function printStatement(statement: Statement, indent: string, allowsEscapes: boolean): string[] {
  if (statement.kind === 'stray-close') return ['}'];
  const head =
    statement.kind === 'directive' ? printDirectiveUpToOpeningBrace(statement, allowsEscapes) : ['{'];
  const { block } = statement;
  if (!block) return head;
  const inside = block.statements.flatMap((inner) => printStatement(inner, indent, allowsEscapes));
  return [...head, ...inside.map((line) => indent + line), ...(block.close ? ['}'] : [])];
}

/** Returns the lines of a directive up to and including the opening brace of its block. */
function printDirectiveUpToOpeningBrace({ text, block }: Directive, allowsEscapes: boolean): string[] {
  const line = escapeCommentCharacters(text, allowsEscapes);
  if (!block) return [line];
  return needsBraceOnOwnLine(text) ? [line, '{'] : [`${line} {`];
}

/** Escapes each unquoted `#` and `!` in a line with a backslash, so that Keepalived does not read it as a comment. */
function escapeCommentCharacters(text: string, allowsEscapes: boolean): string {
  // Refuse a line that Keepalived would not read back unchanged, such as a line with a NUL or a final carriage return.
  if (/[ \t]\\$|\r$|\0/.test(text) || lineReaderLinePattern.test(text))
    throw new RangeError(`this text cannot be written as a line of keepalived.conf: ${text}`);
  return text.replace(commentSigns, (found) => {
    if (found !== '#' && found !== '!') return found;
    if (!allowsEscapes)
      throw new RangeError(`this text cannot be written as a line of keepalived.conf: ${text}`);
    return `\\${found}`;
  });
}

/**
 * Finds the comment characters `#` and `!` in a line. The pattern also matches whole quoted strings and backslash
 * escapes, so that a `#` or `!` inside them is not mistaken for the start of a comment.
 */
const commentSigns = /\\.?|"(?:\\.|[^"\\])*"?|[#!]/gs;

/**
 * True if a `{` at the end of this line would change its meaning. That is the case after an unclosed quote, a final
 * backslash or a final `$`.
 */
function needsBraceOnOwnLine(text: string): boolean {
  return (text.match(/"/g) ?? []).length % 2 === 1 || /[\\$]$/.test(text);
}
