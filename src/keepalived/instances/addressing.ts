import { isReleaseAtLeast } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import type { GlobalDefinitions } from '../global-settings.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  findListBlockEntries,
  getKeywordArgument,
  getKeywordArguments,
} from '../words/bound-directive.ts';
import {
  type Family,
  type IpAddress,
  parseAddressPartOfCidrOrRange,
  toIpAddressKey,
} from '../words/ip-address.ts';
import {
  getValueUsedByKeepalived,
  type ReadingLog,
  readIntegerArgumentIgnoringSuffix,
  readStrictInteger,
  type Setting,
  type ValueParseResult,
} from '../words/reading-log.ts';
import { readVirtualAddress, type VirtualAddress } from './virtual-address.ts';

const otherFamily = 'of another address family than the instance';

/**
 * Reads the settings of an instance that depend on whether it uses IPv4 or IPv6. The first line with an IP address
 * decides the address family. Keepalived drops VIPs, source addresses and peers of the other family, except for the
 * VIPs in virtual_ipaddress_excluded.
 */
export function readInstanceAddressSettings(
  block: BoundDirective,
  globals: GlobalDefinitions,
  strict: boolean,
  log: ReadingLog,
) {
  const readAddressList = (keyword: string) =>
    findListBlockEntries(block, keyword).flatMap((entry) => readVirtualAddress(entry, { log }) ?? []);
  const [addresses, excluded] = [
    readAddressList('virtual_ipaddress'),
    readAddressList('virtual_ipaddress_excluded'),
  ];
  const families = new Map(addresses.map(({ from, address }) => [from, address.family]));
  const familyLine = block.children.find((line) => findImpliedAddressFamily(line, families) !== undefined);
  const family = (familyLine && findImpliedAddressFamily(familyLine, families)) ?? 'ipv4';
  reportUnmonitoredInterfaces(block, [...addresses, ...excluded], log);
  const configuredVersion = readVrrpVersion(block, familyLine, family, log);
  // An IPv6 instance uses VRRP version 3 by default. In strict mode, it uses version 3 even if it sets `version 2`.
  const mustUseVersion3 =
    family === 'ipv6' && (!configuredVersion || (strict && configuredVersion.value === 2));
  const version: Setting<2 | 3> = mustUseVersion3
    ? { ...configuredVersion, value: 3 }
    : (configuredVersion ?? globals.vrrpVersion);
  return {
    family,
    version,
    sourceAddress: readSourceAddress(block, family, log),
    unicastPeers: readUnicastPeers(block, family, log),
    addresses: dropDuplicateAndExcessVips(
      [...addresses.filter((address) => checkVipMatchesInstanceFamily(address, family, log)), ...excluded],
      log,
    ),
  };
}

/**
 * Warns about VIPs that would not fail over when their interface loses its link. This affects only Keepalived before
 * 2.0, which monitors just the interfaces named by `interface` and track_interface.
 */
function reportUnmonitoredInterfaces(
  block: BoundDirective,
  addresses: readonly VirtualAddress[],
  log: ReadingLog,
): void {
  if (isReleaseAtLeast(log.release, '2.0.0')) return;
  const interfaceLines = [
    ...findLinesByKeyword(block, 'interface'),
    ...findListBlockEntries(block, 'track_interface'),
  ];
  const watched = new Set(
    interfaceLines.flatMap(({ directive }) => directive.words.map(({ value }) => value)),
  );
  for (const { device, from } of addresses) {
    if (device === undefined || watched.has(device)) continue;
    watched.add(device);
    log.reportProblemOnLine(from, keepalivedFindings.linkNotWatched, {
      summary: `the VIPs stay on a node where ${device} has no link`,
      detail:
        'Up to 1.4 Keepalived does not monitor the interface of an address. ' +
        `Since 2.0, all VIPs of ${getKeywordArgument(block)} move away from such a node.`,
      help: `add ${device} to track_interface if a lost link should cause a failover`,
    });
  }
}

/** Returns the address family that a line of an instance implies, if any. */
function findImpliedAddressFamily(
  line: BoundDirective,
  addresses: ReadonlyMap<BoundDirective, Family>,
): Family | undefined {
  if (line.kind !== 'keyword' || line.verdict) return undefined;
  const entries = line.children.filter((child) => child.kind === 'entry' && !child.verdict);
  const parseFamilies = (texts: readonly string[]) =>
    texts.map((text) => parseAddressPartOfCidrOrRange(text)?.family);
  const findFirstFamily = (families: readonly (Family | undefined)[]) => families.find((family) => family);
  switch (line.directive.words[0].value) {
    case 'virtual_ipaddress':
      return findFirstFamily(entries.map((entry) => addresses.get(entry)));
    case 'unicast_peer':
      return findFirstFamily(parseFamilies(entries.map(({ directive }) => directive.words[0].value)));
    case 'unicast_src_ip':
    case 'mcast_src_ip':
    case 'mcast_dst_ip':
      return parseAddressPartOfCidrOrRange(getKeywordArgument(line))?.family;
    case 'use_ipvlan':
      return findFirstFamily(parseFamilies(getKeywordArguments(line)));
    case 'native_ipv6':
      return 'ipv6';
    default:
      return undefined;
  }
}

