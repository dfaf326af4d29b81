import { type EventName, isCut } from './sequence.ts';

/** The report's figure for a dead node leaves out the time of the fencing device. The test's power switch needs this. */
export const fencingDeviceS = 2;

const stop = 'The active node stops';
const failedCheck = 'A check without a weight fails';
const crash = ['The server process crashes', failedCheck];

/**
 * For each event that may stop the writes, the rows of MIGRATION.md that can announce it. The first row that exists
 * counts.
 */
const rowsByEvent: Partial<Record<EventName, readonly string[]>> = {
  move: [stop],
  ban: [stop],
  'rolling-upgrade': [stop],
  'reboot-primary': [stop],
  'fail-check': [failedCheck],
  'kill-primary': ['The active node dies'],
  cut: ['The nodes lose contact'],
  split: ['The nodes lose contact'],
  'lost-link': ['The active node loses its link'],
  crash,
  'crash-behind-vip': crash,
  'crash-twice': crash,
  'kill-backend': crash,
  'no-pid-file': crash,
  'full-disk': ['The disk of the primary is full', failedCheck],
  hang: ['The server stops answering', 'The server hangs', failedCheck],
};

/** No report may excuse a longer time. An event that is missing here moves the primary on request. */
function findCeilingS(event: EventName): number {
  // The agent waits 120 s for an answer, so that an overload moves nothing.
  if (event === 'hang') return 170;
  // DRBD's slow kernels have a token of 10 s. Corosync needs it twice, and the fencing follows.
  if (event === 'kill-primary' || event === 'lost-link' || isCut(event)) return 35;
  // A check or a monitor must fail several times, and PostgreSQL first tries its crash recovery.
  if (rowsByEvent[event]?.includes(failedCheck)) return 35;
  // The old primary stops, and the new one is promoted.
  return 15;
}

/** Returns the longest time that the tables of MIGRATION.md give for the event whose title begins with this text. */
export function readTimeOfRowS(report: string, title: string): number | undefined {
  const rows = report.split('\n').map((line) =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
  // The first table has a column for each profile. The others have this plan last, and their times include the first's.
  const readTime = (cells: readonly string[]): number =>
    Number(/([\d.]+) s$/.exec((cells.length === 4 ? cells[2] : cells.at(-1)) ?? '')?.[1] ?? 0);
  const times = rows
    .filter(([first]) => first?.split('<br> ').some((line) => line.startsWith(title)))
    .map(readTime);
  return times.length > 0 ? Math.max(...times) : undefined;
}

/** Returns the time without writes that MIGRATION.md announces, up to the ceiling. It is 0 for an event that it omits. */
export function readAnnouncedTimeS(report: string, event: EventName): number {
  for (const title of rowsByEvent[event] ?? []) {
    const timeS = readTimeOfRowS(report, title);
    const fencingS = event === 'kill-primary' || isCut(event) ? fencingDeviceS : 0;
    if (timeS !== undefined) return Math.min(timeS + fencingS, findCeilingS(event));
  }
  return 0;
}

export const announcesWaitForCurrentCopy = (report: string): boolean =>
  /waits on purpose if no replica is current|If no copy is current, the database stays down/.test(report);
