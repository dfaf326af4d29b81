import type { MemberOf } from '../cluster/failover-cluster.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import { quoteText } from '../shell/quote-text.ts';

/**
 * Joins the words of a command into one resource parameter, quoted so that a shell splits it into the same words.
 * A word that is not printable ASCII is written as a printf command with octal escapes, because Pacemaker's tools
 * damage such text. For example, Pacemaker 2.1.5 turns `ü&x` into `ü`, and a tab into four spaces.
 */
export function joinAsShellWords(argv: readonly string[]): string {
  return argv
    .map((word) => (/^[ -~]*$/.test(word) ? quoteText(word) : escapeShellWordAsAscii(word)))
    .join(' ');
}

/**
 * Rewrites a shell word in plain ASCII, because Pacemaker's tools damage other characters. For example, `ü` becomes
 * `"$(printf '\303\274')"`, which the shell expands to `ü` again.
 */
function escapeShellWordAsAscii(word: string): string {
  const text = word.replace(/\n+$/, '');
  const format = [...new TextEncoder().encode(text)].map((byte) => {
    const character = String.fromCharCode(byte);
    // Dashes are escaped too, because printf would read a leading dash as an option.
    return /[A-Za-z0-9_./:@+=,]/.test(character) ? character : `\\${byte.toString(8).padStart(3, '0')}`;
  });
  // The shell strips trailing line feeds from `$(…)`. Put them back with `$NEWLINE`, which the resource agent defines.
  return `"$(printf ${quoteText(format.join(''))})${'$NEWLINE'.repeat(word.length - text.length)}"`;
}

/** Matches each word of a text that `joinAsShellWords` has written, with its quotes. */
export const shellWord = /(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\])+/g;

/** Returns the text of a word that `joinAsShellWords` has quoted. */
export function readShellWord(quoted: string): string {
  const printed = /^"\$\(printf '?([^']*)'?\)((?:\$NEWLINE)*)"$/.exec(quoted);
  if (!printed) return quoted.replace(/'([^']*)'|"([^"]*)"|\\(.)/g, '$1$2$3');
  const [, format = '', newlines = ''] = printed;
  const bytes = (format.match(/\\[0-7]{3}|./g) ?? []).map((part) =>
    part.length > 1 ? Number.parseInt(part.slice(1), 8) : part.charCodeAt(0),
  );
  return new TextDecoder().decode(Uint8Array.from(bytes)) + newlines.replaceAll('$NEWLINE', '\n');
}

/**
 * Encodes the script arguments of all nodes as one resource parameter. The most common arguments come first. Each node
 * that differs follows as `@NODE` with its own arguments, as in `--port 80 @lb2 --port 8080`.
 * Returns undefined if no node has arguments.
 */
export function encodeArgumentsOfAllNodes(
  argumentsByNode: readonly MemberOf<readonly string[]>[],
): string | undefined {
  if (argumentsByNode.every(({ configured }) => configured.length === 0)) return undefined;
  const encodedLists = argumentsByNode
    // A leading @ is doubled, because the agent would otherwise read the word as a node name.
    .map(({ node, configured }) => ({
      node,
      words: joinAsShellWords(configured.map((word) => word.replace(/^@/, '@@'))),
    }))
    .sort((one, other) => (one.node < other.node ? -1 : 1));
  // The most common script arguments become the default for all nodes. In a tie, the arguments of the alphabetically
  // first node win.
  const alike = [...groupByKey(encodedLists, ({ words }) => words).values()];
  const defaultWords = alike.sort((one, other) => other.length - one.length)[0]?.[0].words ?? '';
  const sections = encodedLists.filter(({ words }) => words !== defaultWords);
  return [defaultWords, ...sections.flatMap(({ node, words }) => [joinAsShellWords([`@${node}`]), words])]
    .filter((text) => text !== '')
    .join(' ');
}
