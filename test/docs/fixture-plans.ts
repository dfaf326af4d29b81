import { translate } from '../../src/pipeline/run-stages.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { buildTranslateInputForFixture, translatedCases } from '../fixtures.ts';

/** A fixture is translated at its first use, because most test files need only one or two. */
const plansByName = new Map<string, Plan>();

/** Returns the migration plan of the named fixture, or throws if there is no such fixture. */
export function getFixturePlan(name: string): Plan {
  const fixture = translatedCases.find((candidate) => candidate.name === name);
  if (!fixture) throw new Error(`there is no fixture ${name}`);
  const plan = plansByName.get(name) ?? translate(buildTranslateInputForFixture(fixture)).plan;
  if (!plan) throw new Error(`${name} is not translated`);
  plansByName.set(name, plan);
  return plan;
}

/** Returns the migration plans of all fixtures that kp2pcm can translate, by fixture name. */
export const getFixturePlans = (): ReadonlyMap<string, Plan> =>
  new Map(translatedCases.map(({ name }) => [name, getFixturePlan(name)]));
