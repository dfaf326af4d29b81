import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { emitTarget } from '../../../src/emit/targets/target.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { setNodeAttributes, setOnlineNodes } from '../../../src/verify/simulated-cib.ts';
import { runsEverything } from '../../all-inputs.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { planNodes } from '../../memory-tree.ts';
import { usePreloadedPcs } from '../../preloaded-pcs.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { replaceMain } from '../../script-loader.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';

const ready =
  ['pcs', 'cibadmin', 'crm_simulate'].every(requireTool) && requireRoot('pcs must find the agents');
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-drift-'));
const cib = join(folder, 'cib.xml');
afterAll(() => rmSync(folder, { recursive: true }));

const render = (priority: number) =>
  `vrrp_script web {\nscript /opt/check\nweight -60\n}\n${renderVrrpInstance({
    priority,
    addresses: ['192.0.2.5/24'],
    lines: [
      'virtual_routes {',
      '10.9.0.0/16 via 192.0.2.254',
      '}',
      'track_script {',
      'web',
      '}',
      'notify /opt/tell',
    ],
  })}`;
const texts = { lb1: render(150), lb2: render(100) };
const { plan } = planNodes(texts);

/** Runs shell commands in which pcs and cibadmin work on the CIB file. */
function runOnCib(commands: string): string {
  const script = join(folder, 'script');
  writeFileSync(script, commands);
  const env = { ...process.env, CIB_file: cib };
  const { status, stdout, stderr } = spawnSync('bash', [script], { encoding: 'utf8', env });
  expect(status, stderr).toBe(0);
  return stdout;
}

const runPcs = (commands: string) => runOnCib(`set -e; pcs() { command pcs -f ${cib} "$@"; }\n${commands}`);
const loadPlan = (loaded: Plan) => writeFileSync(cib, emitTarget(loaded, 'cib.xml').value ?? '');

/** Runs the part of check.sh that compares the cluster with the plan, and then `more`. Returns the lines of output. */
function runComparison(checked: Plan, more = ''): string[] {
  const text = emitArtefacts(checked, ['check.sh'])[0]?.text ?? '';
  const script = replaceMain(text, 'read_plan\ncheck_changes_by_hand');
  const output = runOnCib(script + more);
  expect(output).toMatch(/^(?:ok|NOT OK)\b/m);
  return output.split('\n');
}

const listComplaints = (checked = plan): string[] =>
  runComparison(checked).filter((line) => line !== '' && !line.startsWith('ok'));

const getRepairCommand = (complaint: string): string => complaint.replace(/^.*?\b[Rr]un: /, '');

const retryAgentPart = new URL('../../../templates/agents/parts/retry-in-place.sh', import.meta.url);

/** Each failure returns the attributes that the agents then set on the active node. */
const failures = {
  'failed check': () => ({ kp_check_web: '1' }),
  'failed route': (node: string) => {
    const value = runOnCib(`OCF_RESOURCE_INSTANCE=route-10.9.0.0-16 OCF_RESKEY_CRM_meta_on_node=${node}
      ${readFileSync(retryAgentPart, 'utf8')}
      read_rule_of_group && printf %s "$mark_value"`);
    return { kp_incomplete_vi_1: value };
  },
  'lost link': () => {
    const nic = runOnCib('crm_resource --resource vip-192.0.2.5 --get-parameter nic').trim();
    return { [`ethmonitor_${nic}`]: '0' };
  },
} satisfies Record<string, (node: string) => Record<string, string>>;

/** Starts the cluster of the CIB file in crm_simulate, and tells whether a failure moves the VIP to the other node. */
function doesFailOver(failure: keyof typeof failures): boolean {
  const file = join(folder, 'simulated.xml');
  const findHolder = (text: string): string | undefined => {
    writeFileSync(file, text);
    const output = runOnCib(`crm_simulate --xml-file ${file} --save-output ${file} --simulate`);
    return /^Revised.*?\* vip-192\.0\.2\.5\t[^\n]*Started (\w+)/ms.exec(output)?.[1];
  };
  const healthy = { ethmonitor_eth0: '1', kp_check_web: '0' };
  const online = new Map(['lb1', 'lb2'].map((node) => [node, healthy]));
  const active = findHolder(setOnlineNodes(readFileSync(cib, 'utf8'), online)) ?? 'no node';
  const attributes = { ...healthy, ...failures[failure](active) };
  return (
    findHolder(setNodeAttributes(readFileSync(file, 'utf8'), active, attributes)) ===
    { lb1: 'lb2', lb2: 'lb1' }[active]
  );
}

