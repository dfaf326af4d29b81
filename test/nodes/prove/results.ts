import { readFileSync, writeFileSync } from 'node:fs';
import type { EventRow } from './event-row.ts';

/** The results of the last run of each part, by its name. */
export type Results = Readonly<Record<string, readonly EventRow[]>>;

/** In the repository: docs/measured.md is made of it. */
const file = new URL('measured.json', import.meta.url);

export function readResults(): Results {
  return JSON.parse(readFileSync(file, 'utf8')) as Results;
}

/** The rows of a part in the place of those that it had of the same system, and of the events that were wanted. */
export function keepResults(part: string, rows: readonly EventRow[], only: RegExp): Results {
  const results = readResults();
  const others = (results[part] ?? []).filter(
    ({ system, event }) => !only.test(event) || rows.every((row) => row.system !== system),
  );
  const kept = { ...results, [part]: [...others, ...rows] };
  const parts = Object.entries(kept).map(
    ([name, held]) => `"${name}": [\n${held.map((row) => JSON.stringify(row)).join(',\n')}\n]`,
  );
  writeFileSync(file, `{\n${parts.join(',\n')}\n}\n`);
  return kept;
}
