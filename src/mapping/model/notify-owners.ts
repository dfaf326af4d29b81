import type { FailoverCluster, MemberOf } from '../../cluster/failover-cluster.ts';
import type {
  NodeConfiguration,
  NotifyScript,
  ScriptUser,
  SyncGroup,
  VrrpInstance,
} from '../../keepalived/node-configuration.ts';
import type { Constraint } from '../../plan/plan.ts';
import { joinAsShellWords, joinShellWordsPerNode } from '../script-arguments.ts';
import { formatUmask } from '../script-umask.ts';
import { isNotifyEventSupported, type MovingGroup } from './moving-group.ts';

/** The notify scripts and the mail setting that one node configures for an instance or a sync group. */
export interface NotifyMember extends Pick<SyncGroup, 'directive' | 'smtpAlert'> {
  readonly scripts: readonly NotifyScript[];
  /** The vrrp_instance that has these notify scripts. Absent if they belong to a sync group. */
  readonly instance?: VrrpInstance;
}

/** An instance or a sync group that can have notify scripts. Its state changes when its resource group moves. */
export interface NotifyOwner {
  readonly type: 'INSTANCE' | 'GROUP';
  readonly name: string;
  readonly group: MovingGroup;
  readonly members: readonly MemberOf<NotifyMember>[];
}

/**
 * Lists the instances of a resource group and then its sync group, which is the order in which Keepalived runs their
 * notify scripts.
 */
export function listInstancesAndSyncGroup(group: MovingGroup): NotifyOwner[] {
  const { instances, syncGroups, name } = group.source;
  const memberOf = ({ directive, smtpAlert, notifyScripts: scripts }: VrrpInstance | SyncGroup) => {
    return { directive, smtpAlert, scripts };
  };
  const owners = instances.map((instance): NotifyOwner => {
    const members = instance.members.map(({ node, configured }) => ({
      node,
      configured: { ...memberOf(configured), instance: configured },
    }));
    return { type: 'INSTANCE', name: instance.name, group, members };
  });
  if (syncGroups.length === 0) return owners;
  const members = syncGroups.map(({ node, configured }) => ({ node, configured: memberOf(configured) }));
  return [...owners, { type: 'GROUP', name, group, members }];
}

/**
 * Returns the instances and sync groups that have a notify script or a FIFO to notify. Scripts that a cluster service
 * replaces are left out.
 */
export function findInstancesAndSyncGroupsToNotify(
  cluster: FailoverCluster,
  groups: readonly MovingGroup[],
  replaced: ReadonlySet<NotifyScript>,
): NotifyOwner[] {
  const removeReplacedScripts = ({ node, configured }: MemberOf<NotifyMember>) => ({
    node,
    configured: { ...configured, scripts: configured.scripts.filter((script) => !replaced.has(script)) },
  });
  return groups
    .flatMap(listInstancesAndSyncGroup)
    .map((owner) => ({ ...owner, members: owner.members.map(removeReplacedScripts) }))
    .filter(
      ({ members, group }) =>
        members.some(({ configured }) => configured.scripts.some(isNotifyEventSupported)) ||
        listFifoPaths(cluster, group.nodes).some(({ configured }) => configured.length > 0),
    );
}

/**
 * Returns the FIFOs that receive the VRRP state changes of one node, in the order in which Keepalived writes to them.
 */
export function listNotifyFifos({ globals }: NodeConfiguration) {
  return [globals.notifyFifo, globals.vrrpNotifyFifo].flatMap(({ path, ...rest }) =>
    path === undefined ? [] : [{ path, ...rest }],
  );
}

function listFifoPaths(
  { configurations }: FailoverCluster,
  nodes: readonly string[],
): MemberOf<readonly string[]>[] {
  return configurations
    .filter(({ node }) => nodes.includes(node))
    .map((configuration) => ({
      node: configuration.node,
      configured: listNotifyFifos(configuration).map(({ path }) => path),
    }));
}

