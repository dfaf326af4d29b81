/**
 * Returns the knet timers for each Corosync link. With Corosync's defaults, a node that freezes briefly loses its links
 * and has to rejoin the cluster. A single link therefore gets a timeout longer than the token timeout. With several
 * links, the timeout is shorter, so that traffic switches to another link before the token expires. libknet checks its
 * timers every 200 ms.
 */
export function computeLinkTimers(tokenMs: number, linkCount: number): Readonly<Record<string, string>> {
  const timeoutMs = linkCount > 1 ? Math.max(400, Math.round(tokenMs / 2)) : tokenMs * 3;
  return { ping_interval: '200', ping_timeout: `${timeoutMs}`, pong_count: '1' };
}

/**
 * After a node fails, its VIP is up on another node after 2.2 × token (the token and consensus timeouts) plus 0.1 to
 * 0.3 s. A node that freezes for less than 2 × token keeps its VIP. Both were measured with token_coefficient=0 and
 * transition-delay.
 */
export const tokenFactor = 2.2;
export const restMs = 250;
export const pauseFactor = 2;

/** Without the property transition-delay, Pacemaker's controller waits this long in about half of all failovers. */
export const schedulerPauseMs = 1000;

/**
 * Formats milliseconds as seconds with one decimal, such as `3.6 s`. Failover times are not known more precisely than
 * that.
 */
export function formatSeconds(milliseconds: number): string {
  return `${Math.round(milliseconds / 100) / 10} s`;
}
