import { groupByKey } from '../collections/group-by-key.ts';
import type { Colours } from '../diagnostics/render-human.ts';
import { listLinesOfAdvice } from '../emit/report/gain-and-cost/advice-text.ts';
import { abbreviateVerdict, verdictLevels } from '../emit/report/gain-and-cost/verdict.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { formatCount } from '../text/phrases.ts';
import { escapeForPullRequestComment, maxCommentLength, takeLinesThatFit } from './comment-text.ts';
import { differOnlyInMode } from './compare-plans.ts';
import type { ClusterComparison, TreeComparison } from './compare-trees.ts';
import {
  explainHeadline,
  formatClusterNameWithNodes,
  formatHeadline,
  listLinesOfLostFailovers,
  maxVerdictLength,
  type RenderOptions,
  renderBoldParagraph,
  renderInterruptions,
  renderLostFailovers,
  renderMarkdownBody,
  renderText,
  renderVerdict,
} from './render.ts';
import { extractSharedLines, keepOnlyNews } from './repeated-lines.ts';

/** An invisible marker at the start of the pull request comment. A CI job uses it to find its earlier comment. */
const commentMarker = '<!-- kp2pcm -->';
const maxTableLength = 20_000;
/** The table has the verdicts of the remaining clusters. */
const maxVerdictLines = 8;
/**
 * The minimum number of characters for one cluster in the pull request comment. A shorter section would show little
 * more than its heading.
 */
const minSectionLength = 1000;

/** Renders the result of `kp2pcm diff --recursive`, which compares many clusters, as text for a terminal or a log. */
export function renderRecursiveDiffAsText(
  trees: TreeComparison,
  options: RenderOptions,
  colours: Colours,
): string {
  const sections = trees.clusters.map((cluster) =>
    [
      colours.bold(escapeToSingleLine(formatClusterHeading(cluster))),
      ...listOpeningLines(cluster),
      renderText(cluster, options, colours),
    ].join('\n'),
  );
  const lost = listLinesOfLostFailovers(listLostFailovers(trees));
  return [...lost, `${describeHowManyClustersChanged(trees)}\n`, ...sections].join('\n');
}

function listLostFailovers({ clusters }: TreeComparison): string[] {
  return clusters.flatMap(({ directory, lostFailovers = [] }) =>
    lostFailovers.map((sentence) => escapeToSingleLine(`${directory}: ${sentence}`)),
  );
}

function listOpeningLines(cluster: ClusterComparison): string[] {
  const headline = formatHeadline(cluster);
  const advice = cluster.changes ? undefined : cluster.verdict?.advice;
  return headline === undefined
    ? []
    : [`${headline}.`, ...explainHeadline(cluster), ...(advice ? listLinesOfAdvice(advice) : [])];
}

/**
 * Renders the result of `kp2pcm diff --recursive`, which compares many clusters, as one pull request comment. The
 * comment has the verdict, a summary, a table, and a section for each changed cluster.
 */
export function renderRecursiveDiffAsMarkdown(trees: TreeComparison, options: RenderOptions): string {
  const areSeveral = trees.clusters.length > 1;
  const parts = [renderOpening(trees), ...(areSeveral ? [renderTableOfChangedClusters(trees.clusters)] : [])];
  const shared = extractSharedLines(trees.clusters);
  const isShared = shared.sections.length > 0 && shared.sections.join('\n').length <= maxTableLength;
  const clusters = isShared ? shared.clusters.map(keepOnlyNews) : trees.clusters;
  const renderSection = (cluster: ClusterComparison, characters: number): string => {
    const heading = `#### ${escapeForPullRequestComment(escapeToSingleLine(formatClusterHeading(cluster)).slice(0, 300))}\n\n`;
    const share = characters - heading.length;
    const verdict = areSeveral ? renderVerdict(cluster, share / 3) : '';
    return heading + verdict + renderMarkdownBody(cluster, options, share - verdict.length);
  };
  if (isShared) {
    parts.push(...shared.sections);
    const renderAll = (all: readonly ClusterComparison[]) =>
      [...parts, ...all.map((one) => renderSection(one, maxCommentLength))].join('\n');
    const whole = renderAll(shared.clusters);
    if (whole.length <= maxCommentLength) return whole;
    parts.push(
      'To fit, the upgrades below omit their commands (see `kp2pcm diff --recursive`), and their known warnings and risks (see MIGRATION.md).\n',
    );
    const brief = renderAll(clusters);
    if (brief.length <= maxCommentLength) return brief;
  }
  let room = maxCommentLength - parts.join('\n').length;
  const shown = clusters.slice(0, Math.floor(room / minSectionLength));
  for (const [index, cluster] of shown.entries()) {
    // Give each remaining cluster an equal share of the characters that are left in the pull request comment. If one
    // cluster needs less than its share, the following clusters get more.
    const section = renderSection(cluster, room / (shown.length - index));
    parts.push(section);
    room -= section.length + 1;
  }
  const omitted = trees.clusters.length - shown.length;
  if (omitted > 0)
    parts.push(`${omitted} more clusters do not fit into a comment; see \`kp2pcm diff --recursive\`.\n`);
  return parts.join('\n');
}

