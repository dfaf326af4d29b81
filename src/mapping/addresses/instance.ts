import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { defaultRelease, isReleaseAtLeast } from '../../../grammar/source/release.ts';
import {
  type FailoverCluster,
  listInstanceConfigsOfAllNodes,
  listNodesThatGroupInstancesDifferently,
} from '../../cluster/failover-cluster.ts';
import { keepalivedFindings } from '../../keepalived/findings.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  findListBlockEntries,
  walkDirectiveTree,
} from '../../keepalived/words/bound-directive.ts';
import type { TranslateOptions } from '../../plan/translate-options.ts';
import {
  type Contribution,
  describeOriginOfClusterElement,
  explainLinesInReport,
  findGlobalDefsLines,
  listSourcePositions,
  type RuleOutcome,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { getEffectiveTrackEntries, partialExample } from '../model/tracking.ts';
import type { Rule, RuleContext } from '../rule.ts';

const name = 'instance';

/**
 * Failures expire after a minute, because Keepalived does not remember failures either. The group has no
 * migration-threshold, because a few restarts of the network would then ban its VIPs from all nodes.
 */
const failureMetaAttributes = { 'failure-timeout': '60s' };

export const instance: Rule = {
  name,
  sentence:
    'a vrrp_instance becomes a resource group of its VIPs; the instances of a sync group share one resource group',
  translateToPacemaker({ cluster, groups, groupsWithOnlyDuplicateVips }) {
    const translatedGroups = new Set([...groups, ...groupsWithOnlyDuplicateVips].map(({ source }) => source));
    const instancesWithoutVips = cluster.groups
      .filter((group) => !translatedGroups.has(group))
      .flatMap(listInstanceConfigsOfAllNodes);
    const listeners = listEnabledSnmpAndDbusNotifications(cluster);
    return [
      ...groups.map(buildPacemakerResourceGroup),
      { outcomes: groupsWithOnlyDuplicateVips.flatMap(explainInstanceWithOnlyDuplicateVips) },
      ...instancesWithoutVips.map((configured) => reportInstanceWithoutVips(configured, listeners)),
    ];
  },
};

function buildPacemakerResourceGroup(group: MovingGroup): Contribution {
  const { id, source, addresses } = group;
  const instances = listInstanceConfigsOfAllNodes(source);
  const names = source.instances.map((member) => member.name).join(', ');
  const hasAddresses = addresses.length > 0;
  const why =
    source.syncGroups.length > 0
      ? `sync group ${source.name}: ${names} move together`
      : `instance ${source.name}: ${hasAddresses ? 'its VIPs move together' : 'the scripts, routes and rules of its active node'}`;
  const lines = instances.map(({ directive }) => directive);
  const origin = describeOriginOfClusterElement(name, 'equivalent', why, lines);
  return {
    resources: [
      {
        kind: 'group',
        id,
        members: [...new Set(addresses.map((address) => address.id))],
        meta: failureMetaAttributes,
        origin,
      },
    ],
    outcomes: instances.flatMap((configured) => explainTranslationOfInstance(configured, group)),
    ...(!hasAddresses && warnOfGroupWithoutVips(group, lines)),
  };
}

/**
 * Warns that a resource group without VIPs may start on a node other than the current MASTER during the migration.
 * migrate.sh recognises the MASTER by its VIPs, so it cannot find the MASTER of such a group.
 */
function warnOfGroupWithoutVips({ id, source }: MovingGroup, lines: readonly BoundDirective[]): Contribution {
  const detail =
    'Without a VIP, migrate.sh cannot find out which node is MASTER. At the cutover, ' +
    'Pacemaker starts the group on a node with the highest score and runs the scripts there. ' +
    'If another node was MASTER, whatever the scripts move is down for a few seconds.';
  const remedy = 'test what happens when the scripts run a second time on the MASTER';
  return {
    diagnostics: [
      report(pacemakerFindings.actsWithoutAddress, {
        summary: `${source.name} has no VIP; its scripts, routes and rules become the group ${id}`,
        detail,
        at: lines[0]?.directive.span,
        help: `migrate at a quiet time, and first ${remedy}`,
      }),
    ],
    manualSteps: [
      {
        title: `Choose a quiet time for ${source.name}`,
        instruction: `${detail} Before the migration, ${remedy}.`,
        when: 'before',
        from: listSourcePositions(lines),
      },
    ],
  };
}

function explainTranslationOfInstance(
  configured: VrrpInstance,
  { id, addresses }: MovingGroup,
): RuleOutcome[] {
  const start =
    configured.state.value === 'MASTER' ? 'The state only sets how a node' : 'BACKUP is how every node';
  const groupReason =
    addresses.length > 0
      ? `Becomes the group ${id}, which runs all VIPs of the instance on one node.`
      : `Becomes the group ${id}, which has no VIP and runs on one node.`;
  const routerIdReason =
    'This ID distinguished VRRP elections. Pacemaker uses the name of the group instead.';
  return [
    ...explainLinesInReport([configured.directive], 'equivalent', groupReason),
    ...explainLinesInReport([configured.virtualRouterId.from], 'not-needed', routerIdReason),
    ...explainLinesInReport(
      [configured.state.from],
      'not-needed',
      `${start} starts. As in Keepalived, the priorities decide which node is active.`,
    ),
  ];
}

function explainInstanceWithOnlyDuplicateVips({ source, duplicateVips }: MovingGroup): RuleOutcome[] {
  const needsManualWork = duplicateVips.some(({ otherInterface }) => otherInterface !== undefined);
  if (needsManualWork) return listInstanceConfigsOfAllNodes(source).flatMap(markInstanceForManualTranslation);
  return listInstanceConfigsOfAllNodes(source).flatMap(({ directive }) => [
    ...explainLinesInReport(
      [directive],
      'approximate',
      'All VIPs of this instance are already in other groups.',
      'No action is needed if the VIPs may move with those groups. Otherwise list each VIP only in the ' +
        'instance whose priority, checks and scripts should apply, and translate again.',
    ),
    ...explainLinesInReport(
      findLinesThatDefineOrPlaceVips(directive),
      'not-needed',
      'The VIPs of this instance move with other groups, and this line does not affect those groups.',
    ),
  ]);
}

/**
 * Returns the report entries for a vrrp_instance that the administrator must translate by hand. The report offers pcs
 * commands for the VIPs, the resource group and its location scores. Other lines, such as track_script, are marked as
 * manual work.
 */
function markInstanceForManualTranslation({ directive, priority }: VrrpInstance): RuleOutcome[] {
  const coveredLines = findLinesByKeyword(directive, ...basicInstanceKeywords);
  const workaround =
    'After you have created the VIP resources, add what the group needs: a location rule for a check or ' +
    'a link, `resource-stickiness` for nopreempt (`pcs resource meta`), or a resource for a route.';
  const lines = findLinesThatDefineOrPlaceVips(directive).filter(
    (line) => line !== priority.from && !coveredLines.includes(line),
  );
  const reasonStart = 'You must create the group manually, with the commands listed for its VIPs';
  return [
    ...explainLinesInReport([directive], 'manual', `${reasonStart}.`, workaround),
    ...explainLinesInReport(
      lines,
      'manual',
      `${reasonStart}. Those commands do not cover this line.`,
      workaround,
    ),
    ...explainLinesInReport(
      coveredLines,
      'not-needed',
      `${reasonStart}. Those commands cover everything that the cluster needs from this line.`,
    ),
    ...explainLinesInReport(
      [priority.from],
      'equivalent',
      `${reasonStart}. Those commands set a score for each priority.`,
    ),
  ];
}

/**
 * Lists the notification channels (SNMP traps and D-Bus signals) that are enabled for the state changes of all
 * instances.
 */
function listEnabledSnmpAndDbusNotifications({ configurations }: FailoverCluster): string[] {
  const listeners = { enable_traps: 'SNMP traps', enable_dbus: 'D-Bus signals' };
  return Object.entries(listeners).flatMap(([keyword, messages]) =>
    configurations.some((configuration) => findGlobalDefsLines(configuration, keyword).length > 0)
      ? messages
      : [],
  );
}

function reportInstanceWithoutVips(
  { name: instanceName, directive, smtpAlert }: VrrpInstance,
  listeners: readonly string[],
): Contribution {
  const lostNotifications = [...(smtpAlert.value ? ['mail'] : []), ...listeners];
  const detail =
    lostNotifications.length > 0
      ? 'There is nothing for Pacemaker to run. Keepalived reported the state changes of the instance by ' +
        `${lostNotifications.join(' and ')}. The cluster does not.`
      : 'There is nothing for Pacemaker to run, and nothing happens when the state of the instance changes.';
  const instanceReason = 'The instance has no VIP, so there is nothing for Pacemaker to run.';
  const lineReason = 'The instance has no VIP, so this line has no effect.';
  // Detect a nested block with an unknown keyword. Such a block makes Keepalived end the instance too early and miss
  // its VIPs. That mistake has its own message, so the "no VIP" warning is then left out.
  const isCutShort = directive.children.some(
    ({ verdict, directive: line }) => verdict?.kind === 'unknown' && line.block !== undefined,
  );
  return {
    outcomes: [
      ...explainLinesInReport([directive], 'not-needed', instanceReason),
      ...explainLinesInReport(findLinesThatDefineOrPlaceVips(directive), 'not-needed', lineReason),
    ],
    diagnostics: isCutShort
      ? []
      : [
          report(keepalivedFindings.noAddresses, {
            summary: `vrrp_instance ${instanceName} has no VIP`,
            detail,
            at: directive.directive.span,
            help: 'if the instance should have a VIP, add it to virtual_ipaddress',
          }),
        ],
  };
}

const basicInstanceKeywords =
  'state interface virtual_router_id virtual_ipaddress virtual_ipaddress_excluded'.split(' ');
/**
 * The vrrp_instance keywords that define the VIPs and choose their node. They have no effect on the cluster if the
 * instance gets no resource group, for example because it has no VIP.
 */
const groupKeywords = [
  ...basicInstanceKeywords,
  ...['priority', 'preempt', 'nopreempt', 'preempt_delay', 'dont_track_primary'],
];

function findLinesThatDefineOrPlaceVips(directive: BoundDirective): BoundDirective[] {
  const tracking = walkDirectiveTree(findLinesByKeyword(directive, 'track_script', 'track_interface'));
  return [
    ...findLinesByKeyword(directive, ...groupKeywords),
    ...[...tracking].filter(({ verdict }) => !verdict),
  ];
}

export const syncGroup: Rule = {
  name: 'sync-group',
  sentence:
    'a vrrp_sync_group becomes one resource group, so its members either all run on the same node or do not run at all',
  translateToPacemaker(context) {
    return {
      outcomes: explainTranslationOfSyncGroups(context),
      diagnostics: [
        ...reportWeightsIgnoredInSyncGroups(context),
        ...warnOfUnequalWeightsInSyncGroup(context),
      ],
    };
  },
};

function explainTranslationOfSyncGroups({ cluster, groups }: RuleContext): RuleOutcome[] {
  const groupOf = new Map(
    groups.flatMap((group) => group.source.syncGroups.map(({ configured }) => [configured, group] as const)),
  );
  return cluster.configurations.flatMap(({ syncGroups }) =>
    syncGroups.flatMap((configured) => {
      const { directive, countsMemberWeights } = configured;
      const group = groupOf.get(configured);
      const lines = [
        directive,
        ...findLinesByKeyword(directive, 'group'),
        ...findListBlockEntries(directive, 'group'),
      ];
      if (!group) return explainLinesInReport(lines, 'not-needed', 'No member of this sync group has a VIP.');
      const { id, source } = group;
      const together = `All members of the sync group form one resource group, ${id}, and run on the same node.`;
      const otherNodes = listNodesThatGroupInstancesDifferently(source).join(', ');
      return [
        ...explainLinesInReport(lines.slice(otherNodes === '' ? 0 : 1), 'equivalent', together),
        ...explainLinesInReport(
          otherNodes === '' ? [] : [directive],
          'approximate',
          `${together} Keepalived does not group all of these instances on ${otherNodes}. ` +
            'It can keep some of the VIPs there after a failure, whereas Pacemaker moves or stops them all.',
          'No action is needed if the instances belong together. Otherwise remove the sync group on all nodes, and translate again.',
        ),
        ...explainLinesInReport(
          [countsMemberWeights.from],
          'equivalent',
          `The weights of the members apply to the group ${id}.`,
        ),
      ];
    }),
  );
}

function reportWeightsIgnoredInSyncGroups({ groups, options }: RuleContext): Diagnostic[] {
  return groups.flatMap(({ source }) =>
    getEffectiveTrackEntries(source)
      .dropped.filter(({ isSyncWeight, isCounted }) => isSyncWeight && !isCounted)
      .map(({ from }) =>
        report(keepalivedFindings.syncWeightDropped, {
          summary: `a failure of ${from.directive.words[0].value} does not move ${source.name}`,
          detail:
            'Keepalived ignores the weights of the members of a sync group. The VIPs stay where they are when this check fails.',
          at: from.directive.span,
          help: supportsTrackingInSyncGroups(options)
            ? 'move the entry to the vrrp_sync_group'
            : 'add global_tracking to the vrrp_sync_group',
        }),
      ),
  );
}

/** True if a vrrp_sync_group can have its own track lists, which requires Keepalived 2.0. */
function supportsTrackingInSyncGroups({ keepalived = defaultRelease }: TranslateOptions): boolean {
  return isReleaseAtLeast(keepalived, '2.0.0');
}

/**
 * Warns if the instances of a sync group do not all give the same weight to a check. For example, VI_1 tracks a script
 * with weight -20, and VI_2 does not track it. When the script fails, Keepalived does not fail over, because VI_2 keeps
 * its priority. Pacemaker has one score for both instances together, so it may fail over.
 */
function warnOfUnequalWeightsInSyncGroup({ groups, options }: RuleContext): Diagnostic[] {
  return groups.flatMap(({ id, source }) =>
    [...getEffectiveTrackEntries(source).partial].map((from) =>
      report(pacemakerFindings.partialWeight, {
        summary: `the weight of ${from.directive.words[0].value} applies to some members of ${source.name} only`,
        detail:
          'Keepalived moves the group only if all of its members would move. ' +
          `In Pacemaker, the weight applies to the whole group ${id} and may move it. ${partialExample}`,
        at: from.directive.span,
        help: `track the object in ${supportsTrackingInSyncGroups(options) ? 'the vrrp_sync_group, or in ' : ''}every member with the same weight`,
      }),
    ),
  );
}
