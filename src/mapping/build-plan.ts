import type { ReaderLine } from '../../grammar/reader/logical-text.ts';
import { type Diagnostic, type Reported, report } from '../../grammar/source/diagnostic.ts';
import { isReleaseAtLeast } from '../../grammar/source/release.ts';
import type { FailoverCluster } from '../cluster/failover-cluster.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import type { Companion } from '../companion/companion.ts';
import { ElementIds, makeRuleIdsUnique } from '../plan/element-ids.ts';
import type {
  CheckOffer,
  ClusterSettings,
  Fate,
  ManualStep,
  PlanBody,
  PlanFile,
  PlanInstance,
  PlanNode,
  Resource,
} from '../plan/plan.ts';
import { listUntestedSystems } from '../plan/tested-systems.ts';
import type { TranslateOptions } from '../plan/translate-options.ts';
import { prepareMembersForFailures } from './addresses/failing-members.ts';
import { monitorUrgentVipsOften } from './addresses/frequent-monitors.ts';
import { setAllowMigrateOnGroupMembers } from './addresses/migration.ts';
import { linkBeforeVip } from './addresses/missing-interface.ts';
import { mergeVipsIntoSharedResources } from './addresses/virtual-address.ts';
import { reportValuesNotStorableInCib } from './carried-values.ts';
import { computeKeepalivedFailoverMs } from './cluster-settings/failure-detection.ts';
import { returningLink } from './cluster-settings/returning-link.ts';
import { checkNodeAddresses } from './cluster-settings/transport.ts';
import {
  type Contribution,
  convertLineAndColumnToRange,
  listAgentFilesForResources,
  memberPlaces,
  removeDuplicateFiles,
  reportManualStep,
} from './contribution.ts';
import { pickNamesForExampleCommands } from './default-outcomes/index.ts';
import { makeFailuresOutlastTransitions, warnOfShortFailureTimeouts } from './failure-timeouts.ts';
import { pacemakerFindings } from './findings.ts';
import { type MovingGroup, mapInstancesToResourceGroups } from './model/moving-group.ts';
import { warnOfSystemdUnitsThatNeverFail } from './model/placed-service.ts';
import {
  describeDatabaseForPlan,
  isUnitOfFollowedServer,
  listDatabases,
  listOtherStorage,
} from './model/replicated-data.ts';
import { computeNodeScores, translateNopreemptToStickiness } from './model/scores.ts';
import { keepTotalStickinessFinite } from './model/stickiness-limit.ts';
import { findScriptFilesRequiredOnNodes } from './needed-scripts.ts';
import { buildReportEntryForEachDirective, defaultRuleName } from './outcomes.ts';
import { describeAssumedPeers, rememberEqualPeer, reportKeptScores } from './placement/assumed-peers.ts';
import { decideWhichResourceAgentsToUse } from './profile.ts';
import { linkGroupToPromotableClone } from './replication/followed-resource.ts';
import { movePrimariesAfterFailures } from './replication/moving-primary.ts';
import type { Rule, RuleContext } from './rule.ts';
import { firstStageRules, secondStageRules } from './rules.ts';
import {
  findChecksReplaceableByAgents,
  replaceScriptsWithClusterServices,
} from './script-services/choice/choose-services.ts';
import { chooseStandbys, letChecksRunCopies } from './script-services/choice/choose-standbys.ts';
import { considerEarlierPlan } from './script-services/choice/held-back-checks.ts';
import { listChecksOfServices } from './script-services/outcomes/service-checks.ts';
import { checkCorosyncLinkAddresses, validateServiceDefinitions } from './services/companion-checks.ts';
import { validateNamesInCompanion } from './services/companion-names.ts';
import { serviceOrder } from './services/service-order.ts';
import { addPropertiesForUnits } from './services/unit-properties.ts';
import { collectChecksForTrackedObjects } from './tracking/check-kinds.ts';
import { listRoleChecks } from './tracking/role-checks.ts';

