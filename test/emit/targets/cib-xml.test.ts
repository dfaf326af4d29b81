import { describe, expect, it } from 'vitest';
import { addParametersForNewerAgents } from '../../../src/emit/commands/release-parameters.ts';
import { normaliseCib, normalisePlan } from './cib-content.ts';
import { renderTarget, writablePlans } from './written-plans.ts';

describe('cib.xml', () => {
  it.each(writablePlans)('has the properties, resources and constraints of the plan: %s', (_, plan) => {
    expect(normaliseCib(renderTarget(plan, 'cib.xml'))).toEqual(
      normalisePlan(addParametersForNewerAgents(plan)),
    );
  });
});

describe('configure.crm', () => {
  it('is generated without an error for every test plan', () => {
    for (const [name, plan] of writablePlans)
      expect(() => renderTarget(plan, 'configure.crm'), name).not.toThrow();
  });
});
