import { checkerSecretFile } from '../../keepalived/lvs/checker-file.ts';
import { checkerFilePath } from '../checker-unit.ts';
import type { OutcomeEntry } from './entry.ts';

/** The settings of Keepalived's LVS health checker that are outside any virtual_server block. */
export const checkerSettings: OutcomeEntry = {
  keywords: {
    topLevel: ['net_namespace_ipvs', 'SSL'],
    global_defs: [
      'checker_process_name',
      'lvs_process_name',
      'checker_priority',
      'checker_no_swap',
      'checker_rt_priority',
      'checker_cpu_affinity',
      'checker_rlimit_rttime',
      'checker_rlimit_rtime',
      'lvs_netlink_cmd_rcv_bufs',
      'lvs_netlink_cmd_rcv_bufs_force',
      'lvs_netlink_monitor_rcv_bufs',
      'lvs_netlink_monitor_rcv_bufs_force',
      'smtp_alert_checker',
      'no_checker_emails',
      'checker_log_all_failures',
      'rs_init_notifies',
      'lvs_notify_fifo',
      'lvs_notify_fifo_script',
      'enable_snmp_checker',
      'snmp_vs_stats_update_interval',
      'snmp_rs_stats_update_interval',
      'lvs_timeouts',
      'lvs_flush',
      'lvs_flush_on_stop',
      'lvs_flush_onstop',
      'nftables_ipvs',
      'nftables_ipvs_priority',
      'nftables_ipvs_start_fwmark',
    ],
  },
  kind: 'exact',
  reason:
    'This setting belongs to the LVS health checker. ' +
    `Keepalived keeps running as that health checker, and the line is copied to ${checkerFilePath}. ` +
    'With `--lvs ldirectord` the line is not carried over. Without a virtual_server it has no effect.',
  otherKinds: ['approximate'],
  otherKindsByPath: { 'global_defs/lvs_timeouts': ['manual'], SSL: ['manual', 'not-needed'] },
};

/** Describes what happens in the migration to each keepalived.conf keyword for virtual servers (LVS). */
export const virtualServerOutcomes: readonly OutcomeEntry[] = [
  checkerSettings,
  {
    keywords: { global_defs: ['lvs_sync_daemon'], vrrp_instance: ['lvs_sync_daemon_interface'] },
    kind: 'manual',
    reason:
      'When the instance changed state, Keepalived switched the kernel’s IPVS connection synchronisation ' +
      'between sending and receiving. If Keepalived 2.1.5 or later stays as the health checker of ' +
      'virtual servers, it runs both the sender and the receiver all the time. ' +
      'Otherwise open connections through IPVS break at a failover.',
    workaround: (names) =>
      'Run both the sender and the receiver on every node, which the kernel allows. ' +
      'Start them from a systemd unit after network-online.target, with the interface and the sync ID of ' +
      `this line: \`ipvsadm --start-daemon master --mcast-interface ${names.interface} --syncid 1\` and ` +
      `\`ipvsadm --start-daemon backup --mcast-interface ${names.interface} --syncid 1\`.`,
    otherKinds: ['exact', 'equivalent', 'not-needed'],
    otherKindsByPath: { 'vrrp_instance/lvs_sync_daemon_interface': ['equivalent', 'not-needed'] },
  },
  {
    keywords: { SSL: ['password'] },
    kind: 'manual',
    reason:
      'This line contains a password, and kp2pcm does not write passwords to its output. ' +
      'Without the password, the health checker cannot use the key of the client certificate. ' +
      'It then removes the real servers with SSL_GET checks from the service.',
    workaround:
      `Write this line, with the password, into ${checkerSecretFile} on the node, and make the file ` +
      'readable only by root. The configuration of the health checker includes that file.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { topLevel: ['virtual_server_group', 'virtual_server'] },
    kind: 'exact',
    reason:
      'This line configures how IPVS, the kernel’s load balancer, distributes a service and which real ' +
      'servers are checked. Keepalived keeps doing this on every node, as a health checker without VRRP, ' +
      `and the line is copied to ${checkerFilePath}. ` +
      'With `--lvs ldirectord` the line is translated for ldirectord instead.',
    otherKinds: ['equivalent', 'approximate'],
  },
  {
    keywords: { virtual_server: ['ha_suspend'] },
    kind: 'exact',
    reason:
      'Health checks are suspended while this host does not hold the address of the virtual server. ' +
      'The kernel notifies the health checker when Pacemaker adds or removes the address.',
    otherKinds: ['approximate'],
  },
];
