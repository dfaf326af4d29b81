import { parseIpAddress } from '../keepalived/words/ip-address.ts';
import { quoteText } from '../shell/quote-text.ts';
import type { Layout } from './layout.ts';
import type { Network } from './networks.ts';

// The scripts of this file run in the namespace of the harness's bridge, where each machine is an `ip netns` namespace.
// The first segment uses the harness's own bridge, ports and client. Each further segment gets its own.

export const nameClient = (segment: number): string => (segment === 0 ? 'client' : `client${segment}`);
export const namePort = (segment: number, machine: string): string =>
  `port${segment === 0 ? '' : segment}-${machine}`;

/** Returns the machines to boot: the nodes, and the host of the quorum device if the plan has one. */
export function listMachines({ nodes, plan }: Layout): string[] {
  return [
    ...nodes.map(({ machine }) => machine),
    ...(plan.cluster.quorumDevice ? [quorumDeviceMachine] : []),
  ];
}

export const quorumDeviceMachine = 'qnetd';

/** Returns the address of the quorum device. A host name gets an address from the range for benchmarks. */
function locateQuorumDevice({ plan }: Layout): string[] {
  const host = plan.cluster.quorumDevice?.host;
  return host === undefined ? [] : [parseIpAddress(host) ? host : '198.19.0.1'];
}

const listNodeAddresses = ({ subnets }: Network, at: number): string[] =>
  subnets.flatMap(({ nodeAddresses }) => nodeAddresses[at] ?? []);

/** Returns the commands that give an interface its addresses, and host routes to neighbours outside its subnets. */
function configureInterface(
  machine: string,
  name: string,
  addresses: readonly string[],
  neighbours: readonly string[],
): string[] {
  const [ip, device] = [`ip -n ${machine}`, `dev ${quoteText(name)}`];
  return [
    `${ip} link set ${device} up`,
    ...addresses.map(
      (address) => `${ip} address add ${address} ${address.includes(':') ? 'nodad' : 'brd +'} ${device}`,
    ),
    ...neighbours
      .filter((address) => !/^fe[89ab].:/.test(address))
      .map((address) => `${ip} route get ${address} &>/dev/null || ${ip} route add ${address} ${device}`),
  ];
}

/** Returns the script that creates the segments and their clients. It runs once. */
export function writeSegmentScript(layout: Layout): string {
  const segments = layout.networks.flatMap((network, segment) => {
    const client = nameClient(segment);
    const creation = [
      `ip link add segment${segment} up type bridge mcast_snooping 0`,
      `ip netns add ${client}`,
      `ip link add port-${client} up master segment${segment} type veth peer name eth0 netns ${client}`,
    ];
    const addresses = network.subnets.map(
      ({ clientAddress, prefixLength }) => `${clientAddress}/${prefixLength}`,
    );
    // A host route lets the client reach a VIP outside the nodes' subnet, as a router on the link would.
    return [
      ...(segment === 0 ? ['ip -n client address flush dev eth0 scope global'] : creation),
      ...configureInterface(client, 'eth0', addresses, network.vips),
    ];
  });
  return ['ip -n monitor address flush dev eth0 scope global', ...segments].join('\n');
}

/** Returns the script that gives the quorum device its address. The harness runs it before each boot. */
export function writeDeviceWiringScript(layout: Layout): string {
  const [first] = layout.networks;
  const lines = locateQuorumDevice(layout).flatMap((address) => [
    `ip -n ${quorumDeviceMachine} address flush dev eth0 scope global`,
    ...configureInterface(
      quorumDeviceMachine,
      'eth0',
      [address],
      layout.nodes.flatMap((_, at) => (first ? listNodeAddresses(first, at) : [])),
    ),
  ]);
  return lines.join('\n');
}