/**
 * Applies all translation rules to the Keepalived cluster and assembles the migration plan. Returns no plan if there is
 * nothing for Pacemaker to run.
 * @param readerLines The preprocessor lines of each keepalived.conf, such as `include` and variable definitions.
 */
export function buildPlan(
  cluster: FailoverCluster,
  readerLines: readonly (readonly ReaderLine[])[],
  options: TranslateOptions,
): Reported<PlanBody | undefined> {
  const ids = new ElementIds();
  const allGroups = mapInstancesToResourceGroups(cluster, ids, options).map((group) =>
    linkGroupToPromotableClone(
      mergeVipsIntoSharedResources(rememberEqualPeer(group, options.earlierPlan), ids),
      options.companion,
    ),
  );
  const groups = allGroups.filter(
    ({ addresses, duplicateVips }) => addresses.length > 0 || duplicateVips.length === 0,
  );
  const groupsWithOnlyDuplicateVips = allGroups.filter((group) => !groups.includes(group));
  if (groups.length === 0)
    return {
      value: undefined,
      diagnostics: cluster.groups.length === 0 ? [] : [reportThatNoInstanceHasVips(cluster)],
    };
  const allChecks = collectChecksForTrackedObjects(
    cluster,
    groups,
    ids,
    decideWhichResourceAgentsToUse(options),
  );
  const { manageServices, companion } = options;
  const surroundings = considerEarlierPlan(allChecks, { cluster, groups, companion }, options);
  const { checks, services } = replaceScriptsWithClusterServices(
    allChecks,
    surroundings,
    manageServices ? ids : undefined,
  );
  const replaceable = manageServices ? [] : findChecksReplaceableByAgents(allChecks, surroundings);
  const offers = replaceable.filter(({ agent }) => !isUnitOfFollowedServer(agent, groups));
  const standbys = chooseStandbys({ cluster, groups, services });
  const context: RuleContext = {
    ...{ cluster, options, groups, groupsWithOnlyDuplicateVips, services, standbys, ids },
    checks: letChecksRunCopies(checks, standbys),
  };
  const firstStage = applyTranslationRules(firstStageRules, context);
  const constraints = collectFromTranslationResults(firstStage, 'constraints');
  const secondStage = applyTranslationRules(secondStageRules, { ...context, constraints });
  const ruleResults = [...firstStage, ...secondStage];
  const placed = makeFailuresOutlastTransitions(
    prepareMembersForFailures(
      monitorUrgentVipsOften(assemblePlan(context, ruleResults, readerLines.flat(), offers)),
    ),
    companion,
  );
  const { value, diagnostics } = movePrimariesAfterFailures(addPropertiesForUnits(placed), cluster);
  return {
    value,
    diagnostics: [
      ...diagnostics,
      ...collectFromTranslationResults(ruleResults, 'diagnostics'),
      ...(companion ? validateCompanion(companion, context, value) : []),
      ...(companion ? warnOfShortFailureTimeouts(value, companion) : []),
      ...reportKeptScores(cluster, groups),
      ...reportValuesNotStorableInCib(value),
      ...warnOfSystemdUnitsThatNeverFail(value, cluster.configurations),
      ...listUntranslatedLines(value.fates).map(({ subject, instruction, from: [first] }) =>
        reportManualStep(subject, instruction, convertLineAndColumnToRange(first)),
      ),
    ],
  };
}

/** The part of the migration plan that one translation rule produced, with the name of that rule. */
type RuleResult = Contribution & { readonly rule: string };

function applyTranslationRules<Context extends RuleContext>(
  rules: readonly Rule<Context>[],
  context: Context,
): RuleResult[] {
  return rules.flatMap((rule) =>
    [rule.translateToPacemaker(context)].flat().map((part) => ({ ...part, rule: rule.name })),
  );
}

