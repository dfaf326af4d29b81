import { type Diagnostic, type Reported, report } from '../../grammar/source/diagnostic.ts';
import { isReleaseAtLeast, type Release } from '../../grammar/source/release.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import { ownerPriority } from '../keepalived/instances/vrrp-instance.ts';
import type { NodeConfiguration, VirtualAddress, VrrpInstance } from '../keepalived/node-configuration.ts';
import type { NodeInput } from '../keepalived/node-input.ts';
import { type IpAddress, isLinkLocal, toIpAddressKey } from '../keepalived/words/ip-address.ts';
import { listLinksFromFacts } from './collected-links.ts';
import type { ClusterNode, FailoverInstance, Member } from './failover-cluster.ts';
import { clusterFindings } from './findings.ts';
import { findImpliedLead } from './implied-peer.ts';

/** Returns the nodes of the cluster. If the configuration of only one node is given, placeholder peers are added. */
export function buildClusterNodes(
  inputs: readonly NodeInput[],
  configurations: readonly NodeConfiguration[],
  instances: readonly FailoverInstance[],
): Reported<ClusterNode[]> {
  const names = inputs.map(({ name }) => name);
  const vips = indexVipsByAddress(instances);
  const isFixed = (address?: IpAddress) => !address || !vips.has(toIpAddressKey(address));
  const configuredLinks = listCorosyncLinksBestFirst(instances, names).filter((row) => row.every(isFixed));
  const collectedLinks = listLinksFromFacts(instances, configurations, configuredLinks).filter((row) =>
    row.every(isFixed),
  );
  const links = chooseCorosyncLinks([...configuredLinks, ...collectedLinks], names.length);
  const configuredNodes = inputs.map(({ name, named, path }, index): ClusterNode => {
    const file = configurations.find(({ node }) => node === name)?.file ?? path;
    return { name, named, addresses: links[index] ?? [], file };
  });
  const [onlyConfiguration] = configurations;
  if (inputs.length > 1 || !onlyConfiguration) return { value: configuredNodes, diagnostics: [] };
  return addPlaceholderPeerNodes(configuredNodes, onlyConfiguration);
}

/**
 * Adds a placeholder node for each unicast peer. This is needed if the user gave the keepalived.conf of only one node.
 * If that file lists no unicast peer, one placeholder node is added.
 */
function addPlaceholderPeerNodes(
  configuredNodes: readonly ClusterNode[],
  onlyConfiguration: NodeConfiguration,
): Reported<ClusterNode[]> {
  const all = onlyConfiguration.instances.map((instance) => [
    instance.sourceAddress.value,
    ...listUnicastPeersExceptSelf(instance).map(({ address }) => address),
  ]);
  const count = Math.max(1, ...all.map((row) => row.length - 1));
  const rows = all.filter((row) => row.length === count + 1);
  const sources = onlyConfiguration.instances.map(({ sourceAddress }) => [sourceAddress.value, undefined]);
  // With several peers, take their addresses from only one vrrp_instance. Two instances may list the peers in a
  // different order, so kp2pcm cannot tell which addresses belong to the same peer.
  const candidateLinks = count === 1 ? [...rows, ...sources] : rows.slice(0, 1);
  const [localAddresses = [], ...others] = chooseCorosyncLinks(candidateLinks, count + 1);
  // Name the placeholder nodes node2, node3 and so on. If the real node already has one of these names, skip that name.
  const names = Array.from({ length: count + 1 }, (_, index) => `node${index + 2}`);
  const placeholderNodes = names
    .filter((name) => name !== configuredNodes[0]?.name)
    .slice(0, count)
    .map((name, index): ClusterNode => ({ name, named: false, addresses: others[index] ?? [] }));
  return {
    value: [...configuredNodes.map((node) => ({ ...node, addresses: localAddresses })), ...placeholderNodes],
    diagnostics:
      onlyConfiguration.instances.length > 0
        ? [reportMissingPeerConfigs(onlyConfiguration, placeholderNodes)]
        : [],
  };
}

