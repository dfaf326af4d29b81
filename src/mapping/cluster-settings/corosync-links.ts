import { report } from '../../../grammar/source/diagnostic.ts';
import { listInstanceConfigsWithNodeNames, type Member } from '../../cluster/failover-cluster.ts';
import { clusterFindings } from '../../cluster/findings.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import {
  getAddressBitLength,
  type IpAddress,
  isLinkLocal,
  parseIpAddress,
  toIpAddressKey,
} from '../../keepalived/words/ip-address.ts';
import { listSourcePositions } from '../contribution.ts';
import type { Rule, RuleContext } from '../rule.ts';

export const corosyncLinkPerInterface: Rule = {
  name: 'corosync-links',
  sentence:
    'each interface on which VRRP ran becomes a Corosync link if the addresses of all nodes on it are known; otherwise kp2pcm prints a warning',
  translateToPacemaker(context) {
    const links = listCorosyncLinks(context);
    const gap = findGapInCorosyncLinks(context);
    if (!gap) return {};
    const { node, used, unlinked, lines } = gap;
    const summary =
      links.length === 0
        ? `VRRP runs on ${used.join(', ')}, but Corosync has only one link`
        : `VRRP runs on ${used.join(', ')}, but Corosync has no link on ${unlinked.join(', ')}`;
    const detail =
      'If only Corosync’s network fails, the nodes lose contact, and that affects all VIPs. ' +
      'VIPs outside that network can become active on two nodes (split brain) or move unnecessarily. ' +
      'With Keepalived, they were not affected.';
    const interfaces = `${used.length > 1 ? 'each of ' : ''}${used.join(', ')}`;
    const remedy = `list one fixed address on ${interfaces} under \`nodes\` in kp2pcm.yaml, for ${node} and in the same order for the other nodes`;
    return {
      cluster: { unlinkedInterfaces: unlinked },
      diagnostics: [
        report(clusterFindings.interfaceWithoutLink, {
          summary,
          detail,
          at: lines[0]?.directive.span,
          help: remedy,
        }),
      ],
      manualSteps: [
        {
          warning: clusterFindings.interfaceWithoutLink.code,
          title: 'Give Corosync a link on each network that VRRP used',
          instruction: `${summary}. ${detail} To prevent this, ${remedy}, and translate again.`,
          when: 'before',
          from: listSourcePositions(lines),
        },
      ],
    };
  },
};

/** The IP addresses of all nodes on one Corosync link. Host names are left out. */
type Link = readonly IpAddress[];

/** The VRRP interfaces of a node, those of them that have no Corosync link, and the lines that name the latter. */
interface Gap {
  readonly node: string;
  readonly used: readonly string[];
  readonly unlinked: readonly string[];
  readonly lines: readonly NonNullable<VrrpInstance['interface']['from']>[];
}

/**
 * Lists the Corosync links, using the node addresses in kp2pcm.yaml or keepalived.conf. The list is empty if some node
 * has no known address. Corosync then resolves the node names and uses a single link.
 */
export function listCorosyncLinks({ cluster, options }: RuleContext): Link[] {
  const configured = new Map(options.companion?.nodes.map(({ name, addresses }) => [name.value, addresses]));
  const byNode = cluster.nodes.map(
    ({ name, addresses }) => configured.get(name)?.map(({ value }) => value) ?? addresses,
  );
  const count = Math.min(...byNode.map(({ length }) => length));
  return Array.from({ length: count }, (_, link) =>
    byNode.flatMap((addresses) => parseIpAddress(addresses[link] ?? '') ?? []),
  );
}

/** Finds a node with a VRRP interface that has no Corosync link. */
export function findGapInCorosyncLinks(context: RuleContext): Gap | undefined {
  const links = listCorosyncLinks(context);
  const byNode = groupByKey(
    context.groups.flatMap(({ source }) => listInstanceConfigsWithNodeNames(source)),
    ({ node }) => node,
  );
  return [...byNode.values()]
    .map(
      (members) =>
        findInterfacesWithoutCorosyncLink(members, links) ??
        findInterfaceThatYamlAvoids(context, members, links),
    )
    .find((found) => found !== undefined);
}

/**
 * Finds the VRRP interfaces of a node that have no Corosync link. Returns undefined if VRRP uses only one
 * interface, or if there are enough links.
 */
