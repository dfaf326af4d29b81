import { describe, expect, test } from 'vitest';
import { renderPlanJson } from '../../../src/emit/report/report.ts';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import type { Fate, PlanInstance } from '../../../src/plan/plan.ts';
import { planNodes, translateNodes } from '../../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { samplePlans } from '../sample-plans.ts';
import { getSamplePlan, pair, renderReportText, renderRunbookText } from './sample-reports.ts';

const headings = [
  '# From Keepalived to Pacemaker',
  '## Verdict',
  '## Decisions and follow-up tasks',
  '## Cluster layout',
  '## Downtime',
  '## What changes on the nodes',
];

const subheadings =
  /^### (?:Warnings|Other decisions|Before the migration|Differences from Keepalived|Health checks|Quorum and fencing)$/;

/** Splits a row of a Markdown table into cells. A bar that is escaped with a backslash does not end a cell. */
function splitTableRow(row: string): string[] {
  return row.split(/(?<!\\)\|/).slice(1, -1);
}

describe.each(Object.entries(samplePlans))('the report of the sample plan "%s"', (_name, plan) => {
  const text = renderReportText(plan);
  const lines = text.split('\n');

  test('has exactly the expected headings', () => {
    expect(lines.filter((line) => /^ {0,3}#/.test(line) && !subheadings.test(line))).toEqual(headings);
  });

  test('has as many cells in each table row as in the header row', () => {
    let head = 0;
    for (const line of lines) {
      if (!line.startsWith('|')) head = 0;
      else if (head === 0) head = splitTableRow(line).length;
      else expect(splitTableRow(line), line).toHaveLength(head);
    }
  });

  test('names every node, address and group', () => {
    for (const { name } of plan.nodes) expect(text).toContain(name);
    for (const { group, addresses } of plan.instances) {
      expect(text).toContain(`- **${group}** (`);
      for (const { address, prefixLength } of addresses)
        expect(text).toContain(`  - ${address}/${prefixLength} on `);
    }
  });

  test('contains no control or invisible formatting characters', () => {
    expect(text).not.toMatch(/(?!\n)[\p{Cc}\p{Cf}]/u);
  });

  test('is identical when rendered twice, has no double blank lines, and ends with one newline', () => {
    expect(renderReportText(plan)).toBe(text);
    expect(text).not.toContain('\n\n\n');
    expect(text).toMatch(/[^\n]\n$/);
  });

  test('counts each directive once', () => {
    const [, total, counts = ''] = /^kp2pcm read (\d+) directives?(.*?)\./m.exec(text) ?? [];
    const sum = [...counts.matchAll(/\d+/g)].reduce((all, [count]) => all + Number(count), 0);
    expect([Number(total), sum]).toEqual([plan.fates.length, plan.fates.length]);
  });
});

describe('the section "Cluster layout" of the report', () => {
  const [instance] = pair.instances as [PlanInstance];
  const renderReportWithNodes = (nodes: PlanInstance['nodes'], preempts = true) =>
    renderReportText({
      ...pair,
      instances: [{ ...instance, nodes, preempts }],
      constraints: pair.constraints.map((one) =>
        one.kind === 'prefers' ? { ...one, ...nodes.find(({ node }) => node === one.node) } : one,
      ),
    });
  const equal = instance.nodes.map((node) => ({ ...node, priority: 100, score: 100 }));

  test('names the active node, the failover node and whether the instance fails back', () => {
    expect(renderReportText(pair)).toContain(
      '- **VI_1** (VRID 51) runs on lb1 (priority 1150). It fails over to lb2 (priority 1100). It fails back when lb1 recovers.',
    );
  });

  test('says that an instance with equal priorities runs on either node and does not fail back', () => {
    expect(renderReportWithNodes(equal, false)).toContain(
      'runs on either node (priority 100). It does not fail back after a failover.',
    );
    expect(renderReportWithNodes(equal)).toContain(
      'It fails over between nodes of equal priority, and prefers none of them.',
    );
  });

  test('shows the Keepalived priority instead of the score, or "priority unknown"', () => {
    const nodes = [
      { node: 'lb1', priority: 150, score: 1150 },
      { node: 'lb2', score: 1149 },
    ];
    expect(renderReportWithNodes(nodes)).toContain(
      'runs on lb1 (priority 150). It fails over to lb2 (priority unknown). It',
    );
  });

  test('names the node on which an instance never runs', () => {
    expect(renderReportText(getSamplePlan('three nodes'))).toMatch(
      /\*\*VI_web\*\* .*\. It never runs on \S+\. It does not fail back/,
    );
  });
});

test('the report names the interface of a VIP for each node if the nodes differ', () => {
  const text = renderReportText({
    ...pair,
    instances: pair.instances.map((instance) => ({
      ...instance,
      addresses: instance.addresses.map((address) => ({
        ...address,
        interfaces: { lb1: 'eth0', lb2: 'ens3' },
      })),
    })),
  });
  expect(text).toContain(' on eth0 (lb1), ens3 (lb2)\n');
});

test('the report shows the command and interval of a check, and the effect of its failure', () => {
  expect(renderReportText(pair)).toContain(
    '| chk_haproxy | /usr/bin/killall -0 haproxy | every 2s, fall 2, rise 2 | VI_1: the check chk_haproxy failed: -60 |',
  );
  expect(renderReportText(pair)).toContain('| VI_1: eth0 is down |');
});

test('the report lists an assumed node name with its script variable', () => {
  expect(renderReportText(getSamplePlan('single file'))).toContain('- node2 (script variable `NODE2`)');
  expect(renderReportText(pair)).not.toContain('Names to confirm');
});

test('the report shows a manual step as a check box, with the file that it comes from', () => {
  expect(renderReportText(pair)).toContain(
    '- [ ] **Move the notify scripts.** notify_master /etc/keepalived/up.sh is not run any more. (lb1.conf)',
  );
});

describe('the follow-up tasks in the report', () => {
  const buildManualOutcome = (line: number, path: string): Fate => ({
    file: 'lb1.conf',
    line,
    column: 1,
    path,
    fate: 'manual',
    reason: 'do this manually',
    wayOut: 'or leave it',
    rule: 'r',
  });

  test('do not repeat a directive that a manual step already covers', () => {
    const text = renderReportText({
      ...pair,
      fates: [buildManualOutcome(31, 'vrrp_instance VI_1/notify_master')],
    });
    expect(text).not.toContain('do this manually');
  });

  test('have a check box for directives that need manual work but have no manual step', () => {
    const text = renderReportText({
      ...pair,
      fates: [buildManualOutcome(9, 'a'), buildManualOutcome(10, 'b')],
    });
    expect(text).toContain(
      '- [ ] do this manually\n  **Workaround:** or leave it\n  - a (lb1.conf)\n  - b (lb1.conf)\n',
    );
  });

  test('say "None." if the plan needs no manual work', () => {
    expect(renderReportText({ ...pair, fates: [], manualSteps: [] })).toContain(
      '## Decisions and follow-up tasks\n\nNone.\n',
    );
  });

  test('list six of many directives with the same reason, and refer to plan.json for the rest', () => {
    const fates = Array.from({ length: 20 }, (_, index) =>
      buildManualOutcome(100 + index, `vrrp_instance VI_${index}/x`),
    );
    const text = renderReportText({ ...pair, fates });
    expect(text).toContain('  - vrrp_instance VI_5/x (lb1.conf)\n  - and 14 more, see plan.json\n');
    expect(text).not.toContain('VI_6/x');
  });
});

test('the report lists a difference from Keepalived with its reason, workaround, directive and file', () => {
  expect(renderReportText(pair)).toContain(
    '- comes back at once\n  **Workaround:** Do it manually, or live without it.\n  - vrrp_instance VI_1/preempt_delay (lb1.conf)\n',
  );
});

test('the report lists an approximate constraint with its reason', () => {
  const constraints = pair.constraints.map((constraint) => ({
    ...constraint,
    origin: { ...constraint.origin, fidelity: 'approximate' as const, why: 'its file is not known' },
  }));
  const text = renderReportText({ ...pair, constraints });
  expect(text).toMatch(
    /^- The score 1150 of VI_1 on lb1.*: its file is not known\. \((?:lb1\.conf|all files)\)$/m,
  );
});

test('the report states the plan ID', () => {
  expect(renderReportText(pair)).toContain(`The plan ID is ${pair.planId}.`);
});

test('every script, option and step that the runbook tells the user to run exists', () => {
  const scripts = new Map(
    renderMigrationScripts(pair).map(({ name, text }): [string, string] => [name, text]),
  );
  const commands = [...renderRunbookText(pair).matchAll(/^bash (\S+)((?: [^#\s]+)*)/gm)];
  expect(commands.length).toBeGreaterThan(4);
  for (const [, script = '', options = ''] of commands) {
    const [option = '', step] = options.trim().split(' ');
    expect(scripts.get(script), script).toContain(option === '' ? '#!' : `  ${option}`);
    if (step !== undefined) expect(scripts.get(script)).toContain(step);
  }
});

test('the report keeps the code spans of a manual step, and escapes all other Markdown and HTML', () => {
  const step = {
    title: 'x',
    instruction: 'run `pcs alert create a*b`, <b>not</b> *this* | [that](u)',
    when: 'before' as const,
    from: [],
  };
  const text = renderReportText({ ...pair, manualSteps: [step] });
  expect(text).toContain('run `pcs alert create a*b`, \\<b\\>not\\</b\\> \\*this\\* \\| \\[that\\](u)');
});

describe('the report on quorum and fencing', () => {
  test('warns that all VIPs are down without a majority, but only for three nodes with no-quorum-policy=stop', () => {
    const three = getSamplePlan('three nodes');
    const expectedText = 'If fewer than 2 of the 3 nodes are up, all VIPs are down.';
    expect(renderReportText(three)).toContain(expectedText);
    expect(
      renderReportText({ ...three, cluster: { ...three.cluster, quorumPolicy: 'freeze' } }),
    ).not.toContain(expectedText);
    expect(renderReportText({ ...pair, cluster: { ...pair.cluster, quorumPolicy: 'stop' } })).not.toContain(
      'needs a majority',
    );
  });

  test('states the no-quorum-policy of the plan', () => {
    expect(renderReportText(getSamplePlan('three nodes'))).toContain('`no-quorum-policy=stop`');
  });

  test('says so if fencing is off', () => {
    expect(renderReportText(pair)).toContain('**Fencing is off**');
  });

  test('has the wait of 20 s at cluster start in its runbook only if fencing is on', () => {
    const wait = 'no resources start in the first 20 s';
    expect(renderRunbookText(pair)).not.toContain(wait);
    expect(renderRunbookText({ ...pair, cluster: { ...pair.cluster, fencing: 'devices' } })).toContain(wait);
  });
});

describe('plan.json', () => {
  test('contains the plan, with the key "format" first, an indent of two spaces and a final newline', () => {
    const { text, executable } = renderPlanJson(pair);
    expect(text).toMatch(/^\{\n {2}"format": "kp2pcm.plan\/1",\n {2}"planId": "[0-9a-f]{12}",\n/);
    expect(text).toMatch(/\}\n$/);
    expect(JSON.parse(text)).toEqual(pair);
    expect(executable).toBe(false);
  });
});

test.each([
  ['not by default', '', 'The cutover does not interrupt the virtual servers'],
  [
    'it does with lvs_flush',
    'global_defs {\nlvs_flush\n}\n',
    'The cutover interrupts the virtual servers. Because of `lvs_flush`',
  ],
])('the report says whether the cutover interrupts the virtual servers: %s', (_, globals, expectedText) => {
  const server =
    'virtual_server 192.0.2.1 80 {\nprotocol TCP\nlb_algo rr\nlb_kind NAT\nreal_server 192.0.2.9 80 {\n}\n}\n';
  const text = globals + renderVrrpInstance() + server;
  const { plan } = translateNodes({ lb1: text, lb2: text });
  expect(plan && renderReportText(plan)).toContain(expectedText);
});

test('the report escapes every backtick in the command of a track script', () => {
  const before = 'vrrp_script chk {\nscript "/bin/chk ` date ` ` id `"\n}\n';
  const row = renderReportText(planNodes(renderVrrpPair({ before, lines: 'track_script {\nchk\n}' })).plan)
    .split('\n')
    .find((line) => line.startsWith('| check-chk'));
  expect(row?.match(/\\`/g)).toHaveLength(4);
  expect(row).not.toMatch(/(?<!\\)`/);
});

test('the report does not repeat a paragraph that applies to several VIPs', () => {
  const addresses = ['10.0.0.5/24', '10.0.0.6/24', '10.0.0.7/24'];
  const text = renderReportText(planNodes(renderVrrpPair({ lines: 'use_vmac', addresses })).plan);
  const paragraphs = text.split('\n').filter((line) => line.length > 100 && !line.startsWith('|'));
  expect(paragraphs.filter((line, index) => paragraphs.indexOf(line) !== index)).toEqual([]);
  expect(text.match(/loses its virtual MAC address/g)).toHaveLength(1);
});

test('the report shows a notify script with its own arguments, those that Keepalived adds, and its changed behaviour', () => {
  const buildNodeConfiguration = (name: string) =>
    `vrrp_instance A {\ninterface eth0\nvirtual_router_id 5\nvirtual_ipaddress {\n10.0.0.5/24\n}\nnotify "/bin/logger 'two words' @${name}" root\nnotify_fault /bin/down\n}\n`;
  const { plan } = planNodes({ lb1: buildNodeConfiguration('x'), lb2: buildNodeConfiguration('y') });
  const text = renderReportText(plan);
  expect(text).toContain(
    "| A on lb2 | at every state change | /bin/logger 'two words' @y INSTANCE A STATE PRIORITY (as root) |",
  );
  expect(renderRunbookText(plan)).toContain("for example: /bin/logger 'two words' @x INSTANCE A MASTER 100.");
  const [differences, notify] = text.split('## Differences')[1]?.split('## Notify scripts') ?? [];
  expect(notify).toContain('  - vrrp_instance A/notify_fault (');
  expect(differences).not.toContain('notify_fault');
});

describe('the fields of the plan, and not its wording, decide', () => {
  const place = { file: 'lb1.conf', line: 9, column: 1 };

  test('whether a workaround stands in the runbook', () => {
    const outcome = { ...place, path: 'a', fate: 'approximate', reason: 'It differs.', rule: 'r' } as const;
    const [optional, needed] = ['Few users need this.', 'No action is needed unless it rains.'];
    const fates: Fate[] = [
      { ...outcome, wayOut: optional, isOptional: true },
      { ...outcome, wayOut: needed },
    ];
    const [report, runbook] = [renderReportText({ ...pair, fates }), renderRunbookText({ ...pair, fates })];
    expect([report.includes(optional), runbook.includes(optional)]).toEqual([false, true]);
    expect([report.includes(needed), runbook.includes(needed)]).toEqual([true, false]);
  });

  test.each([
    ['open', {}, 'See KP312 under'],
    ['accepted', { accepted: 'It is known.' }, 'Do it in other words.'],
    ['about another line', { from: [{ ...place, line: 10 }] }, 'Do it in other words.'],
    ['of another code', { code: 'KP224' }, 'Do it in other words.'],
  ])('whether a step refers to a warning that is %s', (_, fields, expected) => {
    const from = [place];
    const text = renderReportText({
      ...pair,
      warnings: [{ code: 'KP312', summary: 'a is missing', detail: 'Do it.', from, ...fields }],
      manualSteps: [
        { warning: 'KP312', title: 'Add a', instruction: 'Do it in other words.', when: 'before', from },
      ],
    });
    expect(text).toContain(`**Add a.** ${expected}`);
  });
});
