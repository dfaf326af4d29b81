import type { ReaderLine } from '../../grammar/reader/logical-text.ts';
import { type Diagnostic, type Reported, report } from '../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../grammar/source/grouped.ts';
import { defaultRelease } from '../../grammar/source/release.ts';
import type { FailoverCluster } from '../cluster/failover-cluster.ts';
import type { Companion } from '../companion/companion.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { hasCommandPassword } from '../keepalived/secrets.ts';
import { walkBound } from '../keepalived/words/bound-directive.ts';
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
import type { TranslateOptions } from '../translation.ts';
import { enableLiveMigration } from './addresses/migration.ts';
import { mergeAddressResources } from './addresses/virtual-address.ts';
import { reportUnstorableValues } from './carried-values.ts';
import { computeKeepalivedFailoverMs } from './cluster-settings/failure-detection.ts';
import { checkNodeAddresses } from './cluster-settings/transport.ts';
import {
  type Contribution,
  listAgentFilesForResources,
  memberPlaces,
  reportManualStep,
  spanOfPlace,
} from './contribution.ts';
import { pickExampleNames } from './default-outcomes/index.ts';
import { pacemakerFindings } from './findings.ts';
import { buildMovingGroups, type MovingGroup } from './model/moving-group.ts';
import { reportUnitsWithoutProcess } from './model/placed-service.ts';
import { computeNodeScores, decideStickiness } from './model/scores.ts';
import { findCheckOffers, settleServices } from './model/settled-services.ts';
import { findNeededScripts } from './needed-scripts.ts';
import { decideOutcomes, defaultRuleName } from './outcomes.ts';
import { chooseProfile } from './profile.ts';
import type { Rule, RuleContext } from './rule.ts';
import { firstStageRules, secondStageRules } from './rules.ts';
import { checkLinks, checkServices } from './services/companion-checks.ts';
import { checkNames } from './services/companion-names.ts';
import { attachFollowedResource } from './services/service.ts';
import { buildChecks } from './tracking/check-kinds.ts';

/** The warning about passwords in script commands shows the first such command and at most this many others. */
const shownLines = 10;

/**
 * Creates one warning that lists the script commands containing a password. kp2pcm copies those commands unchanged into
 * its output.
 */
function reportCommandPasswords(configurations: readonly NodeConfiguration[]): Diagnostic[] {
  const [first, ...others] = configurations.flatMap(({ directives, ignored }) =>
    [...walkBound(directives)].filter(
      (line) =>
        line.spec?.type === 'script' &&
        !line.verdict &&
        !ignored.has(line) &&
        hasCommandPassword(line.directive.text),
    ),
  );
  if (!first) return [];
  const { words, span } = first.directive;
  return [
    report(pacemakerFindings.passwordInCommand, {
      summary: `the command of ${words[0].value} contains a password`,
      detail:
        'The password is in the generated files, where anyone with access to their repository can read it. It is also in the cluster configuration, which the group haclient can read.',
      at: span,
      notes: others
        .slice(0, shownLines)
        .map(({ directive }) => ({ text: 'this command also contains a password', at: directive.span })),
      help: 'move the command into a script that only its user can read (chmod 700), and write the path of that script here',
    }),
  ];
}

/**
 * Applies all translation rules to the Keepalived cluster and assembles the migration plan. Returns no plan if there is
 * nothing for Pacemaker to run.
 * @param readerLines the preprocessor lines of each keepalived.conf, such as includes and variable definitions
 */
