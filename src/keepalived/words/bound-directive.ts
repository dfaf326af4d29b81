import type { Directive, Word } from '../../../grammar/ast/nodes.ts';
import type { DirectiveSpec } from '../../../grammar/directives/spec.ts';
import { type Span, spanBetween } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';

/** Why Keepalived does nothing with a directive. */
interface Verdict {
  readonly kind: 'unknown' | 'ignored';
  readonly reason: string;
}

/** A directive in the place that Keepalived reads it in, which need not be the author's. */
export interface BoundDirective {
  readonly directive: Directive;
  /** A keyword with its words, or an entry of a list. */
  readonly kind: 'keyword' | 'entry';
  /** Readable and free of secrets: `vrrp_instance VI_1/virtual_ipaddress/10.0.0.5/24`. */
  readonly path: string;
  /** Keywords from the root down; an entry has those of its block. */
  readonly keywords: readonly string[];
  /** Of the keyword, or of the block that an entry is in; absent for an unknown word. */
  readonly spec?: DirectiveSpec;
  readonly children: readonly BoundDirective[];
  readonly verdict?: Verdict;
}

/** The words after the keyword. */
export function argumentsOf(bound: BoundDirective): readonly string[] {
  return bound.directive.words.slice(1).map((word) => word.value);
}

export function argumentOf(bound: BoundDirective, index = 0): string {
  return bound.directive.words[index + 1]?.value ?? '';
}

/** The place of one argument, or of the whole directive where it is missing. */
export function argumentSpan(bound: BoundDirective, index = 0): Span {
  return bound.directive.words[index + 1]?.span ?? bound.directive.span;
}

/** All directives below and including these, in reading order. */
export function* walkBound(directives: readonly BoundDirective[]): Generator<BoundDirective> {
  for (const bound of directives) {
    yield bound;
    yield* walkBound(bound.children);
  }
}

/** The content of a block, or of all blocks of a name that Keepalived merges. */
export type BlockContent = Pick<BoundDirective, 'children'>;

/** The children with a keyword that Keepalived takes notice of, in their order. */
export function childrenNamed({ children }: BlockContent, ...keywords: readonly string[]): BoundDirective[] {
  const byKeyword = indexes.get(children) ?? indexed(children);
  const [only] = keywords;
  if (only !== undefined && keywords.length === 1) return [...(byKeyword.get(only) ?? [])];
  if (!keywords.some((keyword) => byKeyword.has(keyword))) return [];
  return children.filter((child) => isRead(child) && keywords.includes(child.directive.words[0].value));
}

/** An instance is asked for some sixty keywords, of which it has ten. Nothing changes a block's children once it is bound. */
const indexes = new WeakMap<readonly BoundDirective[], ReadonlyMap<string, readonly BoundDirective[]>>();

function indexed(children: readonly BoundDirective[]): ReadonlyMap<string, readonly BoundDirective[]> {
  const byKeyword = groupedBy(children.filter(isRead), ({ directive }) => directive.words[0].value);
  indexes.set(children, byKeyword);
  return byKeyword;
}

function isRead({ kind, verdict }: BoundDirective): boolean {
  return kind === 'keyword' && !verdict;
}

/** The entries of all blocks of these names: repeated blocks add up. */
export function entriesOf(bound: BlockContent, ...keywords: readonly string[]): BoundDirective[] {
  return childrenNamed(bound, ...keywords).flatMap((block) =>
    block.children.filter((child) => child.kind === 'entry' && !child.verdict),
  );
}

/** The word as it is in the file; undefined where a definition was written out there. */
export function sourceText({ value, quoted, span }: Word): string | undefined {
  const text = quoted ? `"${value}"` : value;
  return span.line === span.endLine && span.endColumn - span.column === text.length ? text : undefined;
}

/** Consecutive words: their place, and the text from the first to the last, if it is so in the file. */
export function stretch({ text, words }: Directive, first: number, last: number) {
  const [from, to] = [words[first], words[last]];
  if (!from || !to || from.span.file !== to.span.file || from.span.line !== to.span.line) return undefined;
  const at = spanBetween(from.span, to.span);
  const start = offsetOf(words, first, text);
  const stretchText = text.slice(start, start + at.endColumn - at.column);
  const isWhole = words.slice(first, last + 1).every((word) => sourceText(word) !== undefined);
  return isWhole && stretchText.endsWith(sourceText(to) ?? '') ? { at, text: stretchText } : undefined;
}

function offsetOf(words: readonly Word[], index: number, text: string): number {
  let offset = 0;
  for (const [position, word] of words.entries()) {
    const found = text.indexOf(word.quoted ? `"${word.value}"` : word.value, offset);
    if (found < 0) return 0;
    if (position === index) return found;
    offset = found + word.value.length;
  }
  return offset;
}

/** Blanks to put before a line of its own below this place. */
export function indentOf(at: Span): string {
  return ' '.repeat(at.column - 1);
}
