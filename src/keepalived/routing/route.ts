import { entryShapes, findOptionBySpelling, routeTypes } from '../../../grammar/directives/entries.ts';
import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import { isReleaseAtLeast } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import type { BoundDirective } from '../words/bound-directive.ts';
import { EntryWords } from '../words/entry-words.ts';
import {
  expandDefaultRouteToZeroPrefix,
  type Family,
  type IpAddress,
  type Network,
  parseIpAddress,
} from '../words/ip-address.ts';
import {
  isValidInterfaceName,
  type ReadingLog,
  readStrictDecimal,
  readStrictInteger,
  reportInvalidInterfaceName,
} from '../words/reading-log.ts';
import {
  type Encapsulation,
  type NamedNumber,
  type Nexthop,
  parseCStyleUnsignedInteger,
  type Route,
  type RouteMetrics,
  type RulePreferences,
  readIproute2NameOrNumber,
  readRoutingRealms,
  routingNames,
} from './routing-configuration.ts';

// This file parses the lines of virtual_routes and static_routes. rule.ts uses the first few functions too.

/**
 * Looks up the parser for an option of a route or rule in `options`. If the option has two names, such as `table` and
 * `lookup`, both names find the same parser.
 */
export function findRouteOrRuleOptionParser<Reader>(
  options: Readonly<Record<string, Reader>>,
  kind: 'route' | 'rule',
  word: string,
): Reader | undefined {
  return getOwnProperty(options, findOptionBySpelling(entryShapes[kind], word)?.words[0] ?? word);
}

/** The routing protocol number with which Keepalived marks its own routes and rules. */
export const keepalivedRouteProtocol = 18;

export interface EntryContext {
  readonly log: ReadingLog;
  readonly preferences: RulePreferences;
  /**
   * The names of the track_group blocks that keepalived.conf defines above the current line. The field is set only
   * while a static address, static route or static rule is parsed, because only those can name a track_group.
   */
  readonly trackGroups?: readonly string[];
}

/**
 * Applies the option inet or inet6 of a route or rule. Because of a bug, Keepalived skips the word after this option
 * (measured with 2.2.7).
 */
export function readAddressFamilyOption(words: EntryWords, family: Family): undefined {
  const { last } = words;
  words.requireSameAddressFamily(family);
  const skippedWord = words.skipWord();
  if (skippedWord === undefined) return;
  words.log.reportConfigProblem(keepalivedFindings.lostWord, {
    summary: `'${skippedWord}' after ${last.value} is lost`,
    detail: 'Keepalived skips the word after an address family, and continues with the next one.',
    at: last.span,
    help: `remove ${last.value}: Keepalived derives the family from the addresses`,
  });
}

export function readRealmsOption(words: EntryWords): readonly NamedNumber[] | undefined {
  const realms = readRoutingRealms(words);
  if (!realms) words.markListEntryInvalid(`realms ${words.last.value} cannot be used`);
  words.requireSameAddressFamily('ipv4');
  return realms;
}

/**
 * Reads a network such as 10.0.0.0/8, which is the destination of a route or the `from` or `to` of a rule.
 * The network may also be the word `default`, `any` or `all`. Keepalived refuses these words if an earlier option on
 * the line has already chosen IPv4 or IPv6.
 * @param messagePrefix - Text such as `from `, which the error message shows before the refused word.
 */
export function readNetworkPrefixOfRouteOrRule(
  words: EntryWords,
  option: string,
  messagePrefix = '',
): Network | 'default' | undefined {
  const network = words.readNetwork(option);
  if (network !== 'default') words.requireSameAddressFamily(network?.family);
  else if (words.family !== undefined)
    words.markListEntryInvalid(
      `${messagePrefix}${words.last.value} is after an address or a family: it must come first`,
    );
  return network;
}

function readIpAddressOfRouteOption(words: EntryWords, option: string): IpAddress | undefined {
  const address = words.readNextWordAsAddress(option);
  words.requireSameAddressFamily(address?.family);
  return address;
}

