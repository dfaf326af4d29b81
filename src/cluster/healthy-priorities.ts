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
  // Look up each priority by the source position of its vrrp_instance line. Two nodes that share one file still get
  // separate entries, because each node has its own position objects and a Map compares its keys by identity.
  const byInstanceLine = new Map(entries);
  return ({ configured }) =>
    byInstanceLine.get(configured.directive.directive.span) ?? configured.priority.value;
}
