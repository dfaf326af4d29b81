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
  reason: `It is a setting of the LVS checker. Keepalived continues as this checker, with the line in ${checkerFilePath}. With \`--lvs ldirectord\` the line is not carried over; without a virtual_server it has no effect.`,
  otherKinds: ['approximate'],
  otherKindsByPath: { 'global_defs/lvs_timeouts': ['manual'], SSL: ['manual', 'not-needed'] },
};

/** The default outcomes of the keywords for virtual servers (LVS). */
export const virtualServerOutcomes: readonly OutcomeEntry[] = [
  checkerSettings,
  {
    keywords: { global_defs: ['lvs_sync_daemon'], vrrp_instance: ['lvs_sync_daemon_interface'] },
    kind: 'manual',
    reason:
      "Keepalived switched the kernel's IPVS connection synchronisation between sender and receiver when the instance changed state. Where Keepalived stays as the checker of virtual servers and is 2.1.5 or later, it runs both all the time; otherwise open connections through IPVS break at a failover.",
    workaround: (names) =>
      `Run sender and receiver on every node, which the kernel allows at the same time, from a systemd unit after network-online.target: \`ipvsadm --start-daemon master --mcast-interface ${names.interface} --syncid 1\` and \`ipvsadm --start-daemon backup --mcast-interface ${names.interface} --syncid 1\`, with the interface and the number of this line.`,
    otherKinds: ['exact', 'equivalent', 'not-needed'],
    otherKindsByPath: { 'vrrp_instance/lvs_sync_daemon_interface': ['equivalent', 'not-needed'] },
  },
  {
    keywords: { SSL: ['password'] },
    kind: 'manual',
    reason:
      'It is a password, which kp2pcm does not write. Without it the checker cannot use the key of the client certificate, and removes the servers with SSL_GET checks from the service.',
    workaround: `Write this line, with the password, into ${checkerSecretFile} on the node, readable only by root: the configuration of the checker includes that file.`,
    otherKinds: ['not-needed'],
  },
  {
    keywords: { topLevel: ['virtual_server_group', 'virtual_server'] },
    kind: 'exact',
    reason: `It tells IPVS, the kernel's load balancer, how to distribute a service, and which servers to check. Keepalived continues to do this on every node, as a health checker without VRRP: the line is in ${checkerFilePath}. With \`--lvs ldirectord\` it is translated for ldirectord instead.`,
    otherKinds: ['equivalent', 'approximate'],
  },
  {
    keywords: { virtual_server: ['ha_suspend'] },
    kind: 'exact',
    reason:
      'Checks are suspended while the service address is not on this host. The kernel notifies the checker when Pacemaker adds or removes the address.',
    otherKinds: ['approximate'],
  },
];