export function readInterfaceOption(words: EntryWords): string {
  const name = words.readWord();
  if (!words.hasFailed && !isValidInterfaceName(name))
    reportInvalidInterfaceName('dev', name, words.last.span, words.log);
  return name;
}

export function reportUndefinedTrackGroup(name: string, words: EntryWords): void {
  if (words.hasFailed) return;
  words.log.reportConfigProblem(keepalivedFindings.notTracked, {
    summary: `track_group ${name}: no such group at this point`,
    detail:
      'Keepalived finds only groups that are defined above the entry. It keeps the entry without the group.',
    at: words.last.span,
    help: `define track_group ${name} above the entry, or correct the name`,
  });
}

/**
 * Returns the `protocol` and `track_group` options of a route or rule as Keepalived really applies them. Warns if
 * Keepalived ignores the value that the user wrote.
 */
export function getEffectiveRouteOrRuleOptions(
  words: EntryWords,
  kind: 'route' | 'rule',
  { tracked, protocol, trackGroup }: Pick<Route, 'tracked' | 'protocol' | 'trackGroup'>,
  device: string | undefined,
) {
  // Keepalived sets its own protocol number, 18, on every route or rule that it monitors.
  if (tracked && protocol !== undefined && protocol !== keepalivedRouteProtocol)
    words.warnThatOptionIsIgnored(
      `protocol ${protocol}`,
      `a tracked ${kind} has ${keepalivedRouteProtocol}, keepalived's own`,
    );
  if (trackGroup !== undefined && device === undefined)
    words.warnThatOptionIsIgnored(`track_group ${trackGroup}`, `a ${kind} needs dev for it`);
  return {
    ...(tracked && { protocol: keepalivedRouteProtocol }),
    trackGroup: device === undefined ? undefined : trackGroup,
  };
}

/**
 * Reads the nexthops of a route, up to the end of the line. If a nexthop is invalid, Keepalived still creates the
 * route, but only with the nexthops that come before the invalid one.
 */
function readNexthops(words: EntryWords): Nexthop[] {
  const nexthops: Nexthop[] = [];
  let problem: string | undefined;
  do {
    const nexthop: Nexthop = { onLink: false };
    while (problem === undefined && !words.isDone) {
      const option = getOwnProperty(nexthopOptions, words.peekWord() ?? '');
      if (!option) break;
      words.skipWord();
      const parseResult = option(words, nexthop);
      if (typeof parseResult === 'string') problem = parseResult;
      else Object.assign(nexthop, parseResult);
    }
    if (problem === undefined) nexthops.push(nexthop);
  } while (problem === undefined && words.consumeWordIfEquals('nexthop'));
  if (problem === undefined && !words.isDone) problem = `'${words.peekWord()}' is not an option of a nexthop`;
  if (problem !== undefined && !words.hasFailed) {
    const kept = nexthops.length === 0 ? 'no nexthop' : `the first ${nexthops.length}`;
    words.warnThatOptionIsIgnored('the rest of the line', `${problem}; the route has ${kept}`);
  }
  return nexthops;
}

/**
 * Parses one option of a nexthop. If the option is invalid, the result is a string with the reason, and Keepalived
 * drops this nexthop and all later ones.
 */
type NexthopOptionReader = (words: EntryWords, nexthop: Nexthop) => Partial<Nexthop> | string;

const mixedFamiliesProblem = 'it mixes IPv4 and IPv6';

function readNexthopGateway(words: EntryWords): Partial<Nexthop> | string {
  const isIpv4 = words.consumeWordIfEquals('inet');
  const requestedFamily = isIpv4 ? 'ipv4' : words.consumeWordIfEquals('inet6') ? 'ipv6' : words.family;
  if (words.family !== undefined && words.family !== requestedFamily) return mixedFamiliesProblem;
  words.family = requestedFamily;
  const text = words.readWord();
  const gateway = parseIpAddress(text);
  if (!gateway) return `${text} is not an address`;
  if (requestedFamily !== undefined && requestedFamily !== gateway.family) return mixedFamiliesProblem;
  words.family = gateway.family;
  return { gateway };
}

