import type { Word } from '../../../grammar/ast/nodes.ts';
import { entryShapes, findToken } from '../../../grammar/directives/entries.ts';
import { isKnownTo } from '../../../grammar/directives/index.ts';
import { cut } from '../../../grammar/directives/spec.ts';
import { isAtLeast } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import type { EntryContext } from '../routing/route.ts';
import { routingNames } from '../routing/routing-configuration.ts';
import type { BoundDirective } from '../words/bound-directive.ts';
import {
  bitsOf,
  formatIpv4,
  type IpAddress,
  isMulticast,
  parseIpAddress,
  readPrefixLength,
} from '../words/ip-address.ts';
import { type ReadingLog, readLeadingWhole, usedValue } from '../words/reading-log.ts';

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
      detail: 'Keepalived logs the entry and ignores it.',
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

/**
 * Whether the kernel never puts the address of an entry on an interface. It ignores 0.0.0.0, and refuses ::, ::1 outside lo, and
 * IPv6 multicast addresses without autojoin. Keepalived still announces such an entry and tracks its link (seen with 2.2.7).
 */
export function isUnassignable({ address, device, unusual }: VirtualAddress): boolean {
  if (address.value === 0n) return true;
  if (address.family === 'ipv4') return false;
  if (address.value === 1n) return device !== 'lo';
  return isMulticast(address, 'any') && !unusual.includes('autojoin');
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
    detail: `Keepalived logs it and ${instead === undefined ? 'ignores it' : `uses ${instead}`}. It still uses the address.`,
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
      ? 'Keepalived logs it and uses /32 (IPv6: /128), with the peer.'
      : 'Keepalived logs it and ignores it. It still uses the address and its peer.',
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
      : 'Keepalived logs the word and ignores it. It still uses the address.',
    at: word.span,
    help: second ? 'put each address on a line of its own' : 'remove the word',
  });
}