export function buildPlan(
  cluster: FailoverCluster,
  readerLines: readonly (readonly ReaderLine[])[],
  options: TranslateOptions,
): Reported<PlanBody | undefined> {
  const ids = new ElementIds();
  const named = buildMovingGroups(cluster, ids, options).map((group) =>
    attachFollowedResource(mergeAddressResources(group, ids), options.companion),
  );
  const groups = named.filter(
    ({ addresses, heldElsewhere }) => addresses.length > 0 || heldElsewhere.length === 0,
  );
  const emptied = named.filter((group) => !groups.includes(group));
  if (groups.length === 0)
    return { value: undefined, diagnostics: cluster.groups.length === 0 ? [] : [reportNoVips(cluster)] };
  const found = buildChecks(cluster, groups, ids, chooseProfile(options));
  const { manageServices, companion } = options;
  const surroundings = { cluster, groups, companion };
  const { checks, services } = settleServices(found, surroundings, manageServices ? ids : undefined);
  const offers = manageServices ? [] : findCheckOffers(found, surroundings);
  const context: RuleContext = { cluster, options, groups, emptied, checks, services, ids };
  const firstStage = applyRules(firstStageRules, context);
  const constraints = collectList(firstStage, 'constraints');
  const made = [...firstStage, ...applyRules(secondStageRules, { ...context, constraints })];
  const value = assemblePlan(context, made, readerLines.flat(), offers);
  return {
    value,
    diagnostics: [
      ...collectList(made, 'diagnostics'),
      ...(companion ? checkCompanionFile(companion, context, value) : []),
      ...reportCommandPasswords(cluster.configurations),
      ...reportUnstorableValues(value),
      ...reportUnitsWithoutProcess(value),
      ...createDefaultManualSteps(value.fates).map(({ title, instruction, from: [first] }) =>
        reportManualStep(title.replace('Carry over ', ''), instruction, spanOfPlace(first)),
      ),
    ],
  };
}

/** The part of the migration plan that one translation rule produced, with the name of that rule. */
type RuleResult = Contribution & { readonly rule: string };

function applyRules<Context extends RuleContext>(
  rules: readonly Rule<Context>[],
  context: Context,
): RuleResult[] {
  return rules.flatMap((rule) => [rule.apply(context)].flat().map((part) => ({ ...part, rule: rule.name })));
}

function assemblePlan(
  context: RuleContext,
  made: readonly RuleResult[],
  readerLines: readonly ReaderLine[],
  offers: readonly CheckOffer[],
): PlanBody {
  const { cluster, options, groups } = context;
  const { resources, orders } = enableLiveMigration(completeGroups(made), groups);
  const instances = groups.map(buildPlanInstance);
  const outcomesByRule = made.flatMap(({ outcomes = [], rule }) =>
    outcomes.map((outcome) => ({ ...outcome, rule })),
  );
  const names = pickExampleNames({ instances, resources });
  const outcomes = decideOutcomes(cluster.configurations, readerLines, outcomesByRule, names);
  const balancers = collectList(made, 'balancers');
  const followed = collectList(made, 'followed');
  const scripts = findNeededScripts(context);
  const files = new Set(cluster.configurations.map(({ file }) => file));
  return {
    sources: [...files, ...(options.companion ? [options.companion.file] : [])],
    release: options.keepalived ?? defaultRelease,
    agents: chooseProfile(options),
    nodes: buildPlanNodes(cluster, options),
    cluster: mergeClusterSettings(made),
    instances,
    properties: collectList(made, 'properties'),
    resources,
    constraints: makeRuleIdsUnique(collectList(made, 'constraints'), resources),
    colocations: collectList(made, 'colocations'),
    orders: [...collectList(made, 'orders'), ...orders],
    ...(followed.length > 0 && { followed }),
    fencingLevels: collectList(made, 'fencingLevels'),
    alerts: collectList(made, 'alerts'),
    ...(balancers.length > 0 && { balancers }),
    ...(offers.length > 0 && { offers }),
    secrets: collectList(made, 'secrets'),
    ...(scripts.length > 0 && { scripts }),
    files: collectFiles(made),
    manualSteps: [...collectList(made, 'manualSteps'), ...createDefaultManualSteps(outcomes)],
    fates: outcomes,
  };
}

/** Concatenates the lists with this name, such as `resources`, from the results of all translation rules. */
function collectList<Name extends Exclude<keyof Contribution, 'cluster'>>(
  made: readonly Contribution[],
  name: Name,
) {
  return made.flatMap((part): readonly NonNullable<Contribution[Name]>[number][] => part[name] ?? []);
}