function readNexthopWeight(words: EntryWords): Partial<Nexthop> | string {
  const text = words.readWord();
  const weight = readStrictInteger(text, 1, 256);
  return weight === undefined ? `weight ${text} is not from 1 to 256` : { weight };
}

function readNexthopRealms(words: EntryWords): Partial<Nexthop> | string {
  const realms = readRoutingRealms(words);
  if (!realms) return `realms ${words.last.value} cannot be used`;
  if (words.family === 'ipv6') return 'realms are for IPv4';
  words.family = 'ipv4';
  return { realms };
}

/** Maps the keyword of each nexthop option, such as `via` or `weight`, to the function that parses its value. */
const nexthopOptions: Readonly<Record<string, NexthopOptionReader>> = {
  via: readNexthopGateway,
  dev: (words) => ({ device: readInterfaceOption(words) }),
  weight: readNexthopWeight,
  onlink: () => ({ onLink: true }),
  encap: (words, { encapsulation }) => ({ encapsulation: readRouteEncapsulation(words) ?? encapsulation }),
  realms: readNexthopRealms,
  as: () => 'address translation is not supported',
};

type Tunnel = Extract<Encapsulation, { type: 'ip' | 'ip6' }>;

/** Reads the encapsulation type after `encap`, and all attributes that follow it. */
function readRouteEncapsulation(words: EntryWords): Encapsulation | undefined {
  const type = words.skipWord();
  if (type === 'ip' || type === 'ip6') return readTunnelAttributes(type, words);
  if (type === 'mpls') return { type, labels: readMplsLabels(words) };
  if (type === 'ila') return { type, locator: readIlaLocator(words) };
  // If the encapsulation type is missing or unknown, Keepalived ignores the option and keeps the route.
  if (type === undefined) words.warnThatOptionIsIgnored('encap', 'no type follows');
  else words.warnThatOptionIsIgnored(`encap ${type}`, 'not a type that Keepalived knows');
  // If the type after `encap` is unknown, Keepalived skips both the type and the word after it (measured with 2.2.7).
  words.skipWord();
  return undefined;
}

/**
 * Reads the tunnel attributes after `encap ip` or `encap ip6`, such as `id 5 dst 10.0.0.1`. Reading stops at the first
 * attribute with an invalid value. The caller then parses that attribute as an ordinary route option.
 */
function readTunnelAttributes(type: Tunnel['type'], words: EntryWords): Tunnel {
  const tunnel: Tunnel = { type };
  let problem: string | undefined;
  while (problem === undefined && words.left > 1) {
    const read = getOwnProperty(attributeReaders[type], words.readWord());
    const pair = read?.(words);
    if (pair && typeof pair !== 'string') Object.assign(tunnel, pair);
    else {
      problem = pair;
      if (read) words.moveBackOneWord();
      words.moveBackOneWord();
      if (problem === undefined) break;
    }
  }
  if (!tunnel.destination && tunnel.id === undefined) problem ??= 'neither dst nor id is given';
  if (problem === undefined) return tunnel;
  words.warnThatOptionIsIgnored(`the addresses of encap ${type}`, problem);
  return { ...tunnel, destination: undefined, source: undefined };
}

/**
 * Parses one attribute of `encap ip` or `encap ip6`. If the value is invalid, the result is a string with the reason.
 */
type AttributeReader = (words: EntryWords) => Partial<Tunnel> | string;

