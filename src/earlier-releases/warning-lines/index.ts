// An `accepted` entry in kp2pcm.yaml quotes a part of a warning's first line. So that such entries keep working after a
// warning is reworded, the tables in this directory record the current and the earlier wording. Several rewordings of
// one message code are undone in table order.
import { clusterRewordings } from './cluster.ts';
import { mappingRewordings } from './mapping.ts';
import { outputRewordings } from './output.ts';
import { readingRewordings } from './reading.ts';
import { undoRewording } from './rewording.ts';
import { serviceRewordings } from './service.ts';
import { storageRewordings } from './storage.ts';

/** Returns the first line of a warning as earlier releases printed it. */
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
    .reduce(undoRewording, summary);
}
