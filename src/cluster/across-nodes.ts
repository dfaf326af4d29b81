import {
  type Diagnostic,
  formatFileLineAndColumn,
  report,
  type Span,
} from '../../grammar/source/diagnostic.ts';
import type { Release } from '../../grammar/source/release.ts';
import {
  doesVersionRequireMatchingVipsInAdverts,
  isPriorityReducedWhenTwoNodesHave255,
  startsAsMaster,
} from '../keepalived/election.ts';
import { nameSettingsAgainstFailback } from '../keepalived/instances/failback-advice.ts';
import { ownerPriority } from '../keepalived/instances/vrrp-instance.ts';
import type { NodeConfiguration, TrackLists, VrrpInstance } from '../keepalived/node-configuration.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  getArgumentPosition,
  getKeywordArgument,
} from '../keepalived/words/bound-directive.ts';
import type { Setting } from '../keepalived/words/reading-log.ts';
import type { FailoverCluster, FailoverGroup, FailoverInstance, Member } from './failover-cluster.ts';
import { clusterFindings } from './findings.ts';
import { computePrioritiesWhenChecksSucceed, type HealthyPriority } from './healthy-priorities.ts';
import { createTestForSeparateClusters } from './host-groups.ts';
import { arePasswordsComparable, reportUncomparedPasswords } from './masked-passwords.ts';
import { removeNodesWithDuplicateConfig } from './mixed-up-files.ts';

export const splitBrainIsFixed =
  'Fix this first, because migrate.sh stops if a VIP is active on two nodes. After the migration, Pacemaker runs the VIPs on one node only.';

/** Returns the source position of a line in one node's vrrp_instance, or of the whole block if the line is absent. */
export function getDirectivePosition({ configured }: Member, line?: BoundDirective): Span {
  return (line ?? configured.directive).directive.span;
}

export function joinNodeNames(members: readonly Member[], between = ', '): string {
  return members.map(({ node }) => node).join(between);
}

/**
 * Returns the source positions for a warning that concerns one line in the keepalived.conf of each node. The line of
 * the first node is the main position of the warning. The lines of the other nodes are shown below it as notes.
 */
export function findConfigLinesToShowInWarning(
  members: readonly Member[],
  describeNode: (member: Member) => string,
  selectConfigLine: (instance: VrrpInstance) => BoundDirective | undefined,
): Pick<Diagnostic, 'at' | 'notes'> {
  const [first, ...notes] = members.map((member) => ({
    text: describeNode(member),
    at: getDirectivePosition(member, selectConfigLine(member.configured)),
  }));
  return { ...(first && { at: first.at }), notes };
}

function reportDifferentInstanceNames({ name, members }: FailoverInstance): Diagnostic | undefined {
  const other = members.find(({ configured }) => configured.name !== name);
  const first = members.find(({ configured }) => configured.name === name);
  if (!other || !first) return undefined;
  return report(clusterFindings.namesDiffer, {
    summary: `${name} of ${first.node} is called ${other.configured.name} on ${other.node}`,
    detail: `Keepalived does not compare the names, so this is still one instance. The resource group in Pacemaker is called ${name}.`,
    at: getArgumentPosition(first.configured.directive),
    notes: [
      {
        text: `${other.node}: ${other.configured.name}`,
        at: getArgumentPosition(other.configured.directive),
      },
    ],
    help: 'if they are two instances, give them different VIPs and virtual_router_ids',
  });
}

/**
 * Reports nodes with different VRRP versions. Keepalived 2.2.7 then logs `wrong version`, and both nodes hold the VIPs.
 */
function reportDifferentVrrpVersions({ name, members }: FailoverInstance): Diagnostic | undefined {
  if (new Set(members.map(({ configured }) => configured.version.value)).size < 2) return undefined;
  return report(clusterFindings.versionsDiffer, {
    summary: `${name} has VRRP version 2 on one node and 3 on another`,
    detail: 'Each node drops the adverts of the other, so both become master (split brain).',
    after: splitBrainIsFixed,
    ...findConfigLinesToShowInWarning(
      members,
      ({ node, configured }) => `${node}: version ${configured.version.value}`,
      ({ version }) => version.from,
    ),
    help: 'use one version on all nodes',
  });
}

