import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { canCrmshStoreUnchanged } from '../../../src/emit/crmsh.ts';
import { emitTarget } from '../../../src/emit/target.ts';
import type { Primitive } from '../../../src/plan/plan.ts';
import { requireTool } from '../../require-tool.ts';
import { hostileTexts } from '../sample-plans.ts';
import { contentOfCib } from './cib-content.ts';
import { Machine } from './machine.ts';
import { planWith } from './plan-with-texts.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-crmsh-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const nasty = fc
  .array(fc.constantFrom(...'\'"\\$`<>&;#-!={}()é日\u00a0 \t\n-a'), { maxLength: 12 })
  .map((characters) => characters.join(''));
const anyText = fc.oneof(fc.string({ unit: 'binary' }), nasty, fc.constantFrom(...hostileTexts));

describe.skipIf(!['crm', 'cibadmin', 'crm_verify'].every(requireTool))('crmsh', () => {
  it('keeps every value that is written for it, next to every comment', () => {
    const machine = new Machine(folder);
    fc.assert(
      fc.property(
        fc.array(anyText.filter(canCrmshStoreUnchanged), { minLength: 40, maxLength: 40 }),
        (texts) => {
          const { value = '' } = emitTarget(planWith(texts), 'configure.crm');
          const reached = contentOfCib(machine.buildCibWithCrmsh(value)).resources as readonly Primitive[];
          const kept = new Map(reached.map(({ id, attributes }) => [id, attributes['iflabel']]));
          expect(texts.map((_, index) => kept.get(`p${index}`))).toEqual(texts);
        },
      ),
      { numRuns: 2 },
    );
  });
});
