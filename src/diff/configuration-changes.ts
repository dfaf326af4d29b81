import type { Plan } from '../plan/plan.ts';

/**
 * True if two plans were made from different Keepalived configurations. Only the directive paths and each instance's
 * name, priorities and states are compared, because the rest of a plan can vary with the kp2pcm release. A change to
 * any other value is therefore not detected.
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
