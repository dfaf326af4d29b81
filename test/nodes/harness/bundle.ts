import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import type { Artefact } from '../../../src/emit/output-files.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderKeepalivedConf, type Setups } from './keepalived-nodes.ts';
import type { LiveCluster } from './live-cluster.ts';

/** The directory on a test node into which the tests copy kp2pcm's output files, such as migrate.sh. */
export const nodeOutputDirectory = '/root/migration';
/** The directory on a test node in which migrate.sh and rollback.sh keep their state files (KP_WORK_DIR). */
const workFolder = '/var/lib/kp2pcm/live';

/** Translates the Keepalived setup of these nodes, and returns the files that kp2pcm would write. */
export function generateOutputFiles(
  setup: Setups,
  nodes: readonly string[],
  options: TranslateOptions = {},
): readonly Artefact[] {
  const texts = Object.fromEntries(nodes.map((node) => [node, renderKeepalivedConf(setup, node)]));
  return emitArtefacts(planNodes(texts, options).plan);
}

/** Copies kp2pcm's output files to a directory on a node, and adds a file with the password of hacluster. */
export async function copyOutputToNode(
  cluster: LiveCluster,
  node: string,
  outputFiles: readonly { readonly name: string; readonly text: string }[],
  folder = nodeOutputDirectory,
): Promise<void> {
  for (const { name, text } of outputFiles) await cluster.writeFile(node, `${folder}/${name}`, text);
  await cluster.writeFile(node, `${folder}/password`, 'password\n', '600');
}

/**
 * Runs migrate.sh or rollback.sh from `folder` on a node, with --yes. KP_WORK_DIR is not set, so the script uses its
 * default directory for state files.
 */
export function runScriptInDirectory(
  cluster: LiveCluster,
  node: string,
  folder: string,
  script: 'migrate.sh' | 'rollback.sh',
  environment = '',
): Promise<CommandResult> {
  const password = script === 'migrate.sh' ? '--password-file password' : '';
  return cluster.tryRun(node, `cd ${folder} && ${environment} bash ${script} --yes ${password} 2>&1`);
}

/**
 * Runs a generated script such as migrate.sh on a node, with --yes and the given options. Returns its exit status and
 * output, even if the script fails.
 */
export function runScript(
  cluster: LiveCluster,
  node: string,
  script: string,
  options = '',
): Promise<CommandResult> {
  const password = script === 'migrate.sh' ? '--password-file password' : '';
  const command = `KP_WORK_DIR=${workFolder} bash ${script} --yes ${password} ${options} 2>&1`;
  return cluster.tryRun(node, `cd ${nodeOutputDirectory} && ${command}`);
}

/** Runs a generated script such as migrate.sh on a node, and returns its output. Throws if the script fails. */
export async function runScriptOrThrow(
  cluster: LiveCluster,
  node: string,
  script: string,
  options = '',
): Promise<string> {
  const { status, stdout } = await runScript(cluster, node, script, options);
  if (status !== 0) throw new Error(`${script} ${options} ended with ${status}:\n${stdout}`);
  return stdout;
}

/** Returns the output of a finished script. Throws if its exit status is not the expected one. */
export function requireExitStatus(expected: number, { status, stdout }: CommandResult): string {
  if (status !== expected) throw new Error(`The script ended with ${status}, not ${expected}:\n${stdout}`);
  return stdout;
}
