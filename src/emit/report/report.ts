import { groupByKey } from '../../collections/group-by-key.ts';
import { checkerSecretFile } from '../../keepalived/lvs/checker-file.ts';
import { checkerFilePath, checkerUnit } from '../../mapping/checker-unit.ts';
import { ldirectordFilePath } from '../../mapping/lvs/ldirectord.ts';
import { isCustomScriptRunAsRoot } from '../../mapping/needed-scripts.ts';
import { buildDefaultClusterName } from '../../plan/cluster-name.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import { findPreferredNode } from '../../plan/placement-model.ts';
import type { Fate, ManualStep, Plan } from '../../plan/plan.ts';
import { listRehearsalObstacles } from '../../plan/rehearsal-obstacles.ts';
import { escapeToSingleLine, formatTerminalSafeJson } from '../../shell/quote-text.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import { type Artefact, type ArtefactName, runbookMark, runbookName } from '../output-files.ts';
import { renderTemplate } from '../render.ts';
import { findAgentOfFile } from '../scripts/agent-files.ts';
import { listAgentsAndChecker, listPackagesOfAgents } from '../scripts/needs.ts';
import { buildHealthCheckTableRows } from './checks.ts';
import { buildClusterDrawingLegend, drawClusterDiagram } from './cluster-drawing.ts';
import { buildDowntimeSection } from './downtime.ts';
import { listStopsThatDoNotFence } from './failed-stops.ts';
import { buildGainAndCostSection } from './gain-and-cost/assessment.ts';
import { hasDataBeyondFencing } from './gain-and-cost/risks.ts';
import { movesData, mustStay } from './gain-and-cost/situation.ts';
import { buildSectionAboutChangesOnNodes } from './installed.ts';
import {
  buildVrrpInstancesSection,
  describeClusterLayout,
  describeScoreFormula,
  listVipsDownDuringRollback,
} from './instances.ts';
import { indexHeadings, linkReferences, listCitedPages } from './links.ts';
import {
  buildExampleNotifyCommand,
  buildNotifyScriptTableRows,
  findNodesMissingNotifyScripts,
  isNotifyScriptDirective,
} from './notify.ts';
import {
  findManualWorkWithoutInstructions,
  formatDirectiveCounts,
  formatSourceFileNames,
  groupDirectivesByReason,
  isMissingInclude,
  listInexactTranslations,
  omitUnknownLinesWithWarning,
} from './outcomes.ts';
import { arrangePreparation } from './preparation.ts';
import { describeMajorityRequirement, explainQuorumOfPlan, listProtectionTableRows } from './quorum.ts';
import { describeQuorumDevice } from './quorum-device.ts';
import { listDecisionsAboutData, listReplacedScripts } from './scripts.ts';
import {
  describeCostOfOffers,
  listOffers,
  listServicesThatCouldReplaceNotifyScripts,
} from './service-offers.ts';
import { nameFeaturesOutsideStableTier, tiers } from './tiers.ts';
import { buildWarningSections, removeWarningsFromSteps } from './warnings.ts';

/** Returns the data for the "Load balancing" section of the report, or null if no node has virtual servers. */
function buildLoadBalancingSection({ balancers = [], fates, instances }: Plan) {
  const [first] = balancers;
  if (!first) return null;
  const isKept = first.keeper === 'keepalived';
  return {
    isKept,
    nodes: balancers.map(({ node }) => node).join(', '),
    file: isKept ? checkerFilePath : ldirectordFilePath,
    unit: checkerUnit,
    secretFile: checkerSecretFile,
    isFlushed: fates.some(({ path, fate }) => path === 'global_defs/lvs_flush' && fate !== 'ignored'),
    colocation: `\`pcs constraint colocation add ${instances[0]?.group ?? 'GROUP'} with ldirectord-clone\``,
  };
}

/** Lists the files and environment variables from which the secrets are read. Returns '' if the plan has no secrets. */
function describeSecretSources({ secrets }: Plan): string {
  const sources = secrets.map(({ kind, source }) => `the ${kind === 'file' ? kind : 'variable'} ${source}`);
  return [...new Set(sources)].join(', ');
}

/**
 * Returns a text for the runbook that lists the packages that the nodes need. It gives the Debian package names, and
 * mentions the names that differ on Ubuntu and RHEL. templates/scripts/migrate/packages.sh installs these packages.
 */