function assemblePlan(
  context: RuleContext,
  ruleResults: readonly RuleResult[],
  preprocessorLines: readonly ReaderLine[],
  replaceableChecks: readonly CheckOffer[],
): PlanBody {
  const { cluster, options, groups } = context;
  const resources = setAllowMigrateOnGroupMembers(assembleFinalResourceList(ruleResults), groups);
  const instances = groups.map(summariseResourceGroupForPlan);
  const outcomesByRule = ruleResults.flatMap(({ outcomes = [], rule }) =>
    outcomes.map((outcome) => ({ ...outcome, rule })),
  );
  const names = pickNamesForExampleCommands({ instances, resources });
  const outcomes = buildReportEntryForEachDirective(
    cluster.configurations,
    preprocessorLines,
    outcomesByRule,
    names,
  );
  const balancers = collectFromTranslationResults(ruleResults, 'balancers');
  const followed = collectFromTranslationResults(ruleResults, 'followed');
  const replacedScripts = collectFromTranslationResults(ruleResults, 'replacedScripts');
  const dataScripts = collectFromTranslationResults(ruleResults, 'dataScripts');
  const scripts = findScriptFilesRequiredOnNodes(context);
  const roleChecks = listRoleChecks(context);
  const databases = listDatabases(cluster);
  const otherStorage = listOtherStorage(cluster);
  const files = new Set(cluster.configurations.map(({ file }) => file));
  return {
    sources: [...files, ...(options.companion ? [options.companion.file] : [])],
    // The facts may give the nodes different releases. The plan names the oldest one.
    release: cluster.configurations
      .map(({ release }) => release)
      .reduce((one, other) => (isReleaseAtLeast(one, other) ? other : one)),
    agents: decideWhichResourceAgentsToUse(options),
    nodes: buildPlanNodes(cluster, options),
    cluster: mergeClusterSettings(ruleResults),
    instances,
    properties: collectFromTranslationResults(ruleResults, 'properties'),
    resources,
    constraints: makeRuleIdsUnique(collectFromTranslationResults(ruleResults, 'constraints'), resources),
    colocations: collectFromTranslationResults(ruleResults, 'colocations'),
    orders: collectFromTranslationResults(ruleResults, 'orders'),
    ...(followed.length > 0 && { followed }),
    fencingLevels: collectFromTranslationResults(ruleResults, 'fencingLevels'),
    alerts: collectFromTranslationResults(ruleResults, 'alerts'),
    ...(balancers.length > 0 && { balancers }),
    ...(replaceableChecks.length > 0 && { offers: replaceableChecks }),
    heldBackChecks: context.services.heldBackChecks,
    ...(context.services.all.length > 0 && { serviceChecks: listChecksOfServices(context) }),
    ...(roleChecks.length > 0 && { roleChecks }),
    secrets: collectFromTranslationResults(ruleResults, 'secrets'),
    ...(scripts.length > 0 && { scripts }),
    ...describeGivenFiles(cluster),
    ...describeSystems(cluster),
    ...describeAssumedPeers(cluster, groups),
    ...(context.standbys.forPlan && { keepalivedStops: context.standbys.forPlan }),
    ...(replacedScripts.length > 0 && { replacedScripts }),
    ...(dataScripts.length > 0 && { dataScripts }),
    ...(databases.length > 0 && { databases: databases.map(describeDatabaseForPlan) }),
    ...(otherStorage.length > 0 && { otherStorage }),
    files: collectFilesToInstall(ruleResults),
    manualSteps: [
      ...collectFromTranslationResults(ruleResults, 'manualSteps'),
      ...createManualStepsForUntranslatedLines(outcomes),
    ],
    fates: outcomes,
  };
}

/** Records which of the nodes' files kp2pcm has seen, because the verdict depends on that. */
function describeGivenFiles({
  configurations,
}: FailoverCluster): Pick<PlanBody, 'hasAllNotifyFiles' | 'unreadScripts' | 'isCollected'> {
  const notifyFiles = configurations.map(({ hasAllNotifyFiles }) => hasAllNotifyFiles);
  return {
    ...(notifyFiles.includes(true) && !notifyFiles.includes(false) && { hasAllNotifyFiles: true }),
    unreadScripts: [...new Set(configurations.flatMap(({ unreadScripts = [] }) => unreadScripts))],
    ...(configurations.every(({ facts }) => facts) && { isCollected: true }),
  };
}

