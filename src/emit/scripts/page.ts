import { profileOf } from '../../plan/contents.ts';
import type { Plan, PlanFile } from '../../plan/plan.ts';
import type { PcsDialect } from '../../plan/translate-options.ts';
import { escapeToSingleLine, quoteText } from '../../shell/quote-text.ts';
import { wrapText } from '../../text/wrap-text.ts';
import { buildOrderedPcsCommands } from '../commands/commands.ts';
import { addParametersForNewerAgents, listIpAddr2Vips } from '../commands/release-parameters.ts';
import {
  createNodeNameFormatter,
  type ScriptCommand,
  splitCommandIntoLines,
  triggersShellCheckWarning,
} from '../commands/words.ts';
import { describeScoreFormula } from '../report/instances.ts';
import { findAgentOfFile } from './agent-files.ts';
import { renderAssumedSettingsFunction } from './assumed-settings.ts';
import { declareRisks } from './declared-risks.ts';
import { nameFunctionOfAgent } from './library.ts';
import { listRequirementsAsShellCommands } from './needs.ts';
import { renderScriptCopiesFunction } from './script-copies.ts';
import { addSourceBlocks } from './source-blocks.ts';
import { summarizeScripts } from './summary.ts';

const width = 118;

/**
 * Builds the template data for the top part of each generated script, such as migrate.sh. That part contains everything
 * that is specific to this cluster, for example the node names and the pcs commands.
 */
export function collectValuesForScriptHeader(plan: Plan, pcs: PcsDialect) {
  const { nodes, cluster, files, instances, planId } = plan;
  const toNodeArgument = createNodeNameFormatter(nodes);
  const commands = buildOrderedPcsCommands(addParametersForNewerAgents(plan), pcs);
  const needs = listRequirementsAsShellCommands(plan);
  const takeoverMs = Math.max(0, ...instances.map(({ failoverMs }) => failoverMs));
  return {
    planId,
    isBash: true,
    /** The first three words are a frozen marker: kp2pcm and the scripts look for it in stored scripts. */
    origin: wrapText(escapeToSingleLine(`Written by kp2pcm from ${plan.sources.join(', ')}.`), width),
    summary: summarizeScripts(plan),
    risks: declareRisks(plan),
    scores: wrapText(escapeToSingleLine(explainLocationScores(plan)), width),
    variables: listShellVariablesForNodeNames(plan),
    assumed: listHintsForGuessedNodeNames(plan),
    nodes: nodes.map(({ name }) => toNodeArgument(name)),
    profile: profileOf(plan),
    clusterName: cluster.name,
    tokenMs: `${cluster.tokenMs}`,
    takeoverS: `${Math.ceil(takeoverMs / 1000)}`,
    /** The pcs version whose syntax the commands use, or null if the commands work with all supported versions. */
    pcs: pcs === 'portable' ? null : pcs,
    clusterCommands: formatCommandsForScript(
      commands.filter(({ step, subject }) => step === 'cluster' && !subject),
    ),
    deviceCommands: formatCommandsForScript(commands.filter(({ subject }) => subject === 'quorum-device')),
    hasIpAddr2: listIpAddr2Vips(plan).length > 0,
    planCommands: formatCommandsForScript(
      addSourceBlocks(plan, omitRepeatedHeadings(commands.filter(({ step }) => step === 'configure'))),
    ),
    assumedSettings: renderAssumedSettingsFunction(plan),
    hasEditedCopies: (plan.keepalivedStops?.copies.length ?? 0) > 0,
    scriptCopies: renderScriptCopiesFunction(plan),
    watchdogCommands: formatCommandsForScript(commands.filter(({ subject }) => subject === 'watchdog')),
    needs: needs.map(splitCommandIntoLines),
    literal: triggersShellCheckWarning([...commands.flatMap(({ words }) => words), ...needs.flat()]),
    hasFiles: files.length > 0,
    /** The page shows each file that migrate.sh installs, except for the agents, which the library has. */
    files: files.filter((file) => !findAgentOfFile(file)).map((file) => formatFileForScript(plan, file)),
    agents: files.flatMap((file) => {
      const agent = findAgentOfFile(file);
      return agent === undefined
        ? []
        : { path: file.path, mode: file.mode, printer: nameFunctionOfAgent(agent) };
    }),
  };
}

