// Translates the files of the nodes with the command, and runs the scripts on lb1.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { copyOutputToNode, runScript } from '../harness/bundle.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import type { Variant } from './service-pair.ts';

const getSourcePath = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url));

/** A temporary directory with the files of the nodes, as `kp2pcm collect` writes them. */
export class CollectedNodes {
  private readonly directory = mkdtempSync(join(tmpdir(), 'kp2pcm-services-'));
  private readonly nodes: readonly string[];

  constructor(nodes: readonly string[], listFiles: (node: string) => Record<string, string>) {
    this.nodes = nodes;
    for (const node of nodes)
      for (const [path, text] of Object.entries(listFiles(node))) {
        const file = join(this.directory, node, path);
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, text, { mode: 0o755 });
      }
  }

  /**
   * Writes the output directory, over that of an earlier call, and returns its files.
   * @param release The checkout of another release, whose built command is used instead of these sources.
   */
  translate(options: readonly string[], release?: string): { name: string; text: string }[] {
    this.runProgram([...options, '-o', 'out', ...this.nodes.map((node) => `${node}/`)], '.', release);
    return this.readOutput();
  }

  /** Runs `kp2pcm keepalived.conf > migrate.sh` in /etc/keepalived of the first node. */
  translateOneFile(options: readonly string[], release?: string): { name: string; text: string }[] {
    const directory = `${this.nodes[0]}/etc/keepalived`;
    return [
      { name: 'migrate.sh', text: this.runProgram([...options, 'keepalived.conf'], directory, release) },
    ];
  }

  /** Writes kp2pcm.yaml to where kp2pcm looks for it, with the files of all nodes and with one file. */
  addSettings(text: string): void {
    for (const directory of ['.', `${this.nodes[0]}/etc/keepalived`])
      writeFileSync(join(this.directory, directory, 'kp2pcm.yaml'), text);
  }

  private runProgram(words: readonly string[], directory: string, release?: string): string {
    const program = release
      ? [join(release, 'dist/kp2pcm.cjs')]
      : ['--import', getSourcePath('build/register.mjs'), getSourcePath('src/cli/main.ts')];
    const cwd = join(this.directory, directory);
    return execFileSync(process.execPath, [...program, ...words], { cwd, stdio: 'pipe', encoding: 'utf8' });
  }

  /** Installs the npm package of these sources, and returns its directory, which can be used as a release. */
  installPackage(): string {
    const script = `(cd "$1" && npm pack --pack-destination "$OLDPWD")
      npm install --global --offline --ignore-scripts --prefix installed ./kp2pcm-*.tgz`;
    execFileSync('bash', ['-ec', script, 'bash', getSourcePath('')], { cwd: this.directory, stdio: 'pipe' });
    return join(this.directory, 'installed/lib/node_modules/kp2pcm');
  }

  /** Writes the output directory again with the installed package, as the manual does. */
  regenerate(): { name: string; text: string }[] {
    this.installPackage();
    execFileSync(join(this.directory, 'installed/bin/kp2pcm'), ['regenerate', 'out/'], {
      cwd: this.directory,
      stdio: 'pipe',
    });
    return this.readOutput();
  }

  private readOutput(): { name: string; text: string }[] {
    const output = join(this.directory, 'out');
    return readdirSync(output).map((name) => ({ name, text: readFileSync(join(output, name), 'utf8') }));
  }

  remove(): void {
    rmSync(this.directory, { recursive: true });
  }
}

export class Migration {
  private readonly collected: CollectedNodes;
  private readonly cluster: LiveCluster;
  private readonly variant: Variant;

  constructor(cluster: LiveCluster, variant: Variant, listFiles: (node: string) => Record<string, string>) {
    this.cluster = cluster;
    this.variant = variant;
    this.collected = new CollectedNodes(variant.nodes, listFiles);
  }

  /** Copies the output of these sources, or of another release, to lb1. */
  async translate(release?: string): Promise<Plan> {
    const { nodes, isManaged } = this.variant;
    const options = [
      ...(nodes.length === 2 ? ['--quorum-device', 'lb3'] : []),
      ...(isManaged ? ['--manage-services'] : []),
    ];
    const files = this.collected.translate(options, release);
    await copyOutputToNode(this.cluster, 'lb1', files);
    return JSON.parse(files.find(({ name }) => name === 'plan.json')?.text ?? '');
  }

  run(script: 'migrate.sh' | 'check.sh' | 'rollback.sh'): Promise<CommandResult> {
    const needsPassword = script === 'migrate.sh' && this.variant.nodes.length === 2;
    return runScript(this.cluster, 'lb1', script, needsPassword ? '--device-password-file password' : '');
  }

  remove(): void {
    this.collected.remove();
  }
}
