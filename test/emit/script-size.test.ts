import { expect, it } from 'vitest';
import { renderMigrationScripts } from '../../src/emit/scripts.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { getFixturePlan } from '../docs/fixture-plans.ts';
import { planNodes, translateSingleFile } from '../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

const countLines = (text: string) => text.split('\n').length - 1;

const renderMigrateScript = (plan: Plan) => renderMigrationScripts(plan, ['migrate.sh'])[0]?.text ?? '';

const renderPlanSpecificSection = (plan: Plan) =>
  renderMigrateScript(plan).split(/^# Below this line/m)[0] ?? '';

it('what is particular to the plan of the sample pair fits on a page', () => {
  expect(countLines(renderPlanSpecificSection(getFixturePlan('start/haproxy-pair')))).toBeLessThanOrEqual(
    100,
  );
});

it('each further address adds three lines to it at most', () => {
  const countLinesForVipCount = (count: number) => {
    const addresses = Array.from(
      { length: count },
      (_, index) => `192.0.2.${index + 1}/24 label eth0:a${index}`,
    );
    return countLines(renderPlanSpecificSection(planNodes(renderVrrpPair({ addresses })).plan));
  };
  expect(countLinesForVipCount(30) - countLinesForVipCount(10)).toBeLessThanOrEqual(60);
});

it.each([
  ['a node that tracks a second link', '192.0.2.50/24', ['track_interface {', 'eth1', '}']],
  ['a MASTER', '192.0.2.50/24', ['state MASTER']],
  ['a MASTER', '2001:db8::50/64', ['state MASTER']],
  [
    'a BACKUP with a unicast peer',
    '192.0.2.50/24',
    ['unicast_src_ip 192.0.2.2', 'unicast_peer {', '192.0.2.1', '}'],
  ],
  [
    'a BACKUP with a unicast peer',
    '2001:db8::50/64',
    ['unicast_src_ip 2001:db8::2', 'unicast_peer {', '2001:db8::1', '}'],
  ],
  [
    'a BACKUP with two unicast peers',
    '192.0.2.50/24',
    ['unicast_src_ip 192.0.2.2', 'unicast_peer {', '192.0.2.1', '192.0.2.3', '}'],
  ],
])('the whole migrate.sh for the file of %s and the VIP %s has at most 4,000 lines', (_, address, lines) => {
  const { plan } = translateSingleFile(renderVrrpInstance({ priority: 150, addresses: [address], lines }), {
    agents: 'standard',
  });
  const text = plan ? renderMigrateScript(plan) : '';
  expect(text).toMatch(/^print_rollback_script\(\) \{$[\s\S]*^print_check_script\(\) \{$/m);
  expect(countLines(text)).toBeLessThanOrEqual(4000);
});

// If this test fails, shorten the scripts or the agents. Do not raise the limit, because administrators have to review
// every line of migrate.sh.
it('the whole migrate.sh of the sample pair, with the agent for its check, has at most 5,200 lines', () => {
  const text = renderMigrateScript(getFixturePlan('start/haproxy-pair'));
  expect(text).toContain('/usr/lib/ocf/resource.d/kp2pcm/track');
  expect(countLines(text)).toBeLessThanOrEqual(5200);
});

it('migrate.sh has each part once, although the scripts that it carries share many', () => {
  const headings =
    renderMigrateScript(getFixturePlan('start/haproxy-pair')).match(/^# === [^=]*(?= =)/gm) ?? [];
  expect(headings).toContain('# === rollback');
  expect(headings).toEqual([...new Set(headings)]);
});
