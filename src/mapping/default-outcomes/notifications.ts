import type { OutcomeEntry } from './entry.ts';

const describeNotifyScript = (when: string) =>
  `Keepalived ran this command ${when}. The agent ocf:kp2pcm:notify runs it for the group that the instance becomes, also for one without addresses.`;

/** The default outcomes of the keywords for scripts, mail and other notifications. */
export const notificationOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: { global_defs: ['router_id'] },
    kind: 'not-needed',
    reason: 'It named this host in mail and SNMP, and had no effect on addresses.',
    otherKinds: ['equivalent', 'approximate'],
  },
  {
    keywords: {
      global_defs: [
        'notification_email',
        'notification_email_from',
        'smtp_server',
        'smtp_helo_name',
        'no_email_faults',
      ],
    },
    kind: 'equivalent',
    reason: 'It set up the mail about changes of state. The alert that sends the mail uses it.',
    otherKinds: ['approximate', 'not-needed'],
    otherKindsByPath: { 'global_defs/notification_email': ['approximate', 'manual', 'not-needed'] },
  },
  {
    keywords: {
      global_defs: ['smtp_alert', 'smtp_alert_vrrp'],
      vrrp_sync_group: ['smtp_alert'],
      vrrp_instance: ['smtp_alert'],
    },
    kind: 'approximate',
    reason: 'Keepalived sent mail at changes of state. An alert sends it where a group starts or stops.',
    workaround:
      'Nothing needs doing unless you need these mails. Then let notify_backup and notify_fault of the instance run a command that sends them, and translate again: the agent ocf:kp2pcm:notify runs it on every node that becomes BACKUP or FAULT.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['smtp_connect_timeout'] },
    kind: 'not-needed',
    reason:
      'It limited how long Keepalived tried to reach the mail server. Pacemaker ends an alert after 30 seconds.',
  },
  {
    keywords: {
      global_defs: [
        'notify_fifo',
        'notify_fifo_script',
        'vrrp_notify_fifo',
        'vrrp_notify_fifo_script',
        'vrrp_notify_priority_changes',
      ],
      vrrp_sync_group: ['notify_priority_changes'],
      vrrp_instance: ['notify_priority_changes'],
    },
    kind: 'equivalent',
    reason:
      'Keepalived wrote a line into a FIFO at every change of state. Agents create the FIFO, start the script that reads it, and write the lines.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['fifo_write_vrrp_states_on_reload'] },
    kind: 'not-needed',
    reason:
      'It repeated all states in the FIFO after a reload. The cluster is not reloaded: changes take effect when pcs makes them.',
  },
  {
    keywords: { global_defs: ['startup_script', 'startup_script_timeout'] },
    kind: 'equivalent',
    reason:
      'Keepalived ran this command before it started anything else. A drop-in of pacemaker’s unit does.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['shutdown_script', 'shutdown_script_timeout'] },
    kind: 'equivalent',
    reason:
      'Keepalived ran this command after everything else had stopped. A drop-in of pacemaker’s unit does.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['snmp_socket'] },
    kind: 'not-needed',
    reason: 'It set the address of the SNMP daemon, which Keepalived no longer uses.',
  },
  {
    keywords: { global_defs: ['enable_traps'] },
    kind: 'manual',
    reason:
      'Keepalived sent an SNMP trap at changes of state. After the migration none is sent until an alert does so.',
    workaround:
      'On every node, which needs snmptrap: `install -m 755 /usr/share/pacemaker/alerts/alert_snmp.sh.sample /var/lib/pacemaker/alert_snmp.sh`. Then once: `pcs alert create path=/var/lib/pacemaker/alert_snmp.sh id=snmp`, `pcs alert recipient add snmp value=192.0.2.5`.',
  },
  {
    keywords: {
      global_defs: [
        'enable_snmp_vrrp',
        'enable_snmp_keepalived',
        'enable_snmp_rfc',
        'enable_snmp_rfcv2',
        'enable_snmp_rfcv3',
      ],
    },
    kind: 'manual',
    reason:
      'Keepalived answered SNMP queries about its instances. Pacemaker has no SNMP agent for them, so the queries get no answer.',
    workaround: 'Let the monitoring use `crm_mon --output-as=xml` on a node, or a check based on it.',
  },
  {
    keywords: { global_defs: ['enable_dbus'] },
    kind: 'manual',
    reason:
      'Keepalived offered its state on D-Bus. Pacemaker has no such interface, so programs that use it get no more signals.',
    workaround:
      'Let those programs read `crm_mon --output-as=xml`, or create an alert that notifies them: `pcs alert create path=/usr/local/sbin/state-alert id=state`.',
  },
  {
    keywords: { global_defs: ['dbus_service_name', 'dbus_no_interface_name'] },
    kind: 'not-needed',
    reason: 'It set the name of Keepalived on D-Bus, which no longer exists; see enable_dbus.',
  },
  {
    keywords: { global_defs: ['script_user'] },
    kind: 'equivalent',
    reason: 'It set the user that runs scripts. The kp2pcm agents run them as the same user.',
  },
  {
    keywords: { global_defs: ['enable_script_security'] },
    kind: 'approximate',
    reason:
      'Keepalived refused to run a script as root that other users can write. The kp2pcm agents do not check this.',
    workaround:
      'Let only root write the scripts and all directories above them, on every node: `namei -l /usr/local/bin/check` shows owner and mode of each.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['use_symlink_paths'] },
    kind: 'equivalent',
    reason:
      'It ran scripts by the path as written, even through symbolic links. The kp2pcm agents always do so.',
  },
  {
    keywords: { global_defs: ['set_supplementary_groups'] },
    kind: 'manual',
    reason:
      'It gave scripts all groups of their user. The kp2pcm agents give a script its user and that one group, so it cannot read a file that is readable only for another group.',
    workaround:
      'If a script needs another group, name that group after the user, or run the script as root and call the command with `runuser -u monitor -- /usr/local/bin/check`.',
  },
  {
    keywords: { vrrp_sync_group: ['notify_master'], vrrp_instance: ['notify_master'] },
    kind: 'equivalent',
    reason: describeNotifyScript('on becoming master'),
    otherKinds: ['approximate', 'manual'],
  },
  {
    keywords: { vrrp_sync_group: ['notify_backup'], vrrp_instance: ['notify_backup'] },
    kind: 'equivalent',
    reason: describeNotifyScript('on becoming backup'),
    otherKinds: ['approximate', 'manual'],
  },
  {
    keywords: { vrrp_sync_group: ['notify_fault'], vrrp_instance: ['notify_fault'] },
    kind: 'equivalent',
    reason: describeNotifyScript('on entering FAULT'),
    otherKinds: ['approximate', 'manual'],
  },
  {
    keywords: { vrrp_sync_group: ['notify_stop'], vrrp_instance: ['notify_stop'] },
    kind: 'equivalent',
    reason: describeNotifyScript('when Keepalived stopped'),
    otherKinds: ['approximate', 'manual'],
  },
  {
    keywords: { vrrp_sync_group: ['notify'], vrrp_instance: ['notify'] },
    kind: 'equivalent',
    reason: describeNotifyScript('on every change of state, with the state as an argument'),
    otherKinds: ['approximate', 'manual'],
  },
  {
    keywords: { vrrp_instance: ['notify_deleted'] },
    kind: 'equivalent',
    reason: describeNotifyScript('when a reload had removed the instance'),
    otherKinds: ['approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['notify_master_rx_lower_pri'] },
    kind: 'not-needed',
    reason:
      'Keepalived ran this command when a second master with a lower priority appeared. In the cluster a group is active on one node, and there are no adverts.',
  },
];
