import { describe, expect, it } from 'vitest';
import { runsEverything } from '../all-inputs.ts';
import { fixtureSubjects, getCachedTranslation, subjects } from '../laws/subjects.ts';
import { requireTool } from '../require-tool.ts';
import {
  describeUnannouncedDifferences,
  sampleScenarios,
  toVerificationSubject,
  verifyWithCrmSimulate,
} from './play.ts';
import { type NamedSubject, selectCoveringSubjects } from './telling-subjects.ts';

const ready = ['crm_simulate', 'cibadmin'].every(requireTool);

/**
 * The number of scenarios per fixture. It is enough to exercise every constraint of a plan. `npm run tool -- verify:fixtures`
 * runs all scenarios.
 */
const scenariosEach = 16;

const clusters = (runsEverything ? subjects : fixtureSubjects)
  .filter(({ name }) => !/^(?:single|multi)\//.test(name))
  .flatMap((subject): NamedSubject[] => {
    const found = toVerificationSubject(getCachedTranslation(subject));
    return found ? [[subject.name, found]] : [];
  });

describe.skipIf(!ready)(
  'crm_simulate places the VIPs as Keepalived does, or a message announces the difference,',
  () => {
    it.each(selectCoveringSubjects(clusters))('for the fixture %s', async (_name, subject) => {
      const report = await verifyWithCrmSimulate(subject, sampleScenarios(subject, scenariosEach));
      expect(describeUnannouncedDifferences(report)).toBe('');
      expect(report.compared).toBeGreaterThan(scenariosEach);
    });
  },
);
