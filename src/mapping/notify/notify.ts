import { report } from '../../../grammar/source/diagnostic.ts';
import { configuredIn, type FailoverGroup } from '../../cluster/failover-cluster.ts';
import type { Companion } from '../../companion/companion.ts';
import type { NotifyScript } from '../../keepalived/node-configuration.ts';
import type { BoundDirective } from '../../keepalived/words/bound-directive.ts';
import { cloudCallOf, cloudFindings, cloudReason } from '../addresses/cloud-addresses.ts';
import { isRun } from '../addresses/moving-group.ts';
import { type Contribution, fatesOf, originOf, type RuleFate } from '../contribution.ts';
import { clonedOn, ignoringFailures, primitive } from '../elements.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule, RuleContext } from '../rule.ts';
import {
  type NotifyMember,
  type NotifyOwner,
  notifyOwners,
  notifyParameters,
  ownersToTell,
} from './notify-owners.ts';

const name = 'notify';

export const notify: Rule = {
  name,
  sentence:
    'a notify script is run by a cloned agent that keeps the state of each node; a member of the group notifies it of moves',
  apply(context) {
    const owners = ownersToTell(context.cluster, context.groups, context.services.replaced);
    const moving = new Set(context.groups.map(({ source }) => source));
    return [
      ...owners.map((owner) => build(owner, context)),
      ...owners.flatMap((owner) => cloudFindings(owner, context.options.companion)),
      { fates: unusedDeletions(owners, context) },
      ...context.cluster.groups.filter((group) => !moving.has(group)).flatMap(notCarriedOver),
    ];
  },
};

function build(
  owner: NotifyOwner,
  { cluster, ids, options, constraints: constraintsBefore }: RuleContext,
): Contribution {
  const id = ids.take(`notify-${owner.name}`);
  const member = ids.take(`master-${owner.name}`);
  const { group } = owner;
  const lines = owner.members.flatMap(({ configured }) => configured.scripts.map(({ from }) => from));
  const kind = owner.type === 'GROUP' ? 'sync group' : 'instance';
  const scripts = primitive({
    id,
    agent: 'ocf:kp2pcm:notify',
    attributes: notifyParameters(owner, cluster, constraintsBefore),
    operations: ignoringFailures('5s'),
    origin: originOf(name, 'equivalent', `runs the notify scripts of ${kind} ${owner.name}`, lines),
  });
  const messenger = primitive({
    id: member,
    agent: 'ocf:kp2pcm:notify',
    attributes: { tell: id },
    operations: ignoringFailures('10s'),
    origin: originOf(name, 'equivalent', `notifies ${id} when the group starts or stops on a node`, lines),
  });
  const { resources, constraints } = clonedOn(
    scripts,
    group.nodes,
    cluster,
    (node) => `${node} does not configure ${owner.name}`,
  );
  return {
    resources: [...resources.slice(0, 1), messenger, ...resources.slice(1)],
    groupMembers: [{ group: group.id, place: 'notify', members: [member] }],
    constraints,
    fates: scriptFates(owner, id, options.companion),
  };
}

function scriptFates({ members }: NotifyOwner, id: string, companion: Companion | undefined): RuleFate[] {
  return members.flatMap(({ configured }) => [
    ...configured.scripts.filter(isRun).flatMap((script) => {
      const { event, from } = script;
      const isCloud = cloudCallOf(script, companion) !== undefined;
      const fate = isCloud || event === 'fault' ? 'approximate' : 'equivalent';
      const reason = `${id} runs it ${whens[event]}.${isCloud ? ` ${cloudReason}` : ''}`;
      return fatesOf([from], fate, reason, isCloud ? cloudWayOut : failedAddresses);
    }),
    ...fatesOf([bareDeleted(configured)], 'equivalent', `${id} reports DELETED ${whens.deleted}.`),
  ]);
}

/** Lines without effect, since there is neither a script nor a FIFO to notify. */
function unusedDeletions(told: readonly NotifyOwner[], { groups }: RuleContext): RuleFate[] {
  const used = new Set(told.flatMap(({ members }) => members.map(({ configured }) => configured.directive)));
  const members = groups.flatMap(notifyOwners).flatMap(({ members }) => members);
  return fatesOf(
    members.flatMap(({ configured }) => (used.has(configured.directive) ? [] : bareDeleted(configured))),
    'not-needed',
    'It made Keepalived report DELETED instead of FAULT when a reload had removed the instance. No script and no FIFO is notified.',
  );
}

/** notify_deleted without a command: the keyword still makes Keepalived report DELETED instead of FAULT. */
function bareDeleted({ instance }: NotifyMember): BoundDirective | undefined {
  const hasCommand = instance?.notifyScripts.some(({ event }) => event === 'deleted');
  return hasCommand ? undefined : instance?.notifiesDeleted.from;
}

const cloudWayOut = 'A manual step says what to do about it.';
const failedAddresses =
  'Nothing needs doing unless you need a notification when only an address fails. Then create an alert, which is notified of every failed monitor: `pcs alert create path=/usr/local/sbin/state-alert id=state`.';

const whens: Record<NotifyScript['event'], string> = {
  master: 'where the group has started, after its addresses',
  backup: 'where the group has stopped, after its addresses, and where the cluster starts',
  fault:
    'where a location rule forbids the node: at once if the group was active there, otherwise within five seconds. If only an address fails, the node becomes BACKUP, and then this or another node MASTER',
  stop: 'where the node leaves the cluster or goes into standby, after the addresses have stopped',
  any: 'at each of these changes, with type, name, state and priority as further arguments',
  deleted:
    'when it stops because it has been deleted or disabled, after the group has been deleted (`pcs resource delete`, the group first). On the active node, BACKUP is reported before',
  master_rx_lower_pri: '',
};

/** Instances whose addresses are all in other groups: Pacemaker has no group that moves with them. */
function notCarriedOver(group: FailoverGroup): Contribution[] {
  const instances = configuredIn(group);
  const configured = [...instances, ...group.syncGroups.map((syncGroup) => syncGroup.configured)];
  const lines = configured.flatMap(({ notifyScripts }) =>
    notifyScripts.filter(isRun).map(({ from }) => from),
  );
  const [first] = lines;
  if (!first) return [];
  const detail = `The addresses of ${group.name} are in other groups, so no group in Pacemaker moves with it.`;
  return [
    {
      fates: fatesOf(
        [...lines, ...instances.map(({ notifiesDeleted }) => notifiesDeleted.from)],
        'manual',
        `Nothing runs this command after the migration. ${detail}`,
        'Make what must happen on one node at a time (a service, a mount, a route) a resource: systemd:NAME, or an agent. Make what only informs people an alert agent, which runs on every node as hacluster: `pcs alert create path=/usr/local/sbin/state-alert id=state`.',
      ),
      diagnostics: [
        report(pacemakerFindings.notifyByHand, {
          summary: `the notify scripts of ${group.name} are not carried over`,
          detail,
          at: first.directive.span,
          help: 'see what the scripts do before the migration; the report lists what to do for each',
        }),
      ],
    },
  ];
}
