import { emitTarget } from '../../../src/emit/targets/target.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { getFixturePlans } from '../../docs/fixture-plans.ts';
import { samplePlans } from '../sample-plans.ts';

/** All sample plans and fixture plans, each with its name. */
export const allPlans: readonly (readonly [name: string, plan: Plan])[] = [
  ...Object.entries(samplePlans).map(([name, plan]) => [`sample ${name}`, plan] as const),
  ...getFixturePlans(),
];

/** The formats for other tools refuse a command with a secret. */
export const writablePlans: typeof allPlans = allPlans.filter(([, plan]) => !plan.commandsWithSecrets);

/** Renders a plan in a target format. Throws if the format cannot represent the plan. */
export function renderTarget(plan: Plan, name: Parameters<typeof emitTarget>[1]): string {
  const { value } = emitTarget(plan, name);
  if (value === undefined) throw new Error(`${name} is not written`);
  return value;
}
