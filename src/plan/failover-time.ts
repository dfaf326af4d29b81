/**
 * The timers of Corosync's links. Its own follow the token, and take a node that pauses for one whose links have failed, so
 * that it has to be let in again. An only link need not be given up before the node is; with several, a dead one has to
 * be noticed well before. libknet looks every 200 ms.
 */
export function linkTimers(tokenMs: number, linkCount: number): Readonly<Record<string, string>> {
  const timeoutMs = linkCount > 1 ? Math.max(400, Math.round(tokenMs / 2)) : tokenMs * 3;
  return { ping_interval: '200', ping_timeout: `${timeoutMs}`, pong_count: '1' };
}

/**
 * Measured with token_coefficient 0 and transition-delay: the address is up on another node 2.2 × token (token and consensus)
 * plus 0.1 to 0.3 s after a node failed. A node that pauses for less than 2 × token keeps it.
 */
export const tokenFactor = 2.2;
export const restMs = 250;
export const pauseFactor = 2;

/** Without transition-delay, Pacemaker's controller waits this long in about half of the failovers. */
export const schedulerPauseMs = 1000;

/** `3.6 s`; a failover time is not known more exactly. */
export function secondsInWords(milliseconds: number): string {
  return `${Math.round(milliseconds / 100) / 10} s`;
}
