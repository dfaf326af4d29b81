import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import { ownerPriority } from '../keepalived/instances/vrrp-instance.ts';
import type { NodeConfiguration, VrrpInstance } from '../keepalived/node-configuration.ts';
import { toIpAddressKey } from '../keepalived/words/ip-address.ts';
import {
  findConfigLinesToShowInWarning,
  getDirectivePosition,
  joinNodeNames,
  splitBrainIsFixed,
} from './across-nodes.ts';
import {
  findUnusableSourceAddresses,
  listUnicastPeersExceptSelf,
  reportUnusableSourceAddresses,
} from './cluster-nodes.ts';
import {
  type FailoverCluster,
  type FailoverInstance,
  listInstanceConfigsOfAllNodes,
  type Member,
} from './failover-cluster.ts';
import { clusterFindings } from './findings.ts';
import { removeNodesWithDuplicateConfig } from './mixed-up-files.ts';
import { reportPeersThatAreLocalAddresses } from './own-peers.ts';

/** Reports nodes that cannot send adverts, or whose adverts do not reach all other nodes. */
export function checkAdvertsReachAllNodes(cluster: FailoverCluster): Diagnostic[] {
  const { configurations, groups } = removeNodesWithDuplicateConfig(cluster);
  const [first] = configurations;
  if (!first) return [];
  const instances = groups.flatMap((group) => group.instances);
  const unusableSources = findUnusableSourceAddresses(instances, configurations);
  const instancesWithBadSource = new Set(
    listInstanceConfigsOfAllNodes({ instances: [...unusableSources.keys()] }),
  );
  const hasDistinctConfigs =
    configurations.length > 1 && configurations.length === cluster.configurations.length;
  // Collect the VIPs of instances with priority 255, because these VIPs are valid in unicast_peer. Priority 255 means
  // that the node owns the addresses permanently.
  const priority255Instances = listInstanceConfigsOfAllNodes({ instances }).filter(
    ({ priority }) => priority.value === ownerPriority,
  );
  const permanentVips = new Set(
    priority255Instances.flatMap(({ addresses }) => addresses.map(({ address }) => toIpAddressKey(address))),
  );
  return [
    ...configurations.flatMap((configuration) =>
      reportPeersThatAreLocalAddresses(configuration, instancesWithBadSource, permanentVips),
    ),
    ...[...unusableSources.values()].map((sources) => reportUnusableSourceAddresses(sources, first.release)),
    ...instances.filter((instance) => !unusableSources.has(instance)).flatMap(reportNodesThatMissAdverts),
    ...(hasDistinctConfigs ? reportPeersWithoutConfigFile(configurations, instancesWithBadSource) : []),
  ];
}

/**
 * Reports nodes that miss adverts, because the nodes mix unicast and multicast or because a node is not listed as a
 * peer.
 */
function reportNodesThatMissAdverts({ name, members }: FailoverInstance): Diagnostic | [] {
  const isUnicast = ({ configured }: Member) => configured.unicastPeers.length > 0;
  const unicast = members.filter(isUnicast);
  if (unicast.length === members.length) return reportNodesMissingFromUnicastPeer(name, members);
  if (unicast.length === 0) return [];
  return report(clusterFindings.transportDiffers, {
    summary: `${name} uses unicast on ${joinNodeNames(unicast)} only`,
    detail:
      'The other nodes use the multicast group and do not receive the unicast adverts, so several nodes become master (split brain).',
    after: splitBrainIsFixed,
    ...findConfigLinesToShowInWarning(
      members,
      (member) => `${member.node}: ${isUnicast(member) ? 'unicast' : 'multicast'}`,
      ({ unicastPeers }) => unicastPeers[0]?.from,
    ),
    help: 'list the other nodes in unicast_peer on every node, or on none',
  });
}