/** The cases that every run tries come first. */
const harmfulEdits = [
  ['pcs resource meta vip-192.0.2.5 resource-stickiness=1', 'failed route', /with a stickiness/],
  ['pcs constraint location VI_1 prefers lb1', 'failed check', /INFINITY for lb1 outweighs/],
  ['pcs constraint delete location-VI_1-lb2-1100', 'failed route', /preference of VI_1 for lb2 is missing/],
  ['pcs resource update vip-192.0.2.5 nic=eth1', 'lost link', /has nic=eth1 instead of eth0/],
  ['pcs constraint location VI_1 prefers lb2=0', 'failed route', /on lb2/],
  ['pcs constraint location VI_1 prefers lb1', 'failed route', /INFINITY for lb1 outweighs/],
  [
    'pcs resource meta route-10.9.0.0-16 resource-stickiness=INFINITY',
    'failed check',
    /VI_1-check-web no longer/,
  ],
  ['pcs constraint location vip-192.0.2.5 prefers lb1=5', 'failed route', /with the score 1155 on lb1/],
  ['pcs constraint location route-10.9.0.0-16 prefers lb1', 'failed check', /INFINITY for lb1/],
] as const;

describe.skipIf(!ready)('check.sh', () => {
  usePreloadedPcs();

  it('accepts other intervals and timeouts', () => {
    loadPlan(plan);
    runPcs(`pcs resource update vip-192.0.2.5 op monitor interval=5s timeout=30s
      pcs resource update route-10.9.0.0-16 op monitor interval=3s timeout=30s`);
    expect(listComplaints()).toEqual([]);
  });

  it('accepts a notify script beside a managed service', () => {
    const [lb1 = '', lb2 = ''] = Object.values(texts).map((text) =>
      text.replace('/opt/check', '"pidof haproxy"'),
    );
    const managed = planNodes({ lb1, lb2 }, { manageServices: true }).plan;
    expect(managed.resources.map(({ id }) => id)).toContain('haproxy');
    loadPlan(managed);
    expect(listComplaints(managed)).toEqual([]);
  });

  it('accepts other finite scores and another address, and looks for the VIP at that address', () => {
    const pair = planNodes(renderVrrpPair({ addresses: ['2001:db8::5/64'] })).plan;
    loadPlan(pair);
    runPcs(`pcs constraint location VI_1 prefers lb1=7 lb2=5000
      crm_resource --resource vip-2001-db8-5 --set-parameter ip --parameter-value 2001:db8::9`);
    expect(runComparison(pair, 'echo "${vip_keys[*]}"')).toEqual([
      expect.stringMatching(/^note .* has the address 2001:db8::9, but rollback.sh knows only 2001:db8::5/),
      expect.stringMatching(/^ok /),
      '2001:db8::9',
      '',
    ]);
  });

  it('notices a preference of 0 in a group without weights', () => {
    const pair = planNodes(renderVrrpPair({ addresses: ['2001:db8::5/64'] })).plan;
    loadPlan(pair);
    runPcs('pcs constraint location VI_1 prefers lb2=0');
    expect(listComplaints(pair)).toEqual([expect.stringContaining('with the score 0 on lb2')]);
  });

  it('notices another interface in the address list of the fast profile', () => {
    const fast = planNodes(renderVrrpPair({ addresses: ['192.0.2.5/24'] }), { agents: 'fast' }).plan;
    loadPlan(fast);
    runOnCib('crm_resource --resource ip-VI_1 --set-parameter ip --parameter-value 192.0.2.5/24%eth1');
    expect(listComplaints(fast)).toEqual([expect.stringMatching(/another interface.* ip=192.0.2.5\/24$/)]);
  });

  it.each(runsEverything ? harmfulEdits : harmfulEdits.slice(0, 4))(
    'notices that `%s` disables the failover after a %s, and its command restores it',
    (edit, failure, complaint) => {
      loadPlan(plan);
      runPcs(edit);
      expect(doesFailOver(failure)).toBe(false);
      const [first = ''] = listComplaints();
      expect(first).toMatch(complaint);
      runPcs(getRepairCommand(first));
      expect([listComplaints(), doesFailOver(failure)]).toEqual([[], true]);
    },
  );

  const repairableEdits = [
    ['pcs constraint location VI_1 prefers lb1=1200', /VI_1-check-web no longer moves it/],
    ['pcs resource delete route-10.9.0.0-16', /route-10.9.0.0-16 of the plan is missing from VI_1/],
    ['pcs resource delete check-web', /resource check-web of the plan is missing/],
    ['pcs constraint delete VI_1-incomplete', /constraint VI_1-incomplete of the plan is missing/],
    [
      'pcs resource update vip-192.0.2.5 op start timeout=30s',
      /start of vip-192.0.2.5 has lost on-fail=ignore/,
    ],
    [
      'pcs resource update vip-192.0.2.5 ip=192.0.2.9',
      /has the address 192.0.2.9, but the old address is still in: notify-VI_1:addresses/,
    ],
    ['pcs constraint location VI_1 prefers lb1=50 lb2=10', /lb2 can fall below zero/],
    ['pcs resource meta VI_1 resource-stickiness=1', /cannot start no longer moves it/],
    [
      'pcs constraint location VI_1 prefers lb1=1140',
      /parameter priority of notify-VI_1 .*priority=140 @lb2 100/,
    ],
    [
      "pcs constraint location VI_1 rule score=-INFINITY drained eq 1 and '#uname' eq lb2",
      /parameter rules of notify-VI_1 .*@lb2 drained eq 1 -INFINITY/,
    ],
  ];

  it.each(runsEverything ? repairableEdits : repairableEdits.slice(0, 3))(
    'notices `%s`, and its first command repairs that',
    (edit, complaint) => {
      loadPlan(plan);
      runPcs(edit);
      const [first = ''] = listComplaints();
      expect(first).toMatch(complaint);
      runPcs(getRepairCommand(first));
      expect(listComplaints()).toEqual([]);
    },
  );

  describe('of a pair with a service and several checks', () => {
    const checks = { a: -30, b: -30, c: 0 };
    const renderNode = (priority: number) =>
      Object.entries(checks)
        .map(([name, weight]) => `vrrp_script ${name} {\nscript /opt/${name}\nweight ${weight}\n}\n`)
        .join('') +
      renderVrrpInstance({
        priority,
        addresses: ['192.0.2.5/24', '192.0.2.6/24'],
        lines: ['track_script {\na\nb\nc\n}', 'virtual_routes {\n10.9.0.0/16 via 192.0.2.254\n}'],
      });
    const planService = (settings = '') =>
      planNodes(
        { lb1: renderNode(150), lb2: renderNode(100) },
        {
          companion: parseCompanion(
            `fencing: none\nservices: { web: { follows: VI_1, agent: "systemd:haproxy"${settings} } }`,
          ),
        },
      ).plan;
    const pair = planService();
    const setAttributes = (element: string, id: string, attributes: string) =>
      `cibadmin --modify --xml-text '<${element} id="${id}" ${attributes}/>'`;
    const setScore = (id: string, score: number) => setAttributes('rule', `${id}-rule`, `score="${score}"`);
    const setMonitor = (id: string, attributes: string) => setAttributes('op', id, attributes);

    const edits = [
      [
        setAttributes('rsc_location', 'location-VI_1-lb1-1150', 'score="1170"'),
        /VI_1-check-a and VI_1-check-b together no longer move it/,
      ],
      [setScore('VI_1-check-c', -20), /VI_1-check-c has the score -20 instead of -INFINITY/],
      [setMonitor('interface-eth0-monitor-interval-3s', 'interval="0s"'), /a monitor of interface-eth0 is/],
      [setMonitor('check-c-monitor-interval-1s', 'enabled="false"'), /a monitor of check-c is/],
      [
        setMonitor('web-monitor-interval-10s', 'interval="600s"'),
        /web is monitored every 600s, but .* after 120s.*=1200s$/,
      ],
      [setScore('VI_1-check-a', -20), /together no longer move it/],
      [setScore('VI_1-check-a', 30), /together no longer move it/],
      [setMonitor('web-monitor-interval-10s', 'interval="PT10M"'), /web is monitored every PT10M/],
      ['pcs resource meta VI_1 failure-timeout=10', /web is monitored every 10s, but .* after 10,/],
      ['pcs resource op remove web monitor', /a monitor of web is/],
    ] as const;

    it.each(edits.slice(0, 5))('notices `%s`', (edit, complaint) => {
      loadPlan(pair);
      runPcs(edit);
      expect(listComplaints(pair)).toEqual([expect.stringMatching(complaint)]);
    });

    it.runIf(runsEverything).each(edits)('has a command that repairs `%s`', (edit, complaint) => {
      loadPlan(pair);
      runPcs(edit);
      const [first = ''] = listComplaints(pair);
      expect(first).toMatch(complaint);
      runPcs(getRepairCommand(first));
      expect(listComplaints(pair)).toEqual([]);
    });

    it('accepts a lead that two checks still overcome, and intervals that keep the failover', () => {
      loadPlan(pair);
      runPcs(`${setAttributes('rsc_location', 'location-VI_1-lb1-1150', 'score="1159"')}
        ${setMonitor('web-monitor-interval-10s', 'interval="45s"')}
        ${setMonitor('vip-192.0.2.5-monitor-interval-10s', 'interval="2min"')}`);
      expect(listComplaints(pair)).toEqual([]);
    });

    it('accepts the interval and the stickiness that kp2pcm.yaml asks for', () => {
      const asked = planService(
        ', meta: { resource-stickiness: 20 }, operations: { monitor: { interval: 90s } }',
      );
      loadPlan(asked);
      expect(listComplaints(asked)).toEqual([]);
    });
  });

  it.runIf(runsEverything)('has no complaint about any fixture as it was migrated', async () => {
    const { getFixturePlans } = await import('../../docs/fixture-plans.ts');
    for (const [name, fixturePlan] of getFixturePlans()) {
      // cib.xml has no constraints on a clone that the user has created.
      const { followed = [], resources } = fixturePlan;
      if (followed.some(({ resource }) => resources.every(({ id }) => id !== resource))) continue;
      loadPlan(fixturePlan);
      expect.soft(listComplaints(fixturePlan), name).toEqual([]);
    }
  });
});

