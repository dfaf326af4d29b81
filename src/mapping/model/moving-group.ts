import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import {
  type FailoverAddress,
  type FailoverCluster,
  type FailoverGroup,
  type FailoverInstance,
  listInstanceConfigsOfAllNodes,
  listInstanceConfigsWithNodeNames,
} from '../../cluster/failover-cluster.ts';
import type { FollowingInstance } from '../../companion/companion.ts';
import type { ReplicatedResource } from '../../companion/replicated.ts';
import {
  getVirtualInterfaceOfEachInstance,
  isOnVirtualInterface,
  type VirtualInterface,
} from '../../keepalived/instances/interfaces.ts';
import type {
  NodeConfiguration,
  NotifyScript,
  VirtualAddress,
  VrrpInstance,
} from '../../keepalived/node-configuration.ts';
import { isLinkLocal, toIpAddressKey } from '../../keepalived/words/ip-address.ts';
import type { ElementIds } from '../../plan/element-ids.ts';
import type { AgentProfile } from '../../plan/plan.ts';
import type { TranslateOptions } from '../../plan/translate-options.ts';
import { decideWhichResourceAgentsToUse } from '../profile.ts';

/** The promotable clone that a group follows. `replicated` is absent if the user creates that clone. */
export type FollowedClone = FollowingInstance & { readonly replicated?: ReplicatedResource };

/**
 * A vrrp_instance or vrrp_sync_group that becomes a Pacemaker resource group. It usually has VIPs, but may have only
 * notify scripts, routes or policy rules.
 */
export interface MovingGroup {
  /** The id of the Pacemaker resource group. */
  readonly id: string;
  readonly source: FailoverGroup;
  readonly profile: AgentProfile;
  /** True if the stored plan gives a peer without a file the same score as the given node. */
  readonly hadEqualPeer?: boolean;
  readonly addresses: readonly MovingAddress[];
  /** The VIPs that get no resource in this group, because another vrrp_instance has configured the same VIP first. */
  readonly duplicateVips: readonly DuplicateVip[];
  /**
   * The nodes that may run the resource group. A node is left out only if kp2pcm has read its keepalived.conf and found
   * none of the group's instances there.
   */
  readonly nodes: readonly string[];
  /** The virtual MAC interfaces that move with the group. */
  readonly vmacs: readonly MovingVmac[];
  /**
   * Present if kp2pcm.yaml says that the group must run where a promotable resource, such as a database, is promoted.
   */
  readonly following?: FollowedClone;
}

interface DuplicateVip {
  readonly address: FailoverAddress;
  /** The ID of the resource group that keeps the VIP. It is the group of the first vrrp_instance that lists the VIP. */
  readonly group: string;
  readonly instance: string;
  /**
   * The interface of the duplicate VIP, if it differs from that of the original VIP. For example, it is eth1 if VI_1
   * puts a VIP on eth0 and VI_2 repeats the VIP on eth1.
   */
  readonly otherInterface?: string;
}

export interface MovingAddress {
  /** The id of the Pacemaker resource. */
  readonly id: string;
  readonly address: FailoverAddress;
  /** The name of the VIP's interface on each node of the group. */
  readonly interfaces: Readonly<Record<string, string>>;
  /**
   * Set if the migration moves this VIP from a virtual interface to the base interface, such as eth0. The value is the
   * kind of interface that the VIP leaves: `vmac` or `ipvlan`.
   */
  readonly leaves?: VirtualInterface['kind'];
  /**
   * True if the IP address alone does not identify this VIP, so the interface name is needed too. For example, the
   * link-local address fe80::1 can be on both eth0 and eth1.
   */
  readonly byInterface: boolean;
  /**
   * A VIP can have a Pacemaker resource of its own, or be listed in a resource that manages a whole list of VIPs. True
   * in the second case.
   */
  readonly isListed?: boolean;
}

