import { listImplicitlyTrackedInterfaces } from '../../src/keepalived/instances/interfaces.ts';
import { buildInstanceBlock, type ReleaseCase, type ValueGetter } from './release-case.ts';

const generateAddressLines = (count: number) =>
  Array.from({ length: count }, (_, index) => `192.0.2.${index + 1}`).join('\n');

const master = 'state MASTER\npriority 150';
const ahAuthentication = 'authentication {\nauth_type AH\nauth_pass x\n}';

const getPriority: ValueGetter = ({ instances: [first] }) => first?.priority.value;
const getInitialState: ValueGetter = ({ instances: [first] }) => first?.state.value;
const getVmacName: ValueGetter = ({ instances: [first] }) => first?.virtualInterface?.name;
const getStrictMode: ValueGetter = ({ instances: [first] }) => first?.strict.value;
const getPreemptionSettings: ValueGetter = ({ instances: [first] }) => [
  first?.preempts.value,
  first?.preemptDelayMs.value,
];
const listVips: ValueGetter = ({ instances: [first] }) => first?.addresses.map(({ address }) => address.text);
const countVips: ValueGetter = ({ instances: [first] }) => first?.addresses.length;
const listImplicitInterfaceNames: ValueGetter = ({ instances: [first] }) =>
  first && listImplicitlyTrackedInterfaces(first).map(({ name }) => name);
const listTrackInterfaceWeights: ValueGetter = ({ instances }) =>
  instances.flatMap(({ trackInterfaces }) => trackInterfaces.map(({ weight }) => weight));
const describeVirtualRoutes: ValueGetter = ({ instances: [one] }) =>
  one?.virtualRoutes.map(({ placement, tracked }) => `${placement} ${tracked ? 'tracked' : 'untracked'}`);
const returnAccepted: ValueGetter = () => 'accepted';

