import { parseKeywordTable } from './spec.ts';

/** The global keywords that configure notifications: mail, FIFOs, scripts, SNMP and D-Bus. */
const notificationKeywords = parseKeywordTable`
router_id <STRING> | string | <=1.2.1 | Identifies the node in mail subjects and in SNMP. It has no effect on
    VRRP. | minArgs: 0 | default: host name
notification_email_from <ADDR> | string | <=1.2.1 | Sender of alert mail.
  | minArgs: 0 | default: user@host | notes: one word; quote a display name
smtp_server <ADDR or HOST> [PORT] | addr | <=1.2.1 | Mail server for alert mail. | default: none (no mail)
  | range: the default port is 25
smtp_helo_name <NAME> | string | 1.2.20 | Name for the HELO greeting.
  | minArgs: 0 | default: local host name
smtp_connect_timeout <UINT> | uint seconds | <=1.2.1 | Time allowed to connect to the mail server.
  | default: 30 | limits: 0..4294 | range: 0 becomes 1
notification_email | words | <=1.2.1 | Recipients of alert mail.
  | default: empty | notes: every word in the block is one address
smtp_alert | bool | 2.0.0 | Default for all smtp_alert settings.
  | default: unset, which means false except in a real_server
smtp_alert_vrrp | bool | 2.0.0 | Default smtp_alert for VRRP objects. | default: unset
smtp_alert_checker | bool | 2.0.0 | Default smtp_alert for virtual and real servers. | default: unset
no_email_faults | flag | 2.0.0 | Send no mail about transitions to FAULT.
no_checker_emails | bool | 2.0.0 | Send mail only when a real server is added or removed, not for each health
    check.
checker_log_all_failures | bool | 2.0.11 | Log every failure of a health check, not only changes of its state.
rs_init_notifies | bool | 2.0.0 | Also run the notify scripts of real servers when Keepalived starts.
notify_fifo <PATH> [USER [GROUP]] | path | 1.3.6 | FIFO that receives the state changes of VRRP and of the
    health checks. | minArgs: 0 | default: none | repeat: first-wins
notify_fifo_script | script | 1.3.6 | Program started to read notify_fifo. | minArgs: 0
  | notes: the path of the FIFO is appended as the last argument
vrrp_notify_fifo <PATH> [USER [GROUP]] | path | 1.3.6 | FIFO that receives only the state changes of VRRP.
  | minArgs: 0 | default: none | repeat: first-wins
vrrp_notify_fifo_script | script | 1.3.6 | Program started to read vrrp_notify_fifo. | minArgs: 0
vrrp_notify_priority_changes | bool | 2.0.16 | Default notify_priority_changes.
fifo_write_vrrp_states_on_reload | flag | 2.2.5 | Repeat all states on the FIFO after a reload.
lvs_notify_fifo <PATH> [USER [GROUP]] | path | 1.3.6 | FIFO that receives only the state changes of the health
    checks. | minArgs: 0 | default: none | repeat: first-wins
lvs_notify_fifo_script | script | 1.3.6 | Program started to read lvs_notify_fifo. | minArgs: 0
startup_script | script | 2.1.0 | Command that Keepalived runs before it starts its child processes.
  | minArgs: 0
startup_script_timeout <UINT> | uint seconds | 2.1.0 | Time allowed for startup_script.
  | minArgs: 0 | default: 10 | limits: 1..1000
shutdown_script | script | 2.1.0 | Command that Keepalived runs after its child processes have stopped.
  | minArgs: 0
shutdown_script_timeout <UINT> | uint seconds | 2.1.0 | Time allowed for shutdown_script.
  | minArgs: 0 | default: 10 | limits: 1..1000
script_user <USER> [GROUP] | user | 1.3.0 | Default user and group for all scripts that come later in the
    file. | minArgs: 0
  | default: keepalived_script if it exists, otherwise the user that runs Keepalived (root); with
    enable_script_security, a missing keepalived_script is an error
  | notes: Keepalived looks up the user when it reads the line
enable_script_security | flag | 1.3.0 | Refuse to run a script as root if another user can write to any part
    of its path.
use_symlink_paths | bool | 2.3.0 | Execute scripts by the configured path even if that path contains symbolic
    links.
set_supplementary_groups | bool | >2.4.3 | Give scripts the supplementary groups of their user.
snmp_socket <SOCKET> | string | 1.2.20 | AgentX master socket.
  | minArgs: 0 | default: unix:/var/agentx/master | repeat: first-wins | notes: not in every build
enable_traps | flag | 1.2.5 | Send SNMP traps. | notes: not in every build
enable_snmp_vrrp | flag | 2.0.0 | Enable SNMP for Keepalived's own VRRP MIB. | notes: not in every build
enable_snmp_keepalived | flag | 1.2.20 | Old spelling of enable_snmp_vrrp.
  | deprecated | aliasOf: enable_snmp_vrrp | notes: renamed in 2.0.0; not in every build
enable_snmp_rfc | flag | 1.2.20 | Enable SNMP for both standard VRRP MIBs. | notes: not in every build
enable_snmp_rfcv2 | flag | 1.2.20 | Enable SNMP for the VRRPv2 MIB (RFC 2787). | notes: not in every build
enable_snmp_rfcv3 | flag | 1.2.20 | Enable SNMP for the VRRPv3 MIB (RFC 6527). | notes: not in every build
enable_snmp_checker | flag | 1.2.20 | Enable SNMP for the checker MIB. | notes: not in every build
snmp_vs_stats_update_interval <DECIMAL> | timer seconds | 2.3.0 | Minimum age of virtual server statistics for
  SNMP.
  | default: 5 | limits: 0.001..30
snmp_rs_stats_update_interval <DECIMAL> | timer seconds | 2.3.0 | Minimum age of real server statistics for
  SNMP.
  | default: 0 | limits: 0.001..30
enable_dbus | flag | 1.3.0 | Expose VRRP over D-Bus. | notes: not in every build
dbus_service_name <NAME> | string | 1.3.7 | Name on D-Bus.
  | minArgs: 0 | default: org.keepalived.Vrrp1 | notes: not in every build
dbus_no_interface_name <NAME> | string | 2.3.0 | Name used on D-Bus for instances without an interface.
  | default: none
`;

