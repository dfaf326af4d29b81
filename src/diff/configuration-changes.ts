import type { Plan } from '../plan/plan.ts';

/**
 * True if two plans were made from different Keepalived configurations. Only two things are compared: which directives
 * are present, and the name, priorities and states of each VRRP instance. A change to any other value goes unnoticed.
 * The rest of a plan is no evidence, because an upgrade of kp2pcm can change it too.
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
