// This file recreates the text that a warning had in earlier kp2pcm releases. Users accept a warning by quoting it in
// kp2pcm.yaml, so kp2pcm looks for the quote in both the current and the old text.
import { clusterRewordings } from './cluster.ts';
import { mappingRewordings } from './mapping.ts';
import { outputRewordings } from './output.ts';
import { readingRewordings } from './reading.ts';
import { convertWarningToEarlierWording } from './rewording.ts';
import { serviceRewordings } from './service.ts';
import { storageRewordings } from './storage.ts';

/**
 * Returns the first line of a warning as earlier releases printed it. If several phrases of the line have changed, they
 * are replaced in the order in which the tables list them.
 */
export function restoreEarlierWarningText(code: string, summary: string): string {
  return [
    readingRewordings,
    clusterRewordings,
    mappingRewordings,
    serviceRewordings,
    storageRewordings,
    outputRewordings,
  ]
    .flat()
    .filter((rewording) => rewording.code === code)
    .reduce(convertWarningToEarlierWording, summary);
}