/**
 * Returns the VRRP authentication that Keepalived actually uses for an instance on one node. Authentication needs both
 * auth_type and auth_pass, and is off with VRRP version 3 or strict mode. Only the first eight bytes of the password
 * count.
 */
function readEffectiveAuthentication(member: Member, configurations: readonly NodeConfiguration[]) {
  const { node, configured } = member;
  const blocks = findLinesByKeyword(configured.directive, 'authentication');
  const findLastLine = (keyword: string) =>
    blocks.flatMap((block) => findLinesByKeyword(block, keyword)).at(-1);
  const [type, pass] = [findLastLine('auth_type'), findLastLine('auth_pass')];
  const kind = type ? getKeywordArgument(type) : '';
  const at = getDirectivePosition(member, pass ?? blocks[0]);
  const isKnown = (kind === 'PASS' || kind === 'AH') && configured.version.value === 2;
  if (!pass || !isKnown || configured.strict.value) return { node, type: 'none', password: '', at };
  const passwords = configurations.find((configuration) => configuration.node === node)?.passwords;
  const bytes = new TextEncoder()
    .encode(passwords?.get(formatFileLineAndColumn(getArgumentPosition(pass))) ?? '')
    .slice(0, 8);
  return { node, type: kind, password: bytes.join(' '), at };
}

/**
 * Reports nodes with different authentication. Keepalived 2.2.7 then logs `received an invalid passwd!` or a similar
 * line, and both nodes hold the VIPs.
 */
function reportDifferentAuthentication(
  { name, members }: FailoverInstance,
  configurations: readonly NodeConfiguration[],
): Diagnostic | undefined {
  const all = members.map((member) => readEffectiveAuthentication(member, configurations));
  const pairs = all
    .flatMap((one, index) => all.slice(index + 1).map((later) => [one, later] as const))
    .filter(([one, later]) => one.type !== later.type || one.password !== later.password);
  const certain = pairs.find(
    ([one, later]) =>
      one.type !== later.type || arePasswordsComparable([one.node, later.node], configurations),
  );
  const [first, other] = certain ?? pairs[0] ?? [];
  if (!first || !other) return undefined;
  if (!certain) return reportUncomparedPasswords([first.node, other.node], first.at);
  const sameType = first.type === other.type;
  return report(clusterFindings.authenticationDiffers, {
    summary: sameType
      ? `${name} has a different password on ${other.node} than on ${first.node}`
      : `${name} has auth_type ${first.type} on ${first.node} and ${other.type} on ${other.node}`,
    detail:
      'Each node drops the adverts of the other, so both become master (split brain).' +
      `${sameType ? ' Only the first eight bytes of a password are compared.' : ''}`,
    after: splitBrainIsFixed,
    at: first.at,
    notes: [
      {
        text: `${other.node}: ${sameType ? 'a different password' : `auth_type ${other.type}`}`,
        at: other.at,
      },
    ],
    help: 'use the same authentication on all nodes, or none',
  });
}

/**
 * Reports track_script entries that only some nodes have. A node without the entry keeps the VIPs even if the checked
 * service is down.
 */
