// The clusters of the gate. Except for `nfs` and `lvs`, they have Debian's nginx, a check script and notify scripts.
import { createHash } from 'node:crypto';
import { isIPv4, isIPv6 } from 'node:net';
import type { NamedUnit } from '../../../src/keepalived/node-facts.ts';
import { buildConfigBlock, type Instance, renderKeepalivedConf } from '../harness/keepalived-nodes.ts';
import { firstWeights, furtherVips, listBalancerLines, nat } from './lvs/virtual-servers.ts';
import { getSecondAddress } from './second-network.ts';

export const listNodes = ({ nodes = ['lb1', 'lb2'] }: Form): readonly string[] => nodes;
/** Returns the other node with the highest priority. */
export const getPeer = (node: string): string => (node === 'lb1' ? 'lb2' : 'lb1');
export const getOwnAddress = (node: string): string => node.replace('lb', '192.0.2.');

export interface Form {
  /** The default is a pair. */
  readonly nodes?: readonly string[];
  /** The options of kp2pcm. */
  readonly options: readonly string[];
  /** True if a round that begins with the release 1.0.0 gives it `--plain` too. */
  readonly wasPlain?: true;
  /** The contents of kp2pcm.yaml. */
  readonly settings?: Readonly<Record<string, unknown>> & {
    readonly cluster?: Readonly<Record<string, unknown>>;
  };
  /** True if kp2pcm gets only the keepalived.conf of lb1, and writes only migrate.sh. */
  readonly usesMainCommand?: true;
  /** True if the nodes also have eth1. */
  readonly hasSecondNetwork?: true;
  /** A network to which the first instance has a virtual route. */
  readonly route?: string;
  /**
   * Each service answers with the name of its node. One with an IPv4 VIP has an instance of its own. An IPv6 VIP
   * belongs to the first instance.
   */
  readonly services: readonly { readonly unit: string; readonly vip: string; readonly port: number }[];
  /** The VIP of a last instance, which drops all packets. */
  readonly strictVip?: string;
  /** The text of the check script, and the lines of its vrrp_script. */
  readonly check?: string;
  readonly checkSettings?: readonly string[];
  /** True if the check script and the notify script work only with `commandPassword` among their arguments. */
  readonly needsPassword?: true;
  /** A disk that all nodes share. Such a form has the events and the judge of the directory nfs. */
  readonly disk?: typeof sharedDisk;
  /** True if the nodes are LVS directors. Such a form has the events and the judge of the directory lvs. */
  readonly balances?: true;
  readonly globalLines?: readonly string[];
  readonly listInstanceLines: (node: string) => readonly (readonly string[])[];
  /** These files exist only on the nodes. kp2pcm does not get them. */
  readonly unitFiles?: Readonly<Record<string, string>>;
  /** What `kp2pcm collect` finds out about the units. A round compares that with the nodes. */
  readonly units?: readonly NamedUnit[];
  /** The `ceilingMs` of steps that need one only in this form, and that of each `shutdown`. */
  readonly ceilingsMs?: Readonly<Record<string, number>>;
}

export const hasQuorumDevice = ({ options, settings }: Form): boolean =>
  options.includes('--quorum-device') || settings?.cluster?.['quorum-device'] !== undefined;

/** Returns the form as the other release translates it, if the round has one. */
export const adaptFormToRelease = (form: Form, release?: string): Form =>
  release && form.wasPlain ? { ...form, options: [...form.options, '--plain'] } : form;

export const listMachines = (form: Form): readonly string[] => [
  ...listNodes(form),
  ...(hasQuorumDevice(form) ? ['lb3'] : []),
];

export const web = { unit: 'nginx', vip: '192.0.2.50', port: 80 };
export const webOnIpv6 = { ...web, vip: '2001:db8:77::50' };
export const sharedDisk = { device: '/dev/sdb1', directory: '/data', type: 'ext4' };
const route = '198.51.100.0/24';
/** In the managed form, this file names the VIP if the node had it before the last start of nginx was done. */
export const earlyVipFile = '/run/early-vip';
/** Keepalived does not wait for its scripts, so each line begins with the start time and the PID of its script. */
export const roleFile = '/run/roles';

/** With this file, the unit pool takes 20 s to stop. It then deletes the file, if a VIP has answered meanwhile. */
export const slowStopFile = '/run/slow-stop';
/** With this file, the next stop of haproxy takes 8 s, which is longer than Pacemaker waits. */
export const slowFollowerFile = '/run/slow-follower';

