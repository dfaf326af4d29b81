import type { Span } from '../../../grammar/source/diagnostic.ts';
import { isAtLeast } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import { readRoute } from '../routing/route.ts';
import { readRule } from '../routing/rule.ts';
import { type DefaultWeight, readTrackLists } from '../tracking/track-entries.ts';
import {
  argumentOf,
  argumentSpan,
  argumentsOf,
  type BoundDirective,
  childrenNamed,
  entriesOf,
} from '../words/bound-directive.ts';
import { takeBack } from '../words/entry-words.ts';
import { type IpAddress, isMulticast, parseBareAddress } from '../words/ip-address.ts';
import {
  canBeInterface,
  type Reading,
  type ReadingLog,
  readBoolean,
  readLenientWhole,
  readSecondsMs,
  readWhole,
  reportImpossibleInterface,
  type Setting,
} from '../words/reading-log.ts';
import { readAddressing } from './addressing.ts';
import { readAnnouncement } from './announcement.ts';
import type { InstanceContext, InstanceFacts } from './instance-facts.ts';
import { readNotifyScripts } from './notify-scripts.ts';
import { strictly } from './strict-mode.ts';
import { readVirtualInterface } from './virtual-mac.ts';

/** That of the address owner, which no weight changes. */
export const ownerPriority = 255;

/** What an instance does with packets, adverts and messages, apart from the election. */
function readBehaviour(facts: InstanceFacts, hasVirtualInterface: boolean) {
  const { block, log, globals } = facts;
  const [from] = childrenNamed(block, 'notify_deleted');
  // Of these only repeated lines and wrong values matter.
  log.flag(block, 'linkbeat_use_polling');
  log.last(block, 'debug', 0, readLenientWhole);
  log.last(block, 'skip_check_adv_addr', false, readSkip);
  const adverts = { lower_prio_no_advert: true, higher_prio_send_advert: false };
  for (const [keyword, inStrict] of Object.entries(adverts))
    strictly(log.last(block, keyword, inStrict, readBoolean), inStrict, facts, true);
  const notifiesDeleted: Setting<boolean> = { value: from !== undefined, from };
  return {
    /** The host answers on the addresses. */
    accepts: readAccept(facts),
    /** False with a line: Keepalived ignores it, since a virtual interface has it anyway. */
    promotesSecondaries: hasVirtualInterface ? readPromotion(facts) : log.isOn(block, 'promote_secondaries'),
    smtpAlert: log.last(block, 'smtp_alert', globals.smtpAlert.value, readBoolean),
    /** Of the instance itself; what is not set here comes from its group and global_defs. */
    notifiesPriorityChanges: readPriorityChanges(block, log),
    /** DELETED is reported when a reload removes the instance, instead of FAULT. */
    notifiesDeleted,
  };
}

export function readPriorityChanges(block: BoundDirective, log: ReadingLog): Setting<boolean | undefined> {
  return log.last<boolean | undefined>(block, 'notify_priority_changes', undefined, readBoolean);
}

/** In strict mode only the owner of the addresses accepts packets; in version 2 not even with accept. */
function readAccept({ block, strict, isOwner, version, log }: InstanceFacts): Setting<boolean> {
  const given = log.last<boolean>(block, ['accept', 'no_accept'], isOwner || !strict, (line) => ({
    value: line.directive.words[0].value === 'accept',
  }));
  if (!given.value || isOwner || !strict || version !== 2) return given;
  if (given.from) takeBack(given.from, 'strict mode excludes it in VRRP version 2', log);
  return { value: false };
}

/** Any word that is a boolean switches it on, even `off` (measured with 2.2.7 and 2.4.3). */
function readSkip(line: BoundDirective): Reading<boolean> {
  const reading = readBoolean(line);
  if ('problem' in reading || reading.value) return reading;
  return { problem: `Keepalived treats ${argumentOf(line)} as on`, instead: true, shown: 'on' };
}

function readPromotion({ block, log }: InstanceFacts): Setting<boolean> {
  const from = log.flag(block, 'promote_secondaries');
  if (!from) return { value: false };
  log.say(from, keepalivedFindings.withoutEffect, {
    summary: 'promote_secondaries has no effect in Keepalived: a virtual interface has it anyway',
    detail:
      'Keepalived logs it and ignores it. The setting has an effect only if the VIPs move to the base interface.',
    help: 'keep the line if the VIPs move to the base interface; otherwise delete it',
  });
  return { value: false, from };
}

type State = 'MASTER' | 'BACKUP';

/**
 * Reads state, priority and preemption of an instance, which decide about each other.
 * @param startsByAdvert - with authentication by AH a node that does not own the addresses waits for an advert (from 2.0.0 on)
 */
