import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../grammar/source/grouped.ts';
import { type FailoverFault, placeOf } from './plan.ts';

/** Messages in their order, of which one about today's failover is said once: its further places are notes, unless each has a suggestion. */
export function faultsOnce(diagnostics: readonly Diagnostic[]): Diagnostic[] {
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

/** Two masters are worse than a node that can never take over, and that is worse than a check that moves nothing. */
const rankOf = ({ code }: Diagnostic) =>
  /^KP2(?:03|04|08|13|14|15)$/.test(code) ? 0 : /^KP(?:146|158|222|223|358)$/.test(code) ? 1 : 2;

/** What the messages say about today's failover, the worst first. */
export function failoverFaults(diagnostics: readonly Diagnostic[]): FailoverFault[] {
  const found = diagnostics.flatMap(({ suggestion: _, ...said }) => (said.isOfToday ? said : []));
  return faultsOnce(found)
    .sort((one, other) => rankOf(one) - rankOf(other))
    .map(({ summary, detail = '', help, at, notes }) => ({
      // The report makes a statement of the summary.
      summary: summary.replace(/; did you mean (.*)\?$/, '; probably $1 is meant'),
      detail,
      ...(help !== undefined && { help }),
      from: [at, ...notes.map((note) => note.at)].flatMap((place) => (place ? placeOf(place) : [])),
    }));
}
