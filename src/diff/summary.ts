import { getOwnProperty } from '../../grammar/source/own-property.ts';
import { buildHealthCheckTableRows } from '../emit/report/checks.ts';
import { explainQuorumOfPlan } from '../emit/report/quorum.ts';
import type { ClusterEvent, TrackedObject } from '../keepalived/election.ts';
import { getResourceLookupTables } from '../plan/contents.ts';
import { estimateFailoverWithFencingDelayMs } from '../plan/downtime-by-event.ts';
import { attributePrefixes, toNodeAttributeName } from '../plan/element-ids.ts';
import { formatSeconds } from '../plan/failover-time.ts';
import { findPreferredNode, PlacementModel } from '../plan/placement-model.ts';
import type { Fate, FateKind, Plan, PlanInstance, Primitive } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { joinWithAnd } from '../text/phrases.ts';
import { alignGroupNamesForComparison, mapOldToNewResourceGroupNames } from './address-changes.ts';
import type { PlanChange } from './compare-plans.ts';
import { describeChangedProtection } from './protection-changes.ts';
import { describeChangedRealServers } from './real-server-changes.ts';
import { describeChangedReplication } from './replication-changes.ts';
import { findChangedAgent } from './script-changes.ts';

/** Where a resource group moves when its active node fails, or when a check fails on that node. */
interface Failover {
  readonly group: string;
  /** The failure in words, such as `lb1 fails` or `check-haproxy fails on lb1`. */
  readonly cause: string;
  /**
   * `from` is the node that runs the resource group before the failure. `to` is the node afterwards, or undefined if no
   * node can run the group.
   */
  readonly from: string;
  readonly to: string | undefined;
}

const trackedKindByAgent: Readonly<Record<string, TrackedObject['kind']>> = {
  'ocf:kp2pcm:track': 'script',
  'ocf:kp2pcm:track-script': 'script',
  'ocf:kp2pcm:track-process': 'process',
  'ocf:pacemaker:ping': 'bfd',
};

/** Computes where each resource group moves if its active node fails, or if a check fails on that node. */
function simulateFailovers(plan: Plan): Failover[] {
  const { locations, setting, byId } = getResourceLookupTables(plan);
  const groupsFollowingPromotion = new Set(plan.followed?.map(({ group }) => group));
  return plan.instances.flatMap(({ group: id }) => {
    if (groupsFollowingPromotion.has(id)) return [];
    const groupConstraints = locations.get(id) ?? [];
    const checkAttributes = new Set(
      groupConstraints.flatMap((constraint) => ('attribute' in constraint ? constraint.attribute : [])),
    );
    const checkResources = [...checkAttributes].flatMap((name) => setting.get(name) ?? []);
    const group = byId.get(id);
    // Each resource group is simulated with only its own checks and constraints, so that the run time grows linearly
    // with the size of the plan.
    const partialPlan = {
      ...plan,
      resources: [...(group ? [group] : []), ...checkResources],
      constraints: groupConstraints,
      instances: [],
      colocations: [],
    };
    return simulateResourceGroupFailovers(partialPlan, id, checkResources);
  });
}

function simulateResourceGroupFailovers(plan: Plan, group: string, checks: readonly Primitive[]): Failover[] {
  const objects = checks.flatMap((check) => {
    const object = findObjectMonitoredByResource(check);
    return object ? [{ check: check.id, object }] : [];
  });
  const tracked = objects.map(({ object }) => object);
  const contender = { node: '', members: [], syncGroup: { tracked, countsMemberWeights: false, from: [] } };
  const elections = [{ name: group, contenders: [contender] }];
  const model = new PlacementModel({ plan, elections, diagnostics: [] });
  const start = model.start();
  const from = start.placements.get(group)?.nodes[0];
  if (from === undefined) return [];
  const simulateFailure = (cause: string, event: ClusterEvent): Failover => {
    const [to] = model.next(start, event, { quorate: true }).placements.get(group)?.nodes ?? [];
    return { group, cause, from, to };
  };
  return [
    simulateFailure(`${from} fails`, { kind: 'dies', node: from }),
    ...objects.map(({ check, object }) =>
      simulateFailure(`${check} fails on ${from}`, { kind: 'fails', node: from, object }),
    ),
  ];
}

