import type { Directive, Word } from '../../../grammar/ast/nodes.ts';
import { splitAtFirstSeparator } from '../../../grammar/directives/spec.ts';
import type { Span } from '../../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from '../findings.ts';
import { getValueUsedByKeepalived, type ReadingLog, readLeadingInteger } from './reading-log.ts';

export type Family = 'ipv4' | 'ipv6';

/** An IP address as a number, so that different notations of the same address compare equal. */
export interface IpAddress {
  readonly family: Family;
  readonly value: bigint;
  /** The address as it is written in the configuration. */
  readonly text: string;
}

/** Parses an IPv4 address in dotted notation, or an IPv6 address. Returns undefined for any other text. */
export function parseIpAddress(text: string): IpAddress | undefined {
  const family: Family = text.includes(':') ? 'ipv6' : 'ipv4';
  const value = family === 'ipv6' ? parseIpv6(text) : parseIpv4(text);
  return value === undefined ? undefined : { family, value, text };
}

/** Parses an address and ignores a following prefix length or range, as in `10.0.0.1/24` or `10.0.0.1-9`. */
export function parseAddressPartOfCidrOrRange(text: string): IpAddress | undefined {
  const end = text.search(text.includes('-') ? '-' : '/');
  return parseIpAddress(end < 0 ? text : text.slice(0, end));
}

/** Returns a key that is the same for all notations of an address. */
export function toIpAddressKey(address: IpAddress): string {
  return `${address.family}:${address.value.toString(16)}`;
}

/** True if the address is an IPv6 link-local address (fe80::/10). */
export function isLinkLocal({ family, value }: Pick<IpAddress, 'family' | 'value'>): boolean {
  return family === 'ipv6' && value >> 118n === 0x3fan;
}

export function getAddressBitLength(family: Family): number {
  return family === 'ipv4' ? 32 : 128;
}

export function formatIpv4(value: bigint): string {
  return [24n, 16n, 8n, 0n].map((shift) => String((value >> shift) & 255n)).join('.');
}

/**
 * Formats an address as Keepalived prints it. IPv6 uses the short form of RFC 5952, with dots for a mapped IPv4
 * address.
 */
export function formatIpAddress(family: Family, value: bigint): string {
  if (family === 'ipv4') return formatIpv4(value);
  const mapped = value >> 32n === 0xffffn;
  const groups = Array.from({ length: mapped ? 6 : 8 }, (_, index) =>
    ((value >> BigInt(112 - 16 * index)) & 0xffffn).toString(16),
  );
  const text = [...groups, ...(mapped ? [formatIpv4(value & 0xffff_ffffn)] : [])].join(':');
  const runs = [...text.matchAll(/(?<![^:])0(?::0)+(?![^:])/g)];
  const [longest] = runs.sort((one, other) => other[0].length - one[0].length);
  if (!longest) return text;
  const [before, after] = [text.slice(0, longest.index), text.slice(longest.index + longest[0].length)];
  return `${before.replace(/:$/, '')}::${after.replace(/^:/, '')}`;
}

function parseIpv4(text: string): bigint | undefined {
  const parts = text.split('.');
  // inet_pton rejects leading zeros, which other parsers would read as octal.
  const areOctets = parts.every((part) => /^(?:0|[1-9]\d{0,2})$/.test(part) && Number(part) <= 255);
  if (parts.length !== 4 || !areOctets) return undefined;
  return parts.reduce((value, part) => (value << 8n) | BigInt(part), 0n);
}

function parseIpv6(text: string): bigint | undefined {
  const halves = text.split('::');
  if (halves.length > 2) return undefined;
  const [head = '', tail] = halves;
  // An IPv4 address can only be the end of an IPv6 address.
  if (tail !== undefined && head.includes('.')) return undefined;
  const front = parseIpv6Groups(head);
  const back = tail === undefined ? [] : parseIpv6Groups(tail);
  if (!front || !back) return undefined;
  const missing = 8 - front.length - back.length;
  if (tail === undefined ? missing !== 0 : missing < 1) return undefined;
  const groups = [...front, ...Array.from({ length: missing }, () => 0), ...back];
  return groups.reduce((value, group) => (value << 16n) | BigInt(group), 0n);
}

function parseIpv6Groups(text: string): number[] | undefined {
  if (text === '') return [];
  const parts = text.split(':');
  const groups: number[] = [];
  for (const [index, part] of parts.entries()) {
    if (part.includes('.') && index === parts.length - 1) {
      const ipv4 = parseIpv4(part);
      if (ipv4 === undefined) return undefined;
      groups.push(Number(ipv4 >> 16n), Number(ipv4 & 0xffffn));
    } else if (/^[0-9a-fA-F]{1,4}$/.test(part)) groups.push(Number.parseInt(part, 16));
    else return undefined;
  }
  return groups;
}

