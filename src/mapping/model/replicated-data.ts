import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { FoundDatabase, NotifyScript } from '../../keepalived/node-configuration.ts';
import { findProductOfUnit } from '../../keepalived/services/server-units.ts';
import type { PlanDatabase, PlanStorage } from '../../plan/plan.ts';
import { findReplicationProduct } from '../../plan/replication.ts';
import { listSourcePositions } from '../contribution.ts';
import type { MovingGroup } from './moving-group.ts';
import { listInstancesAndSyncGroup, listSupportedScripts } from './notify-owners.ts';

/** True if the VIPs follow a primary, or if a script promotes DRBD or a database. */
export function hasReplicatedData({
  cluster,
  groups,
}: {
  readonly cluster: FailoverCluster;
  readonly groups: readonly MovingGroup[];
}): boolean {
  return (
    groups.some(({ following }) => following) ||
    cluster.configurations.some(({ dataScripts = [] }) => dataScripts.some(({ target }) => target !== 'disk'))
  );
}

/** Returns each database that the nodes name, once. A node that names its manager or Galera is preferred. */
export function listDatabases({ configurations }: FailoverCluster): FoundDatabase[] {
  const all = configurations.flatMap(({ databases = [] }) => databases);
  return [...groupByKey(all, ({ product }) => product).values()].map(
    (same) => same.find(({ manager, isGalera }) => manager ?? isGalera) ?? same[0],
  );
}

export function describeDatabaseForPlan({ product, manager, isGalera, from }: FoundDatabase): PlanDatabase {
  return {
    product,
    ...(manager && { manager }),
    ...(isGalera && { isGalera }),
    from: listSourcePositions([from]),
  };
}

/** True if an agent such as `systemd:redis` would run a server that a followed clone may run already. */
export function isUnitOfFollowedServer(agent: string, groups: readonly MovingGroup[]): boolean {
  const product = findProductOfUnit(agent.replace(/^systemd:/, ''));
  return (
    product !== undefined &&
    groups.some(
      ({ following }) =>
        following && (findReplicationProduct(following.replicated?.agent.value) ?? product) === product,
    )
  );
}

/** Returns each kind of storage once for each script that names it. */
export function listOtherStorage({ configurations }: FailoverCluster): PlanStorage[] {
  const all = configurations.flatMap(({ otherStorage = [] }) => otherStorage);
  return [...groupByKey(all, ({ kind, what }) => `${kind} ${what}`).values()].map((same) => ({
    kind: same[0].kind,
    script: same[0].what,
    from: listSourcePositions(same.map(({ from }) => from)),
  }));
}

export function listNotifyScriptsOfGroup(group: MovingGroup): NotifyScript[] {
  return listInstancesAndSyncGroup(group).flatMap(({ members }) => listSupportedScripts(members));
}

export function getKeywordOfScript({ from }: NotifyScript): string {
  return from.directive.words[0].value;
}

/** Returns the notify scripts of a group that kp2pcm.yaml lists under `replaced-scripts`. */
export function listScriptsReplacedByUser(group: MovingGroup): NotifyScript[] {
  const keywords: readonly string[] = group.following?.['replaced-scripts'] ?? [];
  if (keywords.length === 0) return [];
  return listNotifyScriptsOfGroup(group).filter((script) => keywords.includes(getKeywordOfScript(script)));
}
