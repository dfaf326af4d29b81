import { type Diagnostic, type Reported, report } from '../../../grammar/source/diagnostic.ts';
import { convertLineAndColumnToRange } from '../../mapping/contribution.ts';
import { pacemakerFindings } from '../../mapping/findings.ts';
import type { CommandWithSecrets } from '../../plan/command-with-secrets.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Plan, Primitive, Property } from '../../plan/plan.ts';
import type { PcsDialect } from '../../plan/translate-options.ts';
import { unwrapAgent } from '../../plan/wrapped-agents.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { hasOnlyValidXmlCharacters } from '../../text/quote-xml.ts';
import {
  addParametersForNewerAgents,
  buildPcsCommandsForAnyAgentRelease,
  explainForcedParameters,
} from '../commands/release-parameters.ts';
import { assignShellVariablesToSecrets, replaceSecretsWithVariables } from '../commands/secret-variables.ts';
import { triggersShellCheckWarning } from '../commands/words.ts';
import type { TargetName } from '../output-files.ts';
import { renderTemplate } from '../render.ts';
import { formatCommandsForScript, listShellVariablesForNodeNames } from '../scripts/page.ts';
import { renderAnsibleVariables } from './ansible.ts';
import { renderCibXml } from './cib.ts';
import { groupPropertiesByCluster } from './cluster-properties.ts';
import { canCrmshStoreValueIntact, renderCrmshConfiguration } from './crmsh.ts';
import { explainHowToSetCorosyncTimers, renderHeaderComment } from './head.ts';
import { renderInstallFilesScript } from './install-files.ts';
import { explainWhatProtectionNeedsFirst } from './protection.ts';

const listUsageInstructions = ({ cluster: { quorumDevice, watchdog } }: Plan) => [
  (quorumDevice || watchdog
    ? 'Run this file as root with bash -e, on one node of an existing cluster. Do not paste it into a shell, ' +
      'because its first tests could then not stop it. '
    : 'Paste these commands into a root shell on one node of an existing cluster, ' +
      'or run this file there with bash -e. ') +
    'To configure the cluster while Keepalived still holds the VIPs, ' +
    'run pcs property set maintenance-mode=true first.',
];

/**
 * Renders configure.sh, a script with only the pcs commands that configure the Pacemaker resources. The script contains
 * no passwords. It reads them from files or environment variables when it runs.
 */
function renderConfigureScript(plan: Plan, pcs: PcsDialect = 'portable'): string {
  const { forAnyCluster, forUnfencedCluster, quorumPolicy } = groupPropertiesByCluster(plan);
  const formatProperties = (properties: readonly Property[]) =>
    formatCommandsForScript(
      buildPcsCommandsForAnyAgentRelease({ ...plan, properties }, pcs).filter(
        ({ words }) => words[1] === 'property',
      ),
    );
  const commands = buildPcsCommandsForAnyAgentRelease({ ...plan, properties: forAnyCluster }, pcs)
    .filter(({ step }) => step === 'configure')
    .map((command) => ({ ...command, words: replaceSecretsWithVariables(plan, command.words) }));
  return renderTemplate('configure.sh', {
    // Pass an empty list of secrets, so that the header comment does not ask the user to fill in passwords by hand.
    // configure.sh reads the passwords itself when it runs.
    head: renderHeaderComment(
      { ...plan, secrets: [] },
      [
        ...explainWhatProtectionNeedsFirst(plan),
        ...listUsageInstructions(plan),
        explainHowToSetCorosyncTimers(plan),
        ...explainForcedParameters(plan),
      ],
      'Set each variable below to the output of uname -n on that node.',
    ),
    /** The number of nodes that must have the vote of the quorum device before the script may change anything. */
    votingNodeCount: plan.cluster.quorumDevice ? `${plan.nodes.length}` : '',
    /** The number of nodes on which sbd must run before the script may change anything. */
    sbdNodeCount: plan.cluster.watchdog ? `${plan.nodes.length}` : '',
    variables: listShellVariablesForNodeNames(plan),
    secrets: assignShellVariablesToSecrets(plan),
    literal: triggersShellCheckWarning(commands.flatMap(({ words }) => words)),
    guardsProperties: forUnfencedCluster.length + quorumPolicy.length > 0,
    unfencedCommands: formatProperties(forUnfencedCluster),
    policyCommands: formatProperties(quorumPolicy),
    /** Such a policy replaces `ignore`, with which a quorum device has no effect and a watchdog is unsafe. */
    obeysQuorum: quorumPolicy.some(({ value }) => value !== 'ignore'),
    planCommands: formatCommandsForScript(commands),
  });
}

