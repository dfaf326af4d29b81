import type { Plan } from '../../plan/plan.ts';
import type { CommandWord, NodeNameFormatter } from '../commands/words.ts';

/**
 * Returns the shell commands that describe the clones that groups follow. The rollback also needs Keepalived's
 * priorities, which the scores of such a group do not show. templates/scripts/replication/replication.sh defines the functions.
 */
export function listReplicationDeclarations(
  { followed = [], instances }: Plan,
  formatNodeName: NodeNameFormatter,
): CommandWord[][] {
  const nodesByGroup = new Map(instances.map(({ group, nodes }) => [group, nodes]));
  return followed.flatMap(({ group, resource, roleScripts = [] }) => [
    ['declare_followed_resource', group, resource],
    ...(nodesByGroup.get(group) ?? []).map(({ node, priority, nopreempt }) => [
      'declare_keepalived_priority',
      group,
      formatNodeName(node),
      `${priority ?? 'unknown'}`,
      nopreempt ? 'nopreempt' : 'preempt',
    ]),
    ...roleScripts.map((script) => ['declare_role_script', resource, script]),
  ]);
}
