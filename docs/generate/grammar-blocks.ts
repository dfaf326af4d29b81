import type { ISerializedGast } from 'chevrotain';
import type { Statement } from '../../grammar/ast/nodes.ts';
import { createLexer, KeepalivedParser, parse } from '../../grammar/parse.ts';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import type { Span } from '../../grammar/source/diagnostic.ts';
import type { Blocks } from './marked-blocks.ts';

/**
 * Returns the generated sections of grammar/README.md. They show a small example configuration after each parsing
 * stage, and the grammar in EBNF.
 */
export function generateGrammarSections(text: string, line: string): Blocks {
  const { value, diagnostics } = preprocessExample(text);
  const { tokens } = createLexer(false).tokenize(value.logical.text);
  const ast = parse(value.logical).value;
  const readerLineDescriptions = value.readerLines.map(
    ({ kind, label, effective, span }) =>
      `${formatSpan(span)}  ${kind} ${label}${effective ? '' : ', which does not hold'}`,
  );
  const messages = diagnostics.map(({ severity, code, summary, at }) => {
    const place = at ? `${formatSpan(at)}  ` : '';
    return `${place}${severity}[${code}]: ${summary}`;
  });
  return {
    line: toCodeBlock(line),
    'line-logical': toCodeBlock(preprocessExample(line).value.logical.text),
    input: toCodeBlock(text),
    logical: toCodeBlock(value.logical.text),
    'reader-lines': toCodeBlock([...readerLineDescriptions, ...messages].join('\n')),
    tokens: toCodeBlock(
      joinTokenNames(
        tokens.map(({ tokenType, image }) => ({ name: tokenType.name, ends: image.endsWith('\n') })),
      ),
    ),
    ast: toCodeBlock(ast.statements.flatMap((statement) => formatStatementTree(statement, '')).join('\n')),
    ebnf: toCodeBlock(
      new KeepalivedParser(false).getSerializedGastProductions().map(formatProduction).join('\n'),
    ),
  };
}

function preprocessExample(text: string) {
  const files = {
    read: () => ({ kind: 'text', text }) as const,
    match: () => [],
  };
  return preprocessNodeConfiguration({ path: 'lb1.conf', configId: 'lb1', files });
}

function toCodeBlock(text: string): string {
  return `\`\`\`\n${text.trimEnd()}\n\`\`\``;
}

/** Joins token names with spaces. A token that ends a line of the configuration also ends the line of output. */
function joinTokenNames(tokens: readonly { readonly name: string; readonly ends: boolean }[]): string {
  return tokens.map(({ name, ends }) => `${name}${ends ? '\n' : ' '}`).join('');
}

function formatSpan({ line, column, endColumn }: Span): string {
  return `${line}:${column}-${endColumn - 1}`;
}

function formatStatementTree(statement: Statement, indent: string): string[] {
  if (statement.kind !== 'directive') return [`${indent}${statement.kind}`];
  const words = statement.words.map(({ value, quoted, span }) => {
    return `${quoted ? JSON.stringify(value) : value}@${formatSpan(span)}`;
  });
  const inside = (statement.block?.statements ?? []).flatMap((child) =>
    formatStatementTree(child, `${indent}  `),
  );
  return [`${indent}directive ${words.join(' ')}`, ...inside];
}

/** Formats one grammar rule of the parser as a line of EBNF. */
function formatProduction(rule: ISerializedGast & { readonly name?: string }): string {
  return `${rule.name} = ${formatSequence(getGrammarChildren(rule))} ;`;
}

function getGrammarChildren({ definition }: ISerializedGast): readonly ISerializedGast[] {
  return definition ?? [];
}

function formatSequence(parts: readonly ISerializedGast[]): string {
  return parts.map(formatGrammarPart).join(' ');
}

function formatGrammarPart(part: ISerializedGast & { readonly name?: string }): string {
  switch (part.type) {
    case 'NonTerminal':
    case 'Terminal':
      return part.name ?? '';
    case 'Option':
      return `[ ${formatSequence(getGrammarChildren(part))} ]`;
    case 'Repetition':
      return `{ ${formatSequence(getGrammarChildren(part))} }`;
    case 'RepetitionMandatory':
      return `${formatSequence(getGrammarChildren(part))} { ${formatSequence(getGrammarChildren(part))} }`;
    case 'Alternation':
      return `( ${getGrammarChildren(part).map(formatGrammarPart).join(' | ')} )`;
    case 'Alternative':
      return formatSequence(getGrammarChildren(part));
    default:
      throw new RangeError(`no EBNF for ${part.type}`);
  }
}
