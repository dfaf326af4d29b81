import { groupByKey } from '../collections/group-by-key.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../plan/contents.ts';
import { listVipsDroppedOnNode } from '../plan/dropped-vips.ts';
import { findPreferredNode, findPreferredNodes } from '../plan/placement-model.ts';
import type { Plan, PlanAddress, PlanInstance, Primitive } from '../plan/plan.ts';
import { listAgent, migratingAgent } from '../plan/vip-agents.ts';
import { unwrapAgent } from '../plan/wrapped-agents.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { listGroupsWithRestartedPrimary } from './replication-changes.ts';

/**
 * Returns a copy of the old plan in which each resource group has its name from the new plan. The user may have renamed
 * a VRRP instance, so old and new groups are matched by the VIPs that they share. migrate.sh matches them in that way
 * too.
 */
export function alignGroupNamesForComparison(oldPlan: Plan, newPlan: Plan): Plan {
  const names = mapOldToNewResourceGroupNames(oldPlan, newPlan);
  if ([...names].every(([oldName, newName]) => oldName === newName)) return oldPlan;
  const groupNameFields = ['id', 'group', 'resource'];
  return JSON.parse(JSON.stringify(oldPlan), (field, value) =>
    groupNameFields.includes(field) ? (names.get(value) ?? value) : value,
  );
}

/** Maps the name of each resource group in the old plan to its name in the new plan. */
export function mapOldToNewResourceGroupNames(before: Plan, after: Plan): ReadonlyMap<string, string> {
  const newGroupNames = new Set(after.instances.map(({ group }) => group));
  const newVipsByAddress = groupByAddress(listVips(after));
  const pairs = before.instances.flatMap(({ group: oldName, addresses }) => {
    const common = new Map(newGroupNames.has(oldName) ? [[oldName, 0]] : []);
    for (const { instance } of addresses.flatMap(({ address }) => newVipsByAddress.get(address) ?? []))
      common.set(instance.group, (common.get(instance.group) ?? 0) + 1);
    return [...common].map(([newName, count]) => ({
      oldName,
      newName,
      isSame: oldName === newName,
      common: count,
    }));
  });
  const names = new Map<string, string>();
  const usedNames = new Set<string>();
  for (const { oldName, newName } of pairs.sort(
    (a, b) => b.common - a.common || Number(b.isSame) - Number(a.isSame),
  )) {
    if (names.has(oldName) || usedNames.has(newName)) continue;
    names.set(oldName, newName);
    usedNames.add(newName);
  }
  // A removed resource group gets the suffix "(before)" if another group has taken its name, so that the two are not
  // confused.
  for (const { group } of before.instances)
    if (!names.has(group) && usedNames.has(group)) names.set(group, `${group} (before)`);
  return names;
}

/** A VIP, together with the resource group and the migration plan that contain it. */
interface VipInPlan {
  readonly plan: Plan;
  readonly instance: PlanInstance;
  readonly address: PlanAddress;
}

/** What happens to a VIP when a new plan is applied. */
export interface VipChange {
  readonly text: string;
  /** A few words such as "192.0.2.10 restarts". Absent if the VIP keeps answering. */
  readonly interruption?: string;
  /** What happens to the group of the VIP. With `from`, only the members from that resource on are affected. */
  readonly ofGroup?: { readonly group: string; readonly verb: 'moves' | 'restarts'; readonly from?: string };
}

/**
 * Describes what happens to each VIP when migrate.sh applies the new plan to a healthy cluster. The result has one line
 * for each VIP that changes, and a last line that lists the unchanged VIPs. The wording is the same as in the output of
 * migrate.sh.
 */
export function describeVipChanges(earlier: Plan, after: Plan): string[] {
  return listVipChanges(earlier, after).map(({ text }) => escapeToSingleLine(text));
}

