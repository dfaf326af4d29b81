import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import { listRedisDatabases } from '../plan/restarted-redis.ts';
import { unwrapAgent } from '../plan/wrapped-agents.ts';

/**
 * Maps each followed clone that the plan creates to its agent and parameters. Pacemaker restarts it if they change.
 * migrate.sh adds a wrapper without a restart.
 */
function describeServers(plan: Plan): Map<string, string> {
  const { byId } = getResourceLookupTables(plan);
  const clones = (plan.followed ?? []).map(({ resource }) => resource).filter((id) => byId.has(id));
  return new Map(
    clones.map((id) => {
      const { agent = '', attributes = {} } = listPrimitivesInGroupOrClone(plan, id)[0] ?? {};
      return [id, JSON.stringify([unwrapAgent(agent), Object.entries(attributes).sort()])];
    }),
  );
}

/** Returns the groups whose VIPs go down, because the clone that they follow is restarted. */
export function listGroupsWithRestartedPrimary(before: Plan, after: Plan): string[] {
  const [oldServers, servers] = [describeServers(before), describeServers(after)];
  return (after.followed ?? []).flatMap(({ group, resource }) =>
    oldServers.has(resource) && servers.has(resource) && oldServers.get(resource) !== servers.get(resource)
      ? [group]
      : [],
  );
}

export function describeChangedReplication(before: Plan, after: Plan): string[] {
  return [...describeChangedServers(before, after), ...describeNewWaits(before, after)];
}

function describeNewWaits(before: Plan, after: Plan): string[] {
  const hasWaited = (id: string): boolean =>
    listRedisDatabases(before).some((old) => old.id === id && old.waitsForPerson);
  return listRedisDatabases(after)
    .filter(
      ({ id, waitsForPerson }) =>
        waitsForPerson && describeServers(before).has(`${id}-clone`) && !hasWaited(id),
    )
    .map(
      ({ id }) =>
        `After a full stop, or a restart of the primary without a current replica, ${id} now stays down until you run the command that check.sh prints.`,
    );
}

function describeChangedServers(before: Plan, after: Plan): string[] {
  const [oldServers, servers] = [describeServers(before), describeServers(after)];
  return [...new Set([...oldServers.keys(), ...servers.keys()])].flatMap((id) => {
    if (!oldServers.has(id))
      return `The replicated resource ${id} is new. A running cluster must be rolled back and migrated again to get it.`;
    if (!servers.has(id))
      return `The replicated resource ${id} is removed, so the cluster stops the primary and all replicas.`;
    return oldServers.get(id) === servers.get(id)
      ? []
      : `The parameters of ${id} change, so Pacemaker may restart the primary and all replicas. No client can write meanwhile.`;
  });
}
