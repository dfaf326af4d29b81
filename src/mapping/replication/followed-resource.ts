import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { Companion } from '../../companion/companion.ts';
import type { ManualStep, Origin } from '../../plan/plan.ts';
import { findReplicationProduct } from '../../plan/replication.ts';
import { type Contribution, describeOriginOfClusterElement } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { FollowedClone, MovingGroup } from '../model/moving-group.ts';
import { findResourceGroupByVrrpName } from '../model/named-groups.ts';
import { isFencingEnabled, type Rule, type RuleContext } from '../rule.ts';
import { replicationFindings } from './findings.ts';
import { findScriptsThatChangeRole, reportScriptsReplacedByUser } from './role-scripts.ts';
import { reportUsesOfServerUnit } from './server-units.ts';

const rule = 'followed resource';

export const followedResource: Rule = {
  name: rule,
  sentence: 'an instance that follows a cluster resource runs on the node where that resource is promoted',
  translateToPacemaker: (context) =>
    context.groups.flatMap((group) =>
      group.following
        ? [
            followPrimary(group, group.following, context),
            reportScriptsReplacedByUser(group, group.following, context),
          ]
        : [],
    ),
};

/**
 * Copies the `follows` setting of a VRRP instance from kp2pcm.yaml into the resource group of that instance. For
 * example, `follows: db-clone` keeps the VIPs on the node where db-clone is promoted. A resource under `replicated` can
 * be named with or without `-clone`.
 */
export function linkGroupToPromotableClone(
  group: MovingGroup,
  companion: Companion | undefined,
): MovingGroup {
  const following = companion?.instances?.find(({ name }) =>
    findResourceGroupByVrrpName([group], name.value),
  );
  if (!following) return group;
  const { value, at } = following.follows;
  const replicated = companion?.replicated?.find(({ name }) =>
    [name.value, `${name.value}-clone`].includes(value),
  );
  if (!replicated) return { ...group, following };
  const follows = { value: `${replicated.name.value}-clone`, at };
  return { ...group, following: { ...following, follows, replicated } };
}

function followPrimary(group: MovingGroup, following: FollowedClone, context: RuleContext): Contribution {
  const instance = following.name.value;
  const { value: resource, at } = following.follows;
  const why = `the VIPs of ${instance} run on the node where ${resource} is promoted`;
  const origin = describeOriginOfClusterElement(rule, 'equivalent', why, [at]);
  const { scripts, diagnostics } = findScriptsThatChangeRole(group, following, context);
  const moved = report(pacemakerFindings.followsResource, {
    summary: `the VIPs of ${instance} move to the node where ${resource} is promoted, regardless of the priorities`,
    at,
  });
  const unfenced = report(pacemakerFindings.followsWithoutFencing, {
    summary: `without fencing, ${resource} can be promoted on two nodes, and data can be lost`,
    detail: 'If the nodes lose contact, each side promotes the resource, and both accept writes.',
    at,
    help: 'configure fencing devices in this file',
  });
  const hasFencing = isFencingEnabled(context);
  return {
    followed: [
      {
        id: `${group.id}-follows-${resource}`,
        group: group.id,
        resource,
        ...(scripts.length > 0 && { roleScripts: scripts }),
        origin,
      },
    ],
    manualSteps: following.replicated ? [] : listStepsForResourceOfUser(following, hasFencing, origin),
    diagnostics: [
      moved,
      ...(hasFencing ? [] : [unfenced]),
      ...diagnostics,
      ...reportUsesOfServerUnit(following, context),
      ...warnOfSecondManager(following, context),
    ],
  };
}

/** Returns the tasks for a promotable clone that the plan does not create. */
function listStepsForResourceOfUser(
  { name, follows: { value: resource } }: FollowedClone,
  hasFencing: boolean,
  { from }: Origin,
): ManualStep[] {
  const fencing = hasFencing
    ? 'Pacemaker starts nothing until the configure step has loaded the fencing, so the servers must already run.'
    : 'Without fencing, nodes that lose contact both promote the resource, and data is lost. Configure fencing devices in kp2pcm.yaml.';
  const instruction =
    'Describe the resource under `replicated` in kp2pcm.yaml, and migrate.sh creates it. To create it yourself, run ' +
    `\`bash migrate.sh --step prepare,cluster\`. Then create ${resource} with \`notify=true is-managed=false\`, while ` +
    `the primary runs on the node that holds the VIPs of ${name.value}. The cutover lets Pacemaker manage it. ${fencing}`;
  return [
    {
      kind: 'create-resource',
      resource,
      title: `Create ${resource} in the cluster`,
      instruction,
      when: 'before',
      from,
    },
    {
      title: `Know what ${resource} loses in a failure`,
      instruction:
        'Asynchronous replication loses the last acknowledged writes if the primary dies, and all writes of the losing ' +
        `side if the network is cut. After a failure, the VIPs stay down until ${resource} has been promoted. ` +
        'The scripts check the replication only if the agent is ocf:linbit:drbd, ocf:heartbeat:pgsqlms or ' +
        'ocf:heartbeat:redis. For another agent, nothing of this is checked. See docs/guide/database.md.',
      when: 'after',
      from,
    },
  ];
}

function warnOfSecondManager({ follows, replicated }: FollowedClone, { cluster }: RuleContext): Diagnostic[] {
  const ownProduct = findReplicationProduct(replicated?.agent.value);
  const managed = cluster.configurations
    .flatMap(({ databases = [] }) => databases)
    .find(({ product, manager }) => manager !== undefined && (ownProduct ?? product) === product);
  if (!managed) return [];
  return [
    report(replicationFindings.secondManager, {
      summary: `${managed.manager} seems to choose the primary of ${managed.product}, and the cluster promotes ${follows.value}`,
      at: follows.at,
      notes: [{ text: `this line leads to ${managed.manager}`, at: managed.from.directive.span }],
      help: `remove follows and let a check ask ${managed.manager} for the role, or stop using ${managed.manager}`,
    }),
  ];
}
