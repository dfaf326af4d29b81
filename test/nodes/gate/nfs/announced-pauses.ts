// Decides how long a client of the NFS server may have to wait: no longer than MIGRATION.md says, and below a ceiling.
import { fencingDeviceS, readTimeOfRowS } from '../../data/announced-times.ts';
import type { Target } from '../event.ts';

/** What MIGRATION.md would call the effect of an event on the active node. */
export type Pause = 'none' | 'move' | 'busy-disk' | 'failed-service' | 'death' | 'late-disk' | 'late-fencing';

/** The client connects again after 2 s without an answer, so it notices a server that much later. */
const clientTimeoutS = 2;

/** These hold whatever MIGRATION.md announces. Each includes the 7 s after which ganesha serves again when it has moved. */
const ceilingsS: Readonly<Record<Pause, number>> = {
  none: clientTimeoutS,
  // Pacemaker asks systemd for the result of the stop and of the start only every 2 s.
  move: 15,
  // The agent gives a process half of its timeout of 60 s, before it kills the process.
  'busy-disk': 50,
  // The monitor must notice the failure, and a start on the same node can fail before the move.
  'failed-service': 30,
  // The token, the election of a new coordinator and the fencing come before the move.
  death: 25,
  // The plan's failure-timeout for a mount is 180 s.
  'late-disk': 200,
  // Pacemaker repeats a failed fencing at its next recheck, within 60 s.
  'late-fencing': 75,
};

/** MIGRATION.md has no time for a fault of all nodes. They must form a cluster and probe everything before the move. */
const ceilingForAllNodesS = 45;

/** @param pause What the event costs if it hits only the active node. */
export function findPauseLimitMs(report: string, pause: Pause, target: Target = 'active'): number {
  if (target === 'other') return 1000 * ceilingsS.none;
  if (target === 'both' && pause !== 'none') return 1000 * Math.max(ceilingsS[pause], ceilingForAllNodesS);
  return Math.min(readAnnouncedPauseMs(report, pause), 1000 * ceilingsS[pause]);
}

function readAnnouncedPauseMs(report: string, pause: Pause): number {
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
