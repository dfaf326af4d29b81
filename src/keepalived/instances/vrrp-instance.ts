import type { Span } from '../../../grammar/source/diagnostic.ts';
import { isReleaseAtLeast } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import { readRoute } from '../routing/route.ts';
import { readRoutingRule } from '../routing/rule.ts';
import { type DefaultWeight, readTrackLists } from '../tracking/track-entries.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  findListBlockEntries,
  getArgumentPosition,
  getKeywordArgument,
  getKeywordArguments,
} from '../words/bound-directive.ts';
import { reportSettingWithoutEffect } from '../words/entry-words.ts';
import { type IpAddress, isMulticast, parseAddressPartOfCidrOrRange } from '../words/ip-address.ts';
import {
  isValidInterfaceName,
  type ReadingLog,
  readBoolean,
  readIntegerArgument,
  readSecondsAsMs,
  reportInvalidInterfaceName,
  type Setting,
  type ValueParseResult,
} from '../words/reading-log.ts';
import { readInstanceAddressSettings } from './addressing.ts';
import { readGarpSettings } from './announcement.ts';
import type { InstanceContext, InstanceFacts } from './instance-facts.ts';
import { readNotifyScripts } from './notify-scripts.ts';
import { forceValueRequiredByStrictMode } from './strict-mode.ts';
import { readVirtualInterface } from './virtual-mac.ts';

/** Priority 255 marks a node as the VRRP address owner. The weights of checks never change this priority. */
export const ownerPriority = 255;

/** Reads the instance settings that do not affect the election, such as accept mode and notifications. */
function readSettingsUnrelatedToElection(facts: InstanceFacts, hasVirtualInterface: boolean) {
  const { block, log, globals } = facts;
  const [from] = findLinesByKeyword(block, 'notify_deleted');
  // The migration does not need the following instance settings. They are read only to report repeated lines and
  // invalid values.
  log.findLineThatEnablesOption(block, 'linkbeat_use_polling');
  log.readIntegerSetting(block, 'debug', 0);
  log.readLastSetting(block, 'skip_check_adv_addr', false, readSkipCheckAdvAddr);
  const adverts = { lower_prio_no_advert: true, higher_prio_send_advert: false };
  for (const [keyword, inStrict] of Object.entries(adverts))
    forceValueRequiredByStrictMode(log.readBooleanSetting(block, keyword, inStrict), inStrict, facts, true);
  const notifiesDeleted: Setting<boolean> = { value: from !== undefined, from };
  return {
    /** True if the host accepts packets that are addressed to the VIPs. */
    accepts: readAcceptMode(facts),
    /** The promote_secondaries setting. It is false on a virtual interface, where Keepalived ignores the keyword. */
    promotesSecondaries: hasVirtualInterface
      ? warnIfPromoteSecondariesIsSet(facts)
      : log.readFlagSetting(block, 'promote_secondaries'),
    smtpAlert: log.readBooleanSetting(block, 'smtp_alert', globals.smtpAlert.value),
    /**
     * The notify_priority_changes setting of the instance. Without it, the value of the sync group or global_defs
     * applies.
     */
    notifiesPriorityChanges: log.readBooleanSetting(block, 'notify_priority_changes', undefined),
    /** True if Keepalived reports DELETED instead of FAULT when a reload removes the instance. */
    notifiesDeleted,
  };
}

/** Reads whether the master accepts packets that are addressed to its VIPs (accept or no_accept). */
function readAcceptMode({ block, strict, isOwner, version, log }: InstanceFacts): Setting<boolean> {
  const setting = log.readLastSetting<boolean>(
    block,
    ['accept', 'no_accept'],
    // The default is accept. In strict mode, it is no_accept unless the priority is 255.
    isOwner || !strict,
    (line) => ({
      value: line.directive.words[0].value === 'accept',
    }),
  );
  // Strict mode with VRRP version 2 turns `accept` into `no_accept`, unless the priority is 255.
  if (!setting.value || isOwner || !strict || version !== 2) return setting;
  if (setting.from)
    reportSettingWithoutEffect(setting.from, 'strict mode excludes it in VRRP version 2', log);
  return { value: false };
}

