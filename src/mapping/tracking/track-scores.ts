import type { LocationRule } from '../../plan/plan.ts';
import type { TrackEffect } from './tracking.ts';

/**
 * Keepalived's table of weights: by how much an object changes a node's score, with its sign, and in which state of the
 * object. While the state is unknown, the weight has no effect.
 */
export function conditionOf({ weight, reverse }: Pick<TrackEffect, 'weight' | 'reverse'>): {
  readonly score: LocationRule['score'];
  readonly when: 'up' | 'down';
} {
  if (weight === 0) return { score: '-INFINITY', when: reverse ? 'up' : 'down' };
  const sign = reverse ? -1 : 1;
  return weight > 0 ? { score: weight * sign, when: 'up' } : { score: weight * sign, when: 'down' };
}

/** How much weights change a node's priority. */
export function adjustmentOn(effects: readonly TrackEffect[], node: string) {
  const sum = {
    /** What never changes: the weights of BFD sessions that are always down, and of own interfaces, which must be up. */
    constant: 0,
    lowest: 0,
    highest: 0,
    /** The sum of all possible changes, without their signs. */
    reach: 0,
  };
  for (const effect of effects) {
    const { score, when } = conditionOf(effect);
    if (effect.node !== node || score === '-INFINITY') continue;
    const state = effect.isNeverUp ? 'down' : effect.isOwn ? 'up' : undefined;
    const constant = when === state ? score : 0;
    // The number in a file times its weight changes a priority by at most 253, up or down: beyond that it is FAULT, or limited.
    const most = state ? 0 : effect.kind === 'file' ? 253 : Math.abs(score);
    sum.constant += constant;
    sum.lowest += constant - (effect.kind === 'file' || score < 0 ? most : 0);
    sum.highest += constant + (effect.kind === 'file' || score > 0 ? most : 0);
    sum.reach += most;
  }
  return sum;
}
