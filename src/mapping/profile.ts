import { type AddressForm, addressFormsOf, needsFastProfile, profileOf } from '../plan/contents.ts';
import type { AgentProfile } from '../plan/plan.ts';
import type { TranslateOptions } from '../translation.ts';

/**
 * Chooses the agent profile. Command line options take precedence over the earlier plan, and the default is
 * `standard`.
 */
export function chooseProfile({ agents, addresses, earlierPlan, former }: TranslateOptions): AgentProfile {
  if (agents) return agents;
  if (addresses && needsFastProfile(addresses)) return 'fast';
  if (earlierPlan) return profileOf(earlierPlan);
  return [...(former?.values() ?? [])].some(needsFastProfile) ? 'fast' : 'standard';
}

/**
 * Returns a function that chooses how the VIPs of a group map to resources: separate, as one list, or
 * migrating. A group from an earlier plan with the fast profile keeps the form that it had.
 */
export function chooseAddressForms(options: TranslateOptions): (group: string) => AddressForm {
  if (chooseProfile(options) === 'standard') return () => 'single';
  const { addresses, earlierPlan, former } = options;
  const isEarlierFast = earlierPlan !== undefined && profileOf(earlierPlan) === 'fast';
  const earlierForms = isEarlierFast ? addressFormsOf(earlierPlan) : former;
  return (group) => addresses ?? earlierForms?.get(group) ?? 'migrating';
}
