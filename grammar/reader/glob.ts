import { compareText } from '../source/diagnostic.ts';
import { entryIn } from '../source/grouped.ts';
import { expandBraces } from './definitions.ts';

/** What globbing needs to see of a disk. Directories are paths without a final slash, `''` for the root of the tree. */
interface Directories {
  /** The names in a directory, without `.` and `..`; empty if it is none or may not be read. */
  list(directory: string): readonly string[];
  exists(path: string): boolean;
  isDirectory(path: string): boolean;
}

/**
 * The paths that match a glob(7) pattern with braces, as glibc's GLOB_BRACE gives them: each alternative of the braces in
 * the order written, the matches of each sorted. A wildcard does not match a leading dot.
 */
export function globPaths(pattern: string, directories: Directories): string[] {
  return expandBraces(pattern).flatMap((alternative) => matchPath(alternative, directories));
}

function matchPath(pattern: string, directories: Directories): string[] {
  const absolute = pattern.startsWith('/');
  const segments = pattern.split('/').filter((segment) => segment !== '');
  let found = [absolute ? '/' : ''];
  segments.forEach((segment, index) => {
    const last = index === segments.length - 1;
    const matches = segmentMatcher(segment);
    found = found.flatMap((directory) => {
      if (typeof matches === 'string') {
        const path = join(directory, matches);
        return !last || directories.exists(path) ? [path] : [];
      }
      const paths = directories
        .list(directory)
        .filter(matches)
        .map((name) => join(directory, name));
      return last ? paths : paths.filter((path) => directories.isDirectory(path));
    });
  });
  return segments.length === 0 ? [] : found.sort(compareText);
}

function join(directory: string, name: string): string {
  if (directory === '' || directory === '/') return directory + name;
  return `${directory}/${name}`;
}

/** A predicate for names, or the plain name when the segment holds no wildcard. */
function segmentMatcher(segment: string): string | ((name: string) => boolean) {
  if (!/[*?[]/.test(segment)) return segment.replace(/\\(.)/g, '$1');
  const pattern = patternOf(segment);
  const dotted = /^\\?\./.test(segment);
  return (name) => (dotted || !name.startsWith('.')) && pattern.test(name);
}

/** `\x`, `[a-z]`, `[!a]`, `[^a]`, `[[:digit:]]`, or any character; a bracket that is not closed is one. */
const signs = /\\(.)|\[([!^]?)(\]?(?:\[:[a-z]+:\]|[^\]])*)\]|./gsu;

function patternOf(segment: string): RegExp {
  const parts = [''];
  for (const [sign, quoted, negation, set] of segment.matchAll(signs)) {
    if (sign === '*') parts.push('');
    else if (sign === '?') parts.push(`${parts.pop()}.`);
    else if (set === undefined) parts.push(parts.pop() + literal(quoted ?? sign));
    else parts.push(`${parts.pop()}[${negation && '^'}${characterSet(set)}]`);
  }
  const [first = '', ...others] = parts;
  const last = others.length > 0 ? `.*${others.pop()}` : '';
  // Behind a star the first place that fits is taken for good, as a lookahead does: many stars take no longer than few.
  const between = others.map((part, index) => `(?=(.*?${part}))\\${index + 1}`).join('');
  return new RegExp(`^${first}${between}${last}$`, 'su');
}

const classes: Readonly<Record<string, string>> = {
  ...{ alpha: 'A-Za-z', digit: '0-9', alnum: 'A-Za-z0-9', lower: 'a-z', upper: 'A-Z' },
  ...{ space: '\\s', punct: '!-/:-@[-`{-~', xdigit: '0-9A-Fa-f' },
};

function characterSet(set: string): string {
  return set.replace(/\[:([a-z]+):\]|(.)-(.)|(.)/gsu, (_, name, from, to, single) => {
    if (name !== undefined) return entryIn(classes, name) ?? '';
    if (single !== undefined) return literal(single);
    return from <= to ? `${literal(from)}-${literal(to)}` : '';
  });
}

function literal(character: string): string {
  return `\\u{${character.codePointAt(0)?.toString(16)}}`;
}
