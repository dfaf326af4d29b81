import { expect, it } from 'vitest';
import { defineMessageTypes, report } from '../../grammar/source/diagnostic.ts';
import { renderReportAndRunbook } from '../../src/emit/report/report.ts';
import {
  listExistingKeepalivedProblems,
  mergeDuplicateKeepalivedProblems,
} from '../../src/plan/failover-faults.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

const sample = defineMessageTypes({
  marked: `KP998 warning today: a check is dead
    It has never moved anything.`,
  other: `KP999 warning: a word is misspelt
    It is read as another one.`,
});

it('messages marked "today" are listed once as existing Keepalived problems, with their state after the migration', () => {
  const createSourceLocation = (file: string) => ({ file, line: 3, column: 1, endLine: 3, endColumn: 2 });
  const messageText = { summary: 'chk is dead', detail: 'It moves nothing.', help: 'revive it' };
  const messages = [
    report(sample.marked, { ...messageText, at: createSourceLocation('lb1.conf') }),
    report(sample.marked, { ...messageText, at: createSourceLocation('lb2.conf') }),
    report(sample.marked, { ...messageText, after: 'After the migration it is alive.' }),
    report(sample.other, messageText),
  ];
  const faults = listExistingKeepalivedProblems(mergeDuplicateKeepalivedProblems(messages));
  expect(faults.map(({ detail, from }) => [detail, from.map(({ file }) => file)])).toEqual([
    ['It moves nothing. The migration does not change this.', ['lb1.conf', 'lb2.conf']],
    ['It moves nothing. After the migration it is alive.', []],
  ]);
});

it('a node that can never take over is listed before other existing Keepalived problems', () => {
  const { away } = defineMessageTypes({
    away: `KP358 warning today: a node is away
    It never takes over.`,
  });
  const messages = [
    report(sample.marked, { summary: 'chk is dead' }),
    report(away, { summary: 'lb2 is away' }),
  ];
  expect(listExistingKeepalivedProblems(messages).map(({ summary }) => summary)).toEqual([
    'lb2 is away',
    'chk is dead',
  ]);
});

it('an existing Keepalived problem is the first task in MIGRATION.md, unless kp2pcm.yaml accepts it', () => {
  const check = 'vrrp_script chk {\nscript /bin/chk\nweight -5\n}\n';
  const pair = renderVrrpPair({ before: check, lines: 'track_script {\nchk\n}' });
  const getFirstTask = (plan?: Plan) =>
    /^- \[ \] .*$/m.exec(plan ? renderReportAndRunbook(plan).report.text : '')?.[0];
  expect(getFirstTask(translateNodes(pair).plan)).toMatch(
    /^- \[ \] \*\*Existing problem: vrrp_script chk never moves VI_1 away from lb1\.\*\* .* The migration does not change this\. Fix: .*lb1\.conf/,
  );
  const companion = parseCompanion('accepted:\n  - message: KP390\n    reason: a test\n');
  expect(getFirstTask(translateNodes(pair, { companion }).plan)).not.toContain('Existing problem');
});

const renderAuthenticationBlock = (text: string) => `authentication {\nauth_type PASS\nauth_pass ${text}\n}`;

it.each([
  ['virtual router IDs', '', 'virtual_router_id 9'],
  ['VIP lists', '', 'virtual_ipaddress {\n192.0.2.99/24\n}'],
  ['advert_int values', '', 'advert_int 2'],
  ['passwords', renderAuthenticationBlock('one'), renderAuthenticationBlock('other')],
  ['VRRP versions', '', 'version 3'],
  ['unicast settings', '', 'unicast_peer {\n192.0.2.11\n}'],
])('a split brain caused by different %s is listed before an unused vrrp_script', (_, one, other) => {
  const before = 'vrrp_script chk {\nscript /bin/chk\n}\n';
  const { plan } = translateNodes({
    lb1: renderVrrpInstance({ before, priority: 150, lines: one }),
    lb2: renderVrrpInstance({ before, priority: 100, lines: other }),
  });
  const [masters, check, ...more] = plan?.faults ?? [];
  expect(masters?.detail).toMatch(/(?:The migration fixes this:|After the migration,) .*one node/);
  expect([check?.summary, check?.from.length, more]).toEqual([expect.stringContaining('never runs'), 2, []]);
  expect(plan && renderReportAndRunbook(plan).report.text).toContain('The new cluster is active/passive.');
});

it.each([
  ['track_file drain {\nfile /run/drain\n}\n', 1],
  ['vrrp_scrip chk {\nscript /bin/chk\n}\n', 1],
  ['colour blue\n', 0],
])(
  'an unknown keyword counts as an existing Keepalived problem only if a check is lost with it: %j',
  (before, count) => {
    expect(
      translateNodes(renderVrrpPair({ before }), { keepalived: '2.0.19' }).plan?.faults ?? [],
    ).toHaveLength(count);
  },
);
