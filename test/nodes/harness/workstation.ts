import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { runCli } from '../../../src/cli/run.ts';
import type { TextSink } from '../../../src/cli/session.ts';
import { artefactNames } from '../../../src/pipeline/input-and-result.ts';
import { copyOutputToNode } from './bundle.ts';
import type { LiveCluster } from './live-cluster.ts';

/** The directory in which an administrator runs kp2pcm. Its ssh runs on the first test node, and so reaches only those. */
export class Workstation {
  readonly #cluster: LiveCluster;
  readonly #directory = mkdtempSync(join(tmpdir(), 'kp2pcm-workstation-'));

  constructor(cluster: LiveCluster) {
    this.#cluster = cluster;
  }

  /** Runs the command, and throws if it fails. */
  async kp2pcm(...argv: readonly string[]): Promise<{ readonly stdout: string; readonly stderr: string }> {
    const ssh = this.#cluster.buildMachineCommand(this.#cluster.nodes[0] ?? '', 'ssh', '-o', 'BatchMode=yes');
    const printed = { stdout: '', stderr: '' };
    const capture = (stream: keyof typeof printed): TextSink => ({
      isTTY: false,
      write(text) {
        printed[stream] += text;
      },
    });
    const exitCode = await runCli(argv, {
      stdout: capture('stdout'),
      stderr: capture('stderr'),
      stdin: Readable.from([]),
      cwd: this.#directory,
      env: { ...process.env, KP_SSH: ssh.join(' ') },
    });
    if (exitCode !== 0)
      throw new Error(`kp2pcm ${argv.join(' ')} ended with ${exitCode}:\n${printed.stderr}`);
    return printed;
  }

  /** Translates the collected directories of all nodes, and copies the output directory to a node. */
  async translateAndCopyTo(node: string): Promise<void> {
    await this.kp2pcm('-o', 'migration', ...this.#cluster.nodes);
    const files = artefactNames.map((name) => ({
      name,
      text: this.read(`migration/${name}`),
      executable: false,
    }));
    await copyOutputToNode(this.#cluster, node, files);
  }

  read(path: string): string {
    return readFileSync(join(this.#directory, path), 'utf8');
  }

  write(path: string, text: string): void {
    writeFileSync(join(this.#directory, path), text);
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true });
  }
}
