import { isReleaseAtLeast } from '../../../grammar/source/release.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone, profileOf } from '../../plan/contents.ts';
import { estimateDatabaseEvents } from '../../plan/database-events.ts';
import { parseDurationMs } from '../../plan/detection-time.ts';
import {
  estimateDowntimeOfScripts,
  findLongestFencingDelayMs,
  hasRedundantCorosyncLinks,
  hasVipsOnSeveralInterfaces,
  listServicesThatDelayMoves,
} from '../../plan/downtime-by-event.ts';
import { failoverEventNames, failoverEvents } from '../../plan/failover-events.ts';
import { splitBrainCodes } from '../../plan/failover-faults.ts';
import {
  computeToleratedPauseMs,
  formatSeconds,
  linkPollIntervalMs,
  migrationOverlapMs,
  notifyDelayMs,
  rebootDelayMs,
} from '../../plan/failover-time.ts';
import type { Plan, Primitive } from '../../plan/plan.ts';
import { findPromotionTime } from '../../plan/promotion-time.ts';
import { isPartOfLinkWait, rejoinS } from '../../plan/returning-link.ts';
import { estimateFailoverByChecks } from '../../plan/service-checks.ts';
import { migratingAgent } from '../../plan/vip-agents.ts';
import { findWarnings } from '../../plan/warnings.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import { canLostLinkCauseLastingSplitBrain, estimatePossibleEvents } from './gain-and-cost/situation.ts';
import { describeDelaysByUnits } from './unit-delays.ts';

/** Keepalived restarts no service. It fails over if a check notices the failure. */
function formatKeepalivedTimeOfFailedService(plan: Plan, kind: 'downMs' | 'requestsMs'): string {
  const timeMs = estimateFailoverByChecks(plan)?.[kind];
  if (timeMs === undefined) return 'depends on your checks';
  return timeMs === Infinity ? 'no failover' : formatDowntime(timeMs);
}

/** Formats a downtime so that a very short one does not look like none. */
export function formatDowntime(timeMs: number): string {
  return timeMs === 0 ? 'none' : formatSeconds(Math.max(100, timeMs));
}

/**
 * Returns the data for the "Downtime" section of MIGRATION.md. The table that compares Pacemaker with Keepalived is
 * empty for a stored plan without estimates.
 */
