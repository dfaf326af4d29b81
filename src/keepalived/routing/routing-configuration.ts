import type { BoundDirective } from '../words/bound-directive.ts';
import type { Family, IpAddress } from '../words/ip-address.ts';
import type { Network } from './network.ts';
import type { NamedNumber } from './routing-names.ts';

/** A tunnel that packets of a route go into. */
export type Encapsulation =
  | {
      readonly type: 'ip' | 'ip6';
      readonly id?: number | undefined;
      readonly destination?: IpAddress | undefined;
      readonly source?: IpAddress | undefined;
      /** `tc` of ip6. */
      readonly tos?: NamedNumber | undefined;
      /** `hoplimit` of ip6. */
      readonly ttl?: number | undefined;
      readonly flags?: number | undefined;
    }
  | { readonly type: 'mpls'; readonly labels: readonly number[] }
  | { readonly type: 'ila'; readonly locator: string | undefined };

/** One of several gateways of a route. */
export type Nexthop = Pick<Route, 'gateway' | 'device' | 'onLink' | 'realms' | 'encapsulation'> & {
  readonly weight?: number | undefined;
};

/** A metric of a route, and whether the kernel may not adjust it. */
export interface RouteMetric<T> {
  readonly value: T;
  readonly locked: boolean;
}

type Times = 'rtt' | 'rttvar' | 'rtoMin';
type Lockable = 'mtu' | 'advmss' | 'reordering' | 'cwnd' | 'ssthresh' | Times;
type Plain = 'hoplimit' | 'window' | 'initcwnd' | 'initrwnd' | 'quickack' | 'fastopenNoCookie';

/** Options that say how traffic on a route behaves. Times are in milliseconds, of 200 to 120000. */
export type RouteMetrics = Readonly<
  Partial<
    Record<Lockable, RouteMetric<number>> &
      Record<Plain, number> & { congctl: RouteMetric<string>; ecn: boolean }
  >
>;

/** An entry of virtual_routes or static_routes. */
export interface Route {
  readonly family: Family;
  /** unicast, blackhole, …, or the number of a type without a name. */
  readonly type: string;
  /** How it is put among other routes to the same destination. */
  readonly placement: 'prepend' | 'append' | 'add';
  readonly destination: Network;
  /** `from`: which senders it is for. */
  readonly sourceSelector?: Network | undefined;
  /** `src`: the address that the host's own packets get. */
  readonly preferredSource?: IpAddress | undefined;
  readonly gateway?: IpAddress | undefined;
  readonly device?: string | undefined;
  readonly table: NamedNumber;
  /** `vrf`, whose table is used. */
  readonly vrf?: string | undefined;
  readonly tos?: NamedNumber | undefined;
  readonly protocol?: NamedNumber | undefined;
  readonly scope?: NamedNumber | undefined;
  readonly metric?: number | undefined;
  readonly onLink: boolean;
  readonly realms?: readonly NamedNumber[] | undefined;
  readonly expiresSeconds?: number | undefined;
  /** Of the router: low 3, medium 0, high 1. */
  readonly preference?: number | undefined;
  readonly ttlPropagate?: boolean | undefined;
  readonly metrics: RouteMetrics;
  readonly encapsulation?: Encapsulation | undefined;
  readonly nexthops: readonly Nexthop[];
  /** The instance goes to FAULT with its interface, and comes back when it is deleted. */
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
  /** Its own, or the one that Keepalived counted out for it. */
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

/** What the next rule without a preference gets: they are counted out downwards through the whole file. */
export type RulePreferences = Record<Family, number>;
