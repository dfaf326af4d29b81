import { profileOf } from '../plan/contents.ts';
import { type DowntimeEvent, estimateDowntimeByEvent } from '../plan/downtime-by-event.ts';
import { formatSeconds } from '../plan/failover-time.ts';
import type { Plan } from '../plan/plan.ts';
import { listProtectionsFromSplitBrain } from '../plan/protection.ts';
import type { JudgedEvent, NotifyCall, Observation, ObservedEvent, Verdict } from './result.ts';

/** One finding about an event. The worst verdict of all findings becomes that of the event. */
type Finding = readonly [Verdict, reason: string];

const verdictsWorstFirst: readonly Verdict[] = ['failed', 'worse', 'different', 'announced', 'better'];

/** Two times that differ by less than this count as equal. The phase of a VRRP advert alone varies more. */
const noiseMs = 100;
/** The estimates of MIGRATION.md may be exceeded by 30 % or by 0.3 s. */
const addTolerance = (estimateMs: number): number => estimateMs + Math.max(300, 0.3 * estimateMs);
/** The time that Pacemaker and the simulated power switch need to fence a node. */
const fencingMs = 2000;

/** Compares Pacemaker with Keepalived in one event, or says whether a script ran without harm. */
export function judgeEvent(event: ObservedEvent, plan: Plan): JudgedEvent {
  const { keepalived, pacemaker, script } = event;
  if (!script && !(keepalived && pacemaker)) return { ...event, verdict: 'not compared', reasons: [] };
  const findings =
    keepalived && pacemaker
      ? [
          ...comparePlacement(event, keepalived, pacemaker),
          ...compareDowntime(event, keepalived, pacemaker, plan),
          ...compareTwoOwners(event, keepalived, pacemaker, plan),
          ...compareNotifyCalls(event, keepalived, pacemaker),
        ]
      : judgeScript(event, plan);
  const worst = verdictsWorstFirst.find((verdict) => findings.some(([found]) => found === verdict));
  return {
    ...event,
    verdict: worst ?? (script ? 'passed' : 'same'),
    reasons: findings.map(([, reason]) => reason),
  };
}

export const failsRehearsal = ({ verdict }: JudgedEvent): boolean =>
  verdict === 'worse' || verdict === 'failed';

function judgeScript({ kind, script, pacemaker }: ObservedEvent, plan: Plan): Finding[] {
  const findings: Finding[] = [];
  if (script?.exitCode) findings.push(['failed', `The script exited with ${script.exitCode}.`]);
  const addresses = plan.instances.flatMap((instance) => instance.addresses);
  for (const { address, downtimeMs, twoOwnersMs, before, after } of pacemaker?.vips ?? []) {
    const planned = addresses.find((candidate) => candidate.address === address);
    // MIGRATION.md says that these VIPs are down for a moment: in a rollback, or when they change their MAC address.
    const isAnnounced =
      planned?.leaves !== undefined || (kind === 'rollback' && planned?.byInterface === true);
    if (downtimeMs > 0)
      findings.push([
        isAnnounced ? 'announced' : 'failed',
        `${address} was down for ${formatTime(downtimeMs)}.`,
      ]);
    if (twoOwnersMs > 0 && before.length === 1 && kind === 'migrate')
      findings.push(['failed', `${address} had two owners for ${formatTime(twoOwnersMs)}.`]);
    if (before.length === 1 && after.length !== 1)
      findings.push(['failed', `${address} ended on ${after.join(' and ') || 'no node'}.`]);
  }
  // MIGRATION.md says that Keepalived notifies a standby node of its state when a rollback starts it there.
  const isStartOfStandby = (call: NotifyCall): boolean =>
    kind === 'rollback' &&
    !isMasterCall(call) &&
    !pacemaker?.vips.some(({ after }) => after.includes(call.node));
  const call = pacemaker?.notifyCalls.find((one) => !isStartOfStandby(one));
  if (call && pacemaker?.vips.every(({ before, after }) => before.join() === after.join()))
    findings.push(['failed', `The ${call.state} script ran on ${call.node}, although no VIP moved.`]);
  return findings;
}