export function reportMissingPeerConfigs(
  configuration: NodeConfiguration,
  placeholderNodes: readonly ClusterNode[],
): Diagnostic {
  const [lead = 0, ...otherLeads] = new Set(
    configuration.instances.map((one) => findImpliedLead(one, placeholderNodes.length, one.preempts.value)),
  );
  const priority =
    otherLeads.length > 0
      ? 'the priority that the state of each instance implies'
      : lead === 0
        ? 'the same priority as this node'
        : `a slightly ${lead < 0 ? 'lower' : 'higher'} priority`;
  const [first] = configuration.instances;
  const names = placeholderNodes.map(({ name }) => name).join(', ');
  return report(clusterFindings.peersUnknown, {
    summary: `only ${configuration.file} is given: the names and priorities of its peers are not known`,
    detail:
      'The scripts assume ' +
      `${placeholderNodes.length === 1 ? 'one peer' : `${placeholderNodes.length} peers`} (${names}) with ` +
      `${priority}. ` +
      'migrate.sh stops if that is wrong.',
    at: first?.directive.directive.span,
    help: 'give the files of all nodes: kp2pcm lb1=lb1.conf lb2=lb2.conf',
  });
}

/**
 * Returns the unicast peers of an instance without the node's own address. Some configurations list all nodes on every
 * node.
 */
export function listUnicastPeersExceptSelf({
  sourceAddress,
  unicastPeers,
}: VrrpInstance): VrrpInstance['unicastPeers'] {
  const sourceAddressKey = sourceAddress.value && toIpAddressKey(sourceAddress.value);
  return unicastPeers.filter(({ address }) => toIpAddressKey(address) !== sourceAddressKey);
}

/** Returns all VIPs of the instances in a map, keyed by the normalised IP address. */
export function indexVipsByAddress(
  instances: readonly FailoverInstance[],
): ReadonlyMap<string, VirtualAddress> {
  const all = instances.flatMap(({ addresses }) => addresses.map(({ first }) => first));
  return new Map(all.map((source) => [toIpAddressKey(source.address), source]));
}

/** The maximum number of Corosync links. pcs 0.11.5 rejects a ninth address for a node. */
export const maxCorosyncLinks = 8;

/**
 * A candidate Corosync link: the address of each node on one network, in node order. Unknown addresses are undefined.
 */
type Link = readonly (IpAddress | undefined)[];

/**
 * Returns the candidates for Corosync links, in the order in which kp2pcm tries them. Each VRRP instance gives one
 * candidate: the addresses from which its nodes send adverts. An instance is skipped unless it gives an address for
 * every node.
 */
function listCorosyncLinksBestFirst(
  instances: readonly FailoverInstance[],
  nodes: readonly string[],
): Link[] {
  const candidates = instances
    .map((instance) => ({
      row: listAdvertSourceAddressPerNode(nodes, instance),
      nic: instance.members[0]?.configured.interface.value,
    }))
    .filter(({ row }) => row.every((address) => address !== undefined));
  const rows = candidates.map(({ row }) => row);
  if (new Set(rows.map(([address]) => address && toIpAddressKey(address))).size <= maxCorosyncLinks)
    return rows;
  // Corosync allows only eight links, and more addresses are available. Put one address per network interface first, so
  // that the links cover as many interfaces as possible.
  const firstOfEach = [...groupByKey(candidates, ({ nic }) => nic).values()].map(([{ row }]) => row);
  return [...firstOfEach, ...rows];
}

/**
 * Chooses the Corosync links from the given candidates, which are sorted best first. Returns one list per node, with
 * that node's address on each chosen link.
 */