const writers: Readonly<Record<TargetName, (plan: Plan, pcs?: PcsDialect) => string>> = {
  'configure.sh': renderConfigureScript,
  'cib.xml': (plan) => renderCibXml(addParametersForNewerAgents(plan)),
  'configure.crm': renderCrmshConfiguration,
  'ha_cluster.yml': renderAnsibleVariables,
  'install-files.sh': renderInstallFilesScript,
};

/**
 * Renders the migration plan as input for an existing Pacemaker cluster, such as cib.xml or Ansible variables.
 * Returns errors and no text if the chosen format cannot store the value of a resource parameter unchanged.
 * @param pcs The pcs version whose syntax the commands use.
 */
export function emitTarget(
  plan: Plan,
  outputFileName: TargetName,
  pcs?: PcsDialect,
): Reported<string | undefined> {
  const write = writers[outputFileName];
  const [withSecret] = plan.commandsWithSecrets ?? [];
  if (withSecret) return { value: undefined, diagnostics: [refuseSecret(outputFileName, withSecret)] };
  // install-files.sh contains no resource parameters, so there is nothing to validate.
  if (outputFileName === 'install-files.sh') return { value: write(plan), diagnostics: [] };
  // Some characters cannot be stored in a resource parameter. crmsh has its own limits. The other formats are limited
  // only by the CIB, which must be valid XML.
  const canStoreValue =
    outputFileName === 'configure.crm' ? canCrmshStoreValueIntact : hasOnlyValidXmlCharacters;
  const { primitives } = getResourceLookupTables(plan);
  const errors = primitives.flatMap(({ id, attributes, attributesOnNodes = [], origin }) =>
    [{ attributes }, ...attributesOnNodes]
      .flatMap((parameterSet) => Object.entries(parameterSet.attributes))
      .filter(([, value]) => !canStoreValue(value))
      .map(([attribute]) =>
        report(pacemakerFindings.targetCannotHold, {
          summary: `${outputFileName} cannot represent the parameter ${attribute} of ${escapeToSingleLine(id)}`,
          detail: 'The value contains characters that this format would change or drop.',
          at: convertLineAndColumnToRange(origin.from[0]),
          help: `${outputFileName === 'configure.crm' ? 'use --emit cib, or ' : ''}move the command into a separate script file`,
        }),
      ),
  );
  const warnings =
    outputFileName === 'ha_cluster.yml' ? primitives.flatMap(reportOmittedPerNodeParameters) : [];
  return { value: errors.length === 0 ? write(plan, pcs) : undefined, diagnostics: [...errors, ...warnings] };
}

/** Without its secret, the cluster would ignore a check and skip a notify script. */
function refuseSecret(outputFileName: TargetName, { place, from }: CommandWithSecrets): Diagnostic {
  return report(pacemakerFindings.secretCannotBeInserted, {
    summary: `${outputFileName} cannot bring the password of ${escapeToSingleLine(place)} to the nodes`,
    at: convertLineAndColumnToRange(from),
    help: 'use migrate.sh, or move the command into a script on the nodes and translate a file that names this script',
  });
}

/**
 * Warns that the Ansible output leaves out the parameters of a resource that differ between nodes. The Ansible role
 * ha_cluster supports only one value for all nodes.
 */
function reportOmittedPerNodeParameters({
  id,
  agent,
  attributesOnNodes: [first] = [],
  origin,
}: Primitive): Diagnostic[] {
  if (!first) return [];
  const isAddress = unwrapAgent(agent) === 'ocf:heartbeat:IPaddr2';
  const consequence = isAddress
    ? 'Without the parameter nic, IPaddr2 uses the interface that has a matching route.'
    : `Without the parameter, ${agent} does not start.`;
  return [
    report(pacemakerFindings.roleHasOneValue, {
      summary: `ha_cluster.yml leaves out ${Object.keys(first.attributes).join(', ')} of ${id}`,
      detail: `The value differs between nodes, and the role supports only one value for all nodes. ${consequence}`,
      at: convertLineAndColumnToRange(origin.from[0]),
      help: `${isAddress ? 'make sure that each node has a route to the VIP on the right interface, or ' : ''}use --emit cib`,
    }),
  ];
}
