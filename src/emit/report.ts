import { groupedBy } from '../../grammar/source/grouped.ts';
import { defaultClusterName } from '../mapping/cluster-settings/transport.ts';
import { isRootsOwn } from '../mapping/notify/script-security.ts';
import { contentsOf } from '../plan/contents.ts';
import type { Fate, ManualStep, Plan } from '../plan/plan.ts';
import { visibleJson, visibleLine } from '../shell/visible-text.ts';
import type { Artefact } from '../translation.ts';
import { isAgent } from './plan-page.ts';
import { renderTemplate } from './render.ts';
import { reportBalancing } from './report-balancing.ts';
import { reportBefore } from './report-before.ts';
import { reportChecks } from './report-checks.ts';
import { drawCluster, signsIn } from './report-drawing.ts';
import {
  fatesInWords,
  filesInWords,
  groupFates,
  isMissingInclude,
  manualFatesWithoutStep,
  reportApproximations,
} from './report-fates.ts';
import {
  clusterShape,
  reportFailover,
  reportInstances,
  reportMoves,
  scoresInWords,
  silentAddresses,
} from './report-instances.ts';
import {
  exampleCall,
  isOfNotifyScript,
  reportNotifyScripts,
  reportUnstopped,
} from './report-notify-scripts.ts';
import { explainQuorum, minorityInWords } from './report-quorum.ts';
import { reportServiceOffers } from './report-services.ts';

/** MIGRATION.md: what somebody signs before the scripts are run. */
export function emitReport(plan: Plan): Artefact {
  const text = renderTemplate('MIGRATION.md', shownWith(ownScript(plan), reportView(plan)));
  // An omitted section leaves its blank lines; no text of the configuration contains a line feed here.
  return { name: 'MIGRATION.md', text: `${text.replace(/\n{3,}/g, '\n\n').trimEnd()}\n`, executable: false };
}

/** plan.json: the whole plan for machines, in the versioned shape of its types. */
export function emitPlan(plan: Plan): Artefact {
  return { name: 'plan.json', text: visibleJson(plan), executable: false };
}

/** The fields of MIGRATION.md.hbs and its partials; every field always exists. */
function reportView(plan: Plan) {
  const { cluster, nodes, fates, files } = plan;
  const notifyScripts = reportNotifyScripts(plan);
  const drawing = drawCluster(plan);
  const isToldThere = (fate: Fate) => notifyScripts.length > 0 && isOfNotifyScript(fate);
  return {
    planId: plan.planId,
    sources: plan.sources.join(', '),
    clusterName: cluster.name,
    isNamedByDefault: cluster.name === defaultClusterName,
    missingIncludes: [...groupedBy(fates.filter(isMissingInclude), ({ path }) => path)].map(
      ([path, places]) => ({ path, places: filesInWords(places) }),
    ),
    ...reportBefore(plan),
    assumedNodes: nodes.flatMap(({ name, variable }) => (variable === undefined ? [] : [{ name, variable }])),
    /** A sentence; empty where the layout has no name. */
    shape: clusterShape(plan).replace(/(?=[:;] )/, ' after the migration'),
    drawing,
    signs: signsIn(drawing),
    scores: scoresInWords(plan),
    silent: silentAddresses(plan),
    moves: reportMoves(plan),
    ...decisions(plan),
    instances: reportInstances(plan),
    checks: reportChecks(plan),
    notifyScripts,
    exampleCall: exampleCall(plan),
    notifyDiffers: groupFates(fates.filter(isToldThere), 'approximate'),
    /** null: no node balances services. */
    balancing: reportBalancing(plan),
    differs: groupFates(
      fates.filter((fate) => !isToldThere(fate)),
      'approximate',
    ),
    approximations: reportApproximations(plan),
    left: withoutEffect
      .map(([kind, meaning]) => ({
        meaning,
        groups: groupFates(
          fates.filter((fate) => !isMissingInclude(fate)),
          kind,
        ),
      }))
      .filter(({ groups }) => groups.length > 0),
    fates: fatesInWords(plan),
    failover: reportFailover(plan),
    ...quorumAndFencing(plan),
    files: files
      .filter((file) => !isAgent(file))
      .map(({ path, mode, why, node }) => ({
        path,
        mode,
        why: node === undefined ? why : `${why}, on ${node} only`,
      })),
  };
}

/** Outcomes of lines that had no effect before either; of those that are no longer needed plan.json has the reasons. */
const withoutEffect = [
  ['unknown', 'Not keywords of keepalived.conf'],
  ['ignored', 'Keepalived ignored them too'],
] as const;

/** What only a person can do or decide. */
function decisions(plan: Plan) {
  const steps = (when: ManualStep['when']) =>
    plan.manualSteps
      .filter((step) => step.when === when)
      .map(({ title, instruction, from }) => ({ title, instruction, places: filesInWords(from) }));
  const manual = groupFates(manualFatesWithoutStep(plan), 'manual');
  const stepsAfter = steps('after');
  /** What --manage-services would make of checks, and of notify scripts. */
  const offers = [
    ...(plan.offers ?? []).map(({ check, agent, host }) => ({
      id: check,
      what: host === undefined ? agent : `${agent} of ${host}`,
    })),
    ...reportServiceOffers(plan).map(({ id, unit, group }) => ({ id, what: `systemd:${unit} in ${group}` })),
  ];
  const minority = minorityInWords(plan.cluster, plan.nodes.length);
  const unstopped = reportUnstopped(plan);
  const faults = (plan.faults ?? []).map(({ summary, detail, help = '', from }) => ({
    summary,
    detail,
    help: help.replace(/^did you mean (.*)\?$/, 'probably write $1'),
    places: filesInWords(from),
  }));
  const isNone =
    minority === '' &&
    faults.length + manual.length + stepsAfter.length + offers.length + unstopped.length === 0;
  return {
    stepsBefore: steps('before'),
    /** What is wrong with the failover of today. */
    faults,
    minority,
    unstopped,
    manual,
    stepsAfter,
    offers,
    nothingToDecide: isNone,
  };
}

function quorumAndFencing(plan: Plan) {
  const { cluster, nodes, fencingLevels, secrets } = plan;
  return {
    quorumPolicy: cluster.quorumPolicy,
    quorum: explainQuorum(cluster, nodes.length),
    fencingOff: cluster.fencing === 'none',
    devices: contentsOf(plan).fenceDevices.map(({ id, origin }) => ({ id, why: origin.why })),
    levels: fencingLevels.map(({ node, level, devices }) => ({
      node,
      level: `${level}`,
      devices: devices.join(', '),
    })),
    secrets: secrets.map(({ resource, parameter, kind, source }) => ({
      what: `${parameter} of ${resource}`,
      where: `${kind} ${source}`,
    })),
  };
}

/** The fates of keywords name an example of a script: here it becomes one of this configuration. */
function ownScript({ scripts = [] }: Plan): (text: string) => string {
  const own = scripts.find(isRootsOwn)?.path;
  if (own === undefined) return (text) => text;
  return (text) => text.replace(/\/usr\/local\/bin\/check(?![\w./-])/g, () => own);
}

/** The report is read in terminals too: no text of the configuration may contain control characters for one. */
function shownWith<T>(named: (text: string) => string, value: T): T {
  if (typeof value === 'string') return visibleLine(named(value)) as T;
  if (Array.isArray(value)) return value.map((item) => shownWith(named, item)) as T;
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, shownWith(named, field)]),
  ) as T;
}
