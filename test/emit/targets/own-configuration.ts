import type { Plan } from '../../../src/plan/plan.ts';

/**
 * Lists the plan's commands that work on an empty cluster. Constraints on resources that the administrator creates are
 * left out.
 */
export function listCommandsForEmptyCluster({ commands, followed = [] }: Plan): (readonly string[])[] {
  const following = new Set(
    followed.flatMap(({ id }) => [`id=${id}`, `id=${id}-order`, `id=${id}-order-back`]),
  );
  return commands
    .filter(({ step, argv }) => step === 'configure' && !following.has(argv.at(-1) ?? ''))
    .map(({ argv }) => argv);
}
