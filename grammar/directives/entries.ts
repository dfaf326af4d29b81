import { type EntryKind, parseNameValuePairs, splitAtFirstSeparator, splitTableRows } from './spec.ts';

/** An option word of a list entry, such as `dev` in an entry of virtual_ipaddress. */
export interface EntryOption {
  /** All spellings of an option in a list entry, such as `dev` and `oif` in a route. */
  readonly words: readonly string[];
  /** The syntax of the option and its argument, in the style of a manual page: `dev|oif <IFNAME>`. */
  readonly shape: string;
  readonly default?: string;
  readonly since?: string;
  readonly meaning: string;
}

/** The syntax of one entry in a list block, such as virtual_ipaddress or virtual_routes. */
export interface EntrySyntax {
  /** The syntax of a whole list entry, in the style of a manual page: `<ADDR>[/<PREFIX>] [OPTION]...`. */
  readonly form: string;
  readonly tokens: readonly EntryOption[];
  /** A phrase that says what Keepalived does with an unknown option in a list entry, such as `is ignored`. */
  readonly unknownWord: string;
  readonly notes?: string;
}

/** Parses a table with one row for each option, such as `dev|oif <IFNAME>: the interface | since: 2.0.0`. */
function parseOptionTable([text = '']: TemplateStringsArray): readonly EntryOption[] {
  return splitTableRows(text).map((row) => {
    const [shape, rest = ''] = splitAtFirstSeparator(row, ': ');
    const [meaning = '', ...facts] = rest.split(' | ');
    return {
      words: splitAtFirstSeparator(shape, ' ')[0].split('|'),
      shape,
      meaning,
      ...parseNameValuePairs(facts),
    };
  });
}

/** The names of the route types, in the order of their kernel numbers. The first has the number 1. */
export const routeTypes =
  'unicast local broadcast anycast multicast blackhole unreachable prohibit throw nat xresolve'.split(' ');

