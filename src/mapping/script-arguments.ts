import { groupedBy } from '../../grammar/source/grouped.ts';
import type { MemberOf } from '../cluster/failover-cluster.ts';
import { quoteText } from '../shell/quote-text.ts';

/**
 * A command as one agent parameter: its words joined so that a shell splits them into the very same words again.
 *
 * The parameter is printable ASCII: Pacemaker's tools lose what they must escape in XML after a character of several
 * bytes, and change what is not printable (measured with 2.1.5: `ü&x` arrives as `ü`, a tab as four spaces, a line feed
 * as a backslash and an n). A word with such characters is written as octal bytes for printf.
 */
export function joinArguments(argv: readonly string[]): string {
  return argv.map((word) => (/^[ -~]*$/.test(word) ? quoteText(word) : printfWord(word))).join(' ');
}

/** Command substitution removes line feeds at the end: the agent has a variable with one for these. */
function printfWord(word: string): string {
  const text = word.replace(/\n+$/, '');
  const format = [...new TextEncoder().encode(text)].map((byte) => {
    const character = String.fromCharCode(byte);
    // A leading dash would be an option of printf.
    return /[A-Za-z0-9_./:@+=,]/.test(character) ? character : `\\${byte.toString(8).padStart(3, '0')}`;
  });
  return `"$(printf ${quoteText(format.join(''))})${'$NEWLINE'.repeat(word.length - text.length)}"`;
}

/**
 * A list of words as one agent parameter, where nodes may differ: the usual words, then `@NODE` and its words for each
 * node that has others. ocf:kp2pcm:notify takes the usual ones for a node that is not named, so a peer without a file gets
 * what the others have. Undefined when no node has a word. The order in which the nodes are given does not matter.
 */
export function joinArgumentsPerNode(lists: readonly MemberOf<readonly string[]>[]): string | undefined {
  if (lists.every(({ configured }) => configured.length === 0)) return undefined;
  const written = lists
    // A word that begins with @ would begin a section.
    .map(({ node, configured }) => ({
      node,
      words: joinArguments(configured.map((word) => word.replace(/^@/, '@@'))),
    }))
    .sort((one, other) => (one.node < other.node ? -1 : 1));
  // If several are equally common, the first.
  const alike = [...groupedBy(written, ({ words }) => words).values()];
  const usual = alike.sort((one, other) => other.length - one.length)[0]?.[0].words ?? '';
  const sections = written.filter(({ words }) => words !== usual);
  return [usual, ...sections.flatMap(({ node, words }) => [joinArguments([`@${node}`]), words])]
    .filter((text) => text !== '')
    .join(' ');
}
