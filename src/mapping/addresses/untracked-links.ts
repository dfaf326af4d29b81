// Makes Pacemaker notice a deleted interface soon, even if no link monitor moves the group for that interface.
import { groupByKey } from '../../collections/group-by-key.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Fate, PlanBody, Primitive } from '../../plan/plan.ts';
import { ipAddr2Agent } from './address-agent.ts';
import { defaultArpCount } from './announcement.ts';

/** The first monitor after the deletion marks the node, and the group then leaves it. */
const intervalS = 2;

/**
 * Shortens the monitor interval of the first IPaddr2 resource on each interface that its group does not track, as with
 * dont_track_primary. A deleted interface takes its VIPs along, so that monitor fails.
 */
export function monitorVipsOnUntrackedLinksOften(plan: PlanBody): PlanBody {
  const vips = findFirstVipsOnUntrackedLinks(plan);
  if (vips.length === 0) return plan;
  const resources = new Map(vips.map((vip) => [vip.id, shortenInterval(vip)]));
  return {
    ...plan,
    resources: plan.resources.map((resource) => resources.get(resource.id) ?? resource),
    fates: vips.some(({ attributes }) => 'arp_count_refresh' in attributes)
      ? plan.fates.map(explainFrequentAnnouncements)
      : plan.fates,
  };
}

function findFirstVipsOnUntrackedLinks(plan: PlanBody): Primitive[] {
  const { primitives, primitive, locations } = getResourceLookupTables(plan);
  const linkByAttribute = new Map(
    primitives.map(({ attributes }) => [attributes['name'], attributes['interface']]),
  );
  return plan.instances.flatMap(({ group, addresses }) => {
    const tracked = (locations.get(group) ?? []).flatMap((rule) =>
      rule.kind === 'rule' && rule.score === '-INFINITY' ? (linkByAttribute.get(rule.attribute) ?? []) : [],
    );
    const candidates = addresses.flatMap(({ resource, interfaces }) => {
      const vip = primitive(resource);
      const links = Object.values(interfaces).filter((link) => link !== 'lo' && !tracked.includes(link));
      return vip?.agent === ipAddr2Agent && !canRefreshOutlastStart(vip)
        ? links.map((link) => ({ link, vip }))
        : [];
    });
    return [...groupByKey(candidates, ({ link }) => link).values()].map(([{ vip }]) => vip);
  });
}

/**
 * Each monitor sends arp_count_refresh announcements in the background. If that takes longer than the announcements of
 * a start, the old node can send the last one after a move, because a stop kills only the sender that is in the PID
 * file. Frequent monitors would make that likely.
 */
function canRefreshOutlastStart({ attributes }: Primitive): boolean {
  return Number(attributes['arp_count_refresh'] ?? 0) > Number(attributes['arp_count'] ?? defaultArpCount);
}

/** Adds the shorter interval to each outcome that says how often the monitor repeats the announcement. */
function explainFrequentAnnouncements(outcome: Fate): Fate {
  if (!outcome.path.includes('garp_master_') || !outcome.reason.includes('(arp_count_refresh)'))
    return outcome;
  const addition =
    `On an interface that is not tracked, the first VIP is monitored and announced every ${intervalS} s, ` +
    'so that Pacemaker soon notices if the interface is deleted. The additional announcements do no harm.';
  return { ...outcome, reason: `${outcome.reason} ${addition}` };
}

function shortenInterval(vip: Primitive): Primitive {
  const operations = vip.operations.map(({ name, options }) => ({
    name,
    options: name === 'monitor' ? { ...options, interval: `${intervalS}s` } : options,
  }));
  return { ...vip, operations };
}
