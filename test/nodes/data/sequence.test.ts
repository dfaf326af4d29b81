import { describe, expect, it } from 'vitest';
import { findRound } from './judge.ts';
import { eventNames, generateSequence, isReplicaFault, parseSequence } from './sequence.ts';

const seeds = Array.from({ length: 50 }, (_, index) => index + 1);

describe('a random sequence of events', () => {
  it('depends only on its seed, and begins like a shorter one', () => {
    const short = generateSequence(7, 10);
    expect(generateSequence(7, 40).slice(0, short.length)).toEqual(short);
    expect(new Set(seeds.map((seed) => generateSequence(seed, 40).join())).size).toBe(seeds.length);
  });

  it('has every kind of event among 40, and ends with a repair', () => {
    for (const seed of seeds) {
      const events = generateSequence(seed, 40);
      expect(events.filter((event) => event !== 'repair').length).toBeGreaterThanOrEqual(40);
      expect(eventNames.filter((name) => !events.includes(name))).toEqual(['hang', 'update']);
      expect(events.at(-1)).toBe('repair');
    }
  });

  it('combines each fault of the replica with each disturbance that is possible then', () => {
    const pairs = new Set(
      seeds.flatMap((seed) =>
        generateSequence(seed, 40).flatMap((event, index, events) =>
          findRound(events.slice(0, index))
            .filter(isReplicaFault)
            .map((fault) => `${fault},${event}`),
        ),
      ),
    );
    const findMissing = (fault: string) =>
      eventNames.filter((name) => !isReplicaFault(name) && !pairs.has(`${fault},${name}`));
    for (const fault of ['break', 'stall', 'short-stall'])
      expect(findMissing(fault)).toEqual(['boot-replica', 'hang', 'update']);
    expect(findMissing('replica-off')).toEqual([
      'reboot-replica',
      'cut',
      'restart-replica',
      'hang',
      'update',
    ]);
  });

  it('lets an old replica boot alone with most seeds', () => {
    const found = seeds.filter((seed) =>
      generateSequence(seed, 40).join().includes('kill-primary,boot-replica'),
    );
    expect(found.length).toBeGreaterThan(seeds.length / 2);
  });
});

describe('a given list of events', () => {
  it.each(['stall, move', 'stall,move,repair'])('ends with one repair: %s', (list) => {
    expect(parseSequence(list)).toEqual(['stall', 'move', 'repair']);
  });

  it.each(['', 'stall,,move', 'reboot'])('is refused with the names of the events: "%s"', (list) => {
    expect(() => parseSequence(list)).toThrow(/is not an event. The events are: break, stall/);
  });
});
