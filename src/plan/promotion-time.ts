import type { PlanBody } from './plan.ts';
import { findAgentOfFollowedClone, findReplicationProduct, type ReplicationProduct } from './replication.ts';

/** The time without writes that a change of the primary adds to the move of a VIP. */
interface PromotionTime {
  /** The old primary is demoted first. */
  readonly orderlyMs: number;
  /** The old primary has been fenced. */
  readonly afterFencingMs: number;
}

/** These times were measured with small databases (docs/reference/measured.md). DRBD ran only in slow kernels. */
const promotionTimes: Readonly<Partial<Record<ReplicationProduct, PromotionTime>>> = {
  PostgreSQL: { orderlyMs: 6000, afterFencingMs: 5000 },
  // The agent pauses the clients several times.
  Redis: { orderlyMs: 12_000, afterFencingMs: 3000 },
};

/** Returns undefined if the group follows no primary, or one whose times are not known. */
export function findPromotionTime(plan: PlanBody, group: string): PromotionTime | undefined {
  const followed = plan.followed?.find((one) => one.group === group);
  const product = followed && findReplicationProduct(findAgentOfFollowedClone(plan, followed));
  return product && promotionTimes[product];
}