function describeRequiredPackages(plan: Plan): string {
  const agents = listAgentsAndChecker(plan);
  const debian = [
    ...['pacemaker', 'corosync', 'pcs', 'resource-agents'],
    ...(plan.cluster.quorumDevice ? ['corosync-qdevice'] : []),
    ...listPackagesOfAgents(agents, 'debian'),
    ...(plan.cluster.watchdog ? ['sbd'] : []),
  ];
  const others = listPackagesOfAgents(agents, 'fedora').filter((name) => !debian.includes(name));
  const onRhel = others.length > 0 ? `; RHEL uses ${others.join(', ')}` : '';
  return `${debian.join(', ')} (these are Debian's names; Ubuntu 24.04 uses resource-agents-base and resource-agents-extra${onRhel}; only Debian was tested)`;
}

/** Describes how Corosync reaches each node: by a known IP address or by the node name. */
function describeCorosyncAddresses(nodes: Plan['nodes']): string {
  const nodesWithAddress = nodes.filter(({ addresses }) => addresses.length > 0);
  const nodesWithoutAddress = nodes.filter(({ addresses }) => addresses.length === 0).map(({ name }) => name);
  const addressTexts = nodesWithAddress.map(({ name, addresses }) => `${addresses.join(' and ')} (${name})`);
  return [
    ...(addressTexts.length > 0 ? [`Corosync uses ${addressTexts.join(', ')}.`] : []),
    ...(nodesWithoutAddress.length > 0
      ? [`Corosync finds ${joinWithAnd(nodesWithoutAddress)} by name.`]
      : []),
  ].join(' ');
}

/**
 * Returns the node that normally holds the most VIPs. The administrator should run the migration scripts there, so that
 * they handle those VIPs without SSH.
 */
function chooseNodeToRunMigrationOn(plan: Plan): string {
  const { nodes, instances } = plan;
  const countVips = (name: string) =>
    instances.reduce(
      (sum, instance) => sum + (findPreferredNode(plan, instance) === name ? instance.addresses.length : 0),
      0,
    );
  const [first] = [...nodes].sort((one, other) => countVips(other.name) - countVips(one.name));
  return first?.name ?? '';
}

/**
 * Renders MIGRATION.md, which has what is particular to this cluster, and RUNBOOK.md, which has the procedure and the
 * explanations that clusters have in common. A pull request collapses the runbook, so whatever a reviewer must decide
 * belongs in the report. The two are rendered together because they link to each other.
 */
export function renderReportAndRunbook(plan: Plan): Readonly<Record<'report' | 'runbook', Artefact>> {
  const data = rewriteAllStringsInReportData(
    createReplacerForExampleScriptPath(plan),
    buildReportTemplateData(plan),
  );
  const report = renderTemplate('MIGRATION.md', data);
  const runbook = renderTemplate(runbookName, data);
  const pages = renderTemplate('manual-pages.md', { pages: listCitedPages(report + runbook) });
  const headings = indexHeadings({ 'MIGRATION.md': report, [runbookName]: runbook });
  const finish = (name: ArtefactName, text: string): Artefact => {
    // Collapse the extra blank lines that empty sections leave behind. This cannot damage text quoted from
    // keepalived.conf, because the line feeds in such text are already escaped.
    const linked = linkReferences(name, text, headings).replace(/\n{3,}/g, '\n\n');
    return { name, text: `${linked.trimEnd()}\n`, executable: false };
  };
  return {
    report: finish('MIGRATION.md', report),
    runbook: finish(runbookName, `${runbookMark}\n\n${runbook}\n${pages}`),
  };
}

/** Renders plan.json, the machine-readable form of the whole plan. */
export function renderPlanJson(plan: Plan): Artefact {
  return { name: 'plan.json', text: formatTerminalSafeJson(plan), executable: false };
}

