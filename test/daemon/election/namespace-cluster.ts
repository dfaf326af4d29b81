import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterEvent, ObjectName } from '../../../src/keepalived/election.ts';
import { BfdNeighbour } from './bfd-neighbour.ts';
import { closeNamespace, inNamespace, namespace } from './namespace.ts';

/** A node: a network namespace, held by a process that sleeps, and perhaps a daemon. */
interface NamespaceNode {
  readonly name: string;
  readonly number: number;
  readonly holder: ChildProcess;
  readonly folder: string;
  daemon?: ChildProcess;
}

/**
 * Real keepalived daemons, one in a network namespace for each node, joined by a bridge in one more. Every node has eth0
 * on the bridge with 192.0.2.N, and eth1, which leads to far1 on the same node. A script is good while its file lies in the
 * node's folder. BFD sessions lead to 192.0.2.254.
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

  /** @param texts the nodes' configurations; `@DIR@` in them becomes the node's directory */
  static async open(folder: string, texts: Readonly<Record<string, string>>): Promise<NamespaceCluster> {
    const hub = await namespace();
    const nodes: NamespaceNode[] = [];
    for (const [name, text] of Object.entries(texts)) {
      const own = join(folder, name);
      mkdirSync(own, { recursive: true });
      writeFileSync(join(own, 'keepalived.conf'), text.replaceAll('@DIR@', own));
      nodes.push({
        name,
        number: nodes.length + 1,
        holder: await namespace(),
        folder: own,
      });
    }
    const ports = nodes.flatMap(({ number, holder }) => [
      `link add p${number} type veth peer name eth0 netns ${holder.pid}`,
      `link set p${number} master br0 up`,
    ]);
    await inNamespace(hub, ['link add br0 type bridge mcast_snooping 0', 'link set br0 up', ...ports]);
    for (const { number, holder } of nodes) {
      const second = ['link add eth1 type veth peer name far1', 'link set eth1 up', 'link set far1 up'];
      const address = `address add 192.0.2.${number}/24 dev eth0`;
      await inNamespace(holder, ['link set lo up', address, 'link set eth0 up', ...second]);
    }
    return new NamespaceCluster(hub, nodes, folder);
  }

  /** All nodes as new: no daemon, no address left over, every check good. */
  async reset(checks: readonly ObjectName[]): Promise<void> {
    await this.connect(true);
    if (checks.some(({ kind }) => kind === 'bfd'))
      await this.neighbour.start(this.nodes.map(({ number }) => number));
    for (const node of this.nodes) {
      killDaemon(node);
      const address = `address add 192.0.2.${node.number}/24 dev eth0`;
      await inNamespace(node.holder, ['address flush dev eth0', address, 'link set far1 up']);
      await inNamespace(this.hub, [`link set p${node.number} up`]);
      for (const check of checks) await this.setObject(node, check, true);
    }
  }

  /** Ends when a node that returns has found its place in the election. */
  async happen(event: ClusterEvent): Promise<void> {
    const node = this.nodes.find(({ name }) => name === event.node);
    if (!node) throw new Error(`no node ${event.node}`);
    if (!('object' in event)) await happenToDaemon(node, event.kind);
    else if (event.kind === 'writes') writeFileSync(join(node.folder, event.object.name), `${event.value}\n`);
    else await this.setObject(node, event.object, event.kind === 'recovers');
  }

  /** Whether the nodes receive each other's adverts. Their links stay up, so that no instance is in FAULT. */
  connect(together: boolean): Promise<void> {
    const port = (number: number) => `link set p${number} ${together ? 'master br0' : 'nomaster'}`;
    return inNamespace(
      this.hub,
      this.nodes.map(({ number }) => port(number)),
    );
  }

  /** The nodes that have this address now, as their kernels say. */
  holdersOf(address: string): string[] {
    return this.nodes.filter(({ holder }) => localAddresses(holder).has(address)).map(({ name }) => name);
  }

  /** What the daemons logged, for a failure. */
  logs(): string {
    const lines = (folder: string) =>
      readFileSync(join(folder, 'log'), 'utf8').split('\n').slice(-40).join('\n');
    return this.nodes
      .map(
        ({ name, folder }) =>
          `--- ${name}\n${existsSync(join(folder, 'log')) ? lines(folder) : 'never started'}`,
      )
      .join('\n');
  }

  close(): void {
    this.neighbour.stop();
    for (const node of this.nodes) killDaemon(node);
    for (const holder of [this.hub, ...this.nodes.map((node) => node.holder)]) closeNamespace(holder);
  }

  private async setObject(node: NamespaceNode, { kind, name }: ObjectName, good: boolean): Promise<void> {
    if (kind === 'interface') await this.setLink(node, name, good);
    else if (kind === 'bfd') await this.neighbour.answer(node.number, good);
    // In a namespace of its own Keepalived takes no process for running: the kernel tells the first namespace only.
    else if (kind === 'process') return;
    else if (good) writeFileSync(join(node.folder, name), '0\n');
    else rmSync(join(node.folder, name), { force: true });
  }

  /** A link loses its carrier at the other end of the cable. */
  private setLink({ number, holder }: NamespaceNode, name: string, up: boolean): Promise<void> {
    const state = up ? 'up' : 'down';
    return name === 'eth0'
      ? inNamespace(this.hub, [`link set p${number} ${state}`])
      : inNamespace(holder, [`link set far1 ${state}`]);
  }
}