function chooseCorosyncLinks(candidateLinks: readonly Link[], nodeCount: number): string[][] {
  const links: Link[] = [];
  const usedAddresses = new Set<string>();
  for (const row of candidateLinks) {
    const link = row.flatMap((address) => address ?? []);
    const keys = new Set(link.map(toIpAddressKey));
    const families = new Set(link.map(({ family }) => family));
    // A Corosync link consists of one IP address per node, and Corosync rejects a link that mixes IPv4 and IPv6. If a
    // node's address is unknown, using its host name instead is unsafe: the name might resolve to IPv6 while the other
    // nodes use IPv4. So use a link only if every node has its own known address, all of the same IP version.
    const isUsable = keys.size === row.length && families.size === 1;
    if (!isUsable || [...keys].some((key) => usedAddresses.has(key)) || links.length === maxCorosyncLinks)
      continue;
    links.push(row);
    for (const key of keys) usedAddresses.add(key);
  }
  return Array.from({ length: nodeCount }, (_, index) => links.flatMap((link) => link[index]?.text ?? []));
}

/**
 * Returns the address from which each node sends the adverts of an instance, or undefined for a node without that
 * instance. The nodes exchange adverts, so these addresses are on the same network.
 */
function listAdvertSourceAddressPerNode(nodes: readonly string[], { members }: FailoverInstance): Link {
  return nodes.map((name) => {
    const member = members.find(({ node }) => node === name);
    return (
      member && (member.configured.sourceAddress.value ?? inferSourceAddressFromUnicastPeers(member, members))
    );
  });
}

/**
 * Infers the advert source address of a node that does not configure one. The result is the one address that all other
 * nodes list in unicast_peer and that this node does not list.
 */
function inferSourceAddressFromUnicastPeers(
  member: Member,
  members: readonly Member[],
): IpAddress | undefined {
  const [first, ...others] = members.filter((other) => other !== member).map(indexUnicastPeersByAddress);
  const peersOfThisNode = indexUnicastPeersByAddress(member);
  const sources = members.flatMap(({ configured }) => configured.sourceAddress.value ?? []);
  const configuredKeys = new Set(sources.map(toIpAddressKey));
  const shared = [...(first ?? [])].filter(
    ([key]) =>
      !peersOfThisNode.has(key) && !configuredKeys.has(key) && others.every((peers) => peers.has(key)),
  );
  return shared.length === 1 ? shared[0]?.[1] : undefined;
}

function indexUnicastPeersByAddress({ configured: { unicastPeers } }: Member): Map<string, IpAddress> {
  return new Map(unicastPeers.map(({ address }) => [toIpAddressKey(address), address]));
}

/** One node's vrrp_instance, with the source address that it configures for its adverts. */
interface ConfiguredSourceAddress extends Member {
  readonly instance: string;
  readonly source: IpAddress;
}

/** An advert source address that a node cannot use, because the address belongs to another node or is a VIP. */
interface UnusableSourceAddress {
  readonly claims: readonly [ConfiguredSourceAddress, ...ConfiguredSourceAddress[]];
  readonly isVirtual: boolean;
}

/**
 * Finds the advert source addresses (such as unicast_src_ip) that cannot work, grouped by VRRP instance. A source
 * address must be a fixed address of exactly one node. So it cannot be a VIP, and two nodes cannot share it.
 */
