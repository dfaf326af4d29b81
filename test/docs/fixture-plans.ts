import { translate } from '../../src/pipeline/run-stages.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { buildTranslateInputForFixture, translatedCases } from '../fixtures.ts';

/** The migration plans of all fixtures that kp2pcm can translate, by fixture name. */
export const fixturePlans: ReadonlyMap<string, Plan> = new Map(
  translatedCases.map((fixture) => {
    const { plan } = translate(buildTranslateInputForFixture(fixture));
    if (!plan) throw new Error(`${fixture.name} is not translated`);
    return [fixture.name, plan];
  }),
);

/** Returns the migration plan of the named fixture, or throws if there is no such fixture. */
export function getFixturePlan(name: string): Plan {
  const plan = fixturePlans.get(name);
  if (!plan) throw new Error(`there is no fixture ${name}`);
  return plan;
}
