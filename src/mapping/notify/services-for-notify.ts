import { groupByKey } from '../../../grammar/source/grouped.ts';
import type { Order } from '../../plan/plan.ts';
import { describeOriginOfPlanElement } from '../contribution.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import type { CheckServiceMatch, ServiceDecisions } from '../model/settled-services.ts';
import { createOptionalOrderConstraint } from '../ordering.ts';

/**
 * Makes the agent that runs notify scripts (ocf:kp2pcm:notify) watch the cloned services that the VIPs depend on.
 * For example, if a clone of haproxy replaces a vrrp_script, notify_fault must still run when haproxy fails.
 * @param notifier The resource ID of the notify agent.
 * @returns Words for the agent's `rules` parameter, and order constraints that start the agent after the services.
 */
export function makeNotifyAgentWatchServices(
  group: MovingGroup,
  notifier: string,
  { asked }: ServiceDecisions,
): { ruleWords: string[]; orders: Order[] } {
  const replaced = asked.filter((check) => check.group === group && check.becomes === 'needed-by');
  const services = [...groupByKey(replaced, ({ service }) => service.name.value)];
  return {
    ruleWords: services.flatMap(([id, [check]]) => [id, 'service', ...convertWeightToStateAndScore(check)]),
    orders: services.map(([id, [{ definitions }]]) => {
      const why = `${notifier} starts after ${id}, so that a node does not report FAULT while it is starting`;
      const origin = describeOriginOfPlanElement('notify', 'equivalent', why, definitions);
      return createOptionalOrderConstraint(`${id}-clone`, `${notifier}-clone`, origin);
    }),
  };
}

/**
 * Converts a Keepalived tracking weight to the two words with which ocf:kp2pcm:notify computes the priority. For
 * example, weight 20 gives `started 20`: add 20 while the service runs. Weight -20 gives `stopped -20`.
 */
function convertWeightToStateAndScore({ score, effects }: CheckServiceMatch): [state: string, score: string] {
  const raises = score !== 'INFINITY' && effects.every(({ weight }) => weight > 0);
  return raises ? ['started', `${score}`] : ['stopped', `-${score}`];
}
