import type { Origin } from '../../plan/plan.ts';
import type { ColocationsAndOrders } from '../../plan/replication.ts';

/** Returns the pcs arguments that create these constraints. The role name Promoted needs pcs 0.10.10 or later. */
export function buildColocationAndOrderArguments({
  colocations,
  orders,
}: ColocationsAndOrders): { readonly words: readonly string[]; readonly origin: Origin }[] {
  return [
    ...colocations.map(({ id, resource, with: other, withRole, score, origin }) => {
      const leader = withRole ? [withRole, other] : [other];
      const words = ['colocation', 'add', resource, 'with', ...leader, `score=${score}`, `id=${id}`];
      return { words: ['constraint', ...words], origin };
    }),
    ...orders.map(({ id, first, second, action, secondAction = action, strength, symmetrical, origin }) => {
      const options = [`kind=${strength}`, ...(symmetrical ? [] : ['symmetrical=false']), `id=${id}`];
      return {
        words: ['constraint', 'order', action, first, 'then', secondAction, second, ...options],
        origin,
      };
    }),
  ];
}
