import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plan, PlanFile } from '../../../src/plan/plan.ts';
import { listCommandsForEmptyCluster } from './own-configuration.ts';

const runCommands = readFileSync(fileURLToPath(new URL('run-commands.py', import.meta.url)), 'utf8');

/** The result of running a sequence of pcs commands: the CIB and the commands' output. */
export interface PcsResult {
  readonly cib: string;
  readonly output: string;
}

/**
 * Returns --force for a command that creates a systemd resource, because the fixtures' units are not installed on the
 * test machine.
 */
function getForceOptionIfSystemd(words: readonly string[]): string[] {
  return words.some((word) => word.startsWith('systemd:')) ? ['--force'] : [];
}

/** Installs files, and returns a function that restores the previous state. */
export function installFiles(
  files: readonly Pick<PlanFile, 'path' | 'content' | 'mode'>[],
  root = '/',
): () => void {
  const undo: (() => void)[] = [];
  for (const { path, content, mode } of files) {
    const target = join(root, path);
    const missingPath = [dirname(target), target].find((name) => !existsSync(name));
    if (missingPath === undefined) {
      // Save the content of the existing file, so that it can be restored afterwards. The file may be left over from a
      // test run that was killed.
      const previousContent = readFileSync(target);
      undo.unshift(() => writeFileSync(target, previousContent));
    } else undo.unshift(() => rmSync(missingPath, { recursive: true, force: true }));
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, content);
    chmodSync(target, Number.parseInt(mode, 8));
  }
  return () => {
    for (const step of undo) step();
  };
}

/** Runs Pacemaker's command-line tools, either on this host or in a chroot that has another Pacemaker release. */
export class Machine {
  private readonly root: string;
  /** The directory for CIB files. If the programs run in a chroot, this is the path inside the chroot. */
  private readonly folder: string;
  /** Caches the CIB that each sequence of pcs commands produces, because several plans have the same commands. */
  private readonly resultCache = new Map<string, PcsResult>();

  /** @param folder the directory for CIB files; if `root` is a chroot, the path inside the chroot */
  constructor(folder: string, root = '/') {
    this.root = root;
    this.folder = folder;
    mkdirSync(join(root, folder), { recursive: true });
    writeFileSync(this.pathOnHost('run-commands.py'), runCommands);
  }

  /** Runs a program and returns its standard output and standard error. Throws if the program fails. */
  runProgram(argv: readonly string[], input = '', env: Readonly<Record<string, string>> = {}): string {
    const words = this.root === '/' ? argv : ['chroot', this.root, ...argv];
    const [program = '', ...rest] = words;
    const environment = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LC_ALL: 'C.UTF-8', ...env };
    const { status, stdout, stderr, error } = spawnSync(program, rest, {
      input,
      env: environment,
      encoding: 'utf8',
    });
    if (error) throw error;
    if (status !== 0) throw new Error(`${argv.join(' ').slice(0, 200)}: ${status}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  /** Installs the files of a plan, and returns a function that removes them again. */
  installPlanFiles(files: readonly PlanFile[]): () => void {
    return installFiles(files, this.root);
  }

  /** Runs the plan's `configure` commands on an empty CIB, and returns the resulting CIB and the output of pcs. */
  buildCibWithPcs(plan: Plan): PcsResult {
    const commands = listCommandsForEmptyCluster(plan);
    const key = JSON.stringify([plan.nodes.map(({ name }) => name), commands]);
    const known = this.resultCache.get(key) ?? this.runCommands(plan, commands);
    this.resultCache.set(key, known);
    return known;
  }

  private runCommands(plan: Plan, commands: readonly (readonly string[])[]): PcsResult {
    const file = this.writeEmptyCib(plan.nodes);
    const input = JSON.stringify(commands.map((argv) => [...argv, ...getForceOptionIfSystemd(argv)]));
    const output = this.runProgram(['/usr/bin/python3', this.pathInsideRoot('run-commands.py'), file], input);
    return { cib: this.verifyCibFile(file), output };
  }

  /** Loads a crmsh configuration into an empty CIB, after the command that it gives for a new cluster. */
  buildCibWithCrmsh(configuration: string): string {
    const file = this.writeEmptyCib();
    writeFileSync(this.pathOnHost('configure.crm'), configuration);
    const env = { CIB_file: file, HOME: this.folder };
    const [, first] = /^# +crm (configure property .*)/m.exec(configuration) ?? [];
    if (first) this.runProgram(['crm', '-F', ...first.split(' ')], '', env);
    this.runProgram(
      ['crm', '-F', 'configure', 'load', 'update', this.pathInsideRoot('configure.crm')],
      '',
      env,
    );
    return this.verifyCibFile(file);
  }

  /** Checks a CIB with crm_verify and returns it unchanged. Throws if Pacemaker rejects it. */
  verifyCibText(cib: string): string {
    writeFileSync(this.pathOnHost('cib.xml'), cib);
    this.runProgram(['crm_verify', '--xml-file', this.pathInsideRoot('cib.xml')]);
    return cib;
  }

  /** Writes an empty CIB that lists the nodes, because pcs needs them to create fencing levels. */
  private writeEmptyCib(nodes: Plan['nodes'] = []): string {
    const known = nodes.map(({ name }, index) => `<node id="${index + 1}" uname="${name}"/>`).join('');
    const empty = this.runProgram(['cibadmin', '--empty']).replace('<nodes/>', `<nodes>${known}</nodes>`);
    writeFileSync(this.pathOnHost('cib.xml'), empty);
    return this.pathInsideRoot('cib.xml');
  }

  /**
   * Checks a CIB file with crm_verify and returns its text. Startup fencing is turned off for the check, because
   * crm_verify would warn about each node that has no status.
   */
  private verifyCibFile(file: string): string {
    const text = readFileSync(join(this.root, file), 'utf8');
    const startupFencingOff = '<nvpair id="verify-startup-fencing" name="startup-fencing" value="false"/>';
    const cibToVerify = text.replace(
      /<nvpair [^>]*name="stonith-enabled"[^>]*value="true"[^>]*>/,
      (stonithProperty) => startupFencingOff + stonithProperty,
    );
    writeFileSync(this.pathOnHost('verify.xml'), cibToVerify);
    this.runProgram(['crm_verify', '--xml-file', this.pathInsideRoot('verify.xml')]);
    return text;
  }

  private pathInsideRoot(name: string): string {
    return join(this.folder, name);
  }

  private pathOnHost(name: string): string {
    return join(this.root, this.folder, name);
  }
}