/** Reads skip_check_adv_addr. Any boolean value turns it on, even `off` (measured with 2.2.7 and 2.4.3). */
function readSkipCheckAdvAddr(line: BoundDirective): ValueParseResult<boolean> {
  const reading = readBoolean(line);
  if ('problem' in reading || reading.value) return reading;
  return { problem: `Keepalived treats ${getKeywordArgument(line)} as on`, instead: true, shown: 'on' };
}

function warnIfPromoteSecondariesIsSet({ block, log }: InstanceFacts): Setting<boolean> {
  const from = log.findLineThatEnablesOption(block, 'promote_secondaries');
  if (!from) return { value: false };
  log.reportProblemOnLine(from, keepalivedFindings.withoutEffect, {
    summary: 'promote_secondaries has no effect in Keepalived: a virtual interface has it anyway',
    detail:
      'Keepalived logs a message and ignores it. The setting has an effect only if the VIPs move to the base interface.',
    help: 'keep the line if the VIPs move to the base interface; otherwise delete it',
  });
  return { value: false, from };
}

type State = 'MASTER' | 'BACKUP';

/**
 * Reads the state, priority and preemption settings of an instance, which depend on each other.
 * @param mustWaitForAdvert True if the instance must start as BACKUP and wait for adverts, even with `state MASTER`.
 * Keepalived 2.0.0 and later require this for AH authentication, unless the priority is 255.
 */
function readStatePriorityAndPreemption(
  block: BoundDirective,
  strict: boolean,
  mustWaitForAdvert: boolean,
  log: ReadingLog,
) {
  const configuredState = readInitialVrrpState(block, log);
  const priority = readPriority(block, configuredState?.value, log);
  // Derive the default initial state from the priority: MASTER for 255, and BACKUP otherwise.
  const stateFromPriority: State = priority.value === ownerPriority ? 'MASTER' : 'BACKUP';
  // Keepalived overrides the `state` line in strict mode. It also overrides `state MASTER` with AH authentication.
  const isOverruled = strict || (mustWaitForAdvert && configuredState?.value === 'MASTER');
  const isKept = configuredState && (!isOverruled || configuredState.value === stateFromPriority);
  if (configuredState?.from && !isKept) {
    const reason = strict
      ? 'in strict mode, the initial state is MASTER with priority 255 and BACKUP otherwise'
      : 'AH authentication requires it';
    log.markDirectiveIgnored(
      configuredState.from,
      `Keepalived uses the state ${stateFromPriority}: ${reason}.`,
    );
  }
  const state: Setting<State> = isKept ? configuredState : { value: stateFromPriority };
  return {
    state,
    priority,
    /** True if nopreempt would stay in effect with `state MASTER`. */
    masterKeepsNopreempt: strict || mustWaitForAdvert || !isReleaseAtLeast(log.release, '2.0.0'),
    ...readPreemptionSettings(block, state.value, priority.value, strict, log),
  };
}

/**
 * Reads the initial state of an instance from its `state` lines. After `state MASTER`, a `state BACKUP` is ignored.
 * An invalid value means BACKUP. Since Keepalived 2.0, an invalid value even overrides an earlier `state MASTER`.
 */
