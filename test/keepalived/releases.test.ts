import { describe, expect, it } from 'vitest';
import { parse } from '../../grammar/parse.ts';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import type { Release } from '../../grammar/source/release.ts';
import { listImplicitlyTrackedInterfaces } from '../../src/keepalived/instances/interfaces.ts';
import type { NodeConfiguration } from '../../src/keepalived/node-configuration.ts';
import { interpretKeepalivedConf } from '../../src/keepalived/understand.ts';
import { memoryTree } from '../memory-tree.ts';
import { vrrpInstance } from '../vrrp-instance.ts';

function understood(text: string, release: Release) {
  const files = memoryTree({ 'keepalived.conf': text });
  const { value } = preprocessNodeConfiguration({ path: 'keepalived.conf', configId: 'lb1', files, release });
  return interpretKeepalivedConf(parse(value.logical).value, 'lb1', 'keepalived.conf', release);
}

const instance = (lines: string) => vrrpInstance({ lines, addresses: [] });
const script = (lines: string) => `vrrp_script chk {\nscript "/usr/bin/chk"\n${lines}\n}\n`;
const addresses = (count: number) =>
  Array.from({ length: count }, (_, index) => `192.0.2.${index + 1}`).join('\n');

const wordBehindName = instance('track_script {\nchk 5\n}');
const master = 'state MASTER\npriority 150';
const headers = 'authentication {\nauth_type AH\nauth_pass x\n}';

type Look = (configuration: NodeConfiguration) => unknown;
const priority: Look = ({ instances: [first] }) => first?.priority.value;
const state: Look = ({ instances: [first] }) => first?.state.value;
const vmac: Look = ({ instances: [first] }) => first?.virtualInterface?.name;
const strict: Look = ({ instances: [first] }) => first?.strict.value;
const returning: Look = ({ instances: [first] }) => [first?.preempts.value, first?.preemptDelayMs.value];
const held: Look = ({ instances: [first] }) => first?.addresses.map(({ address }) => address.text);
const count: Look = ({ instances: [first] }) => first?.addresses.length;
const argv: Look = ({ scripts: [first] }) => first?.argv;
const interval: Look = ({ scripts: [first] }) => first?.intervalMs;
const tracked: Look = ({ instances: [first] }) =>
  first?.trackScripts.map(({ weight, reverse }) => [weight, reverse]);
const user: Look = ({ scripts: [first] }) => first?.user?.user;
const links: Look = ({ instances: [first] }) =>
  first && listImplicitlyTrackedInterfaces(first).map(({ name }) => name);
const linkWeights: Look = ({ instances }) =>
  instances.flatMap(({ trackInterfaces }) => trackInterfaces.map(({ weight }) => weight));
const routes: Look = ({ instances: [one] }) =>
  one?.virtualRoutes.map(({ placement, tracked }) => `${placement} ${tracked ? 'tracked' : 'untracked'}`);
const accepted: Look = () => 'accepted';

/**
 * Test cases for how each Keepalived release interprets a configuration. The columns are:
 * 1. the evidence (`run`: those releases were run; `source`: their source code was read),
 * 2. the release to test,
 * 3. the configuration,
 * 4. a function that extracts a value from the result,
 * 5. the expected value,
 * 6. the expected message codes.
 */
