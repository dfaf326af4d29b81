import type { Directive, Word } from '../../../grammar/ast/nodes.ts';
import type { DirectiveSpec } from '../../../grammar/directives/spec.ts';
import { joinSpans, type Span } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../collections/group-by-key.ts';

/**
 * Marks a line of keepalived.conf as unknown to Keepalived or ignored by it, and gives the reason. A line that
 * Keepalived uses has no verdict.
 */
interface Verdict {
  readonly kind: 'unknown' | 'ignored';
  readonly reason: string;
}

/**
 * A line of keepalived.conf, together with the block in which Keepalived really reads it. If a brace is misplaced, that
 * block may differ from the one that the author intended.
 */
export interface BoundDirective {
  readonly directive: Directive;
  /** Whether the line is a keyword with its arguments, or an entry of a list such as virtual_ipaddress. */
  readonly kind: 'keyword' | 'entry';
  /**
   * The location of the line in the block structure, such as `vrrp_instance VI_1/priority`. It contains no password.
   */
  readonly path: string;
  /**
   * The keywords that lead to this line, outermost first. For a priority line, they are ['vrrp_instance', 'priority'].
   * For a VIP, they are ['vrrp_instance', 'virtual_ipaddress'].
   */
  readonly keywords: readonly string[];
  /**
   * The description of the line's keyword in kp2pcm's table of Keepalived keywords. For a VIP or another list entry, it
   * describes the keyword of the list. It is absent for an unknown keyword.
   */
  readonly spec?: DirectiveSpec;
  readonly children: readonly BoundDirective[];
  readonly verdict?: Verdict;
}

/** Returns the words after the keyword. */
export function getKeywordArguments(line: BoundDirective): readonly string[] {
  return line.directive.words.slice(1).map((word) => word.value);
}

export function getKeywordArgument(line: BoundDirective, index = 0): string {
  return line.directive.words[index + 1]?.value ?? '';
}

/** Returns the position of an argument, or of the whole directive if the argument is missing. */
export function getArgumentPosition(line: BoundDirective, index = 0): Span {
  return line.directive.words[index + 1]?.span ?? line.directive.span;
}

/** Yields the given directives and all directives nested in them, in file order. */
export function* walkDirectiveTree(directives: readonly BoundDirective[]): Generator<BoundDirective> {
  for (const line of directives) {
    yield line;
    yield* walkDirectiveTree(line.children);
  }
}

/** The content of one block, or the merged content of several blocks with the same keyword. */
export type BlockContent = Pick<BoundDirective, 'children'>;

/**
 * Returns the lines of a block that have one of the keywords, in file order. Lines that Keepalived skips are left out.
 */
export function findLinesByKeyword(
  { children }: BlockContent,
  ...keywords: readonly string[]
): BoundDirective[] {
  const byKeyword = linesByKeywordCache.get(children) ?? indexChildrenByKeyword(children);
  const [only] = keywords;
  if (only !== undefined && keywords.length === 1) return [...(byKeyword.get(only) ?? [])];
  if (!keywords.some((keyword) => byKeyword.has(keyword))) return [];
  return children.filter(
    (child) => isKeywordLineReadByKeepalived(child) && keywords.includes(child.directive.words[0].value),
  );
}

/**
 * Caches the lines of each configuration block by keyword, because about sixty keywords are looked up in every
 * vrrp_instance. The lines of a block never change, so the cache stays valid.
 */
const linesByKeywordCache = new WeakMap<
  readonly BoundDirective[],
  ReadonlyMap<string, readonly BoundDirective[]>
>();

function indexChildrenByKeyword(
  children: readonly BoundDirective[],
): ReadonlyMap<string, readonly BoundDirective[]> {
  const byKeyword = groupByKey(
    children.filter(isKeywordLineReadByKeepalived),
    ({ directive }) => directive.words[0].value,
  );
  linesByKeywordCache.set(children, byKeyword);
  return byKeyword;
}

function isKeywordLineReadByKeepalived({ kind, verdict }: BoundDirective): boolean {
  return kind === 'keyword' && !verdict;
}

/**
 * Returns the entries of the list blocks with the given keywords, such as the VIPs in virtual_ipaddress. If a block is
 * repeated, the entries of all copies are returned, because Keepalived uses them all.
 */
export function findListBlockEntries(
  parentBlock: BlockContent,
  ...keywords: readonly string[]
): BoundDirective[] {
  return findLinesByKeyword(parentBlock, ...keywords).flatMap((block) =>
    block.children.filter((child) => child.kind === 'entry' && !child.verdict),
  );
}

/**
 * Returns a word as it is written in keepalived.conf, or undefined if the word results from expanding a `$NAME`
 * variable.
 */
export function getWordSourceText({ value, quoted, span }: Word): string | undefined {
  const text = quoted ? `"${value}"` : value;
  return span.line === span.endLine && span.endColumn - span.column === text.length ? text : undefined;
}

/**
 * Returns the source position and the original text of the words from index `first` to index `last` of a directive.
 * Returns undefined if the words are on different lines or come from a `$NAME` variable.
 */
export function getPositionAndTextOfWords({ text, words }: Directive, first: number, last: number) {
  const [from, to] = [words[first], words[last]];
  if (!from || !to || from.span.file !== to.span.file || from.span.line !== to.span.line) return undefined;
  const at = joinSpans(from.span, to.span);
  const start = findWordOffset(words, first, text);
  const stretchText = text.slice(start, start + at.endColumn - at.column);
  const isWhole = words.slice(first, last + 1).every((word) => getWordSourceText(word) !== undefined);
  return isWhole && stretchText.endsWith(getWordSourceText(to) ?? '') ? { at, text: stretchText } : undefined;
}

function findWordOffset(words: readonly Word[], index: number, text: string): number {
  let offset = 0;
  for (const [position, word] of words.entries()) {
    const found = text.indexOf(word.quoted ? `"${word.value}"` : word.value, offset);
    if (found < 0) return 0;
    if (position === index) return found;
    offset = found + word.value.length;
  }
  return offset;
}

/** Returns as many spaces as are needed to indent a new line to the column of the given source position. */
export function buildIndentationForNewConfigLine(sourcePosition: Span): string {
  return ' '.repeat(sourcePosition.column - 1);
}
