import { getOwnProperty } from '../../grammar/source/own-property.ts';
import { isReleaseAtLeast, type Release } from '../../grammar/source/release.ts';
import { type BlockContent, type BoundDirective, getKeywordArguments } from './words/bound-directive.ts';
import type { ReadingLog, Setting, ValueParseResult } from './words/reading-log.ts';

/** The default umask of Keepalived since 2.0.11. The resource agents use the same default. */
export const defaultKeepalivedUmask = 0o177;

/** Reads the umask of the Keepalived process, which its scripts inherit. */
export function readUmask(globals: BlockContent, log: ReadingLog): Setting<number> {
  return log.readLastSetting(globals, 'umask', getDefaultUmaskOfRelease(log.release), readUmaskLine);
}

/** Returns the default umask of a release, according to keepalived/core/main.c. */
function getDefaultUmaskOfRelease(release: Release): number {
  if (isReleaseAtLeast(release, '2.0.11')) return defaultKeepalivedUmask;
  return isReleaseAtLeast(release, '2.0.9') ? 0o022 : 0;
}

const bitsByName: Readonly<Record<string, number>> = {
  IRUSR: 0o400,
  IWUSR: 0o200,
  IXUSR: 0o100,
  IRGRP: 0o040,
  IWGRP: 0o020,
  IXGRP: 0o010,
  IROTH: 0o004,
  IWOTH: 0o002,
  IXOTH: 0o001,
};

/**
 * Parses a `umask` line as Keepalived does (umask_handler in its global_parser.c). Numbers follow C syntax, so `022` is
 * octal but `22` is decimal.
 */
function readUmaskLine(line: BoundDirective): ValueParseResult<number> {
  const words = getKeywordArguments(line);
  const [first = ''] = words;
  if (/^\d/.test(first)) {
    const isNumber = words.length === 1 && /^(?:0[0-7]*|0x[\da-f]+|[1-9]\d*)$/i.test(first);
    const value = Number(first.replace(/^0(?=\d)/, '0o'));
    return isNumber && value <= 0o777 ? { value } : { problem: 'it is not one number from 0 to 0777' };
  }
  let value = 0;
  for (const name of words.join(' ').split('|')) {
    const bit = getOwnProperty(bitsByName, name.trim());
    if (bit === undefined) return { problem: 'it is not a list of bits such as IWGRP | IWOTH' };
    value |= bit;
  }
  return { value };
}