const rows: readonly (readonly [string, Release, string, Look, unknown, string[]])[] = [
  // These cases test keywords that only some releases support.
  [
    'source: up to 1.2.19',
    '1.2.19',
    'virtual_server 192.0.2.1 80 {\nnat_mask 255.0.0.0\n}',
    accepted,
    'accepted',
    [],
  ],
  [
    'source: up to 1.2.19',
    '2.2.7',
    'virtual_server 192.0.2.1 80 {\nnat_mask 255.0.0.0\n}',
    accepted,
    'accepted',
    ['KP150'],
  ],
  ['run: 2.2.7', '2.2.7', instance('auth_hmac {\n}\npriority 9'), priority, 100, ['KP150', 'KP102']],
  ['source: since 2.4.0', '2.4.3', instance('auth_hmac {\n}\npriority 9'), priority, 9, []],
  // These cases test values in double quotes.
  ['run: 1.2.13, 1.2.19', '1.2.19', instance('priority "9"'), priority, 100, ['KP156', 'KP107']],
  ['run: 1.2.24', '1.2.24', instance('priority "9"'), priority, 9, []],
  ['run: 1.2.19', '1.2.19', script('interval 2'), argv, ['/usr/bin/chk'], []],
  // These cases test the default priority of an instance with state MASTER.
  ['run: 1.2.13, 1.2.19', '1.2.19', instance('state MASTER'), priority, 100, []],
  ['run: 1.2.24, 1.3.9, 2.2.7', '1.2.24', instance('state MASTER'), priority, 255, ['KP120']],
  // These cases test an invalid state line (state SLAVE) that follows state MASTER.
  ['source: up to 1.4.5', '1.4.5', instance(`${master}\nstate SLAVE`), state, 'MASTER', ['KP107']],
  ['source: 2.0.0', '2.0.0', instance(`${master}\nstate SLAVE`), state, 'BACKUP', ['KP107']],
  // These cases test state MASTER together with nopreempt, preempt_delay or AH authentication.
  ['run: 1.3.9, 1.4.5', '1.4.5', instance(`${master}\nnopreempt`), returning, [false, 0], []],
  ['source: 2.0.0', '2.0.0', instance(`${master}\nnopreempt`), returning, [true, 0], ['KP109']],
  ['run: 1.3.9', '1.3.9', instance(`${master}\npreempt_delay 20`), returning, [true, 20_000], []],
  ['source: 2.0.0', '2.0.0', instance(`${master}\npreempt_delay 20`), returning, [true, 0], []],
  ['source: up to 1.4.5', '1.4.5', instance(`${master}\n${headers}`), state, 'MASTER', []],
  ['source: 2.0.0', '2.0.0', instance(`${master}\n${headers}`), state, 'BACKUP', []],
  // These cases test a keyword whose value is missing.
  ['run: 1.2.19', '1.2.19', instance('priority'), priority, 100, ['KP153']],
  ['run: 1.3.9', '1.3.9', instance('priority'), priority, 100, ['KP104']],
  // These cases test unusual values for the interval of a vrrp_script.
  ['run: 2.2.7', '2.3.1', script('interval 0.5'), interval, 1000, ['KP107']],
  ['run: 2.3.3', '2.3.2', script('interval 0.5'), interval, 500, []],
  ['run: 2.3.3', '2.3.4', script('interval 0'), interval, 1000, ['KP107']],
  ['run: 2.3.3', '2.3.4', script('interval 2s'), interval, 2, ['KP107']],
  // These cases test how the command of a vrrp_script is split into arguments, its default user, and init_fail.
  [
    'run: 1.2.19, 1.3.9',
    '1.3.9',
    'vrrp_script c {\nscript "/usr/bin/chk a > b"\n}',
    argv,
    ['/bin/sh', '-c', '/usr/bin/chk a > b'],
    [],
  ],
  [
    'run: 1.2.19, 1.3.9',
    '1.3.9',
    'vrrp_script c {\nscript "/usr/bin/chk -a  b"\n}',
    argv,
    ['/usr/bin/chk', '-a', 'b'],
    [],
  ],
  [
    'source: 2.0.6',
    '2.0.5',
    'vrrp_script c {\nscript "/usr/bin/chk \'a b\'"\n}',
    argv,
    ['/usr/bin/chk', "'a", "b'"],
    [],
  ],
  [
    'run: 2.0.10',
    '2.0.6',
    'vrrp_script c {\nscript "/usr/bin/chk \'a b\'"\n}',
    argv,
    ['/usr/bin/chk', 'a b'],
    [],
  ],
  [
    'run: 2.2.7',
    '2.3.1',
    'vrrp_script c {\nscript "/usr/bin/chk a\\\\\\\\b"\n}',
    argv,
    ['/usr/bin/chk', 'a\\b'],
    [],
  ],
  [
    'run: 2.3.3',
    '2.3.2',
    'vrrp_script c {\nscript "/usr/bin/chk a\\\\\\\\b"\n}',
    argv,
    ['/usr/bin/chk', 'a\\\\b'],
    [],
  ],
  ['run: 2.3.4, 2.4.3', '2.3.4', 'vrrp_script c {\nscript /bin/true\n}', argv, ['/bin/true'], ['KP151']],
  ['run: 2.2.7', '2.2.7', 'vrrp_script c {\nscript /bin/true\n}', argv, ['/bin/true'], []],
  ['source: 1.3.0', '1.2.24', script(''), user, 'root', []],
  ['source: 1.3.0', '1.3.9', script(''), user, undefined, []],
  ['run: 1.4.5', '1.4.5', script('init_fail'), interval, 1000, ['KP152']],
  ['run: 2.0.20', '2.0.20', script('init_fail'), interval, 1000, []],
  // These cases test the weight of a track_script entry.
  [
    'run: 1.3.9',
    '1.3.9',
    script('') + instance('track_script {\nchk weight 254\n}'),
    tracked,
    [[254, false]],
    [],
  ],
  [
    'run: 2.2.7',
    '2.2.7',
    script('') + instance('track_script {\nchk weight 254\n}'),
    tracked,
    [[253, false]],
    ['KP107'],
  ],
  [
    'source: 2.0.18',
    '2.0.17',
    script('') + instance('track_script {\nchk weight 5 reverse\n}'),
    tracked,
    [[5, false]],
    [],
  ],
  [
    'run: 2.0.19',
    '2.0.19',
    script('') + instance('track_script {\nchk weight 5 reverse\n}'),
    tracked,
    [[5, true]],
    [],
  ],
  ['run: 1.3.9, 1.4.5', '2.0.17', script('weight -5') + wordBehindName, tracked, [[-5, false]], ['KP116']],
  ['source: 2.0.18', '2.0.18', script('weight -5') + wordBehindName, tracked, [], ['KP116']],
  // These cases test a track_script block that lists the same script twice.
  [
    'run: 1.4.5',
    '1.4.5',
    script('') + instance('track_script {\nchk weight -20\nchk weight -30\n}'),
    tracked,
    [
      [-20, false],
      [-30, false],
    ],
    [],
  ],
  [
    'run: 2.2.7',
    '2.0.0',
    script('') + instance('track_script {\nchk weight -20\nchk weight -30\n}'),
    tracked,
    [[-20, false]],
    ['KP108'],
  ],
  // These cases test duplicate VIPs, the maximum number of VIPs, and the options of a VIP.
  [
    'run: 2.2.7',
    '2.3.2',
    instance('virtual_ipaddress {\n192.0.2.1\n192.0.2.1\n}'),
    held,
    ['192.0.2.1', '192.0.2.1'],
    [],
  ],
  [
    'run: 2.3.3',
    '2.3.3',
    instance('virtual_ipaddress {\n192.0.2.1\n192.0.2.1\n}'),
    held,
    ['192.0.2.1'],
    ['KP154'],
  ],
  [
    'source: up to 1.2.19',
    '1.2.19',
    instance(`virtual_ipaddress {\n${addresses(25)}\n}`),
    count,
    20,
    ['KP155'],
  ],
  ['run: 2.2.7', '2.2.7', instance(`virtual_ipaddress {\n${addresses(25)}\n}`), count, 25, []],
  [
    'source: 2.2.0',
    '2.1.5',
    instance('virtual_ipaddress {\n192.0.2.1 use_vmac\n}'),
    held,
    ['192.0.2.1'],
    ['KP110'],
  ],
  [
    'run: 2.1.5',
    '2.1.5',
    instance('virtual_ipaddress {\n192.0.2.1 label a-label-of-more-than-15\n}'),
    held,
    ['192.0.2.1'],
    [],
  ],
  // These cases test the arguments of use_vmac.
  ['source: up to 2.2.8', '2.2.8', instance('use_vmac name vip1 group 5'), vmac, 'name', ['KP143', 'KP143']],
  ['source: 2.3.0', '2.3.0', instance('use_vmac name vip1 group 5'), vmac, 'vip1', []],
  ['source: 2.3.0', '2.3.0', instance('use_vmac netlink_notify_msg'), vmac, undefined, []],
  // These cases test `vrrp_strict off`, which turns strict mode on in releases up to 2.2.8.
  [
    'source: up to 2.2.8',
    '2.2.8',
    `global_defs {\nvrrp_strict off\n}\n${instance('')}`,
    strict,
    true,
    ['KP106'],
  ],
  ['source: 2.3.0', '2.3.0', `global_defs {\nvrrp_strict off\n}\n${instance('')}`, strict, false, []],
  // These cases test strict mode together with unicast peers, which some releases reject.
  ['source: up to 2.2.4', '2.0.20', strictUnicast(), accepted, 'accepted', ['KP106']],
  ['source: up to 2.2.4', '2.2.4', strictUnicast(), accepted, 'accepted', ['KP106']],
  ['source: from 2.4.0', '2.4.3', strictUnicast(), accepted, 'accepted', ['KP106']],
  ['run: 2.2.7', '2.2.7', strictUnicast(), accepted, 'accepted', []],
  ['source: 2.3.0', '2.3.4', strictUnicast(), accepted, 'accepted', []],
  // These cases test a sync group with only one member, which some releases remove.
  ['run: 1.2.24, 1.3.9', '1.3.9', loneGroup(), ({ syncGroups }) => syncGroups.length, 0, ['KP157']],
  ['run: 1.2.19', '1.2.19', loneGroup(), ({ syncGroups }) => syncGroups.length, 1, []],
  ['run: 2.0.19', '2.0.20', loneGroup(), ({ syncGroups }) => syncGroups.length, 1, []],
  ['source: from 1.4.2', '1.4.5', loneGroup(), ({ syncGroups }) => syncGroups.length, 1, []],
  // These cases test a sync group that lists an undefined instance. Release 1.3.9 then removes the whole group.
  ['source: up to 1.4.1', '1.3.9', misspeltMember(), accepted, 'accepted', ['KP118', 'KP157']],
  ['run: 2.2.7', '2.2.7', misspeltMember(), accepted, 'accepted', ['KP118']],
  // These cases test which network interfaces an instance tracks, and with which weights.
  ['run: 1.3.9', '1.3.9', weighedLink(), linkWeights, [0, 0], ['KP117', 'KP117']],
  ['run: 2.2.7', '2.2.7', weighedLink(), linkWeights, [-5, -5], []],
  ['run: 1.3.9', '1.3.9', onAnotherLink(), links, [], ['KP175']],
  ['run: 2.2.7', '2.2.7', onAnotherLink(), links, ['eth9'], []],
  ['run: 1.3.9, 1.4.5', '1.4.5', instance('track_interface {\neth0 weight 60\n}'), linkWeights, [60], []],
  ['source: 2.0.0', '2.0.0', instance('track_interface {\neth0 weight 60\n}'), linkWeights, [], []],
  // These cases test the same VIP on two different interfaces.
  ['run: 2.3.3', '2.3.3', onTwoLinks('}\nvirtual_ipaddress_excluded {'), count, 2, []],
  ['run: 2.3.3', '2.3.3', onTwoLinks(''), count, 1, ['KP154']],
  ['run: 2.2.7', '2.2.7', onTwoLinks(''), count, 2, []],
  // These cases test virtual routes that name no interface: one route with a gateway, and one blackhole route.
  ['run: 2.2.7', '2.3.1', withRoutes(), routes, ['prepend untracked', 'add untracked'], ['KP141', 'KP141']],
  ['run: 2.4.3', '2.3.2', withRoutes(), routes, ['prepend tracked', 'prepend tracked'], []],
];

