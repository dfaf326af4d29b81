import { compareText } from '../source/diagnostic.ts';
import { getOwnProperty } from '../source/own-property.ts';
import { expandBraces } from './definitions.ts';

/**
 * The file system operations that glob matching needs. Directory paths have no final slash, and `''` is the top
 * directory of the file tree.
 */
interface Directories {
  /** Returns the names in a directory, without `.` and `..`. A missing or unreadable directory gives no names. */
  list(directory: string): readonly string[];
  exists(path: string): boolean;
  isDirectory(path: string): boolean;
}

/**
 * Returns the paths that match a glob pattern such as `{b,a}/x*.conf`, in the same order as glibc's glob(). Here, the
 * sorted matches in `b` come before the sorted matches in `a`. A wildcard does not match a leading dot.
 */
export function findPathsMatchingGlob(pattern: string, directories: Directories): string[] {
  return expandBraces(pattern).flatMap((alternative) => matchGlobWithoutBraces(alternative, directories));
}

function matchGlobWithoutBraces(pattern: string, directories: Directories): string[] {
  const absolute = pattern.startsWith('/');
  const segments = pattern.split('/').filter((segment) => segment !== '');
  let found = [absolute ? '/' : ''];
  segments.forEach((segment, index) => {
    const last = index === segments.length - 1;
    const matches = createPathSegmentMatcher(segment);
    found = found.flatMap((directory) => {
      if (typeof matches === 'string') {
        const path = joinPath(directory, matches);
        return !last || directories.exists(path) ? [path] : [];
      }
      const paths = directories
        .list(directory)
        .filter(matches)
        .map((name) => joinPath(directory, name));
      return last ? paths : paths.filter((path) => directories.isDirectory(path));
    });
  });
  return segments.length === 0 ? [] : found.sort(compareText);
}

function joinPath(directory: string, name: string): string {
  if (directory === '' || directory === '/') return directory + name;
  return `${directory}/${name}`;
}

/**
 * Returns a predicate that tests file names against one segment of a glob pattern. A segment without a wildcard is
 * returned as a plain string instead.
 */
function createPathSegmentMatcher(segment: string): string | ((name: string) => boolean) {
  if (!/[*?[]/.test(segment)) return segment.replace(/\\(.)/g, '$1');
  const pattern = globToRegExp(segment);
  const startsWithDot = /^\\?\./.test(segment);
  return (name) => (startsWithDot || !name.startsWith('.')) && pattern.test(name);
}

/**
 * Matches one element of a glob pattern: an escape such as `\x`, a set such as `[a-z]`, or any other character. An
 * unclosed `[` is an ordinary character.
 */
const globElementPattern = /\\(.)|\[([!^]?)(\]?(?:\[:[a-z]+:\]|[^\]])*)\]|./gsu;

function globToRegExp(segment: string): RegExp {
  const parts = [''];
  for (const [sign, quoted, negation, set] of segment.matchAll(globElementPattern)) {
    if (sign === '*') parts.push('');
    else if (sign === '?') parts.push(`${parts.pop()}.`);
    else if (set === undefined) parts.push(parts.pop() + escapeCharacterForRegExp(quoted ?? sign));
    else parts.push(`${parts.pop()}[${negation && '^'}${convertCharacterSetToRegExp(set)}]`);
  }
  const [first = '', ...others] = parts;
  const last = others.length > 0 ? `.*${others.pop()}` : '';
  // Match the text between two `*` at its first occurrence, and never try a later one. Otherwise a glob with many stars
  // would be very slow. JavaScript has no atomic groups, so `(?=(...))\1` is used to prevent backtracking.
  const between = others.map((part, index) => `(?=(.*?${part}))\\${index + 1}`).join('');
  return new RegExp(`^${first}${between}${last}$`, 'su');
}

const characterClasses: Readonly<Record<string, string>> = {
  ...{ alpha: 'A-Za-z', digit: '0-9', alnum: 'A-Za-z0-9', lower: 'a-z', upper: 'A-Z' },
  ...{ space: '\\s', punct: '!-/:-@[-`{-~', xdigit: '0-9A-Fa-f' },
};

function convertCharacterSetToRegExp(set: string): string {
  return set.replace(/\[:([a-z]+):\]|(.)-(.)|(.)/gsu, (_, name, from, to, single) => {
    if (name !== undefined) return getOwnProperty(characterClasses, name) ?? '';
    if (single !== undefined) return escapeCharacterForRegExp(single);
    return from <= to ? `${escapeCharacterForRegExp(from)}-${escapeCharacterForRegExp(to)}` : '';
  });
}

function escapeCharacterForRegExp(character: string): string {
  return `\\u{${character.codePointAt(0)?.toString(16)}}`;
}
