import { getResourceLookupTables } from './contents.ts';
import type { Colocation, Followed, Order, PlanBody } from './plan.ts';
import { unwrapAgent } from './wrapped-agents.ts';

/** The promotable agents whose replication migrate.sh and check.sh can inspect, and the product that each one runs. */
const replicationProducts = {
  'ocf:linbit:drbd': 'DRBD',
  'ocf:heartbeat:pgsqlms': 'PostgreSQL',
  'ocf:heartbeat:redis': 'Redis',
} as const;

export type ReplicationAgent = keyof typeof replicationProducts;
export type ReplicationProduct = (typeof replicationProducts)[ReplicationAgent];

export function findReplicationProduct(agent: string | undefined): ReplicationProduct | undefined {
  return Object.entries(replicationProducts).find(([known]) => known === agent)?.[1];
}

/**
 * Returns the distribution's agent of a followed clone, or undefined if the user creates that clone and the plan does
 * not.
 */
export function findAgentOfFollowedClone(plan: PlanBody, { resource }: Followed): string | undefined {
  const { byId, primitive } = getResourceLookupTables(plan);
  const clone = byId.get(resource);
  const agent = clone?.kind === 'clone' ? primitive(clone.of)?.agent : undefined;
  return agent && unwrapAgent(agent);
}

/** The `origin.rule` of the location rules with which a failed check or service moves a primary. */
export const primaryMoveRule = 'followed resource';

/** A colocation constraint that may refer to the promoted instance of a clone. */
export interface RoleColocation extends Colocation {
  readonly withRole?: 'Promoted';
}

type RoleAction = Order['action'] | 'promote' | 'demote';

/** An ordering constraint that may refer to the promotion or demotion of a clone. */
export interface RoleOrder extends Omit<Order, 'action' | 'secondAction'> {
  readonly action: RoleAction;
  readonly secondAction?: RoleAction;
}

export interface ColocationsAndOrders {
  readonly colocations: readonly RoleColocation[];
  readonly orders: readonly RoleOrder[];
}

/**
 * Returns the colocation and ordering constraints of a plan, including those that tie a group to a promotable clone.
 * @param followed The followed clones to include. The default leaves out the clones that the plan does not create,
 * because a configuration file cannot refer to a resource that it lacks.
 */
export function listColocationsAndOrders(
  plan: PlanBody,
  followed: readonly Followed[] = (plan.followed ?? []).filter((one) => findAgentOfFollowedClone(plan, one)),
): ColocationsAndOrders {
  const following = followed.map((one) => buildConstraintsToFollowPrimary(one, plan));
  return {
    colocations: [...plan.colocations, ...following.flatMap(({ colocations }) => colocations)],
    orders: [...plan.orders, ...following.flatMap(({ orders }) => orders)],
  };
}

/** Returns the constraints that make a group run on the node where a clone is promoted. */
export function buildConstraintsToFollowPrimary(
  { id, group, resource, origin }: Followed,
  plan: PlanBody,
): ColocationsAndOrders {
  type Step = readonly [RoleAction, string];
  const buildOrder = (name: string, [action, first]: Step, [secondAction, second]: Step): RoleOrder => ({
    id: `${id}-${name}`,
    first,
    action,
    second,
    secondAction,
    strength: 'Mandatory',
    symmetrical: false,
    origin,
  });
  const demote: Step = ['demote', resource];
  const stop: Step = ['stop', group];
  const isDisk =
    hasFilesystemResource(group, plan) ||
    findReplicationProduct(findAgentOfFollowedClone(plan, { id, group, resource, origin })) === 'DRBD';
  // A failure of a service expires, and its node then looks healthy until the next start has failed. The primary must
  // not move in that time. A service that starts after another resource is left out, because that could form a cycle.
  const afterServices = plan.colocations
    .filter((one) => one.resource === group && !plan.orders.some(({ second }) => second === one.with))
    .map(
      (one): RoleOrder => ({
        ...buildOrder(`after-${one.with}`, ['start', one.with], demote),
        strength: 'Optional',
      }),
    );
  return {
    colocations: [{ id, resource: group, with: resource, withRole: 'Promoted', score: 'INFINITY', origin }],
    orders: [
      buildOrder('order', ['promote', resource], ['start', group]),
      isDisk
        ? // Stop the resource group before demoting DRBD, because DRBD cannot be demoted while it is in use.
          buildOrder('order-back', stop, demote)
        : // Demote the database before stopping the VIP, because a standby may need the VIP to receive the last writes.
          // The PostgreSQL agent pgsqlms refuses to promote a standby that lacks data.
          // The order is optional, so it holds whenever both actions are due. A mandatory one would block the stop of
          // the VIP for ever if the transition is interrupted after the demotion, as in `pcs cluster stop --all`.
          { ...buildOrder('order-back', demote, stop), strength: 'Optional' },
      ...afterServices,
    ],
  };
}

function hasFilesystemResource(group: string, plan: PlanBody): boolean {
  const { byId, primitive } = getResourceLookupTables(plan);
  const found = byId.get(group);
  const members = found?.kind === 'group' ? found.members : [];
  return members.some((member) => unwrapAgent(primitive(member)?.agent ?? '') === 'ocf:heartbeat:Filesystem');
}
