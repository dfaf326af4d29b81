import type { Plan } from '../../../src/plan/plan.ts';
import { buildTranslateInputForFixture, translatedCases } from '../../fixtures.ts';
import { translate } from '../../lazy-advice.ts';

/** The result of translating every fixture with --plain. */
export const plainTranslations = translatedCases.map((fixture) => {
  const input = buildTranslateInputForFixture(fixture);
  return { name: fixture.name, ...translate({ ...input, options: { ...input.options, plain: true } }) };
});

/** The plans of the fixtures that can be translated with --plain. */
export const plainPlans: readonly { readonly name: string; readonly plan: Plan }[] =
  plainTranslations.flatMap(({ name, plan }) => (plan ? [{ name, plan }] : []));
