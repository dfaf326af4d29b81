import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import { runsEverything } from '../../all-inputs.ts';
import { selectInputsCoveringAllFeatures } from '../../cover.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { translatedCases } from '../../fixtures.ts';
import { planNodes, translateSingleFile } from '../../memory-tree.ts';
import { describePlacement, listNamesOfWeightedChecks } from '../../placement.ts';
import { type InstanceOptions, renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { listSettingDifferences } from './setting-differences.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-settings-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const compareFileWithPlan = (plan: Plan, node: string, file: string): string[] =>
  listSettingDifferences(plan, node, file).map((line) => line.replaceAll(`${folder}/`, ''));

function compareTextWithPlan(plan: Plan, node: string, text: string, others: Record<string, string> = {}) {
  for (const [name, content] of Object.entries({ 'keepalived.conf': text, ...others })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return compareFileWithPlan(plan, node, join(folder, 'keepalived.conf'));
}

function compareWithPeer(given: InstanceOptions | string, peer: InstanceOptions | string): string[] {
  const render = (options: InstanceOptions | string) =>
    typeof options === 'string' ? options : renderVrrpInstance(options);
  const { plan } = translateSingleFile(render(given), { agents: 'standard' });
  return compareTextWithPlan(plan as Plan, 'node2', render(peer));
}

const master = { priority: 150, lines: ['state MASTER'] };

describe('preflight, for a plan made from one keepalived.conf,', () => {
  it('accepts a peer that differs in priority, state, unicast addresses, names, passwords, comments and layout', () => {
    const given = `global_defs {\nrouter_id lb1\n}
      vrrp_script chk {\nscript "/bin/check  web"\nweight -60\n}
      vrrp_sync_group G1 {\ngroup {\nVI_1\n}\nnotify /bin/tell\n}
      ${renderVrrpInstance({
        priority: 150,
        addresses: ['192.0.2.1/24 dev eth0', '192.0.2.9/32'],
        lines: [
          'state MASTER\nunicast_src_ip 10.0.0.1\nunicast_peer {\n10.0.0.2\n}\ntrack_script {\nchk\n}',
          'authentication {\nauth_type PASS\nauth_pass one\n}',
        ],
      })}`;
    const peer = `! The standby\r\nglobal_defs { router_id lb2 }\r
      vrrp_script unused { script /bin/false }
      vrrp_sync_group G2 { group { STANDBY }\nnotify "/bin/tell" }
      vrrp_instance STANDBY
      {
      \tpriority\t100 # lower
        state BACKUP\ninterface eth0\nvirtual_router_id 1
        virtual_ipaddress { 192.0.2.9\n192.0.2.1/24 }
        unicast_src_ip 10.0.0.2\nunicast_peer { 10.0.0.1 }\ntrack_script { chk }
        authentication { auth_type PASS\nauth_pass two }
      }
      vrrp_script chk { weight -60\nscript "/bin/check web" }`;
    expect(compareWithPeer(given, peer)).toEqual([]);
  });

  it.each([
    ['vrrp_script chk {\nscript /bin/true\nweight -60\n}\n', 'track_script {\nchk\n}', true],
    ['vrrp_script chk {\nscript /bin/true\n}\n', 'track_script {\nchk weight 60\n}', true],
    ['track_file load {\nfile /run/load\n}\n', 'track_file {\nload\n}', true],
    ['vrrp_script chk {\nscript /bin/true\nweight -60\n}\n', 'track_script {\nchk weight 0\n}', false],
    ['vrrp_script chk {\nscript /bin/true\n}\n', 'track_script {\nchk\n}', false],
  ])('reports a peer without nopreempt only if there is a weight: %j %j', (before, tracked, isReported) => {
    const given = { priority: 150, before, lines: [tracked, 'nopreempt'] };
    expect(compareWithPeer(given, { ...given, priority: 100 })).toEqual([]);
    expect(compareWithPeer(given, { before, lines: tracked })).toEqual(
      isReported
        ? [expect.stringMatching(/priority 100 \(preempt\), but the plan assumes .* \(nopreempt\)/)]
        : [],
    );
  });

  it('reports a peer with another notify script, and does not print the arguments of the script', () => {
    expect(
      compareWithPeer(
        { ...master, lines: ['state MASTER', 'notify_master /etc/notify-lb1.sh'] },
        { lines: 'notify_master "/etc/notify-lb2.sh s3cret"' },
      ),
    ).toEqual([
      'the plan assumes: vrrp_instance VI_1 > notify_master /etc/notify-lb1.sh',
      'keepalived.conf:4 has: vrrp_instance VI_1 > notify_master /etc/notify-lb2.sh ...',
    ]);
  });

  it('reports a peer with another FIFO script, and does not print the arguments of the script', () => {
    const withReader = (script: string) =>
      `global_defs {\nvrrp_notify_fifo /run/fifo\nvrrp_notify_fifo_script "${script}"\n}\n`;
    const given = { ...master, before: withReader('/etc/lb1.sh') };
    expect(compareWithPeer(given, { before: given.before })).toEqual([]);
    expect(compareWithPeer(given, { before: withReader('/etc/lb2.sh s3cret') })).toEqual([
      'the plan assumes: global_defs > vrrp_notify_fifo_script /etc/lb1.sh',
      'keepalived.conf:3 has: global_defs > vrrp_notify_fifo_script /etc/lb2.sh ...',
    ]);
  });

  it.each([
    ['static_ipaddress', '198.51.100.1/24 dev eth1'],
    ['static_routes', '10.9.0.0/16 via 198.51.100.254 dev eth1'],
    ['static_rules', 'priority 100 from 10.9.0.0/16 table 7'],
  ])('reports each entry of %s on the peer, because the plan installs none there', (block, entry) => {
    const before = `${block} {\n${entry}\n}\n`;
    const lost = `keepalived.conf:2 has: ${block} > ${entry} (the plan does not restore it after a reboot)`;
    expect(compareWithPeer(master, { before })).toEqual([lost]);
    expect(compareWithPeer({ ...master, before }, { before })).toEqual([lost]);
    expect(compareWithPeer({ ...master, before }, {})).toEqual([]);
    const text = renderVrrpInstance({ ...master, before });
    expect(compareTextWithPlan(translateSingleFile(text).plan as Plan, 'node1', text)).toEqual([]);
  });

  it.each([
    ['another interface', { interface: 'ens3' }, 'interface ens3'],
    ['another VIP', { addresses: ['192.0.2.1/24', '192.0.2.7/24'] }, 'virtual_ipaddress > 192.0.2.7/24'],
    ['strict mode', { before: 'global_defs {\nvrrp_strict\n}\n' }, 'global_defs > vrrp_strict'],
    ['another instance', { before: renderVrrpInstance({ id: 2 }) }, 'VI_2 > interface eth0'],
  ])('reports a peer that has %s', (_, peer, text) => {
    expect(compareWithPeer(master, peer).join('\n')).toContain(text);
  });

  const backup = { priority: 100, lines: ['state BACKUP'] };
  it.each([
    ['is higher than without a state', { priority: 100 }, master, /150 \(preempt\), .* 100 to 100 /],
    ['is lower than a BACKUP', backup, { priority: 90 }, /90 \(preempt\), .* 101 to 255 /],
    ['is higher than a MASTER', master, { priority: 200 }, /200 \(preempt\), .* 1 to 149 /],
    ['is equal to a MASTER', master, { priority: 150 }, /150 \(preempt\), .* 1 to 149 /],
    ['is a MASTER without a priority', master, { lines: 'state MASTER' }, /255 \(preempt\)/],
    ['delays the failback', backup, { priority: 150, lines: 'preempt_delay 9' }, /150 \(preempt_delay\)/],
    [
      'has nopreempt as a MASTER in strict mode',
      { ...backup, lines: 'state BACKUP\nstrict_mode' },
      { ...master, lines: 'state MASTER\nstrict_mode\nnopreempt' },
      /150 \(nopreempt\)/,
    ],
  ])('reports a peer that %s, because the failback would differ', (_, given, peer, text) => {
    expect(compareWithPeer(given, peer)).toEqual([expect.stringMatching(text)]);
  });

  it('accepts a MASTER that ignores its nopreempt and preempt_delay, and does not delay its failback', () => {
    const given = { ...backup, lines: 'state BACKUP\npreempt_delay 9' };
    const peer = { ...master, lines: 'state MASTER\nnopreempt\npreempt_delay 9' };
    expect(compareWithPeer(given, peer)).toEqual([]);
    const listResources = (plan?: Plan) => plan?.resources.map(({ id }) => id);
    expect(listResources(translateSingleFile(renderVrrpInstance(given)).plan)).toEqual(
      listResources(planNodes({ node1: renderVrrpInstance(given), node2: renderVrrpInstance(peer) }).plan),
    );
  });

  const scripts = 'vrrp_script a {\nscript /bin/a\n}\nvrrp_script b {\nscript /bin/b\n}\n';
  it.each([
    [['a weight -50'], 149, true],
    [['a weight -50'], 150, false],
    [['a weight 2'], 101, true],
    [['a weight 2'], 180, false],
    [['a weight -50', 'b weight 20'], 119, true],
    [['a weight -60', 'b weight -55'], 110, false],
    [['a weight -200'], 255, false],
  ])(
    'with %j and the priorities 100 and %d, accepts either file only if it is right',
    (entries, high, isRight) => {
      const lines = ['track_script {', ...entries, '}'];
      const files = [
        renderVrrpInstance({ before: scripts, priority: high, lines: [...lines, 'state MASTER'] }),
        renderVrrpInstance({ before: scripts, priority: 100, lines: [...lines, 'state BACKUP'] }),
      ];
      for (const [node1 = '', node2 = ''] of [files, files.toReversed()]) {
        const truth = planNodes({ node1, node2 });
        const [alone, both] = [translateSingleFile(node1), truth].map((one) =>
          describePlacement(one, ['node1', 'node2'], listNamesOfWeightedChecks(truth)),
        );
        // The file of an address owner is right, because its weights have no effect.
        const expected = isRight || node1.includes('priority 255');
        expect([alone === both, compareWithPeer(node1, node2).length === 0]).toEqual([expected, expected]);
      }
    },
  );

  it.each([
    ['state MASTER', 'preempt_delay 45', 110],
    ['state MASTER', 'nopreempt', 110],
    ['', 'preempt_delay 45', 120],
    ['preempt_delay 5', 'preempt_delay 45', 120],
  ])('beside %j, reports a peer with %j only if a weight lets it preempt', (own, other, priority) => {
    const compare = (weight: number) => {
      const tracked = `track_script {\na weight ${weight}\n}`;
      return compareWithPeer(
        { before: scripts, priority: 120, lines: [own, tracked] },
        { before: scripts, priority, lines: [other, tracked] },
      );
    };
    expect([compare(0), compare(-70)]).toEqual([[], [expect.stringContaining('but the plan assumes')]]);
  });

  it('compares each instance of a sync group, and the weights of the group', () => {
    const render = (state: string, priorities: readonly number[], line = 'track_script {\na weight -20\n}') =>
      `${scripts}vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n${line}\n}\n${priorities
        .map((priority, at) => renderVrrpInstance({ id: at + 1, priority, lines: `state ${state}` }))
        .join('')}`;
    const given = render('BACKUP', [100, 100]);
    expect(compareWithPeer(given, render('MASTER', [110, 110]))).toEqual([]);
    expect(compareWithPeer(given, render('MASTER', [110, 90]))).toEqual([expect.stringContaining('VI_2')]);
    expect(compareWithPeer(given, render('MASTER', [150, 150]))).toHaveLength(2);
    expect(compareWithPeer(render('MASTER', [255, 255]), given).join()).toContain('disables the weights');
    expect(
      compareWithPeer(
        render('BACKUP', [100, 100], ''),
        render('MASTER', [110, 110], 'sync_group_tracking_weight'),
      ),
    ).toEqual([expect.stringContaining('sync_group_tracking_weight')]);
  });

  it.each([
    [150, 100],
    [100, 150],
  ])('accepts any priority of the peer with nopreempt: %d in the file and %d on the peer', (given, peer) => {
    const lines = 'nopreempt';
    expect(compareWithPeer({ priority: given, lines }, { priority: peer, lines })).toEqual([]);
  });
});

describe('preflight, for a node whose keepalived.conf was translated,', () => {
  const pair = renderVrrpPair();
  const { plan } = planNodes(pair, { agents: 'standard' });

  it('reports a priority that has changed since the translation', () => {
    expect(compareTextWithPlan(plan, 'lb2', pair.lb2.replace('100', '120'))).toEqual([
      'the plan assumes: vrrp_instance VI_1 > priority 100',
      'keepalived.conf:4 has: vrrp_instance VI_1 > priority 120',
    ]);
  });

  it('accepts the same settings written with include, @ conditions and $ definitions', () => {
    const instance = renderVrrpInstance({
      interface: '$NIC',
      lines: '@lb1 priority 150\n@^lb1 priority ${LOW}',
    });
    const text = '$NIC=eth0\n$LOW = 100\ninclude conf.d/*.conf\n';
    for (const node of ['lb1', 'lb2'])
      expect(compareTextWithPlan(plan, node, text, { 'conf.d/web.conf': instance })).toEqual([]);
  });

  it('reads loops and definitions of several lines as the translation does', () => {
    const text = [
      '$LAST=3',
      '$INSTANCE= \\',
      'vrrp_instance VI_${N} { \\',
      '  # A comment. \\',
      '  interface eth0 \\',
      '  virtual_router_id $N \\',
      '  @lb1 priority 150 \\',
      '  virtual_ipaddress { \\',
      '    ~SEQ(A, 20, -5, 10) 192.0.${N}.${A} \\',
      '    ~LST({A, B}, {7, 24}, {8, 25}) 198.51.${N}.${A}/${B} \\',
      '    ~LST(A, 1, 2) ~SEQ(B, 2) 10.${N}.${A}.${B} \\',
      '  } \\',
      '  virtual_ipaddress_excluded { \\',
      '    ~SEQx(A, 9, 0xb) 2001:db8:${N}::${A} \\',
      '  } \\',
      '}',
      '~SEQ(N, 2, $LAST) $INSTANCE',
    ].join('\n');
    const looped = planNodes({ lb1: text, lb2: text }).plan;
    expect(looped.instances.flatMap(({ addresses }) => addresses)).toHaveLength(24);
    for (const node of ['lb1', 'lb2']) expect(compareTextWithPlan(looped, node, text)).toEqual([]);
    expect(compareTextWithPlan(looped, 'lb1', text.replace('0xb', '0xa'))).toHaveLength(2);
  });

  it('reports the file as unreadable if it has a random value or is missing', () => {
    expect(compareTextWithPlan(plan, 'lb1', `priority \${_RANDOM}\n${pair.lb1}`)).toEqual(['unreadable']);
    expect(compareFileWithPlan(plan, 'lb1', join(folder, 'missing'))).toEqual(['unreadable']);
  });

  it('accepts a notify command with a password, although the plan does not store the password', () => {
    const secret = renderVrrpPair({ lines: 'notify_master "/usr/bin/mysql -ps3cret"' });
    const withSecret = planNodes(secret, { agents: 'standard' }).plan;
    expect(JSON.stringify(withSecret.assumedSettings)).not.toContain('s3cret');
    expect(compareTextWithPlan(withSecret, 'lb1', secret.lb1)).toEqual([]);
  });
});

it('migrate.sh and kp2pcm agree on which keywords of keepalived.conf preflight compares', () => {
  const source = readFileSync(
    new URL('../../../src/keepalived/assumed-settings.ts', import.meta.url),
    'utf8',
  );
  const inProgram = [...source.matchAll(/(?:^ {2}|\(\[)'(.*\|.*)'(?:,|\]\);)$/gm)].map(([, words]) => words);
  const inScript = getScriptPart('keepalived-settings').matchAll(/^ +\w+ = (?:keywords "\||")(.*\|.*)"$/gm);
  expect(inProgram).toHaveLength(7);
  expect([...inScript].map(([, words]) => words)).toEqual(inProgram);
});

/** Selects a few fixtures whose lines together begin with every word that occurs there. KP2PCM_ALL selects all. */
function selectFixtures(): typeof translatedCases {
  if (runsEverything) return translatedCases;
  const candidates = translatedCases.map((fixture) => {
    const names = readdirSync(fixture.folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.conf'),
    );
    const text = names.map((name) => readFileSync(join(fixture.folder, name), 'latin1')).join('\n');
    return {
      fixture,
      kinds: new Set(text.match(/(?<=^\s*)(?:[a-z_]+\b(?!:)|[@$~])/gm)),
      length: names.length + 1,
    };
  });
  return selectInputsCoveringAllFeatures(candidates).map(({ fixture }) => fixture);
}

it('preflight finds no difference between the keepalived.conf of a fixture and the plan made from it', () => {
  const results = selectFixtures().flatMap((fixture) => {
    const plan = getFixturePlan(fixture.name);
    return plan.nodes.flatMap(({ name, file = '' }) => {
      const path = join(fixture.folder, file);
      // An absolute include would refer to the machine that runs this test.
      if (file === '' || /^[^#!\n]*include\w? +"?\//m.test(readFileSync(path, 'utf8'))) return [];
      // One fixture uses ${_PWD} in the directory common, which the plan expects beside /etc/keepalived.
      const assumedSettings = plan.assumedSettings?.map((one) => ({
        ...one,
        setting: one.setting.replace('/etc/common/', join(fixture.folder, 'common/')),
      }));
      return {
        node: `${fixture.name} ${name}`,
        lines: compareFileWithPlan({ ...plan, assumedSettings }, name, path),
      };
    });
  });
  const compared = results.filter(({ lines }) => lines[0] !== 'unreadable');
  expect(compared.filter(({ lines }) => lines.length > 0)).toEqual([]);
  expect(compared.length).toBeGreaterThan(results.length * 0.9);
}, 300_000);
