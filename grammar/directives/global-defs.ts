import { keywords } from './spec.ts';

/** Who is notified of changes, and how: mail, FIFOs, scripts, SNMP, D-Bus. */
const notificationKeywords = keywords`
router_id <STRING> | string | <=1.2.1 | Identification used in mail subjects and SNMP; no effect on VRRP.
  | minArgs: 0 | default: host name
notification_email_from <ADDR> | string | <=1.2.1 | Sender of alert mail.
  | minArgs: 0 | default: user@host | notes: one word; quote a display name
smtp_server <ADDR or HOST> [PORT] | addr | <=1.2.1 | Mail server that takes alert mail.
  | default: none (no mail) | range: port default 25
smtp_helo_name <NAME> | string | 1.2.20 | Name for the HELO greeting.
  | minArgs: 0 | default: local host name
smtp_connect_timeout <UINT> | uint seconds | <=1.2.1 | Time allowed to connect to the mail server.
  | default: 30 | limits: 0..4294 | range: 0 becomes 1
notification_email | words | <=1.2.1 | Recipients of alert mail.
  | default: empty | notes: every word in the block is one address
smtp_alert | bool | 2.0.0 | Default for all smtp_alert settings.
  | default: unset (=> false, except real_server)
smtp_alert_vrrp | bool | 2.0.0 | Default smtp_alert for VRRP objects. | default: unset
smtp_alert_checker | bool | 2.0.0 | Default smtp_alert for virtual/real servers. | default: unset
no_email_faults | flag | 2.0.0 | Do not mail FAULT transitions.
no_checker_emails | bool | 2.0.0 | Mail only when a real server is added/removed, not per checker.
checker_log_all_failures | bool | 2.0.11 | Log every checker failure, not only changes.
rs_init_notifies | bool | 2.0.0 | Run real server notifies at start too.
notify_fifo <PATH> [USER [GROUP]] | path | 1.3.6 | FIFO that receives VRRP and checker state lines.
  | minArgs: 0 | default: none | repeat: first-wins
notify_fifo_script | script | 1.3.6 | Program started to read notify_fifo.
  | minArgs: 0 | notes: the FIFO path is appended as last argument
vrrp_notify_fifo <PATH> [USER [GROUP]] | path | 1.3.6 | FIFO that receives VRRP state lines only.
  | minArgs: 0 | default: none | repeat: first-wins
vrrp_notify_fifo_script | script | 1.3.6 | Program started to read vrrp_notify_fifo. | minArgs: 0
vrrp_notify_priority_changes | bool | 2.0.16 | Default notify_priority_changes.
fifo_write_vrrp_states_on_reload | flag | 2.2.5 | Repeat all states on the FIFO after a reload.
lvs_notify_fifo <PATH> [USER [GROUP]] | path | 1.3.6 | FIFO that receives checker state lines only.
  | minArgs: 0 | default: none | repeat: first-wins
lvs_notify_fifo_script | script | 1.3.6 | Program started to read lvs_notify_fifo. | minArgs: 0
startup_script | script | 2.1.0 | Command run by the parent before the children start. | minArgs: 0
startup_script_timeout <UINT> | uint seconds | 2.1.0 | Time allowed for startup_script.
  | minArgs: 0 | default: 10 | limits: 1..1000
shutdown_script | script | 2.1.0 | Command run by the parent after the children stopped. | minArgs: 0
shutdown_script_timeout <UINT> | uint seconds | 2.1.0 | Time allowed for shutdown_script.
  | minArgs: 0 | default: 10 | limits: 1..1000
script_user <USER> [GROUP] | user | 1.3.0 | Default user/group for all scripts parsed after it.
  | minArgs: 0
  | default: keepalived_script if it exists, else Keepalived's own user (root); with script security a missing
    keepalived_script is an error
  | notes: resolved when parsed
enable_script_security | flag | 1.3.0 | Refuse to run as root any script whose path is writable by non-root.
use_symlink_paths | bool | 2.3.0 | Execute scripts by the configured path even where it goes through symlinks.
set_supplementary_groups | bool | >2.4.3 | Give scripts the supplementary groups of their user.
snmp_socket <SOCKET> | string | 1.2.20 | AgentX master socket.
  | minArgs: 0 | default: unix:/var/agentx/master | repeat: first-wins | notes: not in every build
enable_traps | flag | 1.2.5 | Send SNMP traps. | notes: not in every build
enable_snmp_vrrp | flag | 2.0.0 | SNMP for Keepalived's own VRRP MIB. | notes: not in every build
enable_snmp_keepalived | flag | 1.2.20 | Old spelling of enable_snmp_vrrp.
  | deprecated | aliasOf: enable_snmp_vrrp | notes: renamed in 2.0.0; not in every build
enable_snmp_rfc | flag | 1.2.20 | SNMP for both standard VRRP MIBs. | notes: not in every build
enable_snmp_rfcv2 | flag | 1.2.20 | SNMP for the VRRPv2 MIB (RFC 2787). | notes: not in every build
enable_snmp_rfcv3 | flag | 1.2.20 | SNMP for the VRRPv3 MIB (RFC 6527). | notes: not in every build
enable_snmp_checker | flag | 1.2.20 | SNMP for the checker MIB. | notes: not in every build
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

/** Defaults for all instances, and what VRRP does on the wire. */
const vrrpDefaultKeywords = keywords`
dynamic_interfaces [allow_if_changes] | flag | 2.0.0 | Accept interfaces that do not exist (yet). Without it
  any unknown interface in VRRP configuration is fatal.
