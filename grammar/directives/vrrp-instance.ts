import { parseKeywordTable } from './spec.ts';

export const vrrpSyncGroupKeywords = parseKeywordTable`
group | words | <=1.2.1 | Instances that change state together. Keepalived logs unknown names and ignores
    them. | repeat: first-wins
  | notes: a second group block is skipped, and its } closes the sync group; several names may share a line;
    the instances may be defined later in the file
track_interface | entries of track | 2.0.0 | Interfaces tracked for all members.
track_script | entries of track | 2.0.0 | Scripts tracked for all members.
  | notes: the script must be defined earlier in the file
track_file | entries of track | 2.0.0 | Files tracked for all members.
  | notes: the file must be defined earlier in the file
track_process | entries of track | 2.0.11 | Processes tracked for all members.
  | notes: the process must be defined earlier in the file
track_bfd | entries of track | 2.0.0 | BFD sessions tracked for all members.
  | notes: the bfd_instance must be defined earlier in the file
notify_backup | script | <=1.2.1 | Command run when the group enters BACKUP.
notify_master | script | <=1.2.1 | Command run when the group enters MASTER.
notify_fault | script | <=1.2.1 | Command run when the group enters FAULT.
notify_stop | script | 2.0.0 | Command run when Keepalived stops.
notify | script | <=1.2.1 | Command run on every state change of the group, with four arguments: GROUP, name,
  STATE, 0.
smtp_alert | bool | <=1.2.1 | Send mail when the group changes state. | default: from global_defs
global_tracking | flag | 1.2.3 | Old spelling of sync_group_tracking_weight.
  | deprecated | aliasOf: sync_group_tracking_weight
sync_group_tracking_weight | flag | 2.0.0 | Let the weights of tracked objects change the priorities of the
    group's members.
notify_priority_changes | bool | 2.2.0 | Default of notify_priority_changes for the members. | default: from global_defs
`;

export const vrrpScriptKeywords = parseKeywordTable`
script <SCRIPT> | script | <=1.2.1 | The command. Exit code 0 means success. | minArgs: 0
  | default: none; the block is removed
  | range: only the first word or quoted string is used; it is split like a shell command, but no shell runs
    it | repeat: last-wins
  | notes: quote it when it has arguments; "</path" tests that a file opens; without a command the whole
    vrrp_script is removed
interval <UINT>; DECIMAL since 2.3.2 | timer seconds | <=1.2.1 | Time between two starts of the command.
  | default: 1 | limits: 0..4294
  | range: 0 becomes 1; 2.2.x logs an error for a decimal and uses its integer part, so 0.5 becomes 1
timeout <UINT>; DECIMAL since 2.3.2 | timer seconds | 1.2.6 | Run time after which the script is considered
    failed. | default: same as interval | limits: 0..4294 | range: 0 becomes 1
weight <INT> [reverse] | int | <=1.2.1 | With 0, a failure means FAULT. A negative weight counts while the
    script fails, a positive one while it succeeds. | default: 0 | limits: -253..253
  | notes: the weight is added to the priority; Keepalived logs a value out of range but still uses it
rise <UINT> | uint | <=1.2.1 | Consecutive successes after which the script counts as up. | default: 1
  | limits: 1..2147483647
fall <UINT> | uint | <=1.2.1 | Consecutive failures after which the script counts as failed. | default: 1
  | limits: 1..2147483647
user <USER> [GROUP] | user | 1.3.0 | User and group that run the command. | default: script_user
  | notes: if the user does not exist, Keepalived removes the script
init_fail | flag | 1.3.2 | Treat the script as failed until its first results.
  | notes: no effect in 2.x: the later track_script entry resets it, and one success is enough
`;