/**
 * Returns the script, process, interface or BFD session that a Pacemaker health check resource monitors. `kp2pcm diff`
 * simulates a failure of that object to see whether the old and the new plan fail over differently.
 */
function findObjectMonitoredByResource({ agent, attributes, origin }: Primitive): TrackedObject | undefined {
  const kind =
    attributes['interface'] === undefined ? getOwnProperty(trackedKindByAgent, agent) : 'interface';
  if (!kind) return undefined;
  const name =
    attributes['interface'] ?? (attributes['name'] ?? '').slice(attributePrefixes[kind].length + 1);
  const from = origin.from.map((place) => ({ ...place, endLine: place.line, endColumn: place.column }));
  return { kind, name, weight: 0, reverse: false, from };
}

/**
 * Simulates node failures and check failures with the old plan and with the new plan. Returns a description of each
 * failure after which the two plans put a resource group on different nodes.
 */
function describeChangedFailovers(before: Plan, after: Plan): string[] {
  const keyOf = ({ group, cause }: Failover) => `${group} ${cause}`;
  const oldFailovers = new Map(simulateFailovers(before).map((failover) => [keyOf(failover), failover]));
  return simulateFailovers(after).flatMap((newFailover) => {
    const oldFailover = oldFailovers.get(keyOf(newFailover));
    if (!oldFailover || oldFailover.to === newFailover.to) return [];
    return (
      `If ${newFailover.cause}, ${newFailover.group} ${describeFailoverResult(newFailover)}. ` +
      `Before the change, it ${describeFailoverResult(oldFailover, true)}.`
    );
  });
}

function describeFailoverResult({ from, to }: Failover, isPast = false): string {
  if (to === undefined) return isPast ? 'ran on no node' : 'runs on no node';
  if (to === from) return isPast ? 'stayed there' : 'stays there';
  return `${isPast ? 'moved' : 'moves'} to ${to}`;
}

/** The maximum number of sentences in the summary, which keeps it short enough for a review. */
const maxSummarySentences = 10;

/**
 * Summarises the differences between two plans in at most ten sentences. The changes come first, followed by remarks
 * such as "The checks stay the same." The effect on each VIP is left to describeVipChanges.
 */
export function summarizeChanges(before: Plan, after: Plan, changes: readonly PlanChange[]): string[] {
  if (changes.length === 0) return [];
  const renamedOldPlan = alignGroupNamesForComparison(before, after);
  const groupChanges = describeChangedResourceGroups(renamedOldPlan, after);
  const checks = describeChangedChecks(renamedOldPlan, after);
  const [oldTime, time] = [before, after].map((plan) =>
    formatSeconds(estimateFailoverWithFencingDelayMs(plan)),
  );
  const failover = `If a node fails, its VIPs are up on another node after about ${time}`;
  const changed = [
    ...describeChangedReplication(before, after),
    ...describeChecksThatRunAgain(before, after),
    ...describeChangedFailovers(renamedOldPlan, after),
    ...describeChangedNodes(before, after),
    ...describeRenamedResourceGroups(before, after),
    ...groupChanges,
    ...checks,
    ...describeChangedRealServers(before, after),
    ...(oldTime === time ? [] : [`${failover} instead of ${oldTime}.`]),
    ...describeChangedSettings(before, after),
    ...describeResourceAndFileChanges(before, after, changes),
  ];
  const unchangedRemarks = [
    ...describeNodesWithoutConfigFile(after),
    ...(checks.length === 0 ? ['The checks stay the same.'] : []),
    ...(groupChanges.length === 0 ? explainChangedPenaltyScore(before, after) : []),
    ...(oldTime === time ? [`${failover}, as before.`] : []),
  ];
  const shown = [...changed, ...unchangedRemarks].slice(0, maxSummarySentences);
  const omittedCount = changed.length - maxSummarySentences + 1;
  if (omittedCount > 1)
    shown.splice(-1, 1, `${omittedCount} more changes are not shown. Use --format json to see all of them.`);
  return shown.map(escapeToSingleLine);
}

