import {
  findKeeper,
  harnessFile,
  imageFolder,
  type Keeper,
  startKeeper,
  stopKeeper,
} from './keeper-process.ts';
import { Probe } from './probe.ts';
import { type Ended, outputOf, runCommand } from './run-command.ts';

/**
 * Two or three machines on one segment with a client and a monitor: systemd is PID 1 of each, and keepalived, corosync,
 * pacemaker, pcs and sshd are Debian's. Node N has 192.0.2.N and 2001:db8:77::N on eth0. A node's disk outlives its power cuts and ends with the cluster.
 */
export class LiveCluster {
  readonly nodes: readonly string[];
  readonly #keeper: Keeper;

  private constructor(keeper: Keeper) {
    this.#keeper = keeper;
    this.nodes = keeper.nodes;
  }

  /** Boots a cluster; one of the same name ends before. `owned`: it ends at the latest when the next one starts. */
  static async boot(name: string, nodes: readonly string[], owned = true): Promise<LiveCluster> {
    const cluster = new LiveCluster(await startKeeper(name, nodes, owned));
    try {
      await Promise.all(nodes.map((node) => cluster.powerOn(node)));
    } catch (error) {
      await cluster.down();
      throw error;
    }
    return cluster;
  }

  static find(name: string): LiveCluster | undefined {
    const keeper = findKeeper(name);
    return keeper && new LiveCluster(keeper);
  }

  async down(): Promise<void> {
    await stopKeeper(this.#keeper);
  }

  /** The words that run a program of the harness inside the cluster's namespaces. */
  inside(...words: readonly string[]): string[] {
    // Before other work on this machine: what is measured in there are seconds.
    return [
      'nice',
      '-n',
      '-10',
      'nsenter',
      '--target',
      String(this.#keeper.pid),
      '--mount',
      '--net',
      '--pid',
      '--',
      ...words,
    ];
  }

  /** The words that run a command in a node, or in the network of `client` or `monitor`. */
  enter(machine: string, ...words: readonly string[]): string[] {
    return this.inside(harnessFile('inside.sh'), 'enter', machine, ...words);
  }

  /** Runs a shell script in a node, to its end, whatever that is. */
  attempt(node: string, script: string, input = ''): Promise<Ended> {
    return runCommand(this.enter(node, 'bash', '-c', script), input);
  }

  /** Runs a shell script that must succeed in a node: its standard output. */
  run(node: string, script: string, input = ''): Promise<string> {
    return outputOf(this.enter(node, 'bash', '-c', `set -euo pipefail\n${script}`), input);
  }

  /** The same on all nodes at once. */
  async runOnAll(script: string): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.run(node, script)));
  }

  async write(node: string, path: string, content: string, mode = '644'): Promise<void> {
    await this.run(
      node,
      `mkdir -p '${path.replace(/\/[^/]*$/, '')}'; cat >'${path}'; chmod ${mode} '${path}'`,
      content,
    );
  }

  /** Power on, until systemd has started everything that is enabled. */
  async powerOn(node: string): Promise<void> {
    await outputOf(this.inside(harnessFile('inside.sh'), 'boot', node));
    await until(`${node} is up`, 90, async () => {
      const { stdout } = await this.attempt(node, 'systemctl is-system-running --wait');
      return /^(?:running|degraded)$/m.test(stdout);
    });
  }

  /** As if the power failed: the link goes down first, and no process can send anything. */
  async powerOff(node: string): Promise<void> {
    await outputOf(this.inside(harnessFile('inside.sh'), 'power-off', node));
    await leaveAlone();
  }

  /** Another Debian for a node that is off. What was changed on its disk stays, as after an upgrade. */
  async install(node: string, suite: string): Promise<void> {
    await outputOf(this.inside(harnessFile('inside.sh'), 'install', node, await imageFolder(suite)));
  }

  /** A new machine with the name of a node that is off. */
  async renew(node: string): Promise<void> {
    await outputOf(this.inside(harnessFile('inside.sh'), 'renew', node));
  }

  async cable(node: string, state: 'up' | 'down'): Promise<void> {
    await outputOf(this.inside(harnessFile('inside.sh'), 'cable', node, state));
    await leaveAlone();
  }

  /** A disk with ext4 and this folder, in memory. It is there until the cluster ends: its device number, as MAJOR:MINOR. */
  async addDisk(folder: string): Promise<string> {
    const script = `cd /run/cluster; truncate -s 2G disk.ext4; mkfs.ext4 -q disk.ext4; mkdir disk
      mount -o loop disk.ext4 disk; mkdir disk/${folder}; findmnt -n -o MAJ:MIN disk`;
    return (await outputOf(this.inside('bash', '-ec', script))).trim();
  }

  /** Probes these addresses from the client every 10 ms until it is stopped. */
  probe(...addresses: readonly string[]): Promise<Probe> {
    return this.probeFrom('client', ...addresses);
  }

  /** The same from a machine that `network` has made. */
  probeFrom(machine: string, ...addresses: readonly string[]): Promise<Probe> {
    return Probe.start(this.inside('python3', harnessFile('probe.py'), machine, ...addresses));
  }

  /**
   * Runs a shell script where the segment is, to make further networks; a node loses them with its power. Each machine is a
   * namespace of ip-netns. `plug BRIDGE MACHINE INTERFACE ADDRESS…` lays a cable, whose near end is MACHINE-INTERFACE.
   */
  async network(script: string): Promise<void> {
    const plug = `plug() {
      ip link add "$2-$3" up master "$1" type veth peer name "$3" netns "$2"; ip -n "$2" link set "$3" up
      for address in "\${@:4}"; do ip -n "$2" address add "$address" dev "$3"; done
    }`;
    await outputOf(this.inside('bash', '-ec', `${plug}\n${script}`));
  }

  /** The nodes that have an address on an interface other than lo, in the order of the nodes. */
  async holders(address: string): Promise<string[]> {
    return (await this.allHolders()).get(address) ?? [];
  }

  /** The same for every address, in one question to each node. */
  async allHolders(): Promise<ReadonlyMap<string, string[]>> {
    const list = `ip -o addr | awk '$2 != "lo" { sub("/.*", "", $4); print $4 }'`;
    const held = await Promise.all(this.nodes.map((node) => this.attempt(node, list)));
    const found = new Map<string, string[]>();
    for (const [index, node] of this.nodes.entries())
      for (const address of new Set(held[index]?.stdout.split('\n')))
        found.set(address, [...(found.get(address) ?? []), node]);
    return found;
  }
}

/**
 * After an event, until the other nodes have noticed it. Whoever asks them meanwhile takes their time: they share the
 * processors of this machine.
 */
const leaveAlone = () => pause(2000);

export const pause = (timeMs: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, timeMs));

/** Asks until the answer is yes; fails after so many seconds. */
export async function until(what: string, seconds: number, ask: () => Promise<boolean>): Promise<void> {
  const end = Date.now() + seconds * 1000;
  while (!(await ask())) {
    if (Date.now() > end) throw new Error(`Not within ${seconds} s: ${what}`);
    await pause(200);
  }
}
