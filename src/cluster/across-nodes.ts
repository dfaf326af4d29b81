import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import type { Release } from '../../grammar/source/release.ts';
import { comparesAddresses, ownersGiveWay, startsAsMaster } from '../keepalived/election/rules-of-release.ts';
import type { NodeConfiguration, VrrpInstance } from '../keepalived/node-configuration.ts';
import type { Setting } from '../keepalived/words/reading-log.ts';
import {
  disagreements,
  hasWeight,
  inTurn,
  type Member,
  nodesOf,
  onOneNode,
  placeOf,
} from './disagreements.ts';
import type { FailoverCluster, FailoverInstance } from './failover-cluster.ts';
import { clusterFindings } from './findings.ts';
import { withoutCopies } from './whose-file.ts';

/** Where the nodes' configurations of one instance do not fit together. */
export function checkAcrossNodes(cluster: FailoverCluster): Diagnostic[] {
  const { configurations, groups } = withoutCopies(cluster);
  const [first, second] = configurations;
  if (!first || !second) return [];
  // All files are read as one release.
  const { release } = first;
  const active = configurations.filter(({ instances }) => instances.length > 0);
  const ofGroups = groups.flatMap(({ name, instances }) => {
    const nodes = new Set(instances.flatMap(({ members }) => members.map(({ node }) => node)));
    const without = active.map(({ node }) => node).filter((node) => !nodes.has(node));
    return instances.flatMap((instance) =>
      [
        partOfSyncGroup(name, instance, nodes),
        routerIds(instance),
        differingLists(instance, false, release),
        differingLists(instance, true, release),
        ...prefixes(instance),
        equalPriorities(instance, release),
        masters(instance),
        intervals(instance),
        missing(instance, without),
        ...disagreements(instance, configurations),
      ].filter((found) => found !== undefined),
    );
  });
  const idle =
    active.length > 0 ? configurations.filter((configuration) => !active.includes(configuration)) : [];
  return [...ofGroups, ...idle.map(withoutInstance)];
}

function withoutInstance({ node, file, directives: [first] }: NodeConfiguration): Diagnostic {
  return report(clusterFindings.missingOnNode, {
    summary: `${file} has no vrrp_instance: ${node} never gets an address`,
    detail: 'The translation excludes it.',
    at: first?.directive.span,
    help: 'if it should have addresses, configure the instances there as well',
  });
}

/** Some nodes have other instances of the group, but not this one. */
function partOfSyncGroup(group: string, { name, members }: FailoverInstance, nodes: ReadonlySet<string>) {
  const without = [...nodes].filter((node) => !members.some((member) => member.node === node));
  if (without.length === 0) return undefined;
  return report(clusterFindings.partOfSyncGroup, {
    summary: `${name} of sync group ${group} is not configured on ${without.join(', ')}`,
    detail:
      'With Keepalived such a node can have the other instances while another node has this one. Pacemaker keeps all together, on any of the nodes.',
    at: members[0]?.configured.directive.directive.span,
    help: 'configure all instances of the group on each of its nodes',
  });
}

function routerIds({ name, members }: FailoverInstance) {
  const ids = new Set(members.map(({ configured }) => configured.virtualRouterId.value));
  if (ids.size < 2) return undefined;
  return report(clusterFindings.routerIdsDiffer, {
    summary: `${name} has virtual_router_ids ${[...ids].join(' and ')} on different nodes`,
    detail: 'The nodes ignore each other’s adverts: each has the addresses.',
    after: onOneNode,
    ...settings(members, 'virtual_router_id', ({ virtualRouterId }) => virtualRouterId),
    help: 'if these are one instance, correct the identifier; if not, give them different addresses',
  });
}

/** One message for an instance: which addresses a node lacks that another one has. */
function differingLists(
  { name, members, addresses }: FailoverInstance,
  excluded: boolean,
  release: Release,
): Diagnostic | undefined {
  const differing = addresses.flatMap(({ entries }) => {
    const listed = entries.filter(({ configured }) => configured.excluded === excluded);
    const without = members.filter(({ node }) => !listed.some((entry) => entry.node === node));
    const [first] = listed;
    // An excluded one that is advertised elsewhere is reported with the advertised ones.
    const isSaid = excluded && without.some(({ node }) => entries.some((entry) => entry.node === node));
    return first && without.length > 0 && !isSaid ? [{ first: first.configured, without }] : [];
  });
  const [shown] = differing;
  if (!shown) return undefined;
  const lacks = members.flatMap((member) => {
    const texts = differing.flatMap(({ first, without }) =>
      without.includes(member) ? first.address.text : [],
    );
    const more = texts.length > 5 ? ` and ${texts.length - 5} more` : '';
    return texts.length > 0 ? `${member.node} lacks ${texts.slice(0, 5).join(', ')}${more}` : [];
  });
  const counts = excluded
    ? 'An excluded address is not in the adverts; each node uses its own list.'
    : comparesAddresses(release)
      ? 'A node ignores adverts with other addresses than its own, so both become master.'
      : 'One node is master, and has only the addresses of its own list.';
  return report(clusterFindings.addressesDiffer, {
    summary: `${name} has ${excluded ? 'excluded addresses that differ' : 'other addresses'} on different nodes: ${lacks.join('; ')}`,
    detail: `${counts} Pacemaker runs the addresses of all lists.`,
    after:
      !excluded && comparesAddresses(release) ? 'After the migration only one node has them.' : undefined,
    at: shown.first.from.directive.span,
    notes: shown.without.map((member) => ({
      text: `the addresses of ${member.node} are here`,
      at: placeOf(member, member.configured.addresses.find((address) => address.excluded === excluded)?.from),
    })),
    help: 'list the same addresses on all nodes',
  });
}

