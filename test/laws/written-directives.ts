import type { Statement } from '../../grammar/ast/nodes.ts';
import { parse } from '../../grammar/parse.ts';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import type { TranslateInput } from '../../src/pipeline/input-and-result.ts';
import type { Plan } from '../../src/plan/plan.ts';

interface Place {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

const formatLocationKey = ({ file, line, column }: Place) => `${file}:${line}:${column}`;

/**
 * Yields every directive in the syntax tree, whether or not Keepalived accepts it. Each result has the source location
 * and the directive's words, prefixed with the words of the enclosing blocks.
 */
function* walkDirectives(
  statements: readonly Statement[],
  parentPath: string,
): Generator<{ at: Place; text: string }> {
  for (const statement of statements) {
    if (statement.kind === 'stray-close') continue;
    const text =
      statement.kind === 'directive'
        ? `${parentPath}/${statement.words.map(({ value }) => value).join(' ')}`
        : parentPath;
    if (statement.kind === 'directive') yield { at: statement.span, text };
    if (statement.block) yield* walkDirectives(statement.block.statements, text);
  }
}

/**
 * Collects the directives of all nodes by source location, and the locations of preprocessor lines such as `include`.
 * One location can have several directives, for example when `~SEQ` repeats a line.
 */
function collectDirectivesByLocation({ nodes, files }: TranslateInput) {
  const directives = new Map<string, Set<string>>();
  const readerLines = new Set<string>();
  for (const { name, path } of nodes) {
    const { value } = preprocessNodeConfiguration({ path, configId: name, files });
    for (const { span } of value.readerLines) readerLines.add(formatLocationKey(span));
    for (const { at, text } of walkDirectives(parse(value.logical).value.statements, '')) {
      const key = formatLocationKey(at);
      directives.set(key, (directives.get(key) ?? new Set()).add(text));
    }
  }
  return { directives, readerLines };
}

/** The source locations that break the rule that every directive has exactly one outcome in the plan. */
export interface OutcomeMismatches {
  readonly withoutOutcome: readonly string[];
  readonly withoutDirective: readonly string[];
  readonly tooMany: readonly string[];
  readonly twice: readonly string[];
}

export function findOutcomeMismatches(input: TranslateInput, plan: Plan): OutcomeMismatches {
  const { directives, readerLines } = collectDirectivesByLocation(input);
  const counts = new Map<string, number>();
  const keys = new Map<string, number>();
  for (const fate of plan.fates) {
    counts.set(formatLocationKey(fate), (counts.get(formatLocationKey(fate)) ?? 0) + 1);
    const key = `${formatLocationKey(fate)} ${fate.path}`;
    keys.set(key, (keys.get(key) ?? 0) + 1);
  }
  const getMaxOutcomeCount = (key: string) =>
    (directives.get(key)?.size ?? 0) + (readerLines.has(key) ? 1 : 0);
  return {
    withoutOutcome: [...directives.keys()].filter((key) => !counts.has(key)),
    withoutDirective: [...counts.keys()].filter((key) => !directives.has(key) && !readerLines.has(key)),
    tooMany: [...counts].flatMap(([key, count]) => (count > getMaxOutcomeCount(key) ? [key] : [])),
    twice: [...keys].flatMap(([key, count]) => (count > 1 ? [key] : [])),
  };
}

export const noOutcomeMismatches: OutcomeMismatches = {
  withoutOutcome: [],
  withoutDirective: [],
  tooMany: [],
  twice: [],
};
