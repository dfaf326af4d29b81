import type { NodeName } from './data-nodes.ts';
import { type EventName, isCrash, isFailover, isReplicaFault, lastsUntilRepair } from './sequence.ts';

/** The manual promises that no event loses the writes of a longer time. */
export const lossLimitS = 15;

/** The agent starts each Redis as a primary, and makes it a replica afterwards. That server never has the VIP. */
const startAsPrimaryS = 3;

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
  readonly isRedis: boolean;
}

/** Returns the events since the last `repair`. */
export const findRound = (events: readonly EventName[]): EventName[] =>
  events.slice(events.lastIndexOf('repair') + 1);

/** Tells whether the clients must be able to write after an event, without the help of an administrator. */
export function mustStayWritable(event: EventName, round: readonly EventName[]): boolean {
  if (event === 'repair' || !round.some(lastsUntilRepair)) return true;
  const sparesPrimary = (name: EventName) => isReplicaFault(name) || name.endsWith('-replica');
  return [...round, event].every(sparesPrimary);
}

/**
 * Returns the promises that an event has broken. A loss shows only when there is a primary again, so the earlier events
 * of the round decide too whether it is allowed.
 */
export function judgeEvent(seen: Observation, round: readonly EventName[]): string[] {
  const { event, primaries, holders, lost, lostS } = seen;
  const mayLose = round.some(isReplicaFault) || [...round, event].some(isCrash);
  const mustMove = isFailover(event) && !round.some(lastsUntilRepair);
  const rules: [isBroken: boolean, text: string][] = [
    [primaries.length > 1, 'both servers are writable'],
    [
      seen.twoPrimariesS > (seen.isRedis ? startAsPrimaryS : 0),
      `both servers were writable for ${seen.twoPrimariesS} s`,
    ],
    [holders.some((node) => !primaries.includes(node)), 'the VIP is on a node without the primary'],
    [lostS > lossLimitS, `${lost} writes of ${lostS} s are lost, and the limit is ${lossLimitS} s`],
    [lost > 0 && !mayLose, `an orderly event with healthy replication has lost ${lost} writes`],
    // This also finds writes that have reached a second server through the VIP.
    [lost > 0 && !seen.hasPrimaryMoved, `the primary has not moved, but lacks ${lost} writes`],
    [!seen.canWrite && mustStayWritable(event, round), 'the clients cannot write'],
    [mustMove && !seen.hasPrimaryMoved, 'the current replica has not taken over'],
  ];
  return rules.flatMap(([isBroken, text]) => (isBroken ? text : []));
}
