import { entryShapes, findToken } from '../../../grammar/directives/entries.ts';
import { entryIn } from '../../../grammar/source/table-entry.ts';
import { keepalivedFindings } from '../findings.ts';
import type { EntryWords } from '../words/entry-words.ts';
import { canBeInterface, reportImpossibleInterface } from '../words/interface-name.ts';
import type { Family, IpAddress } from '../words/ip-address.ts';
import type { ReadingLog } from '../words/reading-log.ts';
import type { Network } from './network.ts';
import type { Route, RulePreferences } from './routing-configuration.ts';
import { type NamedNumber, readRealms } from './routing-names.ts';

// What routes and rules have in common.

/** The reader of an option under any of its spellings, of which the first one is in the table. */
export function optionIn<Reader>(
  options: Readonly<Record<string, Reader>>,
  kind: 'route' | 'rule',
  word: string,
): Reader | undefined {
  return entryIn(options, findToken(entryShapes[kind], word)?.words[0] ?? word);
}

/** The protocol number by which Keepalived knows its own routes and rules. */
export const ownProtocol = 18;

export interface EntryContext {
  readonly log: ReadingLog;
  readonly preferences: RulePreferences;
  /** Only a static entry may name one. */
  readonly trackGroups?: readonly string[];
}

/** Keepalived's readers lose the word after the family (measured with 2.2.7). */
export function takeFamily(words: EntryWords, family: Family): undefined {
  const { last } = words;
  words.agreeOn(family);
  const lost = words.peek();
  words.skip();
  if (lost === undefined) return;
  words.log.warn(keepalivedFindings.lostWord, {
    summary: `'${lost}' after ${last.value} is lost`,
    detail: 'Keepalived skips one word after a family and continues after it.',
    at: last.span,
    help: `remove ${last.value}: the addresses show the family`,
  });
}

export function takeRealms(words: EntryWords): readonly NamedNumber[] | undefined {
  const realms = readRealms(words);
  if (!realms) words.drop(`realms ${words.last.value} cannot be used`);
  words.agreeOn('ipv4');
  return realms;
}

/**
 * A network after an option, whose name messages put before a word for everything. Such a word is of no family,
 * which is another one than any that was decided before.
 */
export function takeNetwork(words: EntryWords, option: string, shown = ''): Network | 'default' | undefined {
  const network = words.network(option);
  if (network !== 'default') words.agreeOn(network?.family);
  else if (words.family !== undefined)
    words.drop(`${shown}${words.last.value} is after an address or a family: it must come first`);
  return network;
}

export function takeAddress(words: EntryWords, what: string): IpAddress | undefined {
  const address = words.address(what);
  words.agreeOn(address?.family);
  return address;
}

export function takeInterface(words: EntryWords): string {
  const name = words.take();
  if (!words.hasFailed && !canBeInterface(name))
    reportImpossibleInterface('dev', name, words.last.span, words.log);
  return name;
}

export function reportTrackGroup(name: string, words: EntryWords): void {
  if (words.hasFailed) return;
  words.log.warn(keepalivedFindings.notTracked, {
    summary: `track_group ${name}: no such group at this point`,
    detail: 'Keepalived looks the name up while it reads and keeps the entry without the group.',
    at: words.last.span,
    help: `define track_group ${name} above the entry, or correct the name`,
  });
}

/** A tracked entry has Keepalived's own protocol, and a group has an effect only with an interface. */
export function settleTracking(
  words: EntryWords,
  kind: 'route' | 'rule',
  { tracked, protocol, trackGroup }: Pick<Route, 'tracked' | 'protocol' | 'trackGroup'>,
  device: string | undefined,
) {
  if (tracked && protocol !== undefined && protocol !== ownProtocol)
    words.doWithout(`protocol ${protocol}`, `a tracked ${kind} has ${ownProtocol}, keepalived's own`);
  if (trackGroup !== undefined && device === undefined)
    words.doWithout(`track_group ${trackGroup}`, `a ${kind} needs dev for it`);
  return {
    ...(tracked && { protocol: ownProtocol }),
    trackGroup: device === undefined ? undefined : trackGroup,
  };
}
