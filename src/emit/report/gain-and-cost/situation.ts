// This file has the facts about a cluster from which the risks, gains, costs and options are derived. They all ask
// here, so that they cannot contradict each other.

import { getResourceLookupTables } from '../../../plan/contents.ts';
import { estimateDowntimeByEvent, hasRedundantCorosyncLinks } from '../../../plan/downtime-by-event.ts';
import type { AgentProfile, Plan, PlanDatabase, PlanDataScript, PlanInstance } from '../../../plan/plan.ts';
import { hasUnmanagedNfsServer } from '../../../plan/unmanaged-nfs-server.ts';
import { findWarnings } from '../../../plan/warnings.ts';
import { joinWithAnd } from '../../../text/phrases.ts';

/** True if a product or a container owns Keepalived. No option helps then. */
export function mustStay(plan: Plan): boolean {
  return findWarnings(plan, 'KP691').some(({ accepted }) => accepted === undefined);
}

/** True if the cluster or the user's scripts move a disk, promote a replica, or run a server for storage. */
export function movesData(plan: Plan): boolean {
  const { dataScripts = [], followed = [], otherStorage = [] } = plan;
  return (
    dataScripts.length + followed.length + otherStorage.length > 0 ||
    getResourceLookupTables(plan).hasMounts ||
    hasUnmanagedNfsServer(plan)
  );
}

/** True if two active nodes can damage data, unless the cluster has fencing. */
export function needsFencingForData(plan: Plan): boolean {
  return movesData(plan) || listDatabasesWithoutPromoter(plan).length > 0;
}

/** Lists the databases for which no manager, no known script and no resource of the cluster chooses the primary. */
export function listDatabasesWithoutPromoter(plan: Plan): PlanDatabase[] {
  const { databases = [], dataScripts = [], followed = [] } = plan;
  if (followed.length > 0 || getResourceLookupTables(plan).hasMounts || findCheckOfPrimary(plan)) return [];
  return databases.filter(
    ({ product, manager }) => !manager && !dataScripts.some(({ target }) => target === product),
  );
}

/** True if kp2pcm.yaml already lets the cluster do what a script does to this kind of data. */
export function isManagedByCluster(plan: Plan, target: PlanDataScript['target']): boolean {
  if (target !== 'disk') return (plan.followed ?? []).length > 0;
  // These warnings name the disks that only a script mounts.
  return getResourceLookupTables(plan).hasMounts && findWarnings(plan, 'KP501', 'KP502').length === 0;
}

/** True if the cluster runs notify scripts of which kp2pcm has not seen every file. */
export function hasUnreadNotifyScripts(plan: Plan): boolean {
  return getResourceLookupTables(plan).notifiers.length > 0 && plan.hasAllNotifyFiles !== true;
}

/** True if a node that has recovered takes the VIPs back. */
export function failsBack(plan: Plan): boolean {
  return estimatePossibleEvents(plan)?.failback.movesVips ?? false;
}

/**
 * Estimates the downtime in each event. VIPs that a check keeps on the primary do not move for a better score, and are
 * never active on two nodes.
 */
export function estimatePossibleEvents(
  plan: Plan,
  profile?: AgentProfile,
): ReturnType<typeof estimateDowntimeByEvent> {
  const events = estimateDowntimeByEvent(plan, profile);
  if (!events || !findCheckOfPrimary(plan)) return events;
  return {
    ...events,
    failback: { ...events.failback, movesVips: false },
    failedWeightedCheck: { ...events.failedWeightedCheck, movesVips: false },
    splitBrainEnds: { ...events.splitBrainEnds, movesVips: false },
  };
}

/**
 * Returns a description of the check that keeps the VIPs on one node even in a partition, or undefined if some group
 * has none. Such a check has no weight, and succeeds on only one node: kp2pcm.yaml says so, or it asks Patroni for its
 * leader. A script that promotes would make the check succeed on each side.
 */
export function findCheckOfPrimary(plan: Plan): string | undefined {
  const { roleChecks = [], databases = [], dataScripts = [] } = plan;
  if (dataScripts.length > 0) return undefined;
  const hasPatroni = databases.some(({ manager }) => manager === 'Patroni');
  const attributes = [
    ...roleChecks.flatMap(({ attribute, succeedsOn }) => (succeedsOn === 'one-node' ? attribute : [])),
    ...(hasPatroni ? listAttributesOfChecks(plan, leaderEndpoint) : []),
  ];
  if (!doAllGroupsRequireCheck(plan, attributes)) return undefined;
  const manager = databases.find((database) => database.manager)?.manager;
  return manager
    ? `the check for the primary that ${manager} has chosen`
    : 'a check that succeeds on only one node';
}

/**
 * True if a node that loses Corosync's only link can keep VIPs on another interface, while the other nodes start them
 * too. Keepalived had no split brain then, because VRRP also ran on the other interface. A group that tracks the lost
 * link without a weight leaves the node instead.
 */
