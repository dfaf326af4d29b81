import { groupByKey } from '../collections/group-by-key.ts';
import { formatFileAndLine, type Plan, type PlanWarning } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { endSentence } from '../text/phrases.ts';
import { keepFirstItems, renderListItem } from './comment-text.ts';

/** A warning that kp2pcm.yaml does not accept. */
export interface OpenWarning extends PlanWarning {
  /** Says whether the change brings this warning. Absent if there is no earlier list of warnings to compare with. */
  readonly isNew?: boolean;
}

/**
 * Lists the open warnings of a plan, beginning with those that the earlier plan lacks.
 * @param mayBeReworded True if another build of kp2pcm wrote the earlier plan. A warning with another text is then new
 * only if its code has become more frequent.
 */
export function listOpenWarnings(plan: Plan, earlierPlan?: Plan, mayBeReworded = false): OpenWarning[] {
  const listOpen = ({ warnings = [] }: Plan): PlanWarning[] =>
    warnings.filter(({ accepted }) => accepted === undefined);
  const open = listOpen(plan);
  if (!earlierPlan || earlierPlan.unrecorded === 'warnings') return open;
  const earlier = listOpen(earlierPlan);
  const knownTexts = new Set(earlier.map(({ summary }) => summary));
  const [earlierByCode, byCode] = [earlier, open].map((list) => groupByKey(list, ({ code }) => code));
  const isReworded = (code: string): boolean =>
    mayBeReworded && (byCode?.get(code)?.length ?? 0) <= (earlierByCode?.get(code)?.length ?? 0);
  return open
    .map((warning) => ({ ...warning, isNew: !knownTexts.has(warning.summary) && !isReworded(warning.code) }))
    .sort((one, other) => Number(other.isNew) - Number(one.isNew));
}

const maxPlaces = 3;

/** Returns one sentence with the kind, the first line, the code and the places of a warning. */
export function summarizeWarning({ code, summary, from, isExisting, isNew }: OpenWarning): string {
  const label = isNew ? 'New warning' : isExisting ? 'Existing problem' : 'Warning';
  const places = [...new Set(from.map(formatFileAndLine))];
  const more = places.length > maxPlaces ? ` and ${places.length - maxPlaces} more` : '';
  const reference = [code, ...places.slice(0, maxPlaces)].join(', ') + more;
  return escapeToSingleLine(`${label}: ${summary} (${reference}).`);
}

function explainWarning({ detail = '', help }: OpenWarning): string {
  // Further lines are a table or a piece of a file. They do not fit into a list, and the help refers to them.
  const [firstLine, ...more] = detail.split('\n');
  const fix = help === undefined ? '' : `Help: ${endSentence(help)}`;
  return escapeToSingleLine(`${firstLine} ${more.length > 0 ? 'MIGRATION.md says what to do.' : fix}`.trim());
}

/**
 * Renders the warnings for a comment, in the fullest form that fits into this number of characters: with explanations,
 * with one line for each, or with the first ones and a count for each code.
 */
export function renderOpenWarnings(
  warnings: readonly OpenWarning[],
  characters: number,
  isBrief = false,
): string {
  if (warnings.length === 0) return '';
  const heading = '**Open warnings** (fix them, or accept them in kp2pcm.yaml):\n\n';
  const toLine = (warning: OpenWarning): string => renderListItem(summarizeWarning(warning));
  // An earlier comment has explained the known warnings. Those with the same explanation share it.
  const alike = groupByKey(warnings, (warning) => (warning.isNew === false ? '' : explainWarning(warning)));
  const explained = [...alike].flatMap(([explanation, same]) => [
    ...same.map(toLine),
    ...(explanation === ''
      ? []
      : [`  ${renderListItem(same.length > 1 ? `For these ${same.length}: ${explanation}` : explanation)}`]),
  ]);
  const room = characters - heading.length;
  const lines = warnings.map(toLine);
  const counts = [...groupByKey(warnings, ({ code }) => code)].map(
    ([code, { length }]) => `${length} × ${code}`,
  );
  const total = renderListItem(escapeToSingleLine(`MIGRATION.md lists all warnings: ${counts.join(', ')}.`));
  const shown = (isBrief ? [lines] : [explained, lines]).find((form) => form.join('\n').length < room) ?? [
    ...keepFirstItems(lines, room - total.length),
    total,
  ];
  return `${heading}${shown.join('\n')}\n`;
}
