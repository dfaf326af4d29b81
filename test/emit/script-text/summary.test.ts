import { expect, it } from 'vitest';
import { judgePlan } from '../../../src/emit/report/gain-and-cost/verdict.ts';
import { nameFeaturesOutsideStableTier } from '../../../src/emit/report/tiers.ts';
import { renderPlanPage } from '../../../src/emit/scripts/plan-page.ts';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import { getResourceLookupTables } from '../../../src/plan/contents.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { getFixturePlan, getFixturePlans } from '../../docs/fixture-plans.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { renderReportText } from '../report/sample-reports.ts';

const readFirstLines = (plan: Plan): string => renderPlanPage(plan).text.split('\n', 20).join('\n');
const planVips = (count: number): Plan =>
  planNodes(renderVrrpPair({ addresses: Array.from({ length: count }, (_, at) => `192.0.2.${at + 10}/24`) }))
    .plan;

it('the first 20 lines of each migrate.sh have all rows, and say whether not to run it', () => {
  for (const [name, plan] of getFixturePlans()) {
    const lines = readFirstLines(plan);
    expect(lines, name).toMatch(/# VIPs .*# Verdict .*# Result .*# Downtime .*# Risks .*# Adds .*# Undo /s);
    const isAgainst = ['stay', 'do-not-migrate-yet', 'check-first'].includes(judgePlan(plan).level);
    expect(/^# Verdict +(?:Stay|Do not|Check).*\n# +Do not run/m.test(lines), name).toBe(isAgainst);
  }
});

it('migrate.sh and rollback.sh name the VIPs and the nodes on their third line', () => {
  for (const { text } of renderMigrationScripts(planVips(1), ['migrate.sh', 'rollback.sh']))
    expect(text.split('\n')[2]).toBe('# VIPs      192.0.2.10/24 on eth0. Nodes: lb1, lb2.');
  expect(readFirstLines(planVips(30))).toMatch(/ 25[\s#]+more\./);
});

it.each([
  ['', 'The VIPs prefer lb1, and fail back.'],
  ['state BACKUP\nnopreempt', 'The VIPs prefer lb1, but do not fail back.'],
  ['use_vmac', 'Downtime  Up to '],
])('with %j, the first lines say: %s', (lines, text) => {
  expect(readFirstLines(planNodes(renderVrrpPair({ lines })).plan)).toContain(text);
});

it('the report and the first page name only the features outside the stable tier', () => {
  const { plan } = planNodes(renderVrrpPair({ lines: 'state BACKUP\npreempt_delay 5' }), { agents: 'fast' });
  for (const render of [readFirstLines, renderReportText]) {
    expect(render(plan).replaceAll('`', '')).toContain(
      ' Limited: --agents fast. Experimental: preempt_delay.\n',
    );
    expect(render(getFixturePlan('start/haproxy-pair'))).not.toMatch(/Limited:|Experimental:/);
  }
});

it('a plan counts as stable only if live tests in CI have each kind of its resources', () => {
  const stable = [...getFixturePlans().values()].filter((plan) => nameFeaturesOutsideStableTier(plan) === '');
  const rules = stable.flatMap((plan) =>
    getResourceLookupTables(plan).primitives.map(({ origin }) => origin.rule),
  );
  const tested = /^(?:virtual-(?:address|route)|track-(?:script|interface)|returning-link|notify)$/;
  expect(stable.length).toBeGreaterThan(10);
  expect(rules.filter((rule) => !tested.test(rule))).toEqual([]);
});

it('the report names --agents fast only if that saves a second or more', () => {
  expect(renderReportText(planVips(4))).not.toMatch(/--agents|--plain/);
  expect(renderReportText(planVips(12))).toContain('--agents fast');
});

it('the report names each program of kp2pcm that a plan installs', () => {
  const plans = [...getFixturePlans().values()];
  for (const name of ['kp2pcm-mail', 'kp2pcm-standby', 'kp2pcm-unstandby', 'kp2pcm-static-network']) {
    const plan = plans.find(({ files }) => files.some(({ path }) => path.includes(name)));
    expect(plan && renderReportText(plan)).toMatch(new RegExp(`maintains: kp2pcm-own-address.* ${name}`));
  }
});
