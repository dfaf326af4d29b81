import type { Plan } from '../../src/plan/plan.ts';
import { renderJsonCodeBlock } from './marked-blocks.ts';

/**
 * Returns the JSON example for docs/reference/plan-format.md. To keep it short, it shows only four lists of the plan, and only
 * the first element of each list.
 */
export function renderPlanExample({ format, planId, resources, constraints, fates, commands }: Plan): string {
  const lists = { resources, constraints, fates, commands };
  const first = Object.entries(lists).map(([name, elements]) => [name, elements.slice(0, 1)]);
  return renderJsonCodeBlock({ format, planId, ...Object.fromEntries(first) });
}
