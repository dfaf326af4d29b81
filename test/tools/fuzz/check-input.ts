import { preprocessNodeConfiguration } from '../../../grammar/reader/read-node.ts';
import type { TranslateInput } from '../../../src/pipeline/input-and-result.ts';
import { translate } from '../../../src/pipeline/run-stages.ts';
import { renderAllUserVisibleOutput } from '../../laws/everything-said.ts';
import { findOutcomeMismatches, noOutcomeMismatches } from '../../laws/written-directives.ts';
import { createMemoryTree } from '../../memory-tree.ts';
import { secret } from './inputs.ts';

/**
 * Maps file names to their contents. Each file is the keepalived.conf of one node, except `extra.conf`, which exists as
 * a target for `include`.
 */
export type FuzzInput = Readonly<Record<string, string>>;

export interface Problem {
  /** A short label that is equal for all occurrences of the same bug. The fuzzer saves only one input per label. */
  readonly kind: string;
  readonly details: string;
}

function toTranslateInput(files: FuzzInput): TranslateInput {
  const mains = Object.keys(files).filter((name) => name !== 'extra.conf');
  const nodes = mains.map((path) => ({ name: path.replace('.conf', ''), path, named: true }));
  return { nodes, files: createMemoryTree(files), options: {} };
}

/**
 * Translates the files and returns the first bug that shows, if any. A bug is an exception, output that differs between
 * two runs, a directive with a missing or invalid outcome, or a leaked password.
 */
export function findTranslationBug(files: FuzzInput): Problem | undefined {
  const input = toTranslateInput(files);
  let output: string;
  let faults = noOutcomeMismatches;
  try {
    const translation = translate(input);
    output = renderAllUserVisibleOutput(translation);
    if (output !== renderAllUserVisibleOutput(translate(input)))
      return { kind: 'differs', details: 'two runs do not say the same' };
    if (translation.plan) faults = findOutcomeMismatches(input, translation.plan);
  } catch (error) {
    const [errorMessage = '', stackFrame = ''] = (
      error instanceof Error ? (error.stack ?? '') : String(error)
    ).split(/\n\s*/);
    return {
      kind: `throws at ${stackFrame.replace(/^.*\/([^/]+):\d+\)?$/, '$1')}`,
      details: `${errorMessage}\n${stackFrame}`,
    };
  }
  const broken = Object.entries(faults).filter(([, keys]) => keys.length > 0);
  if (broken.length > 0)
    return {
      kind: `outcomes: ${broken.map(([law]) => law).join()}`,
      details: JSON.stringify(faults, null, 1),
    };
  if (isSecretOnlyInAuthPass(files) && output.includes(secret)) {
    const lines = output.split('\n').filter((line) => line.includes(secret));
    return { kind: 'secret', details: lines.slice(0, 5).join('\n') };
  }
  return undefined;
}

/**
 * The CPU time limit for a fuzz input is a fixed base plus an allowance per character. The characters are counted both
 * before and after preprocessing, and the two counts are added.
 */
const [startMs, characterMs] = [3000, 0.1];

/** Translates the files and returns the first bug that shows, if any. Using too much CPU time also counts as a bug. */
export function findBugOrSlowTranslation(files: FuzzInput): Problem | undefined {
  const before = process.cpuUsage();
  const problem = findTranslationBug(files);
  const { user, system } = process.cpuUsage(before);
  return problem ?? checkCpuTimeLimit(files, (user + system) / 1000);
}

function checkCpuTimeLimit(files: FuzzInput, usedMs: number): Problem | undefined {
  if (usedMs <= startMs) return undefined;
  const input = toTranslateInput(files);
  const inputLength = Object.values(files).reduce((sum, text) => sum + text.length, 0);
  const expandedLength = input.nodes.reduce((sum, { name, path }) => {
    const { logical } = preprocessNodeConfiguration({ path, configId: name, files: input.files }).value;
    return sum + logical.text.length;
  }, 0);
  const allowedMs = startMs + (inputLength + expandedLength) * characterMs;
  if (usedMs <= allowedMs) return undefined;
  return {
    kind: 'slow',
    details: `${usedMs} ms for ${inputLength} characters that become ${expandedLength}`,
  };
}

/**
 * True if the test password occurs only as the value of auth_pass. If a mutation has moved it elsewhere, kp2pcm cannot
 * know that it is a password, and printing it is not a leak.
 */
function isSecretOnlyInAuthPass(files: FuzzInput): boolean {
  const text = Object.values(files).join('\n');
  const asPassword = new RegExp(`(?:^|[ \\t{}])auth_pass[ \\t]+"?${secret}`, 'gm');
  return text.split(secret).length - 1 === [...text.matchAll(asPassword)].length;
}