function readRole(block: BoundDirective, strict: boolean, startsByAdvert: boolean, log: ReadingLog) {
  const written = readState(block, log);
  const priority = readPriority(block, written?.value, log);
  // Without a state the owner of the addresses starts as MASTER. Strict mode ties the state to owning them, and so does AH.
  const derived: State = priority.value === ownerPriority ? 'MASTER' : 'BACKUP';
  const isOverruled = strict || (startsByAdvert && written?.value === 'MASTER');
  const isKept = written && (!isOverruled || written.value === derived);
  if (written?.from && !isKept) {
    const reason = strict
      ? 'in strict mode, the initial state is MASTER with priority 255 and BACKUP otherwise'
      : 'AH authentication requires it';
    log.ignore(written.from, `Keepalived uses the state ${derived}: ${reason}.`);
  }
  const state: Setting<State> = isKept ? written : { value: derived };
  return { state, priority, ...readPreemption(block, state.value, priority.value, strict, log) };
}

/** MASTER stays MASTER when BACKUP follows. Any other word makes it BACKUP; up to 1.4 not after MASTER. */
function readState(block: BoundDirective, log: ReadingLog): Setting<State> | undefined {
  let state: Setting<State> | undefined;
  for (const bound of childrenNamed(block, 'state')) {
    const word = argumentOf(bound);
    const isBackup = word === 'BACKUP' || (word !== 'MASTER' && !isAtLeast(log.release, '2.0.0'));
    if (isBackup && state?.value === 'MASTER') {
      log.say(bound, keepalivedFindings.valueNotUsed, {
        fate: 'The state is already MASTER and stays MASTER.',
        summary: `state ${word} is ignored after state MASTER`,
        detail: 'Keepalived uses MASTER, whichever of the two comes first.',
        notes: state.from && [{ text: 'state MASTER is here', at: state.from.directive.span }],
        help: 'keep one state line',
      });
      continue;
    }
    if (state?.from) log.ignore(state.from, 'A later state wins.');
    if (word === 'MASTER' || word === 'BACKUP') {
      state = { value: word, from: bound };
      continue;
    }
    state = { value: 'BACKUP' };
    log.say(bound, keepalivedFindings.valueNotUsed, {
      fate: `Keepalived does not know the state ${word} and uses BACKUP.`,
      summary: `state ${word} is neither MASTER nor BACKUP`,
      detail: 'Keepalived logs it and uses BACKUP.',
      at: argumentSpan(bound),
      help: 'write MASTER or BACKUP, in capitals',
      suggestion: meantState(word, argumentSpan(bound)),
    });
  }
  return state;
}

/** `master` and `backup` in small letters, and the other name of a backup. */
function meantState(word: string, at: Span): { at: Span; text: State } | undefined {
  if (/^master$/i.test(word)) return { at, text: 'MASTER' };
  return /^(?:backup|slave)$/i.test(word) ? { at, text: 'BACKUP' } : undefined;
}

/** Default 100; 255 with state MASTER and no priority (since 1.2.20); an invalid one gives 100. */
function readPriority(block: BoundDirective, state: State | undefined, log: ReadingLog): Setting<number> {
  const given = childrenNamed(block, 'priority').length > 0;
  const fallback = !given && state === 'MASTER' && isAtLeast(log.release, '1.2.20') ? ownerPriority : 100;
  if (fallback === ownerPriority) {
    log.warn(keepalivedFindings.masterWithoutPriority, {
      summary: `vrrp_instance ${argumentOf(block)} has state MASTER and no priority: Keepalived uses 255`,
      detail:
        'That makes the node the address owner. Weights have no effect on it, and it always takes the VIPs back.',
      at: childrenNamed(block, 'state').at(-1)?.directive.span ?? block.directive.span,
      help: 'give it the priority that it should have',
    });
  }
  return log.last(block, 'priority', fallback, (bound) => readWhole(bound, 100));
}

/**
 * From 2.0.0 on Keepalived clears nopreempt and preempt_delay where the node starts as MASTER; before, both are used there
 * except at a start, when the node takes the addresses at once (run with 1.3.9 and 1.4.5). An owner of the address has no
 * nopreempt.
 */
