import { type Colours, noColours } from '../diagnostics/render-human.ts';
import { introduceAdvice, listGainsAndCostsOfAdvice } from '../emit/report/gain-and-cost/advice-text.ts';
import type { Verdict } from '../emit/report/gain-and-cost/verdict.ts';
import type { OpenTask } from '../emit/report/open-tasks.ts';
import type { Advice } from '../plan/advice.ts';
import { escapeInvisibleCharacters, escapeToSingleLine } from '../shell/quote-text.ts';
import {
  escapeForPullRequestComment,
  keepFirstItems,
  maxCommentLength,
  renderListItem,
  takeLinesThatFit,
  truncateSentence,
} from './comment-text.ts';
import { type ArtefactDiff, differOnlyInMode, type PlanChange } from './compare-plans.ts';
import { type OpenWarning, renderOpenWarnings, summarizeWarning } from './open-warnings.ts';
import { hasOpenRisk } from './verdict-changes.ts';

export interface ComparedCluster {
  readonly name: string;
  readonly nodes: readonly string[];
}

/** The result of comparing two versions of a cluster. */
export interface Comparison {
  /** The name and the nodes of the cluster. Absent if neither the old nor the new version has a plan. */
  readonly cluster?: ComparedCluster;
  /** The verdict on the new version. Absent if that version has no plan. */
  readonly verdict?: Verdict;
  /** Sentences about a changed verdict, and about warnings that kp2pcm.yaml did not accept before. */
  readonly verdictChanges?: readonly string[];
  /** True if there is no earlier plan, or if the change has led to another verdict that rests on an open risk. */
  readonly needsDecision?: true;
  /** What the user should do first, without an initial capital or a final full stop. Absent if there is an earlier plan. */
  readonly firstStep?: string;
  /** Sentences about the events that cause more downtime than with Keepalived. Absent if there is an earlier plan. */
  readonly costs?: readonly string[];
  /** Sentences that name the features outside the stable tier. Absent if there is an earlier plan. */
  readonly testing?: string;
  /** The tasks of the new version's report, without its warnings and without the tasks that the earlier plan had too. */
  readonly tasks?: readonly OpenTask[];
  /** The warnings of the new version that kp2pcm.yaml does not accept. */
  readonly warnings?: readonly OpenWarning[];
  /** Sentences about the load balancing of the new version. Absent if it has none. */
  readonly loadBalancing?: string;
  /** Sentences about the events after which VIPs moved in the old plan, and stay in the new one. */
  readonly lostFailovers?: readonly string[];
  /** What restarts, stops or goes down when the change is applied, such as "web restarts". Absent if nothing does. */
  readonly interruptions?: readonly string[];
  /** Warnings that `kp2pcm diff` prints first, for example that the output directory is out of date. */
  readonly notices?: readonly string[];
  /** Sentences that describe what changes for the cluster. */
  readonly summary: readonly string[];
  /** The commands that only the old plan has (prefix `- `) or that the change adds or runs (prefix `+ `). */
  readonly commands: readonly string[];
  /** The purpose of each of `commands`, in the same order. */
  readonly commandReasons?: readonly string[];
  /** The differences between the two plans. Absent if the old or the new version has no usable plan.json. */
  readonly changes?: readonly PlanChange[];
  /** Sentences that describe what happens to each VIP when the change is applied to a running cluster. */
  readonly moves?: readonly string[];
  readonly artefacts: readonly ArtefactDiff[];
  /** The paths of generated files that are missing or were edited by hand, and so may not do what plan.json says. */
  readonly edited?: readonly string[];
  /**
   * Warnings about directives that kp2pcm cannot translate exactly. Only warnings that are new in the changed
   * configuration are listed.
   */
  readonly losses?: readonly string[];
  /** Sentences about problems in the Keepalived configuration that the change introduces or fixes. */
  readonly faults?: readonly string[];
  /**
   * Sentences about changes to the generated scripts and resource agents, such as "Script code has changed in
   * migrate.sh." They also say if a different kp2pcm version wrote the new files.
   */
  readonly code?: readonly string[];
  /** Sentences about the user's check and notify scripts that must be copied to the nodes. */
  readonly changedScripts?: readonly string[];
  /** What to do on a migrated cluster once the change is merged, in this order. */
  readonly stepsAfterMerge?: readonly string[];
}

/** A comparison within a longer text, which has already `said` some of its sentences. */
type Section = Comparison & { readonly said?: ReadonlySet<string> };

export interface RenderOptions {
  /** If true, the changed lines of the generated files are shown too. */
  readonly texts?: boolean | undefined;
}

/**
 * Returns the summary that `kp2pcm diff` prints, as a list of sentences. If the cluster configuration has not changed,
 * the summary names the generated files that differ.
 */
