import assert from 'node:assert/strict';
import { pause } from '../harness/live-cluster.ts';
import { announcesWaitForCurrentCopy, readAnnouncedTimeS } from './announced-times.ts';
import { waitForRest } from './cluster-rest.ts';
import { type NodeName, nodeNames, peerOf, succeeds } from './data-nodes.ts';
import { type DataPair, succeedsInTime } from './data-pair.ts';
import { type Fencing, findTimeLimitS, judgeEvent, type Observation } from './judge.ts';
import { checkCommand, readReport, waitUntilPromotable, waitUntilProtected } from './pacemaker-events.ts';
import { measureReplayS } from './postgresql-faults.ts';
import { acceptsLoss, endLoads } from './repair.ts';
import {
  type EventName,
  isCut,
  isLoad,
  isOneOf,
  isPersistence,
  isPlannedMove,
  isReplicaFault,
} from './sequence.ts';
import { causes } from './sequence-events.ts';
import { serverFaults } from './server-faults.ts';
import { findSituation, isProtected, mustStayWritable, type Situation, sparesPrimary } from './situation.ts';
import { measureOverlap } from './write-counts.ts';
import { Writers } from './writers.ts';

/** The next event follows a short stall after this time, which includes the time to judge the stall itself. */
const shortStallMs = 3000;

const doesItsOwnWaiting = (event: EventName): boolean =>
  (isReplicaFault(event) && event !== 'replica-off') ||
  isLoad(event) ||
  isCut(event) ||
  isPersistence(event) ||
  isOneOf(['check', 'repair', 'reconfigure', 'rolling-upgrade'])(event);

function findFencing({ product: { yaml } }: DataPair): Fencing {
  if (yaml.includes('fencing: watchdog')) return 'watchdog';
  return yaml.includes('quorum-device') ? 'devices-and-quorum-device' : 'devices';
}

/** Without a lasting fault, the pair must get over each event by itself. */
async function waitUntilReady(
  pair: DataPair,
  event: EventName,
  primary: NodeName,
  earlier: readonly EventName[],
) {
  const situation = findSituation(earlier, pair.product.pace.protocol);
  const hasJustBeenChecked = earlier.length > 0 && situation.round.every(isPersistence);
  if (!isProtected(situation) || hasJustBeenChecked) return;
  if (!situation.round.some(isLoad)) await waitUntilProtected(pair, primary);
  // The servers cannot be compared under a load. If the cluster distrusts the replica, the next failover shows that.
  else if (!sparesPrimary(event)) await succeedsInTime(waitUntilPromotable(pair, primary, 30));
}

/** Causes an event, and waits until the cluster has reacted. */
async function playEvent(pair: DataPair, event: EventName, primary: NodeName, situation: Situation) {
  const mustWrite = mustStayWritable(event, situation);
  const remark = await causes[event](pair, primary, situation);
  // The cluster is idle until a monitor has noticed such a fault.
  if (event in serverFaults || event === 'kill-primary')
    await succeedsInTime(pair.waitForWrites(mustWrite ? 400 : 10));
  if (!doesItsOwnWaiting(event)) await waitForRest(pair);
  const canWrite = await succeedsInTime(pair.waitForWrites(mustWrite ? 60 : 2));
  return { remark: typeof remark === 'string' ? remark : '', canWrite };
}

/** An overloaded server refuses the test too. Its probe has kept a connection, and tells whether it is writable. */
async function findRoles(pair: DataPair, probes: Writers | undefined) {
  const [holders, answering, survivors] = await Promise.all([
    pair.findHolders(),
    pair.findNodes(pair.product.isPrimary),
    pair.findNodes('true'),
  ]);
  const primaries = nodeNames.filter((node, index) => answering.includes(node) || probes?.isWriting(index));
  const next = primaries.find((node) => holders.includes(node)) ?? primaries[0];
  return { holders, primaries, survivors, next, canRead: next !== undefined && answering.includes(next) };
}