function describeSystems({ configurations }: FailoverCluster): Pick<PlanBody, 'untestedSystems'> {
  const untestedSystems = listUntestedSystems(
    configurations.flatMap(({ facts }) => facts?.distribution ?? []),
  );
  return untestedSystems.length > 0 ? { untestedSystems } : {};
}

/** Collects one field, such as `resources`, from the results of all translation rules into a single list. */
function collectFromTranslationResults<
  Name extends Exclude<
    keyof Contribution,
    'cluster' | 'hasAllNotifyFiles' | 'advice' | 'unknownAboutPeers' | 'assumesHigherPeer'
  >,
>(ruleResults: readonly Contribution[], fieldName: Name) {
  return ruleResults.flatMap(
    (part): readonly NonNullable<Contribution[Name]>[number][] => part[fieldName] ?? [],
  );
}

function validateCompanion(
  companion: Companion,
  { cluster, groups }: RuleContext,
  plan: PlanBody,
): Diagnostic[] {
  return [
    ...validateNamesInCompanion(companion, groups, plan),
    ...checkNodeAddresses(companion, cluster),
    ...checkCorosyncLinkAddresses(companion, plan.nodes),
    ...validateServiceDefinitions(companion, groups),
  ];
}

/** Lists the files to install on the nodes, without duplicates. */
function collectFilesToInstall(ruleResults: readonly Contribution[]): PlanFile[] {
  const files = ruleResults.flatMap(({ resources = [], files: ruleFiles = [] }) => [
    ...listAgentFilesForResources(resources),
    ...ruleFiles,
  ]);
  return removeDuplicateFiles(files);
}

function reportThatNoInstanceHasVips(cluster: FailoverCluster): Diagnostic {
  const [first] = cluster.groups;
  const at = first?.instances[0]?.members[0]?.configured.directive.directive.span;
  return report(pacemakerFindings.noAddresses, {
    summary: 'no vrrp_instance has a VIP',
    detail: 'There is nothing for Pacemaker to run.',
    at,
    help: 'check virtual_ipaddress; if Keepalived drops any of its entries, other messages list them',
  });
}

/**
 * Lists the cluster nodes with their Corosync addresses. If kp2pcm.yaml gives addresses for a node, they replace those
 * from keepalived.conf, because Corosync may use more networks than VRRP did.
 */
function buildPlanNodes(cluster: FailoverCluster, { companion }: TranslateOptions): PlanNode[] {
  const configured = new Map(companion?.nodes.map(({ name, addresses }) => [name.value, addresses]));
  return cluster.nodes.map(({ name, named, addresses, file }, index) => ({
    name,
    addresses: configured.get(name)?.map(({ value }) => value) ?? addresses,
    ...(file !== undefined && { file }),
    ...(!named && { variable: `NODE${index + 1}` }),
  }));
}

/**
 * Merges the cluster-wide settings, such as fencing and the token timeout, from all translation rules into one object.
 * The type cast is safe, because every required setting is provided by some rule.
 */
function mergeClusterSettings(ruleResults: readonly Contribution[]): ClusterSettings {
  const parts = ruleResults.flatMap(({ cluster }) => (cluster ? [cluster] : []));
  const settings = Object.assign({}, ...parts) as ClusterSettings;
  return { ...settings, origins: Object.assign({}, ...parts.map(({ origins }) => origins)) };
}

/**
 * Returns all resources that the translation rules created. One rule creates a resource group and other rules add
 * members and meta attributes to it, so those parts are merged here.
 */
