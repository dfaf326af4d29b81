import { getHarnessFilePath } from '../../../src/cli/nodes/installed-programs.ts';
import { findClusterProcess, startClusterProcess } from '../../../src/cli/nodes/keeper-process.ts';
import { NodeCluster, pause } from '../../../src/cli/nodes/node-cluster.ts';
import type { Probe } from '../../../src/cli/nodes/probe.ts';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { ensureTestImage } from './test-image.ts';

export { pause, waitUntil } from '../../../src/cli/nodes/node-cluster.ts';

/** The nodes of a rehearsal, with the further programs and operations that only tests need. */
export class LiveCluster extends NodeCluster {
  static override async create(name: string, nodes: readonly string[], image: string): Promise<LiveCluster> {
    return new LiveCluster(await startClusterProcess(name, nodes, image));
  }

  static override find(name: string): LiveCluster | undefined {
    const keeper = findClusterProcess(name);
    return keeper && new LiveCluster(keeper);
  }

  /** Creates a cluster with the test image, and boots all its nodes. */
  static async boot(name: string, nodes: readonly string[]): Promise<LiveCluster> {
    const cluster = await LiveCluster.create(name, nodes, await ensureTestImage());
    try {
      await Promise.all(nodes.map((node) => cluster.powerOn(node)));
    } catch (error) {
      await cluster.destroy();
      throw error;
    }
    return cluster;
  }

  /** Runs a shell script on all nodes in parallel. Throws if it fails on any node. */
  async runOnAll(script: string): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.run(node, script)));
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
        await ensureTestImage(suite),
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
