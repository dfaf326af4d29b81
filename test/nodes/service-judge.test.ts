import { expect, it } from 'vitest';
import { judgeService } from './services/judge.ts';

it.each([
  [true, 7000, true, 0, 'ok'],
  [true, 7100, true, 0, 'slow'],
  [true, 27_000, true, 20_000, 'held up'],
  [true, 28_000, true, 20_000, 'slow'],
  [true, 1000, false, 20_000, 'down'],
  [false, 90_000, false, 0, 'ok'],
])(
  'against 4 s under Keepalived (answers: %s), %i ms (answers: %s) with %i ms of actions is %s',
  (before, failedMs, answersInTheEnd, busyMs, verdict) => {
    expect(
      judgeService({ failedMs: 4000, answersInTheEnd: before }, { failedMs, answersInTheEnd }, busyMs),
    ).toBe(verdict);
  },
);
