export interface Write {
  readonly machine: string;
  readonly number: number;
  readonly isAcknowledged: boolean;
  readonly timeMs: number;
}

/** What an event has cost the two clients. */
export interface WriteCounts {
  readonly acknowledged: number;
  /** The writes that were refused or timed out. */
  readonly failed: number;
  /** The longest time in which no client could write. */
  readonly pauseS: number;
  /** The number of times that no client could write for longer than a write may take. */
  readonly outages: number;
  /** The writes that were acknowledged, and that the primary lacks after the event. */
  readonly lost: number;
  /** The time from the first to the last of those writes. */
  readonly lostS: number;
}

const toSeconds = (timeMs: number): number => Math.round(timeMs / 100) / 10;

/** Counts the writes of an event. The lost ones may be older than the event. Both lists are sorted by time. */
export function countWrites(writes: readonly Write[], lost: readonly Write[], beganMs: number): WriteCounts {
  const acknowledged = writes.filter(({ isAcknowledged }) => isAcknowledged);
  const times = [...acknowledged, ...writes.slice(-1)].map(({ timeMs }) => timeMs);
  const pauses = times.map((time, index) => time - (times[index - 1] ?? beganMs));
  return {
    acknowledged: acknowledged.length,
    failed: writes.length - acknowledged.length,
    pauseS: toSeconds(pauses.reduce((longest, pause) => Math.max(longest, pause), 0)),
    outages: pauses.filter((pause) => pause > 2000).length,
    lost: lost.length,
    lostS: toSeconds((lost.at(-1)?.timeMs ?? 0) - (lost[0]?.timeMs ?? 0)),
  };
}

/** Returns the longest time in which the writes of two machines were all acknowledged, in seconds. */
export function measureOverlap(writes: readonly Write[]): number {
  const streaks = new Map<string, { fromMs: number; untilMs: number }>();
  let longestMs = 0;
  for (const { machine, isAcknowledged, timeMs } of writes) {
    if (isAcknowledged)
      streaks.set(machine, { fromMs: streaks.get(machine)?.fromMs ?? timeMs, untilMs: timeMs });
    else streaks.delete(machine);
    const [one, other] = streaks.values();
    if (one && other)
      longestMs = Math.max(
        longestMs,
        Math.min(one.untilMs, other.untilMs) - Math.max(one.fromMs, other.fromMs),
      );
  }
  return toSeconds(longestMs);
}

export const describeCounts = ({ acknowledged, failed, lost, lostS, pauseS }: WriteCounts): string =>
  `${acknowledged} acknowledged, ${failed} failed, ${lost} lost${lost > 0 ? ` (${lostS} s)` : ''}, longest pause ${pauseS} s`;
