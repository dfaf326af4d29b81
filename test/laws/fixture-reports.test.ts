import { expect, it } from 'vitest';
import { listOpenTasks } from '../../src/emit/report/open-tasks.ts';
import { renderReportAndRunbook } from '../../src/emit/report/report.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import { getFixturePlans } from '../docs/fixture-plans.ts';
import { renderRunbookText } from '../emit/report/sample-reports.ts';

it('a comment has one task for each check box of the report that is not a warning', () => {
  for (const [name, plan] of getFixturePlans()) {
    const boxes = renderReportAndRunbook(plan).report.text.match(
      /^- \[ \] (?!\*\*(?:Warning|Existing problem): )/gm,
    );
    expect(listOpenTasks(plan).length, name).toBe(boxes?.length ?? 0);
  }
});

it('the standard profile needs --force only for transition-delay', () => {
  const plans = [...getFixturePlans().values()].filter(({ agents }) => agents === 'standard');
  expect(plans.length).toBeGreaterThan(50);
  const forced = plans.flatMap(({ commands }) => commands.filter(({ argv }) => argv.includes('--force')));
  expect([...new Set(forced.map(({ argv }) => argv.join(' ')))]).toEqual([
    'pcs property set --force transition-delay=100ms',
  ]);
});

it('the runbook says how to avoid each kp2pcm agent, in all fixtures', () => {
  for (const [name, plan] of getFixturePlans()) {
    const text = renderRunbookText(plan);
    expect(text, name).not.toContain('| Remove the directive. |');
    for (const agent of getResourceLookupTables(plan)
      .primitives.map((one) => one.agent)
      .filter((one) => one.startsWith('ocf:kp2pcm:')))
      expect(text, name).toMatch(new RegExp(`^\\| ${agent} .*(?: in \\S|:\\d).* \\| .+\\. \\|$`, 'm'));
  }
});
