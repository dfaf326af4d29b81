// Users accept a warning by quoting a part of its first line under `accepted` in kp2pcm.yaml. That quote must still
// match after a new kp2pcm release rewords the warning. This file therefore converts the current text of a warning back
// to its old text.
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
