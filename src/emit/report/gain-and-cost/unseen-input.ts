import type { Plan } from '../../../plan/plan.ts';
import { escapeToSingleLine } from '../../../shell/quote-text.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import { createCommandMasker } from '../../masked-commands.ts';
import { isMissingInclude } from '../outcomes.ts';

const maxNamedScripts = 10;

/** Returns the sentences that say why a verdict is provisional, or undefined if kp2pcm has seen all its input. */
export function explainProvisionalVerdict(plan: Plan): string | undefined {
  if (plan.unrecorded)
    return 'An earlier release wrote this plan, and did not record all that the verdict needs. Run kp2pcm regenerate.';
  const unseen = nameUnseenInput(plan);
  if (unseen === '') return undefined;
  const remedy =
    plan.isCollected && plan.nodes.every(({ file }) => file !== undefined)
      ? 'The collected directories lack these files, so review them yourself.'
      : 'Fetch the files with kp2pcm collect HOST…, and translate its directories.';
  return `kp2pcm has not read ${unseen}. ${remedy}`;
}

/** Returns a phrase such as "/opt/check and the configuration of node2", or '' if kp2pcm has seen all its input. */
export function nameUnseenInput(plan: Plan): string {
  const paths = plan.unreadScripts ?? [];
  const assumed = plan.nodes.filter(({ file }) => file === undefined).map(({ name }) => name);
  const unseen = [
    ...paths.slice(0, maxNamedScripts).map(createCommandMasker(plan)),
    ...(paths.length > maxNamedScripts ? ['the other unreadScripts of plan.json'] : []),
    ...(plan.fates.some(isMissingInclude) ? ['some included files'] : []),
    ...(assumed.length > 0 ? [`the configuration of ${assumed.join(', ')}`] : []),
  ];
  return escapeToSingleLine(joinWithAnd(unseen));
}
