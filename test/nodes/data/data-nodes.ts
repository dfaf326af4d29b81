import { readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { getHarnessFilePath } from '../../../src/cli/nodes/installed-programs.ts';
import { type CommandResult, runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { ensureTestImage } from '../harness/test-image.ts';

export const nodeNames = ['db1', 'db2'] as const;
export type NodeName = (typeof nodeNames)[number];
export const peerOf = (node: NodeName): NodeName => (node === 'db1' ? 'db2' : 'db1');
export const addressOf = (node: NodeName): string => `192.0.2.${nodeNames.indexOf(node) + 1}`;
export const vip = '192.0.2.50';

/** The two nodes of a pair with data. They are either namespaces, or user-mode kernels. */
export interface DataNodes {
  /** Owns the network, with the machines `client` and `monitor`. */
  readonly network: LiveCluster;
  tryRun(node: NodeName, script: string, input?: string): Promise<CommandResult>;
  powerOn(node: NodeName): Promise<void>;
  powerOff(node: NodeName): Promise<void>;
  /** Shuts a node down in order, and leaves it off. */
  shutDown(node: NodeName): Promise<void>;
  isOn(node: NodeName): Promise<boolean>;
}

export async function run(nodes: DataNodes, node: NodeName, script: string, input = ''): Promise<string> {
  const { status, stdout, stderr } = await nodes.tryRun(node, `set -eo pipefail\n${script}`, input);
  if (status !== 0) throw new Error(`${node}: ${script}\nended with ${status}:\n${stdout}${stderr}`);
  return stdout;
}

export async function writeFile(
  nodes: DataNodes,
  node: NodeName,
  path: string,
  text: string,
  mode = 644,
): Promise<void> {
  await run(
    nodes,
    node,
    `mkdir -p ${dirname(path)}; cat >${path}; chmod ${mode} ${path}; sync ${path}`,
    text,
  );
}

export async function runOnBoth(nodes: DataNodes, script: string): Promise<string[]> {
  return Promise.all(nodeNames.map((node) => run(nodes, node, script)));
}

export async function succeeds(nodes: DataNodes, node: NodeName, script: string): Promise<boolean> {
  return (await nodes.tryRun(node, script)).status === 0;
}

export const runInNetwork = (network: LiveCluster, script: string): Promise<string> =>
  runCommandOrThrow(network.buildNamespaceCommand('bash', '-ec', script));

/** Waits until the first process of a node has ended. The file is gone if the node has been fenced. */
export async function waitForExit(network: LiveCluster, pidFile: string): Promise<void> {
  await runInNetwork(
    network,
    `while pid=$(cat ${pidFile}) && grep -qs '^State:.[^Z]' "/proc/$pid/status"; do
      if ((SECONDS > 400)); then echo 'The shutdown hangs.'; exit 1; fi
      sleep 0.5
    done`,
  );
}

/** The addresses of the nodes on a second network, which only Corosync may use. */
export const secondAddressOf = (node: NodeName): string => `203.0.113.${nodeNames.indexOf(node) + 1}`;

const diskSize = '4G';

/**
 * Boots two nodes in namespaces. Each has a disk of its own, and a link to a second network. Their power switch stands
 * in for the fence agent of the manual's examples.
 */
export async function bootNamespaceNodes(name: string, others: readonly string[] = []): Promise<DataNodes> {
  const network = await LiveCluster.create(name, [...nodeNames, ...others], await ensureTestImage());
  const prepareNode = (
    node: NodeName,
  ): string => `mkdir nodes/${node}; mount -t tmpfs -o size=${diskSize} disk nodes/${node}
    echo 'ip link del port1-${node} 2>/dev/null || true
      ip link add port1-${node} up master second type veth peer name eth1 netns ${node}
      ip -n ${node} link set eth1 up; ip -n ${node} addr add ${secondAddressOf(node)}/24 dev eth1' >wiring/${node}`;
  await runInNetwork(
    network,
    `cd /run/cluster; ip link add second up type bridge\n${nodeNames.map(prepareNode).join('\n')}`,
  );
  await Promise.all(network.nodes.map((node) => network.powerOn(node)));
  const agent = readFileSync(getHarnessFilePath('fence_switch'), 'utf8');
  for (const node of nodeNames) await network.writeFile(node, '/usr/sbin/fence_xvm', agent, '755');
  return controlNamespaceNodes(network);
}

/** Returns the nodes that an earlier run has left up. */
export function findNamespaceNodes(name: string): DataNodes {
  const network = LiveCluster.find(name);
  if (!network) throw new Error(`The cluster ${name} is not up`);
  return controlNamespaceNodes(network);
}

function controlNamespaceNodes(network: LiveCluster): DataNodes {
  return {
    network,
    tryRun: (node, script, input) => network.tryRun(node, script, input),
    powerOn: (node) => network.powerOn(node),
    powerOff: (node) => network.powerOff(node),
    async shutDown(node) {
      await network.tryRun(node, 'systemctl poweroff --no-block');
      await waitForExit(network, `/run/cluster/nodes/${node}/pid`);
      await network.powerOff(node);
    },
    isOn: async (node) => (await runInNetwork(network, `cat /run/cluster/power/${node}`)).trim() === 'on',
  };
}

/** Splits the network while all links stay up. db1 keeps the machine `client`, and db2 keeps `monitor`. */
export async function cutNetwork({ network }: DataNodes): Promise<void> {
  await runInNetwork(
    network,
    `ip link add other up type bridge; for port in db2 monitor; do ip link set "port-$port" master other; done
    if ip link show port1-db2 >/dev/null 2>&1; then ip link set port1-db2 nomaster; fi`,
  );
}

export async function healNetwork({ network }: DataNodes): Promise<void> {
  await runInNetwork(
    network,
    `for port in db2 monitor; do ip link set "port-$port" master segment; done; ip link del other
    if ip link show port1-db2 >/dev/null 2>&1; then ip link set port1-db2 master second; fi
    for machine in client monitor; do ip -n "$machine" neigh flush all; done`,
  );
}

/** Drops all packets between the two nodes. Both still reach the clients, their power switch and a quorum device. */
export async function splitNodes({ network }: DataNodes): Promise<void> {
  const rules = ['port', 'port1'].map(
    (port) => `add rule bridge split forward iifname "${port}-db*" oifname "${port}-db*" drop`,
  );
  await runInNetwork(
    network,
    `nft 'add table bridge split; add chain bridge split forward { type filter hook forward priority 0; }
      ${rules.join('; ')}'`,
  );
}

export async function joinNodes({ network }: DataNodes): Promise<void> {
  await runInNetwork(network, "nft 'delete table bridge split'");
}

/** Drops the packets of one TCP port between the two nodes. The bridge does that, so it outlasts their reboots. */
export async function blockReplication({ network }: DataNodes, port: number): Promise<void> {
  const rule = 'add rule bridge replication forward iifname "port-db*" oifname "port-db*" tcp';
  await runInNetwork(
    network,
    `nft 'add table bridge replication; add chain bridge replication forward { type filter hook forward priority 0; }
      ${rule} sport ${port} drop; ${rule} dport ${port} drop'`,
  );
}

export async function unblockReplication({ network }: DataNodes): Promise<void> {
  await runInNetwork(network, "nft 'add table bridge replication; delete table bridge replication'");
}

export async function fillDisk({ network }: DataNodes, node: NodeName): Promise<void> {
  await runInNetwork(
    network,
    `cd /run/cluster/nodes/${node}; mount -o "remount,size=$(($(df --output=used . | tail -n 1) + 4096))k" .
    cat /dev/zero >filler 2>/dev/null || true`,
  );
}

export async function freeDisks({ network }: DataNodes): Promise<void> {
  await runInNetwork(
    network,
    `for disk in /run/cluster/nodes/db?; do mount -o remount,size=${diskSize} "$disk"; rm -f "$disk/filler"; done`,
  );
}

/** Saves the state and the logs of each node that is on. */
export async function saveLogs(nodes: DataNodes, directory: string): Promise<void> {
  const commands = {
    status: 'timeout 20 crm_mon -1rfA',
    'cib.xml': 'timeout 20 cibadmin --query',
    journal: 'journalctl --merge -o short-precise',
    server: 'cat /var/log/{redis,postgresql}/*.log',
  };
  for (const node of nodeNames)
    for (const [name, command] of Object.entries(commands))
      writeFileSync(`${directory}/${node}.${name}`, (await nodes.tryRun(node, command)).stdout);
}
