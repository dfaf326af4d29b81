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
 * Groups the `needed-by` list of a service in kp2pcm.yaml by resource group. Each item of that list names an instance,
 * which belongs to one resource group.
 */
export function mapNeededByToResourceGroups(neededBy: readonly NeededBy[], groups: readonly MovingGroup[]) {
  return [
    ...groupByKey(neededBy, ({ instance }) => findResourceGroupByVrrpName(groups, instance.value)),
  ].flatMap(([group, needed]) => (group ? [{ group, needed }] : []));
}