/** The global keywords that set defaults for all VRRP instances and control the VRRP packets. */
const vrrpDefaultKeywords = parseKeywordTable`
dynamic_interfaces [allow_if_changes] | flag | 2.0.0 | Accept interfaces that do not exist yet. Without this,
    Keepalived exits if VRRP uses an unknown interface.
default_interface <IFNAME> | string | 1.2.24 | Interface used for static addresses without dev.
  | minArgs: 0 | default: eth0
vrrp_startup_delay <DECIMAL> | timer seconds | 2.0.14 | Time to wait after Keepalived starts before VRRP
    elections begin. | default: 0 | limits: 0.001..4294.967295
  | notes: if vrrp_delay_after_boot is also set, the longer wait applies
vrrp_delay_after_boot <DECIMAL> | timer seconds | 2.4.0 | Time to wait after the system boots before VRRP
    elections begin. | default: 0 | limits: 0.001..4294.967295
vrrp_version <2 or 3> | enum | 1.2.20 | Default VRRP version of IPv4 instances. IPv6 instances always use
    version 3. | default: 2 | limits: 2..3
vrrp_strict | bool | 1.2.20 | Default strict_mode.
vrrp_down_timer_adverts <UINT> | uint | 2.2.3 | Default number of missed adverts before a backup takes over.
  | default: 3 | limits: 1..100
vrrp_mcast_group4 <IPV4-MCAST> | addr | 1.2.10 | Multicast group for IPv4 instances. | default: 224.0.0.18
vrrp_mcast_group6 <IPV6-MCAST> | addr | 1.2.10 | Multicast group for IPv6 instances. | default: ff02::12
disable_local_igmp | flag | 2.2.0 | Stop the kernel sending IGMP reports for link-local multicast.
  | notes: the kernel must have the sysctl for this
v3_checksum_as_v2 | flag | 2.2.8 | Leave the pseudo header out of VRRPv3/IPv4 checksums (interoperability).
vrrp_check_unicast_src | flag | 1.2.20 | Drop unicast adverts whose source is not a listed peer (all
  instances).
vrrp_skip_check_adv_addr | bool | 1.2.20 | Default skip_check_adv_addr.
vrrp_lower_prio_no_advert | bool | 1.2.20 | Default lower_prio_no_advert.
vrrp_higher_prio_send_advert | bool | 1.3.5 | Default higher_prio_send_advert.
vrrp_owner_ignore_adverts | bool | 2.3.3 | Default owner_ignore_adverts.
log_unknown_vrids | flag | 2.0.16 | Log adverts with unknown VRIDs.
vrrp_garp_master_delay <UINT> | uint seconds | 1.2.20 | Default garp_master_delay.
  | default: 5 | limits: 0..4294
vrrp_garp_master_repeat <UINT> | uint | 1.2.20 | Default garp_master_repeat.
  | default: 5 | limits: 1.. | range: 0 becomes 1
vrrp_garp_master_refresh <UINT> | uint seconds | 1.2.20 | Default garp_master_refresh. | default: 0 (off)
vrrp_garp_master_refresh_repeat <UINT> | uint | 1.2.20 | Default garp_master_refresh_repeat.
  | default: 1 | limits: 1.. | range: 0 becomes 1
vrrp_garp_lower_prio_delay <UINT> | uint seconds | 1.2.20 | Default garp_lower_prio_delay.
  | default: same as vrrp_garp_master_delay | limits: 0..4294
vrrp_garp_lower_prio_repeat <UINT> | uint | 1.2.20 | Default garp_lower_prio_repeat.
  | default: same as vrrp_garp_master_repeat | limits: 0..2147483647
vrrp_garp_interval <DECIMAL> | timer seconds | 1.2.21 | Time between gratuitous ARPs on an interface.
  | default: 0 | limits: 0.000001..4294.967295
vrrp_gna_interval <DECIMAL> | timer seconds | 1.2.21 | Time between unsolicited neighbour advertisements on an
    interface. | default: 0 | limits: 0.000001..4294.967295
vrrp_min_garp | bool | 2.0.12 | Send one gratuitous ARP and no second burst. This changes only settings that
    still have their defaults.
vrrp_garp_extra_if [all] <UINT> | tokens | 2.2.3 | Default garp_extra_if: the interval of gratuitous ARPs on
    each VMAC, or with all on every extra interface. | default: 0 (off) | limits: 1..86400
vrrp_vmac_garp_intvl [all] <UINT> | tokens | 2.2.0 | Old spelling of vrrp_garp_extra_if.
  | deprecated | aliasOf: vrrp_garp_extra_if
vmac_prefix <STRING> | string | 2.2.0 | Name prefix of VMAC interfaces. | default: vrrp | repeat: first-wins
vmac_addr_prefix <STRING> | string | 2.2.0 | Name prefix of the VMAC interfaces of individual addresses.
  | default: same as vmac_prefix | repeat: first-wins
vrrp_iptables [IN-CHAIN [OUT-CHAIN]] | tokens | 1.2.20 | Use iptables for the firewall rules of no_accept and
    of VMACs. | default: INPUT OUTPUT | range: a chain name has at most 27 characters
  | notes: a build that has only nftables logs a warning and uses nftables instead
vrrp_ipsets [SET [SET6 [SET-IF6 [SET-IGMP [SET-MLD [SET-ND]]]]]] | tokens | 1.2.20 | Names of ipsets used with
    vrrp_iptables. | default: keepalived...
  | notes: without an argument, Keepalived uses no ipsets; builds without iptables do not know the keyword
nftables [TABLE] | string | 2.0.11 | Use nftables for the firewall rules of no_accept and of VMACs.
  | default: keepalived | repeat: first-wins
nftables_priority <INT> | int | 2.0.11 | Priority of the nftables base chains.
  | default: -1 | limits: -2147483648..2147483647
nftables_ifindex | flag | 2.0.11 | Match interfaces by index instead of by name in nftables.
nftables_counters | flag | 2.0.11 | Add counters to nftables rules.
`;

