// Reports what preflight will refuse. `kp2pcm collect` has run its checks without a plan, so the plan selects here.

import { type Diagnostic, type Finding, report } from '../../grammar/source/diagnostic.ts';
import { getOwnProperty } from '../../grammar/source/own-property.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import type { NodeFacts } from '../keepalived/node-facts.ts';
import { nodeRiskFindings } from '../keepalived/node-risk-findings.ts';
import { parseIpAddress } from '../keepalived/words/ip-address.ts';
import { getResourceLookupTables } from '../plan/contents.ts';
import type { Plan, PlanAddress } from '../plan/plan.ts';
import type { TranslateOptions } from '../plan/translate-options.ts';
import { unwrapAgent } from '../plan/wrapped-agents.ts';
import { joinWithAnd } from '../text/phrases.ts';
import { obstacleFindings } from './findings.ts';

interface Situation {
  readonly plan: Plan;
  readonly node: string;
  readonly facts: NodeFacts;
  readonly subject: string;
  /** All nodes of the plan. */
  readonly configurations: readonly NodeConfiguration[];
}

/** A migrated node has facts, but none for preflight. The other nodes then join its cluster in an update. */
const isUpdate = (configurations: readonly NodeConfiguration[]): boolean =>
  configurations.some(({ facts }) => facts && !facts.preflight);

/** Returns the VIP of the plan at this address. An update does not check where the VIPs are. */
function findVip({ plan, configurations }: Situation, address: string): PlanAddress | undefined {
  if (isUpdate(configurations)) return undefined;
  return getResourceLookupTables(plan).addresses.find(
    (vip) => !vip.byInterface && hasAddress([vip.address], address),
  );
}

const listAgents = (plan: Plan): string[] =>
  getResourceLookupTables(plan).primitives.map(({ agent }) => agent);

const listLinkAddresses = ({ plan, node }: Situation): readonly string[] =>
  plan.nodes.find(({ name }) => name === node)?.addresses ?? [];

const hasAddress = (addresses: readonly string[], wanted: string): boolean =>
  addresses.some((address) => parseIpAddress(address)?.value === parseIpAddress(wanted)?.value);

/** An existing cluster keeps its addresses, its accounts and its watchdog. */
const joinsCluster = ({ facts }: Situation): boolean => facts.preflight?.cluster === undefined;

const runsChecker = ({ plan, node }: Situation): boolean =>
  plan.balancers?.some((one) => one.node === node && one.keeper === 'keepalived') ?? false;

/** The same agents run a unit in lasting-outages.sh. */
function isRunByCluster({ plan, subject }: Situation): boolean {
  const unit = subject.replace(/\.service$/, '');
  return listAgents(plan).some(
    (agent) =>
      agent === `systemd:${unit}` ||
      (agent.endsWith(':nginx') && unit === 'nginx') ||
      (agent.endsWith(':nfsserver') && /^nfs-(?:kernel-)?server$/.test(unit)),
  );
}

function isVipMisplaced(situation: Situation): boolean {
  const [address = '', device, length] = situation.subject.split(',');
  const vip = findVip(situation, address);
  const planned = vip && getOwnProperty(vip.interfaces, situation.node);
  if (!vip || planned === undefined) return false;
  return vip.prefixLength !== Number(length) || (!vip.leaves && planned !== device);
}

/** The hosts of one `collect` need not form one cluster, so the other holder must be in the plan too. */
function isVipSplit(situation: Situation): boolean {
  const holders = situation.configurations.filter(({ facts }) =>
    facts?.preflight?.stops.some(({ kind, subject }) => kind === 'split' && subject === situation.subject),
  );
  return holders.length > 1 && findVip(situation, situation.subject) !== undefined;
}

/** Only the agent Route fails beside another route. kp2pcm's own agent adds every default route. */
function isAddedByRouteAgent({ plan, subject, configurations }: Situation): boolean {
  const [address = '', length, wantedTable] = subject.split(',');
  return (
    !isUpdate(configurations) &&
    getResourceLookupTables(plan).primitives.some(({ agent, attributes }) => {
      const { destination = '', table = '254', family } = attributes;
      const [network = '', bits = family === 'ip6' ? '128' : '32'] = destination.split('/');
      return (
        unwrapAgent(agent) === 'ocf:heartbeat:Route' &&
        hasAddress([network], address) &&
        bits === length &&
        table === wantedTable
      );
    })
  );
}

