// Reads from MIGRATION.md for how long a client of the NFS server may have to wait.
import { fencingDeviceS, readTimeOfRowS } from '../../data/announced-times.ts';

/** What MIGRATION.md would call the effect of an event on the active node. */
export type Pause = 'none' | 'move' | 'busy-disk' | 'failed-service' | 'death' | 'late-disk' | 'late-fencing';

/** The client connects again after 2 s without an answer, so it notices a server that much later. */
const clientTimeoutS = 2;

export function readAnnouncedPauseMs(report: string, pause: Pause): number {
  const readNumber = (pattern: RegExp): number => {
    const found = pattern.exec(report)?.[1];
    if (!found) throw new Error(`MIGRATION.md does not say: ${pattern.source}`);
    return Number(found);
  };
  const readRow = (title: string): number =>
    (readTimeOfRowS(report, title) ?? Number.NaN) +
    readNumber(/write again \d+ to (\d+) s after the server has moved/);
  const seconds: Record<Pause, () => number> = {
    none: () => 0,
    move: () => readRow('The active node stops'),
    'busy-disk': () => seconds.move() + readNumber(/keeps a disk busy.*? (\d+) s/),
    'failed-service': () => readRow('A service fails'),
    death: () => readRow('The active node dies') + fencingDeviceS,
    'late-fencing': () => seconds.move() + readNumber(/tries again every (\d+) s/),
    'late-disk': () => seconds.move() + readNumber(/tries again after (\d+) s/),
  };
  return 1000 * (seconds[pause]() + clientTimeoutS);
}