/**
 * The failure may have hit different nodes in the two series, for example with nopreempt. So the placement is compared
 * by what happened to the VIP, and not by the names of the nodes.
 */
function comparePlacement(
  { kind, isRepair }: ObservedEvent,
  keepalived: Observation,
  pacemaker: Observation,
): Finding[] {
  return pacemaker.vips.flatMap(({ address, after }, at): Finding[] => {
    const expected = keepalived.vips[at]?.after ?? [];
    if (after.length === 0 && expected.length > 0) return [['worse', `${address} ended on no node.`]];
    if (after.length > Math.max(1, expected.length))
      return [['worse', `${address} ended on ${after.join(' and ')}.`]];
    if (after.length === 1 && expected.length !== 1)
      return [
        ['better', `${address} ended on one node, and with Keepalived on ${expected.length || 'none'}.`],
      ];
    const [stayed, stayedWithKeepalived] = [
      after.includes(pacemaker.node ?? ''),
      expected.includes(keepalived.node ?? ''),
    ];
    if (after.length !== 1 || stayed === stayedWithKeepalived) return [];
    if (stayed && !isRepair && kind !== 'contact')
      return [['worse', `${address} stayed on ${pacemaker.node}, although Keepalived moved it away.`]];
    return [['different', `${address} ended on ${after.join()}, and with Keepalived on ${expected.join()}.`]];
  });
}

/** Without any protection, MIGRATION.md announces a split brain. It ends when the nodes have formed one cluster again. */
const endsSplitBrain = ({ kind, isRepair }: ObservedEvent, plan: Plan): boolean =>
  isRepair && (kind === 'contact' || kind === 'link') && listProtectionsFromSplitBrain(plan).length === 0;

/** Returns the rows of the downtime table in MIGRATION.md that an event can belong to. */
function listAnnouncedEvents(event: ObservedEvent, plan: Plan): DowntimeEvent[] {
  if (event.isRepair) return [endsSplitBrain(event, plan) ? 'splitBrainEnds' : 'failback'];
  if (event.kind === 'check') return ['failedCheck', 'failedWeightedCheck'];
  if (event.kind === 'leave') return ['stop'];
  return [event.kind === 'link' ? 'lostLink' : 'death'];
}

/** Returns the downtime that MIGRATION.md announces for an event. */
function findAnnouncedDowntimeMs(event: ObservedEvent, plan: Plan): number {
  const estimates = estimateDowntimeByEvent(plan);
  const rows = listAnnouncedEvents(event, plan);
  const isFenced = plan.cluster.fencing === 'devices' && (rows[0] === 'lostLink' || rows[0] === 'death');
  // The report of a plan before kp2pcm 0.3.0 has only one figure.
  const times = rows.map((row) => estimates?.[row].pacemakerMs ?? plan.cluster.failoverMs);
  return Math.max(...times) + (isFenced ? fencingMs : 0);
}

function compareDowntime(
  event: ObservedEvent,
  keepalived: Observation,
  pacemaker: Observation,
  plan: Plan,
): Finding[] {
  const [before, after] = [keepalived.downtimeMs, pacemaker.downtimeMs];
  const comparison = `The downtime was ${formatTime(after)}, and ${formatTime(before)} with Keepalived.`;
  // Keepalived notices a silent node up to one advert interval sooner or later, depending on when it last heard from it.
  const marginMs = Math.max(noiseMs, before > 1000 ? 0.25 * before : 0);
  if (after < before - marginMs) return [['better', comparison]];
  if (after <= before + marginMs) return [];
  const announcedMs = findAnnouncedDowntimeMs(event, plan);
  const verdict = after <= addTolerance(announcedMs) ? 'announced' : 'worse';
  return [[verdict, `${comparison} MIGRATION.md announces ${formatTime(announcedMs)}.`]];
}

