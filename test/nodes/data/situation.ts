// What the clients may expect of an event follows from the earlier events alone, and never from the cluster's opinion.

import {
  type EventName,
  isCrash,
  isLoad,
  isOneOf,
  isPersistence,
  isPlannedMove,
  isReplicaFault,
  type Persistence,
} from './sequence.ts';

export interface Situation {
  /** The events since the last `repair`. */
  readonly round: readonly EventName[];
  /** PostgreSQL and DRBD count as `append-only`, because they too keep each write on the disk. */
  readonly persistence: Persistence;
}

export const findSituation = (earlier: readonly EventName[]): Situation => ({
  round: earlier.slice(earlier.lastIndexOf('repair') + 1),
  persistence: earlier.filter(isPersistence).at(-1) ?? 'append-only',
});

/** Tells whether the writes can be gone after this event even from the replica's memory, or are not known to be there. */
const endsBothCopies = (event: EventName, persistence: Persistence): boolean =>
  (event === 'stop-cluster' && persistence === 'no-persistence') ||
  (event === 'crash-twice' && persistence !== 'append-only');

/** Tells whether a replica has all writes, and is on a node that can take over. */
export const isProtected = ({ round, persistence }: Situation): boolean =>
  !round.some(
    (event) =>
      isReplicaFault(event) || isCrash(event) || event === 'fail-check' || endsBothCopies(event, persistence),
  );

export const sparesPrimary = (event: EventName): boolean =>
  isReplicaFault(event) ||
  isLoad(event) ||
  isPersistence(event) ||
  event.endsWith('-replica') ||
  isOneOf(['overload', 'restart-primary', 'check', 'update'])(event);

const hasStayedWritable = ({ round, persistence }: Situation): boolean =>
  round.every((event, index) => mustStayWritable(event, { round: round.slice(0, index), persistence }));

/** Tells whether the clients must be able to write after an event, without the help of an administrator. */
export function mustStayWritable(event: EventName, situation: Situation): boolean {
  if (event === 'repair') return true;
  if (endsBothCopies(event, situation.persistence)) return false;
  // A planned move that is not possible must leave the primary in place.
  return (
    isProtected(situation) || ((sparesPrimary(event) || isPlannedMove(event)) && hasStayedWritable(situation))
  );
}

/**
 * Tells whether the announced time applies. It does not while the cluster or a planned move waits on purpose for a
 * current copy, while the administrator has stopped the cluster, or in a repair that ends such a wait.
 */
export function hasTimeLimit(event: EventName, situation: Situation): boolean {
  if (event === 'stop-cluster') return false;
  if (event === 'repair') return hasStayedWritable(situation);
  return isPlannedMove(event) ? isProtected(situation) : mustStayWritable(event, situation);
}

/** Tells whether no copy may be left that has all writes. Only an administrator can then choose one. */
export function mayNeedAdministrator({ round, persistence }: Situation): boolean {
  const losesMemory = (event: EventName): boolean =>
    persistence !== 'append-only' &&
    (isCrash(event) || (persistence === 'no-persistence' && event === 'reboot-primary'));
  return (
    round.some((event) => endsBothCopies(event, persistence)) ||
    (round.some(isReplicaFault) && round.some(losesMemory))
  );
}
