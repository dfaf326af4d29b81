// The first lines of migrate.sh, and the VIPs in those of rollback.sh.

import { groupByKey } from '../../collections/group-by-key.ts';
import { formatRequiredOption, getResourceLookupTables } from '../../plan/contents.ts';
import { estimateFailoverWithFencingDelayMs } from '../../plan/downtime-by-event.ts';
import { rankDiagnosticBySeverity, splitBrainCodes } from '../../plan/failover-faults.ts';
import { formatSeconds } from '../../plan/failover-time.ts';
import { findPreferredNode } from '../../plan/placement-model.ts';
import type { Plan, PlanWarning } from '../../plan/plan.ts';
import { testedSystems } from '../../plan/tested-systems.ts';
import { findWarnings } from '../../plan/warnings.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import { describeDowntimeOfScripts, listResourcesStartedBeforeVips } from '../report/downtime.ts';
import { listDroppedVips, listNewOutages } from '../report/gain-and-cost/costs.ts';
import { getCodeOfRisk, isAboutData, listRisks } from '../report/gain-and-cost/risks.ts';
import { failsBack, findCheckOfPrimary } from '../report/gain-and-cost/situation.ts';
import { judgePlan } from '../report/gain-and-cost/verdict.ts';
import { listOwnPrograms } from '../report/installed.ts';
import { describeInterfaces } from '../report/instances.ts';
import { summarizePartition } from '../report/quorum.ts';
import { nameFeaturesOutsideStableTier } from '../report/tiers.ts';
import { describeDelaysByUnits } from '../report/unit-delays.ts';
import { wrapAfterLabel } from './labelled-comment.ts';

const labelWidth = 10;

type Sentence = string | false | undefined;

function formatRow(label: string, ...sentences: Sentence[]): string[] {
  const text = sentences.filter(Boolean).join(' ');
  return text === '' ? [] : wrapAfterLabel(label.padEnd(labelWidth), text);
}

/** Returns the comment lines for the templates. */
export function summarizeScripts(plan: Plan) {
  return {
    vips: describeVips(plan),
    migration: summarizeMigration(plan),
    verdictAgainst: isVerdictAgainstMigration(plan) ? formatVerdict(plan) : null,
    usage: [`Run as root on one node:   bash migrate.sh --install${formatRequiredOption(plan)}`],
  };
}

function describeVips(plan: Plan): string[] {
  const vips = getResourceLookupTables(plan).addresses.map(
    (vip) => `${vip.address}/${vip.prefixLength} on ${describeInterfaces(vip)}`,
  );
  const nodes = plan.nodes.map(({ name, variable }) => (variable ? `${name} (assumed name)` : name));
  return formatRow('VIPs', `${joinWithAnd(vips) || 'None'}.`, `Nodes: ${nodes.join(', ')}.`);
}

function summarizeMigration(plan: Plan): string[] {
  const { manualSteps } = plan;
  const tasks = manualSteps.flatMap(({ when, title }) => (when === 'before' ? title.replace(/\.$/, '') : []));
  return [
    ...describeVerdict(plan),
    ...formatRow('Problems', describeExistingProblems(plan)),
    ...formatRow('Result', ...describeResult(plan)),
    ...formatRow('Downtime', ...describeDowntime(plan)),
    ...formatRow('Risks', ...listRisksToData(plan), ...listRisksOfCluster(plan)),
    ...formatRow('Adds', ...describeAdditions(plan)),
    ...formatRow(
      'Undo',
      'bash rollback.sh (available after step 2).',
      "The packages, pcsd, hacluster's password and the backup stay.",
    ),
    ...formatRow('Testing', ...describeTesting(plan)),
    ...formatRow('Do first', tasks.length > 0 && `${tasks.join('; ')}.`),
  ];
}

function describeAdditions(plan: Plan): Sentence[] {
  const { cluster, balancers } = plan;
  const keeper = balancers?.[0]?.keeper;
  const daemons = [
    'Pacemaker, Corosync, pcsd',
    ...(cluster.quorumDevice ? ['corosync-qdevice'] : []),
    ...(cluster.watchdog ? ['sbd'] : []),
    ...(keeper === 'ldirectord' ? [keeper] : []),
  ];
  const hasAgents = getResourceLookupTables(plan).primitives.some(({ agent }) =>
    agent.startsWith('ocf:kp2pcm:'),
  );
  const own = ['kp2pcm-own-address', ...listOwnPrograms(plan), ...(hasAgents ? ['our agents'] : [])];
  return [
    `${daemons.join(', ')}, and root code that no vendor maintains: ${own.join(', ')}.`,
    keeper === 'keepalived' &&
      'Keepalived keeps running without VRRP, as the unit keepalived-checker, to check the real servers.',
  ];
}

/** Without facts, the plan does not know the system of the nodes. */
function describeTesting(plan: Plan): Sentence[] {
  return [
    nameFeaturesOutsideStableTier(plan).replaceAll('`', ''),
    !plan.isCollected && !plan.untestedSystems && `kp2pcm is tested only on ${testedSystems}.`,
  ];
}

/** More problems would push the other rows off the first screen. */
const maxProblemsInWords = 3;

