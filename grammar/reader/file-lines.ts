import { type Diagnostic, report, type Span } from '../source/diagnostic.ts';
import type { FileContent } from '../source/file-tree.ts';
import { isAtLeast, optionFor, type Release } from '../source/release.ts';
import { readerFindings } from './findings.ts';
import {
  concatMapped,
  expandedText,
  limits,
  type MappedText,
  mappedSpan,
  sliceMapped,
  verbatimText,
} from './logical-text.ts';

/**
 * Removes the comment and the whitespace at both ends of a line, as Keepalived's `decomment` does: `#` and `!` start a comment
 * anywhere outside double quotes, also inside a word, which is what the remark is about. From 2.0 on `\#` and `\!` lose
 * their backslash and stay, and a backslash at the very end survives; up to 2.3 also that of a comment.
 * Measured with 1.2.19, 1.2.24, 1.3.9, 2.0.19, 2.1.5, 2.2.7 and 2.3.4; 2.4.3 by a build.
 */
export function stripComment(line: MappedText, release: Release) {
  const { text } = line;
  if (!isAtLeast(release, '1.2.20')) return { line: withoutCommentWord(line) };
  // Most lines have none of the signs that matter: only their spaces go.
  if (!/[#!\\]/.test(text)) return { line: trimmed(line) };
  const escapes = isAtLeast(release, '2.0.0');
  const kept: MappedText[] = [];
  let [from, comment, quoted, continued] = [0, -1, false, false];
  for (const { 0: sign, index } of text.matchAll(escapes ? /\\.?|["#!]/gs : /["#!]/g)) {
    if (sign === '\\') continued = comment < 0 || !isAtLeast(release, '2.4.0');
    else if (comment >= 0) continue;
    else if (sign === '"') quoted = !quoted;
    else if (!quoted && (sign === '#' || sign === '!')) comment = index;
    else if (!quoted && (sign === '\\#' || sign === '\\!')) {
      kept.push(sliceMapped(line, from, index));
      from = index + 1;
    }
  }
  const end = comment >= 0 ? comment : continued ? text.length - 1 : text.length;
  const body = trimmed(concatMapped([...kept, sliceMapped(line, from, end)]));
  const backslash = () => expandedText('\\', mappedSpan(line, text.length - 1));
  return {
    line: continued ? concatMapped([body, backslash()]) : body,
    remark: comment < 0 ? undefined : cutRemark(line, comment),
  };
}

/** What there is to say of a comment that starts at an offset: nothing where it starts as people mean it. */
function cutRemark(line: MappedText, comment: number): Diagnostic | undefined {
  const [before, after] = [line.text.slice(0, comment), line.text.slice(comment + 1)];
  const startsWord = /(?:^|[ \t])$/.test(before);
  if (startsWord && /^(?:[ \t]|$)/.test(after)) return undefined;
  const [sign, at] = [line.text[comment], mappedSpan(line, comment, comment + 1)];
  if (/^[^"#!]*\bauth_pass[ \t]+[^" \t#!\\]*$/.test(before))
    return report(readerFindings.passwordCut, {
      summary: `'${sign}' starts a comment: ${startsWord ? 'there is no password' : 'the password ends before it'}`,
      detail: startsWord
        ? 'Keepalived reads auth_pass without a value and exits.'
        : 'Keepalived drops the rest of the password without logging it. Different passwords with the same beginning then match by accident. The same password in quotes on another node does not match.',
      at,
      help: 'Pacemaker needs no password; for Keepalived, put the password in double quotes on all nodes at the same time',
    });
  if (/(?:^|[ \t{}"])$/.test(before) || /^(?:[ \t]|$)/.test(after)) return undefined;
  return report(readerFindings.commentInsideWord, {
    summary: `'${sign}' inside a word starts a comment`,
    detail: 'Keepalived drops the rest of the line without logging it.',
    at,
    help: 'if the sign is part of the value, put the value in double quotes on all nodes',
  });
}

/** Without the whitespace at both ends. Searched from the end: a search for whitespace is quadratic where there is much. */
function trimmed(line: MappedText): MappedText {
  const { text } = line;
  let [start, end] = [0, text.length];
  while (start < end && isBlank(text.charCodeAt(start))) start++;
  while (end > start && isBlank(text.charCodeAt(end - 1))) end--;
  return sliceMapped(line, start, end);
}

/** Up to 1.2.19 a comment starts a word, and quotes are words by themselves that protect nothing. */
function withoutCommentWord(line: MappedText): MappedText {
  const comment = /(?:^|[ \t\f\v\r"])[#!]/.exec(line.text);
  return trimmed(comment ? sliceMapped(line, 0, comment.index + comment[0].length - 1) : line);
}

const isBlank = (code: number) => code === 0x20 || code === 0x09;

/** What the braces make of a line. */
interface BracedLine {
  /** Lines of the logical text, some maybe empty; each brace of a block is one by itself. */
  readonly lines: readonly MappedText[];
  /** What is left is looked at as a line of its own. */
  readonly rest?: MappedText;
  /** A form that the release does not take, and where. */
  readonly odd?: { readonly form: FormName; readonly at: MappedText };
}

/** Cuts a line at its first brace outside quotes, as Keepalived does from 1.4 on. */
export function cutAtBrace(line: MappedText): BracedLine {
  const brace = /^(?:[^"{}]+|"[^"]*"?)*/.exec(line.text)?.[0].length ?? 0;
  if (brace === line.text.length) return { lines: [line] };
  const lines = [trimmed(sliceMapped(line, 0, brace)), sliceMapped(line, brace, brace + 1)];
  return { lines, rest: trimmed(sliceMapped(line, brace + 1)) };
}

/**
 * The braces of a line before 1.4 (measured with 1.2.19, 1.2.24 and 1.3.9): a } closes a block if it is the first word of
 * its line, whatever follows; Keepalived enters a block at its keyword, whether or not there is a {, and assigns the
 * words after the keyword's line to no block.
 */
export function bracesBefore14(line: MappedText): BracedLine {
  const { text } = line;
  const closing = /^\}(?=[ \t\f\v\r]|$)/.exec(text);
  if (closing) {
    const brace = sliceMapped(line, 0, 1);
    return { lines: [brace], ...(text.length > 1 && { odd: { form: 'closingBrace', at: line } }) };
  }
  // The first { outside double quotes that is a word by itself.
  const found = [...text.matchAll(/"[^"]*"?|(?<![^ \t\f\v\r])\{(?![^ \t\f\v\r])/g)];
  const opening = found.find(([word]) => word === '{')?.index ?? -1;
  if (opening >= 0) {
    const lines = [trimmed(sliceMapped(line, 0, opening)), sliceMapped(line, opening, opening + 1)];
    const dropped = trimmed(sliceMapped(line, opening + 1));
    return { lines, ...(dropped.text !== '' && { odd: { form: 'oneLineBlock', at: dropped } }) };
  }
  if (/[^ \t"]\{$/.test(text)) {
    const brace = sliceMapped(line, text.length - 1);
    return { lines: [line, brace], odd: { form: 'gluedBrace', at: line } };
  }
  // The parser would read a } at the end of a line as a brace: in quotes it is a word, as for Keepalived.
  if (!/(?:^|[ \t])\}$/.test(text)) return { lines: [line] };
  const at = mappedSpan(line, text.length - 1);
  const kept = concatMapped([sliceMapped(line, 0, text.length - 1), expandedText('"}"', at)]);
  return { lines: [kept], odd: { form: 'closingBrace', at: line } };
}

/** Delivers the lines of one file, each with its place. */
export type FileCursor = ReturnType<typeof cursorOf>;

/** Splits a file into the lines that Keepalived's buffer would hold: at line feeds, and after 1023 bytes. */
export function cursorOf(name: string, content: FileContent & { kind: 'text' }, release: Release) {
  const { text } = content;
  const bytes = bufferBytes(release);
  let offset = 0;
  let line = 0;
  let rest: { text: string; column: number } | undefined;
  const next = (): MappedText | undefined => {
    while (rest || offset < text.length) {
      if (!rest) {
        const feed = text.indexOf('\n', offset);
        const end = feed < 0 ? text.length : feed;
        rest = { text: text.slice(offset, end), column: 1 };
        offset = end + 1;
        line++;
      }
      const { text: unread, column } = rest;
      const taken = fitting(unread, bytes);
      rest = taken < unread.length ? { text: unread.slice(taken), column: column + taken } : undefined;
      const [piece = '', afterNul] = unread.slice(0, taken).split('\0', 2);
      const isDropped = (rest !== undefined || afterNul !== undefined) && dropsBadLines(release);
      if (!isDropped) return verbatimText(piece.replace(/\r+$/, ''), name, line, column);
    }
    return undefined;
  };
  return { name, text, next };
}

/** How many characters of a line fit into Keepalived's buffer. */
export function fitting(text: string, most: number): number {
  // A character is at most three bytes per UTF-16 unit, so most lines need no counting.
  if (text.length * 3 <= limits.lineBytes) return text.length;
  let bytes = 0;
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    bytes += unit < 0x80 ? 1 : unit < 0x800 ? 2 : unit >= 0xd800 && unit < 0xe000 ? 2 : 3;
    if (bytes > most) return index;
  }
  return text.length;
}

/** From 2.4 on a line that fills the buffer, or holds a NUL, is reported, and what is in the buffer dropped. */
export function dropsBadLines(release: Release): boolean {
  return isAtLeast(release, '2.4.0');
}

/** How many bytes of a line Keepalived reads at a time. */
export function bufferBytes(release: Release): number {
  return dropsBadLines(release) ? limits.lineBytes : limits.lineBytes + 1;
}

const unknownWord = 'This release treats the line as an unknown keyword and ignores it.';

/**
 * Forms of the language that the line reader learned at some time, and what they are to the releases before. The releases come
 * from the sources of their tags; 2.0.19, 2.1.5 and 2.3.4 were also run.
 */
const forms = {
  condition: { name: 'an @id line', since: '1.3.0', before: unknownWord },
  exclusion: {
    name: 'an @^id line',
    since: '1.3.7',
    before: 'This release treats ^ as part of the name. No host has that name, so the line is ignored.',
  },
  includeBraces: {
    name: 'an include with {a,b}',
    since: '1.3.8',
    before: 'This release searches for a file with these braces in its name.',
  },
  oneLineBlock: {
    name: 'a block on one line',
    since: '1.4.0',
    before:
      'This release drops the rest of the line after the {. It reads the following lines as the content of the block, up to the next } at the start of a line.',
  },
  gluedBrace: {
    name: 'a { without a space before it',
    since: '1.4.0',
    before: 'This release treats the { as part of the word before it.',
  },
  closingBrace: {
    name: 'a } that is not first on its line, or with words after it',
    since: '1.4.0',
    before: 'In this release, a } after other words closes no block, and words after a } are dropped.',
  },
  definition: { name: 'a $NAME= definition', since: '1.4.0', before: unknownWord },
  sequence: { name: 'a ~SEQ line', since: '2.0.9', before: unknownWord },
  list: { name: 'a ~LST line', since: '2.1.0', before: unknownWord },
  strictInclude: { name: 'an include with a letter after it', since: '2.2.0', before: unknownWord },
} as const satisfies Record<string, { name: string; since: Release; before: string }>;

export type FormName = keyof typeof forms;

/** Whether a release's line reader takes a form. */
export function takes(release: Release, form: FormName): boolean {
  return isAtLeast(release, forms[form].since);
}

export function formNotKnown(release: Release, form: FormName, at: Span): Diagnostic {
  const { name, since, before } = forms[form];
  return report(readerFindings.formNotKnown, {
    summary: `keepalived ${release} does not know ${name}: it was added in ${since}`,
    detail: before,
    at,
    help: `use --keepalived ${optionFor(since)} if the host runs such a release`,
  });
}
