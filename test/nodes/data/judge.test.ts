import { describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { readAnnouncedTimeS } from './announced-times.ts';
import { findTimeLimitS, judgeEvent, type Observation } from './judge.ts';
import { type EventName, eventNames, isFailover, isPersistence } from './sequence.ts';
import { findSituation } from './situation.ts';
import { countWrites, measureOverlap, type Write } from './write-counts.ts';

const moved: Omit<Observation, 'event'> = {
  fencing: 'devices',
  survivors: ['db2'],
  primaries: ['db2'],
  holders: ['db2'],
  hasPrimaryMoved: true,
  canWrite: true,
  acknowledged: 100,
  failed: 0,
  lost: 0,
  lostS: 0,
  wasLossAccepted: false,
  isBanLeft: false,
  twoPrimariesS: 0,
  outages: 1,
  pauseS: 0.1,
  announcedS: 0,
  replayS: 0,
};
const stayed = { hasPrimaryMoved: false };
const waiting = { ...stayed, primaries: [], holders: [], canWrite: false };
const accepted = { wasLossAccepted: true, lost: 800, lostS: 20 };
const overloadAndStall: EventName[] = ['snapshots-only', 'lasting-overload', 'passing-stall'];
type Case = [earlier: EventName[], event: EventName, seen: Partial<Observation>];
const situationAfter = (earlier: EventName[]) =>
  findSituation(earlier, earlier.some(isPersistence) ? 'redis' : 'postgresql');
const judge = (...[earlier, event, seen]: Case) =>
  judgeEvent({ ...moved, event, ...seen }, situationAfter(earlier));

describe('the judge of a sequence', () => {
  it.each<Case>([
    [[], 'move', {}],
    [[], 'kill-primary', { lost: 2, lostS: 0.1 }],
    [['short-stall'], 'kill-primary', { lost: 570, lostS: 15 }],
    [['short-stall'], 'fail-check', { lost: 570, lostS: 15 }],
    [['short-stall'], 'move', stayed],
    [['stall'], 'reboot-primary', waiting],
    [['replica-off', 'kill-primary'], 'boot-replica', waiting],
    [['fail-check'], 'move', stayed],
    [['append-only'], 'stop-cluster', waiting],
    [['append-only', 'maintenance-stop'], 'repair', { wasLossAccepted: true }],
    [['snapshots-only', 'repair', 'stall', 'crash'], 'repair', accepted],
    [[], 'cut', { fencing: 'devices-and-quorum-device' }],
  ])('accepts %j and then %s with %j', (...given) => {
    expect(judge(...given)).toEqual([]);
  });

  it.each<[...Case, string]>([
    [['break'], 'crash', { lost: 580, lostS: 15.1 }, 'the limit is 15 s'],
    [['stall', 'kill-primary'], 'repair', { lost: 800, lostS: 20 }, 'the limit is 15 s'],
    [overloadAndStall, 'crash', { lost: 200, lostS: 5 }, 'the limit is 2 s'],
    [overloadAndStall, 'crash', { ...stayed, lost: 40, lostS: 1 }, 'has not moved, but lacks'],
    [overloadAndStall, 'crash', waiting, 'cannot write'],
    [[...overloadAndStall, 'crash'], 'repair', accepted, 'although a copy had all writes'],
    [['stall', 'crash'], 'repair', accepted, 'although a copy had all writes'],
    [['append-only', 'maintenance-stop'], 'repair', { ...accepted, lostS: 4 }, 'an orderly event'],
    [['append-only', 'resync-crash'], 'repair', accepted, 'the limit is 15 s'],
    [['short-stall'], 'move', { lost: 141, lostS: 4 }, 'an orderly event'],
    [['short-stall'], 'reboot-primary', { lost: 1 }, 'an orderly event'],
    [['short-stall'], 'move', waiting, 'cannot write'],
    [['short-stall'], 'move', { ...stayed, isBanLeft: true }, 'left its constraint'],
    [['fail-check'], 'stop-cluster', { lost: 1 }, 'an orderly event'],
    [[], 'restart-primary', { primaries: ['db1', 'db2'] }, 'both servers are writable'],
    [[], 'reboot-replica', { twoPrimariesS: 1 }, 'were writable for 1 s'],
    [[], 'cut', {}, 'lost the fencing race'],
    [[], 'split', { ...stayed, survivors: ['db1', 'db2'] }, 'has left 2 nodes on'],
    [['stall'], 'cut', { ...waiting, survivors: [] }, 'has left 0 nodes on'],
    [[], 'move', { holders: ['db1'] }, 'the VIP is on a node without'],
    [['move'], 'kill-primary', stayed, 'has not taken over'],
    [['blocked-replay'], 'move', stayed, 'has not taken over'],
    [[], 'lasting-overload', {}, 'has moved the primary'],
    [[], 'kill-backend', { outages: 2 }, 'caused 2 outages'],
    [[], 'stop-cluster', waiting, 'cannot write'],
    [['stall'], 'reboot-replica', waiting, 'cannot write'],
    [['stall', 'kill-primary'], 'repair', waiting, 'cannot write'],
  ])('refuses %j and then %s with %j', (earlier, event, seen, reason) => {
    expect(judge(earlier, event, seen)).toEqual([expect.stringContaining(reason)]);
  });

  it.each<[...Case, number]>([
    [[], 'move', { announcedS: 5 }, 7],
    [['blocked-replay'], 'move', { announcedS: 5 }, 7],
    [['slow-replay'], 'kill-primary', { announcedS: 20, replayS: 60 }, 97],
    [['slow-replay'], 'reboot-replica', { replayS: 60 }, 2],
    [overloadAndStall, 'crash', { announcedS: 10 }, 12],
    [[], 'kill-primary', { announcedS: 12, fencing: 'devices-and-quorum-device' }, 8],
    [[], 'kill-primary', { announcedS: 12, fencing: 'watchdog' }, 14],
    [['stall'], 'overload', {}, 2],
    [['kill-primary'], 'repair', {}, 2],
    [['stall'], 'crash', { announcedS: 10 }, Infinity],
    [['short-stall'], 'move', { announcedS: 5 }, Infinity],
    [['stall', 'kill-primary'], 'repair', {}, Infinity],
  ])('gives %j and then %s with %j a time limit of %d s', (earlier, event, seen, limitS) => {
    expect(findTimeLimitS({ ...moved, event, ...seen }, situationAfter(earlier))).toBe(limitS);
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

  it('does not grow with the estimate beyond a ceiling', () =>
    expect(readAnnouncedTimeS('| The active node stops | 600 s |', 'move')).toBe(15));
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
      outages: 1,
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
