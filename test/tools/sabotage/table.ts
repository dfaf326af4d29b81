// The sabotage that `kp2pcm rehearse` must notice. A rehearsal judges each VIP by itself, so one rehearsal can show
// several of them, each on an instance of its own.

export interface Sabotage {
  readonly what: string;
  readonly script?: 'rollback.sh';
  /** Changes the text of the script, which is migrate.sh by default. */
  readonly edit: (script: string) => string;
  /** The title of the event that must fail, and one of the reasons why it does. */
  readonly event: string;
  readonly reason: RegExp;
}

export interface Round {
  readonly name: string;
  readonly priorities: readonly number[];
  /** The further lines of VI_1, VI_2 and so on. VI_N has the VIP 192.0.2.1N. */
  readonly instances: readonly string[];
  readonly options: readonly string[];
  readonly events: string;
  readonly sabotages: readonly Sabotage[];
}

const replace = (pattern: string | RegExp, text: string) => (script: string) => script.replace(pattern, text);

/** Runs commands on the first node when the script has succeeded. A script can have several such edits. */
const afterwards = (commands: string) => (script: string) => {
  const depth = `SABOTAGE_${script.length}`;
  const wrapper = `if [[ -z \${${depth}:-} ]]; then ${depth}=1 bash "$0" "$@" || exit; ${commands}; exit 0; fi`;
  return script.replace('\n', () => `\n${wrapper}\n`);
};

const notifyLines = ['master', 'backup', 'fault']
  .map((state) => `notify_${state} "/usr/local/bin/role ${state}"`)
  .join('\n');
const nginxLines =
  'notify_master "/usr/bin/systemctl start nginx"\nnotify_backup "/usr/bin/systemctl stop nginx"\nnotify_stop "/usr/bin/systemctl stop nginx"';
const tracking = 'track_script {\nchk\n}';
const [leaves, returns, contact] = ['The active node leaves', 'It returns', 'The nodes lose contact'];

const ignoreQuorum = {
  edit: afterwards('pcs property set no-quorum-policy=ignore'),
  event: contact,
  reason: /^192\.0\.2\.11 ended on lb1 and lb\d, although the plan has a protection/,
};

export const rounds: readonly Round[] = [
  {
    name: 'check',
    priorities: [100, 90],
    instances: [`${tracking}\n${notifyLines}`, '', tracking],
    options: [],
    events: 'check',
    sabotages: [
      {
        what: 'the check runs every 15 s instead of every 2 s',
        edit: replace('op monitor interval=2s', 'op monitor interval=15s'),
        event: 'chk fails',
        reason: /^Requests to 192\.0\.2\.11 failed for 1\d/,
      },
      {
        what: 'FAULT runs the script of BACKUP',
        edit: replace('notify_fault=/usr/local/bin/role fault', 'notify_fault=/usr/local/bin/role backup'),
        event: 'chk fails',
        reason: /^VI_1 on lb1 was notified of BACKUP, and with Keepalived of FAULT/,
      },
      {
        what: 'a VIP follows a check that it does not track',
        edit: afterwards('pcs constraint location VI_2 rule score=-INFINITY kp_check_chk eq 1'),
        event: 'chk fails',
        reason: /^192\.0\.2\.12 ended on lb2, and with Keepalived on lb1/,
      },
      {
        what: 'a VIP ignores its check',
        edit: afterwards('pcs constraint remove VI_3-check-chk'),
        event: 'chk fails',
        reason: /^192\.0\.2\.13 stayed on lb1/,
      },
      {
        what: 'migrate.sh removes a VIP for a moment',
        edit: afterwards(
          'ip address del 192.0.2.12/24 dev eth0; sleep 0.1; ip address add 192.0.2.12/24 dev eth0',
        ),
        event: 'migrate.sh',
        reason: /^192\.0\.2\.12 was down/,
      },
    ],
  },
  {
    name: 'leave',
    priorities: [100, 90],
    instances: [
      'virtual_routes {\n203.0.113.0/24 via 192.0.2.254 dev eth0\n}',
      '',
      'nopreempt',
      notifyLines,
      nginxLines,
      '',
    ],
    options: ['--manage-services'],
    events: 'leave',
    sabotages: [
      {
        what: 'the cluster lacks a virtual route',
        edit: (script) =>
          script
            .replace(/ {2}pcs resource create route-(?:.*\\\n)*.*\n/, '')
            .replace(/(group add VI_1 \S+) route-\S+/, '$1'),
        event: leaves,
        reason: /^lb2 holds 192\.0\.2\.11 without the route to 203\.0\.113\.0\/24/,
      },
      {
        what: 'a VIP does not fail back',
        edit: afterwards('pcs resource meta VI_2 resource-stickiness=1000'),
        event: returns,
        reason: /^192\.0\.2\.12 ended on lb2, and with Keepalived on lb1/,
      },
      {
        what: 'a VIP fails back in spite of nopreempt',
        edit: afterwards('pcs resource meta VI_3 resource-stickiness=0'),
        event: returns,
        reason: /^192\.0\.2\.13 ended on lb1, and with Keepalived on lb2/,
      },
      {
        what: 'notify_master does not run',
        edit: replace("'notify_master=/usr/local/bin/role master'", 'notify_master=/usr/bin/true'),
        event: leaves,
        reason: /^VI_4 on lb2 holds its VIPs, but no MASTER script ran/,
      },
      {
        what: 'a service does not move with its VIP',
        edit: afterwards('pcs constraint location nginx avoids lb2; pcs resource group remove VI_5 nginx'),
        event: leaves,
        reason: /^lb2 holds 192\.0\.2\.15 without the unit nginx/,
      },
      {
        what: 'an agent needs 8 s to start a VIP',
        edit: afterwards(
          `ssh -n lb2 "sed -i '2i [ \\$1.\\$OCF_RESKEY_ip != start.192.0.2.16 ] || sleep 8' /usr/lib/ocf/resource.d/heartbeat/IPaddr2"`,
        ),
        event: leaves,
        reason: /^Requests to 192\.0\.2\.16 failed for (?:[89]|1\d)/,
      },
    ],
  },
  {
    name: 'quorum-device',
    priorities: [100, 90],
    instances: [''],
    options: ['--quorum-device', 'qnetd'],
    events: 'contact',
    sabotages: [
      { what: 'a pair ignores its quorum device', ...ignoreQuorum },
      {
        what: 'rollback.sh puts a VIP on both nodes for a second',
        script: 'rollback.sh',
        edit: afterwards(
          "ssh -n lb2 'ip address add 192.0.2.11/32 dev eth0; sleep 1; ip address del 192.0.2.11/32 dev eth0'",
        ),
        event: 'rollback.sh',
        reason: /^192\.0\.2\.11 had two owners/,
      },
    ],
  },
  {
    name: 'three-nodes',
    priorities: [150, 100, 50],
    instances: [''],
    options: [],
    events: 'leave,contact',
    sabotages: [
      {
        what: 'a VIP goes to the node with the lowest priority',
        edit: replace(/lb2=(\d+) lb3=(\d+)/, 'lb2=$2 lb3=$1'),
        event: leaves,
        reason: /^192\.0\.2\.11 ended on lb3, and with Keepalived on lb2/,
      },
      { what: 'three nodes ignore the majority', ...ignoreQuorum },
    ],
  },
];
