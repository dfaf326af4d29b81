/** A release of Keepalived, as `keepalived --version` prints it: `2.2.7`. */
export type Release = `${number}.${number}.${number}`;

/**
 * The exact release that kp2pcm assumes if the user names only a series. For example, `--keepalived 2.1` means 2.1.5.
 * This is normally the last release of the series.
 */
const lastOfSeries = {
  // `--keepalived 1.2` means 1.2.19, although that is not the last 1.2 release. Distributions shipped releases up to
  // 1.2.19 for years, and the later ones already behave much like 1.3.
  '1.2': '1.2.19',
  '1.3': '1.3.9',
  '1.4': '1.4.5',
  '2.0': '2.0.20',
  '2.1': '2.1.5',
  '2.2': '2.2.8',
  '2.3': '2.3.4',
  '2.4': '2.4.3',
} as const satisfies Readonly<Record<string, Release>>;

export type Series = keyof typeof lastOfSeries;

export const series = Object.keys(lastOfSeries) as readonly Series[];

/** The Keepalived release that is assumed if --keepalived is not given. */
export const defaultRelease: Release = lastOfSeries['2.2'];

/** Parses a series such as `2.2` or a release such as `2.2.7`. Returns undefined for any other text. */
export function releaseNamed(text: string): Release | undefined {
  const found = /^(\d+\.\d+)(?:\.\d{1,3})?$/.exec(text)?.[1];
  const seriesName = series.find((name) => name === found);
  if (seriesName === undefined) return undefined;
  return text === seriesName ? lastOfSeries[seriesName] : (text as Release);
}

/**
 * Returns the --keepalived value to suggest to a user who needs at least the given release.
 * For 2.1.0 it returns the short form `2.1`, because `--keepalived 2.1` means 2.1.5, which is new enough.
 * For 1.2.20 it returns `1.2.20`, because `--keepalived 1.2` means 1.2.19, which is too old.
 */
export function suggestKeepalivedVersionFlagValue(version: Release): string | undefined {
  const name = series.find((candidate) => version.startsWith(`${candidate}.`));
  if (name === undefined) return undefined;
  return isReleaseAtLeast(lastOfSeries[name], version) ? name : version;
}

/** True if `release` is the same as `version` or newer. */
export function isReleaseAtLeast(release: Release, version: Release): boolean {
  return releaseToSortableNumber(release) >= releaseToSortableNumber(version);
}

/**
 * The Keepalived releases that changed how a configuration is read, oldest first.
 * If you write code that makes the migration plan depend on a Keepalived release, add that release here. A release that
 * only added or removed keywords belongs in the keyword tables instead.
 */
export const changedReleases: readonly Release[] = [
  '1.2.20',
  '1.3.0',
  '1.3.6',
  '1.3.7',
  '1.3.8',
  '1.4.0',
  '1.4.2',
  '2.0.0',
  '2.0.1',
  '2.0.6',
  '2.0.9',
  '2.0.11',
  '2.0.18',
  '2.0.20',
  '2.1.0',
  '2.1.5',
  '2.2.0',
  '2.3.0',
  '2.3.2',
  '2.3.3',
  '2.4.0',
];

/** Returns the range of releases that read a configuration in the same way as the given release. */
export function findReleasesWithSameParsing(keepalivedRelease: Release): {
  readonly from: Release;
  readonly before?: Release;
} {
  const from = changedReleases.findLast((change) => isReleaseAtLeast(keepalivedRelease, change)) ?? '0.0.0';
  const before = changedReleases.find((change) => !isReleaseAtLeast(keepalivedRelease, change));
  return { from, ...(before && { before }) };
}

const ordinals = new Map<Release, number>();

/** Converts a release to a number that can be compared with `<` and `>`. */
function releaseToSortableNumber(release: Release): number {
  const cachedNumber = ordinals.get(release);
  if (cachedNumber !== undefined) return cachedNumber;
  const [major = 0, minor = 0, patch = 0] = release.split('.').map(Number);
  const ordinal = (major * 1000 + minor) * 1000 + patch;
  ordinals.set(release, ordinal);
  return ordinal;
}
