import { type AddressForm, addressFormsOf, needsFastProfile, profileOf } from '../plan/contents.ts';
import type { AgentProfile } from '../plan/plan.ts';
import type { TranslateOptions } from '../translation.ts';

/**
 * Chooses the set of resource agents: `standard` (the default) or `fast`. Command line options take precedence over the
 * choice in a previously generated plan.
 */
export function chooseAgentProfile({
  agents,
  addresses,
  earlierPlan,
  former,
}: TranslateOptions): AgentProfile {
  if (agents) return agents;
  if (addresses && needsFastProfile(addresses)) return 'fast';
  if (earlierPlan) return profileOf(earlierPlan);
  return [...(former?.values() ?? [])].some(needsFastProfile) ? 'fast' : 'standard';
}

/**
 * Returns a function that chooses whether each VIP of a resource group gets its own resource (`single`), or all VIPs
 * share one (`list` or `migrating`). Without an explicit option, a group keeps the choice from a previous plan with the
 * fast profile.
 */
export function chooseVipResourceLayouts(options: TranslateOptions): (group: string) => AddressForm {
  if (chooseAgentProfile(options) === 'standard') return () => 'single';
  const { addresses, earlierPlan, former } = options;
  const isEarlierFast = earlierPlan !== undefined && profileOf(earlierPlan) === 'fast';
  const earlierForms = isEarlierFast ? addressFormsOf(earlierPlan) : former;
  return (group) => addresses ?? earlierForms?.get(group) ?? 'migrating';
}
