import { expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { planNodes, translateSingleFile } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';

const countLines = (text: string) => text.split('\n').length - 1;

const renderMigrateScript = (plan: Plan) => renderMigrationScripts(plan, ['migrate.sh'])[0]?.text ?? '';

/** Returns the first page without print_assumed_settings, which only repeats keepalived.conf. */
const renderPlanSpecificSection = (plan: Plan) =>
  (renderMigrateScript(plan).split(/^# Below this line/m)[0] ?? '').replace(
    /^\n# The plan assumes these settings[\s\S]*?^\}\n/m,
    '',
  );

// The limits leave at most a tenth of room. From one file, the script must also find the peer.
it.each([
  { files: 2, isPrinted: false, limit: 8900 },
  { files: 1, isPrinted: true, limit: 9030 },
])('the whole migrate.sh of a bare pair has at most $limit lines', ({ files, isPrinted, limit }) => {
  const pair = renderVrrpPair();
  const { plan } = files === 2 ? planNodes(pair) : translateSingleFile(pair.lb1);
  const artefacts = plan ? emitArtefacts(plan, isPrinted ? ['migrate.sh'] : undefined) : [];
  const script = artefacts.find(({ name }) => name === 'migrate.sh');
  expect(script && countLines(script.text)).toBeLessThanOrEqual(limit);
});

it('the plan-specific part of migrate.sh has at most 198 lines for the HAProxy pair', () => {
  expect(countLines(renderPlanSpecificSection(getFixturePlan('start/haproxy-pair')))).toBeLessThanOrEqual(
    198,
  );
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
