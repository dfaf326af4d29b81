import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { type FoundStorage, findStorageManagedByScripts } from '../../mapping/model/found-storage.ts';
import type { MovingGroup } from '../../mapping/model/moving-group.ts';
import { adviseSyncGroup, findGroupsThatShareUnit } from '../../mapping/model/sync-group-advice.ts';
import type { ServiceUse } from './service-uses.ts';

export interface GroupStorage {
  readonly instance: string;
  readonly found: FoundStorage;
}

/**
 * Returns the services and the storage as they are once the groups that share a service are one sync group. The name of
 * its first instance stands for that group. `remarks` asks the user to create it.
 */
export function joinGroupsThatShareServices(
  usesByUnit: ReadonlyMap<string, readonly ServiceUse[]>,
  groups: readonly MovingGroup[],
  cluster: FailoverCluster,
) {
  const shared = [...new Set([...usesByUnit.keys(), 'nfs-server'])]
    .map((unit) => ({ unit, sharing: findGroupsThatShareUnit(unit, groups, cluster) }))
    .filter(({ sharing }) => sharing.length > 0);
  const sets = new Map<MovingGroup, MovingGroup[]>();
  for (const { sharing } of shared) {
    const joined = [...new Set(sharing.flatMap((group) => sets.get(group) ?? group))];
    for (const group of joined) sets.set(group, joined);
  }
  const getFirst = (group: MovingGroup): MovingGroup => sets.get(group)?.[0] ?? group;
  const joinUses = (uses: readonly ServiceUse[]) =>
    uses.map((use) => ({ ...use, group: getFirst(use.group) }));
  return {
    usesByUnit: new Map([...usesByUnit].map(([unit, uses]) => [unit, joinUses(uses)])),
    storage: [...groupByKey(groups, getFirst)].map(
      ([first, members]): GroupStorage => ({
        instance: first.source.name,
        found: members.map((group) => findStorageManagedByScripts(group, cluster)).reduce(joinStorage),
      }),
    ),
    remarks: [...groupByKey(shared, ({ sharing: [group] }) => group && sets.get(group))].map(
      ([joined = [], [{ unit }]]) =>
        `Before you enable these lines, ${adviseSyncGroup(unit, joined)}. "follows" then applies to the whole group.`,
    ),
  };
}

function joinStorage(one: FoundStorage, other: FoundStorage): FoundStorage {
  const disks = groupByKey([...one.disks, ...other.disks], ({ directory, device }) => directory ?? device);
  return {
    ...(one.nfsLine ? one : other),
    disks: [...disks.values()].map(([disk]) => disk),
    exports: [...one.exports, ...other.exports],
  };
}
