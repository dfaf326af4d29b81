import { computeEffectivePriority, usualConditions } from '../keepalived/election.ts';
import { buildVrrpElectionModels } from './election-groups.ts';
import type { FailoverCluster, Member } from './failover-cluster.ts';

/** A function that returns the priority of a VRRP instance on one node while all its checks succeed. */
export type HealthyPriority = (member: Member) => number;

/**
 * Computes the priority of each VRRP instance on each node while all checks succeed. That is the configured `priority`
 * plus the weights that successful checks add.
 */
export function computePrioritiesWhenChecksSucceed(cluster: FailoverCluster): HealthyPriority {
  const entries = buildVrrpElectionModels(cluster).flatMap((group) =>
    group.contenders.flatMap((contender) =>
      contender.members.map((member) => {
        const [instanceLine] = member.from;
        return [instanceLine, computeEffectivePriority(group, contender, member, usualConditions)] as const;
      }),
    ),
  );
  // Map each vrrp_instance block to its priority, with the block's source position as the key. The Map compares these
  // keys by object identity, so two nodes get different keys even if they use the same keepalived.conf.
  const byInstanceLine = new Map(entries);
  return ({ configured }) =>
    byInstanceLine.get(configured.directive.directive.span) ?? configured.priority.value;
}