default_interface <IFNAME> | string | 1.2.24 | Interface used for static addresses without dev.
  | minArgs: 0 | default: eth0
vrrp_startup_delay <DECIMAL> | timer seconds | 2.0.14 | Do not start VRRP elections before this long after
  start.
  | default: 0 | limits: 0.001..4294.967295 | notes: largest of this and vrrp_delay_after_boot wins
vrrp_delay_after_boot <DECIMAL> | timer seconds | 2.4.0 | Do not start VRRP elections before this long after
  the system booted.
  | default: 0 | limits: 0.001..4294.967295
vrrp_version <2 or 3> | enum | 1.2.20 | Default VRRP version of IPv4 instances (IPv6 always 3).
  | default: 2 | limits: 2..3
vrrp_strict | bool | 1.2.20 | Default strict_mode.
vrrp_down_timer_adverts <UINT> | uint | 2.2.3 | Default number of missed adverts before takeover.
  | default: 3 | limits: 1..100
vrrp_mcast_group4 <IPV4-MCAST> | addr | 1.2.10 | Multicast group for IPv4 instances. | default: 224.0.0.18
vrrp_mcast_group6 <IPV6-MCAST> | addr | 1.2.10 | Multicast group for IPv6 instances. | default: ff02::12
disable_local_igmp | flag | 2.2.0 | Stop the kernel sending IGMP reports for link-local multicast.
  | notes: needs kernel sysctl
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
  | default: = vrrp_garp_master_delay | limits: 0..4294
vrrp_garp_lower_prio_repeat <UINT> | uint | 1.2.20 | Default garp_lower_prio_repeat.
  | default: = vrrp_garp_master_repeat | limits: 0..2147483647
vrrp_garp_interval <DECIMAL> | timer seconds | 1.2.21 | Gap between gratuitous ARPs on an interface.
  | default: 0 | limits: 0.000001..4294.967295
vrrp_gna_interval <DECIMAL> | timer seconds | 1.2.21 | Gap between unsolicited NAs on an interface.
  | default: 0 | limits: 0.000001..4294.967295
vrrp_min_garp | bool | 2.0.12 | Reduce GARP to one message, no delayed repeat (only where still at default).
vrrp_garp_extra_if [all] <UINT> | tokens | 2.2.3 | Default garp_extra_if: period of gratuitous ARPs per VMAC
  (all: any extra interface).
  | default: 0 (off) | limits: 1..86400
vrrp_vmac_garp_intvl [all] <UINT> | tokens | 2.2.0 | Old spelling of vrrp_garp_extra_if.
  | deprecated | aliasOf: vrrp_garp_extra_if
vmac_prefix <STRING> | string | 2.2.0 | Name prefix of VMAC interfaces. | default: vrrp | repeat: first-wins
vmac_addr_prefix <STRING> | string | 2.2.0 | Name prefix of VMACs made for single addresses.
  | default: = vmac_prefix | repeat: first-wins
vrrp_iptables [IN-CHAIN [OUT-CHAIN]] | tokens | 1.2.20 | Use iptables for no_accept / VMAC rules.
  | default: INPUT OUTPUT | range: chain < 28 chars
  | notes: builds with nftables only switch nftables on instead, with a warning
