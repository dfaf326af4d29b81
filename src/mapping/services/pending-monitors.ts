// A monitor that finds a systemd unit "activating" gives no result. Pacemaker before 3.0.1 then waits for the monitor's
// timeout plus cluster-delay, and moves no VIP in that time (te_start_action_timer in controld_te_actions.c).
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { PlanBody } from '../../plan/plan.ts';
import { describeOriginOfClusterElement } from '../contribution.ts';

/**
 * Shortens cluster-delay from its default of 60 s if the cluster runs systemd units. A cluster with fencing keeps the
 * default, because Pacemaker fences a node that reports the result of a stop too late.
 */
export function shortenWaitForPendingMonitors(plan: PlanBody): PlanBody {
  const hasUnits = getResourceLookupTables(plan).services.some(({ agent }) => agent.startsWith('systemd:'));
  if (!hasUnits || plan.cluster.fencing !== 'none') return plan;
  const why =
    'while systemd restarts a unit, a failover can wait for the timeout of its monitor plus this delay';
  const origin = describeOriginOfClusterElement('failure-detection', 'equivalent', why, []);
  return { ...plan, properties: [...plan.properties, { name: 'cluster-delay', value: '5s', origin }] };
}
