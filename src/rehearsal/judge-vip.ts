import {
  findAnnouncedOverlapMs,
  findAnnouncedTimes,
  findLimitOfFailedScript,
  isProtected,
  isWithinLimit,
  losesMajority,
  mayEndOnAnyNode,
  type Situation,
} from './announced-limits.ts';
import { describeUnit, findGroupOfVip } from './probed-vips.ts';
import {
  type AnnouncedHolder,
  type Finding,
  failsRequests,
  formatTime,
  noiseMs,
  type VipHistory,
  type VipState,
} from './result.ts';
import { listManagedUnits } from './services.ts';

/** What happened to one VIP in the same event under both systems. */
export interface VipComparison<Vip = VipHistory> {
  readonly situation: Situation;
  readonly keepalived: Vip;
  readonly pacemaker: Vip;
  /** The node on which the failure was caused. With nopreempt, that can be another one in the second series. */
  readonly failed: { readonly keepalived: string; readonly pacemaker: string };
  readonly announced?: AnnouncedHolder | undefined;
}

export function judgeVip(comparison: VipComparison): Finding[] {
  const holder = compareHolders(comparison);
  // A VIP that is down or on a failed service as announced has a time that is as long as the observation.
  const hasAnnouncedHolder = holder.length > 0 && endsAsAnnounced(comparison);
  return [
    ...holder,
    ...compareRoutesAndUnits(comparison),
    ...compareTimes(comparison, hasAnnouncedHolder),
    ...compareTwoOwners(comparison),
    ...compareMoves(comparison),
  ];
}

const endsAsAnnounced = ({ announced, pacemaker }: VipComparison): boolean =>
  announced?.holders.join() === pacemaker.after.join();

const nameNodes = (nodes: readonly string[]): string => nodes.join(' and ') || 'no node';

function compareHolders(comparison: VipComparison): Finding[] {
  const { situation, keepalived, pacemaker, failed, announced } = comparison;
  const { address, after } = pacemaker;
  const expected = keepalived.after;
  const ending = `${address} ended on ${nameNodes(after)}`;
  if (after.length > 1 && isProtected(situation.plan))
    return [['worse', `${ending}, although the plan has a protection from split brain.`]];
  if (after.includes(failed.pacemaker) && losesMajority(situation))
    return [['worse', `${address} stayed on ${failed.pacemaker}, which has lost the majority.`]];
  if (after.join() === expected.join()) return [];
  if (after.length > Math.max(1, expected.length)) return [['worse', `${ending}.`]];
  if (after.length > 1) return [];
  const difference = `${ending}, and with Keepalived on ${nameNodes(expected)}.`;
  if (after.length === 1 && expected.length !== 1) return [['better', difference]];
  if (announced && endsAsAnnounced(comparison))
    return [['different', `${difference} That is announced by ${announced.by.join(' and ')}.`]];
  if (after.length === 0) return [['worse', `${ending}.`]];
  const [stayed, stayedWithKeepalived] = [
    after.includes(failed.pacemaker),
    expected.includes(failed.keepalived),
  ];
  if (mayEndOnAnyNode(situation)) return [['different', difference]];
  if (stayed && !stayedWithKeepalived && !situation.isRepair)
    return [['worse', `${address} stayed on ${failed.pacemaker}, although Keepalived moved it away.`]];
  if (failed.keepalived !== failed.pacemaker && stayed === stayedWithKeepalived) return [];
  return [[isEitherHolderRight(comparison) ? 'different' : 'worse', difference]];
}

/** True if Keepalived's rules allow both results: the nodes have one priority, or the VIP does not preempt. */
function isEitherHolderRight({ situation, keepalived, pacemaker, failed }: VipComparison): boolean {
  const group = findGroupOfVip(situation.plan, pacemaker.address);
  const [one, other] = [keepalived, pacemaker].map(({ after }) =>
    group?.nodes.find(({ node }) => node === after[0]),
  );
  if (!group || !one || !other) return false;
  const hadSameStart = keepalived.before.length === 1 && keepalived.before.join() === pacemaker.before.join();
  if (one.priority === other.priority) return true;
  return group.preempts ? failed.keepalived !== failed.pacemaker && !situation.isRepair : !hadSameStart;
}

/** What Keepalived's holder lacks too is no fault of the cluster, unless it is a unit that Pacemaker must start. */
export function compareRoutesAndUnits({
  situation,
  keepalived,
  pacemaker,
}: VipComparison<VipState>): Finding[] {
  const { address, after, missing = [], leftOver = [] } = pacemaker;
  const managed = listManagedUnits(situation.plan).map(describeUnit);
  return [
    ...missing
      .filter((item) => managed.includes(item) || !keepalived.missing?.includes(item))
      .map((item): Finding => ['worse', `${nameNodes(after)} holds ${address} without ${item}.`]),
    ...leftOver
      .filter((item) => !keepalived.leftOver?.includes(item))
      .map((item): Finding => ['worse', `A node that does not hold ${address} still has ${item}.`]),
  ];
}

