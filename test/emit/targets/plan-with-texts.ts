import { finalizeMigrationPlan } from '../../../src/emit/commands/finalize-plan.ts';
import type { Plan, Primitive } from '../../../src/plan/plan.ts';
import { samplePlans } from '../sample-plans.ts';

/** Builds a plan that uses each of the given texts as a parameter value and as a comment. */
export function buildPlanContainingTexts(texts: readonly string[]): Plan {
  const { format: _, planId: __, commands: ___, ...body } = samplePlans['pair'] as Plan;
  const origin = body.cluster.origins.name;
  const resources = texts.map(
    (text, index): Primitive => ({
      kind: 'primitive',
      id: `p${index}`,
      agent: 'ocf:heartbeat:IPaddr2',
      attributes: { ip: `192.0.2.${index + 1}`, iflabel: text },
      operations: [{ name: 'monitor', options: { interval: '10s', timeout: '20s' } }],
      meta: {},
      origin: { ...origin, why: text },
    }),
  );
  return finalizeMigrationPlan({ ...body, resources, constraints: [] });
}
