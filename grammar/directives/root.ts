import { globalDefsKeywords } from './global-defs.ts';
import { parseKeywordTable } from './spec.ts';
import { sslKeywords, virtualServerKeywords } from './virtual-server.ts';
import {
  bfdInstanceKeywords,
  trackFileKeywords,
  vrrpInstanceKeywords,
  vrrpScriptKeywords,
  vrrpSyncGroupKeywords,
  vrrpTrackProcessKeywords,
} from './vrrp-instance.ts';

const garpGroupKeywords = parseKeywordTable`
garp_interval <DECIMAL> | timer seconds | 1.2.21 | Time between gratuitous ARPs. | default: 0
  | limits: 0..2147.483647
gna_interval <DECIMAL> | timer seconds | 1.2.21 | Time between unsolicited neighbour advertisements.
  | default: 0 | limits: 0..2147.483647
interface <IFNAME> | string | 1.2.21 | An interface with its own rate limit.
interfaces | words | 1.2.21 | Interfaces that share one rate limit.
`;

const trackGroupKeywords = parseKeywordTable`
group | words | 2.0.3 | The instances in the track_group. At least one is required. | repeat: first-wins
  | notes: only one group block is allowed; every word is an instance name
`;

/** The keywords that are valid at the top level of keepalived.conf. */
export const rootTable = parseKeywordTable`
linkbeat_use_polling | flag | <=1.2.1 | Poll link state (MII/ETHTOOL/IOCTL) on every VRRP interface instead of
  relying on netlink events.
  | deprecated | notes: linkbeat_interfaces replaces it
net_namespace <NAME> | string | 1.2.24 | Run Keepalived inside this network namespace. This also turns on
    use_pid_dir. | minArgs: 0 | default: main namespace | repeat: first-wins | notes: cannot change on reload
net_namespace_ipvs [NAME] | string | 2.1.0 | Network namespace in which Keepalived configures IPVS.
  | default: same as net_namespace | repeat: first-wins | notes: an empty name means the main namespace
namespace_with_ipsets | flag | 1.3.0 | Allow ipsets to be used together with a network namespace.
  | notes: needed only for old kernels
use_pid_dir | flag | 1.2.24 | Put pid files in the keepalived run directory; implied by instance and
  net_namespace.
instance <NAME> | string | 1.2.24 | Tells several Keepalived daemons on one host apart in pid file and log
    names. It is not the @config-id. | minArgs: 0 | default: none | repeat: first-wins
  | notes: ignored on reload
child_wait_time <UINT> | uint seconds | 2.0.0 | How long Keepalived waits for its child processes to stop at
    shutdown. | default: 5 | limits: 0..4294967295
global_defs | block | <=1.2.1 | Settings for Keepalived and defaults for its instances.
  | children: ${globalDefsKeywords}
vrrp_sync_group <NAME> | block | <=1.2.1 | Instances that change state together. | minArgs: 0
  | notes: needs exactly one name; a second block with the same name is skipped
  | children: ${vrrpSyncGroupKeywords}
track_group <NAME> | block | 2.0.3 | Named set of VRRP instances that static entries may refer to.
  | minArgs: 0 | notes: needs a name; a second block with the same name is skipped
  | children: ${trackGroupKeywords}
static_ipaddress | entries of address | <=1.2.1 | Addresses that exist while Keepalived runs, in every VRRP
    state. They are removed when it stops. | notes: entries may have track_group, but not use_vmac
static_routes | entries of route | <=1.2.1 | Routes that exist while Keepalived runs.
static_rules | entries of rule | 1.2.20 | Policy rules that exist while Keepalived runs.
garp_group | block | 1.2.21 | Rate limits for gratuitous ARPs and neighbour advertisements on one or more
    interfaces. | notes: takes no name | children: ${garpGroupKeywords}
linkbeat_interfaces | entries of linkbeat | 2.0.13 | Interfaces whose link state is polled.
interface_up_down_delays | entries of interface-delay | 2.2.3 | How long a link must be down or up before
  Keepalived reacts.
vrrp_instance <NAME> | block | <=1.2.1 | A virtual router: a set of virtual IP addresses (VIPs) that one of
    several nodes holds. | minArgs: 0
  | notes: the name is one word, or in quotes; a second block with the same name is skipped
  | children: ${vrrpInstanceKeywords}
vrrp_script <NAME> | block | <=1.2.1 | A command that runs regularly; instances and groups can track its
    result.
  | notes: if two scripts have the same name, the first is used; Keepalived warns about unused scripts
  | children: ${vrrpScriptKeywords}
vrrp_track_process <NAME> | block | 2.0.11 | Processes by name, monitored through kernel events; instances
  and groups can track them.
  | notes: needs kernel process events | children: ${vrrpTrackProcessKeywords}
track_file <NAME> | block | 2.1.0 | An integer in a file, monitored for changes; instances and groups can
  track it.
  | notes: 2.0 spells it vrrp_track_file | children: ${trackFileKeywords}
vrrp_track_file <NAME> | block | 2.0.0 | Old spelling of track_file.
  | deprecated | aliasOf: track_file | notes: renamed after 2.0.20 | children: ${trackFileKeywords.map((row) => ({ ...row, since: '2.0.0' }))}
SSL | block | <=1.2.1 | Client certificate of SSL_GET checks. | repeat: last-wins
  | notes: a second block replaces the first | children: ${sslKeywords}
virtual_server_group <NAME> | entries of virtual-server-group | <=1.2.1 | Addresses and fwmarks that share
  real servers.
virtual_server <ADDR> [PORT] / fwmark <UINT> / group <NAME> | block | <=1.2.1 | A service that IPVS, the
    kernel load balancer, distributes over real servers. | type: tokens
  | notes: a virtual server without a real_server is ignored | children: ${virtualServerKeywords}
bfd_instance <NAME> | block | 2.0.0 | A BFD session with a neighbour; instances, groups and real servers can
    track it. | range: the name has at most 31 characters | children: ${bfdInstanceKeywords}
`;