/** The VIPs of the form `keywords`, in the order of its instances. */
export const vipByKeyword = {
  promote_secondaries: web.vip,
  track_process: '192.0.2.51',
  track_file: '192.0.2.52',
  preempt_delay: '192.0.2.53',
  virtual_rules: '192.0.2.54',
  use_vmac: '192.0.2.55',
};
export const strictVip = '192.0.2.56';
export const maintenanceFile = '/etc/keepalived/maintenance';
/** Only the instance with preempt_delay tracks this file. */
export const shortFailureFile = '/etc/keepalived/short-failure';
const preemptDelayS = 40;
const turnOffPromotion =
  'sysctl -q net.ipv4.conf.all.promote_secondaries=0 net.ipv4.conf.eth0.promote_secondaries=0';

/** Returns a unit that serves the name of its node. It exits at once while /run/UNIT.broken exists. */
const writeServerUnit = (port: number, ...settings: readonly string[]): string => `[Service]
ExecStart=/bin/sh -c 'test ! -e /run/%N.broken && sed s/8080/${port}/ /etc/haproxy/haproxy.cfg >/run/%N.cfg && exec haproxy -db -f /run/%N.cfg'
${settings.join('\n')}
[Install]
WantedBy=multi-user.target
`;

const request = 'wget -q -T 2 -t 1 -O /dev/null http://127.0.0.1/';
const trackScript = buildConfigBlock('track_script', 'check_web');
const listNotifyScripts = (moreArguments = ''): string[] =>
  ['master', 'backup', 'fault', 'stop'].map(
    (role) => `notify_${role} "/etc/keepalived/role.sh ${role.toUpperCase()}${moreArguments}"`,
  );
const notifyScripts = listNotifyScripts();

export const commandPassword = 'Marten52creek';
export const vrrpPassword = 'Otter81a';
const passwordOption = ` --password ${commandPassword}`;

/** Returns a line that ends a script unless an argument is the password. The script itself has only a checksum. */
const requirePassword = (argument: string): string =>
  `[ "$(printf %s "${argument}" | sha256sum)" = '${createHash('sha256').update(commandPassword).digest('hex')}  -' ] || exit 1\n`;

const restartingCheck = `if ! pidof nginx >/dev/null; then
  systemctl start nginx
  sleep 1
  pidof nginx >/dev/null || systemctl stop keepalived
fi`;

/** Returns two instances in a sync group, with unicast, nopreempt, an IPv6 VIP, a route and a tracked second link. */
const buildSyncGroup = (
  nodes: readonly string[],
  linesOfFirstInstance: readonly string[],
): Omit<Form, 'options' | 'check' | 'checkSettings'> => ({
  nodes,
  hasSecondNetwork: true,
  services: [web, { ...web, vip: '192.0.2.51' }, webOnIpv6],
  route,
  globalLines: buildConfigBlock('vrrp_sync_group WEB', ...buildConfigBlock('group', 'VI_1', 'VI_2')),
  listInstanceLines: (node) =>
    [[...trackScript, ...linesOfFirstInstance], buildConfigBlock('track_interface', 'eth1')].map((lines) => [
      'nopreempt',
      ...buildConfigBlock('unicast_peer', ...nodes.filter((peer) => peer !== node).map(getOwnAddress)),
      ...lines,
    ]),
});

