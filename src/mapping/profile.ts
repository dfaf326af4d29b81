import { type AddressForm, addressFormsOf, doVipsShareOneResource } from '../plan/address-forms.ts';
import { profileOf } from '../plan/contents.ts';
import type { AgentProfile } from '../plan/plan.ts';
import type { TranslateOptions } from '../plan/translate-options.ts';

/**
 * Chooses the set of resource agents: `standard` (the default) or `fast`. Command line options take precedence over the
 * choice in a previously generated plan.
 */
export function decideWhichResourceAgentsToUse({
  agents,
  addresses,
  earlierPlan,
  former,
}: TranslateOptions): AgentProfile {
  if (agents) return agents;
  if (addresses && doVipsShareOneResource(addresses)) return 'fast';
  if (earlierPlan) return profileOf(earlierPlan);
  return [...(former?.values() ?? [])].some(doVipsShareOneResource) ? 'fast' : 'standard';
}

/**
 * Decides whether each VIP gets its own Pacemaker resource, or the VIPs of a resource group share one where possible.
 * Returns a function that gives the decision for a group ID.
 */
export function decideWhetherVipsShareOneResource(options: TranslateOptions): (group: string) => AddressForm {
  if (decideWhichResourceAgentsToUse(options) === 'standard') return () => 'single';
  const { addresses, earlierPlan, former } = options;
  const isEarlierFast = earlierPlan !== undefined && profileOf(earlierPlan) === 'fast';
  const earlierForms = isEarlierFast ? addressFormsOf(earlierPlan) : former;
  // Without the option `--addresses`, reuse the value that this resource group had in an earlier translation. A new
  // group gets the default, `--addresses migrating`.
  return (group) => addresses ?? earlierForms?.get(group) ?? 'migrating';
}
