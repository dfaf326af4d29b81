import { isPartOfCutOffRule } from '../../plan/cut-off-node.ts';
import { type Plan, type PlanBody, planFormat, type Resource } from '../../plan/plan.ts';
import { isPartOfLinkWait } from '../../plan/returning-link.ts';
import type { PcsDialect } from '../../plan/translate-options.ts';
import { computeShortHash } from '../../text/short-hash.ts';
import { buildOrderedPcsCommands } from './commands.ts';
import { replaceVariablesWithDefaults } from './words.ts';

/** Completes a plan by adding its format version, its ID and its commands. */
export function finalizeMigrationPlan(
  draftPlan: PlanBody,
  pcsDialect?: PcsDialect,
  earlierPlan?: Plan,
): Plan {
  const commands = buildOrderedPcsCommands(draftPlan, pcsDialect).map(({ step, words, why, from }) => ({
    step,
    argv: replaceVariablesWithDefaults(words),
    why,
    from,
  }));
  // `format` is the first key of plan.json, because a program needs the format version to interpret the other keys.
  return { format: planFormat, planId: choosePlanId(draftPlan, earlierPlan), ...draftPlan, commands };
}

/** Both check agents count under one name. The IDs of running clusters depend on that. */
const toAgentNameInPlanId = (agent: string): string =>
  agent === 'ocf:kp2pcm:track-script' ? 'ocf:kp2pcm:track' : agent;

/** Computes the plan ID as a hash of what a rollback depends on: the nodes, resources, VIPs and load balancers. */
function computePlanId({ nodes, resources, instances, balancers, cluster }: PlanBody): string {
  const kindOf = (resource: Resource) =>
    resource.kind === 'primitive' ? toAgentNameInPlanId(resource.agent) : resource.kind;
  return computeShortHash(
    JSON.stringify([
      nodes.map(({ name }) => name),
      // Each rollback.sh removes these clones with the rest of the CIB that migrate.sh has recorded. So the scripts of a
      // release without them keep working.
      resources
        .filter((resource) => !isPartOfLinkWait(resource))
        .filter((resource) => !isPartOfCutOffRule(resource))
        .map((resource) => [resource.id, kindOf(resource)]),
      instances.map(({ group, addresses }) => [group, addresses]),
      balancers?.map(({ node, keeper }) => [node, keeper]),
      // Only the rollback.sh of a plan with a watchdog stops the nodes in an order that resets none of them.
      ...(cluster.watchdog ? ['watchdog'] : []),
    ]),
  );
}

/**
 * Returns the ID of a plan. The ID of a stored load balancer may also cover the line numbers of its virtual servers.
 * Such a plan keeps its ID, because the scripts refuse to work on a cluster that runs a plan with another ID.
 */
function choosePlanId(plan: PlanBody, earlierPlan: Plan | undefined): string {
  const planId = computePlanId(plan);
  const isSameLoadBalancer = Array.isArray(earlierPlan?.balancers) && computePlanId(earlierPlan) === planId;
  return isSameLoadBalancer && /^[0-9a-f]{12}$/.test(earlierPlan.planId) ? earlierPlan.planId : planId;
}