export const forms: Readonly<Record<string, Form>> = {
  default: {
    options: [],
    services: [web],
    check: restartingCheck,
    checkSettings: ['interval 3', 'timeout 10', 'weight -60'],
    listInstanceLines: () => [[...trackScript, ...notifyScripts]],
  },
  'three-nodes': {
    ...buildSyncGroup(['lb1', 'lb2', 'lb3'], notifyScripts),
    options: [],
    check: restartingCheck,
    checkSettings: ['interval 3', 'timeout 10'],
  },
  quorum: {
    ...buildSyncGroup(
      ['lb1', 'lb2'],
      [
        ...listNotifyScripts(passwordOption),
        ...buildConfigBlock('authentication', 'auth_type PASS', `auth_pass ${vrrpPassword}`),
      ],
    ),
    needsPassword: true,
    options: [],
    usesMainCommand: true,
    settings: { cluster: { 'quorum-device': 'lb3' } },
    check: request,
    checkSettings: ['interval 2', 'fall 2'],
  },
  // nginx becomes a clone, and needs 3 s to start. haproxy follows the second VIP. The third VIP needs two more
  // units, whose checks only test them: systemd restarts api without end, and gives pool up after five seconds.
  managed: {
    options: ['--manage-services'],
    services: [
      web,
      { unit: 'haproxy', vip: '192.0.2.51', port: 8080 },
      { unit: 'api', vip: '192.0.2.52', port: 8081 },
    ],
    check: `pidof nginx >/dev/null && ${request} || systemctl stop keepalived`,
    checkSettings: ['interval 2', 'timeout 10'],
    globalLines: ['api', 'pool'].flatMap((unit) =>
      buildConfigBlock(
        `vrrp_script check_${unit}`,
        `script "/usr/bin/systemctl is-active ${unit}"`,
        'interval 2',
        'fall 2',
        'rise 2',
      ),
    ),
    listInstanceLines: () => [
      [...trackScript, ...notifyScripts],
      [
        'notify_master "/usr/bin/systemctl start haproxy"',
        ...['backup', 'fault', 'stop'].map((role) => `notify_${role} "/usr/bin/systemctl stop haproxy"`),
      ],
      buildConfigBlock('track_script', 'check_api', 'check_pool'),
    ],
    unitFiles: {
      'nginx.service.d/slow.conf': `[Service]\nExecStartPre=/bin/sh -c 'sleep 3; ip -br address show to ${web.vip} >${earlyVipFile}'\n`,
      'keepalived.service.d/order.conf': '[Unit]\nAfter=nginx.service api.service pool.service\n',
      'haproxy.service.d/10-pause.conf': '[Service]\nRestartSec=2\n',
      'haproxy.service.d/slow.conf': `[Service]\nExecStop=/bin/sh -c 'test ! -e ${slowFollowerFile} || { rm ${slowFollowerFile}; sleep 8; }'\n`,
      'api.service': writeServerUnit(8081, 'Restart=always', 'RestartSec=5'),
      'pool.service': writeServerUnit(
        8082,
        'Restart=on-failure',
        'RestartSec=1',
        `ExecStop=/bin/sh -c 'test ! -e ${slowStopFile} || { sleep 10; wget -q -T 2 -t 1 -O /dev/null ${web.vip} && sleep 10 && rm ${slowStopFile}; }'`,
      ),
    },
    units: [
      { name: 'api', unit: 'api', state: 'running', stopTimeoutMs: 90_000, restartsWithoutEnd: true },
      { name: 'nginx', unit: 'nginx', state: 'running', stopTimeoutMs: 5000 },
      { name: 'pool', unit: 'pool', state: 'running', stopTimeoutMs: 90_000 },
    ],
    ceilingsMs: {
      // When no node runs the units, Pacemaker must start them, each in at least 2 s, and the VIPs then wait for the
      // checks. After a boot, it first elects a DC for 5 s. That takes 6 to 13 s more than with Keepalived.
      'reboot:both': 50_000,
      'power:both': 42_000,
      'standby:both': 40_000,
      'broken:both': 90_000,
      'address:both': 34_000,
      // The check takes both nodes out. Keepalived is down for about 30 s too, until the gate lets them in again.
      'service-upgrade:both': 48_000,
      'restarts:both': 52_000,
      // Keepalived deletes the VIPs twice, and they move back after the repair. haproxy restarts each time: 11 s.
      'keepalived:active': 18_000,
      // The notify scripts of Keepalived stop haproxy against Pacemaker, and the repair moves each VIP twice: 26 s.
      'keepalived:both': 35_000,
      // Each of three units takes at least 2 s to stop, and they wait for the move of the VIPs: up to 15 s.
      shutdown: 20_000,
    },
  },
  'two-links': {
    options: [],
    wasPlain: true,
    hasSecondNetwork: true,
    settings: {
      nodes: Object.fromEntries(
        ['lb1', 'lb2'].map((node) => [node, { addresses: [getOwnAddress(node), getSecondAddress(node)] }]),
      ),
    },
    services: [web, webOnIpv6],
    check: request,
    checkSettings: ['interval 2', 'fall 2', 'weight 60'],
    listInstanceLines: () => [[...trackScript, ...notifyScripts]],
  },
  // Each keyword has its own instance. A Keepalived that starts in a namespace sees no process, and needs a weight.
  keywords: {
    options: ['--vmac', 'macvlan'],
    services: Object.values(vipByKeyword).map((vip) => ({ ...web, vip })),
    strictVip,
    check: request,
    checkSettings: ['interval 2', 'fall 2'],
    globalLines: [
      ...buildConfigBlock('global_defs', 'vrrp_strict'),
      ...buildConfigBlock('vrrp_track_process worker', 'process haproxy', 'delay 2'),
      ...buildConfigBlock('track_file maintenance', `file ${maintenanceFile}`, 'weight 0'),
      ...buildConfigBlock('track_file short_failure', `file ${shortFailureFile}`, 'weight 0'),
    ],
    listInstanceLines: () => [
      ...[
        [...notifyScripts, 'promote_secondaries'],
        buildConfigBlock('track_process', 'worker weight 60'),
        buildConfigBlock('track_file', 'maintenance'),
        [`preempt_delay ${preemptDelayS}`, ...buildConfigBlock('track_file', 'short_failure')],
        buildConfigBlock('virtual_rules', `from ${vipByKeyword.virtual_rules} table 100 priority 500`),
        ['use_vmac'],
      ].map((lines) => ['strict_mode off', ...trackScript, ...lines]),
      trackScript,
    ],
    unitFiles: {
      'nginx.service.d/worker.conf': '[Unit]\nWants=haproxy.service\n',
      // systemd would turn this on for all interfaces, which would hide the keyword.
      'systemd-sysctl.service.d/off.conf': `[Service]\nExecStartPost=/bin/sh -c '${turnOffPromotion}'\n`,
    },
    // Keepalived deletes the VIPs at its start and at its stop, and they return after the restart of Pacemaker. Each
    // time, seven groups start one after the other, and the probes can hold up the DC for 1 s each: 5 to 13 s in all.
    ceilingsMs: { 'keepalived:active': 18_000 },
  },
  lvs: {
    options: [],
    balances: true,
    hasSecondNetwork: true,
    services: [{ unit: 'keepalived-checker', vip: nat, port: 80 }],
    globalLines: listBalancerLines(firstWeights),
    listInstanceLines: () => [furtherVips],
  },
  // The example of docs/guide/nfs.md.
  nfs: {
    nodes: ['lb1', 'lb2', 'lb3'],
    options: [],
    disk: sharedDisk,
    settings: {
      fencing: { devices: { switch: { agent: 'fence_switch', nodes: ['lb1', 'lb2', 'lb3'] } } },
      services: { files: { follows: 'VI_1', ganesha: { filesystem: sharedDisk } } },
    },
    services: [{ unit: 'nfs-ganesha', vip: web.vip, port: 2049 }],
    listInstanceLines: () => [
      [
        'nopreempt',
        // With script security, the Keepalived of Debian 13 refuses a path that leads through the link /bin.
        `notify_master "/usr/bin/sh -c 'mount /data; systemctl start nfs-ganesha'"`,
        ...['backup', 'fault', 'stop'].map(
          (role) => `notify_${role} "/usr/bin/sh -c 'systemctl stop nfs-ganesha; umount /data'"`,
        ),
      ],
    ],
  },
};

