import { getResourceLookupTables, profileOf } from './contents.ts';
import {
  getKnetLinkTimeoutMs,
  linkPollIntervalMs,
  schedulerPauseMs,
  vipTakeoverMs,
} from './failover-time.ts';
import type { AgentProfile, AttributeRule, DowntimeBySetup, Plan, PlanInstance } from './plan.ts';
import { listProtectionsFromSplitBrain } from './protection.ts';

/**
 * The events that move VIPs. Each failure hits the active node.
 * - `stop`: Keepalived is stopped, or the node goes into standby or shuts down.
 * - `failback`: the preferred node has recovered, and takes its VIPs back.
 * - `failedCheck`: a check without a weight fails, which means FAULT in Keepalived.
 * - `failedWeightedCheck`: a check with a weight fails, and another node gets the higher priority.
 * - `lostLink`: the interface of the VIPs loses its link.
 * - `death`: the node loses power or crashes.
 * - `splitBrainEnds`: nodes that both hold the VIPs regain contact.
 */
export const downtimeEvents = [
  'stop',
  'failback',
  'failedCheck',
  'failedWeightedCheck',
  'lostLink',
  'death',
  'splitBrainEnds',
] as const;
export type DowntimeEvent = (typeof downtimeEvents)[number];

/** The longest time in which a VIP does not answer because of one event, before and after the migration. */
export interface EventDowntime {
  /** False if the event moves no VIP in this cluster, such as a failback with nopreempt. */
  readonly movesVips: boolean;
  readonly keepalivedMs: number;
  readonly pacemakerMs: number;
}

/**
 * Estimates the downtime of the VIPs in each event. The figures include the wait for a watchdog and the delay of a
 * fencing device. They do not include the time that the device itself needs, nor that of services which start before
 * the VIPs. Returns undefined for a plan that was written before kp2pcm 0.3.0.
 */
export function estimateDowntimeByEvent(
  plan: Plan,
  profile: AgentProfile = profileOf(plan),
): Readonly<Record<DowntimeEvent, EventDowntime>> | undefined {
  const { downtime } = plan.cluster;
  if (!downtime) return undefined;
  const figuresByGroup = new Map(downtime.groups?.map((figures) => [figures.group, figures]));
  const fencingDelayMs = findLongestFencingDelayMs(plan);
  const groups = plan.instances.map((instance) => ({
    events: listEventsThatMoveGroup(plan, instance),
    times: estimateTimesOfGroup(
      plan,
      figuresByGroup.get(instance.group) ?? downtime,
      profile,
      fencingDelayMs,
    ),
  }));
  const estimate = (event: DowntimeEvent): EventDowntime => {
    const moved = groups.filter(({ events }) => events[event]);
    const times = (moved.length > 0 ? moved : groups).map((group) => group.times[event]);
    return {
      movesVips: moved.length > 0,
      keepalivedMs: Math.max(0, ...times.map(([keepalivedMs]) => keepalivedMs)),
      pacemakerMs: Math.max(0, ...times.map(([, pacemakerMs]) => pacemakerMs)),
    };
  };
  return {
    stop: estimate('stop'),
    failback: estimate('failback'),
    failedCheck: estimate('failedCheck'),
    failedWeightedCheck: estimate('failedWeightedCheck'),
    lostLink: estimate('lostLink'),
    death: estimate('death'),
    splitBrainEnds: estimate('splitBrainEnds'),
  };
}

/** True if Corosync has a further link, so that a node stays in the cluster when one of its interfaces fails. */
export function hasRedundantCorosyncLinks({ nodes }: Pick<Plan, 'nodes'>): boolean {
  return nodes.every(({ addresses }) => addresses.length > 1);
}

