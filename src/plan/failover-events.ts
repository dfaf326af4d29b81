// This file has the one table of events. MIGRATION.md, the browser page, `verify`, `rehearse` and the measurements
// read it. The last three have a record with all causes or all events as keys, so a new one must be handled there.

import { schedulerPauseMs, vipTakeoverMs } from './failover-time.ts';
import type { Downtime } from './plan.ts';

/** The ways in which the active node can fail, in the order in which a rehearsal causes them. */
export const eventCauses = ['check', 'leave', 'link', 'death', 'contact'] as const;
export type EventCause = (typeof eventCauses)[number];

/** What decides the times of one resource group. `downtime-by-event.ts` derives it from the plan. */
export interface GroupFigures {
  readonly keepalived: Downtime;
  readonly moveMs: number;
  readonly deathMs: number;
  readonly lostLinkMs: number;
  /** The time by which the group's own services prolong a move, when they stop and when they start. */
  readonly services: { readonly stopMs: number; readonly startMs: number };
  /** The longest time until a check without a weight, a check with a weight, or a service is known to have failed. */
  readonly detection: Readonly<Record<'check' | 'weightedCheck' | 'service', TimePair>>;
}

/** What decides whether an event moves one resource group. */
export interface GroupTraits {
  readonly canMove: boolean;
  readonly failsBack: boolean;
  readonly hasCheck: boolean;
  readonly hasEffectiveWeights: boolean;
  readonly needsService: boolean;
  readonly noticesLostLink: boolean;
  readonly isProtectedFromSplitBrain: boolean;
}

export type TimePair = readonly [keepalivedMs: number, pacemakerMs: number];

export interface FailoverEvent {
  readonly title: string;
  /** The failures that cause the event. With `isRepair`, their repair causes it. */
  readonly causes: readonly EventCause[];
  readonly isRepair?: true;
  /** `best-node` is the node that Keepalived would elect. `one-node` is any node, as long as it is the only one. */
  readonly promisedHolder: 'best-node' | 'one-node';
  /** True if the old node takes part in the move, so that its VIPs and scripts stop in a defined order. */
  readonly isOrderly: boolean;
  /** True if Keepalived has no such event, so that only the times of Pacemaker mean something. */
  readonly isNewInPacemaker?: true;
  readonly movesGroup: (traits: GroupTraits) => boolean;
  /** The time in which the VIPs are down. */
  readonly estimateDowntime: (figures: GroupFigures) => TimePair;
  /** The further time in which the VIPs are up on a node whose service has failed. */
  readonly estimateDelay?: (figures: GroupFigures) => TimePair;
}

const table = {
  stop: {
    title: 'The active node stops (standby, reboot)',
    causes: ['leave'],
    promisedHolder: 'best-node',
    isOrderly: true,
    movesGroup: ({ canMove }) => canMove,
    // A MASTER that stops or enters FAULT removes its VIPs, and the BACKUP adds them after its skew time.
    estimateDowntime: ({ keepalived, moveMs }) => [keepalived.plannedMoveMs, moveMs],
  },
  failback: {
    title: 'Failback to the preferred node',
    causes: eventCauses,
    isRepair: true,
    promisedHolder: 'best-node',
    isOrderly: true,
    movesGroup: ({ failsBack }) => failsBack,
    // A MASTER that is preempted keeps its VIPs until the new MASTER has added them.
    estimateDowntime: ({ moveMs }) => [0, moveMs],
  },
  failedCheck: {
    title: 'A check without a weight fails',
    causes: ['check'],
    promisedHolder: 'best-node',
    isOrderly: true,
    movesGroup: ({ canMove, hasCheck }) => canMove && hasCheck,
    estimateDowntime: ({ keepalived, moveMs }) => [keepalived.plannedMoveMs, moveMs],
    estimateDelay: ({ detection }) => detection.check,
  },
  failedWeightedCheck: {
    title: 'A check with a weight fails',
    causes: ['check'],
    promisedHolder: 'best-node',
    isOrderly: true,
    movesGroup: ({ hasEffectiveWeights }) => hasEffectiveWeights,
    estimateDowntime: ({ moveMs }) => [0, moveMs],
    // The BACKUP ignores adverts with a lower priority, so it waits as long as for a dead node.
    estimateDelay: ({ keepalived, detection: { weightedCheck } }) => [
      weightedCheck[0] + keepalived.nodeFailureMs,
      weightedCheck[1],
    ],
  },
  failedService: {
    title: 'A service fails, and its restart fails too',
    causes: ['check'],
    promisedHolder: 'best-node',
    isOrderly: true,
    isNewInPacemaker: true,
    movesGroup: ({ canMove, needsService }) => canMove && needsService,
    estimateDowntime: ({ moveMs }) => [0, moveMs],
    estimateDelay: ({ detection }) => detection.service,
  },
  lostLink: {
    title: 'The active node loses its link',
    causes: ['link'],
    promisedHolder: 'best-node',
    isOrderly: false,
    movesGroup: ({ canMove, noticesLostLink }) => canMove && noticesLostLink,
    // A MASTER without a link cannot send its last advert, so the BACKUP waits as long as for a dead node.
    estimateDowntime: ({ keepalived, lostLinkMs }) => [keepalived.nodeFailureMs, lostLinkMs],
  },
  death: {
    title: 'The active node dies',
    causes: ['death'],
    promisedHolder: 'best-node',
    isOrderly: false,
    movesGroup: ({ canMove }) => canMove,
    estimateDowntime: ({ keepalived, deathMs }) => [keepalived.nodeFailureMs, deathMs],
  },
  lostContact: {
    title: 'The nodes lose contact, and the active node must give way',
    causes: ['contact'],
    promisedHolder: 'one-node',
    isOrderly: false,
    movesGroup: ({ canMove, isProtectedFromSplitBrain }) => canMove && isProtectedFromSplitBrain,
    // Keepalived keeps the VIPs up on both sides.
    estimateDowntime: ({ deathMs }) => [0, deathMs],
  },
  splitBrainEnds: {
    title: 'The nodes regain contact after a split brain',
    // A node that has lost Corosync's only link keeps the VIPs that do not need that link.
    causes: ['contact', 'link'],
    isRepair: true,
    promisedHolder: 'best-node',
    isOrderly: false,
    movesGroup: ({ canMove, isProtectedFromSplitBrain }) => canMove && !isProtectedFromSplitBrain,
    // One MASTER steps down. Pacemaker stops the VIPs on both nodes, and then starts them on one, in either profile.
    estimateDowntime: ({ moveMs }) => [0, Math.max(moveMs, vipTakeoverMs) + schedulerPauseMs],
  },
} as const satisfies Record<string, FailoverEvent>;

export type FailoverEventName = keyof typeof table;
export const failoverEvents: Readonly<Record<FailoverEventName, FailoverEvent>> = table;
/** The names of the events, in the order of the table in MIGRATION.md. */
export const failoverEventNames = Object.keys(table) as readonly FailoverEventName[];

/** Returns the events that a failure or its repair can lead to. */
export function listEventsOfCause(cause: EventCause, isRepair: boolean): FailoverEventName[] {
  return failoverEventNames.filter(
    (name) =>
      failoverEvents[name].causes.includes(cause) && (failoverEvents[name].isRepair ?? false) === isRepair,
  );
}
