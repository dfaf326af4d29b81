import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import {
  listInstanceConfigsOfAllNodes,
  listInstanceConfigsWithNodeNames,
} from '../../cluster/failover-cluster.ts';
import { ownerPriority } from '../../keepalived/instances/vrrp-instance.ts';
import { deriveLocationConstraintId } from '../../plan/element-ids.ts';
import type { Constraint } from '../../plan/plan.ts';
import {
  banFromOtherNodes,
  describeOriginOfClusterElement,
  explainLinesInReport,
  type RuleOutcome,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { computeNodeScores, type NodeScore } from '../model/scores.ts';
import { computeWeightRange, getEffectiveTrackEntries, type TrackEffect } from '../model/tracking.ts';
import type { Rule } from '../rule.ts';

const name = 'priority';

export const priority: Rule = {
  name,
  sentence:
    'a priority becomes the location score of the group on that node; nodes without the instance are banned',
  translateToPacemaker({ cluster, groups }) {
    return groups.map((group) => {
      const scores = computeNodeScores(group);
      const lines = listInstanceConfigsOfAllNodes(group.source).map(({ directive }) => directive);
      const preferences = scores.map((entry): Constraint => {
        const { node, score, instance } = entry;
        const from = [instance?.priority.from ?? lines[0]];
        const fidelity = group.following ? 'equivalent' : instance ? 'exact' : 'approximate';
        return {
          kind: 'prefers',
          id: deriveLocationConstraintId(group.id, node, score),
          resource: group.id,
          node,
          score,
          origin: describeOriginOfClusterElement(
            name,
            fidelity,
            describeReasonForLocationScore(group, entry),
            from,
          ),
        };
      });
      const why =
        'does not configure the instance; without this ban it would take over when the other nodes fail';
      const bans = banFromOtherNodes(group.id, group.nodes, cluster, (node) =>
        describeOriginOfClusterElement(name, 'exact', `${node} ${why}`, lines),
      );
      const differing = reportDifferingPriorities(group);
      const clamps = reportPriorityOutOfRange(group);
      return {
        constraints: [...preferences, ...bans],
        outcomes: recordHowPrioritiesWereTranslated(group, scores, differing.length > 0, clamps.length > 0),
        diagnostics: [...differing, ...clamps],
      };
    });
  },
};

function describeReasonForLocationScore(
  { id, following }: MovingGroup,
  { priority: configuredPriority, score, instance }: NodeScore,
): string {
  if (following) return `the same score on all nodes, because ${id} follows a resource`;
  if (!instance) return 'this peer has no file, so its score is derived from the state of the known node';
  if (configuredPriority === score)
    return instance.priority.from
      ? `priority ${configuredPriority}`
      : `priority ${configuredPriority}, the default`;
  if (configuredPriority === ownerPriority)
    return 'priority 255 (address owner): higher than all other scores, including weights';
  return score < Number(configuredPriority)
    ? `priority ${configuredPriority}, minus the weights of BFD sessions that are never up`
    : `priority ${configuredPriority}, raised so that no score can fall below zero`;
}

function recordHowPrioritiesWereTranslated(
  { id, source, following }: MovingGroup,
  scores: readonly NodeScore[],
  prioritiesDiffer: boolean,
  canLeaveRange: boolean,
): RuleOutcome[] {
  return listInstanceConfigsWithNodeNames(source).flatMap(({ node, configured }) => {
    const entry = scores.find((candidate) => candidate.node === node);
    const { from, value } = configured.priority;
    if (following) {
      const reason = `The VIPs of ${id} run where ${following.follows.value} is promoted, regardless of the priority.`;
      return explainLinesInReport([from], 'equivalent', reason);
    }
    if (prioritiesDiffer && entry?.instance !== configured) {
      const reason = `The group moves as a whole and uses the priority of its first instance, ${entry?.instance?.name}.`;
      return explainLinesInReport([from], 'approximate', reason, samePriority);
    }
    const owner =
      value === ownerPriority
        ? ' Priority 255 means that the node owns the address. In Pacemaker, that node only gets the highest score.'
        : '';
    const reason = `Location score ${entry?.score} of ${id} on ${node}.${owner}`;
    if (!canLeaveRange)
      return explainLinesInReport([from], entry?.score === entry?.priority ? 'exact' : 'equivalent', reason);
    const workaround =
      'No action is needed if the node with the higher score may win. ' +
      'To get the same behaviour as in Keepalived, ' +
      `${suggestHowToKeepPriorityInRange(getEffectiveTrackEntries(source).effects)}, and translate again.`;
    return explainLinesInReport([from], 'approximate', `${reason} ${clampReason}`, workaround);
  });
}

const samePriority =
  'No action is needed if the group may use that priority. Otherwise give all instances of the sync group the same priority on each node, and translate again.';

const clampExample =
  'Example: the active node reaches this limit, and then the other node does too. ' +
  'Keepalived leaves the VIPs where they are, but Pacemaker moves them to the node with the higher score.';

const clampReason =
  'Weights can push the priority outside the range 1 to 254. Keepalived limits it to that range, ' +
  `so nodes can become equal. Pacemaker’s scores have no such limit. ${clampExample}`;

/**
 * Warns about each member of a sync group whose priority on some node differs from that of the first member.
 */
function reportDifferingPriorities(group: MovingGroup): Diagnostic[] {
  const [anchor, ...others] = group.source.instances;
  return others.flatMap(({ name: instance, members }) => {
    const differing = members.find(({ node, configured }) => {
      const first = anchor?.members.find((member) => member.node === node);
      return first && first.configured.priority.value !== configured.priority.value;
    });
    if (!differing) return [];
    const { priority: configuredPriority, directive } = differing.configured;
    return report(pacemakerFindings.prioritiesDifferInSyncGroup, {
      summary: `on ${differing.node}, ${instance} has a different priority from ${anchor?.name} in the same sync group`,
      detail: `The group ${group.id} moves as a whole and uses the priority of ${anchor?.name}.`,
      at: (configuredPriority.from ?? directive).directive.span,
      help: 'give all members of a sync group the same priority on each node',
    });
  });
}

/**
 * Warns if weights can push two nodes to the same priority limit (1 or 254). Keepalived then treats the nodes
 * as equal, but their scores in Pacemaker still differ.
 */
function reportPriorityOutOfRange({ nodes, source }: MovingGroup): Diagnostic[] {
  const { effects } = getEffectiveTrackEntries(source);
  const adjustments = new Map(nodes.map((node) => [node, computeWeightRange(effects, node)]));
  const ranges = listInstanceConfigsWithNodeNames(source).flatMap(
    ({ node, configured: { priority: base, directive } }) => {
      const { lowest = 0, highest = 0 } = adjustments.get(node) ?? {};
      const at = (base.from ?? directive).directive.span;
      return base.value < ownerPriority
        ? [{ node, at, below: 1 - base.value - lowest, above: base.value + highest - 254 }]
        : [];
    },
  );
  // Keepalived limits priorities to the range 1 to 254, so it sees 254 and 260 as a tie. Pacemaker has no such limit
  // and prefers the node with 260. Look for nodes whose priorities can end up in such a tie.
  const nodesAtLimit = (['below', 'above'] as const)
    .map((end) =>
      ranges.flatMap(({ node, at, [end]: beyond }) => (beyond >= 0 ? [{ node, at, beyond }] : [])),
    )
    .find(
      (candidates) =>
        new Set(candidates.map(({ node }) => node)).size > 1 && candidates.some(({ beyond }) => beyond > 0),
    );
  if (!nodesAtLimit) return [];
  return [
    report(pacemakerFindings.clampLost, {
      summary: `weights can take the priority of ${source.name} below 1 or above 254 on more than one node`,
      detail:
        'Keepalived limits the priority to that range, so the nodes become equal and neither takes over. ' +
        'Pacemaker’s scores have no such limit, so the node with the higher score takes over. ' +
        `${clampExample}`,
      at: nodesAtLimit[0]?.at,
      help: suggestHowToKeepPriorityInRange(effects),
    }),
  ];
}

function suggestHowToKeepPriorityInRange(effects: readonly TrackEffect[]): string {
  return effects.some(({ kind, weight }) => kind === 'file' && weight !== 0)
    ? 'keep the values in tracked files so small that the effective priorities stay between 1 and 254'
    : 'choose priorities and weights whose sums stay between 1 and 254';
}
