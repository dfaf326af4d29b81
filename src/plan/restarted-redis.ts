// A Redis that has been restarted is not promoted by itself. The report and the comparison of plans both name that cost.

import { getResourceLookupTables } from './contents.ts';
import type { PlanBody } from './plan.ts';

/** The origin of the guard ends with these words. Do not change them, because they tell a plan from one of 0.8.0. */
export const restartRule = '; a restart makes a copy old';

/** Lists the guarded Redis databases of a plan. */
export function listRedisDatabases(
  plan: PlanBody,
): { readonly id: string; readonly waitsForPerson: boolean }[] {
  const { primitives, primitive } = getResourceLookupTables(plan);
  return primitives.flatMap(({ agent, attributes: { resource: id = '', prefer }, origin }) =>
    agent === 'ocf:kp2pcm:replica-guard' && primitive(id)?.agent.endsWith(':redis')
      ? { id, waitsForPerson: prefer !== 'availability' && origin.why.endsWith(restartRule) }
      : [],
  );
}
