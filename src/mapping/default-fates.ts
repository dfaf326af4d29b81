import { checkerSecretFile } from '../keepalived/lvs/checker-file.ts';
import { type Fate, type FateInWords, type FateKind, fateKinds, type PlanBody } from '../plan/plan.ts';
import { checkerFilePath } from './checker-unit.ts';

/** The entry of the table below for a notify script. */
const notifyScript = (when: string, also = 'approximate manual') =>
  `equivalent: Keepalived ran this command ${when}. The agent ocf:kp2pcm:notify runs it for the group that the instance becomes, also for one without addresses.\n    also: ${also}`;

/**
 * How a keyword is translated if no rule handles its line, in words for the administrator of the cluster. Under the
 * heading of each subject are lines with `block: keywords`, or with keywords alone outside any block, and below them
 *
 *     fate: what it did in Keepalived, and what that means after the migration
 *     workaround: what to do manually, or against the difference; only if something is lost
 *     also: the other fates that rules give these keywords
 *
 * each in one line, sentences with a full stop, commands in backquotes. Keywords that stand a second time, with `also`
 * alone, have the words of the first.
 */
const table = `
# Addresses
global_defs: vrrp_garp_master_delay
vrrp_instance: garp_master_delay
    approximate: Keepalived announced its addresses a second time this many seconds after becoming master. The agents announce an address when it starts, within a second (IPaddr2 with 10 ARP packets), and do not repeat it.
    workaround: Nothing needs doing if neighbours accept the first announcement. If one misses it: \`pcs resource update vip-192.0.2.10 arp_count_refresh=1\`, for each address by its id, announces it again at each monitor.
global_defs: vrrp_garp_master_repeat
vrrp_instance: garp_master_repeat
    equivalent: This many gratuitous ARPs announced each address to the neighbours. Its agent sends as many when it starts (arp_count).
global_defs: vrrp_garp_master_refresh vrrp_garp_master_refresh_repeat
vrrp_instance: garp_master_refresh garp_master_refresh_repeat
    approximate: Keepalived announced its addresses at intervals while it was master, so that neighbours keep the right MAC address. The agent does so at each monitor (arp_count_refresh).
    workaround: Nothing needs doing unless that is too often or too rarely: the interval is that of the monitor, for example \`pcs resource update vip-192.0.2.10 op monitor interval=60s timeout=20s\`. The monitor then also checks less often whether the address is still there.
    also: equivalent
global_defs: vrrp_garp_lower_prio_delay vrrp_garp_lower_prio_repeat
vrrp_instance: garp_lower_prio_delay garp_lower_prio_repeat
    not-needed: Keepalived announced its addresses again when a node with a lower priority sent adverts too. In the cluster only one node runs an address, so this is not needed.
global_defs: vrrp_garp_interval vrrp_gna_interval
garp_group
    approximate: It spread announcements over time, for switches that drop bursts. The agents wait 200 ms between those of one address (arp_interval), and have no limit across addresses.
    workaround: Nothing needs doing unless a switch drops announcements. Then \`pcs resource update vip-192.0.2.10 arp_interval=1000\`, for each address by its id: it is announced once a second, five times.
global_defs: vrrp_min_garp
    equivalent: Keepalived announced an address with one gratuitous ARP instead of five. IPaddr2 does so too (arp_count).
global_defs: vrrp_garp_extra_if vrrp_vmac_garp_intvl
vrrp_instance: garp_extra_if vmac_garp_intvl
    not-needed: Keepalived announced addresses from its virtual MAC interfaces at intervals, so that switches remember the virtual MAC. There is no virtual MAC after the migration, unless --vmac macvlan keeps it.
    also: approximate
vrrp_sync_group
    equivalent: Its instances changed state together. One Pacemaker group has the addresses of all of them and moves as a whole.
    also: not-needed
vrrp_sync_group: group
    equivalent: It named the instances whose addresses share one Pacemaker group.
    also: not-needed
vrrp_instance
    equivalent: One of several nodes had the addresses of this instance. A Pacemaker group of the same name runs them, on one node at a time.
    also: approximate manual not-needed
vrrp_instance: interface
    exact: The addresses were on this interface. IPaddr2 puts them on the same one (nic).
    also: not-needed
vrrp_instance: native_ipv6
    not-needed: It set the address family of the instance. IPaddr2 detects the family from the address.
vrrp_instance: virtual_ipaddress
    equivalent: The master had these addresses. They share one resource in the group; one with options of its own has its own.
    also: exact approximate manual not-needed
vrrp_instance: virtual_ipaddress_excluded
    equivalent: The master had these addresses without listing them in adverts. They are in the group, like the others.
    also: exact approximate manual not-needed
vrrp_instance: no_virtual_ipaddress
    not-needed: It said that the instance has no addresses on purpose. Pacemaker needs no such setting.

# The cluster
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
    equivalent: Scripts inherited this umask. The kp2pcm agents give it to checks, notify scripts and readers of FIFOs; startup_script and shutdown_script get the umask of pacemaker.service.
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

# Virtual servers
net_namespace_ipvs SSL
global_defs: checker_process_name lvs_process_name checker_priority checker_no_swap checker_rt_priority
global_defs: checker_cpu_affinity checker_rlimit_rttime checker_rlimit_rtime lvs_netlink_cmd_rcv_bufs
global_defs: lvs_netlink_cmd_rcv_bufs_force lvs_netlink_monitor_rcv_bufs lvs_netlink_monitor_rcv_bufs_force
global_defs: smtp_alert_checker no_checker_emails checker_log_all_failures rs_init_notifies lvs_notify_fifo
global_defs: lvs_notify_fifo_script enable_snmp_checker snmp_vs_stats_update_interval
global_defs: snmp_rs_stats_update_interval lvs_timeouts lvs_flush lvs_flush_on_stop lvs_flush_onstop
global_defs: nftables_ipvs nftables_ipvs_priority nftables_ipvs_start_fwmark
    exact: It is a setting of the LVS checker. Keepalived continues as this checker, with the line in ${checkerFilePath}. With \`--lvs ldirectord\` the line is not carried over; without a virtual_server it has no effect.
    also: approximate
global_defs: lvs_timeouts
    also: manual
SSL
    also: manual not-needed
global_defs: lvs_sync_daemon
vrrp_instance: lvs_sync_daemon_interface
    manual: Keepalived switched the kernel's IPVS connection synchronisation between sender and receiver when the instance changed state. Where Keepalived stays as the checker of virtual servers and is 2.1.5 or later, it runs both all the time; otherwise open connections through IPVS break at a failover.
    workaround: Run sender and receiver on every node, which the kernel allows at the same time, from a systemd unit after network-online.target: \`ipvsadm --start-daemon master --mcast-interface eth0 --syncid 1\` and \`ipvsadm --start-daemon backup --mcast-interface eth0 --syncid 1\`, with the interface and the number of this line.
    also: exact equivalent not-needed
vrrp_instance: lvs_sync_daemon_interface
    also: equivalent not-needed
SSL: password
    manual: It is a password, which kp2pcm does not write. Without it the checker cannot use the key of the client certificate, and removes the servers with SSL_GET checks from the service.
    workaround: Write this line, with the password, into ${checkerSecretFile} on the node, readable only by root: the configuration of the checker includes that file.
    also: not-needed
virtual_server_group virtual_server
    exact: It tells IPVS, the kernel's load balancer, how to distribute a service, and which servers to check. Keepalived continues to do this on every node, as a health checker without VRRP: the line is in ${checkerFilePath}. With \`--lvs ldirectord\` it is translated for ldirectord instead.
    also: equivalent approximate
virtual_server: ha_suspend
    exact: Checks are suspended while the service address is not on this host. The kernel notifies the checker when Pacemaker adds or removes the address.
    also: approximate

# The network
net_namespace
    manual: Keepalived ran inside this network namespace. Corosync, Pacemaker and its agents run outside, where IPaddr2 does not find the interface: the address starts on no node. migrate.sh does not find the addresses either, since its ssh sessions run outside, too.
    workaround: Move interfaces and addresses out of the namespace before the migration; then the scripts work as they are. Or stop Keepalived, run the whole cluster inside, with NetworkNamespacePath=/run/netns/blue in drop-ins of the units corosync, pacemaker and pcsd on every node, and load what \`--emit cib\` prints: agents, links and routes find the interfaces there. Or, with addresses alone, translate with \`--addresses single\` and add \`network_namespace=blue\` to each IPaddr2, where the agents of all nodes know that parameter, as those of resource-agents 4.12 do; the agent for links does not know namespaces, so leave out its clones and their rules.
namespace_with_ipsets
    not-needed: It allowed ipsets together with a network namespace on old kernels. The cluster creates no ipsets.
static_ipaddress
    manual: Keepalived kept these addresses on every node while it ran. They stay after the cutover, but are lost when the host restarts.
    workaround: Before the host restarts, enable the unit that migrate.sh has installed (\`systemctl enable --now kp2pcm-static-network.service\`), or put them into the host's own network configuration (NetworkManager, netplan, systemd-networkd or /etc/network/interfaces). Manually: \`ip address add 192.0.2.7/24 dev eth0\`.
    also: not-needed
static_routes
    manual: Keepalived kept these routes on every node while it ran. They stay after the cutover, but are lost when the host restarts.
    workaround: Before the host restarts, enable the unit that migrate.sh has installed (\`systemctl enable --now kp2pcm-static-network.service\`), or put them into the host's own network configuration (NetworkManager, netplan, systemd-networkd or /etc/network/interfaces). Manually: \`ip route add 198.51.100.0/24 via 192.0.2.1\`.
    also: not-needed
static_rules
    manual: Keepalived kept these policy rules on every node while it ran. They stay after the cutover, but are lost when the host restarts.
    workaround: Before the host restarts, enable the unit that migrate.sh has installed (\`systemctl enable --now kp2pcm-static-network.service\`), or put them into the host's own network configuration (NetworkManager, netplan, systemd-networkd or /etc/network/interfaces). Manually: \`ip rule add from 192.0.2.7 lookup 100\`.
    also: not-needed
track_group
    manual: It named instances that fail when a static address, route or rule cannot be kept. Pacemaker monitors only its resources.
    workaround: Put the static entries into the host's own network configuration. Add what the service requires to the cluster: a route, for example, with \`pcs resource create uplink-route ocf:heartbeat:Route destination=198.51.100.0/24 gateway=192.0.2.1 --group VI_1\`.
global_defs: dynamic_interfaces
    manual: It let Keepalived start before an interface exists. An address whose interface is missing cannot start, and Pacemaker tries it again after a minute.
    workaround: Make sure that the interface exists before Pacemaker starts, for example with After= and Wants= of its device unit in \`systemctl edit pacemaker\`.
global_defs: default_interface
    not-needed: It named the interface of static addresses without one. They are now part of the network configuration of the host; see static_ipaddress.
global_defs: vrrp_strict
vrrp_instance: strict_mode
    approximate: It made Keepalived follow the VRRP standard: the host did not answer on the addresses unless it owned them, not even to ping. The agent ocf:kp2pcm:no-accept has the same firewall rules for the groups of the plan; the host answers on an address that is in no group.
    workaround: Nothing needs doing unless the host must not answer on such an address. Then add a rule to the firewall of every node, for example \`nft add rule inet filter input ip daddr 192.0.2.10 drop\`; make it permanent.
    also: equivalent not-needed
global_defs: vmac_prefix vmac_addr_prefix
    not-needed: It named virtual MAC interfaces. There are none after the migration, unless --vmac macvlan keeps them; see use_vmac.
global_defs: vmac_prefix
    also: equivalent
global_defs: vrrp_iptables vrrp_ipsets nftables nftables_priority nftables_ifindex nftables_counters
    not-needed: It concerned the firewall rules that Keepalived creates for no_accept, strict mode and virtual MAC addresses. If the cluster needs rules for no_accept or strict mode, the agent ocf:kp2pcm:no-accept creates them in a separate nftables table; otherwise there are none.
global_defs: iproute_usr_dir iproute_etc_dir
    not-needed: It set the directory where names of routing tables are defined. The ip command finds them itself.
vrrp_instance: virtual_router_id
    not-needed: It distinguished virtual routers on one network. Groups of the cluster have names instead.
vrrp_instance: use_vmac use_vmac_addr
    approximate: Keepalived had the addresses on a virtual MAC address that moved with them. Now they have the MAC address of the active node: neighbours learn the new one by gratuitous ARP, at the cutover and at every failover. One that does not learn it cannot reach the addresses.
    workaround: Use the same use_vmac in the instance in all files, and translate with \`--vmac macvlan\`: the addresses then keep the virtual MAC address. Otherwise remove static ARP entries and port security for it from hosts and switches before the cutover.
vrrp_instance: use_vmac
    also: equivalent
vrrp_instance: vmac_xmit_base
    not-needed: It sent adverts from the base interface of the virtual MAC. The cluster sends no adverts.
vrrp_instance: use_ipvlan
    approximate: Keepalived had the addresses on an ipvlan interface, which has the MAC address of its base interface. They move to the base interface, so the MAC address stays the same for neighbours.
    workaround: Nothing needs doing for neighbours. Firewall rules, sysctls and programs that use the name of the ipvlan interface must use the base interface instead, from the cutover on.
vrrp_instance: virtual_routes
    equivalent: The master had these routes. Each becomes a resource of the kp2pcm agent in the group, after the addresses; with --addresses single an ocf:heartbeat:Route where that agent supports it.
    also: exact
vrrp_instance: virtual_rules
    equivalent: The master had these policy rules. Each becomes a resource of the kp2pcm agent in the group, after the addresses and the routes.
    also: exact
vrrp_instance: promote_secondaries
    manual: Keepalived set this sysctl on the interface while it ran. Without it the kernel removes all other addresses of a subnet when the first one goes. The agent ocf:kp2pcm:promote-secondaries sets it for the groups of the plan.
    workaround: On every node, with the interface of the instance: \`echo net/ipv4/conf/eth0/promote_secondaries=1 > /etc/sysctl.d/60-addresses.conf\`, then \`sysctl --system\`.
    also: equivalent
vrrp_instance: accept
    not-needed: It let the host answer on the addresses. With the cluster it does so anyway.
vrrp_instance: no_accept
    manual: Keepalived dropped packets to the addresses with firewall rules, so that the host did not answer on them, but still forwarded packets. The agent ocf:kp2pcm:no-accept has the same rules for the groups of the plan; the host answers on an address that is in no group.
    workaround: If it must not, add a rule for each address to the firewall of every node, in the chain that has the rules for packets to the host, for example \`nft add rule inet filter input ip daddr 192.0.2.10 drop\` (\`ip6 daddr\` for IPv6), and make it permanent.
    also: equivalent not-needed

# Scripts, mail and other notifications
global_defs: router_id
    not-needed: It named this host in mail and SNMP, and had no effect on addresses.
    also: equivalent approximate
global_defs: notification_email notification_email_from smtp_server smtp_helo_name no_email_faults
    equivalent: It set up the mail about changes of state. The alert that sends the mail uses it.
    also: approximate not-needed
global_defs: notification_email
    also: approximate manual not-needed
global_defs: smtp_alert smtp_alert_vrrp
vrrp_sync_group: smtp_alert
vrrp_instance: smtp_alert
    approximate: Keepalived sent mail at changes of state. An alert sends it where a group starts or stops.
    workaround: Nothing needs doing unless you need these mails. Then let notify_backup and notify_fault of the instance run a command that sends them, and translate again: the agent ocf:kp2pcm:notify runs it on every node that becomes BACKUP or FAULT.
    also: not-needed
global_defs: smtp_connect_timeout
    not-needed: It limited how long Keepalived tried to reach the mail server. Pacemaker ends an alert after 30 seconds.
global_defs: notify_fifo notify_fifo_script vrrp_notify_fifo vrrp_notify_fifo_script
global_defs: vrrp_notify_priority_changes
vrrp_sync_group: notify_priority_changes
vrrp_instance: notify_priority_changes
    equivalent: Keepalived wrote a line into a FIFO at every change of state. Agents create the FIFO, start the script that reads it, and write the lines.
    also: not-needed
global_defs: fifo_write_vrrp_states_on_reload
    not-needed: It repeated all states in the FIFO after a reload. The cluster is not reloaded: changes take effect when pcs makes them.
global_defs: startup_script startup_script_timeout
    equivalent: Keepalived ran this command before it started anything else. A drop-in of pacemaker’s unit does.
    also: not-needed
global_defs: shutdown_script shutdown_script_timeout
    equivalent: Keepalived ran this command after everything else had stopped. A drop-in of pacemaker’s unit does.
    also: not-needed
global_defs: snmp_socket
    not-needed: It set the address of the SNMP daemon, which Keepalived no longer uses.
global_defs: enable_traps
    manual: Keepalived sent an SNMP trap at changes of state. After the migration none is sent until an alert does so.
    workaround: On every node, which needs snmptrap: \`install -m 755 /usr/share/pacemaker/alerts/alert_snmp.sh.sample /var/lib/pacemaker/alert_snmp.sh\`. Then once: \`pcs alert create path=/var/lib/pacemaker/alert_snmp.sh id=snmp\`, \`pcs alert recipient add snmp value=192.0.2.5\`.
global_defs: enable_snmp_vrrp enable_snmp_keepalived enable_snmp_rfc enable_snmp_rfcv2 enable_snmp_rfcv3
    manual: Keepalived answered SNMP queries about its instances. Pacemaker has no SNMP agent for them, so the queries get no answer.
    workaround: Let the monitoring use \`crm_mon --output-as=xml\` on a node, or a check based on it.
global_defs: enable_dbus
    manual: Keepalived offered its state on D-Bus. Pacemaker has no such interface, so programs that use it get no more signals.
    workaround: Let those programs read \`crm_mon --output-as=xml\`, or create an alert that notifies them: \`pcs alert create path=/usr/local/sbin/state-alert id=state\`.
global_defs: dbus_service_name dbus_no_interface_name
    not-needed: It set the name of Keepalived on D-Bus, which no longer exists; see enable_dbus.
global_defs: script_user
    equivalent: It set the user that runs scripts. The kp2pcm agents run them as the same user.
global_defs: enable_script_security
    approximate: Keepalived refused to run a script as root that other users can write. The kp2pcm agents do not check this.
    workaround: Let only root write the scripts and all directories above them, on every node: \`namei -l /usr/local/bin/check\` shows owner and mode of each.
    also: not-needed
global_defs: use_symlink_paths
    equivalent: It ran scripts by the path as written, even through symbolic links. The kp2pcm agents always do so.
global_defs: set_supplementary_groups
    manual: It gave scripts all groups of their user. The kp2pcm agents give a script its user and that one group, so it cannot read a file that is readable only for another group.
    workaround: If a script needs another group, name that group after the user, or run the script as root and call the command with \`runuser -u monitor -- /usr/local/bin/check\`.
vrrp_sync_group: notify_master
vrrp_instance: notify_master
    ${notifyScript('on becoming master')}
vrrp_sync_group: notify_backup
vrrp_instance: notify_backup
    ${notifyScript('on becoming backup')}
vrrp_sync_group: notify_fault
vrrp_instance: notify_fault
    ${notifyScript('on entering FAULT')}
vrrp_sync_group: notify_stop
vrrp_instance: notify_stop
    ${notifyScript('when Keepalived stopped')}
vrrp_sync_group: notify
vrrp_instance: notify
    ${notifyScript('on every change of state, with the state as an argument')}
vrrp_instance: notify_deleted
    ${notifyScript('when a reload had removed the instance', 'approximate manual not-needed')}
vrrp_instance: notify_master_rx_lower_pri
    not-needed: Keepalived ran this command when a second master with a lower priority appeared. In the cluster a group is active on one node, and there are no adverts.

# The election
global_defs: vrrp_startup_delay
    equivalent: Keepalived took part in no election for this time after its start, until a switch port or a service was ready. A drop-in for Pacemaker’s unit delays its start by the same time.
    also: not-needed
global_defs: vrrp_delay_after_boot
    equivalent: Keepalived took part in no election for this time after the boot, until a switch port or a service was ready. A drop-in for Pacemaker’s unit delays its start by the same time.
    also: not-needed
vrrp_instance: state
    not-needed: It only set the state at the start; the election by priority follows at once. In the cluster the priorities decide, too.
vrrp_instance: priority
    equivalent: The node with the highest priority had the addresses. The priority becomes a location score, and the node with the highest score runs them.
    also: exact approximate not-needed
vrrp_instance: preempt
    equivalent: A node with a higher priority takes the addresses back. In Pacemaker resource-stickiness 0 does the same.
    also: approximate manual not-needed
vrrp_instance: nopreempt
    equivalent: A node with a higher priority did not take the addresses back from a running one. A high resource-stickiness of the group keeps them where they are.
    also: approximate manual not-needed
vrrp_instance: preempt_delay
    equivalent: A node with a higher priority waited this long before it took the addresses back. A cloned agent sets a node attribute during this time, and a location rule gives a waiting node a lower score than all others.
    also: exact approximate manual not-needed
vrrp_instance: timer_expired_backup thread_timer_expired
    approximate: A master that had been delayed for too long became backup, since another node may have taken over. A node that does not respond within the token timeout loses its membership in the cluster, which has the same effect.
    workaround: Nothing needs doing unless a takeover is too slow or starts too early: then set \`token\` under \`cluster\` in kp2pcm.yaml and translate again. Below 400 ms, nodes that only pause for a moment are considered failed.

# Tracked objects
linkbeat_use_polling linkbeat_interfaces
vrrp_instance: linkbeat_use_polling
    approximate: Keepalived asked the network card for its link state, for drivers that do not report it. The track agent knows what the kernel says.
    workaround: Nothing needs doing if \`ip link show dev eth0\` says NO-CARRIER when the cable is unplugged. Otherwise track a vrrp_script that pings a neighbour, and translate again.
interface_up_down_delays
    approximate: A change of a link had no effect before this time. The track agent reports a change at once.
    workaround: When a link comes up again, preempt_delay of the instance makes the node wait: set it and translate again. Against links that go down for a moment, track a vrrp_script with \`fall\` that reads /sys/class/net/eth0/carrier.
vrrp_sync_group: track_interface
vrrp_instance: track_interface
    equivalent: The state of this interface decided, or influenced, on which node the addresses are. A cloned agent sets a node attribute from the link's state, and a location rule with the same weight uses it.
    also: approximate manual not-needed
vrrp_sync_group: track_script
vrrp_instance: track_script
    equivalent: The result of this vrrp_script decided, or influenced, on which node the addresses are. A node attribute has the result, and a location rule with the same weight uses it.
    also: exact approximate manual not-needed
vrrp_sync_group: track_file
vrrp_instance: track_file
track_file vrrp_track_file
    equivalent: Keepalived monitored an integer in a file and added value × weight to the priority, or went to FAULT. A cloned agent reads the file and sets a node attribute, whose value a location rule uses as the score.
    also: approximate
track_file vrrp_track_file
    also: exact not-needed
vrrp_sync_group: track_process
vrrp_instance: track_process
vrrp_track_process
    equivalent: Keepalived monitored processes through kernel events, and lowered the priority or went to FAULT when they ended. A cloned agent counts them and sets a node attribute, and a location rule with the same weight uses it.
    also: approximate not-needed
vrrp_sync_group: track_bfd
vrrp_instance: track_bfd
bfd_instance
    approximate: Keepalived had a BFD session with a neighbour, and lowered the priority or went to FAULT within fractions of a second when it broke. Pacemaker has no BFD: a clone pings the neighbour, which takes seconds, and a location rule with the same weight uses the result.
    workaround: Nothing needs doing unless that is too slow, or a ping is not enough. Then run a BFD daemon such as that of FRR, track a vrrp_script that queries it (\`vtysh -c "show bfd peers"\`), and translate again.
    also: exact not-needed
vrrp_sync_group: track_bfd
vrrp_instance: track_bfd
bfd_instance: neighbor_ip neighbour_ip source_ip weight
    also: exact equivalent not-needed
vrrp_sync_group: global_tracking sync_group_tracking_weight
    equivalent: It let weighted checks of member instances change their priority. The location rules of these checks apply to the group of all members.
vrrp_instance: dont_track_primary
    exact: The link state of the instance’s own interface had no effect. No location rule uses it in the cluster either.
    also: manual not-needed
vrrp_instance: track_src_ip
    approximate: The instance failed when the source address of its adverts disappeared. If Corosync uses that address, the node then leaves the cluster, and its addresses move to another one; otherwise nothing happens.
    workaround: Let Corosync use the address: \`addresses\` of the node in kp2pcm.yaml. Or track a vrrp_script that fails without it, such as \`ping -q -c 1 -w 1 -I 192.0.2.7 192.0.2.7\`, and translate again.
vrrp_script
    equivalent: Keepalived ran a command regularly and used the result. A cloned agent runs the same command on every node and keeps the result in a node attribute.
    also: approximate not-needed
vrrp_script: script
    equivalent: The kp2pcm track agent runs the same command on every node.
    also: exact approximate not-needed
vrrp_script: interval
    equivalent: The track agent runs it at the same interval.
    also: exact approximate not-needed
vrrp_script: timeout
    exact: The track agent ends a command that runs longer and counts it as failed.
    also: approximate not-needed
vrrp_script: weight
    equivalent: A location rule with the same weight uses the result; 0 forbids a node whose command fails.
    also: exact approximate not-needed
vrrp_script: rise
    exact: The track agent requires the same number of consecutive successes.
    also: approximate not-needed
vrrp_script: fall
    exact: The track agent requires the same number of consecutive failures.
    also: approximate not-needed
vrrp_script: user
    exact: The track agent runs the command as the same user.
    also: not-needed
vrrp_script: init_fail
    not-needed: It should have treated the check as failed until its first successes. Keepalived 2.x ignores it: one success is enough, as in the cluster.
`;

