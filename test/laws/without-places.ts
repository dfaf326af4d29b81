import type { Plan } from '../../src/plan/plan.ts';

/**
 * Returns a copy of a plan without the parts that change when configuration lines move: source locations, file names
 * and the plan ID. The outcomes become a sorted list of strings. Outcomes of `include` lines are dropped, so that a
 * configuration gives the same result after it is split into several files. The warnings are dropped too, because some
 * of them are about the files and the layout themselves.
 */
export function omitLocationsFromPlan(plan: Plan): unknown {
  const {
    planId: _id,
    sources: _sources,
    warnings: _warnings,
    inexact: _inexact,
    // The checksum of a script changes with its layout.
    scriptCopies: _scriptCopies,
    fates,
    nodes,
    ...rest
  } = plan;
  const sortedOutcomes = fates
    .filter(({ path }) => !path.startsWith('include'))
    .map(({ path, fate, reason, rule }) => stripSourceLocations(`${path} ${fate} ${reason} ${rule}`))
    .sort();
  const nodesWithoutFile = nodes.map(({ file: _file, ...node }) => node);
  return { ...(stripSourceLocations(rest) as object), nodes: nodesWithoutFile, fates: sortedOutcomes };
}

/**
 * Recursively removes the `from` fields, which contain source locations. Also replaces line numbers in texts: "line 12"
 * becomes "line N".
 */
function stripSourceLocations(value: unknown): unknown {
  if (typeof value === 'string') return value.replaceAll(/\bline \d+/g, 'line N');
  if (Array.isArray(value)) return value.map(stripSourceLocations);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([key]) => key !== 'from')
      .map(([key, field]) => [key, stripSourceLocations(field)]),
  );
}