function estimateTimesOfGroup(
  plan: Plan,
  figures: DowntimeBySetup,
  profile: AgentProfile,
  fencingDelayMs: number,
): Record<DowntimeEvent, readonly [keepalivedMs: number, pacemakerMs: number]> {
  const { keepalived, [profile]: pacemaker } = figures;
  const moveMs = pacemaker.plannedMoveMs;
  const deathMs = pacemaker.nodeFailureMs + fencingDelayMs;
  // While the agent detects the lost link, Corosync switches to its other link.
  const linkDetectionMs = Math.max(
    getKnetLinkTimeoutMs(plan.cluster.tokenMs, 2) + vipTakeoverMs,
    profile === 'standard' ? linkPollIntervalMs : 0,
  );
  return {
    // A MASTER that stops or enters FAULT removes its VIPs, and the BACKUP adds them after its skew time.
    stop: [keepalived.plannedMoveMs, moveMs],
    failedCheck: [keepalived.plannedMoveMs, moveMs],
    // A MASTER that is preempted keeps its VIPs until the new MASTER has added them.
    failback: [0, moveMs],
    failedWeightedCheck: [0, moveMs],
    // A MASTER without a link cannot send its last advert, so the BACKUP waits as long as for a dead node.
    lostLink: [
      keepalived.nodeFailureMs,
      hasRedundantCorosyncLinks(plan) ? linkDetectionMs + moveMs : deathMs,
    ],
    death: [keepalived.nodeFailureMs, deathMs],
    // One MASTER steps down. Pacemaker stops the VIPs on both nodes, and then starts them on one, in either profile.
    splitBrainEnds: [0, Math.max(moveMs, vipTakeoverMs) + schedulerPauseMs],
  };
}

function listEventsThatMoveGroup(plan: Plan, instance: PlanInstance): Record<DowntimeEvent, boolean> {
  const { locations, setting } = getResourceLookupTables(plan);
  const { group, nodes, addresses, preempts } = instance;
  const interfaces = new Set(addresses.flatMap((address) => Object.values(address.interfaces)));
  const isAboutLinkOfVips = ({ attribute }: { readonly attribute: string }): boolean =>
    (setting.get(attribute) ?? []).some(({ attributes }) => interfaces.has(attributes['interface'] ?? ''));
  const rules = (locations.get(group) ?? []).flatMap((rule) =>
    (rule.kind === 'rule' || rule.kind === 'score-attribute') && /^(?:track|ping)-/.test(rule.origin.rule)
      ? rule
      : [],
  );
  const checks = rules.filter((rule) => !isAboutLinkOfVips(rule));
  const weights = checks.flatMap(getWeightOfRule);
  const [best = 0, second = 0] = nodes.map(({ score }) => score).sort((a, b) => b - a);
  const isFollower = plan.followed?.some((followed) => followed.group === group) ?? false;
  const canMove = nodes.length > 1;
  const canPreempt = canMove && preempts && !isFollower;
  return {
    stop: canMove,
    failback: canPreempt && best > second,
    failedCheck: canMove && weights.length < checks.length,
    failedWeightedCheck: canPreempt && weights.reduce((sum, weight) => sum + weight, 0) > best - second,
    lostLink: canMove && (!hasRedundantCorosyncLinks(plan) || checks.length < rules.length),
    death: canMove,
    splitBrainEnds: canMove && listProtectionsFromSplitBrain(plan).length === 0,
  };
}

/** Returns by how much a rule can change a score, or nothing if the rule bans the node. A file can hold any weight. */
function getWeightOfRule(rule: Exclude<AttributeRule, { kind: 'unreported' }>): number[] {
  if (rule.kind === 'score-attribute') return [Infinity];
  return rule.score === '-INFINITY' ? [] : [Math.abs(rule.score)];
}

const msPerUnit: Readonly<Record<string, number>> = { ms: 1, m: 60_000, h: 3_600_000 };

/** Returns the longest time for which Pacemaker waits before it uses a fencing device. */
export function findLongestFencingDelayMs(plan: Plan): number {
  // pcmk_delay_base can also be a list with one delay for each node, such as "lb1:5s;lb2:0".
  const delays = getResourceLookupTables(plan).fenceDevices.flatMap(({ attributes }) =>
    [attributes['pcmk_delay_base'], attributes['pcmk_delay_max']].flatMap((text = '') => text.split(/[; ]/)),
  );
  const toMs = (delay = '') => {
    const [, count = '0', unit = ''] = /(?:^|:)(\d{1,9})(ms|m|h)?[a-z]*$/.exec(delay) ?? [];
    return Number(count) * (msPerUnit[unit] ?? 1000);
  };
  // Pacemaker adds this delay if the lost node ran the primary.
  const forPrimary = plan.properties.find(({ name }) => name === 'priority-fencing-delay')?.value;
  return Math.max(0, ...delays.map(toMs)) + toMs(forPrimary);
}