export function listVipChanges(earlier: Plan, after: Plan): VipChange[] {
  const before = alignGroupNamesForComparison(earlier, after);
  const [oldVips, newVips] = [listVips(before), listVips(after)];
  const oldVipByNewVip = matchNewVipsToOldVips(newVips, oldVips);
  const keptVips = new Set([...oldVipByNewVip.values()].map(({ address }) => address));
  const nodes = new Map(
    after.instances.map((instance) => {
      const oldGroupVips = instance.addresses.flatMap((address) => oldVipByNewVip.get(address) ?? []);
      return [instance, predictActiveNode(after, instance, oldGroupVips)];
    }),
  );
  const [droppedBefore, droppedAfter] = [indexDroppedVips(before), indexDroppedVips(after)];
  const interrupted = new Set(listGroupsWithRestartedPrimary(before, after));
  const unchangedVips: string[] = [];
  const changed = newVips.flatMap((member): VipChange | [] => {
    const vip = formatVipName(member);
    const [oldVip, node] = [oldVipByNewVip.get(member.address), nodes.get(member.instance)];
    if (!oldVip) return { text: `${vip} is added${node === undefined ? '' : ` on ${node}`}` };
    const { address } = member.address;
    const [oldNodes, newNodes] = [droppedBefore.get(address) ?? [], droppedAfter.get(address) ?? []];
    // A node that joins does not count if the VIP was already silent on other nodes.
    const silenced = newNodes.filter(
      (name) => !oldNodes.includes(name) && (oldNodes.length === 0 || name in oldVip.address.interfaces),
    );
    if (silenced.length > 0)
      return {
        text: `${vip} stops answering on ${silenced.join(', ')}: the cluster drops all packets to it (no_accept or strict mode)`,
        interruption: `${vip} stops answering`,
      };
    if (interrupted.has(member.instance.group))
      return {
        text: `${vip} is down while the primary restarts`,
        interruption: `${vip} goes down`,
        ofGroup: { group: member.instance.group, verb: 'restarts' },
      };
    const change =
      describeVipChange(oldVip, member, node) ??
      (oldNodes.length > 0 && newNodes.length === 0
        ? { text: `${vip} begins to answer: the cluster no longer drops packets to it` }
        : undefined);
    if (change === undefined) unchangedVips.push(vip);
    return change ?? [];
  });
  const removed = oldVips
    .filter(({ address }) => !keptVips.has(address))
    .map((member) => {
      const node = findPreferredNode(before, member.instance);
      const interruption = `${formatVipName(member)} is removed`;
      return { text: `${interruption}${node === undefined ? '' : ` from ${node}`}`, interruption };
    });
  const unchangedLines =
    unchangedVips.length === 0 ? [] : [`stay where they are, without downtime: ${unchangedVips.join(' ')}`];
  return [...changed, ...removed, ...unchangedLines.map((text) => ({ text }))];
}

/** Returns the node that runs a group after the change, or undefined if that depends on where it runs now. */
function predictActiveNode(
  after: Plan,
  instance: PlanInstance,
  oldVips: readonly VipInPlan[],
): string | undefined {
  const active = findNodeWithMostVips(instance, oldVips);
  if (active !== undefined) return findPreferredNode(after, instance, active);
  // With equal scores, any of the nodes may be active. A group that does not fail back stays on each of them.
  const candidates = new Set(oldVips.flatMap((vip) => findPreferredNodes(vip.plan, vip.instance)));
  const stays =
    candidates.size > 0 && [...candidates].every((node) => findPreferredNode(after, instance, node) === node);
  return stays ? undefined : findPreferredNode(after, instance);
}

/** Maps each VIP to the nodes that drop all packets to it. */
function indexDroppedVips(plan: Plan): ReadonlyMap<string, readonly string[]> {
  const pairs = plan.nodes.flatMap(({ name }) =>
    listVipsDroppedOnNode(plan, name).map((address) => ({ name, address })),
  );
  const byAddress = groupByKey(pairs, ({ address }) => address);
  return new Map([...byAddress].map(([address, found]) => [address, found.map(({ name }) => name)]));
}

