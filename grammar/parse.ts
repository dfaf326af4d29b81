import { type CstNode, CstParser, createToken, type IToken, Lexer, type TokenType } from 'chevrotain';
import {
  type Block,
  type ConfigurationAst,
  type Directive,
  findBlockClosedTooEarly,
  findMissingClosingBraces,
  type MissingClose,
  type Statement,
  type Word,
} from './ast/nodes.ts';
import { parserFindings } from './reader/findings.ts';
import { getSourceSpan, type LogicalText } from './reader/logical-text.ts';
import {
  type Diagnostic,
  type Finding,
  findingsPerStage,
  joinSpans,
  type ReportDetails,
  type Reported,
  report,
  type Span,
} from './source/diagnostic.ts';

/**
 * Converts the children of a parse tree node into statements. Chevrotain groups the children by kind, so they are
 * sorted by line number to restore the order of the file.
 */
function convertToAstStatements(node: CstNode, preprocessed: LogicalText): Statement[] {
  const found: { line: number; statement: Statement }[] = [];
  for (const child of getChildNodes(node, 'directive')) {
    found.push({
      line: getLineIndexOfFirstToken(getChildTokens(child, 'Word')),
      statement: convertToAstDirective(child, preprocessed),
    });
  }
  for (const child of getChildNodes(node, 'block')) {
    const statement: Statement = { kind: 'stray-block', block: convertToAstBlock(child, preprocessed) };
    found.push({ line: getLineIndexOfFirstToken(getChildTokens(child, 'LeftBrace')), statement });
  }
  // Look for unmatched closing braces only at the top level. Inside a block, any `}` simply closes that block.
  if (node.name === 'configuration') {
    for (const token of getChildTokens(node, 'RightBrace')) {
      found.push({
        line: getLineIndexOfFirstToken([token]),
        statement: { kind: 'stray-close', span: getSourceSpanOfToken(token, preprocessed) },
      });
    }
  }
  return found.sort((a, b) => a.line - b.line).map(({ statement }) => statement);
}

function convertToAstDirective(node: CstNode, preprocessed: LogicalText): Directive {
  const wordTokens = getChildTokens(node, 'Word');
  const unclosedQuote = wordTokens.find(({ image }) => image.startsWith('"') && !isQuoted(image));
  const words = wordTokens
    .filter((token) => token !== unclosedQuote)
    .map((token) => convertTokenToAstWord(token, preprocessed));
  const block = getChildNodes(node, 'block')[0];
  // If the line starts with an unclosed quote and so has no words, use an empty keyword, as Keepalived does.
  const [first = createEmptyKeywordForUnclosedQuote(unclosedQuote, preprocessed), ...rest] = words;
  const last = rest.at(-1) ?? first;
  return {
    kind: 'directive',
    words: [first, ...rest],
    text: preprocessed.lines[getLineIndexOfFirstToken(wordTokens)]?.text ?? '',
    ...(unclosedQuote && { unterminatedQuote: getSourceSpanOfToken(unclosedQuote, preprocessed) }),
    span:
      first === last || first.span.file !== last.span.file ? first.span : joinSpans(first.span, last.span),
    ...(block && { block: convertToAstBlock(block, preprocessed) }),
  };
}

function convertToAstBlock(node: CstNode, preprocessed: LogicalText): Block {
  const [open] = getChildTokens(node, 'LeftBrace');
  const [close] = getChildTokens(node, 'RightBrace');
  if (!open) throw new Error('a block without a brace');
  return {
    open: getSourceSpanOfToken(open, preprocessed),
    ...(close && { close: getSourceSpanOfToken(close, preprocessed) }),
    statements: convertToAstStatements(node, preprocessed),
  };
}

function convertTokenToAstWord(token: IToken, preprocessed: LogicalText): Word {
  const quoted = isQuoted(token.image);
  return {
    value: quoted ? token.image.slice(1, -1) : token.image,
    quoted,
    span: getSourceSpanOfToken(token, preprocessed),
  };
}

function isQuoted(image: string): boolean {
  return image.length > 1 && image.startsWith('"') && image.endsWith('"');
}

function createEmptyKeywordForUnclosedQuote(
  unclosedQuote: IToken | undefined,
  preprocessed: LogicalText,
): Word {
  if (!unclosedQuote) throw new Error('a line without a word');
  return { value: '', quoted: true, span: getSourceSpanOfToken(unclosedQuote, preprocessed) };
}