/** The global keywords for IPVS, the kernel's load balancer. */
const lvsKeywords = parseKeywordTable`
lvs_timeouts [tcp N] [tcpfin N] [udp N] | tokens | 1.2.24 | Timeouts of IPVS connections.
  | default: kernel | limits: 0..2678400
lvs_flush | flag | 1.2.23 | Remove all IPVS services when Keepalived starts.
lvs_flush_on_stop [VS] | enum | 2.2.0 | Remove all IPVS services when Keepalived stops, or with VS only the
    configured ones. | default: off | range: none or VS
lvs_flush_onstop [VS] | enum | 2.0.15 | Old spelling of lvs_flush_on_stop.
  | default: off | deprecated | aliasOf: lvs_flush_on_stop
lvs_sync_daemon <IFNAME> [inst NAME] [id 0..255] [maxlen 1..65507] [port 1..65535] [ttl 1..255] [group MCAST];
    old: <IFNAME> <INSTANCE> [ID] | tokens | 1.2.20 | Run the IPVS sync daemon, which follows the state of a
    VRRP instance. | minArgs: 0 | default: none | repeat: first-wins
  | notes: the old form with positional arguments is deprecated
nftables_ipvs [TABLE] | string | 2.2.2 | Name of the nftables table that maps virtual server groups to
  fwmarks.
  | default: keepalived_ipvs | repeat: first-wins
nftables_ipvs_priority <INT> | int | 2.2.2 | Priority of the chains in the nftables_ipvs table.
  | default: -1 | limits: -2147483648..2147483647
nftables_ipvs_start_fwmark <UINT> | uint | 2.2.2 | First fwmark to allocate for virtual server groups.
  | default: 1000 | limits: 1..4294967295
`;

