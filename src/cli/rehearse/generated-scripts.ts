import { listCodesThatStopMigration } from '../../emit/report/gain-and-cost/verdict.ts';
import { checksumsName } from '../../emit/scripts/scripts.ts';
import { formatRequiredOption } from '../../plan/contents.ts';
import type { Plan } from '../../plan/plan.ts';
import { findWarnings } from '../../plan/warnings.ts';
import type { ScriptRun } from '../../rehearsal/result.ts';
import { summariseScriptRun } from '../../rehearsal/script-output.ts';
import { quoteText } from '../../shell/quote-text.ts';
import type { NodeCluster } from '../nodes/node-cluster.ts';
import { runCommand } from '../nodes/run-command.ts';

const directory = '/root/migration';
/** A script that runs longer than this hangs. On a quiet machine, migrate.sh takes about a minute. */
const timeoutS = 900;

/** Copies the generated files to the first node, with the password of hacluster and placeholders for other secrets. */
export async function copyScriptsToNode(
  cluster: NodeCluster,
  files: readonly { readonly name: string; readonly text: string }[],
  { secrets }: Plan,
): Promise<void> {
  await Promise.all([
    ...files.map(({ name, text }) => cluster.writeFile('lb1', `${directory}/${name}`, text)),
    // Only in an output directory, which this file marks, does migrate.sh keep a rollback.sh that was edited.
    cluster.writeFile('lb1', `${directory}/${checksumsName}`, ''),
    cluster.writeFile('lb1', '/root/password', 'password\n', '600'),
    ...secrets
      .filter(({ kind }) => kind === 'file')
      .map(({ source }) =>
        cluster.writeFile(
          'lb1',
          source.startsWith('/') ? source : `${directory}/${source}`,
          'rehearsal\n',
          '600',
        ),
      ),
  ]);
}

export type ScriptName = 'migrate.sh' | 'check.sh' | 'rollback.sh';

export function writeScriptCommand(name: ScriptName, plan: Plan): string {
  const devicePassword = plan.cluster.quorumDevice ? ' --device-password-file /root/password' : '';
  const newMac = formatRequiredOption(plan);
  // The nodes have stand-ins for the user's scripts.
  const standIns = plan.scriptCopies ? ' --accept-differences' : '';
  // A rehearsal should show what a risk does. That includes a command in keepalived.conf that controls Keepalived.
  const controls = findWarnings(plan, 'KP382', 'KP383').length > 0 ? ['KP382', 'KP730'] : [];
  const risks = [...new Set([...listCodesThatStopMigration(plan), ...controls])]
    .map((code) => ` --accept-risk ${code}`)
    .join('');
  const options = {
    'migrate.sh': `--yes --password-file /root/password${devicePassword}${newMac}${standIns}${risks}`,
    'check.sh': '',
    // The rehearsal should show what Keepalived does with the files, even if it has a split brain.
    'rollback.sh': '--yes --accept-losses',
  };
  return `timeout ${timeoutS} bash ${name} ${options[name]} 2>&1`;
}

/** Runs a generated script on the first node. `onOutput` gets its output as it arrives. */
export async function runGeneratedScript(
  cluster: NodeCluster,
  name: ScriptName,
  plan: Plan,
  onOutput: (text: string) => void,
): Promise<ScriptRun> {
  const variables = plan.secrets.flatMap(({ kind, source }) =>
    kind === 'environment' ? `export ${quoteText(`${source}=rehearsal`)}` : [],
  );
  const script = [`cd ${directory}`, ...variables, writeScriptCommand(name, plan)].join('\n');
  const { status, stdout } = await runCommand(
    cluster.buildMachineCommand('lb1', 'bash', '-c', script),
    '',
    onOutput,
  );
  return summariseScriptRun(status, stdout);
}