function listSummarySentences(
  {
    summary,
    changes,
    artefacts,
    edited = [],
    losses = [],
    faults = [],
    code = [],
    changedScripts = [],
    notices = [],
    verdictChanges = [],
    warnings: openWarnings = [],
  }: Comparison,
  { texts }: RenderOptions,
): readonly string[] {
  const warnings = [
    ...(edited.length > 0 ? [`These files are missing or were edited: ${edited.join(', ')}.`] : []),
    ...changedScripts,
    ...verdictChanges,
    ...losses,
    ...faults,
  ];
  if (summary.length > 0 || (changes && changes.length > 0)) return [...code, ...summary, ...warnings];
  if (artefacts.length === 0 && notices.length > 0 && edited.length > 0) return warnings;
  if (artefacts.length === 0)
    return [notices.length > 0 ? 'The files stay the same.' : 'No difference.', ...warnings];
  if (differOnlyInMode(artefacts))
    return [
      ...warnings,
      `Only the execute permission (file mode) differs: ${artefacts.map(({ name }) => name).join(', ')}.`,
    ];
  const sizes = artefacts.map((diff) => `${diff.name} (${formatDiffSize(diff)})`).join(', ');
  return [
    ...code,
    ...warnings,
    changes
      ? edited.length + code.length + changedScripts.length + faults.length + verdictChanges.length > 0 ||
        openWarnings.some(({ isNew }) => isNew)
        ? 'The plan stays the same.'
        : 'The cluster stays the same. Only comments, explanations or line numbers differ.'
      : 'The changes for the cluster are not known, because there is no earlier plan.json to compare with.',
    ...(texts ? [] : [`Files that differ: ${sizes}. Use --texts to see the changed lines.`]),
  ];
}

function listRemainingSentences(section: Section, options: RenderOptions): string[] {
  return listSummarySentences(section, options).filter(
    (sentence) => !section.said?.has(sentence) && !section.lostFailovers?.includes(sentence),
  );
}

const lostFailoversHeading = 'This change removes a failover or failback:';

export function listLinesOfLostFailovers(sentences: readonly string[] = []): string[] {
  return sentences.length > 0 ? [lostFailoversHeading, ...sentences.map((sentence) => `  ${sentence}`)] : [];
}

export function renderLostFailovers(sentences: readonly string[] = []): string {
  const items = keepFirstItems(sentences.map(renderListItem), maxVerdictLength);
  return items.length > 0 ? `${renderBoldParagraph(lostFailoversHeading)}${items.join('\n')}\n\n` : '';
}

/** Returns the sentences about what happens to each VIP. The list is empty if the two plans do not differ. */
function describeEffectOnVips({ changes = [], moves = [] }: Comparison): readonly string[] {
  return changes.length > 0 ? moves : [];
}

const vipChangesHeading = 'Effect on the VIPs:';

function formatDiffSize({ addedLines, removedLines }: ArtefactDiff): string {
  return addedLines + removedLines === 0 ? 'file mode' : `+${addedLines} −${removedLines}`;
}