/** Test cases for how each Keepalived release interprets keywords, VRRP instances and sync groups. */
export const instanceCases: readonly ReleaseCase[] = [
  // These cases test keywords that only some releases support.
  [
    'source: up to 1.2.19',
    '1.2.19',
    'virtual_server 192.0.2.1 80 {\nnat_mask 255.0.0.0\n}',
    returnAccepted,
    'accepted',
    [],
  ],
  [
    'source: up to 1.2.19',
    '2.2.7',
    'virtual_server 192.0.2.1 80 {\nnat_mask 255.0.0.0\n}',
    returnAccepted,
    'accepted',
    ['KP150'],
  ],
  [
    'run: 2.2.7',
    '2.2.7',
    buildInstanceBlock('auth_hmac {\n}\npriority 9'),
    getPriority,
    100,
    ['KP150', 'KP102'],
  ],
  ['source: since 2.4.0', '2.4.3', buildInstanceBlock('auth_hmac {\n}\npriority 9'), getPriority, 9, []],
  // These cases test values in double quotes.
  ['run: 1.2.13, 1.2.19', '1.2.19', buildInstanceBlock('priority "9"'), getPriority, 100, ['KP156', 'KP107']],
  ['run: 1.2.24', '1.2.24', buildInstanceBlock('priority "9"'), getPriority, 9, []],
  // These cases test the default priority of an instance with state MASTER.
  ['run: 1.2.13, 1.2.19', '1.2.19', buildInstanceBlock('state MASTER'), getPriority, 100, []],
  ['run: 1.2.24, 1.3.9, 2.2.7', '1.2.24', buildInstanceBlock('state MASTER'), getPriority, 255, ['KP120']],
  // These cases test an invalid state line (state SLAVE) that follows state MASTER.
  [
    'source: up to 1.4.5',
    '1.4.5',
    buildInstanceBlock(`${master}\nstate SLAVE`),
    getInitialState,
    'MASTER',
    ['KP107'],
  ],
  [
    'source: 2.0.0',
    '2.0.0',
    buildInstanceBlock(`${master}\nstate SLAVE`),
    getInitialState,
    'BACKUP',
    ['KP107'],
  ],
  // These cases test state MASTER together with nopreempt, preempt_delay or AH authentication.
  [
    'run: 1.3.9, 1.4.5',
    '1.4.5',
    buildInstanceBlock(`${master}\nnopreempt`),
    getPreemptionSettings,
    [false, 0],
    [],
  ],
  [
    'source: 2.0.0',
    '2.0.0',
    buildInstanceBlock(`${master}\nnopreempt`),
    getPreemptionSettings,
    [true, 0],
    ['KP109'],
  ],
  [
    'run: 1.3.9',
    '1.3.9',
    buildInstanceBlock(`${master}\npreempt_delay 20`),
    getPreemptionSettings,
    [true, 20_000],
    [],
  ],
  [
    'source: 2.0.0',
    '2.0.0',
    buildInstanceBlock(`${master}\npreempt_delay 20`),
    getPreemptionSettings,
    [true, 0],
    [],
  ],
  [
    'source: up to 1.4.5',
    '1.4.5',
    buildInstanceBlock(`${master}\n${ahAuthentication}`),
    getInitialState,
    'MASTER',
    [],
  ],
  [
    'source: 2.0.0',
    '2.0.0',
    buildInstanceBlock(`${master}\n${ahAuthentication}`),
    getInitialState,
    'BACKUP',
    [],
  ],
  // These cases test a keyword whose value is missing.
  ['run: 1.2.19', '1.2.19', buildInstanceBlock('priority'), getPriority, 100, ['KP153']],
  ['run: 1.3.9', '1.3.9', buildInstanceBlock('priority'), getPriority, 100, ['KP104']],
  // These cases test duplicate VIPs, the maximum number of VIPs, and the options of a VIP.
  [
    'run: 2.2.7',
    '2.3.2',
    buildInstanceBlock('virtual_ipaddress {\n192.0.2.1\n192.0.2.1\n}'),
    listVips,
    ['192.0.2.1', '192.0.2.1'],
    [],
  ],
  [
    'run: 2.3.3',
    '2.3.3',
    buildInstanceBlock('virtual_ipaddress {\n192.0.2.1\n192.0.2.1\n}'),
    listVips,
    ['192.0.2.1'],
    ['KP154'],
  ],
  [
    'source: up to 1.2.19',
    '1.2.19',
    buildInstanceBlock(`virtual_ipaddress {\n${generateAddressLines(25)}\n}`),
    countVips,
    20,
    ['KP155'],
  ],
  [
    'run: 2.2.7',
    '2.2.7',
    buildInstanceBlock(`virtual_ipaddress {\n${generateAddressLines(25)}\n}`),
    countVips,
    25,
    [],
  ],
  [
    'source: 2.2.0',
    '2.1.5',
    buildInstanceBlock('virtual_ipaddress {\n192.0.2.1 use_vmac\n}'),
    listVips,
    ['192.0.2.1'],
    ['KP110'],
  ],
  [
    'run: 2.1.5',
    '2.1.5',
    buildInstanceBlock('virtual_ipaddress {\n192.0.2.1 label a-label-of-more-than-15\n}'),
    listVips,
    ['192.0.2.1'],
    [],
  ],
  // These cases test the arguments of use_vmac.
  [
    'source: up to 2.2.8',
    '2.2.8',
    buildInstanceBlock('use_vmac name vip1 group 5'),
    getVmacName,
    'name',
    ['KP143', 'KP143'],
  ],
  ['source: 2.3.0', '2.3.0', buildInstanceBlock('use_vmac name vip1 group 5'), getVmacName, 'vip1', []],
  ['source: 2.3.0', '2.3.0', buildInstanceBlock('use_vmac netlink_notify_msg'), getVmacName, undefined, []],
  // These cases test `vrrp_strict off`, which turns strict mode on in releases up to 2.2.8.
  [
    'source: up to 2.2.8',
    '2.2.8',
    `global_defs {\nvrrp_strict off\n}\n${buildInstanceBlock('')}`,
    getStrictMode,
    true,
    ['KP106'],
  ],
  [
    'source: 2.3.0',
    '2.3.0',
    `global_defs {\nvrrp_strict off\n}\n${buildInstanceBlock('')}`,
    getStrictMode,
    false,
    [],
  ],
  // These cases test strict mode together with unicast peers, which some releases reject.
  ['source: up to 2.2.4', '2.0.20', buildStrictUnicastInstance(), returnAccepted, 'accepted', ['KP106']],
  ['source: up to 2.2.4', '2.2.4', buildStrictUnicastInstance(), returnAccepted, 'accepted', ['KP106']],
  ['source: from 2.4.0', '2.4.3', buildStrictUnicastInstance(), returnAccepted, 'accepted', ['KP106']],
  ['run: 2.2.7', '2.2.7', buildStrictUnicastInstance(), returnAccepted, 'accepted', []],
  ['source: 2.3.0', '2.3.4', buildStrictUnicastInstance(), returnAccepted, 'accepted', []],
  // These cases test a sync group with only one member, which some releases remove.
  [
    'run: 1.2.24, 1.3.9',
    '1.3.9',
    buildSingleMemberSyncGroup(),
    ({ syncGroups }) => syncGroups.length,
    0,
    ['KP157'],
  ],
  ['run: 1.2.19', '1.2.19', buildSingleMemberSyncGroup(), ({ syncGroups }) => syncGroups.length, 1, []],
  ['run: 2.0.19', '2.0.20', buildSingleMemberSyncGroup(), ({ syncGroups }) => syncGroups.length, 1, []],
  ['source: from 1.4.2', '1.4.5', buildSingleMemberSyncGroup(), ({ syncGroups }) => syncGroups.length, 1, []],
  // These cases test a sync group that lists an undefined instance. Release 1.3.9 then removes the whole group.
  [
    'source: up to 1.4.1',
    '1.3.9',
    buildGroupWithMisspeltMember(),
    returnAccepted,
    'accepted',
    ['KP118', 'KP157'],
  ],
  ['run: 2.2.7', '2.2.7', buildGroupWithMisspeltMember(), returnAccepted, 'accepted', ['KP118']],
  // These cases test which network interfaces an instance tracks, and with which weights.
  [
    'run: 1.3.9',
    '1.3.9',
    buildGroupWithWeightedInterface(),
    listTrackInterfaceWeights,
    [0, 0],
    ['KP117', 'KP117'],
  ],
  ['run: 2.2.7', '2.2.7', buildGroupWithWeightedInterface(), listTrackInterfaceWeights, [-5, -5], []],
  ['run: 1.3.9', '1.3.9', buildVipOnOtherInterface(), listImplicitInterfaceNames, [], ['KP175']],
  ['run: 2.2.7', '2.2.7', buildVipOnOtherInterface(), listImplicitInterfaceNames, ['eth9'], []],
  [
    'run: 1.3.9, 1.4.5',
    '1.4.5',
    buildInstanceBlock('track_interface {\neth0 weight 60\n}'),
    listTrackInterfaceWeights,
    [60],
    [],
  ],
  [
    'source: 2.0.0',
    '2.0.0',
    buildInstanceBlock('track_interface {\neth0 weight 60\n}'),
    listTrackInterfaceWeights,
    [],
    [],
  ],
  // These cases test the same VIP on two different interfaces.
  ['run: 2.3.3', '2.3.3', buildVipOnTwoInterfaces('}\nvirtual_ipaddress_excluded {'), countVips, 2, []],
  ['run: 2.3.3', '2.3.3', buildVipOnTwoInterfaces(''), countVips, 1, ['KP154']],
  ['run: 2.2.7', '2.2.7', buildVipOnTwoInterfaces(''), countVips, 2, []],
  // These cases test virtual routes that name no interface: one route with a gateway, and one blackhole route.
  [
    'run: 2.2.7',
    '2.3.1',
    buildInstanceWithRoutes(),
    describeVirtualRoutes,
    ['prepend untracked', 'add untracked'],
    ['KP141', 'KP141'],
  ],
  [
    'run: 2.4.3',
    '2.3.2',
    buildInstanceWithRoutes(),
    describeVirtualRoutes,
    ['prepend tracked', 'prepend tracked'],
    [],
  ],
];

