import assert from 'node:assert/strict';
import { announcesWaitForCurrentCopy, readAnnouncedTimeS } from './announced-times.ts';
import { waitForRest } from './cluster-rest.ts';
import type { NodeName } from './data-nodes.ts';
import { type DataPair, succeedsInTime } from './data-pair.ts';
import { findRound, hasTimeLimit, judgeEvent, mustStayWritable } from './judge.ts';
import { checkCommand, readReport, waitUntilProtected } from './pacemaker-events.ts';
import { type EventName, lastsUntilRepair } from './sequence.ts';
import { causes } from './sequence-events.ts';
import { serverFaults } from './server-faults.ts';
import { measureOverlap } from './write-counts.ts';
import { Writers } from './writers.ts';

/** These events do their own waiting. */
const endsAtOnce: readonly EventName[] = ['break', 'stall', 'short-stall', 'repair'];

/**
 * Plays events on a migrated pair. Throws at the first event that breaks a promise.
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
  const report = await readReport(pair);
  // The times of DRBD say nothing, because it runs in slow kernels.
  const isTimed = product.slowness === 1;
  assert.ok(
    !isTimed || announcesWaitForCurrentCopy(report),
    'the report does not say when the cluster waits',
  );
  let [primary = 'db1'] = await pair.findHolders();
  try {
    for (const [index, event] of events.entries()) {
      const round = findRound(events.slice(0, index));
      // Without a lasting fault, the pair must get over each event by itself.
      const isRepaired = events[Math.max(index - 1, 0)] === 'repair';
      if (!isRepaired && !round.some(lastsUntilRepair)) await waitUntilProtected(pair, primary);
      if (index === 0) await disturb?.();
      const remark = await causes[event](pair, primary);
      // The cluster is idle until a monitor has noticed such a fault.
      if (event in serverFaults)
        await succeedsInTime(pair.waitForWrites(mustStayWritable(event, round) ? 400 : 20));
      if (!endsAtOnce.includes(event)) await waitForRest(pair);
      const canWrite = await succeedsInTime(pair.waitForWrites(mustStayWritable(event, round) ? 60 : 2));
      const holders = await pair.findHolders();
      const primaries = await pair.findNodes(product.isPrimary);
      const next: NodeName | undefined = primaries.find((node) => holders.includes(node)) ?? primaries[0];
      const twoPrimariesS = measureOverlap(probes?.writes.splice(0) ?? []);
      const announcedS = isTimed ? readAnnouncedTimeS(report, event) : Infinity;
      const notes = [
        next ? `primary on ${next}` : 'no primary',
        twoPrimariesS > 0 && `two writable servers for ${twoPrimariesS} s`,
        isTimed && hasTimeLimit(event, round) && `announced ${announcedS} s`,
        remark,
      ];
      const counts = await pair.recordOutcome(
        `${index + 1}. ${event} (${notes.filter(Boolean).join('; ')})`,
        next,
      );
      const hasPrimaryMoved = next !== undefined && next !== primary;
      const seen = {
        ...counts,
        announcedS,
        event,
        primaries,
        holders,
        canWrite,
        twoPrimariesS,
        hasPrimaryMoved,
      };
      const broken = judgeEvent(seen, round);
      assert.ok(broken.length === 0, `${[...round, event].join(',')}: ${broken.join('; ')}`);
      primary = next ?? primary;
    }
    const { status, stdout } = await nodes.tryRun(primary, `${checkCommand} --brief`);
    assert.equal(status, 0, `check.sh complains about the repaired pair:\n${stdout}`);
  } finally {
    probes?.stop();
  }
}