function reportTrackScriptMismatch({ name, members }: FailoverInstance): Diagnostic[] {
  const scripts = new Set(
    members.flatMap(({ configured }) => configured.trackScripts.map((trackScript) => trackScript.name)),
  );
  return [...scripts].flatMap((script) => {
    const entryOf = ({ configured }: Member) =>
      configured.trackScripts.find((trackScript) => trackScript.name === script);
    const [tracking, without] = [members.filter(entryOf), members.filter((member) => !entryOf(member))];
    const entry = tracking[0] && entryOf(tracking[0]);
    if (without.length === 0 || !entry) return [];
    return report(clusterFindings.trackedOnSomeNodes, {
      summary: `${name} tracks ${script} on ${joinNodeNames(tracking)} only`,
      detail: `The VIPs can stay on ${joinNodeNames(without)}, or move there, regardless of the result of the check.`,
      at: entry.from.directive.span,
      notes: without.map((member) => ({
        text: `${member.node} does not track it`,
        at: getDirectivePosition(member),
      })),
      help: 'track it on all nodes, unless they are meant to differ',
    });
  });
}

/**
 * Reports an instance in which the lowest-priority node has a different nopreempt setting than the other nodes. The
 * setting has no effect on that node, because the node with the lowest priority never preempts. Nothing is reported if
 * a check has a weight, because the priorities can then change.
 */
function reportIneffectiveNopreempt(
  { name, members }: FailoverInstance,
  { hasWeight }: PriorityLookup,
): Diagnostic | undefined {
  if (members.some(hasWeight)) return undefined;
  const [highest, ...others] = [...members].sort(
    (a, b) => b.configured.priority.value - a.configured.priority.value,
  );
  const lowest = others.at(-1)?.configured.priority.value ?? Number.POSITIVE_INFINITY;
  const higherPriorityNodes = members.filter(({ configured }) => configured.priority.value > lowest);
  if (!highest || higherPriorityNodes.length === 0) return undefined;
  const hasNopreempt = ({ configured }: Member) => !configured.preempts.value;
  const higherNodesHaveNopreempt = higherPriorityNodes.every(hasNopreempt);
  if (!higherNodesHaveNopreempt && higherPriorityNodes.some(hasNopreempt)) return undefined;
  // Look for the `nopreempt` line, not for its effect. Keepalived ignores the line in a block with `state MASTER`,
  // but kp2pcm must not report it as missing there.
  const lacksNopreemptLine = ({ configured }: Member) =>
    findLinesByKeyword(configured.directive, 'nopreempt').length === 0;
  // A user may write nopreempt on some nodes of a VRRP instance and not on others. On a node with the lowest priority,
  // the setting makes no difference, because that node never preempts. The user may not know this. So kp2pcm prints a
  // message if that node's nopreempt setting differs from the setting of all higher-priority nodes.
  const hasIneffectiveSetting = (member: Member) =>
    higherNodesHaveNopreempt ? lacksNopreemptLine(member) : hasNopreempt(member);
  const affectedNodes = members.filter(
    (member) => !higherPriorityNodes.includes(member) && hasIneffectiveSetting(member),
  );
  const [first] = affectedNodes;
  if (!first) return undefined;
  const nodes = joinNodeNames(affectedNodes);
  if (higherNodesHaveNopreempt)
    return report(clusterFindings.nopreemptNotOnLowerNode, {
      summary: `nopreempt of ${name} is missing on ${nodes}`,
      detail: `This has no effect as long as no other node has a lower priority than ${first.node}.`,
      at: getDirectivePosition(highest, highest.configured.preempts.from),
      notes: affectedNodes.map((member) => ({
        text: `${member.node} lacks it`,
        at: getDirectivePosition(member),
      })),
      help: `write nopreempt on ${nodes} too, so that the behaviour stays the same if the priorities change`,
    });
  const line = first.configured.preempts.from;
  return (
    line &&
    report(clusterFindings.nopreemptOnLowerNode, {
      summary: `nopreempt of ${name} is only on ${nodes}, which has the lower priority`,
      detail:
        'nopreempt only prevents a node from taking over the VIPs from a node with a lower priority. ' +
        `${highest.node} still takes the VIPs back when it recovers. The translation does the same.`,
      at: line.directive.span,
      notes: [
        {
          text: `${highest.node} has the higher priority`,
          at: getDirectivePosition(highest, highest.configured.priority.from),
        },
      ],
      help: `to prevent the failback, write ${nameSettingsAgainstFailback(higherPriorityNodes.map(({ configured }) => configured))} on ${joinNodeNames(higherPriorityNodes)}`,
    })
  );
}

