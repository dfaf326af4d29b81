import { escapeForPullRequestComment } from '../diff/comment-text.ts';
import { escapeMarkdownIncludingBackticks } from '../emit/render.ts';
import { abbreviateVerdict, listLinesOfVerdict } from '../emit/report/gain-and-cost/verdict.ts';
import { escapeToSingleLine, formatTerminalSafeJson } from '../shell/quote-text.ts';
import { formatCount, joinWithAnd } from '../text/phrases.ts';
import { alignColumns } from '../text/table.ts';
import type { Survey, SurveyedCluster } from './survey.ts';

export function renderSurvey(survey: Survey, format: string | undefined): string {
  if (format === 'json') return formatTerminalSafeJson(survey);
  return format === 'markdown' ? renderAsMarkdown(survey) : renderAsText(survey);
}

function summarizeSurvey({ clusters, skipped }: Survey): string {
  const filterByStatus = (wanted: SurveyedCluster['status']) =>
    clusters.filter(({ status }) => status === wanted);
  const countHosts = (some: readonly SurveyedCluster[]): number => some.flatMap(({ nodes }) => nodes).length;
  const others = [
    [filterByStatus('probable').length, 'probable cluster', ''],
    [countHosts(filterByStatus('ambiguous')), 'host', ' with an ambiguous cluster'],
    [filterByStatus('no-partner').length, 'host', ' without a partner'],
    [skipped.length, 'skipped host', ''],
  ] as const;
  const parts = [
    formatCount(filterByStatus('found').length, 'cluster'),
    ...others.flatMap(([number, noun, rest]) => (number > 0 ? formatCount(number, noun) + rest : [])),
  ];
  return `${formatCount(countHosts(clusters) + skipped.length, 'host')}: ${parts.join(', ')}.`;
}

function formatClusterLabel({ name, status }: SurveyedCluster): string {
  return status === 'found' ? name : `${name} (${status.replace('-', ' ')})`;
}

/** Returns the remarks on a cluster: why the grouping of its hosts is uncertain, and why it cannot be translated. */
function listClusterNotesAndErrors({ note, errors }: SurveyedCluster): string[] {
  return [...(note === undefined ? [] : [note]), ...errors.map((error) => `Cannot be translated: ${error}`)];
}

function describeVerdict({ verdict }: SurveyedCluster): string[] | undefined {
  return (
    verdict && [
      verdict.text,
      ...(verdict.provisional === undefined ? [] : [`Provisional: ${verdict.provisional}`]),
    ]
  );
}

function describeGainAndCost({ gainAndCost }: SurveyedCluster): string[] | undefined {
  if (!gainAndCost) return undefined;
  const { gains, costs } = gainAndCost;
  return [
    `gain: ${gains.join(', ') || 'little'}`,
    ...(costs.length > 0 ? [`cost: ${costs.join(', ')}`] : []),
  ];
}

function describeBestOptions({ gainAndCost }: SurveyedCluster): string[] {
  const { options = [] } = gainAndCost ?? {};
  return options.length > 0 ? [`Would gain most from: ${options.join(', ')}`] : [];
}

/**
 * Renders the result of `kp2pcm survey` as plain text. A table shows how many problems and manual steps each cluster
 * has, and the details follow below the table.
 */
function renderAsText(survey: Survey): string {
  const abbreviate = (items: readonly string[]): string =>
    items.length > 3 ? `${items.slice(0, 2).join(' ')} and ${items.length - 2} more` : items.join(' ') || '-';
  const rows = survey.clusters.map((cluster) => [
    formatClusterLabel(cluster),
    cluster.verdict ? abbreviateVerdict(cluster.verdict) : '?',
    abbreviate(cluster.nodes.map(({ name }) => name)),
    abbreviate(cluster.vips),
    `${cluster.wrongToday?.length ?? '?'}`,
    `${cluster.manualSteps?.length ?? '?'}`,
    cluster.agents ? cluster.agents.join(' ') || 'none' : '?',
    cluster.protection ? cluster.protection.join(', ') || 'none' : '?',
    describeGainAndCost(cluster)?.join('; ') ?? '?',
  ]);
  const heads = [
    'CLUSTER',
    'VERDICT',
    'NODES',
    'VIPS',
    'PROBLEMS',
    'MANUAL STEPS',
    'KP2PCM AGENTS',
    'PROTECTION',
    'GAIN AND COST',
  ];
  const skipped = survey.skipped.map(({ name, path, reason }) => `  ${name} (${path}): ${reason}`);
  const blocks = [
    [summarizeSurvey(survey)],
    rows.length > 0 ? alignColumns([heads, ...rows]) : [],
    ...survey.clusters.map(listClusterDetails),
    skipped.length > 0 ? ['Skipped hosts:', ...skipped] : [],
  ];
  return blocks
    .flatMap((lines) => (lines.length > 0 ? `${lines.map(escapeToSingleLine).join('\n')}\n` : []))
    .join('\n');
}

function listClusterDetails(cluster: SurveyedCluster): string[] {
  const { wrongToday = [], manualSteps = [], command, nodes, verdict } = cluster;
  const lines = [
    ...listClusterNotesAndErrors(cluster),
    ...(verdict ? listLinesOfVerdict(verdict) : []),
    ...describeBestOptions(cluster),
    ...wrongToday.map((fault) => `Existing problem: ${fault}`),
    ...manualSteps.map((step) => `Manual step: ${step}`),
    command ?? `Files: ${nodes.map(({ path }) => path).join(' ')}`,
  ];
  return [`${formatClusterLabel(cluster)}:`, ...lines.map((line) => `  ${line}`)];
}

function renderAsMarkdown(survey: Survey): string {
  const quote = (text: string): string => escapeForPullRequestComment(escapeToSingleLine(text));
  const toCell = (lines: readonly string[] | undefined): string =>
    lines ? lines.map(quote).join('<br>') || 'none' : '?';
  const rows = survey.clusters.map((cluster) => [
    toCell([formatClusterLabel(cluster), ...listClusterNotesAndErrors(cluster)]),
    toCell(describeVerdict(cluster)),
    toCell(cluster.nodes.map(({ name }) => name)),
    quote(joinWithAnd(cluster.vips)) || 'none',
    toCell(cluster.wrongToday),
    toCell(cluster.manualSteps),
    toCell(cluster.agents),
    toCell(cluster.protection),
    toCell(describeGainAndCost(cluster)?.concat(describeBestOptions(cluster))),
    cluster.command === undefined
      ? 'none'
      : `<code>${escapeMarkdownIncludingBackticks(escapeToSingleLine(cluster.command))}</code>`,
  ]);
  const heads = [
    'Cluster',
    'Verdict',
    'Nodes',
    'VIPs',
    'Existing problems',
    'Manual steps',
    'kp2pcm agents',
    'Protection',
    'Gain and cost',
    'Command',
  ];
  const table = [heads, heads.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`);
  const skipped = survey.skipped.map(
    ({ name, path, reason }) => `- ${quote(`${name} (${path}): ${reason}`)}\n`,
  );
  return [
    `${summarizeSurvey(survey)}\n`,
    ...(rows.length > 0 ? [table.join('')] : []),
    ...(skipped.length > 0 ? ['Skipped hosts:\n', skipped.join('')] : []),
  ].join('\n');
}
