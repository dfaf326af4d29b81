import { splitAtFirstSeparator } from '../../../grammar/directives/spec.ts';
import { isReleaseAtLeast } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import type { BoundDirective } from '../words/bound-directive.ts';
import { EntryWords } from '../words/entry-words.ts';
import { expandDefaultRouteToZeroPrefix, type Network } from '../words/ip-address.ts';
import { readStrictInteger } from '../words/reading-log.ts';
import {
  type EntryContext,
  findRouteOrRuleOptionParser,
  getEffectiveRouteOrRuleOptions,
  parseRouteType,
  readAddressFamilyOption,
  readInterfaceOption,
  readNetworkPrefixOfRouteOrRule,
  readRealmsOption,
  reportUndefinedTrackGroup,
} from './route.ts';
import {
  type NumberRange,
  parseCStyleUnsignedInteger,
  type RoutingRule,
  type RuleAction,
  readIproute2NameOrNumber,
  routingNames,
} from './routing-configuration.ts';

/** A routing rule whose options are still being read. */
type PartialRule = Partial<Omit<RoutingRule, 'family' | 'source' | 'destination' | 'preference' | 'from'>> &
  Pick<RoutingRule, 'inverted' | 'tracked'> & {
    readonly preference?: number | undefined;
    readonly source?: Network | 'default' | undefined;
    readonly destination?: Network | 'default' | undefined;
    /**
     * True if the rule has `realms` or a suppress_* option. Keepalived accepts those only in a rule that looks up a
     * routing table.
     */
    readonly needsTable?: boolean;
  };

/** Reads the argument of a rule option, and returns the fields of the rule that the option sets. */
type OptionReader = (words: EntryWords, rule: PartialRule) => Partial<PartialRule> | undefined;

function readRoutingTableOption(words: EntryWords, rule: PartialRule): Partial<PartialRule> | undefined {
  const table = readIproute2NameOrNumber(words, routingNames.table);
  return table === 0
    ? words.markListEntryInvalid('table 0 does not exist')
    : setRuleAction(words, rule, { kind: 'table', table });
}

function readRulePreference(words: EntryWords): Partial<PartialRule> | undefined {
  const text = words.readWord();
  const preference = parseNonNegativeInteger(text);
  return preference === undefined
    ? words.markListEntryInvalid(`preference ${text} is not a number`)
    : { preference };
}

/**
 * Reads the fwmark option of a routing rule in the form VALUE[/MASK]. If VALUE or MASK is an empty string, it counts
 * as 0.
 */
function readFirewallMark(words: EntryWords): Partial<PartialRule> | undefined {
  const text = words.readWord();
  const [value, mask] = splitAtFirstSeparator(text, '/').map((part = '') =>
    part === '' ? 0 : parseNonNegativeInteger(part),
  );
  if (value === undefined || (text.includes('/') && mask === undefined))
    return words.markListEntryInvalid(`fwmark ${text} is not a number`);
  return { fwmark: { value, ...(mask !== undefined && { mask }) } };
}

function readTunnelId(words: EntryWords): Partial<PartialRule> | undefined {
  const text = words.readWord();
  if (readStrictInteger(text, 0, 2 ** 64) === undefined)
    return words.markListEntryInvalid(`tunnel-id ${text} is invalid`);
  // Keepalived uses only 32 of the 64 bits of a tunnel id (measured with 2.2.7).
  return { tunnelId: Number(BigInt.asUintN(32, BigInt(text.trim()))) };
}

function readUserIdRange(words: EntryWords): Partial<PartialRule> | undefined {
  const userIds = parseNumberRange(words.readWord(), 32);
  return userIds ? { userIds } : words.markListEntryInvalid(`uidrange ${words.last.value} is not LOW-HIGH`);
}

