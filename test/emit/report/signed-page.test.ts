import { expect, test } from 'vitest';
import { comparePlans } from '../../../src/diff/compare-plans.ts';
import { summarizeChanges } from '../../../src/diff/summary.ts';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import { formatSeconds } from '../../../src/plan/failover-time.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { renderReportText, renderRunbookText } from './sample-reports.ts';

test('the report, migrate.sh and kp2pcm diff state the same failover time', () => {
  const addresses = ['10.0.0.5/24', '10.0.0.6/24', '10.0.0.7/24'];
  const before = planNodes(renderVrrpPair()).plan;
  const { plan } = planNodes(renderVrrpPair({ addresses }));
  const time = formatSeconds(plan.cluster.failoverMs);
  expect(time).not.toBe(formatSeconds(before.cluster.failoverMs));
  expect(renderReportText(plan)).toContain(` The active node dies | up to 3.6 s | up to ${time} |`);
  expect(renderMigrationScripts(plan, ['migrate.sh'])[0]?.text).toContain(`dead node takes about ${time}.`);
  expect(summarizeChanges(before, plan, comparePlans(before, plan)).join(' ')).toContain(
    `are up on another node after about ${time} instead of`,
  );
});

test('the report states a downtime for a planned move in the standard profile, and none in the fast profile', () => {
  const getDowntimeOfPlannedMove = (plan: Plan) => {
    const readRow = (start: string) =>
      renderReportText(plan)
        .split('\n')
        .find((line) => line.startsWith(`| ${start}`))
        ?.split('|') ?? [];
    const column = readRow('Event').findIndex((head) => head.includes('This plan'));
    return readRow('The active node stops')[column]?.trim();
  };
  expect(getDowntimeOfPlannedMove(planNodes(renderVrrpPair(), { agents: 'fast' }).plan)).toBe('none');
  expect(getDowntimeOfPlannedMove(planNodes(renderVrrpPair()).plan)).toMatch(/^0\.\d s$/);
});

test('the runbook lists what to keep for a later rollback, and what to do if migrate.sh stops in each step', () => {
  const text = renderRunbookText(planNodes(renderVrrpPair()).plan);
  const [later = ''] = /^- \*\*A rollback.*/m.exec(text) ?? [];
  for (const kept of ['keepalived package', '/etc/keepalived', '/var/lib/kp2pcm'])
    expect(later).toContain(kept);
  const rows = text.split('| Stopped in |')[1]?.split('\n\n')[0] ?? '';
  const [migrate] = renderMigrationScripts(planNodes(renderVrrpPair()).plan, ['migrate.sh']);
  const [, steps = ''] = /run_steps '([a-z ]+)'/.exec(migrate?.text ?? '') ?? [];
  expect(steps.split(' ').length).toBeGreaterThan(5);
  for (const step of steps.split(' ')) expect(rows).toMatch(new RegExp(`^\\|.*\\b${step}\\b.*\\|`, 'm'));
});

test('the legend of the cluster diagram explains only the symbols that the diagram uses', () => {
  const listLegendSymbols = (plan: Plan) =>
    /^`[*?oX]` marks .*/m.exec(renderReportText(plan))?.[0].match(/`.`/g);
  expect(listLegendSymbols(planNodes(renderVrrpPair()).plan)).toEqual(['`*`']);
  const same = renderVrrpInstance();
  expect(listLegendSymbols(planNodes({ lb1: same, lb2: same }).plan)).toEqual(['`?`']);
});
