import {
  copyOutputToNode,
  generateOutputFiles,
  nodeOutputDirectory,
  runScriptOrThrow,
  workFolder,
} from '../harness/bundle.ts';
import { type Instance, listSetupVips, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { EventLog, type RowReporter } from './event-row.ts';
import { type Observation, printLine, probeVipsDuring } from './watch.ts';

/** The output lines of migrate.sh, each with the time at which it was printed, in ms since 1970. */
type TimedOutput = readonly (readonly [atMs: number, line: string])[];

const formatSeconds = (ms: number) => (ms / 1000).toFixed(2);

const buildInstance = (number: number, address: string, lb1: number, lb2: number): Instance => ({
  name: `VI_${number}`,
  routerId: 50 + number,
  addresses: [address],
  priorities: { lb1, lb2 },
});
const pairs: Readonly<Record<string, Setup>> = {
  'active/passive': { instances: [buildInstance(1, '192.0.2.50/24', 150, 100)] },
  'active/active': {
    instances: [buildInstance(1, '192.0.2.50/24', 150, 100), buildInstance(2, '192.0.2.60/24', 100, 150)],
  },
};

/**
 * Measures how long failover is not possible during a migration. That period starts when Keepalived stops on the first
 * node, and ends when Pacemaker leaves maintenance mode. Also prints the output of migrate.sh from that period.
 */
export async function measureTimeWithoutFailover(
  cluster: LiveCluster,
  report: RowReporter,
  { rounds }: { readonly rounds: number },
): Promise<void> {
  for (const [name, setup] of Object.entries(pairs)) {
    await startKeepalived(cluster, setup);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes));
    const runs: Observation[] = [];
    const durationsMs: number[] = [];
    for (let round = 1; round <= rounds; round += 1) {
      runs.push(
        await probeVipsDuring(cluster, 'migrate.sh', listSetupVips(setup), async () => {
          durationsMs.push(
            await reportTimeWithoutFailover(cluster, await migrateWithTimestampedOutput(cluster)),
          );
        }),
      );
      const rollbackOption = round < rounds ? '--keep-cluster' : '--destroy-cluster';
      await runScriptOrThrow(cluster, 'lb1', 'rollback.sh', rollbackOption);
    }
    await cluster.runOnAll('systemctl disable --now keepalived.service 2>/dev/null; rm -rf /var/lib/kp2pcm');
    const range = [...new Set([Math.min(...durationsMs), Math.max(...durationsMs)].map(formatSeconds))].join(
      ' to ',
    );
    const log = new EventLog(cluster, `a pair, ${name}`, report);
    await log.addPingResults(`migrate.sh; no failover for ${range} s`, ...runs);
  }
}

async function migrateWithTimestampedOutput(cluster: LiveCluster): Promise<TimedOutput> {
  const command = `KP_WORK_DIR=${workFolder} bash migrate.sh --yes --password-file password 2>&1`;
  const stamp = `while IFS= read -r line; do printf '%s %s\\n' "$EPOCHREALTIME" "$line"; done`;
  const lines = (await cluster.run('lb1', `cd ${nodeOutputDirectory}; ${command} | ${stamp}`))
    .trimEnd()
    .split('\n');
  return lines.map((line) => [Number(line.split(' ', 1)[0]) * 1000, line.replace(/^\S+ /, '')]);
}

async function reportTimeWithoutFailover(cluster: LiveCluster, output: TimedOutput): Promise<number> {
  const since = output[0]?.[0] ?? 0;
  const journal = await Promise.all(
    cluster.nodes.map((node) =>
      cluster.run(node, 'journalctl --unit keepalived.service --output short-unix --lines 200'),
    ),
  );
  const keepalivedStopTimes = [
    ...journal.join('\n').matchAll(/^([\d.]+) .*(?:Stopping|Main process exited)/gm),
  ]
    .map(([, at]) => Number(at) * 1000)
    .filter((at) => at > since);
  const maintenanceEndTime = await cluster.run(
    'lb1',
    `line=$(grep 'maintenance-mode.*value=false' /var/log/pacemaker/pacemaker.log | tail -1); date -d "\${line:0:19}" +%s%3N`,
  );
  const [from, to] = [Math.min(...keepalivedStopTimes), Number(maintenanceEndTime)];
  printLine(`No failover for ${formatSeconds(to - from)} s:`);
  for (const [index, [at, line]] of output.entries()) {
    const next = output[index + 1]?.[0] ?? at;
    if (next > from && at < to)
      printLine(`  ${formatSeconds(at - from)} to ${formatSeconds(next - from)} s: ${line}`);
  }
  return to - from;
}
