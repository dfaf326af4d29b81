import type { Plan } from '../../../src/plan/plan.ts';
import { findAgentOfFollowedClone } from '../../../src/plan/replication.ts';

/**
 * Lists the commands of the plan's `configure` step that can run on an empty cluster. Constraints on resources that the
 * administrator must create manually are left out, because those resources do not exist there.
 */
export function listCommandsForEmptyCluster(plan: Plan): (readonly string[])[] {
  const { commands, followed = [] } = plan;
  const skippedConstraintIds = new Set(
    followed
      .filter((one) => !findAgentOfFollowedClone(plan, one))
      .flatMap(({ id }) => [`id=${id}`, `id=${id}-order`, `id=${id}-order-back`]),
  );
  return commands
    .filter(({ step, argv }) => step === 'configure' && !skippedConstraintIds.has(argv.at(-1) ?? ''))
    .map(({ argv }) => argv);
}