export const vrrpTrackProcessKeywords = parseKeywordTable`
process <PATH or NAME> [ARG]... | string | 2.0.11 | Name or path of the process to track.
  | default: none; the block is removed | repeat: first-wins
  | notes: arguments turn on full_command, and must match exactly
param_match [initial / partial] | enum | 2.0.16 | How arguments are compared.
  | default: none (exact when given alone)
weight <INT> [reverse] | int | 2.0.11 | As in vrrp_script: with 0, a failure means FAULT. Any other weight
    changes the priority. | minArgs: 0 | default: 0 | limits: -254..254 | repeat: first-wins
  | notes: the first weight other than 0 is used
quorum <UINT> | uint | 2.0.11 | Minimum number of matching processes.
  | default: 1 | limits: 1..65535 | range: at most quorum_max
quorum_max <UINT> | uint | 2.0.16 | Maximum number of matching processes. | default: unlimited
  | limits: 0..65535 | notes: 0 means that the process must not be running
delay <DECIMAL> | timer seconds | 2.0.11 | Sets terminate_delay and fork_delay.
  | default: 0 | limits: 0.000001..3600
terminate_delay <DECIMAL> | timer seconds | 2.0.16 | Time to wait before reacting to the exit of a process.
  | default: 0 | limits: 0.000001..3600
fork_delay <DECIMAL> | timer seconds | 2.0.16 | Time to wait before reacting to the start of a process.
  | default: 0 | limits: 0.000001..3600
full_command | flag | 2.0.11 | Match the full command line instead of the process name.
  | notes: otherwise the first 15 characters of the process name are compared
`;

export const trackFileKeywords = parseKeywordTable`
file <PATH> | path | 2.1.0 | File to monitor. Its content starts with an integer. | minArgs: 0
  | default: none; the block is removed | repeat: first-wins
  | notes: the directory must exist, and must not be read-only or on a file system such as NFS, FUSE, SMB or
    cgroup
weight <INT> [reverse] | int | 2.1.0 | Multiplier of the file's value. The product is added to the priority.
  | minArgs: 0 | default: 1 | limits: -254..254 | repeat: first-wins
  | notes: the first weight other than 1 is used; with weight 0, any value other than 0 means FAULT
init_file [INT] [overwrite] | tokens | 2.1.0 | Create (or overwrite) the file with a value at start.
  | default: not created
`;

export const bfdInstanceKeywords = parseKeywordTable`
source_ip <ADDR> | addr | 2.0.0 | Local address of the session. | default: unset
neighbor_ip <ADDR> | addr | 2.0.0 | Address of the neighbour. | default: none; required
neighbour_ip <ADDR> | addr | 2.0.0 | Another spelling of neighbor_ip: the peer address. | aliasOf: neighbor_ip
min_rx <DECIMAL> | milliseconds | 2.0.0 | Minimum receive interval.
  | default: 10 | limits: 1..4294967 | range: up to 3 decimals
min_tx <DECIMAL> | milliseconds | 2.0.0 | Minimum transmit interval. | default: 10 | limits: 1..4294967
idle_tx <DECIMAL> | milliseconds | 2.0.0 | Transmit interval while the session is down. | default: 1000
  | limits: 1000..4294967
multiplier <UINT> | uint | 2.0.0 | Missed packets after which the session is down.
  | default: 5 | limits: 1..255
passive | flag | 2.0.0 | Wait until the neighbour opens the session.
ttl <UINT> | uint | 2.0.0 | TTL of the packets. | default: 255 (IPv4) / 64 (IPv6) | limits: 1..255
hoplimit <UINT> | uint | 2.0.0 | Another spelling of ttl, as IPv6 calls it. | limits: 1..255 | aliasOf: ttl
max_hops <INT> | int | 2.0.0 | Hops accepted from the peer. | default: 0 | limits: -1..255
multihop | bool | 2.2.8 | Use the multihop port 4784.
weight <INT> [reverse] | int | 2.0.0 | Default weight for track_bfd. | default: 0 | limits: -253..253
vrrp | flag | 2.0.0 | Send events to VRRP only (unless checker is given too). | default: both processes
checker | flag | 2.0.0 | Send events to checkers only (unless vrrp is given too). | default: both processes
`;

