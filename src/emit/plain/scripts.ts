import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Plan } from '../../plan/plan.ts';
import type { PcsDialect } from '../../plan/translate-options.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { formatVersionWithChecksum, thisBuild } from '../build-identity.ts';
import { assignShellVariablesToSecrets } from '../commands/secret-variables.ts';
import { createNodeNameFormatter, triggersShellCheckWarning } from '../commands/words.ts';
import type { Artefact, ScriptName } from '../output-files.ts';
import { renderTemplate } from '../render.ts';
import { listCodesThatStopMigration } from '../report/gain-and-cost/verdict.ts';
import { listAgentRequirements } from '../scripts/needs.ts';
import { formatFileForScript } from '../scripts/page.ts';
import { summarizeScripts } from '../scripts/summary.ts';
import { listChecksForPlainScripts } from './checks.ts';
import { formatPcsCommandsWithComments, wrapShellArguments } from './commands.ts';
import { copyScriptPart, copyShellFunctions } from './copied-functions.ts';
import { collectValuesForDrift } from './drift.ts';
import {
  describeServicesUnmanagedAfterRollback,
  formatShellCommand,
  hasNotifyScripts,
  listCleanupCommands,
  listCommandsToGiveRoutesToKeepalived,
  listCommandsToSetInitialVrrpState,
  listManagedSystemdUnits,
  listResourcesToStartAtCutover,
} from './handover.ts';
import { collectHandoverFunctions } from './handover-functions.ts';
import { collectPreflightChecks, collectServiceChecks } from './node-checks.ts';
import { collectValuesForOwnAddress, listCommandsToRemoveOwnAddressService } from './own-address.ts';
import { collectValuesForTakeover } from './takeover.ts';

/**
 * Returns the directory on the nodes in which the `--plain` scripts keep their state files.
 * Keep the path and the files in it as they are, because migrate.sh reads them when it updates a cluster.
 */
export function getStateDirectoryPath({ planId }: Plan): string {
  return `/var/lib/kp2pcm/${planId}`;
}

/**
 * Renders the scripts (migrate.sh, rollback.sh and so on) that kp2pcm generates with the `--plain` option.
 * If only migrate.sh is requested, it contains the text of rollback.sh and writes that file when it runs.
 */
export function renderPlainScripts(
  plan: Plan,
  names: readonly ScriptName[],
  pcs: PcsDialect = 'portable',
): Artefact[] {
  const view = buildDataForScriptTemplates(plan, pcs);
  const isAlone = names.length === 1 && names[0] === 'migrate.sh';
  const rollback = isAlone ? renderTemplate('plain/rollback.sh', view) : '';
  return names.map((name) => ({
    name,
    text: renderTemplate(`plain/${name}`, { ...view, rollback }),
    executable: true,
  }));
}

