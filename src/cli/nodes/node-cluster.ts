import { quoteText } from '../../shell/quote-text.ts';
import { getHarnessFilePath } from './installed-programs.ts';
import {
  type ClusterProcess,
  findClusterProcess,
  startClusterProcess,
  stopClusterProcess,
} from './keeper-process.ts';
import { Probe } from './probe.ts';
import { type CommandResult, runCommand, runCommandOrThrow } from './run-command.ts';

/**
 * A cluster of containers on one network, for `kp2pcm rehearse`. It has nodes, a client and a monitor machine. Each node runs
 * systemd as PID 1 and has Debian's keepalived, corosync, pacemaker, pcs and sshd. Node N has the addresses 192.0.2.N
 * and 2001:db8:77::N on eth0. A node's disk survives power cuts and is deleted with the cluster.
 */
export class NodeCluster {
  readonly nodes: readonly string[];
  readonly #keeper: ClusterProcess;

  protected constructor(keeper: ClusterProcess) {
    this.#keeper = keeper;
    this.nodes = keeper.nodes;
  }

  /** Creates a cluster whose nodes are powered off. It replaces any cluster with the same name, and ends with this process. */
  static async create(name: string, nodes: readonly string[], image: string): Promise<NodeCluster> {
    return new NodeCluster(await startClusterProcess(name, nodes, image));
  }

  static find(name: string): NodeCluster | undefined {
    const keeper = findClusterProcess(name);
    return keeper && new NodeCluster(keeper);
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

  /** Starts probing these addresses from the given machine, such as `client`. */
  startProbeFrom(machine: string, ...addresses: readonly string[]): Promise<Probe> {
    return Probe.start(
      this.buildNamespaceCommand('python3', getHarnessFilePath('probe.py'), machine, ...addresses),
    );
  }
}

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
