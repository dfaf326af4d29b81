// The comment above the fixed code of a script, which tells a reviewer what the parts are for and where to begin.

import type { ScriptName } from '../output-files.ts';
import { wrapAfterLabel } from './change-table.ts';

/** The headings, in the order in which a reviewer needs them. */
const headings = {
  steps: 'Backup, setup, cutover',
  rollback: 'Rollback',
  checks: 'Preflight and checks',
  installed: 'Installed on the nodes',
  updates: 'Updates and leftovers',
  scripts: 'Embedded scripts',
  shared: 'Shared functions',
} as const;

export type Purpose = keyof typeof headings;

export interface ListedPart {
  readonly name: string;
  readonly for: Purpose;
}

const labelWidth = Math.max(...Object.values(headings).map(({ length }) => length)) + 2;

/** Returns the lines of the comment. The part with main() has the name of its script. */
export function formatListOfParts(script: ScriptName, parts: readonly ListedPart[]): string[] {
  const next = script === 'migrate.sh' ? ', then read the part cutover' : '';
  return [
    `Begin at main() in the part ${script.replace('.sh', '')}${next}. To find a part, search for "=== NAME".`,
    ...Object.entries(headings).flatMap(([purpose, heading]) => {
      const names = parts.flatMap((part) => (part.for === purpose ? part.name : []));
      return names.length > 0 ? wrapAfterLabel(`  ${heading.padEnd(labelWidth)}`, names.join(', ')) : [];
    }),
  ];
}
