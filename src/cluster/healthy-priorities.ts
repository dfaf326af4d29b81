import { effectivePriority, usualConditions } from '../keepalived/election.ts';
import { buildElectionGroups } from './election-groups.ts';
import type { FailoverCluster, Member } from './failover-cluster.ts';

/** Returns the priority that a member advertises while all its checks succeed. */
export type HealthyPriority = (member: Member) => number;

/**
 * Computes each member's priority while all checks succeed, which is its `priority` line plus the weights that apply
 * then.
 */
export function findHealthyPriorities(cluster: FailoverCluster): HealthyPriority {
  const entries = buildElectionGroups(cluster).flatMap((group) =>
    group.contenders.flatMap((contender) =>
      contender.members.map((member) => {
        const [instanceLine] = member.from;
        return [instanceLine, effectivePriority(group, contender, member, usualConditions)] as const;
      }),
    ),
  );
  // The span of the vrrp_instance line can serve as key, because each node has its own span objects even for a shared
  // file.
  const byInstanceLine = new Map(entries);
  return ({ configured }) =>
    byInstanceLine.get(configured.directive.directive.span) ?? configured.priority.value;
}
