import { groupByKey } from '../collections/group-by-key.ts';
import { getResourceLookupTables } from '../plan/contents.ts';
import type { Plan, PlanInstance } from '../plan/plan.ts';
import { endsSplitBrain, isOrderlyMove, type Situation } from './announced-limits.ts';
import type { EndState, Finding, NotifyCall, VipState } from './result.ts';
import { findGroupOfOwner } from './services.ts';

export const isMasterCall = ({ state }: NotifyCall): boolean => state === 'MASTER';

/** The stub of a command that serves several states logs all of them, such as BACKUP/FAULT. */
const listStates = ({ state }: NotifyCall): string[] =>
  state.split('/').filter((name) => ['MASTER', 'BACKUP', 'FAULT', 'STOP'].includes(name));

const haveCommonState = (one: NotifyCall, other: NotifyCall): boolean =>
  listStates(one).some((state) => listStates(other).includes(state));

/** Leaves out the scripts that resources replace, and calls that report no state. */
const listComparableCalls = ({ notifyCalls }: EndState): NotifyCall[] =>
  notifyCalls.filter((call) => !call.isReplaced && listStates(call).length > 0);

/** Compares the state that each node was last notified of, for each instance and sync group. */
export function compareNotifyStates(
  situation: Situation,
  keepalived: EndState,
  pacemaker: EndState,
): Finding[] {
  const [expected, found] = [listComparableCalls(keepalived), listComparableCalls(pacemaker)];
  const subjects = [...groupByKey([...expected, ...found], ({ node, owner }) => `${node} ${owner}`).values()];
  return subjects.flatMap(([{ node, owner }]): Finding[] => {
    // A fenced node runs no script, and starts afresh.
    if (pacemaker.poweredOff?.includes(node) && !keepalived.poweredOff?.includes(node)) return [];
    const select = (calls: readonly NotifyCall[]) =>
      calls.filter((call) => call.node === node && call.owner === owner);
    const groups = owner.split('/').flatMap((name) => findGroupOfOwner(situation.plan, name) ?? []);
    const isOwn = ({ address }: VipState): boolean =>
      groups.length === 0 || groups.some(({ addresses }) => addresses.some((vip) => vip.address === address));
    const vips = pacemaker.vips.filter(isOwn);
    const problem = describeWrongState({
      node,
      vips,
      found: select(found),
      expected: select(expected),
      hasMasterScript: expected.some((call) => call.owner === owner && isMasterCall(call)),
      alwaysHasMasterScript: groups.some((group) => hasMasterScriptOnAllNodes(situation.plan, group)),
      isShared: owner.includes('/'),
      mayRestart: endsSplitBrain(situation),
      wasStopped: situation.cause === 'leave' && !situation.isRepair && node === keepalived.node,
      wentSameWay:
        keepalived.node === pacemaker.node &&
        describeWays(vips) === describeWays(keepalived.vips.filter(isOwn)),
    });
    return problem === undefined ? [] : [['worse', `${owner} on ${node} ${problem}.`]];
  });
}

/** The agent of a sync group has the scripts of several instances, so it does not show whose script is missing. */
function hasMasterScriptOnAllNodes(plan: Plan, { group, syncGroup }: PlanInstance): boolean {
  const agent = getResourceLookupTables(plan).notifiers.find((notifier) => notifier.group === group)?.agent;
  return (
    syncGroup === undefined && Boolean(agent?.attributes['notify_master'] || agent?.attributes['notify'])
  );
}

const describeWays = (vips: readonly VipState[]): string =>
  JSON.stringify(vips.map(({ before, after }) => [before, after]));

/** The calls for one instance or sync group on one node. */
interface CallsOnNode {
  readonly node: string;
  readonly vips: readonly VipState[];
  readonly found: readonly NotifyCall[];
  readonly expected: readonly NotifyCall[];
  /** True if Keepalived has run a MASTER script in this event, and if the plan has one for every node. */
  readonly hasMasterScript: boolean;
  readonly alwaysHasMasterScript: boolean;
  /** True if several instances have the same command. Their calls are then mixed, and have no order. */
  readonly isShared: boolean;
  readonly mayRestart: boolean;
  /** True if the event has stopped Keepalived on this node. */
  readonly wasStopped: boolean;
  /** True if the VIPs began and ended on the same nodes in both series. Only then must the calls be the same. */
  readonly wentSameWay: boolean;
}

function describeWrongState(calls: CallsOnNode): string | undefined {
  const { node, vips, found, expected, isShared } = calls;
  const [last, wanted] = [found.at(-1), expected.at(-1)];
  const holds = vips.length === 0 || vips.some(({ after }) => after.includes(node));
  const hasGained = vips.some(({ before, after }) => after.includes(node) && !before.includes(node));
  const endsAsMaster = last !== undefined && listStates(last).includes('MASTER');
  const isMaster =
    isShared && !vips.every(({ after }) => after.includes(node)) ? found.some(isMasterCall) : endsAsMaster;
  if (last && isMasterCall(last) && !holds) return 'was notified of MASTER, but does not hold its VIPs';
  if (hasGained && calls.hasMasterScript && !isMaster)
    return `holds its VIPs, but ${last ? `was last notified of ${last.state}` : 'no MASTER script ran'}`;
  // On its way to MASTER, a node may pass through other states than under Keepalived.
  if (!calls.wentSameWay || hasGained) return undefined;
  // Keepalived starts its STOP script as it exits, so systemd may kill the script before it has done anything.
  if (!wanted && calls.wasStopped && last && listStates(last).includes('STOP')) return undefined;
  if (!wanted)
    return last && !(calls.mayRestart && holds && (isMaster || !calls.alwaysHasMasterScript))
      ? `was notified of ${last.state}, and with Keepalived of nothing`
      : undefined;
  if ((isShared ? found : found.slice(-1)).some((call) => haveCommonState(call, wanted))) return undefined;
  return `was notified of ${last?.state ?? 'nothing'}, and with Keepalived of ${wanted.state}`;
}

/** After a failure, the old node cannot be reached, so only a planned move has an order. */
export function checkOrderOfCalls(situation: Situation, pacemaker: EndState): Finding[] {
  return isOrderlyMove(situation) && isMasterCalledTooEarly(pacemaker)
    ? [['worse', 'The MASTER script of the new node started before the old node was notified.']]
    : [];
}

/** True if a node became MASTER before the node that had held the VIPs was told to let go. */
function isMasterCalledTooEarly({ notifyCalls, vips }: EndState): boolean {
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
