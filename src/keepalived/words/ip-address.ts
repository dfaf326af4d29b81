import type { Directive, Word } from '../../../grammar/ast/nodes.ts';
import { cut } from '../../../grammar/directives/spec.ts';
import type { Span } from '../../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from '../findings.ts';
import { type ReadingLog, readLeadingWhole, usedValue } from './reading-log.ts';

export type Family = 'ipv4' | 'ipv6';

/** An address as a number, so that two notations of one address compare equal. */
export interface IpAddress {
  readonly family: Family;
  readonly value: bigint;
  /** As the author wrote it. */
  readonly text: string;
}

/** Reads a dotted IPv4 or any IPv6 notation; undefined for anything else. */
export function parseIpAddress(text: string): IpAddress | undefined {
  const family: Family = text.includes(':') ? 'ipv6' : 'ipv4';
  const value = family === 'ipv6' ? parseIpv6(text) : parseIpv4(text);
  return value === undefined ? undefined : { family, value, text };
}

/** An address of which Keepalived drops a range or a prefix length that follows it: `10.0.0.1/24`, `10.0.0.1-9`. */
export function parseBareAddress(text: string): IpAddress | undefined {
  const end = text.search(text.includes('-') ? '-' : '/');
  return parseIpAddress(end < 0 ? text : text.slice(0, end));
}

/** One text per address, whatever its notation. */
export function addressKey(address: IpAddress): string {
  return `${address.family}:${address.value.toString(16)}`;
}

/** fe80::/10 */
export function isLinkLocal({ family, value }: Pick<IpAddress, 'family' | 'value'>): boolean {
  return family === 'ipv6' && value >> 118n === 0x3fan;
}

export function bitsOf(family: Family): number {
  return family === 'ipv4' ? 32 : 128;
}

export function formatIpv4(value: bigint): string {
  return [24n, 16n, 8n, 0n].map((shift) => String((value >> shift) & 255n)).join('.');
}

/** An address as text, as Keepalived prints it: IPv6 in its short form (RFC 5952), IPv4 in it with dots. */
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
  // A leading zero would make it octal to some: inet_pton takes none.
  const areOctets = parts.every((part) => /^(?:0|[1-9]\d{0,2})$/.test(part) && Number(part) <= 255);
  if (parts.length !== 4 || !areOctets) return undefined;
  return parts.reduce((value, part) => (value << 8n) | BigInt(part), 0n);
}

function parseIpv6(text: string): bigint | undefined {
  const halves = text.split('::');
  if (halves.length > 2) return undefined;
  const [head = '', tail] = halves;
  const front = groupsOf(head);
  const back = tail === undefined ? [] : groupsOf(tail);
  if (!front || !back) return undefined;
  const missing = 8 - front.length - back.length;
  if (tail === undefined ? missing !== 0 : missing < 1) return undefined;
  const groups = [...front, ...Array.from({ length: missing }, () => 0), ...back];
  return groups.reduce((value, group) => (value << 16n) | BigInt(group), 0n);
}

function groupsOf(text: string): number[] | undefined {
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

/** 224.0.0.0/4, or ff00::/8; of that, the link-local ones have a 2 as second half of their second octet. */
export function isMulticast({ family, value }: IpAddress, scope: 'any' | 'link-local'): boolean {
  if (family === 'ipv4') return value >> 28n === 14n;
  return value >> 120n === 0xffn && (scope === 'any' || ((value >> 112n) & 15n) === 2n);
}

/** Where a route leads, or what a rule looks at. */
export interface Network {
  readonly family: Family;
  /** As written; its host bits may be set. Absent for everything. */
  readonly address?: IpAddress | undefined;
  readonly prefixLength: number;
}

/** ADDR[/PREFIX]; a word for everything leaves the family open. Undefined for anything else. */
export function readNetwork(text: string, word: Word, log: ReadingLog): Network | 'default' | undefined {
  if (['default', 'any', 'all'].includes(text)) return 'default';
  // As 2.0.7 and older spelled `inet6 default`.
  if (text === 'default6') return { family: 'ipv6', prefixLength: 0 };
  const [host, length] = cut(text, '/');
  const address = parseIpAddress(host);
  if (!address) return undefined;
  const { family } = address;
  const prefixLength =
    length === undefined ? bitsOf(family) : readPrefixLength(length, family, word.span, log);
  return { family, address, prefixLength };
}

/**
 * Digits before other characters are used; a length that is too large, such as a netmask, means all bits. An address that is held
 * must not end with /0 by mistake.
 */
export function readPrefixLength(
  text: string,
  family: Family,
  at: Span,
  log: ReadingLog,
  isHeld = false,
): number {
  const reading = readLeadingWhole(text, 0, bitsOf(family));
  const used = usedValue(reading) ?? bitsOf(family);
  const isFatal = isHeld && used === 0 && !/^\+?0+$/.test(text);
  if (isFatal || 'problem' in reading) {
    log.warn(isFatal ? keepalivedFindings.fatalValue : keepalivedFindings.valueNotUsed, {
      summary: `/${text} is not a prefix length`,
      detail: isFatal
        ? 'Keepalived would use /0, which makes every address local.'
        : `Keepalived logs it and uses /${used}.`,
      at,
      help: 'write the number of bits, such as /24',
    });
  }
  return used;
}

/** Everything, of the family that the rest of the entry has decided; IPv4 where nothing has. */
export function ofFamily(network: Network | 'default', family: Family | undefined): Network {
  return network === 'default' ? { family: family ?? 'ipv4', prefixLength: 0 } : network;
}

export interface ServerAddress {
  readonly address: IpAddress;
  /** 0: none was given. */
  readonly port: number;
}

/** `ADDR [PORT]` as all servers have it; undefined if Keepalived does not accept it. A port of zeros is no port. */
export function readServerAddress(address: string, port?: string): ServerAddress | undefined {
  const parsed = parseBareAddress(address);
  if (port === undefined || /^0*$/.test(port)) return parsed && { address: parsed, port: 0 };
  const value = usedValue(readLeadingWhole(port, 1, 65_535));
  return parsed && value !== undefined ? { address: parsed, port: value } : undefined;
}

/** A firewall mark, with Keepalived's leniency. */
export function readMark(text: string): number | undefined {
  return usedValue(readLeadingWhole(text, 0, 4_294_967_295));
}

/** Why Keepalived skips a virtual_server or real_server block as a whole, if it does. */
export function serverHeadProblem({ words }: Directive): string | undefined {
  const [keyword, first, second] = words.map(({ value }) => value);
  if (first === undefined) return undefined;
  if (keyword === 'virtual_server' && first === 'group') return undefined;
  if (keyword === 'virtual_server' && first === 'fwmark') {
    if (second === undefined || readMark(second) !== undefined) return undefined;
    return `'${second}' is not a firewall mark: the whole block is skipped.`;
  }
  if (readServerAddress(first, second)) return undefined;
  const given = second === undefined ? first : `${first} ${second}`;
  return `'${given}' is not an address with a port: the whole block is skipped.`;
}
