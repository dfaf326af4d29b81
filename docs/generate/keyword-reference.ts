import {
  type EntrySyntax,
  entryShapes,
  isTrackKeyword,
  trackWeights,
} from '../../grammar/directives/entries.ts';
import {
  describeEffectOfMissingValue,
  describeKeywordSyntax,
  describeListEntryOption,
  describeValidRange,
  type KeywordWithPath,
  listKeywordsWithPaths,
  rootTable,
} from '../../grammar/directives/index.ts';
import type { DirectiveSpec, DirectiveTable, EntryKind } from '../../grammar/directives/spec.ts';
import { groupByKey } from '../../src/collections/group-by-key.ts';
import {
  getDefaultTranslationOfKeyword,
  listPossibleOutcomesForKeyword,
} from '../../src/mapping/default-outcomes/index.ts';
import { type Blocks, renderMarkdownTable } from './marked-blocks.ts';

/**
 * Returns the generated sections of docs/reference/keywords.md. Each block of keepalived.conf gets a table of its keywords. Each
 * kind of list entry, such as an address or a route, gets a table of its options.
 */
export function generateKeywordSections(): Blocks {
  const all = listKeywordsWithPaths();
  const blocks = all.filter(({ spec }) => spec.children !== undefined);
  const blockOfRow = new Map<string, string>();
  const sections = blocks.map(({ path, spec }) =>
    [
      `### ${path.join('/')}`,
      `${escapeMarkdown(spec.meaning)}${formatKeywordNotes(spec)}`,
      renderKeywordTable(spec.children ?? [], path, path.length > 2 ? blockOfRow : undefined),
    ].join('\n\n'),
  );
  const lists = Object.entries(entryShapes).map(([kind, shape]) =>
    renderListEntrySection(kind as EntryKind, shape, all),
  );
  return {
    contents: blocks.map(({ path }) => formatLinkToHeading(path.join('/'))).join(' · '),
    keywords: ['### Outside all blocks', renderKeywordTable(rootTable, []), ...sections].join('\n\n'),
    entries: lists.join('\n\n'),
    notes: renderFootnoteTable(),
  };
}

/** Returns a Markdown link to a heading of the same page, with the anchor that GitHub generates. */
function formatLinkToHeading(heading: string): string {
  return `[${heading}](#${heading.toLowerCase().replaceAll('/', '')})`;
}

/** @param blockOfRow The block that has shown each row first. The checkers share most rows, so a repeated one is a link. */
function renderKeywordTable(
  table: DirectiveTable,
  block: readonly string[],
  blockOfRow = new Map<string, string>(),
): string {
  const rows = table.map((spec) => [
    `\`${describeKeywordSyntax(spec)}\``,
    escapeMarkdown(describeValidRange(spec) ?? ''),
    escapeMarkdown(spec.default ?? ''),
    describeReleases(spec),
    `${escapeMarkdown(spec.meaning)}${describeAlias(spec)}${describeRepetition(spec)}` +
      `${formatMissingValueRemark(spec)}${describeWeightRange(spec)}` +
      `${spec.children ? '' : formatKeywordNotes(spec)}`,
    renderOutcomeCell([...block, spec.keyword]),
  ]);
  const name = block.join('/');
  for (const row of rows) if (!blockOfRow.has(row.join())) blockOfRow.set(row.join(), name);
  return [...groupByKey(rows, (row) => blockOfRow.get(row.join()) ?? name)]
    .map(([first, same]) =>
      first === name
        ? renderMarkdownTable(['Keyword', 'Range', 'Default', 'Since', 'Meaning', 'In Pacemaker'], same)
        : `As in ${formatLinkToHeading(first)}: ${same.map(([syntax]) => syntax).join(', ')}.`,
    )
    .join('\n\n');
}

function describeReleases({ since, until }: DirectiveSpec): string {
  const first = since.replace('<=', '≤ ').replace('>', '> ');
  return until === undefined ? first : `${first}, until ${until}`;
}

function describeAlias({ aliasOf, deprecated, meaning }: DirectiveSpec): string {
  const same = aliasOf === undefined || meaning.includes(aliasOf) ? '' : ` The same as \`${aliasOf}\`.`;
  return deprecated ? `${same} *Deprecated.*` : same;
}