describe.skipIf(!ready)('beside a cloned service, check.sh', () => {
  usePreloadedPcs();

  const pair = renderVrrpPair({
    before: 'vrrp_script chk {\nscript "pidof haproxy"\n}\n',
    lines: 'track_script {\nchk\n}',
  });
  const managed = planNodes(pair, { manageServices: true }).plan;

  it('names each added order between the group and the service, and its advice removes them', () => {
    loadPlan(managed);
    runPcs(`pcs constraint order haproxy-clone then VI_1 id=forward --force
      pcs constraint order VI_1 then haproxy-clone kind=Optional id=backward --force
      pcs constraint order set vip-192.0.2.1 haproxy-clone setoptions id=listed
      pcs constraint order interface-eth0-clone then haproxy-clone id=harmless`);
    const complaints = listComplaints(managed);
    expect(complaints.map((line) => /the order (\S+) forms a cycle/.exec(line)?.[1])).toEqual([
      'forward',
      'backward',
      'listed',
    ]);
    runPcs(complaints.map((line) => line.replace(/.*Run: /, '')).join('\n'));
    expect(listComplaints(managed)).toEqual([]);
  });

  it('does not take the name of a group for the kind of an order', () => {
    const rename = (text: string) => text.replaceAll('VI_1', 'web-after-db');
    const texts = Object.fromEntries(Object.entries(pair).map(([node, text]) => [node, rename(text)]));
    const { plan } = planNodes(texts, { manageServices: true });
    loadPlan(plan);
    runPcs('pcs constraint order interface-eth0-clone then web-after-db kind=Optional id=harmless --force');
    expect(listComplaints(plan)).toEqual([]);
  });
});
