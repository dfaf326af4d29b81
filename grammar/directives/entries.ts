import { cut, type EntryKind, factsOf, rowsOf } from './spec.ts';

/** A word with a meaning in an entry. */
export interface EntryToken {
  /** Its spellings. */
  readonly words: readonly string[];
  /** With its argument, as a manual would write it: `brd|broadcast <ADDR> | + | -`. */
  readonly shape: string;
  readonly default?: string;
  readonly since?: string;
  readonly meaning: string;
}

/** What one line of an entry block may hold. */
export interface EntryShape {
  /** The whole entry, as a manual would write it. */
  readonly form: string;
  readonly tokens: readonly EntryToken[];
  /** What Keepalived does with any other word. */
  readonly unknownWord: string;
  readonly notes?: string;
}

/** Reads rows such as `dev|oif <IFNAME>: the interface | since: 2.0.0`, one for each word. */
function tokens([text = '']: TemplateStringsArray): readonly EntryToken[] {
  return rowsOf(text).map((row) => {
    const [shape, rest = ''] = cut(row, ': ');
    const [meaning = '', ...facts] = rest.split(' | ');
    return { words: cut(shape, ' ')[0].split('|'), shape, meaning, ...factsOf(facts) };
  });
}

/** By their numbers, from 1 on. */
export const routeTypes =
  'unicast local broadcast anycast multicast blackhole unreachable prohibit throw nat xresolve'.split(' ');

