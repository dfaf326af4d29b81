import { groupByKey } from '../collections/group-by-key.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { getResourceParametersOnNode, listVipChanges, type VipChange } from './address-changes.ts';
import { listGroupsWithRestartedPrimary } from './replication-changes.ts';

/** Lists what restarts, stops or goes down when migrate.sh applies a new plan, such as "web restarts". */
export function listInterruptions(before: Plan, after: Plan): string[] {
  const vipChanges = listVipChanges(before, after);
  const all = [
    ...listInterruptedServers(before, after),
    ...listInterruptedServices(before, after, vipChanges),
    ...vipChanges.flatMap(({ interruption }) => interruption ?? []),
  ];
  return [...new Set(all)].map(escapeToSingleLine);
}

function listInterruptedServers(before: Plan, after: Plan): string[] {
  const groups = listGroupsWithRestartedPrimary(before, after);
  const isIn = (plan: Plan, id: string): boolean => getResourceLookupTables(plan).byId.has(id);
  return [
    ...(after.followed ?? []).flatMap(({ group, resource }) =>
      groups.includes(group) ? `${resource} restarts` : [],
    ),
    ...(before.followed ?? []).flatMap(({ resource }) =>
      isIn(before, resource) && !isIn(after, resource) ? `${resource} stops` : [],
    ),
  ];
}

/** Pacemaker restarts a resource whose agent or parameters change, and all later members of its group. */
function listInterruptedServices(before: Plan, after: Plan, vipChanges: readonly VipChange[]): string[] {
  const { services } = getResourceLookupTables(before);
  const describe = (plan: Plan, id: string): string =>
    JSON.stringify(Object.entries(getResourceParametersOnNode(plan, id) ?? {}).sort());
  const changed = new Set(
    services.map(({ id }) => id).filter((id) => describe(before, id) !== describe(after, id)),
  );
  const verbs = new Map<string, string>([...changed].map((id) => [id, 'restarts']));
  const effectsByGroup = groupByKey(
    vipChanges.flatMap(({ ofGroup }) => ofGroup ?? []),
    ({ group }) => group,
  );
  for (const { group } of after.instances) {
    const effects = effectsByGroup.get(group);
    const restartedVips = new Set(effects?.map(({ from }) => from));
    let verb = effects?.find(({ from }) => from === undefined)?.verb;
    for (const { id } of listPrimitivesInGroupOrClone(after, group)) {
      if (changed.has(id) || restartedVips.has(id)) verb ??= 'restarts';
      if (verb) verbs.set(id, verb);
    }
  }
  return services.flatMap(({ id }) => {
    const verb = getResourceLookupTables(after).byId.has(id) ? verbs.get(id) : 'is removed';
    return verb === undefined ? [] : `${id} ${verb}`;
  });
}
