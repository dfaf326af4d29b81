import { groupByKey } from '../../collections/group-by-key.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import { findPreferredNode, findPreferredNodes, rankHealthyNodes } from '../../plan/placement-model.ts';
import type { Plan, PlanAddress, PlanInstance, PlanInstanceNode } from '../../plan/plan.ts';
import { findWarnings } from '../../plan/warnings.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import { findCheckOfPrimary } from './gain-and-cost/situation.ts';

/**
 * Returns the data for the "Cluster layout" section of the report: where each instance or sync group runs, and its
 * VIPs.
 */
export function buildVrrpInstancesSection(plan: Plan) {
  const { instances, followed = [] } = plan;
  const resources = new Map(followed.map(({ group, resource }) => [group, resource]));
  const checkOfPrimary = findCheckOfPrimary(plan);
  return instances.map((instance) => ({
    group: instance.group,
    keepalived: describeInstanceNamesAndVrids(instance),
    placement: resources.has(instance.group)
      ? `the node where ${resources.get(instance.group)} is promoted`
      : checkOfPrimary
        ? `the node that passes ${checkOfPrimary}. It does not fail back by priority`
        : describeActiveAndStandbyNodes(plan, instance),
    addresses: instance.addresses.map((vip) => ({
      address: `${vip.address}/${vip.prefixLength}`,
      interfaces: describeInterfaces(vip),
    })),
  }));
}

/**
 * Describes where a resource group runs, such as `lb1 (priority 150). It fails over to lb2 (priority 100). It fails
 * back when lb1 recovers`.
 */
function describeActiveAndStandbyNodes(plan: Plan, instance: PlanInstance): string {
  const names = plan.nodes.map(({ name }) => name);
  const preferredNodes = findPreferredNodes(plan, instance);
  const [first, ...others] = rankHealthyNodes(plan, instance);
  const standbyNodes = others.filter(({ node }) => !preferredNodes.includes(node));
  const excludedNodes = names.filter((name) => instance.nodes.every(({ node }) => node !== name));
  const either = names.length === 2 ? 'either node' : `one of ${joinWithAnd(preferredNodes)}`;
  // True if the weights of successful checks change the order of the nodes. For example, priority 100 plus weight 60
  // beats priority 150.
  const isByWeights = others.some(
    ({ score, sum }) => first && Math.sign(first.score - score) !== Math.sign(first.sum - sum),
  );
  const why = isByWeights ? ', plus the weights of its checks' : '';
  return [
    `${preferredNodes.length > 1 ? either : preferredNodes[0]} (priority ${formatPriority(first)}${why})`,
    ...(standbyNodes.length > 0
      ? [
          `It fails over to ${standbyNodes.map((standbyNode) => `${standbyNode.node} (priority ${formatPriority(standbyNode)})`).join(', ')}`,
        ]
      : []),
    ...(excludedNodes.length > 0 ? [`It never runs on ${joinWithAnd(excludedNodes)}`] : []),
    ...describeFailback(instance, preferredNodes),
    ...(hasBrokenFailover(plan, instance)
      ? ['But a failover does not work as intended, as KP358 under “Warnings” explains']
      : []),
  ].join('. ');
}

function hasBrokenFailover(plan: Plan, { syncGroup, instances }: PlanInstance): boolean {
  return findWarnings(plan, 'KP358').some(
    ({ summary, effect }) =>
      effect === 'problem-remains' &&
      [syncGroup, ...instances].some((name) => name && `${summary} `.includes(` ${name} `)),
  );
}

function formatPriority(member: PlanInstanceNode | undefined): string {
  return `${member?.priority ?? 'unknown'}`;
}

/**
 * Returns a sentence for MIGRATION.md that says whether a resource group moves back to its preferred node after that
 * node recovers. If several nodes have the same highest score, the sentence says that the group prefers none of them.
 */
function describeFailback({ preempts, nodes }: PlanInstance, preferredNodes: readonly string[]): string[] {
  if (nodes.length < 2) return [];
  if (!preempts) return ['It does not fail back after a failover'];
  return [
    preferredNodes.length > 1
      ? 'It fails over between nodes of equal priority, and prefers none of them'
      : `It fails back when ${preferredNodes[0]} recovers`,
  ];
}

/** Describes the Keepalived origin of a resource group, such as `sync group of VI_1, VI_2; VRID 51, 52`. */
function describeInstanceNamesAndVrids({
  group,
  instances,
  syncGroup,
  virtualRouterIds,
}: PlanInstance): string {
  const name = syncGroup ?? instances.join(', ');
  return [
    ...(name === group ? [] : [name]),
    ...(syncGroup === undefined ? [] : [`sync group of ${instances.join(', ')}`]),
    `VRID ${virtualRouterIds.join(', ')}`,
  ].join('; ');
}

