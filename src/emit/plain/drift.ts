// Lets the plain check.sh compare the cluster with the plan, with the same shell code as the full check.sh.

import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Plan } from '../../plan/plan.ts';
import { hasOrdersAroundClonedService } from '../../plan/ready-service.ts';
import type { PcsDialect } from '../../plan/translate-options.ts';
import { buildOrderedPcsCommands } from '../commands/commands.ts';
import { addParametersForNewerAgents } from '../commands/release-parameters.ts';
import { wrapShellArguments } from './commands.ts';
import { copyScriptPart, copyShellFunctions } from './copied-functions.ts';

export function collectValuesForDrift(plan: Plan, pcs: PcsDialect) {
  const hasNotifyAgent = getResourceLookupTables(plan).notifiers.length > 0;
  const hasScores = hasScoresThatMoveGroups(plan);
  return {
    hasScores,
    hasNotifyAgent,
    hasOrders: hasOrdersAroundClonedService(plan),
    functions: [
      copyShellFunctions(['quote_words', 'node_read_xml', 'print_command_for_last_nodes']),
      copyShellFunctions(['describe_lost_address', 'advise_on_standby']),
      copyScriptPart('remedies'),
      copyScriptPart('pcs-commands'),
      copyScriptPart('plan-drift'),
      copyScriptPart('operation-drift'),
      ...(hasScores ? [copyScriptPart('score-drift')] : []),
      ...(hasOrdersAroundClonedService(plan) ? [copyShellFunctions(['report_orders_that_form_cycles'])] : []),
      ...(hasNotifyAgent ? [copyScriptPart('notify-drift')] : []),
    ].join('\n'),
    commands: buildOrderedPcsCommands(addParametersForNewerAgents(plan), pcs)
      .filter(({ step, words: [, noun] }) => step === 'configure' && noun !== 'property' && noun !== 'alert')
      .map(({ words }) => ({ comments: [], lines: wrapShellArguments(['expect', ...words]) })),
    /** The commands name a node by a variable if kp2pcm had to guess its name. */
    nodeVariables: plan.nodes.flatMap(({ variable }, index) =>
      variable === undefined ? [] : { variable, index: `${index}` },
    ),
  };
}

/** True if a finite score can move a group. No preference and no stickiness can outweigh a ban. */
function hasScoresThatMoveGroups({ constraints, colocations }: Plan): boolean {
  return (
    colocations.some(({ score }) => typeof score === 'number') ||
    constraints.some(
      (rule) => rule.kind === 'score-attribute' || (rule.kind === 'rule' && typeof rule.score === 'number'),
    )
  );
}
