import type { Word } from '../../../grammar/ast/nodes.ts';
import { entryShapes, findToken } from '../../../grammar/directives/entries.ts';
import { isKnownTo } from '../../../grammar/directives/index.ts';
import { cut } from '../../../grammar/directives/spec.ts';
import { isAtLeast } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import type { GlobalDefinitions } from '../global-settings.ts';
import type { EntryContext } from '../routing/route.ts';
import { routingNames } from '../routing/routing-configuration.ts';
import {
  argumentOf,
  argumentsOf,
  type BoundDirective,
  childrenNamed,
  entriesOf,
} from '../words/bound-directive.ts';
import {
  addressKey,
  bitsOf,
  type Family,
  formatIpv4,
  type IpAddress,
  parseBareAddress,
  parseIpAddress,
  readPrefixLength,
} from '../words/ip-address.ts';
import {
  type Reading,
  type ReadingLog,
  readLeadingWhole,
  readLenientWhole,
  readStrictWhole,
  type Setting,
  usedValue,
} from '../words/reading-log.ts';

export type VirtualAddress = NonNullable<ReturnType<typeof readVirtualAddress>>;

/**
 * Reads an entry of virtual_ipaddress, virtual_ipaddress_excluded or static_ipaddress: ADDR[/PREFIX] and options in any
 * order. Undefined, with a diagnostic, where Keepalived drops the entry.
 */
export function readVirtualAddress(
  entry: BoundDirective,
  { log, trackGroups }: Pick<EntryContext, 'log' | 'trackGroups'>,
) {
  const [head] = entry.directive.words;
  const [text, length] = cut(head.value, '/');
  const address = parseIpAddress(text);
  const options = address ? readOptions(entry, address, trackGroups, log) : `${head.value} is not an address`;
  if (!address || typeof options === 'string') {
    log.say(entry, keepalivedFindings.entryDropped, {
      fate: `Keepalived drops the entry: ${options}.`,
      summary: String(options),
      detail: 'Keepalived reports the entry and ignores it.',
      help: 'correct the entry, or delete it',
    });
    return undefined;
  }
  const { values, flags } = options;
  const value = (name: string) => values.get(name)?.value;
  const bits = bitsOf(address.family);
  const written =
    length === undefined ? bits : readPrefixLength(length, address.family, head.span, log, true);
  const peer = parseIpAddress(value('peer') ?? '');
  const broadcast = values.get('sign') ?? values.get('brd');
  if (peer && broadcast) reportBesidePeer(broadcast, 'broadcast address', log);
  if (peer && written !== bits) reportBesidePeer(head, 'prefix length', log);
  const prefixLength = peer ? bits : written;
  return {
    address,
    prefixLength,
    /** Undefined: the instance's interface. */
    device: value('dev'),
    label: value('label'),
    broadcast: peer ? undefined : broadcastOf(broadcast?.value, address, prefixLength),
    peer,
    scope: value('scope') === 'global' ? undefined : value('scope'),
    preferredLft: value('preferred_lft'),
    noPrefixRoute: flags.has('noprefixroute'),
    // Up to 1.4 Keepalived monitors only the interface of the instance.
    noTrack: flags.has('no_track') || !isAtLeast(log.release, '2.0.0'),
    /** Options that are rare, in the author's words. */
    unusual: ['home', '-nodad', 'mngtmpaddr', 'autojoin', 'use_vmac', 'peer'].flatMap((name) =>
      flags.has(name) ? name : values.has(name) ? `${name} ${value(name)}` : [],
    ),
    /** Of a static address. */
    trackGroup: value('track_group'),
    /** It has a virtual MAC address of its own. */
    usesVmac: flags.has('use_vmac'),
    excluded: entry.keywords.at(-1) === 'virtual_ipaddress_excluded',
    from: entry,
  };
}

/**
 * How long the kernel prefers the address as a source; undefined: always. Only for IPv6, where a /128 is never preferred
 * unless the entry says otherwise (seen with 2.2.7).
 */
export function preferredLifetime({
  address,
  prefixLength,
  preferredLft,
}: Pick<VirtualAddress, 'address' | 'prefixLength' | 'preferredLft'>): string | undefined {
  if (address.family === 'ipv4' || preferredLft === 'forever') return undefined;
  return preferredLft ?? (prefixLength === 128 ? '0' : undefined);
}

