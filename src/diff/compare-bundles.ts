import type { Plan } from '../plan/plan.ts';
import { addressChanges } from './address-changes.ts';
import { type ComparedArtefact, changedCommands, comparePlans, diffArtefacts } from './compare-plans.ts';
import type { Comparison } from './render.ts';
import { lossesOf, summaryOf } from './summary.ts';

/** One side, ready to be compared. */
export interface Compared {
  readonly plan?: Plan;
  readonly artefacts: readonly ComparedArtefact[];
  /** Paths of files of a bundle that are not as kp2pcm wrote them. */
  readonly edited?: readonly string[];
}

/** Everything that differs between two plans and their generated files. */
export function compareBundles(before: Compared, after: Compared): Comparison {
  const edited = [...(before.edited ?? []), ...(after.edited ?? [])];
  return {
    summary: [],
    commands: [],
    ...(before.plan && after.plan && compareMeaning(before.plan, after.plan)),
    artefacts: diffArtefacts(before.artefacts, after.artefacts),
    ...(edited.length > 0 && { edited }),
  };
}

function compareMeaning(before: Plan, after: Plan) {
  const changes = comparePlans(before, after);
  const losses = lossesOf(before, after);
  return {
    summary: summaryOf(before, after, changes),
    moves: addressChanges(before, after),
    commands: changedCommands(before, after),
    changes,
    ...(losses.length > 0 && { losses }),
  };
}