/** The syntax of the entries in each kind of list block: addresses, routes, rules, track_* lists and others. */
export const entryShapes: Readonly<Record<EntryKind, EntrySyntax>> = {
  address: {
    form: '<ADDR>[/<PREFIX>] [OPTION]...',
    tokens: parseOptionTable`
dev <IFNAME>: interface of the address; Keepalived exits if it does not exist, unless dynamic_interfaces is
  set
  | default: the interface of the instance, or its VMAC; default_interface for a static address
scope <NAME or 0..255>: address scope, by name or number; Keepalived logs and ignores it for IPv6
  | default: global
brd|broadcast <ADDR> | + | -: broadcast address; + sets all host bits and - clears them (for a prefix length
  up to 30); an IPv6 entry with this option is dropped
  | default: none
label <STRING up to 15>: label of an IPv4 address; an entry with a longer label is dropped; ignored for IPv6
  | default: none
peer <ADDR>: other end of a point-to-point link, without a prefix length; the prefix length of the entry
  becomes 32 or 128
  | since: 2.0.0
home: home address of mobile IPv6 (IFA_F_HOMEADDRESS)
-nodad: perform duplicate address detection, which Keepalived skips by default
mngtmpaddr: the kernel derives temporary addresses from this address (IFA_F_MANAGETEMPADDR)
noprefixroute: the kernel adds no route to the subnet | since: 1.3.6
autojoin: join the multicast group of the address
no_track: do not track the interface of this address | since: 2.0.3
preferred_lft <UINT> | forever: how long the address is preferred as source
  | default: 0 (deprecated address) for an IPv6 /128, forever for other IPv6 addresses, the kernel's default for IPv4
track_group <NAME>: the track_group that depends on this address; only in static_ipaddress; needs dev or
  default_interface
use_vmac: put this address on a VMAC interface; not in static_ipaddress | since: 2.2.0
`,
    unknownWord: 'is ignored',
    notes:
      'the default prefix length is 32 or 128; a netmask is rejected and the default is used; a prefix length that is not a number is read as 0',
  },
  route: {
    form: '[to|TYPE] <DST> [OPTION]...',
    tokens: [
      ...parseOptionTable`
to <DST>: destination: ADDR[/PREFIX], or default, any, all; the word to is optional
`,
      ...routeTypes.map((type) => ({
        words: [type],
        shape: `${type} <DST>`,
        meaning: 'type of the route, and its destination',
      })),
      ...parseOptionTable`
inet: address family; Keepalived skips the next word (measured with 2.2.7)
inet6: address family; Keepalived skips the next word (measured with 2.2.7)
src <ADDR>: preferred source address, without a prefix length
via|gw [inet|inet6] <ADDR>: gateway; gw is an old spelling
from <ADDR/PREFIX>: source selector, IPv6 only
tos|dsfield <NAME|NUM>: type of service
table <NAME|NUM>: routing table
protocol <NAME|NUM>: origin of the route; always keepalived (18) for a tracked route
scope <NAME|NUM>: scope of the route
metric|priority|preference <UINT>: metric; the lowest wins
dev|oif <IFNAME>: interface
onlink: the gateway is on the link, whatever its address
encap ip|ip6|mpls|ila ...: tunnel encapsulation
vrf <NAME>: use the table of a VRF
expires <SECONDS>: lifetime, IPv6 only
pref low|medium|high|<NUM>: router preference, IPv6 only
realms [FROM/]TO: realms, IPv4 only
mtu [lock] <UINT>: maximum packet size
hoplimit <0..255>: hop limit of packets
advmss [lock] <UINT>: advertised segment size
rtt [lock] <TIME>: initial estimate of the round trip time
rttvar [lock] <TIME>: initial estimate of the variance of the round trip time
reordering [lock] <UINT>: how much reordering is not treated as loss
window <UINT>: maximum TCP window
cwnd [lock] <UINT>: maximum congestion window
ssthresh [lock] <UINT>: initial slow start threshold
rto_min [lock] <TIME>: minimum retransmission timeout
initcwnd <UINT>: initial congestion window
initrwnd <UINT>: initial receive window
features ecn: features of the destination
quickack 0|1: send TCP acknowledgements without delay
congctl [lock] <NAME>: congestion control
ttl-propagate enabled|disabled: copy the TTL into MPLS
fastopen_no_cookie 0|1: TCP fast open without a cookie
add: insert as \`ip route add\` does | since: 2.2.3
prepend: insert before other routes to the same destination; this is the default | since: 2.2.3
append: insert after other routes to the same destination | since: 2.2.3
or <ADDR>: old spelling of a second nexthop
nexthop [via [inet|inet6] ADDR] [dev IF] [weight 1..256] [onlink] [encap ...] [realms ...]: one of several
  gateways; may be repeated, must come last
no_track: do not track the interface and the route | since: 2.0.3
track_group <NAME>: the track_group that depends on this route; only in static_routes; needs dev
`,
    ],
    unknownWord: 'is the destination',
    notes:
      'Keepalived drops a route with an invalid destination; default6 is an old spelling of inet6 default',
  },
  rule: {
    form: '[SELECTOR]... ACTION',
    tokens: parseOptionTable`
inet: address family; Keepalived skips the next word (measured with 2.2.7)
inet6: address family; Keepalived skips the next word (measured with 2.2.7)
from <ADDR/PREFIX>|all|default|any: source
to <ADDR/PREFIX>|all: destination
table|lookup <NAME|NUM>: action: look up the route in this table, which must not be 0
not: invert the selectors
preference|order|priority <UINT>: position among the rules; without it, Keepalived logs an error and counts
  down from 16384
tos|dsfield <NAME|NUM>: type of service
fwmark <NUM>[/<MASK>]: firewall mark; 0x is allowed
realms [FROM/]TO: realms; IPv4 and table only
suppress_prefixlength|sup_pl <UINT>: ignore routes with a shorter prefix
suppress_ifgroup|sup_group <GROUP>: ignore routes to this interface group
dev|iif <IFNAME>: interface of incoming packets
oif <IFNAME>: interface of outgoing packets
tunnel-id <UINT>: number of the tunnel
uidrange <LOW>-<HIGH>: range of user IDs
l3mdev: action: look up the route in the table of the VRF
protocol <0..255>: origin of the rule; always keepalived for a tracked rule
ipproto <NAME|NUM>: transport protocol
sport <LOW>-<HIGH>: source ports; a single port is rejected and the selector dropped
dport <LOW>-<HIGH>: destination ports; a single port is rejected and the selector dropped
no_track: do not track the interface and the rule
track_group <NAME>: the track_group that depends on this rule; only in static_rules; needs dev
goto <UINT>: action: continue at this preference, which must be larger than that of the rule
type nop|blackhole|unreachable|prohibit: action by name
nop: action: do nothing
blackhole: action: drop without an answer
unreachable: action: drop and answer unreachable
prohibit: action: drop and answer prohibited
`,
    unknownWord: 'drops the entry',
  },
  track: {
    form: '<NAME> [weight <INT> [reverse|noreverse]]',
    tokens: parseOptionTable`
weight <INT>: overrides the weight in the object's definition; without a value, the entry is dropped
reverse: treats success as failure and failure as success; only after weight | since: 2.0.18
noreverse: cancels a reverse of the definition; only after weight, not for interfaces | since: 2.0.18
`,
    unknownWord: 'drops the entry',
  },
  'unicast-peer': {
    form: '<ADDR> [min_ttl 0..255] [max_ttl 0..255]',
    tokens: parseOptionTable`
min_ttl 0..255: smallest TTL accepted from the peer; also turns on check_unicast_src | since: 2.1.0
max_ttl 0..255: largest TTL accepted from the peer; also turns on check_unicast_src | since: 2.1.0
`,
    unknownWord: 'is ignored',
  },
  'virtual-server-group': {
    form: '<ADDR>[-<END>|/<MASKLEN>] [PORT] | fwmark <UINT> [inet|inet6]',
    tokens: parseOptionTable`
fwmark <UINT>: packets with this firewall mark; replaces the address
inet: the mark is for IPv4
inet6: the mark is for IPv6
`,
    unknownWord: 'is the port',
    notes: 'END is the last octet of an IPv4 address or the last group of an IPv6 address',
  },
  linkbeat: {
    form: '<IFNAME> [MII|ETHTOOL|IOCTL]',
    tokens: parseOptionTable`
MII: read the link state from the MII registers
ETHTOOL: read the link state through ethtool
IOCTL: read the link state from the interface flags
`,
    unknownWord: 'is ignored',
  },
  'interface-delay': {
    form: '<IFNAME> <DOWN_DELAY> [UP_DELAY]',
    tokens: [],
    unknownWord: 'is a delay',
    notes: 'delays are 0..255 seconds, with decimals',
  },
};

/**
 * Looks up an option of a list entry, such as `dev` in a route, by any of its spellings. Returns undefined if unknown.
 */
export function findOptionBySpelling(shape: EntrySyntax, word: string): EntryOption | undefined {
  return shape.tokens.find(({ words }) => words.includes(word));
}

// `taken` is the largest absolute value that Keepalived parses as a weight. For example, `weight 254` in track_script
// is parsed and then reduced to 253, but `weight 255` is ignored.
const scriptWeights = { min: -253, max: 253, taken: 254 };
const fileWeights = { min: -254, max: 254, taken: 254 };

/**
 * The valid range of `weight` in track_script and the other track_* blocks, measured with Keepalived 2.2.7 and 2.4.3.
 */
export const trackWeights = {
  track_interface: scriptWeights,
  track_script: scriptWeights,
  track_file: fileWeights,
  track_process: fileWeights,
  track_bfd: { min: -253, max: 253, taken: 253 },
};

export type TrackKeyword = keyof typeof trackWeights;

/** True if the keyword opens a list of tracked objects, as track_script does. */
export function isTrackKeyword(keyword: string): keyword is TrackKeyword {
  return Object.hasOwn(trackWeights, keyword);
}