vrrp_ipsets [SET [SET6 [SET-IF6 [SET-IGMP [SET-MLD [SET-ND]]]]]] | tokens | 1.2.20 | Names of ipsets used with
  vrrp_iptables.
  | default: keepalived...
  | notes: no argument: do not use ipsets; builds without iptables do not know the keyword
nftables [TABLE] | string | 2.0.11 | Use nftables for no_accept / VMAC rules.
  | default: keepalived | repeat: first-wins
nftables_priority <INT> | int | 2.0.11 | Priority of the nftables base chains.
  | default: -1 | limits: -2147483648..2147483647
nftables_ifindex | flag | 2.0.11 | Match on ifindex rather than name in nftables.
nftables_counters | flag | 2.0.11 | Add counters to nftables rules.
`;

/** Defaults for IPVS, the kernel load balancer. */
const lvsKeywords = keywords`
lvs_timeouts [tcp N] [tcpfin N] [udp N] | tokens | 1.2.24 | Timeouts of IPVS connections.
  | default: kernel | limits: 0..2678400
lvs_flush | flag | 1.2.23 | Remove all IPVS services at start.
lvs_flush_on_stop [VS] | enum | 2.2.0 | Remove all IPVS services, or only the own ones, at stop.
  | default: off | range: none or VS
lvs_flush_onstop [VS] | enum | 2.0.15 | Old spelling of lvs_flush_on_stop.
  | default: off | deprecated | aliasOf: lvs_flush_on_stop
lvs_sync_daemon <IFNAME> [inst NAME] [id 0..255] [maxlen 1..65507] [port 1..65535] [ttl 1..255] [group MCAST];
  old: <IFNAME> <INSTANCE> [ID] | tokens | 1.2.20 | Run the IPVS sync daemon following a VRRP instance.
  | minArgs: 0 | default: none | repeat: first-wins | notes: the form by position is deprecated
nftables_ipvs [TABLE] | string | 2.2.2 | Name of the nftables table that maps virtual server groups to
  fwmarks.
  | default: keepalived_ipvs | repeat: first-wins
nftables_ipvs_priority <INT> | int | 2.2.2 | Priority of the chains in the nftables_ipvs table.
  | default: -1 | limits: -2147483648..2147483647
nftables_ipvs_start_fwmark <UINT> | uint | 2.2.2 | First fwmark to allocate for virtual server groups.
  | default: 1000 | limits: 1..4294967295
`;

/** How Keepalived and its children run: titles, scheduling, memory, buffers. */
const processKeywords = keywords`
process_names | flag | 2.0.16 | Name the children keepalived_vrrp, keepalived_lvs, keepalived_bfd.
process_name <NAME> | string | 2.0.16 | Process title of the parent.
  | default: none | range: max 15 chars, longer is truncated
vrrp_process_name <NAME> | string | 2.0.16 | Process title of the VRRP child.
  | default: none | range: max 15 chars
checker_process_name <NAME> | string | 2.2.0 | Process title of the checker child.
  | default: none | range: max 15 chars
lvs_process_name <NAME> | string | 2.0.16 | Old spelling of checker_process_name.
  | default: none | range: max 15 chars | deprecated | aliasOf: checker_process_name
bfd_process_name <NAME> | string | 2.0.16 | Process title of the BFD child.
  | default: none | range: max 15 chars
max_auto_priority [INT] | int | 2.1.0 | Ceiling of the automatic real-time priority boost.
  | default: 0 (off); 99 when given with no value | limits: -1..99
  | notes: Keepalived logs a notice where the keyword is missing
min_auto_priority_delay <UINT> | uint microseconds | 2.1.0 | Lateness that triggers a priority boost.
  | minArgs: 0 | default: 1000000 | limits: 1..10000000
vrrp_priority <INT> | int | 1.2.20 | Nice value of the VRRP child. | minArgs: 0 | default: 0 | limits: -20..19
vrrp_no_swap | flag | 1.2.20 | Lock the VRRP child in memory.
vrrp_rt_priority <INT> | int | 2.0.0 | SCHED_RR priority of the VRRP child.
  | minArgs: 0 | default: 0 (off) | limits: 1..99 | range: what is outside is clamped
vrrp_cpu_affinity <CPU>... | list | 2.0.17 | CPU pinning of the VRRP child.
  | minArgs: 0 | default: none | range: 0..ncpu-1
vrrp_rlimit_rttime <UINT> | uint microseconds | 2.1.0 | RLIMIT_RTTIME of the VRRP child.
  | default: 10000 | limits: 1..
