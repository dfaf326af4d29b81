import { groupedBy } from '../../../grammar/source/grouped.ts';
import { configuredIn, membersOf } from '../../cluster/failover-cluster.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import { ownProtocol } from '../../keepalived/routing/route.ts';
import type {
  Encapsulation,
  NamedNumber,
  Nexthop,
  NumberRange,
  Route,
  RouteMetric,
  RoutingRule,
} from '../../keepalived/routing/routing-configuration.ts';
import { childrenNamed } from '../../keepalived/words/bound-directive.ts';
import { bitsOf, formatIpAddress, type IpAddress, type Network } from '../../keepalived/words/ip-address.ts';
import {
  assignOutcome,
  type Contribution,
  createFailureIgnoringOperations,
  createOrigin,
  createPrimitive,
  requireManualStep,
} from '../contribution.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { joinArguments } from '../script-arguments.ts';

/** Options of ip(8) in its order; `true` for one that has no value, and nothing for one that is not given. */
type IpOptions = Readonly<Record<string, NamedNumber | boolean | readonly NamedNumber[] | undefined>>;

export function ipWords(options: IpOptions): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    if (value === undefined || value === false) return [];
    return value === true ? [name] : [name, ...[value].flat().map(String)];
  });
}

/**
 * What follows the destination and the table in ip-route(8), so that the kernel gets what Keepalived gives it. Everything
 * that ip(8) would choose by itself is explicit: Keepalived's routes have the scope global, where ip takes link for a device.
 * Names of tables and the like stay names: each host looks them up.
 */
function routeOptions(route: Route): IpOptions {
  const { metrics, sourceSelector, preferredSource, preference } = route;
  return {
    from: sourceSelector && networkWord(sourceSelector),
    tos: hexadecimal(route.tos),
    ...hopOptions(route),
    proto: route.protocol ?? ownProtocol,
    scope: route.scope ?? 0,
    src: preferredSource && addressWord(preferredSource),
    metric: route.metric,
    realms: route.realms?.join('/'),
    mtu: lockable(metrics.mtu),
    advmss: lockable(metrics.advmss),
    reordering: lockable(metrics.reordering),
    cwnd: lockable(metrics.cwnd),
    ssthresh: lockable(metrics.ssthresh),
    // Without a unit it is eighths and quarters of a millisecond, as the kernel keeps them; with one ip rounds up.
    rtt: lockable(metrics.rtt, 8),
    rttvar: lockable(metrics.rttvar, 4),
    // ip always locks it; and the kernel does not use one that is not locked.
    rto_min: metrics.rtoMin?.locked && `${metrics.rtoMin.value}ms`,
    congctl: lockable(metrics.congctl),
    hoplimit: metrics.hoplimit,
    window: metrics.window,
    initcwnd: metrics.initcwnd,
    initrwnd: metrics.initrwnd,
    quickack: metrics.quickack,
    fastopen_no_cookie: metrics.fastopenNoCookie,
    features: metrics.ecn && 'ecn',
    pref: preference === undefined ? undefined : (preferences[preference] ?? preference),
    expires: route.expiresSeconds,
  };
}

export const preferences: Readonly<Record<number, string>> = { 0: 'medium', 1: 'high', 3: 'low' };

function routeWords(route: Route): string[] {
  const hops = route.nexthops.flatMap((hop) =>
    ipWords({ nexthop: true, ...hopOptions(hop), weight: hop.weight ?? 1, realms: hop.realms?.join('/') }),
  );
  return [...ipWords(routeOptions(route)), ...hops];
}

/** What follows `ip` to add a route, in its place among others, or to delete it. */
export function routeCommand(route: Route, verb: Route['placement'] | 'del'): string[] {
  const { family, type, destination, table, vrf } = route;
  const where = vrf === undefined ? { table } : { vrf };
  return [
    familyOption(family),
    'route',
    verb,
    type,
    networkWord(destination),
    ...ipWords(where),
    ...routeWords(route),
  ];
}

export const familyOption = (family: Route['family']): string => (family === 'ipv6' ? '-6' : '-4');