/** A virtual MAC interface that moves with a resource group. */
export interface MovingVmac {
  /** The id of the Pacemaker resource. */
  readonly id: string;
  readonly instance: FailoverInstance;
  readonly mac: string;
  /** The name of the virtual MAC interface on each node of the group. */
  readonly interfaces: Readonly<Record<string, string>>;
  readonly bases: Readonly<Record<string, string>>;
  /** The address families of the VIPs on this interface. */
  readonly families: readonly string[];
}

type KeptVmac = Pick<MovingVmac, 'mac' | 'interfaces' | 'bases'>;

/**
 * Decides which instances and sync groups become resource groups, and gives each group and each VIP a resource ID. The
 * groups get their IDs first, so that in a name collision the VIP is renamed and not the group.
 */
export function mapInstancesToResourceGroups(
  cluster: FailoverCluster,
  ids: ElementIds,
  options: TranslateOptions,
): MovingGroup[] {
  const nodesWithFifo = new Set(cluster.configurations.filter(hasNotifyFifo).map(({ node }) => node));
  const sources = cluster.groups.filter(
    (group) =>
      group.instances.some(({ addresses }) => addresses.length > 0) ||
      needsResourceGroupEvenWithoutVips(group, nodesWithFifo),
  );
  const named = sources.map((source) => ({ source, id: ids.reserveId(source.name) }));
  const holders = new Map<string, VipPlacement[]>();
  const onSeveral = new Set<string>();
  const made = new Map(
    cluster.configurations.flatMap((configuration) => [...getVirtualInterfaceOfEachInstance(configuration)]),
  );
  const groups = named.map(({ source, id }) => {
    const duplicateVips: DuplicateVip[] = [];
    const nodes = listNodesThatMayRunGroup(cluster, source);
    const vmacs: MovingVmac[] = [];
    const addresses = source.instances.flatMap((instance) => {
      const kept = options.vmac === 'macvlan' ? findVmacSharedByAllNodes(instance, made, nodes) : undefined;
      const vips = instance.addresses.flatMap((address): Omit<MovingAddress, 'byInterface'>[] => {
        const interfaces = findVipInterfaceOnEachNode(instance.members, address, nodes, kept);
        const leaves = detectVmacOrIpvlanDroppedByMigration(instance, address, made, kept);
        const moving = { interfaces, ...(leaves && { leaves }) };
        const holder: VipPlacement = { group: id, instance: instance.name, ...moving };
        const key = toIpAddressKey(address.first.address);
        const earlier = holders.get(key) ?? [];
        const elsewhere = earlier.flatMap((other) => findDuplicateVipConflict(other, holder))[0];
        if (elsewhere ? elsewhere.otherInterface : earlier.length > 0) onSeveral.add(key);
        if (elsewhere) {
          duplicateVips.push({ address, ...elsewhere });
          return [];
        }
        holders.set(key, [...earlier, holder]);
        // One IP address can be a VIP on two interfaces. Make the second resource ID unique by appending the interface
        // name, as in `vip-10.0.0.1-eth1`. If the nodes name the interface differently, take the alphabetically first
        // name, so that the order of the nodes does not matter.
        const place = earlier.length > 0 ? `-${Object.values(interfaces).sort()[0]}` : '';
        return [{ id: ids.reserveId(`vip-${address.first.address.text}${place}`), address, ...moving }];
      });
      if (kept) vmacs.push(...createResourceForVmacInterface(vips, instance, kept, ids));
      return vips;
    });
    return { id, source, addresses, duplicateVips, nodes, vmacs };
  });
  return groups.map((group) => ({
    ...group,
    profile: decideWhichResourceAgentsToUse(options),
    addresses: group.addresses.map((moving) => ({
      ...moving,
      byInterface: isVipAmbiguousWithoutInterface(
        moving,
        onSeveral.has(toIpAddressKey(moving.address.first.address)),
      ),
    })),
  }));
}

/**
 * Returns the virtual MAC interface of an instance, so that the cluster can recreate it. Returns undefined unless the
 * instance has use_vmac with the same MAC address on all nodes.
 */