function listVips(plan: Plan): VipInPlan[] {
  return plan.instances.flatMap((instance) =>
    instance.addresses.map((address) => ({ plan, instance, address })),
  );
}

const groupByAddress = (members: readonly VipInPlan[]) =>
  groupByKey(members, ({ address }) => address.address);

/**
 * Formats a VIP as migrate.sh prints it. If the address alone does not identify the VIP, the interface is appended, as
 * in `fe80::1%eth0`.
 */
function formatVipName({ address: { address, interfaces, byInterface } }: VipInPlan): string {
  return byInterface ? `${address}%${Object.values(interfaces)[0]}` : address;
}

/**
 * Matches each VIP of the new plan with the same VIP in the old plan. If a VIP is on several interfaces, the interface
 * must match too.
 */
function matchNewVipsToOldVips(
  newVips: readonly VipInPlan[],
  oldVips: readonly VipInPlan[],
): Map<PlanAddress, VipInPlan> {
  const [newVipsByAddress, oldVipsByAddress] = [groupByAddress(newVips), groupByAddress(oldVips)];
  const joinInterfaces = ({ address: { interfaces } }: VipInPlan) => Object.values(interfaces).join(' ');
  return new Map(
    newVips.flatMap((member) => {
      const text = member.address.address;
      const [only, ...others] = oldVipsByAddress.get(text) ?? [];
      const isOnly = others.length === 0 && newVipsByAddress.get(text)?.length === 1;
      const oldVip = isOnly
        ? only
        : oldVipsByAddress.get(text)?.find((earlier) => joinInterfaces(earlier) === joinInterfaces(member));
      return oldVip ? [[member.address, oldVip] as const] : [];
    }),
  );
}

/**
 * Returns the node that holds most of a resource group's VIPs under the old plan. migrate.sh starts the group on that
 * node.
 */
function findNodeWithMostVips({ group }: PlanInstance, oldVips: readonly VipInPlan[]): string | undefined {
  // Put the VIPs that already belong to the resource group first. If two nodes hold equally many VIPs, the group then
  // stays where it runs now.
  const sorted = [...oldVips].sort(
    (a, b) => Number(b.instance.group === group) - Number(a.instance.group === group),
  );
  const votes = sorted.flatMap(({ plan, instance }) => findPreferredNode(plan, instance) ?? []);
  return [...groupByKey(votes, (node) => node).values()].sort((a, b) => b.length - a.length)[0]?.[0];
}

/** Describes what happens to a VIP that is in both the old and the new plan. Returns undefined if nothing changes. */
function describeVipChange(
  oldVip: VipInPlan,
  newVip: VipInPlan,
  newNode: string | undefined,
): VipChange | undefined {
  const name = formatVipName(newVip);
  const node = findPreferredNode(oldVip.plan, oldVip.instance);
  const { group } = newVip.instance;
  const groupChange =
    oldVip.instance.group === group ? '' : `it now belongs to ${group} instead of ${oldVip.instance.group}`;
  if (node !== newNode) {
    const isLost = node !== undefined && !newVip.instance.nodes.some((candidate) => candidate.node === node);
    const nodeRemoval = isLost && `${node} is no longer a node of ${group}`;
    const why = groupChange || nodeRemoval || `${newNode} has the highest score for ${group}`;
    const isMigrating = getResourceLookupTables(newVip.plan).migrating.has(newVip.address.resource);
    const downtime = isMigrating ? 'without downtime' : 'with a short downtime';
    const text =
      node === undefined
        ? `${name} moves to ${newNode}, ${downtime}${isMigrating ? '' : ' if it was on another node'}: ${why}`
        : `${name} moves from ${node} to ${newNode ?? 'another node'}, ${downtime}: ${why}`;
    return {
      text,
      ofGroup: { group, verb: 'moves' },
      ...(!isMigrating && { interruption: `${name} moves` }),
    };
  }
  const on = node === undefined ? '' : ` on ${node}`;
  const groupChangeSuffix = groupChange && `; ${groupChange}`;
  const restart = {
    interruption: `${name} restarts`,
    ofGroup: { group, verb: 'restarts', from: newVip.address.resource },
  } as const;
  const place = formatInterfaceAndPrefix(newVip, node);
  if (formatInterfaceAndPrefix(oldVip, node) !== place)
    return { text: `${name}${on} becomes ${place}, with a short downtime${groupChangeSuffix}`, ...restart };
  const why = explainVipRestart(oldVip, newVip, node);
  if (why !== undefined)
    return { text: `${name} restarts${on}, with a short downtime: ${why}${groupChangeSuffix}`, ...restart };
  return groupChange ? { text: `${name} stays${on}, without downtime${groupChangeSuffix}` } : undefined;
}