const createParsersForTunnelOptions = (family: 'ipv4' | 'ipv6', tos: string, ttl: string) => ({
  id: createParserForNumericTunnelOption('id', 2 ** 64),
  dst: createParserForTunnelAddress('destination', family),
  src: createParserForTunnelAddress('source', family),
  [tos]: (words: EntryWords) => ({ tos: readIproute2NameOrNumber(words, routingNames.tos) }),
  [ttl]: createParserForNumericTunnelOption('ttl', 255, ttl),
  flags: createParserForNumericTunnelOption('flags', 65_535),
});
const attributeReaders: Readonly<Record<Tunnel['type'], Readonly<Record<string, AttributeReader>>>> = {
  ip: createParsersForTunnelOptions('ipv4', 'tos', 'ttl'),
  ip6: createParsersForTunnelOptions('ipv6', 'tc', 'hoplimit'),
};

function createParserForNumericTunnelOption(
  field: 'id' | 'ttl' | 'flags',
  maxValue: number,
  optionName: string = field,
): AttributeReader {
  return (words) => {
    const text = words.readWord();
    const value = readStrictInteger(text, 0, maxValue);
    if (value === undefined) return `${optionName} ${text} is not a valid number`;
    // Keepalived uses only 32 of the 64 bits of a tunnel id (measured with 2.2.7).
    return { [field]: field === 'id' ? Number(BigInt.asUintN(32, BigInt(text.trim()))) : value };
  };
}

function createParserForTunnelAddress(
  field: 'destination' | 'source',
  family: 'ipv4' | 'ipv6',
): AttributeReader {
  return (words) => {
    const text = words.readWord();
    const value = parseIpAddress(text);
    return value?.family === family ? { [field]: value } : `${text} is not an ${family} address`;
  };
}

/** Reads the MPLS labels of a route. Keepalived 2.2.7 accepts at most two. */
function readMplsLabels(words: EntryWords): number[] {
  const text = words.skipWord();
  const labels = (text ?? '').split('/').flatMap((label) => {
    const number = /^[\s-]/.test(label) ? undefined : parseCStyleUnsignedInteger(label);
    return number !== undefined && number <= 0xfffff ? number : [];
  });
  if (text !== undefined && labels.length <= 2 && labels.length === text.split('/').length) return labels;
  words.warnThatOptionIsIgnored('the labels of encap mpls', `${text ?? 'nothing'} is not a list of labels`);
  return [];
}

/**
 * Reads the value after `encap ila` (Identifier Locator Addressing). It looks like half an IPv6 address, such as
 * 2001:db8:0:1.
 */
function readIlaLocator(words: EntryWords): string | undefined {
  const text = words.skipWord();
  if (text !== undefined && /^\s*(?:[0-9a-fA-F]{1,4}:){3}[0-9a-fA-F]{1,4}$/.test(text)) return text;
  return words.warnThatOptionIsIgnored('the locator of encap ila', `${text ?? 'nothing'} is not valid`);
}

/** Maps each route metric that is a plain number to its field in `RouteMetrics` and its maximum value. */
const numericMetrics: Readonly<Record<string, readonly [keyof RouteMetrics, number]>> = {
  hoplimit: ['hoplimit', 255],
  window: ['window', 4_294_967_295],
  initcwnd: ['initcwnd', 4_294_967_295],
  initrwnd: ['initrwnd', 4_294_967_295],
  quickack: ['quickack', 1],
  fastopen_no_cookie: ['fastopenNoCookie', 1],
};

/**
 * The route metrics whose value is a time. Each has its field name in `RouteMetrics` and its scale. For example, the
 * scale of rtt is 8, because the kernel counts rtt in eighths of a millisecond.
 */
const timeMetrics: Readonly<Record<string, readonly [keyof RouteMetrics, number]>> = {
  rtt: ['rtt', 8],
  rttvar: ['rttvar', 4],
  rto_min: ['rtoMin', 1],
};

const lockableMetrics = [
  'mtu',
  'advmss',
  'reordering',
  'cwnd',
  'ssthresh',
  'congctl',
  ...Object.keys(timeMetrics),
];

