import type { Word } from '../../../grammar/ast/nodes.ts';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from '../findings.ts';
import { mistakeFindings } from '../mistakes/findings.ts';
import type { NodeConfiguration } from '../node-configuration.ts';
import {
  type BlockContent,
  type BoundDirective,
  findLinesByKeyword,
  findListBlockEntries,
  getKeywordArgument,
  getWordSourceText,
  walkDirectiveTree,
} from '../words/bound-directive.ts';
import { reportIgnoredListEntry, reportIgnoredOption } from '../words/entry-words.ts';
import {
  getValueUsedByKeepalived,
  parseSecondsAsMs,
  type ReadingLog,
  readSecondsAsMs,
} from '../words/reading-log.ts';
import type { VirtualAddress } from './virtual-address.ts';
import type { VrrpInstance } from './vrrp-instance.ts';

/**
 * Reports the settings in interface_up_down_delays, garp_group and linkbeat_interfaces that Keepalived ignores or
 * changes. The Pacemaker cluster needs none of these settings.
 */
export function checkInterfaceSettings(
  blocks: readonly BoundDirective[],
  instances: readonly VrrpInstance[],
  log: ReadingLog,
): void {
  const root = { children: blocks };
  const reason =
    'an instance on this interface would fail over before the delay ends, so Keepalived shortens it';
  for (const [name, { longestMs, from }] of readInterfaceUpDownDelays(root, log))
    if (
      instances.some(
        (instance) => instance.interface.value === name && isLinkDelayTooLong(longestMs, instance),
      )
    )
      reportIgnoredOption(log, from, 'a delay', reason);
  checkGarpGroups(findLinesByKeyword(root, 'garp_group'), log);
  for (const entry of findListBlockEntries(root, 'linkbeat_interfaces'))
    checkLinkbeatInterfaceLine(entry, log);
  log.findLineThatEnablesOption(root, 'linkbeat_use_polling');
}

/**
 * True if a delay in interface_up_down_delays is so long that the instance would fail over before the delay ends.
 * Keepalived shortens such a delay. With `down_timer_adverts 1`, every delay above 0 is too long.
 */
function isLinkDelayTooLong(delayMs: number, { downTimerAdverts, advertIntervalMs }: VrrpInstance): boolean {
  return delayMs > 0 && delayMs >= (downTimerAdverts.value - 1) * advertIntervalMs.value;
}

/**
 * Reads interface_up_down_delays, which says how long a link must be down or up before Keepalived reacts. If an
 * interface is listed twice, the last line wins.
 */
function readInterfaceUpDownDelays(root: BlockContent, log: ReadingLog) {
  const delays = new Map<string, { readonly longestMs: number; readonly from: BoundDirective }>();
  for (const from of findListBlockEntries(root, 'interface_up_down_delays')) {
    const [name, down, up, surplus] = from.directive.words;
    const parseDelayMs = (text = '0') => getValueUsedByKeepalived(parseSecondsAsMs(text, 0, 255_000));
    const [downMs, upMs] = [parseDelayMs(down?.value), parseDelayMs(up?.value)];
    if (!down) reportIgnoredListEntry(log, from, 'entry', 'no time is given');
    else if (downMs === undefined || upMs === undefined)
      reportIgnoredListEntry(log, from, 'entry', 'a time is not from 0 to 255 seconds');
    else {
      if (surplus) reportIgnoredOption(log, from, surplus.value, 'an entry has at most two delays');
      delays.set(name.value, { longestMs: Math.max(downMs, upMs), from });
    }
  }
  return delays;
}

/**
 * Reports mistakes in the garp_group blocks, which limit the rate of gratuitous ARPs. An interface that is listed in
 * several groups belongs to the first.
 */
function checkGarpGroups(blocks: readonly BoundDirective[], log: ReadingLog): void {
  const taken = new Set<string>();
  for (const block of blocks) {
    const times = ['garp_interval', 'gna_interval'].map((keyword) =>
      log.readOptionalValue(block, keyword, readSecondsAsMs),
    );
    if (times.every((time) => time === undefined)) {
      log.reportProblemOnLine(block, keepalivedFindings.definitionRemoved, {
        ignoredBecause: 'Keepalived removes a garp_group without an interval.',
        summary: 'a garp_group without garp_interval and gna_interval is removed',
        detail:
          'Keepalived logs a message and sends gratuitous ARPs on these interfaces without a rate limit.',
        help: 'give it garp_interval, or delete it',
      });
      continue;
    }
    const list = findListBlockEntries(block, 'interfaces').flatMap(({ directive }) => directive.words);
    const single = findLinesByKeyword(block, 'interface').map((line) => getKeywordArgument(line));
    const names = [...single, ...list.map(({ value }) => value)];
    const interfaces = names.filter((name) => !taken.has(name));
    for (const name of interfaces) taken.add(name);
    if (interfaces.length < names.length)
      reportIgnoredOption(log, block, 'an interface of this garp_group', 'another garp_group has it');
  }
}

