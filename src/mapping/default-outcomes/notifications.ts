import { needNoActionUnless } from '../../plan/workaround.ts';
import type { OutcomeEntry } from './entry.ts';

const explainTranslationOfNotifyScript = (when: string) =>
  `Keepalived ran this command ${when}. The agent ocf:kp2pcm:notify now runs it for the resource group of the instance, even if the instance has no VIPs.`;

/** Describes what happens in the migration to each keyword for notify scripts, mail and other notifications. */
export const notificationOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: { global_defs: ['router_id'] },
    kind: 'not-needed',
    reason: 'This line named the host in mail and SNMP. It had no effect on the VIPs.',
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
    reason:
      'This line configured the mail about state changes. The Pacemaker alert that now sends the mail uses the same setting.',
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
    reason:
      'Keepalived sent mail at state changes. A Pacemaker alert now sends mail from the node on which a resource group starts or stops.',
    workaround: needNoActionUnless(
      'you need mail about the other state changes. ' +
        'In that case, send it from notify_backup and notify_fault of the instance, and translate again. ' +
        'The agent ocf:kp2pcm:notify runs these commands on every node that becomes BACKUP or enters FAULT.',
    ),
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['smtp_connect_timeout'] },
    kind: 'not-needed',
    reason:
      'This line limited how long Keepalived tried to reach the mail server. Pacemaker stops an alert after 30 seconds.',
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
      'Keepalived wrote a line to a FIFO at every state change. The kp2pcm agents now create the FIFO, start the script that reads it, and write the lines.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['fifo_write_vrrp_states_on_reload'] },
    kind: 'not-needed',
    reason:
      'This line made Keepalived write all states to the FIFO again after a reload. ' +
      'The cluster has no reload, because changes made with pcs take effect immediately.',
  },
  {
    keywords: { global_defs: ['startup_script', 'startup_script_timeout'] },
    kind: 'equivalent',
    reason:
      'Keepalived ran this command before it started anything else. A systemd drop-in for pacemaker.service now runs it before Pacemaker starts.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['shutdown_script', 'shutdown_script_timeout'] },
    kind: 'equivalent',
    reason:
      'Keepalived ran this command after everything else had stopped. A systemd drop-in for pacemaker.service now runs it after Pacemaker has stopped.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['snmp_socket'] },
    kind: 'not-needed',
    reason: 'This line set the address of the SNMP daemon, which Keepalived no longer uses.',
  },
  {
    keywords: { global_defs: ['enable_traps'] },
    kind: 'manual',
    reason:
      'Keepalived sent an SNMP trap at state changes. After the migration, no traps are sent until you configure a Pacemaker alert for them.',
    workaround:
      'On every node, install snmptrap and run `install -m 755 ' +
      '/usr/share/pacemaker/alerts/alert_snmp.sh.sample /var/lib/pacemaker/alert_snmp.sh`. ' +
      'Then, on one node, run `pcs alert create path=/var/lib/pacemaker/alert_snmp.sh id=snmp` and `pcs ' +
      'alert recipient add snmp value=192.0.2.5`.',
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
    workaround:
      'Change your monitoring to run `crm_mon --output-as=xml` on a node, or to use a check that is based on this command.',
  },
  {
    keywords: { global_defs: ['enable_dbus'] },
    kind: 'manual',
    reason:
      'Keepalived published its state on D-Bus. Pacemaker has no D-Bus interface, so programs that use it no longer receive signals.',
    workaround:
      'Change those programs to read `crm_mon --output-as=xml`, or create an alert that notifies them: ' +
      '`pcs alert create path=/usr/local/sbin/state-alert id=state`.',
  },
  {
    keywords: { global_defs: ['dbus_service_name', 'dbus_no_interface_name'] },
    kind: 'not-needed',
    reason:
      'This line set a name that Keepalived used on D-Bus. The cluster has no D-Bus interface (see enable_dbus).',
  },
  {
    keywords: { global_defs: ['script_user'] },
    kind: 'equivalent',
    reason: 'This line set the user that runs scripts. The kp2pcm agents run the scripts as the same user.',
  },
  {
    keywords: { global_defs: ['enable_script_security'] },
    kind: 'equivalent',
    reason:
      'Keepalived refused to run a script as root if other users could modify it. The kp2pcm agents test the same when they start, and preflight names such a script.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['use_symlink_paths'] },
    kind: 'equivalent',
    reason:
      'This line made Keepalived run scripts by their configured path, without resolving symbolic links. The kp2pcm agents do the same.',
  },
  {
    keywords: { global_defs: ['set_supplementary_groups'] },
    kind: 'manual',
    reason:
      'This line gave scripts all groups of their user. The kp2pcm agents run a script with its user and ' +
      'only one group. The script therefore cannot read a file that only another group may read.',
    workaround:
      'If a script needs another group, name that group after the user in keepalived.conf. ' +
      'Alternatively, run the script as root and call the command with `runuser -u monitor -- ' +
      '/usr/local/bin/check`.',
  },
  {
    keywords: { vrrp_sync_group: ['notify_master'], vrrp_instance: ['notify_master'] },
    kind: 'equivalent',
    reason: explainTranslationOfNotifyScript('when the node became MASTER'),
    otherKinds: ['approximate', 'manual'],
  },
  {
    keywords: { vrrp_sync_group: ['notify_backup'], vrrp_instance: ['notify_backup'] },
    kind: 'equivalent',
    reason: explainTranslationOfNotifyScript('when the node became BACKUP'),
    otherKinds: ['approximate', 'manual'],
  },
  {
    keywords: { vrrp_sync_group: ['notify_fault'], vrrp_instance: ['notify_fault'] },
    kind: 'equivalent',
    reason: explainTranslationOfNotifyScript('when the node entered FAULT'),
    otherKinds: ['approximate', 'manual'],
  },
  {
    keywords: { vrrp_sync_group: ['notify_stop'], vrrp_instance: ['notify_stop'] },
    kind: 'equivalent',
    reason: explainTranslationOfNotifyScript('when it stopped'),
    otherKinds: ['approximate', 'manual'],
  },
  {
    keywords: { vrrp_sync_group: ['notify'], vrrp_instance: ['notify'] },
    kind: 'equivalent',
    reason: explainTranslationOfNotifyScript('at every state change, with the state as an argument'),
    otherKinds: ['approximate', 'manual'],
  },
  {
    keywords: { vrrp_instance: ['notify_deleted'] },
    kind: 'equivalent',
    reason: explainTranslationOfNotifyScript('when a reload had removed the instance'),
    otherKinds: ['approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['notify_master_rx_lower_pri'] },
    kind: 'not-needed',
    reason:
      'Keepalived ran this command when a second MASTER with a lower priority appeared. ' +
      'In the cluster, a resource group is active on one node, and there are no adverts.',
  },
];
