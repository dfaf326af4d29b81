/**
 * Returns the knet timer settings for a Corosync link. libknet evaluates these timers every 200 ms.
 * - If the cluster has only one link, the link timeout is longer than the token timeout. Otherwise a node that freezes
 * briefly would lose the link and have to rejoin the cluster.
 * - If there are several links, the link timeout is shorter than the token timeout. Traffic then switches to another
 * link before a node is declared dead.
 */
export function computeKnetLinkTimers(tokenMs: number, linkCount: number): Readonly<Record<string, string>> {
  const timeoutMs = linkCount > 1 ? Math.max(400, Math.round(tokenMs / 2)) : tokenMs * 3;
  return { ping_interval: '200', ping_timeout: `${timeoutMs}`, pong_count: '1' };
}

/**
 * The time that Corosync needs to detect a dead node, as a multiple of its token timeout. Corosync waits for one token
 * timeout, and then for the consensus timeout, which is 1.2 token timeouts.
 */
export const tokenFactor = 2.2;

/**
 * The time from when Corosync detects a dead node until the VIP is up on another node. It was measured as 0.1 to 0.3 s.
 * Like `tokenFactor` and `pauseFactor`, it assumes that Corosync has token_coefficient=0 and that Pacemaker has a
 * transition-delay.
 */
export const restMs = 250;

/** The longest time that a node can freeze without losing its VIP, as a multiple of Corosync's token timeout. */
export const pauseFactor = 2;

/**
 * Pacemaker's controller pauses this long in about half of all failovers, unless the cluster property transition-delay
 * is set.
 */
export const schedulerPauseMs = 1000;

/**
 * Formats milliseconds as seconds with one decimal, such as `3.6 s`. Failover times are not known more precisely than
 * that.
 */
export function formatSeconds(milliseconds: number): string {
  return `${Math.round(milliseconds / 100) / 10} s`;
}
