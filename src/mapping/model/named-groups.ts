import { groupedBy } from '../../../grammar/source/grouped.ts';
import type { NeededBy } from '../../companion/services.ts';
import type { MovingGroup } from './moving-group.ts';

/** The group that an instance, or a sync group, has become. */
export function findGroupByName(groups: readonly MovingGroup[], name: string): MovingGroup | undefined {
  return (
    groups.find(({ source }) => source.name === name) ??
    groups.find(({ source }) => source.instances.some((instance) => instance.name === name))
  );
}

/** What needs a service, by the groups that its instances have become. */
export function groupDependentsByResourceGroup(
  neededBy: readonly NeededBy[],
  groups: readonly MovingGroup[],
) {
  return [...groupedBy(neededBy, ({ instance }) => findGroupByName(groups, instance.value))].flatMap(
    ([group, needed]) => (group ? [{ group, needed }] : []),
  );
}
