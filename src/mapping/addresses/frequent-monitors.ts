// Makes Pacemaker notice a missing VIP soon, where the usual 10 s would do harm.

import { groupByKey } from '../../collections/group-by-key.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Fate, PlanBody, Primitive } from '../../plan/plan.ts';
import { ganeshaAgent } from '../model/placed-service.ts';
import { defaultRuleName } from '../outcomes.ts';
import { ipAddr2Agent } from './address-agent.ts';
import { defaultArpCount } from './announcement.ts';

const intervalS = 2;

/**
 * Shortens the monitor interval of a group's first IPaddr2 resource on an interface, in two cases:
 * - The group does not track the interface, as with dont_track_primary. A deleted interface takes its VIPs along. The
 *   first monitor after the deletion marks the node, and the group then leaves it.
 * - The group has nfs-ganesha. While the VIP is missing, as after a restart of the network, the server runs but its
 *   clients cannot renew their leases. It forgets their locks when a lease ends, and the advised lease is 10 s.
 */
export function monitorUrgentVipsOften(plan: PlanBody): PlanBody {
  const vips = findUrgentVips(plan);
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

function findUrgentVips(plan: PlanBody): Primitive[] {
  const { primitives, primitive, locations, byId } = getResourceLookupTables(plan);
  const linkByAttribute = new Map(
    primitives.map(({ attributes }) => [attributes['name'], attributes['interface']]),
  );
  return plan.instances.flatMap(({ group, addresses }) => {
    const tracked = (locations.get(group) ?? []).flatMap((rule) =>
      rule.kind === 'rule' && rule.score === '-INFINITY' ? (linkByAttribute.get(rule.attribute) ?? []) : [],
    );
    const home = byId.get(group);
    const hasLeases =
      home?.kind === 'group' && home.members.some((id) => primitive(id)?.agent === ganeshaAgent);
    const isUrgent = (link: string): boolean => link !== 'lo' && (hasLeases || !tracked.includes(link));
    const candidates = addresses.flatMap(({ resource, interfaces }) => {
      const vip = primitive(resource);
      const links = Object.values(interfaces).filter(isUrgent);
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
  const { path, fate, rule } = outcome;
  // The monitor stands in for the delay only where a rule has found garp_master_refresh too.
  const isRepeatedDelay = path.endsWith('garp_master_delay') && rule !== defaultRuleName;
  if (fate !== 'approximate' || !(path.includes('garp_master_refresh') || isRepeatedDelay)) return outcome;
  const addition =
    `With nfs-ganesha, or on an interface that is not tracked, the first VIP is monitored and announced every ${intervalS} s, ` +
    'so that Pacemaker soon notices if it is gone. The additional announcements do no harm.';
  return { ...outcome, reason: `${outcome.reason} ${addition}` };
}

function shortenInterval(vip: Primitive): Primitive {
  const operations = vip.operations.map(({ name, options }) => ({
    name,
    options: name === 'monitor' ? { ...options, interval: `${intervalS}s` } : options,
  }));
  return { ...vip, operations };
}
