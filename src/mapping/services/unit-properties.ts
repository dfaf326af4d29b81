// Cluster properties that keep slow systemd units from holding up the VIPs.
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { PlanBody } from '../../plan/plan.ts';
import { describeOriginOfClusterElement } from '../contribution.ts';

const settings = [
  // A monitor that finds a unit "activating" gives no result. Pacemaker before 3.0.1 then waits for the monitor's timeout
  // plus cluster-delay (60 s), and moves no VIP in that time (te_start_action_timer in controld_te_actions.c).
  {
    name: 'cluster-delay',
    value: '5s',
    why: 'while systemd restarts a unit, a failover can wait for the timeout of its monitor plus this delay',
  },
  // With the default of 80 %, a load of 1.6 per core on one node limits a whole pair to one action at a time
  // (throttle_get_total_job_limit in controld_throttle.c). The start or stop of a unit takes 2 s, but hardly any work.
  {
    name: 'load-threshold',
    value: '400%',
    why: 'on a busy node, the VIPs would otherwise wait for the start and stop of each unit',
  },
];

/** A cluster with fencing keeps the defaults, because Pacemaker fences a node that reports a stop too late. */
export function addPropertiesForUnits(plan: PlanBody): PlanBody {
  const hasUnits = getResourceLookupTables(plan).services.some(({ agent }) => agent.startsWith('systemd:'));
  if (!hasUnits || plan.cluster.fencing !== 'none') return plan;
  const properties = settings.map(({ name, value, why }) => ({
    name,
    value,
    origin: describeOriginOfClusterElement('failure-detection', 'equivalent', why, []),
  }));
  return { ...plan, properties: [...plan.properties, ...properties] };
}
