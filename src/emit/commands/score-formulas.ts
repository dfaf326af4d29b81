// The comments that tell an administrator how to compute a score again after an edit.

import type { Constraint } from '../../plan/plan.ts';
import { primaryMoveRule } from '../../plan/replication.ts';

const penalty = 'the penalty is at least the highest minus the lowest priority with its weights, plus 1';

/** Returns the formula of a location score, unless that score is a priority, a weight or infinite. */
export function describeLocationScore(constraint: Constraint): string | undefined {
  const { kind, origin } = constraint;
  if (!('score' in constraint) || typeof constraint.score !== 'number') return undefined;
  if (kind === 'prefers' && constraint.score > 1000)
    return 'score = priority + a multiple of 1000, so that no penalty makes the total negative, which bans a node';
  if (kind === 'unreported' || origin.rule === 'preempt-delay') return penalty;
  if (origin.rule === primaryMoveRule)
    return 'the penalty exceeds the stickiness and the lead of a promotion score';
  return origin.rule === 'incomplete-group'
    ? 'the score is a constant above the total stickiness'
    : undefined;
}
