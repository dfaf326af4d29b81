import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { canCrmshStoreValueIntact } from '../../../src/emit/targets/crmsh.ts';
import { emitTarget } from '../../../src/emit/targets/target.ts';
import type { Primitive } from '../../../src/plan/plan.ts';
import { requireTool } from '../../require-tool.ts';
import { hostileTexts } from '../sample-plans.ts';
import { normaliseCib } from './cib-content.ts';
import { Machine } from './machine.ts';
import { buildPlanContainingTexts } from './plan-with-texts.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-crmsh-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const specialCharacterText = fc
  .array(fc.constantFrom(...'\'"\\$`<>&;#-!={}()é日\u00a0 \t\n-a'), { maxLength: 12 })
  .map((characters) => characters.join(''));
const anyText = fc.oneof(
  fc.string({ unit: 'binary' }),
  specialCharacterText,
  fc.constantFrom(...hostileTexts),
);

describe.skipIf(!['crm', 'cibadmin', 'crm_verify'].every(requireTool))('crmsh', () => {
  it('loads arbitrary parameter values from configure.crm unchanged, whatever the comments contain', async () => {
    const machine = new Machine(folder);
    await fc.assert(
      fc.property(
        fc.array(anyText.filter(canCrmshStoreValueIntact), { minLength: 40, maxLength: 40 }),
        (texts) => {
          const { value = '' } = emitTarget(buildPlanContainingTexts(texts), 'configure.crm');
          const loadedResources = normaliseCib(machine.buildCibWithCrmsh(value))
            .resources as readonly Primitive[];
          const labelsById = new Map(
            loadedResources.map(({ id, attributes }) => [id, attributes['iflabel']]),
          );
          expect(texts.map((_, index) => labelsById.get(`p${index}`))).toEqual(texts);
        },
      ),
      { numRuns: 2 },
    );
  });
});
