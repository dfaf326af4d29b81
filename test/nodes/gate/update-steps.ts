// The update of a cluster that another release has made, and the rollback with the script that its owner has archived.
import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import { copyOutputToNode } from '../harness/bundle.ts';
import { requireExitStatus } from '../harness/plain-scripts.ts';
import { printLine } from '../prove/watch.ts';
import type { Form } from './forms.ts';
import type { Pair } from './pair.ts';
import { regenerateForm } from './scripts.ts';

const storedScript = '/var/lib/kp2pcm/cluster/scripts/rollback.sh';
const archive = '/root/archive';

/** A plain migrate.sh cannot update a cluster. The regenerated one migrates again after the rollback. */
export const isPlain = ({ options }: Form): boolean => options.includes('--plain');

/** Archives the rollback.sh of the cluster alone in a directory, and gives lb1 the scripts of the installed package. */
export async function prepareUpdate({ cluster, form }: Pair, release?: string): Promise<void> {
  const script = isPlain(form) ? '/var/lib/kp2pcm/*/rollback.sh' : storedScript;
  await cluster.run('lb2', `install -D ${script} ${archive}/rollback.sh`);
  await copyOutputToNode(cluster, 'lb1', regenerateForm(form, release));
}

/**
 * Rolls back with the archived script. If the update has changed the plan ID, that script must refuse. The archive then
 * gets the script of the update, as the manual says.
 * @param judgeRollback Runs a rollback, and returns its faults.
 */
export async function rollBackWithArchivedScript(
  pair: Pair,
  judgeRollback: (run: () => Promise<CommandResult>) => Promise<string[]>,
): Promise<string[]> {
  const { cluster } = pair;
  if (isPlain(pair.form)) return judgeRollback(() => pair.runScript('lb2', `bash ${archive}/rollback.sh`));
  const run = () => pair.runScript('lb2', `cd ${archive}; bash rollback.sh --yes`);
  const readPlanId = (path: string): Promise<string> => cluster.run('lb2', `grep ^PLAN_ID= ${path}`);
  if ((await readPlanId(`${archive}/rollback.sh`)) !== (await readPlanId(storedScript))) {
    const refusal = requireExitStatus(1, await run());
    printLine(refusal);
    if (!refusal.includes(storedScript)) return ['the outdated rollback.sh does not name the right one'];
    await cluster.run('lb2', `cp ${storedScript} ${archive}`);
  }
  return judgeRollback(run);
}
