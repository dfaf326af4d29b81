// Lets test nodes boot without an address, as ordinary machines do.
import { readFileSync } from 'node:fs';
import type { LiveCluster } from './live-cluster.ts';
import { getTestProgramPath } from './test-programs.ts';

export type NetworkManager = 'NetworkManager' | 'networkd' | 'ifupdown';

/** Sets the commands that run outside a node just before each of its boots. */
export function runBeforeBoot(cluster: LiveCluster, node: string, script: string): Promise<void> {
  return cluster.runNetworkScript(`cat >/run/cluster/wiring/${node} <<'END'\n${script}\nEND`);
}

/** From its next boot on, the node gets its usual IPv4 address from this manager. */
export async function selectNetworkManager(
  cluster: LiveCluster,
  node: string,
  manager: NetworkManager,
  { usesDhcp = false, hasCarrier = true } = {},
): Promise<void> {
  const address = usesDhcp ? 'dhcp' : `192.0.2.${cluster.nodes.indexOf(node) + 1}`;
  const script = readFileSync(getTestProgramPath('network-manager.sh'), 'utf8');
  await cluster.run(node, `bash -s ${manager} ${address}`, script);
  // A new network namespace inherits promote_secondaries from the host. The default of the kernel is 0.
  await runBeforeBoot(
    cluster,
    node,
    `ip -n ${node} address flush eth0; ip -n ${node} link set eth0 down
    ip netns exec ${node} sysctl -q net.ipv4.conf.{all,eth0}.promote_secondaries=0
    ip link set port-${node} ${hasCarrier ? 'up' : 'down'}`,
  );
}

/** Cuts the power of these nodes, and waits until they have booted again. */
export async function rebootNodes(cluster: LiveCluster, nodes: readonly string[]): Promise<void> {
  await Promise.all(nodes.map((node) => cluster.powerOff(node)));
  await Promise.all(nodes.map((node) => cluster.powerOn(node)));
}

/**
 * Starts a server for DHCP and DNS on the client, 192.0.2.100. It knows only the nodes, and asks no other server.
 * @param firstLease The last byte of the first node's lease. By default, the nodes get their usual addresses.
 */
export async function startDhcpAndDns(cluster: LiveCluster, firstLease = 1): Promise<void> {
  const hosts = cluster.nodes.map(
    (node, index) =>
      `--dhcp-host=02:00:00:00:00:0${index + 1},192.0.2.${index + firstLease} --host-record=${node},192.0.2.${index + 1}`,
  );
  await cluster.run(
    'client',
    `test ! -e /run/cluster/dnsmasq.pid || exit 0
    chroot "$(</run/cluster/image)" dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=// --no-ping \\
      --interface=eth0 --leasefile-ro --dhcp-authoritative --dhcp-range=192.0.2.0,static,1h --dhcp-option=3 \\
      ${hosts.join(' ')} </dev/null &>/run/cluster/dnsmasq.log &
    echo $! >/run/cluster/dnsmasq.pid`,
  );
}

export async function stopDhcpAndDns(cluster: LiveCluster): Promise<void> {
  await cluster.run(
    'client',
    'cd /run/cluster; if test -e dnsmasq.pid; then kill "$(<dnsmasq.pid)"; rm dnsmasq.pid; fi',
  );
}
