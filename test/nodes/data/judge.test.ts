import { describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { readAnnouncedTimeS } from './announced-times.ts';
import { findRound, judgeEvent, type Observation } from './judge.ts';
import { type EventName, eventNames, isFailover } from './sequence.ts';
import { countWrites, measureOverlap, type Write } from './write-counts.ts';

const moved = {
  primaries: ['db2'],
  holders: ['db2'],
  hasPrimaryMoved: true,
  canWrite: true,
  lost: 0,
  lostS: 0,
  twoPrimariesS: 0,
  pauseS: 0.1,
  announcedS: 0,
} as const;
const waiting = { primaries: [], holders: [], hasPrimaryMoved: false, canWrite: false };
type Case = [earlier: EventName[], event: EventName, seen: Partial<Observation>];
const judge = (...[earlier, event, seen]: Case) =>
  judgeEvent({ ...moved, event, ...seen }, findRound(earlier));

describe('the judge of a sequence', () => {
  it.each<Case>([
    [[], 'move', {}],
    [[], 'move', { pauseS: 7, announcedS: 5 }],
    [['stall'], 'crash', { pauseS: 40, announcedS: 10 }],
    [['stall', 'kill-primary'], 'repair', { pauseS: 40 }],
    [[], 'kill-primary', { lost: 2, lostS: 0.1 }],
    [['short-stall'], 'move', { lost: 570, lostS: 15 }],
    [['stall'], 'reboot-primary', waiting],
    [['replica-off', 'kill-primary'], 'boot-replica', waiting],
    [['fail-check'], 'move', { hasPrimaryMoved: false }],
  ])('accepts %j and then %s with %j', (...given) => {
    expect(judge(...given)).toEqual([]);
  });

  it.each<[...Case, string]>([
    [['break'], 'reboot-primary', { lost: 580, lostS: 15.1 }, 'the limit is 15 s'],
    [['stall', 'kill-primary'], 'repair', { lost: 800, lostS: 20 }, 'the limit is 15 s'],
    [['stall', 'repair'], 'move', { lost: 1 }, 'an orderly event'],
    [['fail-check'], 'stop-cluster', { lost: 1 }, 'an orderly event'],
    [[], 'restart-primary', { primaries: ['db1', 'db2'] }, 'both servers are writable'],
    [[], 'reboot-replica', { twoPrimariesS: 1 }, 'were writable for 1 s'],
    [['replica-off'], 'boot-replica', { lost: 1, hasPrimaryMoved: false }, 'has not moved, but lacks'],
    [[], 'cut', { twoPrimariesS: 4 }, 'were writable for 4 s'],
    [[], 'move', { holders: ['db1'] }, 'the VIP is on a node without'],
    [['move'], 'kill-primary', { hasPrimaryMoved: false }, 'has not taken over'],
    [[], 'full-disk', { pauseS: 313, announcedS: 10.7 }, 'the report announces 10.7 s'],
    [['stall'], 'overload', { pauseS: 2.1, hasPrimaryMoved: false }, 'the report announces 0 s'],
    [['kill-primary'], 'repair', { pauseS: 9 }, 'the report announces 0 s'],
    [[], 'overload', {}, 'has moved the primary'],
    [[], 'stop-cluster', waiting, 'cannot write'],
    [['stall'], 'reboot-replica', waiting, 'cannot write'],
    [['stall', 'kill-primary'], 'repair', waiting, 'cannot write'],
  ])('refuses %j and then %s with %j', (earlier, event, seen, reason) => {
    expect(judge(earlier, event, seen)).toEqual([expect.stringContaining(reason)]);
  });
});

describe('the announced time', () => {
  const report = emitArtefacts(getFixturePlan('replicated/redis')).find(
    ({ name }) => name === 'MIGRATION.md',
  );
  const read = (event: EventName) => readAnnouncedTimeS(report?.text ?? '', event);

  it('is in the report for each event that moves the primary, and is none for an overload', () => {
    const events = [...eventNames.filter(isFailover), 'cut', 'crash', 'hang'] as const;
    expect(events.filter((event) => read(event) === 0)).toEqual([]);
    expect(read('fail-check')).toBeGreaterThan(read('move'));
    expect(read('overload')).toBe(0);
  });
});

/** Each string has the writes of one machine, with a character for each second: + is acknowledged, - has failed. */
const parseWrites = (...machines: string[]): Write[] =>
  machines
    .flatMap((text, machine) =>
      [...text].flatMap((sign, number) =>
        sign === ' '
          ? []
          : { machine: `${machine}`, number, isAcknowledged: sign === '+', timeMs: number * 1000 },
      ),
    )
    .sort((one, other) => one.timeMs - other.timeMs);

describe('the counts of writes', () => {
  it('give a loss in writes and in seconds', () => {
    const writes = parseWrites('++++--+');
    expect(countWrites(writes, writes.slice(1, 4), 0)).toEqual({
      acknowledged: 5,
      failed: 2,
      pauseS: 3,
      lost: 3,
      lostS: 2,
    });
  });

  it('include a pause that has not ended', () => {
    expect(countWrites(parseWrites('++----'), [], 0).pauseS).toBe(4);
  });

  it.each([
    ['+++---', '---+++', 0],
    ['++   -', '--++++', 0],
    ['++++++', '+-+++-', 2],
  ])('let "%s" and "%s" overlap for %i s', (one, other, seconds) => {
    expect(measureOverlap(parseWrites(one, other))).toBe(seconds);
  });
});
