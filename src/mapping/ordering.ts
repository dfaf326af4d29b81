import type { Order } from '../plan/plan.ts';
import type { MovingGroup } from './model/moving-group.ts';

/**
 * Creates an optional order constraint. Pacemaker applies it only if both resources start or stop in the same
 * transition.
 */
export function createOptionalOrderConstraint(first: string, second: string, origin: Order['origin']): Order {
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
 * Creates the order constraints that keep the VIPs of a resource group on the old node until a cloned service, such as
 * haproxy, has started on the new one.
 * Otherwise Pacemaker would move the VIPs too early, and would have to move them back if the service failed to start.
 */
export function orderMoveAfterStartOfClone(
  { id: group, profile, vmacs, addresses }: MovingGroup,
  clone: string,
  origin: Order['origin'],
  cloneStartsAfterGroup = false,
): Order[] {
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
  // A resource group may depend on a cloned service, such as haproxy. Its VIPs should move only after haproxy has
  // started on the new node. An order constraint on the group does not delay Pacemaker's live migration (migrate_to and
  // migrate_from). So VIPs that move in that way need a constraint on the first resource of the group.
  const usesLiveMigration = profile === 'fast';
  // A cloned service may be configured to start after the VIPs. The VIPs then cannot also wait for that service to
  // start, because Pacemaker rejects a cycle of order constraints.
  const waitsForClone = usesLiveMigration && !cloneStartsAfterGroup;
  const migration =
    waitsForClone && first ? [createOptionalOrderConstraint(clone, first.id, { ...origin, why })] : [];
  return [...migration, order];
}
