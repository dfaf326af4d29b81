import { globalDefsKeywords } from './global-defs.ts';
import { keywords } from './spec.ts';
import { sslKeywords, virtualServerKeywords } from './virtual-server.ts';
import {
  bfdInstanceKeywords,
  trackFileKeywords,
  vrrpInstanceKeywords,
  vrrpScriptKeywords,
  vrrpSyncGroupKeywords,
  vrrpTrackProcessKeywords,
} from './vrrp-instance.ts';

const garpGroupKeywords = keywords`
garp_interval <DECIMAL> | timer seconds | 1.2.21 | Gap between gratuitous ARPs.
  | default: 0 | limits: 0..2147.483647
gna_interval <DECIMAL> | timer seconds | 1.2.21 | Gap between unsolicited NAs.
  | default: 0 | limits: 0..2147.483647
interface <IFNAME> | string | 1.2.21 | One interface with its own limit.
interfaces | words | 1.2.21 | Interfaces sharing one limit.
`;

const trackGroupKeywords = keywords`
group | words | 2.0.3 | Members of the set; at least one.
  | repeat: first-wins | notes: one only; every word is an instance name
`;

/** Everything that may be outside a block. */
export const rootTable = keywords`
linkbeat_use_polling | flag | <=1.2.1 | Poll link state (MII/ETHTOOL/IOCTL) on every VRRP interface instead of
  relying on netlink events.
  | deprecated | notes: linkbeat_interfaces replaces it
net_namespace <NAME> | string | 1.2.24 | Run Keepalived inside this network namespace (also switches to
  the pid directory).
  | minArgs: 0 | default: main namespace | repeat: first-wins | notes: cannot change on reload
net_namespace_ipvs [NAME] | string | 2.1.0 | Namespace in which IPVS is programmed.
  | default: same as net_namespace | repeat: first-wins | notes: empty = host namespace
namespace_with_ipsets | flag | 1.3.0 | Allow ipsets to be used together with a network namespace.
  | notes: needed only for old kernels
use_pid_dir | flag | 1.2.24 | Put pid files in the keepalived run directory; implied by instance and
  net_namespace.
instance <NAME> | string | 1.2.24 | Name of Keepalived where several run on a host; part of pid file and log
  names. It is not the @config-id.
  | minArgs: 0 | default: none | repeat: first-wins | notes: ignored on reload
child_wait_time <UINT> | uint seconds | 2.0.0 | How long the parent waits for its children to stop at
  shutdown.
  | default: 5 | limits: 0..4294967295
global_defs | block | <=1.2.1 | Settings for Keepalived and defaults for its instances.
  | children: ${globalDefsKeywords}
vrrp_sync_group <NAME> | block | <=1.2.1 | Instances that change state together.
  | minArgs: 0 | notes: exactly one name, duplicates skipped | children: ${vrrpSyncGroupKeywords}
track_group <NAME> | block | 2.0.3 | Named set of VRRP instances that static entries may refer to.
  | minArgs: 0 | notes: name mandatory, duplicates skipped | children: ${trackGroupKeywords}
static_ipaddress | entries of address | <=1.2.1 | Addresses kept while Keepalived runs, whatever the VRRP
  state; removed at stop.
  | notes: knows track_group, not use_vmac
static_routes | entries of route | <=1.2.1 | Routes kept while Keepalived runs.
static_rules | entries of rule | 1.2.20 | Policy rules kept while Keepalived runs.
garp_group | block | 1.2.21 | Rate limits for gratuitous ARP/NA on one or more interfaces.
  | notes: takes no name | children: ${garpGroupKeywords}
linkbeat_interfaces | entries of linkbeat | 2.0.13 | Interfaces whose link state is polled.
interface_up_down_delays | entries of interface-delay | 2.2.3 | How long a link must be down or up before
  Keepalived reacts.
vrrp_instance <NAME> | block | <=1.2.1 | One virtual router: addresses that one of several nodes has.
  | minArgs: 0 | notes: exactly one word (quote spaces); duplicate name: whole block skipped
  | children: ${vrrpInstanceKeywords}
vrrp_script <NAME> | block | <=1.2.1 | A command that runs regularly; instances and groups can track
  its result.
  | notes: of two with the same name the first is used; Keepalived warns about unused ones
  | children: ${vrrpScriptKeywords}
vrrp_track_process <NAME> | block | 2.0.11 | Processes by name, monitored through kernel events; instances
  and groups can track them.
  | notes: needs kernel process events | children: ${vrrpTrackProcessKeywords}
track_file <NAME> | block | 2.1.0 | An integer in a file, monitored for changes; instances and groups can
  track it.
  | notes: 2.0 spells it vrrp_track_file | children: ${trackFileKeywords}
vrrp_track_file <NAME> | block | 2.0.0 | Old spelling of track_file.
  | deprecated | aliasOf: track_file | notes: renamed after 2.0.20 | children: ${trackFileKeywords.map((row) => ({ ...row, since: '2.0.0' }))}
SSL | block | <=1.2.1 | Client certificate of SSL_GET checks.
  | repeat: last-wins | notes: a repeat replaces the first | children: ${sslKeywords}
virtual_server_group <NAME> | entries of virtual-server-group | <=1.2.1 | Addresses and fwmarks that share
  real servers.
virtual_server <ADDR> [PORT] / fwmark <UINT> / group <NAME> | block | <=1.2.1 | A service that IPVS, the
  kernel load balancer, distributes over real servers.
  | type: tokens | notes: no real_server: ignored | children: ${virtualServerKeywords}
bfd_instance <NAME> | block | 2.0.0 | A BFD session with a neighbour; instances, groups and real servers
  can track it.
  | range: name < 32 chars | children: ${bfdInstanceKeywords}
`;
