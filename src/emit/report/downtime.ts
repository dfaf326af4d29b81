import { getResourceLookupTables, listPrimitivesInGroupOrClone, profileOf } from '../../plan/contents.ts';
import {
  type DowntimeEvent,
  downtimeEvents,
  estimateDowntimeByEvent,
  findLongestFencingDelayMs,
  hasRedundantCorosyncLinks,
} from '../../plan/downtime-by-event.ts';
import { formatSeconds, toleratedTokenTimeouts } from '../../plan/failover-time.ts';
import { agentProfiles, type Plan } from '../../plan/plan.ts';
import { joinWithAnd } from '../../text/phrases.ts';

const eventTitles: Readonly<Record<DowntimeEvent, string>> = {
  stop: 'The active node stops (standby, reboot)',
  failback: 'Failback to the preferred node',
  failedCheck: 'A check without a weight fails',
  failedWeightedCheck: 'A check with a weight fails',
  lostLink: 'The active node loses its link',
  death: 'The active node dies',
  splitBrainEnds: 'The nodes regain contact after a split brain',
};

/** Formats a downtime so that a very short one does not look like none. */
export function formatDowntime(timeMs: number): string {
  return timeMs === 0 ? 'none' : formatSeconds(Math.max(100, timeMs));
}

/**
 * Returns the data for the "Downtime" section of MIGRATION.md. The table that compares Pacemaker with Keepalived is
 * empty for a plan that was written before kp2pcm 0.3.0.
 */
export function buildDowntimeSection(plan: Plan) {
  const { tokenMs, failoverMs, fencing } = plan.cluster;
  const { primitives, migrating } = getResourceLookupTables(plan);
  const [standard, fast] = agentProfiles.map((profile) => estimateDowntimeByEvent(plan, profile));
  const rows = downtimeEvents.flatMap((event) => {
    if (!standard?.[event].movesVips || !fast) return [];
    const timesMs = [standard[event].keepalivedMs, standard[event].pacemakerMs, fast[event].pacemakerMs];
    const limit = ['death', 'lostLink', 'splitBrainEnds'].includes(event) ? 'up to ' : '';
    return {
      event: eventTitles[event],
      times: timesMs.map((timeMs) => (timeMs > 0 ? limit : '') + formatDowntime(timeMs)),
    };
  });
  const fencingDelayMs = findLongestFencingDelayMs(plan);
  const preemptionWaitMs = standard?.failedWeightedCheck.movesVips ? standard.death.keepalivedMs : 0;
  return {
    rows,
    profiles: agentProfiles.map((name) => ({ name, isThisPlan: name === profileOf(plan) })),
    fencingDelay: fencingDelayMs > 0 ? formatSeconds(fencingDelayMs) : '',
    preemptionWait: preemptionWaitMs > 0 ? formatSeconds(preemptionWaitMs) : '',
    canSplit: standard?.splitBrainEnds.movesVips ?? false,
    hasOneLink: rows.length > 0 && !hasRedundantCorosyncLinks(plan),
    nodeFailure: formatSeconds(failoverMs),
    pause: formatSeconds(Math.floor((tokenMs * toleratedTokenTimeouts) / 100) * 100),
    isFenced: fencing !== 'none',
    awaited: joinWithAnd(listResourcesStartedBeforeVips(plan)),
    migrates: migrating.size > 0,
    hasVirtualMac: primitives.some(({ agent }) => agent === 'ocf:kp2pcm:vmac'),
  };
}

/**
 * Lists the resources that a VIP must wait for: services that start before it in its group, and databases that must be
 * promoted first.
 */
function listResourcesStartedBeforeVips(plan: Plan): string[] {
  const { services } = getResourceLookupTables(plan);
  const before = plan.instances.flatMap(({ group, addresses }) => {
    const members = listPrimitivesInGroupOrClone(plan, group);
    const first = members.findIndex(({ id }) => id === addresses[0]?.resource);
    return members.slice(0, Math.max(0, first)).filter((member) => services.includes(member));
  });
  return [
    ...new Set([...(plan.followed ?? []).map(({ resource }) => resource), ...before.map(({ id }) => id)]),
  ];
}
