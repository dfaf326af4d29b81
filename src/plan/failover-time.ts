/**
 * Returns the knet timers of a Corosync link. With the defaults, a node that freezes briefly loses its links and has to
 * rejoin the cluster.
 * With one link, the link timeout is therefore longer than the token timeout.
 * With several links it is shorter, so that traffic switches to another link before the token expires.
 * libknet checks these timers every 200 ms.
 */
export function computeKnetLinkTimers(tokenMs: number, linkCount: number): Readonly<Record<string, string>> {
  const timeoutMs = linkCount > 1 ? Math.max(400, Math.round(tokenMs / 2)) : tokenMs * 3;
  return { ping_interval: '200', ping_timeout: `${timeoutMs}`, pong_count: '1' };
}

/**
 * The failover time as a multiple of Corosync's token timeout: the token and consensus timeouts add up to 2.2 × token.
 * Starting the VIP takes another 0.1 to 0.3 s. A node that freezes for less than 2 × token keeps its VIP.
 * These times were measured with token_coefficient=0 and the cluster property transition-delay.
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