/** Builds the data for the templates of both documents. Every field is always present, even if it is empty. */
function buildReportTemplateData(plan: Plan) {
  const { cluster, fates, files } = plan;
  const notifyScripts = buildNotifyScriptTableRows(plan);
  const drawing = drawClusterDiagram(plan);
  const scores = describeScoreFormula(plan);
  const others = fates.filter((directive) => !isMissingInclude(directive));
  const gainAndCost = buildGainAndCostSection(plan);
  return {
    planId: plan.planId,
    sources: plan.sources.join(', '),
    clusterName: cluster.name,
    isNamedByDefault: cluster.name === buildDefaultClusterName(plan.nodes),
    missingIncludes: [...groupByKey(fates.filter(isMissingInclude), ({ path }) => path)].map(
      ([path, places]) => ({ path, places: formatSourceFileNames(places) }),
    ),
    ...buildProcedure(plan, gainAndCost.stepForData !== ''),
    /**
     * A sentence that names the cluster layout, such as active/passive. It is empty if the layout has no common name.
     */
    shape: describeClusterLayout(plan),
    drawing,
    signs: buildClusterDrawingLegend(drawing),
    scores,
    hasScoreOffset: scores.includes(' + '),
    silent: listVipsDownDuringRollback(plan),
    gainAndCost,
    tiers: nameFeaturesOutsideStableTier(plan),
    tierMeanings: tiers.map(({ name, meaning }) => ({ name, meaning })),
    downtime: buildDowntimeSection(plan),
    installed: buildSectionAboutChangesOnNodes(plan),
    ...listDecisionsForAdministrator(plan),
    instances: buildVrrpInstancesSection(plan),
    checks: buildHealthCheckTableRows(plan),
    notifyScripts,
    replacedScripts: listReplacedScripts(plan),
    exampleCall: buildExampleNotifyCommand(plan),
    balancing: buildLoadBalancingSection(plan),
    ...listDifferences(plan, notifyScripts.length > 0, gainAndCost.hasDeviations),
    unknown: groupDirectivesByReason(omitUnknownLinesWithWarning(others, plan), 'unknown'),
    ignored: groupDirectivesByReason(others, 'ignored'),
    fates: formatDirectiveCounts(plan),
    inexact: plan.inexact?.join(', ') ?? '',
    ...buildQuorumAndFencingSection(plan, gainAndCost),
    quorumDevice: describeQuorumDevice(plan),
    files: files
      .filter((file) => !findAgentOfFile(file) || !file.path.startsWith('/usr/lib/ocf/'))
      .map(({ path, mode, why, node = '' }) => ({ path, mode, why, node })),
  };
}

const describeStep = ({ title, instruction, from }: ManualStep, { sources }: Plan) => ({
  title,
  instruction,
  places: formatSourceFileNames(from, sources),
});

/** Collects what the administrator must prepare, and where the scripts run. */
export function buildProcedure(plan: Plan, hasStepForData: boolean) {
  const { nodes, secrets } = plan;
  const { steps, ...preparation } = arrangePreparation(removeWarningsFromSteps(plan));
  const [obstacle] = listRehearsalObstacles(plan);
  const assumedNodes = nodes.flatMap(({ name, variable }) =>
    variable === undefined ? [] : [{ name, variable }],
  );
  return {
    ...preparation,
    stepsBefore: steps.map((step) => describeStep(step, plan)),
    hasOwnPreparation:
      hasStepForData || obstacle !== undefined || steps.length + secrets.length + assumedNodes.length > 0,
    rehearsalObstacle: obstacle?.summary ?? '',
    packages: describeRequiredPackages(plan),
    reach: describeCorosyncAddresses(nodes),
    resolvesNodeNames: nodes.some(({ addresses }) => addresses.length === 0),
    runsOn: chooseNodeToRunMigrationOn(plan),
    secretSources: describeSecretSources(plan),
    assumedNodes,
  };
}

type DirectiveGroup = ReturnType<typeof groupDirectivesByReason>[number];

function referToOptionalWorkaround(group: DirectiveGroup): DirectiveGroup {
  return group.isOptional ? { ...group, wayOut: 'See “Optional workarounds”.' } : group;
}

/** Collects what behaves differently. The differences of notify scripts stand in the section about these scripts. */
function listDifferences(plan: Plan, hasNotifySection: boolean, hasDeviations: boolean) {
  const { fates } = plan;
  const belongsInNotifySection = (directive: Fate) => hasNotifySection && isNotifyScriptDirective(directive);
  const withoutScripts = fates.filter((directive) => !belongsInNotifySection(directive));
  const differs = groupDirectivesByReason(withoutScripts, 'approximate', plan.sources);
  const notifyDiffers = groupDirectivesByReason(
    fates.filter(belongsInNotifySection),
    'approximate',
    plan.sources,
  );
  const approximations = listInexactTranslations(plan);
  return {
    differs: differs.map(referToOptionalWorkaround),
    notifyDiffers: notifyDiffers.map(referToOptionalWorkaround),
    optionalWorkarounds: [...differs, ...notifyDiffers].filter(({ isOptional }) => isOptional),
    approximations,
    hasDifferences: differs.length + approximations.length > 0,
    otherDifferences: joinWithAnd([
      ...(hasDeviations || fates.some(({ fate }) => fate === 'manual') ? ['the decisions above'] : []),
      ...(notifyDiffers.length > 0 ? ['“Notify scripts”'] : []),
    ]),
  };
}

