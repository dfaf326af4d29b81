import type { ConfigurationAst, Directive, Statement, Word } from './ast/nodes.ts';
import { readByParentOnly } from './reader/read-node.ts';

/**
 * AST → keepalived.conf. The parser reads the same AST from it, except for places.
 *
 * @throws RangeError when no text can express a line: Keepalived has no escape for a comment sign outside quotes or for what
 * its line reader takes for itself, and takes away spaces before a backslash at the end, a carriage return there, and what
 * follows a NUL
 */
export function printConfiguration({ statements }: ConfigurationAst, { indent = '    ' } = {}): string {
  const lines = statements.flatMap((statement) => {
    const keyword = statement.kind === 'directive' ? /^\S*/.exec(statement.text)?.[0] : undefined;
    return printedLines(statement, indent, readByParentOnly.has(keyword ?? ''));
  });
  return lines.map((line) => `${line}\n`).join('');
}

/**
 * The line of some words, in quotes where they were and where they must be. No word can hold a `"`, a line feed or a NUL.
 */
export function lineOfWords(words: readonly Word[]): string {
  return words
    .map(({ value, quoted }, index) => {
      const must = value === '' || /[\s#!{}]|^\\$/.test(value) || (index === 0 && readersOwn.test(value));
      return quoted || must ? `"${value}"` : value;
    })
    .join(' ');
}

/** What the line reader itself processes at the start of a line. */
const readersOwn = /^(?:@|~(?:SEQ|LST)|\$\w+=|include[rmwba]?$)/;

/** A second condition on a line is a word to Keepalived; printed at the start of a line it would be the first. */
const readersOwnLine = /^(?:@|~(?:SEQ|LST)|\$\w+=|include[rmwba]?(?:\s|$))/;

/** @param escapes - It is in a block of which comments are cut once only, so that a backslash protects a sign. */
function printedLines(statement: Statement, indent: string, escapes: boolean): string[] {
  if (statement.kind === 'stray-close') return ['}'];
  const head = statement.kind === 'directive' ? headLines(statement, escapes) : ['{'];
  const { block } = statement;
  if (!block) return head;
  const inside = block.statements.flatMap((inner) => printedLines(inner, indent, escapes));
  return [...head, ...inside.map((line) => indent + line), ...(block.close ? ['}'] : [])];
}

/** A directive up to the brace of its block. */
function headLines({ text, block }: Directive, escapes: boolean): string[] {
  const line = writable(text, escapes);
  if (!block) return [line];
  return swallowsBrace(text) ? [line, '{'] : [`${line} {`];
}

/** A line with the backslashes before its `#` and `!` that the reader takes away. */
function writable(text: string, escapes: boolean): string {
  if (/[ \t]\\$|\r$|\0/.test(text) || readersOwnLine.test(text))
    throw new RangeError(`this text cannot be written as a line of keepalived.conf: ${text}`);
  return text.replace(commentSigns, (found) => {
    if (found !== '#' && found !== '!') return found;
    if (!escapes) throw new RangeError(`this text cannot be written as a line of keepalived.conf: ${text}`);
    return `\\${found}`;
  });
}

/** Comment signs, and before them all that hides one: a backslash, and quotes. */
const commentSigns = /\\.?|"(?:\\.|[^"\\])*"?|[#!]/gs;

/** After an open quote a brace is plain text, a backslash has an effect only at the end of its line, and `$` uses `{`. */
function swallowsBrace(text: string): boolean {
  return (text.match(/"/g) ?? []).length % 2 === 1 || /[\\$]$/.test(text);
}