/**
 * Builds the parameters of ocf:kp2pcm:notify for an instance or a sync group. The agent derives FAULT and the effective
 * priority from the location rules of the resource group.
 * @param serviceRules These words are added to the agent's parameter `rules`. They describe the cluster services that
 * replace track scripts or tracked processes.
 */
export function buildNotifyParameters(
  { members, type, name, group }: NotifyOwner,
  cluster: FailoverCluster,
  constraints: readonly Constraint[],
  serviceRules: readonly string[],
): Record<string, string> {
  const users = members.flatMap(({ configured }) =>
    configured.scripts.map(({ user }) => listScriptUserAndGroup(user)),
  );
  const [only, ...others] = new Set(
    users.map((user) => joinShellWordsPerNode([{ node: '', configured: user }]) ?? ''),
  );
  const common = others.length === 0 ? only : undefined;
  const words: Record<string, string | undefined> = {
    ...(type === 'GROUP' && { type }),
    name: joinAsShellWords([name]),
    ...(type === 'INSTANCE' && {
      priority: buildPerNodeNotifyParameter(members, ({ instance }) => [`${instance?.priority.value}`]),
    }),
    addresses: joinAsShellWords(group.addresses.map(({ address }) => address.first.address.text)),
    user: common,
  };
  for (const event of ['master', 'backup', 'fault', 'stop', 'deleted', 'any']) {
    const parameter = event === 'any' ? 'notify' : `notify_${event}`;
    const find = ({ scripts }: NotifyMember) => scripts.find((script) => script.event === event);
    words[parameter] = buildPerNodeNotifyParameter(members, (member) => find(member)?.argv ?? []);
    if (common === undefined)
      words[`${parameter}_user`] = buildPerNodeNotifyParameter(members, (member) =>
        listScriptUserAndGroup(find(member)?.user),
      );
  }
  words['deleted'] = buildPerNodeNotifyParameter(members, (member) =>
    member.instance?.notifiesDeleted.value ? ['true'] : [],
  );
  if (members.some(({ configured }) => configured.instance?.notifiesPriorityChanges.value))
    words['priority_changes'] = 'true';
  const rules = constraints.filter(({ resource }) => resource === group.id);
  words['rules'] = joinShellWordsPerNode(
    group.nodes.map((node) => ({
      node,
      configured: [...rules.flatMap((rule) => encodeLocationRule(rule, node)), ...serviceRules],
    })),
  );
  words['umask'] = joinShellWordsPerNode(
    cluster.configurations
      .filter(({ node }) => group.nodes.includes(node))
      .map((configuration) => ({
        node: configuration.node,
        configured: [formatUmask(configuration) ?? []].flat(),
      })),
  );
  words['fifo'] = joinShellWordsPerNode(listFifoPaths(cluster, group.nodes));
  return Object.fromEntries(
    Object.entries(words).filter((entry): entry is [string, string] => (entry[1] ?? '') !== ''),
  );
}

function buildPerNodeNotifyParameter(
  members: readonly MemberOf<NotifyMember>[],
  words: (member: NotifyMember) => readonly string[],
): string | undefined {
  return joinShellWordsPerNode(
    members.map(({ node, configured }) => ({ node, configured: words(configured) })),
  );
}

/**
 * Returns the Unix user and group of a script as a list for an agent parameter. If the list is empty, the agent uses
 * Keepalived's default script user.
 */
export function listScriptUserAndGroup(account: ScriptUser | undefined): string[] {
  if (!account) return [];
  return account.group === undefined ? [account.user] : [account.user, account.group];
}

/** Encodes a location rule for the notify agent as four words: attribute, comparison, value and score. */
function encodeLocationRule(rule: Constraint, node: string): string[] {
  if (rule.kind === 'prefers' || rule.kind === 'avoids' || rule.kind === 'unreported') return [];
  if (rule.node !== undefined && rule.node !== node) return [];
  if (rule.kind === 'score-attribute') return [rule.attribute, 'score', '-', '-'];
  return [rule.attribute, rule.operation, rule.value, String(rule.score)];
}
