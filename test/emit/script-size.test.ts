import { expect, it } from 'vitest';
import { renderMigrationScripts } from '../../src/emit/scripts/scripts.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { getFixturePlan } from '../docs/fixture-plans.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const countLines = (text: string) => text.split('\n').length - 1;

const renderMigrateScript = (plan: Plan) => renderMigrationScripts(plan, ['migrate.sh'])[0]?.text ?? '';

/** Returns the first page without print_assumed_settings, which only repeats keepalived.conf. */
const renderPlanSpecificSection = (plan: Plan) =>
  (renderMigrateScript(plan).split(/^# Below this line/m)[0] ?? '').replace(
    /^\n# The plan assumes these settings[\s\S]*?^\}\n/m,
    '',
  );

it('what is particular to the plan of the sample pair has at most 120 lines', () => {
  expect(countLines(renderPlanSpecificSection(getFixturePlan('start/haproxy-pair')))).toBeLessThanOrEqual(
    120,
  );
});

it('each further address adds at most nine lines to it, for its resource and the rule on its fail count', () => {
  const countLinesForVipCount = (count: number) => {
    const addresses = Array.from(
      { length: count },
      (_, index) => `192.0.2.${index + 1}/24 label eth0:a${index}`,
    );
    return countLines(renderPlanSpecificSection(planNodes(renderVrrpPair({ addresses })).plan));
  };
  expect(countLinesForVipCount(30) - countLinesForVipCount(10)).toBeLessThanOrEqual(180);
});

it('migrate.sh has each part once, although the scripts that it carries share many', () => {
  const headings =
    renderMigrateScript(getFixturePlan('start/haproxy-pair')).match(/^# === [^=]*(?= =)/gm) ?? [];
  expect(headings).toContain('# === rollback');
  expect(headings).toEqual([...new Set(headings)]);
});
