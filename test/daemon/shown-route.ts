import type { ConfigNode } from './reading.ts';
import { numberOfName } from './routing-files.ts';

type Route = ConfigNode['staticRoutes'][number];
type Rule = ConfigNode['staticRules'][number];
type Nexthop = Route['nexthops'][number];
type Metric = Route['metrics']['mtu'];
type Text = string | number | null | undefined;

/** Formats a route as Keepalived's configuration dump does, but without the marker for an installed route. */
export function shownRoute(route: Route): string {
  const { metrics, realms } = route;
  return line(
    route.placement,
    route.type === 'unicast' ? '' : route.type,
    shownNetwork(route.destination),
    option('from', shownNetwork(route.sourceSelector)),
    option('src', route.preferredSource),
    option('tos', shownNumber('tos', route.tos)),
    shownEncapsulation(route.encapsulation),
    shownGateway(route.gateway),
    option('dev', route.device),
    route.table === 254 ? '' : option('table', shownNumber('table', route.table)),
    option('proto', shownNumber('protocol', route.protocol)),
    option('scope', shownNumber('scope', route.scope)),
    option('metric', route.metric),
    route.family === 'ipv4' && route.onLink ? 'onlink' : '',
    shownRealms(realms, realmsOf(realms) >>> 16 > 0),
    option('expires', route.expiresMs === null ? null : `${route.expiresMs / 1000}sec`),
    // Append `lock` without a space, because Keepalived's dump prints it that way for congctl.
    option('congctl', metrics.congctl && `${metrics.congctl.value}${metrics.congctl.locked ? 'lock' : ''}`),
    shownTime('rtt', metrics.rttMs),
    shownTime('rttvar', metrics.rttvarMs),
    shownTime('rto_min', metrics.rtoMinMs),
    metrics.ecn ? 'features ecn' : '',
    shownMetric('mtu', metrics.mtu),
    option('window', metrics.window),
    shownMetric('ssthresh', metrics.ssthresh),
    shownMetric('cwnd', metrics.cwnd),
    shownMetric('advmss', metrics.advmss),
    shownMetric('reordering', metrics.reordering),
    option('hoplimit', metrics.hoplimit),
    option('initcwnd', metrics.initcwnd),
    option('initrwnd', metrics.initrwnd),
    option('quickack', metrics.quickack),
    option('pref', route.preference === null ? null : (preferences[route.preference] ?? 'unknown')),
    option('fastopen_no_cookie', metrics.fastopenNoCookie),
    route.ttlPropagate === null ? '' : `ttl-propagate ${route.ttlPropagate ? 'en' : 'dis'}abled`,
    // Choose between `realm A` and `realms A/B` from the realms of the route, not those of the nexthop. Keepalived's
    // dump does the same.
    ...route.nexthops.map((nexthop) => shownNexthop(nexthop, realmsOf(realms) >>> 16 > 0)),
    route.tracked ? '' : 'no_track',
    option('track_group', route.trackGroup),
  );
}

const preferences: Readonly<Record<number, string>> = { 0: 'medium', 1: 'high', 3: 'low' };

/** Formats a routing rule as Keepalived's configuration dump does. */
export function shownRule(rule: Rule): string {
  const { source, destination, fwmark, fwmarkMask: mask } = rule;
  const range = (value: Rule['userIds']) => value && `${value.first}-${value.last}`;
  const realms = realmsOf(rule.realms);
  return line(
    !source && !destination && rule.family === 'ipv6' ? 'inet6' : '',
    rule.inverted ? 'not' : '',
    `from ${shownNetwork(source) || 'all'}`,
    option('to', shownNetwork(destination)),
    `priority ${rule.preference}`,
    `tos 0x${Number(shownNumber('tos', rule.tos ?? 0)).toString(16)}`,
    option('fwmark', fwmark === null ? null : `0x${fwmark.toString(16)}${shownMask(mask)}`),
    option('iif', rule.incomingInterface),
    option('oif', rule.outgoingInterface),
    option('suppress_prefixlen', rule.suppressPrefixLength),
    option('suppress_ifgroup', shownNumber('group', rule.suppressGroup)),
    option('tunnel-id', rule.tunnelId || null),
    option('uidrange', range(rule.userIds)),
    rule.action === 'l3mdev' ? 'l3mdev' : '',
    option('protocol', rule.protocol),
    option('ipproto', shownNumber('transport', rule.transport)),
    option('sport', range(rule.sourcePorts)),
    option('dport', range(rule.destinationPorts)),
    realms === 0 ? '' : `realms ${realms >>> 16}/${realms & 0xffff}`,
    shownAction(rule),
    rule.tracked ? '' : 'no_track',
    option('track_group', rule.trackGroup),
  );
}

