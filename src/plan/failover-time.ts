/**
 * Returns the knet timer settings for a Corosync link. libknet evaluates these timers every 200 ms.
 * - If the cluster has only one link, the link timeout is longer than the token timeout. Otherwise a node that freezes
 * briefly would lose the link and have to rejoin the cluster.
 * - If there are several links, the link timeout is half the token timeout, but at least 400 ms. Traffic then switches
 * to another link before a node is declared dead.
 */
export function computeKnetLinkTimers(tokenMs: number, linkCount: number): Readonly<Record<string, string>> {
  const timeoutMs = linkCount > 1 ? Math.max(400, Math.round(tokenMs / 2)) : tokenMs * 3;
  return { ping_interval: '200', ping_timeout: `${timeoutMs}`, pong_count: '1' };
}

/**
 * The time that Corosync needs to detect a dead node, as a multiple of its token timeout. Corosync waits for one token
 * timeout, and then for the consensus timeout, which is 1.2 token timeouts.
 * The numbers in this file assume the setting token_coefficient=0, which keeps Corosync from extending the token
 * timeout in larger clusters.
 */
export const tokenFactor = 2.2;

/**
 * The time that Pacemaker needs to bring up a VIP on another node after Corosync has detected a dead node. Measurements
 * gave 0.1 to 0.3 s, not counting `schedulerPauseMs`.
 */
export const vipTakeoverMs = 250;

/**
 * A node can be unresponsive for this many Corosync token timeouts without losing its VIP. An example is a virtual
 * machine that is paused briefly.
 */
export const toleratedTokenTimeouts = 2;

/**
 * An extra delay that occurs in about half of all failovers. Pacemaker sleeps this long if CIB updates are still
 * pending when it wants to run the scheduler. The cluster property transition-delay avoids the sleep, because it gives
 * the updates time to finish.
 */
export const schedulerPauseMs = 1000;

/**
 * Formats milliseconds as seconds with one decimal, such as `3.6 s`. Failover times are not known more precisely than
 * that.
 */
export function formatSeconds(milliseconds: number): string {
  return `${Math.round(milliseconds / 100) / 10} s`;
}
