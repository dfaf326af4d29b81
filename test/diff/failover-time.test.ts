import { expect, it } from 'vitest';
import { comparePlans } from '../../src/diff/compare-plans.ts';
import { summarizeChanges } from '../../src/diff/summary.ts';
import { renderMigrationScripts } from '../../src/emit/scripts/scripts.ts';
import { emitTarget } from '../../src/emit/targets/target.ts';
import { estimateDowntimeByEvent } from '../../src/plan/downtime-by-event.ts';
import { formatSeconds } from '../../src/plan/failover-time.ts';
import { getFixturePlan } from '../docs/fixture-plans.ts';

const plan = getFixturePlan('replicated/redis');
const timeInReport = formatSeconds(estimateDowntimeByEvent(plan)?.death.pacemakerMs ?? 0);

it('diff counts the fencing delay of a cluster with data, as MIGRATION.md does', () => {
  const properties = plan.properties.filter(({ name }) => name !== 'priority-fencing-delay');
  const before = { ...plan, properties };
  expect(summarizeChanges(before, plan, comparePlans(before, plan)).join('\n')).toContain(
    `after about ${timeInReport} instead of`,
  );
});

it('migrate.sh and cib.xml name the same failover time as MIGRATION.md', () => {
  expect(renderMigrationScripts(plan, ['migrate.sh'])[0]?.text).toContain(
    `takes about ${timeInReport}, plus fencing.`,
  );
  expect(emitTarget(plan, 'cib.xml').value).toContain(`failover time of ${timeInReport} `);
});
