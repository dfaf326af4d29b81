import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { listInstanceConfigsOfAllNodes } from '../../cluster/failover-cluster.ts';
import { computeMasterDownTimeMs, computeSkewTimeMs } from '../../keepalived/election.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import { type BoundDirective, findLinesByKeyword } from '../../keepalived/words/bound-directive.ts';
import {
  formatSeconds,
  tokenFactor,
  toleratedTokenTimeouts,
  vipTakeoverMs,
  voteDelayMs,
} from '../../plan/failover-time.ts';
import type { ClusterSettings, Downtime, Property } from '../../plan/plan.ts';
import { describeOriginOfClusterElement, explainLinesInReport, type RuleOutcome } from '../contribution.ts';
import { getMigrationAdviceForKeyword } from '../default-outcomes/index.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { decideWhichResourceAgentsToUse } from '../profile.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { chooseFencingMode, findQuorumDeviceHost, isFencingEnabled, waitsForThirdMachine } from '../rule.ts';
import {
  avoidsSchedulerPause,
  estimateDowntime,
  estimateFailoverTimeMs,
  estimateNodeFailureMs,
  estimateWaitForLostNodeMs,
} from './downtime.ts';
import { warnOfDrawbacksOfStandardAgents } from './profile-warnings.ts';

const name = 'failure-detection';

export const failureDetection: Rule = {
  name,
  sentence:
    'advert_int and down_timer_adverts become Corosync’s token timeout, chosen so that a dead node is noticed about as soon as with Keepalived',
  translateToPacemaker(context) {
    const failoverMs = Math.min(...context.groups.map(computeKeepalivedFailoverMs));
    const configuredToken = context.options.companion?.cluster.tokenMs;
    const { tokenMs, reason } = chooseCorosyncTokenTimeout(context, failoverMs);
    const afterMs = estimateNodeFailureMs(context, context.groups, tokenMs);
    const lines = context.groups
      .flatMap(({ source }) => listInstanceConfigsOfAllNodes(source))
      .map(({ advertIntervalMs, directive }) => advertIntervalMs.from ?? directive);
    const shortestMs = Math.round((reason ? tokenMs : shortestTokenMs) * tokenFactor + vipTakeoverMs);
    const isSlower = failoverMs < shortestMs + estimateWaitForLostNodeMs(context, tokenMs);
    const fidelity = isSlower ? 'approximate' : 'equivalent';
    const reasonPrefix = reason ? `${reason}; ` : '';
    // With replicated data, the fencing delay and the promotion take longer than the detection.
    const effect = context.groups.some(({ following }) => following)
      ? 'the token decides how soon the cluster begins to fence that node'
      : `with this token they are up on another node after about ${formatSeconds(afterMs)}`;
    const why =
      `${reasonPrefix}Keepalived took up to ${formatSeconds(failoverMs)} to take over the VIPs of a ` +
      `failed node; ${effect}`;
    const profile = decideWhichResourceAgentsToUse(context.options);
    return {
      cluster: {
        tokenMs,
        ...(configuredToken && { isTokenSet: true }),
        ...(shortensTokenHold(context, tokenMs) && { tokenHoldMs }),
        failoverMs: afterMs,
        downtime: estimateDowntimeOfAllSetups(context, tokenMs),
        origins: { token: describeOriginOfClusterElement(name, fidelity, why, lines) },
      },
      properties: avoidsSchedulerPause(context, profile) ? [buildTransitionDelay(context)] : [],
      outcomes: explainTranslationOfVrrpTimers(context, fidelity, tokenMs),
      diagnostics: [
        ...(failoverMs < shortestMs && !reason ? [warnOfSlowerFailover(failoverMs, afterMs, lines[0])] : []),
        ...(configuredToken && configuredToken.value < shortestTokenMs
          ? [
              report(pacemakerFindings.tokenWithoutRoom, {
                summary: `with a token of ${configuredToken.value} ms, nodes that only pause are considered failed`,
                at: configuredToken.at,
                help: `use ${shortestTokenMs} ms or more`,
              }),
            ]
          : []),
        ...(profile === 'fast'
          ? context.groups.flatMap((group) => warnOfSlowSequentialVipStart(group, tokenMs))
          : warnOfDrawbacksOfStandardAgents(context, tokenMs, (group) => computeKeepalivedDowntime([group]))),
      ],
    };
  },
};

