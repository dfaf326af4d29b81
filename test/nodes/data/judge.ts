import type { NodeName } from './data-nodes.ts';
import { type EventName, isCrash, isCut, isFailover, isPlannedMove, isReplicaFault } from './sequence.ts';
import {
  hasTimeLimit,
  isProtected,
  mayHaveLostMemory,
  mayNeedAdministrator,
  mustStayWritable,
  type Situation,
  sparesPrimary,
} from './situation.ts';
import { switchRestartS } from './switch-faults.ts';
import type { WriteCounts } from './write-counts.ts';

/** The manual promises that no event loses the writes of a longer time. */
export const lossLimitS = 15;
/** A replica that has caught up lacks only the writes that were on their way. */
const lossInFlightS = 2;

/** A client waits this long for an answer before it connects again, so it can notice the end of an outage that late. */
const clientTimeoutS = 2;
/** With fencing devices and a quorum device, the death of the primary costs no more, whatever the report says. */
const deathLimitS = 8;
/** A promotion may take as long as the replay needs. This leaves room for the estimate, but not for a second replay. */
const replayFactor = 1.25;
/** After the switch is back, the nodes must find each other, start the checks and promote a server in this time. */
const regroupingS = 15;
/** The manual gives the reader of a logical slot this time, which the report does not count. */
const readerLimitS = 3;

export type Fencing = 'devices' | 'devices-and-quorum-device' | 'watchdog';

/** What an event has left, when the cluster has come to rest. */
export interface Observation extends WriteCounts {
  readonly event: EventName;
  readonly fencing: Fencing;
  /** The nodes that are on. */
  readonly survivors: readonly NodeName[];
  /** The nodes with a writable server. */
  readonly primaries: readonly NodeName[];
  readonly holders: readonly NodeName[];
  readonly hasPrimaryMoved: boolean;
  readonly canWrite: boolean;
  /** True if the administrator had to choose a copy, with the command that check.sh prints. */
  readonly wasLossAccepted: boolean;
  /** True if a constraint of a planned move is still in the cluster. */
  readonly isBanLeft: boolean;
  /** The longest time during the event in which both servers were writable. */
  readonly twoPrimariesS: number;
  /** The time without writes that MIGRATION.md announces for the event. */
  readonly announcedS: number;
  /** The time that the standby needed to replay what it had received, when the event began. */
  readonly replayS: number;
}

/** Returns the longest time without writes that is allowed. It is Infinity if the cluster may wait. */
export function findTimeLimitS(seen: Observation, situation: Situation): number {
  const { event, announcedS } = seen;
  if (!hasTimeLimit(event, situation)) return Infinity;
  if (event === 'switch-restart') return switchRestartS + regroupingS;
  const readerS = isFailover(event) && situation.round.includes('stuck-reader') ? readerLimitS : 0;
  const isFastDeath = event === 'kill-primary' && seen.fencing === 'devices-and-quorum-device';
  const limitS = Math.min(announcedS + readerS + clientTimeoutS, isFastDeath ? deathLimitS : Infinity);
  const replayS = event === 'repair' || sparesPrimary(event) ? 0 : seen.replayS;
  return Math.round((limitS + replayS * replayFactor) * 10) / 10;
}

type Rule = readonly [isBroken: boolean, text: string];

/** A loss shows only when there is a primary again, so the earlier events of the round decide too if it is allowed. */
function listRulesOfLoss(seen: Observation, situation: Situation): Rule[] {
  const { event, lost, lostS } = seen;
  if (seen.wasLossAccepted && !mayNeedAdministrator(situation))
    return [[true, 'the cluster has waited, although a copy had all writes']];
  if (seen.wasLossAccepted && mayHaveLostMemory(situation)) return [];
  const events = [...situation.round, event];
  const isReplicaBehind = events.some(isReplicaFault);
  const mayLose =
    events.some(isCrash) || (isReplicaBehind && events.includes('fail-check') && !isPlannedMove(event));
  const endsAtOnce = event === 'crash' || event === 'kill-primary';
  const limitS = endsAtOnce && !isReplicaBehind ? lossInFlightS : lossLimitS;
  return [
    [lostS > limitS, `${lost} writes of ${lostS} s are lost, and the limit is ${limitS} s`],
    [lost > 0 && !mayLose, `an orderly event has lost ${lost} writes`],
    // This finds an old snapshot, and writes that have reached a second server through the VIP.
    [
      lost > 0 &&
        !seen.hasPrimaryMoved &&
        !events.includes('crash-twice') &&
        !events.includes('resync-crash'),
      `the primary has not moved, but lacks ${lost} writes`,
    ],
  ];
}

/** Returns the promises that an event has broken, apart from its time limit. */
export function judgeEvent(seen: Observation, situation: Situation): string[] {
  const { event, primaries, holders, survivors, hasPrimaryMoved } = seen;
  const mayBeRefused =
    isPlannedMove(event) &&
    situation.round.some((name) => ['lasting-overload', 'slow-replay'].includes(name));
  const mustMove = isFailover(event) && isProtected(situation) && !mayBeRefused;
  const rules: Rule[] = [
    [primaries.length > 1, 'both servers are writable'],
    [seen.twoPrimariesS > 0, `both servers were writable for ${seen.twoPrimariesS} s`],
    [holders.some((node) => !primaries.includes(node)), 'the VIP is on a node without the primary'],
    ...listRulesOfLoss(seen, situation),
    [!seen.canWrite && mustStayWritable(event, situation), 'the clients cannot write'],
    [seen.isBanLeft, 'the move has left its constraint behind'],
    [isCut(event) && survivors.length !== 1, `the cut has left ${survivors.length} nodes on`],
    [isCut(event) && seen.fencing === 'devices' && hasPrimaryMoved, 'the primary has lost the fencing race'],
    [event.endsWith('overload') && hasPrimaryMoved, 'the overload has moved the primary'],
    [event === 'switch-restart' && situation.isRedis && hasPrimaryMoved, 'the primary has changed nodes'],
    [event === 'kill-backend' && seen.outages > 1, `one crash has caused ${seen.outages} outages`],
    [mustMove && !hasPrimaryMoved, 'the current replica has not taken over'],
  ];
  return rules.flatMap(([isBroken, text]) => (isBroken ? text : []));
}
