import { computeEffectivePriority, usualConditions } from '../keepalived/election.ts';
import { buildVrrpElectionModels } from './election-groups.ts';
import type { FailoverCluster, Member } from './failover-cluster.ts';

/** Returns the priority that a VRRP instance advertises on one node while all its checks succeed. */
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
  // Store each priority under the object that holds the position of its vrrp_instance line. This works even if two
  // nodes share one file: each node has its own position objects, and a Map compares objects by identity.
  const byInstanceLine = new Map(entries);
  return ({ configured }) =>
    byInstanceLine.get(configured.directive.directive.span) ?? configured.priority.value;
}
