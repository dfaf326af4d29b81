import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterEvent, ObjectName } from '../../../src/keepalived/election.ts';
import { BfdNeighbour } from './bfd-neighbour.ts';
import { closeNamespace, createNetworkNamespace, runIpInNamespace } from './namespace.ts';

/** A stub for service(8). A service counts as running while a file of its name exists beside the stub. */
const serviceStub = `#!/bin/sh
file=$(dirname "$0")/$1
case $2 in start) touch "$file" ;; stop) rm -f "$file" ;; status) test -e "$file" ;; esac
`;

/**
 * A simulated node. It consists of a network namespace, a sleeping process that keeps the namespace alive, and
 * Keepalived while that is running.
 */
interface NamespaceNode {
  readonly name: string;
  readonly number: number;
  readonly holder: ChildProcess;
  readonly folder: string;
  daemon?: ChildProcess;
}

/**
 * A test cluster of real Keepalived daemons. Each node is a network namespace, and a bridge connects the nodes.
 * - Node N has the address 192.0.2.N on eth0, which is connected to the bridge.
 * - Each node also has a veth pair, eth1 and far1, for tests of track_interface.
 * - A track script succeeds while a file with its name exists in the node's directory.
 * - The BFD peer of all nodes is 192.0.2.254.
 */
export class NamespaceCluster {
  private readonly hub: ChildProcess;
  private readonly nodes: readonly NamespaceNode[];
  private readonly neighbour: BfdNeighbour;

  private constructor(hub: ChildProcess, nodes: readonly NamespaceNode[], folder: string) {
    this.hub = hub;
    this.nodes = nodes;
    this.neighbour = new BfdNeighbour(hub, folder);
  }

  /**
   * Creates the namespaces and the network, but does not start Keepalived. `texts` maps each node name to its
   * keepalived.conf, in which `@DIR@` is replaced with the node's directory.
   */
  static async open(folder: string, texts: Readonly<Record<string, string>>): Promise<NamespaceCluster> {
    const hub = await createNetworkNamespace();
    const nodes: NamespaceNode[] = [];
    for (const [name, text] of Object.entries(texts)) {
      const nodeDirectory = join(folder, name);
      mkdirSync(nodeDirectory, { recursive: true });
      writeFileSync(join(nodeDirectory, 'keepalived.conf'), text.replaceAll('@DIR@', nodeDirectory));
      writeFileSync(join(nodeDirectory, 'service'), serviceStub, { mode: 0o755 });
      nodes.push({
        name,
        number: nodes.length + 1,
        holder: await createNetworkNamespace(),
        folder: nodeDirectory,
      });
    }
    const ports = nodes.flatMap(({ number, holder }) => [
      `link add p${number} type veth peer name eth0 netns ${holder.pid}`,
      `link set p${number} master br0 up`,
    ]);
    await runIpInNamespace(hub, ['link add br0 type bridge mcast_snooping 0', 'link set br0 up', ...ports]);
    for (const { number, holder } of nodes) {
      const second = ['link add eth1 type veth peer name far1', 'link set eth1 up', 'link set far1 up'];
      const address = `address add 192.0.2.${number}/24 dev eth0`;
      await runIpInNamespace(holder, ['link set lo up', address, 'link set eth0 up', ...second]);
    }
    return new NamespaceCluster(hub, nodes, folder);
  }

  /**
   * Resets all nodes: kills Keepalived, removes leftover VIPs, brings the links up and makes the given checks succeed.
   */
  async reset(checks: readonly ObjectName[]): Promise<void> {
    await this.setNodesConnected(true);
    if (checks.some(({ kind }) => kind === 'bfd'))
      await this.neighbour.start(this.nodes.map(({ number }) => number));
    for (const node of this.nodes) {
      killDaemon(node);
      const address = `address add 192.0.2.${node.number}/24 dev eth0`;
      await runIpInNamespace(node.holder, ['address flush dev eth0', address, 'link set far1 up']);
      await runIpInNamespace(this.hub, [`link set p${node.number} up`]);
      for (const check of checks) await this.setTrackedObjectHealth(node, check, true);
    }
  }

  /**
   * Applies an event, such as a crash or a failing track script, to a node. If the event starts Keepalived, waits until
   * Keepalived has entered a VRRP state.
   */
  async applyEvent(event: ClusterEvent): Promise<void> {
    const node = this.nodes.find(({ name }) => name === event.node);
    if (!node) throw new Error(`no node ${event.node}`);
    if (!('object' in event)) await startOrStopDaemon(node, event.kind);
    else if (event.kind === 'writes') writeFileSync(join(node.folder, event.object.name), `${event.value}\n`);
    else await this.setTrackedObjectHealth(node, event.object, event.kind === 'recovers');
  }

  /**
   * Connects the nodes to the bridge, or disconnects them to cause a split brain. Their links stay up, so no VRRP
   * instance enters the FAULT state.
   */
  setNodesConnected(isConnected: boolean): Promise<void> {
    const formatBridgePortCommand = (number: number) =>
      `link set p${number} ${isConnected ? 'master br0' : 'nomaster'}`;
    return runIpInNamespace(
      this.hub,
      this.nodes.map(({ number }) => formatBridgePortCommand(number)),
    );
  }

  /** Returns the names of the nodes on which this IP address is currently configured. */
  listNodesWithAddress(address: string): string[] {
    return this.nodes.filter(({ holder }) => readLocalAddresses(holder).has(address)).map(({ name }) => name);
  }

