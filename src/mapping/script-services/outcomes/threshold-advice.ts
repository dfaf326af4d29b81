import type { PlacedService } from '../../model/placed-service.ts';

/**
 * Returns the step with which the first failure of a cloned service moves the VIPs. The rules that move a primary have
 * a copy of the threshold. If pcs lowers only the original, the service is given up, the primary stays, and the VIPs
 * stop on all nodes. So only a new plan may change the threshold of a service that such a group needs.
 */
export function describeHowToLowerThreshold({ name, found, dependentGroups }: PlacedService): string {
  const id = name.value;
  const movesPrimary = dependentGroups.some(({ group }) => group.following);
  const caution = movesPrimary
    ? '. Do not set it with pcs, because the rules that move the primary contain the threshold too'
    : '';
  if (!found)
    return `set \`migration-threshold: 1\` in \`meta\` of ${id} in kp2pcm.yaml, and translate again${caution}`;
  if (!movesPrimary)
    return `run \`pcs resource meta ${id} migration-threshold=1\`. The service then stays stopped on that node for 60 s`;
  const scores = dependentGroups.map(({ group, score }) => `${JSON.stringify(group.source.name)}: ${score}`);
  const entry =
    `${id}: { clone: true, agent: ${JSON.stringify(`systemd:${found.unit}`)}, needed-by: { ${scores.join(', ')} }, ` +
    'meta: { migration-threshold: 1 } }';
  return `write \`${entry}\` under \`services\` in kp2pcm.yaml, and translate again${caution}`;
}
