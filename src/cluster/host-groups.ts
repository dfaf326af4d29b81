import { groupByKey } from '../collections/group-by-key.ts';
import type { NodeConfiguration, VrrpInstance } from '../keepalived/node-configuration.ts';
import { type IpAddress, isLinkLocal, toIpAddressKey } from '../keepalived/words/ip-address.ts';

type Host = Pick<NodeConfiguration, 'instances'>;

/**
 * Guesses which hosts form a cluster. Hosts that share a VIP belong to the same cluster.
 * A host with a mistyped VIP may share no VIP with any other host. Such a host joins the cluster with which it would
 * exchange VRRP adverts, if there is exactly one such cluster.
 * @returns one list of hosts per cluster, in input order. Hosts without a vrrp_instance are left out.
 */
export function groupHostsIntoClusters<T extends Host>(hosts: readonly T[]): T[][] {
  const vrrpHosts = hosts.filter(({ instances }) => instances.length > 0);
  const sets = new DisjointSets<T>();
  for (const hostsWithSameVip of groupHostsByVrrpSetting(vrrpHosts, listNormalisedVipAddresses).values())
    sets.mergeSetsThatContain(hostsWithSameVip);
  const hostsWithPartner = new Set(
    sets.splitIntoDisjointSets(vrrpHosts).flatMap((group) => (group.length > 1 ? group : [])),
  );
  for (const probablePeers of groupHostsByVrrpSetting(vrrpHosts, listKeysForFindingVrrpPeers).values()) {
    // The hosts are already grouped by shared VIPs. Now also join hosts that probably exchange adverts. Never join two
    // existing clusters in this way, because unrelated clusters often use the same virtual_router_id.
    const existingClusters = new Set(
      probablePeers
        .filter((host) => hostsWithPartner.has(host))
        .map((host) => sets.findGroupRepresentative(host)),
    );
    if (existingClusters.size > 1) continue;
    sets.mergeSetsThatContain(probablePeers);
    if (existingClusters.size === 1) for (const host of probablePeers) hostsWithPartner.add(host);
  }
  return sets.splitIntoDisjointSets(vrrpHosts);
}

/**
 * Returns a function that tests whether two nodes certainly belong to different clusters. Clusters are recognised
 * mainly by the VIPs that their nodes share.
 */
export function createTestForSeparateClusters(
  configurations: readonly NodeConfiguration[],
): (one: string, other: string) => boolean {
  // Ignore groups of only one node. Such a node may belong to any of the clusters: a typo in its VIP can be the only
  // reason why it matched no other node.
  const groups = groupHostsIntoClusters(configurations).filter((group) => group.length > 1);
  const groupOf = new Map(groups.flatMap((group) => group.map(({ node }) => [node, group] as const)));
  return (one, other) => groupOf.has(one) && groupOf.has(other) && groupOf.get(one) !== groupOf.get(other);
}

/**
 * Returns the VIPs of an instance that can identify a cluster. Link-local and loopback addresses are left out, because
 * every network can use them.
 */
export function listVipsThatIdentifyCluster({ addresses }: VrrpInstance): IpAddress[] {
  const isLoopback = ({ family, value }: IpAddress): boolean => family === 'ipv4' && value >> 24n === 127n;
  return addresses
    .map(({ address }) => address)
    .filter((address) => address.value !== 0n && !isLinkLocal(address) && !isLoopback(address));
}

/**
 * Joins the unicast_src_ip and the unicast_peer addresses of an instance into one sorted string. All nodes of a cluster
 * get the same string, so it identifies the cluster. Returns undefined if either setting is missing.
 */
export function formatUnicastAddressesAsSortedString({
  sourceAddress,
  unicastPeers,
}: VrrpInstance): string | undefined {
  if (!sourceAddress.value || unicastPeers.length === 0) return undefined;
  const members = [sourceAddress.value, ...unicastPeers.map(({ address }) => address)];
  return [...new Set(members.map(toIpAddressKey))].sort().join(' ');
}

function listNormalisedVipAddresses(instance: VrrpInstance): string[] {
  return listVipsThatIdentifyCluster(instance).map(toIpAddressKey);
}

/**
 * Returns strings that identify a VRRP instance across hosts, such as its virtual_router_id combined with the network
 * of its VIPs. Two hosts that have one of these strings in common probably exchange adverts.
 */
function listKeysForFindingVrrpPeers(instance: VrrpInstance): string[] {
  const election = `${instance.family} ${instance.virtualRouterId.value}`;
  const members = formatUnicastAddressesAsSortedString(instance);
  // Many VIPs have no prefix length, so the network is assumed to be a /24 for IPv4 and a /64 for IPv6.
  const networks = listVipsThatIdentifyCluster(instance).map(
    ({ family, value }) => value >> (family === 'ipv4' ? 8n : 64n),
  );
  return [
    ...(members === undefined ? [] : [`unicast ${members}`]),
    ...networks.map((network) => `${election} network ${network}`),
    ...(networks.length === 0 ? [`${election} name ${instance.name}`] : []),
  ];
}

function groupHostsByVrrpSetting<T extends Host>(
  hosts: readonly T[],
  listValuesOfInstance: (instance: VrrpInstance) => readonly string[],
): Map<string, T[]> {
  const entries = hosts.flatMap((host) =>
    host.instances.flatMap(listValuesOfInstance).map((key) => ({ key, host })),
  );
  const grouped = groupByKey(entries, ({ key }) => key);
  return new Map([...grouped].map(([key, found]) => [key, found.map(({ host }) => host)]));
}

/** A union-find structure. An item that was never merged forms a set of its own. */
class DisjointSets<T> {
  private readonly parents = new Map<T, T>();

  findGroupRepresentative(item: T): T {
    const path: T[] = [];
    let root = item;
    for (let parent = this.parents.get(root); parent !== undefined; parent = this.parents.get(root)) {
      path.push(root);
      root = parent;
    }
    for (const member of path) this.parents.set(member, root);
    return root;
  }

  mergeSetsThatContain(items: readonly T[]): void {
    const [first, ...others] = new Set(items.map((item) => this.findGroupRepresentative(item)));
    if (first !== undefined) for (const root of others) this.parents.set(root, first);
  }

  splitIntoDisjointSets(items: readonly T[]): T[][] {
    return [...groupByKey(items, (item) => this.findGroupRepresentative(item)).values()];
  }
}
