// The plans of earlier releases have only sentences where today's plans have the fields that decide the verdict. The
// patterns in this file match those released sentences, so they do not change when a message is reworded.

import type { WarningEffect } from '../../grammar/source/diagnostic.ts';
import type { Plan, PlanWarning } from '../plan/plan.ts';

/** Returns a warning with its `effect`, which kp2pcm 0.5.0 did not store. */
export function addEffectToStoredWarning(warning: PlanWarning): PlanWarning {
  const effect = warning.effect ?? readEffect(warning);
  return effect ? { ...warning, effect } : warning;
}

function readEffect({ code, detail = '' }: PlanWarning): WarningEffect | undefined {
  if (code === 'KP358') return remainingProblem.test(detail) ? 'problem-remains' : 'problem-may-end';
  if (code !== 'KP382') return undefined;
  if (detail.includes('counts, with weight')) return 'only-weight-counts';
  return detail.includes('because the check fails') ? 'vips-fail-back' : 'failover-is-lost';
}

const remainingProblem = /^Today.* the problem remains/s;

/** The first pattern that matches the instruction of a step "Change what SCRIPT does" gives its warning. */
const codesOfSteps: readonly (readonly [code: string, pattern: RegExp])[] = [
  ['KP384', /its script is not among the given files/],
  ['KP382', /stops? Keepalived to give up/],
  ['KP383', /starts? Keepalived/],
  ['KP386', /as soon as Keepalived is stopped/],
  ['KP572', /may depend on Keepalived/],
];

/** Finds the existing problems, and the warnings about scripts and fencing, in a plan without a list of warnings. */
export function recoverWarningsOfStoredPlan({ manualSteps, faults = [] }: Plan): PlanWarning[] {
  const ofSteps = manualSteps
    .filter(({ title }) => title.startsWith('Change what '))
    .flatMap(({ title, instruction, from }) => {
      const [code] = codesOfSteps.find(([, pattern]) => pattern.test(instruction)) ?? [];
      return code === undefined ? [] : { code, summary: title, detail: instruction, from };
    });
  // The codes of the other existing problems are not known.
  const ofFaults = faults.map(
    (fault): PlanWarning => ({
      ...fault,
      code: remainingProblem.test(fault.detail) ? 'KP358' : '',
      isExisting: true,
    }),
  );
  const ofFencing = manualSteps.flatMap(({ title, from }) =>
    title === 'Decide on fencing' ? { code: 'KP303', summary: title, from } : [],
  );
  return [...ofSteps, ...ofFencing, ...ofFaults];
}
