import type { Plan } from '../plan/plan.ts';

/**
 * True if two plans were made from different Keepalived configurations. The function compares which directives are
 * present, and the name, priorities and states of each VRRP instance. It does not detect changes to other values. The
 * rest of a plan is not compared, because it can also change when kp2pcm is upgraded.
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