/**
 * Reads the VRRP version of an instance from its first `version` line. The keyword native_ipv6 also sets version 3.
 * `version 2` is ignored if an earlier line, such as an IPv6 address, has already made the instance IPv6.
 */
function readVrrpVersion(
  block: BoundDirective,
  familyLine: BoundDirective | undefined,
  family: Family,
  log: ReadingLog,
): Setting<2 | 3> | undefined {
  let setting: Setting<2 | 3> | undefined;
  for (const line of findLinesByKeyword(block, 'version', 'native_ipv6')) {
    const isDecided =
      familyLine !== undefined && block.children.indexOf(familyLine) < block.children.indexOf(line);
    if (line.directive.words[0].value === 'native_ipv6') {
      if (isDecided && family === 'ipv4') log.markDirectiveIgnored(line, 'The instance is IPv4 already.');
      else setting = { value: 3, from: line };
      continue;
    }
    const lineVersion = getValueUsedByKeepalived(readIntegerArgumentIgnoringSuffix(line));
    const earlier = setting?.value ?? (lineVersion === 2 && isDecided && family === 'ipv6' ? 3 : undefined);
    if (lineVersion === undefined || (earlier !== undefined && earlier !== lineVersion)) {
      const reason =
        lineVersion === undefined ? 'neither 2 nor 3' : `the instance has version ${earlier} already`;
      log.reportInvalidValue(line, reason, undefined, { help: 'delete the line' });
    } else if (setting) log.markDirectiveIgnored(line, 'The version is already set.');
    else setting = { value: lineVersion === 2 ? 2 : 3, from: line };
  }
  return setting;
}

/**
 * Reads the source IP address of an instance's adverts. The last unicast_src_ip or mcast_src_ip line wins. If that line
 * has an invalid address, the instance has no source address.
 * If there is no such line, the address in the use_ipvlan line is used.
 */
function readSourceAddress(
  block: BoundDirective,
  family: Family,
  log: ReadingLog,
): Setting<IpAddress | undefined> {
  const ipvlanAddress = findLinesByKeyword(block, 'use_ipvlan')
    .flatMap((line) => getKeywordArguments(line).flatMap((word) => parseAddressPartOfCidrOrRange(word) ?? []))
    .find((address) => address.family === family);
  const readSourceLine = (line: BoundDirective): ValueParseResult<IpAddress | undefined> => {
    const value = parseAddressPartOfCidrOrRange(getKeywordArgument(line));
    if (value?.family === family) return { value };
    return { problem: value ? otherFamily : 'not an address', instead: undefined, shown: 'none' };
  };
  return log.readLastSetting(block, ['unicast_src_ip', 'mcast_src_ip'], ipvlanAddress, readSourceLine);
}

function readUnicastPeers(block: BoundDirective, family: Family, log: ReadingLog) {
  const seenPeers = new Set<string>();
  return findListBlockEntries(block, 'unicast_peer').flatMap((from) => {
    const text = from.directive.words[0].value;
    const address = parseAddressPartOfCidrOrRange(text);
    if (address?.family !== family) {
      const reason = address ? otherFamily : 'not an address';
      log.reportProblemOnLine(from, keepalivedFindings.entryDropped, {
        ignoredBecause: `Keepalived skips ${text}: it is ${reason}.`,
        summary: `unicast_peer ${text} is ${reason}`,
        detail: 'Keepalived logs the entry and skips it.',
        help: 'give the address of the peer, without a prefix length',
      });
      return [];
    }
    checkPeerTtl(from, log);
    const key = toIpAddressKey(address);
    // Since 2.3.3, Keepalived drops a duplicate address in unicast_peer (tested with 2.3.3).
    if (seenPeers.has(key) && isReleaseAtLeast(log.release, '2.3.3')) {
      log.markDirectiveIgnored(from, `The peer ${address.text} is listed already.`);
      return [];
    }
    seenPeers.add(key);
    return [{ address, from }];
  });
}