export function describeInterfaces({ interfaces }: PlanAddress): string {
  const names = [...new Set(Object.values(interfaces))];
  if (names.length < 2) return names[0] ?? 'unknown';
  return Object.entries(interfaces)
    .map(([node, name]) => `${name} (${node})`)
    .join(', ');
}

/**
 * Returns a phrase for MIGRATION.md that says how the Pacemaker location scores are calculated from the VRRP
 * priorities, such as `Keepalived's priority + 1000`.
 */
export function describeScoreFormula({ instances }: Pick<Plan, 'instances'>): string {
  const scoreOffsets = instances.flatMap(({ group, nodes }) =>
    nodes.flatMap(({ score, priority }) => (priority === undefined ? [] : { group, by: score - priority })),
  );
  const groupsByOffset = groupByKey(scoreOffsets, ({ by }) => by);
  if ([...groupsByOffset.keys()].some((by) => by < 0 || by % 1000 !== 0))
    return "derived from Keepalived's priority";
  const additions = [...groupsByOffset].flatMap(([by, all]) => {
    const names = [...new Set(all.map(({ group }) => group))];
    return by === 0 ? [] : ` + ${by}${groupsByOffset.size > 1 ? ` for ${joinWithAnd(names)}` : ''}`;
  });
  return `Keepalived's priority${groupsByOffset.size > 1 ? ',' : ''}${additions.join(',')}`;
}

/**
 * Lists the VIPs that have a short downtime during a rollback. rollback.sh normally keeps a VIP up by adding a
 * temporary copy of the address while Keepalived starts. It cannot do that for a VIP that is link-local, on lo, or on
 * several interfaces.
 */
export function listVipsDownDuringRollback(plan: Plan): string {
  const interruptedVips = getResourceLookupTables(plan).addresses.flatMap(({ address, byInterface }) =>
    byInterface ? address : [],
  );
  return joinWithAnd([...new Set(interruptedVips)]);
}

/**
 * Returns a sentence that names the cluster layout (such as active/passive or N+1) and its active and passive nodes.
 * Returns '' if the layout has no common name.
 */
export function describeClusterLayout(plan: Plan): string {
  const { nodes, instances } = plan;
  const checkOfPrimary = findCheckOfPrimary(plan);
  if (checkOfPrimary)
    return `The active node is the one that passes ${checkOfPrimary}, whatever the scores below are. The VIPs do not fail back when a node recovers.`;
  const preferredNodes = instances.map((instance) => findPreferredNode(plan, instance));
  // If two nodes have equal scores, the active node cannot be predicted.
  if (preferredNodes.includes(undefined) || instances.some((instance) => instance.nodes.length < 2))
    return '';
  const eligibleNodes = new Set(instances.flatMap((instance) => instance.nodes.map(({ node }) => node)));
  const names = nodes.map(({ name }) => name);
  const activeNodes = names.filter((name) => preferredNodes.includes(name));
  const passiveNodes = names.filter((name) => !preferredNodes.includes(name) && eligibleNodes.has(name));
  const [activeNames, passiveNames] = [joinWithAnd(activeNodes), joinWithAnd(passiveNodes)];
  if (passiveNodes.length === 0) {
    const active = `${activeNames} are active and can take over from each other.`;
    if (nodes.length === 2) return `The new cluster is active/active: ${active}`;
    return activeNodes.length < 2 ? '' : `The new cluster is N-to-M: ${active}`;
  }
  const groupsWithoutFailback = instances.flatMap(({ preempts, group }) => (preempts ? [] : [group]));
  const allGroupsFailBack = groupsWithoutFailback.length === 0;
  const isMixed = !allGroupsFailBack && groupsWithoutFailback.length < instances.length;
  const failbackPhrase =
    `${allGroupsFailBack || isMixed ? 'fail back' : 'do not fail back'}` +
    `${isMixed ? `, except for ${joinWithAnd(groupsWithoutFailback)}` : ''}`;
  if (activeNodes.length === 1 && passiveNodes.length === 1) return 'The new cluster is active/passive.';
  // The list below the drawing has the nodes and the failback of each group, so one group needs no summary.
  if (instances.length === 1) return 'The new cluster has several passive nodes (N+M).';
  const failbackSentence = `When a failed node recovers, its resource groups ${failbackPhrase}`;
  if (passiveNodes.length > 1)
    return (
      'The new cluster has several passive nodes (N+M): ' +
      `${activeNames} ${activeNodes.length === 1 ? 'is' : 'are'} active, and ${passiveNames} are passive. ` +
      `${failbackSentence}.`
    );
  // Choose the standard term for this topology of several active nodes and one passive node: "N-to-1" with failback,
  // "N+1" without. Use neither term if only some resource groups fail back.
  const layout = isMixed
    ? 'In the new cluster,'
    : `The new cluster is ${allGroupsFailBack ? 'N-to-1' : 'N+1'}:`;
  return `${layout} ${activeNames} are active, and ${passiveNames} is passive. ${failbackSentence}.`;
}
