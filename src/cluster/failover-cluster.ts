import type {
  NodeConfiguration,
  SyncGroup,
  VirtualAddress,
  VrrpInstance,
} from '../keepalived/node-configuration.ts';

/** The configurations of all nodes, joined into groups that fail over together. */
export interface FailoverCluster {
  /** The given nodes, followed by assumed peers for which no file was given. */
  readonly nodes: readonly ClusterNode[];
  readonly configurations: readonly NodeConfiguration[];
  /** The units of failover. Each one is a single instance, or all instances of a sync group. */
  readonly groups: readonly FailoverGroup[];
}

export interface ClusterNode {
  readonly name: string;
  /** False if the node name is an assumption that the administrator must confirm. */
  readonly named: boolean;
  /** The node's own addresses, taken from its advert source or from the unicast peers of other nodes. */
  readonly addresses: readonly string[];
  /** The name of the node's configuration file. Absent for an assumed peer. */
  readonly file?: string;
}

export interface FailoverGroup {
  /** The name of the sync group, or of the instance if it is in no sync group. */
  readonly name: string;
  readonly syncGroups: readonly MemberOf<SyncGroup>[];
  readonly instances: readonly FailoverInstance[];
}

/** One node's version of something that several nodes configure. */
export interface MemberOf<T> {
  readonly node: string;
  readonly configured: T;
}

export type Member = MemberOf<VrrpInstance>;

/** A VRRP instance across all nodes. Its members elect one master among themselves. */
export interface FailoverInstance {
  readonly name: string;
  readonly virtualRouterId: number;
  readonly members: readonly Member[];
  readonly addresses: readonly FailoverAddress[];
  /** Entries such as 0.0.0.0, which appear in adverts but are never assigned to an interface. They are not VIPs. */
  readonly unassignable: readonly FailoverAddress[];
}

/** One VIP, with its entry in the configuration of each node that lists it. */
export interface FailoverAddress {
  readonly first: VirtualAddress;
  readonly entries: readonly MemberOf<VirtualAddress>[];
}

/** Returns every node's version of every instance in a group, with the node names. */
export function membersOf({ instances }: Pick<FailoverGroup, 'instances'>): Member[] {
  return instances.flatMap(({ members }) => members);
}

/** Returns every node's version of every instance in a group, without the node names. */
export function configuredIn(group: Pick<FailoverGroup, 'instances'>): VrrpInstance[] {
  return membersOf(group).map(({ configured }) => configured);
}