/** Renders a comparison for a terminal or a log. */
export function renderText(
  comparison: Comparison,
  options: RenderOptions = {},
  colours: Colours = noColours,
): string {
  const { commands, artefacts, changes, loadBalancing, notices = [], warnings = [] } = comparison;
  const paintLines = (lines: readonly string[]) => lines.map((line) => colourDiffLine(line, colours));
  const patches = (options.texts ? artefacts : []).map(({ patch }) =>
    paintLines(escapeInvisibleCharacters(patch).replace(/\n$/, '').split('\n')),
  );
  const addresses = describeEffectOnVips(comparison).map((line) => `  ${line}`);
  const head = addresses.length > 0 ? [vipChangesHeading, ...addresses] : [];
  // The summary of a change already has the new problems of the Keepalived configuration.
  const shownWarnings = warnings.filter(({ isNew, isExisting }) => (changes ? isNew && !isExisting : true));
  const sentences = [
    ...listRemainingSentences(comparison, options),
    ...(changes || loadBalancing === undefined ? [] : [loadBalancing]),
    ...shownWarnings.map(summarizeWarning),
    ...(changes ? [] : (comparison.tasks ?? []).map(({ title }) => `Task: ${title}.`)),
  ];
  return [
    listLinesOfLostFailovers(comparison.lostFailovers),
    notices,
    head,
    sentences,
    paintLines(commands),
    ...patches,
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n');
}

function colourDiffLine(line: string, colours: Colours): string {
  if (/^(---|\+\+\+) /.test(line)) return colours.bold(line);
  if (line.startsWith('@@')) return colours.faint(line);
  if (line.startsWith('+')) return colours.added(line);
  return line.startsWith('-') ? colours.removed(line) : line;
}

/**
 * The number of characters that are kept free in a pull request comment, which has a size limit. They are needed for
 * lines such as "and 5 more" and for the HTML tags around the list of changed commands.
 */
const reservedCharacters = 200;

/**
 * Formats a cluster as `name (node1, node2)`. The name alone is ambiguous, because earlier kp2pcm releases called every
 * cluster "keepalived" by default.
 */
export function formatClusterNameWithNodes({ name, nodes }: ComparedCluster): string {
  return `${name} (${nodes.join(', ')})`;
}

/** Renders a comparison as a comment for a pull request. */
export function renderMarkdown(comparison: Comparison, options: RenderOptions = {}): string {
  const { cluster, artefacts, changes = [], interruptions = [] } = comparison;
  const name =
    cluster &&
    escapeForPullRequestComment(truncateSentence(escapeToSingleLine(formatClusterNameWithNodes(cluster))));
  const heading = `### What changes in the Pacemaker migration${name ? ` of the cluster ${name}` : ''}\n\n`;
  const shown =
    artefacts.length + changes.length > 0
      ? comparison
      : { summary: [], commands: [], artefacts, edited: comparison.edited ?? [] };
  const head =
    renderLostFailovers(comparison.lostFailovers) +
    renderVerdict(shown, maxVerdictLength) +
    heading +
    renderInterruptions(interruptions);
  return head + renderMarkdownBody(shown, options, maxCommentLength - head.length);
}

export const maxVerdictLength = 6000;

/**
 * Returns the first line of the comment on a cluster. Whether to migrate was decided with the first pull request, so a
 * later one has such a line only while a risk is open.
 */
export function formatHeadline({ verdict, needsDecision }: Comparison): string | undefined {
  if (!verdict) return undefined;
  if (needsDecision)
    return `Verdict${verdict.provisional === undefined ? '' : ' (provisional)'}: ${verdict.text}`;
  return hasOpenRisk(verdict) ? 'A risk is still open' : undefined;
}

/** Renders the headline as a paragraph, with as many of its reasons as fit into this number of characters. */
export function renderVerdict(comparison: Comparison, characters: number): string {
  const headline = formatHeadline(comparison);
  const { verdict, changes } = comparison;
  if (!verdict || headline === undefined) return '';
  const line = renderBoldParagraph(`${headline}.`);
  const reasons = keepFirstItems(explainHeadline(comparison).map(renderListItem), characters - line.length);
  const text = reasons.length > 0 ? `${line}${reasons.join('\n')}\n\n` : line;
  const advice = verdict.advice && !changes ? renderAdvice(verdict.advice) : '';
  return text.length + advice.length <= characters ? text + advice : text;
}

/** Returns what a reviewer needs beside the headline: the unread input, risks, tiers, first step and costs. */
export function explainHeadline({
  verdict,
  needsDecision,
  testing,
  firstStep,
  costs = [],
}: Comparison): string[] {
  const { provisional, risks = [] } = verdict ?? {};
  return [
    ...(needsDecision && provisional !== undefined ? [`This verdict is provisional. ${provisional}`] : []),
    ...risks.map(
      ({ code, text, accepted }) => `${accepted === undefined ? 'Risk' : 'Accepted risk'} (${code}): ${text}`,
    ),
    ...(testing === undefined ? [] : [testing]),
    ...(firstStep === undefined ? [] : [`First ${firstStep}.`]),
    ...costs.map((cost) => `Cost: ${cost}`),
  ].map(escapeToSingleLine);
}

function renderAdvice(advice: Advice): string {
  const introduction = escapeForPullRequestComment(escapeToSingleLine(introduceAdvice(advice)));
  const points = listGainsAndCostsOfAdvice(advice).map((point) => renderListItem(escapeToSingleLine(point)));
  return `${introduction}\n\n${renderCodeBlock('sh', `${escapeToSingleLine(advice.command)}\n`)}\n${points.join('\n')}\n\n`;
}

export function renderInterruptions(interruptions: readonly string[]): string {
  return interruptions.length > 0
    ? renderBoldParagraph(`Applying this causes downtime: ${interruptions.join('; ')}.`)
    : '';
}

export function renderBoldParagraph(sentence: string): string {
  return `**${escapeForPullRequestComment(truncateSentence(escapeToSingleLine(sentence)))}**\n\n`;
}

/**
 * Renders a comparison as Markdown of limited length: the summary and the warnings, followed by collapsed lists of the
 * changed commands and files.
 */
export function renderMarkdownBody(comparison: Section, options: RenderOptions, characters: number): string {
  const { artefacts } = comparison;
  const isNew = comparison.changes === undefined;
  // The reviewer of a new cluster reads its report and its plan, which have the explanations and the commands.
  const isBrief = isNew && !options.texts;
  const commands = isBrief ? [] : comparison.commands;
  const openItems = [
    renderOpenWarnings(comparison.warnings ?? [], characters / 2, isBrief),
    renderOpenTasks(comparison, characters / 4, isBrief),
    renderStepsAfterMerge(comparison, characters / 4),
  ].filter((list) => list !== '');
  const summary = renderSummaryBulletList(
    comparison,
    options,
    characters - reservedCharacters - openItems.join('\n').length,
  );
  const items = [summary, ...openItems].join('\n');
  const shownCommands = takeLinesThatFit(
    explainCommands(comparison),
    Math.min((characters * 2) / 3, characters - reservedCharacters - items.length),
  );
  const more =
    shownCommands.length < commands.length ? [`and ${commands.length - shownCommands.length} more`] : [];
  const list = renderCollapsedBlock(
    `${commands.length} ${isNew ? 'commands define the cluster' : 'changed commands'}`,
    `${[...shownCommands, ...more].join('\n')}\n`,
  );
  const parts = [items, ...(commands.length > 0 ? [list] : [])];
  let room = characters - parts.join('').length;
  for (const diff of options.texts ? artefacts : []) {
    const title = `<code>${diff.name}</code> ${formatDiffSize(diff)}`;
    const fullDiff = renderCollapsedBlock(title, diff.patch);
    const part =
      fullDiff.length <= room ? fullDiff : `${title}: too long for a comment; see \`kp2pcm diff --texts\`.\n`;
    parts.push(part);
    room -= part.length + 1;
  }
  return parts.join('\n');
}

/** Renders the tasks with their instructions, or only their titles if more does not fit. */
function renderOpenTasks({ tasks = [], changes }: Comparison, characters: number, isBrief: boolean): string {
  if (tasks.length === 0) return '';
  const heading = `**${changes ? 'New' : 'Open'} tasks** of MIGRATION.md:\n\n`;
  const room = characters - heading.length;
  const explained = tasks.map(({ title, instruction }) =>
    renderListItem(`${title}. ${instruction.replace(/`([^`]+)`/g, '“$1”')}`),
  );
  const titles = tasks.map(({ title }) => renderListItem(`${title}.`));
  return `${heading}${(!isBrief && explained.join('\n').length < room ? explained : keepFirstItems(titles, room)).join('\n')}\n`;
}

export function renderStepsAfterMerge({ stepsAfterMerge = [] }: Comparison, characters: number): string {
  const steps = stepsAfterMerge.map((step, index) => `${index + 1}. ${escapeForPullRequestComment(step)}\n`);
  const text = `**After the merge**, if the cluster is migrated already:\n\n${steps.join('')}`;
  return steps.length > 0 && text.length <= characters ? text : '';
}

/** Puts the purpose of each command above it as a comment, unless the command before it has the same purpose. */
function explainCommands({ commands, commandReasons = [] }: Comparison): string[] {
  return commands.map((command, index) => {
    const reason = commandReasons[index];
    return reason && reason !== commandReasons[index - 1] ? `# ${reason}\n${command}` : command;
  });
}

function renderSummaryBulletList(comparison: Section, options: RenderOptions, characters: number): string {
  const notices = keepFirstItems((comparison.notices ?? []).map(renderListItem), characters);
  const addresses = describeEffectOnVips(comparison).map((line) => `  ${renderListItem(line)}`);
  const head = [
    ...notices,
    ...(addresses.length > 0
      ? [`- ${vipChangesHeading}`, ...keepFirstItems(addresses, characters / 6, '  ')]
      : []),
  ];
  const { loadBalancing, needsDecision, verdict } = comparison;
  // Without a verdict at the top, the summary says which input was not read.
  const remarks = [loadBalancing, needsDecision ? undefined : verdict?.provisional].flatMap((text) =>
    text === undefined ? [] : escapeToSingleLine(text),
  );
  const sentences = keepFirstItems(
    [...listRemainingSentences(comparison, options), ...remarks].map(renderListItem),
    characters - head.join('\n').length,
  );
  return `${[...head, ...sentences].join('\n')}\n`;
}

function renderCollapsedBlock(title: string, text: string): string {
  return `<details><summary>${title}</summary>\n\n${renderCodeBlock('diff', text)}\n</details>\n`;
}

function renderCodeBlock(language: string, text: string): string {
  const visible = escapeInvisibleCharacters(text);
  // The code fence is longer than any run of backticks in the text, so that the text cannot close it.
  const longestRun = Math.max(2, ...(visible.match(/`+/g) ?? []).map((run) => run.length));
  const fence = '`'.repeat(longestRun + 1);
  return `${fence}${language}\n${visible}${fence}\n`;
}