/**
 * Two functions that describe the priority of a node in a VRRP instance. `priorityOf` returns the priority while all
 * checks succeed. `hasWeight` is true if a weighted check can change that priority.
 */
interface PriorityLookup {
  readonly priorityOf: HealthyPriority;
  readonly hasWeight: (member: Member) => boolean;
}

/** True if an instance or its sync group has a track_* entry with a weight, so that the node's priority can change. */
function hasWeightedTrackEntry(
  { node, configured }: Member,
  syncGroups: FailoverGroup['syncGroups'],
): boolean {
  const ownGroups = syncGroups.filter((group) => group.node === node).map((group) => group.configured);
  const entriesOf = ({ trackScripts, trackInterfaces, trackProcesses, trackFiles, trackBfds }: TrackLists) =>
    [trackScripts, trackInterfaces, trackProcesses, trackFiles, trackBfds].flat();
  return [configured, ...ownGroups].flatMap(entriesOf).some(({ weight }) => weight !== 0);
}

/** Reports every inconsistency between the nodes' configurations of the same instance. */
export function checkConsistencyAcrossNodes(cluster: FailoverCluster): Diagnostic[] {
  const { configurations, groups } = removeNodesWithDuplicateConfig(cluster);
  const [first, second] = configurations;
  if (!first || !second) return [];
  // All nodes are assumed to run the same Keepalived release.
  const { release } = first;
  const configsWithInstances = configurations.filter(({ instances }) => instances.length > 0);
  const priorityOf = computePrioritiesWhenChecksSucceed(cluster);
  const areSeparate = createTestForSeparateClusters(cluster.configurations);
  const groupDiagnostics = groups.flatMap(({ name, instances, syncGroups }) => {
    const ranking = { priorityOf, hasWeight: (member: Member) => hasWeightedTrackEntry(member, syncGroups) };
    const nodes = new Set(instances.flatMap(({ members }) => members.map(({ node }) => node)));
    // List the nodes whose keepalived.conf has none of the VRRP instances of this failover group.
    const nodesWithoutInstance = configsWithInstances
      .map(({ node }) => node)
      // The given files may come from several clusters. Expect an instance only on the nodes of its own cluster.
      .filter((node) => !nodes.has(node) && [...nodes].some((memberNode) => !areSeparate(memberNode, node)));
    return instances.flatMap((instance) =>
      [
        reportIncompleteSyncGroup(name, instance, nodes),
        reportDifferentVirtualRouterIds(instance),
        reportDifferentVipLists(instance, false, release),
        reportDifferentVipLists(instance, true, release),
        ...reportDifferentPrefixLengths(instance),
        reportEqualPriorities(instance, release, ranking),
        reportMisleadingMasterState(instance, ranking),
        reportDifferentAdvertIntervals(instance),
        reportNodesThatLackVrrpInstance(instance, nodesWithoutInstance),
        reportDifferentInstanceNames(instance),
        reportDifferentVrrpVersions(instance),
        reportDifferentAuthentication(instance, configurations),
        ...reportTrackScriptMismatch(instance),
        reportIneffectiveNopreempt(instance, ranking),
      ].filter((found) => found !== undefined),
    );
  });
  const configsWithoutInstances =
    configsWithInstances.length > 0 ? configurations.filter(({ instances }) => instances.length === 0) : [];
  return [...groupDiagnostics, ...configsWithoutInstances.map(reportNodeWithoutVrrpInstance)];
}

function reportNodeWithoutVrrpInstance({ node, file, directives: [first] }: NodeConfiguration): Diagnostic {
  return report(clusterFindings.missingOnNode, {
    summary: `${file} has no vrrp_instance: ${node} never holds a VIP`,
    detail: 'The translation keeps all VIPs off this node.',
    at: first?.directive.span,
    help: 'if the node should hold VIPs, configure the instances there as well',
  });
}

