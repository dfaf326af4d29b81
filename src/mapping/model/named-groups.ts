import { groupByKey } from '../../../grammar/source/grouped.ts';
import type { NeededBy } from '../../companion/services.ts';
import type { MovingGroup } from './moving-group.ts';

/** Finds the resource group that contains the instance or sync group with this name. */
export function findResourceGroupByVrrpName(
  groups: readonly MovingGroup[],
  name: string,
): MovingGroup | undefined {
  return (
    groups.find(({ source }) => source.name === name) ??
    groups.find(({ source }) => source.instances.some((instance) => instance.name === name))
  );
}

/**
 * Finds the resource groups that need a service of kp2pcm.yaml, such as haproxy. The service's `needed-by` list names
 * VRRP instances. Each resource group is returned with the list items that name its instances.
 */
export function findResourceGroupsNeedingService(
  neededBy: readonly NeededBy[],
  groups: readonly MovingGroup[],
) {
  return [
    ...groupByKey(neededBy, ({ instance }) => findResourceGroupByVrrpName(groups, instance.value)),
  ].flatMap(([group, needed]) => (group ? [{ group, needed }] : []));
}
