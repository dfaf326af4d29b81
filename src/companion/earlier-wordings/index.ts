// This file recreates the text that a warning had in earlier kp2pcm releases. Users accept a warning by quoting it in
// kp2pcm.yaml, so kp2pcm looks for the quote in both the current and the old text.
// The tables are frozen. A new entry gives the names that its warning is about, and so needs no wording.
import { clusterRewordings } from './cluster.ts';
import { firstReleaseRewordings } from './first-release.ts';
import { mappingRewordings } from './mapping.ts';
import { splitMergedWarning } from './merged-warnings.ts';
import { readingRewordings } from './reading.ts';
import { convertWarningToEarlierWording } from './rewording.ts';
import { serviceRewordings } from './service.ts';
import { storageRewordings } from './storage.ts';

export const rewordings = [
  readingRewordings,
  clusterRewordings,
  mappingRewordings,
  serviceRewordings,
  storageRewordings,
  firstReleaseRewordings,
].flat();

/**
 * Returns the first line of a warning as this release prints it, and as each earlier release may have printed it. The
 * phrases of one line have changed in different releases, so each phrase may have either wording.
 */
export function listWordingsOfWarning(code: string, summary: string): string[] {
  const wordings = new Set([summary]);
  for (const rewording of rewordings.filter((candidate) => candidate.code === code))
    for (const wording of [...wordings]) wordings.add(convertWarningToEarlierWording(wording, rewording));
  return [...wordings, ...splitMergedWarning(code, summary)];
}

/** Up to 0.6.0, an include that the node lacks got KP010. In 0.9.1, Requires= and PartOf= got KP730. */
export const laterCodes: ReadonlyMap<string, string> = new Map([
  ['KP010', 'KP680'],
  ['KP730', 'KP736'],
]);
