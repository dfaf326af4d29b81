import type { ProbeResult } from '../../../src/cli/nodes/probe.ts';
import type { LiveCluster } from './live-cluster.ts';

/**
 * Runs an action while a client pings the given IP addresses every 10 ms. Prints and returns the result for each
 * address.
 */
export async function pingDuring(
  cluster: LiveCluster,
  label: string,
  addresses: readonly string[],
  run: () => Promise<unknown>,
): Promise<readonly ProbeResult[]> {
  const probe = await cluster.startProbe(...addresses);
  // If the action throws, the ping process keeps running. It needs no cleanup here, because it stops with the cluster.
  await run();
  const results = await probe.stop();
  for (const result of results) process.stdout.write(`${label}: ${formatProbeResult(result)}\n`);
  return results;
}

/**
 * Reduces the ping result of one VIP to the values that tests compare: the lost pings, the time on two nodes, and the
 * nodes that replied.
 */
export function summarizePings(result: ProbeResult) {
  return {
    address: result.address,
    lost: result.lost,
    twoOwnersMs: result.twoOwnersMs,
    holders: Object.keys(result.answers),
  };
}

/** Returns the expected ping summary of a VIP that stays on one node and loses no ping. */
export const buildNoLossSummary = (address: string, holder: string) => ({
  address,
  lost: 0,
  twoOwnersMs: 0,
  holders: [holder],
});

/** Formats the ping result of one IP address as a line for the test log. */
export function formatProbeResult(result: ProbeResult): string {
  const { address, sent, lost, longestGapMs, gapAtMs, changes, twoOwnersMs } = result;
  const order = changes.map(([at, node]) => `${node}@${at}`).join(' > ') || 'nobody';
  const runs = result.lostRuns.map(([at, count]) => `${count}@${at}`).join(' ');
  return (
    `${address}: sent ${sent}, lost ${lost}${runs && ` (${runs})`}, ` +
    `longest gap ${longestGapMs} ms at ${gapAtMs}, two owners ${twoOwnersMs} ms, answered by ${order}`
  );
}