function readPreemption(
  block: BoundDirective,
  state: State,
  priority: number,
  strict: boolean,
  log: ReadingLog,
) {
  const lines = childrenNamed(block, 'nopreempt', 'preempt');
  const last = lines.at(-1);
  for (const earlier of lines.slice(0, -1)) {
    log.ignore(earlier, 'A later line of nopreempt or preempt wins.');
  }
  const says = last?.directive.words[0].value;
  const master = state === 'MASTER' && isAtLeast(log.release, '2.0.0') ? 'state MASTER' : undefined;
  const cleared = master ?? (priority === ownerPriority ? 'priority 255' : undefined);
  if (last && says === 'nopreempt' && cleared !== undefined) {
    const stateLine = childrenNamed(block, 'state').find((line) => argumentOf(line) === 'MASTER');
    const suggestion =
      stateLine && priority !== ownerPriority ? { at: argumentSpan(stateLine), text: 'BACKUP' } : undefined;
    log.say(last, keepalivedFindings.nopreemptCleared, {
      fate: `Keepalived disables nopreempt because of ${cleared}.`,
      summary: `nopreempt has no effect with ${cleared}`,
      detail:
        'Keepalived logs a message and disables nopreempt. When this node comes back, it takes the VIPs from a node with a lower priority.',
      help:
        priority === ownerPriority
          ? 'an address owner always preempts'
          : 'if the node must not preempt, give it state BACKUP',
      notes: stateLine ? [{ text: 'the state is here', at: stateLine.directive.span }] : undefined,
      suggestion,
    });
  }
  const forbids = says === 'nopreempt' && cleared === undefined;
  /** False if nopreempt is in effect. */
  const preempts: Setting<boolean> = {
    value: !forbids,
    from: forbids || says === 'preempt' ? last : undefined,
  };
  const delay = log.last(block, 'preempt_delay', 0, (bound) => ({
    instead: 0,
    ...readSecondsMs(bound, log.release),
  }));
  const ends = master ?? (strict ? 'strict mode' : forbids ? 'nopreempt' : undefined);
  if (ends !== undefined && delay.from)
    log.ignore(delay.from, `Keepalived disables preempt_delay because of ${ends}.`);
  return { preempts, preemptDelayMs: ends === undefined ? delay : { value: 0 } };
}

/** How the adverts of an instance are sent, apart from its interface, source and peers. */
function readTransport(facts: InstanceFacts) {
  const { block, log, isUnicast, hasSource, hasInterface } = facts;
  const source = log.flag(block, 'track_src_ip');
  if (source && !hasSource) takeBack(source, 'no source address is configured', log);
  // The first one is used, and only in a unicast instance without an interface.
  const vrf = log.first(block, 'vrf', (line) => ({ value: line }));
  if (vrf && (!isUnicast || hasInterface))
    takeBack(vrf, 'it is for unicast instances without an interface', log);
  log.last(block, 'old_unicast_checksum', undefined, readChecksum);
  const fault = log.flag(block, 'unicast_fault_no_peer');
  if (fault && !isUnicast) {
    log.say(fault, keepalivedFindings.alwaysInFault, {
      summary: 'unicast_fault_no_peer is set, but there is no peer',
      detail: 'Keepalived keeps the instance in FAULT, so this node never holds its VIPs.',
      after: 'After the migration, this node can hold the VIPs.',
      help: 'add the peers to unicast_peer',
    });
  }
  log.flag(block, 'check_unicast_src');
  const ttl = log.last<number | undefined>(block, 'unicast_ttl', undefined, readWhole);
  if (ttl.from && !isUnicast) takeBack(ttl.from, 'there are no peers', log);
  log.last(block, 'kernel_rx_buf_size', 0, readBuffer);
  return {
    /** Where adverts go; undefined where they go to peers. */
    multicastGroup: readGroup(facts),
  };
}

/** mcast_dst_ip must be a multicast address of the family, and link-local for IPv6; one that is not clears it. */
function readGroup({
  block,
  family,
  isUnicast,
  globals,
  log,
}: InstanceFacts): Setting<IpAddress | undefined> {
  const given = log.last(block, 'mcast_dst_ip', undefined, (line): Reading<IpAddress | undefined> => {
    const value = parseBareAddress(argumentOf(line));
    let problem = 'not a multicast address that Keepalived accepts';
    if (!value) problem = 'not an address';
    else if (value.family !== family) problem = 'of another address family than the instance';
    else if (isMulticast(value, 'link-local')) return { value };
    return { problem, instead: undefined, shown: 'the default' };
  });
  if (!isUnicast) return given.value ? given : globals.multicastGroups[family];
  if (given.from) takeBack(given.from, 'adverts go to the peers', log);
  return { value: undefined };
}

function readChecksum(line: BoundDirective): Reading<undefined> {
  const [word = 'never'] = argumentsOf(line);
  return word === 'never' ? { value: undefined } : { problem: 'the only valid value is never' };
}

function readBuffer(line: BoundDirective): Reading<number> {
  return line.directive.words.length === 2 ? readWhole(line) : { problem: 'needs exactly one number' };
}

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
    isOwner: role.priority.value === ownerPriority,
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
    /** True if an address on the own interface overrides dont_track_primary. Keepalived 2.0.20 has fixed that (vrrp.c). */
    addressesTrackOwnInterface: !isAtLeast(log.release, '2.0.20'),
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