/** A route as the parameters of the kp2pcm agent. */
export function routeParameters(route: Route): Record<string, string> {
  const { family, type, placement, table, vrf } = route;
  return {
    destination: networkWord(route.destination),
    ...(type !== 'unicast' && { type }),
    ...(family === 'ipv6' && { family }),
    ...(vrf === undefined ? table !== 254 && { table: String(table) } : { vrf }),
    ...(placement !== 'prepend' && { placement }),
    options: joinArguments(routeWords(route)),
  };
}

/**
 * A route as the parameters of ocf:heartbeat:Route; undefined where that agent would do something else.
 *
 * It calls `ip route add DESTINATION dev D via G src S table T`. That is what Keepalived does with a gateway; without one
 * ip gives the route another scope. For a default route it fails where the host has one of its own, and Keepalived puts
 * its own before it (measured with resource-agents 4.12 and keepalived 2.2.7). It splits words once more, and expands them.
 */
function heartbeatParameters(route: Route): Record<string, string> | undefined {
  const { destination = '', options: _, table = '254', family, ...others } = routeParameters(route);
  const { via, dev = '', src, ...more } = routeOptions(route);
  const isPlain =
    ipWords(more).join(' ') === `proto ${ownProtocol} scope 0` &&
    Object.keys({ ...others, ...route.metrics, ...route.nexthops }).length === 0;
  if (destination === 'default' || !via || !isPlain) return undefined;
  if (![dev, table].every((word) => /^[\w.:@-]*$/.test(String(word)))) return undefined;
  return {
    destination,
    ...(dev !== '' && { device: String(dev) }),
    gateway: String(via),
    ...(src && { source: String(src) }),
    ...(table !== '254' && { table }),
    family: family ? 'ip6' : 'ip4',
  };
}

/** Options that the kernel accepts and ignores (measured with 2.2.7 on Linux 6.18). */
function unusedOptions({ metrics, ttlPropagate, encapsulation }: Route): string[] {
  const flags = encapsulation && 'flags' in encapsulation ? (encapsulation.flags ?? 0) : 0;
  const withoutWord = Object.values(tunnelFlags).reduce((left, bit) => left & ~bit, flags);
  return [
    ...(metrics.rtoMin && !metrics.rtoMin.locked ? ['rto_min without lock'] : []),
    ...(ttlPropagate === undefined ? [] : ['ttl-propagate']),
    ...(withoutWord === 0 ? [] : [`the bits 0x${withoutWord.toString(16)} of flags`]),
  ];
}

/** What follows `ip rule add` in ip-rule(8), so that the kernel gets what Keepalived gives it. Names stay names. */
export function ruleWords(rule: RoutingRule): string[] {
  const { source, destination, fwmark, action } = rule;
  return ipWords({
    not: rule.inverted,
    from: source?.address ? networkWord(source) : 'all',
    to: destination?.address && networkWord(destination),
    tos: hexadecimal(rule.tos),
    fwmark: fwmark && markWord(fwmark, hexadecimal),
    iif: rule.incomingInterface,
    oif: rule.outgoingInterface,
    uidrange: rangeWord(rule.userIds),
    ipproto: rule.transport,
    sport: rangeWord(rule.sourcePorts),
    dport: rangeWord(rule.destinationPorts),
    tun_id: rule.tunnelId,
    priority: rule.preference,
    protocol: rule.protocol,
    [action.kind]: action.kind === 'table' ? action.table : action.kind !== 'goto' || action.preference,
    realms: rule.realms?.join('/'),
    suppress_prefixlength: rule.suppressPrefixLength,
    suppress_ifgroup: rule.suppressGroup,
  });
}

/** A rule as the parameters of the kp2pcm agent. */
export function ruleParameters(rule: RoutingRule): Record<string, string> {
  const { family } = rule;
  return { rule: joinArguments(ruleWords(rule)), ...(family === 'ipv6' && { family }) };
}

/** An address in its shortest form. */
export function addressWord({ family, value }: IpAddress): string {
  return formatIpAddress(family, value);
}

/** `default` for everything, however it is written. */
export function networkWord({ address, family, prefixLength }: Network): string {
  if (!address || (prefixLength === 0 && address.value === 0n)) return 'default';
  const text = addressWord(address);
  return prefixLength === bitsOf(family) ? text : `${text}/${prefixLength}`;
}

