// Usage: npm run tool -- cluster:prove [--rounds N] [--only PATTERN] [PART…]
// Measures the generated scripts on test clusters, as root on Linux. The results of a part go to its table in
// docs/reference/measured.md, or are printed if it has none. What `kp2pcm rehearse` can measure has no part here.
// - PART names a group of measurements. Without PART, all groups run, which takes hours.
// - --rounds is the number of repetitions of each measurement.
// - --only selects the profile of `missing-interface`.
import { parseArgs } from 'node:util';
import { agentProfiles } from '../../../src/plan/plan.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { describeMissingRequirement } from '../harness/require-cluster.ts';
import { isUserModeLinux } from '../harness/test-programs.ts';
import { measureFailedChecks } from './checks.ts';
import type { EventRow, MeasurementOptions, RowReporter } from './event-row.ts';
import { measureDefaultPacemakerFailover } from './failover.ts';
import { compareIdleCpuUsage } from './idle.ts';
import { measureLinks } from './links.ts';
import { publishedTables, publishResults } from './measured-page.ts';
import { measureMissingInterface } from './missing-interface.ts';
import { measureNetworkTypes } from './networks.ts';
import { compareAgentProfiles } from './profiles.ts';
import { measureQuorumDevice } from './quorum-device.ts';
import { measureWebServerDowntime } from './services.ts';
import { measureTopology, topologies } from './shapes.ts';
import { measureRollingUpgrade } from './upgrade.ts';
import { printLine } from './watch.ts';
import { measureWatchdogFencing } from './watchdog.ts';

/** One measurement: the number of nodes to boot, and the function to run on that new test cluster. */
type Trial = readonly [
  nodeCount: number,
  run: (cluster: LiveCluster, report: RowReporter, amount: MeasurementOptions) => Promise<unknown>,
];

const parts: Readonly<Record<string, readonly Trial[]>> = {
  profiles: [[2, compareAgentProfiles]],
  checks: [
    [2, measureFailedChecks],
    [3, measureFailedChecks],
  ],
  shapes: Object.entries(topologies).map(([name, { nodes }]) => [
    nodes.length,
    (cluster, report) => measureTopology(cluster, name, report),
  ]),
  failover: [[3, measureDefaultPacemakerFailover]],
  idle: [[2, compareIdleCpuUsage]],
  links: [[2, measureLinks]],
  'missing-interface': agentProfiles.map((profile) => [
    2,
    async (cluster, report, { only }) =>
      only.test(profile) && measureMissingInterface(cluster, profile, report),
  ]),
  services: [[2, measureWebServerDowntime]],
  'quorum-device': [[3, measureQuorumDevice]],
  watchdog: (['pair', 'three nodes'] as const).map((shape) => [
    3,
    (cluster, report, amount) => measureWatchdogFencing(cluster, shape, report, amount),
  ]),
  upgrade: [[3, measureRollingUpgrade]],
  ...(isUserModeLinux && { networks: [[2, measureNetworkTypes]] }),
};

/**
 * Runs one named group of measurements, such as `profiles`. Saves each result row at once, so that an interrupted run
 * loses no results.
 */
async function runMeasurementGroup(name: string, amount: MeasurementOptions): Promise<void> {
  const rows: EventRow[] = [];
  for (const [nodeCount, run] of parts[name] ?? []) {
    const nodes = Array.from({ length: nodeCount }, (_, index) => `lb${index + 1}`);
    const cluster = await LiveCluster.boot(`prove-${process.pid}`, nodes);
    const saveResultRow = (row: EventRow) => {
      if (!Object.hasOwn(publishedTables, name)) return printLine(JSON.stringify(row));
      rows.push(row);
      publishResults(name, rows);
    };
    try {
      const problems = await run(cluster, saveResultRow, amount);
      for (const text of Array.isArray(problems) ? problems : [])
        if (typeof text === 'string') printLine(`Otherwise than expected: ${text}`);
    } finally {
      await cluster.destroy();
    }
  }
}

async function main(argv: readonly string[]): Promise<number> {
  const reason = describeMissingRequirement();
  if (reason !== undefined) {
    printLine(`A test cluster cannot run here: ${reason}`);
    return 1;
  }
  const { values, positionals } = parseArgs({
    args: [...argv],
    allowPositionals: true,
    options: {
      rounds: { type: 'string', default: '5' },
      only: { type: 'string', default: '' },
    },
  });
  const amount = {
    rounds: Number(values.rounds),
    only: new RegExp(values.only),
  };
  const selectedParts = positionals.length > 0 ? positionals : Object.keys(parts);
  const isCountValid = Number.isInteger(amount.rounds) && amount.rounds > 0;
  if (!isCountValid || selectedParts.some((name) => !Object.hasOwn(parts, name))) {
    printLine(
      `usage: npm run tool -- cluster:prove [--rounds N] [--only PATTERN] [${Object.keys(parts).join('|')}]…`,
    );
    return 2;
  }
  for (const name of selectedParts) await runMeasurementGroup(name, amount);
  return 0;
}

process.exitCode = await main(process.argv.slice(2));