/** Lets neighbouring commands with the same comment share it. */
function omitRepeatedHeadings(commands: readonly ScriptCommand[]): ScriptCommand[] {
  return commands.map((command, index) => {
    const { heading, ...withoutHeading } = command;
    return heading === commands[index - 1]?.heading ? withoutHeading : command;
  });
}

function formatFileForScript({ nodes }: Plan, { node, ...file }: PlanFile) {
  return {
    ...file,
    /** The only node on which the file is installed, or null if it is installed on all nodes. */
    node: node === undefined ? null : createNodeNameFormatter(nodes)(node),
    why: escapeToSingleLine(file.why),
  };
}

/**
 * Formats shell commands for a generated script. Long commands are split into several lines. The title of a block of
 * commands (`heading`) becomes a comment above the block.
 */
export function formatCommandsForScript(commands: readonly ScriptCommand[]) {
  return commands.map(({ heading, words }, index) => ({
    isFirst: index === 0,
    comments: heading === undefined ? [] : wrapText(escapeToSingleLine(heading), width - 2),
    lines: splitCommandIntoLines(words),
  }));
}

/**
 * Returns the shell variables for the node names that kp2pcm had to guess. The user can edit them at the top of each
 * generated script.
 */
export function listShellVariablesForNodeNames({ nodes }: Plan) {
  // Pad the assignments to equal length, so that their trailing comments line up. The generated script must already
  // look the way shfmt would format it.
  const lengthOf = (name: string, variable?: string) =>
    variable ? `${variable}${quoteText(name)}`.length : 0;
  const longest = Math.max(...nodes.map(({ name, variable }) => lengthOf(name, variable)));
  return nodes.flatMap(({ name, variable, file, addresses }) => {
    if (variable === undefined) return [];
    const nodeDescription =
      file === undefined ? 'a node that the given files only mention' : `the node of ${file}`;
    const addressSuffix = addresses.length > 0 ? `, ${addresses.join(', ')}` : '';
    return {
      name: variable,
      value: name,
      padding: ' '.repeat(longest - lengthOf(name, variable)),
      comment: escapeToSingleLine(`assumed: the output of uname -n on ${nodeDescription}${addressSuffix}`),
    };
  });
}

/**
 * Returns one hint for each node whose name kp2pcm had to guess. A hint has the shell variable for the node's name and,
 * if known, the node's IP address or VRRP priority. A generated script uses the hints to find the real name of each
 * node (see templates/scripts/base/assumed-names.sh).
 */
function listHintsForGuessedNodeNames({ nodes, instances }: Plan): string[] {
  const [first] = instances;
  const [instance = ''] = first?.instances ?? [];
  return nodes.flatMap(({ name, variable, addresses: [address] }) => {
    if (variable === undefined) return [];
    if (address !== undefined) return [`${variable} address ${address}`];
    const priority = first?.nodes.find(({ node }) => node === name)?.priority;
    const isUsable = priority !== undefined && /^[\w.:-]+$/.test(instance);
    return [isUsable ? `${variable} priority ${instance} ${priority}` : variable];
  });
}

/** Explains how the location scores relate to the VRRP priorities. The comments in plan() have the reasons. */
function explainLocationScores(plan: Plan): string {
  const hasSharedGroup = plan.instances.some(({ instances }) => instances.length > 1);
  const shared = hasSharedGroup ? ' A group of several instances has the priority of the first.' : '';
  return `A score after "prefers" is ${describeScoreFormula(plan)}.${shared} The highest total wins.`;
}
