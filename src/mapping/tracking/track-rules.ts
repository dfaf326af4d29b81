import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { configuredIn } from '../../cluster/failover-cluster.ts';
import type { BfdInstance } from '../../keepalived/tracking/bfd-instance.ts';
import { locationId } from '../../plan/element-ids.ts';
import type { MovingGroup } from '../addresses/moving-group.ts';
import { type Contribution, fatesOf, originOf } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule } from '../rule.ts';
import { detectionMs, files, links, pings, processes, scripts, sessions } from './check-kinds.ts';
import { checkRule } from './check-rule.ts';
import { entryLineFates } from './definition-fates.ts';
import { conditionOf } from './track-scores.ts';
import { type TrackEffect, trackingOf } from './tracking.ts';

/** Tracked objects become agents, node attributes and location rules. */
export const trackRules: readonly Rule[] = [
  checkRule(scripts, ({ groups }) => ({
    fates: groups
      .flatMap(({ source }) => trackingOf(source).dropped)
      .flatMap(({ from, reason }) => fatesOf([from], 'ignored', reason)),
  })),
  checkRule(links, ({ groups }) => ({
    fates: fatesOf(
      groups
        .flatMap(({ source }) => configuredIn(source))
        .map((instance) => instance.tracksOwnInterface.from),
      'exact',
      'The instance’s own interface is not monitored.',
    ),
  })),
  checkRule(files),
  checkRule(processes),
  checkRule(sessions, ({ groups, checks }) => [
    ...groups.flatMap((group) => {
      const neverUp = trackingOf(group.source).effects.filter(({ isNeverUp }) => isNeverUp);
      return neverUp.map((effect) => countAsDown(group, effect));
    }),
    { diagnostics: checks.sessions.flatMap(({ variants: [first] }) => noticedLater(first?.definition)) },
  ]),
  checkRule(pings),
];

/** A session that Keepalived never opens is always down: with weight 0 the group never runs on its node. */
function countAsDown(group: MovingGroup, effect: TrackEffect): Contribution {
  const { id } = group;
  const { name, node, from } = effect;
  const { score, when } = conditionOf(effect);
  const isBanned = score === '-INFINITY' && when === 'down';
  const counts = isBanned
    ? `which keeps ${id} away from ${node}`
    : when === 'up'
      ? 'so it has no effect'
      : `which the score of ${id} on ${node} includes`;
  const reason = `The session is never opened and always down, ${counts}.`;
  const origin = originOf('track-bfd', 'exact', `the BFD session ${name} is never up there`, from);
  return {
    constraints: isBanned
      ? [{ kind: 'avoids', id: locationId(id, node, score), resource: id, node, origin }]
      : [],
    fates: entryLineFates(effect, group, { fate: 'exact', reason }),
  };
}

function noticedLater({ name, session, directive }: Partial<BfdInstance> = {}): Diagnostic | [] {
  if (!session) return [];
  return report(pacemakerFindings.bfdByPing, {
    summary: `bfd_instance ${name} becomes a ping of ${session.neighbor.text}`,
    detail: `The session noticed a failure after ${detectionMs(session)} ms; by its settings the ping notices it within about 2 to 4 seconds, and does not test whether the neighbour forwards packets.`,
    at: directive?.directive.span,
    help: 'if that is too slow, run a BFD daemon such as that of FRR, and track a vrrp_script that queries it',
  });
}
