import { type Colours, noColours } from '../diagnostics/render-human.ts';
import { literal } from '../emit/render.ts';
import { visibleJson, visibleText } from '../shell/quote-text.ts';
import type { ArtefactDiff, PlanChange } from './compare-plans.ts';

/** The result of a comparison, in the order in which it is read. */
export interface Comparison {
  /** What changes for the cluster, in sentences. */
  readonly summary: readonly string[];
  /** The commands that only one side has, with `- ` or `+ ` before them. */
  readonly commands: readonly string[];
  /** Absent: one side has no plan to compare (a stale or broken bundle). */
  readonly changes?: readonly PlanChange[];
  /** What becomes of each address when a running cluster is changed. */
  readonly moves?: readonly string[];
  readonly artefacts: readonly ArtefactDiff[];
  /** Paths of files that are missing, or not as kp2pcm wrote them: the plan does not say what they do. */
  readonly edited?: readonly string[];
  /** What is new in the configuration and not translated as it is. */
  readonly losses?: readonly string[];
}

interface Wishes {
  /** Also the differences of the generated files. */
  readonly texts?: boolean | undefined;
}

/** The sentences; without a change for the cluster, what differs instead. */
function sentencesOf(
  { summary, changes, artefacts, edited = [], losses = [] }: Comparison,
  { texts }: Wishes,
): readonly string[] {
  const warnings = [
    ...(edited.length > 0 ? [`Missing, or not as kp2pcm wrote them: ${edited.join(', ')}.`] : []),
    ...losses,
  ];
  if (changes && changes.length > 0) return [...summary, ...warnings];
  if (artefacts.length === 0) return ['No difference.', ...warnings];
  const sizes = artefacts.map((diff) => `${diff.name} (${sizeOf(diff)})`).join(', ');
  return [
    ...warnings,
    changes
      ? edited.length > 0
        ? 'The plan stays the same.'
        : 'The cluster stays the same. Only texts differ: comments, reasons, line numbers.'
      : 'The changes for the cluster are not known: there is no former plan.json to compare with.',
    ...(texts ? [] : [`Files that differ: ${sizes}. --texts shows how.`]),
  ];
}

/** Without a change for the cluster nothing becomes of them. */
function addressLines({ changes = [], moves = [] }: Comparison): readonly string[] {
  return changes.length > 0 ? moves : [];
}

const aboutAddresses = 'What becomes of the addresses:';

function sizeOf({ addedLines, removedLines }: ArtefactDiff): string {
  return addedLines + removedLines === 0 ? 'its mode' : `+${addedLines} −${removedLines}`;
}

/** A comparison for a terminal or a log. */
export function renderText(
  comparison: Comparison,
  wishes: Wishes = {},
  colours: Colours = noColours,
): string {
  const { commands, artefacts } = comparison;
  const painted = (lines: readonly string[]) => lines.map((line) => paintLine(line, colours));
  const patches = (wishes.texts ? artefacts : []).map(({ patch }) =>
    painted(visibleText(patch).replace(/\n$/, '').split('\n')),
  );
  const addresses = addressLines(comparison).map((line) => `  ${line}`);
  const head = addresses.length > 0 ? [aboutAddresses, ...addresses] : [];
  return [head, sentencesOf(comparison, wishes), painted(commands), ...patches]
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n');
}

function paintLine(line: string, colours: Colours): string {
  if (/^(---|\+\+\+) /.test(line)) return colours.bold(line);
  if (line.startsWith('@@')) return colours.faint(line);
  if (line.startsWith('+')) return colours.added(line);
  return line.startsWith('-') ? colours.removed(line) : line;
}

/** For programs: always everything. */
export function renderJson(comparison: Comparison): string {
  return visibleJson(comparison);
}

/** GitHub accepts comments of at most 65,536 characters; the rest is for text that a workflow adds. */
const commentCharacters = 60_000;
const commandCharacters = 40_000;
const addressCharacters = 10_000;
const sentenceCharacters = 1000;

/** A comparison as a comment of a pull request: sentences, and below them what is folded, as far as it fits. */
export function renderMarkdown(comparison: Comparison, wishes: Wishes = {}): string {
  const { commands, artefacts } = comparison;
  const addresses = addressLines(comparison).map(shortened);
  const shown = linesThatFit(addresses, addressCharacters);
  const items = [
    ...(shown.length > 0 ? [`- ${aboutAddresses}\n`] : []),
    ...shown.map((line) => `  - ${literal(line)}\n`),
    ...(shown.length < addresses.length ? [`  - and ${addresses.length - shown.length} more\n`] : []),
    ...sentencesOf(comparison, wishes).map((sentence) => `- ${literal(shortened(sentence))}\n`),
  ];
  const head = `### What changes in the Pacemaker migration\n\n${items.join('')}`;
  const listed = linesThatFit(commands, Math.min(commandCharacters, commentCharacters - head.length));
  const more = listed.length < commands.length ? [`and ${commands.length - listed.length} more`] : [];
  const list = fold(`${commands.length} changed commands`, `${[...listed, ...more].join('\n')}\n`);
  const parts = [head, ...(commands.length > 0 ? [list] : [])];
  let room = commentCharacters - parts.join('').length;
  for (const diff of wishes.texts ? artefacts : []) {
    const title = `<code>${diff.name}</code> ${sizeOf(diff)}`;
    const whole = fold(title, diff.patch);
    parts.push(
      whole.length <= room ? whole : `${title}: too long for a comment; see \`kp2pcm diff --texts\`.\n`,
    );
    room -= parts.at(-1)?.length ?? 0;
  }
  return parts.join('\n');
}

function shortened(sentence: string): string {
  return sentence.length > sentenceCharacters ? `${sentence.slice(0, sentenceCharacters)}…` : sentence;
}

function linesThatFit(lines: readonly string[], characters: number): readonly string[] {
  let room = characters;
  const end = lines.findIndex((line) => {
    room -= line.length + 1;
    return room < 0;
  });
  return end < 0 ? lines : lines.slice(0, end);
}

function fold(title: string, text: string): string {
  const visible = visibleText(text);
  // Longer than any run of backticks in the text, which then cannot end it.
  const longestRun = Math.max(2, ...(visible.match(/`+/g) ?? []).map((run) => run.length));
  const fence = '`'.repeat(longestRun + 1);
  return `<details><summary>${title}</summary>\n\n${fence}diff\n${visible}${fence}\n\n</details>\n`;
}
