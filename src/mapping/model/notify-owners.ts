import type { FailoverCluster, MemberOf } from '../../cluster/failover-cluster.ts';
import type {
  NodeConfiguration,
  NotifyScript,
  ScriptUser,
  SyncGroup,
  VrrpInstance,
} from '../../keepalived/node-configuration.ts';
import type { Constraint } from '../../plan/plan.ts';
import { encodeArgumentsOfAllNodes, joinAsShellWords } from '../script-arguments.ts';
import { formatScriptSettings, scriptSettingNames } from '../script-settings.ts';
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
 * Lists the VRRP instances that form a resource group, followed by their sync group if there is one. Keepalived runs
 * their notify scripts in this order.
 */
export function listInstancesAndSyncGroup(resourceGroup: MovingGroup): NotifyOwner[] {
  const { instances, syncGroups, name } = resourceGroup.source;
  const memberOf = ({ directive, smtpAlert, notifyScripts: scripts }: VrrpInstance | SyncGroup) => {
    return { directive, smtpAlert, scripts };
  };
  const owners = instances.map((instance): NotifyOwner => {
    const members = instance.members.map(({ node, configured }) => ({
      node,
      configured: { ...memberOf(configured), instance: configured },
    }));
    return { type: 'INSTANCE', name: instance.name, group: resourceGroup, members };
  });
  if (syncGroups.length === 0) return owners;
  const members = syncGroups.map(({ node, configured }) => ({ node, configured: memberOf(configured) }));
  return [...owners, { type: 'GROUP', name, group: resourceGroup, members }];
}

/** Returns the notify scripts of all these nodes, without those for events that the cluster does not have. */
export function listSupportedScripts(members: NotifyOwner['members']): NotifyScript[] {
  return members.flatMap(({ configured }) => configured.scripts.filter(isNotifyEventSupported));
}

/**
 * Returns the instances and sync groups whose state changes must run a notify script or be written to a FIFO. A notify
 * script does not count if a Pacemaker resource replaces it.
 */
export function findVrrpBlocksWithNotifications(
  cluster: FailoverCluster,
  groups: readonly MovingGroup[],
  replacedScripts: ReadonlySet<NotifyScript>,
): NotifyOwner[] {
  const removeReplacedScripts = ({ node, configured }: MemberOf<NotifyMember>) => ({
    node,
    configured: {
      ...configured,
      scripts: configured.scripts.filter((script) => !replacedScripts.has(script)),
    },
  });
  return groups
    .flatMap(listInstancesAndSyncGroup)
    .map((owner) => ({ ...owner, members: owner.members.map(removeReplacedScripts) }))
    .filter(
      ({ members, group }) =>
        listSupportedScripts(members).length > 0 ||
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
 * Builds the parameters of ocf:kp2pcm:notify, the agent that runs the notify scripts of an instance or sync group.
 * @param serviceRules Tells the agent how a failed service changes the VRRP priority, for example "subtract 20 while
 * haproxy is stopped".
 */
export function buildNotifyParameters(
  { members, type, name, group }: NotifyOwner,
  cluster: FailoverCluster,
  constraints: readonly Constraint[],
  serviceRules: readonly string[],
  translateCommand: (argv: readonly string[]) => readonly string[],
): Record<string, string> {
  const users = members.flatMap(({ configured }) =>
    configured.scripts.map(({ user }) => getUserAndGroupNames(user)),
  );
  const [firstUser, ...others] = new Set(
    users.map((user) => encodeArgumentsOfAllNodes([{ node: '', configured: user }]) ?? ''),
  );
  const commonUser = others.length === 0 ? firstUser : undefined;
  const words: Record<string, string | undefined> = {
    ...(type === 'GROUP' && { type }),
    name: joinAsShellWords([name]),
    ...(type === 'INSTANCE' && {
      priority: buildNotifyParameterForEachNode(members, ({ instance }) => [`${instance?.priority.value}`]),
    }),
    addresses: joinAsShellWords(group.addresses.map(({ address }) => address.first.address.text)),
    user: commonUser,
  };
  for (const event of ['master', 'backup', 'fault', 'stop', 'deleted', 'any']) {
    const parameter = event === 'any' ? 'notify' : `notify_${event}`;
    const find = ({ scripts }: NotifyMember) => scripts.find((script) => script.event === event);
    words[parameter] = buildNotifyParameterForEachNode(members, (member) =>
      translateCommand(find(member)?.argv ?? []),
    );
    if (commonUser === undefined)
      words[`${parameter}_user`] = buildNotifyParameterForEachNode(members, (member) =>
        getUserAndGroupNames(find(member)?.user),
      );
  }
  words['deleted'] = buildNotifyParameterForEachNode(members, (member) =>
    member.instance?.notifiesDeleted.value ? ['true'] : [],
  );
  if (members.some(({ configured }) => configured.instance?.notifiesPriorityChanges.value))
    words['priority_changes'] = 'true';
  // Notify scripts expect a VRRP state and a priority, but Pacemaker has neither. So the resource agent that runs the
  // scripts derives them from the resource group's location rules, which are passed to it here. A rule that bans the
  // node means state FAULT. The scores of the other matching rules are added to the priority.
  const rules = constraints.filter(({ resource }) => resource === group.id);
  words['rules'] = encodeArgumentsOfAllNodes(
    group.nodes.map((node) => ({
      node,
      configured: [...rules.flatMap((rule) => formatLocationRuleForNotifyAgent(rule, node)), ...serviceRules],
    })),
  );
  for (const setting of scriptSettingNames)
    words[setting] = encodeArgumentsOfAllNodes(
      cluster.configurations
        .filter(({ node }) => group.nodes.includes(node))
        .map((configuration) => ({
          node: configuration.node,
          configured: [formatScriptSettings(configuration)[setting] ?? []].flat(),
        })),
    );
  words['fifo'] = encodeArgumentsOfAllNodes(listFifoPaths(cluster, group.nodes));
  return Object.fromEntries(
    Object.entries(words).filter((entry): entry is [string, string] => (entry[1] ?? '') !== ''),
  );
}

function buildNotifyParameterForEachNode(
  nodeConfigs: readonly MemberOf<NotifyMember>[],
  getValues: (member: NotifyMember) => readonly string[],
): string | undefined {
  return encodeArgumentsOfAllNodes(
    nodeConfigs.map(({ node, configured }) => ({ node, configured: getValues(configured) })),
  );
}

/**
 * Returns `[user]` or `[user, group]` for the Unix account that runs a script. Returns an empty list if no account is
 * given. The resource agent then uses Keepalived's default script user.
 */
export function getUserAndGroupNames(account: ScriptUser | undefined): string[] {
  if (!account) return [];
  return account.group === undefined ? [account.user] : [account.user, account.group];
}

/**
 * Converts a Pacemaker location rule to four words: node attribute, comparison, value and score. The resource agent
 * that runs notify scripts uses these words to work out a node's VRRP state and priority.
 */
function formatLocationRuleForNotifyAgent(rule: Constraint, node: string): string[] {
  if (rule.kind === 'prefers' || rule.kind === 'avoids' || rule.kind === 'unreported') return [];
  if (rule.node !== undefined && rule.node !== node) return [];
  if (rule.kind === 'score-attribute') return [rule.attribute, 'score', '-', '-'];
  return [rule.attribute, rule.operation, rule.value, String(rule.score)];
}