/** `+` sets all host bits, `-` clears them; a network of one or two addresses has none. */
function broadcastOf(
  text: string | undefined,
  { value }: IpAddress,
  prefixLength: number,
): string | undefined {
  if (text !== '+' && text !== '-') return text;
  if (prefixLength > 30) return undefined;
  const hostBits = (1n << BigInt(32 - prefixLength)) - 1n;
  return formatIpv4(text === '+' ? value | hostBits : value & ~hostBits);
}

/**
 * Reads what follows the address: values under their option, and flags. Only a static entry may name a track_group. A text is
 * the reason why Keepalived drops the whole entry.
 */
function readOptions(
  { directive }: BoundDirective,
  address: IpAddress,
  trackGroups: readonly string[] | undefined,
  log: ReadingLog,
) {
  const values = new Map<string, Word>();
  const flags = new Set<string>();
  const words = directive.words.slice(1).values();
  for (const word of words) {
    const { value: name } = word;
    const option = findToken(entryShapes.address, name);
    const isOfOthers = name === (trackGroups ? 'use_vmac' : 'track_group');
    if (!option || isOfOthers || !isKnownTo(log.release, option)) reportUnknown(word, log);
    else if (option.shape === name) flags.add(name);
    else {
      const value = words.next().value;
      if (!value) return `${name} has no value`;
      if (name === 'track_group' && trackGroups) {
        const isSecond = values.has(name);
        if (!isSecond && trackGroups.includes(value.value)) values.set(name, value);
        else reportUnusable(name, value, log);
        // It ends the reading of the entry.
        if (isSecond) break;
      } else {
        const problem = takeValue(values, name, value, address, log);
        if (problem !== undefined) return problem;
      }
    }
  }
  return { values, flags };
}

/** Notes a value that can be used, under its option. Returns the reason where Keepalived drops the entry. */
function takeValue(
  values: Map<string, Word>,
  option: string,
  word: Word,
  address: IpAddress,
  log: ReadingLog,
): string | undefined {
  const text = word.value;
  const isIpv6 = address.family === 'ipv6';
  if (option === 'dev') {
    if (values.has('dev')) return 'dev appears twice';
    values.set('dev', word);
  } else if (option === 'label') {
    if (text.length > 15 && isAtLeast(log.release, '2.2.0'))
      return `label ${text} is longer than 15 characters`;
    if (!isIpv6) values.set('label', word);
  } else if (option === 'brd' || option === 'broadcast') {
    if (isIpv6) return 'an IPv6 address has no broadcast address';
    if (text === '+' || text === '-') values.set('sign', word);
    else if (parseIpAddress(text)?.family === 'ipv4') values.set('brd', word);
    else return `${text} is not a broadcast address`;
  } else if (option === 'scope') {
    const scope = scopeName(text);
    if (scope === undefined) reportUnusable(option, word, log);
    else if (!isIpv6) values.set('scope', { ...word, value: scope });
  } else if (option === 'peer') {
    // The first valid one is used.
    if (values.has('peer') || parseIpAddress(text)?.family !== address.family) {
      reportUnusable(option, word, log);
    } else values.set('peer', word);
  } else if (text === 'forever') values.set(option, word);
  else {
    const reading = readLeadingWhole(text, 0, 4_294_967_295);
    const seconds = usedValue(reading);
    if ('problem' in reading) reportUnusable(option, word, log, seconds);
    if (seconds !== undefined) values.set(option, { ...word, value: String(seconds) });
  }
  return undefined;
}

/** A scope by its name or number; a number without a name stays one. */
function scopeName(text: string): string | undefined {
  const names = Object.entries(routingNames.scope.known);
  const number = /^\+?(0[xX][0-9a-fA-F]+|\d+)$/.test(text) ? Number(text) : Number.NaN;
  const known = names.find(([name, value]) => name === text || value === number);
  return known?.[0] ?? (number <= 255 ? String(number) : undefined);
}

