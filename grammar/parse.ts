import { type CstNode, CstParser, createToken, type IToken, Lexer, type TokenType } from 'chevrotain';
import {
  type Block,
  type ConfigurationAst,
  closedTooEarly,
  type Directive,
  type MissingClose,
  missingCloses,
  type Statement,
  type Word,
} from './ast/nodes.ts';
import { parserFindings } from './reader/findings.ts';
import { type LogicalText, mappedSpan } from './reader/logical-text.ts';
import {
  type Diagnostic,
  type Finding,
  findingsPerStage,
  type ReportDetails,
  type Reported,
  report,
  type Span,
  spanBetween,
} from './source/diagnostic.ts';

/** Every token ends up in a node. Those of a rule come sorted by kind; the line that each starts on gives their order back. */
function statementsOf(node: CstNode, logical: LogicalText): Statement[] {
  const found: { line: number; statement: Statement }[] = [];
  for (const child of nodes(node, 'directive')) {
    found.push({ line: lineOf(tokens(child, 'Word')), statement: buildDirective(child, logical) });
  }
  for (const child of nodes(node, 'block')) {
    const statement: Statement = { kind: 'stray-block', block: buildBlock(child, logical) };
    found.push({ line: lineOf(tokens(child, 'LeftBrace')), statement });
  }
  // A block closes once; only the whole text has right braces of its own.
  if (node.name === 'configuration') {
    for (const token of tokens(node, 'RightBrace')) {
      found.push({ line: lineOf([token]), statement: { kind: 'stray-close', span: spanOf(token, logical) } });
    }
  }
  return found.sort((a, b) => a.line - b.line).map(({ statement }) => statement);
}

function buildDirective(node: CstNode, logical: LogicalText): Directive {
  const all = tokens(node, 'Word');
  const open = all.find(({ image }) => image.startsWith('"') && !isQuoted(image));
  const words = all.filter((token) => token !== open).map((token) => wordOf(token, logical));
  const block = nodes(node, 'block')[0];
  // A line that starts with an open quote has no word; Keepalived sees an empty keyword there.
  const [first = emptyWord(open, logical), ...rest] = words;
  const last = rest.at(-1) ?? first;
  return {
    kind: 'directive',
    words: [first, ...rest],
    text: logical.lines[lineOf(all)]?.text ?? '',
    ...(open && { unterminatedQuote: spanOf(open, logical) }),
    span:
      first === last || first.span.file !== last.span.file ? first.span : spanBetween(first.span, last.span),
    ...(block && { block: buildBlock(block, logical) }),
  };
}

function buildBlock(node: CstNode, logical: LogicalText): Block {
  const [open] = tokens(node, 'LeftBrace');
  const [close] = tokens(node, 'RightBrace');
  if (!open) throw new Error('a block without a brace');
  return {
    open: spanOf(open, logical),
    ...(close && { close: spanOf(close, logical) }),
    statements: statementsOf(node, logical),
  };
}

function wordOf(token: IToken, logical: LogicalText): Word {
  const quoted = isQuoted(token.image);
  return { value: quoted ? token.image.slice(1, -1) : token.image, quoted, span: spanOf(token, logical) };
}

function isQuoted(image: string): boolean {
  return image.length > 1 && image.startsWith('"') && image.endsWith('"');
}

function emptyWord(open: IToken | undefined, logical: LogicalText): Word {
  if (!open) throw new Error('a line without a word');
  return { value: '', quoted: true, span: spanOf(open, logical) };
}

function spanOf(token: IToken, logical: LogicalText): Span {
  // A brace's token holds the line feed after it.
  const length = token.image.endsWith('\n') ? 1 : token.image.length;
  const line = logical.lines[lineOf([token])];
  if (!line) throw new Error('a token outside the logical text');
  const start = (token.startColumn ?? 1) - 1;
  return mappedSpan(line, start, start + length);
}

/** The logical line, from 0, of the first of some tokens. */
function lineOf([token]: readonly IToken[]): number {
  return (token?.startLine ?? 1) - 1;
}

function nodes(node: CstNode, name: string): CstNode[] {
  return (node.children[name] ?? []) as CstNode[];
}

