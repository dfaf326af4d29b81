import type { PartName } from '../../../templates/scripts/index.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { wrapText } from '../../text/wrap-text.ts';

/**
 * One row of the table at the top of a script. A script has the row if it has the part. `change` names real commands and
 * files. It separates commands with semicolons, and has capitals for values.
 */
export type NodeChange = readonly [part: PartName, where: string, change: string, condition?: string];

/** Maps the heading of each step to its changes. */
export type ChangesByStep = Readonly<Record<string, readonly NodeChange[]>>;

const whereWidth = 7;
const changeWidth = 66;
const conditionWidth = 40;

/** Returns the lines of the table for a script with these parts. */
export function formatChangeTable(steps: ChangesByStep, parts: readonly PartName[]): string[] {
  return Object.entries(steps).flatMap(([heading, changes]) => [
    heading,
    ...changes.filter(([part]) => parts.includes(part)).flatMap(formatRow),
  ]);
}

function formatRow([, where, change, condition = '']: NodeChange): string[] {
  const left = wrapText(escapeToSingleLine(change), changeWidth, '  ');
  const right = wrapText(condition, conditionWidth, '  ');
  return Array.from({ length: Math.max(left.length, right.length) }, (_, index) => {
    const place = (index === 0 ? escapeToSingleLine(where) : '').padEnd(whereWidth);
    return `  ${place} ${(left[index] ?? '').padEnd(changeWidth)}  ${right[index] ?? ''}`.trimEnd();
  });
}
