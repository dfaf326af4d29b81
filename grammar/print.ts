import type { ConfigurationAst, Directive, Statement, Word } from './ast/nodes.ts';
import { readByParentOnly } from './reader/read-node.ts';

/**
 * Prints a syntax tree as keepalived.conf. Parsing the result gives the same tree, apart from the positions.
 * @throws RangeError if a line cannot be written so that Keepalived reads it back unchanged. That applies to a line
 * with an unquoted comment sign that cannot be escaped, a line that looks like an include, condition, sequence or
 * definition, a line with a NUL, and a line that ends in a carriage return or in a space and a backslash.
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
      const must =
        value === '' || /[\s#!{}]|^\\$/.test(value) || (index === 0 && lineReaderWordPattern.test(value));
      return quoted || must ? `"${value}"` : value;
    })
    .join(' ');
}

/** Matches a first word that makes Keepalived read a line as an `@id` condition, a loop, a definition or an include. */
const lineReaderWordPattern = /^(?:@|~(?:SEQ|LST)|\$\w+=|include[rmwba]?$)/;

/**
 * Matches a line that Keepalived would read as an `@id` condition, a loop, a `$NAME=` definition or an include. The
 * printer refuses such a line, because it would change its meaning when it is read back. For example, preprocessing
 * turns `@a @b x` into the ordinary words `@b x`, and a second reading would take `@b` as a condition.
 */
const lineReaderLinePattern = /^(?:@|~(?:SEQ|LST)|\$\w+=|include[rmwba]?(?:\s|$))/;

/**
 * Prints one statement and its block as lines of keepalived.conf.
 * @param escapes True if `\#` and `\!` can stand for literal characters in this block, as they can in global_defs.
 */
function printStatement(statement: Statement, indent: string, escapes: boolean): string[] {
  if (statement.kind === 'stray-close') return ['}'];
  const head = statement.kind === 'directive' ? printDirectiveUpToOpeningBrace(statement, escapes) : ['{'];
  const { block } = statement;
  if (!block) return head;
  const inside = block.statements.flatMap((inner) => printStatement(inner, indent, escapes));
  return [...head, ...inside.map((line) => indent + line), ...(block.close ? ['}'] : [])];
}

/** Returns the lines of a directive up to and including the opening brace of its block. */
function printDirectiveUpToOpeningBrace({ text, block }: Directive, escapes: boolean): string[] {
  const line = escapeCommentSigns(text, escapes);
  if (!block) return [line];
  return needsBraceOnOwnLine(text) ? [line, '{'] : [`${line} {`];
}

/** Escapes each unquoted `#` and `!` in a line with a backslash, so that Keepalived does not read it as a comment. */
function escapeCommentSigns(text: string, escapes: boolean): string {
  if (/[ \t]\\$|\r$|\0/.test(text) || lineReaderLinePattern.test(text))
    throw new RangeError(`this text cannot be written as a line of keepalived.conf: ${text}`);
  return text.replace(commentSigns, (found) => {
    if (found !== '#' && found !== '!') return found;
    if (!escapes) throw new RangeError(`this text cannot be written as a line of keepalived.conf: ${text}`);
    return `\\${found}`;
  });
}

/** Matches `#` and `!`. Backslash escapes and quoted strings are matched as a whole, to skip any `#` or `!` in them. */
const commentSigns = /\\.?|"(?:\\.|[^"\\])*"?|[#!]/gs;

/**
 * True if a `{` at the end of this line would change its meaning. That is the case after an unclosed quote, a final
 * backslash or a final `$`.
 */
function needsBraceOnOwnLine(text: string): boolean {
  return (text.match(/"/g) ?? []).length % 2 === 1 || /[\\$]$/.test(text);
}
