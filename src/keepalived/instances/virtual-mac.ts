import { isReleaseAtLeast } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import { type BoundDirective, findLinesByKeyword, getKeywordArguments } from '../words/bound-directive.ts';
import { reportIgnoredOption, reportSettingWithoutEffect } from '../words/entry-words.ts';
import { getAddressBitLength, type IpAddress, parseIpAddress } from '../words/ip-address.ts';
import { isValidInterfaceName } from '../words/reading-log.ts';
import type { InstanceFacts } from './instance-facts.ts';

/**
 * Reads use_vmac and use_ipvlan, which give an instance a virtual interface for its VIPs. If an instance has both
 * keywords, Keepalived 2.2.7 creates two interfaces, and this function returns only the ipvlan interface.
 */
export function readVirtualInterface(facts: InstanceFacts) {
  const { block, log, hasUnicastKeyword, hasInterface } = facts;
  const vmacs = findLinesByKeyword(block, 'use_vmac');
  const [ipvlan, ...repeats] = findLinesByKeyword(block, 'use_ipvlan');
  const from = ipvlan ?? vmacs[0];
  const base = log.findLineThatEnablesOption(block, 'vmac_xmit_base');
  if (base && vmacs.length === 0) reportSettingWithoutEffect(base, 'vmac_xmit_base needs use_vmac', log);
  if (!from) return undefined;
  if (hasUnicastKeyword && !hasInterface)
    return reportSettingWithoutEffect(
      from,
      'a unicast instance without an interface cannot have a virtual interface',
      log,
    );
  /** True if adverts are sent from the parent interface instead of the VMAC interface (vmac_xmit_base). */
  const sendsFromBase = vmacs.length > 0 && areAdvertsSentFromBaseInterface(base, from, facts);
  for (const repeat of repeats) log.reportRepeatedLine(repeat, from, 'use_ipvlan');
  const options = ipvlan ? readUseIpvlanOptions(ipvlan, facts) : readUseVmacOptions(vmacs, facts);
  return { ...options, sendsFromBase, from };
}

function areAdvertsSentFromBaseInterface(
  base: BoundDirective | undefined,
  from: BoundDirective,
  { hasUnicastKeyword, strict, log }: InstanceFacts,
): boolean {
  if (strict && (base || hasUnicastKeyword)) {
    if (base) reportSettingWithoutEffect(base, 'strict mode excludes vmac_xmit_base', log);
    return false;
  }
  if (hasUnicastKeyword && !base) {
    log.reportProblemOnLine(from, keepalivedFindings.withoutEffect, {
      summary: 'use_vmac with unicast settings sends from the base interface',
      detail: 'Keepalived sets vmac_xmit_base: unicast adverts cannot be sent from a virtual MAC address.',
      help: 'add vmac_xmit_base',
    });
  }
  return base !== undefined || hasUnicastKeyword;
}

interface VirtualInterfaceOptions {
  readonly kind: 'vmac' | 'ipvlan';
  /**
   * The name of the VMAC or ipvlan interface. If it is undefined, Keepalived builds a name from vmac_prefix and the
   * virtual router ID.
   */
  name?: string | undefined;
  /**
   * The MAC address of the VMAC interface. If it has only five octets, the virtual router ID is the sixth. If it is
   * undefined, the standard VRRP MAC address is used.
   */
  mac?: readonly number[] | undefined;
  /** The IP address of an ipvlan interface, which has no MAC address of its own. */
  address?: IpAddress | undefined;
  prefixLength?: number | undefined;
  mode?: 'bridge' | 'private' | 'vepa' | undefined;
}

/** Returns the arguments of a use_vmac or use_ipvlan line, such as the name, address or mode of the interface. */
function getVmacOrIpvlanArguments(line: BoundDirective, { log }: InstanceFacts): readonly string[] {
  const words = getKeywordArguments(line);
  if (!isReleaseAtLeast(log.release, '2.3.0')) return words;
  // Since Keepalived 2.3.0, a line can have extra options, as in `use_vmac name vmac0 group 5 netlink_notify_msg`.
  // These options must not be mistaken for the interface name, which is vmac0 here. So remove the word `name`, the word
  // `netlink_notify_msg`, and the word `group` together with its value.
  return words.filter(
    (word, index) => !['name', 'group', 'netlink_notify_msg'].includes(word) && words[index - 1] !== 'group',
  );
}

/**
 * Reads the interface name and the MAC address from the use_vmac lines. If either is given twice, the first wins.
 * Keepalived up to 2.2 reads only two arguments per line.
 */
