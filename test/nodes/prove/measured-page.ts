import { fillMarkedBlocks, markdownTable } from '../../../docs/generate/marked-blocks.ts';
import { groupByKey } from '../../../grammar/source/grouped.ts';
import type { EventRow } from './event-row.ts';
import type { Results } from './results.ts';

/** Returns the text of docs/measured.md with its tables regenerated from the results of `npm run cluster:prove`. */
export function measuredPage(page: string, all: Results): string {
  const { profiles = [], idle = [], moves = [], reactions = [], balancer = [], networks = [], ...more } = all;
  const { 'timers-of-two': ofTwo = [], 'timers-of-three': ofThree = [], services = [], ...results } = more;
  const rowsOf = (isPlain: boolean) =>
    Object.entries(results).flatMap(([part, rows]) => (part.startsWith('plain-') === isPlain ? rows : []));
  const lines = [
    '| System | Cluster | Event | Probes | Lost | Longest downtime | VIP on two nodes |',
    '|---|---|---|---|---|---|---|',
    ...rowsOf(false).map(lineOf),
  ];
  const downtime: Column[] = [
    ['Keepalived: downtime', 'Keepalived', longestGap],
    ['Pacemaker: downtime', 'migrated', longestGap],
  ];
  const both: Column = ['Pacemaker: VIP on two nodes', 'migrated', twoOwners];
  const after: Column[] = [
    ['Keepalived: failover time', 'Keepalived', otherAfter],
    ['Pacemaker: failover time', 'migrated', otherAfter],
  ];
  const timers = [...ofTwo, ...ofThree].map((row) => ({
    ...row,
    event: `${row.cluster.split('; ')[1]}: ${row.event}`,
  }));
  const worst = (row: EventRow) =>
    row.twoOwnersMs === 0 ? longestGap(row) : `${longestGap(row)}, on two nodes for ${twoOwners(row)}`;
  return fillMarkedBlocks(page, {
    profiles: eventTable(
      profiles,
      ['Keepalived', 'standard', 'fast'].map((side) => [side, side, longestGap]),
    ),
    moves: eventTable(moves, [...downtime, ...after.slice(1), both]),
    reactions: eventTable([...idle, ...reactions], [...downtime, ...after, both]),
    timers: eventTable(timers, [
      ['Keepalived: downtime', 'Keepalived', worst],
      ['Pacemaker: downtime', 'migrated', worst],
      ['with a fencing device', 'fencing', worst],
    ]),
    balancer: crossTable(
      balancer,
      ({ sent, lost, broken }) => `${broken || '**0**'} broken, ${lost || '**0**'} of ${sent} failed`,
    ),
    networks: crossTable(networks, (row) => (row.lost === 0 ? '**0**' : `${row.lost} of ${row.sent}`)),
    services: crossTable(services, ({ finding = '' }) => finding),
    plain: plainTable(rowsOf(true)),
    cluster: lines.join('\n'),
  });
}

/**
 * Renders the Markdown table for the `--plain` scripts. Each event has one result for pings and one for HTTP requests,
 * and the table shows both in one row.
 */
function plainTable(rows: readonly EventRow[]): string {
  const events = groupByKey(
    [...rows].sort((one, other) => one.system.localeCompare(other.system, 'en')),
    ({ system, cluster, event }) => `${system} ${cluster} ${event.replace(/: HTTP requests$/, '')}`,
  );
  const lostOf = (row?: EventRow) => (row ? `${row.lost || '**0**'} of ${row.sent}` : '–');
  return markdownTable(
    ['System', 'Cluster', 'Event', 'Lost probes', 'Failed requests', 'VIP on two nodes'],
    [...events.values()].map(([probes, requests]) => [
      probes.system,
      probes.cluster.replace('`--plain`: ', ''),
      probes.event,
      lostOf(probes),
      lostOf(requests),
      twoOwners(probes),
    ]),
  );
}

/** Renders a Markdown table with one row for each event and one column for each cluster configuration. */
function crossTable(rows: readonly EventRow[], said: (row: EventRow) => string): string {
  const clusters = [...new Set(rows.map(({ cluster }) => cluster))];
  const lines = [...groupByKey(rows, ({ event }) => event)].map(([event, own]) => [
    event,
    ...clusters.map((name) => own.filter(({ cluster }) => cluster === name).map(said)[0] ?? '–'),
  ]);
  return markdownTable(['Event', ...clusters], lines);
}

type Column = readonly [head: string, side: string, said: (row: EventRow) => string];

/**
 * Renders a Markdown table that compares Keepalived with the migrated cluster. It has one row for each operating system
 * and event.
 */
function eventTable(rows: readonly EventRow[], columns: readonly Column[]): string {
  const bySystem = [...rows].sort((one, other) => one.system.localeCompare(other.system, 'en'));
  const lines = [...groupByKey(bySystem, ({ system, event }) => `${system} ${event}`).values()].map((own) => [
    own[0].system,
    own[0].event,
    String(Math.min(...own.map(({ gapsMs }) => gapsMs.length)) || ''),
    ...columns.map(
      ([, side, said]) =>
        own
          .filter(({ cluster }) => cluster.startsWith(side))
          .map(said)
          .filter((text) => text !== '')
          .join(', ') || '–',
    ),
  ]);
  return markdownTable(['System', 'Event', 'Runs', ...columns.map(([head]) => head)], lines);
}

const twoOwners = ({ twoOwnersMs }: EventRow) => (twoOwnersMs === 0 ? '0' : seconds(twoOwnersMs));
const otherAfter = ({ afterMs }: EventRow) => (afterMs === undefined ? '' : seconds(afterMs));

const longestGap = ({ gapsMs, lost, processorMs }: EventRow) =>
  processorMs === undefined
    ? lost === 0
      ? '**0**'
      : seconds(Math.max(...gapsMs))
    : `${seconds(processorMs)} of processor time a minute`;

function lineOf({ system, cluster, event, sent, lost, gapsMs, twoOwnersMs }: EventRow): string {
  const seen =
    sent === 0
      ? ['–', '–', '–', '–']
      : [
          sent,
          lost === 0 ? '**0**' : lost,
          gapOf(gapsMs),
          twoOwnersMs === 0 ? 'never' : seconds(twoOwnersMs),
        ];
  return `| ${[system, cluster, event, ...seen].join(' | ')} |`;
}

/** Formats the downtimes of several runs as "median (shortest to longest)". A single run gives a single value. */
function gapOf(gapsMs: readonly number[]): string {
  const sorted = [...gapsMs].sort((one, other) => one - other);
  const longest = sorted.at(-1) ?? 0;
  if (longest === 0) return '–';
  const middle = seconds(sorted[Math.floor(sorted.length / 2)] ?? 0);
  return sorted.length === 1 ? middle : `${middle} (${seconds(sorted[0] ?? 0)} to ${seconds(longest)})`;
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(2)} s`;
