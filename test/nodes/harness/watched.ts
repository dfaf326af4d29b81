import type { LiveCluster } from './live-cluster.ts';
import { describeProbed, type Probed } from './probe.ts';

/**
 * Runs an action while a client pings the given IP addresses every 10 ms. Prints and returns the result for each
 * address.
 */
export async function watched(
  cluster: LiveCluster,
  what: string,
  addresses: readonly string[],
  run: () => Promise<unknown>,
): Promise<readonly Probed[]> {
  const probe = await cluster.probe(...addresses);
  // If the action throws, the ping process keeps running. It needs no cleanup here, because it stops with the cluster.
  await run();
  const seen = await probe.stop();
  for (const probed of seen) process.stdout.write(`${what}: ${describeProbed(probed)}\n`);
  return seen;
}

/**
 * Reduces the ping result of one VIP to the values that tests compare: the lost pings, the time on two nodes, and the
 * nodes that replied.
 */
export function summaryOf(probed: Probed) {
  return {
    address: probed.address,
    lost: probed.lost,
    twoOwnersMs: probed.twoOwnersMs,
    holders: Object.keys(probed.answers),
  };
}

/** Returns the expected ping summary of a VIP that stays on one node and loses no ping. */
export const untouched = (address: string, holder: string) => ({
  address,
  lost: 0,
  twoOwnersMs: 0,
  holders: [holder],
});
