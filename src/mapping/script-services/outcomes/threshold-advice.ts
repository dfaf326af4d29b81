import type { PlacedService } from '../../model/placed-service.ts';

/**
 * Returns the step that sets how many failures of a cloned service move the VIPs. Other settings depend on the threshold,
 * such as failure-timeout and the rules that move a primary. So only a new plan may change it.
 */
export function describeHowToSetThreshold({ name, found, dependentGroups }: PlacedService): string {
  const id = name.value;
  const caution = dependentGroups.some(({ group }) => group.following)
    ? '. Do not set it with pcs, because the rules that move the primary contain the threshold too'
    : '';
  if (!found)
    return `set \`migration-threshold\` in \`meta\` of ${id} in kp2pcm.yaml, and translate again${caution}`;
  const scores = dependentGroups.map(({ group, score }) => `${JSON.stringify(group.source.name)}: ${score}`);
  const entry =
    `${id}: { clone: true, agent: ${JSON.stringify(`systemd:${found.unit}`)}, needed-by: { ${scores.join(', ')} }, ` +
    `meta: { migration-threshold: ${caution ? 1 : 3} } }`;
  return `write \`${entry}\` under \`services\` in kp2pcm.yaml, and translate again${caution}`;
}
