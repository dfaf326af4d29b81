import { groupByKey } from '../../../grammar/source/grouped.ts';
import type { Order } from '../../plan/plan.ts';
import { describeOriginOfClusterElement } from '../contribution.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import type { CheckServiceMatch, ServiceDecisions } from '../model/settled-services.ts';
import { createOptionalOrderConstraint } from '../ordering.ts';

/**
 * Configures ocf:kp2pcm:notify, the agent that runs the user's notify scripts, to watch services such as haproxy.
 * In Keepalived, a track script tested haproxy, and a failure put the node into FAULT or lowered its priority.
 * After the migration, Pacemaker monitors haproxy as a clone, and the track script no longer runs.
 * So the agent must watch that clone to pass the same state and priority to the notify scripts.
 * @param notifyResourceId The ID of the ocf:kp2pcm:notify resource.
 * @returns Text for the agent's `rules` parameter, and order constraints that start the services before the agent.
 */
export function configureServiceMonitoring(
  group: MovingGroup,
  notifyResourceId: string,
  { serviceChecks }: ServiceDecisions,
): { ruleWords: string[]; orders: Order[] } {
  const replaced = serviceChecks.filter((check) => check.group === group && check.role === 'needed-by');
  const services = [...groupByKey(replaced, ({ service }) => service.name.value)];
  return {
    ruleWords: services.flatMap(([id, [check]]) => [
      id,
      'service',
      ...encodeTrackWeightForNotifyAgent(check),
    ]),
    orders: services.map(([id, [{ definitions }]]) => {
      const why = `${notifyResourceId} starts after ${id}, so that a node does not report FAULT while it is starting`;
      const origin = describeOriginOfClusterElement('notify', 'equivalent', why, definitions);
      return createOptionalOrderConstraint(`${id}-clone`, `${notifyResourceId}-clone`, origin);
    }),
  };
}

/**
 * Describes for ocf:kp2pcm:notify how a service changes the VRRP priority. For example, a Keepalived weight of 20 gives
 * `started 20`: add 20 while the service runs. A weight of -20 gives `stopped -20`: subtract 20 while it is stopped.
 */
function encodeTrackWeightForNotifyAgent({
  score,
  effects,
}: CheckServiceMatch): [state: string, score: string] {
  const raises = score !== 'INFINITY' && effects.every(({ weight }) => weight > 0);
  return raises ? ['started', `${score}`] : ['stopped', `-${score}`];
}