function assembleFinalResourceList(ruleResults: readonly Contribution[]): Resource[] {
  const groupMeta = groupByKey(collectFromTranslationResults(ruleResults, 'groupMeta'), ({ group }) => group);
  const addedMembers = groupByKey(
    collectFromTranslationResults(ruleResults, 'groupMembers'),
    ({ group }) => group,
  );
  const constrainedIds = new Set(
    ruleResults.flatMap(({ colocations = [], orders = [] }) => [
      ...colocations.flatMap((colocation) => [colocation.resource, colocation.with]),
      // The orders that concern links or a stop restart nothing, so their clones need no interleave.
      ...orders.flatMap(({ first, second, origin }) =>
        [linkBeforeVip.name, returningLink.name, serviceOrder.name].includes(origin.rule)
          ? []
          : [first, second],
      ),
    ]),
  );
  return collectFromTranslationResults(ruleResults, 'resources').map((resource) => {
    // Set interleave on each clone that appears in a colocation or order constraint. Without interleave, restarting
    // the clone on one node would restart its dependent resources on all nodes.
    if (resource.kind === 'clone' && constrainedIds.has(resource.id))
      return { ...resource, meta: { interleave: 'true', ...resource.meta } };
    if (resource.kind !== 'group') return resource;
    const members = memberPlaces.flatMap((place) => [
      ...(place === 'addresses' ? resource.members : []),
      ...(addedMembers.get(resource.id) ?? []).flatMap((addition) =>
        addition.place === place ? addition.members : [],
      ),
    ]);
    const addedMeta = (groupMeta.get(resource.id) ?? []).map(({ meta }) => meta);
    const meta = Object.assign({}, ...addedMeta, resource.meta);
    return keepTotalStickinessFinite({ ...resource, members, meta });
  });
}

function summariseResourceGroupForPlan(group: MovingGroup): PlanInstance {
  const { source } = group;
  return {
    instances: source.instances.map(({ name }) => name),
    ...(source.syncGroups.length > 0 && { syncGroup: source.name }),
    group: group.id,
    virtualRouterIds: source.instances.map(({ virtualRouterId }) => virtualRouterId),
    addresses: group.addresses.map(({ id, address, interfaces, leaves, byInterface }) => ({
      resource: id,
      address: address.first.address.text,
      prefixLength: address.first.prefixLength,
      family: address.first.address.family,
      interfaces,
      ...(leaves && { leaves }),
      ...(byInterface && { byInterface }),
    })),
    nodes: computeNodeScores(group).map(({ node, score, priority, instance }) => ({
      node,
      score,
      ...(priority !== undefined && { priority }),
      ...(instance && { state: instance.state.value, nopreempt: !instance.preempts.value }),
    })),
    preempts: !translateNopreemptToStickiness(group).sticky,
    failoverMs: computeKeepalivedFailoverMs(group),
  };
}

/**
 * Creates manual steps for the keepalived.conf lines that no translation rule handles and that the administrator must
 * carry over. Lines with the same instruction share one step.
 */
function createManualStepsForUntranslatedLines(outcomes: readonly Fate[]): ManualStep[] {
  return listUntranslatedLines(outcomes).map(({ subject, instruction, from }) => ({
    warning: pacemakerFindings.byHand.code,
    title: `Carry over ${subject}`,
    instruction,
    when: 'before',
    from,
  }));
}

function listUntranslatedLines(outcomes: readonly Fate[]) {
  const manualLines = outcomes.filter(({ fate, rule }) => fate === 'manual' && rule === defaultRuleName);
  const byInstruction = groupByKey(manualLines, ({ reason, wayOut }) => `${reason} ${wayOut}`);
  return [...byInstruction].map(([instruction, lines]) => {
    const [first = '', ...others] = new Set(lines.map(({ path }) => path));
    return {
      subject: `${first}${others.length > 0 ? ` and ${others.length} more` : ''}`,
      instruction,
      from: lines.map(({ file, line, column }) => ({ file, line, column })),
    };
  });
}
