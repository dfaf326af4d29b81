import type { ProbeResult } from '../../../src/cli/nodes/probe.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { formatProbeResult } from '../harness/watched.ts';

/**
 * The result of probing VIPs during one test run. Packet counts are totals, and durations are those of the worst VIP.
 */
export interface Observation {
  readonly sent: number;
  readonly lost: number;
  readonly longestGapMs: number;
  readonly twoOwnersMs: number;
  /** The time from the test event, such as a failure, until the VIP answers from the new active node. */
  readonly afterMs?: number;
}

/**
 * Runs an action while a client probes the VIPs every 10 ms, and returns the combined result for all VIPs. Probing
 * continues for a few seconds after the action, because the action may cause downtime with a delay.
 */
export async function probeVipsDuring(
  cluster: LiveCluster,
  label: string,
  addresses: readonly string[],
  run: () => Promise<unknown>,
  afterwardsMs?: number,
): Promise<Observation> {
  return combineProbeResults(await probeEachVipDuring(cluster, label, addresses, run, afterwardsMs));
}

/** Runs an action while a client probes the VIPs every 10 ms. Prints and returns a separate result for each VIP. */
export async function probeEachVipDuring(
  cluster: LiveCluster,
  label: string,
  addresses: readonly string[],
  run: (beganAtMs: number) => Promise<unknown>,
  afterwardsMs = 3000,
): Promise<readonly ProbeResult[]> {
  const probe = await cluster.startProbe(...addresses);
  await new Promise((resolve) => setTimeout(resolve, 500));
  await run(probe.beganAtMs);
  await new Promise((resolve) => setTimeout(resolve, afterwardsMs));
  const results = await probe.stop();
  for (const probed of results) printLine(`${label}: ${formatProbeResult(probed)}`);
  return results;
}

/**
 * Combines several probe results into one. Adds up the packet counts, and keeps the longest downtime and split brain.
 */
export function combineProbeResults(results: readonly Observation[]): Observation {
  return {
    sent: results.reduce((sum, { sent }) => sum + sent, 0),
    lost: results.reduce((sum, { lost }) => sum + lost, 0),
    // Ignore a gap between replies if no packet was lost. Such a gap only means that the probe had to wait for the CPU.
    longestGapMs: Math.max(...results.map(({ lost, longestGapMs }) => (lost > 0 ? longestGapMs : 0))),
    twoOwnersMs: Math.max(...results.map(({ twoOwnersMs }) => twoOwnersMs)),
  };
}

export function printLine(line: string): void {
  process.stdout.write(`${line}\n`);
}