/** What an entry of each kind may hold. */
export const entryShapes: Readonly<Record<EntryKind, EntryShape>> = {
  address: {
    form: '<ADDR>[/<PREFIX>] [OPTION]...',
    tokens: tokens`
dev <IFNAME>: interface; Keepalived exits if it does not exist, unless dynamic_interfaces is set
  | default: instance interface (VMAC if used); static: default_interface
scope <NAME or 0..255>: address scope, by name or number; for IPv6 it is reported and ignored
  | default: global
brd|broadcast <ADDR> | + | -: + sets all host bits, - clears them (prefix up to 30); IPv6: the entry is
  dropped
  | default: none
label <STRING up to 15>: IPv4 label; longer: the entry is dropped; IPv6: the label is ignored | default: none
peer <ADDR>: other end of a point-to-point link, without prefix; the own prefix becomes 32 or 128
  | since: 2.0.0
home: home address of mobile IPv6 (IFA_F_HOMEADDRESS)
-nodad: do duplicate address detection, which Keepalived skips by default
mngtmpaddr: the kernel makes temporary addresses of it (IFA_F_MANAGETEMPADDR)
noprefixroute: no route to the subnet is made | since: 1.3.6
autojoin: join the multicast group of the address
no_track: do not track the interface of this address | since: 2.0.3
preferred_lft <UINT> | forever: how long the address is preferred as source
  | default: IPv6: 0 (deprecated address) when prefix is 128, else forever; IPv4: kernel default
track_group <NAME>: static_ipaddress only; needs dev or default_interface
use_vmac: put this address on a VMAC interface; not in static_ipaddress | since: 2.2.0
`,
    unknownWord: 'is ignored',
    notes:
      'without a prefix length it is 32 or 128; a netmask is rejected and gives the same; a word as prefix length gives 0',
  },
  route: {
    form: '[to|TYPE] <DST> [OPTION]...',
    tokens: [
      ...tokens`
to <DST>: destination: ADDR[/PREFIX], or default, any, all; may be left out
`,
      ...routeTypes.map((type) => ({
        words: [type],
        shape: `${type} <DST>`,
        meaning: 'type of the route, and its destination',
      })),
      ...tokens`
inet: family; the word after it is lost (measured with 2.2.7)
inet6: family; the word after it is lost (measured with 2.2.7)
src <ADDR>: preferred source, without prefix
via|gw [inet|inet6] <ADDR>: gateway; gw is an old spelling
from <ADDR/PREFIX>: source selector, IPv6 only
tos|dsfield <NAME|NUM>: type of service
table <NAME|NUM>: routing table
protocol <NAME|NUM>: who made the route; always keepalived (18) when tracked
scope <NAME|NUM>: scope of the route
metric|priority|preference <UINT>: metric; the lowest wins
dev|oif <IFNAME>: interface
onlink: the gateway is on the link, whatever its address
encap ip|ip6|mpls|ila ...: tunnel encapsulation
vrf <NAME>: use the table of a VRF
expires <SECONDS>: lifetime, IPv6 only
pref low|medium|high|<NUM>: router preference, IPv6 only
realms [FROM/]TO: realms, IPv4 only
mtu [lock] <UINT>: largest packet
hoplimit <0..255>: hop limit of packets
advmss [lock] <UINT>: advertised segment size
rtt [lock] <TIME>: first estimate of the round trip time
rttvar [lock] <TIME>: first estimate of its variance
reordering [lock] <UINT>: how much reordering is not treated as loss
window <UINT>: largest window
cwnd [lock] <UINT>: largest congestion window
ssthresh [lock] <UINT>: first slow start threshold
rto_min [lock] <TIME>: smallest retransmission timeout
initcwnd <UINT>: first congestion window
initrwnd <UINT>: first receive window
features ecn: features of the destination
quickack 0|1: acknowledge at once
congctl [lock] <NAME>: congestion control
ttl-propagate enabled|disabled: copy the TTL into MPLS
fastopen_no_cookie 0|1: TCP fast open without a cookie
add: insert as \`ip route add\` does | since: 2.2.3
prepend: insert before the others, the default | since: 2.2.3
append: insert after the others | since: 2.2.3
or <ADDR>: old spelling of a second nexthop
nexthop [via [inet|inet6] ADDR] [dev IF] [weight 1..256] [onlink] [encap ...] [realms ...]: one of several
  gateways; may be repeated, must come last
no_track: do not track the interface and the route | since: 2.0.3
track_group <NAME>: static_routes only; needs dev
`,
    ],
    unknownWord: 'is the destination',
    notes: 'a destination that does not parse drops the route; default6 is an old spelling of inet6 default',
  },
  rule: {
    form: '[SELECTOR]... ACTION',
    tokens: tokens`
inet: family; the word after it is lost (measured with 2.2.7)
inet6: family; the word after it is lost (measured with 2.2.7)
from <ADDR/PREFIX>|all|default|any: source
to <ADDR/PREFIX>|all: destination
table|lookup <NAME|NUM>: action: look the route up in this table, not 0
not: invert the selectors
preference|order|priority <UINT>: place among the rules; without it counts down from 16384, with an error
tos|dsfield <NAME|NUM>: type of service
fwmark <NUM>[/<MASK>]: firewall mark; 0x is allowed
realms [FROM/]TO: realms; IPv4 and table only
suppress_prefixlength|sup_pl <UINT>: ignore routes with a shorter prefix
suppress_ifgroup|sup_group <GROUP>: ignore routes to this interface group
dev|iif <IFNAME>: interface of incoming packets
oif <IFNAME>: interface of outgoing packets
tunnel-id <UINT>: number of the tunnel
uidrange <LOW>-<HIGH>: user numbers
l3mdev: action: the table of the VRF
protocol <0..255>: who made the rule; always keepalived when tracked
ipproto <NAME|NUM>: transport protocol
sport <LOW>-<HIGH>: source ports; a single port is rejected and the selector dropped
dport <LOW>-<HIGH>: destination ports; a single port is rejected and the selector dropped
no_track: do not track the interface and the rule
track_group <NAME>: static_rules only; needs dev
goto <UINT>: action: continue at this preference, which must be larger than that of the rule
type nop|blackhole|unreachable|prohibit: action by name
nop: action: nothing
blackhole: action: drop without an answer
unreachable: action: drop and answer unreachable
prohibit: action: drop and answer prohibited
`,
    unknownWord: 'drops the entry',
  },
  track: {
    form: '<NAME> [weight <INT> [reverse|noreverse]]',
    tokens: tokens`
weight <INT>: weight of this object here, instead of its own; without a value the entry is dropped
reverse: treats success as failure and failure as success; only after weight | since: 2.0.18
noreverse: cancels a reverse of the definition; only after weight, not for interfaces | since: 2.0.18
`,
    unknownWord: 'drops the entry',
  },
  'unicast-peer': {
    form: '<ADDR> [min_ttl 0..255] [max_ttl 0..255]',
    tokens: tokens`
min_ttl 0..255: smallest TTL accepted from the peer; also turns on check_unicast_src | since: 2.1.0
max_ttl 0..255: largest TTL accepted from the peer; also turns on check_unicast_src | since: 2.1.0
`,
    unknownWord: 'is ignored',
  },
  'virtual-server-group': {
    form: '<ADDR>[-<END>|/<MASKLEN>] [PORT] | fwmark <UINT> [inet|inet6]',
    tokens: tokens`
fwmark <UINT>: packets with this firewall mark; replaces the address
inet: the mark is for IPv4
inet6: the mark is for IPv6
`,
    unknownWord: 'is the port',
    notes: 'END is the last octet of an IPv4 address or the last group of an IPv6 address',
  },
  linkbeat: {
    form: '<IFNAME> [MII|ETHTOOL|IOCTL]',
    tokens: tokens`
MII: ask the MII registers
ETHTOOL: ask through ethtool
IOCTL: ask for the interface flags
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

/** What a shape says of a word, under any of its spellings; undefined when the word is no token of it. */
export function findToken(shape: EntryShape, word: string): EntryToken | undefined {
  return shape.tokens.find(({ words }) => words.includes(word));
}

const scriptWeights = { min: -253, max: 253, taken: 254 };
const fileWeights = { min: -254, max: 254, taken: 254 };

/**
 * The weights of a track entry. Keepalived accepts numbers up to `taken`, on either side of 0, and uses the nearest valid
 * weight. Out of range the entry stays, with the weight of the definition (measured with 2.2.7 and 2.4.3).
 */
export const trackWeights = {
  track_interface: scriptWeights,
  track_script: scriptWeights,
  track_file: fileWeights,
  track_process: fileWeights,
  track_bfd: { min: -253, max: 253, taken: 253 },
};

export type TrackKeyword = keyof typeof trackWeights;

/** Whether a keyword heads a list of tracked objects. */
export function isTrackKeyword(keyword: string): keyword is TrackKeyword {
  return Object.hasOwn(trackWeights, keyword);
}
