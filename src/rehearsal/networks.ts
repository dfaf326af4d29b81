import type { ConfigDocument } from '../emit/config-document.ts';
import type { FixedAddress } from '../keepalived/node-facts.ts';
import {
  type Family,
  formatIpAddress,
  getAddressBitLength,
  type IpAddress,
  isLinkLocal,
  isMulticast,
  parseIpAddress,
} from '../keepalived/words/ip-address.ts';
import type { Plan } from '../plan/plan.ts';

export type ConfiguredNode = ConfigDocument['nodes'][number];

/** One Ethernet segment of a rehearsal. The lists by node have the order of the nodes in the plan. */
export interface Network {
  /** The interface of each node on this segment, or undefined if the node is not connected to it. */
  readonly interfaces: readonly (string | undefined)[];
  readonly subnets: readonly Subnet[];
  /** The VIPs that the client of this segment probes. */
  readonly vips: readonly string[];
  /** The addresses that must be reachable without a router, such as unicast peers and the gateways of routes. */
  readonly neighbours: readonly string[];
}

/** The fixed addresses of one family on a segment. */
export interface Subnet {
  readonly prefixLength: number;
  /** The addresses of each node. The first one is its main address. */
  readonly nodeAddresses: readonly (readonly string[])[];
  readonly clientAddress: string;
}

/**
 * Derives the segments that the configurations need. The first one carries the adverts of the first instance.
 * @param collected The addresses in the facts of each node.
 */
export function deriveNetworks(
  nodes: readonly ConfiguredNode[],
  plan: Plan,
  collected: readonly (readonly FixedAddress[])[],
): Network[] {
  const segments = matchInterfacesAcrossNodes(nodes);
  // The address of a Corosync link is on the first segment, unless the facts show it on another one.
  const findSegment = (link: string, at: number): number => {
    const fact = collected[at]?.find(({ address }) => address === link);
    return Math.max(0, fact ? segments.findIndex((names) => names[at] === fact.interface) : 0);
  };
  return segments.map((interfaces, index) => {
    const entries = nodes.map((node, at) => listEntriesOnInterface(node, interfaces[at]));
    const vips = unique(entries.flatMap((entry) => entry.vips.map(({ address }) => address)));
    const peers = unique(entries.flatMap((entry) => entry.peers));
    // A node's address is its unicast_src_ip or mcast_src_ip. Failing that, it is a peer that only other nodes name.
    const sources = entries.flatMap((entry) => entry.sources);
    const known = entries.map((entry, at) => {
      const namedByOthers = peers.filter((peer) => !entry.peers.includes(peer) && !sources.includes(peer));
      const own = entry.sources.length > 0 ? entry.sources : namedByOthers.slice(0, 1);
      const links = listUnplacedLinkAddresses(nodes, plan, at);
      return unique([...own, ...links.filter((link) => findSegment(link, at) === index)]);
    });
    const neighbours = unique([...peers, ...known.flat(), ...entries.flatMap((entry) => entry.gateways)]);
    const prefixes = entries.flatMap((entry) => entry.vips);
    const families = [...vips, ...neighbours].some((address) => address.includes(':'))
      ? (['ipv4', 'ipv6'] as const)
      : (['ipv4'] as const);
    const taken = [...vips, ...neighbours, plan.cluster.quorumDevice?.host ?? ''];
    return {
      interfaces,
      subnets: families.map((family) => chooseSubnet(family, index, { known, prefixes, taken })),
      vips: vips.filter((vip) => parseAll([vip]).some((address) => !isMulticast(address, 'any'))),
      neighbours,
    };
  });
}

/** Returns the addresses of a node's Corosync links that no keepalived.conf mentions, such as those in kp2pcm.yaml. */
function listUnplacedLinkAddresses(nodes: readonly ConfiguredNode[], plan: Plan, at: number): string[] {
  const mentioned = nodes
    .flatMap(({ instances }) => instances)
    .flatMap(({ sourceAddress, unicastPeers }) => [sourceAddress, ...unicastPeers]);
  return parseAll(plan.nodes[at]?.addresses ?? [])
    .map(({ family, value }) => formatIpAddress(family, value))
    .filter((address) => !mentioned.includes(address));
}

/** An instance with unicast peers needs no interface in keepalived.conf. Its node then gets this one. */
const defaultInterface = 'eth0';

/** Lists the physical interfaces that a node's configuration names, beginning with that of its first instance. */
function listInterfaces(node: ConfiguredNode): string[] {
  const created = node.instances.map(({ virtualInterface }) => virtualInterface?.device);
  const routes = [...node.instances.flatMap(({ virtualRoutes }) => virtualRoutes), ...node.staticRoutes];
  const names = [
    ...node.instances.map((instance) => instance.interface ?? defaultInterface),
    ...node.instances.flatMap(({ addresses }) => addresses.map(({ device }) => device)),
    ...[...node.instances, ...node.syncGroups].flatMap(({ trackInterfaces }) =>
      trackInterfaces.map(({ name }) => name),
    ),
    ...node.staticAddresses.map(({ device }) => device),
    ...routes.flatMap((route) => [route, ...route.nexthops].map(({ device }) => device)),
  ];
  const physical = names.filter((name): name is string => !!name && name !== 'lo' && !created.includes(name));
  return physical.length > 0 ? unique(physical) : [defaultInterface];
}