function buildInstanceWithRoutes(): string {
  return buildInstanceBlock('virtual_routes {\n198.51.100.0/24 via 192.0.2.1\nblackhole 198.51.101.0/24\n}');
}

function buildGroupWithMisspeltMember(): string {
  return `vrrp_sync_group G {\ngroup {\nVI_1\nVI_l2\n}\n}\n${buildInstanceBlock('')}`;
}

function buildGroupWithWeightedInterface(): string {
  const member = buildInstanceBlock('track_interface {\neth9 weight -5\n}');
  const other = member.replace('VI_1', 'VI_2').replace('id 1', 'id 2');
  return `vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n${member}${other}`;
}

function buildVipOnOtherInterface(): string {
  return buildInstanceBlock('virtual_ipaddress {\n192.0.2.1/24 dev eth9\n}');
}

function buildVipOnTwoInterfaces(between: string): string {
  return buildInstanceBlock(`virtual_ipaddress {\nfe80::1/64 dev eth0\n${between}\nfe80::1/64 dev eth1\n}`);
}

function buildStrictUnicastInstance(): string {
  return buildInstanceBlock('strict_mode\nunicast_peer {\n192.0.2.9\n}\nvirtual_ipaddress {\n192.0.2.1\n}');
}

function buildSingleMemberSyncGroup(): string {
  return `vrrp_sync_group G {\ngroup {\nVI_1\n}\n}\n${buildInstanceBlock('')}`;
}
