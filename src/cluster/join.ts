import { compareText, type Diagnostic, type Reported, report } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import { isAddressRejectedByKernel } from '../keepalived/instances/virtual-address.ts';
import { reportScriptsTrackedNowhere } from '../keepalived/mistakes/scripts.ts';
import type { NodeConfiguration, VirtualAddress, VrrpInstance } from '../keepalived/node-configuration.ts';
import type { NodeInput } from '../keepalived/node-input.ts';
import { toIpAddressKey } from '../keepalived/words/ip-address.ts';
import { checkConsistencyAcrossNodes } from './across-nodes.ts';
import { buildClusterNodes } from './cluster-nodes.ts';
import {
  type FailoverAddress,
  type FailoverCluster,
  type FailoverGroup,
  type FailoverInstance,
  listNodesThatGroupInstancesDifferently,
  type MemberOf,
} from './failover-cluster.ts';
import { clusterFindings } from './findings.ts';
import { createTestForSeparateClusters } from './host-groups.ts';
import { reportSwappedOrDuplicateConfigFiles } from './mixed-up-files.ts';
import { checkAdvertsReachAllNodes } from './unicast-peers.ts';

/** Merges the configurations of all nodes into one model of the cluster, and reports where the nodes disagree. */
export function mergeNodeConfigurations(
  inputs: readonly NodeInput[],
  configurations: readonly NodeConfiguration[],
): Reported<FailoverCluster> {
  const instances = matchInstancesAcrossNodes(configurations);
  const nodes = buildClusterNodes(inputs, configurations, instances);
  const grouped = groupBySyncGroup(instances, configurations);
  const value: FailoverCluster = { nodes: nodes.value, configurations, groups: grouped.value };
  const diagnostics = [
    ...nodes.diagnostics,
    ...grouped.diagnostics,
    ...reportSwappedOrDuplicateConfigFiles(configurations),
    ...checkConsistencyAcrossNodes(value),
    ...checkAdvertsReachAllNodes(value),
    ...reportScriptsTrackedNowhere(configurations),
  ];
  if (instances.length === 0) {
    const hasVirtualServer = configurations.some(({ directives }) =>
      directives.some(({ keywords }) => keywords[0] === 'virtual_server'),
    );
    const detail = hasVirtualServer
      ? 'This configuration only balances load. There is no VIP for Pacemaker to manage, so the node can keep using Keepalived.'
      : undefined;
    diagnostics.push(
      report(clusterFindings.nothingToMove, {
        summary: `${configurations[0]?.file ?? 'the input'} has no vrrp_instance`,
        detail,
        help: 'give the keepalived.conf of a node that runs VRRP',
      }),
    );
  }
  return { value, diagnostics };
}

/**
 * Groups the instances by sync group, in order of first appearance. An instance without a sync group forms a group of
 * its own.
 */