  /**
   * True if each running Keepalived has noticed whether its BFD peer is reachable. A session needs seconds to come up,
   * and until then the node has a lower priority than the model assumes.
   */
  areBfdSessionsSettled(): boolean {
    if (!this.neighbour.isRunning) return true;
    return this.nodes.every(({ daemon, folder, number }) => {
      if (!daemon) return true;
      const reports = readFileSync(join(folder, 'log'), 'utf8').match(/Tracked BFD instance \S+ is \w+/g);
      return (reports?.at(-1)?.endsWith('UP') ?? false) === this.neighbour.canReachNode(number);
    });
  }

  /** Returns the last 40 lines of each node's Keepalived log, for use in the message of a failed test. */
  readRecentLogs(): string {
    const readLogTail = (folder: string) =>
      readFileSync(join(folder, 'log'), 'utf8').split('\n').slice(-40).join('\n');
    return this.nodes
      .map(
        ({ name, folder }) =>
          `--- ${name}\n${existsSync(join(folder, 'log')) ? readLogTail(folder) : 'never started'}`,
      )
      .join('\n');
  }

  close(): void {
    this.neighbour.stop();
    for (const node of this.nodes) killDaemon(node);
    for (const holder of [this.hub, ...this.nodes.map((node) => node.holder)]) closeNamespace(holder);
  }

  private async setTrackedObjectHealth(
    node: NamespaceNode,
    { kind, name }: ObjectName,
    isHealthy: boolean,
  ): Promise<void> {
    if (kind === 'interface') await this.setLinkCarrier(node, name, isHealthy);
    else if (kind === 'bfd') await this.neighbour.setNodeReachable(node.number, isHealthy);
    // Do nothing for a tracked process. Keepalived cannot see processes start or stop here, because the kernel sends
    // process events only to the initial network namespace.
    else if (kind === 'process') return;
    else if (isHealthy) writeFileSync(join(node.folder, name), '0\n');
    else rmSync(join(node.folder, name), { force: true });
  }

  /** Simulates plugging in or unplugging a node's cable, by setting the other end of the veth pair up or down. */
  private setLinkCarrier({ number, holder }: NamespaceNode, name: string, up: boolean): Promise<void> {
    const state = up ? 'up' : 'down';
    return name === 'eth0'
      ? runIpInNamespace(this.hub, [`link set p${number} ${state}`])
      : runIpInNamespace(holder, [`link set far1 ${state}`]);
  }
}

async function startOrStopDaemon(node: NamespaceNode, kind: 'dies' | 'leaves' | 'returns'): Promise<void> {
  if (kind === 'dies') killDaemon(node);
  else if (kind === 'leaves') node.daemon?.kill('SIGTERM');
  else await startDaemon(node);
}

async function startDaemon(node: NamespaceNode): Promise<void> {
  const { folder, holder } = node;
  // Kill the previous daemon first, because it may still be shutting down after SIGTERM.
  killDaemon(node);
  // Truncate the log, so that the wait below does not match a state change from the previous start.
  const log = openSync(join(folder, 'log'), 'w');
  const words = ['-n', '-l', '-D', '-P', '-f', join(folder, 'keepalived.conf')];
  const files = ['-p', join(folder, 'pid'), '-r', join(folder, 'vrrp.pid'), '-b', join(folder, 'bfd.pid')];
  node.daemon = spawn('nsenter', ['-t', `${holder.pid}`, '-n', 'keepalived', ...words, ...files], {
    stdio: ['ignore', log, log],
  });
  const end = performance.now() + startTimeoutMs;
  while (performance.now() < end && !/Entering \w+ STATE/.test(readFileSync(join(folder, 'log'), 'utf8')))
    await sleep(50);
}

/**
 * How long to wait for a new Keepalived to enter its first VRRP state. After this time the test simply continues, and
 * fails later if the VIP is on the wrong node.
 */
const startTimeoutMs = 20_000;

/**
 * Simulates a crash by killing Keepalived and its child processes. The parent is frozen first and killed last, because
 * a child that sees its parent die would remove the VIPs.
 */
function killDaemon(node: NamespaceNode): void {
  const { pid } = node.daemon ?? {};
  delete node.daemon;
  if (pid === undefined) return;
  sendSignalIfRunning(pid, 'SIGSTOP');
  const pids = [pid, ...listChildPids(pid)];
  for (const one of pids.toReversed()) sendSignalIfRunning(one, 'SIGKILL');
  // Remove the PID files, because they could prevent the next Keepalived from starting.
  for (const name of ['pid', 'vrrp.pid', 'bfd.pid']) rmSync(join(node.folder, name), { force: true });
}

/** Sends a signal to a process. It is not an error if the process has already exited. */
function sendSignalIfRunning(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

function listChildPids(pid: number): number[] {
  try {
    const text = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
    return text === '' ? [] : text.split(' ').map(Number);
  } catch {
    return [];
  }
}

/** Returns the IPv4 addresses in a process's network namespace. Reads /proc, which is cheaper than running `ip`. */
function readLocalAddresses({ pid }: ChildProcess): Set<string> {
  const text = readFileSync(`/proc/${pid}/net/fib_trie`, 'utf8');
  return new Set([...text.matchAll(/\|-- (\S+)\n\s+\/32 host LOCAL/g)].map(([, address]) => address ?? ''));
}
