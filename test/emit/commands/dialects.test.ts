import { describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { buildOrderedPcsCommands } from '../../../src/emit/commands/commands.ts';
import { finalizeMigrationPlan } from '../../../src/emit/commands/finalize-plan.ts';
import { quoteWord, replaceVariablesWithDefaults } from '../../../src/emit/commands/words.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import type { PcsDialect } from '../../../src/plan/translate-options.ts';
import { samplePlans } from '../sample-plans.ts';

function stripGeneratedPlanFields({ format: _, planId: __, commands: ___, ...body }: Plan) {
  return body;
}

const body = stripGeneratedPlanFields(samplePlans['single file'] as Plan);
const getLastCommandArguments = (pcs: PcsDialect) =>
  finalizeMigrationPlan(body, pcs).commands.at(-1)?.argv.slice(3);
const emitMigrateScriptForPcsVersion = (pcs: PcsDialect) =>
  emitArtefacts(finalizeMigrationPlan(body, pcs), ['migrate.sh'], pcs)[0]?.text ?? '';

describe('the commands for one version of pcs', () => {
  it('pass a location rule as separate arguments up to pcs 0.11, and as one string for 0.12', () => {
    const head = ['VI_1', 'rule', 'id=VI_1-only-node2-rule', 'constraint-id=VI_1-only-node2', 'score=-20'];
    const words = ['kp_x', 'eq', '1', 'and', '#uname', 'eq', 'node2'];
    expect(getLastCommandArguments('0.10')).toEqual([...head, ...words]);
    expect(getLastCommandArguments('0.11')).toEqual([...head, ...words]);
    expect(getLastCommandArguments('0.12')).toEqual([...head, words.join(' ')]);
  });

  it('keep an assumed node name as a shell variable, even inside the string of a rule', () => {
    const rule = buildOrderedPcsCommands(body, '0.12').at(-1)?.words.at(-1);
    if (rule === undefined) throw new Error('no rule');
    expect(quoteWord(rule)).toBe(`'kp_x eq 1 and #uname eq '"$NODE2"`);
    expect(replaceVariablesWithDefaults([rule])).toEqual(['kp_x eq 1 and #uname eq node2']);
  });

  it('come with a migrate.sh that records this version in PCS, which a portable one does not', () => {
    expect(emitMigrateScriptForPcsVersion('0.12')).toMatch(/^PCS=0\.12 /m);
    expect(emitMigrateScriptForPcsVersion('portable')).not.toMatch(/^PCS=/m);
  });
});