function groupBySyncGroup(
  instances: readonly FailoverInstance[],
  configurations: readonly NodeConfiguration[],
): Reported<FailoverGroup[]> {
  const diagnostics: Diagnostic[] = [];
  const groups: FailoverGroup[] = [];
  /** Maps each instance that is in a sync group to the index of its group. */
  const groupIndexByInstance = new Map<FailoverInstance, number>();
  for (const { node, syncGroups } of configurations) {
    const instancesOnNode = instances.flatMap((instance, place) =>
      instance.members
        .filter((member) => member.node === node)
        .map(({ configured }) => ({ name: configured.name, instance, place })),
    );
    const instancesByName = groupByKey(instancesOnNode, ({ name }) => name);
    for (const configured of syncGroups) {
      const found = configured.members.flatMap((name) => instancesByName.get(name) ?? []);
      const inOrder = found.sort((a, b) => a.place - b.place).map(({ instance }) => instance);
      const members = [...new Set(inOrder)];
      if (members.length === 0) continue;
      const place = members.reduce(
        (least, instance) => Math.min(least, groupIndexByInstance.get(instance) ?? groups.length),
        groups.length,
      );
      const group = groups[place] ?? { name: configured.name, syncGroups: [], instances: [] };
      const added = members.filter((instance) => groupIndexByInstance.get(instance) !== place);
      const ungroupedInstances = added.filter((instance) => !groupIndexByInstance.has(instance));
      for (const instance of ungroupedInstances) groupIndexByInstance.set(instance, place);
      const groupInstances = [...group.instances, ...ungroupedInstances];
      groups[place] = {
        ...group,
        syncGroups: [...group.syncGroups, { node, configured }],
        instances: groupInstances,
      };
      const [first] = group.syncGroups;
      if (first && (added.length > 0 || groupInstances.length !== members.length)) {
        diagnostics.push(
          report(clusterFindings.syncGroupsDiffer, {
            summary: `vrrp_sync_group ${configured.name} of ${node} has different members than the sync group of ${first.node}`,
            detail: 'Pacemaker keeps all of these instances together on every node.',
            at: configured.directive.directive.span,
            help: 'make the members the same on all nodes',
          }),
        );
      }
    }
  }
  const groupPerInstance = instances.map(
    (instance) =>
      groups[groupIndexByInstance.get(instance) ?? -1] ?? {
        name: instance.name,
        syncGroups: [],
        instances: [instance],
      },
  );
  return {
    value: [...new Set(groupPerInstance)],
    diagnostics: [...diagnostics, ...groups.flatMap(reportSyncGroupMissingOnNodes)],
  };
}

function reportSyncGroupMissingOnNodes(group: FailoverGroup): Diagnostic | [] {
  const [first] = group.syncGroups;
  // A node that has the sync group with other members gets a message of its own.
  const nodes = listNodesThatGroupInstancesDifferently(group)
    .filter((node) => !group.syncGroups.some((syncGroup) => syncGroup.node === node))
    .join(', ');
  if (!first || nodes === '') return [];
  return report(clusterFindings.syncGroupsDiffer, {
    summary: `vrrp_sync_group ${first.configured.name} of ${first.node} is missing on ${nodes}`,
    detail:
      `With Keepalived, ${nodes} can keep the VIPs of one instance when another instance fails. ` +
      'Pacemaker keeps all of these instances together on every node, ' +
      'so one failure moves or stops all of their VIPs.',
    at: first.configured.directive.directive.span,
    help: 'configure the sync group on all nodes, or on none',
  });
}

type Members = MemberOf<VrrpInstance>[];

/**
 * Finds the vrrp_instance blocks on different nodes that take part in the same VRRP election. Two blocks can match in
 * two ways:
 * - They have the same address family and virtual_router_id. The interface, name and VIPs decide between candidates.
 * - They share a VIP. Such blocks must be combined, because Pacemaker cannot run a VIP twice.
 */
function matchInstancesAcrossNodes(configurations: readonly NodeConfiguration[]): FailoverInstance[] {
  const areSeparate = createTestForSeparateClusters(configurations);
  const allMatches = new Set<Members>();
  const index = new Map<string, Set<Members>>();
  for (const [nodeIndex, { node, instances }] of configurations.entries()) {
    // When searching for the same VRRP instance on other nodes, skip the current node and the nodes of other clusters.
    // Unrelated clusters often use the same virtual_router_id.
    const isExcluded = (other: string): boolean => other === node || areSeparate(node, other);
    for (const instance of instances) {
      const keys = listLookupKeysOfVrrpInstance(instance);
      // Look for the same VRRP instance on the nodes that were processed earlier. Skip the search for the first node,
      // because there are no earlier nodes.
      const matchingInstances =
        (nodeIndex === 0 ? undefined : findSameInstanceOnOtherNodes(index, isExcluded, keys)) ?? [];
      allMatches.add(matchingInstances);
      matchingInstances.push({ node, configured: instance });
      for (const { key } of keys) index.getOrInsert(key, new Set()).add(matchingInstances);
    }
  }
  return [...allMatches].flatMap((members) => {
    const [first] = members;
    if (!first) return [];
    const virtualRouterId = first.configured.virtualRouterId.value;
    const entries = mergeVipsAcrossNodes(members);
    const addresses = entries.filter((entry) => !isAddressRejectedByKernel(entry.first));
    const unassignable = entries.filter((entry) => isAddressRejectedByKernel(entry.first));
    return { name: chooseMostCommonInstanceName(members), virtualRouterId, members, addresses, unassignable };
  });
}