/**
 * Returns a remark that says whether Keepalived uses the first or the last occurrence of a repeated keyword. The remark
 * is empty if the keyword follows the general rule, which is explained at the top of docs/reference/keywords.md.
 */
function describeRepetition({ body, repeat }: DirectiveSpec): string {
  if (repeat === (body === 'nothing' ? 'last-wins' : 'adds-up')) return '';
  return repeat === 'first-wins' ? ' *The first one is used.*' : ' *The last one is used.*';
}

/**
 * Returns the remark "Ignored without a value" if Keepalived ignores this keyword when its value is missing. For most
 * other keywords, a missing value makes Keepalived exit.
 */
function formatMissingValueRemark(spec: DirectiveSpec): string {
  const ignored =
    spec.body === 'nothing' && spec.minArgs === 0 && describeEffectOfMissingValue(spec) !== undefined;
  return ignored ? ' *Ignored without a value.*' : '';
}

function describeWeightRange({ keyword, entry }: DirectiveSpec): string {
  if (entry !== 'track' || !isTrackKeyword(keyword)) return '';
  const { min, max } = trackWeights[keyword];
  return ` Weights are ${min}..${max}.`;
}

function formatKeywordNotes({ notes }: DirectiveSpec): string {
  return notes === undefined ? '' : ` ${toSentence(notes)}`;
}

/**
 * Formats a text as a Markdown sentence, with a capital letter and a full stop. A first word such as `use_vmac` is not
 * capitalised, because it is a keyword or an option.
 */
function toSentence(text: string): string {
  const capitalised = /^[a-z]+(?: |$)/.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text;
  return `${escapeMarkdown(capitalised)}.`;
}

function renderListEntrySection(
  kind: EntryKind,
  shape: EntrySyntax,
  all: readonly KeywordWithPath[],
): string {
  const lists = all.filter(({ spec }) => spec.entry === kind).map(({ path }) => `\`${path.join('/')}\``);
  const rows = shape.tokens.map((token) => [
    `\`${token.shape}\``,
    escapeMarkdown(describeListEntryOption(token)),
  ]);
  return [
    `### ${kind.charAt(0).toUpperCase()}${kind.slice(1).replaceAll('-', ' ')}`,
    `In ${lists.join(', ')}: \`${shape.form}\``,
    ...(rows.length > 0 ? [renderMarkdownTable(['Word', 'Meaning'], rows)] : []),
    `Any other word ${shape.unknownWord}.${shape.notes === undefined ? '' : ` ${toSentence(shape.notes)}`}`,
  ].join('\n\n');
}

function escapeMarkdown(text: string): string {
  return text.replace(/[<>*]/g, '\\$&');
}

/**
 * Returns the "In Pacemaker" table cell of a keyword. The cell lists the possible outcomes of translating the keyword,
 * and names the footnote that explains them.
 */
function renderOutcomeCell(path: readonly string[]): string {
  const note = getFootnoteName(getFootnoteText(path));
  const reference = note === path.join('/') ? note : `same reason as ${note}`;
  return `${listPossibleOutcomesForKeyword(path).join(', ')} (${reference})`;
}

/**
 * Returns the text of a keyword's footnote in docs/reference/keywords.md. It explains the default result of translating the
 * keyword, and gives a workaround if there is one.
 */
function getFootnoteText(path: readonly string[]): string {
  const { reason, wayOut } = getDefaultTranslationOfKeyword(path);
  return wayOut === undefined ? reason : `${reason} **Workaround:** ${wayOut}`;
}

/**
 * Maps the text of each footnote to the keywords that share it. A footnote is named after its first keyword instead of
 * being numbered, so that adding a footnote does not change other table rows.
 */
const keywordsByFootnote = groupByKey(
  listKeywordsWithPaths().map(({ path }) => path),
  getFootnoteText,
);

function getFootnoteName(note: string): string {
  return keywordsByFootnote.get(note)?.[0]?.join('/') ?? '';
}

/** Returns the table of footnotes in docs/reference/keywords.md. */
function renderFootnoteTable(): string {
  return renderMarkdownTable(
    ['Note', 'Reason'],
    [...keywordsByFootnote.keys()].map((note) => [getFootnoteName(note), note]),
  );
}