function estimateDowntimeOfAllSetups(
  context: RuleContext,
  tokenMs: number,
): NonNullable<ClusterSettings['downtime']> {
  const estimate = (groups: readonly MovingGroup[]) => ({
    keepalived: computeKeepalivedDowntime(groups),
    standard: estimateDowntime(context, groups, 'standard', tokenMs),
    fast: estimateDowntime(context, groups, 'fast', tokenMs),
  });
  const { groups } = context;
  return {
    ...estimate(groups),
    ...(groups.length > 1 && { groups: groups.map((group) => ({ group: group.id, ...estimate([group]) })) }),
  };
}

/**
 * Returns the cluster property transition-delay, which makes failovers faster. In about half of all failovers, Pacemaker
 * finds CIB updates still pending and sleeps a full second. A short delay lets those updates finish first.
 * pcs accepts this value only with --force.
 */
function buildTransitionDelay(context: RuleContext): Property {
  const [delayMs, effect] = findQuorumDeviceHost(context.options)
    ? [voteDelayMs, 'Pacemaker begins before the vote of the quorum device, and then sleeps for two seconds']
    : [waitsForThirdMachine(context) ? 200 : 100, 'half of all failovers take a second longer'];
  const why = `without this delay, ${effect}; pcs accepts milliseconds only with --force`;
  const origin = describeOriginOfClusterElement(name, 'equivalent', why, []);
  return { name: 'transition-delay', value: `${delayMs}ms`, origin };
}

/**
 * An idle Corosync holds the token for almost a fifth of the token timeout before it passes it on. The vote of a quorum
 * device and the CIB updates after it each wait for the token. This shorter time costs 0.4 % of a processor core.
 */
const tokenHoldMs = 50;

/** Below the shortest token that kp2pcm chooses, Corosync's own value is about as short. */
const shortensTokenHold = (context: RuleContext, tokenMs: number): boolean =>
  waitsForThirdMachine(context) && tokenMs >= shortestTokenMs;

/**
 * With a short hold time, a shorter token tolerates the pause (see `computeToleratedPauseMs`). That makes up for a part
 * of the wait for the vote. A second hold time is the reserve for a node that wakes up.
 */
function shortenTokenForVote(context: RuleContext, tokenMs: number): number {
  if (isFencingEnabled(context) || !shortensTokenHold(context, tokenMs)) return tokenMs;
  const shorterMs = (computeWantedPauseMs(context.groups) + 2 * tokenHoldMs) / tokenFactor;
  return Math.max(shortestTokenMs, Math.min(tokenMs, Math.ceil(shorterMs / 10) * 10));
}

/**
 * Corosync's default token timeout, which kp2pcm uses as the minimum if fencing is on. With a shorter timeout, the
 * cluster would fence a node that has only paused briefly.
 */
const minTokenWithFencingMs = 3000;

/**
 * The minimum for a primary with fencing devices, whose promotion adds to the downtime. A node may then pause for 3.2 s,
 * about as long as with Keepalived's default timers.
 */
const minTokenWithPrimaryMs = 1600;

function getShortestSafeToken(context: RuleContext): { readonly tokenMs: number; readonly reason?: string } {
  if (!isFencingEnabled(context)) return { tokenMs: shortestTokenMs };
  const [tokenMs, source] =
    chooseFencingMode(context) === 'devices' && context.groups.some(({ following }) => following)
      ? [minTokenWithPrimaryMs, `${minTokenWithPrimaryMs} ms`]
      : [minTokenWithFencingMs, 'Corosync’s default'];
  return {
    tokenMs,
    reason: `the token timeout is ${source}, so that a node that pauses briefly is not fenced`,
  };
}

/** Returns the token timeout of the plan, for the settings that depend on it. */
export function chooseTokenMs(context: RuleContext): number {
  const failoverMs = Math.min(...context.groups.map(computeKeepalivedFailoverMs));
  return chooseCorosyncTokenTimeout(context, failoverMs).tokenMs;
}

/**
 * Chooses Corosync's token timeout. Normally the timeout is derived from Keepalived's timers. If it has another source,
 * such as kp2pcm.yaml, `reason` names that source.
 */
function chooseCorosyncTokenTimeout(
  context: RuleContext,
  failoverMs: number,
): { readonly tokenMs: number; readonly reason?: string } {
  const { companion } = context.options;
  const configured = companion?.cluster.tokenMs;
  if (configured) return { tokenMs: configured.value, reason: `as set in ${companion.file}` };
  const derivedMs = shortenTokenForVote(context, deriveTokenTimeoutFromVrrpTimers(context.groups));
  const shortest = getShortestSafeToken(context);
  const defaultChoice = derivedMs < shortest.tokenMs ? shortest : { tokenMs: derivedMs };
  const keptMs = readSavedTokenTimeoutIfStillValid(context, failoverMs) ?? defaultChoice.tokenMs;
  return keptMs === defaultChoice.tokenMs
    ? defaultChoice
    : { tokenMs: keptMs, reason: 'kept from the earlier plan' };
}