/** The instance keywords that decide which node becomes master, and when. */
const electionKeywords = parseKeywordTable`
state MASTER / BACKUP | enum | <=1.2.1 | Initial state. The priorities decide the election. MASTER only
    disables nopreempt and preempt_delay. | default: BACKUP (MASTER if priority 255)
  | range: upper case only; for any other word, Keepalived logs an error and uses BACKUP
  | notes: Keepalived logs and ignores a state BACKUP that follows a state MASTER
virtual_router_id <UINT> | uint | <=1.2.1 | Virtual router ID (VRID). It must be unique per interface and
    address family, separately for multicast and unicast. | default: none; required | limits: 1..255
  | notes: Keepalived exits if it is missing or invalid
priority <UINT> | uint | <=1.2.1 | Base priority. The highest priority wins the election. 255 marks the
    address owner. | default: 100; 255 if state MASTER was given | limits: 1..255
  | notes: an invalid value sets the priority to 100, even after a valid line
advert_int <DECIMAL> | timer seconds | <=1.2.1 | Time between adverts of the master. | default: 1
  | limits: 0.01..255 | range: version 2: whole seconds (rounded); version 3: 0.01..40.95 in steps of 0.01
  | notes: an invalid value gives the default
down_timer_adverts <UINT> | uint | 2.2.3 | Number of missed adverts before a backup takes over.
  | default: from global_defs (3) | limits: 1..100 | notes: reset to 3 in strict mode
preempt | flag | <=1.2.1 | A node with a higher priority takes over from a running master (preemption). This
    is the default. | default: on | notes: undoes nopreempt; takes no value
nopreempt | flag | <=1.2.1 | Do not take over from a running master with a lower priority, so there is no
    failback.
  | notes: words after it are ignored (nopreempt off still means nopreempt); state MASTER and priority 255
    disable it
preempt_delay <DECIMAL> | timer seconds | <=1.2.1 | Time to wait before taking over from a running master with
    a lower priority. | default: 0 | limits: 0..1000
  | notes: state MASTER, nopreempt and strict mode disable it
timer_expired_backup [UINT] | uint | 2.2.8 | Become BACKUP if this node's timer expired so late that another
    node may have taken over. | default: off; 254 when given alone | limits: 1..254 | notes: needs nopreempt
thread_timer_expired [UINT] | uint | 2.3.2 | Old spelling of timer_expired_backup.
  | deprecated | aliasOf: timer_expired_backup
lower_prio_no_advert | bool | 1.2.20 | Do not answer a lower-priority advert.
  | default: from global_defs; true in strict mode
higher_prio_send_advert | bool | 1.3.5 | Send one more advert after receiving an advert with a higher
    priority. | default: from global_defs; false in strict mode
owner_ignore_adverts | bool | 2.3.3 | An address owner ignores the adverts of other nodes. | default: from global_defs
  | range: only with priority 255
strict_mode | bool | 1.2.20 | Enforce the VRRP standard. One effect is that only the address owner accepts
    packets for the VIPs. | default: vrrp_strict
debug <UINT> | uint | <=1.2.1 | Debug level of the instance.
  | default: 0 | limits: 0..4 | notes: no effect in normal builds
dont_track_primary | flag | <=1.2.1 | Do not go to FAULT when the link of the instance's interface is down.
linkbeat_use_polling | flag | 2.0.0 | Poll link state of this interface.
  | deprecated | notes: linkbeat_interfaces replaces it
track_interface | entries of track | <=1.2.1 | Further interfaces to track.
  | notes: Keepalived logs and ignores the instance's own interface here
track_script | entries of track | <=1.2.1 | vrrp_scripts to track.
  | notes: the script must be defined earlier in the file
track_file | entries of track | 2.0.0 | track_files to track.
  | notes: the file must be defined earlier in the file
track_process | entries of track | 2.0.11 | vrrp_track_processes to track.
  | notes: the process must be defined earlier in the file
track_bfd | entries of track | 2.0.0 | bfd_instances to track.
  | notes: the bfd_instance must be defined earlier in the file
`;

const authenticationKeywords = parseKeywordTable`
auth_type PASS / AH | enum | <=1.2.1 | Kind of authentication. | default: none | range: upper case only
  | notes: AH works only with IPv4, and makes the instance start as BACKUP
auth_pass <STRING> | string | <=1.2.1 | Shared password. | default: none
  | range: at most 8 bytes; Keepalived logs and truncates a longer password; an empty one disables
    authentication
`;

const authHmacKeywords = parseKeywordTable`
key <ID 1..255> <STRING / hex:HEX / file:PATH> | tokens | 2.4.0 | A key and its number.
  | range: 32..64 bytes | repeat: adds-up
active_key <ID> | uint | 2.4.0 | Key used for sending. | limits: 1..255 | notes: the key must be defined
time_window <UINT> | uint seconds | 2.4.0 | How old an advert may be.
  | default: 3 x advert_int, 5..300 | limits: 1..300
anti_replay time / monotonic | enum | 2.4.0 | Replay protection method. | default: time
mode enforce / permissive / receive-only | enum | 2.4.0 | How strictly the extension is required.
  | default: enforce | notes: strict mode requires enforce
`;

