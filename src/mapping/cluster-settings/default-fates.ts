/** How the keywords of this subject are translated where no rule handles a line: see ../default-fates.ts. */
export const clusterSettingsDefaultFates = `
use_pid_dir
    not-needed: It put pid files into a directory of their own. systemd keeps track of the cluster daemons.
instance
    not-needed: It named one of several Keepalived processes on a host. The host has one cluster; the files of the other processes must be translated too.
child_wait_time
    not-needed: It limited how long Keepalived waits for its processes when it stops. In the cluster each resource has its own stop timeout.
global_defs
    not-needed: It only holds the settings that follow, each of which has its own entry.
global_defs: vrrp_version
vrrp_instance: version
    not-needed: It set the version of the VRRP protocol. The cluster does not use VRRP.
global_defs: vrrp_down_timer_adverts
vrrp_instance: down_timer_adverts
    approximate: It set after how many missed adverts a backup takes over. Corosync's token timeout now does this; it is derived from the advert interval and this number.
    workaround: Nothing needs doing unless a takeover is too slow or starts too early: then set \`token\` under \`cluster\` in kp2pcm.yaml and translate again. Below 400 ms, nodes that only pause for a moment are considered failed.
    also: equivalent
global_defs: vrrp_mcast_group4 vrrp_mcast_group6 disable_local_igmp
vrrp_instance: mcast_dst_ip
    not-needed: It named the multicast group for VRRP adverts. Corosync sends to the addresses of the nodes directly.
global_defs: vrrp_check_unicast_src vrrp_skip_check_adv_addr v3_checksum_as_v2
vrrp_instance: check_unicast_src unicast_ttl old_unicast_checksum v3_checksum_as_v2 skip_check_adv_addr
    not-needed: It checked where VRRP adverts come from or what they list. Corosync authenticates and encrypts every packet between the nodes.
global_defs: vrrp_lower_prio_no_advert vrrp_higher_prio_send_advert vrrp_owner_ignore_adverts
global_defs: log_unknown_vrids
vrrp_instance: lower_prio_no_advert higher_prio_send_advert owner_ignore_adverts
    not-needed: It set which VRRP adverts are sent, accepted or answered. The nodes of the cluster use Corosync and send no adverts.
global_defs: process_names process_name vrrp_process_name bfd_process_name
    not-needed: It named a Keepalived process in process listings. The cluster runs corosync and pacemakerd under their own names.
global_defs: max_auto_priority min_auto_priority_delay vrrp_priority vrrp_no_swap vrrp_rt_priority
global_defs: vrrp_cpu_affinity vrrp_rlimit_rttime vrrp_rlimit_rtime bfd_priority bfd_no_swap bfd_rt_priority
global_defs: bfd_cpu_affinity bfd_rlimit_rttime bfd_rlimit_rtime
    not-needed: It kept Keepalived responsive on a busy host. Corosync locks its memory and requests real-time scheduling by default.
global_defs: vrrp_netlink_cmd_rcv_bufs vrrp_netlink_cmd_rcv_bufs_force vrrp_netlink_monitor_rcv_bufs
global_defs: vrrp_netlink_monitor_rcv_bufs_force process_monitor_rcv_bufs process_monitor_rcv_bufs_force
global_defs: vrrp_rx_bufs_policy vrrp_rx_bufs_multiplier
    not-needed: It set the size of a buffer in which Keepalived receives kernel events or adverts. The cluster does not use these sockets.
global_defs: data_use_instance json_version state_dump_file stats_dump_file json_dump_file
    not-needed: It concerned a file into which Keepalived writes its state on a signal. Programs that read the file must use \`pcs status --full\` or \`crm_mon --output-as=xml\` instead.
global_defs: config_save_dir tmp_config_directory
    not-needed: It concerned copies that Keepalived makes of its configuration. The configuration of the cluster is the CIB, which Pacemaker keeps with its history in /var/lib/pacemaker/cib.
global_defs: reload_check_config reload_time_file reload_repeat reload_file
    not-needed: It controlled reloads of keepalived.conf. The cluster is changed with pcs, which checks each change and applies it at once.
global_defs: umask
    not-needed: It set the permissions of files that Keepalived creates. It creates none after the migration.
global_defs: random_seed
    not-needed: It made the random numbers of \${_RANDOM} repeatable. The translation has read the configuration already.
global_defs: include_check
    not-needed: It decided which problems of included files are errors. The translation has read the files already.
vrrp_instance: advert_int
    approximate: It set how soon a failed master is detected. Corosync's token timeout now does this; it is derived from advert_int and is at least 400 ms.
    workaround: Nothing needs doing unless a takeover is too slow or starts too early: then set \`token\` under \`cluster\` in kp2pcm.yaml and translate again. Below 400 ms, nodes that only pause for a moment are considered failed.
    also: equivalent
vrrp_instance: debug
    not-needed: It made Keepalived log more. The cluster has its own logs.
vrrp_instance: vrf
    manual: Adverts were sent in this VRF. Corosync has no setting for VRFs, so nodes that reach each other only there cannot form a cluster.
    workaround: Give the nodes addresses outside the VRF for the cluster, or run Corosync in it on every node: \`systemctl edit corosync\` with the lines [Service], \`ExecStart=\` and \`ExecStart=/usr/sbin/ip vrf exec blue /usr/sbin/corosync -f\`.
vrrp_instance: mcast_src_ip
    not-needed: It set the source address of adverts. The addresses of the nodes are set when the cluster is created.
    also: equivalent
vrrp_instance: unicast_src_ip
    equivalent: The node sent its adverts from this address. It is proposed as the address of the node in the cluster.
    also: not-needed
vrrp_instance: unicast_peer
    equivalent: Adverts went to these addresses. They are proposed as the addresses of the other nodes in the cluster.
    also: not-needed
vrrp_instance: unicast_fault_no_peer
    not-needed: It guarded against a missing list of peers. The cluster has a list of its nodes.
vrrp_instance: kernel_rx_buf_size
    not-needed: It set the size of the receive buffer for adverts. The cluster sends no adverts.
vrrp_instance: authentication auth_hmac
    not-needed: It authenticated adverts. Corosync encrypts and authenticates all its packets with a key that pcs creates, so the old password is not carried over.
`;