/** Collects the decisions and manual tasks that the report lists for the administrator. */
export function listDecisionsForAdministrator(plan: Plan) {
  const steps = removeWarningsFromSteps(plan);
  const manual = groupDirectivesByReason(findManualWorkWithoutInstructions(plan), 'manual');
  const stepsAfter = [
    ...listDecisionsAboutData(plan),
    ...steps.filter(({ when }) => when === 'after').map((step) => describeStep(step, plan)),
  ];
  /**
   * Suggestions to use --manage-services. Each one pairs a check or notify script with the Pacemaker resource that
   * could replace it, such as systemd:haproxy.
   */
  const offers = mustStay(plan)
    ? []
    : [
        ...listOffers(plan).map(({ check, agent }) => ({ id: check, what: agent })),
        ...listServicesThatCouldReplaceNotifyScripts(plan).map(({ id, unit, group }) => ({
          id,
          what: `systemd:${unit} in ${group}`,
        })),
      ];
  const minority = describeMajorityRequirement(plan.cluster, plan.nodes.length);
  const unstopped = findNodesMissingNotifyScripts(plan);
  const { warnings, acceptedWarnings } = buildWarningSections(plan);
  const hasDecisions =
    minority !== '' || manual.length + stepsAfter.length + offers.length + unstopped.length > 0;
  return {
    warnings,
    acceptedWarnings,
    costOfOffers: describeCostOfOffers(plan),
    hasDecisions,
    minority,
    unstopped,
    manual,
    stepsAfter,
    offers,
    nothingToDecide: !hasDecisions && warnings.length === 0,
  };
}

function buildQuorumAndFencingSection(plan: Plan, verdict: ReturnType<typeof buildGainAndCostSection>) {
  const { partition, singleNodeStart, withKeepalived } = explainQuorumOfPlan(plan);
  const { cluster, nodes, fencingLevels, secrets, followed = [], dataScripts = [] } = plan;
  const isBeyondFencing = hasDataBeyondFencing(plan);
  const isReplicated = followed.length > 0 || dataScripts.some(({ target }) => target !== 'disk');
  return {
    quorumPolicy: cluster.quorumPolicy,
    quorum: {
      partition: verdict.comparesPartition ? partition.replace(` ${withKeepalived}`, '') : partition,
      singleNodeStart,
      /** True if the verdict says that there is no protection, as with Keepalived, and nothing else is at stake. */
      isSaidByVerdict:
        verdict.gainsLittle &&
        verdict.movesAsKeepalived &&
        cluster.quorumPolicy === 'ignore' &&
        !cluster.unlinkedInterfaces &&
        !plan.databases &&
        verdict.checkOfPrimary === '',
    },
    protections: listProtectionTableRows(cluster, nodes.length, isReplicated, isBeyondFencing),
    fencingOff: cluster.fencing === 'none',
    movesData: movesData(plan),
    watchdog: cluster.watchdog ?? null,
    stopsThatDoNotFence: listStopsThatDoNotFence(plan),
    devices: getResourceLookupTables(plan).fenceDevices.map(({ id, origin }) => ({ id, why: origin.why })),
    levels: fencingLevels.map(({ node, level, devices }) => ({ node, level, devices: devices.join(', ') })),
    secrets,
  };
}

/**
 * Returns a function that replaces the example path /usr/local/bin/check in a text with the path of a real script from
 * this configuration.
 */
function createReplacerForExampleScriptPath({ scripts = [] }: Plan): (text: string) => string {
  // A command without a directory, such as `killall`, is searched in PATH and cannot stand for a file.
  const realScriptPath = scripts.find(
    (script) => isCustomScriptRunAsRoot(script) && script.path.startsWith('/'),
  )?.path;
  if (realScriptPath === undefined) return (text) => text;
  return (text) => text.replace(/\/usr\/local\/bin\/check(?![\w./-])/g, () => realScriptPath);
}

/**
 * Returns a deep copy of the data for MIGRATION.md, with `replaceText` applied to every string. Also escapes the
 * control characters in each string, so that MIGRATION.md is safe to print in a terminal.
 */
function rewriteAllStringsInReportData<T>(replaceText: (text: string) => string, value: T): T {
  if (typeof value === 'string') return escapeToSingleLine(replaceText(value)) as T;
  if (Array.isArray(value)) return value.map((item) => rewriteAllStringsInReportData(replaceText, item)) as T;
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, rewriteAllStringsInReportData(replaceText, field)]),
  ) as T;
}