/** For each kind of stop in preflight-checks.sh, the condition under which preflight checks it. */
const conditions: Readonly<Record<string, (situation: Situation) => boolean>> = {
  host: () => true,
  // KP691 and KP692 report these two.
  setup: ({ facts }) => !facts.isProxmox && !facts.keepalived.inContainer,
  name: (one) => one.subject === one.node && listLinkAddresses(one).length === 0,
  account: joinsCluster,
  watchdog: (one) => joinsCluster(one) && one.plan.cluster.watchdog?.device === one.subject,
  checker: runsChecker,
  vip: (one) => findVip(one, one.subject) !== undefined,
  place: isVipMisplaced,
  split: isVipSplit,
  route: isAddedByRouteAgent,
  file: ({ plan, node, subject }) =>
    plan.scripts?.some((one) => one.node === node && one.path === subject && one.access !== 'look') ?? false,
  unit: ({ plan, subject }) => listAgents(plan).includes(`systemd:${subject}`),
  KP771: (one) => joinsCluster(one) && hasAddress(listLinkAddresses(one), one.subject),
  KP772: () => true,
  KP773: (one) => !isRunByCluster(one),
  KP774: ({ plan }) =>
    listAgents(plan).some((agent) => /^ocf:kp2pcm:(?:track|track-script|notify|fifo)$/.test(agent)),
  KP775: (one) => !runsChecker(one),
  KP777: () => true,
};

interface Stop {
  readonly kind: string;
  readonly node: string;
  readonly text: string;
}

/** Compares the releases as `check_releases` in preflight.sh does. */
function findProblemOfPcs(releases: string, plan: Plan, syntax: string): string | undefined {
  const [version, major, minor, patch] = /(?<=^pcs )(\d+)\.(\d+)\.(\d+)/.exec(releases) ?? [];
  if (version === undefined) return undefined;
  const series = Number(major) * 1000 + Number(minor);
  const oldestPatch = plan.followed?.length ? 10 : 8;
  if (series < 10 || (series === 10 && Number(patch) < oldestPatch))
    return `pcs ${version} is too old. Install 0.10.${oldestPatch} or later.`;
  const fitting = series > 12 ? ['0.12'] : ['portable', `0.${minor}`];
  return fitting.includes(syntax)
    ? undefined
    : `pcs ${version} has another syntax than the commands of the plan. Translate again with --pcs ${fitting[0]}`;
}

function listStopsOfNode(
  { node, facts }: NodeConfiguration,
  configurations: readonly NodeConfiguration[],
  plan: Plan,
  syntax: string,
): Stop[] {
  if (!facts?.preflight) return [];
  const { stops, releases = '' } = facts.preflight;
  const text = findProblemOfPcs(releases, plan, syntax);
  return [
    ...stops.filter(({ kind, subject = '' }) =>
      getOwnProperty(conditions, kind)?.({ plan, node, facts, subject, configurations }),
    ),
    ...(text === undefined ? [] : [{ kind: 'pcs', text }]),
  ].map((stop) => ({ ...stop, node }));
}

function listStopsBetweenNodes(configurations: readonly NodeConfiguration[]): Stop[] {
  const listValues = (key: 'cluster' | 'releases'): string[] => [
    ...new Set(configurations.flatMap(({ facts }) => facts?.preflight?.[key] ?? [])),
  ];
  const [clusters, releases] = [listValues('cluster'), listValues('releases')];
  const stopAll = (text: string): Stop[] => configurations.map(({ node }) => ({ kind: 'host', node, text }));
  if (clusters.length > 1)
    return stopAll(
      `the nodes belong to the different clusters ${joinWithAnd(clusters)}. Remove the nodes from all but one of them.`,
    );
  return clusters.length === 0 && !isUpdate(configurations) && releases.length > 1
    ? stopAll(
        `pcs needs the same versions on all nodes, but they have ${releases.join(' and ')}. Upgrade the nodes.`,
      )
    : [];
}

const findingOfKind = (kind: string): Finding =>
  Object.values(nodeRiskFindings).find(({ code }) => code === kind) ?? obstacleFindings.refusedByPreflight;

export function warnOfPreflightStops(
  configurations: readonly NodeConfiguration[],
  plan: Plan,
  syntax: TranslateOptions['pcs'] = 'portable',
): Diagnostic[] {
  const stops = [
    ...configurations.flatMap((configuration) =>
      listStopsOfNode(configuration, configurations, plan, syntax),
    ),
    ...listStopsBetweenNodes(configurations),
  ];
  return [...groupByKey(stops, ({ text }) => text).values()].map((same) => {
    const [{ kind, text }] = same;
    const [cause, ...others] = text.replace(/\.$/, '').split('. ');
    const remedy = others.join('. ').replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase());
    return report(findingOfKind(kind), {
      summary: `${joinWithAnd(same.map(({ node }) => node))}: ${cause}`,
      detail: 'The preflight of migrate.sh stops at this. Collect again after you have changed a node.',
      help: remedy || undefined,
    });
  });
}
