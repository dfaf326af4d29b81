import type { ConfigurationAst, Statement } from '../../grammar/ast/nodes.ts';
import { parse } from '../../grammar/parse.ts';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import { createMemoryTree } from '../memory-tree.ts';

/** Parses a keepalived.conf text into a syntax tree. `others` maps the names of included files to their texts. */
export function parseConfigText(
  text: string,
  others: Readonly<Record<string, string>> = {},
): ConfigurationAst {
  const files = createMemoryTree({ ...others, 'lb1.conf': text });
  return parse(preprocessNodeConfiguration({ path: 'lb1.conf', configId: 'lb1', files }).value.logical).value;
}

/**
 * Reduces a syntax tree to its words and nesting, without source locations. Tests compare the results to check that two
 * differently formatted texts are the same configuration.
 */
export function toComparableAst({ statements }: ConfigurationAst): unknown {
  return statements.map(toComparableStatement);
}

function toComparableStatement(statement: Statement): unknown {
  if (statement.kind === 'stray-close') return statement.kind;
  const block = statement.block && {
    closed: statement.block.close !== undefined,
    statements: statement.block.statements.map(toComparableStatement),
  };
  if (statement.kind === 'stray-block') return { kind: statement.kind, block };
  return {
    words: statement.words.map(({ value, quoted }) => (quoted ? `"${value}"` : value)),
    text: statement.text,
    openQuote: statement.unterminatedQuote !== undefined,
    block,
  };
}

export function parseToComparableAst(text: string, others: Readonly<Record<string, string>> = {}): unknown {
  return toComparableAst(parseConfigText(text, others));
}
