import type { Word } from '../../../grammar/ast/nodes.ts';
import { entryShapes, findOptionBySpelling } from '../../../grammar/directives/entries.ts';
import { isSupportedByRelease } from '../../../grammar/directives/index.ts';
import { splitAtFirstSeparator } from '../../../grammar/directives/spec.ts';
import { isReleaseAtLeast } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import type { EntryContext } from '../routing/route.ts';
import { routingNames } from '../routing/routing-configuration.ts';
import type { BoundDirective } from '../words/bound-directive.ts';
import {
  formatIpv4,
  getAddressBitLength,
  type IpAddress,
  isMulticast,
  parseIpAddress,
  readPrefixLength,
} from '../words/ip-address.ts';
import { getValueUsedByKeepalived, type ReadingLog, readLeadingInteger } from '../words/reading-log.ts';

export type VirtualAddress = NonNullable<ReturnType<typeof readVirtualAddress>>;

/**
 * Reads an entry of virtual_ipaddress, virtual_ipaddress_excluded or static_ipaddress. An entry is ADDR[/PREFIX]
 * followed by options in any order. If Keepalived drops the entry, the function reports that and returns undefined.
 */
export function readVirtualAddress(
  entry: BoundDirective,
  { log, trackGroups }: Pick<EntryContext, 'log' | 'trackGroups'>,
) {
  const [head] = entry.directive.words;
  const [text, length] = splitAtFirstSeparator(head.value, '/');
  const address = parseIpAddress(text);
  const options = address
    ? readAddressOptions(entry, address, trackGroups, log)
    : `${head.value} is not an address`;
  if (!address || typeof options === 'string') {
    log.reportProblemOnLine(entry, keepalivedFindings.entryDropped, {
      ignoredBecause: `Keepalived drops the entry: ${options}.`,
      summary: String(options),
      detail: 'Keepalived logs the entry and ignores it.',
      help: 'correct the entry, or delete it',
    });
    return undefined;
  }
  const { values, flags } = options;
  const getOptionValue = (name: string) => values.get(name)?.value;
  const bits = getAddressBitLength(address.family);
  const configuredPrefixLength =
    length === undefined ? bits : readPrefixLength(length, address.family, head.span, log, true);
  const peer = parseIpAddress(getOptionValue('peer') ?? '');
  const broadcast = values.get('sign') ?? values.get('brd');
  if (peer && broadcast) reportSettingIgnoredWithPeerOption(broadcast, 'broadcast address', log);
  if (peer && configuredPrefixLength !== bits) reportSettingIgnoredWithPeerOption(head, 'prefix length', log);
  const prefixLength = peer ? bits : configuredPrefixLength;
  return {
    address,
    prefixLength,
    /** The interface of the address. If it is undefined, the interface of the instance is used. */
    device: getOptionValue('dev'),
    label: getOptionValue('label'),
    broadcast: peer ? undefined : computeBroadcastAddress(broadcast?.value, address, prefixLength),
    peer,
    scope: getOptionValue('scope') === 'global' ? undefined : getOptionValue('scope'),
    preferredLft: getOptionValue('preferred_lft'),
    noPrefixRoute: flags.has('noprefixroute'),
    // Releases up to 1.4 never track the interface of an address, so they behave as if no_track were set.
    noTrack: flags.has('no_track') || !isReleaseAtLeast(log.release, '2.0.0'),
    /** The rarely used options of the VIP, such as `home` or `autojoin`, as they are written in the configuration. */
    unusual: ['home', '-nodad', 'mngtmpaddr', 'autojoin', 'use_vmac', 'peer'].flatMap((name) =>
      flags.has(name) ? name : values.has(name) ? `${name} ${getOptionValue(name)}` : [],
    ),
    /** The value of the address's track_group option, which is valid only in static_ipaddress. */
    trackGroup: getOptionValue('track_group'),
    /** True if the address has its own virtual MAC interface. */
    usesVmac: flags.has('use_vmac'),
    excluded: entry.keywords.at(-1) === 'virtual_ipaddress_excluded',
    from: entry,
  };
}

/**
 * Returns the preferred_lft of an IPv6 VIP, which is how long the kernel prefers it as a source address. The default
 * for a /128 address is 0 (seen with 2.2.7). Returns undefined for an unlimited time, and for IPv4.
 */
export function getIpv6PreferredLifetime({
  address,
  prefixLength,
  preferredLft,
}: Pick<VirtualAddress, 'address' | 'prefixLength' | 'preferredLft'>): string | undefined {
  if (address.family === 'ipv4' || preferredLft === 'forever') return undefined;
  return preferredLft ?? (prefixLength === 128 ? '0' : undefined);
}

/**
 * True if the Linux kernel ignores or refuses this VIP. That applies to `0.0.0.0`, to `::`, to `::1` on any
 * interface but lo, and to IPv6 multicast addresses without autojoin.
 * Keepalived still announces such a VIP and monitors its interface (seen with 2.2.7).
 */
export function isAddressRejectedByKernel({ address, device, unusual }: VirtualAddress): boolean {
  if (address.value === 0n) return true;
  if (address.family === 'ipv4') return false;
  if (address.value === 1n) return device !== 'lo';
  return isMulticast(address, 'any') && !unusual.includes('autojoin');
}

/**
 * Resolves the `brd` option of a VIP. `brd +` sets all host bits of the address and `brd -` clears them. With a /31 or
 * /32 prefix, these two give no broadcast address.
 */
