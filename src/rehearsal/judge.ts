import { estimateDowntimeOfScripts } from '../plan/downtime-by-event.ts';
import type { Plan } from '../plan/plan.ts';
import { isWithinLimit, type Situation } from './announced-limits.ts';
import { checkOrderOfCalls, compareNotifyStates, isMasterCall } from './judge-notify-calls.ts';
import { compareRoutesAndUnits, judgeVip, listSuccessiveHolders, type VipComparison } from './judge-vip.ts';
import { findGroupOfVip } from './probed-vips.ts';
import {
  type EndState,
  type Finding,
  formatTime,
  type JudgedEvent,
  type NotifyCall,
  noiseMs,
  type ObservedEvent,
  type Verdict,
  type VipHistory,
  type VipState,
} from './result.ts';

/** The worst verdict of all findings becomes that of the event. */
const verdictsWorstFirst: readonly Verdict[] = ['failed', 'worse', 'different', 'announced', 'better'];

/** Checks the promises of the plan for each VIP in one event, or says whether a script ran without harm. */
export function judgeEvent(event: ObservedEvent, plan: Plan): JudgedEvent {
  const findings = listFindings(event, plan);
  if (!findings) return { ...event, verdict: 'not compared', reasons: [] };
  const sorted = verdictsWorstFirst.flatMap((verdict) => findings.filter(([found]) => found === verdict));
  const verdict = sorted[0]?.[0] ?? (event.script ? 'passed' : 'same');
  return {
    ...event,
    verdict: verdict === 'better' && failsRequestsLonger(event) ? 'same' : verdict,
    reasons: sorted.map(([, reason]) => reason),
    problems: sorted.flatMap(([found, reason]) => (failsRehearsal({ verdict: found }) ? reason : [])),
  };
}

/** The table shows the VIP that has lost most. A gain for another VIP does not make such an event better. */
function failsRequestsLonger({ keepalived, pacemaker }: ObservedEvent): boolean {
  if (keepalived?.vips.some(({ after }) => after.length !== 1)) return false;
  return (pacemaker?.failedRequestsMs ?? 0) > (keepalived?.failedRequestsMs ?? 0) + noiseMs;
}

export const failsRehearsal = ({ verdict }: Pick<JudgedEvent, 'verdict'>): boolean =>
  verdict === 'worse' || verdict === 'failed';

function listFindings(event: ObservedEvent, plan: Plan): Finding[] | undefined {
  const { kind, isRepair, keepalived, pacemaker, announcedHolders, detectionMs } = event;
  if (kind === 'migrate' || kind === 'check-script' || kind === 'rollback') return judgeScript(event, plan);
  if (!keepalived || !pacemaker) return undefined;
  const hasUnitFailed = event.failedUnit !== undefined;
  const wasSplit = pacemaker.vips.some(({ before }) => before.length > 1);
  const situation = { plan, cause: kind, isRepair, hasUnitFailed, detectionMs, wasSplit };
  return [
    ...pairVips(situation, keepalived, pacemaker).flatMap((comparison) =>
      judgeVip({
        ...comparison,
        situation: { ...situation, wasSplit: comparison.pacemaker.before.length > 1 },
        announced: announcedHolders?.find(({ address }) => address === comparison.pacemaker.address),
      }),
    ),
    ...compareNotifyStates(situation, keepalived, pacemaker),
    ...checkOrderOfCalls(situation, pacemaker),
  ];
}

function pairVips<Vip extends VipState>(
  situation: Situation,
  keepalived: EndState<Vip>,
  pacemaker: EndState<Vip>,
): VipComparison<Vip>[] {
  const failed = { keepalived: keepalived.node ?? '', pacemaker: pacemaker.node ?? '' };
  return pacemaker.vips.flatMap((vip, at) => {
    const expected = keepalived.vips[at];
    return expected ? [{ situation, keepalived: expected, pacemaker: vip, failed }] : [];
  });
}

/** True if the routes, units and notify states have followed the VIPs, so that an observation need not wait for them. */
export function haveAllPartsFollowed(
  situation: Situation,
  keepalived: EndState,
  pacemaker: EndState,
): boolean {
  const routesAndUnits = pairVips(situation, keepalived, pacemaker).flatMap(compareRoutesAndUnits);
  return routesAndUnits.length + compareNotifyStates(situation, keepalived, pacemaker).length === 0;
}

