import type { Directive } from '../../../grammar/ast/nodes.ts';
import { firstRelease, lookUp } from '../../../grammar/directives/index.ts';
import type { DirectiveSpec, DirectiveTable } from '../../../grammar/directives/spec.ts';
import { nameHere, suggestElsewhere, suggestKeyword } from '../../../grammar/directives/suggest.ts';
import { type Diagnostic, type ReportDetails, report } from '../../../grammar/source/diagnostic.ts';
import { isAtLeast, optionFor, type Release } from '../../../grammar/source/release.ts';
import { spanBetween } from '../../../grammar/source/span.ts';
import { keepalivedFindings } from '../findings.ts';

export interface UnknownWord {
  readonly directive: Directive;
  /** The keywords of the block that the word is in. */
  readonly table: DirectiveTable;
  /** The keywords of that block, from the root down. */
  readonly keywords: readonly string[];
  /** That it is read as. */
  readonly release: Release;
  /** Whether to look for what it may have meant. */
  readonly suggests: boolean;
}

/** What there is to say about a word that is no keyword in its block: a likely spelling, or where it would belong. */
export function unknownKeyword(unknown: UnknownWord): Diagnostic {
  const { directive, table, keywords, release, suggests } = unknown;
  const [word] = directive.words;
  const ofOthers = lookUp(table, word.value);
  if (ofOthers) return ofOtherReleases(unknown, ofOthers);
  const where = keywords.length === 0 ? 'at the top level' : `in ${keywords.join('/')}`;
  const meant = suggests ? whatWasMeant(unknown) : {};
  const after = afterLoss(meant.suggestion?.text ?? word.value);
  return report(keepalivedFindings.unknownKeyword, {
    summary: `${after ? 'a check does not count: ' : ''}unknown keyword '${word.value}' ${where}`,
    detail: fateOfUnknown(release),
    after,
    at: word.span,
    ...meant,
  });
}

/** Only the loss of a check is a fault of today's failover. */
function afterLoss(keyword: string): string | undefined {
  const isCheck = /^(?:(?:vrrp_)?track_(?:script|file|process|interface|bfd)|vrrp_script)$/.test(keyword);
  return isCheck ? 'After the migration the check is missing too.' : undefined;
}

function whatWasMeant({ directive, table, keywords, release }: UnknownWord): Partial<ReportDetails> {
  const [{ value, span }] = directive.words;
  const split = splitKeyword(directive, table, release);
  if (split) return { at: split.at, help: `write ${split.text} as one word`, suggestion: split };
  const name = nameOf(directive, table, release);
  if (name !== undefined) {
    const detail = fateOfMisnamed(keywords, release);
    return { detail, help: `write '${name}' here`, suggestion: { at: span, text: name } };
  }
  const near = suggestKeyword(value, table, release);
  if (near !== undefined) return { help: `did you mean '${near}'?`, suggestion: { at: span, text: near } };
  const blocks = suggestElsewhere(value, release)
    .slice(0, 3)
    .map(({ keyword, block: home }) => `'${keyword}' ${home === '' ? 'at the top level' : `in ${home}`}`);
  return blocks.length > 0 ? { help: `Keepalived knows ${blocks.join(', ')}` } : {};
}

/** What the keyword of a line, which this release does not know here, is called instead. */
export function nameOf({ words }: Directive, table: DirectiveTable, release: Release): string | undefined {
  return nameHere(words[0].value, words.length > 1, table, release);
}

/** `lb _kind NAT`, `vrrp instance VI_1`: two words that are a keyword together. */
function splitKeyword({ words }: Directive, table: DirectiveTable, release: Release) {
  const [first, second] = words;
  if (!second || second.quoted) return undefined;
  const texts = [first.value + second.value, `${first.value}_${second.value}`];
  const text = texts.find((joined) => lookUp(table, joined, release));
  if (text === undefined) return undefined;
  return first.span.line === second.span.line
    ? { at: spanBetween(first.span, second.span), text }
    : undefined;
}

/** Up to 1.2.19 Keepalived says nothing of a line that it does not know. */
function fateOfUnknown(release: Release): string {
  return isAtLeast(release, '1.2.20')
    ? 'Keepalived reports the line and ignores it.'
    : 'Keepalived ignores the line without logging it.';
}

/** At the top level only definitions of checks have other names. */
function fateOfMisnamed(keywords: readonly string[], release: Release): string {
  const fate = fateOfUnknown(release);
  return keywords.length > 0 ? fate : `${fate} Instances that track it run without this check.`;
}

/** A keyword that the release does not know yet, or no longer. */
function ofOtherReleases(
  { directive, keywords, table, release }: UnknownWord,
  spec: DirectiveSpec,
): Diagnostic {
  const [word] = directive.words;
  const where = keywords.length === 0 ? '' : ` in ${keywords.join('/')}`;
  const { until } = spec;
  const isGone = until !== undefined && isAtLeast(release, until);
  const first = firstRelease(spec.since);
  const when = isGone
    ? `was known up to ${until}`
    : `is known since ${first ?? `after ${spec.since.slice(1)}`}`;
  const option = isGone ? optionFor(until) : first && optionFor(first);
  const other = option && `use --keepalived ${option} if the host runs such a release`;
  const name = nameOf(directive, table, release);
  const isOnlyNew = other !== undefined && !isGone;
  const remedy = name !== undefined ? [`write '${name}'`] : isOnlyNew ? [] : ['delete the line'];
  return report(keepalivedFindings.keywordOfOtherRelease, {
    summary: `keepalived ${release} does not know '${word.value}'${where}: it ${name === undefined ? when : `is called '${name}' there`}`,
    detail: name === undefined ? fateOfUnknown(release) : fateOfMisnamed(keywords, release),
    after: afterLoss(word.value),
    isMinor: isGone && name === undefined && !directive.block,
    at: word.span,
    help: [...remedy, ...(other ? [other] : [])].join(', or '),
    suggestion: { at: word.span, text: name },
  });
}
