// Makes Pacemaker notice a deleted interface soon, even if no link monitor moves the group for that interface.
import { groupByKey } from '../../group-by-key.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { PlanBody, Primitive } from '../../plan/plan.ts';
import { ipAddr2Agent } from './address-agent.ts';
import { formatFailCountName } from './missing-interface.ts';

/** The group leaves a node after three failed monitors. The second and the third follow the first one at once. */
const intervalS = 2;

/**
 * Shortens the monitor interval of the first IPaddr2 resource on each interface that its group does not track, as with
 * dont_track_primary. A deleted interface takes its VIPs along, so that monitor fails.
 */
export function monitorVipsOnUntrackedLinksOften(plan: PlanBody): PlanBody {
  const vips = findFirstVipsOnUntrackedLinks(plan);
  if (vips.length === 0) return plan;
  const resources = new Map(vips.map((vip) => [vip.id, shortenInterval(vip)]));
  const failCounts = new Map(
    vips.map(({ id }) => [formatFailCountName(id), formatFailCountName(id, intervalS)]),
  );
  return {
    ...plan,
    resources: plan.resources.map((resource) => resources.get(resource.id) ?? resource),
    constraints: plan.constraints.map((rule) =>
      rule.kind === 'rule' ? { ...rule, attribute: failCounts.get(rule.attribute) ?? rule.attribute } : rule,
    ),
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
      // With arp_count_refresh, the interval of the monitor is also the interval of the gratuitous ARP.
      return vip?.agent === ipAddr2Agent && !('arp_count_refresh' in vip.attributes)
        ? links.map((link) => ({ link, vip }))
        : [];
    });
    return [...groupByKey(candidates, ({ link }) => link).values()].map(([{ vip }]) => vip);
  });
}

function shortenInterval(vip: Primitive): Primitive {
  const operations = vip.operations.map(({ name, options }) => ({
    name,
    options: name === 'monitor' ? { ...options, interval: `${intervalS}s` } : options,
  }));
  return { ...vip, operations };
}
