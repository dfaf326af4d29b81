/** What the clients of one service saw during an event. */
export interface Observation {
  readonly failedMs: number;
  readonly answersInTheEnd: boolean;
}

/** The cluster may need one check interval and one second more than Keepalived. */
export const allowanceMs = 2000 + 1000;

/**
 * Compares the cluster with Keepalived. `held up` is the delay that the report announces for managed services.
 * @param busyMs The time in which requests failed while Pacemaker waited for the start or stop of a service.
 */
export function judgeService(
  keepalived: Observation,
  pacemaker: Observation,
  busyMs: number,
): 'ok' | 'held up' | 'slow' | 'down' {
  if (!keepalived.answersInTheEnd) return 'ok';
  if (!pacemaker.answersInTheEnd) return 'down';
  const excessMs = pacemaker.failedMs - keepalived.failedMs - allowanceMs;
  if (excessMs <= 0) return 'ok';
  return excessMs <= busyMs ? 'held up' : 'slow';
}
