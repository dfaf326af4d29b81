// An `accepted` entry in kp2pcm.yaml quotes a part of a warning's first line. To keep such entries working, each
// rewording of a first line has a row in one of these tables. The rows of a code are applied from first to last.
import { clusterRewordings } from './cluster.ts';
import { mappingRewordings } from './mapping.ts';
import { outputRewordings } from './output.ts';
import { readingRewordings } from './reading.ts';
import { undoRewording } from './rewording.ts';
import { serviceRewordings } from './service.ts';
import { storageRewordings } from './storage.ts';

/** Returns the first line of a warning as earlier releases printed it. */
export function restoreEarlierSummary(code: string, summary: string): string {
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
    .reduce(undoRewording, summary);
}
