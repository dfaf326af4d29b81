import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect } from 'vitest';
import { extractKeywordsFromPath } from '../../docs/generate/keywords-of.ts';
import { type Diagnostic, hasErrors } from '../../grammar/source/diagnostic.ts';
import { companionFileName } from '../../src/cli/input/inputs.ts';
import { emitConfig } from '../../src/emit/config-document.ts';
import { listPossibleOutcomesForKeyword } from '../../src/mapping/default-outcomes/index.ts';
import type { Translation } from '../../src/pipeline/input-and-result.ts';
import { describeNodes } from '../../src/pipeline/run-stages.ts';
import type { Place, Plan } from '../../src/plan/plan.ts';
import { renderAllUserVisibleOutput } from './everything-said.ts';
import { expectSoundPlan } from './plan-invariants.ts';
import { type Subject, secret } from './subjects.ts';
import { findOutcomeMismatches, noOutcomeMismatches } from './written-directives.ts';

/** A translation, together with its input and the per-node description that `describeNodes` returns for it. */
interface TranslationUnderTest extends Translation {
  readonly input: Subject['input'];
  readonly understood: ReturnType<typeof describeNodes>;
}

/** The invariants ("laws") that every translation must satisfy. Each key describes the check in its value. */
const laws: Readonly<Record<string, (translation: TranslationUnderTest) => void>> = {
  'there is a plan, or an error that says why not': ({ plan, diagnostics }) =>
    expect(plan === undefined).toBe(hasErrors(diagnostics)),
  'the plan is sound': ({ plan }) => plan && expectSoundPlan(plan),
  'the plan names only places that exist': ({ plan, sources, input }) =>
    expect(plan ? findInvalidSourceLocations(plan, sources, input) : []).toEqual([]),
  'the plan is the same after a way through JSON': ({ plan }) =>
    plan && expect(JSON.parse(JSON.stringify(plan))).toEqual(plan),
  'each directive has one outcome': ({ input, plan }) =>
    plan && expect(findOutcomeMismatches(input, plan)).toEqual(noOutcomeMismatches),
  'explain names each outcome of a keyword': ({ plan }) =>
    expect(plan?.fates.filter(isOutcomeMissingFromExplain) ?? []).toEqual([]),
  'each outcome has a rule, a reason, and a workaround where something is lost or left to do': ({ plan }) =>
    expect(plan?.fates.filter((fate) => !isOutcomeFullyExplained(fate)) ?? []).toEqual([]),
  'what is understood of the nodes has the documented shape': ({ input, understood }) => {
    expect(understood.document === undefined).toBe(hasErrors(understood.diagnostics));
    if (!understood.document) return;
    validateConfig(JSON.parse(emitConfig(understood.document)));
    expect(validateConfig.errors ?? []).toEqual([]);
    expect(understood.document.nodes.map(({ name }) => name)).toEqual(input.nodes.map(({ name }) => name));
  },
  'what is said of a node alone is said in the translation': ({ plan, diagnostics, understood }) => {
    if (plan) expect(understood.document).toBeDefined();
    // Always allow KP109 ("nopreempt has no effect here"). The translation compares all nodes, and may find that this
    // warning about a single node does not matter.
    const codes = new Set(['KP109', ...diagnostics.map(({ code }) => code)]);
    const formatFileAndLine = ({ at }: Diagnostic) => `${at?.file}:${at?.line}`;
    // Allow a node's diagnostic to be missing if the translation reports an error on the same line instead.
    const causes = new Set(diagnostics.filter(({ severity }) => severity === 'error').map(formatFileAndLine));
    const nodeDiagnostics = understood.document?.nodes.flatMap((node) => node.diagnostics) ?? [];
    expect(
      nodeDiagnostics.filter(
        (diagnostic) => !codes.has(diagnostic.code) && !causes.has(formatFileAndLine(diagnostic)),
      ),
    ).toEqual([]);
  },
  'no password stands in any output': (translation) => {
    const { document } = translation.understood;
    const lines = [renderAllUserVisibleOutput(translation), document ? emitConfig(document) : '']
      .join('\n')
      .split('\n');
    expect(lines.filter((line) => line.includes(secret))).toEqual([]);
  },
};

/** Checks a translation against every invariant in `laws`. The error message names the invariant that failed. */
export function expectAllInvariantsHold({ input }: Subject, translation: Translation): void {
  const translationUnderTest = { ...translation, input, understood: describeNodes(input) };
  for (const [law, checkInvariant] of Object.entries(laws)) {
    try {
      checkInvariant(translationUnderTest);
    } catch (error) {
      if (error instanceof Error) error.message = `${law}: ${error.message}`;
      throw error;
    }
  }
}

const schema = JSON.parse(readFileSync(new URL('../../docs/config.schema.json', import.meta.url), 'utf8'));
const validateConfig = new Ajv2020({ allErrors: true, strict: true }).compile(schema);

/** Searches a value recursively and returns every source location (file, line and column) in it. */
function findSourceLocations(value: unknown): Place[] {
  if (Array.isArray(value)) return value.flatMap(findSourceLocations);
  if (typeof value !== 'object' || value === null) return [];
  const nestedLocations = Object.values(value).flatMap(findSourceLocations);
  const isPlace = 'file' in value && 'line' in value && 'column' in value;
  return isPlace ? [value as Place, ...nestedLocations] : nestedLocations;
}

function findInvalidSourceLocations(
  plan: Plan,
  sources: Translation['sources'],
  { files }: Subject['input'],
): Place[] {
  const lines = new Map(sources.map((source) => [source.name, source.lines]));
  return findSourceLocations(plan).filter(({ file, line, column }) => {
    // For kp2pcm.yaml, check only that line and column are positive. The translation receives the parsed settings of
    // that file, so its text is not available here.
    if (file === companionFileName) return line < 1 || column < 1;
    // A warning can also name a line of a script file, and such files are not among the sources.
    const script = lines.has(file) ? undefined : files.read(file);
    const text = (script?.kind === 'text' ? script.text.split('\n') : lines.get(file))?.[line - 1];
    // Accept any column in a line with a masked password, because the original line may be longer than the masked one.
    return text === undefined || column < 1 || (column > text.length + 1 && !text.includes('********'));
  });
}

/**
 * True if a directive got an outcome that `kp2pcm explain` does not list for its keyword. Some outcomes can apply to
 * any keyword and are therefore always accepted, for example when Keepalived ignores the line, or when the line cannot
 * be copied to the configuration of the LVS health checkers.
 */
function isOutcomeMissingFromExplain({ path, fate, rule, reason }: Plan['fates'][number]): boolean {
  const keywords = extractKeywordsFromPath(path);
  if (!keywords || rule === 'reader' || fate === 'ignored' || fate === 'unknown') return false;
  return (
    !listPossibleOutcomesForKeyword(keywords).includes(fate) &&
    !reason.startsWith('This line cannot be written')
  );
}

function isOutcomeFullyExplained({ fate, reason, rule, wayOut }: Plan['fates'][number]): boolean {
  if (rule === '' || !/^\S.*[.]$/s.test(reason)) return false;
  if (fate !== 'approximate' && fate !== 'manual') return wayOut === undefined;
  // Require the workaround to be a full sentence, and to repeat no sentence of the reason.
  const sentences = reason.split(/(?<=[.]) (?=\p{Lu})/u);
  return (
    /^[\p{Lu}`][^\n]{20,}[.]$/u.test(wayOut ?? '') &&
    !sentences.some((sentence) => wayOut?.includes(sentence))
  );
}
