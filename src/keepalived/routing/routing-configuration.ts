import { splitAtFirstSeparator } from '../../../grammar/directives/spec.ts';
import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import { keepalivedFindings } from '../findings.ts';
import type { BoundDirective } from '../words/bound-directive.ts';
import type { EntryWords } from '../words/entry-words.ts';
import type { Family, IpAddress, Network } from '../words/ip-address.ts';

/** The tunnel encapsulation that a route applies to its packets. */
export type Encapsulation =
  | {
      readonly type: 'ip' | 'ip6';
      readonly id?: number | undefined;
      readonly destination?: IpAddress | undefined;
      readonly source?: IpAddress | undefined;
      /** The type of service of the tunnel packets. With `encap ip6`, the option is called `tc`. */
      readonly tos?: NamedNumber | undefined;
      /** The time to live of the tunnel packets. With `encap ip6`, the option is called `hoplimit`. */
      readonly ttl?: number | undefined;
      readonly flags?: number | undefined;
    }
  | { readonly type: 'mpls'; readonly labels: readonly number[] }
  | { readonly type: 'ila'; readonly locator: string | undefined };

/** One of several gateways of a route. */
export type Nexthop = Pick<Route, 'gateway' | 'device' | 'onLink' | 'realms' | 'encapsulation'> & {
  readonly weight?: number | undefined;
};

/** A metric of a route. `locked` is true if the kernel must not adjust the value. */
export interface RouteMetric<T> {
  readonly value: T;
  readonly locked: boolean;
}

type TimeMetricName = 'rtt' | 'rttvar' | 'rtoMin';
type LockableMetricName = 'mtu' | 'advmss' | 'reordering' | 'cwnd' | 'ssthresh' | TimeMetricName;
type NumericMetricName = 'hoplimit' | 'window' | 'initcwnd' | 'initrwnd' | 'quickack' | 'fastopenNoCookie';

/** The metrics of a route, such as its MTU and TCP settings. rtt, rttvar and rtoMin are 200 to 120000 milliseconds. */
export type RouteMetrics = Readonly<
  Partial<
    Record<LockableMetricName, RouteMetric<number>> &
      Record<NumericMetricName, number> & { congctl: RouteMetric<string>; ecn: boolean }
  >
>;

/** An entry of virtual_routes or static_routes. */
export interface Route {
  readonly family: Family;
  /** The route type, such as unicast or blackhole. A type without a name is stored as its number. */
  readonly type: string;
  /**
   * How the route is inserted if other routes to the same destination exist, as in `ip route prepend`, `ip route
   * append` or `ip route add`.
   */
  readonly placement: 'prepend' | 'append' | 'add';
  readonly destination: Network;
  /** The source network to which the route applies, from the option `from`. */
  readonly sourceSelector?: Network | undefined;
  /** The source address for packets that the host itself sends, from the option `src`. */
  readonly preferredSource?: IpAddress | undefined;
  readonly gateway?: IpAddress | undefined;
  readonly device?: string | undefined;
  readonly table: NamedNumber;
  /** The VRF whose routing table is used. */
  readonly vrf?: string | undefined;
  readonly tos?: NamedNumber | undefined;
  readonly protocol?: NamedNumber | undefined;
  readonly scope?: NamedNumber | undefined;
  readonly metric?: number | undefined;
  readonly onLink: boolean;
  readonly realms?: readonly NamedNumber[] | undefined;
  readonly expiresSeconds?: number | undefined;
  /** The IPv6 router preference: 3 for low, 0 for medium and 1 for high. */
  readonly preference?: number | undefined;
  readonly ttlPropagate?: boolean | undefined;
  readonly metrics: RouteMetrics;
  readonly encapsulation?: Encapsulation | undefined;
  readonly nexthops: readonly Nexthop[];
  /** True if Keepalived restores the route when it is deleted, and goes to FAULT when the route's interface is down. */
  readonly tracked: boolean;
  readonly trackGroup?: string | undefined;
  readonly from: BoundDirective;
}

export type RuleAction =
  | { readonly kind: 'table'; readonly table: NamedNumber }
  | { readonly kind: 'goto'; readonly preference: number }
  | { readonly kind: 'l3mdev' | 'nop' | 'blackhole' | 'unreachable' | 'prohibit' };

export interface NumberRange {
  readonly low: number;
  readonly high: number;
}

/** An entry of virtual_rules or static_rules. */
export interface RoutingRule {
  readonly family: Family;
  readonly inverted: boolean;
  readonly source?: Network | undefined;
  readonly destination?: Network | undefined;
  /** The configured preference of the rule, or the one that Keepalived assigned automatically. */
  readonly preference: number;
  readonly tos?: NamedNumber | undefined;
  readonly fwmark?: { readonly value: number; readonly mask?: number } | undefined;
  readonly incomingInterface?: string | undefined;
  readonly outgoingInterface?: string | undefined;
  readonly realms?: readonly NamedNumber[] | undefined;
  readonly suppressPrefixLength?: number | undefined;
  readonly suppressGroup?: NamedNumber | undefined;
  readonly tunnelId?: number | undefined;
  readonly userIds?: NumberRange | undefined;
  readonly protocol?: number | undefined;
  readonly transport?: NamedNumber | undefined;
  readonly sourcePorts?: NumberRange | undefined;
  readonly destinationPorts?: NumberRange | undefined;
  readonly action: RuleAction;
  readonly tracked: boolean;
  readonly trackGroup?: string | undefined;
  readonly from: BoundDirective;
}

