import { keepalivedFindings } from '../findings.ts';
import { argumentOf, type BoundDirective, childrenNamed, entriesOf } from '../words/bound-directive.ts';
import { dropEntry, dropOption } from '../words/entry-messages.ts';
import { type ReadingLog, usedValue } from '../words/reading-log.ts';
import { readSecondsMs, readSecondsWordMs } from '../words/values.ts';
import type { VrrpInstance } from './vrrp-instance.ts';

/** How long a link must be down or up before Keepalived reacts. */
interface LinkDelay {
  readonly interface: string;
  readonly downMs: number;
  readonly upMs: number;
  readonly from: BoundDirective;
}

/** Says what Keepalived does not use of the settings of interfaces at the top level, which the cluster has no use for. */
export function checkInterfaceSettings(
  blocks: readonly BoundDirective[],
  instances: readonly VrrpInstance[],
  log: ReadingLog,
): void {
  const root = { children: blocks };
  for (const delay of readLinkDelays(entriesOf(root, 'interface_up_down_delays'), log))
    checkDelay(delay, instances, log);
  checkGarpGroups(childrenNamed(root, 'garp_group'), log);
  for (const entry of entriesOf(root, 'linkbeat_interfaces')) checkLinkbeat(entry, log);
  log.flag(root, 'linkbeat_use_polling');
}

/**
 * A delay must be shorter than the time in which an instance on the interface misses its adverts: Keepalived shortens one that
 * is not, and has none if a single missed advert is enough.
 */
function checkDelay(delay: LinkDelay, instances: readonly VrrpInstance[], log: ReadingLog): void {
  const longest = Math.max(delay.downMs, delay.upMs);
  const isTooLong = instances.some(({ interface: own, downTimerAdverts, advertIntervalMs }) => {
    const missed = (downTimerAdverts.value - 1) * advertIntervalMs.value;
    return own.value === delay.interface && longest > 0 && longest >= missed;
  });
  const reason = 'an instance there would take over earlier, so Keepalived shortens it';
  if (isTooLong) dropOption(log, delay.from, 'a delay', reason);
}

/** Of several entries for one interface the last is used. */
function readLinkDelays(entries: readonly BoundDirective[], log: ReadingLog): LinkDelay[] {
  const delays = new Map<string, LinkDelay>();
  for (const from of entries) {
    const [name, down, up, surplus] = from.directive.words;
    const time = (text = '0') => usedValue(readSecondsWordMs(text, 0, 255_000));
    const [downMs, upMs] = [time(down?.value), time(up?.value)];
    if (!down) dropEntry(log, from, 'entry', 'no time is given');
    else if (downMs === undefined || upMs === undefined)
      dropEntry(log, from, 'entry', 'a time is not from 0 to 255 seconds');
    else {
      if (surplus) dropOption(log, from, surplus.value, 'a third time');
      delays.set(name.value, { interface: name.value, downMs, upMs, from });
    }
  }
  return [...delays.values()];
}

/** One limit for the messages of several interfaces. An interface belongs to the first group that names it. */
function checkGarpGroups(blocks: readonly BoundDirective[], log: ReadingLog): void {
  const taken = new Set<string>();
  for (const block of blocks) {
    const times = ['garp_interval', 'gna_interval'].map(
      (keyword) => log.last<number | undefined>(block, keyword, undefined, readSecondsMs).value,
    );
    if (times.every((time) => time === undefined)) {
      log.say(block, keepalivedFindings.definitionRemoved, {
        fate: 'Keepalived removes a garp_group without a time.',
        summary: 'a garp_group without garp_interval and gna_interval is removed',
        detail: 'Keepalived reports it and sends without delays on its interfaces.',
        help: 'give it garp_interval, or delete it',
      });
      continue;
    }
    const list = entriesOf(block, 'interfaces').flatMap(({ directive }) => directive.words);
    const single = childrenNamed(block, 'interface').map((line) => argumentOf(line));
    const names = [...single, ...list.map(({ value }) => value)];
    const interfaces = names.filter((name) => !taken.has(name));
    for (const name of interfaces) taken.add(name);
    if (interfaces.length < names.length)
      dropOption(log, block, 'an interface of this garp_group', 'another garp_group has it');
  }
}

/** An interface whose link is asked for again and again. */
function checkLinkbeat(from: BoundDirective, log: ReadingLog): void {
  const [, word, surplus] = from.directive.words;
  const odd = word && !['MII', 'ETHTOOL', 'IOCTL'].includes(word.value) ? word : surplus;
  if (odd) dropOption(log, from, odd.value, 'neither MII, ETHTOOL nor IOCTL');
}
