import { type Advice, thirdMachine } from '../../../plan/advice.ts';
import type { Plan } from '../../../plan/plan.ts';
import { escapeToSingleLine } from '../../../shell/quote-text.ts';

/** Returns the advice of a plan, unless somebody has damaged it in plan.json. */
export function readAdvice({ advice }: Plan): Advice | undefined {
  const lists = [advice?.options, advice?.gains, advice?.costs, [advice?.command]];
  const isValid = lists.every(
    (list) => Array.isArray(list) && list.every((text) => typeof text === 'string'),
  );
  return isValid ? advice : undefined;
}

/** Returns the sentences that introduce the command of an advice. */
export function introduceAdvice({ options }: Advice): string {
  const machine = options.includes(thirdMachine)
    ? ` Replace ${thirdMachine} with a small third machine, which many clusters can share.`
    : '';
  return `With ${options.join(' ')}, the migration is worth it.${machine}`;
}

export function listGainsAndCostsOfAdvice({ gains, costs }: Advice): string[] {
  return [...gains.map((text) => `Gain: ${text}`), ...costs.map((text) => `Cost: ${text}`)];
}

/** Returns an advice as lines for a terminal. */
export function listLinesOfAdvice(advice: Advice): string[] {
  const details = [advice.command, ...listGainsAndCostsOfAdvice(advice)];
  return [
    escapeToSingleLine(introduceAdvice(advice)),
    ...details.map((line) => `  ${escapeToSingleLine(line)}`),
  ];
}
