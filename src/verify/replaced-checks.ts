import { type ElectionGroup, listTrackedObjects, type TrackedObject } from '../keepalived/election.ts';
import { servicesOf } from '../plan/contents.ts';
import { formatFileAndLine, type Plan } from '../plan/plan.ts';

/** Returns the checks that the cloned services of a group have replaced. */
export function listChecksOfClonedServices(
  election: ElectionGroup,
  group: string,
  plan: Plan,
): TrackedObject[] {
  const objects = election.contenders.flatMap(listTrackedObjects);
  const needed = new Set(plan.colocations.flatMap((one) => (one.resource === group ? one.with : [])));
  // One check stands for each service, because Pacemaker counts a failed service only once.
  return servicesOf(plan).flatMap(({ id, origin }) => {
    if (!needed.has(`${id}-clone`)) return [];
    const places = new Set(origin.from.map(formatFileAndLine));
    const isReplaced = ({ kind, from }: (typeof objects)[number]) =>
      kind !== 'interface' && from.some((span) => places.has(formatFileAndLine(span)));
    return objects.find(isReplaced) ?? [];
  });
}