/** Reads the value of a route metric into `metrics`. Returns false if `name` is not a metric. */
function readRouteMetric(words: EntryWords, name: string, metrics: RouteMetrics): boolean {
  const [number, time] = [getOwnProperty(numericMetrics, name), getOwnProperty(timeMetrics, name)];
  const setMetric = (field: string, value: unknown) => Object.assign(metrics, { [field]: value });
  if (number) setMetric(number[0], words.readInteger(name, number[1]));
  else if (name === 'features') {
    const text = words.readWord();
    if (text === 'ecn') setMetric('ecn', true);
    else words.warnThatOptionIsIgnored(`features ${text}`, 'only ecn is supported');
  } else if (lockableMetrics.includes(name)) {
    const locked = words.consumeWordIfEquals('lock');
    if (time) {
      const text = words.readWord();
      const value = parseRouteTimeMetricAsMs(text, time[1]);
      if (value === undefined) words.markListEntryInvalid(`${name} ${text} is not a time`);
      setMetric(time[0], { value, locked });
    } else
      setMetric(name, { value: name === 'congctl' ? words.readWord() : words.readInteger(name), locked });
  } else return false;
  return true;
}

const minTimeMetricMs = 200;
const maxTimeMetricMs = 120_000;

/**
 * Converts the value of the route option rtt, rttvar or rto_min to milliseconds. The value may be `300ms`, `1.5s`, or a
 * plain number in the kernel's unit. The result is limited to the range from 200 to 120000. Returns undefined if the
 * text is invalid or its number is too large.
 * @param unitsPerMs - The number of kernel units in one millisecond, such as 8 for rtt.
 */
export function parseRouteTimeMetricAsMs(text: string, unitsPerMs: number): number | undefined {
  const unit = text.search(/[sS]/);
  const isRaw = unit < 0;
  if (!isRaw && !/^(?:s|sec|secs)$/i.test(text.slice(unit))) return undefined;
  const isMs = !isRaw && /m$/i.test(text.slice(0, unit));
  const digits = isRaw ? text : text.slice(0, isMs ? unit - 1 : unit);
  if ((digits === '' && !isRaw) || /[eE]/.test(digits)) return undefined;
  const isSeconds = !isRaw && !isMs;
  const high = maxTimeMetricMs * unitsPerMs;
  const value = readStrictDecimal(digits, isSeconds ? 3 : 0, 0, isSeconds ? high / 1000 : high);
  if (value === undefined) return undefined;
  return Math.min(
    maxTimeMetricMs,
    Math.max(minTimeMetricMs, isRaw ? value / unitsPerMs : isSeconds ? value * 1000 : value),
  );
}

/** A route whose options are still being read. */
interface PartialRoute extends Omit<Route, 'family' | 'destination' | 'from'> {
  readonly destination?: Network | 'default' | undefined;
  readonly hasType?: boolean;
}

/** Reads the argument of a route option, and returns the fields of the route that the option sets. */
type RouteOptionReader = (
  words: EntryWords,
  route: PartialRoute,
  name: string,
) => Partial<PartialRoute> | undefined;

const routerPreferenceByName: Readonly<Record<string, number>> = { low: 3, medium: 0, high: 1 };

function readRouteGateway(words: EntryWords): Partial<PartialRoute> | undefined {
  if (words.consumeWordIfEquals('inet')) words.requireSameAddressFamily('ipv4');
  else if (words.consumeWordIfEquals('inet6')) words.requireSameAddressFamily('ipv6');
  return { gateway: readIpAddressOfRouteOption(words, 'via') };
}

function readRouteSourcePrefix(words: EntryWords): Partial<PartialRoute> | undefined {
  const network = words.readNetwork('from');
  if (network === 'default' || network?.family === 'ipv4')
    return words.markListEntryInvalid('from is for IPv6 only');
  words.requireSameAddressFamily(network?.family);
  return { sourceSelector: network };
}

