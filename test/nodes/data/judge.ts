import type { NodeName } from './data-nodes.ts';
import { type EventName, isCrash, isFailover, isReplicaFault, lastsUntilRepair } from './sequence.ts';

/** The manual promises that no event loses the writes of a longer time. */
export const lossLimitS = 15;

/** A client waits this long for an answer before it connects again, so it can notice the end of an outage that late. */
const clientTimeoutS = 2;

/** What an event has left, when the cluster has come to rest. */
export interface Observation {
  readonly event: EventName;
  /** The nodes with a writable server. */
  readonly primaries: readonly NodeName[];
  readonly holders: readonly NodeName[];
  readonly hasPrimaryMoved: boolean;
  readonly canWrite: boolean;
  readonly lost: number;
  readonly lostS: number;
  /** The longest time during the event in which both servers were writable. */
  readonly twoPrimariesS: number;
  /** The longest time without writes, and the time that MIGRATION.md announces for the event. */
  readonly pauseS: number;
  readonly announcedS: number;
}

/** Returns the events since the last `repair`. */
export const findRound = (events: readonly EventName[]): EventName[] =>
  events.slice(events.lastIndexOf('repair') + 1);

/** Tells whether the clients must be able to write after an event, without the help of an administrator. */
export function mustStayWritable(event: EventName, round: readonly EventName[]): boolean {
  if (event === 'repair' || !round.some(lastsUntilRepair)) return true;
  const sparesPrimary = (name: EventName) =>
    isReplicaFault(name) || name.endsWith('-replica') || ['overload', 'restart-primary'].includes(name);
  return [...round, event].every(sparesPrimary);
}

/**
 * Tells whether the announced time applies. It does not while the cluster waits on purpose for a current copy, while the
 * administrator has stopped the cluster, or in a repair that ends such a wait.
 */
export function hasTimeLimit(event: EventName, round: readonly EventName[]): boolean {
  if (event === 'stop-cluster') return false;
  if (event !== 'repair') return mustStayWritable(event, round);
  return round.every((earlier, index) => mustStayWritable(earlier, round.slice(0, index)));
}

/**
 * Returns the promises that an event has broken. A loss shows only when there is a primary again, so the earlier events
 * of the round decide too whether it is allowed.
 */
export function judgeEvent(seen: Observation, round: readonly EventName[]): string[] {
  const { event, primaries, holders, lost, lostS, pauseS, announcedS } = seen;
  const mayLose = round.some(isReplicaFault) || [...round, event].some(isCrash);
  const mustMove = isFailover(event) && !round.some(lastsUntilRepair);
  const rules: [isBroken: boolean, text: string][] = [
    [primaries.length > 1, 'both servers are writable'],
    [seen.twoPrimariesS > 0, `both servers were writable for ${seen.twoPrimariesS} s`],
    [holders.some((node) => !primaries.includes(node)), 'the VIP is on a node without the primary'],
    [lostS > lossLimitS, `${lost} writes of ${lostS} s are lost, and the limit is ${lossLimitS} s`],
    [lost > 0 && !mayLose, `an orderly event with healthy replication has lost ${lost} writes`],
    // This also finds writes that have reached a second server through the VIP.
    [lost > 0 && !seen.hasPrimaryMoved, `the primary has not moved, but lacks ${lost} writes`],
    [!seen.canWrite && mustStayWritable(event, round), 'the clients cannot write'],
    [
      hasTimeLimit(event, round) && pauseS > announcedS + clientTimeoutS,
      `no client could write for ${pauseS} s, and the report announces ${announcedS} s`,
    ],
    [event === 'overload' && seen.hasPrimaryMoved, 'the overload has moved the primary'],
    [mustMove && !seen.hasPrimaryMoved, 'the current replica has not taken over'],
  ];
  return rules.flatMap(([isBroken, text]) => (isBroken ? text : []));
}
