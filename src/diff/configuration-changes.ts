import type { Plan } from '../plan/plan.ts';

/**
 * True if two plans show that keepalived.conf was changed. The test detects added or removed directives, and changes to
 * the name, priority or state of a VRRP instance. Other parts of the plans are not compared, because an upgrade of
 * kp2pcm can change them even if keepalived.conf is the same.
 */
export function haveDifferentKeepalivedConfigs(before: Plan, after: Plan): boolean {
  return fingerprintKeepalivedConfig(before) !== fingerprintKeepalivedConfig(after);
}

function fingerprintKeepalivedConfig({ fates, instances }: Plan): string {
  const directives = fates.map(({ file, path }) => `${file} ${path}`);
  const members = instances.flatMap(({ instances: names, nodes }) =>
    nodes.map(({ node, priority, state }) => `${names.join()} ${node} ${priority} ${state}`),
  );
  return [...new Set([...directives, ...members])].sort().join('\n');
}
