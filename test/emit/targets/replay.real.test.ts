import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { removeParametersOfNewerAgents } from '../../../src/emit/commands/release-parameters.ts';
import { runsEverything } from '../../all-inputs.ts';
import { selectInputsCoveringAllFeatures } from '../../cover.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { normaliseCib, normalisePlan } from './cib-content.ts';
import { selectRepresentativePlans } from './covering-plans.ts';
import { Machine } from './machine.ts';
import { renderTarget, writablePlans } from './written-plans.ts';

const hasPrerequisites =
  ['pcs', 'crm', 'cibadmin', 'crm_verify'].every(requireTool) &&
  requireRoot('pcs must find the agent that a plan ships');

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-replay-'));
const machine = new Machine(folder);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.skipIf(!hasPrerequisites)('with the real Pacemaker tools,', () => {
  const plans = selectRepresentativePlans(writablePlans);

  it.each(plans)('the pcs commands build the configuration of the plan in an empty CIB: %s', (_, plan) => {
    expect(normaliseCib(machine.buildCibWithPcs(plan).cib)).toEqual(normalisePlan(plan));
  });

  // Only run crm_verify here. cib-xml.test.ts compares the content of cib.xml with every plan, without Pacemaker.
  it.each(plans)('cib.xml passes crm_verify: %s', (_, plan) => {
    machine.verifyCibText(renderTarget(plan, 'cib.xml'));
  });

  // Without KP2PCM_ALL, crmsh gets a few plans that have each kind of statement and each special character.
  const statementsByPlan = plans.map((named) => {
    const text = renderTarget(named[1], 'configure.crm').replaceAll(/^\s*#.*/gm, '');
    return { named, kinds: new Set(text.match(/^\s*[a-z_]+(?= )|[^\w\s]/gm)), length: text.length };
  });
  const plansForCrmsh = runsEverything
    ? plans
    : selectInputsCoveringAllFeatures(statementsByPlan).map(({ named }) => named);

  it.each(plansForCrmsh)('crmsh builds the configuration of the plan from configure.crm: %s', (_, plan) => {
    expect(normaliseCib(machine.buildCibWithCrmsh(renderTarget(plan, 'configure.crm')))).toEqual(
      normalisePlan(removeParametersOfNewerAgents(plan)),
    );
  });
});