/**
 * True if the address is in 224.0.0.0/4 or ff00::/8. If `scope` is `link-local`, an IPv6 address must also have
 * link-local multicast scope, as in ff02::12.
 */
export function isMulticast({ family, value }: IpAddress, scope: 'any' | 'link-local'): boolean {
  if (family === 'ipv4') return value >> 28n === 14n;
  return value >> 120n === 0xffn && (scope === 'any' || ((value >> 112n) & 15n) === 2n);
}

/** A network in a route or routing rule, such as its destination. */
export interface Network {
  readonly family: Family;
  /** The network address as written, which may have host bits set. It is absent for the network `default`. */
  readonly address?: IpAddress | undefined;
  readonly prefixLength: number;
}

/**
 * Parses ADDR[/PREFIX]. Returns `default` for the words default, any and all, which do not imply an address family.
 * Returns undefined for invalid text.
 */
export function readNetwork(text: string, word: Word, log: ReadingLog): Network | 'default' | undefined {
  if (['default', 'any', 'all'].includes(text)) return 'default';
  // Keepalived up to 2.0.7 uses the word `default6` for `inet6 default`.
  if (text === 'default6') return { family: 'ipv6', prefixLength: 0 };
  const [host, length] = splitAtFirstSeparator(text, '/');
  const address = parseIpAddress(host);
  if (!address) return undefined;
  const { family } = address;
  const prefixLength =
    length === undefined ? getAddressBitLength(family) : readPrefixLength(length, family, word.span, log);
  return { family, address, prefixLength };
}

/**
 * Parses a prefix length as Keepalived does. Only the leading digits count, so /abc becomes /0. A number that is too
 * large, as in /255.255.255.0, becomes 32 for IPv4 and 128 for IPv6.
 * @param isOnInterface - True if the address is assigned to an interface, as a VIP is.
 */
export function readPrefixLength(
  text: string,
  family: Family,
  at: Span,
  log: ReadingLog,
  isOnInterface = false,
): number {
  const parseResult = readLeadingInteger(text, 0, getAddressBitLength(family));
  const prefixLength = getValueUsedByKeepalived(parseResult) ?? getAddressBitLength(family);
  // Report an error if a typo turns a VIP's prefix into /0. The VIP's subnet would then cover all IP addresses.
  const isFatal = isOnInterface && prefixLength === 0 && !/^\+?0+$/.test(text);
  if (isFatal || 'problem' in parseResult) {
    log.reportConfigProblem(isFatal ? keepalivedFindings.fatalValue : keepalivedFindings.valueNotUsed, {
      summary: `/${text} is not a prefix length`,
      detail: isFatal
        ? 'Keepalived would use /0, which makes every address local.'
        : `Keepalived logs a message and uses /${prefixLength}.`,
      at,
      help: 'write the number of bits, such as /24',
    });
  }
  return prefixLength;
}

/** Turns the network `default` into a /0 network of the given address family, or of IPv4 if no family is given. */
export function expandDefaultRouteToZeroPrefix(
  network: Network | 'default',
  family: Family | undefined,
): Network {
  return network === 'default' ? { family: family ?? 'ipv4', prefixLength: 0 } : network;
}

export interface ServerAddress {
  readonly address: IpAddress;
  /** The port of the virtual server or real server, or 0 if none was given. */
  readonly port: number;
}

/** Parses the `ADDR [PORT]` of a server. Returns undefined if it is invalid. Port 0 is the same as no port. */
export function readServerAddress(address: string, port?: string): ServerAddress | undefined {
  const parsed = parseAddressPartOfCidrOrRange(address);
  if (port === undefined || /^0*$/.test(port)) return parsed && { address: parsed, port: 0 };
  const value = getValueUsedByKeepalived(readLeadingInteger(port, 1, 65_535));
  return parsed && value !== undefined ? { address: parsed, port: value } : undefined;
}

/** Parses a firewall mark. Like Keepalived, it ignores any characters after the leading digits. */
export function readFirewallMark(text: string): number | undefined {
  return getValueUsedByKeepalived(readLeadingInteger(text, 0, 4_294_967_295));
}

/** Returns the reason why Keepalived skips a whole virtual_server or real_server block, or undefined if it does not. */
export function findErrorInLvsServerAddress({ words }: Directive): string | undefined {
  const [keyword, first, second] = words.map(({ value }) => value);
  if (first === undefined) return undefined;
  if (keyword === 'virtual_server' && first === 'group') return undefined;
  if (keyword === 'virtual_server' && first === 'fwmark') {
    if (second === undefined || readFirewallMark(second) !== undefined) return undefined;
    return `'${second}' is not a firewall mark: the whole block is skipped.`;
  }
  if (readServerAddress(first, second)) return undefined;
  const addressText = second === undefined ? first : `${first} ${second}`;
  return `'${addressText}' is not an address with a port: the whole block is skipped.`;
}