function judgeScript({ kind, script, pacemaker }: ObservedEvent, plan: Plan): Finding[] {
  const vips = pacemaker?.vips ?? [];
  const findings = vips.flatMap((vip) => judgeVipInScript(vip, kind === 'rollback' ? kind : 'migrate', plan));
  if (script?.exitCode) {
    const problem = script.problem === undefined ? '' : `${script.problem.replace(/\.?$/, '.')} `;
    findings.unshift(['failed', `${problem}The script exited with ${script.exitCode}.`]);
  }
  const holdsOwnVip = (call: NotifyCall): boolean => {
    const own = plan.instances.find(({ instances, syncGroup }) =>
      [...instances, syncGroup].includes(call.owner),
    );
    return vips.some(
      ({ address, after }) => after.includes(call.node) && (!own || findGroupOfVip(plan, address) === own),
    );
  };
  // MIGRATION.md says that Keepalived notifies a standby node of its state when a rollback starts it there.
  const isStartOfStandby = (call: NotifyCall): boolean =>
    kind === 'rollback' && !isMasterCall(call) && !holdsOwnVip(call);
  const calls = pacemaker?.notifyCalls ?? [];
  const call = calls.find((one) => !isStartOfStandby(one));
  if (call && vips.every(({ before, after }) => before.join() === after.join()))
    findings.push(['failed', `The ${call.state} script ran on ${call.node}, although no VIP moved.`]);
  else
    for (const last of new Map(calls.map((one) => [`${one.node} ${one.owner}`, one])).values())
      if (isMasterCall(last) && !holdsOwnVip(last))
        findings.push([
          'failed',
          `${last.owner} on ${last.node} was notified of MASTER, but does not hold its VIPs.`,
        ]);
  return findings;
}

function judgeVipInScript(vip: VipHistory, script: 'migrate' | 'rollback', plan: Plan): Finding[] {
  const { address, downtimeMs, failedRequestsMs = 0, twoOwnersMs, before, after } = vip;
  const group = findGroupOfVip(plan, address);
  const planned = group?.addresses.find((candidate) => candidate.address === address);
  const limitMs = group && planned ? estimateDowntimeOfScripts(group, planned)[script] : 0;
  const judgeTime = (what: string, timeMs: number, allowedMs: number): Finding => [
    isWithinLimit(timeMs, allowedMs) ? 'announced' : 'failed',
    `${what} for ${formatTime(timeMs)}.${allowedMs > 0 ? ` MIGRATION.md announces ${formatTime(allowedMs)}.` : ''}`,
  ];
  const findings: Finding[] = [];
  if (before.length === 1 && after.length !== 1)
    findings.push(['failed', `${address} ended on ${after.join(' and ') || 'no node'}.`]);
  // A VIP of use_vmac changes its MAC address, by which the client tells the nodes apart.
  const holders = planned?.leaves ? [] : listSuccessiveHolders(vip);
  // Keepalived may elect another node in a rollback.
  if (before.length === 1 && holders.length > (script === 'rollback' ? 2 : 1))
    findings.push(['failed', `${address} moved: ${holders.join(', ')}.`]);
  if (downtimeMs > 0) findings.push(judgeTime(`${address} was down`, downtimeMs, limitMs));
  if (failedRequestsMs > (downtimeMs > 0 ? downtimeMs + noiseMs : 0))
    findings.push(judgeTime(`Requests to ${address} failed`, failedRequestsMs, limitMs));
  // If Keepalived elects another node in a rollback, the old MASTER steps down only after the first advert.
  if (twoOwnersMs > (script === 'rollback' ? noiseMs : 0) && before.length === 1)
    // While a VIP changes its MAC address, both addresses answer, and the client takes them for two nodes.
    findings.push(judgeTime(`${address} had two owners`, twoOwnersMs, planned?.leaves ? limitMs : 0));
  for (const item of vip.missing ?? [])
    if (!vip.missingBefore?.includes(item))
      findings.push(['failed', `The holder of ${address} has lost ${item}.`]);
  return findings;
}
