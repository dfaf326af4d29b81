import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { configuredIn, type MemberOf } from '../../cluster/failover-cluster.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import type { MovingGroup } from '../addresses/moving-group.ts';
import { fatesOf } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule } from '../rule.ts';
import { adjustmentOn } from '../tracking/track-scores.ts';
import { trackingOf } from '../tracking/tracking.ts';
import { stays, takingAtStart } from './taking-back.ts';

export const preemption: Rule = {
  name: 'preemption',
  sentence: 'nopreempt becomes stickiness of the group, the default preempt becomes stickiness 0',
  apply({ groups }) {
    return groups.map((group) => {
      const { sticky, exact } = stays(group);
      const stickiness = sticky ? stickinessOf(group) : 0;
      const mixture = exact ? undefined : mixtureIn(group, sticky);
      const atStart = takingAtStart(group);
      const starting = new Set(atStart.map(({ configured }) => configured));
      const reason = [
        sticky
          ? `Stickiness ${stickiness} of the group: it stays where it is when the preferred node returns.`
          : 'Stickiness 0: the group goes back to the preferred node.',
        ...(mixture ? [mixture.example] : []),
      ];
      return {
        groupMeta: [{ group: group.id, meta: { 'resource-stickiness': String(stickiness) } }],
        fates: configuredIn(group.source).flatMap((configured) => {
          const words = starting.has(configured) ? [...reason, afterStart] : reason;
          const fate = words.length === 1 ? 'equivalent' : 'approximate';
          return fatesOf([configured.preempts.from], fate, words.join(' '), mixture?.wayOut ?? stayOrReturn);
        }),
        diagnostics: [...(mixture ? [mixture.diagnostic] : []), ...atStart.map(returnsAtStart)],
      };
    });
  },
};

const afterStart =
  'A Keepalived up to 1.4 that starts with state MASTER takes the addresses at once, in spite of nopreempt; in Pacemaker they stay where they are.';

const stayOrReturn =
  'Nothing needs doing if they may stay there. Otherwise remove nopreempt on every node, and translate again.';

function returnsAtStart({ configured, node }: MemberOf<VrrpInstance>): Diagnostic {
  return report(pacemakerFindings.nopreemptAfterStart, {
    summary: `nopreempt of ${configured.name} does not apply when ${node} starts: state MASTER`,
    detail: afterStart,
    at: configured.preempts.from?.directive.span,
    help: 'if they should go back to the preferred node, remove nopreempt on every node',
  });
}

/**
 * The number must exceed every difference of scores, weights included, and, summed over the members of the group, stay
 * below 1000000, which is INFINITY and would block `pcs resource move` (measured).
 */
function stickinessOf(group: MovingGroup): number {
  const { effects } = trackingOf(group.source);
  const weights = group.nodes.map((node) => adjustmentOn(effects, node));
  const reach = weights.reduce((sum, weight) => sum + weight.reach, 0);
  const needed = 255 + reach + Math.max(0, ...weights.map(({ constant }) => Math.abs(constant)));
  const members = Math.max(1, new Set(group.addresses.map(({ id }) => id)).size);
  const usual = Math.max(10_000, Math.ceil(needed / 1000) * 1000);
  return usual * members < 990_000 ? usual : Math.max(1, Math.floor(990_000 / members));
}

/** Where only some nodes or instances have nopreempt: what one stickiness for all of them changes, with the shortest example. */
function mixtureIn({ source }: MovingGroup, sticky: boolean) {
  const having = (preempts: boolean) =>
    source.instances
      .filter(({ members }) => members.every(({ configured }) => configured.preempts.value === preempts))
      .map(({ name }) => name);
  const [holding, preempting] = [having(false), having(true)];
  const instances = configuredIn(source);
  const { example, where, ...details } =
    holding.length + preempting.length === source.instances.length
      ? ofInstances(source.name, holding.join(' and '), preempting.join(' and '), sticky)
      : ofNodes(source.name, instances, sticky);
  const at = instances.find(({ preempts }) => !preempts.value)?.preempts.from?.directive.span;
  return {
    example,
    wayOut: `Nothing needs doing if the group may ${sticky ? 'stay where it is' : 'go back to the preferred node'}, whichever node that is. Otherwise use nopreempt ${where}, or nowhere, and translate again.`,
    diagnostic: report(pacemakerFindings.nopreemptOnSomeNodes, { at, ...details }),
  };
}

/**
 * A sync group takes over where all of its members would, so that one with nopreempt keeps it where it is (two daemons of
 * 2.2.7: the preferred node returned, and neither instance moved).
 */
function ofInstances(group: string, holding: string, preempting: string, sticky: boolean) {
  const example = sticky
    ? `A sync group moves only if all of its instances do, and ${holding} never takes the addresses back; neither does Pacemaker.`
    : `Example: the preferred node returns; in Keepalived ${holding} keeps the whole sync group where it is, Pacemaker moves it back.`;
  return {
    example,
    where: 'in all instances of the sync group',
    summary: `in ${group}, ${holding} has nopreempt and ${preempting} does not`,
    detail: `In Pacemaker the group has one stickiness. ${example}`,
    help: 'use nopreempt in all instances of a sync group, or in none',
  };
}

function ofNodes(group: string, instances: readonly VrrpInstance[], sticky: boolean) {
  const [best, example] = sticky
    ? [
        'The node with the highest priority has it: in Pacemaker no node takes the addresses back.',
        'Example: a node without nopreempt returns with a higher priority than the active node, or gets one by a weight; Keepalived moves the addresses there, Pacemaker does not.',
      ]
    : [
        'The node with the highest priority does not have it: in Pacemaker every node takes the addresses back.',
        'Example: a node with nopreempt returns with a higher priority than the active node, or gets one by a weight; Keepalived does not move the addresses, Pacemaker moves them there.',
      ];
  return {
    example: `Stickiness applies to all nodes; in Keepalived each node has its own setting. ${example}`,
    where: 'on all nodes, with state BACKUP',
    summary: `${group} has nopreempt on some nodes only`,
    detail: `${best} ${example}`,
    notes: instances
      .filter(({ preempts }) => preempts.value)
      .map(({ state, directive }) => ({
        text: 'nopreempt is missing here, or has no effect',
        at: (state.from ?? directive).directive.span,
      })),
    help: 'use nopreempt on all nodes with state BACKUP, or on none',
  };
}
