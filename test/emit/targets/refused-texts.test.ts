import { describe, expect, it } from 'vitest';
import { emitTarget } from '../../../src/emit/targets/target.ts';
import { buildPlanContainingTexts } from './plan-with-texts.ts';

describe('a parameter value that an output format cannot represent', () => {
  it.each([
    ['configure.crm', 'a\tb'],
    ['configure.crm', 'ends with \\'],
    ['configure.crm', 'say \\"hello\\"'],
    ['configure.crm', '"déjà"'],
    ['cib.xml', 'bell \u0007'],
    ['ha_cluster.yml', 'bell \u0007'],
  ] as const)('gives an error that names the parameter, and no output: %s with %j', (target, text) => {
    const { value, diagnostics } = emitTarget(buildPlanContainingTexts(['harmless', text]), target);
    expect(value).toBeUndefined();
    expect(diagnostics.map(({ code, severity, summary }) => ({ code, severity, summary }))).toEqual([
      { code: 'KP320', severity: 'error', summary: `${target} cannot represent the parameter iflabel of p1` },
    ]);
  });
});
