import { groupByKey } from '../../collections/group-by-key.ts';
import { ElementIds } from '../../plan/element-ids.ts';
import {
  memberTimes,
  quorumDeviceTimeoutFactor,
  quorumVoteMs,
  schedulerPauseMs,
  tokenFactor,
  vipTakeoverMs,
  voteDelayMs,
} from '../../plan/failover-time.ts';
import type { AgentProfile, Downtime } from '../../plan/plan.ts';
import { chooseResourceAgentForVip, ipAddr2Agent } from '../addresses/address-agent.ts';
import { mergeVipsIntoSharedResources } from '../addresses/virtual-address.ts';
import type { MovingAddress, MovingGroup } from '../model/moving-group.ts';
import { chooseFencingMode, findQuorumDeviceHost, type RuleContext, waitsForThirdMachine } from '../rule.ts';
import { quorumDeviceTimers } from './quorum-device.ts';
import { chooseWatchdogTimeouts } from './watchdog.ts';

/**
 * Estimates how long a VIP is down at most, both in a planned move and after a node failure. The estimate depends on
 * `profile`, the value of the option --agents (standard or fast).
 */
export function estimateDowntime(
  context: RuleContext,
  chosenGroups: readonly MovingGroup[],
  profile: AgentProfile,
  tokenMs: number,
): Downtime {
  const groups = chosenGroups.map((group) => copyGroupWithOtherResourceAgents(group, profile));
  const services = context.options.companion?.services ?? [];
  const waitsForService = services.some(({ place }) => place.kind === 'follows' && place.start === 'before');
  // In a group with a service, only the first member moves without downtime.
  const stopsSomeVip = (group: MovingGroup): boolean =>
    waitsForService ||
    (context.services.all.some(({ home }) => home?.id === group.id) &&
      estimateStartAndStopTimes(group).length > 1);
  const moveMs = Math.max(0, ...groups.map((group) => estimatePlannedMoveMs(group, stopsSomeVip(group))));
  // A node attribute that changes during the move interrupts it, and Pacemaker then waits for transition-delay again.
  const waits = moveMs > 0 && waitsForThirdMachine(context) && avoidsSchedulerPause(context, profile);
  return {
    plannedMoveMs: moveMs + (waits ? voteDelayMs : 0),
    nodeFailureMs: estimateNodeFailureMs(context, groups, tokenMs),
  };
}

/**
 * True if the plan avoids the scheduler's pause with transition-delay. With fencing, a failover takes so long that this
 * second matters only if the user asks for speed, or to make up for the wait for a quorum device.
 */
export function avoidsSchedulerPause(context: RuleContext, profile: AgentProfile): boolean {
  const fencing = chooseFencingMode(context);
  const hasQuorumDevice = findQuorumDeviceHost(context.options) !== undefined;
  return profile === 'fast' || fencing === 'none' || (fencing === 'devices' && hasQuorumDevice);
}

/** Estimates the time from a node failure until all VIPs of these groups are up again, with all waits. */
export function estimateNodeFailureMs(
  context: RuleContext,
  groups: readonly MovingGroup[],
  tokenMs: number,
): number {
  const mayPause = groups.some(({ profile }) => !avoidsSchedulerPause(context, profile));
  const waitMs = estimateWaitForLostNodeMs(context, tokenMs) + (mayPause ? schedulerPauseMs : 0);
  return estimateFailoverTimeMs(tokenMs, groups) + waitMs;
}

/**
 * Returns how long the nodes wait after Corosync has noticed a lost node. They wait for the vote of a quorum device,
 * which may notice the loss later, or for each other's updates, and for the watchdog of that node.
 */
export function estimateWaitForLostNodeMs(context: RuleContext, tokenMs: number): number {
  const watchdogMs = (chooseWatchdogTimeouts(context, tokenMs)?.waitS ?? 0) * 1000;
  if (!findQuorumDeviceHost(context.options))
    return watchdogMs + (waitsForThirdMachine(context) ? voteDelayMs : 0);
  const lagMs = quorumDeviceTimers.timeoutMs * quorumDeviceTimeoutFactor - tokenMs * tokenFactor;
  return Math.max(0, Math.round(lagMs)) + quorumVoteMs + watchdogMs;
}

/** Estimates the time from a node failure until all VIPs of these groups are up on another node, if nothing waits. */
export function estimateFailoverTimeMs(tokenMs: number, groups: readonly MovingGroup[]): number {
  const starts = groups.map((group) => sum(estimateStartAndStopTimes(group).map(({ startMs }) => startMs)));
  // The failover time is the sum of Corosync's failure detection, Pacemaker's reaction and the start of the VIPs. The
  // measured reaction time (`vipTakeoverMs`) already includes the start of one VIP, so do not count that start twice.
  return Math.round(
    tokenMs * tokenFactor +
      vipTakeoverMs +
      Math.max(memberTimes.kp2pcmAgent.startMs, ...starts) -
      memberTimes.kp2pcmAgent.startMs,
  );
}

/**
 * Estimates the downtime of a planned move. Pacemaker stops the members of a group in reverse order and then
 * starts them in order, so the last VIP is down for the whole time.
 */
export function estimatePlannedMoveMs(group: MovingGroup, stopsForService = false): number {
  const migrates =
    group.profile === 'fast' &&
    !group.following &&
    !stopsForService &&
    !group.addresses.some(usesDuplicateAddressDetection);
  return migrates ? 0 : sum(estimateStartAndStopTimes(group).map(({ startMs, stopMs }) => startMs + stopMs));
}

/**
 * Returns a copy of the resource group as it would be with `--agents standard` or `--agents fast`. The copy is used to
 * estimate the downtime with both options.
 */
function copyGroupWithOtherResourceAgents(group: MovingGroup, profile: AgentProfile): MovingGroup {
  if (group.profile === profile) return group;
  if (profile === 'fast') return mergeVipsIntoSharedResources({ ...group, profile }, new ElementIds());
  const addresses = group.addresses.map((vip, index) => ({ ...vip, id: `${index}`, isListed: false }));
  return { ...group, profile, addresses };
}

/** Returns the estimated start and stop times of the group's virtual MAC interfaces and VIP resources. */
function estimateStartAndStopTimes(group: MovingGroup) {
  const { ipAddr2, furtherIpAddr2, kp2pcmAgent, withDuplicateDetection } = memberTimes;
  const vips = [...groupByKey(group.addresses, ({ id }) => id).values()].map(([vip], index) => {
    if (vip.isListed) return kp2pcmAgent;
    if (usesDuplicateAddressDetection(vip)) return withDuplicateDetection;
    const { agent } = chooseResourceAgentForVip(vip.address.first, group);
    if (agent !== ipAddr2Agent) return kp2pcmAgent;
    return index === 0 ? ipAddr2 : furtherIpAddr2;
  });
  return [...group.vmacs.map(() => kp2pcmAgent), ...vips];
}

function usesDuplicateAddressDetection({ address: { first } }: MovingAddress): boolean {
  return first.address.family === 'ipv6' && first.unusual.includes('-nodad');
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
