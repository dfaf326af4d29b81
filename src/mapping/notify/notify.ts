import { report } from '../../../grammar/source/diagnostic.ts';
import { type FailoverGroup, listInstanceConfigsOfAllNodes } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { Companion } from '../../companion/companion.ts';
import type { NodeConfiguration, NotifyScript } from '../../keepalived/node-configuration.ts';
import { type BoundDirective, findLinesByKeyword } from '../../keepalived/words/bound-directive.ts';
import type { ManualStep } from '../../plan/plan.ts';
import { needNoActionUnless } from '../../plan/workaround.ts';
import {
  buildOperationsThatIgnoreFailures,
  type Contribution,
  createClone,
  createCloneLimitedToNodes,
  createPrimitive,
  describeOriginOfClusterElement,
  explainLinesInReport,
  findGlobalDefsLines,
  listSourcePositions,
  type RuleOutcome,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import { hasNotifyFifo, isNotifyEventSupported, type MovingGroup } from '../model/moving-group.ts';
import {
  buildNotifyParameters,
  findVrrpBlocksWithNotifications,
  getUserAndGroupNames,
  listInstancesAndSyncGroup,
  listNotifyFifos,
  type NotifyMember,
  type NotifyOwner,
} from '../model/notify-owners.ts';
import type { PlacementContext, Rule, RuleContext } from '../rule.ts';
import { joinAsShellWords } from '../script-arguments.ts';
import { formatScriptSettings } from '../script-settings.ts';
import { cloudScriptRisk, findCloudCliCall, reportCloudCliCallsInNotifyScripts } from './cloud-addresses.ts';
import { type Notifier, orderNotifyScriptsAcrossNodes } from './release.ts';
import { configureServiceMonitoring } from './services-for-notify.ts';

const name = 'notify';

export const notify: Rule<PlacementContext> = {
  name,
  sentence:
    'a notify script is run by a cloned agent that tracks the state of each node; a member of the resource group notifies that agent when the group moves',
  translateToPacemaker(context) {
    const owners = findVrrpBlocksWithNotifications(
      context.cluster,
      context.groups,
      context.services.replaced,
    );
    const sourcesWithGroup = new Set(context.groups.map(({ source }) => source));
    const notifiers = owners.map((owner) => ({
      owner,
      id: context.ids.reserveId(`notify-${owner.name}`),
      member: context.ids.reserveId(`master-${owner.name}`),
    }));
    return [
      ...notifiers.map((notifier) => buildNotifyResources(notifier, context)),
      ...orderNotifyScriptsAcrossNodes(notifiers, context.ids),
      ...owners.flatMap((owner) => reportCloudCliCallsInNotifyScripts(owner, context.options.companion)),
      { outcomes: reportUselessNotifyDeletedLines(owners, context) },
      ...context.cluster.groups
        .filter((group) => !sourcesWithGroup.has(group))
        .map(reportNotifyScriptsWithoutResourceGroup),
    ];
  },
};

function buildNotifyResources({ owner, id, member }: Notifier, context: PlacementContext): Contribution {
  const { cluster, options, constraints } = context;
  const { group } = owner;
  const lines = owner.members.flatMap(({ configured }) => configured.scripts.map(({ from }) => from));
  const watched = configureServiceMonitoring(owner.group, id, context.services);
  const kind = owner.type === 'GROUP' ? 'sync group' : 'instance';
  const attributes = buildNotifyParameters(
    owner,
    cluster,
    constraints,
    watched.ruleWords,
    context.standbys.translateCommand,
  );
  const scripts = createPrimitive({
    id,
    agent: 'ocf:kp2pcm:notify',
    attributes,
    operations: buildOperationsThatIgnoreFailures('5s'),
    origin: describeOriginOfClusterElement(
      name,
      'equivalent',
      `runs the notify scripts of ${kind} ${owner.name}${explainNotifyParameters(attributes)}`,
      lines,
    ),
  });
  const messenger = createPrimitive({
    id: member,
    agent: 'ocf:kp2pcm:notify',
    attributes: { tell: id },
    operations: buildOperationsThatIgnoreFailures('10s'),
    origin: describeOriginOfClusterElement(
      name,
      'equivalent',
      `notifies ${id} when the group starts or stops on a node`,
      lines,
    ),
  });
  return {
    ...createCloneLimitedToNodes(
      scripts,
      group.nodes,
      cluster,
      (node) => `${node} does not configure ${owner.name}`,
    ),
    resources: [scripts, messenger, createClone(scripts)],
    orders: watched.orders,
    groupMembers: [{ group: group.id, place: 'notify', members: [member] }],
    outcomes: recordHowNotifyScriptsWereTranslated(owner, id, options.companion),
  };
}

/** Explains the parameters of the notify agent that have no counterpart in keepalived.conf. */
function explainNotifyParameters(attributes: Readonly<Record<string, string>>): string {
  return [
    'rules' in attributes ? '; rules= repeats the location rules, which decide FAULT and the priority' : '',
    Object.values(attributes).some((value) => /(?:^| )'?@/.test(value))
      ? '; the values after @NODE apply only to that node'
      : '',
  ].join('');
}

function recordHowNotifyScriptsWereTranslated(
  { members }: NotifyOwner,
  id: string,
  companion: Companion | undefined,
): RuleOutcome[] {
  return members.flatMap(({ configured }) => [
    ...configured.scripts.filter(isNotifyEventSupported).flatMap((script) => {
      const { event, from } = script;
      const isCloud = findCloudCliCall(script, companion) !== undefined;
      const kind = isCloud || event === 'fault' ? 'approximate' : 'equivalent';
      const reason = `${id} runs ${event === 'any' ? 'notify' : `notify_${event}`} ${eventDescriptions[event]}.${isCloud ? ` ${cloudScriptRisk}` : ''}`;
      return explainLinesInReport([from], kind, reason, isCloud ? cloudWorkaround : vipFailureWorkaround);
    }),
    ...explainLinesInReport(
      [findNotifyDeletedLineWithoutScript(configured)],
      'equivalent',
      `${id} reports DELETED ${eventDescriptions.deleted}.`,
    ),
  ]);
}

/**
 * Marks useless `notify_deleted` lines as not needed in the migration report. Without an argument, this keyword only
 * makes Keepalived send the state DELETED to the instance's notify scripts and FIFOs. It is useless if there are none.
 */
function reportUselessNotifyDeletedLines(
  notifyTargets: readonly NotifyOwner[],
  { groups }: RuleContext,
): RuleOutcome[] {
  const used = new Set(
    notifyTargets.flatMap(({ members }) => members.map(({ configured }) => configured.directive)),
  );
  const members = groups.flatMap(listInstancesAndSyncGroup).flatMap(({ members }) => members);
  return explainLinesInReport(
    members.flatMap(({ configured }) =>
      used.has(configured.directive) ? [] : findNotifyDeletedLineWithoutScript(configured),
    ),
    'not-needed',
    'This line made Keepalived report DELETED instead of FAULT when a reload had removed the instance. There is no script or FIFO to notify.',
  );
}

/**
 * Returns an instance's `notify_deleted` line if that line names no script. Such a line still has an effect: when a
 * reload removes the instance, Keepalived reports DELETED instead of FAULT.
 */
function findNotifyDeletedLineWithoutScript({ instance }: NotifyMember): BoundDirective | undefined {
  const hasCommand = instance?.notifyScripts.some(({ event }) => event === 'deleted');
  return hasCommand ? undefined : instance?.notifiesDeleted.from;
}

const cloudWorkaround = 'A manual step describes what to do.';
const vipFailureWorkaround = needNoActionUnless(
  'you want a notification when only a VIP fails. ' +
    'In that case, create an alert, which is notified of every failed monitor: ' +
    '`pcs alert create path=/usr/local/sbin/state-alert id=state`.',
);

const eventDescriptions: Record<NotifyScript['event'], string> = {
  master:
    'on the node where the resource group has started, after the VIPs are up and the scripts of the old node have started',
  backup:
    'on the node where the resource group has stopped, after the VIPs are removed, and on a node where the cluster starts',
  fault:
    'when a failed check or link, or another location rule, bans the node: at once if the resource group was active there, ' +
    'otherwise within five seconds. ' +
    'If only a VIP fails, the node becomes BACKUP, and then this or another node becomes MASTER',
  stop: 'when the node leaves the cluster or goes into standby, after the VIPs are removed',
  any: 'at every state change, with the type, name, state and priority as additional arguments',
  deleted:
    'when you delete the resource group and then delete or disable the notify clone (`pcs resource delete`). The active node reports BACKUP first',
  master_rx_lower_pri: '',
};

/**
 * Warns that the notify scripts of an instance will no longer run. The cluster runs notify scripts only for instances
 * that have a resource group. An instance has no resource group if all its VIPs already belong to other instances.
 */
function reportNotifyScriptsWithoutResourceGroup(group: FailoverGroup): Contribution {
  const instances = listInstanceConfigsOfAllNodes(group);
  const configured = [...instances, ...group.syncGroups.map((syncGroup) => syncGroup.configured)];
  const lines = configured.flatMap(({ notifyScripts }) =>
    notifyScripts.filter(isNotifyEventSupported).map(({ from }) => from),
  );
  const [first] = lines;
  if (!first) return {};
  const detail = `The VIPs of ${group.name} are in other resource groups, so ${group.name} has no resource group of its own.`;
  return {
    outcomes: explainLinesInReport(
      [...lines, ...instances.map(({ notifiesDeleted }) => notifiesDeleted.from)],
      'manual',
      `Nothing runs this command after the migration. ${detail}`,
      'If the command does something that must happen on one node at a time (a service, a mount, ' +
        'a route), make that a resource with systemd:NAME or an OCF agent. ' +
        'If it only informs people, make it an alert agent, which runs on every node as hacluster: ' +
        '`pcs alert create path=/usr/local/sbin/state-alert id=state`.',
    ),
    diagnostics: [
      report(pacemakerFindings.notifyByHand, {
        summary: `the notify scripts of ${group.name} are not carried over`,
        detail,
        at: first.directive.span,
        help: 'review the scripts before the migration. MIGRATION.md lists what to do for each script',
      }),
    ],
  };
}

const fifoRuleName = 'notify-fifo';

export const notifyFifo: Rule = {
  name: fifoRuleName,
  sentence: 'a FIFO for state changes, and the script that reads it, become a cloned agent',
  translateToPacemaker(context) {
    const { configurations } = context.cluster;
    const fifos = configurations.flatMap(listConfiguredFifos);
    // Nodes that configure a notify FIFO in the same way share one ocf:kp2pcm:fifo resource.
    const variants = groupByKey(fifos, ({ attributes }) => JSON.stringify(attributes));
    return [
      ...[...variants.values()].map((variant) => buildNotifyFifoResource(variant, context)),
      { outcomes: configurations.flatMap(recordHowFifoOptionsWereTranslated) },
      ...context.groupsWithOnlyDuplicateVips.map((group) => warnAboutLostFifoNotifications(group, context)),
    ];
  },
};

type ConfiguredFifo = ReturnType<typeof listConfiguredFifos>[number];

function listConfiguredFifos(configuration: NodeConfiguration) {
  return listNotifyFifos(configuration).map(({ path, user, script }, index) => {
    const attributes = {
      path: joinAsShellWords([path]),
      owner: joinAsShellWords(getUserAndGroupNames(user)),
      script: joinAsShellWords(script?.argv ?? []),
      script_user: joinAsShellWords(getUserAndGroupNames(script?.user)),
      ...(script && formatScriptSettings(configuration)),
    };
    const nonEmptyAttributes = Object.entries(attributes).filter(([, value]) => value !== '');
    const isCommon = index === 0 && configuration.globals.notifyFifo.path !== undefined;
    const keyword = isCommon ? 'notify_fifo' : 'vrrp_notify_fifo';
    const lines = findGlobalDefsLines(configuration, keyword, `${keyword}_script`);
    return {
      attributes: Object.fromEntries(nonEmptyAttributes),
      path,
      hasReader: script !== undefined,
      lines,
      configuration,
    };
  });
}

function buildNotifyFifoResource(
  variant: readonly [ConfiguredFifo, ...ConfiguredFifo[]],
  { cluster, ids }: RuleContext,
): Contribution {
  const [{ attributes, path, hasReader }] = variant;
  const id = ids.reserveId(`fifo-${path.replace(/^.*\//, '')}`);
  const lines = variant.flatMap((fifo) => fifo.lines);
  const why = `creates the FIFO ${path}${hasReader ? ' and starts its reader' : ''}`;
  const origin = describeOriginOfClusterElement(fifoRuleName, 'equivalent', why, lines);
  const agent = createPrimitive({ id, agent: 'ocf:kp2pcm:fifo', attributes, origin });
  // A node whose keepalived.conf was not given is assumed to have the same notify FIFO, so the FIFO resource runs there
  // too.
  const nodesWithoutFile = cluster.nodes.filter(({ file }) => file === undefined).map((node) => node.name);
  const fifoNodes = [...nodesWithoutFile, ...variant.map(({ configuration }) => configuration.node)];
  const reason = hasReader
    ? `The agent ${id} creates the FIFO, keeps it open and starts the script. The notify agents of the instances write to the FIFO.`
    : `The agent ${id} creates the FIFO and keeps it open. The notify agents of the instances write to ` +
      'it. The configuration names no reader, so the cluster starts none.';
  return {
    ...createCloneLimitedToNodes(
      agent,
      fifoNodes,
      cluster,
      (node) => `${node} does not configure ${path} in this way`,
    ),
    outcomes: explainLinesInReport(lines, 'equivalent', reason),
    manualSteps: hasReader ? [] : [createManualStepForFifoReader(path, lines)],
  };
}

function createManualStepForFifoReader(path: string, lines: readonly BoundDirective[]): ManualStep {
  return {
    title: `Keep the reader of ${path} running`,
    instruction:
      'The configuration does not name the program that reads this FIFO, ' +
      'so the cluster does not start it. If its unit starts or stops with keepalived.service (Wants, ' +
      'PartOf, BindsTo), remove that dependency and enable the unit on every node.',
    when: 'before',
    from: listSourcePositions(lines),
  };
}

/** Returns all lines that configure the FIFOs of a node. */
function findFifoLines(configuration: NodeConfiguration) {
  const keywords = ['notify_fifo', 'notify_fifo_script', 'vrrp_notify_fifo', 'vrrp_notify_fifo_script'];
  return findGlobalDefsLines(configuration, ...keywords);
}

/**
 * Creates the migration report entries for `notify_priority_changes` and `notify_fifo_script`. The report marks both
 * keywords as "not needed" if there is no FIFO for them to use.
 */
function recordHowFifoOptionsWereTranslated(configuration: NodeConfiguration): RuleOutcome[] {
  const keywords = ['vrrp_notify_priority_changes', 'notify_priority_changes'];
  const owners = [...configuration.instances, ...configuration.syncGroups];
  const changes = [
    ...findGlobalDefsLines(configuration, ...keywords),
    ...owners.flatMap(({ directive }) => findLinesByKeyword(directive, ...keywords)),
  ];
  const used = new Set(listConfiguredFifos(configuration).flatMap(({ lines }) => lines));
  const unused = findFifoLines(configuration).filter((line) => !used.has(line));
  return [
    ...explainLinesInReport(unused, 'not-needed', 'Without a FIFO, Keepalived never started the script.'),
    ...(hasNotifyFifo(configuration)
      ? explainLinesInReport(
          changes,
          'equivalent',
          'The notify agent of the instance writes a line to the FIFO within five seconds of a priority change.',
        )
      : explainLinesInReport(changes, 'not-needed', 'There is no FIFO to write priority changes to.')),
  ];
}

/**
 * Warns that an instance's state changes will no longer be written to the notify FIFO. The cluster derives these
 * changes from the instance's resource group. There is no such group if all its VIPs already belong to other instances.
 */
function warnAboutLostFifoNotifications(
  { source, nodes }: MovingGroup,
  { cluster }: RuleContext,
): Contribution {
  const hasAnyFifo = cluster.configurations.some(
    (configuration) => nodes.includes(configuration.node) && hasNotifyFifo(configuration),
  );
  if (!hasAnyFifo) return {};
  return {
    diagnostics: [
      report(pacemakerFindings.notifyByHand, {
        summary: `the state changes of ${source.name} are no longer written to the FIFO`,
        detail: `The VIPs of ${source.name} are in other resource groups, so ${source.name} has no resource group of its own.`,
        at: listInstanceConfigsOfAllNodes(source)[0]?.directive.directive.span,
        help: 'let the reader of the FIFO react to the instances that keep these VIPs',
      }),
    ],
  };
}