/** Reports a node that configures some VRRP instances of a sync group, but lacks the given instance. */
function reportIncompleteSyncGroup(
  group: string,
  { name, members }: FailoverInstance,
  nodes: ReadonlySet<string>,
) {
  const without = [...nodes].filter((node) => !members.some((member) => member.node === node));
  if (without.length === 0) return undefined;
  return report(clusterFindings.partOfSyncGroup, {
    summary: `${name} of sync group ${group} is not configured on ${without.join(', ')}`,
    detail:
      'With Keepalived, such a node can be master of the other instances while another node is master of ' +
      'this one. Pacemaker keeps all instances together, and can run them on any of the nodes.',
    at: members[0]?.configured.directive.directive.span,
    help: 'configure all instances of the group on each of its nodes',
  });
}

function reportDifferentVirtualRouterIds({ name, members }: FailoverInstance) {
  const ids = new Set(members.map(({ configured }) => configured.virtualRouterId.value));
  if (ids.size < 2) return undefined;
  return report(clusterFindings.routerIdsDiffer, {
    summary: `${name} has virtual_router_ids ${[...ids].join(' and ')} on different nodes`,
    detail: 'The nodes ignore each other’s adverts, so each of them holds the VIPs (split brain).',
    after: splitBrainIsFixed,
    ...locateSettingOnEachNode(members, 'virtual_router_id', ({ virtualRouterId }) => virtualRouterId),
    help: 'if this is one instance, correct the virtual_router_id; otherwise give the instances different VIPs',
  });
}

/** Reports the VIPs that some nodes of an instance list and others do not, in a single message. */
function reportDifferentVipLists(
  { name, members, addresses, unassignable }: FailoverInstance,
  excluded: boolean,
  release: Release,
): Diagnostic | undefined {
  const differing = [...addresses, ...unassignable].flatMap(({ entries }) => {
    const listed = entries.filter(({ configured }) => configured.excluded === excluded);
    const without = members.filter(({ node }) => !listed.some((entry) => entry.node === node));
    const [first] = listed;
    // A VIP may be in virtual_ipaddress on one node and in virtual_ipaddress_excluded on another. Report it only once,
    // in the message about virtual_ipaddress.
    const isAlreadyReported =
      excluded && without.some(({ node }) => entries.some((entry) => entry.node === node));
    return first && without.length > 0 && !isAlreadyReported ? [{ first: first.configured, without }] : [];
  });
  const [firstDifference] = differing;
  if (!firstDifference) return undefined;
  const missingVipTexts = members.flatMap((member) => {
    const texts = differing.flatMap(({ first, without }) =>
      without.includes(member) ? first.address.text : [],
    );
    const more = texts.length > 5 ? ` and ${texts.length - 5} more` : '';
    return texts.length > 0 ? `${member.node} lacks ${texts.slice(0, 5).join(', ')}${more}` : [];
  });
  const keepalivedBehaviour = excluded
    ? 'Adverts do not contain excluded VIPs, so each node uses its own list.'
    : doesVersionRequireMatchingVipsInAdverts(release)
      ? 'A node ignores adverts whose VIPs differ from its own, so both nodes become master (split brain).'
      : 'One node is master, and holds only the VIPs in its own list.';
  return report(clusterFindings.addressesDiffer, {
    summary: `${name} has different ${excluded ? 'excluded VIPs' : 'VIPs'} on its nodes: ${missingVipTexts.join('; ')}`,
    detail: `${keepalivedBehaviour} Pacemaker runs the VIPs of all lists.`,
    after:
      !excluded && doesVersionRequireMatchingVipsInAdverts(release)
        ? 'After the migration, only one node holds them.'
        : undefined,
    at: firstDifference.first.from.directive.span,
    notes: firstDifference.without.map((member) => ({
      text: `the VIPs of ${member.node} are listed here`,
      at: getDirectivePosition(
        member,
        member.configured.addresses.find((address) => address.excluded === excluded)?.from,
      ),
    })),
    help: 'list the same VIPs on all nodes',
  });
}

