import type { Plan } from '../../../src/plan/plan.ts';

/**
 * Lists the commands of the plan's `configure` step that can run on an empty cluster. Constraints on resources that the
 * administrator must create manually are left out, because those resources do not exist there.
 */
export function listCommandsForEmptyCluster({ commands, followed = [] }: Plan): (readonly string[])[] {
  const skippedConstraintIds = new Set(
    followed.flatMap(({ id }) => [`id=${id}`, `id=${id}-order`, `id=${id}-order-back`]),
  );
  return commands
    .filter(({ step, argv }) => step === 'configure' && !skippedConstraintIds.has(argv.at(-1) ?? ''))
    .map(({ argv }) => argv);
}
