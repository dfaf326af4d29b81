import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Colocation, Constraint, Group, PlanBody, Resource } from '../../plan/plan.ts';
import { isPartOfServiceReadiness } from '../../plan/ready-service.ts';
import { serviceBonusStep } from '../../plan/service-score.ts';
import { limitTotalStickiness } from '../model/stickiness-limit.ts';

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
  const offsets = new Map<string, number>();
  for (const group of groups) {
    const weighted = plan.colocations.filter(
      ({ resource, score }) => resource === group.id && typeof score === 'number',
    );
    if (weighted.length === 0) continue;
    const limited = limitStickiness(group, weighted.length);
    const weights = weighted.reduce((sum, { score }) => sum + Number(score), 0);
    const others =
      computeScoreRange(locations.get(group.id) ?? []) +
      getStickiness(limited) * group.members.length +
      weights;
    const bonus = (Math.floor(others / serviceBonusStep) + 1) * serviceBonusStep;
    limitedGroups.set(group, limited);
    for (const colocation of weighted) scores.set(colocation, bonus + Number(colocation.score));
    offsets.set(group.id, computeOffset(plan, group.id, bonus * weighted.length + weights));
  }
  const shift = (constraint: Constraint): Constraint => {
    const offset = offsets.get(constraint.resource) ?? 0;
    if (constraint.kind === 'unreported') return { ...constraint, score: constraint.score - offset };
    return constraint.kind === 'prefers' ? { ...constraint, score: constraint.score + offset } : constraint;
  };
  return {
    ...plan,
    constraints: plan.constraints.map(shift),
    instances: plan.instances.map((instance) => ({
      ...instance,
      nodes: instance.nodes.map((node) => ({
        ...node,
        score: node.score + (offsets.get(instance.group) ?? 0),
      })),
    })),
    resources: plan.resources.map((resource) => limitedGroups.get(resource) ?? resource),
    colocations: plan.colocations.map((one) => ({ ...one, score: scores.get(one) ?? one.score })),
  };
}

/**
 * Returns what a node must lose in addition until its checks have reported, so that its services cannot draw the group
 * to it. All preferences rise by as much, because a negative total would ban the node. A primary has its own penalty.
 */
function computeOffset(plan: PlanBody, group: string, scoreOfAllServices: number): number {
  const rules = getResourceLookupTables(plan).locations.get(group) ?? [];
  if (!rules.some(({ kind }) => kind === 'unreported') || plan.followed?.some((one) => one.group === group))
    return 0;
  const total = scoreOfAllServices + computeScoreRange(rules.filter(isPartOfServiceReadiness));
  return Math.ceil(total / 1000) * 1000;
}

const getStickiness = ({ meta }: Group) => Number(meta['resource-stickiness'] ?? 0);

/**
 * Lowers the stickiness of a group with very many members. Pacemaker adds up the stickiness of all members, and each
 * service must outweigh that total without making the sum infinite. Its score counts again in the offset.
 */
function limitStickiness(group: Group, serviceCount: number): Group {
  return limitTotalStickiness(group, availableScore / (2 * serviceCount + 1) - serviceBonusStep);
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
