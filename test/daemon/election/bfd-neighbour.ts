import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runIpInNamespace } from './namespace.ts';
import { bfdTimers, globalDefsBlock } from './story-words.ts';

/**
 * The BFD peer of all test nodes. It is an extra Keepalived daemon in the network namespace that contains the bridge.
 */
export class BfdNeighbour {
  private readonly hub: ChildProcess;
  private readonly folder: string;
  private readonly blockedNodes = new Set<number>();
  private daemon?: ChildProcess;

  constructor(hub: ChildProcess, folder: string) {
    this.hub = hub;
    this.folder = join(folder, 'neighbour');
  }

  /** Starts the BFD peer with one session for each node. `nodeNumbers` has the N of each node's address 192.0.2.N. */
  async start(nodeNumbers: readonly number[]): Promise<void> {
    if (this.daemon) return;
    await runIpInNamespace(this.hub, ['link set lo up', 'address add 192.0.2.254/24 dev br0']);
    mkdirSync(this.folder, { recursive: true });
    const sessions = nodeNumbers.map(
      (number) => `bfd_instance n${number} {\n  neighbor_ip 192.0.2.${number}\n  ${bfdTimers}\n}\n`,
    );
    const file = join(this.folder, 'keepalived.conf');
    writeFileSync(file, globalDefsBlock + sessions.join(''));
    const log = openSync(join(this.folder, 'log'), 'a');
    const files = [
      '-p',
      join(this.folder, 'pid'),
      '-b',
      join(this.folder, 'bfd.pid'),
      '-r',
      join(this.folder, 'vrrp.pid'),
    ];
    const words = ['-t', `${this.hub.pid}`, '-n', 'keepalived', '-n', '-l', '-D', '-P', '-f', file, ...files];
    this.daemon = spawn('nsenter', words, { stdio: ['ignore', log, log] });
  }

  get isRunning(): boolean {
    return this.daemon !== undefined;
  }

  canReachNode(number: number): boolean {
    return !this.blockedNodes.has(number);
  }

  /** Allows or blocks the BFD packets to one node. Blocking them makes that node's BFD session go down. */
  async setNodeReachable(number: number, isReachable: boolean): Promise<void> {
    if (isReachable !== this.blockedNodes.has(number)) return;
    if (isReachable) this.blockedNodes.delete(number);
    else this.blockedNodes.add(number);
    await runIpInNamespace(this.hub, [`route ${isReachable ? 'del' : 'add'} blackhole 192.0.2.${number}/32`]);
  }

  stop(): void {
    this.daemon?.kill('SIGTERM');
  }
}