function skipAddressTranslationOption(words: EntryWords): Partial<PartialRoute> | undefined {
  words.consumeWordIfEquals('to') ? words.skipWord() : words.readWord();
  return words.warnThatOptionIsIgnored('as', 'address translation is not supported');
}

function readRouteExpiryTime(words: EntryWords): Partial<PartialRoute> | undefined {
  words.requireSameAddressFamily('ipv6');
  return { expiresSeconds: words.readInteger('expires') };
}

function readRouterPreference(words: EntryWords): Partial<PartialRoute> | undefined {
  words.requireSameAddressFamily('ipv6');
  const text = words.readWord();
  const preference = getOwnProperty(routerPreferenceByName, text) ?? readStrictInteger(text, 0, 255);
  if (preference !== undefined) return { preference };
  return words.markListEntryInvalid(`pref ${text} is neither low, medium, high nor a number`);
}

function readTtlPropagateOption(words: EntryWords): Partial<PartialRoute> | undefined {
  const text = words.readWord();
  if (text !== 'enabled' && text !== 'disabled')
    words.warnThatOptionIsIgnored(
      `ttl-propagate ${text}`,
      'neither enabled nor disabled, and treated as disabled',
    );
  return { ttlPropagate: text === 'enabled' };
}

/** The old syntax `via GATEWAY1 or GATEWAY2` creates a route with two nexthops. */
function readAlternativeGateway(
  words: EntryWords,
  { nexthops, gateway }: PartialRoute,
): Partial<PartialRoute> | undefined {
  if (nexthops.length === 0) {
    const second = words.readNextWordAsAddress('or');
    return {
      gateway: undefined,
      nexthops: [gateway, second].map((address) => ({ gateway: address, onLink: false })),
    };
  }
  words.skipWord();
  return words.warnThatOptionIsIgnored('the second or', 'the first one is used');
}

/**
 * Maps the keyword of each route option, such as `via`, to the function that parses its value. Metrics, track_group,
 * nexthop and the destination are parsed separately.
 */
const routeOptions: Readonly<Record<string, RouteOptionReader>> = {
  inet: (words) => readAddressFamilyOption(words, 'ipv4'),
  inet6: (words) => readAddressFamilyOption(words, 'ipv6'),
  src: (words) => ({ preferredSource: readIpAddressOfRouteOption(words, 'src') }),
  via: readRouteGateway,
  from: readRouteSourcePrefix,
  as: skipAddressTranslationOption,
  table: (words) => ({ table: readIproute2NameOrNumber(words, routingNames.table) }),
  protocol: (words) => ({ protocol: readIproute2NameOrNumber(words, routingNames.protocol) }),
  scope: (words) => ({ scope: readIproute2NameOrNumber(words, routingNames.scope) }),
  tos: (words) => ({ tos: readIproute2NameOrNumber(words, routingNames.tos) }),
  metric: (words, _, name) => ({ metric: words.readInteger(name) }),
  dev: (words) => ({ device: readInterfaceOption(words) }),
  vrf: (words) => ({ vrf: words.readWord() }),
  realms: (words) => ({ realms: readRealmsOption(words) }),
  onlink: () => ({ onLink: true }),
  expires: readRouteExpiryTime,
  pref: readRouterPreference,
  'ttl-propagate': readTtlPropagateOption,
  encap: (words, { encapsulation }) => ({ encapsulation: readRouteEncapsulation(words) ?? encapsulation }),
  no_track: () => ({ tracked: false }),
  add: () => ({ placement: 'add' }),
  prepend: () => ({ placement: 'prepend' }),
  append: () => ({ placement: 'append' }),
  or: readAlternativeGateway,
};

/**
 * Reads an entry of virtual_routes or static_routes. `trackGroups` is given only for static routes. If Keepalived drops
 * the entry, the function reports that and returns undefined.
 */
