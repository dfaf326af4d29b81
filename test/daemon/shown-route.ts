import type { ConfigNode } from './reading.ts';
import { hashRoutingNameToNumber } from './routing-files.ts';

type Route = ConfigNode['staticRoutes'][number];
type Rule = ConfigNode['staticRules'][number];
type Nexthop = Route['nexthops'][number];
type Metric = Route['metrics']['mtu'];
type Text = string | number | null | undefined;

/** Formats a route as Keepalived's configuration dump does, but without the marker for an installed route. */
export function formatRouteLikeKeepalived(route: Route): string {
  const { metrics, realms } = route;
  return joinNonEmptyWords(
    route.placement,
    route.type === 'unicast' ? '' : route.type,
    formatNetwork(route.destination),
    formatOptionIfSet('from', formatNetwork(route.sourceSelector)),
    formatOptionIfSet('src', route.preferredSource),
    formatOptionIfSet('tos', resolveNameToNumber('tos', route.tos)),
    formatEncapsulation(route.encapsulation),
    formatGateway(route.gateway),
    formatOptionIfSet('dev', route.device),
    route.table === 254 ? '' : formatOptionIfSet('table', resolveNameToNumber('table', route.table)),
    formatOptionIfSet('proto', resolveNameToNumber('protocol', route.protocol)),
    formatOptionIfSet('scope', resolveNameToNumber('scope', route.scope)),
    formatOptionIfSet('metric', route.metric),
    route.family === 'ipv4' && route.onLink ? 'onlink' : '',
    formatRealms(realms, packRealmsIntoNumber(realms) >>> 16 > 0),
    formatOptionIfSet('expires', route.expiresMs === null ? null : `${route.expiresMs / 1000}sec`),
    // Append `lock` without a space, because Keepalived's dump prints it that way for congctl.
    formatOptionIfSet(
      'congctl',
      metrics.congctl && `${metrics.congctl.value}${metrics.congctl.locked ? 'lock' : ''}`,
    ),
    formatTimeMetric('rtt', metrics.rttMs),
    formatTimeMetric('rttvar', metrics.rttvarMs),
    formatTimeMetric('rto_min', metrics.rtoMinMs),
    metrics.ecn ? 'features ecn' : '',
    formatRouteMetric('mtu', metrics.mtu),
    formatOptionIfSet('window', metrics.window),
    formatRouteMetric('ssthresh', metrics.ssthresh),
    formatRouteMetric('cwnd', metrics.cwnd),
    formatRouteMetric('advmss', metrics.advmss),
    formatRouteMetric('reordering', metrics.reordering),
    formatOptionIfSet('hoplimit', metrics.hoplimit),
    formatOptionIfSet('initcwnd', metrics.initcwnd),
    formatOptionIfSet('initrwnd', metrics.initrwnd),
    formatOptionIfSet('quickack', metrics.quickack),
    formatOptionIfSet(
      'pref',
      route.preference === null ? null : (preferences[route.preference] ?? 'unknown'),
    ),
    formatOptionIfSet('fastopen_no_cookie', metrics.fastopenNoCookie),
    route.ttlPropagate === null ? '' : `ttl-propagate ${route.ttlPropagate ? 'en' : 'dis'}abled`,
    // Choose between `realm A` and `realms A/B` from the realms of the route, not those of the nexthop. Keepalived's
    // dump does the same.
    ...route.nexthops.map((nexthop) => formatNexthop(nexthop, packRealmsIntoNumber(realms) >>> 16 > 0)),
    route.tracked ? '' : 'no_track',
    formatOptionIfSet('track_group', route.trackGroup),
  );
}

const preferences: Readonly<Record<number, string>> = { 0: 'medium', 1: 'high', 3: 'low' };

/** Formats a routing rule as Keepalived's configuration dump does. */
export function formatRuleLikeKeepalived(rule: Rule): string {
  const { source, destination, fwmark, fwmarkMask: mask } = rule;
  const formatRange = (value: Rule['userIds']) => value && `${value.first}-${value.last}`;
  const realms = packRealmsIntoNumber(rule.realms);
  return joinNonEmptyWords(
    !source && !destination && rule.family === 'ipv6' ? 'inet6' : '',
    rule.inverted ? 'not' : '',
    `from ${formatNetwork(source) || 'all'}`,
    formatOptionIfSet('to', formatNetwork(destination)),
    `priority ${rule.preference}`,
    `tos 0x${Number(resolveNameToNumber('tos', rule.tos ?? 0)).toString(16)}`,
    formatOptionIfSet('fwmark', fwmark === null ? null : `0x${fwmark.toString(16)}${formatFwmarkMask(mask)}`),
    formatOptionIfSet('iif', rule.incomingInterface),
    formatOptionIfSet('oif', rule.outgoingInterface),
    formatOptionIfSet('suppress_prefixlen', rule.suppressPrefixLength),
    formatOptionIfSet('suppress_ifgroup', resolveNameToNumber('group', rule.suppressGroup)),
    formatOptionIfSet('tunnel-id', rule.tunnelId || null),
    formatOptionIfSet('uidrange', formatRange(rule.userIds)),
    rule.action === 'l3mdev' ? 'l3mdev' : '',
    formatOptionIfSet('protocol', rule.protocol),
    formatOptionIfSet('ipproto', resolveNameToNumber('transport', rule.transport)),
    formatOptionIfSet('sport', formatRange(rule.sourcePorts)),
    formatOptionIfSet('dport', formatRange(rule.destinationPorts)),
    realms === 0 ? '' : `realms ${realms >>> 16}/${realms & 0xffff}`,
    formatRuleAction(rule),
    rule.tracked ? '' : 'no_track',
    formatOptionIfSet('track_group', rule.trackGroup),
  );
}