/** The global keywords that set the titles, scheduling, memory and buffers of Keepalived's processes. */
const processKeywords = parseKeywordTable`
process_names | flag | 2.0.16 | Name the child processes keepalived_vrrp, keepalived_lvs and keepalived_bfd.
process_name <NAME> | string | 2.0.16 | Process title of the parent process. | default: none
  | range: at most 15 characters; a longer name is truncated
vrrp_process_name <NAME> | string | 2.0.16 | Process title of the VRRP process. | default: none
  | range: at most 15 characters
checker_process_name <NAME> | string | 2.2.0 | Process title of the checker process. | default: none
  | range: at most 15 characters
lvs_process_name <NAME> | string | 2.0.16 | Old spelling of checker_process_name. | default: none
  | range: at most 15 characters | deprecated | aliasOf: checker_process_name
bfd_process_name <NAME> | string | 2.0.16 | Process title of the BFD process. | default: none
  | range: at most 15 characters
max_auto_priority [INT] | int | 2.1.0 | Upper limit for automatic increases of the real-time priority.
  | default: 0 (off); 99 when given with no value | limits: -1..99
  | notes: Keepalived logs a notice if the keyword is missing
min_auto_priority_delay <UINT> | uint microseconds | 2.1.0 | Scheduling delay that makes Keepalived increase
    its real-time priority. | minArgs: 0 | default: 1000000 | limits: 1..10000000
vrrp_priority <INT> | int | 1.2.20 | Nice value of the VRRP process. | minArgs: 0 | default: 0
  | limits: -20..19
vrrp_no_swap | flag | 1.2.20 | Lock the VRRP process in memory.
vrrp_rt_priority <INT> | int | 2.0.0 | SCHED_RR priority of the VRRP process. | minArgs: 0 | default: 0 (off)
  | limits: 1..99 | range: a value outside the range is replaced by the nearest valid one
vrrp_cpu_affinity <CPU>... | list | 2.0.17 | CPU pinning of the VRRP process. | minArgs: 0 | default: none
  | range: 0..ncpu-1
vrrp_rlimit_rttime <UINT> | uint microseconds | 2.1.0 | RLIMIT_RTTIME of the VRRP process. | default: 10000
  | limits: 1..
vrrp_rlimit_rtime <UINT> | uint microseconds | 2.0.0 | Old spelling of vrrp_rlimit_rttime.
  | limits: 1.. | deprecated | aliasOf: vrrp_rlimit_rttime
checker_priority <INT> | int | 1.2.20 | Nice value of the checker process. | minArgs: 0 | default: 0
  | limits: -20..19
checker_no_swap | flag | 1.2.20 | Lock the checker process in memory.
checker_rt_priority <INT> | int | 2.0.0 | SCHED_RR priority of the checker process. | minArgs: 0
  | default: 0 (off) | limits: 1..99
checker_cpu_affinity <CPU>... | list | 2.0.17 | CPU pinning of the checker process. | minArgs: 0
  | default: none
checker_rlimit_rttime <UINT> | uint microseconds | 2.1.0 | RLIMIT_RTTIME of the checker process.
  | default: 10000 | limits: 1..
checker_rlimit_rtime <UINT> | uint microseconds | 2.0.0 | Old spelling of checker_rlimit_rttime.
  | limits: 1.. | deprecated | aliasOf: checker_rlimit_rttime
bfd_priority <INT> | int | 2.0.0 | Nice value of the BFD process. | minArgs: 0 | default: 0 | limits: -20..19
bfd_no_swap | flag | 2.0.0 | Lock the BFD process in memory.
bfd_rt_priority <INT> | int | 2.0.0 | SCHED_RR priority of the BFD process. | minArgs: 0 | default: 0 (off)
  | limits: 1..99
bfd_cpu_affinity <CPU>... | list | 2.0.17 | CPU pinning of the BFD process. | minArgs: 0 | default: none
bfd_rlimit_rttime <UINT> | uint microseconds | 2.1.0 | RLIMIT_RTTIME of the BFD process. | default: 10000
  | limits: 1..
bfd_rlimit_rtime <UINT> | uint microseconds | 2.0.0 | Old spelling of bfd_rlimit_rttime.
  | limits: 1.. | deprecated | aliasOf: bfd_rlimit_rttime
vrrp_netlink_cmd_rcv_bufs <UINT> | uint bytes | 2.0.0 | Receive buffer of the VRRP netlink command socket.
  | minArgs: 0 | default: kernel
vrrp_netlink_cmd_rcv_bufs_force | bool | 2.0.0 | Set vrrp_netlink_cmd_rcv_bufs beyond the system limit
  (SO_RCVBUFFORCE).
vrrp_netlink_monitor_rcv_bufs <UINT> | uint bytes | 2.0.0 | Receive buffer of the VRRP netlink monitor socket.
  | minArgs: 0 | default: kernel
vrrp_netlink_monitor_rcv_bufs_force | bool | 2.0.0 | Set vrrp_netlink_monitor_rcv_bufs beyond the system limit
  (SO_RCVBUFFORCE).
process_monitor_rcv_bufs <UINT> | uint bytes | 2.0.11 | Receive buffer of the process event socket.
  | minArgs: 0 | default: kernel
process_monitor_rcv_bufs_force | bool | 2.0.11 | Set process_monitor_rcv_bufs beyond the system limit
  (SO_RCVBUFFORCE).
lvs_netlink_cmd_rcv_bufs <UINT> | uint bytes | 2.0.0 | Receive buffer of the checker netlink command socket.
  | minArgs: 0 | default: kernel
lvs_netlink_cmd_rcv_bufs_force | bool | 2.0.0 | Set lvs_netlink_cmd_rcv_bufs beyond the system limit
  (SO_RCVBUFFORCE).
lvs_netlink_monitor_rcv_bufs <UINT> | uint bytes | 2.0.0 | Receive buffer of the checker netlink monitor
  socket.
  | minArgs: 0 | default: kernel
lvs_netlink_monitor_rcv_bufs_force | bool | 2.0.0 | Set lvs_netlink_monitor_rcv_bufs beyond the system limit
  (SO_RCVBUFFORCE).
vrrp_rx_bufs_policy MTU / ADVERT / <UINT> | enum or uint | 2.0.3 | How to size VRRP receive sockets.
  | minArgs: 0 | default: kernel default | notes: MTU and ADVERT are case-insensitive
vrrp_rx_bufs_multiplier <UINT> | uint | 2.0.3 | Factor for the size that vrrp_rx_bufs_policy gives.
  | minArgs: 0 | default: 3 | limits: 1..
`;