/** Returns the script that gives a node its interfaces and addresses. The harness runs it before each boot. */
export function writeNodeWiringScript(layout: Layout, at: number): string {
  const machine = layout.nodes[at]?.machine ?? '';
  const ip = `ip -n ${machine}`;
  const lines = layout.networks.flatMap((network, segment) => {
    const name = network.interfaces[at];
    if (name === undefined) return [];
    const port = namePort(segment, machine);
    // The harness's own addresses are removed, so that Corosync shares the link with the VIPs, as on real nodes.
    const renaming = [
      `${ip} address flush dev eth0 scope global`,
      `${ip} link set dev eth0 down name ${quoteText(name)}`,
    ];
    const creation = [
      `ip link del ${port} 2>/dev/null || true`,
      `ip link add ${port} up master segment${segment} type veth peer name ${quoteText(name)} netns ${machine}`,
      // probe.py tells the nodes apart by the last byte of this address.
      `${ip} link set dev ${quoteText(name)} address ${formatMacAddress(at)}`,
    ];
    const addresses = network.subnets.flatMap(({ nodeAddresses, prefixLength }) =>
      (nodeAddresses[at] ?? []).map((address) => `${address}/${prefixLength}`),
    );
    const neighbours = [
      ...network.neighbours,
      ...layout.nodes.flatMap((_, other) => listNodeAddresses(network, other)),
      ...network.subnets.map(({ clientAddress }) => clientAddress),
      ...(segment === 0 ? locateQuorumDevice(layout) : []),
    ];
    return [
      ...(segment === 0 ? renaming : creation),
      ...configureInterface(machine, name, addresses, [...new Set(neighbours)]),
    ];
  });
  return lines.join('\n');
}

const formatMacAddress = (at: number): string => `02:00:00:00:00:0${at + 1}`;

/** Returns /etc/hosts for all machines. Corosync and pcs reach each node through the first segment. */
export function writeHostsFile(layout: Layout): string {
  const { nodes, networks, plan } = layout;
  const nodeLines = nodes.map(({ name }, at) => {
    const linkNames = (plan.nodes[at]?.addresses ?? []).filter((address) => !parseIpAddress(address));
    return `${networks[0]?.subnets[0]?.nodeAddresses[at]?.[0]} ${[...new Set([name, ...linkNames])].join(' ')}`;
  });
  const host = plan.cluster.quorumDevice?.host;
  const deviceLines = locateQuorumDevice(layout).map(
    (address) => `${address} ${address === host ? quorumDeviceMachine : host}`,
  );
  return `${['127.0.0.1 localhost', ...nodeLines, ...deviceLines].join('\n')}\n`;
}

/**
 * Returns a script that fails unless the machines are cut off from the outside. Every link must be a bridge, or a veth
 * pair that ends in one of the machines, and the namespace of the bridges must have no route.
 */
export function writeIsolationTest(layout: Layout): string {
  const machines = [
    ...listMachines(layout),
    'monitor',
    ...layout.networks.map((_, segment) => nameClient(segment)),
  ];
  return [
    '[[ -z $(ip -4 route; ip -6 route show default) ]]',
    `[[ -z $(ip -o link show type veth | grep -vE 'link-netns (${machines.join('|')})( |$)') ]]`,
    "[[ -z $(ip -d -o link show up | grep -vE '^1: lo| veth | bridge ') ]]",
  ].join(' && ');
}

/**
 * Returns the script that separates one node from the other nodes. The client and the quorum device still reach every
 * node. Adverts are also dropped by protocol, because those of use_vmac do not come from a node's own MAC address.
 */
export function writePartitionScript({ nodes }: Layout, separated: number): string {
  const lines = nodes.map(({ machine }, at) => {
    const others = nodes.flatMap((_, other) =>
      (other === separated) === (at === separated) ? [] : formatMacAddress(other),
    );
    const dropAdverts = at === separated ? 'meta l4proto { vrrp, ah } drop;' : '';
    const input = `chain input { type filter hook input priority -400; ether saddr { ${others.join(', ')} } drop; ${dropAdverts} }`;
    const output = `chain output { type filter hook output priority -400; ${dropAdverts} }`;
    return `ip netns exec ${machine} nft ${quoteText(`table inet partition { ${input}; ${output}; }`)}`;
  });
  return lines.join('\n');
}

/** Returns a script that succeeds if the separated node cannot reach the next node. */
export function writeSeparationTest({ nodes, networks: [first] }: Layout, separated: number): string {
  const [address] = first ? listNodeAddresses(first, (separated + 1) % nodes.length) : [];
  // Every machine refuses a connection to port 1 at once, so only a separation leads to the timeout.
  const connect = `timeout 0.2 bash -c ${quoteText(`: </dev/tcp/${address}/1`)}`;
  return `! ip netns exec ${nodes[separated]?.machine} env LC_ALL=C ${connect} 2>&1 | grep -q refused`;
}

export function writeReconnectionScript({ nodes }: Layout): string {
  return nodes.map(({ machine }) => `ip netns exec ${machine} nft delete table inet partition`).join('\n');
}
