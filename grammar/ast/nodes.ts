import { lookUpKeyword, rootTable } from '../directives/index.ts';
import type { DirectiveTable } from '../directives/spec.ts';
import type { Span } from '../source/diagnostic.ts';

/** A word of a directive, as Keepalived splits the line. The value is the text without its surrounding quotes. */
export interface Word {
  readonly value: string;
  readonly quoted: boolean;
  readonly span: Span;
}

/**
 * One line of keepalived.conf, together with the block in braces that follows it, if any. The line is either a keyword
 * with its arguments or an entry of a list such as virtual_ipaddress.
 */
export interface Directive {
  readonly kind: 'directive';
  /** The words of the line. There is at least one: the keyword, or the first word of a list entry. */
  readonly words: readonly [Word, ...Word[]];
  /**
   * The text of the line, without comments and with each `$NAME` replaced by its value. kp2pcm parses the command of a
   * track script or notify script from this text.
   */
  readonly text: string;
  /** The position of a quote that is never closed. Keepalived drops the rest of the line from there. */
  readonly unterminatedQuote?: Span;
  readonly span: Span;
  readonly block?: Block;
}

export interface Block {
  readonly open: Span;
  /** The position of the closing brace. It is absent if the file ends before the block is closed. */
  readonly close?: Span;
  readonly statements: readonly Statement[];
}

export type Statement =
  | Directive
  /** An opening brace that has no directive before it. */
  | { readonly kind: 'stray-block'; readonly block: Block }
  /** A closing brace that has no matching opening brace. */
  | { readonly kind: 'stray-close'; readonly span: Span };

/** The syntax tree of a whole configuration. It keeps every line, nested as the braces in the file specify. */
export interface ConfigurationAst {
  readonly kind: 'configuration';
  readonly statements: readonly Statement[];
}

/**
 * Returns a copy of a syntax tree in which every directive is replaced by calling `change(directive, context)`.
 * The callback returns a pair: the new directive, and the `context` for the directives nested in its block.
 */
export function mapDirectives<Around>(
  statements: readonly Statement[],
  context: Around,
  change: (directive: Directive, context: Around) => readonly [changed: Directive, inside: Around],
): Statement[] {
  return statements.map((statement) => {
    if (statement.kind === 'stray-close') return statement;
    const [changed, innerContext] =
      statement.kind === 'directive' ? change(statement, context) : [statement, context];
    const { block } = statement;
    if (!block) return changed;
    return {
      ...changed,
      block: { ...block, statements: mapDirectives(block.statements, innerContext, change) },
    };
  });
}

/** Describes a place where a closing brace is missing before a line. */
export interface MissingClose {
  readonly before: Directive;
  /** The blocks that are still open because the closing brace is missing. The innermost block comes first. */
  readonly unclosedBlocks: readonly Directive[];
  /**
   * The block in which a line belongs, when a missing `}` has put that line into an inner block. For example, if
   * virtual_ipaddress is not closed and a `priority` line follows, this field is the surrounding vrrp_instance. Absent
   * if the line belongs at the top level of keepalived.conf.
   */
  readonly owner?: Directive;
}

interface OpenBlock {
  readonly table: DirectiveTable;
  readonly head?: Directive;
}

/**
 * Finds the places where closing braces are missing. A brace is missing before a line whose keyword is invalid in the
 * current block but valid in a surrounding block. Returns an empty list if all blocks are closed, or if the keywords do
 * not explain the unbalanced braces.
 */
export function findMissingClosingBraces(statements: readonly Statement[]): readonly MissingClose[] {
  if (!statements.some(hasUnclosedBlock)) return [];
  const found: MissingClose[] = [];
  const stack: OpenBlock[] = [{ table: rootTable }];
  let last: Directive | undefined;
  for (const line of iterateLinesAndBraces(statements)) {
    if (line === '}') {
      if (stack.length === 1) return [];
      stack.pop();
    } else if (line === '{') {
      const spec = last && lookUpKeyword(stack.at(-1)?.table ?? [], last.words[0].value);
      stack.push({ table: spec?.children ?? [], ...(last && { head: last }) });
    } else {
      const keyword = line.words[0].value;
      const validDepth = stack.findLastIndex(({ table }) => lookUpKeyword(table, keyword));
      if (validDepth >= 0 && validDepth < stack.length - 1) {
        const open = stack.splice(validDepth + 1).flatMap(({ head }) => head ?? []);
        const intendedBlock = stack[validDepth]?.head;
        found.push({
          before: line,
          unclosedBlocks: open.reverse(),
          ...(intendedBlock && { owner: intendedBlock }),
        });
      }
      last = line;
    }
  }
  return found;
}

/**
 * Finds the top-level block that an extra `}` closed too early.
 * The mistake is recognised by its two effects. The remaining lines of the block end up at the top level, where their
 * keywords are invalid. The last `}` of the block then has no matching `{`.
 * @param strayBraceIndex The position of that unmatched `}` in `statements`.
 */
export function findBlockClosedTooEarly(
  statements: readonly Statement[],
  strayBraceIndex: number,
): Directive | undefined {
  let next: Directive | undefined;
  for (let index = strayBraceIndex - 1; index >= 0; index--) {
    const statement = statements[index];
    if (statement?.kind !== 'directive') return undefined;
    const spec = lookUpKeyword(rootTable, statement.words[0].value);
    if (spec) {
      const acceptsNextLine =
        next !== undefined && lookUpKeyword(spec.children ?? [], next.words[0].value) !== undefined;
      return acceptsNextLine && statement.block?.close ? statement : undefined;
    }
    next = statement;
  }
  return undefined;
}

function hasUnclosedBlock(statement: Statement): boolean {
  return statement.kind !== 'stray-close' && statement.block !== undefined && !statement.block.close;
}

/** Returns all directives of a configuration, including those in nested blocks. */
export function listAllDirectives(statements: readonly Statement[]): Directive[] {
  return [...iterateLinesAndBraces(statements)].filter((line) => typeof line !== 'string');
}

/** Yields the directives and braces of a configuration in the order of the file. */
export function* iterateLinesAndBraces(statements: readonly Statement[]): Generator<Directive | '{' | '}'> {
  for (const statement of statements) {
    if (statement.kind === 'stray-close') yield '}';
    if (statement.kind === 'directive') yield statement;
    if (statement.kind === 'stray-close' || !statement.block) continue;
    yield '{';
    yield* iterateLinesAndBraces(statement.block.statements);
    if (statement.block.close) yield '}';
  }
}
