import { readFileSync, writeFileSync } from 'node:fs';
import { fillMarkedBlocks, renderMarkdownTable } from '../../../docs/generate/marked-blocks.ts';
import { groupByKey } from '../../../src/collections/group-by-key.ts';
import type { EventRow } from './event-row.ts';
import { type Results, saveResults } from './results.ts';

/** The measurements that have a table in docs/reference/measured.md, each with the function that renders it. */
export const publishedTables: Readonly<Record<string, (rows: readonly EventRow[]) => string>> = {
  profiles: (rows) =>
    renderComparisonTable(
      rows,
      ['Keepalived', 'standard', 'fast'].map((side) => [side, side, formatDowntimeOrCpuTime]),
    ),
  advised: renderServiceTable,
  checks: renderCheckTable,
};

/** Returns the text of docs/reference/measured.md with its tables regenerated from the results of `npm run tool -- cluster:prove`. */
export function renderMeasuredPage(page: string, results: Results): string {
  const tables = Object.entries(publishedTables).map(([part, render]) => [part, render(results[part] ?? [])]);
  return fillMarkedBlocks(page, Object.fromEntries(tables));
}

/** Saves the rows of one measurement, and writes its table. */
export function publishResults(part: string, rows: readonly EventRow[]): void {
  const page = new URL('../../../docs/reference/measured.md', import.meta.url);
  writeFileSync(page, renderMeasuredPage(readFileSync(page, 'utf8'), saveResults(part, rows)));
}

/** Renders the results of `prove:services`, with one column for each service and system. All repairs share one row. */
function renderServiceTable(rows: readonly EventRow[]): string {
  const clusters = [...new Set(rows.map(({ cluster }) => cluster))].sort();
  const repairs = 'the longest repair or failback';
  const byEvent = groupByKey(rows, ({ event }) => (event.startsWith('the end of ') ? repairs : event));
  const lines = [...byEvent].map(([event, eventRows]) => [
    event,
    ...clusters.map((name) => {
      const own = eventRows.filter(({ cluster }) => cluster === name);
      if (own.length === 0) return '–';
      const gapMs = Math.max(...own.flatMap(({ gapsMs }) => gapsMs));
      const isSplit = event !== repairs && own.some(({ twoOwnersMs }) => twoOwnersMs > 1000);
      return `${gapMs === 0 ? '**0**' : formatSeconds(gapMs)}${isSplit ? ', split brain' : ''}`;
    }),
  ]);
  lines.sort(([one], [other]) => Number(one === repairs) - Number(other === repairs));
  return renderMarkdownTable(['Event', ...clusters], lines);
}

/** Renders the failover times after a failed check, with one column for each pair and system. */
function renderCheckTable(rows: readonly EventRow[]): string {
  const clusters = [...new Set(rows.map(({ cluster }) => cluster))];
  const lines = [...groupByKey(rows, ({ event }) => event)].map(([event, eventRows]) => [
    event,
    ...clusters.map((name) => {
      const afterMs = eventRows.find(({ cluster }) => cluster === name)?.afterMs;
      return afterMs === undefined ? '–' : formatSeconds(afterMs);
    }),
  ]);
  return renderMarkdownTable(['Check', ...clusters], lines);
}

type Column = readonly [head: string, side: string, said: (row: EventRow) => string];

/**
 * Renders a Markdown table that compares Keepalived with the migrated cluster. It has one row for each operating system
 * and event.
 */
function renderComparisonTable(rows: readonly EventRow[], columns: readonly Column[]): string {
  const bySystem = [...rows].sort((one, other) => one.system.localeCompare(other.system, 'en'));
  const lines = [...groupByKey(bySystem, ({ system, event }) => `${system} ${event}`).values()].map(
    (eventRows) => [
      eventRows[0].system,
      eventRows[0].event,
      String(Math.min(...eventRows.map(({ gapsMs }) => gapsMs.length)) || ''),
      ...columns.map(
        ([, side, formatCell]) =>
          eventRows
            .filter(({ cluster }) => cluster.startsWith(side))
            .map(formatCell)
            .filter((text) => text !== '')
            .join(', ') || '–',
      ),
    ],
  );
  return renderMarkdownTable(['System', 'Event', 'Runs', ...columns.map(([head]) => head)], lines);
}

const formatDowntimeOrCpuTime = ({ gapsMs, lost, processorMs }: EventRow) =>
  processorMs === undefined
    ? lost === 0
      ? '**0**'
      : formatSeconds(Math.max(...gapsMs))
    : `${formatSeconds(processorMs)} of processor time a minute`;

const formatSeconds = (ms: number) => `${(ms / 1000).toFixed(2)} s`;
