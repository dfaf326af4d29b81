import type { Compared } from '../../diff/compare-output-directories.ts';
import { comparePlans } from '../../diff/compare-plans.ts';
import { rewordOldPlanMessagesToMatchNewPlan } from '../../diff/rewording.ts';
import { isSameKp2pcmBuild } from '../../diff/script-changes.ts';
import { thisBuild } from '../../emit/build-identity.ts';
import type { Plan } from '../../plan/plan.ts';

/** True if an output directory has this plan. As in `regenerate --check`, another release's wording is no change. */
export function hasSamePlan(stored: Compared | undefined, plan: Plan): boolean {
  if (!stored?.plan) return false;
  const before = isSameKp2pcmBuild(stored.build, thisBuild)
    ? stored.plan
    : rewordOldPlanMessagesToMatchNewPlan(stored.plan, plan);
  return comparePlans(before, plan).length === 0;
}