function reportUnusable(option: string, word: Word, log: ReadingLog, instead?: number): void {
  log.warn(keepalivedFindings.valueNotUsed, {
    summary: `${option} ${word.value} cannot be used`,
    detail: `Keepalived reports it and ${instead === undefined ? 'ignores it' : `uses ${instead}`}; the address stays.`,
    at: word.span,
    help: `correct ${option}, or remove it`,
  });
}

/** An address with a peer is the end of a line to that peer alone (reported by 2.2.7 in either order of the words). */
function reportBesidePeer(word: Word, what: 'broadcast address' | 'prefix length', log: ReadingLog): void {
  const isLength = what === 'prefix length';
  log.warn(keepalivedFindings.besidePeer, {
    summary: `the ${what} ${isLength ? 'of ' : ''}${word.value} is not used next to a peer`,
    detail: isLength
      ? 'Keepalived reports it and uses /32 (IPv6: /128), with the peer.'
      : 'Keepalived reports it and ignores it; the address stays, with its peer.',
    at: word.span,
    help: `remove the ${what}, or the peer if the address belongs to a network`,
  });
}

function reportUnknown(word: Word, log: ReadingLog): void {
  const second = parseIpAddress(cut(word.value, '/')[0]) !== undefined;
  log.warn(second ? keepalivedFindings.surplusWords : keepalivedFindings.entryDropped, {
    summary: `'${word.value}' is not an option of an address`,
    detail: second
      ? 'Keepalived reads one address per line and ignores this one as an unknown option.'
      : 'Keepalived reports the word and ignores it; the address stays.',
    at: word.span,
    help: second ? 'put each address on a line of its own' : 'remove the word',
  });
}

const otherFamily = 'of another address family than the instance';

/**
 * Reads everything of an instance that has an address family. The first line that has one decides for all: addresses,
 * sources and peers of the other family are dropped; virtual_ipaddress_excluded takes both.
 */
export function readAddressing(
  block: BoundDirective,
  globals: GlobalDefinitions,
  strict: boolean,
  log: ReadingLog,
) {
  const read = (keyword: string) =>
    entriesOf(block, keyword).flatMap((entry) => readVirtualAddress(entry, { log }) ?? []);
  const [addresses, excluded] = [read('virtual_ipaddress'), read('virtual_ipaddress_excluded')];
  const families = new Map(addresses.map(({ from, address }) => [from, address.family]));
  const decides = block.children.find((line) => familyAt(line, families) !== undefined);
  const family = (decides && familyAt(decides, families)) ?? 'ipv4';
  reportUnwatchedLink(block, [...addresses, ...excluded], log);
  const own = readVersion(block, decides, family, log);
  const isRaised = family === 'ipv6' && (!own || (strict && own.value === 2));
  const version: Setting<2 | 3> = isRaised ? { ...own, value: 3 } : (own ?? globals.vrrpVersion);
  return {
    family,
    version,
    sourceAddress: readSource(block, family, log),
    unicastPeers: readPeers(block, family, log),
    addresses: heldAddresses(
      [...addresses.filter((address) => keepFamily(address, family, log)), ...excluded],
      log,
    ),
  };
}

/** Once for each interface: from 2.0 on its loss is FAULT. */
function reportUnwatchedLink(
  block: BoundDirective,
  addresses: readonly VirtualAddress[],
  log: ReadingLog,
): void {
  if (isAtLeast(log.release, '2.0.0')) return;
  const watching = [...childrenNamed(block, 'interface'), ...entriesOf(block, 'track_interface')];
  const watched = new Set(watching.flatMap(({ directive }) => directive.words.map(({ value }) => value)));
  for (const { device, from } of addresses) {
    if (device === undefined || watched.has(device)) continue;
    watched.add(device);
    log.say(from, keepalivedFindings.linkNotWatched, {
      summary: `the addresses stay while ${device} has no link`,
      detail: `Up to 1.4 Keepalived does not monitor the interface of an address. From 2.0 on all addresses of ${argumentOf(block)} leave such a node.`,
      help: `add ${device} to track_interface, if they are to leave it`,
    });
  }
}