function getSourceSpanOfToken(token: IToken, preprocessed: LogicalText): Span {
  // The token of a `{` or `}` includes the line feed after it. Leave that out, so that messages mark only the brace.
  const length = token.image.endsWith('\n') ? 1 : token.image.length;
  const line = preprocessed.lines[getLineIndexOfFirstToken([token])];
  if (!line) throw new Error('a token outside the logical text');
  const start = (token.startColumn ?? 1) - 1;
  return getSourceSpan(line, start, start + length);
}

/** Returns the line, counted from 0, on which the first token starts in the preprocessed keepalived.conf. */
function getLineIndexOfFirstToken([token]: readonly IToken[]): number {
  return (token?.startLine ?? 1) - 1;
}

function getChildNodes(node: CstNode, name: string): CstNode[] {
  return (node.children[name] ?? []) as CstNode[];
}

function getChildTokens(node: CstNode, name: string): IToken[] {
  return (node.children[name] ?? []) as IToken[];
}

// The tokens below describe keepalived.conf after preprocessing. That text has no comments, and each line holds one
// directive, list entry or brace. Keywords get no tokens of their own: they are ordinary words for the lexer.

const LineEnd = createToken({ name: 'LineEnd', pattern: /\n/, start_chars_hint: ['\n'] });

// Keepalived splits words at space, tab, form feed, vertical tab and CR. A no-break space is part of a word.
const Blank = createToken({
  name: 'Blank',
  pattern: /[ \t\f\v\r]+/,
  start_chars_hint: [' ', '\t', '\f', '\v', '\r'],
  group: Lexer.SKIPPED,
  line_breaks: false,
});

// The brace tokens match a brace only if it ends its line. That is enough, because preprocessing has put each brace
// that opens or closes a block on its own line.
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

// List the character codes that can start a word, as a hint for the Chevrotain lexer. Without the hint, the lexer is
// three times slower, because it cannot derive the codes from a pattern such as `[^ ]`.
const asciiStarts = Array.from({ length: 256 }, (_, code) => code).filter(
  (code) => !' \t\f\v\r\n'.includes(String.fromCharCode(code)),
);
// A word in keepalived.conf may start with a Unicode character, such as a Chinese one. The Chevrotain lexer needs a
// list of all characters that can start a word. Above character code 255, Chevrotain stores only ranges of 255 codes,
// and listing one code enables its whole range. So list one code from each range.
const bucketStarts = Array.from({ length: 257 }, (_, bucket) => Math.max(256, 255 * (bucket + 1)));
/**
 * The lexer token for one word of keepalived.conf, with or without double quotes. If the closing quote is missing, the
 * token extends to the end of the line. A backslash does not escape the closing quote.
 * These forms share one token type, because each further token type makes kp2pcm start more slowly.
 */
const WordToken = createToken({
  name: 'Word',
  pattern: /"[^"\n]*"?|[^ \t\f\v\r\n"]+/,
  line_breaks: false,
  start_chars_hint: [...asciiStarts, ...bucketStarts],
});

/** All token types, in the order in which the lexer tries them. */
const allTokens: TokenType[] = [LineEnd, Blank, LeftBrace, RightBrace, WordToken];

/**
 * Parses the preprocessed keepalived.conf.
 * The grammar accepts any input, even with extra or missing braces, so that a broken file is still read to its end.
 * The grammar has only three rules, because each rule makes kp2pcm start more slowly.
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

/**
 * Creates the lexer for keepalived.conf. `skipValidations` turns off Chevrotain's checks of the token definitions,
 * which saves start-up time. The tests leave the checks on.
 */
export function createLexer(skipValidations: boolean): Lexer {
  return new Lexer(allTokens, {
    ensureOptimizations: true,
    positionTracking: 'onlyStart',
    // Keepalived treats a carriage return inside a line as a space, not as the end of the line.
    lineTerminatorsPattern: /\n/g,
    lineTerminatorCharacters: ['\n'],
    skipValidations,
  });
}

let cachedLexerAndParser: { readonly lexer: Lexer; readonly parser: KeepalivedParser } | undefined;

/**
 * Parses the preprocessed keepalived.conf into a syntax tree. Unbalanced braces and quotes produce diagnostics, not
 * exceptions.
 */
