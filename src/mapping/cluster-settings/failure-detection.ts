import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { configuredIn } from '../../cluster/failover-cluster.ts';
import { masterDownMs as masterDownOf, skewMs } from '../../keepalived/election.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import { type BoundDirective, childrenNamed } from '../../keepalived/words/bound-directive.ts';
import { pauseFactor, restMs, secondsInWords, tokenFactor } from '../../plan/failover-time.ts';
import type { Downtime, Property } from '../../plan/plan.ts';
import { isPlain } from '../addresses/virtual-address.ts';
import { assignOutcome, createOrigin, type RuleOutcome } from '../contribution.ts';
import { defaultWorkaroundOf } from '../default-outcomes/index.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { chooseProfile } from '../profile.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { isFencingEnabled } from '../rule.ts';
import { estimateDowntime, nodeFailureMs } from './downtime.ts';
import { warnOfStandardProfile } from './profile-warnings.ts';

const name = 'failure-detection';

export const failureDetection: Rule = {
  name,
  sentence:
    'advert_int and down_timer_adverts become Corosync’s token timeout, chosen so that failover is not slower than with Keepalived',
  apply(context) {
    const failoverMs = Math.min(...context.groups.map(keepalivedFailoverMs));
    const told = context.options.companion?.cluster.tokenMs;
    const { tokenMs, reason } = chooseToken(context, failoverMs);
    const afterMs = nodeFailureMs(tokenMs, context.groups);
    const lines = context.groups
      .flatMap(({ source }) => configuredIn(source))
      .map(({ advertIntervalMs, directive }) => advertIntervalMs.from ?? directive);
    const shortestMs = Math.round((reason ? tokenMs : shortestTokenMs) * tokenFactor + restMs);
    const slower = failoverMs < shortestMs;
    const fidelity = slower ? 'approximate' : 'equivalent';
    const chosen = reason ? `${reason}; ` : '';
    const why = `${chosen}Keepalived took up to ${secondsInWords(failoverMs)} to take over the VIPs of a failed node; with this token they are up on another node after about ${secondsInWords(afterMs)}`;
    const isFast = chooseProfile(context.options) === 'fast';
    return {
      cluster: {
        tokenMs,
        failoverMs: afterMs,
        downtime: {
          keepalived: keepalivedDowntime(context.groups),
          standard: estimateDowntime(context, 'standard', tokenMs),
          fast: estimateDowntime(context, 'fast', tokenMs),
        },
        origins: { token: createOrigin(name, fidelity, why, lines) },
      },
      properties: isFast ? [transitionDelay] : [],
      outcomes: assignTimerOutcomes(context, fidelity, tokenMs),
      diagnostics: [
        ...(slower && !reason ? [slowerThanBefore(failoverMs, afterMs, lines[0])] : []),
        ...(told && told.value < shortestTokenMs
          ? [
              report(pacemakerFindings.tokenWithoutRoom, {
                summary: `with a token of ${told.value} ms, nodes that only pause are considered failed`,
                at: told.at,
                help: `use ${shortestTokenMs} ms or more`,
              }),
            ]
          : []),
        ...(isFast
          ? context.groups.flatMap((group) => lateAddresses(group, tokenMs))
          : warnOfStandardProfile(context, tokenMs, (group) => keepalivedDowntime([group]))),
      ],
    };
  },
};

/** Only the fast profile sets it, because pcs takes milliseconds only with --force. */
const transitionDelay: Property = {
  name: 'transition-delay',
  value: '100ms',
  origin: createOrigin(
    name,
    'equivalent',
    'without this delay, half of all failovers take a second longer',
    [],
  ),
};

/** Corosync's default. With fencing, a shorter token gets a node switched off that has only paused. */
const fencedTokenMs = 3000;

const configuredReason = 'as set in ';

/** Corosync's token. It has a reason if something other than Keepalived's timers has decided. */
function chooseToken(
  context: RuleContext,
  failoverMs: number,
): { readonly tokenMs: number; readonly reason?: string } {
  const { companion } = context.options;
  const configured = companion?.cluster.tokenMs;
  if (configured) return { tokenMs: configured.value, reason: `${configuredReason}${companion.file}` };
  const derivedMs = tokenFor(context.groups);
  const usual =
    isFencingEnabled(context) && derivedMs < fencedTokenMs
      ? {
          tokenMs: fencedTokenMs,
          reason: 'Corosync’s default, so that a node that pauses briefly is not fenced',
        }
      : { tokenMs: derivedMs };
  const keptMs = earlierToken(context, failoverMs) ?? usual.tokenMs;
  return keptMs === usual.tokenMs ? usual : { tokenMs: keptMs, reason: 'kept from the earlier plan' };
}

/** The token of the earlier plan, unless the user has changed what it depends on: fencing, advert_int or kp2pcm.yaml. */
function earlierToken(context: RuleContext, failoverMs: number): number | undefined {
  const { earlierPlan } = context.options;
  if (!earlierPlan) return undefined;
  const { tokenMs, fencing, origins } = earlierPlan.cluster;
  const earlierMs = Math.min(...earlierPlan.instances.map((instance) => instance.failoverMs));
  // Other priorities change only the skew time: less than a second, and less than a third of the rest.
  const hasSameTimers = Math.abs(earlierMs - failoverMs) < Math.min(1000, earlierMs / 4, failoverMs / 4);
  const hasSameFencing = (fencing === 'devices') === isFencingEnabled(context);
  const wasConfigured = origins.token.why.startsWith(configuredReason);
  const isUsable = Number.isSafeInteger(tokenMs) && tokenMs >= shortestTokenMs;
  return isUsable && hasSameTimers && hasSameFencing && !wasConfigured ? tokenMs : undefined;
}

