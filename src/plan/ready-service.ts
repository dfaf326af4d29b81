import type { Origin, PlanBody } from './plan.ts';

/** The rule that moves the VIPs before a cloned service stops. */
export const readyServiceRule = 'ready-service';

/** True for the orders of that rule. */
export const isPartOfServiceReadiness = ({ origin }: { readonly origin: Origin }): boolean =>
  origin.rule === readyServiceRule;

/** True if the plan orders a move before the stop of a cloned service, or after its start. */
export const hasOrdersAroundClonedService = ({ orders, colocations }: PlanBody): boolean =>
  orders.some(
    (order) =>
      isPartOfServiceReadiness(order) ||
      colocations.some((one) => order.id === `${one.resource}-leaves-after-${one.with}`),
  );
