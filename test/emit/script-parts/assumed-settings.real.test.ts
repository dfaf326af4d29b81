import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { renderAssumedSettingsFunction } from '../../../src/emit/scripts/assumed-settings.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import { runsEverything } from '../../all-inputs.ts';
import { selectInputsCoveringAllFeatures } from '../../cover.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { translatedCases } from '../../fixtures.ts';
import { planNodes, translateSingleFile } from '../../memory-tree.ts';
import { type InstanceOptions, renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-settings-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Runs the comparison of migrate.sh for one node, whose keepalived.conf is the given file. */
function compareFileWithPlan(plan: Plan, node: string, file: string): string[] {
  const script = `set -euo pipefail
    ${plan.nodes.map(({ name, variable }) => (variable ? `${variable}=${name}` : '')).join('\n')}
    systemctl() { :; }
    uname() { echo ${node}.example.com; }
    ${getScriptPart('keepalived-options')}
    node_list_keepalived_arguments() { :; }
    ${getScriptPart('keepalived-settings').replace('{file:-/etc/keepalived/keepalived.conf}', '{FILE}')}
    ${getScriptPart('setting-differences')}
    ${renderAssumedSettingsFunction(plan)}
    node_list_setting_differences keepalived "$(print_assumed_settings ${node})"`;
  const env = { ...process.env, FILE: file, LC_ALL: 'C' };
  const { stdout, stderr, status } = spawnSync('bash', ['--norc', '-s'], {
    input: script,
    env,
    encoding: 'utf8',
  });
  expect([status, stderr]).toEqual([0, '']);
  return stdout.replaceAll(`${folder}/`, '').split('\n').filter(Boolean);
}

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
        state BACKUP\nnopreempt\ninterface eth0\nvirtual_router_id 1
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
      isReported ? [expect.stringMatching(/^the plan assumes: vrrp_instance VI_1 > nopreempt\./)] : [],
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

  it.each([
    ['is higher than that of a BACKUP', { priority: 100 }, { ...master }, '150, but the plan assumes 100'],
    ['is lower than that of a BACKUP', { priority: 150 }, { priority: 100 }, '100, but the plan assumes 150'],
    ['is higher than that of a MASTER', master, { priority: 200 }, '200, but the plan assumes less than 150'],
  ])('reports a peer whose priority %s, because the failback would differ', (_, given, peer, text) => {
    expect(compareWithPeer(given, peer)).toEqual([`this node has: vrrp_instance VI_1 > priority ${text}`]);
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
