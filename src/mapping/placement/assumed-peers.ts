import type { Diagnostic } from '../../../grammar/source/diagnostic.ts';
import { reportMissingPeerConfigs } from '../../cluster/cluster-nodes.ts';
import { type FailoverCluster, listInstanceConfigsOfAllNodes } from '../../cluster/failover-cluster.ts';
import { findImpliedLead } from '../../cluster/implied-peer.ts';
import { normalizeLine } from '../../keepalived/assumed-settings.ts';
import { ownerPriority } from '../../keepalived/instances/vrrp-instance.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import type { Plan, PlanBody } from '../../plan/plan.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { computePreemptDelays, guessLeadOfPeers, translateNopreemptToStickiness } from '../model/scores.ts';
import { computeWeightRange, getEffectiveTrackEntries } from '../model/tracking.ts';

/**
 * Describes the peers of a plan that is made from one file: the priorities with which the plan is right, which
 * preflight compares, and the first thing that the file does not imply.
 */
export function describeAssumedPeers(
  cluster: FailoverCluster,
  groups: readonly MovingGroup[],
): Pick<PlanBody, 'assumedSettings' | 'unknownAboutPeers' | 'assumesHigherPeer'> {
  const peers = cluster.nodes.filter(({ file }) => file === undefined);
  if (peers.length === 0) return {};
  const assumedSettings = groups.flatMap(listSettingsOfPeer);
  const hasStaticEntries = cluster.configurations.some(({ directives }) =>
    directives.some(({ keywords: [keyword] }) => /^static_(ipaddress|routes|rules)$/.test(keyword ?? '')),
  );
  const [unknownAboutPeers] = [
    ...(peers.length > 1 ? ['the order of the peers'] : []),
    ...groups.flatMap((group) => findOpenQuestion(group) ?? []),
    ...(hasStaticEntries ? ['the static entries of the peer'] : []),
  ];
  // Some pairs have state BACKUP on both nodes. A file with a MASTER shows that this pair does not.
  const assumesHigherPeer =
    groups.every((group) => guessLeadOfPeers(group) >= 0) && groups.some(failsBackToPeer);
  return {
    assumedSettings: peers.flatMap(({ name: node }) => assumedSettings.map((setting) => ({ setting, node }))),
    ...(unknownAboutPeers !== undefined && { unknownAboutPeers }),
    ...(assumesHigherPeer && { assumesHigherPeer }),
  };
}

const failsBackToPeer = (group: MovingGroup): boolean => guessLeadOfPeers(group) > 0;

/** Returns the KP202 of a plan in which the stored scores overrule what the file implies. */
export function reportKeptScores(cluster: FailoverCluster, groups: readonly MovingGroup[]): Diagnostic[] {
  const kept = groups.filter(
    (group) => guessLeadOfPeers(group) !== guessLeadOfPeers({ ...group, hadEqualPeer: false }),
  );
  const [configuration] = cluster.configurations;
  const peers = cluster.nodes.filter(({ file }) => file === undefined);
  if (!configuration || peers.length === 0 || kept.length === 0) return [];
  const warning = reportMissingPeerConfigs(configuration, peers);
  return [
    {
      ...warning,
      detail:
        `The file implies a higher peer in ${joinWithAnd(kept.map(({ id }) => id))}, but the equal scores of the ` +
        'earlier plan are kept, so that an update moves no VIP. A first migration stops if the peer is higher.',
      help: `if the nodes are not migrated yet, translate into a new directory with the same options; or ${warning.help}`,
    },
  ];
}

export function rememberEqualPeer(group: MovingGroup, earlierPlan: Plan | undefined): MovingGroup {
  const earlier = earlierPlan?.instances.find((instance) => instance.group === group.id);
  const [given, peer] = earlier?.preempts && Array.isArray(earlier.nodes) ? earlier.nodes : [];
  const hadEqualPeer = peer && peer.priority === undefined && peer.score === given?.score;
  return hadEqualPeer ? { ...group, hadEqualPeer } : group;
}

/** A check that changes the priority by `step`, or a tracked file that changes it by any multiple, up to `reach`. */
interface Weight {
  readonly step: number;
  readonly reach: number;
}

function listWeights({ source }: MovingGroup): Weight[] {
  return getEffectiveTrackEntries(source).effects.flatMap((effect) => {
    const { reach } = computeWeightRange([effect], effect.node);
    return reach > 0
      ? { step: Math.abs(effect.weight), reach: effect.kind === 'file' ? 2 * reach : reach }
      : [];
  });
}

/**
 * Returns the largest difference of priorities with which the weights act as with a difference of 1. That is one less
 * than the smallest amount by which any failures on the two nodes can shift the difference.
 */
function findLargestEquivalentGap(weights: readonly Weight[]): number {
  // Bit `middle + n` is set if the checks can shift the difference by n.
  let [shifts, middle] = [1n, 0n];
  for (const { step, reach } of weights) {
    const steps = Math.floor(reach / step);
    for (let count = 0; count < 2 * steps; count++) shifts |= shifts << BigInt(step);
    middle += BigInt(steps * step);
  }
  const positive = BigInt.asUintN(ownerPriority, shifts >> (middle + 1n));
  return positive === 0n ? ownerPriority : Math.max(1, (positive & -positive).toString(2).length - 1);
}