function readRoutingProtocolNumber(words: EntryWords): Partial<PartialRule> | undefined {
  const text = words.readWord();
  const protocol = readStrictInteger(text, 0, 255);
  if (protocol !== undefined) return { protocol };
  return words.warnThatOptionIsIgnored(`protocol ${text}`, 'not a number from 0 to 255');
}

/**
 * Reads the option `ipproto`. Keepalived accepts a name from /etc/protocols, such as tcp, or a number up to 127. That
 * limit was found by testing Keepalived 2.2.7.
 */
function readIpProtocolOption(words: EntryWords): Partial<PartialRule> | undefined {
  const text = words.peekWord() ?? '';
  const isNumber = /^\s*\d/.test(text);
  if (isNumber ? readStrictInteger(text, 0, 127) !== undefined : !/^\s*(?:-.*)?$/.test(text))
    return { transport: readIproute2NameOrNumber(words, routingNames.transport) };
  words.readWord();
  return words.warnThatOptionIsIgnored(`ipproto ${text}`, 'neither a number from 0 to 127 nor a name');
}

/**
 * Maps the keyword of each rule option, such as `fwmark`, to the function that parses its value. track_group and
 * actions such as goto and blackhole are parsed separately.
 */
const options: Readonly<Record<string, OptionReader>> = {
  inet: (words) => readAddressFamilyOption(words, 'ipv4'),
  inet6: (words) => readAddressFamilyOption(words, 'ipv6'),
  from: (words) => ({ source: readNetworkPrefixOfRouteOrRule(words, 'from', 'from ') }),
  to: (words) => ({ destination: readNetworkPrefixOfRouteOrRule(words, 'to', 'to ') }),
  table: readRoutingTableOption,
  not: () => ({ inverted: true }),
  preference: readRulePreference,
  tos: (words) => ({ tos: readIproute2NameOrNumber(words, routingNames.tos) }),
  fwmark: readFirewallMark,
  realms: (words) => ({ realms: readRealmsOption(words), needsTable: true }),
  suppress_prefixlength: (words) => ({
    suppressPrefixLength: words.readInteger('suppress_prefixlength', 2_147_483_647),
    needsTable: true,
  }),
  suppress_ifgroup: (words) => ({
    suppressGroup: readIproute2NameOrNumber(words, routingNames.group),
    needsTable: true,
  }),
  dev: (words) => ({ incomingInterface: readInterfaceOption(words) }),
  oif: (words) => ({ outgoingInterface: readInterfaceOption(words) }),
  'tunnel-id': readTunnelId,
  uidrange: readUserIdRange,
  l3mdev: (words, rule) => setRuleAction(words, rule, { kind: 'l3mdev' }),
  protocol: readRoutingProtocolNumber,
  ipproto: readIpProtocolOption,
  sport: (words) => readPortRange(words, 'sourcePorts', 'sport'),
  dport: (words) => readPortRange(words, 'destinationPorts', 'dport'),
  no_track: () => ({ tracked: false }),
};

/** Reads an entry of virtual_rules or static_rules. If Keepalived drops it, reports that and returns undefined. */
export function readRoutingRule(entry: BoundDirective, context: EntryContext): RoutingRule | undefined {
  const { log, trackGroups } = context;
  const words = new EntryWords(entry, log);
  const rule: PartialRule = { inverted: false, tracked: isReleaseAtLeast(log.release, '2.0.1') };
  while (!words.isDone) {
    const word = words.readWord();
    const option = findRouteOrRuleOptionParser(options, 'rule', word);
    if (option) Object.assign(rule, option(words, rule));
    else if (word === 'track_group' && trackGroups) {
      const name = words.readWord();
      if (rule.trackGroup !== undefined) words.skipRemainingWords();
      else if (trackGroups.includes(name)) Object.assign(rule, { trackGroup: name });
      else reportUndefinedTrackGroup(name, words);
    } else Object.assign(rule, readRuleAction(words, rule, word === 'type' ? words.readWord() : word));
  }
  const { action, preference = 0 } = rule;
  if (action?.kind === 'goto' && rule.preference === undefined)
    words.markListEntryInvalid('goto needs a preference');
  else if (action?.kind === 'goto' && preference >= action.preference)
    words.markListEntryInvalid(`goto ${action.preference} is not after its own preference ${preference}`);
  else if (!action) words.markListEntryInvalid('it has no action, such as table');
  else if (rule.needsTable && action.kind !== 'table' && action.kind !== 'l3mdev')
    words.markListEntryInvalid('realms and suppress options are for rules with a table');
  return words.finishParsingListEntry('rule') && action
    ? buildRuleFromParsedOptions(words, { ...rule, action }, context)
    : undefined;
}

