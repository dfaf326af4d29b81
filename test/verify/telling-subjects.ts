import { type ElectionGroup, listChecksWithEffectiveWeights } from '../../src/keepalived/election.ts';
import type { VerificationSubject } from '../../src/plan/pacemaker-state.ts';
import { runsEverything } from '../all-inputs.ts';

export type NamedSubject = readonly [name: string, subject: VerificationSubject];

/**
 * Selects a small set of clusters that together cover every kind of constraint, tracked object and preemption. With
 * KP2PCM_ALL=1, all clusters are selected.
 */
export function selectCoveringSubjects(subjects: readonly NamedSubject[]): readonly NamedSubject[] {
  if (runsEverything) return subjects;
  const candidates = subjects.map((subject) => ({ subject, traits: listClusterTraits(subject[1]) }));
  const coveredTraits = new Set<string>();
  const chosen: NamedSubject[] = [];
  for (;;) {
    const countNewTraits = ({ traits }: (typeof candidates)[number]) =>
      traits.filter((trait) => !coveredTraits.has(trait)).length;
    const best = candidates.reduce((one, other) =>
      countNewTraits(other) > countNewTraits(one) ? other : one,
    );
    if (countNewTraits(best) === 0) return chosen;
    chosen.push(best.subject);
    for (const trait of best.traits) coveredTraits.add(trait);
  }
}

function listClusterTraits({ plan, elections }: VerificationSubject): string[] {
  const constraints = plan.constraints.map((constraint) => {
    if (constraint.kind !== 'rule') return constraint.kind;
    const { score, operation, value } = constraint;
    return `${operation} ${value}: ${formatScoreSign(score)}`;
  });
  const colocations = plan.colocations.map(({ score }) => `next to: ${formatScoreSign(score)}`);
  const preemptionTraits = plan.instances.map(({ preempts }) => `preempts: ${preempts}`);
  const traits = [
    ...constraints,
    ...colocations,
    ...preemptionTraits,
    ...elections.flatMap(listTrackingTraits),
  ];
  return [...new Set([...traits, plan.nodes.length > 2 ? 'a quorum' : 'a pair'])];
}

function listTrackingTraits({ contenders }: ElectionGroup): string[] {
  return contenders.flatMap((contender) => [
    contender.syncGroup ? 'a sync group' : 'an instance',
    ...contender.members
      .flatMap((member) => listChecksWithEffectiveWeights(contender, member))
      .map(({ kind, weight, reverse }) => `${kind} ${Math.sign(weight)} ${reverse}`),
  ]);
}

function formatScoreSign(score: number | string): string {
  return typeof score === 'number' ? `${Math.sign(score)}` : score;
}