/** The family that a line of an instance tells. */
function familyAt(line: BoundDirective, addresses: ReadonlyMap<BoundDirective, Family>): Family | undefined {
  if (line.kind !== 'keyword' || line.verdict) return undefined;
  const entries = line.children.filter((child) => child.kind === 'entry' && !child.verdict);
  const ofTexts = (texts: readonly string[]) => texts.map((text) => parseBareAddress(text)?.family);
  const first = (families: readonly (Family | undefined)[]) => families.find((family) => family);
  switch (line.directive.words[0].value) {
    case 'virtual_ipaddress':
      return first(entries.map((entry) => addresses.get(entry)));
    case 'unicast_peer':
      return first(ofTexts(entries.map(({ directive }) => directive.words[0].value)));
    case 'unicast_src_ip':
    case 'mcast_src_ip':
    case 'mcast_dst_ip':
      return parseBareAddress(argumentOf(line))?.family;
    case 'use_ipvlan':
      return first(ofTexts(argumentsOf(line)));
    case 'native_ipv6':
      return 'ipv6';
    default:
      return undefined;
  }
}

/**
 * The first `version` is used, and native_ipv6 means 3. An IPv6 instance refuses 2 once its family is known, after the line
 * that decides it; one that has 2 before that keeps it, except in strict mode.
 */
function readVersion(
  block: BoundDirective,
  decides: BoundDirective | undefined,
  family: Family,
  log: ReadingLog,
): Setting<2 | 3> | undefined {
  let own: Setting<2 | 3> | undefined;
  for (const line of childrenNamed(block, 'version', 'native_ipv6')) {
    const isDecided = decides !== undefined && block.children.indexOf(decides) < block.children.indexOf(line);
    if (line.directive.words[0].value === 'native_ipv6') {
      if (isDecided && family === 'ipv4') log.ignore(line, 'The instance is IPv4 already.');
      else own = { value: 3, from: line };
      continue;
    }
    const given = usedValue(readLenientWhole(line));
    const earlier = own?.value ?? (given === 2 && isDecided && family === 'ipv6' ? 3 : undefined);
    if (given === undefined || (earlier !== undefined && earlier !== given)) {
      const reason = given === undefined ? 'neither 2 nor 3' : `the instance has version ${earlier} already`;
      log.refuse(line, reason, undefined, { help: 'delete the line' });
    } else if (own) log.ignore(line, 'The version is already set.');
    else own = { value: given === 2 ? 2 : 3, from: line };
  }
  return own;
}

/**
 * unicast_src_ip and mcast_src_ip set the same thing: the last one is used, and an invalid one clears it. Where none
 * is given, an address after use_ipvlan is the source too.
 */
function readSource(block: BoundDirective, family: Family, log: ReadingLog): Setting<IpAddress | undefined> {
  const ofIpvlan = childrenNamed(block, 'use_ipvlan')
    .flatMap((line) => argumentsOf(line).flatMap((word) => parseBareAddress(word) ?? []))
    .find((address) => address.family === family);
  const read = (line: BoundDirective): Reading<IpAddress | undefined> => {
    const value = parseBareAddress(argumentOf(line));
    if (value?.family === family) return { value };
    return { problem: value ? otherFamily : 'not an address', instead: undefined, shown: 'none' };
  };
  return log.last(block, ['unicast_src_ip', 'mcast_src_ip'], ofIpvlan, read);
}

function readPeers(block: BoundDirective, family: Family, log: ReadingLog) {
  const held = new Set<string>();
  return entriesOf(block, 'unicast_peer').flatMap((from) => {
    const text = from.directive.words[0].value;
    const address = parseBareAddress(text);
    if (address?.family !== family) {
      const reason = address ? otherFamily : 'not an address';
      log.say(from, keepalivedFindings.entryDropped, {
        fate: `Keepalived skips ${text}: it is ${reason}.`,
        summary: `unicast_peer ${text} is ${reason}`,
        detail: 'Keepalived reports the entry and skips it.',
        help: 'give the address of the peer, without a prefix length',
      });
      return [];
    }
    checkPeerTtl(from, log);
    const key = addressKey(address);
    // From 2.3.3 on one that is listed already is dropped (run with 2.3.3).
    if (held.has(key) && isAtLeast(log.release, '2.3.3')) {
      log.ignore(from, `The peer ${address.text} is listed already.`);
      return [];
    }
    held.add(key);
    return [{ address, from }];
  });
}

