import type { ReaderLine } from '../../grammar/reader/logical-text.ts';
import { compareText } from '../../grammar/source/diagnostic.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { type BoundDirective, walkBound } from '../keepalived/words/bound-directive.ts';
import { type Fate, type FateKind, isLoss, lineOf, placeOf } from '../plan/plan.ts';
import type { RuleOutcome } from './contribution.ts';
import type { ExampleNames } from './default-outcomes/entry.ts';
import { defaultOutcomeOf } from './default-outcomes/index.ts';

/** The `rule` that plan.json records for a default outcome. The value is part of the plan format. */
export const defaultRuleName = 'disposition';

/**
 * Gives every directive of the input exactly one outcome. What Keepalived ignores or does not know needs no rule; then the
 * outcomes of the rules apply; what no rule handles has a default outcome.
 * Two rules with different outcomes for one directive are a defect of kp2pcm, not of the input: that throws.
 */
export function decideOutcomes(
  configurations: readonly NodeConfiguration[],
  readerLines: readonly ReaderLine[],
  byRule: readonly (RuleOutcome & { readonly rule: string })[],
  names: ExampleNames,
): Fate[] {
  const spoken = new Map<BoundDirective, RuleOutcome & { readonly rule: string }>();
  for (const outcome of byRule) {
    const other = spoken.get(outcome.directive);
    if (other && (other.rule !== outcome.rule || other.fate !== outcome.fate)) {
      throw new Error(
        `two outcomes for ${outcome.directive.path}: ${other.rule} says ${other.fate}, ${outcome.rule} says ${outcome.fate}`,
      );
    }
    if (!other) spoken.set(outcome.directive, outcome);
  }
  const settled = configurations.flatMap((configuration) =>
    [...walkBound(configuration.directives)].map((bound) => settle(bound, configuration, spoken, names)),
  );
  return mergeReadings([...settled, ...readerLines.map(createReaderOutcome)]);
}

function settle(
  bound: BoundDirective,
  { ignored }: NodeConfiguration,
  spoken: ReadonlyMap<BoundDirective, RuleOutcome & { readonly rule: string }>,
  names: ExampleNames,
): Fate {
  const common = { ...placeOf(bound.directive.span), path: bound.path };
  if (bound.verdict?.kind === 'unknown')
    return { ...common, fate: 'unknown', reason: bound.verdict.reason, rule: 'daemon' };
  const reason = ignored.get(bound);
  if (reason !== undefined) return { ...common, fate: 'ignored', reason, rule: 'daemon' };
  const own = spoken.get(bound);
  if (own) {
    const { directive: _, ...words } = own;
    return { ...common, ...words };
  }
  const defaultOutcome = defaultOutcomeOf(bound.keywords, names);
  const words = isLoss(defaultOutcome.fate) && isBare(bound, ignored) ? bare : defaultOutcome;
  return { ...common, ...words, rule: defaultRuleName };
}

const bare = {
  fate: 'not-needed',
  reason: 'This block contains nothing that Keepalived uses, so it had no effect.',
} as const;

/** A block without entries: init scripts and templates write such blocks. A block with a name has an effect by its name. */
function isBare(
  { directive: { block, words }, children }: BoundDirective,
  ignored: NodeConfiguration['ignored'],
): boolean {
  if (block === undefined || words.length > 1) return false;
  return children.every((child) => child.verdict !== undefined || ignored.has(child));
}

const readerReasons: Record<ReaderLine['kind'], readonly [effective: string, idle: string]> = {
  definition: ['The variable is replaced by its value wherever it is used.', 'The variable is not used.'],
  include: [
    'The included file is read at this point.',
    'Keepalived logs that there is no file to read and continues.',
  ],
  condition: ['The line applies on this node.', 'The condition is not true on any of the given nodes.'],
  sequence: [
    'The line is read once for each value of the sequence.',
    'Keepalived logs an error and ignores the line.',
  ],
};

function createReaderOutcome({ kind, label, effective, span }: ReaderLine): Fate {
  const reason = readerReasons[kind][effective ? 0 : 1];
  return {
    ...placeOf(span),
    path: label,
    fate: effective ? 'exact' : 'ignored',
    reason,
    rule: 'reader',
  };
}

/**
 * A line that several nodes read (a shared file) has one outcome: the least faithful of theirs. A directive that a
 * sequence repeats has one for each of its texts.
 */
function mergeReadings(settled: readonly Fate[]): Fate[] {
  const isCondition = ({ rule, path }: Fate) => rule === 'reader' && path.startsWith('@');
  // If a line with an `@id` applies on some node, the line itself has its outcome.
  const holding = new Set(settled.filter((outcome) => !isCondition(outcome)).map(lineOf));
  const merged = new Map<string, Fate>();
  for (const outcome of settled) {
    if (isCondition(outcome) && holding.has(lineOf(outcome))) continue;
    const key = `${lineOf(outcome)}:${outcome.column}:${outcome.path}`;
    const known = merged.get(key);
    if (!known || faithfulness.indexOf(outcome.fate) > faithfulness.indexOf(known.fate))
      merged.set(key, outcome);
  }
  return [...merged.values()].sort(byPlace);
}

const faithfulness: readonly FateKind[] = [
  'ignored',
  'not-needed',
  'exact',
  'equivalent',
  'unknown',
  'approximate',
  'manual',
];

function byPlace(a: Fate, b: Fate): number {
  return compareText(a.file, b.file) || a.line - b.line || a.column - b.column || compareText(a.path, b.path);
}
