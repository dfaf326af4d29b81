import { groupedBy } from '../../grammar/source/grouped.ts';
import type { MemberOf } from '../cluster/failover-cluster.ts';
import { quoteText } from '../shell/quote-text.ts';

/**
 * Joins the words of a command into one agent parameter, quoted so that a shell splits it into the same words
 * again.
 *
 * The result is printable ASCII, because Pacemaker's tools damage other text. With 2.1.5, `ü&x` arrives as
 * `ü` and a tab as four spaces. A word with other characters is therefore written as a printf command with
 * octal escapes.
 */
export function joinArguments(argv: readonly string[]): string {
  return argv.map((word) => (/^[ -~]*$/.test(word) ? quoteText(word) : encodeWithPrintf(word))).join(' ');
}

/**
 * Encodes a word as a printf command substitution. The shell strips trailing line feeds from a substitution,
 * so they are appended with the agent's variable NEWLINE.
 */
function encodeWithPrintf(word: string): string {
  const text = word.replace(/\n+$/, '');
  const format = [...new TextEncoder().encode(text)].map((byte) => {
    const character = String.fromCharCode(byte);
    // Dashes are escaped too, because printf would read a leading dash as an option.
    return /[A-Za-z0-9_./:@+=,]/.test(character) ? character : `\\${byte.toString(8).padStart(3, '0')}`;
  });
  return `"$(printf ${quoteText(format.join(''))})${'$NEWLINE'.repeat(word.length - text.length)}"`;
}

/**
 * Joins word lists that may differ between nodes into one agent parameter. The most common list comes first.
 * Each node with another list follows as `@NODE` and its words. The agents use the first list for any node
 * that is not named, such as a peer without a file. Returns undefined if all lists are empty. The order of
 * the nodes does not affect the result.
 */
export function joinArgumentsPerNode(lists: readonly MemberOf<readonly string[]>[]): string | undefined {
  if (lists.every(({ configured }) => configured.length === 0)) return undefined;
  const written = lists
    // A leading @ is doubled, because the agent would otherwise read the word as a node name.
    .map(({ node, configured }) => ({
      node,
      words: joinArguments(configured.map((word) => word.replace(/^@/, '@@'))),
    }))
    .sort((one, other) => (one.node < other.node ? -1 : 1));
  // If several word lists are equally common, the list of the alphabetically first node becomes the default.
  const alike = [...groupedBy(written, ({ words }) => words).values()];
  const usual = alike.sort((one, other) => other.length - one.length)[0]?.[0].words ?? '';
  const sections = written.filter(({ words }) => words !== usual);
  return [usual, ...sections.flatMap(({ node, words }) => [joinArguments([`@${node}`]), words])]
    .filter((text) => text !== '')
    .join(' ');
}
