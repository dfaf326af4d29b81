import { adjustToken, type OutcomeEntry } from './entry.ts';

/** The default outcomes of the keywords for the VRRP protocol and the Keepalived process. */
export const daemonOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: { topLevel: ['use_pid_dir'] },
    kind: 'not-needed',
    reason: 'It put pid files into a directory of their own. systemd keeps track of the cluster daemons.',
  },
  {
    keywords: { topLevel: ['instance'] },
    kind: 'not-needed',
    reason:
      'It named one of several Keepalived processes on a host. The host has one cluster; the files of the other processes must be translated too.',
  },
  {
    keywords: { topLevel: ['child_wait_time'] },
    kind: 'not-needed',
    reason:
      'It limited how long Keepalived waits for its processes when it stops. In the cluster each resource has its own stop timeout.',
  },
  {
    keywords: { topLevel: ['global_defs'] },
    kind: 'not-needed',
    reason: 'It only holds the settings that follow, each of which has its own entry.',
  },
  {
    keywords: { global_defs: ['vrrp_version'], vrrp_instance: ['version'] },
    kind: 'not-needed',
    reason: 'It set the version of the VRRP protocol. The cluster does not use VRRP.',
  },
  {
    keywords: { global_defs: ['vrrp_down_timer_adverts'], vrrp_instance: ['down_timer_adverts'] },
    kind: 'approximate',
    reason:
      "It set after how many missed adverts a backup takes over. Corosync's token timeout now does this; it is derived from the advert interval and this number.",
    workaround: adjustToken,
    otherKinds: ['equivalent'],
  },
  {
    keywords: {
      global_defs: ['vrrp_mcast_group4', 'vrrp_mcast_group6', 'disable_local_igmp'],
      vrrp_instance: ['mcast_dst_ip'],
    },
    kind: 'not-needed',
    reason:
      'It named the multicast group for VRRP adverts. Corosync sends to the addresses of the nodes directly.',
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
      'It checked where VRRP adverts come from or what they list. Corosync authenticates and encrypts every packet between the nodes.',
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
      'It set which VRRP adverts are sent, accepted or answered. The nodes of the cluster use Corosync and send no adverts.',
  },
  {
    keywords: { global_defs: ['process_names', 'process_name', 'vrrp_process_name', 'bfd_process_name'] },
    kind: 'not-needed',
    reason:
      'It named a Keepalived process in process listings. The cluster runs corosync and pacemakerd under their own names.',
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
      'It kept Keepalived responsive on a busy host. Corosync locks its memory and requests real-time scheduling by default.',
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
      'It set the size of a buffer in which Keepalived receives kernel events or adverts. The cluster does not use these sockets.',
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
      'It concerned a file into which Keepalived writes its state on a signal. Programs that read the file must use `pcs status --full` or `crm_mon --output-as=xml` instead.',
  },
  {
    keywords: { global_defs: ['config_save_dir', 'tmp_config_directory'] },
    kind: 'not-needed',
    reason:
      'It concerned copies that Keepalived makes of its configuration. The configuration of the cluster is the CIB, which Pacemaker keeps with its history in /var/lib/pacemaker/cib.',
  },
  {
    keywords: { global_defs: ['reload_check_config', 'reload_time_file', 'reload_repeat', 'reload_file'] },
    kind: 'not-needed',
    reason:
      'It controlled reloads of keepalived.conf. The cluster is changed with pcs, which checks each change and applies it at once.',
  },
  {
    keywords: { global_defs: ['umask'] },
    kind: 'equivalent',
    reason:
      'Scripts inherited this umask. The kp2pcm agents give it to checks, notify scripts and readers of FIFOs; startup_script and shutdown_script get the umask of pacemaker.service.',
  },
  {
    keywords: { global_defs: ['random_seed'] },
    kind: 'not-needed',
    reason:
      'It made the random numbers of ${_RANDOM} repeatable. The translation has read the configuration already.',
  },
  {
    keywords: { global_defs: ['include_check'] },
    kind: 'not-needed',
    reason:
      'It decided which problems of included files are errors. The translation has read the files already.',
  },
  {
    keywords: { vrrp_instance: ['advert_int'] },
    kind: 'approximate',
    reason:
      "It set how soon a failed master is detected. Corosync's token timeout now does this; it is derived from advert_int and is at least 400 ms.",
    workaround: adjustToken,
    otherKinds: ['equivalent'],
  },
  {
    keywords: { vrrp_instance: ['debug'] },
    kind: 'not-needed',
    reason: 'It made Keepalived log more. The cluster has its own logs.',
  },
  {
    keywords: { vrrp_instance: ['vrf'] },
    kind: 'manual',
    reason:
      'Adverts were sent in this VRF. Corosync has no setting for VRFs, so nodes that reach each other only there cannot form a cluster.',
    workaround:
      'Give the nodes addresses outside the VRF for the cluster, or run Corosync in it on every node: `systemctl edit corosync` with the lines [Service], `ExecStart=` and `ExecStart=/usr/sbin/ip vrf exec blue /usr/sbin/corosync -f`.',
  },
  {
    keywords: { vrrp_instance: ['mcast_src_ip'] },
    kind: 'not-needed',
    reason:
      'It set the source address of adverts. The addresses of the nodes are set when the cluster is created.',
    otherKinds: ['equivalent'],
  },
  {
    keywords: { vrrp_instance: ['unicast_src_ip'] },
    kind: 'equivalent',
    reason:
      'The node sent its adverts from this address. It is proposed as the address of the node in the cluster.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { vrrp_instance: ['unicast_peer'] },
    kind: 'equivalent',
    reason:
      'Adverts went to these addresses. They are proposed as the addresses of the other nodes in the cluster.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { vrrp_instance: ['unicast_fault_no_peer'] },
    kind: 'not-needed',
    reason: 'It guarded against a missing list of peers. The cluster has a list of its nodes.',
  },
  {
    keywords: { vrrp_instance: ['kernel_rx_buf_size'] },
    kind: 'not-needed',
    reason: 'It set the size of the receive buffer for adverts. The cluster sends no adverts.',
  },
  {
    keywords: { vrrp_instance: ['authentication', 'auth_hmac'] },
    kind: 'not-needed',
    reason:
      'It authenticated adverts. Corosync encrypts and authenticates all its packets with a key that pcs creates, so the old password is not carried over.',
  },
];