function reportDifferentPrefixLengths({ addresses }: FailoverInstance): Diagnostic[] {
  return addresses.flatMap(({ first, entries }) => {
    const differing = entries.filter(({ configured }) => configured.prefixLength !== first.prefixLength);
    const node = entries.find(({ configured }) => configured === first)?.node;
    const entryOnSameNode = differing.find((entry) => entry.node === node);
    const other = entryOnSameNode ?? differing[0];
    if (!other) return [];
    const where = entryOnSameNode ? `in another line of ${other.node}` : `on ${other.node}`;
    return report(clusterFindings.prefixesDiffer, {
      summary: `${first.address.text} has prefix /${first.prefixLength} here and /${other.configured.prefixLength} ${where}`,
      detail: `Pacemaker uses /${first.prefixLength} on all nodes.`,
      at: first.from.directive.span,
      notes: [{ text: `${other.node} lists it here`, at: other.configured.from.directive.span }],
      help: entryOnSameNode ? 'list it once' : 'give it the same prefix length on all nodes',
    });
  });
}

/** Returns the nodes of a VRRP instance that have the highest priority while all checks succeed. */
function findHighestPriorityNodes(
  members: readonly Member[],
  priorityOf: HealthyPriority,
): readonly Member[] {
  const top = Math.max(...members.map(priorityOf));
  return members.filter((member) => priorityOf(member) === top);
}

/**
 * Returns a sentence that gives each node's priority including the weights of its checks. Returns an empty string if
 * the weights change no priority.
 */
function describePrioritiesWithWeights(members: readonly Member[], priorityOf: HealthyPriority): string {
  if (members.every((member) => priorityOf(member) === member.configured.priority.value)) return '';
  const priorities = members.map((member) => `${priorityOf(member)} on ${member.node}`);
  return `While all checks succeed, their weights make the priority ${priorities.join(' and ')}. `;
}

function reportEqualPriorities(
  { name, members }: FailoverInstance,
  release: Release,
  ranking: PriorityLookup,
): Diagnostic | undefined {
  const { priorityOf } = ranking;
  const top = findHighestPriorityNodes(members, priorityOf);
  const [first, second] = top;
  if (!first || !second) return undefined;
  const configuredPriority = first.configured.priority.value;
  const isWrittenAlike = top.every(({ configured }) => configured.priority.value === configuredPriority);
  return report(clusterFindings.equalPriorities, {
    summary: `${name} has priority ${isWrittenAlike ? configuredPriority : priorityOf(first)} on ${joinNodeNames(top, ' and ')}`,
    detail:
      `${isWrittenAlike ? '' : describePrioritiesWithWeights(top, priorityOf)}When these nodes ` +
      'start together or regain contact, Keepalived elects the one with the higher source address, ' +
      `but Pacemaker may choose another. ${describeEffectOfEqualPriorities(top, release, ranking)}.`,
    ...locateSettingOnEachNode(top, 'priority', ({ priority }) => priority),
    // Priority 255 is the limit, and it turns off weights and nopreempt.
    help:
      priorityOf(first) < ownerPriority - 1
        ? 'give the preferred node a higher priority'
        : 'lower the priority of the nodes that are not preferred',
  });
}

