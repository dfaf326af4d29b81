import { type ElectionGroup, listEffectiveTrackedObjects } from '../../src/keepalived/election.ts';
import type { VerificationSubject } from '../../src/verify/compare.ts';

export type NamedSubject = readonly [name: string, subject: VerificationSubject];

/**
 * Selects a small set of clusters that together cover every kind of constraint, tracked object and preemption. With
 * KP2PCM_ALL=yes, all clusters are selected.
 */
export function selectCoveringSubjects(subjects: readonly NamedSubject[]): readonly NamedSubject[] {
  if (process.env['KP2PCM_ALL'] === 'yes') return subjects;
  const left = subjects.map((subject) => ({ subject, traits: traitsOf(subject[1]) }));
  const shown = new Set<string>();
  const chosen: NamedSubject[] = [];
  for (;;) {
    const countNewTraits = ({ traits }: (typeof left)[number]) =>
      traits.filter((trait) => !shown.has(trait)).length;
    const best = left.reduce((one, other) => (countNewTraits(other) > countNewTraits(one) ? other : one));
    if (countNewTraits(best) === 0) return chosen;
    chosen.push(best.subject);
    for (const trait of best.traits) shown.add(trait);
  }
}

function traitsOf({ plan, elections }: VerificationSubject): string[] {
  const constraints = plan.constraints.map((constraint) => {
    if (constraint.kind !== 'rule') return constraint.kind;
    const { score, operation, value } = constraint;
    return `${operation} ${value}: ${signOf(score)}`;
  });
  const colocations = plan.colocations.map(({ score }) => `next to: ${signOf(score)}`);
  const sticks = plan.instances.map(({ preempts }) => `preempts: ${preempts}`);
  const traits = [...constraints, ...colocations, ...sticks, ...elections.flatMap(listTrackingTraits)];
  return [...new Set([...traits, plan.nodes.length > 2 ? 'a quorum' : 'a pair'])];
}

function listTrackingTraits({ contenders }: ElectionGroup): string[] {
  return contenders.flatMap((contender) => [
    contender.syncGroup ? 'a sync group' : 'an instance',
    ...contender.members
      .flatMap((member) => listEffectiveTrackedObjects(contender, member))
      .map(({ kind, weight, reverse }) => `${kind} ${Math.sign(weight)} ${reverse}`),
  ]);
}

function signOf(score: number | string): string {
  return typeof score === 'number' ? `${Math.sign(score)}` : score;
}