/** The instance keywords that control how adverts are sent: interface, addresses, virtual MAC, authentication. */
const transportKeywords = parseKeywordTable`
interface <IFNAME> | string | <=1.2.1 | Interface on which adverts are sent. By default, it also holds the
    VIPs and is tracked. | default: none; required, except for unicast with unicast_src_ip
  | range: at most 15 characters; not the loopback interface
  | notes: always required up to 2.0 and from 2.2.5 to 2.2.7
vrf <IFNAME> | string | 2.2.5 | VRF device to send adverts in. | default: none
  | notes: only for a unicast instance without an interface
use_vmac [[name] IFNAME] [MAC] [netlink_notify_msg] [group GROUP] | tokens | 1.2.3 | Use a macvlan with the
    VRRP virtual MAC. | default: off; the default name is vrrp.VRID
  | range: IFNAME has at most 15 characters; MAC has 5 or 6 octets
  | notes: 2.2.x reads at most two words; netlink_notify_msg, group and name exist since 2.3
use_vmac_addr | flag | 2.2.0 | Use VMACs for addresses on other interfaces or of the other address family.
vmac_xmit_base | flag | 1.2.10 | Send adverts from the base interface.
  | notes: always on if unicast and use_vmac are combined
use_ipvlan [[name] IFNAME] [ADDR] [bridge / private / vepa] [group GROUP] | tokens | 2.0.17 | Use an ipvlan
  interface for the addresses.
  | default: off | repeat: first-wins | notes: IPv4 needs ADDR
version <2 or 3> | enum | 1.2.17 | VRRP version of the instance. | default: vrrp_version; 3 for IPv6
  | limits: 2..3
native_ipv6 | flag | <=1.2.1 | Force family IPv6 and version 3.
  | notes: an error if an earlier line has made the instance IPv4
mcast_src_ip <ADDR> | addr | <=1.2.1 | Source address of adverts. It also sets the address family.
  | default: the primary address of the interface
  | notes: same effect as unicast_src_ip but does not make the instance unicast
mcast_dst_ip <MCAST> | addr | 2.2.5 | Multicast group to which this instance sends its adverts.
  | default: the group from global_defs | range: an IPv6 group must be link-local
unicast_src_ip <ADDR> | addr | 1.2.10 | Source address of adverts for unicast.
  | default: the primary address of the interface | notes: also sets the address family
track_src_ip | flag | 2.0.0 | Go to FAULT when the source address of adverts disappears.
  | notes: needs a configured source address
unicast_peer | entries of unicast-peer | 1.2.8 | Peers that get adverts by unicast; one entry turns multicast
  off.
unicast_fault_no_peer | flag | 2.2.5 | Go to FAULT instead of multicasting when there are no peers.
check_unicast_src | flag | 2.1.0 | Accept unicast adverts only from listed peers.
unicast_ttl <UINT> | uint | 2.1.0 | TTL/hop limit of unicast adverts.
  | default: 255 (IPv4) | limits: 0..255 | notes: needs unicast_peer
old_unicast_checksum [never] | enum | 1.3.7 | Checksum compatibility with 1.3.6 and older.
  | default: auto | notes: not in every build
v3_checksum_as_v2 | bool | 2.2.8 | Leave the pseudo header out of VRRPv3/IPv4 checksums (interoperability).
  | default: from global_defs
skip_check_adv_addr | bool | 1.2.20 | Do not compare VIP lists of later adverts from the same master.
  | default: from global_defs | range: because of a bug in Keepalived, any valid BOOL turns it on, even off
kernel_rx_buf_size <UINT> | uint bytes | 2.0.3 | Receive buffer of the socket for adverts. | minArgs: 0
  | default: as vrrp_rx_bufs_policy specifies | range: exactly one argument
authentication | block | <=1.2.1 | Legacy authentication. | notes: version 2 only
  | children: ${authenticationKeywords}
auth_hmac | block | 2.4.0 | HMAC extension of adverts. | notes: replaces authentication; 2.4+
  | children: ${authHmacKeywords}
`;