/**
 * Decides which interfaces of the nodes share a segment. Interfaces with the same name do. The others are paired in the
 * order in which the configurations name them.
 */
function matchInterfacesAcrossNodes(nodes: readonly ConfiguredNode[]): (string | undefined)[][] {
  const segments: (string | undefined)[][] = [];
  for (const [at, node] of nodes.entries()) {
    const names = listInterfaces(node);
    const findByName = (name: string) => segments.find((segment) => !segment[at] && segment.includes(name));
    const unmatched = names.filter((name) => {
      const segment = findByName(name);
      if (segment) segment[at] = name;
      return !segment;
    });
    for (const name of unmatched) {
      const segment = segments.find((candidate) => !candidate[at]) ?? nodes.map(() => undefined);
      if (!segments.includes(segment)) segments.push(segment);
      segment[at] = name;
    }
  }
  return segments;
}

/** Collects the addresses that one node's configuration puts on an interface, or expects behind it. */
function listEntriesOnInterface({ instances, staticRoutes }: ConfiguredNode, name: string | undefined) {
  const own = instances.filter((instance) => (instance.interface ?? defaultInterface) === name);
  const isHere = (device: string | null, instance: ConfiguredNode['instances'][number]) =>
    device === name || (own.includes(instance) && (!device || device === instance.virtualInterface?.device));
  const routes = [
    ...instances.flatMap((instance) =>
      instance.virtualRoutes.filter(({ device }) => isHere(device, instance)),
    ),
    ...staticRoutes.filter(({ device }) => (device ?? listFirstInterface(instances)) === name),
  ];
  const vips = instances.flatMap((instance) =>
    instance.addresses.filter(({ device }) => isHere(device, instance)),
  );
  const isFixed = (address: string | null): address is string =>
    address !== null && !vips.some((vip) => vip.address === address);
  return {
    vips,
    sources: own.map(({ sourceAddress }) => sourceAddress).filter(isFixed),
    peers: own.flatMap(({ unicastPeers }) => unicastPeers).filter(isFixed),
    gateways: routes
      .flatMap((route) => [route, ...route.nexthops].map(({ gateway }) => gateway))
      .filter(isFixed),
  };
}

const listFirstInterface = (instances: ConfiguredNode['instances']): string =>
  instances[0]?.interface ?? defaultInterface;

interface SubnetHints {
  /** The addresses that each node is known to have. */
  readonly known: readonly (readonly string[])[];
  readonly prefixes: readonly { readonly address: string; readonly prefixLength: number }[];
  /** The addresses that must not be given to a node or the client. */
  readonly taken: readonly string[];
}

/**
 * Chooses the addresses of the nodes and the client. keepalived.conf does not say how large the nodes' subnet is. It is
 * taken to be that of a VIP if that has room for all machines, and otherwise a /24 or /64.
 */
function chooseSubnet(family: Family, index: number, { known, prefixes, taken }: SubnetHints): Subnet {
  const bits = getAddressBitLength(family);
  const keepUsable = (texts: readonly string[]) =>
    parseAll(texts).filter((address) => address.family === family && !isLinkLocal(address));
  const fallback = family === 'ipv4' ? `198.18.${index % 256}.0` : `2001:db8:ffff:${index.toString(16)}::`;
  const anchor =
    keepUsable([...known.flat(), ...prefixes.map(({ address }) => address), fallback])[0]?.value ?? 0n;
  const toStart = (value: bigint, length: number) =>
    (value >> BigInt(bits - length)) << BigInt(bits - length);
  const hasRoom = (length: number) => 2 ** (bits - length) >= taken.length + known.length + 5;
  const surrounding = prefixes.find(
    ({ address, prefixLength }) =>
      hasRoom(prefixLength) &&
      keepUsable([address]).some(
        ({ value }) => toStart(value, prefixLength) === toStart(anchor, prefixLength),
      ),
  );
  const prefixLength = surrounding?.prefixLength ?? (family === 'ipv6' ? 64 : hasRoom(24) ? 24 : 16);
  const used = new Set(keepUsable(taken).map(({ value }) => value));
  // Leave out the first host of the subnet, because that is usually the router.
  let next = toStart(anchor, prefixLength) + 1n;
  const takeFreeAddress = (): string => {
    do next += 1n;
    while (used.has(next));
    return formatIpAddress(family, next);
  };
  const nodeAddresses = known.map((addresses) => {
    const own = addresses.filter((address) => address.includes(':') === (family === 'ipv6'));
    return keepUsable(own).length > 0 ? own : [takeFreeAddress(), ...own];
  });
  return { prefixLength, nodeAddresses, clientAddress: takeFreeAddress() };
}

const parseAll = (texts: readonly string[]): IpAddress[] =>
  texts.flatMap((text) => parseIpAddress(text) ?? []);
const unique = <T>(list: readonly T[]): T[] => [...new Set(list)];