interface Entry {
  readonly words: FateInWords;
  /** Fates that rules give, with spaces between them. */
  readonly also: string;
}

const unknownToKeepalived: Entry = {
  words: {
    fate: 'not-needed',
    reason: 'Keepalived does not know this word and ignores it, so nothing is lost.',
  },
  also: '',
};

const known = new Map<string, Entry>();
for (const [, heads = '', fate, reason, wayOut, also = ''] of table.matchAll(
  /((?:^\w.*\n)+)(?: +(?!also)([\w-]+): (.+)\n)?(?: +workaround: (.+)\n)?(?: +also: (.+))?/gm,
)) {
  const own = fate && ({ fate, reason, ...(wayOut !== undefined && { wayOut }) } as FateInWords);
  for (const [, block = '', keywords = ''] of heads.matchAll(/^(?:(\S+): )?(.+)$/gm))
    for (const keyword of keywords.split(' ')) {
      const path = block + (block && '/') + keyword;
      known.set(path, { words: own || defaultFateOf(path.split('/')), also });
    }
}

/** The paths of all keywords with their own default fate. */
export const defaultFatePaths: readonly string[] = [...known.keys()];

/**
 * `path` has the keywords from the root: `['vrrp_instance', 'garp_master_delay']`. Anything without its own entry, such as
 * an address in its block or a checker of a real server, takes the default fate of the block around it.
 */
