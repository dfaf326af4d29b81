import type { ConfigDocument } from '../../src/emit/config-document.ts';

/** The parsed configuration of one node, as `kp2pcm --emit config` prints it. */
export type ConfigNode = ConfigDocument['nodes'][number];

/**
 * A parsed configuration as a flat map of settings, for example `instances VI_1: priority` → `100`. The keys come from
 * `kp2pcm --emit config`. Keepalived's configuration dump is converted to the same form for comparison.
 */
export type ParsedSettings = ReadonlyMap<string, string>;

export interface Difference {
  readonly key: string;
  /** The value that kp2pcm parsed, or `(absent)` if only Keepalived has this setting. */
  readonly ours: string;
  /** The value that Keepalived parsed, or `(absent)` if only kp2pcm has this setting. */
  readonly daemon: string;
}

export interface SettingsComparison {
  readonly differences: readonly Difference[];
  /** The number of settings that were compared. */
  readonly compared: number;
}

const absent = '(absent)';

/**
 * Compares the settings that kp2pcm parsed with those that Keepalived parsed, and returns the differences. Settings
 * that only Keepalived has come last.
 */
export function compareParsedSettings(ours: ParsedSettings, daemon: ParsedSettings): SettingsComparison {
  const keys = [...new Set([...ours.keys(), ...daemon.keys()])];
  const differences = keys.flatMap((key) => {
    const pair = { key, ours: ours.get(key) ?? absent, daemon: daemon.get(key) ?? absent };
    const isSame = pair.ours === pair.daemon || (emptyValues.has(pair.ours) && emptyValues.has(pair.daemon));
    return isSame ? [] : [pair];
  });
  return { differences, compared: keys.length };
}

/** Values that all count as equal, because Keepalived's dump often omits a setting that is off or 0. */
const emptyValues = new Set([absent, '', '0', 'false']);

/**
 * Flattens part of the `--emit config` output into key-value pairs. In a key, a list item is identified by its name, or
 * by its position if it has no unique name.
 */
export function flattenToKeyValuePairs(part: unknown, place = ''): [string, string][] {
  if (part === null || part === undefined) return [];
  if (typeof part !== 'object') return [[place, normalizeSettingValue(String(part), place)]];
  if (!Array.isArray(part))
    return Object.entries(part).flatMap(([key, value]) =>
      flattenToKeyValuePairs(value, `${place} ${key}`.trim()),
    );
  // Ignore the `name` of items that have a `kind`, which are LVS checkers. In a DNS_CHECK, `name` is the domain to
  // query and does not identify the checker.
  const itemNames = part.map((entry) => (entry?.kind === undefined ? entry?.name : undefined));
  const names = itemNames.map((name, index) => (itemNames.indexOf(name) === index && name) || `${index + 1}`);
  const entries = part.flatMap((entry, index) => flattenToKeyValuePairs(entry, `${place} ${names[index]}:`));
  return [[place, names.join(' ')], ...entries];
}

const valueSynonyms: Readonly<Record<string, string>> = {
  ...{ yes: 'true', on: 'true', enabled: 'true', set: 'true' },
  ...{ no: 'false', off: 'false', disabled: 'false', unset: 'false', none: '' },
};

function normalizeSettingValue(text: string, place: string): string {
  if (!place.endsWith('Ms')) return valueSynonyms[text.toLowerCase()] ?? text;
  // Round these two delays to six significant digits, because Keepalived's dump prints no more than that.
  const digits = /(?:preempt|startup)DelayMs$/.test(place) ? 6 : 9;
  return String(Number(Number(text).toPrecision(digits)));
}

/** Formats a command as Keepalived's dump does, with each argument in single quotes. */
export function formatCommandLikeKeepalived(argv: readonly string[]): string {
  return argv.map((word) => `'${word}'`).join(' ');
}
