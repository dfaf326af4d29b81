import { type AddressForm, addressFormsOf, needsFastProfile, profileOf } from '../plan/contents.ts';
import type { AgentProfile } from '../plan/plan.ts';
import type { TranslateOptions } from '../translation.ts';

/** The profile of the new plan: an option decides first, then the earlier plan. Everything else is standard. */
export function chooseProfile({ agents, addresses, earlierPlan, former }: TranslateOptions): AgentProfile {
  if (agents) return agents;
  if (addresses && needsFastProfile(addresses)) return 'fast';
  if (earlierPlan) return profileOf(earlierPlan);
  return [...(former?.values() ?? [])].some(needsFastProfile) ? 'fast' : 'standard';
}

/** Returns a function that gives the form of a group's VIPs. A group of an earlier fast plan keeps its form. */
export function chooseAddressForms(options: TranslateOptions): (group: string) => AddressForm {
  if (chooseProfile(options) === 'standard') return () => 'single';
  const { addresses, earlierPlan, former } = options;
  const isEarlierFast = earlierPlan !== undefined && profileOf(earlierPlan) === 'fast';
  const earlierForms = isEarlierFast ? addressFormsOf(earlierPlan) : former;
  return (group) => addresses ?? earlierForms?.get(group) ?? 'migrating';
}
