import { type Diagnostic, report, type Span } from '../source/diagnostic.ts';
import type { FileContent } from '../source/file-tree.ts';
import { isReleaseAtLeast, type Release, suggestKeepalivedVersionFlagValue } from '../source/release.ts';
import { readerFindings } from './findings.ts';
import {
  concatTextsKeepingPositions,
  createTextWithSourcePosition,
  getSourceSpan,
  giveAllCharactersSameSourcePosition,
  limits,
  sliceTextKeepingPositions,
  type TextWithPositions,
} from './logical-text.ts';

/**
 * Removes the comment and the surrounding whitespace from a line, as Keepalived does. `#` and `!` start a comment
 * anywhere outside double quotes. If a comment starts inside a word, the result includes a warning.
 * Measured with 1.2.19, 1.2.24, 1.3.9, 2.0.19, 2.1.5, 2.2.7, 2.3.4 and a build of 2.4.3.
 */
export function stripComment(line: TextWithPositions, release: Release) {
  const { text } = line;
  if (!isReleaseAtLeast(release, '1.2.20')) return { line: stripCommentLikeOldKeepalived(line) };
  // Most lines have no comment sign and no backslash, so they only need to be trimmed.
  if (!/[#!\\]/.test(text)) return { line: trimBlanks(line) };
  // A line that is only a comment becomes empty, unless a backslash may continue it.
  if (/^[#!][^\\]*$/.test(text)) return { line: sliceTextKeepingPositions(line, 0, 0) };
  // Since Keepalived 2.0, `\#` and `\!` stand for the literal characters and start no comment.
  const escapes = isReleaseAtLeast(release, '2.0.0');
  const keptParts: TextWithPositions[] = [];
  let [from, comment, quoted, continued] = [0, -1, false, false];
  for (const { 0: sign, index } of text.matchAll(escapes ? /\\.?|["#!]/gs : /["#!]/g)) {
    // A backslash at the end of a line continues the line. In Keepalived 2.0 to 2.3, it does so even inside a comment.
    if (sign === '\\') continued = comment < 0 || !isReleaseAtLeast(release, '2.4.0');
    else if (comment >= 0) continue;
    else if (sign === '"') quoted = !quoted;
    else if (!quoted && (sign === '#' || sign === '!')) comment = index;
    else if (!quoted && (sign === '\\#' || sign === '\\!')) {
      keptParts.push(sliceTextKeepingPositions(line, from, index));
      from = index + 1;
    }
  }
  const end = comment >= 0 ? comment : continued ? text.length - 1 : text.length;
  const body = trimBlanks(
    concatTextsKeepingPositions([...keptParts, sliceTextKeepingPositions(line, from, end)]),
  );
  const buildBackslash = () =>
    giveAllCharactersSameSourcePosition('\\', getSourceSpan(line, text.length - 1));
  return {
    line: continued ? concatTextsKeepingPositions([body, buildBackslash()]) : body,
    remark: comment < 0 ? undefined : reportValueCutOffByComment(line, comment),
  };
}

/**
 * Returns a warning if `#` or `!` starts a comment inside a password or another word, as in `auth_pass pa#ss`. Returns
 * undefined for an ordinary comment.
 */
function reportValueCutOffByComment(line: TextWithPositions, comment: number): Diagnostic | undefined {
  const [before, after] = [line.text.slice(0, comment), line.text.slice(comment + 1)];
  const startsWord = /(?:^|[ \t])$/.test(before);
  if (startsWord && /^(?:[ \t]|$)/.test(after)) return undefined;
  const [sign, at] = [line.text[comment], getSourceSpan(line, comment, comment + 1)];
  if (/^[^"#!]*\bauth_pass[ \t]+[^" \t#!\\]*$/.test(before))
    return report(readerFindings.passwordCut, {
      summary: `'${sign}' starts a comment: ${startsWord ? 'there is no password' : 'the password ends before it'}`,
      detail: startsWord
        ? 'Keepalived reads auth_pass without a value and exits.'
        : 'Keepalived drops the rest of the password without logging it. ' +
          'Different passwords with the same beginning then match by accident. ' +
          'The same password in quotes on another node does not match.',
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

/** Removes spaces and tabs from both ends. A regular expression would need quadratic time for long runs of spaces. */
function trimBlanks(line: TextWithPositions): TextWithPositions {
  const { text } = line;
  let [start, end] = [0, text.length];
  while (start < end && isSpaceOrTab(text.charCodeAt(start))) start++;
  while (end > start && isSpaceOrTab(text.charCodeAt(end - 1))) end--;
  return sliceTextKeepingPositions(line, start, end);
}

/**
 * Removes the comment from a line as Keepalived 1.2.19 and older do. In those releases, `#` or `!` starts a comment
 * only at the start of a word, but does so even inside quotes.
 */
function stripCommentLikeOldKeepalived(line: TextWithPositions): TextWithPositions {
  const comment = /(?:^|[ \t\f\v\r"])[#!]/.exec(line.text);
  return trimBlanks(
    comment ? sliceTextKeepingPositions(line, 0, comment.index + comment[0].length - 1) : line,
  );
}

const isSpaceOrTab = (code: number) => code === 0x20 || code === 0x09;

/** The result of splitting a line at a brace. */
interface BracedLine {
  /**
   * The lines that result from putting a brace on its own line. For example, `global_defs {` becomes the two lines
   * `global_defs` and `{`. If no text comes before the brace, the first line may be empty.
   */
  readonly lines: readonly TextWithPositions[];
  /** The text after the first brace of a line. It is processed next, as a new line. */
  readonly rest?: TextWithPositions;
  /**
   * Set if the line has a brace in a position that the selected Keepalived release does not support. For example,
   * releases before 1.4 cannot read a whole block on one line.
   */
  readonly unsupportedSyntax?: { readonly form: SyntaxFeature; readonly at: TextWithPositions };
}

/** Splits a line at its first brace outside quotes, as Keepalived does since 1.4. */
export function splitAtFirstBrace(line: TextWithPositions): BracedLine {
  const brace = /^(?:[^"{}]+|"[^"]*"?)*/.exec(line.text)?.[0].length ?? 0;
  if (brace === line.text.length) return { lines: [line] };
  const lines = [
    trimBlanks(sliceTextKeepingPositions(line, 0, brace)),
    sliceTextKeepingPositions(line, brace, brace + 1),
  ];
  return { lines, rest: trimBlanks(sliceTextKeepingPositions(line, brace + 1)) };
}

/**
 * Splits a line at its braces as Keepalived before 1.4 does (measured with 1.2.19, 1.2.24 and 1.3.9).
 * In those releases, a `}` closes a block only if it is the first word of its line. A block starts at its keyword even
 * if the `{` is missing. Any words after a `{` on the same line are dropped.
 */
export function splitAtBracesLikeOldKeepalived(line: TextWithPositions): BracedLine {
  const { text } = line;
  const closing = /^\}(?=[ \t\f\v\r]|$)/.exec(text);
  if (closing) {
    const brace = sliceTextKeepingPositions(line, 0, 1);
    return {
      lines: [brace],
      ...(text.length > 1 && { unsupportedSyntax: { form: 'closingBrace', at: line } }),
    };
  }
  // The opening brace is the first { that is outside double quotes and is a separate word.
  const found = [...text.matchAll(/"[^"]*"?|(?<![^ \t\f\v\r])\{(?![^ \t\f\v\r])/g)];
  const opening = found.find(([word]) => word === '{')?.index ?? -1;
  if (opening >= 0) {
    const lines = [
      trimBlanks(sliceTextKeepingPositions(line, 0, opening)),
      sliceTextKeepingPositions(line, opening, opening + 1),
    ];
    const dropped = trimBlanks(sliceTextKeepingPositions(line, opening + 1));
    return {
      lines,
      ...(dropped.text !== '' && { unsupportedSyntax: { form: 'oneLineBlock', at: dropped } }),
    };
  }
  if (/[^ \t"]\{$/.test(text)) {
    const brace = sliceTextKeepingPositions(line, text.length - 1);
    return { lines: [line, brace], unsupportedSyntax: { form: 'gluedBrace', at: line } };
  }
  // Before Keepalived 1.4, a `}` after other words on a line does not close a block. To imitate that, put the `}` in
  // quotes, so that kp2pcm's parser reads it as an ordinary word.
  if (!/(?:^|[ \t])\}$/.test(text)) return { lines: [line] };
  const at = getSourceSpan(line, text.length - 1);
  const lineWithQuotedBrace = concatTextsKeepingPositions([
    sliceTextKeepingPositions(line, 0, text.length - 1),
    giveAllCharactersSameSourcePosition('"}"', at),
  ]);
  return { lines: [lineWithQuotedBrace], unsupportedSyntax: { form: 'closingBrace', at: line } };
}

/** A cursor over a configuration file. It returns the lines one at a time, each with its source position. */
export type FileCursor = ReturnType<typeof createLineCursor>;

/**
 * Creates a cursor over the lines of a file. As in Keepalived, a line ends at a line feed or when the line buffer is
 * full.
 */
export function createLineCursor(name: string, content: FileContent & { kind: 'text' }, release: Release) {
  const { text } = content;
  const bytes = getLineBufferSize(release);
  let offset = 0;
  let line = 0;
  let rest: { text: string; column: number } | undefined;
  const next = (): TextWithPositions | undefined => {
    while (rest || offset < text.length) {
      if (!rest) {
        const feed = text.indexOf('\n', offset);
        const end = feed < 0 ? text.length : feed;
        rest = { text: text.slice(offset, end), column: 1 };
        offset = end + 1;
        line++;
      }
      const { text: unread, column } = rest;
      const characterCount = countCharactersWithinByteLimit(unread, bytes);
      rest =
        characterCount < unread.length
          ? { text: unread.slice(characterCount), column: column + characterCount }
          : undefined;
      const [piece = '', afterNul] = unread.slice(0, characterCount).split('\0', 2);
      const isDropped =
        (rest !== undefined || afterNul !== undefined) && doesKeepalivedDropMalformedLines(release);
      if (!isDropped) return createTextWithSourcePosition(piece.replace(/\r+$/, ''), name, line, column);
    }
    return undefined;
  };
  return { name, text, next };
}

/** Returns how many characters of a line fit into a buffer of `maxBytes` bytes. */
export function countCharactersWithinByteLimit(text: string, maxBytes: number): number {
  // To save time, skip counting if the text would fit into Keepalived's line buffer even in the worst case. The worst
  // case is three UTF-8 bytes for each UTF-16 code unit of the string.
  if (text.length * 3 <= limits.lineBytes) return text.length;
  let bytes = 0;
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    // U+FFFD nearly always stands for one byte of another encoding.
    bytes += unit < 0x80 || unit === 0xfffd ? 1 : unit < 0x800 ? 2 : unit >= 0xd800 && unit < 0xe000 ? 2 : 3;
    if (bytes > maxBytes) return index;
  }
  return text.length;
}

/** True if the Keepalived release drops lines that are too long or contain a NUL byte. Releases since 2.4 do so. */
export function doesKeepalivedDropMalformedLines(release: Release): boolean {
  return isReleaseAtLeast(release, '2.4.0');
}

/** Returns how many bytes of a line Keepalived reads at a time. */
export function getLineBufferSize(release: Release): number {
  return doesKeepalivedDropMalformedLines(release) ? limits.lineBytes : limits.lineBytes + 1;
}

const unknownWord = 'This release treats the line as an unknown keyword and ignores it.';

/**
 * The syntax features of keepalived.conf that old Keepalived releases lack, such as `@id` conditions. `since` is the
 * release that added the feature, and `before` says what older releases do with such a line.
 * The release numbers come from Keepalived's source code, and were confirmed by running 2.0.19, 2.1.5 and 2.3.4.
 */
const syntaxFeatures = {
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

export type SyntaxFeature = keyof typeof syntaxFeatures;

/** True if the Keepalived release supports a syntax feature, such as `@id` conditions or `~SEQ` loops. */
export function isSyntaxSupportedByRelease(release: Release, form: SyntaxFeature): boolean {
  return isReleaseAtLeast(release, syntaxFeatures[form].since);
}

export function reportUnsupportedSyntax(release: Release, form: SyntaxFeature, at: Span): Diagnostic {
  const { name, since, before } = syntaxFeatures[form];
  return report(readerFindings.formNotKnown, {
    summary: `keepalived ${release} does not know ${name}: it was added in ${since}`,
    detail: before,
    at,
    help: `use --keepalived ${suggestKeepalivedVersionFlagValue(since)} if the host runs such a release`,
  });
}
