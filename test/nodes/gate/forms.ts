// The four pairs of the gate. Each has Debian's nginx, a check script and notify scripts.
import { buildConfigBlock, type Instance, renderKeepalivedConf } from '../harness/keepalived-nodes.ts';

export const nodes = ['lb1', 'lb2'];
export const getPeer = (node: string): string => (node === 'lb1' ? 'lb2' : 'lb1');
export const getOwnAddress = (node: string): string => node.replace('lb', '192.0.2.');

export interface Form {
  /** The options of kp2pcm. */
  readonly options: readonly string[];
  /** Each service has an instance of its own, and answers with the name of its node. */
  readonly services: readonly { readonly unit: string; readonly vip: string; readonly port: number }[];
  readonly check: string;
  readonly checkSettings: readonly string[];
  readonly globalLines?: readonly string[];
  readonly listInstanceLines: (node: string) => readonly (readonly string[])[];
  /** These files exist only on the nodes. kp2pcm does not get them. */
  readonly unitFiles?: Readonly<Record<string, string>>;
}

export const web = { unit: 'nginx', vip: '192.0.2.50', port: 80 };
/** In the managed form, this file names the VIP if the node had it before the last start of nginx was done. */
export const earlyVipFile = '/run/early-vip';
/** Keepalived does not wait for its scripts, so each line begins with the start time and the PID of its script. */
export const roleFile = '/run/roles';

const request = 'wget -q -T 2 -t 1 -O /dev/null http://127.0.0.1/';
const trackScript = buildConfigBlock('track_script', 'check_web');
const notifyScripts = ['master', 'backup', 'fault', 'stop'].map(
  (role) => `notify_${role} "/etc/keepalived/role.sh ${role.toUpperCase()}"`,
);

export const forms: Readonly<Record<string, Form>> = {
  default: {
    options: [],
    services: [web],
    check: `if ! pidof nginx >/dev/null; then
  systemctl start nginx
  sleep 1
  pidof nginx >/dev/null || systemctl stop keepalived
fi`,
    checkSettings: ['interval 3', 'timeout 10', 'weight -60'],
    listInstanceLines: () => [[...trackScript, ...notifyScripts]],
  },
  quorum: {
    options: ['--quorum-device', 'lb3'],
    services: [web, { ...web, vip: '192.0.2.51' }],
    check: request,
    checkSettings: ['interval 2', 'fall 2'],
    globalLines: buildConfigBlock('vrrp_sync_group WEB', ...buildConfigBlock('group', 'VI_1', 'VI_2')),
    listInstanceLines: (node) =>
      [[...trackScript, ...notifyScripts], buildConfigBlock('track_interface', 'eth0')].map((lines) => [
        'nopreempt',
        ...buildConfigBlock('unicast_peer', getOwnAddress(getPeer(node))),
        ...lines,
      ]),
  },
  // nginx becomes a clone, and needs 3 s to start. haproxy follows the second VIP.
  managed: {
    options: ['--manage-services'],
    services: [web, { unit: 'haproxy', vip: '192.0.2.51', port: 8080 }],
    check: `pidof nginx >/dev/null && ${request} || systemctl stop keepalived`,
    checkSettings: ['interval 2', 'timeout 10'],
    listInstanceLines: () => [
      [...trackScript, ...notifyScripts],
      [
        'notify_master "/usr/bin/systemctl start haproxy"',
        ...['backup', 'fault', 'stop'].map((role) => `notify_${role} "/usr/bin/systemctl stop haproxy"`),
      ],
    ],
    unitFiles: {
      'nginx.service.d/slow.conf': `[Service]\nExecStartPre=/bin/sh -c 'sleep 3; ip -br address show to ${web.vip} >${earlyVipFile}'\n`,
      'keepalived.service.d/order.conf': '[Unit]\nAfter=nginx.service\n',
    },
  },
  plain: {
    options: ['--plain'],
    services: [web],
    check: request,
    checkSettings: ['interval 2', 'fall 2', 'weight -60'],
    listInstanceLines: () => [[...trackScript, ...notifyScripts]],
  },
};

export function listKeepalivedFiles(form: Form, node: string): Record<string, string> {
  const instances = form.services.map(
    ({ vip }, index): Instance => ({
      name: `VI_${index + 1}`,
      routerId: 51 + index,
      addresses: [`${vip}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: form.listInstanceLines(node)[index] ?? [],
    }),
  );
  const lines = [
    ...buildConfigBlock('global_defs', 'script_user root', 'enable_script_security'),
    ...buildConfigBlock(
      'vrrp_script check_web',
      'script /etc/keepalived/check_web.sh',
      ...form.checkSettings,
    ),
    ...(form.globalLines ?? []),
  ];
  return {
    '/etc/keepalived/keepalived.conf': renderKeepalivedConf({ lines, instances }, node),
    '/etc/keepalived/check_web.sh': `#!/bin/bash\n${form.check}\n`,
    '/etc/keepalived/role.sh': `#!/bin/sh\necho "$(cut -d ' ' -f 22 /proc/$$/stat) $$ $1" >>${roleFile}\n`,
  };
}
