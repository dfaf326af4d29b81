import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isStoredUnchangedInCib } from '../../../src/mapping/carried-values.ts';
import type { Plan, Primitive } from '../../../src/plan/plan.ts';
import {
  anyText,
  buildFenceDevice,
  dummyService,
  translateWithCompanion,
  yamlValueCases,
} from './hostile-companion.ts';

function getPrimitiveById(plan: Plan, id: string): Primitive {
  const found = plan.resources.find((resource) => resource.id === id);
  if (found?.kind !== 'primitive') throw new Error(`no primitive ${id}`);
  return found;
}

describe('an arbitrary text in kp2pcm.yaml', () => {
  const names = fc.constantFrom(...Object.keys(yamlValueCases));

  it('is either unchanged in the plan, or refused with KP329 and the name of the file', async () => {
    await fc.assert(
      fc.property(names, anyText, (name, text) => {
        const place = yamlValueCases[name];
        if (!place) throw new Error(name);
        const made = translateWithCompanion({ fencing: 'none', services: { s: place.buildService(text) } });
        const value = `${place.prefix ?? ''}${text}`;
        if (!made) return;
        const [suffix, list, key] = place.parameterLocation;
        if (made.plan) {
          expect(getPrimitiveById(made.plan, `s${suffix}`)[list][key]).toBe(value);
          expect(isStoredUnchangedInCib(value)).toBe(true);
        } else {
          const errors = made.diagnostics.filter(({ severity }) => severity === 'error');
          expect(errors.map(({ code, at }) => [code, at?.file])).toEqual([['KP329', 'kp2pcm.yaml']]);
          expect(isStoredUnchangedInCib(value)).toBe(false);
        }
      }),
      { numRuns: 150 },
    );
  });

  it('is refused if it equals the placeholder for the password of another resource', () => {
    const secret = { password: { file: '/root/x' } };
    const collectErrorsForParameter = (fake: string) =>
      translateWithCompanion({
        fencing: { devices: { f: buildFenceDevice(secret) } },
        services: { s: { ...dummyService, parameters: { fake } } },
      })?.diagnostics.filter(({ severity }) => severity === 'error');
    expect(collectErrorsForParameter('@secret:f:password@')?.map(({ code }) => code)).toEqual(['KP329']);
    expect(collectErrorsForParameter('@secret:g:password@')).toEqual([]);
  });
});
