import { groupByKey } from '../../collections/group-by-key.ts';
import type { Order } from '../../plan/plan.ts';
import { describeOriginOfClusterElement } from '../contribution.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { createOptionalOrderConstraint } from '../ordering.ts';
import type { ServiceDecisions } from '../script-services/choice/choose-services.ts';
import type { CheckServiceMatch } from '../script-services/choice/match-checks.ts';

/**
 * Tells the agent ocf:kp2pcm:notify which cloned services, such as haproxy, to watch. When such a service fails, the
 * user's notify scripts then get the state FAULT or a lower priority, as they did from Keepalived.
 * @param notifyResourceId The ID of the ocf:kp2pcm:notify resource.
 * @returns The agent's settings, and order constraints that start the services before the agent.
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
