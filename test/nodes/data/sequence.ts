import { createSeededRandom, toShuffled } from '../prove/random-numbers.ts';

/** After these events, the replica lacks writes until the next `repair`. */
const replicaFaults = ['break', 'stall', 'short-stall', 'replica-off'] as const;
/** With healthy replication, the replica must take over after these events. */
const failovers = [
  'fail-check',
  'move',
  'ban',
  'reboot-primary',
  'kill-primary',
  'full-disk',
  'lost-link',
] as const;
const otherDisturbances = [
  'reboot-replica',
  'cut',
  'restart-primary',
  'restart-replica',
  'stop-cluster',
  'overload',
  'crash',
] as const;
const disturbances = [...failovers, ...otherDisturbances];

/** sequence-events.ts describes each event. `hang` and `update` are never chosen at random. */
export const eventNames = [
  ...replicaFaults,
  ...disturbances,
  'boot-replica',
  'hang',
  'update',
  'repair',
] as const;
export type EventName = (typeof eventNames)[number];

const isOneOf = (names: readonly EventName[]) => (event: EventName) => names.includes(event);
export const isReplicaFault = isOneOf(replicaFaults);
export const isFailover = isOneOf(failovers);
/** The primary ends without a handover in these events, so asynchronous replication may lose the last writes. */
export const isCrash = isOneOf(['kill-primary', 'cut', 'crash', 'full-disk', 'lost-link', 'hang']);
export const lastsUntilRepair = (event: EventName): boolean =>
  isReplicaFault(event) || isCrash(event) || event === 'fail-check';
const needsReplica = isOneOf(['reboot-replica', 'restart-replica', 'cut']);

/** Returns a function that draws items like cards: an item is repeated only when no other one fits. */
function createDeck<T>(items: readonly T[], random: () => number): (fits?: (item: T) => boolean) => T {
  const cards: T[] = [];
  return (fits = () => true) => {
    if (!cards.some(fits)) cards.push(...toShuffled(items, random));
    return cards.splice(cards.findIndex(fits), 1)[0] as T;
  };
}

/**
 * Returns rounds with at least `count` events in all. A round may begin with a fault of the replica. It goes on with up
 * to three disturbances, and ends with `repair`, which is not counted. A higher count only adds rounds.
 */
export function generateSequence(seed: number, count: number): EventName[] {
  const random = createSeededRandom(seed);
  // The first number of a small seed is always close to 0.
  random();
  const drawFault = createDeck([...replicaFaults, undefined, undefined], random);
  const drawUnderFault = createDeck(disturbances, random);
  const drawWithoutFault = createDeck(disturbances, random);
  const rounds: EventName[][] = [];
  while (rounds.flat().length < count) {
    const fault = drawFault();
    const draw = fault ? drawUnderFault : drawWithoutFault;
    const round: EventName[] = fault ? [fault] : [];
    const length = round.length + (random() < 0.5 ? 2 : 3);
    // After a crash, the seed does not tell which node is still on.
    while (round.length < length && !round.some(isCrash))
      round.push(
        draw((event) => !round.includes(event) && !(fault === 'replica-off' && needsReplica(event))),
      );
    if (fault === 'replica-off') {
      if (!round.some(isCrash) && random() < 0.5) round.push('kill-primary');
      round.push('boot-replica');
    }
    rounds.push(round);
  }
  return rounds.flatMap((round) => [...round, 'repair' as const]);
}

/** Parses a list such as `stall,reboot-primary`. The result always ends with `repair`. */
export function parseSequence(list: string): EventName[] {
  const events = list.split(',').map((word) => {
    const event = eventNames.find((name) => name === word.trim());
    if (!event) throw new Error(`"${word}" is not an event. The events are: ${eventNames.join(', ')}`);
    return event;
  });
  return events.at(-1) === 'repair' ? events : [...events, 'repair'];
}
