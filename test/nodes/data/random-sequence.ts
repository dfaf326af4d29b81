import { createSeededRandom, toShuffled } from '../prove/random-numbers.ts';
import {
  disturbances,
  type EventName,
  isCrash,
  isOneOf,
  isReplicaFault,
  listCountedEvents,
  loads,
  type Persistence,
  persistences,
  replicaFaults,
  suitsProduct,
} from './sequence.ts';
import { findSituation, hasTimeLimit, type Situation, sparesPrimary } from './situation.ts';

/** The faults begin in this order, because an overloaded or stalled primary cannot cause the others. */
const faults = [...loads, ...replicaFaults];

type Round = Omit<Situation, 'isRedis'>;

const administration = ['reconfigure', 'typo', 'rolling-upgrade', 'maintenance-stop'] as const;

/** These rounds have once lost writes, or taken minutes. Chance alone would rarely put them into one sequence. */
const hardRounds: Readonly<Record<string, readonly Round[]>> = {
  redis: [
    { persistence: 'append-only', round: administration },
    { persistence: 'append-only', round: ['move', 'resync-crash'] },
    { persistence: 'snapshots-only', round: ['lasting-overload', 'passing-stall', 'crash'] },
    { persistence: 'append-only', round: ['short-stall', 'move'] },
  ],
  postgresql: [
    { persistence: 'append-only', round: administration },
    { persistence: 'append-only', round: ['crash-behind-vip'] },
    { persistence: 'append-only', round: ['slow-replay', 'kill-primary'] },
    { persistence: 'append-only', round: ['blocked-replay', 'move'] },
    { persistence: 'append-only', round: ['short-stall', 'move'] },
  ],
};
/** With this many random rounds beside them, all hard rounds are among the first 30 events. */
const earlyRandomRounds = 3;

/** Returns a function that draws items like cards: an item is repeated only when no other one fits. */
function createDeck<T>(items: readonly T[], random: () => number): (fits?: (item: T) => boolean) => T {
  const cards: T[] = [];
  return (fits = () => true) => {
    if (!cards.some(fits)) cards.push(...toShuffled(items, random));
    return cards.splice(cards.findIndex(fits), 1)[0] as T;
  };
}

const isReplayFault = isOneOf(['slow-replay', 'blocked-replay']);
const needsReplica = isOneOf(['reboot-replica', 'restart-replica', 'cut', 'split']);

/** Tells whether the test can cause both events in one round. */
function canCombine(earlier: EventName, later: EventName): boolean {
  const excludes = (one: EventName, other: EventName): boolean =>
    (isReplicaFault(one) && isReplicaFault(other)) ||
    (one === 'replica-off' && needsReplica(other)) ||
    // A standby that is off has no replay, and one whose replay is behind does not show that it has caught up.
    (isReplayFault(one) && ['replica-off', 'passing-stall'].includes(other)) ||
    // The test needs a connection to make the server notice the full disk.
    (one === 'lasting-overload' && other === 'full-disk');
  return earlier !== later && !excludes(earlier, later) && !excludes(later, earlier);
}

function createRoundDrawer(product: string, random: () => number): (persistence: Persistence) => EventName[] {
  const drawFaultCount = createDeck([0, 1, 1, 2, 2], random);
  const drawFault = createDeck(
    faults.filter((fault) => suitsProduct(fault, product)),
    random,
  );
  const drawDisturbance = createDeck(disturbances, random);
  return (persistence) => {
    const round: EventName[] = [];
    const fits = (event: EventName): boolean =>
      round.every((earlier) => canCombine(earlier, event)) &&
      !(persistence === 'no-persistence' && event === 'full-disk');
    for (let left = drawFaultCount(); left > 0; left--) round.push(drawFault(fits));
    round.splice(0, round.length, ...faults.filter((fault) => round.includes(fault)));
    const length = round.length + (round.length === 0 ? 3 : 2);
    // After a crash, the seed does not tell which node is still on. Redis waits for a person after a stop.
    const isOver = (event: EventName): boolean =>
      isCrash(event) || (event === 'stop-cluster' && product === 'redis');
    while (round.length < length && !round.some(isOver)) round.push(drawDisturbance(fits));
    if (round.includes('replica-off')) {
      if (!round.some(isOver) && random() < 0.5) round.push('kill-primary');
      round.push('boot-replica');
    }
    return round;
  };
}

/** Of the events that disturb the primary, returns how many more have a time limit than have none. */
export function countSurplusOfTimeLimits(events: readonly EventName[], product: string): number {
  return events.reduce((surplus, event, index) => {
    if (event === 'repair' || sparesPrimary(event)) return surplus;
    return surplus + (hasTimeLimit(event, findSituation(events.slice(0, index), product)) ? 1 : -1);
  }, 0);
}

/**
 * Returns rounds with at least `count` events in all. A round begins with up to two faults. It goes on with up to three
 * disturbances, and ends with `repair`. A higher count only adds rounds.
 */
export function generateSequence(product: string, seed: number, count: number): EventName[] {
  const random = createSeededRandom(seed);
  // The first number of a small seed is always close to 0.
  random();
  const drawRound = createRoundDrawer(product, random);
  const drawPersistence = createDeck(product === 'redis' ? persistences : persistences.slice(0, 1), random);
  const firstRounds = toShuffled<Round | undefined>(
    [...(hardRounds[product] ?? []), ...Array(earlyRandomRounds).fill(undefined)],
    random,
  );
  let events: EventName[] = [];
  for (let index = 0; listCountedEvents(events).length < count; index++) {
    const hard = firstRounds[index];
    const persistence = hard?.persistence ?? drawPersistence();
    if (persistence !== findSituation(events, product).persistence) events.push(persistence);
    let longer: EventName[];
    // A random round is drawn again if it would leave too few time limits. One is kept in reserve for a hard round.
    do longer = [...events, ...(hard?.round ?? drawRound(persistence)), 'repair'];
    while (
      !hard &&
      countSurplusOfTimeLimits(longer, product) < Math.min(1, countSurplusOfTimeLimits(events, product) + 1)
    );
    events = longer;
  }
  return events;
}
