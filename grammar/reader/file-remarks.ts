import { type Diagnostic, report, type Span } from '../source/diagnostic.ts';
import type { FileContent } from '../source/file-tree.ts';
import type { Release } from '../source/release.ts';
import {
  countCharactersWithinByteLimit,
  doesKeepalivedDropMalformedLines,
  getLineBufferSize,
} from './file-lines.ts';
import { readerFindings } from './findings.ts';

type TextContent = FileContent & { kind: 'text' };

/** Checks a whole file for a wrong encoding, a byte order mark, an overlong line and NUL bytes. */
export function checkEncodingAndLineLengths(
  name: string,
  content: TextContent,
  release: Release,
): Diagnostic[] {
  const { text } = content;
  const diagnostics = content.encoding === 'latin1' ? [reportNonUtf8Bytes(name, content)] : [];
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

/** Returns the line and column of the character at an offset in a file. */
function convertOffsetToSpan(file: string, text: string, offset: number): Span {
  const before = text.slice(0, offset).split('\n');
  const [line, column] = [before.length, (before.at(-1)?.length ?? 0) + 1];
  return { file, line, column, endLine: line, endColumn: column + 1 };
}

/**
 * Reports bytes that are not valid UTF-8. Such bytes in a comment are harmless and produce a note. In a value they
 * produce a warning, because the generated scripts are UTF-8 and would contain different bytes.
 */
function reportNonUtf8Bytes(name: string, { text, foreignAt = [] }: TextContent): Diagnostic {
  const inValue = foreignAt.find(
    (offset) => !/[#!]/.test(text.slice(text.lastIndexOf('\n', offset) + 1, offset)),
  );
  const at = convertOffsetToSpan(name, text, inValue ?? foreignAt[0] ?? 0);
  if (inValue === undefined)
    return report(readerFindings.notUtf8, {
      summary: `${name} is not entirely UTF-8; the other bytes are read as Latin-1`,
      at,
    });
  return report(readerFindings.foreignValue, {
    // The character is not named, because it may be a part of a password.
    summary: 'a character is not UTF-8 here, but is written as UTF-8 into the scripts',
    detail:
      'Keepalived uses the byte unchanged, but the scripts do not. They will not find a file or program with this name.',
    at,
    help: 'rename that file or program, and convert the configuration: iconv -f ISO-8859-1 -t UTF-8 FILE > NEWFILE',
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