function keepFamily({ address, from }: VirtualAddress, family: Family, log: ReadingLog): boolean {
  if (address.family === family) return true;
  log.say(from, keepalivedFindings.wrongFamily, {
    fate: `The instance is ${family}; Keepalived drops an address of the other family.`,
    summary: `${address.text} is dropped: the instance is ${family === 'ipv4' ? 'IPv4' : 'IPv6'}`,
    detail:
      'The first address of an instance decides its family: in virtual_ipaddress Keepalived reports an address of the other one and ignores it.',
    help: 'put it into virtual_ipaddress_excluded, or into an instance of its own',
  });
  return false;
}

/** Up to 1.2.19 an instance holds so many addresses of virtual_ipaddress (a constant of its source). */
const mostAddresses = 20;

/** Those of virtual_ipaddress that its release holds, then those of virtual_ipaddress_excluded. */
function heldAddresses(addresses: readonly VirtualAddress[], log: ReadingLog): VirtualAddress[] {
  const held = withoutRepeats(addresses, log);
  const announced = held.filter(({ excluded }) => !excluded);
  const surplus = isAtLeast(log.release, '1.2.20') ? [] : announced.splice(mostAddresses);
  for (const { from } of surplus)
    log.ignore(from, `Up to 1.2.19 Keepalived uses the first ${mostAddresses} addresses of an instance.`);
  const [first] = surplus;
  if (first) {
    log.say(first.from, keepalivedFindings.addressLimit, {
      summary: `an instance has at most ${mostAddresses} addresses: those from ${first.address.text} on are dropped`,
      detail: 'Up to 1.2.19 an advert has no room for more, and Keepalived drops the rest.',
      help: 'put the others into virtual_ipaddress_excluded, or into an instance of their own',
    });
  }
  return [...announced, ...held.filter(({ excluded }) => excluded)];
}

/**
 * From 2.3.3 on an address that the instance has already is dropped; before, it is kept twice. On another interface
 * it is another address if one of the two is excluded from the adverts (vip_is_duplicate, 2.3.3 to 2.4.3).
 */
function withoutRepeats(addresses: readonly VirtualAddress[], log: ReadingLog): readonly VirtualAddress[] {
  if (!isAtLeast(log.release, '2.3.3')) return addresses;
  const held = new Map<string, VirtualAddress[]>();
  return addresses.filter((candidate) => {
    const { address, device, excluded, from } = candidate;
    const key = addressKey(address);
    const same = held.get(key) ?? [];
    const earlier = same.find((other) => other.device === device || !(other.excluded || excluded));
    if (!earlier) return held.set(key, [...same, candidate]);
    log.say(from, keepalivedFindings.repeatedAddress, {
      fate: `The instance has ${address.text} already; Keepalived drops the entry.`,
      summary: `${address.text} is dropped: the instance has it already`,
      detail: 'From 2.3.3 on Keepalived reports the entry and ignores it.',
      notes: [{ text: 'this one is used', at: earlier.from.directive.span }],
      help:
        earlier.device === device
          ? 'delete one of the two'
          : 'put it into virtual_ipaddress_excluded, where it may be on another interface',
    });
    return false;
  });
}

/** `min_ttl N max_ttl N` after a peer. What cannot be read is reported; a word that is neither ends the reading. */
function checkPeerTtl(entry: BoundDirective, log: ReadingLog): void {
  const words = entry.directive.words.slice(1);
  for (let index = 0; index < words.length; index += 2) {
    const [name, number] = [words[index]?.value, words[index + 1]?.value];
    const value = number === undefined ? undefined : readStrictWhole(number, 0, 255);
    const isKnown = name === 'min_ttl' || name === 'max_ttl';
    if (value !== undefined && isKnown) continue;
    log.say(entry, keepalivedFindings.optionDropped, {
      summary: `'${name} ${number ?? ''}' of a peer is not used`,
      detail: 'Keepalived accepts min_ttl and max_ttl with a number from 0 to 255; the peer stays.',
      help: 'correct the option, or remove it',
    });
    if (number === undefined || value !== undefined) break;
  }
}