function computeBroadcastAddress(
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
 * Parses the options that follow an IP address, such as `dev` and `label`. If an invalid option makes Keepalived drop
 * the address, returns the reason as a string. The option track_group is valid only in static_ipaddress.
 */
function readAddressOptions(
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
    const option = findOptionBySpelling(entryShapes.address, name);
    const belongsToOtherBlock = name === (trackGroups ? 'use_vmac' : 'track_group');
    if (!option || belongsToOtherBlock || !isSupportedByRelease(log.release, option))
      reportUnknownAddressOption(word, log);
    else if (option.shape === name) flags.add(name);
    else {
      const value = words.next().value;
      if (!value) return `${name} has no value`;
      if (name === 'track_group' && trackGroups) {
        const isSecond = values.has(name);
        if (!isSecond && trackGroups.includes(value.value)) values.set(name, value);
        else reportInvalidOptionValue(name, value, log);
        // If a static address has a second track_group option, Keepalived ignores the rest of the line.
        if (isSecond) break;
      } else {
        const problem = storeAddressOptionValue(values, name, value, address, log);
        if (problem !== undefined) return problem;
      }
    }
  }
  return { values, flags };
}

/**
 * Validates and stores the value of a VIP option such as `dev` or `label`. If the value makes Keepalived drop the VIP,
 * returns the reason.
 */
function storeAddressOptionValue(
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
    if (text.length > 15 && isReleaseAtLeast(log.release, '2.2.0'))
      return `label ${text} is longer than 15 characters`;
    if (!isIpv6) values.set('label', word);
  } else if (option === 'brd' || option === 'broadcast') {
    if (isIpv6) return 'an IPv6 address has no broadcast address';
    if (text === '+' || text === '-') values.set('sign', word);
    else if (parseIpAddress(text)?.family === 'ipv4') values.set('brd', word);
    else return `${text} is not a broadcast address`;
  } else if (option === 'scope') {
    const scope = parseAddressScope(text);
    if (scope === undefined) reportInvalidOptionValue(option, word, log);
    else if (!isIpv6) values.set('scope', { ...word, value: scope });
  } else if (option === 'peer') {
    // If a VIP has several `peer` options, Keepalived uses the first valid one.
    if (values.has('peer') || parseIpAddress(text)?.family !== address.family) {
      reportInvalidOptionValue(option, word, log);
    } else values.set('peer', word);
  } else if (text === 'forever') values.set(option, word);
  else {
    const reading = readLeadingInteger(text, 0, 4_294_967_295);
    const seconds = getValueUsedByKeepalived(reading);
    if ('problem' in reading) reportInvalidOptionValue(option, word, log, seconds);
    if (seconds !== undefined) values.set(option, { ...word, value: String(seconds) });
  }
  return undefined;
}

/**
 * Returns the name of an address scope, such as `link`, that is given by name or number. If a scope number has no name,
 * the number is returned.
 */
function parseAddressScope(text: string): string | undefined {
  const names = Object.entries(routingNames.scope.builtInNames);
  const number = /^\+?(0[xX][0-9a-fA-F]+|\d+)$/.test(text) ? Number(text) : Number.NaN;
  const namedScope = names.find(([name, value]) => name === text || value === number);
  return namedScope?.[0] ?? (number <= 255 ? String(number) : undefined);
}

function reportInvalidOptionValue(option: string, word: Word, log: ReadingLog, instead?: number): void {
  log.reportConfigProblem(keepalivedFindings.valueNotUsed, {
    summary: `${option} ${word.value} cannot be used`,
    detail: `Keepalived logs a message and ${instead === undefined ? 'ignores it' : `uses ${instead}`}. It still uses the address.`,
    at: word.span,
    help: `correct ${option}, or remove it`,
  });
}

/**
 * Warns that Keepalived ignores the prefix length or broadcast address of a VIP that has the `peer` option. Such a VIP
 * is one end of a point-to-point link. The order of the options does not matter (seen with 2.2.7).
 */
function reportSettingIgnoredWithPeerOption(
  word: Word,
  settingName: 'broadcast address' | 'prefix length',
  log: ReadingLog,
): void {
  const isLength = settingName === 'prefix length';
  log.reportConfigProblem(keepalivedFindings.besidePeer, {
    summary: `the ${settingName} ${isLength ? 'of ' : ''}${word.value} is not used next to a peer`,
    detail: isLength
      ? 'Keepalived logs a message and uses /32 (IPv6: /128), with the peer.'
      : 'Keepalived logs a message and ignores it. It still uses the address and its peer.',
    at: word.span,
    help: `remove the ${settingName}, or the peer if the address belongs to a network`,
  });
}

function reportUnknownAddressOption(word: Word, log: ReadingLog): void {
  const isSecondAddress = parseIpAddress(splitAtFirstSeparator(word.value, '/')[0]) !== undefined;
  log.reportConfigProblem(
    isSecondAddress ? keepalivedFindings.surplusWords : keepalivedFindings.entryDropped,
    {
      summary: `'${word.value}' is not an option of an address`,
      detail: isSecondAddress
        ? 'Keepalived reads one address per line and ignores this one as an unknown option.'
        : 'Keepalived logs the word and ignores it. It still uses the address.',
      at: word.span,
      help: isSecondAddress ? 'put each address on a line of its own' : 'remove the word',
    },
  );
}