function findVmacSharedByAllNodes(
  { members }: FailoverInstance,
  virtualInterfaces: ReadonlyMap<VrrpInstance, VirtualInterface>,
  nodes: readonly string[],
): KeptVmac | undefined {
  const vmacs = members.flatMap(({ node, configured }) => {
    const vmac = virtualInterfaces.get(configured);
    return vmac?.mac === undefined ? [] : [{ ...vmac, node, mac: vmac.mac }];
  });
  const [first] = vmacs;
  if (!first || vmacs.length < members.length || vmacs.some(({ mac }) => mac !== first.mac)) return undefined;
  const collectPerNode = (key: 'name' | 'base') =>
    Object.fromEntries(
      nodes.map((node) => [node, (vmacs.find((owner) => owner.node === node) ?? first)[key]]),
    );
  return { mac: first.mac, interfaces: collectPerNode('name'), bases: collectPerNode('base') };
}

/**
 * Plans the Pacemaker resource that creates an instance's virtual MAC interface. Returns an empty list if no VIP is on
 * that interface.
 */
function createResourceForVmacInterface(
  addresses: readonly Pick<MovingAddress, 'address' | 'interfaces'>[],
  instance: FailoverInstance,
  keptVmac: KeptVmac,
  ids: ElementIds,
): MovingVmac[] {
  const vipsOnVmac = addresses.filter(({ interfaces }) =>
    Object.entries(interfaces).some(([node, name]) => keptVmac.interfaces[node] === name),
  );
  if (vipsOnVmac.length === 0) return [];
  const [name = 'vmac'] = Object.values(keptVmac.interfaces);
  const families = [...new Set(vipsOnVmac.map(({ address }) => address.first.address.family))].sort();
  return [{ id: ids.reserveId(`vmac-${name}`), instance, families, ...keptVmac }];
}

/**
 * Returns `vmac` or `ipvlan` if Keepalived put the VIP on such a virtual interface and the cluster will not recreate
 * that interface. Otherwise returns undefined.
 */
function detectVmacOrIpvlanDroppedByMigration(
  { members }: FailoverInstance,
  { entries }: FailoverAddress,
  virtualInterfaces: ReadonlyMap<VrrpInstance, VirtualInterface>,
  keptVmac: KeptVmac | undefined,
): VirtualInterface['kind'] | undefined {
  for (const { node, configured: entry } of entries) {
    const instance = members.find((member) => member.node === node)?.configured;
    if (!instance) continue;
    const instanceInterface = virtualInterfaces.get(instance);
    const isElsewhere = !isOnVirtualInterface(entry, instance);
    if (instanceInterface && !isElsewhere && !keptVmac) return instanceInterface.kind;
    const hasSeparateVmac = entry.usesVmac || instance.usesVmacForAddresses.value;
    if (hasSeparateVmac && (isElsewhere || !instanceInterface)) return 'vmac';
  }
  return undefined;
}

/**
 * True if the migration scripts must look for this VIP on its own interface only, because the same IP address may also
 * be on another interface. For example, the link-local address fe80::1 can be on both eth0 and eth1.
 */
function isVipAmbiguousWithoutInterface(
  { address, interfaces, leaves }: Omit<MovingAddress, 'byInterface'>,
  isOnSeveralInterfaces: boolean,
): boolean {
  // A VIP that is configured on lo could be confused with the temporary VIPs that rollback.sh adds to lo.
  if (Object.values(interfaces).includes('lo')) return true;
  // Return false for a VIP that moves to another interface during the migration, for example from vrrp.51 to eth0.
  return (isLinkLocal(address.first.address) || isOnSeveralInterfaces) && leaves === undefined;
}

type VipPlacement = Pick<MovingAddress, 'interfaces' | 'leaves'> & Pick<DuplicateVip, 'group' | 'instance'>;

/**
 * Checks whether two vrrp_instance blocks with the same VIP conflict, so that only the first can keep the VIP. Returns
 * the conflict in a list, or an empty list if both can keep the VIP.
 */
