import { afterAll, beforeAll, expect, it } from 'vitest';
import { allPlays, type Plays } from './all-plays.ts';
import { faults, play, titleOf } from './play.ts';

/** The timeout is long, because the scripts run many times slower on a busy machine. */
const timeoutMs = 900_000;
const count = 2 * faults.length;

let all: Plays = { plays: [], worlds: [] };
beforeAll(() => {
  all = allPlays('start/haproxy-pair');
}, timeoutMs);
afterAll(() => {
  for (const world of all.worlds) world.remove();
});

it(
  'whatever goes wrong at a command, no address is lost or doubled, and a further run comes to a good end',
  () => {
    // Pick tests evenly from the first command to the last, and rotate through the kinds of fault. `npm run faults`
    // runs all of the tests.
    const moments = all.plays.length / faults.length;
    const chosen = Array.from({ length: count }, (_, index) => {
      const moment = Math.floor((index * moments) / count);
      return all.plays[moment * faults.length + (index % faults.length)];
    });
    const wrong = chosen.flatMap((chosenPlay) => {
      const found = chosenPlay ? play(chosenPlay) : 'too few plays';
      return found && chosenPlay ? [`${titleOf(chosenPlay)}: ${found}`] : [found].filter(Boolean);
    });
    expect(wrong).toEqual([]);
  },
  timeoutMs,
);
