import { groupByKey } from '../../../grammar/source/grouped.ts';
import type { Order } from '../../plan/plan.ts';
import { describeOriginOfPlanElement } from '../contribution.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import type { AskedService, SettledServices } from '../model/settled-services.ts';
import { createOptionalStartOrder } from '../ordering.ts';

/**
 * Tells ocf:kp2pcm:notify about the cloned services that replace a resource group's checks, so that it can still derive
 * FAULT and the priority. Returns additions to the agent's parameter `rules`, and constraints that start the agent
 * after those services.
 * @param notifier This is the resource ID of the cloned notify agent.
 */
export function linkNotifyAgentToClonedServices(
  group: MovingGroup,
  notifier: string,
  { asked }: SettledServices,
): { ruleWords: string[]; orders: Order[] } {
  const replaced = asked.filter((check) => check.group === group && check.becomes === 'needed-by');
  const services = [...groupByKey(replaced, ({ service }) => service.name.value)];
  return {
    ruleWords: services.flatMap(([id, [check]]) => [id, 'service', ...convertWeightToNotifyAgentRule(check)]),
    orders: services.map(([id, [{ definitions }]]) => {
      const why = `${notifier} starts after ${id}, so that a node does not report FAULT while it is starting`;
      const origin = describeOriginOfPlanElement('notify', 'equivalent', why, definitions);
      return createOptionalStartOrder(`${id}-clone`, `${notifier}-clone`, origin);
    }),
  };
}

/**
 * Converts a check's weight to the service state in which it applies, and a score. A positive weight raises the
 * priority while the service runs. A negative weight lowers the priority while the service is down.
 */
function convertWeightToNotifyAgentRule({ score, effects }: AskedService): [state: string, score: string] {
  const raises = score !== 'INFINITY' && effects.every(({ weight }) => weight > 0);
  return raises ? ['started', `${score}`] : ['stopped', `-${score}`];
}