/** Keepalived notices a silent node up to one advert interval sooner or later, depending on when it last heard from it. */
const findMarginMs = (keepalivedMs: number): number =>
  Math.max(noiseMs, keepalivedMs > 1000 ? 0.25 * keepalivedMs : 0);

function compareTimes(
  { situation, keepalived, pacemaker }: VipComparison,
  hasAnnouncedHolder: boolean,
): Finding[] {
  const { address, before, after } = pacemaker;
  const hasMoved = before.join() !== after.join();
  const limits = findAnnouncedTimes(situation, address, hasMoved);
  const compare = (subject: string, timeMs: number, keepalivedMs: number, limitMs: number): Finding[] => {
    const comparison = `${subject} for ${formatTime(timeMs)}, and with Keepalived for ${formatTime(keepalivedMs)}.`;
    if (timeMs < keepalivedMs - findMarginMs(keepalivedMs)) return [['better', comparison]];
    if (timeMs <= keepalivedMs + findMarginMs(keepalivedMs)) return [];
    const verdict = isWithinLimit(timeMs, limitMs) ? 'announced' : 'worse';
    return [[verdict, `${comparison} MIGRATION.md announces ${formatTime(limitMs)}.`]];
  };
  // A failure that lasts is as long as the observation, so its length says nothing.
  const [lasts, lastsWithKeepalived] = [pacemaker, keepalived].map(stillFailsRequests);
  const downtime =
    after.length === 0
      ? []
      : compare(`${address} was down`, pacemaker.downtimeMs, keepalived.downtimeMs, limits.downtimeMs);
  const excessiveDowntime = downtime.filter(([verdict]) => verdict === 'worse');
  if (lasts && !lastsWithKeepalived && !hasAnnouncedHolder)
    return after.length === 0 ? [] : [['worse', `Requests to ${address} still failed at the end.`]];
  if (lasts) return excessiveDowntime;
  if (lastsWithKeepalived)
    return [
      ['better', `Requests to ${address} recovered, and with Keepalived they did not.`],
      ...excessiveDowntime,
    ];
  const [timeMs = 0, keepalivedMs = 0] = [pacemaker, keepalived].map(
    (vip) => vip.failedRequestsMs ?? vip.downtimeMs,
  );
  const requests = compare(`Requests to ${address} failed`, timeMs, keepalivedMs, limits.requestsMs);
  // MIGRATION.md has the time of the slowest check, which must not hide a delay of a faster one.
  const ownLimitMs = findLimitOfFailedScript(situation, address) ?? limits.requestsMs;
  const [[verdict, reason] = []] = requests;
  if (verdict === 'announced' && !isWithinLimit(timeMs, ownLimitMs))
    return [
      ['worse', `${reason} That is for the slowest check, and makes ${formatTime(ownLimitMs)} for this one.`],
    ];
  return requests.some(([verdict]) => verdict === 'worse') ? requests : [...requests, ...excessiveDowntime];
}

export function stillFailsRequests({ phases, isPinged }: VipHistory): boolean {
  const last = phases.at(-1);
  return last !== undefined && failsRequests(last, isPinged);
}

function compareTwoOwners({ situation, keepalived, pacemaker }: VipComparison): Finding[] {
  const { address, after, twoOwnersMs } = pacemaker;
  const isForbidden = isProtected(situation.plan);
  // A split brain that lasts is as long as the observation, so its length says nothing. The holders show it.
  if (after.length > 1 || (keepalived.after.length > 1 && !isForbidden)) return [];
  if (twoOwnersMs <= (isForbidden ? 0 : keepalived.twoOwnersMs) + noiseMs) return [];
  const limitMs = findAnnouncedOverlapMs(situation, address);
  const background =
    isForbidden && limitMs === 0
      ? ', although the plan has a protection from split brain.'
      : `, and with Keepalived for ${formatTime(keepalived.twoOwnersMs)}. MIGRATION.md announces ${formatTime(limitMs)}.`;
  const verdict = isWithinLimit(twoOwnersMs, limitMs) ? 'announced' : 'worse';
  return [[verdict, `${address} had two owners for ${formatTime(twoOwnersMs)}${background}`]];
}

/** Lists the nodes that were the only holder of a VIP, in their order. */
export function listSuccessiveHolders({ phases }: VipHistory): string[] {
  const holders = phases.flatMap(({ holders: nodes }) => (nodes.length === 1 ? nodes : []));
  return holders.filter((node, at) => node !== holders[at - 1]);
}

/** Finds a VIP that bounces. When a split brain begins or ends, either node can be the only holder for a moment. */
function compareMoves({ situation, keepalived, pacemaker }: VipComparison): Finding[] {
  const { address, before, after } = pacemaker;
  const holders = listSuccessiveHolders(pacemaker);
  const isSplit = situation.cause === 'contact' || before.length > 1;
  const neededCount = Math.max(
    isSplit ? 3 : before.join() === after.join() ? 1 : 2,
    listSuccessiveHolders(keepalived).length,
  );
  if (holders.length <= neededCount) return [];
  return [['worse', `${address} moved back and forth: ${holders.join(', ')}.`]];
}