/**
 * Lists the directives that kp2pcm cannot translate exactly, each with the reason. Directives for which the old plan
 * already gave the same reason are left out.
 */
export function describeNewInexactTranslations(before: Plan, after: Plan): string[] {
  const describeOutcome = ({ path, fate, reason }: Fate) =>
    `${path} is ${fate === 'manual' ? 'a manual step' : fate}: ${reason}`;
  const oldOutcomes = new Set(before.fates.map(describeOutcome));
  const losses = new Set(
    after.fates.filter(({ fate }) => inexactOutcomes.includes(fate)).map(describeOutcome),
  );
  const newLosses = [...losses].filter((loss) => !oldOutcomes.has(loss));
  const more = newLosses.length - maxInexactDirectives;
  return [
    ...newLosses.slice(0, maxInexactDirectives),
    ...(more > 0 ? [`${more} more directives are not translated exactly.`] : []),
  ].map(escapeToSingleLine);
}

const maxInexactDirectives = 3;
const inexactOutcomes: readonly FateKind[] = ['approximate', 'manual', 'ignored', 'unknown'];

/**
 * Builds a sentence whose subject is a list of names, such as "lb2 and lb3 are new nodes of the cluster." The verb is
 * singular or plural as needed. Returns an empty list if there are no names.
 */
function formatSentenceAboutNames(
  names: readonly string[],
  singularVerbPhrase: string,
  pluralVerbPhrase: string,
): string[] {
  return names.length === 0
    ? []
    : [`${joinWithAnd(names)} ${names.length === 1 ? singularVerbPhrase : pluralVerbPhrase}.`];
}

/** Names the check scripts that a service had replaced. Somebody may have deleted or neglected them since. */
function describeChecksThatRunAgain(before: Plan, after: Plan): string[] {
  const { primitives } = getResourceLookupTables(after);
  const names = (before.replacedScripts ?? []).flatMap(({ script }) => {
    const attribute = toNodeAttributeName(
      attributePrefixes.script,
      /^vrrp_script (\S+)/.exec(script)?.[1] ?? '',
    );
    const runs = primitives.some(
      ({ origin, attributes }) => origin.rule === 'track-script' && attributes['name'] === attribute,
    );
    return runs ? script : [];
  });
  return formatSentenceAboutNames(
    names,
    'runs again, and decides with its own weight where the VIPs run',
    'run again, and decide with their own weights where the VIPs run',
  );
}

function describeChangedNodes(before: Plan, after: Plan): string[] {
  const namesOf = ({ nodes }: Plan) => nodes.map(({ name }) => name);
  const [oldNames, newNames] = [namesOf(before), namesOf(after)];
  const added = newNames.filter((name) => !oldNames.includes(name));
  const removed = oldNames.filter((name) => !newNames.includes(name));
  return [
    ...formatSentenceAboutNames(added, 'is a new node of the cluster', 'are new nodes of the cluster'),
    ...formatSentenceAboutNames(
      removed,
      'is no longer a node of the cluster',
      'are no longer nodes of the cluster',
    ),
  ];
}

/**
 * Returns a sentence that names the peers whose names and priorities kp2pcm had to assume, because their
 * keepalived.conf was not given.
 */
function describeNodesWithoutConfigFile({ nodes }: Plan): string[] {
  const assumed = nodes.filter(({ file }) => file === undefined).map(({ name }) => name);
  const why =
    "only one node's configuration is given, and the names and priorities of its peers are not known";
  return formatSentenceAboutNames(assumed, `is assumed: ${why}`, `are assumed: ${why}`);
}