/** Reports all nodes that are missing from the unicast_peer lists of an instance, in a single message. */
function reportNodesMissingFromUnicastPeer(name: string, members: readonly Member[]): Diagnostic | [] {
  const gaps = members.flatMap((sender) => {
    const { configured, node } = sender;
    const others = listUnicastPeersExceptSelf(configured);
    const listed = new Set(others.map(({ address }) => toIpAddressKey(address)));
    const unlistedNodes = members.filter(({ configured: { sourceAddress } }) => {
      const source = sourceAddress.value;
      return source && configured.sourceAddress.value !== source && !listed.has(toIpAddressKey(source));
    });
    if (unlistedNodes.length === 0 && others.length > 0) return [];
    const itself = others.length < configured.unicastPeers.length ? 'lists itself' : '';
    const missing = unlistedNodes.map(
      (other) => `${other.configured.sourceAddress.value?.text} of ${other.node}`,
    );
    const lacks = missing.length > 0 ? `lacks ${missing.join(', ')}` : '';
    return {
      sender,
      lacking: unlistedNodes,
      text: `${node} ${[itself, lacks].filter(Boolean).join(' and ')}`,
    };
  });
  const [first, ...more] = gaps;
  if (!first) return reportTooFewPeerAddresses(name, members);
  const locatePeerList = (member: Member) =>
    getDirectivePosition(member, member.configured.unicastPeers[0]?.from);
  return report(clusterFindings.transportDiffers, {
    summary: `unicast_peer of ${name} is not complete: ${gaps.map(({ text }) => text).join('; ')}`,
    detail: unlistedNodeDetail,
    after: splitBrainIsFixed,
    at: locatePeerList(first.sender),
    notes: [
      ...first.lacking.map((other) => ({
        text: `the address of ${other.node} is here`,
        at: getDirectivePosition(other, other.configured.sourceAddress.from),
      })),
      ...more.map(({ sender }) => ({
        text: `the peers of ${sender.node} are here`,
        at: locatePeerList(sender),
      })),
    ],
    help: listAllPeersHelp,
  });
}

/**
 * Reports a VRRP instance whose unicast_peer lists leave out a node. For example, lb1 and lb2 both list only lb2's
 * address as their peer. No node then sends adverts to lb1.
 */
function reportTooFewPeerAddresses(name: string, members: readonly Member[]): Diagnostic | [] {
  const allAddresses = members.flatMap(({ configured: { sourceAddress, unicastPeers } }) => [
    ...unicastPeers.map(({ address }) => address),
    ...(sourceAddress.value ? [sourceAddress.value] : []),
  ]);
  const texts = new Map(allAddresses.map((address) => [toIpAddressKey(address), address.text]));
  // Each node needs an address, so unicast_peer and unicast_src_ip must together name at least one address per node.
  if (texts.size >= members.length) return [];
  return report(clusterFindings.transportDiffers, {
    summary:
      `unicast_peer of ${name} has only ${[...texts.values()].join(', ')} on ` +
      `${joinNodeNames(members, ' and ')}: one node lists itself, and another node is in no list`,
    detail: unlistedNodeDetail,
    after: splitBrainIsFixed,
    ...findConfigLinesToShowInWarning(
      members,
      ({ node }) => `the peers of ${node} are here`,
      ({ unicastPeers }) => unicastPeers[0]?.from,
    ),
    help: listAllPeersHelp,
  });
}

const unlistedNodeDetail =
  'A node that is not listed receives no adverts and can become a second master (split brain).';
const listAllPeersHelp = 'list the addresses of all other nodes in unicast_peer on every node';

/**
 * Reports each unicast_peer address that belongs to none of the nodes whose keepalived.conf was given. kp2pcm learns a
 * node's address from unicast_src_ip or mcast_src_ip. If any instance has neither setting, nothing is reported.
 */
function reportPeersWithoutConfigFile(
  configurations: readonly NodeConfiguration[],
  instancesWithBadSource: ReadonlySet<VrrpInstance>,
): Diagnostic[] {
  const all = configurations.flatMap(({ node, instances }) =>
    instances.map((instance) => ({ node, instance })),
  );
  const sources = all.flatMap(({ instance }) => instance.sourceAddress.value ?? []);
  if (sources.length < all.length) return [];
  const sourceAddressKeys = new Set(sources.map(toIpAddressKey));
  const missing = all
    .filter(({ instance }) => !instancesWithBadSource.has(instance))
    .flatMap(({ node, instance }) => instance.unicastPeers.map((peer) => ({ node, ...peer })))
    .filter(({ address }) => !sourceAddressKeys.has(toIpAddressKey(address)));
  return [...groupByKey(missing, ({ address }) => toIpAddressKey(address)).values()].map(
    ([{ node, address, from }]) =>
      report(clusterFindings.peerNotGiven, {
        summary: `the unicast peer ${address.text} of ${node} is not among the given nodes`,
        detail: 'The cluster would be set up without that node.',
        at: from.directive.span,
        help: 'give its file as well, or remove the peer if it no longer exists',
      }),
  );
}
