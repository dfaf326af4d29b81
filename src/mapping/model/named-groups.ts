import { groupedBy } from '../../../grammar/source/grouped.ts';
import type { NeededBy } from '../../companion/services.ts';
import type { MovingGroup } from './moving-group.ts';

/** Finds the resource group that contains the instance or sync group with this name. */
export function findGroupByName(groups: readonly MovingGroup[], name: string): MovingGroup | undefined {
  return (
    groups.find(({ source }) => source.name === name) ??
    groups.find(({ source }) => source.instances.some((instance) => instance.name === name))
  );
}

/** Sorts the needed-by entries of a service by the resource group that contains each entry's instance. */
export function groupDependentsByResourceGroup(
  neededBy: readonly NeededBy[],
  groups: readonly MovingGroup[],
) {
  return [...groupedBy(neededBy, ({ instance }) => findGroupByName(groups, instance.value))].flatMap(
    ([group, needed]) => (group ? [{ group, needed }] : []),
  );
}
