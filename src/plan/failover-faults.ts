import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import { type FailoverFault, toSourcePosition } from './plan.ts';

/**
 * Merges warnings about the existing Keepalived setup that have the same text and the same suggested fix. Only the
 * first warning is kept. It gets a note with the file and line of each duplicate.
 */
export function mergeDuplicateKeepalivedProblems(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const identicalWarnings = groupByKey(
    diagnostics.filter(({ isOfToday }) => isOfToday),
    ({ summary, detail, help, suggestion }) => JSON.stringify([summary, detail, help, suggestion]),
  );
  const others = new Map([...identicalWarnings.values()].map(([first, ...rest]) => [first, rest]));
  return diagnostics.flatMap((diagnostic) => {
    if (!diagnostic.isOfToday) return diagnostic;
    const duplicateNotes = others
      .get(diagnostic)
      ?.map(({ at }) => ({ text: 'the same here', isOnlyPlace: true as const, ...(at && { at }) }));
    return duplicateNotes ? { ...diagnostic, notes: [...diagnostic.notes, ...duplicateNotes] } : [];
  });
}

/** The warnings about differences between the nodes that can give Keepalived a split brain. */
export const splitBrainCodes: readonly string[] = ['KP203', 'KP204', 'KP208', 'KP213', 'KP214', 'KP215'];

/**
 * Returns a number for sorting the problems of the existing Keepalived setup, with the most severe problem first.
 * - 0: a split brain.
 * - 1: a node that can never take over.
 * - 2: any other problem, such as a check that has no effect.
 */
export const rankDiagnosticBySeverity = ({ code }: Pick<Diagnostic, 'code'>) =>
  splitBrainCodes.includes(code) ? 0 : /^KP(?:146|158|222|223|358)$/.test(code) ? 1 : 2;

/** Extracts the problems of the existing Keepalived setup from the messages, with the most severe problem first. */
export function listExistingKeepalivedProblems(diagnostics: readonly Diagnostic[]): FailoverFault[] {
  const found = diagnostics.flatMap(({ suggestion: _, ...diagnostic }) =>
    diagnostic.isOfToday ? diagnostic : [],
  );
  return mergeDuplicateKeepalivedProblems(found)
    .sort((one, other) => rankDiagnosticBySeverity(one) - rankDiagnosticBySeverity(other))
    .map(({ summary, detail = '', help, at, notes }) => ({
      summary,
      detail,
      ...(help !== undefined && { help }),
      from: [at, ...notes.map((note) => note.at)].flatMap((place) => (place ? toSourcePosition(place) : [])),
    }));
}