function readInitialVrrpState(block: BoundDirective, log: ReadingLog): Setting<State> | undefined {
  let state: Setting<State> | undefined;
  for (const bound of findLinesByKeyword(block, 'state')) {
    const word = getKeywordArgument(bound);
    const isBackup = word === 'BACKUP' || (word !== 'MASTER' && !isReleaseAtLeast(log.release, '2.0.0'));
    if (isBackup && state?.value === 'MASTER') {
      log.reportProblemOnLine(bound, keepalivedFindings.valueNotUsed, {
        ignoredBecause: 'The state is already MASTER and stays MASTER.',
        summary: `state ${word} is ignored after state MASTER`,
        detail: 'Keepalived uses MASTER, whichever of the two comes first.',
        notes: state.from && [{ text: 'state MASTER is here', at: state.from.directive.span }],
        help: 'keep one state line',
      });
      continue;
    }
    if (state?.from) log.markDirectiveIgnored(state.from, 'A later state wins.');
    if (word === 'MASTER' || word === 'BACKUP') {
      state = { value: word, from: bound };
      continue;
    }
    state = { value: 'BACKUP' };
    log.reportProblemOnLine(bound, keepalivedFindings.valueNotUsed, {
      ignoredBecause: `Keepalived does not know the state ${word} and uses BACKUP.`,
      summary: `state ${word} is neither MASTER nor BACKUP`,
      detail: 'Keepalived logs a message and uses BACKUP.',
      at: getArgumentPosition(bound),
      help: 'write MASTER or BACKUP, in capitals',
      suggestion: suggestVrrpStateSpelling(word, getArgumentPosition(bound)),
    });
  }
  return state;
}

/**
 * Suggests a correction for an invalid value of `state`. For example, `master` becomes MASTER, and `backup` or `slave`
 * becomes BACKUP.
 */
function suggestVrrpStateSpelling(word: string, at: Span): { at: Span; text: State } | undefined {
  if (/^master$/i.test(word)) return { at, text: 'MASTER' };
  return /^(?:backup|slave)$/i.test(word) ? { at, text: 'BACKUP' } : undefined;
}

/**
 * Reads the VRRP priority of an instance. The default is 100, which also replaces an invalid value. Since Keepalived
 * 1.2.20, an instance with `state MASTER` and no `priority` line gets 255.
 */
function readPriority(block: BoundDirective, state: State | undefined, log: ReadingLog): Setting<number> {
  const hasPriorityLine = findLinesByKeyword(block, 'priority').length > 0;
  const fallback =
    !hasPriorityLine && state === 'MASTER' && isReleaseAtLeast(log.release, '1.2.20') ? ownerPriority : 100;
  if (fallback === ownerPriority) {
    log.reportConfigProblem(keepalivedFindings.masterWithoutPriority, {
      summary: `vrrp_instance ${getKeywordArgument(block)} has state MASTER and no priority: Keepalived uses 255`,
      detail:
        'That makes the node the address owner. Weights have no effect on it, and it always takes the VIPs back.',
      at: findLinesByKeyword(block, 'state').at(-1)?.directive.span ?? block.directive.span,
      help: 'give it the priority that it should have',
    });
  }
  return log.readLastSetting(block, 'priority', fallback, (bound) => readIntegerArgument(bound, 100));
}

/**
 * Reads nopreempt and preempt_delay, and returns the values that Keepalived really uses. For example, an instance with
 * priority 255 preempts even if it has nopreempt.
 */