export function listKeepalivedFiles(form: Form, node: string): Record<string, string> {
  const { disk, needsPassword } = form;
  const vips = [...form.services.map(({ vip }) => vip), ...(form.strictVip ? [form.strictVip] : [])];
  const linesOfFirstInstance = [
    ...vips.filter(isIPv6).flatMap((vip) => buildConfigBlock('virtual_ipaddress_excluded', `${vip}/64`)),
    ...(form.route ? buildConfigBlock('virtual_routes', `${form.route} via 192.0.2.100 dev eth0`) : []),
  ];
  const instances = vips.filter(isIPv4).map(
    (vip, index): Instance => ({
      name: `VI_${index + 1}`,
      routerId: 51 + index,
      addresses: [`${vip}/24`],
      priorities: Object.fromEntries(listNodes(form).map((name, at) => [name, 150 - 50 * at])),
      lines: [...(form.listInstanceLines(node)[index] ?? []), ...(index === 0 ? linesOfFirstInstance : [])],
    }),
  );
  const lines = [
    ...buildConfigBlock('global_defs', 'script_user root', 'enable_script_security'),
    ...(form.checkSettings
      ? buildConfigBlock(
          'vrrp_script check_web',
          needsPassword
            ? `script "/etc/keepalived/check_web.sh${passwordOption}"`
            : 'script /etc/keepalived/check_web.sh',
          ...form.checkSettings,
        )
      : []),
    ...(form.globalLines ?? []),
  ];
  return {
    '/etc/keepalived/keepalived.conf': renderKeepalivedConf({ lines, instances }, node),
    ...(form.check && {
      '/etc/keepalived/check_web.sh': `#!/bin/bash\n${needsPassword ? requirePassword('$2') : ''}${form.check}\n`,
    }),
    ...(disk && { '/etc/fstab': `${disk.device} ${disk.directory} ${disk.type} noauto 0 0\n` }),
    '/etc/keepalived/role.sh': `#!/bin/sh\n${needsPassword ? requirePassword('$3') : ''}echo "$(cut -d ' ' -f 22 /proc/$$/stat) $$ $1" >>${roleFile}\n`,
  };
}
