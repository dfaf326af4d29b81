import { isReleaseAtLeast, type Release } from '../../grammar/source/release.ts';
import type { ParsedSettings } from './reading.ts';

// Helpers that make the configuration dumps of other Keepalived releases comparable with the dump of 2.2.

/**
 * Matches the line that follows the instances, scripts and sync groups in Keepalived's configuration dump. This is the
 * heading of the interface list or, in Keepalived 1.2.19, a log message.
 */
export const endOfDump = /------< (?:Interfaces|NIC) >------|Using LinkWatch kernel netlink reflector/;

export const timestamp = /^\w{3} \w{3} [ \d]\d \d\d:\d\d:\d\d \d{4}: /;

/**
 * Splits Keepalived's log into entries. Each entry starts with a timestamp and can span several lines. Keepalived 1.2
 * writes no timestamps, so there each line is an entry.
 */
export function splitLogIntoEntries(output: string): string[] {
  const lines = output.split('\n');
  if (!lines.some((line) => timestamp.test(line))) return lines;
  const entries: string[] = [];
  for (const line of lines) {
    if (timestamp.test(line)) entries.push(line.replace(timestamp, ''));
    else if (entries.length > 0) entries.push(`${entries.pop()}\n${line}`);
  }
  return entries;
}

const dumpWordingChanges: readonly (readonly [RegExp, string])[] = [
  [/^ {3}Run+ing on device = /, '   Interface = '],
  [/^ {3}Want State = /, '   Wantstate = '],
  [/^ {3}Using VRRPv(\d)$/, '   VRRP Version = $1'],
  [/^ {3}Preempt (enabled|disabled)/, '   Preempt = $1'],
];

/** Rewrites a line from an old Keepalived's configuration dump in the wording that Keepalived 2.2 uses. */
export function modernizeDumpLine(line: string): string {
  const term = dumpWordingChanges.find(([old]) => old.test(line));
  return term ? line.replace(...term) : line;
}

/**
 * The settings that cannot be compared, because Keepalived's configuration dump omits them or prints them in an
 * unusable form. An entry with `until` applies only to releases before that version.
 */
const incomparableSettings: readonly { readonly until?: Release; readonly key: RegExp }[] = [
  { key: /^(?:name|file)$|^instances .*: (?:family|virtualInterface (?:name|mac))$/ },
  { key: /: (?:initial \w+|persistenceEngine)$/ },
  // Ignore the regex options, because Keepalived's dump lists all possible options, not just the enabled ones.
  { key: /: regex options\b/ },
  { until: '2.2.3', key: /: downTimerAdverts$/ },
  { until: '2.2.0', key: /: multicastGroup$|^bfdSessions\b/ },
  // Ignore these settings before Keepalived 2.0, because its dump shows the configured values and not the effective
  // ones. For example, weights in a sync group are dropped only after the dump is written.
  { until: '2.0.0', key: /: (?:sourceAddress|track.*|preempt.*|state)$/ },
  { until: '2.0.0', key: /^scripts .*: (?:user|argv)$|: notifyScripts / },
];

/** Removes the settings that cannot be compared with the configuration dump of the given Keepalived release. */
export function removeIncomparableSettings(settings: ParsedSettings, release: Release): ParsedSettings {
  const keys = incomparableSettings
    .filter(({ until }) => !until || !isReleaseAtLeast(release, until))
    .map(({ key }) => key);
  const comparable = [...settings].filter(([key]) => !keys.some((pattern) => pattern.test(key)));
  if (isReleaseAtLeast(release, '2.1.0')) return new Map(comparable);
  // Remove the lifetime options from IPv6 addresses, because they cannot be compared before Keepalived 2.1.
  return new Map(
    comparable.map(([key, value]) => [key, value.replace(/ (?:deprecated|preferred_lft \S+)$/, '')]),
  );
}
