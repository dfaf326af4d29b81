// A cloned service is ordered against the moves of the VIPs in one direction only. Pacemaker stops all instances of a
// clone before it starts any, so an order of its start and one of its stop would form a cycle.
import type { Order } from '../../plan/plan.ts';
import { readyServiceRule as name } from '../../plan/ready-service.ts';
import { type Contribution, describeOriginOfClusterElement } from '../contribution.ts';
import { findResourceGroupByVrrpName } from '../model/named-groups.ts';
import { getSystemdUnitFromAgentName, type PlacedService } from '../model/placed-service.ts';
import { createOptionalOrderConstraint, orderMoveAfterStartOfClone } from '../ordering.ts';
import { findQuorumDeviceHost, isFencingEnabled, type Rule, type RuleContext } from '../rule.ts';
import { colocateGroupWithService } from './service-resources.ts';

export const serviceOrder: Rule = {
  name,
  sentence:
    'a cloned service without needed-by or after stops only after the VIPs have moved; with needed-by, the VIPs wait for its start instead',
  translateToPacemaker(context) {
    return context.services.all.flatMap((placed) =>
      stopsAfterVipsHaveMoved(placed, context)
        ? orderStopAfterMoves(placed, context)
        : orderMovesAfterStart(placed),
    );
  },
};

/** True for a cloned service for whose start nothing has to wait. */
export function stopsAfterVipsHaveMoved(
  { name: { value }, place, dependentGroups }: PlacedService,
  { services }: Pick<RuleContext, 'services'>,
): boolean {
  const isAwaited = services.all.some(
    (other) => other.place.kind === 'clone' && other.place.after.some((first) => first.value === value),
  );
  return place.kind === 'clone' && place.after.length === 0 && !isAwaited && dependentGroups.length === 0;
}

/** A colocation counts a start that is only planned. Without this order, each retry would draw the VIPs to its node. */
function orderMovesAfterStart(placed: PlacedService): Contribution[] {
  const after = placed.place.kind === 'clone' ? placed.place.after : [];
  return placed.dependentGroups.map((needed) => {
    const startsAfterGroup = after.some((first) => findResourceGroupByVrrpName([needed.group], first.value));
    const { with: clone, origin } = colocateGroupWithService(needed, placed);
    return { orders: orderMoveAfterStartOfClone(needed.group, clone, origin, startsAfterGroup) };
  });
}

/** With fencing, a node that loses quorum is reset before another node starts its VIPs. */
const mayGoOnWithoutQuorum = (context: RuleContext): boolean =>
  !isFencingEnabled(context) &&
  (context.cluster.nodes.length > 2 || findQuorumDeviceHost(context.options) !== undefined);

/**
 * Returns the meta attribute that keeps a cloned daemon running on a node without quorum, as it does with Keepalived.
 *
 * A node that rejoins the cluster does not report a stop that is under way. Pacemaker would take the daemon for running,
 * and fail the VIPs back to a node on which nothing answers.
 */
export function keepRunningWithoutQuorum(
  { what, meta }: PlacedService,
  context: RuleContext,
): { readonly requires: string } | undefined {
  const isDaemon =
    what.kind === 'nginx' ||
    (what.kind === 'agent' && getSystemdUnitFromAgentName(what.agent.value) !== undefined);
  const isChosenByUser = meta.some((one) => one.name === 'requires');
  return isDaemon && !isChosenByUser && mayGoOnWithoutQuorum(context) ? { requires: 'nothing' } : undefined;
}

/**
 * At a standby, the link monitor deletes its attribute, which ends the transition while the VIPs are down. The next one
 * would wait for a stop that is under way. So the stop waits for all groups, even for those that do not use the service.
 * On a node without quorum, a group starts nowhere. If the service stops there too, it must wait for the group's stop.
 */
function orderStopAfterMoves(placed: PlacedService, context: RuleContext): Contribution {
  const { value, at } = placed.name;
  const why =
    `the VIPs leave before ${value} stops, so that they do not wait for a slow stop. Add no other order between ` +
    `a group and ${value}-clone: it would form a cycle, and block every move`;
  const origin = describeOriginOfClusterElement(name, 'equivalent', why, [at]);
  const stopsWithoutQuorum = mayGoOnWithoutQuorum(context) && !keepRunningWithoutQuorum(placed, context);
  return {
    orders: context.groups.flatMap(({ id }): Order[] => {
      const order = { ...createOptionalOrderConstraint(id, `${value}-clone`, origin), symmetrical: false };
      return [
        ...(stopsWithoutQuorum
          ? [{ ...order, id: `${value}-stops-after-${id}`, action: 'stop' } as const]
          : []),
        { ...order, id: `${value}-stops-after-move-of-${id}`, secondAction: 'stop' },
      ];
    }),
  };
}