/** The keywords of global_defs that configure reloading, includes, and Keepalived's files and directories. */
const fileKeywords = parseKeywordTable`
umask <NUMBER> or bit names joined by a vertical bar | bits | 2.0.9 | File mode creation mask (umask) of
    Keepalived. | default: 0177
  | range: 0..0777 in octal, decimal or hexadecimal as in C, or names such as IRUSR, IWGRP, IRWXO
  | notes: the command line option overrides it
random_seed <UINT> | uint | 2.0.15 | Seed for \${_RANDOM}. | default: time of day
include_check [[+-]read] [[+-]match] [[+-]wildcard_match] [[+-]brace_match] | tokens | 2.2.0 | Selects the
    include problems that are errors, from this line to the end of the current file.
  | default: none; all if no argument is given
  | notes: the manual calls the first option readable, but Keepalived accepts read
reload_check_config [LOGFILE] | path | 2.2.0 | Test the configuration before a reload.
  | default: off (/dev/null when given alone)
reload_time_file <PATH> | path | 2.1.0 | File that contains the time of a scheduled reload. | minArgs: 0
  | default: none
reload_repeat | flag | 2.1.0 | Repeat scheduled reloads.
reload_file [PATH] | path | 2.2.0 | File that exists while Keepalived reads the configuration. | default: off
config_save_dir <DIR> | path | 2.2.3 | Directory for copies of the consolidated configuration. | default: none
tmp_config_directory <DIR> | path | 2.2.0 | Directory in which Keepalived stores the consolidated
    configuration. | minArgs: 0 | default: memfd | repeat: first-wins
data_use_instance | bool | 2.2.3 | Add the instance name and the namespace to the names of dump files.
json_version <1 or 2> | enum | 2.2.8 | Layout of the JSON dump. | default: 1
state_dump_file <PATH> | path | 2.3.3 | File that the state dump (SIGUSR1) is written to.
  | default: /tmp/keepalived.data | notes: the manual calls it state_file_location
stats_dump_file <PATH> | path | 2.3.3 | File that the statistics dump (SIGUSR2) is written to.
  | default: /tmp/keepalived.stats | notes: the manual calls it stats_file_location
json_dump_file <PATH> | path | 2.3.3 | File that the JSON dump is written to.
  | default: /tmp/keepalived.json | notes: the manual calls it json_file_location
plugin_dir <DIR> | path | <=1.2.1 | Directory of plugins of Keepalived. | until: 1.2.19
iproute_usr_dir <DIR> | path | 2.3.2 | Directory of the distribution's iproute2 tables.
  | default: set when Keepalived is built
iproute_etc_dir <DIR> | path | 2.3.2 | Directory of the administrator's iproute2 tables.
  | default: set when Keepalived is built
`;

export const globalDefsKeywords = parseKeywordTable`
${notificationKeywords}
${vrrpDefaultKeywords}
${lvsKeywords}
${processKeywords}
${fileKeywords}
`;
