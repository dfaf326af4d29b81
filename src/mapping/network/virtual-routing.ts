import {
  listInstanceConfigsOfAllNodes,
  listInstanceConfigsWithNodeNames,
} from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import { keepalivedRouteProtocol } from '../../keepalived/routing/route.ts';
import type {
  Encapsulation,
  NamedNumber,
  Nexthop,
  NumberRange,
  Route,
  RouteMetric,
  RoutingRule,
} from '../../keepalived/routing/routing-configuration.ts';
import { findLinesByKeyword } from '../../keepalived/words/bound-directive.ts';
import {
  formatIpAddress,
  getAddressBitLength,
  type IpAddress,
  type Network,
} from '../../keepalived/words/ip-address.ts';
import {
  buildOperationsThatIgnoreFailures,
  type Contribution,
  createPrimitive,
  describeOriginOfClusterElement,
  explainLinesInReport,
  requireManualStep,
} from '../contribution.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { joinAsShellWords } from '../script-arguments.ts';

/**
 * Options for the `ip` command, in command line order. `true` stands for a flag without a value. Options that
 * are undefined or false are left out.
 */
type IpOptions = Readonly<Record<string, NamedNumber | boolean | readonly NamedNumber[] | undefined>>;

export function toIpCommandArguments(options: IpOptions): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    if (value === undefined || value === false) return [];
    return value === true ? [name] : [name, ...[value].flat().map(String)];
  });
}

/**
 * Returns the `ip route` options that create the same route as Keepalived does. Where the defaults of the two programs
 * differ, the value is set explicitly. For example, Keepalived uses scope global where `ip` would use scope link.
 * The name of a routing table is not converted to a number, because each host resolves the name itself.
 */
