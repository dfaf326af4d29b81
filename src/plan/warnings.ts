import type { Diagnostic, Span } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import { findAcceptedWarnings } from '../companion/accepted.ts';
import type { AcceptedMessage } from '../companion/companion.ts';
import { type Place, type Plan, type PlanWarning, toSourcePosition } from './plan.ts';

/**
 * Returns the plan with the warnings among the messages appended to its own. The plan must hold them, because
 * MIGRATION.md is written from the plan alone.
 */
export function addWarningsToPlan(
  plan: Plan,
  diagnostics: readonly Diagnostic[],
  accepted: readonly AcceptedMessage[] = [],
): Plan {
  const warnings = diagnostics.filter(({ severity, isOfToday }) => severity === 'warning' || isOfToday);
  if (warnings.length === 0) return plan;
  const alike = groupByKey(warnings, (warning) =>
    JSON.stringify([warning.code, warning.summary, warning.detail, describeRemedy(warning)]),
  );
  const entries = findAcceptedWarnings(warnings, accepted);
  const added = [...alike.values()].map((same) => mergeEqualWarnings(same, entries.get(same[0])?.reason));
  return { ...plan, warnings: [...(plan.warnings ?? []), ...added] };
}

function mergeEqualWarnings(
  same: readonly [Diagnostic, ...Diagnostic[]],
  accepted: string | undefined,
): PlanWarning {
  const [first] = same;
  const { code, summary, detail, isOfToday, effect, controls } = first;
  const help = describeRemedy(first);
  const allNotes = same.flatMap(({ notes }) => notes);
  const facts = allNotes.filter(({ isOnlyPlace }) => !isOnlyPlace);
  const notes = [...groupByKey(facts, ({ text }) => text)].map(([text, equal]) => ({
    text,
    from: listPlaces(equal),
  }));
  return {
    code,
    summary,
    ...(detail !== undefined && { detail }),
    ...(help !== undefined && { help }),
    ...(notes.length > 0 && { notes }),
    ...(isOfToday && { isExisting: true }),
    ...(effect && { effect }),
    ...(controls && { controls }),
    ...(accepted !== undefined && { accepted }),
    from: listPlaces([...same, ...allNotes.filter(({ isOnlyPlace }) => isOnlyPlace)]),
  };
}

function listPlaces(items: readonly { readonly at?: Span }[]): Place[] {
  return items.flatMap(({ at }) => (at ? toSourcePosition(at) : []));
}

function describeRemedy({ help, briefHelp, suggestion }: Diagnostic): string | undefined {
  const correction = suggestion?.text.trim() ?? '';
  return briefHelp ?? help ?? (correction === '' ? undefined : `write ${correction}`);
}

/** Returns the warnings with one of the codes, whether they are accepted or not. */
export function findWarnings(plan: Plan, ...codes: readonly string[]): PlanWarning[] {
  return (plan.warnings ?? []).filter(({ code }) => codes.includes(code));
}

export function listAcceptedControls({ warnings = [] }: Plan): string[] {
  return warnings.flatMap(({ accepted, controls = [] }) => (accepted === undefined ? [] : controls));
}