/**
 * One counter for IPv4 and one for IPv6, from which a routing rule without a `preference` option gets its preference.
 * Keepalived starts at 16384 and counts down by one for each such rule.
 */
export type RulePreferences = Record<Family, number>;

/** A number, or a name that must be defined in a file on the host, such as /etc/iproute2/rt_tables. */
export type NamedNumber = number | string;

interface NameSpace {
  readonly label: string;
  readonly file: string;
  readonly high: number;
  /**
   * The built-in names, such as the table `main`, which Keepalived accepts even if /etc/iproute2 does not define them.
   */
  readonly builtInNames: Readonly<Record<string, number>>;
}

/**
 * Describes the route and rule options whose value may be a name or a number, as in `table main` and `table 254`. The
 * limits and built-in names are those of Keepalived 2.2.7.
 */
export const routingNames = {
  table: {
    label: 'table',
    file: '/etc/iproute2/rt_tables',
    high: 4_294_967_295,
    builtInNames: { default: 253, main: 254, local: 255 },
  },
  protocol: {
    label: 'protocol',
    file: '/etc/iproute2/rt_protos',
    high: 255,
    builtInNames: {
      none: 0,
      redirect: 1,
      kernel: 2,
      boot: 3,
      static: 4,
      gated: 8,
      ra: 9,
      mrt: 10,
      zebra: 11,
      bird: 12,
      babel: 42,
      dnrouted: 13,
      xorp: 14,
      ntk: 15,
      dhcp: 16,
    },
  },
  scope: {
    label: 'scope',
    file: '/etc/iproute2/rt_scopes',
    high: 255,
    builtInNames: { global: 0, site: 200, link: 253, host: 254, nowhere: 255 },
  },
  tos: { label: 'tos', file: '/etc/iproute2/rt_dsfield', high: 255, builtInNames: {} },
  realm: { label: 'realm', file: '/etc/iproute2/rt_realms', high: 255, builtInNames: {} },
  transport: { label: 'ipproto', file: '/etc/protocols', high: 127, builtInNames: {} },
  group: { label: 'interface group', file: '/etc/iproute2/group', high: 2_147_483_647, builtInNames: {} },
} as const satisfies Record<string, NameSpace>;

/** Parses a decimal, hexadecimal or octal number as an unsigned 32-bit C integer. Negative numbers wrap around. */
export function parseCStyleUnsignedInteger(text: string): number | undefined {
  const match = /^[ \t\n\v\f\r]*([+-]?)(0[xX][0-9a-fA-F]+|0[0-7]*|[1-9]\d*)$/.exec(text);
  if (!match?.[2]) return undefined;
  const digits = match[2];
  const isOctal = /^0[0-7]+$/.test(digits);
  const value = BigInt(isOctal ? `0o${digits.slice(1)}` : digits);
  return Number(BigInt.asUintN(32, match[1] === '-' ? -value : value));
}

/**
 * Reads the value of an option such as `table`, which may be a name or a number. A built-in name such as `main` becomes
 * its number. Any other name is returned unchanged, and the user is told that a file such as /etc/iproute2/rt_tables
 * must define it.
 */
export function readIproute2NameOrNumber(words: EntryWords, space: NameSpace): NamedNumber {
  const value = parseIproute2NameOrNumber(words.readWord(), space);
  if (value === undefined)
    words.markListEntryInvalid(`${space.label} ${words.last.value} is above ${space.high}`);
  // A name in an iproute2 file cannot contain whitespace or #.
  else if (typeof value === 'string' && /[\s#]/.test(value))
    words.markListEntryInvalid(`${space.label} ${value} is not a valid name for ${space.file}`);
  else reportNamesNeededInEtcIproute2([value], words, space);
  return value ?? 0;
}

/** Reads realms in the form FROM/TO or TO. Returns undefined if one of the numbers is too large. */
export function readRoutingRealms(words: EntryWords): readonly NamedNumber[] | undefined {
  const values = splitAtFirstSeparator(words.readWord(), '/').map((part = '') =>
    parseIproute2NameOrNumber(part, routingNames.realm),
  );
  const usable = values.filter((value) => value !== undefined);
  if (usable.length < values.length) return undefined;
  reportNamesNeededInEtcIproute2(usable, words, routingNames.realm);
  return usable;
}

function parseIproute2NameOrNumber(text: string, space: NameSpace): NamedNumber | undefined {
  const number = parseCStyleUnsignedInteger(text);
  if (number !== undefined) return number <= space.high ? number : undefined;
  return getOwnProperty(space.builtInNames, text) ?? text;
}

function reportNamesNeededInEtcIproute2(
  namesOrNumbers: readonly NamedNumber[],
  words: EntryWords,
  nameTable: NameSpace,
): void {
  for (const value of namesOrNumbers) {
    if (typeof value === 'number' || words.hasFailed) continue;
    words.log.reportConfigProblem(keepalivedFindings.hostName, {
      summary: `${nameTable.label} ${value} must be a name that the host knows`,
      detail:
        `Keepalived looks it up in ${nameTable.file}. If it is not there, ` +
        `Keepalived ${nameTable === routingNames.transport ? 'ignores the option' : 'drops the entry'}.`,
      at: words.last.span,
      help: `write the number, or make sure that ${nameTable.file} has the name on every node`,
    });
  }
}