export function parse(preprocessed: LogicalText): Reported<ConfigurationAst> {
  // Building the lexer and the parser takes milliseconds. They are built on first use, so that --help stays fast.
  cachedLexerAndParser ??= { lexer: createLexer(true), parser: new KeepalivedParser(true) };
  const { lexer, parser } = cachedLexerAndParser;
  const { tokens, errors } = lexer.tokenize(preprocessed.text);
  parser.input = tokens;
  const tree = parser.configuration();
  // The grammar accepts every text, so an error here is a bug in kp2pcm and not a mistake of the user.
  const problem = errors[0]?.message ?? parser.errors[0]?.message;
  if (problem !== undefined) throw new Error(`the grammar does not cover this text: ${problem}`);
  const statements = convertToAstStatements(tree, preprocessed);
  const missing = findMissingClosingBraces(statements);
  const diagnostics = missing.map(reportMissingClosingBrace);
  checkBracesAndQuotes(statements, diagnostics, missing.length > 0);
  return { value: { kind: 'configuration', statements }, diagnostics };
}

function checkBracesAndQuotes(
  statements: readonly Statement[],
  diagnostics: Diagnostic[],
  isMissingBraceReported: boolean,
): void {
  const addDiagnostic = (finding: Finding, details: ReportDetails) =>
    diagnostics.push(report(finding, details));
  for (const [index, statement] of statements.entries()) {
    if (diagnostics.length >= findingsPerStage) return;
    if (statement.kind === 'stray-close') {
      diagnostics.push(
        reportUnmatchedClosingBrace(statement.span, findBlockClosedTooEarly(statements, index)),
      );
      continue;
    }
    const { block } = statement;
    if (statement.kind === 'stray-block')
      addDiagnostic(parserFindings.strayOpen, {
        summary: 'this { has no keyword',
        detail: 'Keepalived ignores the {. The matching } then closes the surrounding block.',
        at: statement.block.open,
        help: 'remove it, or put the keyword before it',
      });
    else if (statement.unterminatedQuote)
      addDiagnostic(parserFindings.unterminatedQuote, {
        summary: 'this quote is not closed on its line',
        detail: 'Keepalived keeps the words before it and drops the rest of the line.',
        at: statement.unterminatedQuote,
        help: 'close the quote',
      });
    if (!block) continue;
    if (!block.close && !isMissingBraceReported)
      addDiagnostic(parserFindings.unclosedBlock, {
        summary: 'the block that opens here is never closed',
        detail: 'Keepalived reads the rest of the file as part of this block.',
        at: block.open,
        help: 'add the missing } where the block should end',
      });
    checkBracesAndQuotes(block.statements, diagnostics, isMissingBraceReported);
  }
}

function reportMissingClosingBrace({ before, unclosedBlocks }: MissingClose): Diagnostic {
  const [{ span }] = before.words;
  const [inner] = unclosedBlocks;
  const [first = '}', ...others] = unclosedBlocks.map((head) => `${' '.repeat(head.span.column - 1)}}`);
  return report(parserFindings.unclosedBlock, {
    summary: `a } is missing before ${describeDirective(before)}`,
    detail: `Keepalived reads the line as part of ${inner ? describeDirective(inner) : 'the block'}, so the line and its settings are lost.`,
    at: before.span,
    notes: inner && [{ text: `${describeDirective(inner)} begins here`, at: inner.span }],
    help: 'add the } before this line',
    suggestion: {
      at: { ...span, endLine: span.line, endColumn: span.column },
      text: `${[first.trimStart(), ...others].join('\n')}\n${' '.repeat(span.column - 1)}`,
    },
  });
}

/**
 * Names a directive in a message. A block is named by its keyword and name, such as `vrrp_instance VI_1`. Any other
 * line is named only by its keyword, because the value may be a password.
 */
function describeDirective({ words: [keyword, name], block }: Directive): string {
  return block && name ? `${keyword.value} ${name.value}` : keyword.value;
}

function reportUnmatchedClosingBrace(at: Span, blockClosedEarly: Directive | undefined): Diagnostic {
  const earlyBrace = blockClosedEarly?.block?.close;
  if (!blockClosedEarly || !earlyBrace)
    return report(parserFindings.strayClose, {
      summary: 'this } closes nothing',
      detail: 'Keepalived ignores the }. Usually this means that a block was closed too early.',
      at,
      help: 'remove it, or add the missing {',
    });
  return report(parserFindings.strayClose, {
    summary: `this } ends ${describeDirective(blockClosedEarly)} too early`,
    detail: 'Keepalived ignores the lines after it, up to the next block.',
    at: earlyBrace,
    notes: [{ text: 'as a result, this } closes nothing', at }],
    help: 'remove it',
    suggestion: { at: earlyBrace, text: '' },
  });
}
