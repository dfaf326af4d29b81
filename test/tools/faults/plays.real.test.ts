import { afterAll, beforeAll, expect, it } from 'vitest';
import { runsEverything } from '../../all-inputs.ts';
import { buildFaultTests, type FaultTestSuite } from './all-plays.ts';
import { faults, formatFaultTestTitle, runFaultTest } from './play.ts';

/** The timeout is long, because the scripts run many times slower on a busy machine. */
const timeoutMs = 900_000;
const count = (runsEverything ? 2 : 1) * faults.length;

let suite: FaultTestSuite = { plays: [], worlds: [] };
beforeAll(() => {
  suite = buildFaultTests('start/haproxy-pair');
}, timeoutMs);
afterAll(() => {
  for (const world of suite.worlds) world.remove();
});

it(
  'after a fault injected into migrate.sh or rollback.sh, no VIP is down or on two nodes, and another run succeeds',
  () => {
    // Pick tests evenly from the first command to the last, and rotate through the kinds of fault. `npm run tool -- faults`
    // runs all of the tests.
    const moments = suite.plays.length / faults.length;
    const chosen = Array.from({ length: count }, (_, index) => {
      const moment = Math.floor((index * moments) / count);
      return suite.plays[moment * faults.length + (index % faults.length)];
    });
    const problems = chosen.flatMap((faultTest) => {
      const problem = faultTest ? runFaultTest(faultTest) : 'too few plays';
      return problem && faultTest
        ? [`${formatFaultTestTitle(faultTest)}: ${problem}`]
        : [problem].filter(Boolean);
    });
    expect(problems).toEqual([]);
  },
  timeoutMs,
);