function tokens(node: CstNode, name: string): IToken[] {
  return (node.children[name] ?? []) as IToken[];
}

// The lexer works on the logical text: one directive, entry or brace a line, comments gone. Keywords are data, not tokens.

const LineEnd = createToken({ name: 'LineEnd', pattern: /\n/, start_chars_hint: ['\n'] });

// keepalived splits words at space, tab, form feed, vertical tab and CR; a no-break space is a part of a word.
const Blank = createToken({
  name: 'Blank',
  pattern: /[ \t\f\v\r]+/,
  start_chars_hint: [' ', '\t', '\f', '\v', '\r'],
  group: Lexer.SKIPPED,
  line_breaks: false,
});

// In the logical text a brace is alone on its line.
const LeftBrace = createToken({
  name: 'LeftBrace',
  pattern: /\{\n/,
  start_chars_hint: ['{'],
  line_breaks: true,
});
const RightBrace = createToken({
  name: 'RightBrace',
  pattern: /\}\n/,
  start_chars_hint: ['}'],
  line_breaks: true,
});

// The class is negated, so the lexer cannot work out the first characters by itself, and without a hint it is three times
// slower. It keeps them in buckets: one for each code below 256, then one for every 255 codes; one of each is enough.
const asciiStarts = Array.from({ length: 256 }, (_, code) => code).filter(
  (code) => !' \t\f\v\r\n'.includes(String.fromCharCode(code)),
);
const bucketStarts = Array.from({ length: 257 }, (_, bucket) => Math.max(256, 255 * (bucket + 1)));
/**
 * A word: quoted, plain, or a quote that nothing closes. One token for all three, since each costs start-up time.
 * No escape exists inside quotes: a backslash before the closing quote does not protect it.
 */
const WordToken = createToken({
  name: 'Word',
  pattern: /"[^"\n]*"?|[^ \t\f\v\r\n"]+/,
  line_breaks: false,
  start_chars_hint: [...asciiStarts, ...bucketStarts],
});

/** In the order in which they are tried. */
const allTokens: TokenType[] = [LineEnd, Blank, LeftBrace, RightBrace, WordToken];

/**
 * The grammar of the logical text. Every sequence of tokens matches: what Keepalived reports and skips
 * (a stray brace, a missing one) has a place of its own, so that the rest of the file is still read.
 * Three rules, because each costs start-up time.
 */
export class KeepalivedParser extends CstParser {
  configuration = this.RULE('configuration', () => {
    this.MANY(() =>
      this.OR([
        { ALT: () => this.SUBRULE(this.directive) },
        { ALT: () => this.SUBRULE(this.block) },
        { ALT: () => this.CONSUME(RightBrace) },
      ]),
    );
  });

  directive = this.RULE('directive', () => {
    this.AT_LEAST_ONE(() => this.CONSUME(WordToken));
    this.CONSUME(LineEnd);
    this.OPTION(() => this.SUBRULE(this.block));
  });

  block = this.RULE('block', () => {
    this.CONSUME(LeftBrace);
    this.MANY(() =>
      this.OR([{ ALT: () => this.SUBRULE(this.directive) }, { ALT: () => this.SUBRULE(this.block) }]),
    );
    this.OPTION(() => this.CONSUME(RightBrace));
  });

  constructor(skipValidations: boolean) {
    super(allTokens, { maxLookahead: 1, skipValidations, nodeLocationTracking: 'none' });
    this.performSelfAnalysis();
  }
}

/** `skipValidations` saves start-up time; the tests build both with validations on. */
export function createLexer(skipValidations: boolean): Lexer {
  return new Lexer(allTokens, {
    ensureOptimizations: true,
    positionTracking: 'onlyStart',
    // A carriage return within a line is a space to Keepalived, not the end of the line.
    lineTerminatorsPattern: /\n/g,
    lineTerminatorCharacters: ['\n'],
    skipValidations,
  });
}

let shared: { readonly lexer: Lexer; readonly parser: KeepalivedParser } | undefined;

