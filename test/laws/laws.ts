import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect } from 'vitest';
import { keywordsOf } from '../../docs/generate/keywords-of.ts';
import { type Diagnostic, hasErrors } from '../../grammar/source/diagnostic.ts';
import { companionName } from '../../src/cli/inputs.ts';
import { emitConfig } from '../../src/emit/config-document.ts';
import { listPossibleOutcomes } from '../../src/mapping/default-outcomes/index.ts';
import type { Place, Plan } from '../../src/plan/plan.ts';
import { describeNodes } from '../../src/translate.ts';
import type { Translation } from '../../src/translation.ts';
import { everythingSaid } from './everything-said.ts';
import { expectSoundPlan } from './plan-invariants.ts';
import { type Subject, secret } from './subjects.ts';
import { fateFaults, noFateFaults } from './written-directives.ts';

/** A configuration, what was made of it, and what was understood of its nodes. */
interface Made extends Translation {
  readonly input: Subject['input'];
  readonly understood: ReturnType<typeof describeNodes>;
}

/** What holds for every translation. */
const laws: Readonly<Record<string, (made: Made) => void>> = {
  'there is a plan, or an error that says why not': ({ plan, diagnostics }) =>
    expect(plan === undefined).toBe(hasErrors(diagnostics)),
  'the plan is sound': ({ plan }) => plan && expectSoundPlan(plan),
  'the plan names only places that exist': ({ plan, sources }) =>
    expect(plan ? missingPlaces(plan, sources) : []).toEqual([]),
  'the plan is the same after a way through JSON': ({ plan }) =>
    plan && expect(JSON.parse(JSON.stringify(plan))).toEqual(plan),
  'each directive has one outcome': ({ input, plan }) =>
    plan && expect(fateFaults(input, plan)).toEqual(noFateFaults),
  'explain names each outcome of a keyword': ({ plan }) =>
    expect(plan?.fates.filter(isUnnamed) ?? []).toEqual([]),
  'each outcome has a rule, a reason, and a workaround where something is lost or left to do': ({ plan }) =>
    expect(plan?.fates.filter((fate) => !isExplained(fate)) ?? []).toEqual([]),
  'what is understood of the nodes has the documented shape': ({ input, understood }) => {
    expect(understood.document === undefined).toBe(hasErrors(understood.diagnostics));
    if (!understood.document) return;
    validateConfig(JSON.parse(emitConfig(understood.document)));
    expect(validateConfig.errors ?? []).toEqual([]);
    expect(understood.document.nodes.map(({ name }) => name)).toEqual(input.nodes.map(({ name }) => name));
  },
  'what is said of a node alone is said in the translation': ({ plan, diagnostics, understood }) => {
    if (plan) expect(understood.document).toBeDefined();
    // Whether a cleared nopreempt matters is seen from all nodes alone.
    const codes = new Set(['KP109', ...diagnostics.map(({ code }) => code)]);
    const lineOf = ({ at }: Diagnostic) => `${at?.file}:${at?.line}`;
    // What is the cause of an error is said by the error.
    const causes = new Set(diagnostics.filter(({ severity }) => severity === 'error').map(lineOf));
    const own = understood.document?.nodes.flatMap((node) => node.diagnostics) ?? [];
    expect(
      own.filter((diagnostic) => !codes.has(diagnostic.code) && !causes.has(lineOf(diagnostic))),
    ).toEqual([]);
  },
  'no password stands in any output': (made) => {
    const { document } = made.understood;
    const lines = [everythingSaid(made), document ? emitConfig(document) : ''].join('\n').split('\n');
    expect(lines.filter((line) => line.includes(secret))).toEqual([]);
  },
};

/** Holds all laws against a translation; the error names the one that is broken. */
export function expectLawful({ input }: Subject, translation: Translation): void {
  const made = { ...translation, input, understood: describeNodes(input) };
  for (const [law, hold] of Object.entries(laws)) {
    try {
      hold(made);
    } catch (error) {
      if (error instanceof Error) error.message = `${law}: ${error.message}`;
      throw error;
    }
  }
}

const schema = JSON.parse(readFileSync(new URL('../../docs/config.schema.json', import.meta.url), 'utf8'));
const validateConfig = new Ajv2020({ allErrors: true, strict: true }).compile(schema);

/** Every place that a plan names, wherever in it. */
function placesIn(value: unknown): Place[] {
  if (Array.isArray(value)) return value.flatMap(placesIn);
  if (typeof value !== 'object' || value === null) return [];
  const inside = Object.values(value).flatMap(placesIn);
  const isPlace = 'file' in value && 'line' in value && 'column' in value;
  return isPlace ? [value as Place, ...inside] : inside;
}

function missingPlaces(plan: Plan, sources: Translation['sources']): Place[] {
  const lines = new Map(sources.map((source) => [source.name, source.lines]));
  return placesIn(plan).filter(({ file, line, column }) => {
    // A translation is given what kp2pcm.yaml says, not its text.
    if (file === companionName) return line < 1 || column < 1;
    const text = lines.get(file)?.[line - 1];
    // Passwords are masked in the lines that are shown, so that a line may be longer than it looks.
    return text === undefined || column < 1 || (column > text.length + 1 && !text.includes('********'));
  });
}

/** What Keepalived ignores, and what cannot be written for its checkers, can be any line. */
function isUnnamed({ path, fate, rule, reason }: Plan['fates'][number]): boolean {
  const keywords = keywordsOf(path);
  if (!keywords || rule === 'reader' || fate === 'ignored' || fate === 'unknown') return false;
  return !listPossibleOutcomes(keywords).includes(fate) && !reason.startsWith('This line cannot be written');
}

function isExplained({ fate, reason, rule, wayOut }: Plan['fates'][number]): boolean {
  if (rule === '' || !/^\S.*[.]$/s.test(reason)) return false;
  if (fate !== 'approximate' && fate !== 'manual') return wayOut === undefined;
  // A sentence or two for an administrator, and nothing that the reason has said already.
  const sentences = reason.split(/(?<=[.]) (?=\p{Lu})/u);
  return (
    /^[\p{Lu}`][^\n]{20,}[.]$/u.test(wayOut ?? '') &&
    !sentences.some((sentence) => wayOut?.includes(sentence))
  );
}
