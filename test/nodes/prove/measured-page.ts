import { fillMarkedBlocks, renderMarkdownTable } from '../../../docs/generate/marked-blocks.ts';
import { groupByKey } from '../../../src/collections/group-by-key.ts';
import type { EventRow } from './event-row.ts';
import type { Results } from './results.ts';

/** The parts of `npm run tool -- cluster:prove` that have a table in docs/reference/measured.md, each with the function that renders it. */
export const publishedTables: Readonly<Record<string, (rows: readonly EventRow[]) => string>> = {
  profiles: (rows) =>
    renderComparisonTable(
      rows,
      ['Keepalived', 'standard', 'fast'].map((side) => [side, side, formatDowntimeOrCpuTime]),
    ),
  services: (rows) => renderEventByClusterTable(rows, ({ finding = '' }) => finding),
  'quorum-device': (rows) =>
    renderComparisonTable(rows, [
      ['Keepalived', 'Keepalived', formatFailedRequests],
      ['Pacemaker without a device', 'no device', formatFailedRequests],
      ['Pacemaker with a quorum device', 'quorum device', formatFailedRequests],
    ]),
  'missing-interface': (rows) => renderEventByClusterTable(rows, ({ finding = '' }) => finding),
  links: (rows) => renderEventByClusterTable(rows, ({ finding = '' }) => finding),
  watchdog: (rows) =>
    renderMarkdownTable(
      ['System', 'Cluster', 'Event', 'Result'],
      rows.map(({ system, cluster, event, finding = '' }) => [system, cluster, event, finding]),
    ),
};

/** Returns the text of docs/reference/measured.md with its tables regenerated from the results of `npm run tool -- cluster:prove`. */
export function renderMeasuredPage(page: string, results: Results): string {
  const tables = Object.entries(publishedTables).map(([part, render]) => [part, render(results[part] ?? [])]);
  return fillMarkedBlocks(page, Object.fromEntries(tables));
}

/** Renders a Markdown table with one row for each event and one column for each cluster configuration. */
function renderEventByClusterTable(rows: readonly EventRow[], formatCell: (row: EventRow) => string): string {
  const clusters = [...new Set(rows.map(({ cluster }) => cluster))];
  const lines = [...groupByKey(rows, ({ event }) => event)].map(([event, eventRows]) => [
    event,
    ...clusters.map((name) => eventRows.filter(({ cluster }) => cluster === name).map(formatCell)[0] ?? '–'),
  ]);
  return renderMarkdownTable(['Event', ...clusters], lines);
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

/** Formats the failed HTTP requests of an event, with its downtime and its time of split brain if there was any. */
const formatFailedRequests = ({ sent, lost, gapsMs, twoOwnersMs }: EventRow) =>
  [
    `${lost || '**0**'} of ${sent} failed`,
    ...(lost > 0 ? [`down for ${formatSeconds(Math.max(...gapsMs))}`] : []),
    ...(twoOwnersMs > 0 ? [`on two nodes for ${formatSeconds(twoOwnersMs)}`] : []),
  ].join(', ');

const formatSeconds = (ms: number) => `${(ms / 1000).toFixed(2)} s`;