function findInterfacesWithoutCorosyncLink(
  members: readonly [Member, ...Member[]],
  links: readonly Link[],
): Gap | undefined {
  const instances = members
    .map(({ configured }) => configured)
    .filter((instance) => instance.interface.value);
  const byInterface = [...groupByKey(instances, (instance) => instance.interface.value ?? '')];
  if (byInterface.length < 2) return undefined;
  const unlinked = byInterface.filter(
    ([, nicInstances]) => !links.some((link) => isLinkOnVrrpNetwork(link, nicInstances)),
  );
  // Count the Corosync links whose network interface is unknown. Any of them might use a VRRP interface, so kp2pcm must
  // not warn that this interface has no Corosync link.
  const unknownLinkCount =
    links.length === 0 ? 1 : links.filter((link) => !isLinkOnVrrpNetwork(link, instances)).length;
  if (unlinked.length <= unknownLinkCount) return undefined;
  return {
    node: members[0].node,
    used: byInterface.map(([name]) => name),
    unlinked: unlinked.map(([name]) => name),
    lines: unlinked.flatMap(([, [first]]) => first.interface.from ?? []),
  };
}

/**
 * Finds the only VRRP interface of a node, if kp2pcm.yaml puts the only link outside all that is known of its network.
 * Preflight does not question the addresses of a plan. If nothing is known of that network, there is no finding.
 */
function findInterfaceThatYamlAvoids(
  { cluster, options }: RuleContext,
  members: readonly [Member, ...Member[]],
  [link, ...furtherLinks]: readonly Link[],
): Gap | undefined {
  const [{ node, configured: first }] = members;
  const name = first.interface.value;
  const instances = members.map(({ configured }) => configured);
  if (!name || instances.some((instance) => instance.interface.value !== name)) return undefined;
  if (!options.companion?.nodes.some((listed) => listed.name.value === node && listed.addresses.length > 0))
    return undefined;
  if (!link?.[0] || furtherLinks.length > 0 || isLinkOnVrrpNetwork(link, instances)) return undefined;
  const facts = cluster.configurations.find((configuration) => configuration.node === node)?.facts;
  const own = (facts?.addresses ?? []).flatMap(({ interface: device, address }) =>
    device === name ? (parseIpAddress(address) ?? []) : [],
  );
  const keys = new Set(link.map(toIpAddressKey));
  if (own.some((address) => keys.has(toIpAddressKey(address)))) return undefined;
  const { family } = link[0];
  const isNetworkKnown =
    own.length > 0 ||
    instances.flatMap(listAddressesThatShowNetwork).some((address) => address.family === family);
  const lines = first.interface.from ? [first.interface.from] : [];
  return isNetworkKnown ? { node, used: [name], unlinked: [name], lines } : undefined;
}

/** Lists the addresses of the adverts, and the VIPs with a subnet. A link-local address can be on any network. */
function listAddressesThatShowNetwork(instance: VrrpInstance): IpAddress[] {
  const { interface: vrrpInterface, sourceAddress, unicastPeers, addresses } = instance;
  const vips = addresses.filter(
    ({ address, prefixLength, device = vrrpInterface.value }) =>
      device === vrrpInterface.value && prefixLength < getAddressBitLength(address.family),
  );
  return [sourceAddress.value ?? [], [...unicastPeers, ...vips].map(({ address }) => address)]
    .flat()
    .filter((address) => !isLinkLocal(address));
}

/**
 * True if a Corosync link is on the same network as these VRRP instances. That is the case if one of the link's
 * addresses sends or receives their adverts, or is in the subnet of a VIP on their interface.
 */
function isLinkOnVrrpNetwork(link: Link, instances: readonly VrrpInstance[]): boolean {
  const keys = new Set(link.map(toIpAddressKey));
  return instances.some(({ interface: vrrpInterface, sourceAddress, unicastPeers, addresses }) => {
    const endpoints = [sourceAddress.value ?? [], unicastPeers.map(({ address }) => address)].flat();
    if (endpoints.some((address) => keys.has(toIpAddressKey(address)))) return true;
    return addresses.some(({ address: vip, prefixLength, device = vrrpInterface.value }) => {
      const hostBits = BigInt(getAddressBitLength(vip.family) - prefixLength);
      const isInSubnet = ({ family, value }: IpAddress) =>
        family === vip.family && value >> hostBits === vip.value >> hostBits;
      return device === vrrpInterface.value && link.some(isInSubnet);
    });
  });
}
