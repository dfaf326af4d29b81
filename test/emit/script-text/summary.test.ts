import { expect, it } from 'vitest';
import { isAboutData } from '../../../src/emit/report/gain-and-cost/risks.ts';
import { judgePlan } from '../../../src/emit/report/gain-and-cost/verdict.ts';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { getFixturePlans } from '../../docs/fixture-plans.ts';
import { planNodes } from '../../memory-tree.ts';
import { judgeNodes } from '../../obstacles/judged-nodes.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { renderReportText } from '../report/sample-reports.ts';
import { renderPage } from './page-of-plan.ts';

const readFirstLines = (plan: Plan): string => renderPage(plan).split('\n', 20).join('\n');
/** Returns the lines before the usage as one line, because a sentence can be wrapped anywhere. */
const readSummary = (plan: Plan): string =>
  renderPage(plan)
    .replace(/\n# Run as root.*/s, '')
    .replaceAll(/(?:\n#| )+/g, ' ');
const planVips = (count: number): Plan =>
  planNodes(renderVrrpPair({ addresses: Array.from({ length: count }, (_, at) => `192.0.2.${at + 10}/24`) }))
    .plan;

it.each([
  ['', 'bash migrate.sh --install\n'],
  ['use_vmac', 'bash migrate.sh --install --accept-new-mac\n'],
])('the command to run has the option that a pair with %j requires', (lines, command) => {
  expect(renderPage(planNodes(renderVrrpPair({ lines })).plan)).toContain(command);
});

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

it('the first lines say how many nodes or votes the cluster needs', () => {
  expect(readSummary(judgeNodes({ priorities: [150, 100, 50] }).plan)).toContain('needs 2 of 3 nodes.');
  expect(readSummary(judgeNodes({}, { quorumDevice: 'witness' }).plan)).toContain('needs 2 of 3 votes');
  expect(readSummary(judgeNodes({}).plan)).not.toContain(' needs ');
});

it('the first lines name the time for which a managed unit can hold up a failover', () => {
  const pair = renderVrrpPair({
    before: 'vrrp_script web {\nscript "/usr/bin/pidof nginx"\n}\n',
    lines: 'track_script {\nweb\n}',
  });
  expect(readSummary(planNodes(pair, { manageServices: true }).plan)).toMatch(
    /Risks .*delays a failover by up to 100 s \(25 s for a restart by systemd, 20 s since Pacemaker 3.0.1\)/,
  );
  expect(readSummary(planNodes(pair).plan)).not.toContain('hanging unit');
});

it('the first lines give the existing problems in words, and a split brain first', () => {
  const strict = renderVrrpPair({ before: 'global_defs {\nvrrp_strict\n}\n' });
  const otherId = { ...strict, lb2: strict.lb2.replace(/virtual_router_id \d+/, 'virtual_router_id 9') };
  expect(readSummary(planNodes(otherId).plan)).toMatch(
    /Problems In the current setup, [^.]*\(KP203\)\. [^.]*\(split brain\)\. Also, vrrp_strict drops all packets /,
  );
  expect(readSummary(planVips(1))).not.toContain('Problems');
});

it('the first lines quote or count each existing problem', () => {
  for (const [name, plan] of getFixturePlans()) {
    const open = plan.warnings?.filter(({ isExisting, accepted }) => isExisting && accepted === undefined);
    const [, row = ''] = / Problems (.*) Result /.exec(readSummary(plan)) ?? [];
    const more = Number(/The report has (\d+) more/.exec(row)?.[1] ?? 0);
    expect(row.split(/\(KP\d+\)/).length - 1 + more, name).toBe(open?.length ?? 0);
  }
});

it('the row Risks names each risk to data, even an accepted one', () => {
  const database = { lines: ['notify_master "/usr/bin/pg_ctl promote"'] };
  const companion = parseCompanion('accepted: [{message: KP657, reason: a test bed}]');
  expect(readSummary(judgeNodes(database).plan)).toMatch(
    /Risks Your scripts move data.* write at once \(KP657\)/,
  );
  expect(readSummary(judgeNodes(database, { companion }).plan)).toContain('(KP657, accepted)');
  for (const [name, plan] of getFixturePlans())
    for (const { code } of judgePlan(plan).risks.filter(isAboutData))
      expect(readSummary(plan), name).toMatch(new RegExp(` Risks .*\\w.* \\(${code}\\b.* Adds `));
});

it.each([
  ['keepalived', /Adds .* Keepalived keeps running without VRRP, as the unit keepalived-checker/],
  ['ldirectord', /Adds Pacemaker, Corosync, pcsd, ldirectord, (?!.*keeps running)/],
] as const)('the first lines of a load balancer name its health checker %s', (lvs, text) => {
  const before = `virtual_server 192.0.2.1 80 {
    lb_algo rr\nlb_kind DR\nprotocol TCP\nreal_server 192.0.2.21 80 {\nTCP_CHECK {\n}\n}\n}\n`;
  expect(readSummary(planNodes(renderVrrpPair({ before }), { lvs }).plan)).toMatch(text);
});

it('the report names --agents fast once, after the costs that it removes', () => {
  const report = renderReportText(planVips(4));
  expect(report).toMatch(
    /At a planned stop.* At a failback.*stayed up\. `--agents fast` avoids these costs\. The end of/,
  );
  expect(report.match(/--agents/g)).toHaveLength(1);
});

it('the report names each program of kp2pcm that a plan installs', () => {
  const plans = [...getFixturePlans().values()];
  for (const name of ['kp2pcm-mail', 'kp2pcm-standby', 'kp2pcm-unstandby', 'kp2pcm-static-network']) {
    const plan = plans.find(({ files }) => files.some(({ path }) => path.includes(name)));
    expect(plan && renderReportText(plan)).toMatch(new RegExp(`maintains: kp2pcm-own-address.* ${name}`));
  }
});
