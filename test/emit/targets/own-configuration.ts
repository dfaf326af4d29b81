import type { Plan } from '../../../src/plan/plan.ts';

/** The commands that an empty cluster takes: without those for resources that the administrator has made. */
export function ownConfiguration({ commands, followed = [] }: Plan): (readonly string[])[] {
  const following = new Set(
    followed.flatMap(({ id }) => [`id=${id}`, `id=${id}-order`, `id=${id}-order-back`]),
  );
  return commands
    .filter(({ step, argv }) => step === 'configure' && !following.has(argv.at(-1) ?? ''))
    .map(({ argv }) => argv);
}