/** Quotes one warning of each code about the existing setup, with the most severe first. */
function describeExistingProblems({ warnings = [] }: Plan): Sentence {
  const open = warnings
    .filter(({ isExisting, accepted }) => isExisting && accepted === undefined)
    .sort((one, other) => rankDiagnosticBySeverity(one) - rankDiagnosticBySeverity(other));
  const quoted = [...groupByKey(open, ({ code }) => code).values()]
    .slice(0, maxProblemsInWords)
    .map(([first]) => quoteProblem(first));
  const more = open.length > quoted.length ? ` The report has ${open.length - quoted.length} more.` : '';
  return open.length > 0 && `In the current setup, ${quoted.join(' Also, ')}${more}`;
}

/** The first line of a warning about a split brain names only the cause. */
function quoteProblem({ code, summary }: PlanWarning): string {
  const effect = splitBrainCodes.includes(code) ? ' Several nodes can become master (split brain).' : '';
  return `${summary} (${code}).${effect}`;
}

const isVerdictAgainstMigration = (plan: Plan): boolean =>
  !['little-gain', 'worth-it'].includes(judgePlan(plan).level);

function formatVerdict(plan: Plan): string {
  const { text } = judgePlan(plan);
  return escapeToSingleLine(`${text.charAt(0).toUpperCase()}${text.slice(1)}.`);
}

function describeVerdict(plan: Plan): string[] {
  const { level, provisional } = judgePlan(plan);
  return [
    'Verdict'.padEnd(labelWidth) + formatVerdict(plan),
    ...formatRow(
      '',
      isVerdictAgainstMigration(plan) && `Do not run this script${level === 'stay' ? '' : ' yet'}.`,
      'MIGRATION.md explains why. To print it, translate without -o and with --emit report.',
      provisional && 'Unread files may change this verdict.',
    ),
  ];
}

function describeResult(plan: Plan): Sentence[] {
  const { instances, followed = [], cluster } = plan;
  const preferred = [...new Set(instances.map((instance) => findPreferredNode(plan, instance)))];
  const names = preferred.filter((name) => name !== undefined).sort();
  const time = formatSeconds(estimateFailoverWithFencingDelayMs(plan));
  const extra = joinWithAnd([
    ...(cluster.fencing === 'devices' ? ['fencing'] : []),
    ...(findCheckOfPrimary(plan) ? ['a promotion'] : []),
    ...(listResourcesStartedBeforeVips(plan).length > 0 ? ['the start of disks or services'] : []),
  ]);
  const failover = `Failover from a dead node takes about ${time}${extra && `, plus ${extra}`}.`;
  const fixed = instances.filter(({ nodes }) => nodes.length < 2);
  if (fixed.length === instances.length) return ['No VIP has a second node to fail over to.'];
  if (followed.length > 0 || findCheckOfPrimary(plan))
    return [
      `${joinWithAnd(followed.map(({ group }) => group)) || 'The VIPs'} will follow the primary.`,
      failover,
    ];
  const failback = instances.every(({ preempts }) => preempts) ? 'and fail back' : 'and some fail back';
  return [
    names.length < preferred.length
      ? `${names.length > 0 ? 'Some' : 'The'} VIPs have no single preferred node.`
      : `The VIPs prefer ${names.join(' or ')}${names.length > 1 ? ' by group' : ''}, ${failsBack(plan) ? failback : 'but do not fail back'}.`,
    failover,
    fixed.length > 0 && 'Some VIPs have only one node.',
  ];
}

function describeDowntime(plan: Plan): Sentence[] {
  const interruption = describeDowntimeOfScripts(plan).find(({ script }) => script === 'migrate.sh');
  const problems = [...new Set(findWarnings(plan, ...splitBrainCodes).map(({ code }) => code))];
  const condition = problems.length > 0 ? `, if you fix ${joinWithAnd(problems)} first` : '';
  const isFlushed =
    plan.balancers?.[0]?.keeper === 'keepalived' &&
    plan.fates.some(({ path, fate }) => path === 'global_defs/lvs_flush' && fate !== 'ignored');
  return [
    `${interruption ? `Up to ${interruption.time} for some VIPs` : 'None'}${condition}.`,
    findWarnings(plan, 'KP347').length > 0 &&
      'But the scripts and routes of instances without a VIP move too, and can be down for seconds (KP347).',
    isFlushed && 'But lvs_flush interrupts the virtual servers.',
    'Failover is briefly impossible at the cutover.',
  ];
}

/** An accepted risk is no longer in the verdict, but whoever runs the script must still know it. */
function listRisksToData(plan: Plan): string[] {
  return listRisks(plan)
    .filter(isAboutData)
    .map((risk) => {
      const { brief, text, accepted } = risk;
      return `${(brief ?? text).replace(/\.$/, '')} (${getCodeOfRisk(risk)}${accepted === undefined ? '' : ', accepted'}).`;
    });
}

function listRisksOfCluster(plan: Plan): Sentence[] {
  const delays = describeDelaysByUnits(plan) ?? undefined;
  return [
    ...listNewOutages(plan).map(({ text }) => text),
    delays &&
      `A hanging unit, even on the standby, delays a failover by up to ${delays.action} (${delays.crashLoop} for a restart by systemd, ${delays.monitor} since Pacemaker 3.0.1).`,
    listDroppedVips(plan).length > 0 &&
      'Packets to VIPs with vrrp_strict or no_accept are dropped, as keepalived.conf demands. These VIPs may answer today.',
    plan.cluster.fencing === 'none'
      ? 'Fencing is off, so a hanging node may keep its VIPs after a failover.'
      : 'A node that stops responding is fenced before its VIPs start on another node.',
    summarizePartition(plan),
  ];
}
