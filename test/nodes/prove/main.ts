// Usage: npm run cluster:prove -- [--rounds N] [--every N] [--only PATTERN] [PART…]
// Measures the generated scripts on test clusters, and writes the results to docs/measured.md. It needs root on Linux.
// - PART names a group of measurements. Without PART, all groups run, which takes hours.
// - --rounds is the number of repetitions of each measurement. For `soak`, it is the duration in minutes.
// - --every N runs only every Nth configuration of `cutover`, and every Nth trial of `faults`.
// - --only selects events of `moves` and `reactions`, and scenarios of `profiles`. The other result rows are kept.
// - The variable KP2PCM_SEED selects different random events for `soak`, and a different order for `month`.
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { LiveCluster } from '../harness/live-cluster.ts';
import { isUserMode, whyNoCluster } from '../harness/requirements.ts';
import { proveBalancer } from './balancer.ts';
import { measureOtherWays, proveCutover } from './cutover.ts';
import type { Amount, EventRow, Report } from './event-row.ts';
import { proveFailover } from './failover.ts';
import { proveFaults } from './faults.ts';
import { proveIdle } from './idle.ts';
import { measuredPage } from './measured-page.ts';
import { proveMonth } from './month.ts';
import { proveMoves } from './moves.ts';
import { proveNetworks } from './networks.ts';
import { proveNfs } from './nfs.ts';
import { proveNoFailover } from './no-failover.ts';
import { provePartition } from './partition.ts';
import { plainParts } from './plain.ts';
import { pairs, proveProfiles } from './profiles.ts';
import { proveReactions } from './reactions.ts';
import { proveRequests } from './requests.ts';
import { keepResults } from './results.ts';
import { proveServices } from './services.ts';
import { proveShape, shapes } from './shapes.ts';
import { proveSoak } from './soak.ts';
import { proveTimers } from './timers.ts';
import { proveUpgrade } from './upgrade.ts';
import { say } from './watch.ts';

const page = new URL('../../../docs/measured.md', import.meta.url);

/** One measurement: the number of nodes to boot, and the function to run on that new test cluster. */
type Trial = readonly [
  nodeCount: number,
  run: (cluster: LiveCluster, report: Report, amount: Amount) => Promise<unknown>,
];

const parts: Readonly<Record<string, readonly Trial[]>> = {
  cutover: [[3, proveCutover]],
  profiles: Object.keys(pairs).map((name) => [
    2,
    async (cluster, report, amount) => amount.only.test(name) && proveProfiles(cluster, name, report, amount),
  ]),
  'no-failover': [[2, proveNoFailover]],
  'other-ways': [[3, measureOtherWays]],
  shapes: Object.entries(shapes).map(([name, { nodes }]) => [
    nodes.length,
    (cluster, report) => proveShape(cluster, name, report),
  ]),
  ...plainParts,
  failover: [[3, proveFailover]],
  idle: [[2, proveIdle]],
  moves: [[2, proveMoves]],
  reactions: [[2, proveReactions]],
  'timers-of-two': [[2, proveTimers]],
  'timers-of-three': [[3, proveTimers]],
  requests: [[2, proveRequests]],
  services: [[2, proveServices]],
  partition: [
    [2, provePartition],
    [3, provePartition],
  ],
  faults: [[3, proveFaults]],
  upgrade: [[3, proveUpgrade]],
  nfs: [[2, (cluster, report) => proveNfs(cluster, 700, report)]],
  month: [[2, proveMonth]],
  soak: [
    [
      3,
      (cluster, report, { rounds }) => {
        const end = Date.now() + rounds * 60_000;
        return proveSoak(cluster, () => Date.now() > end, report);
      },
    ],
  ],
  ...(isUserMode && { balancer: [[2, proveBalancer]], networks: [[2, proveNetworks]] }),
};

/**
 * Runs one named group of measurements, such as `cutover`. Saves each result row at once, so that an interrupted run
 * loses no results.
 */
async function runPart(name: string, amount: Amount): Promise<void> {
  const rows: EventRow[] = [];
  for (const [nodeCount, run] of parts[name] ?? []) {
    const nodes = Array.from({ length: nodeCount }, (_, index) => `lb${index + 1}`);
    const cluster = await LiveCluster.boot(`prove-${process.pid}`, nodes);
    const report = (row: EventRow) => {
      rows.push(row);
      writeFileSync(page, measuredPage(readFileSync(page, 'utf8'), keepResults(name, rows, amount.only)));
    };
    try {
      const surprises = await run(cluster, report, amount);
      for (const text of Array.isArray(surprises) ? surprises : [])
        if (typeof text === 'string') say(`Otherwise than expected: ${text}`);
    } finally {
      await cluster.down();
    }
  }
}

async function main(words: readonly string[]): Promise<number> {
  const why = whyNoCluster();
  if (why !== undefined) {
    say(`A test cluster cannot run here: ${why}`);
    return 1;
  }
  const { values, positionals } = parseArgs({
    args: [...words],
    allowPositionals: true,
    options: {
      rounds: { type: 'string', default: '5' },
      every: { type: 'string', default: '1' },
      only: { type: 'string', default: '' },
    },
  });
  const amount = {
    rounds: Number(values.rounds),
    every: Number(values.every),
    only: new RegExp(values.only),
  };
  const chosen = positionals.length > 0 ? positionals : Object.keys(parts);
  const counted = [amount.rounds, amount.every].every((number) => Number.isInteger(number) && number > 0);
  if (!counted || chosen.some((name) => !Object.hasOwn(parts, name))) {
    say(
      `usage: npm run cluster:prove -- [--rounds N] [--every N] [--only PATTERN] [${Object.keys(parts).join('|')}]…`,
    );
    return 2;
  }
  for (const name of chosen) await runPart(name, amount);
  return 0;
}

process.exitCode = await main(process.argv.slice(2));