function compareTwoOwners(
  event: ObservedEvent,
  keepalived: Observation,
  pacemaker: Observation,
  plan: Plan,
): Finding[] {
  const [before, after] = [keepalived.twoOwnersMs, pacemaker.twoOwnersMs];
  const endsWithTwo = ({ vips }: Observation) => vips.some((vip) => vip.after.length > 1);
  // A split brain that lasts is as long as the observation, so its length says nothing. The placement shows it.
  if (endsWithTwo(keepalived) || endsWithTwo(pacemaker) || after <= before + noiseMs) return [];
  const comparison = `A VIP had two owners for ${formatTime(after)}, and for ${formatTime(before)} with Keepalived.`;
  // In the fast profile, the new node takes a VIP before the old one releases it. MIGRATION.md announces that overlap
  // without a figure. If it lasts longer than a failover, it is a split brain.
  const mayOverlap = endsSplitBrain(event, plan) || profileOf(plan) === 'fast';
  return [[mayOverlap && after <= addTolerance(plan.cluster.failoverMs) ? 'announced' : 'worse', comparison]];
}

const isMasterCall = ({ state }: NotifyCall): boolean => state === 'MASTER';

/** True if a node became MASTER before the node that had held the VIPs was told to let go. */
function isMasterCalledTooEarly({ notifyCalls, vips }: Observation): boolean {
  return notifyCalls.filter(isMasterCall).some((master) => {
    const releases = notifyCalls.filter(
      (call) =>
        call.owner === master.owner &&
        call.node !== master.node &&
        !isMasterCall(call) &&
        vips.some(({ before, after }) => before.includes(call.node) && !after.includes(call.node)),
    );
    return releases.length > 0 && releases.every(({ atMs }) => atMs > master.atMs);
  });
}

function compareNotifyCalls(
  { kind, isRepair }: ObservedEvent,
  keepalived: Observation,
  pacemaker: Observation,
): Finding[] {
  const hasMoved = ({ vips }: Observation) =>
    vips.some(({ before, after }) => after.some((node) => !before.includes(node)));
  if (
    hasMoved(pacemaker) &&
    keepalived.notifyCalls.some(isMasterCall) &&
    !pacemaker.notifyCalls.some(isMasterCall)
  )
    return [['worse', 'A VIP moved, but no MASTER script ran.']];
  // After a failure, the old node cannot be reached, so only a planned move has an order.
  const isPlanned = kind === 'check' || kind === 'leave' || (isRepair && kind !== 'contact');
  if (!isPlanned) return [];
  if (isMasterCalledTooEarly(pacemaker))
    return [['worse', 'The MASTER script of the new node started before the old node was notified.']];
  if (listMovedVips(keepalived).join() !== listMovedVips(pacemaker).join()) return [];
  const handovers = listHandoverCalls(pacemaker);
  return [...listHandoverCalls(keepalived)]
    .filter((call) => !handovers.has(call))
    .map((call) => ['worse', `Keepalived notified ${call}, and Pacemaker did not.`]);
}

const listMovedVips = ({ vips }: Observation): string[] =>
  vips.flatMap(({ address, before, after }) => (before.join() === after.join() ? [] : address));

/** Describes the notify calls by which a node has taken VIPs or let them go, without the names of the nodes. */
function listHandoverCalls({ notifyCalls, vips }: Observation): Set<string> {
  const calls = notifyCalls.filter((call) =>
    vips.some(({ before, after }) => {
      const [had, has] = [before.includes(call.node), after.includes(call.node)];
      return had !== has && has === isMasterCall(call);
    }),
  );
  return new Set(calls.map((call) => `the ${isMasterCall(call) ? 'new' : 'old'} node of ${call.owner}`));
}

/** Formats a downtime. Times below a tenth of a second are shown in milliseconds, so that they do not look like none. */
export function formatTime(timeMs: number): string {
  return timeMs === 0 ? 'none' : timeMs < 100 ? `${timeMs} ms` : formatSeconds(timeMs);
}
