import { expect, it } from 'vitest';
import { describeGaps } from './lost-requests.ts';

const output = [
  { timeMs: 1000, text: 'Running\n== pre' },
  { timeMs: 1001, text: 'flight\n' },
  { timeMs: 5000, text: '6. Cut over\n' },
  { timeMs: 9000, text: 'Done.\n' },
];

it('a lost request is described by its time, the step of the script and the losses of Keepalived', () => {
  const gaps = [500, 2000, 6000, 9500].map((fromMs) => [fromMs, fromMs + 40] as const);
  expect(describeGaps(gaps, [[6100, 6120]], output)).toEqual([
    'Requests failed at 1970-01-01T00:00:00.500Z for 40 ms, before the first step. The Keepalived pair lost none at that time.',
    'Requests failed at 1970-01-01T00:00:02.000Z for 40 ms, in the step "== preflight". The Keepalived pair lost none at that time.',
    'Requests failed at 1970-01-01T00:00:06.000Z for 40 ms, in the step "6. Cut over". The Keepalived pair lost requests too at that time.',
    'Requests failed at 1970-01-01T00:00:09.500Z for 40 ms, after the last output of the script. The Keepalived pair lost none at that time.',
  ]);
});