/** Checks an entry of linkbeat_interfaces, which names an interface whose link state Keepalived polls. */
function checkLinkbeatInterfaceLine(from: BoundDirective, log: ReadingLog): void {
  const [, word, surplus] = from.directive.words;
  const invalidWord = word && !['MII', 'ETHTOOL', 'IOCTL'].includes(word.value) ? word : surplus;
  if (invalidWord) reportIgnoredOption(log, from, invalidWord.value, 'neither MII, ETHTOOL nor IOCTL');
}

/**
 * Reports interface names that look correct but are not. Examples are `eth0@if5`, copied from the output of `ip`, and a
 * name with a non-Latin letter that looks like a Latin one.
 */
export function reportLookalikeInterfaceNames(directives: readonly BoundDirective[]): Diagnostic[] {
  return [...walkDirectiveTree(directives)]
    .filter(({ verdict }) => !verdict)
    .flatMap(findInterfaceNamesInLine)
    .flatMap(reportLookalikeInterfaceName);
}

const interfaceKeywords = new Set([
  'interface',
  'lvs_sync_daemon_interface',
  'lvs_sync_daemon',
  'default_interface',
  'bind_if',
]);
const interfaceOptions = new Set(['dev', 'oif', 'iif']);

/** Returns the words of a line that name an interface. */
function findInterfaceNamesInLine({ kind, spec, directive }: BoundDirective): Word[] {
  const { words } = directive;
  const [head, first] = words;
  if (kind === 'keyword') return first && interfaceKeywords.has(head.value) ? [first] : [];
  if (spec?.keyword === 'track_interface') return [head];
  return words.filter((_, index) => interfaceOptions.has(words[index - 1]?.value ?? ''));
}

function reportLookalikeInterfaceName(word: Word): Diagnostic | [] {
  const { value, span: at } = word;
  const [, name] = /^([^@]+)@[^@]+$/.exec(value) ?? [];
  const latin = name === undefined ? replaceLookalikeLetters(value) : undefined;
  const intendedName = name ?? latin?.text;
  if (intendedName === undefined) return [];
  return report(latin ? mistakeFindings.hiddenCharacter : mistakeFindings.foreignPunctuation, {
    summary: latin
      ? `'${value}' contains ${latin.letter}`
      : `the name of the interface ${value} is ${intendedName}`,
    detail: latin
      ? 'Keepalived finds no interface of this name: the letter only looks like a Latin one.'
      : 'Keepalived finds no interface of this name. The part after @ is the parent interface, which `ip` adds to its output.',
    at,
    help: `write ${intendedName}`,
    suggestion: { at, text: getWordSourceText(word) && intendedName },
  });
}

/** Maps letters of other alphabets to the Latin letters that look the same. */
const lookalikes = new Map(
  ['аa', 'еe', 'оo', 'рp', 'сc', 'хx', 'уy', 'іi', 'ѕs', 'јj', 'һh', 'ԁd', 'οo', 'νv', 'ıi'].map((pair) => {
    const [other = '', latin = ''] = pair;
    return [other, latin];
  }),
);

/**
 * Replaces non-Latin letters in an interface name with the Latin letters that look the same, such as Cyrillic е with e.
 * Returns undefined if there is nothing to replace, or if the name seems to be non-Latin on purpose. That is the case
 * if it has no Latin letter, or has non-ASCII characters that resemble no Latin letter.
 */
