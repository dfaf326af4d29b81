import { lookUp, rootTable } from '../directives/index.ts';
import type { DirectiveTable } from '../directives/spec.ts';
import type { Span } from '../source/diagnostic.ts';

/** A word of a directive, as Keepalived splits it: quotes are gone, nothing else is. */
export interface Word {
  readonly value: string;
  readonly quoted: boolean;
  readonly span: Span;
}

/** One logical line: a keyword with its words, or an entry of a list; with the block that follows, if any. */
export interface Directive {
  readonly kind: 'directive';
  /** At least one. The first is the keyword, or the first word of an entry. */
  readonly words: readonly [Word, ...Word[]];
  /** The line as Keepalived sees it after comments and definitions: script strings are split again from it. */
  readonly text: string;
  /** A quote was opened and never closed; Keepalived drops the rest of the line. */
  readonly unterminatedQuote?: Span;
  readonly span: Span;
  readonly block?: Block;
}

export interface Block {
  readonly open: Span;
  /** Absent: the file ended first. */
  readonly close?: Span;
  readonly statements: readonly Statement[];
}

export type Statement =
  | Directive
  /** A `{` that follows no directive. */
  | { readonly kind: 'stray-block'; readonly block: Block }
  /** A `}` that closes nothing. */
  | { readonly kind: 'stray-close'; readonly span: Span };

/** What the author wrote, with the author's nesting; nothing is dropped. */
export interface ConfigurationAst {
  readonly kind: 'configuration';
  readonly statements: readonly Statement[];
}

/**
 * The statements with other directives. `change` gets each directive with the value for the surrounding block, and returns it
 * with the value for its own block.
 */
export function mapDirectives<Around>(
  statements: readonly Statement[],
  around: Around,
  change: (directive: Directive, around: Around) => readonly [changed: Directive, inside: Around],
): Statement[] {
  return statements.map((statement) => {
    if (statement.kind === 'stray-close') return statement;
    const [changed, inside] =
      statement.kind === 'directive' ? change(statement, around) : [statement, around];
    const { block } = statement;
    if (!block) return changed;
    return { ...changed, block: { ...block, statements: mapDirectives(block.statements, inside, change) } };
  });
}

/** A line before which the } of a block is missing. */
export interface MissingClose {
  readonly before: Directive;
  /** The blocks that should have ended there, innermost first. */
  readonly open: readonly Directive[];
  /** The block that it belongs to; absent at the root. */
  readonly owner?: Directive;
}

interface OpenBlock {
  readonly table: DirectiveTable;
  readonly head?: Directive;
}

/**
 * Where } are missing, by the keywords: a line that its block does not know, and a block around that one does, comes after the
 * end of its block. Nothing if all blocks are closed, or if the keywords do not explain the braces.
 */
export function missingCloses(statements: readonly Statement[]): readonly MissingClose[] {
  if (!statements.some(isUnclosed)) return [];
  const found: MissingClose[] = [];
  const stack: OpenBlock[] = [{ table: rootTable }];
  let last: Directive | undefined;
  for (const line of linesOf(statements)) {
    if (line === '}') {
      if (stack.length === 1) return [];
      stack.pop();
    } else if (line === '{') {
      const spec = last && lookUp(stack.at(-1)?.table ?? [], last.words[0].value);
      stack.push({ table: spec?.children ?? [], ...(last && { head: last }) });
    } else {
      const keyword = line.words[0].value;
      const home = stack.findLastIndex(({ table }) => lookUp(table, keyword));
      if (home >= 0 && home < stack.length - 1) {
        const open = stack.splice(home + 1).flatMap(({ head }) => head ?? []);
        const owner = stack[home]?.head;
        found.push({ before: line, open: open.reverse(), ...(owner && { owner }) });
      }
      last = line;
    }
  }
  return found;
}

/**
 * The block of the root that a } has closed too early, given the place of a } that closes nothing: before it are lines that
 * the root does not know, and before them a block that does.
 */
export function closedTooEarly(statements: readonly Statement[], place: number): Directive | undefined {
  let next: Directive | undefined;
  for (let index = place - 1; index >= 0; index--) {
    const statement = statements[index];
    if (statement?.kind !== 'directive') return undefined;
    const spec = lookUp(rootTable, statement.words[0].value);
    if (spec) {
      const isOwner = next !== undefined && lookUp(spec.children ?? [], next.words[0].value) !== undefined;
      return isOwner && statement.block?.close ? statement : undefined;
    }
    next = statement;
  }
  return undefined;
}

function isUnclosed(statement: Statement): boolean {
  return statement.kind !== 'stray-close' && statement.block !== undefined && !statement.block.close;
}

/** All directives of a text, also those in blocks. */
export function directivesOf(statements: readonly Statement[]): Directive[] {
  return [...linesOf(statements)].filter((line) => typeof line !== 'string');
}

/** The lines and braces of a text, one after the other. */
export function* linesOf(statements: readonly Statement[]): Generator<Directive | '{' | '}'> {
  for (const statement of statements) {
    if (statement.kind === 'stray-close') yield '}';
    if (statement.kind === 'directive') yield statement;
    if (statement.kind === 'stray-close' || !statement.block) continue;
    yield '{';
    yield* linesOf(statement.block.statements);
    if (statement.block.close) yield '}';
  }
}
