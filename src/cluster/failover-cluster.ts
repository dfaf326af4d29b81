import { groupByKey } from '../collections/group-by-key.ts';
import type {
  NodeConfiguration,
  SyncGroup,
  VirtualAddress,
  VrrpInstance,
} from '../keepalived/node-configuration.ts';

/** The whole Keepalived cluster: its nodes, their configurations, and the groups of VIPs that fail over together. */
export interface FailoverCluster {
  /** The nodes from the command line, followed by placeholders for peers whose configuration was not given. */
  readonly nodes: readonly ClusterNode[];
  readonly configurations: readonly NodeConfiguration[];
  /**
   * The groups of VIPs that fail over together. Each group is a single VRRP instance, or all instances of a sync group.
   */
  readonly groups: readonly FailoverGroup[];
}

export interface ClusterNode {
  readonly name: string;
  /** False if kp2pcm had to guess the node name, so that the administrator must confirm it. */
  readonly named: boolean;
  /** The node's fixed IP addresses, taken from its advert source address or from unicast_peer on the other nodes. */
  readonly addresses: readonly string[];
  /** The name of the node's configuration file. Absent for a peer whose configuration was not given. */
  readonly file?: string;
}

export interface FailoverGroup {
  /** The name of the sync group, or of the instance if it is in no sync group. */
  readonly name: string;
  readonly syncGroups: readonly MemberOf<SyncGroup>[];
  readonly instances: readonly FailoverInstance[];
}

/** A VRRP instance, sync group or VIP as it is configured on one node, together with the name of that node. */
export interface MemberOf<T> {
  readonly node: string;
  readonly configured: T;
}

export type Member = MemberOf<VrrpInstance>;

/** A VRRP instance across all nodes. The nodes that configure the instance elect one master among themselves. */
export interface FailoverInstance {
  readonly name: string;
  readonly virtualRouterId: number;
  readonly members: readonly Member[];
  readonly addresses: readonly FailoverAddress[];
  /** Addresses such as 0.0.0.0 in virtual_ipaddress. They appear in adverts, but are never assigned to an interface. */
  readonly unassignable: readonly FailoverAddress[];
}

/** One VIP, with the line that configures it on each node. */
export interface FailoverAddress {
  readonly first: VirtualAddress;
  readonly entries: readonly MemberOf<VirtualAddress>[];
}

/** Returns the vrrp_instance blocks of a failover group from all nodes, each with the name of its node. */
export function listInstanceConfigsWithNodeNames({ instances }: Pick<FailoverGroup, 'instances'>): Member[] {
  return instances.flatMap(({ members }) => members);
}

/**
 * Returns the nodes on which the instances of a group do not fail over together with Keepalived. Such a node configures
 * several of the instances, but has no sync group that contains them all.
 */
export function listNodesThatGroupInstancesDifferently(group: FailoverGroup): string[] {
  const membersByNode = groupByKey(listInstanceConfigsWithNodeNames(group), ({ node }) => node);
  return [...membersByNode].flatMap(([node, members]) => {
    const hasCompleteSyncGroup = group.syncGroups.some(
      (syncGroup) =>
        syncGroup.node === node &&
        members.every(({ configured }) => syncGroup.configured.members.includes(configured.name)),
    );
    return members.length > 1 && !hasCompleteSyncGroup ? node : [];
  });
}

/** Returns every node's vrrp_instance blocks for a group of instances that fail over together. */
export function listInstanceConfigsOfAllNodes(group: Pick<FailoverGroup, 'instances'>): VrrpInstance[] {
  return listInstanceConfigsWithNodeNames(group).map(({ configured }) => configured);
}