function checkCompanionFile(
  companion: Companion,
  { cluster, groups }: RuleContext,
  plan: PlanBody,
): Diagnostic[] {
  return [
    ...checkNames(companion, groups, plan),
    ...checkNodeAddresses(companion, cluster),
    ...checkLinks(companion, plan.nodes),
    ...checkServices(companion, groups),
  ];
}

/** Lists the files to install on the nodes, without duplicates. */
function collectFiles(made: readonly Contribution[]): PlanFile[] {
  const files = made.flatMap(({ resources = [], files: own = [] }) => [
    ...listAgentFilesForResources(resources),
    ...own,
  ]);
  return [...new Map(files.map((file) => [`${file.node}:${file.path}`, file])).values()];
}

function reportNoVips(cluster: FailoverCluster): Diagnostic {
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
 * Lists the nodes of the plan. Addresses from kp2pcm.yaml take precedence, because Corosync may have more
 * links than VRRP used.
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
 * Merges the cluster settings that the translation rules produced. Together, the rules always provide every required
 * setting.
 */
function mergeClusterSettings(made: readonly Contribution[]): ClusterSettings {
  const parts = made.flatMap(({ cluster }) => (cluster ? [cluster] : []));
  const settings = Object.assign({}, ...parts) as ClusterSettings;
  return { ...settings, origins: Object.assign({}, ...parts.map(({ origins }) => origins)) };
}

/**
 * Adds to each resource group the members and meta attributes that the translation rules produced for it.
 * Also sets interleave on clones that appear in colocation or order constraints. Without interleave, restarting a clone
 * on one node would restart its dependent resources on all nodes.
 */
function completeGroups(made: readonly Contribution[]): Resource[] {
  const groupMeta = groupedBy(collectList(made, 'groupMeta'), ({ group }) => group);
  const joining = groupedBy(collectList(made, 'groupMembers'), ({ group }) => group);
  const needed = new Set(
    made.flatMap(({ colocations = [], orders = [] }) => [
      ...colocations.flatMap((colocation) => [colocation.resource, colocation.with]),
      ...orders.flatMap(({ first, second }) => [first, second]),
    ]),
  );
  return collectList(made, 'resources').map((resource) => {
    if (resource.kind === 'clone' && needed.has(resource.id))
      return { ...resource, meta: { interleave: 'true', ...resource.meta } };
    if (resource.kind !== 'group') return resource;
    const members = memberPlaces.flatMap((place) => [
      ...(place === 'addresses' ? resource.members : []),
      ...(joining.get(resource.id) ?? []).flatMap((addition) =>
        addition.place === place ? addition.members : [],
      ),
    ]);
    const more = (groupMeta.get(resource.id) ?? []).map(({ meta }) => meta);
    return { ...resource, members, meta: Object.assign({}, ...more, resource.meta) };
  });
}

function buildPlanInstance(group: MovingGroup): PlanInstance {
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
    preempts: !decideStickiness(group).sticky,
    failoverMs: computeKeepalivedFailoverMs(group),
  };
}

/**
 * Creates manual steps for the keepalived.conf lines that no translation rule handles and that the administrator must
 * carry over. Lines with the same instruction share one step.
 */
function createDefaultManualSteps(outcomes: readonly Fate[]): ManualStep[] {
  const left = outcomes.filter(({ fate, rule }) => fate === 'manual' && rule === defaultRuleName);
  const byInstruction = groupedBy(left, ({ reason, wayOut }) => `${reason} ${wayOut}`);
  return [...byInstruction].map(([instruction, found]) => {
    const [first = '', ...others] = new Set(found.map(({ path }) => path));
    return {
      title: `Carry over ${first}${others.length > 0 ? ` and ${others.length} more` : ''}`,
      instruction,
      when: 'before',
      from: found.map(({ file, line, column }) => ({ file, line, column })),
    };
  });
}
