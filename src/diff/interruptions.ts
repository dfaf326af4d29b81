import { getResourceLookupTables } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { getResourceParametersOnNode, listInterruptedVips } from './address-changes.ts';
import { listGroupsWithRestartedPrimary } from './replication-changes.ts';

/** Lists what restarts, stops or goes down when migrate.sh applies a new plan, such as "web restarts". */
export function listInterruptions(before: Plan, after: Plan): string[] {
  const all = [
    ...listInterruptedServers(before, after),
    ...listInterruptedServices(before, after),
    ...listInterruptedVips(before, after),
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

/** Pacemaker restarts a resource whose agent or parameters change. */
function listInterruptedServices(before: Plan, after: Plan): string[] {
  return getResourceLookupTables(before).services.flatMap(({ id }) => {
    if (!getResourceLookupTables(after).byId.has(id)) return `${id} is removed`;
    const [oldParameters, parameters] = [before, after].map((plan) =>
      JSON.stringify(Object.entries(getResourceParametersOnNode(plan, id) ?? {}).sort()),
    );
    return oldParameters === parameters ? [] : `${id} restarts`;
  });
}