export function buildDowntimeSection(plan: Plan) {
  const { tokenMs, tokenHoldMs, failoverMs, fencing } = plan.cluster;
  const { primitives, migrating, notifiers } = getResourceLookupTables(plan);
  const events = estimatePossibleEvents(plan);
  const rows = failoverEventNames.flatMap((name) => {
    if (!events?.[name].movesVips) return [];
    const { title, isOrderly, isNewInPacemaker } = failoverEvents[name];
    const format = (timeMs: number) => (timeMs > 0 && !isOrderly ? 'up to ' : '') + formatDowntime(timeMs);
    const keepalived = isNewInPacemaker
      ? formatKeepalivedTimeOfFailedService(plan, 'downMs')
      : format(events[name].keepalivedMs);
    return {
      event: title,
      times: [keepalived, format(events[name].pacemakerMs)],
    };
  });
  const fencingDelayMs = findLongestFencingDelayMs(plan);
  const preemptionWaitMs = events?.failedWeightedCheck.movesVips ? events.death.keepalivedMs : 0;
  return {
    rows: joinRowsWithEqualTimes(rows),
    hasSeveralGroups: plan.instances.length > 1,
    requestRows: joinRowsWithEqualTimes(listEventsWithFailedRequests(plan)),
    scriptDowntimes: describeDowntimeOfScripts(plan),
    problemsToFixFirst: joinWithAnd([
      ...new Set(findWarnings(plan, ...splitBrainCodes).map(({ code }) => code)),
    ]),
    deletedVip: describeDeletedVip(plan),
    notifyDelay: notifiers.some(({ agent }) => runsScriptAsMaster(agent)) ? formatSeconds(notifyDelayMs) : '',
    overlap: formatSeconds(migrationOverlapMs),
    fencingDelay: fencingDelayMs > 0 ? formatSeconds(fencingDelayMs) : '',
    preemptionWait: preemptionWaitMs > 0 ? formatSeconds(preemptionWaitMs) : '',
    canSplit: events?.splitBrainEnds.movesVips ?? false,
    ...describeCorosyncLink(plan, rows.length > 0),
    linkWait:
      plan.resources.filter(isPartOfLinkWait).map(({ id }) => ({ id, seconds: `${rejoinS}` }))[0] ?? null,
    nodeFailure: formatSeconds(failoverMs),
    pause: formatSeconds(Math.floor(computeToleratedPauseMs(tokenMs, tokenHoldMs) / 100) * 100),
    isFenced: fencing !== 'none',
    fencingRetry: formatDuration(
      plan.properties.find(({ name }) => name === 'cluster-recheck-interval')?.value,
    ),
    diskDelays: describeDelaysByDisks(plan),
    databases: joinWithAnd(listFollowedClones(plan, true)),
    hasRedis: primitives.some(({ agent }) => agent === 'ocf:kp2pcm:redis'),
    hasPostgresql: primitives.some(({ agent }) => agent === 'ocf:kp2pcm:pgsqlms'),
    databaseRows: listDatabaseEvents(plan),
    awaited: joinWithAnd(listResourcesStartedBeforeVips(plan)),
    shortStops: joinWithAnd(
      listServicesThatDelayMoves(plan).flatMap(({ id, operations }) => {
        const stop = operations.find(({ name }) => name === 'stop')?.options;
        return stop?.['on-fail'] === 'ignore'
          ? `${id} after ${formatSeconds(parseDurationMs(stop['timeout'] ?? '20s'))}`
          : [];
      }),
    ),
    slowStops: joinWithAnd(listServicesThatDelayMoves(plan).map(({ id }) => id)),
    rebootDelay: formatSeconds(rebootDelayMs),
    unitDelays: describeDelaysByUnits(plan),
    migrates: migrating.size > 0,
    hasVirtualMac: primitives.some(({ agent }) => agent === 'ocf:kp2pcm:vmac'),
  };
}

const formatDuration = (duration: string | undefined): string =>
  duration === undefined ? '' : formatSeconds(parseDurationMs(duration));

/** Returns for how long a disk that is busy or missing can delay its group, or null if no group has a disk. */
function describeDelaysByDisks(plan: Plan): { busy: string; missing: string } | null {
  for (const { id, meta } of getResourceLookupTables(plan).groups) {
    const disk = listPrimitivesInGroupOrClone(plan, id).find(({ agent }) => agent.endsWith(':Filesystem'));
    if (!disk) continue;
    // The agent sends SIGTERM for half of the timeout, and then SIGKILL.
    const stop = disk.operations.find(({ name }) => name === 'stop');
    return {
      busy: formatDuration(stop?.options['timeout']),
      missing: formatDuration(meta['failure-timeout']),
    };
  }
  return null;
}

function describeCorosyncLink(plan: Plan, hasTable: boolean) {
  const hasOneLink = hasTable && !hasRedundantCorosyncLinks(plan);
  const isPolled = estimatePossibleEvents(plan)?.splitBrainEnds.movesVips && hasVipsOnSeveralInterfaces(plan);
  const hasLastingSplitBrain = canLostLinkCauseLastingSplitBrain(plan);
  return {
    hasOneLink,
    hasRiskOfOneLink: hasOneLink && (isPolled || hasLastingSplitBrain),
    linkPoll: isPolled ? formatSeconds(linkPollIntervalMs) : '',
    hasLastingSplitBrain,
  };
}

interface EventRow {
  readonly event: string;
  readonly times: readonly string[];
}

function joinRowsWithEqualTimes(rows: readonly EventRow[]): { events: string[]; times: readonly string[] }[] {
  return [...groupByKey(rows, ({ times }) => times.join()).values()].map((same) => ({
    events: same.map(({ event }) => event),
    times: same[0].times,
  }));
}

const runsScriptAsMaster = (notifier: Primitive): boolean =>
  [notifier, ...(notifier.attributesOnNodes ?? [])].some(
    ({ attributes }) => 'notify_master' in attributes || 'notify' in attributes,
  );

/** The kernel tells the watcher of the fast profile about a deleted VIP, so it needs less than this. */
const watcherReactionMs = 1000;