/** True if priority 255 turns a weight into 0 on the given node. A peer would use that weight. */
function hasDisabledWeights({ source }: MovingGroup): boolean {
  return (
    listInstanceConfigsOfAllNodes(source).some(({ priority }) => priority.value === ownerPriority) &&
    getEffectiveTrackEntries(source).effects.some(({ hadWeight }) => hadWeight)
  );
}

/** True if the plan copies a preempt_delay to a peer. Preflight does not compare the length of that delay. */
function assumesDelayOfPeer(group: MovingGroup): boolean {
  return computePreemptDelays(group).length > 0 && guessLeadOfPeers(group) <= 0;
}

const [preempting, anyMode] = ['preempt, preempt_delay', 'preempt, preempt_delay, nopreempt'];

/** setting-differences.sh reads these settings. It accepts a peer that fits one range and one of its modes. */
function listSettingsOfPeer(group: MovingGroup): string[] {
  const listPriorities = createListerOfPriorities(group);
  return listInstanceConfigsOfAllNodes(group.source).flatMap((instance) =>
    [
      ...listPriorities(instance).map((text) => `priority ${text}`),
      ...(instance.masterKeepsNopreempt ? ['state MASTER keeps nopreempt'] : []),
    ].map((text) => `${normalizeLine(`vrrp_instance ${instance.name}`)} > ${text}`),
  );
}

function createListerOfPriorities(group: MovingGroup): (instance: VrrpInstance) => string[] {
  if (hasDisabledWeights(group)) return () => ['255 (which disables the weights)'];
  const weights = listWeights(group);
  const hasWeights = weights.length > 0;
  // Priority 255 would disable the weights of the peer.
  const highest = hasWeights ? ownerPriority - 1 : ownerPriority;
  const range = (least: number, most: number, modes: string): string =>
    `${Math.max(1, least)} to ${Math.max(0, Math.min(highest, most))}${hasWeights ? ' for these weights' : ''} (${modes})`;
  const staying = range(1, highest, 'nopreempt');
  if (group.following && !hasWeights) return () => [range(1, highest, anyMode)];
  if (group.following)
    return ({ preempts }) => [preempts.value ? 'and weights (that never move the primary)' : staying];
  if (translateNopreemptToStickiness(group).sticky) {
    const reach = weights.reduce((sum, weight) => sum + weight.reach, 0);
    return ({ priority: { value } }) => [
      staying,
      ...(value > reach ? [range(1, value - reach, preempting)] : []),
    ];
  }
  if (hasWeights && assumesDelayOfPeer(group)) return () => ['and weights (with a known delay)'];
  const lead = guessLeadOfPeers(group);
  const gap = findLargestEquivalentGap(weights);
  return ({ priority: { value } }) => {
    // Weights let any peer preempt, so its mode counts even if its priority is not higher.
    if (lead < 0) return [range(value - gap, value - 1, hasWeights ? 'preempt' : anyMode)];
    if (lead > 0) return [range(value + 1, value + gap, 'preempt')];
    if (hasWeights) return [range(value, value, 'preempt')];
    // With equal scores there is no failback, and neither is there to a higher peer with nopreempt.
    return [range(value, value, preempting), range(value, highest, 'nopreempt')];
  };
}

/** The priorities of a pair commonly differ by up to this much, as 150 and 100 do. */
const usualGap = 50;

/** Returns what the placement of a group depends on although the file does not imply it. */
function findOpenQuestion(group: MovingGroup): string | undefined {
  const weights = listWeights(group);
  const aboutWeights = `whether the weights move ${group.id}`;
  if (hasDisabledWeights(group)) return aboutWeights;
  if (group.following) return weights.length > 0 ? aboutWeights : undefined;
  if (translateNopreemptToStickiness(group).sticky) return `whether the peer has nopreempt in ${group.id}`;
  const lead = guessLeadOfPeers(group);
  const instances = listInstanceConfigsOfAllNodes(group.source);
  // preempt_delay needs state BACKUP on the preferred node too. Priority 254 leaves room only for an address owner.
  const isImplied = (instance: VrrpInstance): boolean =>
    findImpliedLead(instance, 1, true) === lead &&
    (lead < 0 || (instance.preemptDelayMs.value === 0 && instance.priority.value < ownerPriority - 1));
  if (lead === 0 || !instances.every(isImplied)) return `which node ${group.id} prefers`;
  if (weights.length > 0 && assumesDelayOfPeer(group)) return `the preempt_delay of the peer in ${group.id}`;
  const priority = instances[0]?.priority.value ?? 0;
  const likelyGap = lead < 0 ? Math.min(usualGap, priority - 1) : usualGap;
  return weights.length > 1 || findLargestEquivalentGap(weights) < likelyGap ? aboutWeights : undefined;
}
