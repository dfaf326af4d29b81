import type { Colocation, Order } from '../plan/plan.ts';
import type { Contribution } from './contribution.ts';
import type { MovingGroup } from './model/moving-group.ts';

/** Optional: it applies if both start, or stop, in one transition. */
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
 * A group that runs where a clone does. On a node that returns, Keepalived waits until its check succeeds; Pacemaker would
 * move the addresses there while the service starts, and back if the start fails. On a node that leaves, the service goes
 * last. Both apply only if they happen in one transition.
 */
export function colocateWithClone(
  colocation: Colocation,
  { form, vmacs, addresses }: MovingGroup,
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
  // Of a group Pacemaker orders only what starts and stops: its first member is the one that migrates first.
  const migration =
    form === 'migrating' && first ? [createOptionalStartOrder(clone, first.id, { ...origin, why })] : [];
  return { colocations: [colocation], orders: [...migration, order] };
}