function formatRuleAction({ action, table, gotoPreference }: Rule): string {
  if (action === 'table') return `lookup ${resolveNameToNumber('table', table)}`;
  if (action === 'l3mdev') return 'lookup 0';
  if (action === 'goto') return `goto ${gotoPreference}`;
  return action === 'nop' ? 'nop' : `type ${action}`;
}

function formatFwmarkMask(mask: number | null): string {
  return mask === null || mask === 0xffffffff ? '' : `/0x${mask.toString(16)}`;
}

function joinNonEmptyWords(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join(' ');
}

function formatOptionIfSet(name: string, value: Text): string {
  return value === undefined || value === null || value === '' ? '' : `${name} ${value}`;
}

function resolveNameToNumber(kind: Parameters<typeof hashRoutingNameToNumber>[0], value: Text): Text {
  return typeof value === 'string' ? hashRoutingNameToNumber(kind, value) : value;
}

/** Formats a network as Keepalived's dump does: a single address is printed without `/32` or `/128`. */
function formatNetwork(network: string | null): string {
  return network?.replace(network.includes(':') ? /\/128$/ : /\/32$/, '') ?? '';
}

function formatGateway(gateway: string | null): string {
  return gateway === null ? '' : `via inet${gateway.includes(':') ? '6' : ''} ${gateway}`;
}

function packRealmsIntoNumber(realms: Route['realms']): number {
  const numbers = realms.map((realm) => Number(resolveNameToNumber('realm', realm)));
  return numbers.reduce((sum, number) => sum * 65_536 + number, 0);
}

function formatRealms(realms: Route['realms'], asPair: boolean): string {
  const value = packRealmsIntoNumber(realms);
  if (value === 0) return '';
  return asPair ? `realms ${value >>> 16}/${value & 0xffff}` : `realm ${value & 0xffff}`;
}

function formatRouteMetric(name: string, metric: Metric): string {
  return metric ? `${name} ${metric.locked ? 'lock ' : ''}${metric.value}` : '';
}

/** Formats a time metric of a route, such as rtt. It has six significant digits, like Keepalived's `%g` format. */
function formatTimeMetric(name: string, metric: Metric): string {
  if (!metric) return '';
  const roundToSixDigits = (value: number) => String(Number(value.toPrecision(6)));
  const time =
    metric.value >= 1000
      ? `${roundToSixDigits(metric.value / 1000)}s`
      : `${roundToSixDigits(metric.value)}ms`;
  return `${name} ${metric.locked ? 'lock ' : ''}${time}`;
}

function formatNexthop(nexthop: Nexthop, asPair: boolean): string {
  return joinNonEmptyWords(
    'nexthop',
    formatGateway(nexthop.gateway),
    formatOptionIfSet('dev', nexthop.device),
    formatOptionIfSet('weight', nexthop.weight),
    nexthop.onLink ? 'onlink' : '',
    formatRealms(nexthop.realms, asPair),
    formatEncapsulation(nexthop.encapsulation),
  );
}

function formatEncapsulation(encapsulation: Route['encapsulation']): string {
  if (!encapsulation) return '';
  const { kind } = encapsulation;
  if (kind === 'mpls') {
    const last = encapsulation.labels.length - 1;
    const labels = encapsulation.labels.map((label, index) =>
      (label * 4096 + (index === last ? 256 : 0)).toString(16),
    );
    return joinNonEmptyWords('encap mpls', labels.join('/'));
  }
  if (kind === 'ila') return `encap ila ${formatIlaLocator(encapsulation.locator)}`;
  const is6 = kind === 'ip6';
  return joinNonEmptyWords(
    `encap ${kind}`,
    formatOptionIfSet('id', encapsulation.id),
    formatOptionIfSet('dst', encapsulation.destination),
    formatOptionIfSet('src', encapsulation.source),
    formatOptionIfSet(is6 ? 'tc' : 'tos', resolveNameToNumber('tos', encapsulation.tos)),
    formatOptionIfSet(is6 ? 'hoplimit' : 'ttl', encapsulation.ttl),
    formatOptionIfSet('flags', encapsulation.flags === null ? null : `0x${encapsulation.flags.toString(16)}`),
  );
}

/**
 * Formats the ILA locator of a route as Keepalived's dump does: its eight bytes as one little-endian decimal number.
 */
function formatIlaLocator(locator: string | null): string {
  const groups = (locator ?? '0:0:0:0').split(':').map((group) => BigInt(`0x${group}`));
  const bytes = groups.flatMap((group) => [group >> 8n, group & 255n]);
  return String(bytes.reduceRight((sum, byte) => (sum << 8n) | byte, 0n));
}
