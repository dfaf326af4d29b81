import { type Diagnostic, report, type Span } from '../source/diagnostic.ts';
import { type FileContent, remedyForEncoding, unreadableCharacter } from '../source/file-tree.ts';
import type { Release } from '../source/release.ts';
import {
  countCharactersWithinByteLimit,
  doesKeepalivedDropMalformedLines,
  getLineBufferSize,
} from './file-lines.ts';
import { readerFindings } from './findings.ts';
import { getSourceSpan, type TextWithPositions } from './logical-text.ts';

type TextContent = Extract<FileContent, { kind: 'text' }>;

/** Checks a whole file for mixed encodings, wrong line ends, a byte order mark, an overlong line and NUL bytes. */
export function checkWholeFile(name: string, content: TextContent, release: Release): Diagnostic[] {
  const { text } = content;
  const lostText = reportLostText(name, content);
  if (lostText) return [lostText];
  if (!text.includes('\n') && text.indexOf('\r') < text.lastIndexOf('\r'))
    return [
      report(readerFindings.unreadableFile, {
        summary: `${name} cannot be read: it is one long line, with the line ends of old Macs`,
        help: "convert it: tr '\\r' '\\n' < FILE > NEWFILE",
      }),
    ];
  const diagnostics: Diagnostic[] = [];
  if (text.startsWith('\uFEFF')) {
    const at = convertOffsetToSpan(name, text, 0);
    diagnostics.push(
      report(readerFindings.byteOrderMark, {
        summary: `${name} starts with a byte order mark`,
        detail: 'Keepalived treats the mark as part of the first word, which becomes an unknown keyword.',
        at,
        help: 'save the file without a byte order mark',
        suggestion: { at, text: '' },
      }),
    );
  }
  const dropsBadLines = doesKeepalivedDropMalformedLines(release);
  const longLineOffset = findFirstLongLine(text, getLineBufferSize(release));
  if (longLineOffset !== undefined) {
    const at = convertOffsetToSpan(name, text, longLineOffset);
    diagnostics.push(
      report(dropsBadLines ? readerFindings.lineDropped : readerFindings.lineTooLong, {
        summary: `line ${at.line} of ${name} is longer than Keepalived's buffer`,
        detail: dropsBadLines
          ? 'Keepalived drops the part that fits into the buffer and reads the rest as a new line.'
          : 'Keepalived reads 1023 bytes and treats the rest as a new line.',
        at,
        help: 'split the line',
      }),
    );
  }
  const nul = text.indexOf('\0');
  if (nul >= 0) {
    const at = convertOffsetToSpan(name, text, nul);
    diagnostics.push(
      report(readerFindings.nulByte, {
        summary: `line ${at.line} of ${name} contains a NUL byte`,
        detail: dropsBadLines ? 'Keepalived drops the line.' : 'Keepalived ignores the rest of the line.',
        at,
        help: 'restore the line from a good copy of the file',
      }),
    );
  }
  return diagnostics;
}

/** Refuses a file of which a whole part would be missing from the plan, such as text appended in another encoding. */
function reportLostText(name: string, { text, hasDoubtfulEnd }: TextContent): Diagnostic | undefined {
  // A single run of NUL bytes costs one line, and gets a warning. In UTF-16, every other byte of a word is a NUL.
  const hasScatteredNuls = /(?:\0[^\0]){3}/.test(text);
  if (!hasScatteredNuls && !hasDoubtfulEnd) return undefined;
  const offset = hasScatteredNuls ? text.indexOf('\0') : text.lastIndexOf('\n') + 1;
  const at = convertOffsetToSpan(name, text, offset);
  return report(readerFindings.foreignValue, {
    summary: `${name} seems to change its encoding in line ${at.line}`,
    detail: hasScatteredNuls
      ? 'From there on, every other byte is a NUL, as in UTF-16.'
      : 'The file starts as UTF-16. Its last line has no line end, and may be appended text in another encoding.',
    at,
    help: 'save all parts of the file as UTF-8',
  });
}

/** Returns the line and column of the character at an offset in a file. */
function convertOffsetToSpan(file: string, text: string, offset: number): Span {
  const before = text.slice(0, offset).split('\n');
  const [line, column] = [before.length, (before.at(-1)?.length ?? 0) + 1];
  return { file, line, column, endLine: line, endColumn: column + 1 };
}

/** Reports bytes that could not be decoded. They are an error if they are still in the line without its comment. */
export function reportUnreadableBytes(
  line: TextWithPositions,
  withoutComment: TextWithPositions,
): Diagnostic | undefined {
  const found = [withoutComment, line].find(({ text }) => text.includes(unreadableCharacter));
  if (!found) return undefined;
  const offset = found.text.indexOf(unreadableCharacter);
  const at = getSourceSpan(found, offset, offset + 1);
  if (found !== withoutComment)
    return report(readerFindings.notUtf8, { summary: `a comment in ${at.file} is not UTF-8`, at });
  return report(readerFindings.foreignValue, {
    summary: `line ${at.line} of ${at.file} is not UTF-8 outside a comment`,
    detail:
      'The file has another encoding, or is damaged. Such bytes are allowed only in a # or ! comment, even if the plan does not need the line.',
    at,
    help: `${remedyForEncoding}; if the value names a file, also rename that file on the node`,
  });
}

/** Returns the offset of the first line that is longer than `bytes`, or undefined if there is none. */
function findFirstLongLine(text: string, bytes: number): number | undefined {
  for (let start = 0; start < text.length;) {
    const feed = text.indexOf('\n', start);
    const end = feed < 0 ? text.length : feed;
    if (countCharactersWithinByteLimit(text.slice(start, end), bytes) < end - start) return start;
    start = end + 1;
  }
  return undefined;
}
