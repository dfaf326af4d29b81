import { after, type ClusterEvent } from '../keepalived/election.ts';
import type { Placement } from '../plan/pacemaker-state.ts';
import type { ModelledState, PlacementModel } from '../plan/placement-model.ts';
import type { Plan } from '../plan/plan.ts';
import {
  applyNetworkEvent,
  decidePartitions,
  isNetworkEvent,
  listFailuresSeenByPartition,
  listHoldersInPartition,
  type Network,
  type NetworkEvent,
  type Partition,
  type Partitions,
} from './partitions.ts';

/** A state of the modelled cluster and of its network. During a split, a group can run on a node of each side. */
export interface NetworkedState extends ModelledState, Partitions {
  readonly network: Network;
}

/** Applies an event to the model of Pacemaker, and takes into account which nodes and devices are in contact. */
export function modelEventWithNetwork(
  plan: Plan,
  model: PlacementModel,
  previous: NetworkedState,
  event: ClusterEvent | NetworkEvent,
): NetworkedState {
  const before = previous.network.split ? stopGroupsThatRunTwice(previous) : previous;
  const network = applyNetworkEvent(previous.network, isNetworkEvent(event) ? event : { kind: 'joins' });
  const conditions = isNetworkEvent(event) ? before.conditions : after(before.conditions, event);
  const { partitions, reasons } = decidePartitions(plan, network, { ...before, conditions });
  // If all nodes are down, nothing runs, with or without quorum.
  const [first = { quorate: true, canFence: !network.unreachable.includes('fencing') }, second] = partitions;
  const state = !isNetworkEvent(event)
    ? model.next(before, event, first)
    : second
      ? placeGroupsInEachPartition(model, before, partitions)
      : model.placeAgain(before, first);
  return { ...state, network, partitions, reasons };
}

/** When contact is restored, Pacemaker stops a group that runs on two nodes, and starts it on the better one. */
function stopGroupsThatRunTwice(state: ModelledState): ModelledState {
  const placements = [...state.placements].map(([id, placement]): [string, Placement] => [
    id,
    placement.nodes.length > 1 ? { ...placement, nodes: [] } : placement,
  ]);
  return { ...state, placements: new Map(placements) };
}

function placeGroupsInEachPartition(
  model: PlacementModel,
  before: ModelledState,
  partitions: readonly Partition[],
): ModelledState {
  const sides = partitions.map((partition) => ({
    partition,
    state: listFailuresSeenByPartition(partition, partitions).reduce(
      (state, failure) => model.next(state, failure, partition),
      before,
    ),
  }));
  const ids = [...before.placements.keys()];
  const listHolders = (id: string) =>
    sides.flatMap(({ partition, state }) => listHoldersInPartition(partition, state, id)).sort();
  return {
    conditions: before.conditions,
    placements: new Map(ids.map((id) => [id, { nodes: listHolders(id), whole: true, lacksService: false }])),
    scores: new Map(
      ids.map((id) => [id, new Map(sides.flatMap(({ state }) => [...(state.scores.get(id) ?? [])]))]),
    ),
  };
}
