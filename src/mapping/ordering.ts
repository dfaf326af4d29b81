import type { Colocation, Order } from '../plan/plan.ts';
import type { Contribution } from './contribution.ts';
import type { MovingGroup } from './model/moving-group.ts';

/**
 * Creates an optional order constraint. Pacemaker applies it only if both resources start or stop in the same
 * transition.
 */
export function createOptionalStartOrder(first: string, second: string, origin: Order['origin']): Order {
  return {
    id: `${first}-then-${second}`,
    first,
    second,
    action: 'start',
    strength: 'Optional',
    symmetrical: true,
    origin,
  };
}

/**
 * Colocates a resource group with a cloned service, and adds optional order constraints.
 * The order constraints keep the VIPs on the old node until the service has started on the new node. Without them,
 * Pacemaker would move the VIPs while the service is starting, and move them back if the start fails. Keepalived also
 * waited for its check to succeed.
 */
export function colocateWithClone(
  colocation: Colocation,
  { form, vmacs, addresses }: MovingGroup,
  cloneStartsAfterGroup = false,
): Required<Pick<Contribution, 'colocations' | 'orders'>> {
  const { resource: group, with: clone, origin } = colocation;
  const why = `the group leaves a node only after ${clone} has started on the next node`;
  const first = [...vmacs, ...addresses][0];
  const order: Order = {
    id: `${group}-leaves-after-${clone}`,
    first: clone,
    second: group,
    action: 'start',
    secondAction: 'stop',
    strength: 'Optional',
    symmetrical: false,
    origin: { ...origin, why },
  };
  // An order constraint on a resource group does not delay a live migration, so the group's first member gets its own
  // constraint to wait for the cloned service. If that service must start after the group, the constraint is left out,
  // because Pacemaker rejects a cycle.
  const waitsForClone = form === 'migrating' && !cloneStartsAfterGroup;
  const migration =
    waitsForClone && first ? [createOptionalStartOrder(clone, first.id, { ...origin, why })] : [];
  return { colocations: [colocation], orders: [...migration, order] };
}
