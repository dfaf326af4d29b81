// The first lines of migrate.sh and rollback.sh, in their full and plain forms.

import { getResourceLookupTables } from '../../plan/contents.ts';
import { estimateFailoverWithFencingDelayMs } from '../../plan/downtime-by-event.ts';
import { splitBrainCodes } from '../../plan/failover-faults.ts';
import { formatSeconds } from '../../plan/failover-time.ts';
import { findPreferredNode } from '../../plan/placement-model.ts';
import type { Plan } from '../../plan/plan.ts';
import { findWarnings } from '../../plan/warnings.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import { describeDowntimeOfScripts, listResourcesStartedBeforeVips } from '../report/downtime.ts';
import { listDroppedVips } from '../report/gain-and-cost/costs.ts';
import { failsBack, findCheckOfPrimary } from '../report/gain-and-cost/situation.ts';
import { judgePlan } from '../report/gain-and-cost/verdict.ts';
import { listOwnPrograms } from '../report/installed.ts';
import { describeInterfaces } from '../report/instances.ts';
import { summarizePartition } from '../report/quorum.ts';
import { nameFeaturesOutsideStableTier } from '../report/tiers.ts';
import { wrapAfterLabel } from './change-table.ts';

const labelWidth = 10;

type Sentence = string | false | undefined;

function formatRow(label: string, ...sentences: Sentence[]): string[] {
  const text = sentences.filter(Boolean).join(' ');
  return text === '' ? [] : wrapAfterLabel(label.padEnd(labelWidth), text);
}

/** Returns the comment lines for the templates. Both scripts have `vips`, followed by their own lines. */
export function summarizeScripts(plan: Plan) {
  return { vips: describeVips(plan), migration: summarizeMigration(plan), rollback: summarizeRollback(plan) };
}

function describeVips(plan: Plan): string[] {
  const vips = getResourceLookupTables(plan).addresses.map(
    (vip) => `${vip.address}/${vip.prefixLength} on ${describeInterfaces(vip)}`,
  );
  const nodes = plan.nodes.map(({ name, variable }) => (variable ? `${name} (assumed name)` : name));
  return formatRow('VIPs', `${joinWithAnd(vips) || 'None'}.`, `Nodes: ${nodes.join(', ')}.`);
}

function summarizeMigration(plan: Plan): string[] {
  const { cluster, manualSteps, plain } = plan;
  const tasks = manualSteps.flatMap(({ when, title }) => (when === 'before' ? title.replace(/\.$/, '') : []));
  const daemons = [
    'Pacemaker, Corosync, pcsd',
    ...(cluster.quorumDevice ? ['corosync-qdevice'] : []),
    ...(cluster.watchdog ? ['sbd'] : []),
  ];
  const hasAgents = getResourceLookupTables(plan).primitives.some(({ agent }) =>
    agent.startsWith('ocf:kp2pcm:'),
  );
  const own = ['kp2pcm-own-address', ...listOwnPrograms(plan), ...(hasAgents ? ['our agents'] : [])];
  return [
    ...describeVerdict(plan),
    ...formatRow('Result', ...describeResult(plan)),
    ...formatRow('Downtime', ...describeDowntime(plan)),
    ...formatRow('Risks', ...listRisksOfCluster(plan)),
    ...formatRow('Adds', `${daemons.join(', ')}, and root code that no vendor maintains: ${own.join(', ')}.`),
    ...formatRow('Undo', 'bash rollback.sh.', describeLeftovers(plain)),
    ...formatRow('Testing', nameFeaturesOutsideStableTier(plan).replaceAll('`', '')),
    ...formatRow('Do first', tasks.length > 0 && `${tasks.join('; ')}.`),
  ];
}

const describeLeftovers = (isPlain = false): string =>
  `The packages, pcsd, hacluster's password and the backup stay.${isPlain ? ' The cluster is removed.' : ''}`;

/** The first line is never wrapped, because migrate.sh reads it to repeat a verdict against migrating. */
function describeVerdict(plan: Plan): string[] {
  const { level, text, provisional } = judgePlan(plan);
  const isAgainst = level !== 'little-gain' && level !== 'worth-it';
  return [
    escapeToSingleLine(`${'Verdict'.padEnd(labelWidth)}${text.charAt(0).toUpperCase()}${text.slice(1)}.`),
    ...formatRow(
      '',
      isAgainst && `Do not run this script${level === 'stay' ? '' : ' yet'}.`,
      'The report (kp2pcm --emit report) explains why.',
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

function listRisksOfCluster(plan: Plan): Sentence[] {
  const existing = new Set(
    plan.warnings?.flatMap(({ code, isExisting, accepted }) =>
      isExisting && accepted === undefined ? code : [],
    ),
  );
  return [
    listDroppedVips(plan).length > 0 &&
      'Packets to VIPs with vrrp_strict or no_accept are dropped, as keepalived.conf demands.',
    plan.cluster.fencing === 'none'
      ? 'Fencing is off, so a hanging node may keep its VIPs after a failover.'
      : 'A node that stops responding is fenced before its VIPs start on another node.',
    summarizePartition(plan),
    existing.size > 0 && `Check existing problems first: ${[...existing].sort().join(', ')}.`,
  ];
}

/** These lines have no value of the plan, because they are also among the fixed code of migrate.sh. */
function summarizeRollback({ plain }: Plan): string[] {
  return [
    ...formatRow('Result', 'Keepalived holds the VIPs.', describeLeftovers(plain)),
    ...formatRow('Downtime', 'None, except for unusual VIPs, which the report names under "Downtime".'),
    ...formatRow(
      'Risks',
      'Failover is impossible until Keepalived runs. It uses the keepalived.conf on each node, which lacks any change that you have made only to the cluster.',
    ),
    ...formatRow('Undo', 'Run migrate.sh again.'),
  ];
}