/**
 * Returns the Corosync token timeout that the previous run of kp2pcm chose, so that a new run does not change it
 * needlessly. Returns undefined if the timeout must be computed again, for example because advert_int has changed.
 */
function readSavedTokenTimeoutIfStillValid(
  context: RuleContext,
  currentFailoverMs: number,
): number | undefined {
  const { earlierPlan } = context.options;
  if (!earlierPlan) return undefined;
  const { tokenMs, fencing, isTokenSet } = earlierPlan.cluster;
  const earlierMs = Math.min(...earlierPlan.instances.map((instance) => instance.failoverMs));
  // Ignore a small change in Keepalived's failover time. Editing a priority changes that time slightly, and such an
  // edit should not change Corosync's token timeout.
  const hasSameTimers =
    Math.abs(earlierMs - currentFailoverMs) < Math.min(1000, earlierMs / 4, currentFailoverMs / 4);
  // Check that fencing was not turned on or off, because fencing needs a longer minimum token timeout.
  const hasSameFencing = (fencing !== 'none') === isFencingEnabled(context);
  // Without fencing, the token depends on its hold time.
  const hadShortHold = earlierPlan.cluster.tokenHoldMs !== undefined;
  if (fencing === 'none' && hadShortHold !== shortensTokenHold(context, tokenMs)) return undefined;
  // A token that was only the minimum for fencing rises with that minimum. It never falls, because a node would
  // then be fenced for a pause that it has survived so far.
  const wasMinimum = fencing !== 'none' && [minTokenWithFencingMs, minTokenWithPrimaryMs].includes(tokenMs);
  if (wasMinimum && tokenMs < getShortestSafeToken(context).tokenMs) return undefined;
  const isUsable = Number.isSafeInteger(tokenMs) && tokenMs >= shortestTokenMs;
  return isUsable && hasSameTimers && hasSameFencing && !isTokenSet ? tokenMs : undefined;
}

function explainTranslationOfVrrpTimers(
  { cluster }: RuleContext,
  fidelity: 'equivalent' | 'approximate',
  tokenMs: number,
): RuleOutcome[] {
  const timers = cluster.configurations.flatMap(({ instances, globals }) => [
    ...instances.flatMap(({ advertIntervalMs, directive }) => [
      advertIntervalMs.from,
      ...findLinesByKeyword(directive, 'down_timer_adverts'),
    ]),
    globals.downTimerAdverts.from,
  ]);
  const versions = cluster.configurations.flatMap(({ instances, globals }) => [
    ...instances.map(({ version }) => version.from),
    globals.vrrpVersion.from,
  ]);
  const reason = `VRRP's timers no longer decide when a silent node is considered failed. Corosync's token timeout does: ${tokenMs} ms for the whole cluster.`;
  return [
    ...explainLinesInReport(
      timers,
      fidelity,
      reason,
      getMigrationAdviceForKeyword(['vrrp_instance', 'advert_int']),
    ),
    ...explainLinesInReport(
      versions,
      'not-needed',
      'This line set the version of the VRRP protocol. The cluster does not use VRRP.',
    ),
  ];
}

/**
 * In a failover, the VIPs of a resource group may start one after the other. kp2pcm prints a warning if it expects the
 * last VIP to start more than this many milliseconds after the first.
 */
const toleratedVipStartSpreadMs = 2000;

function warnOfSlowSequentialVipStart(group: MovingGroup, tokenMs: number): Diagnostic | [] {
  const lastMs = estimateFailoverTimeMs(tokenMs, [group]);
  const first = group.addresses[0];
  const firstMs = first ? estimateFailoverTimeMs(tokenMs, [{ ...group, addresses: [first] }]) : lastMs;
  if (lastMs - firstMs <= toleratedVipStartSpreadMs) return [];
  return report(pacemakerFindings.lateAddresses, {
    summary:
      `after a node failure the last of the ${group.addresses.length} VIPs of ${group.id} is up about ` +
      `${formatSeconds(lastMs - firstMs)} after the first`,
    detail:
      `With Keepalived, all of them were up after ${formatSeconds(computeKeepalivedFailoverMs(group))}. ` +
      'Pacemaker starts them one after the other, in the order of keepalived.conf.',
    at: first?.address.first.from.directive.span,
    help:
      'list the most important VIPs first, or move some to another ' +
      `vrrp_instance${group.source.syncGroups.length > 0 ? ', outside the sync group' : ''}, ` +
      'because different groups start in parallel',
  });
}