export function defaultFateOf(path: readonly string[]): FateInWords {
  return entryOf(path).words;
}

/**
 * All fates that a line with this keyword can have, for `explain` and the documents. Besides, Keepalived may ignore any
 * line, and one that cannot be written into the file of its checkers is manual.
 */
export function possibleFates(path: readonly string[]): readonly FateKind[] {
  const { words, also } = entryOf(path);
  return fateKinds.filter((kind) => kind === words.fate || also.split(' ').includes(kind));
}

function entryOf(path: readonly string[]): Entry {
  for (let length = path.length; length > 0; length--) {
    const found = known.get(path.slice(0, length).join('/'));
    if (found) return found;
  }
  return unknownToKeepalived;
}

/** The workaround that the default fate of a keyword has, for rules that say the same. */
export function wayOutOf(...path: readonly string[]): string {
  return defaultFateOf(path).wayOut ?? '';
}

/** Whether a keyword is a setting of Keepalived's checkers outside a virtual_server: all of them have one default fate. */
export function isCheckerSetting(path: readonly string[]): boolean {
  return defaultFateOf(path) === defaultFateOf(['global_defs', 'lvs_timeouts']);
}

/**
 * The fates with names of the plan instead of the examples of their default fates, so that their commands can be run: the
 * table does not know the plan.
 */
