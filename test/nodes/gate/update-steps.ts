// The update of a cluster that another release has made, and the rollback with the script that its owner has archived.
import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import { copyOutputToNode, requireExitStatus } from '../harness/bundle.ts';
import { printLine } from '../prove/watch.ts';
import { adaptFormToRelease } from './forms.ts';
import type { Pair } from './pair.ts';
import { regenerateForm } from './scripts.ts';

const storedScript = '/var/lib/kp2pcm/cluster/scripts/rollback.sh';
const archive = '/root/archive';

/** Archives the rollback.sh of the cluster alone in a directory, and gives lb1 the scripts of the installed package. */
export async function prepareUpdate({ cluster, form, isPlain }: Pair, release?: string): Promise<void> {
  const script = isPlain ? '/var/lib/kp2pcm/*/rollback.sh' : storedScript;
  await cluster.run('lb2', `install -D ${script} ${archive}/rollback.sh`);
  await copyOutputToNode(cluster, 'lb1', regenerateForm(adaptFormToRelease(form, release), release));
}

/**
 * Rolls back with the archived script. If the update has changed the plan ID or taken over a plain cluster, that script
 * must refuse. The archive then gets the script of the update, as the manual says.
 * @param judgeRollback Runs a rollback, and returns its faults.
 */
export async function rollBackWithArchivedScript(
  pair: Pair,
  judgeRollback: (run: () => Promise<CommandResult>) => Promise<string[]>,
): Promise<string[]> {
  const { cluster } = pair;
  const run = (options = '--yes') => pair.runScript('lb2', `cd ${archive}; bash rollback.sh ${options}`);
  const readPlanId = (path: string): Promise<string> => cluster.run('lb2', `sed -n /^PLAN_ID=/p ${path}`);
  const archivedId = await readPlanId(`${archive}/rollback.sh`);
  if (archivedId !== (await readPlanId(storedScript))) {
    // A plain script has neither that line nor any option.
    const refusal = requireExitStatus(1, await (archivedId ? run() : run('')));
    printLine(refusal);
    if (!refusal.includes(storedScript)) return ['the outdated rollback.sh does not name the right one'];
    await cluster.run('lb2', `cp ${storedScript} ${archive}`);
  }
  return judgeRollback(run);
}
