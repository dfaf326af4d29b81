import { describe, expect, it } from 'vitest';
import { countSurplusOfTimeLimits, generateSequence } from './random-sequence.ts';
import {
  disturbances,
  type EventName,
  isCut,
  isLoad,
  isPersistence,
  isReplicaFault,
  listCountedEvents,
  listCuts,
  loads,
  parseSequence,
  persistences,
  replicaFaults,
  suitsProduct,
} from './sequence.ts';
import { findSituation, hasTimeLimit } from './situation.ts';

const seeds = Array.from({ length: 50 }, (_, index) => index + 1);
const listSituations = (events: readonly EventName[], product = 'redis') =>
  events.map((event, index) => ({ event, ...findSituation(events.slice(0, index), product) }));
const isFault = (event: EventName): boolean => isReplicaFault(event) || isLoad(event);

describe.each([
  [
    'redis',
    [
      'snapshots-only: lasting-overload,passing-stall,crash',
      'append-only: short-stall,move',
      'resync-crash',
      'typo',
    ],
  ],
  [
    'postgresql',
    [': slow-replay,kill-primary', ': blocked-replay,move', ': short-stall,move', 'crash-behind-vip', 'typo'],
  ],
])('a random sequence of 30 events for %s', (product, hardRounds) => {
  const sequences = seeds.map((seed) => generateSequence(product, seed, 30));

  it('depends only on its seed, begins like a shorter one, and ends with a repair', () => {
    const short = generateSequence(product, 1, 10);
    expect(sequences[0]?.slice(0, short.length)).toEqual(short);
    expect(new Set(sequences.map(String)).size).toBe(seeds.length);
    for (const events of sequences) {
      expect(listCountedEvents(events).length).toBeGreaterThanOrEqual(30);
      expect(events.filter((event) => !suitsProduct(event, product))).toEqual([]);
      expect(events.at(-1)).toBe('repair');
    }
  });

  it('has a time limit for at least half of its events, and for half of those that disturb the primary', () => {
    for (const events of sequences) {
      const counted = listSituations(events, product).filter(
        ({ event }) => event !== 'repair' && !isPersistence(event),
      );
      const limited = counted.filter((situation) => hasTimeLimit(situation.event, situation));
      expect(limited.length).toBeGreaterThanOrEqual(counted.length / 2);
      expect(countSurplusOfTimeLimits(events, product)).toBeGreaterThanOrEqual(0);
    }
  });

  it('has the rounds in which earlier releases lost writes or took minutes', () => {
    for (const events of sequences) {
      const rounds = listSituations(events).map(
        ({ persistence, round, event }) =>
          `${persistence}: ${[...round.filter((one) => !isPersistence(one)), event]}`,
      );
      for (const hard of hardRounds) expect(rounds).toContainEqual(expect.stringContaining(hard));
    }
  });

  it('has up to two faults at once, and with some seed each fault and each disturbance beside two faults', () => {
    const situations = sequences.flatMap((events) => listSituations(events));
    expect(Math.max(...situations.map(({ round }) => round.filter(isFault).length))).toBe(2);
    const found = situations
      .filter(({ round }) => round.filter(isFault).length === 2)
      .flatMap(({ round }) => round);
    const missing = [...replicaFaults, ...loads, ...disturbances].filter((event) => !found.includes(event));
    expect(missing.filter((event) => suitsProduct(event, product))).toEqual([]);
  });

  it('lets an old replica boot alone with some seeds', () => {
    expect(sequences.filter((events) => `${events}`.includes('kill-primary,boot-replica'))).not.toEqual([]);
  });
});

it('each sequence of 30 events for Redis has all three kinds of persistence', () => {
  for (const seed of seeds) {
    const played = listSituations(generateSequence('redis', seed, 30)).filter(
      ({ event }) => event === 'repair',
    );
    expect(new Set(played.map(({ persistence }) => persistence))).toEqual(new Set(persistences));
  }
});

it('a list of cuts has both kinds, and a repair after each', () => {
  expect(listCuts(3)).toEqual(['split', 'repair', 'cut', 'repair', 'move', 'split', 'repair']);
  expect(listCuts(10).filter(isCut)).toHaveLength(10);
});

describe('a given list of events', () => {
  it.each(['stall, move', 'stall,move,repair'])('ends with one repair: %s', (list) => {
    expect(parseSequence(list)).toEqual(['stall', 'move', 'repair']);
  });

  it.each(['', 'stall,,move', 'reboot'])('is refused with the names of the events: "%s"', (list) => {
    expect(() => parseSequence(list)).toThrow(/is not an event. The events are: break, stall/);
  });
});
