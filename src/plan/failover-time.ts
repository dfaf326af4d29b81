/**
 * Returns the knet timers of a Corosync link. libknet checks them every 200 ms.
 * - A single link times out later than the token. Otherwise a node that freezes briefly would lose the link and have to
 * rejoin the cluster.
 * - One of several links times out sooner than the token, so that traffic switches to another link in time.
 */
export function computeKnetLinkTimers(tokenMs: number, linkCount: number): Readonly<Record<string, string>> {
  const timeoutMs = linkCount > 1 ? Math.max(400, Math.round(tokenMs / 2)) : tokenMs * 3;
  return { ping_interval: '200', ping_timeout: `${timeoutMs}`, pong_count: '1' };
}

/**
 * The time to detect a dead node, as a multiple of Corosync's token timeout. It is the sum of the token and consensus
 * timeouts.
 * `restMs` adds the 0.1 to 0.3 s for starting the VIP. A node that freezes for less than `pauseFactor` × token keeps
 * its VIP.
 * All three values were measured with token_coefficient=0 and with transition-delay set.
 */
export const tokenFactor = 2.2;
export const restMs = 250;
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