function withRoutes(): string {
  return instance('virtual_routes {\n198.51.100.0/24 via 192.0.2.1\nblackhole 198.51.101.0/24\n}');
}

function misspeltMember(): string {
  return `vrrp_sync_group G {\ngroup {\nVI_1\nVI_l2\n}\n}\n${instance('')}`;
}

function weighedLink(): string {
  const member = instance('track_interface {\neth9 weight -5\n}');
  const other = member.replace('VI_1', 'VI_2').replace('id 1', 'id 2');
  return `vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n${member}${other}`;
}

function onAnotherLink(): string {
  return instance('virtual_ipaddress {\n192.0.2.1/24 dev eth9\n}');
}

function onTwoLinks(between: string): string {
  return instance(`virtual_ipaddress {\nfe80::1/64 dev eth0\n${between}\nfe80::1/64 dev eth1\n}`);
}

function strictUnicast(): string {
  return instance('strict_mode\nunicast_peer {\n192.0.2.9\n}\nvirtual_ipaddress {\n192.0.2.1\n}');
}

function loneGroup(): string {
  return `vrrp_sync_group G {\ngroup {\nVI_1\n}\n}\n${instance('')}`;
}

/**
 * Message codes that the test ignores, because the minimal configurations cause them in every release: no VIP (KP115),
 * an ignored virtual server (KP130), no script security (KP165), and a line without effect (KP168).
 */
const ofAnyRelease = new Set(['KP115', 'KP130', 'KP165', 'KP168']);

describe('a node', () => {
  it.each(rows)('is understood as measured (%s) for %s: %s', (_, release, text, look, value, codes) => {
    const { value: configuration, diagnostics } = understood(text, release);
    expect(look(configuration)).toEqual(value);
    const told = diagnostics.map(({ code }) => code).filter((code) => !ofAnyRelease.has(code));
    expect(told).toEqual(codes);
  });

  it('is told with which release a keyword would be read', () => {
    const newer = understood(instance('auth_hmac'), '2.2.7').diagnostics[0];
    expect(newer?.summary).toBe(
      "keepalived 2.2.7 does not know 'auth_hmac' in vrrp_instance: it is known since 2.4.0",
    );
    expect(newer?.help).toBe('use --keepalived 2.4 if the host runs such a release');
    const older = understood('global_defs {\nplugin_dir /x\n}', '2.2.7').diagnostics[0];
    expect(older?.help).toBe('delete the line, or use --keepalived 1.2 if the host runs such a release');
    const future = understood('global_defs {\nset_supplementary_groups\n}', '2.4.3').diagnostics[0];
    expect(future?.help).toBe('delete the line');
  });
});