function describeRenamedResourceGroups(before: Plan, after: Plan): string[] {
  const names = mapOldToNewResourceGroupNames(before, after);
  return before.instances.flatMap(({ group }) => {
    const newName = names.get(group) ?? group;
    const isRenamed = newName !== group && after.instances.some((instance) => instance.group === newName);
    return isRenamed ? [`The group ${group} is now called ${newName}.`] : [];
  });
}

/** Describes new resource groups, and changes to the active node, priorities or preemption of existing ones. */
function describeChangedResourceGroups(before: Plan, after: Plan): string[] {
  const oldInstances = new Map(before.instances.map((instance) => [instance.group, instance]));
  return after.instances.flatMap((newInstance) => {
    const oldInstance = oldInstances.get(newInstance.group);
    const newActiveNode = findPreferredNode(after, newInstance);
    if (!oldInstance)
      return [
        `The group ${newInstance.group} is new${newActiveNode === undefined ? '' : `, and prefers ${newActiveNode}`}.`,
      ];
    const oldActiveNode = findPreferredNode(before, oldInstance);
    const stays = newActiveNode === oldActiveNode;
    const change = newInstance.preempts ? 'now' : 'no longer';
    return [
      ...(stays ? [] : [describeNewActiveNode(newInstance, newActiveNode, oldActiveNode)]),
      ...describeChangedPriorities(newInstance, oldInstance, stays ? newActiveNode : undefined),
      ...(newInstance.preempts === oldInstance.preempts
        ? []
        : [`${newInstance.group} ${change} fails back when a node with a higher priority recovers.`]),
    ];
  });
}

function describeNewActiveNode(
  instance: PlanInstance,
  newActiveNode?: string,
  oldActiveNode?: string,
): string {
  const before = `Before the change, it ${oldActiveNode === undefined ? 'preferred no node' : `was active on ${oldActiveNode}`}`;
  if (newActiveNode === undefined)
    return `${instance.group} now prefers no node, because the scores are equal. ${before}.`;
  if (instance.preempts) return `${instance.group} is now active on ${newActiveNode}. ${before}.`;
  return `${instance.group} now prefers ${newActiveNode}, but does not fail back to it automatically.`;
}

/**
 * Returns a sentence that lists the nodes whose VRRP priority for a resource group differs between two plans.
 * @param staysOn The node on which the group is active in both plans. Omit it if the active node changes.
 */
function describeChangedPriorities(
  newInstance: PlanInstance,
  oldInstance: PlanInstance,
  staysOn?: string,
): string[] {
  const changed = newInstance.nodes.flatMap(({ node, priority }) => {
    const oldPriority = oldInstance.nodes.find((ranked) => ranked.node === node)?.priority;
    const isKnown = priority !== undefined && oldPriority !== undefined;
    return isKnown && oldPriority !== priority ? [`${priority} on ${node} (was ${oldPriority})`] : [];
  });
  if (changed.length === 0) return [];
  const stays = staysOn === undefined ? '' : `. The group stays active on ${staysOn}`;
  return [`The priority of ${newInstance.group} is now ${joinWithAnd(changed)}${stays}.`];
}

function describeChangedChecks(before: Plan, after: Plan): string[] {
  const oldChecks = new Map(buildHealthCheckTableRows(before).map((check) => [check.id, check]));
  const newChecks = buildHealthCheckTableRows(after);
  const removed = [...oldChecks.keys()].filter((name) => !newChecks.some(({ id }) => id === name));
  return [
    ...newChecks.flatMap(({ id, what: checkTarget, exactly, timing, effects }) => {
      const oldCheck = oldChecks.get(id);
      const effect = effects.join('; ') || 'no effect on VIPs';
      if (!oldCheck) return [`${id} is a new check (${checkTarget}, ${timing}): ${effect}.`];
      const oldTarget = oldCheck.what;
      const newTarget =
        oldTarget === checkTarget
          ? `The command of ${id} has other arguments, which are hidden because they may be secret.`
          : `${id} now checks ${checkTarget} instead of ${oldTarget}.`;
      return [
        ...(oldCheck.exactly === exactly ? [] : [newTarget]),
        ...(oldCheck.timing === timing ? [] : [`${id} now runs ${timing} (was: ${oldCheck.timing}).`]),
        ...(oldCheck.effects.join('; ') === effects.join('; ')
          ? []
          : [`${id} now has a different effect: ${effect}.`]),
      ];
    }),
    ...formatSentenceAboutNames(removed, 'is no longer checked', 'are no longer checked'),
  ];
}

