// This file has the network failures that `verify` simulates. Pacemaker is meant to differ from Keepalived in them, so
// their results are shown side by side, and do not count as differences.

import { after, type ClusterEvent } from '../keepalived/election.ts';
import type { PacemakerState, Scheduler, VerificationSubject } from '../plan/pacemaker-state.ts';
import { PlacementModel } from '../plan/placement-model.ts';
import type { Plan } from '../plan/plan.ts';
import {
  applyNetworkEvent,
  decidePartitions,
  describeWhyPartitionIsOut,
  isNetworkEvent,
  listDeviceKinds,
  listFailuresSeenByPartition,
  listHoldersInPartition,
  type Network,
  type NetworkEvent,
  type Partition,
  type Split,
  workingNetwork,
} from './partitions.ts';
import type { NetworkFailure } from './report.ts';
import { changesOf, type Scenario } from './scenarios.ts';
import { simulate } from './simulate.ts';

export type NetworkScenario = readonly (ClusterEvent | NetworkEvent)[];

/** Lists the network failures that show what a cluster is protected from, and what it depends on. */
export function chooseNetworkScenarios(subject: VerificationSubject): NetworkScenario[] {
  const { plan } = subject;
  const names = plan.nodes.map(({ name }) => name);
  const model = new PlacementModel(subject);
  const [active = names[0]] = [...model.start().placements.values()].flatMap(({ nodes }) => nodes);
  const standby = names.find((name) => name !== active);
  if (active === undefined || standby === undefined) return [];
  const cutOff = (...nodes: string[]): Split => ({ kind: 'splits', nodes });
  const hasHalves = names.length > 2 && names.length % 2 === 0;
  const half = [active, ...names.filter((name) => name !== active)].slice(0, names.length / 2);
  const split = hasHalves ? cutOff(...half) : cutOff(active);
  const failover = findFailoverWithAllNodesUp(subject, model);
  return [
    [cutOff(active)],
    ...(hasHalves ? [[split]] : []),
    ...(failover && names.length % 2 === 0 ? [[...failover, split]] : []),
    ...(plan.cluster.quorumDevice ? [[{ ...split, losesQuorumDevice: true }]] : []),
    ...listDeviceKinds(plan).flatMap((device): NetworkScenario[] => {
      const lost = { kind: 'loses-device', device } as const;
      const deaths = [active, standby].map((node) => ({ kind: 'dies', node }) as const);
      return [[lost], ...[split, ...deaths].map((event) => [lost, event])];
    }),
  ];
}

/**
 * Finds events after which another node holds the VIPs although all nodes are up: a check that fails, or with nopreempt
 * a node that fails and returns. Links are left out, because Corosync probably uses them too.
 */
function findFailoverWithAllNodesUp(
  { elections }: VerificationSubject,
  model: PlacementModel,
): Scenario | undefined {
  const start = model.start();
  const candidates = changesOf(elections).flatMap(({ breaks, heals }): Scenario[] => {
    if (!('object' in breaks)) return [[breaks, heals]];
    return breaks.object.kind === 'interface' ? [] : [[breaks]];
  });
  return candidates.find((events) => {
    const { placements } = events.reduce(
      (state, event) => model.next(state, event, { quorate: true }),
      start,
    );
    return [...placements].some(
      ([id, { nodes }]) => nodes.length > 0 && nodes.join() !== start.placements.get(id)?.nodes.join(),
    );
  });
}

/** Simulates each network failure with Keepalived's election, and with one run of the scheduler for each partition. */
export async function simulateNetworkFailures(
  subject: VerificationSubject,
  scheduler: Scheduler,
): Promise<NetworkFailure[]> {
  const following = new Set(subject.plan.followed?.map(({ group }) => group));
  const failures: NetworkFailure[] = [];
  for (const scenario of chooseNetworkScenarios(subject)) {
    const steps = simulate(subject, scenario);
    const { before, sides, reasons } = await schedulePartitions(subject.plan, scheduler, scenario);
    const groups = (steps.at(-1)?.groups ?? [])
      .filter(({ group }) => !following.has(group))
      .map(({ group, keepalived }) => ({
        group,
        before: {
          keepalived: steps.at(-2)?.groups.find((earlier) => earlier.group === group)?.keepalived.nodes ?? [],
          pacemaker: before.placements.get(group)?.nodes ?? [],
        },
        keepalived: keepalived.nodes,
        pacemaker: sides
          .flatMap(({ partition, state }) => listHoldersInPartition(partition, state, group))
          .sort(),
      }));
    const events = steps.flatMap(({ event }) => event ?? []);
    const outNodes = sides.flatMap(({ partition }) => describeNodesThatAreOut(partition));
    if (groups.length > 0) failures.push({ events, groups, reasons: [...reasons, ...outNodes] });
  }
  return failures;
}

function describeNodesThatAreOut(partition: Partition): string[] {
  const why = describeWhyPartitionIsOut(partition);
  if (why === undefined) return [];
  const { nodes } = partition;
  return [`${nodes.length > 1 ? 'Each of ' : ''}${nodes.join(' and ')} ${why}.`];
}

/** Runs a scenario, and returns the state before its last event and the state of each partition after it. */
async function schedulePartitions(plan: Plan, scheduler: Scheduler, scenario: NetworkScenario) {
  let network: Network = workingNetwork;
  let before = await scheduler.start();
  for (const event of scenario.slice(0, -1)) {
    if (isNetworkEvent(event)) network = applyNetworkEvent(network, event);
    else before = await scheduler.next(before, event, { quorate: true });
  }
  const last = scenario.slice(-1);
  const events = last.flatMap((event) => (isNetworkEvent(event) ? [] : [event]));
  const { partitions, reasons } = decidePartitions(
    plan,
    last.filter(isNetworkEvent).reduce(applyNetworkEvent, network),
    { ...before, conditions: events.reduce(after, before.conditions) },
  );
  const sides: { readonly partition: Partition; readonly state: PacemakerState }[] = [];
  for (const partition of partitions) {
    let state = before;
    // No scheduler runs on nodes that are switched off.
    const seen = partition.resetBy ? [] : [...events, ...listFailuresSeenByPartition(partition, partitions)];
    for (const event of seen) state = await scheduler.next(state, event, partition);
    sides.push({ partition, state });
  }
  return { before, sides, reasons };
}
