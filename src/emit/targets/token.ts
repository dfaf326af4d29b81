import { estimateFailoverWithFencingDelayMs } from '../../plan/downtime-by-event.ts';
import { formatSeconds, listTotemOptions } from '../../plan/failover-time.ts';
import type { Plan } from '../../plan/plan.ts';
import type { ClusterShell } from './head.ts';

/**
 * Returns instructions for setting Corosync's timers. They are not part of the CIB, so loading a CIB does not set them.
 */
export function explainHowToSetCorosyncTimers(plan: Plan, shell: ClusterShell = 'pcs'): string {
  const failoverMs = estimateFailoverWithFencingDelayMs(plan);
  const timers = Object.entries(listTotemOptions(plan.cluster))
    .map((option) => option.join('='))
    .join(' ');
  return (
    `COROSYNC: the failover time of ${formatSeconds(failoverMs)} in MIGRATION.md needs ${timers}, ` +
    'which this file does not set. Write them into the totem section of corosync.conf on every node, ' +
    (shell === 'pcs' ? `or run: pcs cluster config update totem ${timers}` : 'and run: crm corosync reload')
  );
}
