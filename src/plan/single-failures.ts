// This file tells from a plan alone, also a stored one, whether one failed check or service moves a resource group.
import { getResourceLookupTables, listPrimitivesInGroupOrClone } from './contents.ts';
import { computeAttributesOfFailedCheck, computeTotalScore } from './placement-model.ts';
import type { Plan, PlanInstance, Primitive } from './plan.ts';

export interface SingleFailure {
  readonly resource: Primitive;
  /** A `checked service` affects the group only through its checks. */
  readonly kind: 'check' | 'member' | 'needed service' | 'checked service';
  /** Returns the score that the failure takes from a node. */
  readonly computeLoss: (node: string) => number;
}

/** A healthy state of a group: it runs on `active`, and `next` is the best of the other nodes that are up. */
export interface Standing {
  readonly active: string;
  readonly next: string;
  /** The group moves if `active` loses more than this score. */
  readonly lead: number;
  /** True if the other nodes of the group are down. */
  readonly isLastPair: boolean;
}

export const movesGroup = ({ computeLoss }: SingleFailure, { active, lead }: Standing): boolean =>
  computeLoss(active) > lead;

/**
 * Lists the states with all nodes up, and then the one with the greatest lead, in which only the best and the worst
 * node are up. A group that follows a primary has none, because other rules move it.
 */
export function listStandings(plan: Plan, { group, nodes }: PlanInstance): Standing[] {
  if (plan.followed?.some((one) => one.group === group)) return [];
  const ranked = nodes
    .map(({ node }) => ({ node, score: computeTotalScore(plan, group, node, false) }))
    .filter(({ score }) => score >= 0)
    .sort((one, other) => other.score - one.score);
  const listAmong = (up: typeof ranked) =>
    up.flatMap(({ node: active }) => {
      const next = up.find(({ node }) => node !== active);
      if (!next) return [];
      const lead = computeTotalScore(plan, group, active, true) - next.score;
      return lead < 0 ? [] : { active, next: next.node, lead, isLastPair: up !== ranked };
    });
  const lastPair = ranked.length > 2 ? [...ranked.slice(0, 1), ...ranked.slice(-1)] : [];
  return [...listAmong(ranked), ...listAmong(lastPair)];
}

export function listFailuresOfChecks(plan: Plan, { group }: PlanInstance): SingleFailure[] {
  const { locations, setting } = getResourceLookupTables(plan);
  const names = new Set(locations.get(group)?.flatMap((rule) => ('attribute' in rule ? rule.attribute : [])));
  return [...names].flatMap((name) => {
    const resource = setting.get(name)?.[0];
    if (!resource) return [];
    const failed = computeAttributesOfFailedCheck(plan, resource);
    const computeLoss = (node: string) =>
      computeTotalScore(plan, group, node, true) - computeTotalScore(plan, group, node, true, failed);
    return { resource, kind: 'check', computeLoss };
  });
}

/** Lists the failures in which a service can no longer run on a node. */
export function listFailuresOfServices(plan: Plan, { group }: PlanInstance): SingleFailure[] {
  const members = listPrimitivesInGroupOrClone(plan, group);
  const colocations = plan.colocations.filter(({ resource }) => resource === group);
  const checks = (plan.serviceChecks ?? []).filter((check) => check.group === group);
  return getResourceLookupTables(plan).services.flatMap((resource): SingleFailure | [] => {
    if (members.includes(resource)) return { resource, kind: 'member', computeLoss: () => Infinity };
    const score = colocations.find((one) => one.with === `${resource.id}-clone`)?.score;
    if (score !== undefined)
      return {
        resource,
        kind: 'needed service',
        computeLoss: () => (score === 'INFINITY' ? Infinity : Number(score)),
      };
    const loss = checks
      .filter(({ service }) => service === resource.id)
      .reduce((sum, { weight }) => sum + (weight || Infinity), 0);
    return loss > 0 ? { resource, kind: 'checked service', computeLoss: () => loss } : [];
  });
}