export function readRoute(entry: BoundDirective, { log, trackGroups }: EntryContext): Route | undefined {
  const words = new EntryWords(entry, log);
  const tracked = isReleaseAtLeast(log.release, '2.0.1');
  const emptyOptions = { onLink: false, metrics: {}, nexthops: [] };
  const route: PartialRoute = { type: 'unicast', placement: 'prepend', table: 254, tracked, ...emptyOptions };
  while (!words.isDone) {
    const word = words.readWord();
    const option = findRouteOrRuleOptionParser(routeOptions, 'route', word);
    if (option) Object.assign(route, option(words, route, word));
    else if (word === 'track_group' && trackGroups) {
      const name = words.readWord();
      if (route.trackGroup !== undefined) words.markListEntryInvalid(`${name} is a second track_group`);
      else if (trackGroups.includes(name)) Object.assign(route, { trackGroup: name });
      else reportUndefinedTrackGroup(name, words);
    } else if (word === 'nexthop') {
      if (route.nexthops.length > 0) words.markListEntryInvalid('nexthop cannot follow or');
      else Object.assign(route, { nexthops: readNexthops(words) });
      break;
    } else if (!readRouteMetric(words, word, route.metrics))
      Object.assign(route, readRouteDestination(words, word));
  }
  if (!route.destination) words.markListEntryInvalid('it has no destination');
  return words.finishParsingListEntry('route') ? buildRouteFromParsedOptions(words, route) : undefined;
}

/** Parses a route type that is given by name, or by a number up to 255. `brd` is short for broadcast. */
export function parseRouteType(word: string): string | undefined {
  if (word === 'brd') return 'broadcast';
  if (routeTypes.includes(word)) return word;
  const number = word.startsWith('-') ? undefined : parseCStyleUnsignedInteger(word);
  return number === undefined || number > 255 ? undefined : (routeTypes[number - 1] ?? String(number));
}

/**
 * Reads the destination network of a route. The word `to` or a route type such as `blackhole` may come before the
 * network, but not both (measured with 2.2.7).
 */
function readRouteDestination(words: EntryWords, word: string): Partial<PartialRoute> {
  const type = word === 'to' ? undefined : parseRouteType(word);
  if (type === undefined && word !== 'to') words.moveBackOneWord();
  const destination = readNetworkPrefixOfRouteOrRule(words, 'destination');
  // Remember that the line names a route type such as blackhole. Keepalived up to 2.3.1 ignores the option `append` on
  // such a route (measured with 2.2.7).
  return { destination, ...(type !== undefined && { type, hasType: true }) };
}

function buildRouteFromParsedOptions(
  words: EntryWords,
  { destination = 'default', hasType, ...route }: PartialRoute,
): Route {
  const { entry, family, log } = words;
  // Keepalived 2.3.2 changed two things about routes (commits a205e87e, 9309a4be):
  // - Older releases notice the deletion of a route only if it has a `dev` option. Newer ones do not need `dev`.
  // - Older releases force the option `add` on a route with a type such as blackhole. Newer ones do not.
  const isNewer = isReleaseAtLeast(log.release, '2.3.2');
  const tracked = route.tracked && (isNewer || route.device !== undefined);
  if (route.tracked && !tracked) {
    const destinationWord = entry.directive.words.find(({ value }) =>
      /[.:]|^default|^any$|^all$/.test(value),
    );
    log.reportProblemOnLine(entry, keepalivedFindings.routeNotTracked, {
      summary: `the route to ${destinationWord?.value ?? ''} is not tracked: it has no dev`,
      detail: 'Keepalived does not notice when the route is deleted or when its interface goes down.',
      help: 'add dev INTERFACE, or no_track if this is intended',
    });
  }
  return {
    ...route,
    ...getEffectiveRouteOrRuleOptions(words, 'route', route, route.device),
    placement: hasType && !isNewer ? 'add' : route.placement,
    family: family ?? 'ipv4',
    destination: expandDefaultRouteToZeroPrefix(destination, family),
    tracked,
    from: entry,
  };
}
