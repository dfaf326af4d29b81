import { groupByKey } from '../../grammar/source/grouped.ts';
import { getPlanResourceIndex, listAgent, listMemberPrimitives, migratingAgent } from '../plan/contents.ts';
import type { Plan, PlanAddress, PlanInstance, Primitive } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { findPreferredNode } from '../verify/placement-model.ts';

/**
 * Returns a copy of the old plan in which each resource group has the name that it has in the new plan. An old and a
 * new group count as the same group if they share VIPs. migrate.sh matches groups in the same way, because the user may
 * have renamed a VRRP instance or swapped two names.
 */
export function renameResourceGroupsAsInNewPlan(before: Plan, after: Plan): Plan {
  const names = mapOldToNewResourceGroupNames(before, after);
  if ([...names].every(([old, fresh]) => old === fresh)) return before;
  const naming = ['id', 'group', 'resource'];
  return JSON.parse(JSON.stringify(before), (field, value) =>
    naming.includes(field) ? (names.get(value) ?? value) : value,
  );
}

/** Maps the name of each resource group in the old plan to its name in the new plan. */
export function mapOldToNewResourceGroupNames(before: Plan, after: Plan): ReadonlyMap<string, string> {
  const later = new Set(after.instances.map(({ group }) => group));
  const holders = groupByAddress(listVips(after));
  const pairs = before.instances.flatMap(({ group: old, addresses }) => {
    const common = new Map(later.has(old) ? [[old, 0]] : []);
    for (const { instance } of addresses.flatMap(({ address }) => holders.get(address) ?? []))
      common.set(instance.group, (common.get(instance.group) ?? 0) + 1);
    return [...common].map(([fresh, count]) => ({ old, fresh, isSame: old === fresh, common: count }));
  });
  const names = new Map<string, string>();
  const taken = new Set<string>();
  for (const { old, fresh } of pairs.sort(
    (a, b) => b.common - a.common || Number(b.isSame) - Number(a.isSame),
  )) {
    if (names.has(old) || taken.has(fresh)) continue;
    names.set(old, fresh);
    taken.add(fresh);
  }
  // A removed resource group gets the suffix "(before)" if another group has taken its name, so that the two are not
  // confused.
  for (const { group } of before.instances)
    if (!names.has(group) && taken.has(group)) names.set(group, `${group} (before)`);
  return names;
}

/** A VIP, together with the resource group and the migration plan that contain it. */
interface Member {
  readonly plan: Plan;
  readonly instance: PlanInstance;
  readonly address: PlanAddress;
}

/**
 * Describes what happens to each VIP when migrate.sh applies the new plan to a healthy cluster. The result has one line
 * for each VIP that changes, and a last line that lists the unchanged VIPs. The wording is the same as in the output of
 * migrate.sh.
 */
export function describeVipChanges(earlier: Plan, after: Plan): string[] {
  const before = renameResourceGroupsAsInNewPlan(earlier, after);
  const [old, fresh] = [listVips(before), listVips(after)];
  const formerOnes = matchNewVipsToOldVips(fresh, old);
  const kept = new Set([...formerOnes.values()].map(({ address }) => address));
  const nodes = new Map(
    after.instances.map((instance) => {
      const formers = instance.addresses.flatMap((address) => formerOnes.get(address) ?? []);
      return [instance, findPreferredNode(after, instance, findNodeWithMostVips(instance, formers))];
    }),
  );
  const staying: string[] = [];
  const changed = fresh.flatMap((member) => {
    const [former, node] = [formerOnes.get(member.address), nodes.get(member.instance)];
    if (!former) return `${formatVipName(member)} is added${node === undefined ? '' : ` on ${node}`}`;
    const change = describeVipChange(former, member, node);
    if (change === undefined) staying.push(formatVipName(member));
    return change ?? [];
  });
  const removed = old
    .filter(({ address }) => !kept.has(address))
    .map((member) => {
      const node = findPreferredNode(before, member.instance);
      return `${formatVipName(member)} is removed${node === undefined ? '' : ` from ${node}`}`;
    });
  const stay = staying.length === 0 ? [] : [`stay where they are, without downtime: ${staying.join(' ')}`];
  return [...changed, ...removed, ...stay].map(escapeToSingleLine);
}

function listVips(plan: Plan): Member[] {
  return plan.instances.flatMap((instance) =>
    instance.addresses.map((address) => ({ plan, instance, address })),
  );
}

const groupByAddress = (members: readonly Member[]) => groupByKey(members, ({ address }) => address.address);

/**
 * Formats a VIP as migrate.sh prints it. If the address alone does not identify the VIP, the interface is appended, as
 * in `fe80::1%eth0`.
 */
function formatVipName({ address: { address, interfaces, byInterface } }: Member): string {
  return byInterface ? `${address}%${Object.values(interfaces)[0]}` : address;
}

/**
 * Matches each VIP of the new plan with the same VIP in the old plan. If a VIP is on several interfaces, the interface
 * must match too.
 */
