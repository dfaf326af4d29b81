import { isAtLeast } from '../../../grammar/source/release.ts';
import { readRoute } from '../routing/route.ts';
import { readRule } from '../routing/rule.ts';
import { type DefaultWeight, readTrackLists } from '../tracking/track-entries.ts';
import { argumentOf, type BoundDirective, childrenNamed, entriesOf } from '../words/bound-directive.ts';
import { canBeInterface, reportImpossibleInterface } from '../words/interface-name.ts';
import type { Reading, ReadingLog, Setting } from '../words/reading-log.ts';
import { readBoolean, readLenientWhole, readSecondsMs, readWhole } from '../words/values.ts';
import { readAnnouncement } from './announcement.ts';
import { readAddressing } from './instance-addressing.ts';
import { readBehaviour } from './instance-behaviour.ts';
import type { InstanceContext, InstanceFacts } from './instance-facts.ts';
import { readRole } from './instance-role.ts';
import { readTransport } from './instance-transport.ts';
import { readNotifyScripts } from './notify-scripts.ts';
import { strictly } from './strict-mode.ts';
import { readVirtualInterface } from './virtual-mac.ts';

export const unicastKeywords = [
  'unicast_src_ip',
  'check_unicast_src',
  'unicast_peer',
  'old_unicast_checksum',
];

export type VrrpInstance = ReturnType<typeof readVrrpInstance>;

/** Reads a vrrp_instance block with Keepalived's defaults, clamps and order rules. */
export function readVrrpInstance(block: BoundDirective, context: InstanceContext) {
  const { globals, definitions, log } = context;
  const strictMode = log.last(block, 'strict_mode', globals.strict.value, readBoolean);
  const strict = strictMode.value;
  const addressing = readAddressing(block, globals, strict, log);
  const { family, version, sourceAddress, unicastPeers } = addressing;
  const authenticatesHeaders = !strict && version.value === 2 && family === 'ipv4' && usesHeaders(block);
  const role = readRole(block, strict, authenticatesHeaders && isAtLeast(log.release, '2.0.0'), log);
  const own = log.last(block, 'interface', undefined, readInterface);
  const facts: InstanceFacts = {
    ...context,
    block,
    strict,
    family,
    version: version.value,
    isOwner: role.priority.value === 255,
    isUnicast: unicastPeers.length > 0,
    saysUnicast: childrenNamed(block, ...unicastKeywords, 'unicast_fault_no_peer').length > 0,
    hasSource: sourceAddress.value !== undefined,
    hasInterface: own.value !== undefined,
  };
  const virtualInterface = readVirtualInterface(facts);
  const downTimer = log.last(block, 'down_timer_adverts', globals.downTimerAdverts.value, readLenientWhole);
  const untracked = log.flag(block, 'dont_track_primary');
  return {
    name: argumentOf(block),
    directive: block,
    interface: own,
    virtualRouterId: log.last(block, 'virtual_router_id', 0, readWhole),
    ...role,
    ...addressing,
    ...readTransport(facts),
    ...readBehaviour(facts, virtualInterface !== undefined),
    virtualInterface,
    /** Addresses that are elsewhere get virtual MACs of their own. */
    usesVmacForAddresses: log.isOn(block, 'use_vmac_addr'),
    /** Full compliance with the VRRP standards, which refuses or changes several settings. */
    // What the instance does not say is as vrrp_strict has it, which is then the line it comes from.
    strict: strictMode.from ? strictMode : { ...globals.strict, value: strict },
    advertIntervalMs: readAdvertInterval(facts),
    downTimerAdverts: strictly(downTimer, 3, facts),
    tracksOwnInterface: { value: !untracked, from: untracked },
    ...readTrackLists(block, definitions, interfacesOf(block, log), log),
    virtualRoutes: entriesOf(block, 'virtual_routes').flatMap((entry) => readRoute(entry, context) ?? []),
    virtualRules: entriesOf(block, 'virtual_rules').flatMap((entry) => readRule(entry, context) ?? []),
    announcement: readAnnouncement(block, log, globals.announcement, strict),
    notifyScripts: readNotifyScripts(block, globals.scriptUser?.value, log),
  };
}

/** The loopback interface is refused, and a name with a colon is an alias, which no interface has. */
function readInterface(bound: BoundDirective): Reading<string | undefined> {
  const name = argumentOf(bound);
  if (name.length > 15) return { problem: 'longer than 15 characters' };
  if (name !== 'lo' && canBeInterface(name)) return { value: name };
  const problem = name === 'lo' ? 'the loopback interface' : 'not the name of an interface';
  return { problem, instead: undefined, shown: 'none' };
}

/** Authentication by AH, which takes a password; the last type that Keepalived knows is used. */
function usesHeaders(block: BoundDirective): boolean {
  const lines = childrenNamed(block, 'authentication').flatMap(({ children }) => children);
  const words = (keyword: string) =>
    lines.filter((line) => line.directive.words[0].value === keyword).map((line) => argumentOf(line));
  const type = words('auth_type').findLast((word) => word === 'AH' || word === 'PASS');
  return type === 'AH' && words('auth_pass').length > 0;
}

/** Version 2 rounds to whole seconds, at least one; version 3 to hundredths, at most 40.95 s. */
function readAdvertInterval({ block, version, log }: InstanceFacts): Setting<number> {
  const given = log.last(block, 'advert_int', 1000, (bound) => readSecondsMs(bound, log.release));
  const step = version === 2 ? 1000 : 10;
  const capped = version === 3 && given.value >= 40_960 ? 40_950 : given.value;
  const value = Math.max(step, Math.round(capped / step) * step);
  return { ...given, value };
}

/**
 * Entries of track_interface, which must be able to exist. From 2.0.0 on the instance's own interface is ignored; before,
 * it is tracked like any other (run with 1.3.9 and 1.4.5).
 */
function interfacesOf(block: BoundDirective, log: ReadingLog): DefaultWeight {
  const own = childrenNamed(block, 'interface').at(-1);
  return (name, entry) => {
    if (!canBeInterface(name)) reportImpossibleInterface('track_interface', name, entry.directive.span, log);
    if (!own || argumentOf(own) !== name || !isAtLeast(log.release, '2.0.0'))
      return { weight: 0, reverse: false };
    const off = childrenNamed(block, 'dont_track_primary').length > 0;
    log.ignore(
      entry,
      `${name} is the instance's own interface: Keepalived ignores the entry${off ? '' : ' and tracks it anyway'}.`,
    );
    return undefined;
  };
}