function replaceLookalikeLetters(
  word: string,
): { readonly text: string; readonly letter: string } | undefined {
  const letter = [...word].find((sign) => lookalikes.has(sign));
  const text = [...word].map((sign) => lookalikes.get(sign) ?? sign).join('');
  if (letter === undefined || !/^[ -~]+$/.test(text) || !/[a-z]/i.test(word)) return undefined;
  const code = (letter.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
  return { text, letter: `a letter of another alphabet: ${letter} (U+${code})` };
}

/** The interface that Keepalived creates for an instance with use_vmac or use_ipvlan. */
export interface VirtualInterface {
  readonly kind: 'vmac' | 'ipvlan';
  readonly name: string;
  /** The MAC address in lower case with colons. An ipvlan interface has no MAC address of its own. */
  readonly mac?: string;
  /** The parent interface on which the virtual interface is created. */
  readonly base: string;
}

/**
 * Returns the VMAC or ipvlan interface that Keepalived creates for each instance.
 * An interface without a configured name gets the first free default name, in file order (seen with 2.2.7). For virtual
 * router ID 51, the candidates are `vrrp.51`, `vrrp6.51` (only for IPv6), `vrrp1.51`, `vrrp2.51` and so on.
 * The result can be wrong if the host already has an unrelated interface with such a name.
 */
export function getVirtualInterfaceOfEachInstance({
  instances,
  globals,
}: NodeConfiguration): ReadonlyMap<VrrpInstance, VirtualInterface> {
  const taken = new Set(instances.flatMap(({ virtualInterface }) => virtualInterface?.name ?? []));
  const interfacesByInstance = new Map<VrrpInstance, VirtualInterface>();
  for (const instance of instances) {
    const { virtualInterface, interface: parentInterface, virtualRouterId } = instance;
    if (!virtualInterface || parentInterface.value === undefined) continue;
    const { kind } = virtualInterface;
    const name =
      virtualInterface.name ?? chooseUnusedInterfaceName(globals.vmacPrefix.value, instance, taken);
    taken.add(name);
    const octets = virtualInterface.mac ?? [0, 0, 0x5e, 0, instance.family === 'ipv4' ? 1 : 2];
    const mac = formatMacAddress(octets, virtualRouterId.value);
    interfacesByInstance.set(instance, {
      kind,
      name,
      base: parentInterface.value,
      ...(kind === 'vmac' && { mac }),
    });
  }
  return interfacesByInstance;
}

/** Formats a MAC address. If only five octets are given, the virtual router ID is the sixth. */
export function formatMacAddress(octets: readonly number[], virtualRouterId: number): string {
  return [...octets, virtualRouterId]
    .slice(0, 6)
    .map((octet) => octet.toString(16).padStart(2, '0'))
    .join(':');
}

function chooseUnusedInterfaceName(
  prefix: string,
  instance: VrrpInstance,
  taken: ReadonlySet<string>,
): string {
  const id = instance.virtualRouterId.value;
  const first = instance.family === 'ipv6' ? ['', '6'] : [''];
  const free = first.map((mark) => `${prefix}${mark}.${id}`).find((name) => !taken.has(name));
  if (free !== undefined) return free;
  let number = 1;
  while (taken.has(`${prefix}${number}.${id}`)) number++;
  return `${prefix}${number}.${id}`;
}

/**
 * True if Keepalived puts this VIP on the VMAC or ipvlan interface of its instance. That is the case if the VIP has no
 * `dev` option, or if `dev` names the same interface as the instance's `interface` line (seen with 2.2.7).
 */
export function isOnVirtualInterface(
  { device }: VirtualAddress,
  { interface: parentInterface }: VrrpInstance,
): boolean {
  return device === undefined || device === parentInterface.value;
}

/**
 * Returns the interfaces that an instance tracks implicitly: those of its VIPs and of its tracked routes and rules. If
 * one of them goes down, the instance goes to FAULT. The interface of a nexthop is not tracked (measured with 2.2.7).
 */
export function listImplicitlyTrackedInterfaces(instance: VrrpInstance) {
  const { addresses, virtualRoutes, virtualRules } = instance;
  return [
    ...addresses.map((address) => ({
      tracked: !address.noTrack,
      names: [findInterfaceTrackedForVip(address, instance)],
      from: address.from,
    })),
    ...virtualRoutes.map(({ device, tracked, from }) => ({ tracked, names: [device], from })),
    ...virtualRules.map(({ incomingInterface, outgoingInterface, tracked, from }) => ({
      tracked,
      names: [incomingInterface, outgoingInterface],
      from,
    })),
  ].flatMap(({ tracked, names, from }) =>
    names.flatMap((name) => (tracked && name !== undefined ? [{ name, from }] : [])),
  );
}

/**
 * Returns the interface that Keepalived monitors because this VIP is on it. Usually that is the VIP's `dev` option.
 * Returns undefined if the VIP adds no interface to monitor.
 */
function findInterfaceTrackedForVip({ device }: VirtualAddress, instance: VrrpInstance): string | undefined {
  if (instance.tracksOwnInterface.value) return device;
  const instanceInterface = instance.interface.value;
  if (instance.addressesTrackOwnInterface) return device ?? instanceInterface;
  return device === instanceInterface || device === instance.virtualInterface?.name ? undefined : device;
}

/**
 * Reports a dont_track_primary that has no effect. That happens if a VIP, route or rule uses the instance's interface,
 * because Keepalived then tracks the interface anyway.
 */
export function reportIneffectiveDontTrackPrimary(instance: VrrpInstance, log: ReadingLog): void {
  const { from: line } = instance.tracksOwnInterface;
  const cause =
    line && listImplicitlyTrackedInterfaces(instance).find(({ name }) => name === instance.interface.value);
  if (!line || !cause) return;
  const reason = /^virtual_ipaddress/.test(cause.from.keywords.at(-1) ?? '')
    ? `from 2.0.0 to 2.0.19 Keepalived tracks ${cause.name} for each address on it`
    : `Keepalived tracks ${cause.name} for a route or rule that names it`;
  log.reportProblemOnLine(line, mistakeFindings.withoutEffect, {
    ignoredBecause: `It has no effect: ${reason}.`,
    summary: `dont_track_primary has no effect: ${reason}`,
    detail: `The VIPs leave a node on which ${cause.name} has no link. The translation does the same.`,
    notes: [{ text: `this entry tracks ${cause.name}`, at: cause.from.directive.span }],
    help: `if ${cause.name} should not be tracked, add no_track to each such entry`,
  });
}