/** Returns the time until the cluster notices that another program has deleted a VIP, or null if there is no VIP. */
function describeDeletedVip(plan: Plan): { time: string; didKeepalivedNotice: boolean } | null {
  const { addresses, primitive } = getResourceLookupTables(plan);
  const timesMs = addresses.flatMap(({ resource }) => {
    const vip = primitive(resource);
    if (vip?.agent === migratingAgent && profileOf(plan) === 'fast') return watcherReactionMs;
    const interval = vip?.operations.find(({ name }) => name === 'monitor')?.options['interval'];
    return interval === undefined ? [] : parseDurationMs(interval);
  });
  if (timesMs.length === 0) return null;
  return {
    time: formatSeconds(timesMs.reduce((longest, timeMs) => Math.max(longest, timeMs))),
    // Since 2.0.0, a MASTER that loses a VIP becomes BACKUP, which starts an election (Keepalived's ChangeLog).
    didKeepalivedNotice: plan.release === undefined || isReleaseAtLeast(plan.release, '2.0.0'),
  };
}

/** Lists the events in which requests to the service fail for longer than the VIPs are down. */
function listEventsWithFailedRequests(plan: Plan): EventRow[] {
  const estimates = estimatePossibleEvents(plan);
  return failoverEventNames.flatMap((name) => {
    const estimate = estimates?.[name];
    if (!estimate?.movesVips || estimate.pacemakerRequestsMs === estimate.pacemakerMs) return [];
    const { title, isNewInPacemaker } = failoverEvents[name];
    const keepalived = isNewInPacemaker
      ? formatKeepalivedTimeOfFailedService(plan, 'requestsMs')
      : formatDowntime(estimate.keepalivedRequestsMs);
    return { event: title, times: [keepalived, formatDowntime(estimate.pacemakerRequestsMs)] };
  });
}

/** Lists the faults of a database server, each with the time of the slowest database. */
function listDatabaseEvents(plan: Plan) {
  const events = (plan.followed ?? []).flatMap((followed) => estimateDatabaseEvents(plan, followed));
  return [...groupByKey(events, ({ title }) => title)].map(([event, all]) => {
    const timeMs = Math.max(...all.map(({ downtimeMs }) => downtimeMs));
    return { event, time: (timeMs > 0 ? 'up to ' : '') + formatDowntime(timeMs) };
  });
}

/** Lists the scripts that can interrupt a VIP, each with these VIPs and the longest of their downtimes. */
export function describeDowntimeOfScripts({ instances }: Plan) {
  const vips = instances.flatMap((instance) =>
    instance.addresses.map((vip) => ({
      address: vip.address,
      changesMac: vip.leaves !== undefined,
      ...estimateDowntimeOfScripts(instance, vip),
    })),
  );
  return (['migrate', 'rollback'] as const).flatMap((script) => {
    const interrupted = vips.filter((vip) => vip[script] > 0);
    if (interrupted.length === 0) return [];
    return {
      script: `${script}.sh`,
      changesMac: interrupted.some(({ changesMac }) => changesMac),
      vips: joinWithAnd([...new Set(interrupted.map(({ address }) => address))]),
      time: formatSeconds(interrupted.reduce((longest, vip) => Math.max(longest, vip[script]), 0)),
    };
  });
}

/**
 * Lists the resources that a VIP must wait for: services that start before it in its group, and clones whose time for
 * a promotion is not known.
 */
export function listResourcesStartedBeforeVips(plan: Plan): string[] {
  const { services } = getResourceLookupTables(plan);
  const before = plan.instances.flatMap(({ group, addresses }) => {
    const members = listPrimitivesInGroupOrClone(plan, group);
    const first = members.findIndex(({ id }) => id === addresses[0]?.resource);
    return members.slice(0, Math.max(0, first)).filter((member) => services.includes(member));
  });
  return [...new Set([...listFollowedClones(plan, false), ...before.map(({ id }) => id)])];
}

function listFollowedClones(plan: Plan, isTimeKnown: boolean): string[] {
  const followed = (plan.followed ?? []).filter(
    ({ group }) => (findPromotionTime(plan, group) !== undefined) === isTimeKnown,
  );
  return [...new Set(followed.map(({ resource }) => resource))];
}
