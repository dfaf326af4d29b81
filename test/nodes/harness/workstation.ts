import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { runCli } from '../../../src/cli/dispatch-command.ts';
import type { TextSink } from '../../../src/cli/session.ts';
import { generatedFileNames } from '../../../src/emit/output-files.ts';
import { copyOutputToNode } from './bundle.ts';
import { administrator } from './company-nodes.ts';
import type { LiveCluster } from './live-cluster.ts';
import { getTestProgramPath } from './test-programs.ts';

/** What the administrator enters as the password of hacluster. */
export const clusterPassword = 'h4 cluster$word';

export interface WorkstationRun {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  /** How often the password of sudo was asked for. */
  readonly sudoPrompts: number;
}

/** The directory in which an administrator runs kp2pcm. Its ssh runs on the first test node, and so reaches only those. */
export class Workstation {
  protected readonly cluster: LiveCluster;
  protected readonly directory = mkdtempSync(join(tmpdir(), 'kp2pcm-workstation-'));

  constructor(cluster: LiveCluster) {
    this.cluster = cluster;
  }

  protected buildSshCommand(): string[] {
    return this.cluster.buildMachineCommand(this.cluster.nodes[0] ?? '', 'ssh', '-o', 'BatchMode=yes');
  }

  /** Runs the command as in a terminal, where the administrator enters the passwords and confirms every question. */
  async tryKp2pcm(argv: readonly string[], ssh = this.buildSshCommand()): Promise<WorkstationRun> {
    const printed = { stdout: '', stderr: '', sudoPrompts: 0 };
    const stdin = Object.assign(new PassThrough(), { isTTY: true });
    const capture = (stream: 'stdout' | 'stderr'): TextSink => ({
      isTTY: false,
      write(text) {
        printed[stream] += text;
        if (/Type yes to continue(?:: |\.\n)$/.test(printed[stream])) stdin.write('yes\r');
        else if (/password[^\n]*: $/i.test(printed[stream])) stdin.write(`${clusterPassword}\r`);
      },
    });
    const exitCode = await runCli(argv, {
      stdout: capture('stdout'),
      stderr: capture('stderr'),
      stdin,
      askPassword: async () => {
        printed.sudoPrompts++;
        return administrator.password;
      },
      cwd: this.directory,
      env: { ...process.env, XDG_STATE_HOME: join(this.directory, '.state'), KP_SSH: ssh.join(' ') },
    });
    return { exitCode, ...printed };
  }

  /** Runs the command, and throws if it fails. */
  async kp2pcm(...argv: readonly string[]): Promise<WorkstationRun> {
    const run = await this.tryKp2pcm(argv);
    if (run.exitCode !== 0)
      throw new Error(`kp2pcm ${argv.join(' ')} ended with ${run.exitCode}:\n${run.stdout}${run.stderr}`);
    return run;
  }

  /**
   * Runs the command, and breaks a connection instead of passing on a message of the relay that matches `pattern`.
   * A silent break is like a pulled cable: neither side is told. `delayMs` delays each message of the workstation.
   */
  runUntilBreak(
    argv: readonly string[],
    pattern: RegExp,
    { skip = 0, isSilent = false, delayMs = 0 } = {},
  ): Promise<WorkstationRun> {
    this.write('.break', JSON.stringify({ pattern: pattern.source, skip, isSilent, delayMs }));
    const breaker = ['python3', getTestProgramPath('breaking_ssh.py'), this.path('.break')];
    return this.tryKp2pcm(argv, [...breaker, ...this.buildSshCommand()]);
  }

  /** Writes an output directory named `migration`. */
  storeOutput(files: readonly { readonly name: string; readonly text: string }[]): void {
    mkdirSync(this.path('migration'), { recursive: true });
    for (const { name, text } of files) this.write(`migration/${name}`, text);
  }

  /** Translates the collected directories of all nodes, and copies the output directory to a node. */
  async translateAndCopyTo(node: string): Promise<void> {
    await this.kp2pcm('-o', 'migration', ...this.cluster.nodes);
    const files = generatedFileNames.map((name) => ({
      name,
      text: this.read(`migration/${name}`),
      executable: false,
    }));
    await copyOutputToNode(this.cluster, node, files);
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  read(path: string): string {
    return readFileSync(this.path(path), 'utf8');
  }

  write(path: string, text: string): void {
    writeFileSync(this.path(path), text);
  }

  remove(): void {
    rmSync(this.directory, { recursive: true });
  }
}