interface LookupKey {
  readonly key: string;
  readonly hasNameOrVip: boolean;
}

/** Returns the keys under which the same instance may be found on another node, the most reliable key first. */
function listLookupKeysOfVrrpInstance(instance: VrrpInstance): LookupKey[] {
  const election = `${instance.family} ${instance.virtualRouterId.value}`;
  const addresses = instance.addresses
    .filter((entry) => !isAddressRejectedByKernel(entry))
    .map(({ address }) => toIpAddressKey(address));
  return [
    {
      key: `${election} interface ${instance.interface.value ?? ''} name ${instance.name}`,
      hasNameOrVip: true,
    },
    ...addresses.map((vip) => ({ key: `${election} address ${vip}`, hasNameOrVip: true })),
    { key: `${election} interface ${instance.interface.value ?? ''}`, hasNameOrVip: false },
    { key: `${election} name ${instance.name}`, hasNameOrVip: true },
    { key: election, hasNameOrVip: false },
    ...addresses.map((vip) => ({ key: `address ${vip}`, hasNameOrVip: true })),
  ];
}

function findSameInstanceOnOtherNodes(
  index: ReadonlyMap<string, ReadonlySet<Members>>,
  isExcluded: (node: string) => boolean,
  keys: readonly LookupKey[],
): Members | undefined {
  for (const { key, hasNameOrVip } of keys) {
    const found = [...(index.get(key) ?? [])].filter(
      (members) => !members.some((member) => isExcluded(member.node)),
    );
    // Another node may have several VRRP instances that look like this one. Choose among them only if they have the
    // same name or VIP. An equal virtual_router_id or interface could be a coincidence.
    if (found.length === 1 || (found.length > 1 && hasNameOrVip)) return found[0];
  }
  return undefined;
}

/** Returns the name that most nodes use for an instance. A tie is broken alphabetically. */
function chooseMostCommonInstanceName(members: Members): string {
  const membersByName = [...groupByKey(members, ({ configured }) => configured.name)];
  const [[name] = ['']] = membersByName.sort(
    ([a, some], [b, more]) => more.length - some.length || compareText(a, b),
  );
  return name;
}

/**
 * Merges the VIP lists that an instance has on its nodes into one list, in order of first appearance. An address that a
 * node configures on two interfaces counts as two VIPs.
 */
function mergeVipsAcrossNodes(members: Members): FailoverAddress[] {
  const keys = new Map<MemberOf<VirtualAddress>, string>();
  for (const { node, configured } of members) {
    const interfaces = new Map<string, string[]>();
    for (const address of configured.addresses) {
      const text = toIpAddressKey(address.address);
      const device = address.device ?? configured.interface.value ?? '';
      const devices = interfaces.getOrInsert(text, []);
      if (!devices.includes(device)) devices.push(device);
      // Build a key that identifies this VIP on all nodes. A node may have the same address on several interfaces, so
      // the key is the address plus a number: 0 for its first interface, 1 for its second. Interface names would not
      // work, because eth0 on one node may be ens3 on another.
      keys.set({ node, configured: address }, `${text} ${devices.indexOf(device)}`);
    }
  }
  const joined = groupByKey(keys.keys(), (entry) => keys.get(entry));
  return [...joined.values()].map((entries) => ({ first: entries[0].configured, entries }));
}