export function findUnusableSourceAddresses(
  instances: readonly FailoverInstance[],
  configurations: readonly NodeConfiguration[],
): ReadonlyMap<FailoverInstance, readonly [UnusableSourceAddress, ...UnusableSourceAddress[]]> {
  const vips = indexVipsByAddress(instances);
  const release = configurations[0]?.release;
  const usersByAddress = new Map<string, ConfiguredSourceAddress>();
  const found = new Map<FailoverInstance, [UnusableSourceAddress, ...UnusableSourceAddress[]]>();
  for (const instance of instances) {
    const bySource = groupByKey(listConfiguredSourceAddresses(instance), ({ source }) =>
      toIpAddressKey(source),
    );
    const [first, ...others] = [...bySource].flatMap(([key, claims]): UnusableSourceAddress | [] => {
      const [claim] = claims;
      const instancesThatBind = claims.filter(
        ({ configured }) => release && requiresLocalUnicastSourceAddress(configured, release),
      );
      // Reject a VIP as the source address of unicast adverts, because a backup node does not have the VIP. Allow it
      // with priority 255, which means that the node owns the VIP permanently.
      if (
        vips.has(key) &&
        instancesThatBind.some(({ configured }) => configured.priority.value !== ownerPriority)
      )
        return { claims, isVirtual: true };
      // If several nodes use the address, list them all, because keepalived.conf does not show which node has it.
      if (claims.length > 1) return { claims, isVirtual: false };
      const previousUser = usersByAddress.get(key);
      // Two nodes may use the same link-local source address in different instances, because the networks may differ.
      if (previousUser && previousUser.node !== claim.node && !isLinkLocal(claim.source))
        return { claims: [claim, previousUser], isVirtual: false };
      usersByAddress.set(key, claim);
      return [];
    });
    if (first) found.set(instance, [first, ...others]);
  }
  return found;
}

function listConfiguredSourceAddresses({ name, members }: FailoverInstance): ConfiguredSourceAddress[] {
  return members.flatMap((member) => {
    const { value: source } = member.configured.sourceAddress;
    return source ? { ...member, instance: name, source } : [];
  });
}

/**
 * True if Keepalived needs the advert source address to exist on the node. Since 2.1.0, Keepalived binds the socket of
 * a unicast instance to that address.
 */
function requiresLocalUnicastSourceAddress({ unicastPeers }: VrrpInstance, release: Release): boolean {
  return unicastPeers.length > 0 && isReleaseAtLeast(release, '2.1.0');
}

/**
 * Describes what goes wrong in Keepalived if several nodes configure the same source address for adverts. The behaviour
 * was observed with Keepalived 2.2.7. The node that really has the address receives no adverts from the others, because
 * Linux drops incoming packets whose source is a local address.
 */
export function describeEffectOfSharedSourceAddress(configured: VrrpInstance, release: Release): string {
  return requiresLocalUnicastSourceAddress(configured, release)
    ? 'Only one node can have this address. On the other nodes, Keepalived stays in FAULT today and never takes over.'
    : 'Only one node can have this address, and that node drops adverts that come from it. So today several nodes can be master.';
}

/**
 * Builds one warning for a VRRP instance that sends its adverts from a wrong address. The address is wrong if it is a
 * VIP, or if several nodes use it.
 */
export function reportUnusableSourceAddresses(
  [{ claims, isVirtual }, ...others]: readonly [UnusableSourceAddress, ...UnusableSourceAddress[]],
  release: Release,
): Diagnostic {
  const [first] = claims;
  const all = [claims, ...others.map((other) => other.claims)].flat();
  const instanceDescriptions = [...groupByKey(claims, ({ instance }) => instance)].map(
    ([instance, some]) => `${instance} on ${some.map(({ node }) => node).join(' and ')}`,
  );
  const currentEffect = isVirtual
    ? 'A node has this address only while it is master. So today Keepalived stays in FAULT there and never takes over.'
    : describeEffectOfSharedSourceAddress(first.configured, release);
  return report(clusterFindings.wrongSource, {
    summary: `${first.source.text} is ${isVirtual ? 'a virtual address, and ' : ''}the source address of ${instanceDescriptions.join(' and ')}`,
    detail: currentEffect,
    after: `After the migration, each of the nodes can hold the VIPs of ${first.instance}.`,
    at: first.configured.sourceAddress.from?.directive.span,
    notes: all.slice(1).flatMap(({ node, source, configured: { sourceAddress } }) => {
      const at = sourceAddress.from?.directive.span;
      return at ? { text: `${node} sends from ${source.text}`, at } : [];
    }),
    help: `write each node’s own address; if a node should never hold the VIPs, remove ${first.instance} from its file`,
  });
}