/** Sets the action of a rule. Keepalived drops a rule that has two actions. */
function setRuleAction(
  words: EntryWords,
  rule: PartialRule,
  action: RuleAction,
): Partial<PartialRule> | undefined {
  return rule.action ? words.markListEntryInvalid('it has two actions') : { action };
}

function readRuleAction(
  words: EntryWords,
  rule: PartialRule,
  word: string,
): Partial<PartialRule> | undefined {
  if (word === 'goto')
    return setRuleAction(words, rule, { kind: 'goto', preference: words.readInteger('goto') });
  const kind = word === 'nop' ? word : parseRouteType(word);
  if (kind === 'nop' || kind === 'blackhole' || kind === 'unreachable' || kind === 'prohibit')
    return setRuleAction(words, rule, { kind });
  return words.markListEntryInvalid(`'${word}' is not an option of a rule`);
}

function buildRuleFromParsedOptions(
  words: EntryWords,
  { needsTable: _, source, destination, ...rule }: PartialRule & Pick<RoutingRule, 'action'>,
  { log, preferences }: EntryContext,
): RoutingRule {
  const { entry, family = 'ipv4' } = words;
  const preference = rule.preference ?? preferences[family]--;
  if (rule.preference === undefined) {
    log.reportProblemOnLine(entry, keepalivedFindings.countedPreference, {
      summary: `a rule without a preference gets ${preference}`,
      detail:
        'Keepalived counts down from 16384 through the whole file. If you add a rule above, the preferences of all later rules change.',
      help: `add preference ${preference}, or the number that is meant`,
    });
  }
  return {
    ...rule,
    ...getEffectiveRouteOrRuleOptions(words, 'rule', rule, rule.incomingInterface),
    family,
    source: source && expandDefaultRouteToZeroPrefix(source, family),
    destination: destination && expandDefaultRouteToZeroPrefix(destination, family),
    preference,
    from: entry,
  };
}

function parseNonNegativeInteger(text: string): number | undefined {
  return text.trimStart().startsWith('-') ? undefined : parseCStyleUnsignedInteger(text);
}

/** Parses LOW-HIGH as C's sscanf does: text after the second number is ignored, and large numbers wrap around. */
function parseNumberRange(text: string, bits: 16 | 32): NumberRange | undefined {
  const [, low, high] = /^\s*([+-]?\d+)-\s*([+-]?\d+)/.exec(text) ?? [];
  if (low === undefined || high === undefined) return undefined;
  const wrapToBitWidth = (digits: string) => Number(BigInt.asUintN(bits, BigInt(digits.replace('+', ''))));
  return { low: wrapToBitWidth(low), high: wrapToBitWidth(high) };
}

/**
 * Reads the port range of sport or dport. Keepalived ignores the option if it has a single port (measured with 2.2.7).
 */
function readPortRange(
  words: EntryWords,
  field: 'sourcePorts' | 'destinationPorts',
  name: string,
): Partial<PartialRule> | undefined {
  const text = words.readWord();
  const range = parseNumberRange(text, 16);
  return range ? { [field]: range } : words.warnThatOptionIsIgnored(`${name} ${text}`, 'not LOW-HIGH');
}
