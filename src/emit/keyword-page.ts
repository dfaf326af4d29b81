import {
  type EntrySyntax,
  entryShapes,
  findOptionBySpelling,
  isTrackKeyword,
  trackWeights,
} from '../../grammar/directives/entries.ts';
import {
  describeEffectOfMissingValue,
  describeEffectOfRepeatedKeyword,
  describeKeywordSyntax,
  describeListEntryOption,
  describeReleasesWithKeyword,
  describeValidRange,
  findBlocksThatAcceptKeyword,
  type KeywordWithPath,
  listKeywordsWithPaths,
  lookUpKeyword,
  rootTable,
  suggestKeyword,
} from '../../grammar/directives/index.ts';
import type { DirectiveSpec, DirectiveTable } from '../../grammar/directives/spec.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import {
  getDefaultTranslationOfKeyword,
  listPossibleOutcomesForKeyword,
} from '../mapping/default-outcomes/index.ts';
import { wrapText } from '../text/wrap-text.ts';

const columns = 92;

/**
 * Renders the `kp2pcm explain` pages for a keyword, one for each block in which it can appear. Blocks in which the
 * keyword has the same meaning share a page.
 */
export function renderKeywordPages(keywords: readonly KeywordWithPath[]): string {
  const pages = keywords.map(({ path, spec }) => {
    const detailLines = [
      ...renderKeywordRangeAndDefaults(spec, listKeywordsValidInEnclosingBlock(path)),
      ...describeBlockContents(spec),
      ...describeTranslationToPacemaker(path, spec),
    ];
    return {
      head: wrapText(describeKeywordSyntax(spec), columns, '  ').join('\n'),
      body: [...wrapText(spec.meaning, columns), '', ...detailLines].join('\n'),
      block: path.slice(0, -1).join('/'),
    };
  });
  return mergeIdenticalHelpPages(pages, ([first, ...more]) =>
    first === '' ? 'outside all blocks' : `in ${[first, ...more].join(', ')}`,
  );
}

/**
 * Renders the help that `kp2pcm explain` prints for an option inside a line, such as `brd` in a line of
 * virtual_ipaddress. The help covers every keepalived.conf block that accepts the option.
 */
export function renderHelpForKeepalivedConfOption(
  optionName: string,
  configBlocks: readonly KeywordWithPath[],
): string {
  const pages = configBlocks.flatMap(({ path, spec }) => {
    const found = spec.entry && findOptionBySpelling(entryShapes[spec.entry], optionName);
    if (!found) return [];
    return {
      head: found.shape,
      body: wrapText(describeListEntryOption(found), columns).join('\n'),
      block: path.join('/'),
    };
  });
  return mergeIdenticalHelpPages(pages, (blocks) => `in a line of ${blocks.join(', ')}`);
}

function mergeIdenticalHelpPages(
  pages: readonly { readonly head: string; readonly body: string; readonly block: string }[],
  describeBlocks: (blocks: readonly string[]) => string,
): string {
  return [...groupByKey(pages, ({ head, body }) => `${head}\n${body}`).values()]
    .map((identicalPages) => {
      const [{ head, body }] = identicalPages;
      return [
        head,
        ...wrapAndIndent(describeBlocks(identicalPages.map(({ block }) => block))),
        '',
        body,
        '',
      ].join('\n');
    })
    .join('\n');
}

function wrapAndIndent(text: string, indent = ''): string[] {
  return wrapText(text, columns - 2, indent).map((line) => `  ${line}`);
}

function renderKeywordRangeAndDefaults(spec: DirectiveSpec, siblings: DirectiveTable): string[] {
  const spellings = siblings.filter(({ aliasOf }) => aliasOf === spec.keyword).map(({ keyword }) => keyword);
  const weights =
    spec.entry === 'track' && isTrackKeyword(spec.keyword) ? trackWeights[spec.keyword] : undefined;
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['Kind', spec.body === 'nothing' ? spec.type : undefined],
    ['Range', describeValidRange(spec)],
    ['Weights', weights && `${weights.min}..${weights.max}`],
    ['Default', spec.default],
    ['No value', describeEffectOfMissingValue(spec)],
    ['Repeated', describeEffectOfRepeatedKeyword(spec)],
    ['Releases', describeReleasesWithKeyword(spec)],
    ['Same as', spec.aliasOf],
    ['Aliases', spellings.join(', ') || undefined],
    ['Status', spec.deprecated && 'deprecated'],
    ['Note', spec.notes],
  ];
  return rows.flatMap(([label, text]) =>
    text === undefined ? [] : wrapAndIndent(`${label.padEnd(10)}${text}`, ' '.repeat(10)),
  );
}