/** ip(8) reads the number of a tos as hexadecimal, whatever it looks like. */
function hexadecimal(value: NamedNumber | undefined): string | undefined {
  return typeof value === 'number' ? `0x${value.toString(16)}` : value;
}

export function markWord(
  { value, mask }: NonNullable<RoutingRule['fwmark']>,
  wordOf: (value: number) => string | undefined,
): string {
  return [value, ...(mask === undefined ? [] : [mask])].map(wordOf).join('/');
}

const rangeWord = (range: NumberRange | undefined) => range && `${range.low}-${range.high}`;

function hopOptions({ encapsulation, gateway, device, onLink }: Nexthop): IpOptions {
  const encap = encapsulationWords(encapsulation);
  return { encap, via: gateway && addressWord(gateway), dev: device, onlink: onLink };
}

/** Its value, after `lock` if the kernel may not adjust it. */
function lockable(metric: RouteMetric<NamedNumber> | undefined, times = 1): NamedNumber[] | undefined {
  if (!metric) return undefined;
  const { value, locked } = metric;
  return [...(locked ? ['lock'] : []), typeof value === 'number' ? value * times : value];
}

/**
 * Bits of `flags` that ip(8) has words for. Keepalived passes its number unchanged, and the kernel reads the bytes in reverse
 * order (measured with 2.2.7: `flags 1024` sets key). The other bits have no effect on the route.
 */
const tunnelFlags = { csum: 0x100, key: 0x400, seq: 0x800 };

function encapsulationWords(encapsulation: Encapsulation | undefined): string[] | undefined {
  if (!encapsulation) return undefined;
  if (encapsulation.type === 'mpls') return ['mpls', encapsulation.labels.join('/')];
  if (encapsulation.type === 'ila') return ipWords({ ila: encapsulation.locator || true });
  const { type, id, source, destination, ttl, tos, flags = 0 } = encapsulation;
  return ipWords({
    [type]: true,
    id,
    src: source && addressWord(source),
    dst: destination && addressWord(destination),
    [type === 'ip' ? 'ttl' : 'hoplimit']: ttl,
    [type === 'ip' ? 'tos' : 'tc']: hexadecimal(tos),
    ...Object.fromEntries(Object.entries(tunnelFlags).map(([word, bit]) => [word, (flags & bit) !== 0])),
  });
}

/** What virtual_routes and virtual_rules differ in. */
interface Routing<Entry> {
  /** Of the entries and so of the block. */
  readonly kind: 'route' | 'rule';
  readonly ownAgent: string;
  readonly sentence: string;
  readonly what: string;
  readonly after: string;
  entriesOf(instance: VrrpInstance): readonly Entry[];
  /** Two entries with the same parameters are one to the kernel. */
  parametersOf(entry: Entry): Record<string, string>;
  inWords(entry: Entry): {
    readonly id: string;
    readonly why: string;
    /** Those of ocf:heartbeat:Route, where that does the same. */
    readonly plain?: Record<string, string> | undefined;
    readonly unused?: readonly string[];
  };
}

export const virtualRoute = ruleFor<Route>({
  kind: 'route',
  ownAgent: 'ocf:kp2pcm:ip-route',
  sentence:
    'a virtual route becomes an ocf:heartbeat:Route resource, or an ocf:kp2pcm:ip-route resource if Route cannot add it; the fast profile always uses ip-route, which moves with the VIPs without downtime',
  what: 'routes',
  after: 'the VIPs',
  entriesOf: ({ virtualRoutes }) => virtualRoutes,
  parametersOf: routeParameters,
  inWords: (route) => ({
    id: `route-${networkWord(route.destination)}`,
    why: `route to ${networkWord(route.destination)}`,
    plain: heartbeatParameters(route),
    unused: unusedOptions(route),
  }),
});

export const virtualRule = ruleFor<RoutingRule>({
  kind: 'rule',
  ownAgent: 'ocf:kp2pcm:rule',
  sentence: 'a virtual rule becomes a resource of a kp2pcm agent that adds policy rules',
  what: 'policy rules',
  after: 'the VIPs and the routes',
  entriesOf: ({ virtualRules }) => virtualRules,
  parametersOf: ruleParameters,
  inWords: (rule) => ({ id: `rule-${rule.preference}`, why: `policy rule ${ruleWords(rule).join(' ')}` }),
});

