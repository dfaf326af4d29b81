import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import { writeAnsweredPlainMigration } from '../../../src/cli/rehearse/generated-scripts.ts';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { copyOutputToNode, nodeOutputDirectory } from './bundle.ts';
import type { LiveCluster } from './live-cluster.ts';

/**
 * Copies the output of `kp2pcm --plain` to the node lb1. The form 'directory' copies all output files, and 'one file'
 * copies only migrate.sh.
 */
export async function uploadPlainScripts(cluster: LiveCluster, plan: Plan, form: 'directory' | 'one file') {
  await cluster.run('lb1', `rm -rf ${nodeOutputDirectory}`);
  await copyOutputToNode(
    cluster,
    'lb1',
    emitArtefacts(plan, form === 'one file' ? ['migrate.sh'] : undefined),
  );
}

/**
 * Shell code that migrate.sh loads through BASH_ENV. It kills migrate.sh just before the first command that begins with
 * the text in KILL_BEFORE.
 */
const killHook = `unset BASH_ENV
set -o functrace # The steps are in a function.
trap 'if [[ $BASH_COMMAND == "$KILL_BEFORE"* ]]; then kill -KILL $$; fi' DEBUG
`;

/** Runs the migrate.sh of `kp2pcm --plain` on lb1. Types the password and then "yes", as an administrator would. */
export async function runPlainMigration(
  cluster: LiveCluster,
  { names = [], killBefore }: { readonly names?: readonly string[]; readonly killBefore?: string } = {},
): Promise<CommandResult> {
  await cluster.writeFile('lb1', '/root/killer', killHook);
  await cluster.writeFile('lb1', '/root/kill-before', killBefore ?? '');
  const environment =
    killBefore === undefined ? '' : 'BASH_ENV=/root/killer KILL_BEFORE=$(</root/kill-before)';
  const script = `cd ${nodeOutputDirectory}\n${writeAnsweredPlainMigration(`${environment} bash migrate.sh ${names.join(' ')}`)}`;
  return cluster.tryRun('lb1', script);
}

/** Runs a script of `kp2pcm --plain`, such as rollback.sh, on a node. Answers "yes" if the script asks. */
export function runPlainScript(cluster: LiveCluster, node: string, path: string): Promise<CommandResult> {
  return cluster.tryRun(node, `bash ${path} 2>&1`, 'yes\n');
}

/** Returns the output of a finished script. Throws if its exit status is not the expected one. */
export function requireExitStatus(expected: number, { status, stdout }: CommandResult): string {
  if (status !== expected) throw new Error(`The script ended with ${status}, not ${expected}:\n${stdout}`);
  return stdout;
}