function formatInterfaceAndPrefix({ address: { interfaces, prefixLength } }: VipInPlan, node = ''): string {
  return `${interfaces[node] ?? Object.values(interfaces)[0]}/${prefixLength}`;
}

/**
 * Returns the reason why Pacemaker restarts a VIP when the new plan is applied, or undefined if the VIP keeps running.
 * A VIP restarts if its resource gets new parameters. It also restarts if an earlier member of its resource group, such
 * as a file system, gets new parameters.
 */
function explainVipRestart(
  oldVip: VipInPlan,
  newVip: VipInPlan,
  node: string | undefined,
): string | undefined {
  const { resource } = newVip.address;
  // Report no restart if the VIP is handed over to a different Pacemaker resource. The address stays on the network
  // interface during that handover.
  if (oldVip.address.resource !== resource) return undefined;
  const members = listPrimitivesInGroupOrClone(newVip.plan, newVip.instance.group).map(({ id }) => id);
  // A change to another VIP in the same resource group does not restart this VIP, so ignore the other VIPs. The reason
  // is that migrate.sh moves changed VIPs behind the unchanged ones in the group's start order.
  const otherVipResources = new Set(
    newVip.instance.addresses.map((address) => address.resource).filter((id) => id !== resource),
  );
  for (const id of members.slice(0, members.indexOf(resource) + 1)) {
    if (otherVipResources.has(id)) continue;
    const oldParameters = getResourceParametersOnNode(oldVip.plan, id, node);
    const newParameters = getResourceParametersOnNode(newVip.plan, id, node);
    if (!oldParameters || !newParameters) continue;
    // A resource that manages a list of VIPs does not restart when the list changes. It only adds and removes the
    // changed VIPs.
    if ([listAgent, migratingAgent].includes(newParameters['agent'] ?? '')) continue;
    const changed = Object.keys({ ...oldParameters, ...newParameters }).filter(
      (name) => oldParameters[name] !== newParameters[name] && !isChangedInPlace(name, newParameters),
    );
    if (changed.length > 0) return `${id} changes its ${changed.join(', ')}`;
  }
  return undefined;
}

/** True for the parameters of a VIP that migrate.sh changes without a restart (`HARMLESS` in merge-plans.py). */
function isChangedInPlace(name: string, { agent, ip = '' }: Primitive['attributes']): boolean {
  if (name === 'arp_sender') return true;
  const isIpv6 = agent === 'ocf:heartbeat:IPaddr2' && ip.includes(':');
  return isIpv6 && ['lvs_ipv6_addrlabel', 'arp_count_refresh'].includes(name);
}

export function getResourceParametersOnNode(
  plan: Plan,
  id: string,
  node?: string,
): Primitive['attributes'] | undefined {
  const resource = getResourceLookupTables(plan).primitive(id);
  const nodeParameters = resource?.attributesOnNodes?.find((onNode) => onNode.node === node)?.attributes;
  // migrate.sh puts the wrapper around a running resource without a restart.
  return resource && { agent: unwrapAgent(resource.agent), ...resource.attributes, ...nodeParameters };
}