function ruleFor<Entry extends Route | RoutingRule>(routing: Routing<Entry>): Rule {
  const { kind, sentence } = routing;
  return {
    name: `virtual-${kind}`,
    sentence,
    apply: (context) => [
      ...context.groups.map((group) => inGroup(routing, group, context)),
      withoutGroup(routing, context),
    ],
  };
}

/** The entries of a group as its members, each once, in the order in which they are configured. */
function inGroup<Entry extends Route | RoutingRule>(
  { kind, ownAgent, after, entriesOf, parametersOf, inWords }: Routing<Entry>,
  { id: group, source, form }: MovingGroup,
  { ids }: RuleContext,
): Contribution {
  const all = new Set(membersOf(source).map(({ node }) => node));
  const entries = source.instances
    // By node, so that names do not depend on the order in which the nodes are given.
    .flatMap(({ members }) => [...members].sort((one, other) => (one.node < other.node ? -1 : 1)))
    .flatMap(({ node, configured }) => entriesOf(configured).map((entry) => ({ node, entry })));
  const distinct = groupedBy(entries, ({ entry }) => JSON.stringify(parametersOf(entry)));
  const made = [...distinct.values()].map((same) => {
    const [{ entry: first }] = same;
    const { id, why, plain, unused = [] } = inWords(first);
    const nodes = [...new Set(same.map(({ node }) => node))];
    const isEverywhere = nodes.length === all.size;
    // That agent cannot migrate.
    const isPlain = isEverywhere && plain !== undefined && form !== 'migrating';
    const from = same.map(({ entry }) => entry.from);
    const tracked = same.some(({ entry }) => entry.tracked);
    const resource = createPrimitive({
      id: ids.take(id),
      agent: isPlain ? 'ocf:heartbeat:Route' : ownAgent,
      attributes: isPlain
        ? plain
        : { ...parametersOf(first), ...(!isEverywhere && { nodes: nodes.join(' ') }) },
      // One that the kernel refuses, or that cannot be removed, must not move or block the addresses. One that is tracked is
      // added again when it is deleted; any other is not monitored.
      operations: createFailureIgnoringOperations('10s', tracked),
      // However often one is deleted, the addresses stay where they are.
      meta: { 'migration-threshold': '0' },
      origin: createOrigin(`virtual-${kind}`, 'equivalent', why, from),
    });
    const reasons = [
      `${resource.id} adds the ${kind} on the active node, after ${after}.`,
      tracked
        ? `If the ${kind} is deleted, the cluster adds it again without a failover.`
        : `As before, nothing happens if the ${kind} is deleted.`,
      ...(isEverywhere
        ? []
        : [
            `The ${kind} is configured only on ${nodes.join(', ')}. On other nodes the resource does nothing.`,
          ]),
      ...(unused.length > 0 ? [`The kernel does not use ${unused.join(' and ')}, so it is left out.`] : []),
    ];
    return { resource, outcomes: assignOutcome(from, tracked ? 'equivalent' : 'exact', reasons.join(' ')) };
  });
  const resources = made.map(({ resource }) => resource);
  return {
    resources,
    groupMembers: [{ group, place: 'routing', members: resources.map(({ id }) => id) }],
    outcomes: [
      ...assignOutcome(
        configuredIn(source).flatMap(({ directive }) => childrenNamed(directive, `virtual_${kind}s`)),
        'equivalent',
        `The ${kind}s in this block are members of the group ${group} and start after the VIPs.`,
      ),
      ...made.flatMap(({ outcomes }) => outcomes),
    ],
  };
}

/** Blocks of instances without an address, so that no group can have their entries. */
function withoutGroup<Entry>({ kind, what }: Routing<Entry>, { cluster, groups }: RuleContext): Contribution {
  const grouped = new Set(groups.map(({ source }) => source));
  const [first, ...others] = cluster.groups
    .filter((group) => !grouped.has(group))
    .flatMap(configuredIn)
    .flatMap(({ directive }) => childrenNamed(directive, `virtual_${kind}s`));
  if (!first) return {};
  return requireManualStep(
    `Carry over virtual_${kind}s`,
    [first, ...others],
    `The instance has no VIP, so there is no group that could add its ${what}.`,
    'Add them to the network configuration of the node that needs them, or give the instance a VIP.',
  );
}
