import { listVipsDroppedOnNode } from '../../plan/dropped-vips.ts';
import type { Plan } from '../../plan/plan.ts';
import { countCorosyncLinks } from '../commands/commands.ts';
import { createNodeNameFormatter } from '../commands/words.ts';
import { renderAssumedSettingsFunction } from '../scripts/assumed-settings.ts';
import { renderScriptCopiesFunction } from '../scripts/script-copies.ts';
import { copyScriptPart, copyShellFunctions } from './copied-functions.ts';

/**
 * Returns the values with which the plain scripts compare the nodes with the plan.
 * The shell functions are the same as in the full scripts.
 */
export function collectValuesForTakeover(plan: Plan) {
  const formatNodeName = createNodeNameFormatter(plan.nodes);
  const assumedSettings = renderAssumedSettingsFunction(plan);
  const drops = plan.nodes
    .map(({ name }) => ({ node: formatNodeName(name), vips: listVipsDroppedOnNode(plan, name) }))
    .filter(({ vips }) => vips.length > 0);
  const scriptCopies = renderScriptCopiesFunction(plan);
  const links = countCorosyncLinks(plan.nodes);
  return {
    linkAddresses: plan.nodes.flatMap(({ addresses }) => addresses.slice(0, links)).join(' '),
    translatedNames: plan.nodes.map(({ name }) => name).join(' '),
    assumedSettings,
    scriptCopies,
    drops,
    comparisonFunctions: [
      ...(assumedSettings
        ? [
            copyShellFunctions([
              'node_read_keepalived_option',
              ...(links ? [] : ['look_up_node_ip_address']),
            ]),
            ...['keepalived-settings', 'setting-differences', 'corosync-network'].map(copyScriptPart),
          ]
        : []),
      ...(scriptCopies ? [scriptCopies, copyShellFunctions(['node_report_other_script'])] : []),
      ...(drops.length > 0 ? [copyScriptPart('drop-rules')] : []),
    ].join('\n'),
  };
}
