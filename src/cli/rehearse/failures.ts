import { schedulerPauseMs } from '../../plan/failover-time.ts';
import type { Situation } from '../../rehearsal/announced-limits.ts';
import type { FailureEvent } from '../../rehearsal/events.ts';
import { haveAllPartsFollowed } from '../../rehearsal/judge.ts';
import type { Layout } from '../../rehearsal/layout.ts';
import type { Observation } from '../../rehearsal/result.ts';
import { waitUntil } from '../nodes/node-cluster.ts';
import { type Stage, switchesByCause } from './failure-switches.ts';
import type { Patience, Snapshot } from './observer.ts';

/** Waits until every node is a member of the cluster again, and Pacemaker has nothing left to do. */
async function waitUntilPacemakerIsIdle({ cluster, layout }: Stage): Promise<void> {
  const script = `status=$(crm_mon --output-as=xml)
    (($(grep -c '<node .* online="true"' <<<"$status") == ${layout.nodes.length})) && crm_resource --wait --timeout=10s`;
  // If the cluster never settles, the observation goes on and shows what that means for the VIPs.
  await waitUntil(
    'Pacemaker is idle',
    90,
    async () => (await cluster.tryRun('lb1', script)).status === 0,
  ).catch(() => {});
}

const hasOneHolderEach = ({ holders }: Snapshot): boolean => holders.every((nodes) => nodes.length === 1);

/** A VIP that stays down is watched for this long, which outlasts the shortest failure-timeout of 60 s. */
const longestOutageMs = 75_000;
/** The notify agent runs BACKUP and FAULT at its next monitor, which can be this much later than under Keepalived. */
const lateNotifyMs = 6000;

/** Under Keepalived, an event is over when the VIPs have moved, or when Keepalived's timers have run out. */
function waitForKeepalived({ plan }: Layout, reactionMs: number): Patience {
  // Independent instances move at different times, so the first move does not end the event.
  const earliestEndMs = Date.now() + (plan.instances.length > 1 ? reactionMs : 0);
  const isDone = (now: Snapshot): boolean => hasOneHolderEach(now) && Date.now() >= earliestEndMs;
  return { isDone, leastMs: reactionMs + 1000, mostMs: reactionMs + 2500 };
}

/** Under Pacemaker, an event is over when the same has happened as under Keepalived, or much later. */
function waitForPacemaker(
  { observer }: Stage,
  situation: Situation,
  expected: Observation,
  node: string,
  reactionMs: number,
): Patience {
  const { plan, cause: kind, isRepair } = situation;
  const hasMoved = (before: readonly string[], after: readonly string[]) => before.join() !== after.join();
  const mustMove = expected.vips.map(
    ({ before, after }) => before.length === 1 && after.length === 1 && hasMoved(before, after),
  );
  // A split brain begins only after Corosync has noticed the loss, and a fenced node must be waited for.
  const detectionMs = kind === 'contact' && !isRepair ? plan.cluster.failoverMs + 2000 : 0;
  const startMs = Date.now();
  const isDone = (now: Snapshot, before: Snapshot): boolean => {
    const waitedMs = Date.now() - startMs;
    const isPlaced = now.holders.every((nodes, at) => {
      const expectedCount = expected.vips[at]?.after.length ?? 1;
      const hasHadTime = waitedMs > reactionMs + plan.cluster.failoverMs + 10_000;
      return (
        (nodes.length === 1 || nodes.length === expectedCount) &&
        (!mustMove[at] || hasHadTime || hasMoved(before.holders[at] ?? [], nodes))
      );
    });
    const isComplete =
      haveAllPartsFollowed(situation, expected, { node, ...observer.describeEndState(before, now) }) ||
      waitedMs > reactionMs + plan.cluster.failoverMs + lateNotifyMs;
    return isPlaced && waitedMs > detectionMs && isComplete;
  };
  return {
    isDone,
    leastMs: isRepair && kind !== 'check' ? 0 : reactionMs,
    mostMs: reactionMs + detectionMs + longestOutageMs,
    // Pacemaker may sleep between two transitions.
    quietMs: schedulerPauseMs + 500,
  };
}

/**
 * Causes a failure on the active node and repairs it. Returns the observations of both.
 * @param expected What happened under Keepalived. It is undefined while Keepalived is observed.
 */
export async function causeAndRepair(
  stage: Stage,
  event: FailureEvent,
  expected: readonly Observation[] | undefined,
  announce: (title: string) => void,
): Promise<Observation[]> {
  const { cluster, layout, observer } = stage;
  const system = expected ? 'Pacemaker' : 'Keepalived';
  const [holder] = observer.findHolders(await observer.takeSnapshot(), event.vip);
  const candidates = layout.nodes.filter(({ name }) => event.nodes?.includes(name) ?? true);
  const node = candidates.find(({ name }) => name === holder) ?? candidates[0];
  if (!node) return [];
  const failure = switchesByCause[event.kind]({ ...stage, system, event, node });
  const repair = async (): Promise<void> => {
    await failure.repair();
    // A node may also have been fenced.
    await Promise.all((await observer.takeSnapshot()).poweredOff.map((machine) => cluster.powerOn(machine)));
    if (expected) await waitUntilPacemakerIsIdle(stage);
  };
  const observations: Observation[] = [];
  for (const [step, title] of event.titles.entries()) {
    announce(`${system}: ${title}`);
    const [isRepair, reactionMs, like] = [step === 1, event.reactionMs[step] ?? 0, expected?.[step]];
    const situation = { plan: layout.plan, cause: event.kind, isRepair };
    const createPatience = (): Patience =>
      like
        ? waitForPacemaker(stage, situation, like, node.name, reactionMs)
        : waitForKeepalived(layout, reactionMs);
    if (isRepair) await failure.prepareRepair?.();
    const observation = await observer.observe(isRepair ? { run: repair } : failure, createPatience);
    observations.push({ node: node.name, ...observation });
    if (!isRepair && !(await failure.hasTakenEffect()))
      throw new Error(`the event "${title}" had no effect on ${node.name} under ${system}`);
  }
  return observations;
}
