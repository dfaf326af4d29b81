import type { PlanBody } from './plan.ts';
import { findAgentOfFollowedClone, findReplicationProduct, type ReplicationProduct } from './replication.ts';

/** The time without writes that a change of the primary adds to the move of a VIP. */
interface PromotionTime {
  /** The old primary is demoted first. */
  readonly orderlyMs: number;
  /** The old primary has been fenced. */
  readonly afterFencingMs: number;
  /** A monitor has found that the old primary's process is gone. */
  readonly afterCrashMs: number;
  /** The further time in which a demoted primary waits for a replica that it cannot reach. */
  readonly unreachableReplicaMs: number;
}

/** These times were measured with small databases (docs/reference/measured.md). DRBD ran only in slow kernels. */
const promotionTimes: Readonly<Partial<Record<ReplicationProduct, PromotionTime>>> = {
  // After a crash, the server first tries its recovery, and passes its last writes on to the standby.
  PostgreSQL: { orderlyMs: 6000, afterFencingMs: 3000, afterCrashMs: 20_000, unreachableReplicaMs: 5000 },
  Redis: { orderlyMs: 5000, afterFencingMs: 3000, afterCrashMs: 5000, unreachableReplicaMs: 3000 },
};

/** Returns undefined if the group follows no primary, or one whose times are not known. */
export function findPromotionTime(plan: PlanBody, group: string): PromotionTime | undefined {
  const followed = plan.followed?.find((one) => one.group === group);
  const product = followed && findReplicationProduct(findAgentOfFollowedClone(plan, followed));
  return product && promotionTimes[product];
}