vrrp_rlimit_rtime <UINT> | uint microseconds | 2.0.0 | Old spelling of vrrp_rlimit_rttime.
  | limits: 1.. | deprecated | aliasOf: vrrp_rlimit_rttime
checker_priority <INT> | int | 1.2.20 | Nice value of the checker child.
  | minArgs: 0 | default: 0 | limits: -20..19
checker_no_swap | flag | 1.2.20 | Lock the checker child in memory.
checker_rt_priority <INT> | int | 2.0.0 | SCHED_RR priority of the checker child.
  | minArgs: 0 | default: 0 (off) | limits: 1..99
checker_cpu_affinity <CPU>... | list | 2.0.17 | CPU pinning of the checker child. | minArgs: 0 | default: none
checker_rlimit_rttime <UINT> | uint microseconds | 2.1.0 | RLIMIT_RTTIME of the checker child.
  | default: 10000 | limits: 1..
checker_rlimit_rtime <UINT> | uint microseconds | 2.0.0 | Old spelling of checker_rlimit_rttime.
  | limits: 1.. | deprecated | aliasOf: checker_rlimit_rttime
bfd_priority <INT> | int | 2.0.0 | Nice value of the BFD child. | minArgs: 0 | default: 0 | limits: -20..19
bfd_no_swap | flag | 2.0.0 | Lock the BFD child in memory.
bfd_rt_priority <INT> | int | 2.0.0 | SCHED_RR priority of the BFD child.
  | minArgs: 0 | default: 0 (off) | limits: 1..99
bfd_cpu_affinity <CPU>... | list | 2.0.17 | CPU pinning of the BFD child. | minArgs: 0 | default: none
bfd_rlimit_rttime <UINT> | uint microseconds | 2.1.0 | RLIMIT_RTTIME of the BFD child.
  | default: 10000 | limits: 1..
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

/** Which files Keepalived reads and writes, and reloads. */
const fileKeywords = keywords`
umask <NUMBER> or bit names joined by a vertical bar | bits | 2.0.9 | Permissions that created files do not
  get.
  | default: 0177 | range: 0..0777; C number bases accepted; names IRUSR, IWGRP, IRWXO...
  | notes: command line wins
random_seed <UINT> | uint | 2.0.15 | Seed for \${_RANDOM}. | default: time of day
include_check [[+-]read] [[+-]match] [[+-]wildcard_match] [[+-]brace_match] | tokens | 2.2.0 | Which include
  problems are errors from here to the end of the current file.
  | default: none; no argument = all | notes: the manual says readable where the parser accepts read
reload_check_config [LOGFILE] | path | 2.2.0 | Test the configuration before a reload.
  | default: off (/dev/null when given alone)
reload_time_file <PATH> | path | 2.1.0 | File holding a time at which to reload. | minArgs: 0 | default: none
reload_repeat | flag | 2.1.0 | Repeat scheduled reloads.
reload_file [PATH] | path | 2.2.0 | File present while configuration is being read. | default: off
config_save_dir <DIR> | path | 2.2.3 | Directory for copies of the consolidated configuration. | default: none
tmp_config_directory <DIR> | path | 2.2.0 | Where the consolidated configuration is held.
  | minArgs: 0 | default: memfd | repeat: first-wins
data_use_instance | bool | 2.2.3 | Instance/namespace in names of dump files.
json_version <1 or 2> | enum | 2.2.8 | Layout of the JSON dump. | default: 1
state_dump_file <PATH> | path | 2.3.3 | File that the state dump (SIGUSR1) is written to.
  | default: /tmp/keepalived.data | notes: the manual calls it state_file_location
stats_dump_file <PATH> | path | 2.3.3 | File that the statistics dump (SIGUSR2) is written to.
  | default: /tmp/keepalived.stats | notes: the manual calls it stats_file_location
json_dump_file <PATH> | path | 2.3.3 | File that the JSON dump is written to.
  | default: /tmp/keepalived.json | notes: the manual calls it json_file_location
plugin_dir <DIR> | path | <=1.2.1 | Directory of plugins of Keepalived. | until: 1.2.19
iproute_usr_dir <DIR> | path | 2.3.2 | iproute2 tables directory (distribution). | default: build time
iproute_etc_dir <DIR> | path | 2.3.2 | iproute2 tables directory (administrator). | default: build time
`;

export const globalDefsKeywords = keywords`
${notificationKeywords}
${vrrpDefaultKeywords}
${lvsKeywords}
${processKeywords}
${fileKeywords}
`;