function matchNewVipsToOldVips(fresh: readonly Member[], old: readonly Member[]): Map<PlanAddress, Member> {
  const [news, olds] = [groupByAddress(fresh), groupByAddress(old)];
  const joinInterfaces = ({ address: { interfaces } }: Member) => Object.values(interfaces).join(' ');
  return new Map(
    fresh.flatMap((member) => {
      const text = member.address.address;
      const [only, ...others] = olds.get(text) ?? [];
      const isOnly = others.length === 0 && news.get(text)?.length === 1;
      const former = isOnly
        ? only
        : olds.get(text)?.find((earlier) => joinInterfaces(earlier) === joinInterfaces(member));
      return former ? [[member.address, former] as const] : [];
    }),
  );
}

/**
 * Returns the node that holds most of a resource group's VIPs under the old plan. migrate.sh starts the group on that
 * node.
 */
function findNodeWithMostVips({ group }: PlanInstance, formers: readonly Member[]): string | undefined {
  // Sort the VIPs that were already in this resource group to the front. If two nodes hold equally many VIPs, the
  // node that already runs this group is then chosen.
  const sorted = [...formers].sort(
    (a, b) => Number(b.instance.group === group) - Number(a.instance.group === group),
  );
  const votes = sorted.flatMap(({ plan, instance }) => findPreferredNode(plan, instance) ?? []);
  return [...groupByKey(votes, (node) => node).values()].sort((a, b) => b.length - a.length)[0]?.[0];
}

/** Describes what happens to a VIP that is in both the old and the new plan. Returns undefined if nothing changes. */
function describeVipChange(former: Member, now: Member, later: string | undefined): string | undefined {
  const name = formatVipName(now);
  const node = findPreferredNode(former.plan, former.instance);
  const { group } = now.instance;
  const regrouped =
    former.instance.group === group ? '' : `it now belongs to ${group} instead of ${former.instance.group}`;
  if (node !== later) {
    const isLost = node !== undefined && !now.instance.nodes.some((holder) => holder.node === node);
    const lost = isLost && `${node} is no longer a node of ${group}`;
    const why = regrouped || lost || `${later} has the highest score for ${group}`;
    const isMigrating = getPlanResourceIndex(now.plan).migrating.has(now.address.resource);
    const cost = isMigrating ? 'without downtime' : 'with a short downtime';
    return node === undefined
      ? `${name} moves to ${later}, ${cost}${isMigrating ? '' : ' if it was on another node'}: ${why}`
      : `${name} moves from ${node} to ${later ?? 'another node'}, ${cost}: ${why}`;
  }
  const on = node === undefined ? '' : ` on ${node}`;
  const more = regrouped && `; ${regrouped}`;
  const place = formatInterfaceAndPrefix(now, node);
  if (formatInterfaceAndPrefix(former, node) !== place)
    return `${name}${on} becomes ${place}, with a short downtime${more}`;
  const why = explainVipRestart(former, now, node);
  if (why !== undefined) return `${name} restarts${on}, with a short downtime: ${why}${more}`;
  return (more && `${name} stays${on}, without downtime${more}`) || undefined;
}

function formatInterfaceAndPrefix({ address: { interfaces, prefixLength } }: Member, node = ''): string {
  return `${interfaces[node] ?? Object.values(interfaces)[0]}/${prefixLength}`;
}

/**
 * Returns the reason why Pacemaker restarts a VIP when the new plan is applied, or undefined if the VIP keeps running.
 * A VIP restarts if its resource gets new parameters. It also restarts if an earlier member of its resource group, such
 * as a file system, gets new parameters.
 */
function explainVipRestart(former: Member, now: Member, node: string | undefined): string | undefined {
  const { resource } = now.address;
  // Report no restart if the VIP belongs to a different Pacemaker resource in the new plan. The new resource takes over
  // the VIP while the VIP stays up.
  if (former.address.resource !== resource) return undefined;
  const members = listMemberPrimitives(now.plan, now.instance.group).map(({ id }) => id);
  // Ignore changes to the other VIPs of the group. migrate.sh moves a changed VIP to the end of the group, so that
  // its restart does not affect any other VIP.
  const others = new Set(
    now.instance.addresses.map((address) => address.resource).filter((id) => id !== resource),
  );
  return members
    .slice(0, members.indexOf(resource) + 1)
    .filter((id) => !others.has(id))
    .map((id) => {
      const [old, fresh] = [former, now].map(({ plan }) => getResourceParametersOnNode(plan, id, node));
      // A resource that manages a list of VIPs does not restart when the list changes. It only adds and removes the
      // changed VIPs.
      if (!old || !fresh || [listAgent, migratingAgent].includes(fresh['agent'] ?? '')) return undefined;
      const changed = Object.keys({ ...old, ...fresh }).filter((name) => old[name] !== fresh[name]);
      return changed.length === 0 ? undefined : `${id} gets a new ${changed.join(', ')}`;
    })
    .find((why) => why !== undefined);
}

function getResourceParametersOnNode(
  plan: Plan,
  id: string,
  node?: string,
): Primitive['attributes'] | undefined {
  const resource = getPlanResourceIndex(plan).primitive(id);
  const own = resource?.attributesOnNodes?.find((onNode) => onNode.node === node)?.attributes;
  return resource && { agent: resource.agent, ...resource.attributes, ...own };
}