function findDuplicateVipConflict(
  first: VipPlacement,
  second: VipPlacement,
): Omit<DuplicateVip, 'address'>[] {
  const all = Object.entries(second.interfaces);
  const others = all.filter(([node, name]) => getOwnProperty(first.interfaces, node) !== name);
  const [, otherInterface] = others[0] ?? [];
  // Two instances may have the same VIP if they use different interfaces on every node. The migration scripts can then
  // tell the two VIPs apart by interface.
  const interfacesDiffer = others.length === all.length;
  // Two instances can have the same VIP on different interfaces, for example on eth0 and on the VMAC interface vrrp.51.
  // The migration may move a VIP from a VMAC or ipvlan interface to its base interface. Both instances could then have
  // the same address on eth0, so treat that as a conflict.
  const movesToBaseInterface = Boolean(first.leaves || second.leaves);
  const canCoexist = interfacesDiffer && !movesToBaseInterface;
  if (canCoexist) return [];
  const { group, instance } = first;
  return [{ group, instance, ...(otherInterface !== undefined && { otherInterface }) }];
}

/**
 * True if an instance or sync group has notify scripts, routes, policy rules or a notify FIFO. All of these depend on
 * which node is MASTER, so the instance needs a resource group even if it has no VIP.
 */
function needsResourceGroupEvenWithoutVips(
  { instances, syncGroups }: FailoverGroup,
  nodesWithNotifyFifo: ReadonlySet<string>,
): boolean {
  if (listInstanceConfigsWithNodeNames({ instances }).some(({ node }) => nodesWithNotifyFifo.has(node)))
    return true;
  const configured = listInstanceConfigsOfAllNodes({ instances });
  return (
    [...syncGroups.map((group) => group.configured), ...configured].some(({ notifyScripts }) =>
      notifyScripts.some(isNotifyEventSupported),
    ) || configured.some(({ virtualRoutes, virtualRules }) => virtualRoutes.length + virtualRules.length > 0)
  );
}

export function hasNotifyFifo({ globals }: NodeConfiguration): boolean {
  return globals.notifyFifo.path !== undefined || globals.vrrpNotifyFifo.path !== undefined;
}

function listNodesThatMayRunGroup(cluster: FailoverCluster, group: FailoverGroup): string[] {
  const configured = new Set(listInstanceConfigsWithNodeNames(group).map(({ node }) => node));
  return cluster.nodes
    .filter(({ name, file }) => file === undefined || configured.has(name))
    .map(({ name }) => name);
}

/**
 * Returns the interface of a VIP on each node. A node whose keepalived.conf was not given is assumed to use the same
 * interface as the first node.
 */
function findVipInterfaceOnEachNode(
  members: FailoverInstance['members'],
  address: FailoverAddress,
  nodes: readonly string[],
  keptVmac: KeptVmac | undefined,
): Record<string, string> {
  const findInterfaceName = (node: string, configured?: VrrpInstance, entry?: VirtualAddress) => {
    const vrrpInterface = configured?.interface.value;
    if (entry?.device !== undefined && entry.device !== vrrpInterface) return entry.device;
    return keptVmac ? keptVmac.interfaces[node] : vrrpInterface;
  };
  const [firstMember] = members;
  const first = firstMember && findInterfaceName(firstMember.node, firstMember.configured, address.first);
  const namesByNode: Record<string, string> = {};
  for (const node of nodes) {
    const entry = address.entries.find((candidate) => candidate.node === node)?.configured;
    const instance = members.find((member) => member.node === node)?.configured;
    const name = findInterfaceName(node, instance, entry) ?? first;
    if (name !== undefined) namesByNode[node] = name;
  }
  return namesByNode;
}

/**
 * True if the cluster runs notify scripts for this event. Only master_rx_lower_pri is unsupported, because it
 * needs VRRP adverts.
 */
export function isNotifyEventSupported({ event }: NotifyScript): boolean {
  return event !== 'master_rx_lower_pri';
}
