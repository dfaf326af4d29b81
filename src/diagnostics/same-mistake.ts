import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../grammar/source/grouped.ts';

const mostPlaces = 10;

/** For people: what is said in the same words of several places is one message, with a list of the others. */
export function oncePerMistake(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  return [...groupedBy(diagnostics, wordsOf).values()].map(([first, ...others]) => {
    if (others.length === 0) return first;
    const places = others.flatMap(({ at }) => (at ? `${at.file}:${at.line}` : []));
    const more = places.length > mostPlaces ? ` and ${places.length - mostPlaces} more` : '';
    return { ...first, notes: [{ text: `the same in ${places.slice(0, mostPlaces).join(', ')}${more}` }] };
  });
}

/** Each error has to be corrected: they stay as they are. */
function wordsOf(diagnostic: Diagnostic): unknown {
  const { at, severity, suggestion, notes, ...words } = diagnostic;
  return severity === 'error' || !at || notes.length > 0
    ? diagnostic
    : JSON.stringify([words, suggestion?.text]);
}
