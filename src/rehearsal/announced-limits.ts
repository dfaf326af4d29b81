// This file has the limits that MIGRATION.md states. Each function reads the same figure as the report.

import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../plan/contents.ts';
import {
  estimateDowntimeByEvent,
  hasRedundantCorosyncLinks,
  hasVipsOnSeveralInterfaces,
} from '../plan/downtime-by-event.ts';
import { type EventCause, failoverEvents, listEventsOfCause } from '../plan/failover-events.ts';
import {
  linkPollIntervalMs,
  migrationOverlapMs,
  notifyDelayMs,
  plannedTakeoverMs,
  schedulerPauseMs,
} from '../plan/failover-time.ts';
import type { Plan } from '../plan/plan.ts';
import { listProtectionsFromSplitBrain, reliesOnQuorumAlone } from '../plan/protection.ts';
import { findGroupOfVip } from './probed-vips.ts';

/** A failure or its repair, in the cluster of a plan. */
export interface Situation {
  readonly plan: Plan;
  readonly cause: EventCause;
  readonly isRepair: boolean;
  /** True if a unit of Pacemaker has failed, which takes longer than a failed check. */
  readonly hasUnitFailed?: boolean;
  /** True if the judged VIP was on two nodes when the event began. For notify calls, any VIP counts. */
  readonly wasSplit?: boolean;
  /** If a check script fails: the time that Keepalived needs to notice that. */
  readonly detectionMs?: number | undefined;
}

/** The estimates of MIGRATION.md may be exceeded by 30 % or by 0.3 s. What it does not announce has no tolerance. */
export const isWithinLimit = (timeMs: number, limitMs: number): boolean =>
  limitMs > 0 && timeMs <= limitMs + Math.max(300, 0.3 * limitMs);

/** The time that Pacemaker and the simulated power switch need to fence a node. MIGRATION.md says to add it. */
const fencingMs = 2000;

export const isProtected = (plan: Plan): boolean => listProtectionsFromSplitBrain(plan).length > 0;

/** A link that returns ends a split brain only if the node has kept a VIP without that link. */
export const endsSplitBrain = ({ plan, cause, isRepair, wasSplit = false }: Situation): boolean =>
  !isProtected(plan) &&
  (cause === 'contact' || wasSplit) &&
  listEventsOfCause(cause, isRepair).includes('splitBrainEnds');

/** True if the old node takes part in the move. */
export const isOrderlyMove = (situation: Situation): boolean =>
  !(situation.cause === 'contact' && endsSplitBrain(situation)) &&
  listEventsOfCause(situation.cause, situation.isRepair).some((name) => failoverEvents[name].isOrderly);

/** True if the node on which the failure is caused must stop its VIPs, because the other nodes outnumber it. */
export const losesMajority = ({ plan, cause, isRepair }: Situation): boolean =>
  cause === 'contact' && !isRepair && listProtectionsFromSplitBrain(plan).includes('majority');

export const mayEndOnAnyNode = ({ cause, isRepair }: Situation): boolean =>
  listEventsOfCause(cause, isRepair).every((name) => failoverEvents[name].promisedHolder === 'one-node');

/**
 * Returns how long a VIP may be down, and how long its requests may fail. A VIP that stays must lose nothing.
 * @param hasMoved True if the VIP has changed its node.
 */
export function findAnnouncedTimes(
  situation: Situation,
  address: string,
  hasMoved: boolean,
): { readonly downtimeMs: number; readonly requestsMs: number } {
  const { plan, cause, isRepair } = situation;
  const estimates = estimateDowntimeByEvent(plan);
  const names = listEventsOfCause(cause, isRepair).filter(
    (name) =>
      (estimates?.[name].movesVips ?? true) &&
      (name !== 'failedService' || situation.hasUnitFailed) &&
      (name === 'splitBrainEnds' ? endsSplitBrain(situation) && (hasMoved || cause === 'contact') : hasMoved),
  );
  if (names.length === 0) return { downtimeMs: 0, requestsMs: 0 };
  // The report of a stored plan without estimates has only one figure.
  const findLongest = (key: 'pacemakerMs' | 'pacemakerRequestsMs'): number =>
    Math.max(...names.map((name) => estimates?.[name][key] ?? plan.cluster.failoverMs));
  const { services, notifiers } = getResourceLookupTables(plan);
  const group = findGroupOfVip(plan, address)?.group ?? '';
  const [firstMember] = listPrimitivesInGroupOrClone(plan, group);
  const awaitsService = firstMember !== undefined && services.includes(firstMember);
  const deviceMs = plan.cluster.fencing === 'devices' && !isOrderlyMove(situation) ? fencingMs : 0;
  const notifyMs = notifiers.some((notifier) => notifier.group === group) ? notifyDelayMs : 0;
  return {
    downtimeMs: findLongest(awaitsService ? 'pacemakerRequestsMs' : 'pacemakerMs') + deviceMs,
    requestsMs: findLongest('pacemakerRequestsMs') + deviceMs + notifyMs,
  };
}

/** Returns how long requests may fail after a script has failed: its own detection time, and then a planned move. */
export function findLimitOfFailedScript(situation: Situation, address: string): number | undefined {
  const { plan, isRepair, hasUnitFailed, detectionMs } = situation;
  if (detectionMs === undefined || isRepair || hasUnitFailed) return undefined;
  const move = findAnnouncedTimes({ plan, cause: 'leave', isRepair }, address, true);
  return detectionMs + plannedTakeoverMs + move.requestsMs;
}

/** Returns how long a VIP may have two owners. */
export function findAnnouncedOverlapMs(situation: Situation, address: string): number {
  const { plan, cause, isRepair } = situation;
  const { addresses, migrating } = getResourceLookupTables(plan);
  const migrates = addresses.some((vip) => vip.address === address && migrating.has(vip.resource));
  const isCutOff = cause === 'link' && !isRepair && !isProtected(plan) && !hasRedundantCorosyncLinks(plan);
  const losesQuorum =
    !isRepair &&
    (cause === 'contact' || cause === 'link') &&
    reliesOnQuorumAlone(plan.cluster, plan.nodes.length);
  return Math.max(
    losesQuorum ? schedulerPauseMs + (estimateDowntimeByEvent(plan)?.stop.pacemakerMs ?? 0) : 0,
    endsSplitBrain(situation) ? plan.cluster.failoverMs : 0,
    migrates && isOrderlyMove(situation) ? migrationOverlapMs : 0,
    isCutOff && hasVipsOnSeveralInterfaces(plan) ? linkPollIntervalMs : 0,
  );
}
