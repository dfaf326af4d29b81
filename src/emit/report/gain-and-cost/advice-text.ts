import { type Advice, thirdMachine } from '../../../plan/advice.ts';
import type { Plan } from '../../../plan/plan.ts';
import { escapeToSingleLine } from '../../../shell/quote-text.ts';

/** The warning that a tool such as Ansible manages Keepalived. */
const managedByTool = 'KP690';

/**
 * Returns the plan without the warning about such a tool. Its user must change the tool with any options, and still needs
 * to know the best ones.
 */
export function assumeToolsArePrepared(plan: Plan): Plan {
  const warnings = plan.warnings?.filter(({ code }) => code !== managedByTool);
  return warnings && warnings.length !== plan.warnings?.length ? { ...plan, warnings } : plan;
}

export interface ShownAdvice extends Advice {
  /** The code of a warning that the user must also resolve before the verdict is "worth it". */
  readonly remainingWarning?: string;
}

/** Returns the advice of a plan, unless somebody has damaged it in plan.json. */
export function readAdvice({ advice, warnings = [] }: Plan): ShownAdvice | undefined {
  const lists = [advice?.options, advice?.gains, advice?.costs, [advice?.command, advice?.benefit ?? '']];
  const isValid = lists.every(
    (list) => Array.isArray(list) && list.every((text) => typeof text === 'string'),
  );
  if (!advice || !isValid) return undefined;
  const remains = warnings.some(({ code, accepted }) => code === managedByTool && accepted === undefined);
  return remains ? { ...advice, remainingWarning: managedByTool } : advice;
}

/** Returns the sentences that introduce the command of an advice. */
export function introduceAdvice({ options, benefit, remainingWarning }: ShownAdvice): string {
  const machine = options.includes(thirdMachine)
    ? ` Replace ${thirdMachine} with a small third machine, which many clusters can share.`
    : '';
  const condition = remainingWarning ? ` and once ${remainingWarning} is resolved,` : '';
  return `With ${options.join(' ')},${condition} ${benefit ?? 'the migration is worth it if you need its gains'}.${machine}`;
}

export function listGainsAndCostsOfAdvice({ gains, costs }: Advice): string[] {
  return [...gains.map((text) => `Gain: ${text}`), ...costs.map((text) => `Cost: ${text}`)];
}

/** Returns an advice as lines for a terminal. */
export function listLinesOfAdvice(advice: ShownAdvice, points = listGainsAndCostsOfAdvice(advice)): string[] {
  const details = [advice.command, ...points];
  return [
    escapeToSingleLine(introduceAdvice(advice)),
    ...details.map((line) => `  ${escapeToSingleLine(line)}`),
  ];
}
