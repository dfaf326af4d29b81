import { existsSync, realpathSync } from 'node:fs';
import { quoteText } from '../../shell/quote-text.ts';
import { getHarnessFilePath } from './installed-programs.ts';
import {
  type ClusterProcess,
  findClusterProcess,
  startClusterProcess,
  stopClusterProcess,
} from './keeper-process.ts';
import { ensureNodeImage } from './node-image.ts';
import { Probe } from './probe.ts';
import { type CommandResult, runCommand, runCommandOrThrow } from './run-command.ts';

/**
 * A cluster of containers on one network, for `kp2pcm rehearse` and the live tests. It has nodes, a client and a monitor machine. Each node runs
 * systemd as PID 1 and has Debian's keepalived, corosync, pacemaker, pcs and sshd. Node N has the addresses 192.0.2.N
 * and 2001:db8:77::N on eth0. A node's disk survives power cuts and is deleted with the cluster.
 */
export class LiveCluster {
  readonly nodes: readonly string[];
  readonly #keeper: ClusterProcess;

  private constructor(keeper: ClusterProcess) {
    this.#keeper = keeper;
    this.nodes = keeper.nodes;
  }

  /** Creates a cluster whose nodes are powered off. It replaces any cluster with the same name, and ends with this process. */
  static async create(name: string, nodes: readonly string[], image: string): Promise<LiveCluster> {
    return new LiveCluster(await startClusterProcess(name, nodes, image));
  }

  /** Creates a cluster with the default image, and boots all its nodes. */
  static async boot(name: string, nodes: readonly string[]): Promise<LiveCluster> {
    const image = await ensureNodeImage();
    const forTests = existsSync(`${image}.tests`) ? realpathSync(`${image}.tests`) : image;
    const cluster = await LiveCluster.create(name, nodes, forTests);
    try {
      await Promise.all(nodes.map((node) => cluster.powerOn(node)));
    } catch (error) {
      await cluster.destroy();
      throw error;
    }
    return cluster;
  }

  static find(name: string): LiveCluster | undefined {
    const keeper = findClusterProcess(name);
    return keeper && new LiveCluster(keeper);
  }

  /** Lets the cluster keep running after this process has exited. `find` returns it later. */
  async keepRunning(): Promise<void> {
    await this.#keeper.release?.(true);
  }

