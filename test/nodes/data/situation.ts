// What the clients may expect of an event follows from the earlier events alone, and never from the cluster's opinion.

import {
  type EventName,
  isCrash,
  isFullStop,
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
  /** A Redis that has been restarted is promoted only when a person has chosen it. */
  readonly isRedis: boolean;
}

export const findSituation = (earlier: readonly EventName[], product: string): Situation => ({
  isRedis: product === 'redis',
  round: earlier.slice(earlier.lastIndexOf('repair') + 1),
  persistence: earlier.filter(isPersistence).at(-1) ?? 'append-only',
});

/** Tells whether this event can leave no Redis that has kept running. */
const endsBothCopies = (event: EventName, isRedis: boolean): boolean =>
  isRedis && (isFullStop(event) || event === 'crash-twice' || event === 'resync-crash');

/** Tells whether a replica has all writes, and is on a node that can take over. */
export const isProtected = ({ round, isRedis }: Situation): boolean =>
  !round.some(
    (event) =>
      isReplicaFault(event) || isCrash(event) || event === 'fail-check' || endsBothCopies(event, isRedis),
  );

export const sparesPrimary = (event: EventName): boolean =>
  isReplicaFault(event) ||
  isLoad(event) ||
  isPersistence(event) ||
  event.endsWith('-replica') ||
  isOneOf(['overload', 'restart-primary', 'check', 'update', 'reconfigure', 'typo'])(event);

const hasStayedWritable = ({ round, ...rest }: Situation): boolean =>
  round.every((event, index) => mustStayWritable(event, { round: round.slice(0, index), ...rest }));

/** Tells whether the clients must be able to write after an event, without the help of an administrator. */
export function mustStayWritable(event: EventName, situation: Situation): boolean {
  if (event === 'repair') return true;
  if (endsBothCopies(event, situation.isRedis)) return false;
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
  if (isFullStop(event)) return false;
  if (event === 'repair') return hasStayedWritable(situation);
  return isPlannedMove(event) ? isProtected(situation) : mustStayWritable(event, situation);
}

/** Tells whether the primary may have been restarted while no replica could take over. */
export const mayNeedAdministrator = ({ round, isRedis }: Situation): boolean =>
  round.some((event) => endsBothCopies(event, isRedis)) ||
  (isRedis &&
    round.some(isReplicaFault) &&
    round.some((event) => isCrash(event) || event === 'reboot-primary'));

/** Tells whether even the best copy can lack any number of writes after such a restart. */
export const mayHaveLostMemory = ({ round, persistence }: Situation): boolean =>
  persistence === 'no-persistence' || (persistence === 'snapshots-only' && round.some(isCrash));