function readPreemptionSettings(
  block: BoundDirective,
  state: State,
  priority: number,
  strict: boolean,
  log: ReadingLog,
) {
  const lines = findLinesByKeyword(block, 'nopreempt', 'preempt');
  const last = lines.at(-1);
  for (const earlier of lines.slice(0, -1)) {
    log.markDirectiveIgnored(earlier, 'A later line of nopreempt or preempt wins.');
  }
  const lastKeyword = last?.directive.words[0].value;
  // Since 2.0.0, `state MASTER` disables nopreempt and preempt_delay. In older releases, such an instance takes the
  // VIPs at startup, but obeys both keywords afterwards (tested with 1.3.9 and 1.4.5).
  const master = state === 'MASTER' && isReleaseAtLeast(log.release, '2.0.0') ? 'state MASTER' : undefined;
  const nopreemptOverriddenBy = master ?? (priority === ownerPriority ? 'priority 255' : undefined);
  if (last && lastKeyword === 'nopreempt' && nopreemptOverriddenBy !== undefined) {
    const stateLine = findLinesByKeyword(block, 'state').find(
      (line) => getKeywordArgument(line) === 'MASTER',
    );
    const suggestion =
      stateLine && priority !== ownerPriority
        ? { at: getArgumentPosition(stateLine), text: 'BACKUP' }
        : undefined;
    log.reportProblemOnLine(last, keepalivedFindings.nopreemptCleared, {
      ignoredBecause: `Keepalived disables nopreempt because of ${nopreemptOverriddenBy}.`,
      summary: `nopreempt has no effect with ${nopreemptOverriddenBy}`,
      detail:
        'Keepalived logs a message and disables nopreempt. When this node comes back, it takes the VIPs from a node with a lower priority.',
      help:
        priority === ownerPriority
          ? `if the node must not preempt, give it ${stateLine ? 'state BACKUP and ' : ''}a priority below 255`
          : 'if the node must not preempt, give it state BACKUP',
      notes: stateLine ? [{ text: 'the state is here', at: stateLine.directive.span }] : undefined,
      suggestion,
    });
  }
  const isNopreemptActive = lastKeyword === 'nopreempt' && nopreemptOverriddenBy === undefined;
  /** False if nopreempt is in effect. */
  const preempts: Setting<boolean> = {
    value: !isNopreemptActive,
    from: isNopreemptActive || lastKeyword === 'preempt' ? last : undefined,
  };
  const delay = log.readLastSetting(block, 'preempt_delay', 0, (bound) => ({
    instead: 0,
    ...readSecondsAsMs(bound, log.release),
  }));
  const delayDisabledBy = master ?? (strict ? 'strict mode' : isNopreemptActive ? 'nopreempt' : undefined);
  if (delayDisabledBy !== undefined && delay.from)
    log.markDirectiveIgnored(delay.from, `Keepalived disables preempt_delay because of ${delayDisabledBy}.`);
  return { preempts, preemptDelayMs: delayDisabledBy === undefined ? delay : { value: 0 } };
}

/** Reads the settings that control how adverts are sent, except for the interface, source address and peers. */
function readSettingsForSendingAdverts(facts: InstanceFacts) {
  const { block, log, isUnicast, hasSource, hasInterface } = facts;
  const source = log.findLineThatEnablesOption(block, 'track_src_ip');
  if (source && !hasSource) reportSettingWithoutEffect(source, 'no source address is configured', log);
  // Keepalived uses the first vrf line, and only in a unicast instance without an interface.
  const vrf = log.readFirstValidValueOfKeyword(block, 'vrf', (line) => ({ value: line }));
  if (vrf && (!isUnicast || hasInterface))
    reportSettingWithoutEffect(vrf, 'it is for unicast instances without an interface', log);
  log.readLastSetting(block, 'old_unicast_checksum', undefined, validateOldUnicastChecksumValue);
  const fault = log.findLineThatEnablesOption(block, 'unicast_fault_no_peer');
  if (fault && !isUnicast) {
    log.reportProblemOnLine(fault, keepalivedFindings.alwaysInFault, {
      summary: 'unicast_fault_no_peer is set, but there is no peer',
      detail: 'Keepalived keeps the instance in FAULT, so this node never holds its VIPs.',
      after: 'After the migration, this node can hold the VIPs.',
      help: 'add the peers to unicast_peer',
    });
  }
  log.findLineThatEnablesOption(block, 'check_unicast_src');
  const ttl = log.readLastSetting<number | undefined>(block, 'unicast_ttl', undefined, readIntegerArgument);
  if (ttl.from && !isUnicast) reportSettingWithoutEffect(ttl.from, 'there are no peers', log);
  log.readLastSetting(block, 'kernel_rx_buf_size', 0, readReceiveBufferSize);
  return {
    /** The multicast group to which adverts are sent. It is undefined for a unicast instance. */
    multicastGroup: readMulticastGroup(facts),
  };
}

/**
 * Reads mcast_dst_ip, which must be a multicast address of the instance's family, and link-local for IPv6. An invalid
 * address resets the group to the default.
 */
