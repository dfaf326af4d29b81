// The comments that tell an administrator how to compute a score again after an edit.

import type { Constraint } from '../../plan/plan.ts';
import { readyServiceRule } from '../../plan/ready-service.ts';
import { primaryMoveRule } from '../../plan/replication.ts';
import { serviceBonusStep } from '../../plan/service-score.ts';

const penalty = 'the penalty is at least the highest minus the lowest priority with its weights, plus 1';

export const serviceScoreFormula = `score = weight + the next multiple of ${serviceBonusStep} above the sum of the group's stickiness, weights and location scores, each without its sign and before this score raises it`;

/** Returns the formula of a location score, unless that score is a priority, a weight or infinite. */
export function describeLocationScore(constraint: Constraint): string | undefined {
  const { kind, origin } = constraint;
  if (!('score' in constraint) || typeof constraint.score !== 'number') return undefined;
  if (kind === 'prefers' && constraint.score > 1000)
    return 'score = priority + a multiple of 1000, so that no penalty makes the total negative, which bans a node';
  if (kind === 'unreported' && -constraint.score > serviceBonusStep)
    return `${penalty}, plus the scores of the group's services`;
  if (kind === 'unreported' || origin.rule === 'preempt-delay') return penalty;
  if (origin.rule === primaryMoveRule)
    return 'the penalty exceeds the stickiness and the lead of a promotion score';
  if (origin.rule === readyServiceRule)
    return 'the score is a constant above any difference of priorities and weights';
  return origin.rule === 'incomplete-group'
    ? 'the score is a constant above the total stickiness'
    : undefined;
}