/** Describes what happens to the VIPs when Keepalived starts on one of several nodes with equal priority. */
function describeEffectOfEqualPriorities(
  tiedNodes: readonly Member[],
  release: Release,
  { hasWeight }: PriorityLookup,
): string {
  const isOwner = tiedNodes.some(({ configured }) => configured.priority.value === ownerPriority);
  if (tiedNodes.some(({ configured }) => startsAsMaster(configured, release))) {
    const from = isPriorityReducedWhenTwoNodesHave255(release)
      ? 'the other node'
      : 'a node with a lower source address';
    return (
      `With ${isOwner ? 'priority 255 and ' : ''}state MASTER, a node on which Keepalived starts takes ` +
      `over the VIPs from ${from}. Pacemaker leaves them on the active node`
    );
  }
  const until = !isOwner && tiedNodes.some(hasWeight) ? ' until a weight changes a priority' : '';
  return `At other times, the VIPs stay on the active node${until}`;
}

function reportMisleadingMasterState(
  { name, members }: FailoverInstance,
  { priorityOf }: PriorityLookup,
): Diagnostic | undefined {
  const all = members.filter(({ configured }) => configured.state.value === 'MASTER');
  const [[master, other], [top]] = [all, findHighestPriorityNodes(members, priorityOf)];
  if (other)
    return report(clusterFindings.severalMasters, {
      summary: `${name} is MASTER on ${joinNodeNames(all, ' and ')}`,
      detail: 'The state line only sets the initial state. The priorities decide which node becomes master.',
      isMinor: true,
      ...locateSettingOnEachNode(all, 'state', ({ state }) => state),
      help: 'write state MASTER only on the node with the highest priority, or BACKUP on all',
    });
  if (!master || !top || priorityOf(master) === priorityOf(top)) return undefined;
  return report(clusterFindings.masterNotHighest, {
    summary: `${name} is MASTER on ${master.node}, but ${top.node} has the higher priority`,
    detail: `${describePrioritiesWithWeights([master, top], priorityOf)}${
      top.configured.preempts.value
        ? 'The node with the highest priority takes over the VIPs. The translation follows the priorities.'
        : `Because of nopreempt, ${top.node} does not take the VIPs back when it recovers. The translation does the same, and otherwise follows the priorities.`
    }`,
    ...locateSettingOnEachNode([master, top], 'priority', ({ priority }) => priority),
    help: `if ${master.node} should hold the VIPs, give it the highest priority`,
  });
}

function reportDifferentAdvertIntervals({ name, members }: FailoverInstance): Diagnostic | undefined {
  const values = new Set(members.map(({ configured }) => configured.advertIntervalMs.value / 1000));
  if (values.size < 2 || members.some(({ configured }) => configured.version.value === 3)) return undefined;
  return report(clusterFindings.intervalsDiffer, {
    summary: `${name} has advert_int ${[...values].join(' and ')} on different nodes`,
    detail:
      'With VRRP version 2, a node drops adverts that have a different interval, so both nodes become master (split brain).',
    after: splitBrainIsFixed,
    ...locateSettingOnEachNode(members, 'advert_int', ({ advertIntervalMs: ms }) => ({
      ...ms,
      value: ms.value / 1000,
    })),
    help: 'use one advert_int on all nodes',
  });
}

function reportNodesThatLackVrrpInstance(
  { name, members }: FailoverInstance,
  without: readonly string[],
): Diagnostic | undefined {
  if (without.length === 0) return undefined;
  return report(clusterFindings.missingOnNode, {
    summary: `${name} is not configured on ${without.join(', ')}`,
    detail:
      'A node without the instance never holds its VIPs. The translation keeps the VIPs off such a node.',
    at: members[0]?.configured.directive.directive.span,
    help: 'if the node should hold these VIPs, configure the instance there as well',
  });
}

/**
 * Returns the source positions for a warning about a setting, such as `priority`, on several nodes. The line of the
 * first node is the main position of the warning. Each other node gets a note such as "priority of lb2 is 100".
 */
function locateSettingOnEachNode(
  members: readonly Member[],
  keyword: string,
  pick: (instance: VrrpInstance) => Setting<unknown>,
) {
  return findConfigLinesToShowInWarning(
    members,
    ({ node, configured }) => `${keyword} of ${node} is ${String(pick(configured).value)}`,
    (instance) => pick(instance).from,
  );
}
