import { expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { renderReportText, renderRunbookText } from './sample-reports.ts';

function planProxies(options: TranslateOptions = {}, line = 'fall 2'): Plan {
  const before = `vrrp_script chk {\nscript "/usr/bin/killall -0 haproxy"\n${line}\n}\n`;
  return planNodes(renderVrrpPair({ before, lines: 'track_script {\nchk\n}' }), options).plan;
}

it('the report of a pair with a check has at most 1,000 words, and leaves the commands to the runbook', () => {
  const report = renderReportText(planProxies());
  expect(report.split(/\s+/).length).toBeLessThanOrEqual(1000);
  expect(report).not.toContain('bash ');
  expect(report).toContain('(RUNBOOK.md)');
});

it('the runbook begins with five lines for the person on call', () => {
  const plan = planProxies({});
  const lines =
    renderRunbookText(plan)
      .split('\n## ')[1]
      ?.match(/^\d\. .*/gm) ?? [];
  const directory = '/var/lib/kp2pcm/cluster/scripts';
  expect(lines).toHaveLength(5);
  expect(lines[1]).toMatch(new RegExp(`Why is a VIP down.*${directory}/check.sh.*crm_mon -1A.*journalctl`));
  expect(lines[4]).toContain(`${directory}/rollback.sh`);
});

it('a difference stays in the report, and its optional workaround is in the runbook', () => {
  const plan = planProxies({
    companion: parseCompanion('services: { web: { agent: systemd:haproxy, clone: true, needed-by: VI_1 } }'),
  });
  expect(renderReportText(plan)).toMatch(/A single failed monitor.*\n.*RUNBOOK.md#optional-workarounds/);
  expect(renderRunbookText(plan)).toContain('set `migration-threshold`');
});

it('a workaround that asks for work stays in the report', () => {
  const { plan } = planNodes(renderVrrpPair({ lines: 'use_ipvlan' }));
  expect(renderReportText(plan)).toContain('From the cutover on, firewall rules');
});

it('the report names an unknown keyword once, also if the plan has no warning about it', () => {
  const plan = planProxies({}, 'fail 2');
  for (const one of [plan, { ...plan, warnings: [] }])
    expect(renderReportText(one).match(/vrrp_script chk\/fail/g)).toHaveLength(1);
  expect(renderRunbookText(plan)).toContain('KP411');
});

it.each<[TranslateOptions, string]>([
  [{}, 'within 10 s and restores it. Keepalived noticed it at once.'],
  [{ agents: 'fast' }, 'within 1 s'],
  [{ keepalived: '1.3' }, 'Keepalived 1 did not notice it.'],
])('with %j, the runbook says of a deleted VIP: %s', (options, text) => {
  expect(/deletes a VIP.*/.exec(renderRunbookText(planProxies(options)))?.[0]).toContain(text);
});
