import { compareText, type Diagnostic, type Reported, report } from '../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../grammar/source/grouped.ts';
import { isUnassignable } from '../keepalived/instances/virtual-address.ts';
import { neverTracked } from '../keepalived/mistakes/scripts.ts';
import type { NodeConfiguration, VirtualAddress, VrrpInstance } from '../keepalived/node-configuration.ts';
import { addressKey } from '../keepalived/words/ip-address.ts';
import type { NodeInput } from '../translation.ts';
import { checkAcrossNodes, checkWhoseFiles } from './across-nodes.ts';
import { clusterNodes } from './cluster-nodes.ts';
import type {
  FailoverAddress,
  FailoverCluster,
  FailoverGroup,
  FailoverInstance,
  MemberOf,
} from './failover-cluster.ts';
import { clusterFindings } from './findings.ts';
import { createSeparationTest } from './host-groups.ts';
import { checkAdverts } from './unicast-peers.ts';

/** Joins the nodes' configurations into failover groups, and says where the nodes disagree. */
export function join(
  inputs: readonly NodeInput[],
  configurations: readonly NodeConfiguration[],
): Reported<FailoverCluster> {
  const instances = joinInstances(configurations);
  const nodes = clusterNodes(inputs, configurations, instances);
  const grouped = tieTogether(instances, configurations);
  const value: FailoverCluster = { nodes: nodes.value, configurations, groups: grouped.value };
  const diagnostics = [
    ...nodes.diagnostics,
    ...grouped.diagnostics,
    ...checkWhoseFiles(configurations),
    ...checkAcrossNodes(value),
    ...checkAdverts(value),
    ...neverTracked(configurations),
  ];
  if (instances.length === 0) {
    const balances = configurations.some(({ directives }) =>
      directives.some(({ keywords }) => keywords[0] === 'virtual_server'),
    );
    const detail = balances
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

/** Puts the instances of a sync group together; an instance in none is a group by itself. In order of first appearance. */
function tieTogether(
  instances: readonly FailoverInstance[],
  configurations: readonly NodeConfiguration[],
): Reported<FailoverGroup[]> {
  const diagnostics: Diagnostic[] = [];
  const groups: FailoverGroup[] = [];
  /** Of each instance that is in a group, the place of the group. */
  const owners = new Map<FailoverInstance, number>();
  for (const { node, syncGroups } of configurations) {
    const own = instances.flatMap((instance, place) =>
      instance.members
        .filter((member) => member.node === node)
        .map(({ configured }) => ({ name: configured.name, instance, place })),
    );
    const named = groupedBy(own, ({ name }) => name);
    for (const configured of syncGroups) {
      const found = configured.members.flatMap((name) => named.get(name) ?? []);
      const inOrder = found.sort((a, b) => a.place - b.place).map(({ instance }) => instance);
      const members = [...new Set(inOrder)];
      if (members.length === 0) continue;
      const place = members.reduce(
        (least, instance) => Math.min(least, owners.get(instance) ?? groups.length),
        groups.length,
      );
      const group = groups[place] ?? { name: configured.name, syncGroups: [], instances: [] };
      const added = members.filter((instance) => owners.get(instance) !== place);
      const free = added.filter((instance) => !owners.has(instance));
      for (const instance of free) owners.set(instance, place);
      const tied = [...group.instances, ...free];
      groups[place] = { ...group, syncGroups: [...group.syncGroups, { node, configured }], instances: tied };
      const [first] = group.syncGroups;
      if (first && (added.length > 0 || tied.length !== members.length)) {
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
  const placed = instances.map(
    (instance) =>
      groups[owners.get(instance) ?? -1] ?? { name: instance.name, syncGroups: [], instances: [instance] },
  );
  return { value: [...new Set(placed)], diagnostics };
}

type Members = MemberOf<VrrpInstance>[];

/**
 * Finds the instances of different nodes that elect one master among themselves: same family and virtual_router_id on the
 * same segment. The segment is judged by interface, name and addresses, in this order, since names of interfaces may
 * differ between hosts. Instances that share an address belong together even with different identifiers: that is an error
 * in the source, which is reported, and Pacemaker cannot hold one address twice.
 */
function joinInstances(configurations: readonly NodeConfiguration[]): FailoverInstance[] {
  const areSeparate = createSeparationTest(configurations);
  const drafts = new Set<Members>();
  const index = new Map<string, Set<Members>>();
  for (const [place, { node, instances }] of configurations.entries()) {
    // Unrelated clusters often use the same virtual_router_id.
    const isExcluded = (other: string): boolean => other === node || areSeparate(node, other);
    for (const instance of instances) {
      const keys = lookUpKeys(instance);
      // Instances of one node are never partners, and there is nothing else to find for the first one.
      const draft = (place === 0 ? undefined : findDraft(index, isExcluded, keys)) ?? [];
      drafts.add(draft);
      draft.push({ node, configured: instance });
      for (const key of keys) index.set(key, (index.get(key) ?? new Set()).add(draft));
    }
  }
  return [...drafts].flatMap((members) => {
    const [first] = members;
    if (!first) return [];
    const virtualRouterId = first.configured.virtualRouterId.value;
    const entries = joinAddresses(members);
    const addresses = entries.filter((entry) => !isUnassignable(entry.first));
    const unassignable = entries.filter((entry) => isUnassignable(entry.first));
    return { name: commonName(members), virtualRouterId, members, addresses, unassignable };
  });
}

/** Keys under which a partner may be found, the surest first. */
function lookUpKeys(instance: VrrpInstance): string[] {
  const election = `${instance.family} ${instance.virtualRouterId.value}`;
  const addresses = instance.addresses
    .filter((entry) => !isUnassignable(entry))
    .map(({ address }) => addressKey(address));
  return [
    `${election} interface ${instance.interface.value ?? ''} name ${instance.name}`,
    ...addresses.map((key) => `${election} address ${key}`),
    `${election} interface ${instance.interface.value ?? ''}`,
    `${election} name ${instance.name}`,
    election,
    ...addresses.map((key) => `address ${key}`),
  ];
}

function findDraft(
  index: ReadonlyMap<string, ReadonlySet<Members>>,
  isExcluded: (node: string) => boolean,
  keys: readonly string[],
): Members | undefined {
  for (const key of keys) {
    const found = [...(index.get(key) ?? [])].filter(
      (members) => !members.some((member) => isExcluded(member.node)),
    );
    // A bare identifier on several segments says nothing about which of them is meant.
    if (found.length === 1 || (found.length > 1 && /name|address/.test(key))) return found[0];
  }
  return undefined;
}

/** If nodes have different names for the instance, the most common one; among equals the first in alphabetical order. */
function commonName(members: Members): string {
  const named = [...groupedBy(members, ({ configured }) => configured.name)];
  const [[name] = ['']] = named.sort(
    ([a, some], [b, more]) => more.length - some.length || compareText(a, b),
  );
  return name;
}

/**
 * The addresses of all members in order of first appearance. One that a node lists twice is there once; on another interface
 * it is one more, which other nodes may call differently: their second is the same as this node's second.
 */
function joinAddresses(members: Members): FailoverAddress[] {
  const keys = new Map<MemberOf<VirtualAddress>, string>();
  for (const { node, configured } of members) {
    const interfaces = new Map<string, string[]>();
    for (const address of configured.addresses) {
      const text = addressKey(address.address);
      const device = address.device ?? configured.interface.value ?? '';
      const devices = interfaces.get(text) ?? [];
      if (!devices.includes(device)) devices.push(device);
      interfaces.set(text, devices);
      keys.set({ node, configured: address }, `${text} ${devices.indexOf(device)}`);
    }
  }
  const joined = groupedBy(keys.keys(), (entry) => keys.get(entry));
  return [...joined.values()].map((entries) => ({ first: entries[0].configured, entries }));
}