function buildRouteOptions(route: Route): IpOptions {
  const { metrics, sourceSelector, preferredSource, preference } = route;
  return {
    from: sourceSelector && formatNetwork(sourceSelector),
    tos: formatHexadecimal(route.tos),
    ...buildNexthopOptions(route),
    proto: route.protocol ?? keepalivedRouteProtocol,
    scope: route.scope ?? 0,
    src: preferredSource && formatAddress(preferredSource),
    metric: route.metric,
    realms: route.realms?.join('/'),
    mtu: buildArgumentsForRouteMetric(metrics.mtu),
    advmss: buildArgumentsForRouteMetric(metrics.advmss),
    reordering: buildArgumentsForRouteMetric(metrics.reordering),
    cwnd: buildArgumentsForRouteMetric(metrics.cwnd),
    ssthresh: buildArgumentsForRouteMetric(metrics.ssthresh),
    // Convert rtt and rttvar from milliseconds to the default units of `ip`: 1/8 ms for rtt and 1/4 ms for rttvar.
    // These units are exact, whereas `ip` rounds up a value that has the suffix `ms`.
    rtt: buildArgumentsForRouteMetric(metrics.rtt, 8),
    rttvar: buildArgumentsForRouteMetric(metrics.rttvar, 4),
    // Leave out rto_min unless keepalived.conf sets it with the keyword `lock`. Without `lock`, rto_min had no effect
    // under Keepalived. With `ip` it would take effect, because `ip` adds `lock` automatically.
    rto_min: metrics.rtoMin?.locked && `${metrics.rtoMin.value}ms`,
    congctl: buildArgumentsForRouteMetric(metrics.congctl),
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

const preferences: Readonly<Record<number, string>> = { 0: 'medium', 1: 'high', 3: 'low' };

function buildRouteArguments(route: Route): string[] {
  const hops = route.nexthops.flatMap((hop) =>
    toIpCommandArguments({
      nexthop: true,
      ...buildNexthopOptions(hop),
      weight: hop.weight ?? 1,
      realms: hop.realms?.join('/'),
    }),
  );
  return [...toIpCommandArguments(buildRouteOptions(route)), ...hops];
}

/** Returns the arguments of the `ip` command that adds or deletes a route. */
export function buildRouteCommand(route: Route): string[] {
  const { family, type, destination, table, vrf, placement } = route;
  const where = vrf === undefined ? { table } : { vrf };
  return [
    toIpCommandFamilyFlag(family),
    'route',
    placement,
    type,
    formatNetwork(destination),
    ...toIpCommandArguments(where),
    ...buildRouteArguments(route),
  ];
}

export const toIpCommandFamilyFlag = (family: Route['family']): string => (family === 'ipv6' ? '-6' : '-4');

/** Converts a route to the parameters of ocf:kp2pcm:ip-route. */
export function convertRouteToAgentParameters(route: Route): Record<string, string> {
  const { family, type, placement, table, vrf } = route;
  return {
    destination: formatNetwork(route.destination),
    ...(type !== 'unicast' && { type }),
    ...(family === 'ipv6' && { family }),
    ...(vrf === undefined ? table !== 254 && { table: String(table) } : { vrf }),
    ...(placement !== 'prepend' && { placement }),
    options: joinAsShellWords(buildRouteArguments(route)),
  };
}

/**
 * Converts a Keepalived route to the parameters of ocf:heartbeat:Route. Returns undefined in these cases:
 * - The route has an option other than destination, device, gateway, source and table. The agent supports only those.
 * - The route has no gateway. The agent would give it a different scope than Keepalived does.
 * - The route is a default route. The agent fails if the host already has one, whereas Keepalived adds its route in
 *   front (measured with resource-agents 4.12 and Keepalived 2.2.7).
 * - The device or table has special characters. The agent passes its parameters to the shell unquoted.
 */
function toOcfRouteAgentParameters(route: Route): Record<string, string> | undefined {
  const {
    destination = '',
    options: _,
    table = '254',
    family,
    ...others
  } = convertRouteToAgentParameters(route);
  const { via, dev = '', src, ...more } = buildRouteOptions(route);
  const isPlain =
    toIpCommandArguments(more).join(' ') === `proto ${keepalivedRouteProtocol} scope 0` &&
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

/**
 * Lists the options of a route that the kernel accepts but ignores (measured with Keepalived 2.2.7 on Linux
 * 6.18).
 */
function listIgnoredRouteOptions({ metrics, ttlPropagate, encapsulation }: Route): string[] {
  const flags = encapsulation && 'flags' in encapsulation ? (encapsulation.flags ?? 0) : 0;
  const unknownBits = Object.values(tunnelFlags).reduce((left, bit) => left & ~bit, flags);
  return [
    ...(metrics.rtoMin && !metrics.rtoMin.locked ? ['rto_min without lock'] : []),
    ...(ttlPropagate === undefined ? [] : ['ttl-propagate']),
    ...(unknownBits === 0 ? [] : [`the bits 0x${unknownBits.toString(16)} of flags`]),
  ];
}

/** Returns the arguments of `ip rule add` that create the same policy rule as Keepalived does. */
export function buildArgumentsForIpRule(rule: RoutingRule): string[] {
  const { source, destination, fwmark, action } = rule;
  return toIpCommandArguments({
    not: rule.inverted,
    from: source?.address ? formatNetwork(source) : 'all',
    to: destination?.address && formatNetwork(destination),
    tos: formatHexadecimal(rule.tos),
    fwmark: fwmark && formatFirewallMark(fwmark, formatHexadecimal),
    iif: rule.incomingInterface,
    oif: rule.outgoingInterface,
    uidrange: formatRange(rule.userIds),
    ipproto: rule.transport,
    sport: formatRange(rule.sourcePorts),
    dport: formatRange(rule.destinationPorts),
    tun_id: rule.tunnelId,
    priority: rule.preference,
    protocol: rule.protocol,
    [action.kind]: action.kind === 'table' ? action.table : action.kind !== 'goto' || action.preference,
    realms: rule.realms?.join('/'),
    suppress_prefixlength: rule.suppressPrefixLength,
    suppress_ifgroup: rule.suppressGroup,
  });
}

/** Converts a policy rule to the parameters of ocf:kp2pcm:rule. */
export function convertPolicyRuleToParameters(rule: RoutingRule): Record<string, string> {
  const { family } = rule;
  return { rule: joinAsShellWords(buildArgumentsForIpRule(rule)), ...(family === 'ipv6' && { family }) };
}

/** Formats an IP address in its shortest form. */
export function formatAddress({ family, value }: IpAddress): string {
  return formatIpAddress(family, value);
}

/** Formats a network for the `ip` command. A network that covers all addresses becomes `default`. */
function formatNetwork({ address, family, prefixLength }: Network): string {
  if (!address || (prefixLength === 0 && address.value === 0n)) return 'default';
  const text = formatAddress(address);
  return prefixLength === getAddressBitLength(family) ? text : `${text}/${prefixLength}`;
}

/** Formats a number as hexadecimal, because `ip` reads tos values that way. A symbolic name is returned unchanged. */
function formatHexadecimal(value: NamedNumber | undefined): string | undefined {
  return typeof value === 'number' ? `0x${value.toString(16)}` : value;
}

function formatFirewallMark(
  { value, mask }: NonNullable<RoutingRule['fwmark']>,
  formatNumber: (value: number) => string | undefined,
): string {
  return [value, ...(mask === undefined ? [] : [mask])].map(formatNumber).join('/');
}

const formatRange = (range: NumberRange | undefined) => range && `${range.low}-${range.high}`;

function buildNexthopOptions({ encapsulation, gateway, device, onLink }: Nexthop): IpOptions {
  const encap = buildEncapsulationArguments(encapsulation);
  return { encap, via: gateway && formatAddress(gateway), dev: device, onlink: onLink };
}

/**
 * Returns the arguments for a route metric: its value, preceded by `lock` if the kernel must not adjust it.
 */
function buildArgumentsForRouteMetric(
  metric: RouteMetric<NamedNumber> | undefined,
  multiplier = 1,
): NamedNumber[] | undefined {
  if (!metric) return undefined;
  const { value, locked } = metric;
  return [...(locked ? ['lock'] : []), typeof value === 'number' ? value * multiplier : value];
}

/**
 * Maps each tunnel flag of `ip route … encap` to its bit in Keepalived's numeric `flags` option (measured with 2.2.7).
 * For example, `flags 1024` (0x400) in keepalived.conf becomes the flag `key`.
 * The values are the kernel's constants in network byte order. Bits that are not listed here have no effect.
 */
const tunnelFlags = { csum: 0x100, key: 0x400, seq: 0x800 };

function buildEncapsulationArguments(encapsulation: Encapsulation | undefined): string[] | undefined {
  if (!encapsulation) return undefined;
  if (encapsulation.type === 'mpls') return ['mpls', encapsulation.labels.join('/')];
  if (encapsulation.type === 'ila') return toIpCommandArguments({ ila: encapsulation.locator || true });
  const { type, id, source, destination, ttl, tos, flags = 0 } = encapsulation;
  return toIpCommandArguments({
    [type]: true,
    id,
    src: source && formatAddress(source),
    dst: destination && formatAddress(destination),
    [type === 'ip' ? 'ttl' : 'hoplimit']: ttl,
    [type === 'ip' ? 'tos' : 'tc']: formatHexadecimal(tos),
    ...Object.fromEntries(Object.entries(tunnelFlags).map(([word, bit]) => [word, (flags & bit) !== 0])),
  });
}

/** The parts of the translation that differ between virtual_routes and virtual_rules. */
interface Routing<Entry> {
  /** Selects between virtual_routes and virtual_rules. */
  readonly kind: 'route' | 'rule';
  readonly kp2pcmAgent: string;
  readonly sentence: string;
  readonly pluralName: string;
  readonly after: string;
  entriesOf(instance: VrrpInstance): readonly Entry[];
  /**
   * Returns the agent parameters for a route or policy rule. Two routes or rules with equal parameters are the same to
   * the kernel.
   */
  parametersOf(entry: Entry): Record<string, string>;
  describeEntry(entry: Entry): {
    readonly id: string;
    readonly why: string;
    /** The parameters for ocf:heartbeat:Route, if that agent can create the same route. */
    readonly plain?: Record<string, string> | undefined;
    readonly unused?: readonly string[];
  };
}

export const virtualRoute = createTranslatorForRoutesOrRules<Route>({
  kind: 'route',
  kp2pcmAgent: 'ocf:kp2pcm:ip-route',
  sentence:
    'a virtual route becomes an ocf:heartbeat:Route resource, ' +
    'or an ocf:kp2pcm:ip-route resource if Route cannot add it; the fast profile always uses ip-route, ' +
    'which moves with the VIPs without downtime',
  pluralName: 'routes',
  after: 'the VIPs',
  entriesOf: ({ virtualRoutes }) => virtualRoutes,
  parametersOf: convertRouteToAgentParameters,
  describeEntry: (route) => ({
    id: `route-${formatNetwork(route.destination)}`,
    why: `route to ${formatNetwork(route.destination)}`,
    plain: toOcfRouteAgentParameters(route),
    unused: listIgnoredRouteOptions(route),
  }),
});

export const virtualRule = createTranslatorForRoutesOrRules<RoutingRule>({
  kind: 'rule',
  kp2pcmAgent: 'ocf:kp2pcm:rule',
  sentence: 'a virtual rule becomes a resource of a kp2pcm agent that adds policy rules',
  pluralName: 'policy rules',
  after: 'the VIPs and the routes',
  entriesOf: ({ virtualRules }) => virtualRules,
  parametersOf: convertPolicyRuleToParameters,
  describeEntry: (rule) => ({
    id: `rule-${rule.preference}`,
    why: `policy rule ${buildArgumentsForIpRule(rule).join(' ')}`,
  }),
});

function createTranslatorForRoutesOrRules<Entry extends Route | RoutingRule>(routing: Routing<Entry>): Rule {
  const { kind, sentence } = routing;
  return {
    name: `virtual-${kind}`,
    sentence,
    translateToPacemaker(context) {
      const shared = findSharedDestinations(routing, context);
      return [
        ...context.groups.map((group) => buildRouteOrPolicyRuleResources(routing, group, context, shared)),
        reportUntranslatedRoutesOrRules(routing, context),
      ];
    },
  };
}

/** Lists the routes or policy rules of a group. Equal entries of several nodes or instances form one item. */
function listDistinctEntries<Entry>(
  { entriesOf, parametersOf, describeEntry }: Routing<Entry>,
  { source, profile }: MovingGroup,
) {
  const all = new Set(listInstanceConfigsWithNodeNames(source).map(({ node }) => node));
  const entries = source.instances
    // The nodes are sorted by name, so that resource ids do not depend on the order of the input files.
    .flatMap(({ members }) => [...members].sort((one, other) => (one.node < other.node ? -1 : 1)))
    .flatMap(({ node, configured }) => entriesOf(configured).map((entry) => ({ node, entry })));
  return [...groupByKey(entries, ({ entry }) => JSON.stringify(parametersOf(entry))).values()].map((same) => {
    const nodes = [...new Set(same.map(({ node }) => node))];
    const isEverywhere = nodes.length === all.size;
    // Do not use ocf:heartbeat:Route if the VIPs move by live migration, because that agent cannot migrate live.
    const plain = isEverywhere && profile !== 'fast' ? describeEntry(same[0].entry).plain : undefined;
    return { same, nodes, isEverywhere, plain };
  });
}

/** Finds the destinations of several routes. pcs refuses two resources of Route with one destination, even in two tables. */
function findSharedDestinations<Entry>(
  routing: Routing<Entry>,
  { groups }: RuleContext,
): ReadonlySet<string> {
  const destinations = groups
    .flatMap((group) => listDistinctEntries(routing, group))
    .flatMap(({ plain }) => plain?.['destination'] ?? []);
  const counted = groupByKey(destinations, (destination) => destination);
  return new Set(destinations.filter((destination) => counted.get(destination)?.length !== 1));
}

/**
 * Creates a resource for each virtual route or policy rule, and adds it to the VIPs' resource group. The resources keep
 * the order of keepalived.conf. Equal entries share one resource.
 */
function buildRouteOrPolicyRuleResources<Entry extends Route | RoutingRule>(
  routing: Routing<Entry>,
  movingGroup: MovingGroup,
  { ids }: RuleContext,
  sharedDestinations: ReadonlySet<string>,
): Contribution {
  const { kind, kp2pcmAgent, after, parametersOf, describeEntry } = routing;
  const { id: group, source } = movingGroup;
  const translations = listDistinctEntries(routing, movingGroup).map(
    ({ same, nodes, isEverywhere, plain }) => {
      const [{ entry: first }] = same;
      const { id, why, unused = [] } = describeEntry(first);
      const isShared = sharedDestinations.has(plain?.['destination'] ?? '');
      const isPlain = plain !== undefined && !isShared;
      const from = same.map(({ entry }) => entry.from);
      // Like Keepalived, the cluster restores a deleted route or routing rule unless it has the option no_track.
      const tracked = same.some(({ entry }) => entry.tracked);
      const resource = createPrimitive({
        id: ids.reserveId(id),
        agent: isPlain ? 'ocf:heartbeat:Route' : kp2pcmAgent,
        attributes: isPlain
          ? plain
          : { ...parametersOf(first), ...(!isEverywhere && { nodes: nodes.join(' ') }) },
        // Make Pacemaker ignore a failed start or stop, because a faulty route or rule must not move or block the VIPs.
        operations: buildOperationsThatIgnoreFailures('10s', tracked),
        // Disable the failure limit, so that deleting the route or rule repeatedly does not cause a failover.
        meta: { 'migration-threshold': '0' },
        origin: describeOriginOfClusterElement(`virtual-${kind}`, 'equivalent', why, from),
      });
      const reasons = [
        `${resource.id} adds the ${kind} on the active node, after ${after}.`,
        tracked
          ? `If the ${kind} is deleted, the cluster adds it again without a failover or a restart.`
          : `As before, nothing happens if the ${kind} is deleted.`,
        ...(isEverywhere
          ? []
          : [
              `The ${kind} is configured only on ${nodes.join(', ')}. On other nodes the resource does nothing.`,
            ]),
        ...(isShared
          ? [`It uses ${kp2pcmAgent}, because pcs refuses two resources of Route with one destination.`]
          : []),
        ...(unused.length > 0 ? [`The kernel does not use ${unused.join(' and ')}, so it is left out.`] : []),
      ];
      return {
        resource,
        outcomes: explainLinesInReport(from, tracked ? 'equivalent' : 'exact', reasons.join(' ')),
      };
    },
  );
  const resources = translations.map(({ resource }) => resource);
  return {
    resources,
    groupMembers: [{ group, place: 'routing', members: resources.map(({ id }) => id) }],
    outcomes: [
      ...explainLinesInReport(
        listInstanceConfigsOfAllNodes(source).flatMap(({ directive }) =>
          findLinesByKeyword(directive, `virtual_${kind}s`),
        ),
        'equivalent',
        `The ${kind}s in this block are members of the group ${group} and start after the VIPs.`,
      ),
      ...translations.flatMap(({ outcomes }) => outcomes),
    ],
  };
}

/**
 * Creates a manual step for the virtual routes or policy rules of instances that get no resource group. Without a
 * resource group, Pacemaker cannot add these routes or rules.
 */
function reportUntranslatedRoutesOrRules<Entry>(
  { kind, pluralName }: Routing<Entry>,
  { cluster, groups }: RuleContext,
): Contribution {
  const grouped = new Set(groups.map(({ source }) => source));
  const [first, ...others] = cluster.groups
    .filter((group) => !grouped.has(group))
    .flatMap(listInstanceConfigsOfAllNodes)
    .flatMap(({ directive }) => findLinesByKeyword(directive, `virtual_${kind}s`));
  if (!first) return {};
  return requireManualStep(
    `Carry over virtual_${kind}s`,
    [first, ...others],
    `All VIPs of the instance are in the resource groups of other instances, so it has no group that could add its ${pluralName}.`,
    'Add them to the network configuration of the node that needs them, or give the instance a VIP of its own.',
  );
}