function warnOfSlowerFailover(
  beforeMs: number,
  afterMs: number,
  line: BoundDirective | undefined,
): Diagnostic {
  return report(pacemakerFindings.fasterThanCorosync, {
    summary: `failover after a node failure takes about ${formatSeconds(afterMs)} instead of ${formatSeconds(beforeMs)}`,
    detail: `Corosync's token is at least ${shortestTokenMs} ms. With a shorter token, a node that pauses briefly is considered failed.`,
    at: line?.directive.span,
    help: 'if that is too slow, lower the token in migrate.sh and watch for false alarms',
  });
}

/**
 * The shortest Corosync token timeout that kp2pcm chooses. Corosync's network library checks its links every 200 ms.
 * With a timeout below 400 ms, a node that pauses briefly would be considered failed.
 */
const shortestTokenMs = 400;

/**
 * Returns the time that this BACKUP node needs to take over in Keepalived after the MASTER has failed
 * unexpectedly.
 */
function computeMasterDownIntervalMs(backup: VrrpInstance): number {
  return Math.round(computeMasterDownTimeMs(getVrrpTimers(backup), backup.priority.value));
}

function getVrrpTimers({ advertIntervalMs, downTimerAdverts, version }: VrrpInstance) {
  return {
    version: version.value,
    advertIntervalMs: advertIntervalMs.value,
    downTimerAdverts: downTimerAdverts.value,
  };
}

/**
 * Computes the downtime with Keepalived. In a planned move, the MASTER announces its stop in a last advert,
 * so the BACKUP waits only for the skew time.
 */
function computeKeepalivedDowntime(groups: readonly MovingGroup[]): Downtime {
  const computeSkewMs = (backup: VrrpInstance) =>
    Math.round(computeSkewTimeMs(getVrrpTimers(backup), backup.priority.value));
  return {
    plannedMoveMs: Math.max(...groups.map((group) => findShortestTakeoverTimeMs(group, computeSkewMs))),
    nodeFailureMs: Math.max(...groups.map(computeKeepalivedFailoverMs)),
  };
}

/**
 * Returns how long Keepalived needs at most to fail over this instance or sync group. The BACKUP node with the shortest
 * timeout takes over first, so its timeout is the result.
 */
export function computeKeepalivedFailoverMs(group: MovingGroup): number {
  return findShortestTakeoverTimeMs(group, computeMasterDownIntervalMs);
}

function findShortestTakeoverTimeMs(group: MovingGroup, getTimeMs: (backup: VrrpInstance) => number): number {
  const times = group.source.instances.flatMap(({ members }) => {
    const highest = Math.max(...members.map(({ configured }) => configured.priority.value));
    const backups = members.filter(({ configured }) => configured.priority.value < highest);
    return (backups.length > 0 ? backups : members).map(({ configured }) => getTimeMs(configured));
  });
  return Math.min(...times);
}

/**
 * Derives Corosync's token timeout from Keepalived's timers, so that a failover takes about as long as it did on
 * average with Keepalived.
 */
function deriveTokenTimeoutFromVrrpTimers(groups: readonly MovingGroup[]): number {
  const findShortestMs = (timeMs: (backup: VrrpInstance) => number) =>
    Math.min(...groups.map((group) => findShortestTakeoverTimeMs(group, timeMs)));
  const countTokenSteps = (failoverMs: number) => (failoverMs - vipTakeoverMs) / tokenFactor / tokenStepMs;
  const pauseSteps = Math.ceil(computeWantedPauseMs(groups) / toleratedTokenTimeouts / tokenStepMs);
  // The average failover is half an advert interval shorter than the worst case. The BACKUP's timer starts at the last
  // advert, and on average the MASTER fails halfway to the next one.
  const averageSteps = Math.round(
    countTokenSteps(
      findShortestMs((backup) => computeMasterDownIntervalMs(backup) - backup.advertIntervalMs.value / 2),
    ),
  );
  const worstCaseSteps = Math.floor(countTokenSteps(findShortestMs(computeMasterDownIntervalMs)));
  // Choose the Corosync token timeout that matches Keepalived's average failover time. Make it longer if a brief freeze
  // of a node would cause a failover. Keepalived's slowest failover is the limit for that increase.
  return Math.max(
    shortestTokenMs,
    tokenStepMs * Math.max(averageSteps, Math.min(pauseSteps, worstCaseSteps)),
  );
}

/** A node must be able to freeze for 2.5 advert intervals without a failover. */
function computeWantedPauseMs(groups: readonly MovingGroup[]): number {
  const getIntervalMs = ({ advertIntervalMs }: VrrpInstance): number => advertIntervalMs.value;
  return 2.5 * Math.min(...groups.map((group) => findShortestTakeoverTimeMs(group, getIntervalMs)));
}

const tokenStepMs = 50;