export function canLostLinkCauseLastingSplitBrain(plan: Plan): boolean {
  const { cluster, instances, nodes } = plan;
  if (!cluster.unlinkedInterfaces || hasRedundantCorosyncLinks(plan)) return false;
  if (!estimatePossibleEvents(plan)?.splitBrainEnds.movesVips) return false;
  const { addresses } = getResourceLookupTables(plan);
  const unlinked = new Set(cluster.unlinkedInterfaces);
  const linked = addresses.filter(
    ({ interfaces }) => !Object.values(interfaces).some((name) => unlinked.has(name)),
  );
  // The plan has put the link on a network without a VIP.
  if (linked.length === 0 && nodes.every((node) => node.addresses.length > 0))
    return instances.some((instance) => instance.nodes.length > 1);
  return nodes.some(({ name: node }) => {
    // If Corosync finds the nodes by name, it may use any of the interfaces.
    const candidates = new Set(
      (linked.length > 0 ? linked : addresses).flatMap(({ interfaces }) => interfaces[node] ?? []),
    );
    return instances.some((instance) => outlastsLossOfAnyLink(plan, instance, node, candidates));
  });
}

/** True if a group that can fail over stays reachable on a node after the loss of one of the given links. */
function outlastsLossOfAnyLink(
  plan: Plan,
  { group, addresses, nodes }: PlanInstance,
  node: string,
  links: ReadonlySet<string>,
): boolean {
  const { locations, setting } = getResourceLookupTables(plan);
  const needed = new Set(
    (locations.get(group) ?? [])
      .flatMap((rule) =>
        rule.kind === 'rule' && rule.score === '-INFINITY' && (rule.node ?? node) === node
          ? (setting.get(rule.attribute) ?? [])
          : [],
      )
      .map(({ attributes }) => attributes['interface']),
  );
  const own = addresses.flatMap(({ interfaces }) => interfaces[node] ?? []);
  return (
    nodes.length > 1 && [...links].some((link) => !needed.has(link) && own.some((name) => name !== link))
  );
}

/** True if the cluster has no fencing, and the user has selected that or has accepted the warning about it. */
export function hasDeclinedFencing(plan: Plan): boolean {
  return (
    plan.cluster.fencing === 'none' &&
    findWarnings(plan, 'KP303').every(({ accepted }) => accepted !== undefined)
  );
}

/** True if a check without a weight keeps the VIPs off a Galera server that is not in sync with its majority. */
export function hasCheckOfGalera(plan: Plan): boolean {
  return doAllGroupsRequireCheck(plan, listAttributesOfChecks(plan, /clustercheck|wsrep_|galera/i));
}

/** Returns the node attributes of the checks whose command matches a pattern. */
function listAttributesOfChecks(plan: Plan, pattern: RegExp): string[] {
  return getResourceLookupTables(plan).primitives.flatMap(({ attributes: { command = '', name = '' } }) =>
    pattern.test(command) ? name : [],
  );
}

/** True if each group is banned from the nodes on which one of these checks fails. */
function doAllGroupsRequireCheck(plan: Plan, attributes: readonly string[]): boolean {
  const { locations } = getResourceLookupTables(plan);
  const wanted = new Set(attributes);
  return (
    plan.instances.length > 0 &&
    plan.instances.every(({ group }) =>
      locations
        .get(group)
        ?.some((rule) => rule.kind === 'rule' && rule.score === '-INFINITY' && wanted.has(rule.attribute)),
    )
  );
}

/** curl fails at Patroni's answer for a replica only with -f or --fail. */
const leaderEndpoint = /^(?=.*\s(?:-[A-Za-z]*f|--fail\b)).*:8008\/(?:primary|master|leader|read-write)\b/;

/** True if a node can lose quorum while it runs, and then stops its resources. */
export function stopsWithoutQuorum({ cluster, nodes }: Plan): boolean {
  const votes = nodes.length + (cluster.quorumDevice ? 1 : 0);
  return votes > 2 && !['ignore', 'freeze'].includes(cluster.quorumPolicy);
}

/** Returns a sentence about what a node stops when it loses quorum, or '' if it stops nothing. */
export function describeWhatStopsWithoutQuorum(plan: Plan): string {
  if (!stopsWithoutQuorum(plan)) return '';
  if (plan.cluster.fencing === 'watchdog')
    return 'A node without quorum is reset. That stops every service on it, even if the cluster does not manage the service.';
  const { services, notifiers } = getResourceLookupTables(plan);
  const clones = (plan.followed ?? []).map(({ resource }) => resource);
  const demotes = plan.cluster.quorumPolicy === 'demote' && clones.length > 0;
  const names = [
    ...services.flatMap(({ id, meta }) => (meta['requires'] === 'nothing' ? [] : id)),
    ...(demotes ? [] : clones),
    ...(plan.balancers?.[0]?.keeper === 'ldirectord' ? ['ldirectord'] : []),
  ];
  const stopped = joinWithAnd(['its VIPs', ...shortenListOfServices(names)]);
  const scripts =
    notifiers.length > 0 ? ' It also runs the notify scripts of a failover, which may stop services.' : '';
  const demoted = demotes ? `, and demotes ${joinWithAnd(shortenListOfServices(clones))}` : '';
  return `A node without quorum stops ${stopped}${demoted}.${scripts}`;
}

const maxNamedServices = 4;

/** Returns the names without duplicates. Of a long list, it returns the first names and the number of the others. */
export function shortenListOfServices(names: readonly string[]): string[] {
  const unique = [...new Set(names)];
  if (unique.length <= maxNamedServices + 1) return unique;
  return [...unique.slice(0, maxNamedServices), `${unique.length - maxNamedServices} other resources`];
}

export const costOfManagedServices =
  'Pacemaker moves no VIP while a service starts or stops on any node, so a slow service can delay a failover.';
