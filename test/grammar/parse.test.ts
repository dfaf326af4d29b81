import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Statement } from '../../grammar/ast/nodes.ts';
import { createLexer, KeepalivedParser, parse } from '../../grammar/parse.ts';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import { createMemoryTree } from '../memory-tree.ts';

function parseText(text: string) {
  const files = createMemoryTree({ 'keepalived.conf': text });
  return parse(
    preprocessNodeConfiguration({ path: 'keepalived.conf', configId: 'lb1', files }).value.logical,
  );
}

/**
 * Converts a syntax tree into nested arrays and objects that are easy to compare. For example, `a b { c }` becomes `[{
 * 'a|b': ['c'] }]`.
 */
function simplifySyntaxTree(statements: readonly Statement[]): unknown[] {
  return statements.map((statement) => {
    if (statement.kind === 'stray-close') return '}';
    const inside = statement.block && simplifySyntaxTree(statement.block.statements);
    if (statement.kind === 'stray-block') return { inside };
    const words = statement.words.map((word) => word.value).join('|');
    return inside ? { [words]: inside } : words;
  });
}

it('lexer and parser pass Chevrotain’s own validations', () => {
  expect(createLexer(false).lexerDefinitionErrors).toEqual([]);
  expect(() => new KeepalivedParser(false)).not.toThrow();
});

describe('the parser builds the expected words and blocks', () => {
  it.each([
    ['a b "c d" { e\nf { g } }\nh', [{ 'a|b|c d': ['e', { f: ['g'] }] }, 'h']],
    ['a\n\n{ }', [{ a: [] }]],
    ['{ a }', [{ inside: ['a'] }]],
    ['a { { b } }', [{ a: [{ inside: ['b'] }] }]],
    ['a }\nb', ['a', '}', 'b']],
    ['a { b', [{ a: ['b'] }]],
    ['a "" b', ['a||b']],
    ['pa"s s"', ['pa|s s']],
    ["x 'a b'", ["x|'a|b'"]],
    ['state\u00a0BACKUP', ['state\u00a0BACKUP']],
    ['a\tb\fc\vd', ['a|b|c|d']],
    ['naïve 名前', ['naïve|名前']],
  ])('for %j', (text, expected) => {
    expect(simplifySyntaxTree(parseText(text).value.statements)).toEqual(expected);
  });
});

describe('an unbalanced brace or quote', () => {
  it.each([
    ['a { b }\n}', 'KP040', 2, 1],
    ['a {\n  b {\n }', 'KP041', 1, 3],
    ['a\n{ { b } }', 'KP042', 2, 3],
    ['a "b\nc', 'KP043', 1, 3],
  ])('in %j is reported once, as %s at line %i, column %i', (text, code, line, column) => {
    const { diagnostics } = parseText(text);
    expect(diagnostics).toMatchObject([{ code, at: { line, column } }]);
  });

  it('does not stop the parser from reading the rest of the file', () => {
    expect(simplifySyntaxTree(parseText('a { b }\n}\nc { d }').value.statements)).toEqual([
      { a: ['b'] },
      '}',
      { c: ['d'] },
    ]);
  });
});

it('the parser throws no exception on random text', async () => {
  const piece = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.constantFrom('{', '}', '"', '\\', '\n', '#', '$A', '${A}', '@x ', '~SEQ(I,2) ', '$A=', 'include x\n'),
  );
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 40 }), (pieces) => {
      parseText(pieces.join(''));
    }),
    { numRuns: 1500 },
  );
});

it('comments, blank lines, CRLF and indentation do not change the syntax tree', async () => {
  const word = fc.stringMatching(/^[a-z][a-z0-9_./:-]{0,8}$/);
  const line = fc.array(word, { minLength: 1, maxLength: 4 }).map((words) => words.join(' '));
  const tree = fc.letrec<{ node: unknown }>((tie) => ({
    node: fc.oneof(
      { depthSize: 'small' },
      line,
      fc.record({ head: line, body: fc.array(tie('node'), { maxLength: 3 }) }),
    ),
  })).node;
  const gap = fc.constantFrom('\n', '\r\n', '\n\n', ' # note\n', '\n! note\n\t');
  await fc.assert(
    fc.property(
      fc.array(tree, { maxLength: 4 }),
      fc.array(gap, { minLength: 1, maxLength: 5 }),
      (trees, gaps) => {
        let used = 0;
        const printSyntaxNode = (node: unknown, eol: () => string): string => {
          if (typeof node === 'string') return node + eol();
          const { head, body } = node as { head: string; body: unknown[] };
          return `${head} {${eol()}${body.map((child) => printSyntaxNode(child, eol)).join('')}}${eol()}`;
        };
        const plain = trees.map((node) => printSyntaxNode(node, () => '\n')).join('');
        const varied = trees
          .map((node) => printSyntaxNode(node, () => gaps[used++ % gaps.length] ?? '\n'))
          .join('');
        expect(simplifySyntaxTree(parseText(varied).value.statements)).toEqual(
          simplifySyntaxTree(parseText(plain).value.statements),
        );
      },
    ),
    { numRuns: 300 },
  );
});
