// A Redis that has been restarted is not promoted by itself. The report and the comparison of plans both name that cost.

import { getResourceLookupTables } from './contents.ts';
import type { PlanBody } from './plan.ts';

/** Lists the guarded Redis databases of a plan. */
export function listRedisDatabases(
  plan: PlanBody,
): { readonly id: string; readonly waitsForPerson: boolean }[] {
  const { primitives, primitive } = getResourceLookupTables(plan);
  return primitives.flatMap(({ agent, attributes: { resource: id = '', prefer } }) =>
    agent === 'ocf:kp2pcm:replica-guard' && primitive(id)?.agent.endsWith(':redis')
      ? { id, waitsForPerson: prefer !== 'availability' }
      : [],
  );
}
