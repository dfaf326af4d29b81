// A group that follows a primary cannot choose its node. Pacemaker adds the location scores and the stickiness of the
// group to the promotion scores, but not its colocations. So every failure that must move the primary becomes a
// location rule of the group, with a penalty that exceeds the stickiness.
//
// Rules on the Promoted role would not do. A bonus there can lift the negative score with which an agent refuses an
// old copy, and a penalty demotes the primary even if no replica can replace it. The scores of the group only rank
// the copies that may be promoted (pcmk_sched_promotable.c).

import { type Diagnostic, type Reported, report } from '../../../grammar/source/diagnostic.ts';
import { buildVrrpElectionModels } from '../../cluster/election-groups.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { findDecidingWeights } from '../../keepalived/deciding-weights.ts';
import type { ElectionGroup, TrackedObject } from '../../keepalived/election.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../../plan/contents.ts';
import { parseDurationMs } from '../../plan/detection-time.ts';
import { deriveLocationConstraintId, movesPrimarySuffix } from '../../plan/element-ids.ts';
import { getValueThatMeansCheckFailed } from '../../plan/failed-check-value.ts';
import { findResourceGroupForElection, listNodeAttributesSetByChecks } from '../../plan/placement-model.ts';
import type { Constraint, Followed, LocationRule, Origin, PlanBody, Primitive } from '../../plan/plan.ts';
import { findAgentOfFollowedClone, findReplicationProduct, primaryMoveRule } from '../../plan/replication.ts';
import { replicationFindings } from './findings.ts';

/** The stickiness of all groups that follow one primary, together. */
const totalStickiness = 20_000;

/**
 * By so much a penalty exceeds the stickiness. Redis scores its primary about 1000 higher than a replica, plus one for
 * each client. DRBD scores a Secondary that is not connected 9000 lower, and that one must not win.
 */
const penaltyMargin = 7000;

/** A node without results neither takes the primary from a node with a failed check, nor loses it to a healthy node. */
const unreportedPenalty = 12_000;

/** The part of Pacemaker's INFINITY (1000000) that all penalties may use together. */
const availableScore = 800_000;

/** A check of a group whose weight causes a failover in Keepalived. */
interface WeightedCheck {
  readonly group: string;
  readonly check: TrackedObject;
  readonly rules: readonly Constraint[];
  /** Why the cluster cannot do the same, if that is so. */
  readonly obstacle?: keyof typeof obstacles | undefined;
}

const obstacles = {
  together:
    'In Keepalived, its weight causes a failover together with other weights. The cluster does not add up weights.',
  file: 'In Keepalived, the number in the file can cause a failover. In the cluster, only a number that means FAULT does.',
  agent:
    'In Keepalived, its weight causes a failover. kp2pcm cannot tell whether a replica of this resource is current.',
  range: 'The instance has more checks and services with a weight than the scores of Pacemaker can rank.',
} as const;

/** Adds the rules with which a failed check or service moves the primary together with the VIPs. */
export function movePrimariesAfterFailures(plan: PlanBody, cluster: FailoverCluster): Reported<PlanBody> {
  if (!plan.followed) return { value: plan, diagnostics: [] };
  const elections = buildVrrpElectionModels(cluster);
  const diagnostics: Diagnostic[] = [];
  let value = plan;
  for (const followers of groupByKey(plan.followed, ({ resource }) => resource).values()) {
    const groups = followers.map(({ group }) => group);
    let checks = followers.flatMap((followed) => listWeightedChecks(plan, followed, elections));
    const held = shareStickiness(value, groups);
    if (sumPenalties(buildRules(held, groups, checks)) > availableScore)
      checks = checks.map((check) => ({ ...check, obstacle: 'range' }));
    const rules = buildRules(held, groups, checks);
    if (sumPenalties(rules) > 0) value = makeRoomForPenalties(held, groups, rules);
    value = { ...value, constraints: [...value.constraints, ...rules] };
    diagnostics.push(...checks.flatMap(warnOfLostFailover));
  }
  return { value, diagnostics };
}

function listWeightedChecks(
  plan: PlanBody,
  followed: Followed,
  elections: readonly ElectionGroup[],
): WeightedCheck[] {
  const { group } = followed;
  const election = elections.find((one) => findResourceGroupForElection(one, plan)?.group === group);
  if (!election) return [];
  const { alone, together } = findDecidingWeights(election);
  const watched = listNodeAttributesSetByChecks(plan, elections);
  const isKnown = findReplicationProduct(findAgentOfFollowedClone(plan, followed)) !== undefined;
  const findObstacle = (check: TrackedObject): WeightedCheck['obstacle'] => {
    if (check.kind === 'file') return 'file';
    if (together.includes(check)) return 'together';
    return isKnown ? undefined : 'agent';
  };
  return [...alone, ...together].flatMap((check) => {
    const attributes = watched.flatMap(({ object, attribute }) =>
      object?.kind === check.kind && object.name === check.name ? attribute : [],
    );
    const rules = (getResourceLookupTables(plan).locations.get(group) ?? []).filter(
      (rule) =>
        (rule.kind === 'score-attribute' || (rule.kind === 'rule' && rule.score !== '-INFINITY')) &&
        attributes.includes(rule.attribute),
    );
    // A check that a service has replaced has no rule.
    return rules.length > 0 ? { group, check, rules, obstacle: findObstacle(check) } : [];
  });
}