function readMulticastGroup({
  block,
  family,
  isUnicast,
  globals,
  log,
}: InstanceFacts): Setting<IpAddress | undefined> {
  const setting = log.readLastSetting(
    block,
    'mcast_dst_ip',
    undefined,
    (line): ValueParseResult<IpAddress | undefined> => {
      const value = parseAddressPartOfCidrOrRange(getKeywordArgument(line));
      let problem = 'not a multicast address that Keepalived accepts';
      if (!value) problem = 'not an address';
      else if (value.family !== family) problem = 'of another address family than the instance';
      else if (isMulticast(value, 'link-local')) return { value };
      return { problem, instead: undefined, shown: 'the default' };
    },
  );
  if (!isUnicast) return setting.value ? setting : globals.multicastGroups[family];
  if (setting.from) reportSettingWithoutEffect(setting.from, 'adverts go to the peers', log);
  return { value: undefined };
}

function validateOldUnicastChecksumValue(line: BoundDirective): ValueParseResult<undefined> {
  const [word = 'never'] = getKeywordArguments(line);
  return word === 'never' ? { value: undefined } : { problem: 'the only valid value is never' };
}

function readReceiveBufferSize(line: BoundDirective): ValueParseResult<number> {
  return line.directive.words.length === 2
    ? readIntegerArgument(line)
    : { problem: 'needs exactly one number' };
}

export const unicastKeywords = [
  'unicast_src_ip',
  'check_unicast_src',
  'unicast_peer',
  'old_unicast_checksum',
];

export type VrrpInstance = ReturnType<typeof readVrrpInstance>;

/** Reads a vrrp_instance block, and applies Keepalived's defaults, limits and rules for the order of lines. */
export function readVrrpInstance(block: BoundDirective, context: InstanceContext) {
  const { globals, definitions, log } = context;
  const strictMode = log.readBooleanSetting(block, 'strict_mode', globals.strict.value);
  const strict = strictMode.value;
  const addressing = readInstanceAddressSettings(block, globals, strict, log);
  const { family, version, sourceAddress, unicastPeers } = addressing;
  const authenticatesHeaders =
    !strict && version.value === 2 && family === 'ipv4' && usesAhAuthentication(block);
  const role = readStatePriorityAndPreemption(
    block,
    strict,
    authenticatesHeaders && isReleaseAtLeast(log.release, '2.0.0'),
    log,
  );
  const interfaceSetting = log.readLastSetting(block, 'interface', undefined, readInstanceInterfaceName);
  const facts: InstanceFacts = {
    ...context,
    block,
    strict,
    family,
    version: version.value,
    isOwner: role.priority.value === ownerPriority,
    isUnicast: unicastPeers.length > 0,
    hasUnicastKeyword: findLinesByKeyword(block, ...unicastKeywords, 'unicast_fault_no_peer').length > 0,
    hasSource: sourceAddress.value !== undefined,
    hasInterface: interfaceSetting.value !== undefined,
  };
  const virtualInterface = readVirtualInterface(facts);
  const downTimer = log.readIntegerSetting(block, 'down_timer_adverts', globals.downTimerAdverts.value);
  const dontTrackPrimaryLine = log.findLineThatEnablesOption(block, 'dont_track_primary');
  return {
    name: getKeywordArgument(block),
    directive: block,
    interface: interfaceSetting,
    virtualRouterId: log.readLastSetting(block, 'virtual_router_id', 0, readIntegerArgument),
    ...role,
    ...addressing,
    ...readSettingsForSendingAdverts(facts),
    ...readSettingsUnrelatedToElection(facts, virtualInterface !== undefined),
    virtualInterface,
    /** True if a VIP whose `dev` is not the instance's interface gets a virtual MAC interface (use_vmac_addr). */
    usesVmacForAddresses: log.readFlagSetting(block, 'use_vmac_addr'),
    /** True if the instance runs in strict mode. Without a strict_mode line, vrrp_strict in global_defs decides. */
    strict: strictMode.from ? strictMode : { ...globals.strict, value: strict },
    advertIntervalMs: readAdvertInterval(facts),
    downTimerAdverts: forceValueRequiredByStrictMode(downTimer, 3, facts),
    tracksOwnInterface: { value: !dontTrackPrimaryLine, from: dontTrackPrimaryLine },
    /**
     * True if this release has a bug in dont_track_primary: Keepalived still monitors the instance's interface if a VIP
     * is on it. The bug was fixed in 2.0.20 (see Keepalived's vrrp.c).
     */
    addressesTrackOwnInterface: !isReleaseAtLeast(log.release, '2.0.20'),
    ...readTrackLists(block, definitions, createInterfaceWeightLookup(block, log), log),
    virtualRoutes: findListBlockEntries(block, 'virtual_routes').flatMap(
      (entry) => readRoute(entry, context) ?? [],
    ),
    virtualRules: findListBlockEntries(block, 'virtual_rules').flatMap(
      (entry) => readRoutingRule(entry, context) ?? [],
    ),
    announcement: readGarpSettings(block, log, globals.announcement, strict),
    notifyScripts: readNotifyScripts(block, globals.scriptUser?.value, log),
  };
}

