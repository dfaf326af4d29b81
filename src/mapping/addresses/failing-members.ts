// Keeps a VIP or route that cannot start from harming the other members of its group, or other nodes.
// docs/reference/mapping.md explains the design, and templates/agents/parts/retry-in-place.sh has the agents' side of it.

import { listInstanceConfigsOfAllNodes } from '../../cluster/failover-cluster.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Constraint, Operation, PlanBody, Resource } from '../../plan/plan.ts';
import { retryWrappers } from '../../plan/wrapped-agents.ts';
import {
  describeOriginOfClusterElement,
  listAgentFilesForResources,
  removeDuplicateFiles,
} from '../contribution.ts';
import type { MovingAddress, MovingGroup } from '../model/moving-group.ts';
import { translateNopreemptToStickiness } from '../model/scores.ts';
import { limitTotalStickiness } from '../model/stickiness-limit.ts';
import type { PlacementContext, Rule } from '../rule.ts';
import { findVipsWithTakenAddress, listVipsSuitableForIpAddr2 } from './address-agent.ts';
import { findLinksThatBanGroups } from './missing-interface.ts';

/** The score of an unmarked node in a group with nopreempt. It outweighs the stickiness and the priorities together. */
const scoreOfCompleteNode = 100_000;
const highestTotalStickiness = 90_000;

/**
 * Returns a function that tells whether a VIP can fail on a node that Keepalived would still use. The kernel refuses an
 * IPv4 address only if its interface is missing. If that interface is tracked, its link monitor moves the group.
 */
function createTestForFragileVips(context: PlacementContext) {
  const linksByGroup = findLinksThatBanGroups(context);
  return ({ id, vmacs }: MovingGroup, { address, interfaces }: MovingAddress): boolean =>
    address.first.address.family === 'ipv6' ||
    Object.values(interfaces).some(
      (link) =>
        link !== 'lo' &&
        !linksByGroup.get(id)?.has(link) &&
        !vmacs.some((vmac) => Object.values(vmac.interfaces).includes(link)),
    );
}

function hasRoutesOrRules({ source }: MovingGroup): boolean {
  return listInstanceConfigsOfAllNodes(source).some(
    ({ virtualRoutes, virtualRules }) => virtualRoutes.length + virtualRules.length > 0,
  );
}

export const incompleteGroup: Rule<PlacementContext> = {
  name: 'incomplete-group',
  sentence:
    'an IPv6 VIP, a VIP on an untracked interface, a route or a policy rule that cannot start is retried in place, and its resource group prefers the nodes without such a member',
  translateToPacemaker(context) {
    const isFragile = createTestForFragileVips(context);
    const constraints = context.groups
      .filter((group) => hasRoutesOrRules(group) || group.addresses.some((vip) => isFragile(group, vip)))
      // crmsh turns the name of a score attribute into lower case.
      .map((group) =>
        preferCompleteNodes(
          group,
          context.ids.reserveUniqueNodeAttributeName('kp_incomplete', group.id.toLowerCase()),
        ),
      );
    return { constraints };
  },
};

/**
 * The agent calculates the score from the preferences in the cluster, so the rule survives a change of them. It cannot
 * outweigh a stickiness in that way, because a negative total would ban the node. So a group with nopreempt gets a
 * bonus for the other nodes instead. Not so a group that follows a promoted resource: Pacemaker would add the bonus to
 * the promotion scores, and could promote a replica that is behind.
 */
function preferCompleteNodes(group: MovingGroup, attribute: string): Constraint {
  const why = `${group.id} prefers a node on which all its VIPs and routes can start; their agents set ${attribute} on any other node`;
  const origin = describeOriginOfClusterElement(incompleteGroup.name, 'equivalent', why, []);
  const rule = { id: `${group.id}-incomplete`, resource: group.id, attribute, origin };
  return translateNopreemptToStickiness(group).sticky && !group.following
    ? { kind: 'rule', ...rule, score: scoreOfCompleteNode, operation: 'ne', value: '1' }
    : { kind: 'score-attribute', ...rule };
}

/**
 * The start operation of IPaddr2 without its wrapper. Up to resource-agents 4.16, the start returns "not configured" if
 * the interface has just been deleted, and Pacemaker then bans the group from every node. Only on-fail=ignore prevents
 * that ban. The rule `failedVip` replaces it with a ban from one node.
 */
const ipAddr2StartOperation: Operation = { name: 'start', options: { timeout: '20s', 'on-fail': 'ignore' } };

export const failedVip: Rule<PlacementContext> = {
  name: 'failed-vip',
  sentence: 'an IPv4 VIP on a tracked interface leaves a node on which its start has failed',
  translateToPacemaker(context) {
    const isFragile = createTestForFragileVips(context);
    const taken = findVipsWithTakenAddress(context.groups);
    const constraints = context.groups.flatMap((group) =>
      listVipsSuitableForIpAddr2([group]).flatMap((vip) =>
        taken.has(vip) || isFragile(group, vip) ? [] : banAfterFailedStart(vip.id),
      ),
    );
    return { constraints };
  },
};

/**
 * Pacemaker does not count an ignored failure, but it records the time. That attribute does not depend on any interval.
 * The rule is on the VIP and not on its group, so that the members before it stay up if it fails on every node.
 */
function banAfterFailedStart(vip: string): Constraint {
  const why =
    'a VIP leaves a node where it cannot start; without on-fail=ignore, a fatal exit code stops it everywhere';
  return {
    kind: 'rule',
    id: `${vip}-failed`,
    resource: vip,
    score: '-INFINITY',
    attribute: `last-failure-${vip}#start_0`,
    operation: 'gte',
    value: '1',
    origin: describeOriginOfClusterElement(failedVip.name, 'equivalent', why, []),
  };
}

/** Adapts the resources to the two rules above. They get a wrapper, a start operation, or a lower stickiness. */
export function prepareMembersForFailures(plan: PlanBody): PlanBody {
  const { locations } = getResourceLookupTables(plan);
  const findRule = (id: string, { name }: Rule<PlacementContext>) =>
    locations.get(id)?.find(({ origin }) => origin.rule === name);
  const resources = plan.resources.map((resource): Resource => {
    if (resource.kind === 'group')
      return findRule(resource.id, incompleteGroup)?.kind === 'rule'
        ? limitTotalStickiness(resource, highestTotalStickiness)
        : resource;
    if (resource.kind !== 'primitive') return resource;
    if (findRule(resource.id, failedVip))
      return { ...resource, operations: [...resource.operations, ipAddr2StartOperation] };
    return ['virtual-address', 'virtual-route'].includes(resource.origin.rule)
      ? { ...resource, agent: retryWrappers.get(resource.agent) ?? resource.agent }
      : resource;
  });
  const files = [...plan.files, ...listAgentFilesForResources(resources)];
  return { ...plan, resources, files: removeDuplicateFiles(files) };
}
