import { renderMarkdownTable } from '../../docs/generate/marked-blocks.ts';
import { tiers } from '../../src/emit/report/tiers.ts';
import { readResults } from '../nodes/prove/results.ts';

/** Keeps two digits, so that a small change of a script rarely changes the README. */
const formatRounded = (value: number): string =>
  value.toLocaleString('en-US', { maximumSignificantDigits: 2 });

const countLines = (text: string): number => text.split('\n').length - 1;

/** Returns the table of file sizes. `readOutput` reads a file of an output directory. */
export function renderSizeTable(readOutput: (name: string) => string): string {
  const renderRow = (label: string, contents: string): string[] => {
    const text = readOutput(label.replaceAll('*', ''));
    const sizes = [countLines(text), Buffer.byteLength(text) / 1000];
    return [label, ...sizes.map(formatRounded), contents];
  };
  return renderMarkdownTable(
    ['File', 'Lines', 'KB', 'Contents'],
    [
      renderRow('**MIGRATION.md**', 'The verdict, your decisions, the layout and the downtime'),
      renderRow('**migrate.sh**', 'The pcs commands and the steps, in the order in which they run'),
      renderRow('kp2pcm-library.sh', 'The functions and agents, which are the same for every plan'),
    ],
  );
}

export function renderTierTable(): string {
  return renderMarkdownTable(
    ['Tier', 'Meaning', 'Features'],
    tiers.map(({ name, meaning, features }) => [
      name,
      meaning,
      features.map(([feature]) => feature).join(', '),
    ]),
  );
}

const eventPatterns: Readonly<Record<string, RegExp>> = {
  'migrate.sh and rollback.sh': /^(?:migrate|rollback)\.sh$/,
  'The active node is taken out of service': /^a (?:standby|reboot)/,
  'A failback': /^the end of a (?:standby|reboot|hang|lost link|power)/,
  'The active node loses its link': /^a lost link$/,
  'The active node dies': /^a power failure$/,
  'The service crashes': /^a crash$/,
  'The service crashes, and cannot start again': /^a crash without a restart/,
  'The service hangs': /^a hang$/,
};

const clusterPatterns: Readonly<Record<string, RegExp>> = {
  Keepalived: /Keepalived$/,
  Pacemaker: /, Pacemaker$/,
};

function formatRange(timesMs: readonly number[]): string {
  if (timesMs.length === 0) return '–';
  if (timesMs.every((ms) => ms === 0)) return 'none';
  const ends = [Math.min(...timesMs), Math.max(...timesMs)].map((ms) => (ms / 1000).toFixed(1));
  return `${[...new Set(ends)].join(' to ')} s`;
}

/** Returns the table of downtimes. It shows the range of all runs, because either system can win a single run. */
export function renderDowntimeTable(): string {
  const results = readResults()['advised'] ?? [];
  const rows = Object.entries(eventPatterns).map(([label, eventPattern]) => {
    const runs = results.filter(({ event }) => eventPattern.test(event));
    if (runs.length === 0) throw new Error(`measured.json has no run of "${label}"`);
    const cells = Object.values(clusterPatterns).map((pattern) =>
      formatRange(runs.flatMap(({ cluster, gapsMs }) => (pattern.test(cluster) ? gapsMs : []))),
    );
    return [label, ...cells];
  });
  return renderMarkdownTable(['Event', ...Object.keys(clusterPatterns)], rows);
}