/**
 * Returns the part of a `kp2pcm explain` page that says what may be written inside a block. For vrrp_instance, that is
 * a list of keywords. For a list block such as virtual_ipaddress, it is the syntax of one line.
 */
function describeBlockContents({ children, entry, body }: DirectiveSpec): string[] {
  if (children) return ['', 'Contains:', ...wrapAndIndent(children.map(({ keyword }) => keyword).join(' '))];
  if (entry) return ['', ...describeSyntaxOfLinesInBlock(entryShapes[entry])];
  return body === 'words' ? ['', 'Contains a list of words. Line breaks between them do not matter.'] : [];
}

function describeSyntaxOfLinesInBlock({ form, tokens, unknownWord, notes }: EntrySyntax): string[] {
  const other = tokens.length === 0 ? [] : [`Any other word ${unknownWord}.`];
  return [
    ...wrapText(`Each line: ${form}`, columns, '  '),
    ...tokens.flatMap((token) => wrapAndIndent(`${token.shape}: ${describeListEntryOption(token)}`, '    ')),
    ...other,
    ...(notes === undefined
      ? []
      : wrapText(`${notes.replace(/^./, (first) => first.toUpperCase())}.`, columns)),
  ];
}

function describeTranslationToPacemaker(path: readonly string[], { until }: DirectiveSpec): string[] {
  if (until !== undefined) return [];
  const { reason, wayOut: workaround } = getDefaultTranslationOfKeyword(path);
  const paragraphs = workaround === undefined ? [reason] : [reason, `Workaround: ${workaround}`];
  const outcomes = listPossibleOutcomesForKeyword(path)
    .join(', ')
    .replace(/, ([^,]+)$/, ' or $1, depending on its use');
  return ['', `In Pacemaker: ${outcomes}`, ...paragraphs.flatMap((text) => wrapAndIndent(text))];
}

/** Finds the keywords whose path ends with the given word, such as `priority` or `vrrp_instance/priority`. */
export function findKeywordsByNameOrPath(word: string): KeywordWithPath[] {
  return listKeywordsWithPaths().filter(({ path }) => `/${path.join('/')}`.endsWith(`/${word}`));
}

/** Finds the keepalived.conf blocks whose lines accept an option. For example, virtual_ipaddress accepts `brd`. */
export function findBlocksAcceptingOption(word: string): KeywordWithPath[] {
  return listKeywordsWithPaths().filter(
    ({ spec }) => spec.entry && findOptionBySpelling(entryShapes[spec.entry], word),
  );
}

/**
 * Returns "did you mean" suggestions for a word that is not a Keepalived keyword. Each suggestion is a path such as
 * `vrrp_instance/priority`. The list is empty if no keyword is similar.
 */
export function suggestKeywords(word: string): readonly string[] {
  const parts = word.split('/');
  const last = parts.at(-1) ?? '';
  if (last === '') return [];
  const inBlock = suggestKeyword(last, parts.length > 1 ? listKeywordsValidInEnclosingBlock(parts) : []);
  if (inBlock !== undefined) return [[...parts.slice(0, -1), inBlock].join('/')];
  const matchingBlocks = findBlocksThatAcceptKeyword(last);
  if (matchingBlocks.length > 0)
    return matchingBlocks.map(({ keyword, block }) => (block === '' ? keyword : `${block}/${keyword}`));
  // As a last resort, look for a suggestion in every block. This corrects wrong names from Keepalived's manual: a user
  // who types state_file_location gets the real keyword, state_dump_file.
  return listKeywordsWithPaths().flatMap(({ path, spec }) => {
    const suggestion = spec.children && suggestKeyword(last, spec.children);
    return suggestion === undefined ? [] : [[...path, suggestion].join('/')];
  });
}

/**
 * Returns all keywords that are valid in the same block as the given keyword. For the path `vrrp_instance/priority`,
 * these are all keywords of vrrp_instance.
 */
function listKeywordsValidInEnclosingBlock(path: readonly string[]): DirectiveTable {
  return path
    .slice(0, -1)
    .reduce<DirectiveTable>((table, keyword) => lookUpKeyword(table, keyword)?.children ?? [], rootTable);
}
