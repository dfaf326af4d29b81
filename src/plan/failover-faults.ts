import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../grammar/source/grouped.ts';
import { type FailoverFault, placeOf } from './plan.ts';

/**
 * Merges identical messages about problems of the existing failover into the first one, and adds the other locations to
 * it as notes. Messages with different suggested fixes stay separate. The order is kept.
 */
export function mergeDuplicateProblems(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const alike = groupedBy(
    diagnostics.filter(({ isOfToday }) => isOfToday),
    ({ summary, detail, help, suggestion }) => JSON.stringify([summary, detail, help, suggestion]),
  );
  const others = new Map([...alike.values()].map(([first, ...rest]) => [first, rest]));
  return diagnostics.flatMap((diagnostic) => {
    if (!diagnostic.isOfToday) return diagnostic;
    const further = others.get(diagnostic)?.map(({ at }) => ({ text: 'the same here', ...(at && { at }) }));
    return further ? { ...diagnostic, notes: [...diagnostic.notes, ...further] } : [];
  });
}

/**
 * Ranks a problem by severity: split brain (0), a node that can never take over (1), then the rest, such as an
 * ineffective check (2).
 */
const rankBySeverity = ({ code }: Diagnostic) =>
  /^KP2(?:03|04|08|13|14|15)$/.test(code) ? 0 : /^KP(?:146|158|222|223|358)$/.test(code) ? 1 : 2;

/** Extracts the problems of the existing Keepalived setup from the messages, with the most severe problem first. */
export function listExistingProblems(diagnostics: readonly Diagnostic[]): FailoverFault[] {
  const found = diagnostics.flatMap(({ suggestion: _, ...said }) => (said.isOfToday ? said : []));
  return mergeDuplicateProblems(found)
    .sort((one, other) => rankBySeverity(one) - rankBySeverity(other))
    .map(({ summary, detail = '', help, at, notes }) => ({
      // The report prints the summary as a statement, so a trailing question is reworded.
      summary: summary.replace(/; did you mean (.*)\?$/, '; probably $1 is meant'),
      detail,
      ...(help !== undefined && { help }),
      from: [at, ...notes.map((note) => note.at)].flatMap((place) => (place ? placeOf(place) : [])),
    }));
}