export function withPlanNames(
  fates: readonly Fate[],
  { instances, resources }: Pick<PlanBody, 'instances' | 'resources'>,
): Fate[] {
  const addresses = instances.flatMap((instance) => instance.addresses);
  const ipv4 = addresses.find(({ family }) => family === 'ipv4');
  const address = ipv4 ?? addresses[0];
  const link = resources
    .filter((resource) => resource.kind === 'primitive')
    .find(({ origin }) => origin.rule === 'track-interface');
  const names: Readonly<Record<string, string | undefined>> = {
    'vip-192.0.2.10': address?.resource,
    '192.0.2.10': ipv4?.address,
    eth0: link?.attributes['interface'] ?? Object.values(address?.interfaces ?? {})[0],
    VI_1: instances[0]?.group,
  };
  const examples = Object.keys(names).join('|').replaceAll('.', '\\.');
  const example = new RegExp(`(?<![\\w.-])(?:${examples})(?![\\w-]|\\.\\d)`, 'g');
  const named = (text: string) => text.replace(example, (found) => names[found] ?? found);
  return fates.map((fate) => {
    if (fate.rule !== 'disposition') return fate;
    const { reason, wayOut } = fate;
    return { ...fate, reason: named(reason), ...(wayOut !== undefined && { wayOut: named(wayOut) }) } as Fate;
  });
}