const hasBan = ({ nodes }: DataPair, node: NodeName): Promise<boolean> =>
  succeeds(nodes, node, `cibadmin --query --xpath "//rsc_location[starts-with(@id, 'cli-')]"`);

/**
 * Plays events on a migrated pair. Throws at the first event that breaks a promise. After an event that has only taken
 * too long, the pair is still sound, so that error is thrown at the end.
 * @param disturb Runs between the test that the pair is healthy and the first event.
 */
export async function playSequence(
  pair: DataPair,
  events: readonly EventName[],
  disturb?: () => Promise<void>,
): Promise<void> {
  const { nodes, product } = pair;
  const probes =
    product.pace.protocol === 'nfs' ? undefined : Writers.probeNodes(nodes.network, product.pace);
  let report = await readReport(pair);
  // The times of DRBD say nothing, because it runs in slow kernels.
  const isTimed = product.slowness === 1;
  assert.ok(
    !isTimed || announcesWaitForCurrentCopy(report),
    'the report does not say when the cluster waits',
  );
  let [primary = 'db1'] = await pair.findHolders();
  const failures: string[] = [];
  try {
    for (const [index, event] of events.entries()) {
      const situation = findSituation(events.slice(0, index), product.pace.protocol);
      if (index > 0 || event !== 'repair') await waitUntilReady(pair, event, primary, events.slice(0, index));
      if (index === 0) await disturb?.();
      const replayS = situation.round.includes('slow-replay')
        ? await measureReplayS(pair, peerOf(primary))
        : 0;
      const beganMs = Date.now();
      const { remark, canWrite } = await playEvent(pair, event, primary, situation);
      if (event === 'update') report = await readReport(pair);
      const { next, canRead, ...roles } = await findRoles(pair, probes);
      const seen: Observation = {
        ...(await pair.countWrites(canRead ? next : undefined)),
        ...roles,
        event,
        fencing: findFencing(pair),
        canWrite,
        hasPrimaryMoved: next !== undefined && next !== primary,
        wasLossAccepted: acceptsLoss(remark),
        isBanLeft: isPlannedMove(event) && (await hasBan(pair, primary)),
        twoPrimariesS: measureOverlap(probes?.writes.splice(0) ?? []),
        announcedS: isTimed ? readAnnouncedTimeS(report, event) : Infinity,
        replayS,
      };
      const limitS = findTimeLimitS(seen, situation);
      const isLate = seen.pauseS > limitS;
      const notes = [
        next ? `primary on ${next}` : 'no primary',
        isCut(event) && `left on: ${roles.survivors.join(' and ')}`,
        replayS > 0 && `replay needs ${replayS} s`,
        limitS < Infinity && `limit ${limitS} s`,
        isLate && 'TOO LATE',
        remark,
      ];
      pair.recordOutcome(`${index + 1}. ${event} (${notes.filter(Boolean).join('; ')})`, seen);
      const broken = judgeEvent(seen, situation);
      const delay = isLate
        ? [`no client could write for ${seen.pauseS} s, and the limit is ${limitS} s`]
        : [];
      const place = `${index + 1}. ${[...situation.round, event].join(',')}`;
      failures.push(...[...broken, ...delay].map((text) => `${place}: ${text}`));
      if (broken.length > 0) break;
      if (seen.hasPrimaryMoved && situation.round.some(isLoad)) await endLoads(pair);
      primary = next ?? primary;
      if (event === 'short-stall') await pause(Math.max(0, beganMs + shortStallMs - Date.now()));
    }
    assert.ok(failures.length === 0, failures.join('\n'));
    const { status, stdout } = await nodes.tryRun(primary, `${checkCommand} --brief`);
    assert.equal(status, 0, `check.sh complains about the repaired pair:\n${stdout}`);
  } finally {
    probes?.stop();
  }
}