function checkVipMatchesInstanceFamily(
  { address, from }: VirtualAddress,
  family: Family,
  log: ReadingLog,
): boolean {
  if (address.family === family) return true;
  log.reportProblemOnLine(from, keepalivedFindings.wrongFamily, {
    ignoredBecause: `The instance is ${family}; Keepalived drops an address of the other family.`,
    summary: `${address.text} is dropped: the instance is ${family === 'ipv4' ? 'IPv4' : 'IPv6'}`,
    detail:
      'The first address of an instance decides its address family. In virtual_ipaddress, Keepalived logs and ignores an address of the other family.',
    help: 'put it into virtual_ipaddress_excluded, or into an instance of its own',
  });
  return false;
}

/** The maximum number of addresses in virtual_ipaddress for releases up to 1.2.19, as defined in their source code. */
const maxAddressesInOldReleases = 20;

/**
 * Returns the VIPs that Keepalived really uses for an instance. Depending on the release, Keepalived drops duplicate
 * VIPs, or all VIPs after the first 20. The result lists virtual_ipaddress before virtual_ipaddress_excluded.
 */
function dropDuplicateAndExcessVips(addresses: readonly VirtualAddress[], log: ReadingLog): VirtualAddress[] {
  const uniqueVips = removeDuplicateAddresses(addresses, log);
  const announced = uniqueVips.filter(({ excluded }) => !excluded);
  const surplus = isReleaseAtLeast(log.release, '1.2.20') ? [] : announced.splice(maxAddressesInOldReleases);
  for (const { from } of surplus)
    log.markDirectiveIgnored(
      from,
      `Up to 1.2.19 Keepalived uses the first ${maxAddressesInOldReleases} addresses of an instance.`,
    );
  const [first] = surplus;
  if (first) {
    log.reportProblemOnLine(first.from, keepalivedFindings.addressLimit, {
      summary: `an instance can have at most ${maxAddressesInOldReleases} addresses: ${first.address.text} and all later ones are dropped`,
      detail: 'Up to 1.2.19 an advert has no room for more, and Keepalived drops the rest.',
      help: 'put the others into virtual_ipaddress_excluded, or into an instance of their own',
    });
  }
  return [...announced, ...uniqueVips.filter(({ excluded }) => excluded)];
}

/** Removes duplicate VIPs of an instance, as Keepalived does since 2.3.3. Older releases keep duplicates. */
function removeDuplicateAddresses(
  addresses: readonly VirtualAddress[],
  log: ReadingLog,
): readonly VirtualAddress[] {
  if (!isReleaseAtLeast(log.release, '2.3.3')) return addresses;
  const vipsByAddress = new Map<string, VirtualAddress[]>();
  return addresses.filter((candidate) => {
    const { address, device, excluded, from } = candidate;
    const key = toIpAddressKey(address);
    const same = vipsByAddress.get(key) ?? [];
    // Look for an earlier entry that makes this VIP a duplicate. The same address on another interface is allowed if
    // either entry is in virtual_ipaddress_excluded (see vip_is_duplicate in Keepalived's source).
    const earlier = same.find((other) => other.device === device || !(other.excluded || excluded));
    if (!earlier) return vipsByAddress.set(key, [...same, candidate]);
    log.reportProblemOnLine(from, keepalivedFindings.repeatedAddress, {
      ignoredBecause: `The instance has ${address.text} already; Keepalived drops the entry.`,
      summary: `${address.text} is dropped: the instance has it already`,
      detail: 'From 2.3.3 on Keepalived logs the entry and ignores it.',
      notes: [{ text: 'this one is used', at: earlier.from.directive.span }],
      help:
        earlier.device === device
          ? 'delete one of the two'
          : 'put it into virtual_ipaddress_excluded, where it may be on another interface',
    });
    return false;
  });
}

/** Reports invalid options of a unicast peer. The valid options are `min_ttl N` and `max_ttl N`. */
function checkPeerTtl(entry: BoundDirective, log: ReadingLog): void {
  const words = entry.directive.words.slice(1);
  for (let index = 0; index < words.length; index += 2) {
    const [name, number] = [words[index]?.value, words[index + 1]?.value];
    const value = number === undefined ? undefined : readStrictInteger(number, 0, 255);
    const isKnown = name === 'min_ttl' || name === 'max_ttl';
    if (value !== undefined && isKnown) continue;
    log.reportProblemOnLine(entry, keepalivedFindings.optionDropped, {
      summary: `'${name} ${number ?? ''}' of a peer is not used`,
      detail: 'Keepalived accepts min_ttl and max_ttl with a number from 0 to 255. It still uses the peer.',
      help: 'correct the option, or remove it',
    });
    if (number === undefined || value !== undefined) break;
  }
}
