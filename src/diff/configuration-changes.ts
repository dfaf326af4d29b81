import type { Plan } from '../plan/plan.ts';

/**
 * True if two plans were made from different Keepalived configurations. The result must not depend on the kp2pcm
 * release, so only directive paths, instance names, priorities and states are compared. Changes to other values go
 * unnoticed.
 */
export function haveDifferentKeepalivedConfigs(before: Plan, after: Plan): boolean {
  return serializeDirectivesAndPriorities(before) !== serializeDirectivesAndPriorities(after);
}

function serializeDirectivesAndPriorities({ fates, instances }: Plan): string {
  const directives = fates.map(({ file, path }) => `${file} ${path}`);
  const members = instances.flatMap(({ instances: names, nodes }) =>
    nodes.map(({ node, priority, state }) => `${names.join()} ${node} ${priority} ${state}`),
  );
  return [...new Set([...directives, ...members])].sort().join('\n');
}