/** The rules with the weights stay as they are, because the notify scripts get their priority from them. */
function buildRules(
  plan: PlanBody,
  groups: readonly string[],
  checks: readonly WeightedCheck[],
): LocationRule[] {
  const penalty = roundUp(sumStickiness(plan, groups)) + penaltyMargin;
  const kept = checks.filter(({ obstacle }) => !obstacle);
  const forChecks = kept.flatMap(({ check, rules }) =>
    rules
      .filter((rule) => rule.kind === 'rule')
      .map(
        (rule): LocationRule => ({
          ...rule,
          id: `${rule.id}${movesPrimarySuffix}`,
          score: -penalty,
          ...buildConditionForFailure(rule),
          origin: describeMove(rule.origin, `${check.name} ${check.reverse ? 'succeeds' : 'fails'}`),
        }),
      ),
  );
  const forServices = plan.colocations
    .filter(({ resource }) => groups.includes(resource))
    .flatMap(({ id, resource, with: clone, score, origin }) =>
      listPrimitivesInGroupOrClone(plan, clone).flatMap((service) =>
        listFailureLimits(service).map(
          ({ name, limit }): LocationRule => ({
            kind: 'rule',
            id: `${id}-${name}${movesPrimarySuffix}`,
            resource,
            // A service counts for more than all checks together, as it does for any other group.
            score: score === 'INFINITY' ? '-INFINITY' : -penalty * (kept.length + 1),
            attribute: `fail-count-${service.id}#${name}`,
            operation: 'gte',
            value: limit,
            origin: describeMove(origin, `Pacemaker gives ${service.id} up`),
          }),
        ),
      ),
    );
  return [...forChecks, ...forServices];
}

/** pcs refuses two rules of one resource with the same condition, so this one uses another operator than the weight. */
function buildConditionForFailure(weight: LocationRule): Pick<LocationRule, 'operation' | 'value'> {
  const value = getValueThatMeansCheckFailed(weight);
  if (weight.operation !== 'eq') return { operation: 'eq', value };
  return { operation: value === '0' ? 'lt' : 'gte', value: '1' };
}

function describeMove({ from }: Origin, event: string): Origin {
  const why = `if ${event} on the node of the primary, the primary and the VIPs move to a current replica`;
  return { rule: primaryMoveRule, fidelity: 'equivalent', why, from };
}

/** Returns the operations whose failures Pacemaker counts, and the count at which it gives the service up. */
function listFailureLimits({
  meta,
  operations,
}: Primitive): { readonly name: string; readonly limit: string }[] {
  const limit = `${parseScore(meta['migration-threshold'] ?? 'INFINITY')}`;
  const monitors = operations.flatMap(({ name, options: { interval } }) =>
    name === 'monitor' && interval !== undefined ? `monitor_${parseDurationMs(interval)}` : [],
  );
  return limit === '0' ? [] : [...new Set(['start_0', ...monitors])].map((name) => ({ name, limit }));
}

const parseScore = (text: string): number => Number.parseInt(text.replace('INFINITY', '1000000'), 10) || 0;

const roundUp = (score: number): number => Math.ceil(score / 1000) * 1000;

const sumPenalties = (rules: readonly LocationRule[]): number =>
  rules.reduce((sum, { score }) => (score === '-INFINITY' ? sum : sum - score), 0);

/** Pacemaker adds up the stickiness of all members. kp2pcm.yaml can give a service a stickiness of its own. */
function sumStickiness(plan: PlanBody, groups: readonly string[]): number {
  const { byId } = getResourceLookupTables(plan);
  return groups
    .flatMap((id) =>
      listPrimitivesInGroupOrClone(plan, id).map(({ meta }) => ({ ...byId.get(id)?.meta, ...meta })),
    )
    .reduce((sum, meta) => sum + parseScore(meta['resource-stickiness'] ?? '0'), 0);
}

function shareStickiness(plan: PlanBody, groups: readonly string[]): PlanBody {
  const memberCount = groups.flatMap((id) => listPrimitivesInGroupOrClone(plan, id)).length;
  const stickiness = { 'resource-stickiness': `${Math.max(1, Math.floor(totalStickiness / memberCount))}` };
  const resources = plan.resources.map((one) =>
    groups.includes(one.id) ? { ...one, meta: { ...one.meta, ...stickiness } } : one,
  );
  return { ...plan, resources };
}

/** Raises the preferences, because a negative total would stop the VIPs beside a primary that cannot move. */
function makeRoomForPenalties(
  plan: PlanBody,
  groups: readonly string[],
  rules: readonly LocationRule[],
): PlanBody {
  const raise = (group: string, score: number): number =>
    score + unreportedPenalty + sumPenalties(rules.filter(({ resource }) => resource === group));
  const constraints = plan.constraints.map((one): Constraint => {
    if (!groups.includes(one.resource)) return one;
    if (one.kind === 'unreported') return { ...one, score: -Math.floor(unreportedPenalty / groups.length) };
    if (one.kind !== 'prefers') return one;
    const score = raise(one.resource, one.score);
    return { ...one, score, id: deriveLocationConstraintId(one.resource, one.node, score) };
  });
  const instances = plan.instances.map((one) =>
    groups.includes(one.group)
      ? { ...one, nodes: one.nodes.map((node) => ({ ...node, score: raise(one.group, node.score) })) }
      : one,
  );
  return { ...plan, constraints, instances };
}

function warnOfLostFailover({ group, check, obstacle }: WeightedCheck): Diagnostic[] {
  if (!obstacle) return [];
  return [
    report(replicationFindings.weightMovesNoPrimary, {
      summary: `the weight of ${check.name} no longer causes a failover of ${group}`,
      detail: `${obstacles[obstacle]} The primary and the VIPs stay where they are.`,
      at: check.from[0],
      help: `if a failure of ${check.name} must move the primary, track it with weight 0`,
    }),
  ];
}