/** Reads the interface of an instance. Keepalived refuses the loopback interface and aliases such as eth0:1. */
function readInstanceInterfaceName(bound: BoundDirective): ValueParseResult<string | undefined> {
  const name = getKeywordArgument(bound);
  if (name.length > 15) return { problem: 'longer than 15 characters' };
  if (name !== 'lo' && isValidInterfaceName(name)) return { value: name };
  const problem = name === 'lo' ? 'the loopback interface' : 'not the name of an interface';
  return { problem, instead: undefined, shown: 'none' };
}

/** True if the instance uses AH authentication: its last valid auth_type is AH, and it has a password. */
function usesAhAuthentication(block: BoundDirective): boolean {
  const lines = findLinesByKeyword(block, 'authentication').flatMap(({ children }) => children);
  const listValues = (keyword: string) =>
    lines.filter((line) => line.directive.words[0].value === keyword).map((line) => getKeywordArgument(line));
  const type = listValues('auth_type').findLast((word) => word === 'AH' || word === 'PASS');
  return type === 'AH' && listValues('auth_pass').length > 0;
}

/** Reads advert_int. VRRP 2 rounds it to whole seconds, at least 1. VRRP 3 rounds it to 0.01 s, at most 40.95 s. */
function readAdvertInterval({ block, version, log }: InstanceFacts): Setting<number> {
  const setting = log.readLastSetting(block, 'advert_int', 1000, (bound) =>
    readSecondsAsMs(bound, log.release),
  );
  const step = version === 2 ? 1000 : 10;
  const capped = version === 3 && setting.value >= 40_960 ? 40_950 : setting.value;
  const value = Math.max(step, Math.round(capped / step) * step);
  return { ...setting, value };
}

/**
 * Returns a callback that gives the default weight of a track_interface entry, or undefined if Keepalived ignores the
 * entry. The callback also reports invalid interface names.
 */
function createInterfaceWeightLookup(block: BoundDirective, log: ReadingLog): DefaultWeight {
  const interfaceLine = findLinesByKeyword(block, 'interface').at(-1);
  return (name, entry) => {
    if (!isValidInterfaceName(name))
      reportInvalidInterfaceName('track_interface', name, entry.directive.span, log);
    if (
      !interfaceLine ||
      getKeywordArgument(interfaceLine) !== name ||
      !isReleaseAtLeast(log.release, '2.0.0')
    )
      return { weight: 0, reverse: false };
    // Ignore a track_interface entry for the instance's own interface, as Keepalived does since 2.0.0. Earlier releases
    // accept such an entry (tested with 1.3.9 and 1.4.5).
    const hasDontTrackPrimary = findLinesByKeyword(block, 'dont_track_primary').length > 0;
    log.markDirectiveIgnored(
      entry,
      `${name} is the instance's own interface: Keepalived ignores the entry${hasDontTrackPrimary ? '' : ' and tracks it anyway'}.`,
    );
    return undefined;
  };
}
