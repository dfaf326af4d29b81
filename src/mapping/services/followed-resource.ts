import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { Companion, FollowingInstance } from '../../companion/companion.ts';
import type { ManualStep } from '../../plan/plan.ts';
import type { MovingGroup } from '../addresses/moving-group.ts';
import { originOf } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule } from '../rule.ts';
import { groupNamed } from './companion-names.ts';

const name = 'followed resource';

export const followedResource: Rule = {
  name,
  sentence: 'an instance that follows a resource of the cluster runs where that is promoted',
  apply({ groups, options: { companion, fencing } }) {
    const isFenced = companion?.fencing?.kind === 'devices' && fencing !== 'none';
    return groups.flatMap(({ id: group, following }) => {
      if (!following) return [];
      const { name: instance, follows } = following;
      const why = `the addresses of ${instance.value} are where ${follows.value} is promoted`;
      const origin = originOf(name, 'equivalent', why, [follows.at]);
      const id = `${group}-follows-${follows.value}`;
      return {
        followed: [{ id, group, resource: follows.value, origin }],
        manualSteps: [{ ...stepBefore(following, isFenced), from: origin.from }],
        diagnostics: messagesOf(following, isFenced),
      };
    });
  },
};

/** The group with what kp2pcm.yaml says of an instance of it. */
export function withFollowing(group: MovingGroup, companion: Companion | undefined): MovingGroup {
  const following = companion?.instances?.find(({ name: { value } }) => groupNamed([group], value));
  return following ? { ...group, following } : group;
}

/** The preflight asks for it (templates/scripts/followed.sh). */
function stepBefore(
  { name: instance, follows }: FollowingInstance,
  isFenced: boolean,
): Omit<ManualStep, 'from'> {
  const made = `Make the cluster (\`bash migrate.sh --step prepare,cluster\`), then ${follows.value} in it, promoted on the node that has the addresses of ${instance.value}.`;
  const danger =
    'Without fencing, nodes that lose contact both promote it, and data is lost: name fencing devices.';
  return {
    title: `The cluster runs ${follows.value}`,
    instruction: `${made} After a failure the addresses also wait for its promotion.${isFenced ? '' : ` ${danger}`}`,
    when: 'before',
  };
}

function messagesOf({ name: instance, follows }: FollowingInstance, isFenced: boolean): Diagnostic[] {
  const moved = report(pacemakerFindings.followsResource, {
    summary: `the addresses of ${instance.value} go where ${follows.value} is promoted, whatever the priorities`,
    at: follows.at,
  });
  if (isFenced) return [moved];
  const unfenced = report(pacemakerFindings.followsWithoutFencing, {
    summary: `without fencing ${follows.value} can be promoted on two nodes, and data be lost`,
    detail: 'If the nodes lose contact, each part promotes it, and both accept writes.',
    at: follows.at,
    help: 'name fencing devices in this file',
  });
  return [moved, unfenced];
}
