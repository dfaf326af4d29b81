import { type AddressForm, addressFormsOf, profileOf, putsAllVipsInOneResource } from '../plan/contents.ts';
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
  if (addresses && putsAllVipsInOneResource(addresses)) return 'fast';
  if (earlierPlan) return profileOf(earlierPlan);
  return [...(former?.values() ?? [])].some(putsAllVipsInOneResource) ? 'fast' : 'standard';
}

/**
 * Returns a function that tells for each resource group whether its VIPs share one resource (see `addressForms`).
 * With the standard resource agents, each VIP gets its own resource. With `--agents fast`, all VIPs of a group share
 * one resource, unless the option `--addresses` or a previously generated plan says otherwise.
 */
export function chooseVipResourceLayouts(options: TranslateOptions): (group: string) => AddressForm {
  if (chooseAgentProfile(options) === 'standard') return () => 'single';
  const { addresses, earlierPlan, former } = options;
  const isEarlierFast = earlierPlan !== undefined && profileOf(earlierPlan) === 'fast';
  const earlierForms = isEarlierFast ? addressFormsOf(earlierPlan) : former;
  return (group) => addresses ?? earlierForms?.get(group) ?? 'migrating';
}
