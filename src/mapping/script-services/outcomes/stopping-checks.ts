// A check that stops Keepalived moves all VIPs off its node. This file finds out which of them still move under
// Pacemaker, where only the exit code of the check counts.

import type { WarningEffect } from '../../../../grammar/source/diagnostic.ts';
import { buildVrrpElectionModels } from '../../../cluster/election-groups.ts';
import type { FailoverCluster } from '../../../cluster/failover-cluster.ts';
import {
  after,
  type Conditions,
  copyGroupWithAllServicesRunning,
  copyGroupWithModifiedChecks,
  type ElectionGroup,
  listTrackedObjects,
  usualConditions,
} from '../../../keepalived/election.ts';
import { settle } from '../../../keepalived/run-election.ts';

interface EffectOfCheck {
  readonly effect: WarningEffect;
  readonly detail: string;
  readonly help: string;
}

/**
 * Describes a failover that is lost, or else one that is in doubt, for a check that stops Keepalived and then fails.
 * Returns undefined if the failure alone moves all VIPs.
 */
export function describeFailoverLostByCheck(
  check: string,
  cluster: FailoverCluster,
): EffectOfCheck | undefined {
  const effects = cluster.configurations
    .filter(({ actingScripts }) =>
      actingScripts?.some((one) => one.check === check && one.call?.verb === 'stop'),
    )
    .flatMap(({ node }) =>
      getElectionsByExitCode(cluster).flatMap(
        (group) => describeEffectOnGroup(check, node, group, cluster) ?? [],
      ),
    );
  return effects.find(({ effect }) => effect === 'failover-is-lost') ?? effects[0];
}

function describeEffectOnGroup(
  check: string,
  node: string,
  group: ElectionGroup,
  cluster: FailoverCluster,
): EffectOfCheck | undefined {
  const hasAllFiles = cluster.nodes.length > 1 && cluster.nodes.every(({ file }) => file !== undefined);
  const own = group.contenders.filter((contender) => contender.node === node);
  if (own.length === 0 || (hasAllFiles && own.length === group.contenders.length)) return undefined;
  const weights = own
    .flatMap(listTrackedObjects)
    .flatMap(({ kind, name, weight }) => (kind === 'script' && name === check ? weight : []));
  if (weights.includes(0)) return undefined;
  const trial =
    'and try that with Keepalived first. Unless all nodes have nopreempt, the VIPs fail back when the check succeeds again';
  if (weights.length === 0)
    return {
      effect: 'failover-is-lost',
      detail: `With Pacemaker, only the failure of the check counts. ${group.name} does not track it, so its VIPs would stay on that node.`,
      help: `track the check in every instance, without a weight, ${trial}`,
    };
  const result =
    hasAllFiles && !hasReversedCheck(cluster, check) ? judgeWeight(group, check, node) : 'uncertain';
  if (result === 'enough') return undefined;
  const detail = `With Pacemaker, only the failure of the check counts, with weight ${weights[0]}.`;
  const help = `remove the weight, ${trial}`;
  return result === 'too-small'
    ? {
        effect: 'failover-is-lost',
        detail: `${detail} That does not move ${group.name} away from ${node}.`,
        help,
      }
    : { effect: 'only-weight-counts', detail, help };
}

/** The elections do not record `reverse` for a check that stops Keepalived. */
function hasReversedCheck({ configurations }: FailoverCluster, check: string): boolean {
  return configurations.some(({ instances, syncGroups }) =>
    [...instances, ...syncGroups].some(({ trackScripts }) =>
      trackScripts.some(({ name, reverse }) => name === check && reverse),
    ),
  );
}

const electionsByCluster = new WeakMap<FailoverCluster, readonly ElectionGroup[]>();

/** Returns the elections as they would be if no check stopped Keepalived. */
function getElectionsByExitCode(cluster: FailoverCluster): readonly ElectionGroup[] {
  const elections =
    electionsByCluster.get(cluster) ??
    buildVrrpElectionModels(cluster).map((group) =>
      copyGroupWithModifiedChecks(copyGroupWithAllServicesRunning(group), (tracked) =>
        tracked.map(({ inPacemaker, ...object }) =>
          typeof inPacemaker === 'number' ? { ...object, weight: inPacemaker } : object,
        ),
      ),
    );
  electionsByCluster.set(cluster, elections);
  return elections;
}

/** A weight is enough if each node gets the VIPs when the check fails on all the others. */
function judgeWeight(
  group: ElectionGroup,
  name: string,
  stopping: string,
): 'enough' | 'too-small' | 'uncertain' {
  const { contenders } = group;
  // Pacemaker has one preemption setting for all nodes, so the election does not predict it if they differ.
  if (new Set(contenders.flatMap(({ members }) => members.map(({ preempts }) => preempts))).size > 1)
    return 'uncertain';
  const failWhere = (fails: (index: number) => boolean): Conditions =>
    contenders.reduce<Conditions>(
      (conditions, { node }, index) =>
        fails(index)
          ? after(conditions, { kind: 'fails', node, object: { kind: 'script', name } })
          : conditions,
      usualConditions,
    );
  const wins = (winner: number, conditions: Conditions, holders: readonly number[]): boolean =>
    settle(group, conditions, holders).every(({ masters }) => masters.length === 1 && masters[0] === winner);
  const indexes = [...contenders.keys()];
  const own = contenders.findIndex(({ node }) => node === stopping);
  if (
    wins(
      own,
      failWhere((index) => index === own),
      [own],
    )
  )
    return 'too-small';
  const isEnough = indexes.every((healthy) => {
    const conditions = failWhere((index) => index !== healthy);
    return indexes.every((holder) => wins(healthy, conditions, [holder]));
  });
  return isEnough ? 'enough' : 'uncertain';
}