function assignTimerOutcomes(
  { cluster }: RuleContext,
  fidelity: 'equivalent' | 'approximate',
  tokenMs: number,
): RuleOutcome[] {
  const timers = cluster.configurations.flatMap(({ instances, globals }) => [
    ...instances.flatMap(({ advertIntervalMs, directive }) => [
      advertIntervalMs.from,
      ...childrenNamed(directive, 'down_timer_adverts'),
    ]),
    globals.downTimerAdverts.from,
  ]);
  const versions = cluster.configurations.flatMap(({ instances, globals }) => [
    ...instances.map(({ version }) => version.from),
    globals.vrrpVersion.from,
  ]);
  const reason = `This line helped to set the time after which an unresponsive node is considered failed. Corosync's token timeout now sets that time: ${tokenMs} ms for the whole cluster.`;
  return [
    ...assignOutcome(timers, fidelity, reason, defaultWorkaroundOf(['vrrp_instance', 'advert_int'])),
    ...assignOutcome(
      versions,
      'not-needed',
      'This line set the version of the VRRP protocol. The cluster does not use VRRP.',
    ),
  ];
}

/** A shorter delay between the first and the last address is not reported. */
const unnoticedMs = 2000;

function lateAddresses(group: MovingGroup, tokenMs: number): Diagnostic | [] {
  const lastMs = nodeFailureMs(tokenMs, [group]);
  const first = group.addresses[0];
  const firstMs = first ? nodeFailureMs(tokenMs, [{ ...group, addresses: [first] }]) : lastMs;
  if (lastMs - firstMs <= unnoticedMs) return [];
  return report(pacemakerFindings.lateAddresses, {
    summary: `after a node failure the last of the ${group.addresses.length} VIPs of ${group.id} is up about ${secondsInWords(lastMs - firstMs)} after the first`,
    detail: `With Keepalived, all of them were up after ${secondsInWords(keepalivedFailoverMs(group))}. Pacemaker starts them one after the other, in the order of keepalived.conf.`,
    at: first?.address.first.from.directive.span,
    help: group.addresses.every(isPlain)
      ? 'use --addresses migrating, so that the VIPs share one resource and start together'
      : `list the most important VIPs first, or move some to another vrrp_instance${group.source.syncGroups.length > 0 ? ', outside the sync group' : ''}, because different groups start in parallel`,
  });
}

function slowerThanBefore(beforeMs: number, afterMs: number, line: BoundDirective | undefined): Diagnostic {
  return report(pacemakerFindings.fasterThanCorosync, {
    summary: `failover after a node failure takes about ${secondsInWords(afterMs)} instead of ${secondsInWords(beforeMs)}`,
    detail: `Corosync's token is at least ${shortestTokenMs} ms. With a shorter token, a node that pauses briefly is considered failed.`,
    at: line?.directive.span,
    help: 'if that is too slow, lower the token in migrate.sh and watch for false alarms',
  });
}

/** libknet looks every 200 ms: with a shorter token, nodes that only pause for a moment are considered failed. */
const shortestTokenMs = 400;

/** Keepalived's time from an unexpected failure of the master to the takeover by this node. */
function masterDownMs(backup: VrrpInstance): number {
  return Math.round(masterDownOf(timersOf(backup), backup.priority.value));
}

function timersOf({ advertIntervalMs, downTimerAdverts, version }: VrrpInstance) {
  return {
    version: version.value,
    advertIntervalMs: advertIntervalMs.value,
    downTimerAdverts: downTimerAdverts.value,
  };
}

/** A master that stops says so in its last advert. Its backup then waits only for the skew time. */
function keepalivedDowntime(groups: readonly MovingGroup[]): Downtime {
  const skewOf = (backup: VrrpInstance) => Math.round(skewMs(timersOf(backup), backup.priority.value));
  return {
    plannedMoveMs: Math.max(...groups.map((group) => fastestBackup(group, skewOf))),
    nodeFailureMs: Math.max(...groups.map(keepalivedFailoverMs)),
  };
}

/** The longest that Keepalived's own takeover of a group takes: that of its fastest backup. */
export function keepalivedFailoverMs(group: MovingGroup): number {
  return fastestBackup(group, masterDownMs);
}

function fastestBackup(group: MovingGroup, takeoverMs: (backup: VrrpInstance) => number): number {
  const times = group.source.instances.flatMap(({ members }) => {
    const highest = Math.max(...members.map(({ configured }) => configured.priority.value));
    const backups = members.filter(({ configured }) => configured.priority.value < highest);
    return (backups.length > 0 ? backups : members).map(({ configured }) => takeoverMs(configured));
  });
  return Math.min(...times);
}

/**
 * The longest token with which failover is not slower than Keepalived's usually is. Longer where a pause of two and a half
 * adverts needs that, but never slower than Keepalived's longest.
 */
function tokenFor(groups: readonly MovingGroup[]): number {
  const least = (timeMs: (backup: VrrpInstance) => number) =>
    Math.min(...groups.map((group) => fastestBackup(group, timeMs)));
  const stepsFor = (failoverMs: number) => (failoverMs - restMs) / tokenFactor / tokenStepMs;
  const advertMs = least(({ advertIntervalMs }) => advertIntervalMs.value);
  const calm = Math.ceil((2.5 * advertMs) / pauseFactor / tokenStepMs);
  // On average the master fails between two adverts, and the backups count from the last one.
  const usual = Math.round(
    stepsFor(least((backup) => masterDownMs(backup) - backup.advertIntervalMs.value / 2)),
  );
  const longest = Math.floor(stepsFor(least(masterDownMs)));
  return Math.max(shortestTokenMs, tokenStepMs * Math.max(usual, Math.min(calm, longest)));
}

const tokenStepMs = 50;
