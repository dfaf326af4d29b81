// Compares the startup time of kp2pcm with that of an empty Node program.
// Run it after `npm run build`: node test/tools/bench/start-up.mjs [RUNS]
import { fileURLToPath } from 'node:url';
import { measureElapsedTime, median, program } from './measured-run.mjs';

/** The target for the run time of kp2pcm, as a multiple of the time that an empty Node program (`node -e 0`) takes. */
const goal = 2.5;

const sample = fileURLToPath(new URL('./three-kilobytes.conf', import.meta.url));
const rows = [
  { what: 'node -e 0', words: ['-e', '0'] },
  { what: 'kp2pcm --version', words: [program, '--version'] },
  { what: 'kp2pcm, a file of 3 kB', words: [program, '--color=never', sample] },
].map((row) => ({ ...row, times: [] }));

const runs = Number(process.argv[2] ?? 31);
const warmUp = 3;
// Alternate between the commands, so that other load on the machine affects all of them equally.
for (let run = -warmUp; run < runs; run++) {
  for (const { words, times } of rows) {
    const milliseconds = measureElapsedTime(words);
    if (run >= 0) times.push(milliseconds);
  }
}

const baselineMs = median(rows[0].times);
console.log(`Node ${process.versions.node}, median of ${runs} interleaved runs, goal ${goal} × node -e 0\n`);
for (const { what, times } of rows) {
  const middle = median(times);
  const ratio = `${(middle / baselineMs).toFixed(2)} ×`;
  const fastest = `fastest ${Math.min(...times).toFixed(1)} ms`;
  console.log(`${what.padEnd(24)}${middle.toFixed(1).padStart(7)} ms  ${ratio.padStart(7)}   ${fastest}`);
}
