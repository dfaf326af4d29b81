import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Colocation, Constraint, Group, PlanBody, Resource } from '../../plan/plan.ts';
import { serviceBonusStep } from '../../plan/service-score.ts';

/** A tracked file changes a priority by -254 to 253. */
const trackedFileRange = 507;

/** The part of Pacemaker's INFINITY (1000000) that the stickiness and the services of a group may use together. */
const availableScore = 800_000;

/**
 * Raises the score of each colocation between a group and a cloned service, so that a running service counts for more
 * than priorities, weights and stickiness together. The group then never stays with a stopped service while another
 * node runs it. The score stays finite, so that the VIPs stay up if no node runs the service, as they did with a
 * weight in Keepalived. The weight stays part of the score, and decides between nodes that lack different services.
 */
export function preferNodesWithRunningServices(plan: PlanBody): PlanBody {
  const { groups, locations } = getResourceLookupTables(plan);
  const limitedGroups = new Map<Resource, Resource>();
  const scores = new Map<Colocation, number>();
  for (const group of groups) {
    const weighted = plan.colocations.filter(
      ({ resource, score }) => resource === group.id && typeof score === 'number',
    );
    if (weighted.length === 0) continue;
    const limited = limitStickiness(group, weighted.length);
    const others =
      computeScoreRange(locations.get(group.id) ?? []) +
      getStickiness(limited) * group.members.length +
      weighted.reduce((sum, { score }) => sum + Number(score), 0);
    const bonus = (Math.floor(others / serviceBonusStep) + 1) * serviceBonusStep;
    limitedGroups.set(group, limited);
    for (const colocation of weighted) scores.set(colocation, bonus + Number(colocation.score));
  }
  return {
    ...plan,
    resources: plan.resources.map((resource) => limitedGroups.get(resource) ?? resource),
    colocations: plan.colocations.map((one) => ({ ...one, score: scores.get(one) ?? one.score })),
  };
}

const getStickiness = ({ meta }: Group) => Number(meta['resource-stickiness'] ?? 0);

/**
 * Lowers the stickiness of a group with very many members. Pacemaker adds up the stickiness of all members, and each
 * service must outweigh that total without making the sum infinite.
 */
function limitStickiness(group: Group, serviceCount: number): Group {
  const highest = Math.floor((availableScore / (serviceCount + 1) - serviceBonusStep) / group.members.length);
  if (getStickiness(group) <= Math.max(1, highest)) return group;
  return { ...group, meta: { ...group.meta, 'resource-stickiness': `${Math.max(1, highest)}` } };
}

/** Returns an upper limit for the difference that these location constraints can make between two nodes. */
function computeScoreRange(constraints: readonly Constraint[]): number {
  return constraints.reduce((sum, constraint) => {
    if (constraint.kind === 'score-attribute') return sum + trackedFileRange;
    return 'score' in constraint && typeof constraint.score === 'number'
      ? sum + Math.abs(constraint.score)
      : sum;
  }, 0);
}