function readUseVmacOptions(lines: readonly BoundDirective[], facts: InstanceFacts): VirtualInterfaceOptions {
  const { log, strict } = facts;
  const options: VirtualInterfaceOptions = { kind: 'vmac' };
  for (const line of lines) {
    const words = getVmacOrIpvlanArguments(line, facts);
    const maxArguments = isReleaseAtLeast(log.release, '2.3.0') ? words.length : 2;
    for (const word of words.slice(0, maxArguments)) {
      if (word.includes(':')) {
        const octets = options.mac === undefined ? parseMacAddress(word) : 'there is one already';
        if (typeof octets === 'string') reportIgnoredOption(log, line, `MAC address ${word}`, octets);
        else options.mac = octets;
      } else setVirtualInterfaceNameIfValid(options, word, line, isValidInterfaceName(word), facts);
    }
    const surplus = words.slice(maxArguments);
    if (surplus.length > 0)
      reportIgnoredOption(log, line, surplus.join(' '), 'use_vmac takes at most two words');
  }
  const [first] = lines;
  if (!options.mac || !strict || !first) return options;
  reportSettingWithoutEffect(first, 'strict mode does not allow a custom MAC address', log);
  return { ...options, mac: undefined };
}

/** Parses the MAC address of use_vmac into octets. If it is invalid, returns the reason as a string. */
function parseMacAddress(text: string): readonly number[] | string {
  const parts = text.replace(/:$/, '').split(':');
  const octets = parts.map((part) => (/^[0-9a-fA-F]{1,2}$/.test(part) ? Number.parseInt(part, 16) : -1));
  if (octets.includes(-1) || octets.length < 5 || octets.length > 6) return 'not five or six octets';
  if (((octets[0] ?? 0) & 1) === 1) return 'a multicast address';
  const isStandard = octets.slice(0, 4).join() === '0,0,94,0' && (octets[4] === 1 || octets[4] === 2);
  return isStandard ? 'in the range that the standard reserves' : octets;
}

/** Reads the IP address, mode and interface name from use_ipvlan. If one of them is given twice, the first wins. */
function readUseIpvlanOptions(line: BoundDirective, facts: InstanceFacts): VirtualInterfaceOptions {
  const { log, family } = facts;
  const options: VirtualInterfaceOptions = { kind: 'ipvlan' };
  for (const word of getVmacOrIpvlanArguments(line, facts)) {
    // Try to parse this argument of use_ipvlan as ADDRESS[/PREFIX]. If it is neither an address nor a mode such as
    // `bridge`, treat it as the name of the interface.
    const [, text = '', length] = /^([^/]*)(?:\/(\d+))?$/.exec(word) ?? [];
    const address = parseIpAddress(text);
    if (word === 'bridge' || word === 'private' || word === 'vepa') {
      if (options.mode) reportIgnoredOption(log, line, word, `the mode is ${options.mode} already`);
      else options.mode = word;
    } else if (!address || Number(length ?? 0) > getAddressBitLength(address.family))
      setVirtualInterfaceNameIfValid(options, word, line, word.length <= 15, facts);
    else if (options.address) reportIgnoredOption(log, line, word, 'there is an address already');
    else if (address.family !== family)
      reportIgnoredOption(log, line, word, 'of another family than the instance');
    else {
      options.address = address;
      options.prefixLength = length === undefined ? undefined : Number(length);
    }
  }
  if (family === 'ipv4' && !options.address) {
    log.reportProblemOnLine(line, keepalivedFindings.alwaysInFault, {
      summary: 'an IPv4 instance with use_ipvlan needs an address for the interface',
      detail: 'Keepalived keeps the instance in FAULT, so this node never holds its VIPs.',
      after: 'After the migration, this node can hold the VIPs.',
      help: 'write use_ipvlan ADDRESS',
    });
  }
  return options;
}

function setVirtualInterfaceNameIfValid(
  options: VirtualInterfaceOptions,
  word: string,
  line: BoundDirective,
  canBeName: boolean,
  { interfacesTaken, log }: InstanceFacts,
): void {
  let problem: string | undefined;
  if (options.name !== undefined) problem = `the interface is named ${options.name} already`;
  else if (!canBeName) problem = 'not the name of an interface';
  else if (interfacesTaken.has(word)) problem = 'another instance has an interface of this name';
  if (problem === undefined) options.name = word;
  else reportIgnoredOption(log, line, word, problem);
}
