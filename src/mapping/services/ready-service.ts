// A move must begin after a cloned service has started on the new node, and end before it stops on the old one.
//
// Order constraints cannot express both. Pacemaker stops all instances of a clone before it starts any, so the two orders
// would form a cycle whenever one transition has a stop and a start of the clone, and a move of the group. The cluster
// would then do nothing at all. So only the stop is ordered. The start is reported in a node attribute, and the group
// follows that attribute in a later transition.
import type { Order } from '../../plan/plan.ts';
import { readyServiceRule as name } from '../../plan/ready-service.ts';
import {
  type Contribution,
  createClone,
  createPrimitive,
  describeOriginOfClusterElement,
  retriedAfterFailure,
} from '../contribution.ts';
import { findResourceGroupByVrrpName } from '../model/named-groups.ts';
import { getSystemdUnitFromAgentName, type PlacedService } from '../model/placed-service.ts';
import { createOptionalOrderConstraint, orderMoveAfterStartOfClone } from '../ordering.ts';
import { findQuorumDeviceHost, isFencingEnabled, type Rule, type RuleContext } from '../rule.ts';
import { colocateGroupWithService } from './service-resources.ts';

/** This bonus exceeds the difference of two priorities together with several weights, which are at most 254 each. */
const readyScore = 2000;

export const readyService: Rule = {
  name,
  sentence:
    'a cloned service stops only after the VIPs have moved, and a clone of ocf:pacemaker:attribute keeps them away from a node until the service has started there',
  translateToPacemaker(context) {
    return context.services.all.flatMap((placed) => {
      if (!stopsAfterVipsHaveMoved(placed, context)) return orderMovesAfterStart(placed);
      const marker = reportStartInAttribute(placed, context);
      return [orderStopAfterMoves(placed, context, marker.resources?.at(-1)?.id), marker];
    });
  },
};

/**
 * True for a cloned service for which nothing else has to wait. An `after` in kp2pcm.yaml, or a primary that waits for
 * the service, would close a cycle with the order of its stop.
 */
export function stopsAfterVipsHaveMoved(
  { name: { value }, place, dependentGroups }: PlacedService,
  { services }: Pick<RuleContext, 'services'>,
): boolean {
  const isAwaited = services.all.some(
    (other) => other.place.kind === 'clone' && other.place.after.some((first) => first.value === value),
  );
  return (
    place.kind === 'clone' &&
    place.after.length === 0 &&
    !isAwaited &&
    dependentGroups.every(({ group }) => !group.following)
  );
}

/** Without the order of the stop, plain orders can keep the VIPs on the old node until the service has started. */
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
 * A stop that is under way delays every later transition, so it must also wait for groups that do not need the service.
 * On a node without quorum, a group starts nowhere. If the service stops there too, it must wait for the group's stop.
 * @param marker This clone stops before the service. It waits too, because its attribute would interrupt the move.
 */
function orderStopAfterMoves(placed: PlacedService, context: RuleContext, marker?: string): Contribution {
  const { value, at } = placed.name;
  const why =
    `the VIPs leave before ${value} stops, so that they do not wait for a slow stop. Add no other order between ` +
    `a group and ${value}-clone: it would form a cycle, and block every move`;
  const origin = describeOriginOfClusterElement(name, 'equivalent', why, [at]);
  const stopsWithoutQuorum = mayGoOnWithoutQuorum(context) && !keepRunningWithoutQuorum(placed, context);
  const second = marker ?? `${value}-clone`;
  return {
    orders: context.groups.flatMap(({ id }): Order[] => {
      const order = { ...createOptionalOrderConstraint(id, `${value}-clone`, origin), symmetrical: false };
      return [
        ...(stopsWithoutQuorum
          ? [{ ...order, id: `${value}-stops-after-${id}`, action: 'stop' } as const]
          : []),
        { ...order, id: `${value}-stops-after-move-of-${id}`, second, secondAction: 'stop' },
      ];
    }),
  };
}

/** The order is optional, so the attribute stays if Pacemaker restarts the service in place, and so do the VIPs. */
function reportStartInAttribute(
  { name: { value, at }, dependentGroups }: PlacedService,
  { ids }: RuleContext,
): Contribution {
  if (dependentGroups.length === 0) return {};
  const explain = (why: string) => describeOriginOfClusterElement(name, 'equivalent', why, [at]);
  const id = ids.reserveId(`${value}-ready`);
  const attribute = ids.reserveUniqueNodeAttributeName('kp_ready', value);
  const marker = createPrimitive({
    id,
    agent: 'ocf:pacemaker:attribute',
    attributes: { name: attribute, state: `/run/resource-agents/${id}.state` },
    meta: retriedAfterFailure,
    origin: explain(`marks the nodes on which ${value} has started`),
  });
  const [clone, service] = [createClone(marker), `${value}-clone`];
  const origin = explain(`${id} starts where ${value} has started, and stops before it`);
  return {
    resources: [marker, clone],
    constraints: dependentGroups.map(({ group }) => ({
      kind: 'rule',
      id: `${group.id}-${id}`,
      resource: group.id,
      score: readyScore,
      attribute,
      operation: 'eq',
      value: '1',
      origin: explain(`${group.id} fails back to a node only after ${value} has started there`),
    })),
    colocations: [
      { id: `${id}-with-${value}`, resource: clone.id, with: service, score: 'INFINITY', origin },
    ],
    orders: [createOptionalOrderConstraint(service, clone.id, origin)],
  };
}
