/** A test input that may be selected for a slow test. `kinds` names the features that the input exercises. */
interface Candidate {
  readonly kinds: ReadonlySet<string>;
  /** The size of the input, as an estimate of how long it takes to test. */
  readonly length: number;
}

/**
 * Selects a few short test inputs that together exercise every feature that any of the candidates exercises. Features
 * listed in `alreadyCovered` are ignored.
 */
export function selectInputsCoveringAllFeatures<T extends Candidate>(
  candidates: readonly T[],
  alreadyCovered: readonly string[] = [],
): T[] {
  const uncovered = new Set(candidates.flatMap(({ kinds }) => [...kinds]));
  for (const kind of alreadyCovered) uncovered.delete(kind);
  const chosen: T[] = [];
  // Greedily select the input that covers the most remaining features per unit of length.
  while (uncovered.size > 0) {
    const computeCoveragePerLength = ({ kinds, length }: T) =>
      [...kinds].filter((kind) => uncovered.has(kind)).length / length;
    const best = candidates
      .map((candidate) => [candidate, computeCoveragePerLength(candidate)] as const)
      .reduce((most, next) => (next[1] > most[1] ? next : most));
    for (const kind of best[0].kinds) uncovered.delete(kind);
    chosen.push(best[0]);
  }
  // Drop each selected input whose features are all covered by the other selected inputs.
  return chosen.reduce((kept, candidate) => {
    const others = new Set([
      ...alreadyCovered,
      ...kept.flatMap((other) => (other === candidate ? [] : [...other.kinds])),
    ]);
    return [...candidate.kinds].every((kind) => others.has(kind))
      ? kept.filter((other) => other !== candidate)
      : kept;
  }, chosen);
}