/**
 * Returns a message for `kp2pcm diff` if a location constraint named `*-unreported` has a new score. kp2pcm derives
 * that score from the VRRP priorities and weights, so the user may not expect the change. The message is left out
 * after a change of a priority, where a new score is no surprise.
 */
function explainChangedPenaltyScore(before: Plan, after: Plan): string[] {
  const getUnreportedScores = ({ constraints }: Plan) =>
    new Map(
      constraints.flatMap((constraint) =>
        constraint.kind === 'unreported' ? [[constraint.id, constraint.score] as const] : [],
      ),
    );
  const oldScores = getUnreportedScores(before);
  const hasScoreChanged = [...getUnreportedScores(after)].some(
    ([id, score]) => (oldScores.get(id) ?? score) !== score,
  );
  const explanation =
    'Constraints that end in -unreported get a new score. Their effect stays the same: ' +
    'a node does not take over VIPs from another node until its checks have reported.';
  return hasScoreChanged ? [explanation] : [];
}

function describeChangedSettings(before: Plan, after: Plan): string[] {
  const [oldSettings, newSettings] = [before.cluster, after.cluster];
  // Each further VIP changes the time of a move, which is no change to what happens in a partition.
  const isPartitionAlike =
    explainQuorumOfPlan(before, 0).partition === explainQuorumOfPlan(after, 0).partition;
  return [
    ...(oldSettings.name === newSettings.name
      ? []
      : [`The cluster is now called ${newSettings.name} instead of ${oldSettings.name}.`]),
    ...describeChangedProtection(before, after),
    ...(isPartitionAlike ? [] : [explainQuorumOfPlan(after).partition]),
  ];
}

const otherChangeAreas: readonly PlanChange['area'][] = [
  'resource',
  'file',
  'alert',
  'fencing level',
  'manual step',
];

/**
 * The parameters of a VIP resource that set its address, netmask and interface. `kp2pcm diff` shows changes to them
 * under "Effect on the VIPs", so its summary does not repeat those changes.
 */
const vipAddressParameters = ['ip', 'addresses', 'cidr_netmask', 'nic'];

/**
 * Returns sentences such as "Also added: resource web." They cover the changes to resources, files, alerts, fencing
 * levels and manual steps that no other sentence of `kp2pcm diff` describes.
 */
function describeResourceAndFileChanges(before: Plan, after: Plan, changes: readonly PlanChange[]): string[] {
  const described = new Set(
    [before, after].flatMap((plan) => [
      ...buildHealthCheckTableRows(plan).flatMap(({ id }) => [id, `${id}-clone`]),
      ...plan.instances.map(({ group }) => group),
    ]),
  );
  const addresses = new Set(
    [before, after].flatMap((plan) =>
      getResourceLookupTables(plan).addresses.map(({ resource }) => resource),
    ),
  );
  const isAlreadyDescribed = ({ kind, name, fields }: PlanChange) =>
    described.has(name) ||
    (addresses.has(name) &&
      (kind !== 'changed' || fields.every(({ field }) => vipAddressParameters.includes(field))));
  const rest = changes.filter(
    (change) =>
      otherChangeAreas.includes(change.area) &&
      findChangedAgent(change) === undefined &&
      !(change.area === 'resource' && isAlreadyDescribed(change)),
  );
  return (['added', 'removed', 'changed'] as const).flatMap((kind) => {
    const names = rest.filter((change) => change.kind === kind).map(({ area, name }) => `${area} ${name}`);
    return names.length === 0 ? [] : [`Also ${kind}: ${joinWithAnd(names)}.`];
  });
}