function prefixes({ addresses }: FailoverInstance): Diagnostic[] {
  return addresses.flatMap(({ first, entries }) => {
    const differing = entries.filter(({ configured }) => configured.prefixLength !== first.prefixLength);
    const node = entries.find(({ configured }) => configured === first)?.node;
    const twice = differing.find((entry) => entry.node === node);
    const other = twice ?? differing[0];
    if (!other) return [];
    const where = twice ? `in another line of ${other.node}` : `on ${other.node}`;
    return report(clusterFindings.prefixesDiffer, {
      summary: `${first.address.text} has prefix /${first.prefixLength} here and /${other.configured.prefixLength} ${where}`,
      detail: `Pacemaker uses /${first.prefixLength} everywhere.`,
      at: first.from.directive.span,
      notes: [{ text: `${other.node} has it here`, at: other.configured.from.directive.span }],
      help: twice ? 'list it once' : 'give it the same prefix length on all nodes',
    });
  });
}

/** The nodes of the highest priority. */
function highest(members: readonly Member[]): readonly Member[] {
  const top = Math.max(...members.map(({ configured }) => configured.priority.value));
  return members.filter(({ configured }) => configured.priority.value === top);
}

function equalPriorities({ name, members }: FailoverInstance, release: Release): Diagnostic | undefined {
  const top = highest(members);
  if (top.length < 2) return undefined;
  return report(clusterFindings.equalPriorities, {
    summary: `${name} has priority ${top[0]?.configured.priority.value} on ${nodesOf(top, ' and ')}`,
    detail: `${displacing(top, release)}, and chooses the first node itself.`,
    ...settings(top, 'priority', ({ priority }) => priority),
    help: 'give the preferred node a higher priority',
  });
}

/** What happens to the addresses when one of the nodes starts. */
function displacing(equal: readonly Member[], release: Release): string {
  const isOwner = equal.some(({ configured }) => configured.priority.value === 255);
  if (equal.some(({ configured }) => startsAsMaster(configured, release))) {
    const from = ownersGiveWay(release) ? 'the other' : 'one with a lower source address';
    return `With ${isOwner ? 'priority 255 and ' : ''}state MASTER a node that starts takes the addresses from ${from}; Pacemaker leaves them where they are`;
  }
  const until = !isOwner && equal.some(hasWeight) ? ' until a weight changes a priority' : '';
  return `The addresses stay where they are${until}; Pacemaker also leaves them there${until && ' until then'}`;
}

function masters({ name, members }: FailoverInstance): Diagnostic | undefined {
  const all = members.filter(({ configured }) => configured.state.value === 'MASTER');
  const [[master, other], [top]] = [all, highest(members)];
  if (other)
    return report(clusterFindings.severalMasters, {
      summary: `${name} is MASTER on ${nodesOf(all, ' and ')}`,
      detail: 'The state only says how a node starts; priorities decide.',
      isMinor: true,
      ...settings(all, 'state', ({ state }) => state),
      help: 'write state MASTER only on the node with the highest priority, or BACKUP on all',
    });
  if (!master || !top || master.configured.priority.value === top.configured.priority.value) return undefined;
  return report(clusterFindings.masterNotHighest, {
    summary: `${name} is MASTER on ${master.node}, but ${top.node} has the higher priority`,
    detail: top.configured.preempts.value
      ? 'The highest priority takes the addresses; the translation follows the priorities.'
      : `With nopreempt ${top.node} leaves the addresses where they are when it returns. The translation does the same, and otherwise follows the priorities.`,
    ...settings([master, top], 'priority', ({ priority }) => priority),
    help: `if ${master.node} should have the addresses, give it the highest priority`,
  });
}

function intervals({ name, members }: FailoverInstance): Diagnostic | undefined {
  const values = new Set(members.map(({ configured }) => configured.advertIntervalMs.value / 1000));
  if (values.size < 2 || members.some(({ configured }) => configured.version.value === 3)) return undefined;
  return report(clusterFindings.intervalsDiffer, {
    summary: `${name} has advert_int ${[...values].join(' and ')} on different nodes`,
    detail: 'A version 2 node drops adverts with another interval: both become master.',
    after: onOneNode,
    ...settings(members, 'advert_int', ({ advertIntervalMs: { value, ...line } }) => ({
      value: value / 1000,
      ...line,
    })),
    help: 'use one advert_int on all nodes',
  });
}

function missing({ name, members }: FailoverInstance, without: readonly string[]): Diagnostic | undefined {
  if (without.length === 0) return undefined;
  return report(clusterFindings.missingOnNode, {
    summary: `${name} is not configured on ${without.join(', ')}`,
    detail: 'Those nodes never get its addresses; the translation excludes them.',
    at: members[0]?.configured.directive.directive.span,
    help: 'if they should, configure the instance there as well',
  });
}

/** The lines of a setting: that of the first member as the place, those of the others as notes. */
function settings(
  members: readonly Member[],
  keyword: string,
  pick: (instance: VrrpInstance) => Setting<unknown>,
) {
  return inTurn(
    members,
    ({ node, configured }) => `${keyword} of ${node} is ${String(pick(configured).value)}`,
    (instance) => pick(instance).from,
  );
}
