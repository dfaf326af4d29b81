import type { AgentProfile } from '../plan/plan.ts';
import type { TranslateOptions } from '../plan/translate-options.ts';

/**
 * Chooses the set of resource agents: `standard` (the default) or `fast`. Command line options take precedence over the
 * choice in a previously generated plan.
 */
export function decideWhichResourceAgentsToUse({ agents, earlierPlan }: TranslateOptions): AgentProfile {
  return agents ?? earlierPlan?.agents ?? 'standard';
}
