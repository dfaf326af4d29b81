/**
 * Usage: npm run tool -- faults [FIXTURE…] [--every N] [--jobs N]
 * Runs migrate.sh and rollback.sh on simulated nodes, and injects faults at each command that changes something. Prints
 * each problem that results, with a command that reproduces it.
 */
import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import { buildFaultTests } from './all-plays.ts';
import { formatFaultTestTitle, runFaultTest } from './play.ts';

const { values, positionals } = parseArgs({
  options: {
    every: { type: 'string', default: '1' },
    only: { type: 'string', default: '' },
    jobs: { type: 'string', default: `${availableParallelism()}` },
    // This internal option gives a worker process its index, which decides which of the tests it runs.
    share: { type: 'string' },
  },
  allowPositionals: true,
});
/** The fixtures that are tested by default. There is one fixture for each kind of cluster. */
const defaultFixtures = [
  ...['start/haproxy-pair', 'pairs/crossed', 'pairs/sync-group', 'pairs/notify', 'pairs/notify-fifo'],
  ...['pairs/many-addresses', 'pairs/managed-services', 'pairs/notify-service-managed', 'pairs/nopreempt'],
  ...['pairs/no-accept', 'pairs/smtp-alert', 'pairs/static-entries', 'pairs/track-process'],
  ...['pairs/virtual-routes', 'pairs/vmac-macvlan', 'addresses/held-twice', 'addresses/ipv6'],
  ...['addresses/mixed-families', 'nodes/n-plus-one', 'nodes/n-to-one', 'nodes/three-in-a-row'],
  ...['companion/checked-services', 'companion/web-clones'],
  ...['lvs/kept-checker', 'lvs/ldirectord', 'tracking/weights'],
];
const names = positionals.length > 0 ? positionals : defaultFixtures;
const jobs = values.only === '' ? Number(values.jobs) : 1;

const counts =
  values.share === undefined && jobs > 1
    ? await Promise.all(Array.from({ length: jobs }, (_, share) => runFaultTestsInWorker(share)))
    : names.map((name) => runFaultTestsForFixture(name, Number(values.share ?? 0)));
const [testCount, failureCount] = [0, 1].map((which) =>
  counts.reduce((sum, count) => sum + (count[which] ?? 0), 0),
);
process.stdout.write(`${testCount} plays, ${failureCount} with something wrong\n`);
process.exitCode = failureCount ? 1 : 0;

/** Runs this process's share of the fault injection tests of a fixture. Returns the numbers of tests run and failed. */
function runFaultTestsForFixture(name: string, share: number): [number, number] {
  let [testCount, failureCount] = [0, 0];
  const { plays, worlds } = buildFaultTests(name);
  try {
    const chosen = plays.filter((_, index) => index % Number(values.every) === 0);
    for (const [index, faultTest] of chosen.entries()) {
      const title = formatFaultTestTitle(faultTest);
      if (index % jobs !== share || !title.includes(values.only)) continue;
      testCount += 1;
      const problem = runFaultTest(faultTest);
      if (problem === '') continue;
      failureCount += 1;
      const reproduceCommand = `npm run tool -- faults ${name} --only '${title.replaceAll("'", "'\\''")}'`;
      process.stdout.write(
        `${name}: ${title}\n  ${problem.replaceAll('\n', '\n  ')}\n  ${reproduceCommand}\n\n`,
      );
    }
  } finally {
    for (const world of worlds) world.remove();
  }
  return [testCount, failureCount];
}

/**
 * Starts a worker process that runs a share of the fault injection tests. Returns the numbers of tests run and failed,
 * which the worker prints in its last line.
 */
async function runFaultTestsInWorker(share: number): Promise<[number, number]> {
  const words = [...process.execArgv, ...process.argv.slice(1), '--share', `${share}`, '--jobs', `${jobs}`];
  const child = spawn(process.execPath, words, { stdio: ['ignore', 'pipe', 'inherit'] });
  let counts: [number, number] = [0, 1];
  for await (const line of createInterface(child.stdout)) {
    const last = /^(\d+) plays, (\d+) with/.exec(line);
    if (last) counts = [Number(last[1]), Number(last[2])];
    else process.stdout.write(`${line}\n`);
  }
  return counts;
}
