import { compareText, type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import {
  listInstanceConfigsOfAllNodes,
  listInstanceConfigsWithNodeNames,
  type MemberOf,
} from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { nameSettingsAgainstFailback } from '../../keepalived/instances/failback-advice.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import type { Constraint } from '../../plan/plan.ts';
import { needNoActionUnless } from '../../plan/workaround.ts';
import {
  type Contribution,
  createCloneLimitedToNodes,
  createPrimitive,
  describeOriginOfClusterElement,
  explainLinesInReport,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import {
  computeBaseScores,
  computeNodeScores,
  computePreemptDelays,
  findInstancesPreemptingAtStartup,
  translateNopreemptToStickiness,
} from '../model/scores.ts';
import { computeWeightRange, getEffectiveTrackEntries } from '../model/tracking.ts';
import { createOptionalOrderConstraint } from '../ordering.ts';
import type { PlacementContext, Rule, RuleContext } from '../rule.ts';

export const preemption: Rule = {
  name: 'preemption',
  sentence:
    'nopreempt becomes a high resource-stickiness of the group, and preempt (the default) becomes resource-stickiness 0',
  translateToPacemaker({ groups }) {
    return groups.map((group) => {
      const { sticky, exact } = translateNopreemptToStickiness(group);
      const stickiness = sticky ? computeStickiness(group) : 0;
      const mismatch = exact ? undefined : warnThatPreemptionSettingsDiffer(group, sticky);
      const atStart = findInstancesPreemptingAtStartup(group);
      const instancesAtStart = new Set(atStart.map(({ configured }) => configured));
      const effect = sticky
        ? 'The group has a high stickiness, so it stays where it is when the preferred node returns.'
        : 'The group has stickiness 0, so it fails back to the preferred node.';
      const reason = mismatch ? [effect, mismatch.example] : [effect];
      return {
        groupMeta: [{ group: group.id, meta: { 'resource-stickiness': String(stickiness) } }],
        outcomes: listInstanceConfigsOfAllNodes(group.source).flatMap((configured) => {
          if (group.following && configured.preempts.value)
            return explainLinesInReport([configured.preempts.from], 'approximate', effect, moveByHand);
          const words = instancesAtStart.has(configured) ? [...reason, startupDifference] : reason;
          const kind = words.length === 1 ? 'equivalent' : 'approximate';
          return explainLinesInReport(
            [configured.preempts.from],
            kind,
            words.join(' '),
            mismatch?.workaround ?? failbackWorkaround,
          );
        }),
        diagnostics: [
          ...(mismatch ? [mismatch.diagnostic] : []),
          ...atStart.map(reportNopreemptIgnoredAtStartup),
        ],
      };
    });
  },
};

const startupDifference =
  'Up to Keepalived 1.4, a node that starts with state MASTER takes the VIPs immediately, even with nopreempt. In Pacemaker, the VIPs stay where they are.';

const moveByHand =
  'A failback would move the primary. If you want that, move it yourself, as docs/guide/database.md describes.';

const failbackWorkaround =
  'No action is needed if the VIPs may stay there. Otherwise remove nopreempt on every node, and translate again.';

function reportNopreemptIgnoredAtStartup({ configured, node }: MemberOf<VrrpInstance>): Diagnostic {
  return report(pacemakerFindings.nopreemptAfterStart, {
    summary: `nopreempt of ${configured.name} does not apply when ${node} starts, because it has state MASTER`,
    detail: startupDifference,
    at: configured.preempts.from?.directive.span,
    help: 'if the VIPs should fail back to the preferred node, remove nopreempt on every node',
  });
}

/**
 * Computes the resource-stickiness that replaces nopreempt. To prevent failback, it should exceed any score difference
 * that priorities and tracking weights can cause between two nodes. `keepTotalStickinessFinite` may lower the value
 * later, when all members of the group are known.
 */
function computeStickiness(group: MovingGroup): number {
  const { effects } = getEffectiveTrackEntries(group.source);
  const weights = group.nodes.map((node) => computeWeightRange(effects, node));
  const reach = weights.reduce((sum, weight) => sum + weight.reach, 0);
  const needed = 255 + reach + Math.max(0, ...weights.map(({ constant }) => Math.abs(constant)));
  return Math.max(10_000, Math.ceil(needed / 1000) * 1000);
}

/**
 * Builds the warning for a group in which only some nodes or instances have nopreempt. Failback then changes with the
 * migration, because Pacemaker has one resource-stickiness for the whole resource group on all nodes.
 */
function warnThatPreemptionSettingsDiffer(group: MovingGroup, isFailbackDisabled: boolean) {
  const { source } = group;
  const listInstanceNames = (preempts: boolean) =>
    source.instances
      .filter(({ members }) => members.every(({ configured }) => configured.preempts.value === preempts))
      .map(({ name }) => name);
  const [nopreemptNames, preemptNames] = [listInstanceNames(false), listInstanceNames(true)];
  const instances = listInstanceConfigsOfAllNodes(source);
  const { example, where, ...details } =
    nopreemptNames.length + preemptNames.length === source.instances.length
      ? describeNopreemptMismatchInSyncGroup(
          source.name,
          nopreemptNames.join(' and '),
          preemptNames.join(' and '),
          isFailbackDisabled,
        )
      : describeNopreemptMismatchBetweenNodes(source.name, instances, isFailbackDisabled);
  const at = instances.find(({ preempts }) => !preempts.value)?.preempts.from?.directive.span;
  const takeover = isFailbackDisabled ? findTakeoverByWeight(group) : undefined;
  if (takeover) {
    const help =
      'remove the weights, so that a failed check always moves the VIPs, or remove nopreempt on all nodes';
    const detail =
      `If a check fails on ${takeover.from}, its weight lets ${takeover.to} take over today. In Pacemaker, nopreempt of ` +
      'the preferred node applies to all nodes, so the VIPs stay where the check fails.';
    return {
      example: detail,
      workaround: `To keep that failover, ${help}, and translate again.`,
      diagnostic: report(pacemakerFindings.nopreemptOnSomeNodes, {
        at,
        ...details,
        detail,
        help,
        effect: 'failover-is-lost',
      }),
    };
  }
  return {
    example,
    workaround: needNoActionUnless(
      `the group must ${isFailbackDisabled ? '' : 'not '}fail back to the preferred node. ` +
        `In that case, use nopreempt ${where}, or nowhere, and translate again.`,
    ),
    diagnostic: report(pacemakerFindings.nopreemptOnSomeNodes, { at, ...details }),
  };
}

/** Finds a node without nopreempt that takes the VIPs from a better node only when weights lower its priority. */
function findTakeoverByWeight({ source }: MovingGroup): { from: string; to: string } | undefined {
  const { effects } = getEffectiveTrackEntries(source);
  const nodes = [...groupByKey(listInstanceConfigsWithNodeNames(source), ({ node }) => node)].map(
    ([node, members]) => {
      const { lowest, highest } = computeWeightRange(effects, node);
      const priority = members[0].configured.priority.value;
      const preempts = members.every(({ configured }) => configured.preempts.value);
      return { node, preempts, best: priority + highest, worst: priority + lowest };
    },
  );
  return nodes.flatMap((to) =>
    nodes
      .filter((from) => from !== to && to.preempts && from.worst < to.best && to.best <= from.best)
      .map((from) => ({ from: from.node, to: to.node })),
  )[0];
}

/**
 * Describes a sync group in which only some instances have nopreempt. Keepalived moves a sync group only if
 * all members would move, so one member with nopreempt prevents the failback (observed with 2.2.7).
 */
function describeNopreemptMismatchInSyncGroup(
  group: string,
  nopreemptNames: string,
  preemptNames: string,
  sticky: boolean,
) {
  const example = sticky
    ? `A sync group moves only if all of its instances do, and ${nopreemptNames} never takes the VIPs back. Pacemaker does not move them back either.`
    : `Example: the preferred node returns. In Keepalived, ${nopreemptNames} keeps the whole sync group where it is, but Pacemaker moves the group back.`;
  return {
    example,
    where: 'in all instances of the sync group',
    summary: `in ${group}, ${nopreemptNames} has nopreempt and ${preemptNames} does not`,
    detail: `In Pacemaker, the whole group has one stickiness. ${example}`,
    help: 'use nopreempt in all instances of a sync group, or in none',
  };
}

function describeNopreemptMismatchBetweenNodes(
  group: string,
  instances: readonly VrrpInstance[],
  sticky: boolean,
) {
  const [best, example] = sticky
    ? [
        'The node with the highest priority has nopreempt, so in Pacemaker no node takes the VIPs back.',
        'Example: a node without nopreempt returns with a higher priority than the active node, ' +
          'or gains one through a weight. Keepalived moves the VIPs to that node, but Pacemaker does not.',
      ]
    : [
        'The node with the highest priority does not have nopreempt, so in Pacemaker every node takes the VIPs back.',
        'Example: a node with nopreempt returns with a higher priority than the active node, or gains ' +
          'one through a weight. Keepalived does not move the VIPs, but Pacemaker moves them to that node.',
      ];
  return {
    example: `Stickiness applies to all nodes, whereas in Keepalived each node has its own setting. ${example}`,
    where: 'on all nodes, with state BACKUP',
    summary: `${group} has nopreempt on some nodes only`,
    detail: `${best} ${example}`,
    notes: instances
      .filter(({ preempts }) => preempts.value)
      .map(({ state, directive }) => ({
        text: 'nopreempt is missing here, or has no effect',
        at: (state.from ?? directive).directive.span,
      })),
    help: `write ${nameSettingsAgainstFailback(instances)} on the nodes that still preempt, or remove nopreempt on all nodes`,
  };
}

type PreemptDelays = ReturnType<typeof computePreemptDelays>;

const name = 'preempt-delay';

export const preemptDelay: Rule<PlacementContext> = {
  name,
  sentence:
    'preempt_delay becomes a cloned agent that sets a node attribute while a node waits, and a location rule that lowers the score of that node',
  translateToPacemaker(context) {
    return context.groups.flatMap((group) => {
      const waits = computePreemptDelays(group);
      const outcomes = explainTranslationOfPreemptDelay(group, waits, context);
      return waits.length > 0 ? [...buildPreemptDelayResources(group, waits, context), outcomes] : [outcomes];
    });
  },
};

/**
 * Creates the ocf:kp2pcm:preempt-delay resources and the location rule that implement preempt_delay. Nodes share a
 * resource if they have the same delay and the same FAULT conditions.
 */
function buildPreemptDelayResources(
  group: MovingGroup,
  waits: PreemptDelays,
  context: PlacementContext,
): Contribution[] {
  const { id, source } = group;
  const { cluster, ids } = context;
  const lines = listInstanceConfigsOfAllNodes(source).map(({ preemptDelayMs }) => preemptDelayMs.from);
  const attribute = ids.reserveUniqueNodeAttributeName('kp_wait', id);
  const addresses = group.addresses.map(({ address }) => address.first.address.text).join(' ');
  const rules = context.constraints.filter(({ resource }) => resource === id);
  const nodeSettings = waits.map(({ node, delayS }) => {
    // Restart the failback delay after a node was banned, as Keepalived 2.2.7 does after FAULT (measured).
    const watch = delayS > 0 ? rules.flatMap((rule) => extractBanCondition(rule, node)).join(' ') : '';
    return { node, delayS, watch };
  });
  const variants = groupByKey(
    nodeSettings.sort((one, other) => compareText(one.node, other.node)),
    ({ delayS, watch }) => `${delayS} ${watch}`,
  );
  const agents = [...variants.values()].map((alike, place): Contribution => {
    const [{ node: first, delayS, watch }] = alike;
    const purpose =
      delayS > 0
        ? `${attribute} is 1 for ${delayS} s after a start or FAULT, then 0`
        : `${attribute} is always 0, because these nodes have no preempt_delay`;
    const agent = createPrimitive({
      id: ids.reserveId(`wait-${id}${place === 0 ? '' : `-${first}`}`),
      agent: 'ocf:kp2pcm:preempt-delay',
      attributes: {
        name: attribute,
        delay: String(delayS),
        ...(addresses !== '' && { addresses }),
        ...(watch !== '' && { watch }),
      },
      operations: '2s',
      origin: describeOriginOfClusterElement(name, 'equivalent', purpose, lines),
    });
    const nodes = alike.map(({ node }) => node);
    const onNodes = createCloneLimitedToNodes(
      agent,
      nodes,
      cluster,
      (node) => `${node} has a different delay for ${id}, or none`,
    );
    // Stop the VIPs before the preempt-delay resource. That resource cannot delete its node attribute on stop while the
    // node still holds a VIP.
    const orderOrigin = { ...agent.origin, why: `${id} stops before ${agent.id} does` };
    return { ...onNodes, orders: [createOptionalOrderConstraint(`${agent.id}-clone`, id, orderOrigin)] };
  });
  const rule: Constraint = {
    kind: 'rule',
    id: `${id}-wait`,
    resource: id,
    score: computeBaseScores(group).waiting,
    attribute,
    // Test for "not 0" rather than for 1, so that the rule also matches a node that lacks the node attribute. A node
    // that has just joined has no attribute yet, but must wait for preempt_delay too.
    operation: 'ne',
    value: '0',
    origin: describeOriginOfClusterElement(
      name,
      'equivalent',
      'a waiting node does not take the group from another node',
      lines,
    ),
  };
  return [{ constraints: [rule] }, ...agents];
}

/**
 * Returns the condition under which a location rule bans a node, such as `['kp_check_chk_nginx', 'eq', '1']`. Returns
 * an empty list if the rule never bans that node.
 */
function extractBanCondition(rule: Constraint, nodeName: string): string[] {
  if (rule.kind !== 'rule' && rule.kind !== 'score-attribute') return [];
  if (rule.node !== undefined && rule.node !== nodeName) return [];
  if (rule.kind === 'score-attribute') return [rule.attribute, 'eq', '-INFINITY'];
  return rule.score === '-INFINITY' ? [rule.attribute, rule.operation, rule.value] : [];
}

/** Lists the cases in which the cluster's failback delay differs from Keepalived's preempt_delay. */
function listPreemptDelayLimitations(
  group: MovingGroup,
  preemptDelays: PreemptDelays,
  { services }: RuleContext,
): string[] {
  if (group.following)
    return ['the VIPs follow a primary, so there is no automatic failback and no node waits'];
  if (preemptDelays.length === 0)
    return [
      'the preferred node has nopreempt, which applies to all nodes in the cluster, so there is no automatic failback and no node waits',
    ];
  const { effects } = getEffectiveTrackEntries(group.source);
  const cases: readonly (readonly [boolean, string])[] = [
    [
      effects.some(({ weight, isNeverUp, isOwn }) => weight !== 0 && !isNeverUp && !isOwn),
      'if only a weight had lowered the score of the preferred node, the group fails back as soon as the weight no longer applies',
    ],
    [
      listInstanceConfigsOfAllNodes(group.source).some(
        (instance) => instance.state.value === 'MASTER' && instance.preemptDelayMs.value > 0,
      ),
      'a node that starts with state MASTER waits, whereas Keepalived up to 1.4 takes the VIPs immediately',
    ],
    [
      services.all.some(({ dependentGroups }) =>
        dependentGroups.some((needed) => needed.group.id === group.id),
      ),
      'when a service that the cluster runs has recovered from a failure, the group fails back immediately',
    ],
    [
      group.nodes.length > 2,
      'if the active node fails while the preferred node is waiting, a third node takes over first, and the preferred node takes over after its delay',
    ],
  ];
  return cases.flatMap(([applies, words]) => (applies ? [words] : []));
}

/**
 * Returns the instructions for a manual failback. They include `pcs resource clear`, because before pcs 0.11, `pcs
 * resource move` leaves a constraint behind.
 */
function describeManualFailback(group: MovingGroup): string {
  const { id } = group;
  const [best] = computeNodeScores(group).sort((one, other) => other.score - one.score);
  return (
    'No action is needed if the group may move in these cases. ' +
    `Otherwise set ${nameSettingsAgainstFailback(listInstanceConfigsOfAllNodes(group.source))} on all nodes, and translate again. You then fail back ` +
    `manually: \`pcs resource move ${id} ${best?.node}\`, then \`pcs resource clear ${id}\`.`
  );
}

const formatClauseAsSentence = (clause: string) => `${clause[0]?.toUpperCase()}${clause.slice(1)}.`;

function explainTranslationOfPreemptDelay(
  group: MovingGroup,
  waits: PreemptDelays,
  context: RuleContext,
): Contribution {
  const isWaiting = waits.length > 0;
  const reasons = listPreemptDelayLimitations(group, waits, context);
  const text = reasons.map(formatClauseAsSentence);
  const { waiting } = computeBaseScores(group);
  if (isWaiting)
    text.unshift(
      `A node waits after a start or FAULT. During that time, its score for ${group.id} is lowered by ${-waiting}.`,
    );
  const kind = reasons.length > 0 ? 'approximate' : 'equivalent';
  const workaround = isWaiting
    ? describeManualFailback(group)
    : 'No action is needed if the group should stay where it is. If it should fail back after the delay, remove nopreempt on every node, and translate again.';
  const delays = listInstanceConfigsOfAllNodes(group.source).map(({ preemptDelayMs }) => preemptDelayMs);
  const outcomes = delays.flatMap(({ from, value }) =>
    value === 0
      ? explainLinesInReport([from], 'exact', 'As in Keepalived, there is no delay.')
      : explainLinesInReport([from], kind, text.join(' '), group.following ? moveByHand : workaround),
  );
  const delay = delays.find(({ from, value }) => from && value > 0);
  if (!delay || reasons.length === 0) return { outcomes };
  const diagnostic = report(pacemakerFindings.preemptDelayInPart, {
    summary: `preempt_delay does not apply to every failback of ${group.source.name}`,
    detail: reasons.map(formatClauseAsSentence).join(' '),
    at: delay.from?.directive.span,
    help: 'if that matters, use nopreempt and move the group back manually',
  });
  return { outcomes, diagnostics: [diagnostic] };
}
