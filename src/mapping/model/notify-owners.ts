import type { FailoverCluster, MemberOf } from '../../cluster/failover-cluster.ts';
import type {
  NodeConfiguration,
  NotifyScript,
  ScriptUser,
  SyncGroup,
  VrrpInstance,
} from '../../keepalived/node-configuration.ts';
import type { Constraint } from '../../plan/plan.ts';
import { joinArguments, joinArgumentsPerNode } from '../script-arguments.ts';
import { formatUmask } from '../script-umask.ts';
import { isEventSupported, type MovingGroup } from './moving-group.ts';

/** What one node configures for an instance or a sync group: its notify scripts and mail. */
export interface NotifyMember extends Pick<SyncGroup, 'directive' | 'smtpAlert'> {
  readonly scripts: readonly NotifyScript[];
  /** Absent for a sync group. */
  readonly instance?: VrrpInstance;
}

/** An instance or a sync group that changes its state with a Pacemaker group and notifies scripts of it. */
export interface NotifyOwner {
  readonly type: 'INSTANCE' | 'GROUP';
  readonly name: string;
  readonly group: MovingGroup;
  readonly members: readonly MemberOf<NotifyMember>[];
}

/** The instances of a group in their order, then the sync group: Keepalived notifies in this order. */
export function notifyOwners(group: MovingGroup): NotifyOwner[] {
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

/** Owners with notify scripts or a FIFO, without the scripts whose service the cluster runs instead. */
export function findOwnersToNotify(
  cluster: FailoverCluster,
  groups: readonly MovingGroup[],
  replaced: ReadonlySet<NotifyScript>,
): NotifyOwner[] {
  const left = ({ node, configured }: MemberOf<NotifyMember>) => ({
    node,
    configured: { ...configured, scripts: configured.scripts.filter((script) => !replaced.has(script)) },
  });
  return groups
    .flatMap(notifyOwners)
    .map((owner) => ({ ...owner, members: owner.members.map(left) }))
    .filter(
      ({ members, group }) =>
        members.some(({ configured }) => configured.scripts.some(isEventSupported)) ||
        fifoPaths(cluster, group.nodes).some(({ configured }) => configured.length > 0),
    );
}

/** The FIFOs of one node for VRRP, in the order in which Keepalived writes to them. */
export function fifosOf({ globals }: NodeConfiguration) {
  return [globals.notifyFifo, globals.vrrpNotifyFifo].flatMap(({ path, ...rest }) =>
    path === undefined ? [] : [{ path, ...rest }],
  );
}

function fifoPaths(
  { configurations }: FailoverCluster,
  nodes: readonly string[],
): MemberOf<readonly string[]>[] {
  return configurations
    .filter(({ node }) => nodes.includes(node))
    .map((configuration) => ({
      node: configuration.node,
      configured: fifosOf(configuration).map(({ path }) => path),
    }));
}

/**
 * The parameters of ocf:kp2pcm:notify for an instance or a sync group. The agent derives FAULT and the effective priority
 * from the location rules of its group.
 *
 * @param serviceRules the words of rules for services that replace checks
 */
export function notifyParameters(
  { members, type, name, group }: NotifyOwner,
  cluster: FailoverCluster,
  constraints: readonly Constraint[],
  serviceRules: readonly string[],
): Record<string, string> {
  const users = members.flatMap(({ configured }) => configured.scripts.map(({ user }) => accountWords(user)));
  const [only, ...others] = new Set(
    users.map((user) => joinArgumentsPerNode([{ node: '', configured: user }]) ?? ''),
  );
  const common = others.length === 0 ? only : undefined;
  const words: Record<string, string | undefined> = {
    ...(type === 'GROUP' && { type }),
    name: joinArguments([name]),
    ...(type === 'INSTANCE' && {
      priority: perNode(members, ({ instance }) => [`${instance?.priority.value}`]),
    }),
    addresses: joinArguments(group.addresses.map(({ address }) => address.first.address.text)),
    user: common,
  };
  for (const event of ['master', 'backup', 'fault', 'stop', 'deleted', 'any']) {
    const parameter = event === 'any' ? 'notify' : `notify_${event}`;
    const find = ({ scripts }: NotifyMember) => scripts.find((script) => script.event === event);
    words[parameter] = perNode(members, (member) => find(member)?.argv ?? []);
    if (common === undefined)
      words[`${parameter}_user`] = perNode(members, (member) => accountWords(find(member)?.user));
  }
  words['deleted'] = perNode(members, (member) => (member.instance?.notifiesDeleted.value ? ['true'] : []));
  if (members.some(({ configured }) => configured.instance?.notifiesPriorityChanges.value))
    words['priority_changes'] = 'true';
  const rules = constraints.filter(({ resource }) => resource === group.id);
  words['rules'] = joinArgumentsPerNode(
    group.nodes.map((node) => ({
      node,
      configured: [...rules.flatMap((rule) => ruleWords(rule, node)), ...serviceRules],
    })),
  );
  words['umask'] = joinArgumentsPerNode(
    cluster.configurations
      .filter(({ node }) => group.nodes.includes(node))
      .map((configuration) => ({
        node: configuration.node,
        configured: [formatUmask(configuration) ?? []].flat(),
      })),
  );
  words['fifo'] = joinArgumentsPerNode(fifoPaths(cluster, group.nodes));
  return Object.fromEntries(
    Object.entries(words).filter((entry): entry is [string, string] => (entry[1] ?? '') !== ''),
  );
}

function perNode(
  members: readonly MemberOf<NotifyMember>[],
  words: (member: NotifyMember) => readonly string[],
): string | undefined {
  return joinArgumentsPerNode(
    members.map(({ node, configured }) => ({ node, configured: words(configured) })),
  );
}

/** User and group of a script as the agents expect them; if empty, the agents choose as Keepalived does. */
export function accountWords(account: ScriptUser | undefined): string[] {
  if (!account) return [];
  return account.group === undefined ? [account.user] : [account.user, account.group];
}

/** Four words: attribute, comparison, value, score. */
function ruleWords(rule: Constraint, node: string): string[] {
  if (rule.kind === 'prefers' || rule.kind === 'avoids' || rule.kind === 'unreported') return [];
  if (rule.node !== undefined && rule.node !== node) return [];
  if (rule.kind === 'score-attribute') return [rule.attribute, 'score', '-', '-'];
  return [rule.attribute, rule.operation, rule.value, String(rule.score)];
}
