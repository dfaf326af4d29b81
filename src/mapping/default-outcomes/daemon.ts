import { type OutcomeEntry, tokenTimeoutAdvice } from './entry.ts';

/** Describes what happens in the migration to each keyword that tunes the VRRP protocol or the Keepalived process. */
export const daemonOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: { topLevel: ['use_pid_dir'] },
    kind: 'not-needed',
    reason:
      'This line put Keepalived’s PID files into a separate directory. The cluster daemons do not need that, because systemd keeps track of them.',
  },
  {
    keywords: { topLevel: ['instance'] },
    kind: 'not-needed',
    reason:
      'This line named one of several Keepalived processes on a host. ' +
      'A host belongs to only one cluster, so you must also translate the files of the other processes.',
  },
  {
    keywords: { topLevel: ['child_wait_time'] },
    kind: 'not-needed',
    reason:
      'This line limited how long Keepalived waited for its child processes when it stopped. In the cluster, each resource has its own stop timeout.',
  },
  {
    keywords: { topLevel: ['global_defs'] },
    kind: 'not-needed',
    reason: 'This block only contains other settings. Each of them has its own outcome.',
  },
  {
    keywords: { global_defs: ['vrrp_version'], vrrp_instance: ['version'] },
    kind: 'not-needed',
    reason: 'This line set the version of the VRRP protocol. The cluster does not use VRRP.',
  },
  {
    keywords: { global_defs: ['vrrp_down_timer_adverts'], vrrp_instance: ['down_timer_adverts'] },
    kind: 'approximate',
    reason:
      'This line set how many adverts could be missed before a BACKUP node took over. ' +
      'Corosync’s token timeout now detects a failed node. ' +
      'kp2pcm derives the token from this number and the advert interval.',
    workaround: tokenTimeoutAdvice,
    otherKinds: ['equivalent'],
  },
  {
    keywords: {
      global_defs: ['vrrp_mcast_group4', 'vrrp_mcast_group6', 'disable_local_igmp'],
      vrrp_instance: ['mcast_dst_ip'],
    },
    kind: 'not-needed',
    reason:
      'This line configured the multicast group for VRRP adverts. Corosync sends its packets directly to the addresses of the nodes.',
  },
  {
    keywords: {
      global_defs: ['vrrp_check_unicast_src', 'vrrp_skip_check_adv_addr', 'v3_checksum_as_v2'],
      vrrp_instance: [
        'check_unicast_src',
        'unicast_ttl',
        'old_unicast_checksum',
        'v3_checksum_as_v2',
        'skip_check_adv_addr',
      ],
    },
    kind: 'not-needed',
    reason:
      'This line controlled how Keepalived checked the source or the content of VRRP adverts. ' +
      'Corosync authenticates and encrypts every packet between the nodes.',
  },
  {
    keywords: {
      global_defs: [
        'vrrp_lower_prio_no_advert',
        'vrrp_higher_prio_send_advert',
        'vrrp_owner_ignore_adverts',
        'log_unknown_vrids',
      ],
      vrrp_instance: ['lower_prio_no_advert', 'higher_prio_send_advert', 'owner_ignore_adverts'],
    },
    kind: 'not-needed',
    reason:
      'This line controlled which VRRP adverts Keepalived sent, accepted or answered. The cluster nodes use Corosync and send no adverts.',
  },
  {
    keywords: { global_defs: ['process_names', 'process_name', 'vrrp_process_name', 'bfd_process_name'] },
    kind: 'not-needed',
    reason:
      'This line set the name of a Keepalived process in process listings. The cluster runs corosync and pacemakerd under their own names.',
  },
  {
    keywords: {
      global_defs: [
        'max_auto_priority',
        'min_auto_priority_delay',
        'vrrp_priority',
        'vrrp_no_swap',
        'vrrp_rt_priority',
        'vrrp_cpu_affinity',
        'vrrp_rlimit_rttime',
        'vrrp_rlimit_rtime',
        'bfd_priority',
        'bfd_no_swap',
        'bfd_rt_priority',
        'bfd_cpu_affinity',
        'bfd_rlimit_rttime',
        'bfd_rlimit_rtime',
      ],
    },
    kind: 'not-needed',
    reason:
      'This setting kept Keepalived responsive on a busy host. Corosync locks its memory and requests real-time scheduling by default.',
  },
  {
    keywords: {
      global_defs: [
        'vrrp_netlink_cmd_rcv_bufs',
        'vrrp_netlink_cmd_rcv_bufs_force',
        'vrrp_netlink_monitor_rcv_bufs',
        'vrrp_netlink_monitor_rcv_bufs_force',
        'process_monitor_rcv_bufs',
        'process_monitor_rcv_bufs_force',
        'vrrp_rx_bufs_policy',
        'vrrp_rx_bufs_multiplier',
      ],
    },
    kind: 'not-needed',
    reason:
      'This line set the size of a socket buffer in which Keepalived received kernel events or adverts. The cluster does not use these sockets.',
  },
  {
    keywords: {
      global_defs: [
        'data_use_instance',
        'json_version',
        'state_dump_file',
        'stats_dump_file',
        'json_dump_file',
      ],
    },
    kind: 'not-needed',
    reason:
      'This line configured a file to which Keepalived dumped its state when it received a signal. ' +
      'Programs that read this file must use `pcs status --full` or `crm_mon --output-as=xml` instead.',
  },
  {
    keywords: { global_defs: ['config_save_dir', 'tmp_config_directory'] },
    kind: 'not-needed',
    reason:
      'This line configured where Keepalived stored copies of its configuration. ' +
      'Pacemaker stores the cluster configuration (the CIB) and its history in /var/lib/pacemaker/cib.',
  },
  {
    keywords: { global_defs: ['reload_check_config', 'reload_time_file', 'reload_repeat', 'reload_file'] },
    kind: 'not-needed',
    reason:
      'This line controlled reloads of keepalived.conf. You change the cluster with pcs, which checks each change and applies it immediately.',
  },
  {
    keywords: { global_defs: ['umask'] },
    kind: 'equivalent',
    reason:
      'Scripts inherited this umask from Keepalived. The kp2pcm agents set it for track scripts, notify ' +
      'scripts and FIFO readers. startup_script and shutdown_script get the umask of pacemaker.service.',
  },
  {
    keywords: { global_defs: ['random_seed'] },
    kind: 'not-needed',
    reason:
      'This line made the random numbers of ${_RANDOM} repeatable. It only matters while the configuration is read, and kp2pcm has already read it.',
  },
  {
    keywords: { global_defs: ['include_check'] },
    kind: 'not-needed',
    reason:
      'This line decided which problems with included files count as errors. It only matters while the files are read, and kp2pcm has already read them.',
  },
  {
    keywords: { vrrp_instance: ['advert_int'] },
    kind: 'approximate',
    reason:
      'This line set how quickly the failure of the MASTER was detected. Corosync’s token timeout now ' +
      'detects a failed node. kp2pcm derives the token from advert_int, with a minimum of 400 ms.',
    workaround: tokenTimeoutAdvice,
    otherKinds: ['equivalent'],
  },
  {
    keywords: { vrrp_instance: ['debug'] },
    kind: 'not-needed',
    reason: 'This line made Keepalived log more. The cluster has its own logs.',
  },
  {
    keywords: { vrrp_instance: ['vrf'] },
    kind: 'manual',
    reason:
      'Keepalived sent its adverts in this VRF. Corosync has no setting for VRFs, so nodes that can reach each other only in the VRF cannot form a cluster.',
    workaround:
      'Give the nodes addresses outside the VRF for the cluster. Alternatively, run Corosync in the VRF: ' +
      'on every node, run `systemctl edit corosync` and enter the lines [Service], ' +
      '`ExecStart=` and `ExecStart=/usr/sbin/ip vrf exec blue /usr/sbin/corosync -f`.',
  },
  {
    keywords: { vrrp_instance: ['mcast_src_ip'] },
    kind: 'not-needed',
    reason:
      'This line set the source address of adverts. Corosync gets the addresses of the nodes when the cluster is created.',
    otherKinds: ['equivalent'],
  },
  {
    keywords: { vrrp_instance: ['unicast_src_ip'] },
    kind: 'equivalent',
    reason:
      'The node sent its adverts from this address. kp2pcm proposes it as the node’s address for Corosync.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { vrrp_instance: ['unicast_peer'] },
    kind: 'equivalent',
    reason:
      'Keepalived sent its adverts to these addresses. kp2pcm proposes them as the Corosync addresses of the other nodes.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { vrrp_instance: ['unicast_fault_no_peer'] },
    kind: 'not-needed',
    reason:
      'This line put the instance into FAULT if it had no unicast peers. The cluster always has a list of its nodes.',
  },
  {
    keywords: { vrrp_instance: ['kernel_rx_buf_size'] },
    kind: 'not-needed',
    reason: 'This line set the size of the receive buffer for adverts. The cluster sends no adverts.',
  },
  {
    keywords: { vrrp_instance: ['authentication', 'auth_hmac'] },
    kind: 'not-needed',
    reason:
      'This block authenticated VRRP adverts. Corosync encrypts and authenticates all its packets with a ' +
      'key that pcs creates, so the old password is not carried over.',
  },
];
