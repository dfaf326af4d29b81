// This file finds the secrets in shell code and similar text. Unlike a line in a message, a masked file is read again,
// so a secret includes no quote, operator or line end.

import { passwordForms, passwordSigns, switchValuePattern } from '../secrets.ts';

/** Replaces a secret in the copy of a file. Asterisks would be a wildcard in a shell. */
export const maskInCopies = 'KP2PCM_MASKED';

/** What other places have shown to be secret. */
export interface KnownSecrets {
  readonly variables: ReadonlySet<string>;
  readonly values: ReadonlySet<string>;
  /** The lines in which the patterns have found nothing. They need no second search. */
  readonly plainLines?: ReadonlySet<string>;
}

type Range = readonly [start: number, end: number];

/** Matches a long, random word after its first group. The name of a disk or the ID of a cloud resource looks the same. */
const randomWord =
  /(^|[\s"'=:])(?!\/[a-z]+\/)(?=[\w+/.-]*?(?<![A-Za-z\d])(?=[A-Za-z]*\d)(?=\d*[A-Za-z])[A-Za-z\d]{20})[\w+/.-]+/g;

/** A word such as `token` introduces no secret where a shell declares variables, or after auth_type. */
const declaration =
  /(?:^|[\s;])(?:for|auth_type|(?:read|local|unset|export)(?: +[\w-]+)*) +(?:pass|pwd|secret|token)\s+$/i;

/** Matches a value that only says where a secret is, or whether there is one. */
const noSecret = new RegExp(
  `^(?:(?:[~.]|/(?:etc|root|home|opt|usr|var|run|srv|tmp|dev|mnt|data))/|@[-/.]|(?:${switchValuePattern})$)`,
  'i',
);

/** The patterns are slow on a long line, so they search it in overlapping pieces of twice this length. */
const searchStep = 500;

/** Splits a text into pieces, of which every second one is a secret. The first piece is none, and may be empty. */
export function splitAtSecrets(text: string, known: KnownSecrets): string[] {
  const borders = [0];
  let offset = 0;
  for (const line of text.split(/(?<!\\\r?)\n/)) {
    for (const [start, end] of findSecretsInLine(line, known)) {
      const reached = borders.at(-1) ?? 0;
      if (offset + start >= reached) borders.push(offset + start, offset + end);
      else borders[borders.length - 1] = Math.max(reached, offset + end);
    }
    offset += line.length + 1;
  }
  return borders.map((border, index) => text.slice(border, borders[index + 1]));
}

/**
 * Returns the places of the secrets in a line, in their order. They may overlap.
 * @param byLook False leaves out the words that only look random, and that nothing introduces as a secret.
 */
export function findSecretsInLine(line: string, known: KnownSecrets, byLook = true): Range[] {
  // With few values, a search for each is faster than a look at each word.
  const mayHaveValue = known.values.size > 20 || [...known.values].some((value) => line.includes(value));
  if (!mayHaveValue && (known.plainLines?.has(line) || !signOfSecret.test(line))) return [];
  const { starts, ranges } = searchPatterns(line, byLook);
  for (const { index, 0: whole, 1: name = '' } of matchAllPatterns(line, [/\b(\w+)(?:=|:[-=])/g]))
    if (known.variables.has(name)) starts.push(index + whole.length);
  for (const { index, 0: word } of mayHaveValue ? line.matchAll(/[^\s"'`;|&()<>]+/g) : []) {
    const value = [word, word.replace(/^(?:[\w-]+[=:]|-\w|[#!]+)/, '')].find((one) => known.values.has(one));
    if (value) ranges.push([index + word.length - value.length, index + word.length]);
  }
  const quotes = starts.length > 0 ? findOpeningQuotes(line) : [];
  let reached = 0;
  for (const start of starts.sort((one, other) => one - other)) {
    if (start < reached) continue;
    for (const range of findLiteralValue(line, start, quotes[start] ?? -1)) {
      ranges.push(range);
      reached = range[1];
    }
  }
  return ranges.sort(([one], [other]) => one - other);
}

const beginnings = passwordForms.flatMap(({ before }) => before ?? []);
const wholeSecrets = passwordForms.flatMap(({ before, pattern }) => (before ? [] : pattern));

/** Matches every line in which a pattern, a variable or `randomWord` can match. It saves their search in plain prose. */
const signOfSecret = new RegExp(String.raw`[=:]|\b\w{20}|${passwordSigns}`, 'i');

/** `matchAll` copies its pattern, which takes far longer than a search that finds nothing. */
function matchAllPatterns(text: string, patterns: readonly RegExp[]): RegExpExecArray[] {
  return patterns
    .filter((pattern) => text.search(pattern) >= 0)
    .flatMap((pattern) => [...text.matchAll(pattern)]);
}

/** Returns the secrets that a pattern matches as a whole, and the starts of those that reach to the end of a word. */
function searchPatterns(
  line: string,
  byLook: boolean,
): { readonly starts: number[]; readonly ranges: Range[] } {
  const starts: number[] = [];
  const ranges: Range[] = [];
  if (!signOfSecret.test(line)) return { starts, ranges };
  const wholes = byLook ? [...wholeSecrets, randomWord] : wholeSecrets;
  for (let offset = 0; offset < line.length; offset += searchStep) {
    const piece = line.slice(offset, offset + 2 * searchStep);
    for (const { index, 0: before } of matchAllPatterns(piece, beginnings))
      if (!declaration.test(piece.slice(0, index + before.length)))
        starts.push(offset + index + before.length);
    for (const { index, 0: whole, 1: before = '' } of matchAllPatterns(piece, wholes))
      if (whole[before.length] !== '$')
        ranges.push([offset + index + before.length, offset + index + whole.length]);
  }
  return { starts, ranges };
}

/** Returns for each character the position of the quote that it is inside of, or -1. */
function findOpeningQuotes(line: string): number[] {
  const open: number[] = [];
  const quotes: number[] = [];
  for (let at = 0; at < line.length; at++) {
    const position = open.at(-1) ?? -1;
    const [opener, character] = [line.charAt(position), line.charAt(at)];
    const quote = opener === '"' || opener === "'" ? position : -1;
    quotes[at] = quote;
    if (character === (opener === '(' ? ')' : opener)) open.pop();
    else if (opener === "'") continue;
    else if (character === '\\') quotes[++at] = quote;
    else if (character === '`' || (character === '(' && line[at - 1] === '$')) open.push(at);
    else if (quote < 0 && `"'`.includes(character)) open.push(at);
  }
  return quotes;
}

/** Matches one character or variable of a value. The value ends before a command substitution, which must stay. */
const buildValuePattern = (ends: string): RegExp =>
  new RegExp(String.raw`(?:\$\{\w+\}|\$(?![({])|\\[^"\r\n]|[^${ends}\`$\\\r\n]){0,9999}`, 'y');

const valuePatterns = {
  unquoted: buildValuePattern(String.raw`\s"';|&()<>`),
  defaultValue: buildValuePattern(`}"'`),
  wordInText: buildValuePattern(String.raw`\s"';|`),
  inInnerQuotes: buildValuePattern(`"'`),
  '"': /(?:\$\{\w+\}|\$(?![({])|\\.|[^"`$\\\r\n]){0,9999}/y,
  "'": /[^'\r\n]*/y,
} as const;

/** Returns the parts of the value at `start`, without their quotes. A variable, a path or an option has none. */
function findLiteralValue(line: string, start: number, openingQuote: number): Range[] {
  const readPart = (from: number, kind: keyof typeof valuePatterns): Range => {
    const pattern = valuePatterns[kind];
    pattern.lastIndex = from;
    return [from, from + (pattern.exec(line)?.[0].length ?? 0)];
  };
  const [outer, head] = [line[openingQuote], line.slice(start, start + 3)];
  const before = line.slice(Math.max(0, start - 80), start);
  if (/\s$/.test(before) && /^(?:[-#{}[\]]|[!=]=?\s)/.test(head)) return [];
  const parts: Range[] = [];
  if (/\$\{\w+:[-=]?$/.test(before) && !/^["']/.test(head)) {
    if (!before.endsWith(':')) parts.push(readPart(start, 'defaultValue'));
  } else if (outer === '"' || outer === "'") {
    const inner = /^\\?["'](?![\s|;&)+,<>]|$)/.exec(head)?.[0];
    // In '-pa b' and "user:a b", the secret is all the rest of the quoted text.
    const isOneArgument = /["'](?:-p|--[\w-]+=|[\w.@-]+:)$/.test(before);
    if (inner) parts.push(readPart(start + inner.length, 'inInnerQuotes'));
    else parts.push(readPart(start, isOneArgument ? outer : 'wordInText'));
  } else {
    // A word of a shell can have several parts, as in 'a'\''b'. In other languages, a comma or bracket follows.
    for (let at = head.startsWith("$'") ? start + 1 : start; at < line.length;) {
      const quote = line[at];
      const isQuoted = quote === '"' || quote === "'";
      const part = isQuoted ? readPart(at + 1, quote) : readPart(at, 'unquoted');
      parts.push(part);
      if (isQuoted ? line[part[1]] !== quote || /[,}\]]/.test(line.charAt(part[1] + 1)) : part[1] === at)
        break;
      at = part[1] + (isQuoted ? 1 : 0);
    }
  }
  const value = parts.map((part) => line.slice(...part)).join('');
  const isExpanded = /^\$[\w{@*]/.test(value) && (outer !== undefined || !head.startsWith("'"));
  // A very long value is masked in any case, so that it is not read again for each name inside it.
  if (value.length < searchStep && (isExpanded || noSecret.test(value))) return [];
  return parts.flatMap((part) => omitOptions(line, part));
}

/** A variable such as `AUTH="-u root -pSECRET"` is split into arguments later, so its options must stay. */
function omitOptions(line: string, [start, end]: Range): Range[] {
  const value = line.slice(start, end);
  if (!/^(?:--[a-z-]+[= ]|-[a-zA-Z] |-[up])/.test(value)) return value === '' ? [] : [[start, end]];
  return [...value.matchAll(/(--[a-z-]+=?|-\w)?(\S*)/g)].flatMap(
    ({ index, 0: word, 2: rest = '' }): Range[] =>
      /^[^$]/.test(rest) ? [[start + index + word.length - rest.length, start + index + word.length]] : [],
  );
}