  async destroy(): Promise<void> {
    await stopClusterProcess(this.#keeper);
  }

  /** Returns a command line that runs the given command in the cluster's outer namespaces, outside of any node. */
  buildNamespaceCommand(...words: readonly string[]): string[] {
    // Raise the CPU priority with nice, so that other work on the host does not distort the tests' timings.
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

  /**
   * Returns a command line that runs the given command on a node, or in the network namespace of another machine such
   * as `client` or `monitor`.
   */
  buildMachineCommand(machine: string, ...words: readonly string[]): string[] {
    return this.buildNamespaceCommand(getHarnessFilePath('inside.sh'), 'enter', machine, ...words);
  }

  /** Runs a shell script on a node, and returns its exit status and output. Does not throw if the script fails. */
  tryRun(node: string, script: string, input = ''): Promise<CommandResult> {
    return runCommand(this.buildMachineCommand(node, 'bash', '-c', script), input);
  }

  /** Runs a shell script on a node, and returns its standard output. Throws if a command in the script fails. */
  async run(node: string, script: string, input = ''): Promise<string> {
    const { status, stdout, stderr } = await this.tryRun(node, `set -euo pipefail\n${script}`, input);
    if (status !== 0)
      throw new Error(
        `a command on the node ${node} has failed\n${script}\nended with ${status}\n${stderr}${stdout}`,
      );
    return stdout;
  }

  /** Runs a shell script on all nodes in parallel. Throws if it fails on any node. */
  async runOnAll(script: string): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.run(node, script)));
  }

  async writeFile(node: string, path: string, content: string, mode = '644'): Promise<void> {
    await this.run(
      node,
      `file=${quoteText(path)}; mkdir -p "\${file%/*}/"; cat >"$file"; chmod ${mode} "$file"`,
      content,
    );
  }

  /** Powers a node on, and waits until systemd has finished booting. */
  async powerOn(node: string): Promise<void> {
    await runCommandOrThrow(this.buildNamespaceCommand(getHarnessFilePath('inside.sh'), 'boot', node));
    await waitUntil(`${node} is up`, 90, async () => {
      const { stdout } = await this.tryRun(node, 'systemctl is-system-running --wait');
      return /^(?:running|degraded)$/m.test(stdout);
    });
  }

  /** Simulates a power failure of a node. Its link goes down first, so that no process can send a last message. */
  async powerOff(node: string): Promise<void> {
    await runCommandOrThrow(this.buildNamespaceCommand(getHarnessFilePath('inside.sh'), 'power-off', node));
    await waitForFailureDetection();
  }

  /** Switches a powered-off node to another Debian release. Changed files on its disk are kept, as in an upgrade. */
  async installDebianRelease(node: string, suite: string): Promise<void> {
    await runCommandOrThrow(
      this.buildNamespaceCommand(
        getHarnessFilePath('inside.sh'),
        'install',
        node,
        await ensureNodeImage(suite),
      ),
    );
  }

  /** Erases the disk of a powered-off node, to simulate a replacement machine with the same name. */
  async eraseNodeDisk(node: string): Promise<void> {
    await runCommandOrThrow(this.buildNamespaceCommand(getHarnessFilePath('inside.sh'), 'renew', node));
  }

  async setLinkState(node: string, state: 'up' | 'down'): Promise<void> {
    await runCommandOrThrow(
      this.buildNamespaceCommand(getHarnessFilePath('inside.sh'), 'cable', node, state),
    );
    await waitForFailureDetection();
  }

  /**
   * Creates an in-memory ext4 disk that contains the directory `folder`, and returns its device number as MAJOR:MINOR.
   * The disk exists until the cluster is destroyed.
   */
  async addDisk(folder: string): Promise<string> {
    const script = `cd /run/cluster; truncate -s 2G disk.ext4; mkfs.ext4 -q disk.ext4; mkdir disk
      mount -o loop disk.ext4 disk; mkdir disk/${folder}; findmnt -n -o MAJ:MIN disk`;
    return (await runCommandOrThrow(this.buildNamespaceCommand('bash', '-ec', script))).trim();
  }

  /** Starts probing these addresses from the client machine every 10 ms. The caller must stop the returned probe. */
  startProbe(...addresses: readonly string[]): Promise<Probe> {
    return this.startProbeFrom('client', ...addresses);
  }

  /** Starts probing these addresses from the given machine, for example one that `runNetworkScript` has created. */
  startProbeFrom(machine: string, ...addresses: readonly string[]): Promise<Probe> {
    return Probe.start(
      this.buildNamespaceCommand('python3', getHarnessFilePath('probe.py'), machine, ...addresses),
    );
  }

  /**
   * Runs a shell script in the namespace of the cluster's bridge, to create additional networks. There, each machine is
   * an `ip netns` namespace. A node loses its additional interfaces when it is powered off.
   * The script can call `plug BRIDGE MACHINE INTERFACE ADDRESS…` to connect a machine to a bridge with a veth pair. The
   * end at the bridge is named MACHINE-INTERFACE.
   */
  async runNetworkScript(script: string): Promise<void> {
    const plug = `plug() {
      ip link add "$2-$3" up master "$1" type veth peer name "$3" netns "$2"; ip -n "$2" link set "$3" up
      for address in "\${@:4}"; do ip -n "$2" address add "$address" dev "$3"; done
    }`;
    await runCommandOrThrow(this.buildNamespaceCommand('bash', '-ec', `${plug}\n${script}`));
  }

  /** Returns the nodes that have this IP address on an interface other than lo, in the order of `nodes`. */
  async findNodesWithAddress(address: string): Promise<string[]> {
    return (await this.mapAddressesToNodes()).get(address) ?? [];
  }

  /** Maps every IP address, except those on lo, to the nodes that have it. Runs only one command on each node. */
  async mapAddressesToNodes(): Promise<ReadonlyMap<string, string[]>> {
    const list = `ip -o addr | awk '$2 != "lo" { sub("/.*", "", $4); print $4 }'`;
    const addressListings = await Promise.all(this.nodes.map((node) => this.tryRun(node, list)));
    const found = new Map<string, string[]>();
    for (const [index, node] of this.nodes.entries())
      for (const address of new Set(addressListings[index]?.stdout.split('\n')))
        found.set(address, [...(found.get(address) ?? []), node]);
    return found;
  }
}

/**
 * Waits two seconds after a power cut or link change, so that the other nodes can notice it. Polling the nodes during
 * that time would slow them down, because they share the host's CPUs with the test.
 */
const waitForFailureDetection = () => pause(2000);

export const pause = (timeMs: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, timeMs));

/** Polls a condition every 200 ms until it is true. Throws an error if it is still false after `seconds`. */
export async function waitUntil(
  description: string,
  seconds: number,
  condition: () => Promise<boolean>,
): Promise<void> {
  const end = Date.now() + seconds * 1000;
  while (!(await condition())) {
    if (Date.now() > end) throw new Error(`Not within ${seconds} s: ${description}`);
    await pause(200);
  }
}