/** The keywords of vrrp_instance that configure VIPs, virtual routes, virtual rules and gratuitous ARP. */
const addressKeywords = parseKeywordTable`
virtual_ipaddress | entries of address | <=1.2.1 | Virtual IP addresses (VIPs) that the master holds and lists
    in its adverts. The first one sets the address family.
  | notes: up to 2.3.2 a repeated address is kept twice; later releases drop the second entry
virtual_ipaddress_excluded | entries of address | <=1.2.1 | Virtual IP addresses (VIPs) that the master holds
    but does not list in its adverts. | notes: accepts both address families
no_virtual_ipaddress | flag | 2.2.8 | Do not warn about an instance without VIPs.
virtual_routes | entries of route | <=1.2.1 | Routes that exist while the node is master.
virtual_rules | entries of rule | 1.2.20 | Policy rules that exist while the node is master.
promote_secondaries | flag | 1.3.0 | Set the promote_secondaries sysctl, so that removing the first address of
    a subnet does not remove the others. | notes: ignored with VMAC
accept | flag | 1.2.17 | Let the host itself receive packets for the VIPs. | default: on (off in strict mode)
no_accept | flag | 1.3.0 | Block packets addressed to the VIPs. | notes: needs firewall support
garp_master_delay <UINT> | uint seconds | <=1.2.1 | Delay of the second burst of gratuitous ARPs after
    becoming master. | default: from global_defs (5) | limits: 0..4294
garp_master_repeat <UINT> | uint | 1.2.14 | Number of gratuitous ARPs in each burst after becoming master.
  | default: from global_defs (5) | limits: 1..
garp_master_refresh <UINT> | uint seconds | 1.2.10 | Interval of gratuitous ARPs while the node is master.
  | default: from global_defs (0, which means off)
garp_master_refresh_repeat <UINT> | uint | 1.2.14 | Number of gratuitous ARPs in each refresh.
  | default: from global_defs (1) | limits: 1..
garp_lower_prio_delay <UINT> | uint seconds | 1.2.20 | Delay of the second burst of gratuitous ARPs after
  receiving a lower-priority advert.
  | default: from global_defs | limits: 0..4294
garp_lower_prio_repeat <UINT> | uint | 1.2.20 | Number of gratuitous ARPs after receiving a lower-priority
    advert. | default: from global_defs | limits: 0..2147483647
garp_extra_if [all] <UINT> | tokens | 2.2.3 | Interval of gratuitous ARPs on each VMAC interface.
  | default: from global_defs | limits: 0..86400
vmac_garp_intvl [all] <UINT> | tokens | 2.2.0 | Old spelling of garp_extra_if.
  | deprecated | aliasOf: garp_extra_if
lvs_sync_daemon_interface <IFNAME> | string | <=1.2.1 | Bind the IPVS sync daemon to this instance.
  | default: none | repeat: first-wins | deprecated | notes: the global lvs_sync_daemon replaces it
`;

/** The instance keywords that configure notifications about state changes. */
const stateNotificationKeywords = parseKeywordTable`
notify_backup | script | <=1.2.1 | Command run on entering BACKUP.
notify_master | script | <=1.2.1 | Command run on entering MASTER.
notify_fault | script | <=1.2.1 | Command run on entering FAULT.
notify_stop | script | <=1.2.1 | Command run when Keepalived stops.
notify_deleted [SCRIPT [USER [GROUP]]] | script | 2.1.0 | Report DELETED when a reload removes the instance.
  | default: FAULT is reported instead | repeat: first-wins
notify | script | <=1.2.1 | Command run on every state change, with four arguments: INSTANCE, name, STATE,
  priority.
notify_master_rx_lower_pri | script | 2.0.6 | Command run when a master receives a lower-priority advert.
smtp_alert | bool | <=1.2.1 | Send mail when the instance changes state.
  | default: from global_defs, otherwise false
notify_priority_changes | bool | 2.0.16 | Write priority changes to the FIFOs.
  | default: from the sync group, then from global_defs, otherwise false
`;

export const vrrpInstanceKeywords = parseKeywordTable`
${electionKeywords}
${transportKeywords}
${addressKeywords}
${stateNotificationKeywords}
`;