/** Parses a logical text. Total: whatever is odd about the braces or quotes becomes a node and a diagnostic. */
export function parse(logical: LogicalText): Reported<ConfigurationAst> {
  // Built at the first use and kept: construction costs several milliseconds, which --help need not pay.
  shared ??= { lexer: createLexer(true), parser: new KeepalivedParser(true) };
  const { lexer, parser } = shared;
  const { tokens, errors } = lexer.tokenize(logical.text);
  parser.input = tokens;
  const tree = parser.configuration();
  // Every text matches the tokens and every token sequence the grammar: an error here is ours, not the user's.
  const problem = errors[0]?.message ?? parser.errors[0]?.message;
  if (problem !== undefined) throw new Error(`the grammar does not cover this text: ${problem}`);
  const statements = statementsOf(tree, logical);
  const missing = missingCloses(statements);
  const diagnostics = missing.map(closeMissingBefore);
  inspect(statements, diagnostics, missing.length > 0);
  return { value: { kind: 'configuration', statements }, diagnostics };
}

function inspect(statements: readonly Statement[], diagnostics: Diagnostic[], isExplained: boolean): void {
  const say = (finding: Finding, details: ReportDetails) => diagnostics.push(report(finding, details));
  for (const [place, statement] of statements.entries()) {
    if (diagnostics.length >= findingsPerStage) return;
    if (statement.kind === 'stray-close') {
      diagnostics.push(strayClose(statement.span, closedTooEarly(statements, place)));
      continue;
    }
    const { block } = statement;
    if (statement.kind === 'stray-block')
      say(parserFindings.strayOpen, {
        summary: 'this { has no keyword',
        detail: 'Keepalived ignores the {. The matching } then closes the surrounding block.',
        at: statement.block.open,
        help: 'remove it, or put the keyword before it',
      });
    else if (statement.unterminatedQuote)
      say(parserFindings.unterminatedQuote, {
        summary: 'this quote is not closed on its line',
        detail: 'Keepalived keeps the words before it and drops the rest of the line.',
        at: statement.unterminatedQuote,
        help: 'close the quote',
      });
    if (!block) continue;
    if (!block.close && !isExplained)
      say(parserFindings.unclosedBlock, {
        summary: 'the block that opens here is never closed',
        detail: 'Keepalived reads the rest of the file as part of this block.',
        at: block.open,
        help: 'add the missing } where the block should end',
      });
    inspect(block.statements, diagnostics, isExplained);
  }
}

function closeMissingBefore({ before, open }: MissingClose): Diagnostic {
  const [{ span }] = before.words;
  const [inner] = open;
  const [first = '}', ...others] = open.map((head) => `${' '.repeat(head.span.column - 1)}}`);
  return report(parserFindings.unclosedBlock, {
    summary: `a } is missing before ${headOf(before)}`,
    detail: `Keepalived reads the line as part of ${inner ? headOf(inner) : 'the block'}, so the line and its settings are lost.`,
    at: before.span,
    notes: inner && [{ text: `${headOf(inner)} begins here`, at: inner.span }],
    help: 'add the } before this line',
    suggestion: {
      at: { ...span, endLine: span.line, endColumn: span.column },
      text: `${[first.trimStart(), ...others].join('\n')}\n${' '.repeat(span.column - 1)}`,
    },
  });
}

/** A block's keyword and name. Of other lines only the keyword: the value may be a password. */
function headOf({ words: [keyword, name], block }: Directive): string {
  return block && name ? `${keyword.value} ${name.value}` : keyword.value;
}

function strayClose(at: Span, owner: Directive | undefined): Diagnostic {
  const early = owner?.block?.close;
  if (!owner || !early)
    return report(parserFindings.strayClose, {
      summary: 'this } closes nothing',
      detail: 'Keepalived ignores the }. Usually this means that a block was closed too early.',
      at,
      help: 'remove it, or add the missing {',
    });
  return report(parserFindings.strayClose, {
    summary: `this } ends ${headOf(owner)} too early`,
    detail: 'Keepalived ignores the lines after it, up to the next block.',
    at: early,
    notes: [{ text: 'as a result, this } closes nothing', at }],
    help: 'remove it',
    suggestion: { at: early, text: '' },
  });
}