function renderOpening(trees: TreeComparison): string {
  const { clusters } = trees;
  const [first] = clusters;
  const areSeveral = clusters.length > 1;
  const interruptions = clusters.flatMap(({ interruptions: own = [], directory }) =>
    areSeveral && own.length > 0 ? `in ${directory}, ${own.join(', ')}` : own,
  );
  const isCountObvious =
    first?.kind === 'added' && !areSeveral && trees.unchanged.length === 0 && !isOutdated(first);
  const paragraphs = [
    renderLostFailovers(listLostFailovers(trees)),
    first && !areSeveral ? renderVerdict(first, maxVerdictLength) : renderVerdictsByLevel(clusters),
    '### What changes in the Pacemaker migration\n\n',
    isCountObvious ? '' : `${describeHowManyClustersChanged(trees)}\n\n`,
    renderInterruptions(interruptions),
  ];
  return `${commentMarker}\n${paragraphs.join('').trimEnd()}\n`;
}

/** Renders one line for each kind of verdict, with the gravest first. */
function renderVerdictsByLevel(clusters: readonly ClusterComparison[]): string {
  const sorted = Object.keys(verdictLevels).flatMap((level) =>
    clusters.filter((cluster) => cluster.verdict?.level === level && formatHeadline(cluster) !== undefined),
  );
  return [...groupByKey(sorted, formatHeadline)]
    .slice(0, maxVerdictLines)
    .map(([verdict, same]) => {
      const subject =
        same.length > 3 ? `${same.length} clusters` : same.map(({ directory }) => directory).join(', ');
      return renderBoldParagraph(`${verdict} (${subject}).`);
    })
    .join('');
}

function formatClusterHeading({ cluster, directory }: ClusterComparison): string {
  return cluster
    ? `Cluster ${formatClusterNameWithNodes(cluster)} in ${directory}`
    : `Directory ${directory}`;
}

const isOutdated = ({ state }: ClusterComparison): boolean => state !== undefined && state !== 'up-to-date';

function describeHowManyClustersChanged({ clusters, unchanged }: TreeComparison): string {
  const total = clusters.length + unchanged.length;
  const ofAll = formatCount(total, 'cluster');
  if (clusters.length === 0) return `No difference in ${ofAll}.`;
  const outdated = clusters.filter(isOutdated).length;
  const directories = outdated === 1 ? 'output directory is' : 'output directories are';
  const warning = outdated > 0 ? ` ${outdated} ${directories} not up to date.` : '';
  return `${clusters.length} of ${ofAll} ${clusters.length === 1 ? 'has' : 'have'} changes.${warning}`;
}

function renderTableOfChangedClusters(clusters: readonly ClusterComparison[]): string {
  const rows = clusters.map((comparison) => {
    const cells = [
      comparison.cluster?.name ?? '',
      comparison.directory,
      listKindsOfChange(comparison).join(', '),
      comparison.verdict && comparison.needsDecision
        ? abbreviateVerdict(comparison.verdict)
        : (formatHeadline(comparison)?.toLowerCase() ?? ''),
    ];
    return `| ${cells.map((cell) => escapeForPullRequestComment(escapeToSingleLine(cell))).join(' | ')} |`;
  });
  const shown = takeLinesThatFit(rows, maxTableLength);
  const more = shown.length < rows.length ? [`| and ${rows.length - shown.length} more | | | |`] : [];
  return `${['| Cluster | Directory | What changes | Verdict |', '|---|---|---|---|', ...shown, ...more].join('\n')}\n`;
}

function listKindsOfChange(comparison: ClusterComparison): string[] {
  const {
    kind,
    state,
    changes = [],
    code = [],
    edited = [],
    artefacts,
    interruptions,
    verdictChanges,
  } = comparison;
  const areas = [
    ...(kind === 'added' ? ['new'] : kind === 'removed' ? ['removed'] : []),
    ...(changes.length > 0 ? [interruptions ? 'the plan (with a restart or downtime)' : 'the plan'] : []),
    ...(comparison.lostFailovers ? ['a lost failover or failback'] : []),
    ...(comparison.changedScripts ? ['a check or notify script'] : []),
    ...(kind === 'changed' && verdictChanges ? ['the verdict or accepted warnings'] : []),
    ...(comparison.warnings?.some(({ isNew }) => isNew) ? ['new warnings'] : []),
    ...(code.length > 0 ? ['script code or version of kp2pcm'] : []),
    ...(edited.length > 0 ? ['edited files'] : []),
  ];
  return [
    ...(areas.length === 0 && artefacts.length > 0
      ? [differOnlyInMode(artefacts) ? 'only file modes' : 'only comments and wording']
      : areas),
    ...(comparison.unrecordedFiles ? ['a new file that is not used'] : []),
    ...(state === 'out-of-date' ? ['not regenerated'] : []),
    ...(state === 'cannot-regenerate' ? ['cannot be regenerated'] : []),
  ];
}
