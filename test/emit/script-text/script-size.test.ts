import { expect, it } from 'vitest';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { planNodes, translateSingleFile } from '../../memory-tree.ts';
import { forms } from '../../nodes/gate/forms.ts';
import { translateForm } from '../../nodes/gate/scripts.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { renderPage } from './page-of-plan.ts';

const countLines = (text: string) => text.split('\n').length - 1;

const renderMigrateScript = (plan: Plan) => renderMigrationScripts(plan, ['migrate.sh'])[0]?.text ?? '';

/** Returns the first page without print_assumed_settings, which only repeats keepalived.conf. */
const renderPlanSpecificSection = (plan: Plan) =>
  renderPage(plan).replace(/^\n# The plan assumes these settings[\s\S]*?^\}\n/m, '');

// The limits leave at most a tenth of room. From one file, the script must also find the peer.
it.each([
  { files: 2, limit: 8950 },
  { files: 1, limit: 9080 },
])('the whole migrate.sh of a bare pair has at most $limit lines', ({ files, limit }) => {
  const pair = renderVrrpPair();
  const { plan } = files === 2 ? planNodes(pair) : translateSingleFile(pair.lb1);
  expect(plan && countLines(renderMigrateScript(plan))).toBeLessThanOrEqual(limit);
});

it('the pages of the HAProxy pair have at most 300 and 150 lines of 120 columns', () => {
  const plan = getFixturePlan('start/haproxy-pair');
  const [rollback = ''] = renderMigrationScripts(plan, ['rollback.sh'])[0]?.text.split('# === ') ?? [];
  expect(countLines(renderPage(plan))).toBeLessThanOrEqual(300);
  expect(countLines(rollback)).toBeLessThanOrEqual(150);
  expect((renderPage(plan) + rollback).match(/^.{121,}/gm)).toBeNull();
});

it("the page of the gate's form nfs has at most 450 lines", () => {
  const page = translateForm(forms.nfs).find(({ name }) => name === 'migrate.sh');
  expect(countLines(page.text)).toBeLessThanOrEqual(450);
});

it('each further VIP adds at most nine lines to the plan-specific part of migrate.sh', () => {
  const countLinesForVipCount = (count: number) => {
    const addresses = Array.from(
      { length: count },
      (_, index) => `192.0.2.${index + 1}/24 label eth0:a${index}`,
    );
    return countLines(renderPlanSpecificSection(planNodes(renderVrrpPair({ addresses })).plan));
  };
  expect(countLinesForVipCount(30) - countLinesForVipCount(10)).toBeLessThanOrEqual(180);
});

it('migrate.sh contains each section of code once, although rollback.sh and check.sh inside it share many', () => {
  const headings =
    renderMigrateScript(getFixturePlan('start/haproxy-pair')).match(/^# === [^=]*(?= =)/gm) ?? [];
  expect(headings).toContain('# === rollback');
  expect(headings).toEqual([...new Set(headings)]);
});