function shownAction({ action, table, gotoPreference }: Rule): string {
  if (action === 'table') return `lookup ${shownNumber('table', table)}`;
  if (action === 'l3mdev') return 'lookup 0';
  if (action === 'goto') return `goto ${gotoPreference}`;
  return action === 'nop' ? 'nop' : `type ${action}`;
}

function shownMask(mask: number | null): string {
  return mask === null || mask === 0xffffffff ? '' : `/0x${mask.toString(16)}`;
}

function line(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join(' ');
}

function option(name: string, value: Text): string {
  return value === undefined || value === null || value === '' ? '' : `${name} ${value}`;
}

function shownNumber(kind: Parameters<typeof numberOfName>[0], value: Text): Text {
  return typeof value === 'string' ? numberOfName(kind, value) : value;
}

/** Formats a network as Keepalived's dump does: a single address is printed without `/32` or `/128`. */
function shownNetwork(network: string | null): string {
  return network?.replace(network.includes(':') ? /\/128$/ : /\/32$/, '') ?? '';
}

function shownGateway(gateway: string | null): string {
  return gateway === null ? '' : `via inet${gateway.includes(':') ? '6' : ''} ${gateway}`;
}

function realmsOf(realms: Route['realms']): number {
  const numbers = realms.map((realm) => Number(shownNumber('realm', realm)));
  return numbers.reduce((sum, number) => sum * 65_536 + number, 0);
}

function shownRealms(realms: Route['realms'], asPair: boolean): string {
  const value = realmsOf(realms);
  if (value === 0) return '';
  return asPair ? `realms ${value >>> 16}/${value & 0xffff}` : `realm ${value & 0xffff}`;
}

function shownMetric(name: string, metric: Metric): string {
  return metric ? `${name} ${metric.locked ? 'lock ' : ''}${metric.value}` : '';
}

/** Formats a time metric of a route, such as rtt. It has six significant digits, like Keepalived's `%g` format. */
function shownTime(name: string, metric: Metric): string {
  if (!metric) return '';
  const digits = (value: number) => String(Number(value.toPrecision(6)));
  const time = metric.value >= 1000 ? `${digits(metric.value / 1000)}s` : `${digits(metric.value)}ms`;
  return `${name} ${metric.locked ? 'lock ' : ''}${time}`;
}

function shownNexthop(nexthop: Nexthop, asPair: boolean): string {
  return line(
    'nexthop',
    shownGateway(nexthop.gateway),
    option('dev', nexthop.device),
    option('weight', nexthop.weight),
    nexthop.onLink ? 'onlink' : '',
    shownRealms(nexthop.realms, asPair),
    shownEncapsulation(nexthop.encapsulation),
  );
}

function shownEncapsulation(encapsulation: Route['encapsulation']): string {
  if (!encapsulation) return '';
  const { kind } = encapsulation;
  if (kind === 'mpls') {
    const last = encapsulation.labels.length - 1;
    const labels = encapsulation.labels.map((label, index) =>
      (label * 4096 + (index === last ? 256 : 0)).toString(16),
    );
    return line('encap mpls', labels.join('/'));
  }
  if (kind === 'ila') return `encap ila ${shownLocator(encapsulation.locator)}`;
  const is6 = kind === 'ip6';
  return line(
    `encap ${kind}`,
    option('id', encapsulation.id),
    option('dst', encapsulation.destination),
    option('src', encapsulation.source),
    option(is6 ? 'tc' : 'tos', shownNumber('tos', encapsulation.tos)),
    option(is6 ? 'hoplimit' : 'ttl', encapsulation.ttl),
    option('flags', encapsulation.flags === null ? null : `0x${encapsulation.flags.toString(16)}`),
  );
}

/**
 * Formats the ILA locator of a route as Keepalived's dump does: its eight bytes as one little-endian decimal number.
 */
function shownLocator(locator: string | null): string {
  const groups = (locator ?? '0:0:0:0').split(':').map((group) => BigInt(`0x${group}`));
  const bytes = groups.flatMap((group) => [group >> 8n, group & 255n]);
  return String(bytes.reduceRight((sum, byte) => (sum << 8n) | byte, 0n));
}