function buildDataForScriptTemplates(plan: Plan, pcs: PcsDialect) {
  const { nodes } = plan;
  const formatNodeName = createNodeNameFormatter(nodes);
  const commands = formatPcsCommandsWithComments(plan, pcs);
  const variables = listHostNameArguments(plan);
  const units = listManagedSystemdUnits(plan);
  const checks = listChecksForPlainScripts(plan);
  const scriptSearch = describeSearchForKeepalived(plan);
  const vips = new Set(getResourceLookupTables(plan).addresses.map(({ address }) => address));
  return {
    sources: escapeToSingleLine(plan.sources.join(', ')),
    summary: summarizeScripts(plan),
    openRisks: listCodesThatStopMigration(plan).join(' '),
    version: formatVersionWithChecksum(thisBuild),
    state: getStateDirectoryPath(plan),
    // Use the same lock file as the scripts that kp2pcm generates without `--plain`.
    lockFile: '/run/kp2pcm.lock',
    handover: collectHandoverFunctions(plan),
    ownAddress: collectValuesForOwnAddress(plan),
    variables,
    hasAssumedNames: variables.length > 0,
    nodes: nodes.map(({ name }) => formatNodeName(name)),
    vipLines: wrapShellArguments([...vips], 'vips=('.length),
    electionS: `${estimateElectionSeconds(plan)}`,
    programLines: wrapShellArguments(listRequiredPrograms(plan), 'on_all type '.length),
    needsNodad: getResourceLookupTables(plan).primitives.some(({ attributes }) => 'nodad' in attributes),
    preflight: collectPreflightChecks(plan),
    pcsFilter: copyShellFunctions(['hide_expected_pcs_output']),
    serviceChecks: collectServiceChecks(plan),
    drift: collectValuesForDrift(plan, pcs),
    ...commands,
    hasLiteralSigns:
      units.length > 0 ||
      checks.some(({ scripts }) => scripts.length > 0) ||
      hasNotifyScripts(plan) ||
      triggersShellCheckWarning([
        scriptSearch?.files ?? '',
        ...commands.planCommands.flatMap(({ lines }) => lines.flat()),
      ]),
    secrets: assignShellVariablesToSecrets(plan).map((secret) => ({
      ...secret,
      missing: escapeToSingleLine(
        `the ${secret.isFile ? 'file' : 'variable'} ${secret.source} does not contain a secret.`,
      ),
    })),
    takeover: collectValuesForTakeover(plan),
    scriptSearch,
    hasNotifyScripts: hasNotifyScripts(plan),
    waiting: listResourcesToStartAtCutover(plan),
    units,
    unitFunctions: units.length > 0 ? copyShellFunctions(['node_print_restart_drop_in']) : '',
    checks,
    banningRoleChecks: checks.flatMap(({ bansByDesign, attribute }) =>
      bansByDesign ? [` name="${attribute}"`] : [],
    ),
    notifiers: listCommandsToSetInitialVrrpState(plan),
    routeMarks: listCommandsToGiveRoutesToKeepalived(plan),
    cleanups: [...listCleanupCommands(plan), ...listCommandsToRemoveOwnAddressService(plan)],
    leftRunning: describeServicesUnmanagedAfterRollback(plan),
    files: plan.files.map((file) => formatFileForScript(plan, file)),
  };
}

/** Returns how many seconds rollback.sh gives Keepalived to start, run its first checks and elect a MASTER. */
export function estimateElectionSeconds({ instances }: Plan): number {
  const startS = 3;
  return startS + Math.ceil(Math.max(...instances.map(({ failoverMs }) => failoverMs)) / 1000);
}

/**
 * Lists the command-line arguments of the generated migrate.sh and backup.sh. There is one argument for each node whose
 * host name kp2pcm had to guess, so that the user can give the real name.
 */
export function listHostNameArguments({ nodes }: Plan) {
  return nodes
    .flatMap(({ variable, ...node }) => (variable === undefined ? [] : [{ variable, ...node }]))
    .map(({ variable, name, file, addresses }, index) => {
      const nodeDescription = file === undefined ? 'a peer' : `the node of ${file}`;
      const addressSuffix = addresses.length > 0 ? ` (${addresses.join(', ')})` : '';
      const position = index < 9 ? `$${index + 1}` : `\${${index + 1}}`;
      return {
        name: variable,
        assumed: name,
        position,
        comment: escapeToSingleLine(`the host name of ${nodeDescription}${addressSuffix}`),
      };
    });
}

/** Lists the programs and resource agents that must be installed on every node. */
function listRequiredPrograms(plan: Plan): string[] {
  const needs = listAgentRequirements(getResourceLookupTables(plan).primitives.map(({ agent }) => agent));
  const agentPrograms = needs.find(([call]) => call === 'needs_programs')?.slice(1) ?? [];
  const pathOf = (name: string) => name.replace(/^ocf:(.*):/, '/usr/lib/ocf/resource.d/$1/');
  return [
    'pcs',
    'corosync',
    'crm_simulate',
    'pgrep',
    ...(plan.cluster.quorumDevice ? ['corosync-qdevice'] : []),
    ...agentPrograms.map(pathOf),
  ];
}

/**
 * Returns what the search for Keepalived in the user's scripts needs: the shell function of the full scripts, all script
 * files, and those of the checks. Returns null if the plan has no script files.
 */
function describeSearchForKeepalived(plan: Plan) {
  const paths = [...new Set((plan.scripts ?? []).map(({ path }) => path))].filter((path) =>
    path.startsWith('/'),
  );
  if (paths.length === 0) return null;
  const checkCommands = getResourceLookupTables(plan).primitives.flatMap(({ agent, attributes }) =>
    agent.startsWith('ocf:kp2pcm:track') ? (attributes['command'] ?? []) : [],
  );
  const checks = paths.filter((path) => checkCommands.some((command) => command.includes(path)));
  return {
    code: copyScriptPart('find-keepalived'),
    files: formatShellCommand(...paths),
    checks: formatShellCommand(...checks),
  };
}