async function happenToDaemon(node: NamespaceNode, kind: 'dies' | 'leaves' | 'returns'): Promise<void> {
  if (kind === 'dies') killDaemon(node);
  else if (kind === 'leaves') node.daemon?.kill('SIGTERM');
  else await startDaemon(node);
}

async function startDaemon(node: NamespaceNode): Promise<void> {
  const { folder, holder } = node;
  // One that was asked to stop may not have come to it yet.
  killDaemon(node);
  // A log of its own for each start, in which its first state is not that of the one before.
  const log = openSync(join(folder, 'log'), 'w');
  const words = ['-n', '-l', '-D', '-P', '-f', join(folder, 'keepalived.conf')];
  const files = ['-p', join(folder, 'pid'), '-r', join(folder, 'vrrp.pid'), '-b', join(folder, 'bfd.pid')];
  node.daemon = spawn('nsenter', ['-t', `${holder.pid}`, '-n', 'keepalived', ...words, ...files], {
    stdio: ['ignore', log, log],
  });
  const end = performance.now() + startMs;
  while (performance.now() < end && !/Entering \w+ STATE/.test(readFileSync(join(folder, 'log'), 'utf8')))
    await sleep(50);
}

/** A daemon that has found no place by then says so in the comparison. */
const startMs = 20_000;

/** Parent and children at once: a child whose parent ends first removes its addresses. */
function killDaemon(node: NamespaceNode): void {
  const { pid } = node.daemon ?? {};
  delete node.daemon;
  if (pid === undefined) return;
  signal(pid, 'SIGSTOP');
  const doomed = [pid, ...childrenOf(pid)];
  for (const one of doomed.toReversed()) signal(one, 'SIGKILL');
  // A daemon that finds another one's identifier does not start.
  for (const name of ['pid', 'vrrp.pid', 'bfd.pid']) rmSync(join(node.folder, name), { force: true });
}

/** One that has ended by itself meanwhile is as good as killed. */
function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

function childrenOf(pid: number): number[] {
  try {
    const text = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
    return text === '' ? [] : text.split(' ').map(Number);
  } catch {
    return [];
  }
}

/** Read from /proc, so that looking costs no process. */
function localAddresses({ pid }: ChildProcess): Set<string> {
  const text = readFileSync(`/proc/${pid}/net/fib_trie`, 'utf8');
  return new Set([...text.matchAll(/\|-- (\S+)\n\s+\/32 host LOCAL/g)].map(([, address]) => address ?? ''));
}
