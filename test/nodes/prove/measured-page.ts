import { fillMarkedBlocks, renderMarkdownTable } from '../../../docs/generate/marked-blocks.ts';
import { groupByKey } from '../../../grammar/source/grouped.ts';
import type { EventRow } from './event-row.ts';
import type { Results } from './results.ts';

/** Returns the text of docs/measured.md with its tables regenerated from the results of `npm run cluster:prove`. */
export function renderMeasuredPage(page: string, all: Results): string {
  const { profiles = [], idle = [], moves = [], reactions = [], balancer = [], networks = [], ...more } = all;
  const {
    watchdog = [],
    'timers-of-two': twoNodeRows = [],
    'timers-of-three': threeNodeRows = [],
    services = [],
    'quorum-device': deviceRows = [],
    'missing-interface': missingInterface = [],
    ...results
  } = more;
  const selectRows = (isPlain: boolean) =>
    Object.entries(results).flatMap(([part, rows]) => (part.startsWith('plain-') === isPlain ? rows : []));
  const lines = [
    '| System | Cluster | Event | Probes | Lost | Longest downtime | VIP on two nodes |',
    '|---|---|---|---|---|---|---|',
    ...selectRows(false).map(renderResultRow),
  ];
  const downtime: Column[] = [
    ['Keepalived: downtime', 'Keepalived', formatDowntimeOrCpuTime],
    ['Pacemaker: downtime', 'migrated', formatDowntimeOrCpuTime],
  ];
  const splitBrainColumn: Column = ['Pacemaker: VIP on two nodes', 'migrated', formatSplitBrainTime];
  const failoverColumns: Column[] = [
    ['Keepalived: failover time', 'Keepalived', formatFailoverTime],
    ['Pacemaker: failover time', 'migrated', formatFailoverTime],
  ];
  const timers = [...twoNodeRows, ...threeNodeRows].map((row) => ({
    ...row,
    event: `${row.cluster.split('; ')[1]}: ${row.event}`,
  }));
  const formatDowntimeAndSplitBrain = (row: EventRow) =>
    row.twoOwnersMs === 0
      ? formatDowntimeOrCpuTime(row)
      : `${formatDowntimeOrCpuTime(row)}, on two nodes for ${formatSplitBrainTime(row)}`;
  return fillMarkedBlocks(page, {
    profiles: renderComparisonTable(
      profiles,
      ['Keepalived', 'standard', 'fast'].map((side) => [side, side, formatDowntimeOrCpuTime]),
    ),
    moves: renderComparisonTable(moves, [...downtime, ...failoverColumns.slice(1), splitBrainColumn]),
    reactions: renderComparisonTable(
      [...idle, ...reactions],
      [...downtime, ...failoverColumns, splitBrainColumn],
    ),
    timers: renderComparisonTable(timers, [
      ['Keepalived: downtime', 'Keepalived', formatDowntimeAndSplitBrain],
      ['Pacemaker: downtime', 'migrated', formatDowntimeAndSplitBrain],
      ['with a fencing device', 'fencing', formatDowntimeAndSplitBrain],
    ]),
    balancer: renderEventByClusterTable(
      balancer,
      ({ sent, lost, broken }) => `${broken || '**0**'} broken, ${lost || '**0**'} of ${sent} failed`,
    ),
    networks: renderEventByClusterTable(networks, (row) =>
      row.lost === 0 ? '**0**' : `${row.lost} of ${row.sent}`,
    ),
    services: renderEventByClusterTable(services, ({ finding = '' }) => finding),
    'quorum-device': renderComparisonTable(deviceRows, [
      ['Keepalived', 'Keepalived', formatFailedRequests],
      ['Pacemaker without a device', 'no device', formatFailedRequests],
      ['Pacemaker with a quorum device', 'quorum device', formatFailedRequests],
    ]),
    'missing-interface': renderEventByClusterTable(missingInterface, ({ finding = '' }) => finding),
    plain: renderPlainScriptsTable(selectRows(true)),
    watchdog: renderMarkdownTable(
      ['System', 'Cluster', 'Event', 'Result'],
      watchdog.map(({ system, cluster, event, finding = '' }) => [system, cluster, event, finding]),
    ),
    cluster: lines.join('\n'),
  });
}

/**
 * Renders the Markdown table for the `--plain` scripts. Each event has one result for pings and one for HTTP requests,
 * and the table shows both in one row.
 */
function renderPlainScriptsTable(rows: readonly EventRow[]): string {
  const events = groupByKey(
    [...rows].sort((one, other) => one.system.localeCompare(other.system, 'en')),
    ({ system, cluster, event }) => `${system} ${cluster} ${event.replace(/: HTTP requests$/, '')}`,
  );
  const formatLossCount = (row?: EventRow) => (row ? `${row.lost || '**0**'} of ${row.sent}` : '–');
  return renderMarkdownTable(
    ['System', 'Cluster', 'Event', 'Lost probes', 'Failed requests', 'VIP on two nodes'],
    [...events.values()].map(([probes, requests]) => [
      probes.system,
      probes.cluster.replace('`--plain`: ', ''),
      probes.event,
      formatLossCount(probes),
      formatLossCount(requests),
      formatSplitBrainTime(probes),
    ]),
  );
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

const formatSplitBrainTime = ({ twoOwnersMs }: EventRow) =>
  twoOwnersMs === 0 ? '0' : formatSeconds(twoOwnersMs);
const formatFailoverTime = ({ afterMs }: EventRow) => (afterMs === undefined ? '' : formatSeconds(afterMs));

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

function renderResultRow({ system, cluster, event, sent, lost, gapsMs, twoOwnersMs }: EventRow): string {
  const cells =
    sent === 0
      ? ['–', '–', '–', '–']
      : [
          sent,
          lost === 0 ? '**0**' : lost,
          formatDowntimeRange(gapsMs),
          twoOwnersMs === 0 ? 'never' : formatSeconds(twoOwnersMs),
        ];
  return `| ${[system, cluster, event, ...cells].join(' | ')} |`;
}

/** Formats the downtimes of several runs as "median (shortest to longest)". A single run gives a single value. */
function formatDowntimeRange(gapsMs: readonly number[]): string {
  const sorted = [...gapsMs].sort((one, other) => one - other);
  const longest = sorted.at(-1) ?? 0;
  if (longest === 0) return '–';
  const median = formatSeconds(sorted[Math.floor(sorted.length / 2)] ?? 0);
  return sorted.length === 1
    ? median
    : `${median} (${formatSeconds(sorted[0] ?? 0)} to ${formatSeconds(longest)})`;
}

const formatSeconds = (ms: number) => `${(ms / 1000).toFixed(2)} s`;
